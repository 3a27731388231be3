/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "choose-hosts.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/names.h"

static int by_name(const void *a, const void *b) {
        return strverscmp(((const ViewMember *) a)->name, ((const ViewMember *) b)->name);
}

static int plan_member(Work *w, const ViewMember *m, Error **reterr) {
        if (m->learner || !m->endpoint)
                return fail(reterr, -EBUSY, "member %" PRIx64 " %s", m->id,
                            m->learner ? "is a learner" : "has never started", advise_doctor());
        if (!member_address(m) || !m->peer_url)
                return fail(reterr, -EUCLEAN, "member '%s' has no URL with an address, which ssh needs", m->name);

        work_add_host(w, m->address, m->name, (unsigned) w->roster.n_hosts + 1, m->peer_url, m->endpoint, m->id);
        return 0;
}

int choose_all_members(Work *w, Examined *x, Error **reterr) {
        const View *v = &x->view;
        size_t n = v->cluster.n_members;
        _cleanup_free_ ViewMember *sorted = xcalloc(n, sizeof(ViewMember));

        memcpy(sorted, v->cluster.members, n * sizeof(ViewMember));
        qsort(sorted, n, sizeof(ViewMember), by_name);

        for (size_t i = 0; i < n; i++) {
                int r = plan_member(w, sorted + i, reterr);

                if (r < 0)
                        return r;
        }
        return 0;
}

int choose_this_host(Work *w, const HostFacts *own, Error **reterr) {
        if (!work_this_host(w)) {
                Host *h;
                int r = work_add_this_host(w, own, &h, reterr);

                if (r < 0)
                        return r;
        }
        work_set_voters(w);
        return 0;
}

unsigned node_number_of(const char *name) {
        const char *dash = strrchr(name, '-');
        unsigned number = 0;
        int end = 0;

        return dash && sscanf(dash + 1, "%2u%n", &number, &end) == 1 && dash[1 + end] == '\0' ? number : 0;
}

int check_member_entry(const Work *w, const EtcdMember *m, char ret_address[static ADDRESS_MAX], Error **reterr) {
        uint16_t port;

        if (m->learner)
                return fail(reterr, -EBUSY,
                            "member %" PRIx64 " is already a learner, and etcd allows only one at a time", m->id,
                            advise("Promote it first, or remove it", "etcdctl.sh member remove %" PRIx64, m->id));
        if (*m->name == '\0')
                return fail(reterr, -EHOSTDOWN, "member %" PRIx64 " has never started", m->id,
                            advise("Start it, or remove it", "etcdctl.sh member remove %" PRIx64, m->id));
        if (node_number_of(m->name) == 0)
                return fail(reterr, -EUCLEAN,
                            "member '%s' has no node number in its name; config_generator.sh uses names such as etcd-1",
                            m->name);
        if (strv_length(m->peer_urls) != 1 || strv_length(m->client_urls) < 1 ||
            address_from_url(m->peer_urls[0], ret_address, &port) < 0)
                return fail(reterr, -EUCLEAN,
                            "member '%s' does not have exactly one peer URL https://ADDRESS:PORT, which new members "
                            "and ssh need",
                            m->name,
                            advise("To set one without a restart, run",
                                   "etcdctl.sh member update %" PRIx64 " --peer-urls=https://ADDRESS:%u", m->id,
                                   DH_ETCD_PEER_PORT),
                            advise_text("Then set the same URL as initial-advertise-peer-urls in its config.yaml"));
        if (strv_contains(w->request->nodes, ret_address))
                return fail(reterr, -EEXIST, "%s is already a member of the cluster ('%s')", ret_address, m->name,
                            advise_text("Name only the other nodes"));
        return 0;
}

int choose_member(Work *w, const EtcdMember *m, Error **reterr) {
        _cleanup_free_ char *endpoint = NULL;
        char address[ADDRESS_MAX];
        int r;

        r = check_member_entry(w, m, address, reterr);
        if (r < 0)
                return r;

        endpoint = etcd_member_endpoint(m);
        work_add_host(w, address, m->name, node_number_of(m->name), m->peer_urls[0], endpoint, m->id);
        return 0;
}

bool is_old_member(const Work *w, const EtcdMember *m) {
        char found[ADDRESS_MAX];
        uint16_t port;

        STRV_FOREACH (url, m->peer_urls)
                if (address_from_url(*url, found, &port) >= 0 && streq(found, w->request->old))
                        return true;
        return false;
}

void choose_old_member(Work *w, const EtcdMember *m) {
        _cleanup_free_ char *endpoint = etcd_member_endpoint(m);
        Host *h = work_add_host(w, w->request->old, m->name, 0, m->peer_urls[0], endpoint, m->id);

        h->role = !m->learner && *m->name && endpoint ? ROLE_LEAVING : ROLE_LEFT;
}
