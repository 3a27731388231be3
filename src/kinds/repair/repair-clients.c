/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Removes former members from the client directories and the package. A failed replacement leaves them there, because
 * its rollback restores the files, but cannot add the dead member again. */

#include "engine/gather.h"
#include "engine/history/view-history.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/nodes.h"
#include "repair.h"

int repair_gather_clients(Work *w, View *v, Error **reterr) {
        int r;

        if (v->removed.n_left == 0)
                return 0;

        r = view_gather_survey(w, SURVEY_NO_PEERS, v);
        if (r < 0)
                return r;

        return view_gather_sides(w, v, reterr);
}

static int repair_clients_check(Work *w, Error **ret_why) {
        if (!repair_find(w, "client-left-over", NULL))
                return skip_step(ret_why, "no client directory lists a removed member");
        return 1;
}

static bool is_left_over(const Work *w, const Host *h, const char *address) {
        const RepairNotes notes = NOTES(w, repair_notes);

        FOREACH_ITEM (repair, &notes, repairs)
                if (streq(repair->host, h->address) && streq(repair->fix.removed, address))
                        return true;
        return false;
}

/* The request names no members, so the host changes no other endpoint and no certificate. */
static int repair_host(Work *w, Host *h, Error **reterr) {
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        size_t n = 0;
        int r;

        nodes_removed_by_jobs(&membership);

        FOREACH_ITEM (node, &membership, left)
                if (is_left_over(w, h, node->address))
                        membership.left[n++] = *node;
        membership.n_left = n;

        r = snapshot_host(w, h, reterr);
        if (r < 0)
                return r;

        return host_configure(h->client, w->job, step_repair_clients.name,
                              &(ConfigureRequest){ .membership = &membership }, CALL_TIMEOUT, reterr);
}

static int repair_clients_apply(Work *w, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                int r;

                if (!repair_find(w, "client-left-over", h->address))
                        continue;

                r = repair_host(w, h, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

const Step step_repair_clients = {
        .name = "repair-clients",
        .title = "Removing former members from the client directories",
        .check = repair_clients_check,
        .apply = repair_clients_apply,
};
