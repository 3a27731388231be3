/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* When the cluster took no writes, as far as a job's record and lines show: while one of at most two voters
 * restarted. */

#include "basic/string-util.h"
#include "report.h"

#define VOTERS_MAX 2U /* with more, the quorum holds while one restarts */

/* Members are restarted by "trust-new-ca", which changes each of them and no other host, and by "restart", which
 * restarts every voter, the new ones too. */
static size_t voters_at(const json_t *steps, const json_t *lines, json_int_t usec) {
        json_int_t begun = json_get_integer(json_find(steps, "step", "restart"), "started_usec", 0);
        _cleanup_json_ json_t *hosts = json_object();
        json_t *line;
        size_t i;

        if (begun == 0 || usec < begun)
                return json_object_size(json_object_get(json_find(steps, "step", "trust-new-ca"), "hosts"));
        json_array_foreach ((json_t *) lines, i, line)
                if (json_get_integer(line, "usec", 0) >= begun && streq(json_get_string(line, "phase"), "restarting"))
                        (void) json_object_set_new(hosts, json_get_string(line, "host") ?: "", json_true());
        return json_object_size(hosts);
}

json_int_t report_restarted_at(const json_t *lines, size_t from, const char *host) {
        for (size_t i = from; i < json_array_size(lines); i++) {
                const json_t *line = json_array_get(lines, i);

                if (streq(json_get_string(line, "host"), host) && streq(json_get_string(line, "phase"), "restarted"))
                        return json_get_integer(line, "usec", 0);
        }
        return 0;
}

json_t *report_gaps(const json_t *data) {
        const json_t *steps = json_object_get(json_object_get(data, "job"), "steps");
        const json_t *lines = json_object_get(data, "lines");
        json_t *gaps = json_array(), *line;
        size_t i;

        json_array_foreach ((json_t *) lines, i, line) {
                const char *host = json_get_string(line, "host") ?: "";
                json_int_t from = json_get_integer(line, "usec", 0), until = report_restarted_at(lines, i, host);
                size_t voters = voters_at(steps, lines, from);

                if (streq(json_get_string(line, "phase"), "restarting") && voters > 0 && voters <= VOTERS_MAX &&
                    until > from)
                        (void) json_array_append_new(
                                gaps, json_pack("{ss sI sI}", "host", host, "from_usec", from, "until_usec", until));
        }
        return gaps;
}
