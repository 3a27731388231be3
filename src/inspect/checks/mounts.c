/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whether etcd finds its data after the next boot. A file system may be mounted over the data, or too late. A member
 * then starts without data, and several such members form an empty cluster without authentication. */

#include "basic/advice.h"
#include "subjects.h"

static bool stays_member(const View *v, const ViewHost *h) {
        return view_member_at(v, h->address) && !is_new_node(h) && h->role != ROLE_LEAVING && h->role != ROLE_LEFT;
}

static const CoverFacts *find_cover(const HostFacts *facts, const char *directory) {
        FOREACH_ITEM (cover, facts, covers)
                if (streq(cover->directory, directory))
                        return cover;
        return NULL;
}

static const CoverFacts *find_cover_of_new_node(const HostFacts *facts, const char *id) {
        _cleanup_free_ char *directory = format(DH_ETCD_DATA_PARENT "/%s", id);
        const CoverFacts *cover = find_cover(facts, directory);

        /* The host has checked the mounts of each data directory that exists. The result for the parent directory
         * applies only to a data directory that does not exist yet. */
        if (cover || host_facts_directory(facts, id).state)
                return cover;
        return find_cover(facts, DH_ETCD_DATA_PARENT);
}

static Finding *add_cover(Examiner *e, const ViewHost *h, const CoverFacts *cover) {
        return finding_add(e, h->address, NULL,
                           "%s is not mounted, but %s mounts it at the next boot, which hides the etcd data in %s",
                           SHORT(cover->mount_point), SHORT(cover->unit ?: "/etc/fstab"), SHORT(cover->directory));
}

static Advice *advise_on_unwanted_mount(const CoverFacts *cover) {
        if (cover->unit)
                return advise_text("If the mount is not wanted, disable %s", SHORT(cover->unit));
        return advise_text("If the mount is not wanted, remove its line from /etc/fstab");
}

static Advice *advise_mounting(const ViewHost *h, const CoverFacts *cover) {
        const char *where = SHELL_QUOTED(cover->mount_point);

        if (cover->unit)
                return advise_on(h->address, "To mount it, run", "systemctl start %s", SHELL_QUOTED(cover->unit));
        return advise_on(h->address, "To mount it, run", "mkdir -p %s && mount %s", where, where);
}

void check_new_node_covered(Examiner *e, const ViewHost *h) {
        const CoverFacts *cover = find_cover_of_new_node(&h->facts, e->view->job.vendor_cluster_id ?: "");
        Finding *f;

        if (!is_new_node(h) || !cover)
                return;

        f = add_cover(e, h, cover);
        finding_message(f, "%s: %s", h->address, f->evidence, advise_mounting(h, cover),
                        advise_on_unwanted_mount(cover));
}

/* Mounting the file system now would hide the data at once, so the command only shows the mount. */
void check_data_covered(Examiner *e, const ViewHost *h) {
        const CoverFacts *cover = find_cover(&h->facts, h->facts.data_directory.path);
        Finding *f;

        cover = cover ?: find_cover(&h->facts, h->facts.config.wal_dir);
        if (!cover || !stays_member(e->view, h))
                return;

        f = add_cover(e, h, cover);
        finding_command(f, h->address, "%s %s", cover->unit ? "systemctl cat" : "cat",
                        SHELL_QUOTED(cover->unit ?: "/etc/fstab"),
                        advise_text("before any reboot, remove this mount, or stop etcd and move its data to that file "
                                    "system"));
}

/* A new node gets the drop-in from its job. */
void check_mount_not_awaited(Examiner *e, const ViewHost *h) {
        const char *mount_point = h->facts.next_boot.data_not_awaited;
        Finding *f;

        if (!mount_point || !stays_member(e->view, h) || !h->facts.has_config ||
            !streq(h->facts.unit.load_state, "loaded"))
                return;

        f = finding_add(e, h->address, NULL,
                        DH_ETCD_UNIT " does not wait for %s, so etcd starts without its data if that is mounted late "
                                     "or not at all",
                        SHORT(mount_point));
        finding_command(f, NULL, "dhetcd doctor --fix", advise_text("adds a drop-in, and restarts nothing"));
        finding_fix(f, &(FindingFix){});
}

void check_mount_without_unit(Examiner *e, const ViewHost *h) {
        const char *mount_point = h->facts.next_boot.data_not_mounted;
        Finding *f;

        if (!mount_point || !(is_new_node(h) || stays_member(e->view, h)))
                return;

        f = finding_add(e, h->address, "mount",
                        "etcd's data is on %s, which neither /etc/fstab nor a unit file mounts. etcd cannot wait for "
                        "that mount, and may start without its data after the next boot",
                        SHORT(mount_point));
        finding_command(f, h->address, "findmnt %s", SHELL_QUOTED(mount_point),
                        advise_text("add this mount to /etc/fstab; for ZFS, see zfs-mount-generator(8)"));
}

void check_mounts_unknown(Examiner *e, const ViewHost *h) {
        if (h->facts.next_boot.mounts_error && (is_new_node(h) || view_member_at(e->view, h->address)))
                add_unchecked(e, h->address, "the mounts of the next boot", PLAIN(h->facts.next_boot.mounts_error));
}
