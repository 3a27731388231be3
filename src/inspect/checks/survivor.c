/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Rescues, restores and backups: whether a host can go on with other data, and what must hold afterwards. */

#include <inttypes.h>

#include "basic/advice.h"
#include "subjects.h"

#define WAL_MARGIN (192 * MIB)                    /* etcd makes a WAL file of 64 MiB before it needs it, and one more */
#define BACKUP_AGE_MAX (50 * 3600 * USEC_PER_SEC) /* two nights */

/* Reports the evidence alone, since it has the next command. */
static void refuse(Finding *f, const ViewHost *h, int error) {
        f->error = error;
        if (h && !h->this_host)
                finding_message(f, "%s: %s", h->address, f->evidence);
        else
                finding_message(f, "%s", f->evidence);
}

static bool has_peer_url(const HostFacts *facts) {
        char host[HOST_MAX];
        uint16_t port;

        return host_from_url(facts->config.initial_advertise_peer_urls ?: "", host, &port) >= 0;
}

/* Returns whether config.yaml is that of a member on this host. */
static bool examine_config(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        char address[ADDRESS_MAX];
        uint16_t port;

        if (!facts->has_config) {
                refuse(finding_add(e, h->address, NULL, "this host is not a member: %s",
                                   facts->config_error ?: DH_ETCD_CONFIG " does not exist"),
                       h, -ENOENT);
                return false;
        }
        if (!facts->config.name || !facts->config.initial_cluster || !has_peer_url(facts)) {
                refuse(finding_add(e, h->address, NULL,
                                   "%s lacks name, initial-cluster, or one initial-advertise-peer-urls "
                                   "https://HOST:PORT",
                                   DH_ETCD_CONFIG),
                       h, -ENOKEY);
                return false;
        }
        if (address_from_url(facts->config.initial_advertise_peer_urls, address, &port) >= 0 &&
            !strv_contains(facts->addresses, address)) {
                refuse(finding_add(e, h->address, NULL,
                                   "%s belongs to another host, or a link is down: %s is not an address of this one",
                                   DH_ETCD_CONFIG, address, advise("For details, run", "ip address")),
                       h, -EUCLEAN);
                return false;
        }
        if (facts->config.force_new_cluster)
                refuse(finding_add(e, h->address, NULL,
                                   "%s already has force-new-cluster: true, so somebody has started a rescue by hand",
                                   DH_ETCD_CONFIG, advise_text("Remove that line")),
                       h, -EUCLEAN);
        return true;
}

/* The user etcd chooses both paths, and so makes the copy. */
static void refuse_wal_dir(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        _cleanup_free_ char *copy = NULL;

        if (streq(facts->data_directory.state, "in-use"))
                copy = format(" && runuser -u %s -- cp -aT %s/ %s/member/wal",
                              SHELL_USER(facts->unit.user, "ETCD-USER"), SHELL_PATH(facts->config.wal_dir, "WAL-DIR"),
                              SHELL_PATH(facts->data_directory.path, "DATA-DIR"));

        refuse(finding_add(e, h->address, NULL, "%s has wal-dir: %s, which a rollback could not restore",
                           DH_ETCD_CONFIG, facts->config.wal_dir,
                           advise_on(h->this_host ? NULL : h->address, "To keep the WAL in the data directory, run",
                                     "systemctl stop dh-etcd" SHELL_TEXT " && sed -i '/^wal-dir:/d' %s" SHELL_TEXT,
                                     copy ?: "", DH_ETCD_CONFIG, copy ? " && systemctl start --no-block dh-etcd" : "")),
               h, -EUCLEAN);
}

/* The present data is kept as it is. What lies outside of the data directory would be the same for old and new data. */
static void examine_data(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        _cleanup_free_ char *from_backup = format("from-snapshot=%s", shell_word(facts->backup.job, "FILE"));
        const char *path = facts->data_directory.path ?: "";
        bool keeps_data = !e->view->job.from_backup;

        if (facts->data_directory.refused)
                refuse(finding_add(e, h->address, NULL, "%s", facts->data_directory.refused), h, -EACCES);
        else if (keeps_data && !host_facts_data_is_known(facts))
                refuse(finding_add(e, h->address, NULL,
                                   "the data directory %s of this member cannot be read, and its data may be intact",
                                   path, advise_text("Check that its file system is mounted"),
                                   advise("For details, run", "ls -lL %s", SHELL_PATH(path, "DATA-DIR"))),
                       h, -EIO);
        else if (keeps_data && !streq(facts->data_directory.state, "in-use"))
                refuse(finding_add(e, h->address, NULL, "the data directory %s of this member is %s", path,
                                   facts->data_directory.state ?: "unknown",
                                   view_advise_option(e->view, from_backup, "Only a backup can help")),
                       h, -ENOENT);
        else if (facts->config.wal_dir)
                refuse_wal_dir(e, h);
        else if (keeps_data && facts->data_directory.link)
                refuse(finding_add(e, h->address, NULL,
                                   "%s/%s is a symbolic link, whose target a rescue could not restore", path,
                                   facts->data_directory.link,
                                   advise_text("Stop %s, and replace the link with its target", DH_ETCD_UNIT)),
                       h, -EUCLEAN);
}

