/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "protocol/probe.h"

/* Returns the metrics of one run of the doctor; `answer` is NULL if the run has failed. Caller frees. */
char *doctor_metrics_format(const DoctorAnswer *answer);
