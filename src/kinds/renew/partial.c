/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A rescue and a restore need valid certificates, and a removal needs a quorum. So expired certificates must be
 * renewable without the members that those verbs are for. */

#include "basic/error.h"
#include "basic/string-util.h"
#include "engine/cluster/quorum.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "inspect/start-failure.h"
#include "renew.h"

static int refuse_for(const Work *w, const ViewHost *host, Error **reterr) {
        _cleanup_free_ char *failure = start_failure_of(&host->facts);

        if (host->error)
                return fail(reterr, -EHOSTUNREACH, "a renewal needs the host of every member: %s", host->error,
                            advise_option(w->request, NULL, "partial", "If it is permanently lost"));
        if (!host_facts_data_is_known(&host->facts))
                return fail(reterr, -EIO, "the data of %s cannot be examined", host->address,
                            advise_option(w->request, NULL, "partial", "To renew the certificates first"));

        return fail(reterr, -EUCLEAN, "%s is listed as a member, but has no usable data (%s)", host->address,
                    failure ?: "its data directory is empty",
                    advise_option(w->request, NULL, "partial", "To renew the certificates first"));
}

static void go_on_without(Work *w, Host *h, ViewHost *host) {
        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, h,
                   "%s is left out, and keeps its old certificates. Remove or replace it afterwards", h->address);
        host_set_lost(h, true);
        h->member_down = true;
        free(TAKE_PTR(host->error));
        host_facts_done(&host->facts);
}

int partial_choose_members(Work *w, View *v, Error **reterr) {
        const Host *usable = NULL;
        size_t n_usable = 0;
        bool quorum;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (host_has_usable_data(&h->facts)) {
                        usable = h;
                        n_usable++;
                } else if (!w->request->options.partial)
                        return refuse_for(w, view_host(v, h->address), reterr);
        quorum = n_usable > work_members(w) / 2;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                ViewHost *host = view_host(v, h->address);

                /* Without a quorum a restore may follow, which gives this member data. */
                if (host_has_usable_data(&h->facts) || (!quorum && h->facts.has_config))
                        continue;

                if (h->this_host)
                        return fail(reterr, -EUCLEAN, "this host's member has no usable data",
                                    advise_option(w->request, usable ? usable->address : NULL, "partial",
                                                  usable ? "Run" : "Run on another member"));
                if (host->error && quorum_peer_answers(w, h->peer_url))
                        return fail(reterr, -EHOSTUNREACH, "a member whose etcd runs cannot be left out: %s",
                                    host->error);

                go_on_without(w, h, host);
        }

        if (quorum)
                return 0;

        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                   "Too few members are left for a quorum, so none is restarted. The cluster needs a rescue or a "
                   "restore afterwards");
        return NOTE(w, renew_notes, no_quorum, true, reterr);
}

int partial_needs_quorum(Work *w, Error **reterr) {
        if (NOTES(w, renew_notes).no_quorum)
                return skip_step(reterr, "too few members are left for a quorum");
        return 1;
}
