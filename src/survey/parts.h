/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The TaskFunction of each part of a survey; protocol/survey.h describes input and answer. */

#include "task.h"

/* Tries the folders in the request's clients->names. */
int survey_clients(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;

/* These try the request's peers with `tls`, and those without. */
int survey_peers_by_tls(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
int survey_peers_by_tcp(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
int survey_listen(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;

int survey_etcd_version(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
int survey_etcd_proxy(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
int survey_package(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
int survey_cnf(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) _must_check_;
