/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roster.h"

#include <assert.h>

#include "basic/error.h"
#include "work.h"

#define ELECTION_DEFAULT_MSEC 1000U
#define ELECTION_MAX_MSEC 50000U /* etcd refuses to start with more */

static void host_done(Host *h) {
        host_client_free(h->client);
        free(h->address);
        free(h->name);
        free(h->peer_url);
        free(h->client_url);
        host_facts_done(&h->facts);
        free(h->hostname);
        strv_free(h->dependents);
        strv_free(h->kept_files);
        json_decref(h->changes);
        json_decref(h->logins);
        json_decref(h->relayed);
}

void roster_done(Roster *roster) {
        for (size_t i = 0; i < roster->n_hosts; i++)
                host_done(roster->hosts + i);
        free(roster->hosts);
        free(roster->cluster_id);
        free(roster->entry);
        json_decref(roster->notes);
        json_decref(roster->baseline);
        etcd_members_free(roster->examined);
        *roster = (Roster){};
}

void roster_set_cluster_id(Roster *roster, const char *id) {
        assert(!roster->cluster_id);

        roster->cluster_id = xstrdup(id);
}

uint64_t roster_election_timeout(const Roster *roster) {
        uint64_t longest = roster->saved_election_usec / USEC_PER_MSEC;

        for (size_t i = 0; i < roster->n_hosts; i++) {
                const char *value = json_get_string(roster->hosts[i].facts.config.all_settings, "election-timeout");
                uint64_t msec = value ? strtoull(value, NULL, 0) : 0;

                if (msec > longest)
                        longest = msec;
        }
        if (longest < ELECTION_DEFAULT_MSEC)
                longest = ELECTION_DEFAULT_MSEC;
        if (longest > ELECTION_MAX_MSEC)
                longest = ELECTION_MAX_MSEC;
        return longest * USEC_PER_MSEC;
}

static bool is_in_set(const Host *h, HostSet set) {
        switch (set) {
        case HOSTS_ALL:
                return true;
        case HOSTS_PRESENT:
                return !host_is_lost(h);
        case HOSTS_MEMBERS:
                return !host_is_lost(h) && host_is_member(h);
        case HOSTS_VOTERS:
                return !host_is_lost(h) && host_votes(h);
        case HOSTS_TRIED:
                return h->joins > 0 && !h->untried;
        case HOSTS_NEW:
                return h->joins > 0;
        }
        return false;
}

Host *roster_next(const Roster *roster, HostSet set, const Host *previous) {
        for (size_t i = previous ? (size_t) (previous - roster->hosts) + 1 : 0; i < roster->n_hosts; i++)
                if (is_in_set(roster->hosts + i, set))
                        return roster->hosts + i;
        return NULL;
}

SshOptions work_ssh_options(const Work *w) {
        return (SshOptions){
                .user = w->config->ssh_user,
                .identity_file = w->config->ssh_identity_file,
                .known_hosts = w->config->ssh_known_hosts_file,
                .port = w->config->ssh_port,
                .connect_timeout = w->config->ssh_connect_timeout_sec,
                .host_names = w->config->ssh_host_names,
                .host_ports = w->config->ssh_host_ports,
                .reconnector = w->reconnector,
        };
}

HostClient *work_new_client(const Work *w, const char *address, bool local) {
        SshOptions ssh = work_ssh_options(w);

        return host_client_new(address, local, &ssh, w->cancel_fd);
}

