/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-steps.h"

#include "basic/string-util.h"

static json_t *find_step(json_t *steps, const char *name) {
        json_t *step = json_find(steps, "step", name);

        if (step)
                return step;
        step = json_pack("{ss ss sn sn sn sn sn s{}}", "step", name, "state", "running", "started_usec", "ended_usec",
                         "undo_usec", "undone_usec", "why", "hosts");
        return step && json_array_append_new(steps, step) >= 0 ? step : NULL;
}

/* What each type of record says: the step's state from then on (NULL: as before), and which of its times it is. */
static const struct {
        const char *type, *state, *time;
} meanings[] = {
        { "intent", "running", "started_usec" },
        { "done", "done", "ended_usec" },
        { "commit", "done", "ended_usec" },
        { "skipped", "skipped", "ended_usec" },
        { "failed", "failed", "ended_usec" },
        { "undo-failed", NULL, NULL },
        { "snapshot", NULL, NULL },
};

static int read_record(json_t *step, const TxnRecord *record, const char *state, const char *time) {
        if ((state && json_object_set_new(step, "state", json_string(state)) < 0) ||
            (time && json_object_set_new(step, time, json_integer(record->time)) < 0) ||
            (record->why && json_object_set_new(step, "why", json_string(record->why)) < 0) ||
            (json_is_object(record->digests) &&
             json_object_update(json_object_get(step, "hosts"), (json_t *) record->digests) < 0))
                return -ENOMEM;
        return 0;
}

static int set_steps(json_t *steps, const char *state, const char *time, const TxnRecord *record) {
        json_t *step;
        size_t i;

        json_array_foreach (steps, i, step)
                if (!streq(json_get_string(step, "state"), "skipped") &&
                    (json_object_set_new(step, "state", json_string(state)) < 0 ||
                     json_object_set_new(step, time, json_integer(record->time)) < 0))
                        return -ENOMEM;
        return 0;
}

/* It was refused, or failed for good: nothing was undone, and what did not come to its end is why. */
static int keep_steps(json_t *steps) {
        json_t *step;
        size_t i;

        json_array_foreach (steps, i, step) {
                bool done = json_is_integer(json_object_get(step, "ended_usec")) && !json_get_string(step, "why");

                if (!streq(json_get_string(step, "state"), "skipped") &&
                    (json_object_set_new(step, "state", json_string(done ? "done" : "failed")) < 0 ||
                     json_object_set_new(step, "undo_usec", json_null()) < 0))
                        return -ENOMEM;
        }
        return 0;
}

/* The undo is of all steps that were begun, and complete when the job ends as rolled back. */
static int read_undo(json_t *steps, const TxnRecord *record, const char *type) {
        const char *end = streq(type, "end") ? record->state : NULL;

        if (streq(type, "undo"))
                return set_steps(steps, "undoing", "undo_usec", record);
        if (streq(end, "rolled-back"))
                return set_steps(steps, "undone", "undone_usec", record);
        return streq(end, "refused") || streq(end, "failed") ? keep_steps(steps) : 0;
}

json_t *job_steps(const TxnRecords *records) {
        _cleanup_json_ json_t *steps = json_array();

        if (!records)
                return TAKE_PTR(steps);

        FOREACH_ITEM (record, records, items) {
                const char *type = record->type, *name = record->step;

                if (read_undo(steps, record, type) < 0)
                        return NULL;
                for (size_t k = 0; name && k < ELEMENTSOF(meanings); k++) {
                        json_t *step;

                        if (!streq(meanings[k].type, type))
                                continue;
                        step = find_step(steps, name);
                        if (!step || read_record(step, record, meanings[k].state, meanings[k].time) < 0)
                                return NULL;
                }
        }
        return TAKE_PTR(steps);
}
