/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* When the cluster took no writes: while a voter restarted that the quorum needed. */

#include "basic/string-util.h"
#include "report.h"

/* ---- jobs of dhetcd 1.0.0, whose records have no restarts ---- */

static size_t count_members_before(const json_t *job) {
        size_t members = 0, i;
        json_t *host;

        json_array_foreach (json_object_get(job, "hosts"), i, host)
                members += json_is_true(json_object_get(host, "before"));
        return members;
}

/* Members are restarted by "trust-new-ca", which changes each living one and no other host, while a dead one still
 * counts; and by "restart", which restarts every voter, the new ones too. */
static bool was_needed_at(const json_t *job, const json_t *lines, json_int_t usec) {
        const json_t *steps = json_object_get(job, "steps");
        json_int_t begun = json_get_integer(json_find(steps, "step", "restart"), "started_usec", 0);
        _cleanup_json_ json_t *hosts = json_object();
        size_t alive, voters, i;
        json_t *line;

        if (begun == 0 || usec < begun) {
                alive = json_object_size(json_object_get(json_find(steps, "step", "trust-new-ca"), "hosts"));
                voters = count_members_before(job) ?: alive;
        } else {
                json_array_foreach ((json_t *) lines, i, line)
                        if (json_get_integer(line, "usec", 0) >= begun &&
                            streq(json_get_string(line, "phase"), "restarting"))
                                (void) json_object_set_new(hosts, json_get_string(line, "host") ?: "", json_true());
                voters = alive = json_object_size(hosts);
        }
        return alive > 0 && alive <= voters / 2 + 1;
}

json_int_t report_restarted_at(const json_t *lines, size_t from, const char *host) {
        for (size_t i = from; i < json_array_size(lines); i++) {
                const json_t *line = json_array_get(lines, i);

                if (streq(json_get_string(line, "host"), host) && streq(json_get_string(line, "phase"), "restarted"))
                        return json_get_integer(line, "usec", 0);
        }
        return 0;
}

static json_t *gaps_of_lines(const json_t *job, const json_t *lines) {
        json_t *gaps = json_array(), *line;
        size_t i;

        json_array_foreach ((json_t *) lines, i, line) {
                const char *host = json_get_string(line, "host") ?: "";
                json_int_t from = json_get_integer(line, "usec", 0), until;

                if (!streq(json_get_string(line, "phase"), "restarting") || !was_needed_at(job, lines, from))
                        continue;
                until = report_restarted_at(lines, i, host);
                if (until > from)
                        (void) json_array_append_new(
                                gaps, json_pack("{ss sI sI}", "host", host, "from_usec", from, "until_usec", until));
        }
        return gaps;
}

/* ---- from the job's record ---- */

json_t *report_gaps(const json_t *data) {
        const json_t *job = json_object_get(data, "job"), *restarts = json_object_get(job, "restarts");
        json_t *gaps, *restart;
        size_t i;

        if (!json_is_array(restarts))
                return gaps_of_lines(job, json_object_get(data, "lines"));

        gaps = json_array();
        json_array_foreach ((json_t *) restarts, i, restart) {
                json_int_t from = json_get_integer(restart, "from_usec", 0);
                /* A restart whose end the job has not seen counts until the job's end, or until now. */
                json_int_t until = json_get_integer(restart, "until_usec", 0) ?: json_get_integer(job, "ended_usec", 0);

                if (json_is_true(json_object_get(restart, "outage")))
                        (void) json_array_append_new(
                                gaps, json_pack("{ss? sI sI}", "host", json_get_string(restart, "host"), "from_usec",
                                                from, "until_usec", until ?: (json_int_t) now_real()));
        }
        return gaps;
}
