/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Proves a backup. It needs no cluster, and changes no host. */

#include <inttypes.h>

#include "basic/error.h"
#include "deephaven/package-archive.h"
#include "disk/backup/backup-store.h"
#include "engine/backup/proof.h"
#include "kinds/restore/restore.h"

/* A host that was installed anew is configured from the package. */
static int check_package(Work *w, char **reterr) {
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        const Backup *b = w->backup;
        int r;

        r = b->package ? package_archive_read(b->package, b->package_size, &package, reterr) : 0;
        if (r < 0)
                return fail_prefix(reterr, r, "the package in %s is damaged", b->path);

        FOREACH_ITEM (member, &b->manifest, members) {
                const char *address = member->address;

                if (address && address_check(address) >= 0 && restore_package_number(b, address) == 0)
                        work_event(
                                w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                                "The backup has no configuration for %s, so a restore needs etcd to be installed there",
                                address);
        }
        return 0;
}

static int summarize(Work *w, char **reterr) {
        const Backup *b = w->backup;
        _cleanup_free_ char *locked_out = strv_join(b->locked_out, ", ");
        char time[64];

        if (!locked_out)
                return -ENOMEM;
        if (b->locked_out)
                work_event(w, EVENT_BACKUP_INCOMPLETE, LOG_WARNING, NULL,
                           "These client folders have no known password that the backup's data accepts: %s",
                           locked_out);

        return txn_remember(w->transaction, "summary",
                            json_sprintf("%s was restored into a throwaway etcd and read: %" PRIu64
                                         " KiB of %s, revision %" PRId64 "%s",
                                         b->path, b->bytes >> 10, backup_time(b->usec, time), b->revision,
                                         b->has_manifest ? "" : "; it has no configuration and no passwords"),
                            reterr);
}

static int prove_apply(void *world, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        Work *w = world;
        const char *name = w->request->rescue.snapshot;
        StoredBackup newest;
        int r;

        if (!name) {
                backup_store_newest(DHETCD_JOBS_DIR, /* proved= */ false, &newest);
                if (newest.usec == 0)
                        return fail(reterr, -ENOENT, "this host has no good backup; create one: dhetcd backup");
                name = newest.job;
        }

        r = proof_open_backup(w, name, reterr);
        if (r < 0)
                return r;
        r = check_package(w, reterr);
        if (r < 0)
                return r;
        r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);
        if (r < 0)
                return r;
        r = host_describe(own, CALL_TIMEOUT, &facts, reterr);
        if (r < 0)
                return r;
        r = proof_run(w, name, &facts, reterr);
        if (r < 0)
                return r;
        return summarize(w, reterr);
}

static const Step step_prove = {
        .name = "prove",
        .title = "Restoring the backup into a throwaway etcd, and reading it",
        .refuses = true,
        .apply = prove_apply,
};

static const Step *const steps[] = { &step_prove };

const Plan plan_verify_backup = { steps, ELEMENTSOF(steps) };
