/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The TaskFunction of each part of a survey; protocol/survey.h describes input and answer. */

#include "task.h"

/* `input` is "clients" of the request, with "folders": the names of one owner's folders. */
int survey_clients(const json_t *input, json_t *answer, char **reterr) _must_check_;

/* Each takes "peers" of the request, and tries the entries with "tls", or those without. */
int survey_peers_by_tls(const json_t *input, json_t *answer, char **reterr) _must_check_;
int survey_peers_by_tcp(const json_t *input, json_t *answer, char **reterr) _must_check_;
int survey_listen(const json_t *input, json_t *answer, char **reterr) _must_check_;

int survey_etcd_version(const json_t *input, json_t *answer, char **reterr) _must_check_;
int survey_package(const json_t *input, json_t *answer, char **reterr) _must_check_;
int survey_cnf(const json_t *input, json_t *answer, char **reterr) _must_check_;
