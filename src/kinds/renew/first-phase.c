/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The generator may make a new CA at each run, so the second phase of a renewal needs the package of the first. */

#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/package.h"
#include "engine/notes.h"
#include "renew.h"

#define FIRST_PHASE_PACKAGE DHETCD_STATE_DIR "/renewal.tgz"

int first_phase_find(const Work *w, FirstPhase *ret, char **reterr) {
        size_t i = 0;
        int r;

        r = first_phase_load(FIRST_PHASE_RECORD, ret, reterr);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return r;

        if (!streq(ret->cluster_id, w->roster.cluster_id) || strv_length(ret->members) != work_members(w))
                return 0;
        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (!streq(ret->members[i++], h->address))
                        return 0;
        return 1;
}

int first_phase_keep(const Work *w, char **reterr) {
        _cleanup_free_ char *package = work_package_path(w);
        _cleanup_strv_ char **members = NULL;
        int r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (strv_append(&members, h->address) < 0)
                        return -ENOMEM;

        r = first_phase_forget(reterr);
        if (r < 0)
                return r;

        r = package_copy(package, FIRST_PHASE_PACKAGE, 0600, reterr);
        if (r < 0)
                return r;

        const FirstPhase record = {
                .job = w->job,
                .force = NOTES(w, renew_notes).forced,
                .cluster_id = w->roster.cluster_id,
                .members = members,
        };
        return first_phase_save(FIRST_PHASE_RECORD, &record, reterr);
}

int first_phase_take(const Work *w, char **reterr) {
        _cleanup_free_ char *package = work_package_path(w);

        return package_copy(FIRST_PHASE_PACKAGE, package, 0600, reterr);
}

int first_phase_forget(char **reterr) {
        static const char *const paths[] = { FIRST_PHASE_RECORD, FIRST_PHASE_PACKAGE };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                int r = unlink_durable(paths[i]);

                if (r < 0)
                        return fail(reterr, r, "%s cannot be removed: %s", paths[i], strerror(-r));
        }
        return 0;
}
