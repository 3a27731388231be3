/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The generator may make a new CA at each run, so the second phase of a renewal needs the package of the first. The
 * history says that there was one, and each of its hosts keeps the package. */

#include "basic/advice.h"
#include "basic/fs.h"
#include "deephaven/package.h"
#include "renew.h"

/* A former member may still have the package of an earlier first phase. */
bool first_phase_is_kept_here(const HistoryEntry *last) {
        const EntryHost *self = entry_own_host(last);
        const char *host = last->unfinished->host;

        if (host && address_is_local(host) <= 0 && !(self && self->member))
                return false;
        return path_exists(UNFINISHED_PACKAGE) > 0;
}

int first_phase_find(const Work *w, History *ret, Error **reterr) {
        _cleanup_strv_ char **members = NULL;
        int r;

        r = history_load(HISTORY_PATH, ret, reterr);
        if (r < 0)
                return r;

        if (!ret->last.unfinished || w->request->options.starts_over ||
            !streq(ret->last.cluster_id, w->roster.cluster_id))
                return 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (!entry_has_member(&ret->last, h->address))
                        return 0;
        members = entry_members(&ret->last);
        if (strv_length(members) != work_members(w))
                return 0;

        if (w->request->options.resumes && !first_phase_is_kept_here(&ret->last))
                return fail(
                        reterr, -ENOENT, "this host lacks the package of the first phase",
                        advise_on(SHORT(ret->last.unfinished->host ?: "a member"), "Run", "dhetcd renew --continue"),
                        advise("If that host is permanently lost", "dhetcd renew --start-over"));
        return 1;
}

int first_phase_take(const Work *w, Error **reterr) {
        _cleanup_free_ char *package = work_package_path(w);

        return package_copy(UNFINISHED_PACKAGE, package, 0600, reterr);
}

static const char *describe_ca(const Work *w) {
        const RenewNotes notes = NOTES(w, renew_notes);

        if (notes.new_ca)
                return notes.resumed ? ENTRY_CA_OF_FIRST_PHASE : ENTRY_CA_NEW;
        return w->taken_over_from ? NULL : ENTRY_CA_KEPT; /* A takeover may lack the notes. */
}

int first_phase_describe(Work *w, HistoryEntry *entry) {
        Unfinished *first;

        entry->ca = describe_ca(w);
        entry->ca_usec = w->taken_over_from ? 0 : NOTES(w, renew_notes).ca_usec; /* It is from another host's clock. */
        entry->unfinished = NULL;
        if (!NOTES(w, renew_notes).pauses)
                return 0;

        entry->unfinished = first = pool_calloc(&entry->pool, 1, sizeof(Unfinished));
        *first = unfinished_renewal(entry, NOTES(w, renew_notes).forced);
        return 0;
}
