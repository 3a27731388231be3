/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "gather.h"

/* Does view_gather_survey() and view_compare_data() side by side: one waits for the hosts, the other for etcd. */
int view_gather_survey_and_data(Work *w, SurveyFlags flags, View *v) _must_check_;

/* view_gather_hosts() with DETAIL_FACTS and view_query_metrics(), side by side. */
int view_gather_facts_and_metrics(Work *w, View *v) _must_check_;
