/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a job will do. It follows from the request, the roster and the steps alone: nobody is asked. */

#include "inspect/view.h"
#include "protocol/forecast.h"
#include "work.h"

/* Returns whether EarlyElection= applies to the only member, whose etcd has this version. */
bool early_election_applies(const Work *w, const char *version);

/* Keeps what the members' status says about their restarts. Without that, the forecast assumes the worst. */
void forecast_learn(Work *w, const View *v);

/* These return upper bounds in seconds for a host that is not overloaded, and assume that clients hold watches: etcd's
 * own timeout of a request; a member's stop; and its stop, its start and an election together. */
unsigned forecast_request_timeout(const Work *w);
unsigned forecast_stop_seconds(const Work *w);
unsigned forecast_pause_seconds(const Work *w);

/* Says what the removal of a running member can cost its clients. */
void forecast_warn_of_removal(Work *w);

/* Returns how long one member's restart takes, until it has rejoined. */
unsigned forecast_restart_seconds(const Work *w);

/* The forecast borrows from the job and the steps. */
void forecast_job(Work *w, const StepList *steps, Forecast *ret);

/* Returns the estimated duration of a step in seconds. */
unsigned forecast_seconds(Work *w, const Step *step);

/* Returns whether a step of the job may stop the host's member, and start it again. */
bool forecast_stops_member(Work *w, const Host *h);