Host *work_add_host(Work *w, const char *address, const char *name, unsigned number, const char *peer_url,
                    const char *client_url, uint64_t member_id) {
        Host *h;

        w->roster.hosts = xreallocarray(w->roster.hosts, w->roster.n_hosts + 1, sizeof(Host));
        h = w->roster.hosts + w->roster.n_hosts++;

        *h = (Host){
                .address = xstrdup(address),
                .name = copy_or_null(name),
                .number = number,
                .peer_url = copy_or_null(peer_url),
                .client_url = copy_or_null(client_url),
                .member_id = member_id,
        };
        if (member_id != 0 && streq(address, w->request->old))
                h->role = ROLE_LEAVING;
        else if (member_id == 0)
                h->joins = request_position_of(w->request, address);
        if (h->joins > 0)
                h->role = ROLE_JOINING;
        else if (member_id != 0 && h->role != ROLE_LEAVING)
                h->role = ROLE_MEMBER;
        h->this_host = address_is_local(address) > 0;
        h->client = work_new_client(w, address, h->this_host);
        return h;
}

void work_drop_last_host(Work *w) {
        host_done(w->roster.hosts + --w->roster.n_hosts);
}

static const char *find_own_address(Work *w, const HostFacts *facts, char seen[static ADDRESS_MAX]) {
        FOREACH_HOST (h, w, HOSTS_PRESENT)
                if (address_seen_by(h->address, seen) >= 0 && address_check(seen) >= 0)
                        return seen;
        STRV_FOREACH (address, facts->addresses)
                if (address_check(*address) >= 0 && address_is_local(*address) > 0)
                        return *address;
        return NULL;
}

int work_add_this_host(Work *w, const HostFacts *facts, Host **ret, Error **reterr) {
        char seen[ADDRESS_MAX];
        const char *address = find_own_address(w, facts, seen);

        if (!address)
                return fail(reterr, -EADDRNOTAVAIL, "this host has no address that other hosts could reach");

        *ret = work_add_host(w, address, NULL, 0, NULL, NULL, 0);
        return 0;
}

Host *work_node(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (w->step && h->joins > 0 && h->joins == w->step->node)
                        return h;
        return NULL;
}

Host *work_this_host(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->this_host)
                        return h;
        return NULL;
}

Host *work_find_host(const Work *w, const char *address) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (streq(h->address, address))
                        return h;
        return NULL;
}

Host *work_old_member(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_leaves(h))
                        return h;
        return NULL;
}

bool work_replaces_in_place(const Work *w) {
        FOREACH_HOST (h, w, HOSTS_NEW)
                if (streq(h->address, w->request->old))
                        return true;
        return false;
}

Host *work_find_member(const Work *w, uint64_t member_id) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (member_id != 0 && h->member_id == member_id)
                        return h;
        return NULL;
}

size_t work_members(const Work *w) {
        size_t n = 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                n += host_is_member(h);
        return n;
}

size_t work_members_after(const Work *w) {
        size_t n = w->request->kind->adds ? strv_length(w->request->nodes) : 0;

        FOREACH_HOST (h, w, HOSTS_ALL)
                n += h->role == ROLE_MEMBER;
        return n;
}

int work_set_coordinator(Work *w, Error **reterr) {
        Host *own = work_this_host(w);

        if (!own)
                return fail(reterr, -ENODEV, "this host is not one of the job's hosts");
        FOREACH_HOST (h, w, HOSTS_ALL)
                host_client_set_coordinator(h->client, own->address);
        return 0;
}

void work_set_entry(Work *w, const char *id) {
        free(w->roster.entry);
        w->roster.entry = copy_or_null(id);

        FOREACH_HOST (h, w, HOSTS_ALL)
                host_client_set_entry(h->client, id);
}

bool work_concerns(const Step *step, unsigned bits, const Host *h) {
        return (bits & CHANGES_THIS_HOST && h->this_host) || (bits & CHANGES_MEMBERS && host_is_member(h)) ||
               (bits & CHANGES_NEW && h->joins > 0 && (step->node == 0 || step->node == h->joins));
}

char *work_initial_cluster(const Work *w, const Host *newest) {
        _cleanup_strv_ char **entries = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (h->number == 0 || (newest ? h->joins > newest->joins : host_leaves(h)))
                        continue;
                strv_appendf(&entries, "%s=%s", h->name, h->peer_url);
        }
        return strv_join(entries, ",");
}
