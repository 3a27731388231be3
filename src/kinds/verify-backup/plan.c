/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Proves a backup. It needs no cluster, and changes no host. */

#include <inttypes.h>

#include "basic/advice.h"
#include "deephaven/package-archive.h"
#include "disk/backup/backup-store.h"
#include "engine/backup/configuration.h"
#include "engine/backup/proof.h"
#include "engine/hosts.h"
#include "engine/notes.h"

/* A host that was installed anew is configured from the package. */
static int check_package(Work *w, const Backup *b, Error **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        int r;

        r = b->package ? package_archive_read(b->package, b->package_size, &package, reterr) : 0;
        if (r < 0)
                return fail_prefix(reterr, r, "the package in %s is damaged", b->path);

        FOREACH_ITEM (member, &b->manifest, members) {
                const char *address = member->address;

                if (address && address_check(address) >= 0 && configuration_node_number(b, address) == 0)
                        work_event(
                                w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                "The backup has no configuration for %s, so a restore needs etcd to be installed there",
                                address);
        }
        return 0;
}

static const char *describe_unchecked(const Backup *b) {
        if (!b->has_checksum)
                return ". It is a copied database without a checksum, so damage to its keys and values cannot be "
                       "detected";
        if (b->has_manifest && !b->manifest.sums)
                return ". Its configuration files were not checked: dhetcd 1.1 recorded no checksums of them";
        return "";
}

static int summarize(Work *w, const Backup *b, Error **reterr) {
        _cleanup_free_ char *locked_out = strv_join(b->locked_out, ", ");
        char time[64];

        if (b->locked_out)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "These client directories have no known password that the backup's data accepts: %s",
                           locked_out);

        return note_summary(w, reterr,
                            "%s was restored into a throwaway etcd and read: %" PRIu64
                            " KiB, taken at %s, revision %" PRId64 ", %" PRId64 " keys%s%s",
                            b->path, b->bytes >> 10, backup_time(b->usec, time), b->revision, b->keys,
                            b->has_manifest ? "" : "; it has no configuration and no passwords", describe_unchecked(b));
}

static int prove_apply(Work *w, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts facts = {};
        _cleanup_(backup_freep) Backup *b = NULL;
        const char *name = w->request->options.backup;
        _cleanup_(stored_backups_done) StoredBackups stored = {};
        int r;

        if (!name) {
                const StoredBackup *newest;

                backup_store_list(BACKUP_STORE(w->config), &stored);

                newest = stored_backups_newest(&stored, backup_is_good);
                if (!newest)
                        return fail(reterr, -ENOENT, "this host has no good backup",
                                    advise("Create one", "dhetcd backup"));
                name = newest->about.job;
        }

        r = proof_open_backup(w, name, &b, reterr);
        if (r < 0)
                return r;
        r = check_package(w, b, reterr);
        if (r < 0)
                return r;
        r = describe_this_host(w, &facts, reterr);
        if (r < 0)
                return r;
        r = proof_run(w, b, name, &facts, /* mending= */ NULL, reterr);
        if (r < 0)
                return r;
        return summarize(w, b, reterr);
}

static const Step step_prove = {
        .name = "prove",
        .title = "Restoring the backup into a throwaway etcd, and reading it",
        .refuses = true,
        .apply = prove_apply,
};

static const Step *const steps[] = { &step_prove };

const Plan plan_verify_backup = { PLAN_STEPS(steps) };
