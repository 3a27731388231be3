/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "forecast.h"

DEFINE_RECORD(ForecastStep, forecast_step,
        FIELD(index),
        FIELD(step),
        FIELD(title),
        FIELD(node, .empty = EMPTY_NULL),
        FIELD(hosts),
        FIELD(changes),
        FIELD(skipped),
        FIELD(restarts),
        FIELD(perhaps),
        FIELD(why, .empty = EMPTY_NULL),
        FIELD(seconds),
        FIELD(outage_seconds),
        FIELD(rollback, .empty = EMPTY_NULL),
        FIELD(point_of_no_return),
        FIELD(runs_installer, .empty = EMPTY_OMIT));

DEFINE_RECORD(Forecast, forecast,
        FIELD_LIST(steps, forecast_step),
        FIELD(seconds),
        FIELD(outage_seconds),
        FIELD(members_after));
