/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a job will do. It follows from the request, the roster and the steps alone: nobody is asked. */

#include "protocol/forecast.h"
#include "work.h"

/* Returns by how many seconds the site's election-timeout may delay an election, compared with etcd's default. */
unsigned forecast_election_delay(const Work *w);

/* Returns how long one member's restart takes, until it has rejoined. */
unsigned forecast_restart_seconds(const Work *w);

/* The forecast borrows from the job and the steps. Returns 0 or -ENOMEM. */
int forecast_job(Work *w, const StepList *steps, Forecast *ret) _must_check_;

/* Returns the estimated duration of a step in seconds. */
unsigned forecast_seconds(Work *w, const Step *step);

/* Returns whether a step of the job may stop the host's member, and start it again. */
bool forecast_stops_member(Work *w, const Host *h);
