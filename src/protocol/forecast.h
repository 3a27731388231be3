/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the steps of a job will do, as "dhetcd plan" shows it. Times are estimates, and outages upper bounds. */

#include "basic/record.h"

typedef struct ForecastStep {
        unsigned index; /* from 1 */
        const char *step, *title;
        const char *node; /* NULL: the step is for the whole job */
        char *const *hosts;
        bool changes, skipped;
        char *const *restarts;
        bool perhaps; /* the restarts happen only in the case that `why` names */
        const char *why;
        unsigned seconds, outage_seconds;
        const char *rollback; /* NULL: the step is not undone */
        bool point_of_no_return;
        bool runs_installer; /* `seconds` and `outage_seconds` leave out the installer */
} ForecastStep;
DECLARE_RECORD_PART(ForecastStep, forecast_step);

typedef struct Forecast {
        Pool *pool;
        const ForecastStep *steps;
        size_t n_steps;
        unsigned seconds, outage_seconds, members_after;
} Forecast;
DECLARE_RECORD(Forecast, forecast);
