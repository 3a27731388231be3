/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-text.h"

#include "basic/string-util.h"
#include "cli.h"
#include "table.h"

/* ---- hosts ---- */

static char *host_to_string(const json_t *host) {
        const char *name = json_get_string(host, "hostname"), *address = json_get_string(host, "address") ?: "?";

        return name ? format("%s (%s)", name, address) : strdup(address);
}

char *job_host(const json_t *job, const char *address) {
        const json_t *host = json_find(json_object_get(job, "hosts"), "address", address);

        return host ? host_to_string(host) : strdup(address);
}

/* "etcd-1 on dh1 (10.0.0.1), …"; NULL where it is not known who they were. */
static char *members_to_string(const json_t *job, const char *when) {
        _cleanup_strv_ char **all = NULL;
        json_t *host;
        size_t i;

        json_array_foreach (json_object_get(job, "hosts"), i, host) {
                _cleanup_free_ char *on = host_to_string(host), *one = NULL;

                if (json_is_false(json_object_get(host, when)))
                        continue;
                one = format("%s on %s", json_get_string(host, "name") ?: "a member", on ?: "?");
                if (!json_is_true(json_object_get(host, when)) || !one || strv_append(&all, one) < 0)
                        return NULL;
        }
        return all ? strv_join(all, ", ") : NULL;
}

/* ---- values ---- */

static char *option_to_string(const char *name, const json_t *value) {
        char span[32] = "";

        if (streq(name, "deadline"))
                return time_to_string((uint64_t) json_integer_value(value), TIME_ZONE);
        if (json_is_integer(value)) { /* all others are durations */
                span_to_string((uint64_t) json_integer_value(value), span);
                return strdup(span);
        }
        return strdup(json_string_value(value) ?: yes_no(json_is_true(value)));
}

/* "restart: needed, wait-timeout: 24h 0min"; what is switched off is left out. */
static char *options_to_string(const json_t *options) {
        _cleanup_strv_ char **all = NULL;
        const char *name;
        json_t *value;

        json_object_foreach ((json_t *) options, name, value) {
                _cleanup_free_ char *text = option_to_string(name, value), *one = format("%s: %s", name, text ?: "?");

                if (!json_is_false(value) && (!one || strv_append(&all, one) < 0))
                        return NULL;
        }
        return all ? strv_join(all, ", ") : NULL;
}

char *job_change(const json_t *change) {
        const char *what = json_get_string(change, "what") ?: "?";

        return streq(what, "new") || streq(what, "removed") ? strdup(what) : format("changed (%s)", what);
}

/* ---- all of it ---- */

void job_left_to_do(const json_t *job, JobField on_field, void *userdata) {
        json_t *item;
        size_t i;

        json_array_foreach (json_object_get(job, "left"), i, item) {
                const char *command = json_get_string(item, "command");
                _cleanup_free_ char *line =
                        format("%s%s%s", json_get_string(item, "text") ?: "?", command ? ": " : "", command ?: "");

                if (line)
                        on_field(userdata, "Left to do", line);
        }
}

void job_fields(const json_t *job, JobField on_field, void *userdata) {
        const struct {
                const char *name;
                char *value; /* owned */
        } fields[] = {
                { json_get_integer(job, "ended_usec", 0) > 0 ? "Result" : "Now",
                  copy_or_null(json_get_string(job, "text")) },
                { "Unreadable", streq(json_get_string(job, "state"), "unreadable")
                                        ? NULL
                                        : copy_or_null(json_get_string(job, "unreadable")) },
                { "Nodes", json_join(json_object_get(job, "nodes"), " ") },
                { "Requested by", copy_or_null(json_get_string(job, "user")) },
                { "Done by dhetcd", copy_or_null(json_get_string(job, "release")) },
                { "Queued", time_to_string((uint64_t) json_get_integer(job, "queued_usec", 0), TIME_ZONE) },
                { "Ended", time_to_string((uint64_t) json_get_integer(job, "ended_usec", 0), TIME_ZONE) },
                { "Options", options_to_string(json_object_get(job, "options")) },
                { "Cluster ID", copy_or_null(json_get_string(job, "cluster_id")) },
                { "Members before", members_to_string(job, "before") },
                { "Members after", members_to_string(job, "after") },
        };

        for (size_t i = 0; i < ELEMENTSOF(fields); i++) {
                if (fields[i].value && *fields[i].value)
                        on_field(userdata, fields[i].name, fields[i].value);
                free(fields[i].value);
        }
        job_left_to_do(job, on_field, userdata);
}
