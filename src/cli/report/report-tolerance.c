/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The fault tolerance over time, from the member lists that the job has read and from its restarts. */

#include "report.h"

/* Returns the earlier of `next` and `usec`, where `usec` counts only if it lies after `now`. */
static json_int_t next_change(json_int_t now, json_int_t next, json_int_t usec) {
        return usec > now && usec < next ? usec : next;
}

static json_t *period_from(const json_t *job, json_int_t from, json_int_t end) {
        json_int_t voters = 0, down = 0, until = end;
        json_t *entry;
        size_t i;

        json_array_foreach (json_object_get(job, "voters"), i, entry) {
                json_int_t usec = json_get_integer(entry, "usec", 0);

                until = next_change(from, until, usec);
                if (usec > from)
                        continue;
                voters = json_get_integer(entry, "voters", 0);
                down = json_get_integer(entry, "dead", 0);
        }
        json_array_foreach (json_object_get(job, "restarts"), i, entry) {
                json_int_t stopped = json_get_integer(entry, "from_usec", 0),
                           back = json_get_integer(entry, "until_usec", end);

                until = next_change(from, until, stopped);
                until = next_change(from, until, back);
                down += stopped <= from && from < back;
        }
        return json_pack("{sI sI sI sI}", "from_usec", from, "until_usec", until, "voters", voters, "tolerance",
                         voters - down - (voters / 2 + 1));
}

json_t *report_tolerance(const json_t *data) {
        const json_t *job = json_object_get(data, "job");
        json_int_t from = json_get_integer(json_array_get(json_object_get(job, "voters"), 0), "usec", 0),
                   end = json_get_integer(job, "ended_usec", 0) ?: (json_int_t) now_real();
        _cleanup_json_ json_t *periods = json_array();

        while (from > 0 && from < end) {
                json_t *period = period_from(job, from, end);

                if (json_array_append_new(periods, period) < 0)
                        return NULL;
                from = json_get_integer(period, "until_usec", end);
        }
        return TAKE_PTR(periods);
}
