/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-text.h"

#include "basic/string-util.h"
#include "cli.h"

#define BRIEF_LINES 3U /* of a program's output */

/* ---- hosts ---- */

static char *host_to_string(const JobHost *host) {
        const char *name = host->hostname, *address = host->address ?: "?";

        return name ? format("%s (%s)", name, address) : xstrdup(address);
}

char *job_host(const JobView *job, const char *address) {
        FOREACH_ITEM (host, job, hosts)
                if (streq(host->address, address))
                        return host_to_string(host);
        return xstrdup(address);
}

/* "etcd-1 on dh1 (10.0.0.1), …"; NULL where it is not known who they were. */
static char *members_to_string(const JobView *job, bool after) {
        _cleanup_strv_ char **all = NULL;

        FOREACH_ITEM (host, job, hosts) {
                _cleanup_free_ char *on = host_to_string(host);
                bool member = after ? json_is_true(host->after) : host->before;

                if (after && !host->after)
                        return NULL;
                if (!member)
                        continue;
                strv_appendf(&all, "%s on %s", host->name ?: "a member", on);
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
                return xstrdup(span);
        }
        return xstrdup(json_string_value(value) ?: yes_no(json_is_true(value)));
}

/* "restart: needed, wait-timeout: 24h 0min"; what is empty or switched off is left out. */
static char *options_to_string(const json_t *options) {
        _cleanup_strv_ char **all = NULL;
        const char *name;
        json_t *value;

        json_object_foreach ((json_t *) options, name, value) {
                _cleanup_free_ char *text = option_to_string(name, value);

                if (json_is_false(value) || streq(text, "") || streq(name, OPTION_REQUEST_REASON) ||
                    streq(name, OPTION_SCHEDULED_CNF))
                        continue;
                strv_appendf(&all, "%s: %s", name, text);
        }
        return all ? strv_join(all, ", ") : NULL;
}

static char *cnf_edit_to_string(const JobView *job) {
        const char *dir = job->record.order.options.installer_dir;

        if (!job->notes.edited_cnf || !dir)
                return NULL;
        return format("%s/cluster.cnf (%s)", dir,
                      job->cnf_restored ? "restored by the rollback"
                                        : "the previous version is next to it, as cluster.cnf.TIME.bak");
}

const char *job_changes_remark(const JobView *job) {
        return job->record.revert ? ", as changed by the job before its rollback" : "";
}

char *job_change(const FileChange *change) {
        const char *what = change->what ?: "?";

        return streq(what, "new") || streq(what, "removed") ? xstrdup(what) : format("changed (%s)", what);
}

/* ---- all of it ---- */

/* The text of a success or of a refused rollback may end with a hint. */
static const char *last_command(const JobView *job) {
        const Error *problem = job->record.problem;
        const char *command = NULL;

        for (size_t i = 0; problem && i < problem->n_hints; i++)
                command = problem->hints[i].command ?: command;
        return command;
}

void job_rollbacks(const JobView *job, JobField on_field, void *userdata) {
        FOREACH_ITEM (rollback, &job->record, rollbacks) {
                _cleanup_free_ char *who = requester_with_reason(&rollback->requested_by);
                _cleanup_free_ char *when = time_to_string(rollback->queued_usec, TIME_ZONE);
                _cleanup_free_ char *line =
                        format("%s, by %s%s: %s", when, who, rollback->force ? ", with --force" : "",
                               rollback->end.text ?: job->record.text);

                on_field(userdata, "Rollback", line, last_command(job));
        }
}

/* A program names its cause at the end. Further programs have mostly failed in the same way, on other hosts. */
static void print_last_words(const Error *problem, JobField on_field, void *userdata) {
        size_t n = problem && problem->n_evidence > 0 ? strv_length(problem->evidence[0].lines) : 0;
        size_t first = n > BRIEF_LINES ? n - BRIEF_LINES : 0;

        for (size_t i = first; i < n; i++) {
                _cleanup_free_ char *line = format("| %s", problem->evidence[0].lines[i]);

                if (!strstr(problem->text, problem->evidence[0].lines[i]))
                        on_field(userdata, "", line, NULL);
        }
}

void job_result(const JobView *job, bool brief, JobField on_field, void *userdata) {
        const JobRecord *record = &job->record;
        size_t after_evidence = 0;

        STRV_FOREACH (cause, job->causes)
                on_field(userdata, "Cause", *cause, NULL);
        if (!job->cause && record->text && *record->text)
                on_field(userdata, record->ended_usec > 0 ? JOB_RESULT_LABEL : "Now",
                         brief ? job_view_skip_warning(job, record->text) : record->text, last_command(job));
        if (brief)
                print_last_words(record->problem, on_field, userdata);

        for (size_t i = 0; i < job->n_account; i++)
                if (job->account[i].detail)
                        after_evidence = i + 1;
        for (size_t i = 0; i <= job->n_account; i++) {
                if (i == after_evidence && job->consequence)
                        on_field(userdata, "Afterwards", job->consequence, NULL);
                if (i < job->n_account && !(brief && job->account[i].detail))
                        on_field(userdata, job->account[i].label ?: "", job->account[i].text, job->account[i].command);
        }
        if (record->own_end && record->own_end->text && !streq(record->own_end->text, record->text))
                on_field(userdata, "Before that", record->own_end->text, NULL);
}

void job_fields(const JobView *job, bool brief, JobField on_field, void *userdata) {
        const RecordedEnd *end =
                job->record.own_end ?: &(RecordedEnd){ .text = job->record.text, .ended_usec = job->record.ended_usec };
        const Requester requester = job_order_requester(&job->record.order);
        const struct {
                const char *name;
                char *value; /* owned */
                bool detail;
        } fields[] = {
                { "Unreadable", streq(job->record.state, "unreadable") ? NULL : copy_or_null(job->unreadable) },
                { "Nodes", strv_join(job->record.order.nodes, " "), .detail = true },
                { "Requested by", requester_to_string(&requester) },
                { "Reason", copy_or_null(requester.reason) },
                { "Taken over by", requester_to_string(job->record.taken_over_by ?: &(Requester){}) },
                { "Done by dhetcd", copy_or_null(job->release) },
                { "Queued", time_to_string(job->record.order.queued_usec, TIME_ZONE), .detail = true },
                { "Ended", time_to_string(end->ended_usec, TIME_ZONE) },
                { "Options", options_to_string(job->record.order.options.json), .detail = true },
                { "Config ID", copy_or_null(job->cluster_id), .detail = true },
                { "Members before", members_to_string(job, /* after= */ false), .detail = true },
                { "Members after", members_to_string(job, /* after= */ true), .detail = true },
                { "Edited", cnf_edit_to_string(job), .detail = true },
                { "Installer",
                  job->installer_ran ? xstrdup("its changes are not listed here, and cannot be rolled back") : NULL,
                  .detail = true },
        };

        job_result(job, brief, on_field, userdata);
        for (size_t i = 0; i < ELEMENTSOF(fields); i++) {
                if (fields[i].value && *fields[i].value && !(brief && fields[i].detail))
                        on_field(userdata, fields[i].name, fields[i].value, NULL);
                free(fields[i].value);
        }
        job_rollbacks(job, on_field, userdata);
}
