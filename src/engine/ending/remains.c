/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "remains.h"

#include <inttypes.h>

#include "basic/names.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/skeleton.h"
#include "guidance/tasks.h"
#include "protocol/displaced.h"

#define REMAINS_MAX 14U

#define MIB (1024U * 1024U)

static bool may_have_data_aside(const Work *w, const Host *h) {
        if (host_is_lost(h) || h->reach == REACH_SILENT)
                return false;
        if (is_new(w, h))
                return txn_is_back(w->transaction) || w->request->options.move_data_aside;
        return w->request->kind->leaves_out || w->request->kind->removes;
}

/* Facts from before the end of the job do not list the job's own folders, so a failure here states nothing wrong. */
static int refresh_facts(Work *w, Host *h, void *userdata, Error **reterr) {
        return may_have_data_aside(w, h) ? describe_host(w, h, reterr) : 0;
}

static void add_remainder(Tasks *remains, const char *id, char *text, char *command) {
        if (remains->n < REMAINS_MAX)
                return tasks_add(remains, id, text, command);

        free(text);
        free(command);
}

static bool is_former_member(const Work *w, const Host *h) {
        return w->request->kind->removes && h->role == ROLE_LEFT && !work_replaces_in_place(w);
}

/* No job deletes these files: the host may go on as a Deephaven node, or become a member again. */
static void add_secrets(const Host *h, Tasks *remains) {
        const char *elsewhere = h->facts.backup_directory.path;

        add_remainder(remains, "secrets",
                      format("The job did not delete the cluster's keys and passwords on %s, including those of the "
                             "root client. Before you retire that host, delete " DH_ETCD_DIR ", " DH_SYSCONFIG_DIR
                             ", and the backups and snapshots in " DHETCD_STATE_DIR "%s%s",
                             h->address, elsewhere ? " and " : "", elsewhere ?: ""),
                      /* command= */ NULL);
}

static void add_data_of_host(const Work *w, const Host *h, Tasks *remains) {
        FOREACH_ITEM (folder, &h->facts, set_aside) {
                if (!streq(folder->job, w->job) || path_is_below(folder->path, DISPLACED_DIR))
                        continue;

                add_remainder(
                        remains, "data",
                        format("%s has a copy of etcd's data in %s (%" PRIu64 " MiB). To delete it%s", h->address,
                               folder->path, (folder->bytes + MIB - 1) / MIB,
                               is_former_member(w, h) ? ", and any backups there that the members also have" : ""),
                        format("dhetcd prune-data --of-job=%s", w->job));
        }
}

static void add_kept_file(const Host *h, const char *path, Tasks *remains) {
        const char *origin = displaced_origin(path);

        if (origin)
                return add_remainder(remains, "displaced",
                                     format("%s on %s changed while a Deephaven script ran, and was rolled back. The "
                                            "changed file is kept as %s",
                                            origin, h->address, path),
                                     /* command= */ NULL);

        add_remainder(
                remains, "file",
                format("%s on %s was not rolled back, because somebody else may have changed it", path, h->address),
                /* command= */ NULL);
}

/* The files come last, and the last place of the list counts those that do not fit. */
static void add_kept_files(Work *w, Tasks *remains) {
        size_t left = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                left += strv_length(h->kept_files);

        FOREACH_HOST (h, w, HOSTS_ALL)
                STRV_FOREACH (path, h->kept_files) {
                        if (left > 1 && remains->n + 1 == REMAINS_MAX)
                                return add_remainder(remains, "file",
                                                     format("%zu more files were kept as copies or not rolled back. To "
                                                            "list them, run on each host",
                                                            left),
                                                     format("journalctl -p warning DHETCD_JOB=%s", w->job));

                        add_kept_file(h, *path, remains);
                        left--;
                }
}

/* A repair and "prune-data" also leave out the hosts on which they have nothing to do. */
static bool may_be_out_of_date(const Work *w, const Host *h) {
        const Examination *examination = w->plan->examination;

        if (examination && examination->moment == MOMENT_DOCTOR && host_facts_known(&h->facts))
                return false;
        if (h == work_old_member(w) && work_replaces_in_place(w))
                return false;
        return host_is_lost(h);
}

/* Returns whether the job has replaced a dead member, and that member's host answers now. */
static bool describe_host_of_dead_member(Work *w, Host *h) {
        return h == work_old_member(w) && NOTES(w, engine_notes).dead_host_answers && describe_host(w, h, NULL) >= 0;
}

static void add_enabled_etcd(const Work *w, const Host *h, Tasks *remains) {
        if (!txn_is_back(w->transaction) && streq(h->facts.unit.unit_file_state, "enabled"))
                tasks_add_on(remains, h->address, "host",
                             format("etcd is still enabled on the former member %s. To stop it, run", h->address),
                             xstrdup("systemctl disable --now " DH_ETCD_UNIT));
}

void remains_note(Work *w) {
        _cleanup_(tasks_done) Tasks remains = {};

        if (w->needless || !others_were_asked(w))
                return;

        (void) (query_hosts(w, refresh_facts, /* userdata= */ NULL) < 0);
        FOREACH_HOST (h, w, HOSTS_ALL) {
                bool is_up = describe_host_of_dead_member(w, h);

                add_data_of_host(w, h, &remains);
                if (is_former_member(w, h))
                        add_secrets(h, &remains);
                if (is_up)
                        add_enabled_etcd(w, h, &remains);
                else if (may_be_out_of_date(w, h))
                        add_remainder(&remains, "host",
                                      format("The job continued without %s, so that host may be out of date. Once it "
                                             "is back, run",
                                             h->address),
                                      xstrdup("dhetcd doctor"));
        }
        add_kept_files(w, &remains);

        if (remains.n > 0 || NOTES(w, job_notes).n_remains > 0)
                (void) (NOTE_LIST(w, job_notes, remains, remains.items, remains.n, NULL) < 0);
}
