/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "disk/history/history.h"
#include "job-queue.h"

/* Returns an array of HistoryChange. Of several entries of one job in a row, the last counts. */
int history_list_changes(const History *h, const JobQueue *own, json_t **ret) _must_check_;
