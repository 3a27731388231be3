/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "lost-host.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "engine/steps/steps.h"

bool host_is_unreachable(int error) {
        return error == -EHOSTUNREACH || error == -ETIMEDOUT || error == -ECONNRESET || error == -EACCES ||
               error == -ENOPKG;
}

/* ---- the list ---- */

int lost_host_read_list(const Work *w, json_t **ret, char **reterr) {
        _cleanup_free_ char *path = format("%s/" JOB_LOST_HOSTS_FILE, w->dir);
        int r = json_file_read(path, ret, reterr);

        if (r != -ENOENT)
                return r;
        *ret = json_array();
        return *ret ? 0 : -ENOMEM;
}

int lost_host_write_list(const Work *w, const json_t *list, char **reterr) {
        _cleanup_free_ char *path = format("%s/" JOB_LOST_HOSTS_FILE, w->dir);
        int r;

        if (json_array_size(list) > 0)
                return json_file_write(path, list, reterr);
        r = path ? unlink_durable(path) : -ENOMEM;
        return r < 0 ? fail(reterr, r, "%s cannot be removed: %s", path ?: JOB_LOST_HOSTS_FILE, strerror(-r)) : 0;
}

bool lost_host_is_listed(Work *w, const json_t *list, const Host *h) {
        return !(host_leaves(h) && work_replaces_in_place(w)) && json_has_string(list, h->address);
}

int lost_host_leave_out(Work *w, Host *h, const char *why, char **reterr) {
        _cleanup_json_ json_t *list = NULL;
        int r = lost_host_read_list(w, &list, reterr);

        if (r >= 0 && !lost_host_is_listed(w, list, h))
                r = json_array_append_new(list, json_string(h->address)) < 0 ? -ENOMEM
                                                                             : lost_host_write_list(w, list, reterr);
        if (r < 0)
                return r;
        h->reach = REACH_LOST;
        work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h,
                   "%s does not answer%s%s. The job continues without it. If the host returns, it is updated to the "
                   "job's outcome",
                   h->address, why ? ": " : "", why ?: "");
        return 0;
}

/* ---- a worker that goes on ---- */

static bool answers(Work *w, Host *h) {
        _cleanup_(recall_answer_done) RecallAnswer records = {};

        return !host_is_unreachable(host_recall(h->client, w->job, CALL_TIMEOUT, &records, NULL));
}

int lost_host_recall(Work *w, const char *address, char **reterr) {
        _cleanup_json_ json_t *list = NULL, *still = json_array();
        int r = still ? lost_host_read_list(w, &list, reterr) : -ENOMEM;
        bool found = false, behind = work_was_begun(w, &step_finish, 0) ||
                                     w->roster.decided; /* then listed until lost_host_catch_up() */

        FOREACH_HOST (h, w, HOSTS_ALL) {
                bool asked = streq(h->address, address), removed = h->role == ROLE_LEFT;

                if (r < 0 || h->this_host || (removed && work_replaces_in_place(w)) ||
                    (!asked && !lost_host_is_listed(w, list, h)))
                        continue;
                found = found || asked;
                host_set_lost(h, removed || !answers(w, h)); /* a host that has left the cluster is not probed */
                if ((host_is_lost(h) || behind) && json_array_append_new(still, json_string(h->address)) < 0)
                        r = -ENOMEM;
                else if (!host_is_lost(h) && asked)
                        r = fail(reterr, -EINVAL, "%s answers, and is not left out; run: dhetcd recover %s", address,
                                 w->job);
        }
        if (r >= 0 && address && !found)
                r = fail(reterr, -EINVAL, "%s is not a remote host of job %s; see: dhetcd show %s", address, w->job,
                         w->job);
        return r < 0 || json_equal(list, still) ? r : lost_host_write_list(w, still, reterr);
}

bool lost_host_give_up(void *world) {
        bool given_up = false;
        Work *w = world;

        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (h->reach == REACH_SILENT && h->joins > 0 && h->hold != HOLD_UNDONE &&
                    !answers(w, h)) /* it may only have been slow */
                        given_up = lost_host_leave_out(w, h, NULL, NULL) >= 0 || given_up;
        return given_up;
}

char *lost_host_missing(Work *w) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (host_is_lost(h))
                        return format("%s became a voting member, and then stopped answering. Bring it back, or remove "
                                      "it from the cluster: dhetcd remove %s",
                                      h->address, h->address);
        return NULL;
}

bool lost_host_is_expected(const char *job) {
        _cleanup_free_ char *path =
                job_id_is_valid(job) ? format("%s/%s/" JOB_LOST_HOSTS_FILE, DHETCD_JOBS_DIR, job) : NULL;

        return path && path_exists(path) > 0;
}
