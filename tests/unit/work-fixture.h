/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/work.h"
#include "kinds/plans.h"
#include "test-util.h"

/* A job without a transaction, as "dhetcd plan" makes it. `options` is JSON. */
static inline Work *work_fixture(const char *kind, const char *const *nodes, const char *options, const char *dir) {
        _cleanup_json_ json_t *json = json_loads(options, 0, NULL);
        const JobOrder order = { .kind = kind, .nodes = (char *const *) nodes, .options = job_options_parse(json) };
        _cleanup_free_ Error *why = NULL;
        Work *w = NULL;

        assert_non_null(json);
        if (work_new_probe(&order, plan_lookup, dir, /* cancel_fd= */ -1, &w, &why) < 0)
                fail_msg("%s", text_of(why));
        return w;
}

#define NODES(...) ((const char *const[]){ __VA_ARGS__, NULL })
