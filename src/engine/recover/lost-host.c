/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "lost-host.h"

#include "basic/advice.h"
#include "basic/json-file.h"
#include "engine/notes.h"
#include "engine/steps/steps.h"

bool host_is_unreachable(int error) {
        return error == -EHOSTUNREACH || error == -ETIMEDOUT || error == -ECONNRESET || error == -EACCES ||
               error == -ENOPKG;
}

/* ---- the list ---- */

/* A job that 1.1.0 has begun has the list in a file. */
bool lost_host_is_listed(const Work *w, const Host *h) {
        _cleanup_free_ char *path = format("%s/" JOB_LOST_HOSTS_FILE, w->dir);
        char *const *noted = NOTES(w, engine_notes).lost;
        _cleanup_json_ json_t *list = NULL;

        if (host_leaves(h) && work_replaces_in_place(w))
                return false;
        if (noted)
                return strv_contains(noted, h->address);
        return json_file_read(path, &list, NULL) >= 0 && json_has_string(list, h->address);
}

int lost_host_set_listed(Work *w, const Host *host, bool listed, Error **reterr) {
        _cleanup_strv_ char **list = NULL;

        if (lost_host_is_listed(w, host) == listed)
                return 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h == host ? listed : lost_host_is_listed(w, h))
                        strv_append(&list, h->address);
        return NOTE(w, engine_notes, lost, list, reterr);
}

int lost_host_leave_out(Work *w, Host *h, const Error *why, Error **reterr) {
        int r;

        r = lost_host_set_listed(w, h, true, reterr);
        if (r < 0)
                return r;
        h->reach = REACH_LOST;
        work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h,
                   "%s does not answer%s%s. The job continues without it. If the host returns, it is updated to the "
                   "job's outcome",
                   h->address, why ? ": " : "", why);
        return 0;
}

/* ---- a worker that goes on ---- */

static bool answers(Work *w, Host *h) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};

        return !host_is_unreachable(host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL));
}

/* The old member of a replacement in place is no host of its own: its address is the new node's. */
static bool is_remote_host(const Work *w, const Host *h) {
        return !h->this_host && !(h->role == ROLE_LEFT && work_replaces_in_place(w));
}

/* A host that has left the cluster is not asked. */
static bool is_absent(Work *w, Host *h) {
        return h->role == ROLE_LEFT || !answers(w, h);
}

static int recall_listed_host(Work *w, Host *h, Error **reterr) {
        host_set_lost(h, is_absent(w, h));

        /* A host that may have missed the job's finish stays listed until lost_host_catch_up(). */
        if (host_is_lost(h) || w->roster.decided || work_was_begun(w, &step_finish, 0))
                return 0;
        return lost_host_set_listed(w, h, false, reterr);
}

static int leave_out_on_request(Work *w, const char *address, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (!is_remote_host(w, h) || !streq(h->address, address))
                        continue;

                host_set_lost(h, is_absent(w, h));
                if (!host_is_lost(h))
                        return fail(reterr, -EINVAL, "%s answers, and is not left out", address,
                                    advise("Run", "dhetcd recover %s", w->job));
                return lost_host_set_listed(w, h, true, reterr);
        }
        return fail(reterr, -EINVAL, "%s is not a remote host of job %s", address, w->job,
                    advise("For details, run", "dhetcd show %s", w->job));
}

int lost_host_recall(Work *w, const char *address, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                int r;

                if (!is_remote_host(w, h) || !lost_host_is_listed(w, h) || streq(h->address, address))
                        continue;

                r = recall_listed_host(w, h, reterr);
                if (r < 0)
                        return r;
        }

        if (!address)
                return 0;
        return leave_out_on_request(w, address, reterr);
}

bool lost_host_give_up(Work *w) {
        bool given_up = false;

        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                /* A rollback calls every host, whereas a step may keep failing at a node's etcd before it does so. */
                bool may_be_lost = h->reach == REACH_SILENT || (!h->this_host && !txn_is_undoing(w->transaction));

                if (!may_be_lost || h->joins == 0 || h->hold == HOLD_UNDONE || answers(w, h))
                        continue;
                if (lost_host_leave_out(w, h, NULL, NULL) >= 0)
                        given_up = true;
        }
        return given_up;
}

Error *lost_host_missing(Work *w) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (host_is_lost(h) && !h->given_up)
                        return error_new("%s became a voting member, and then stopped answering", h->address,
                                         advise("Bring that member back, or remove it from the cluster",
                                                "dhetcd remove %s", h->address));
        return NULL;
}