void check_survivor(Examiner *e, const ViewHost *h) {
        const char *job = h->facts.lock.job;

        if (h->role == ROLE_LEFT || h->role == ROLE_JOINING || !examine_config(e, h))
                return;

        if (!streq(h->facts.unit.load_state, "loaded"))
                refuse(finding_add(e, h->address, NULL, "this host is not a member: %s does not exist", DH_ETCD_UNIT),
                       h, -ENOENT);
        else if (job && e->moment == MOMENT_RESCUE && !streq(job, e->view->job.replaces))
                refuse(finding_add(e, h->address, NULL, "job %s has locked this host", job,
                                   advise("To end that job with the rescue", "dhetcd rescue %s", job)),
                       h, -EBUSY);
        else
                examine_data(e, h);
}

void check_survivor_votes(Examiner *e, const ViewHost *h) {
        const char *peer_url = h->facts.config.initial_advertise_peer_urls;
        const ViewMember *own = view_member_by_peer(e->view, peer_url);

        if (!h->this_host || e->view->cluster.n_members == 0)
                return;

        if (own && own->learner)
                refuse(finding_add(e, h->address, NULL,
                                   "this member is a learner: it has no vote, and may not have all the data"),
                       h, -EINVAL);
        else if (!own && e->view->cluster.source != LIST_NONE)
                refuse(finding_add(e, h->address, NULL, "etcd on this host is no longer a member of the cluster"), h,
                       -EINVAL);
        else if (!own)
                refuse(finding_add(e, h->address, NULL,
                                   "this host is not a member: initial-cluster of %s does not list %s", DH_ETCD_CONFIG,
                                   peer_url ?: "it"),
                       h, -EINVAL);
}

void check_quorum_is_lost(Examiner *e) {
        const View *v = e->view;

        if (v->cluster.n_members == 0 || view_quorum_is_lost(v))
                return;

        if (v->cluster.source == LIST_NONE && !v->cluster.assumed)
                return refuse(finding_add(e, NULL, NULL,
                                          "whether the quorum is lost could not be checked: neither etcd nor "
                                          "initial-cluster tells who the members are",
                                          advise_doctor()),
                              NULL, -ENODATA);

        refuse(finding_add(e, NULL, NULL, "%s: %zu of %zu members answer. A rescue would only lose data",
                           v->cluster.source == LIST_OF_QUORUM ? "the cluster has its quorum"
                                                               : "the quorum is not lost, and will return by itself",
                           view_voters_alive(v), view_voters(v), advise_members()),
               NULL, -EINVAL);
}

/* Returns what a restore puts into dhetcd's state directory: the backup and, on the job's host, the present data. */
static uint64_t bytes_in_state(const Examiner *e, const ViewHost *h) {
        bool saves = h->this_host && e->view->cluster.source == LIST_OF_QUORUM && !h->facts.backup_directory.path;

        /* A trial has its copy there too. That of a backup replaces the backup; a rescue's is gone before the real one
         * is made. */
        if (!e->view->job.from_backup)
                return h->facts.state_with_data ? 0 : bytes_of(h->facts.data_directory.used_bytes) + WAL_MARGIN;
        return e->view->job.backup_bytes + WAL_MARGIN + (saves ? view_db_size(e->view) : 0);
}

void check_room_beside_data(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        uint64_t free_bytes = bytes_of(facts->data_directory.free_bytes), needed = WAL_MARGIN;
        uint64_t in_state = bytes_in_state(e, h);

        if (h->role == ROLE_LEFT)
                return;

        needed += e->view->job.from_backup ? e->view->job.backup_bytes : bytes_of(facts->data_directory.used_bytes);
        if (facts->state_with_data)
                needed += in_state;
        else if (facts->state_free_bytes > 0 && bytes_of(facts->state_free_bytes) < in_state)
                refuse(finding_add(e, h->address, NULL,
                                   "the disk of %s has %" PRIu64 " MiB free, and %" PRIu64 " MiB are needed",
                                   DHETCD_STATE_DIR, bytes_of(facts->state_free_bytes) / MIB, in_state / MIB),
                       h, -ENOSPC);

        if (room_is_known(e, h, facts->data_directory.free_bytes) && free_bytes < needed)
                refuse(finding_add(e, h->address, NULL,
                                   "the disk of %s has %" PRIu64 " MiB free, and %" PRIu64 " MiB are needed",
                                   facts->data_directory.path ?: DH_ETCD_DATA_PARENT, free_bytes / MIB, needed / MIB,
                                   room_hint(facts)),
                       h, -ENOSPC);
}

/* ---- afterwards ---- */

void check_backup_age(Examiner *e, const ViewHost *h) {
        const ViewHost *newest = view_newest_backup(e->view);
        bool any_silent = false;
        Finding *f;

        if (!h->facts.backup.nightly || !newest || (uint64_t) newest->facts.backup.usec + BACKUP_AGE_MAX > e->view->now)
                return;

        /* The nights after a fall of the keys make no good backups, but they have not stopped. */
        FOREACH_VIEW_HOST (other, e->view)
                if (other->facts.nights && other->facts.nights->verified_usec + BACKUP_AGE_MAX > e->view->now)
                        return;

        FOREACH_VIEW_HOST (other, e->view)
                any_silent = any_silent || other->error;

        f = finding_add(e, h->address, NULL,
                        "dhetcd-backup.timer is enabled, but the last good backup%s is %" PRIu64 " hours old",
                        any_silent ? " on the hosts that answer" : "",
                        (e->view->now - (uint64_t) newest->facts.backup.usec) / (3600 * USEC_PER_SEC));
        finding_command(f, h->address, "dhetcd backup --nightly");
}
