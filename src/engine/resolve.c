/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "resolve.h"

#include <inttypes.h>
#include <netdb.h>

#include "basic/config-lists.h"
#include "basic/advice.h"
#include "basic/node-name.h"
#include "gather.h"

DEFINE_CLEANUP(struct addrinfo *, freeaddrinfo)

/* The resolver would read "2130706433" and "0x7f.1" as addresses. */
static bool is_numeric(const char *name) {
        _cleanup_(freeaddrinfop) struct addrinfo *found = NULL;

        return getaddrinfo(name, NULL, &(struct addrinfo){ .ai_flags = AI_NUMERICHOST }, &found) == 0;
}

/* Lists the addresses of a host name at which other hosts may reach it. Fails if there is none. */
static int look_up_host(const char *name, char ***ret, Error **reterr) {
        _cleanup_(freeaddrinfop) struct addrinfo *found = NULL;
        int r;

        if (is_numeric(name))
                return fail(reterr, -EINVAL, "'%s' is not a valid IP address or host name", name);

        r = getaddrinfo(name, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &found);
        if (r != 0)
                return fail(reterr, -ENOENT, "The host name '%s' cannot be resolved: %s", name, gai_strerror(r),
                            advise("To check it, run", "getent ahosts %s", name));

        for (const struct addrinfo *i = found; i; i = i->ai_next) {
                char text[NI_MAXHOST], address[ADDRESS_MAX];

                if (getnameinfo(i->ai_addr, i->ai_addrlen, text, sizeof(text), NULL, 0, NI_NUMERICHOST) != 0 ||
                    !address_canonical(text, address) || address_check(address) < 0)
                        continue;

                strv_append_once(ret, address);
        }
        if (!*ret)
                return fail(reterr, -EADDRNOTAVAIL, "'%s' resolves only to a loopback or link-local address", name,
                            advise_text("Name another host, by the address at which the members reach it"));
        return 0;
}

static bool is_same_host(const char *ssh_name, const char *name, char *const *addresses) {
        _cleanup_strv_ char **of_ssh = NULL;

        if (strcasecmp(ssh_name, name) == 0 || strv_contains(addresses, ssh_name))
                return true;
        if (!addresses || look_up_host(ssh_name, &of_ssh, NULL) < 0)
                return false;

        STRV_FOREACH (address, of_ssh)
                if (strv_contains(addresses, *address))
                        return true;
        return false;
}

/* As look_up_host(), but a name that leads to the ssh side of a HostName= line stands for its etcd address. */
static int look_up_node(const Config *config, const char *name, char ***ret, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = look_up_host(name, &addresses, &why);

        STRV_FOREACH (item, config->ssh_host_names) {
                _cleanup_free_ char *address = xstrndup(*item, strcspn(*item, " "));

                if (is_same_host(host_names_find(config->ssh_host_names, address), name, addresses))
                        strv_append_once(ret, address);
        }
        if (*ret)
                return 0;
        if (r < 0)
                return fail_with(reterr, r, why);

        *ret = TAKE_PTR(addresses);
        return 0;
}

/* etcdctl prints an ID in hexadecimal, and in its JSON in decimal. */
static bool names_member(const char *name, const ViewMember *m) {
        char hexadecimal[17], decimal[21];

        (void) snprintf(hexadecimal, sizeof(hexadecimal), "%" PRIx64, m->id);
        (void) snprintf(decimal, sizeof(decimal), "%" PRIu64, m->id);
        return streq(name, m->name) || streq(name, decimal) || strcasecmp(name + strspn(name, "0"), hexadecimal) == 0;
}

/* Keeps those of a host's addresses that are members', and adds the members that have this name or ID. */
static int find_members(Work *w, const char *name, char *const *of_host, char ***ret, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};
        int r;

        r = view_open(w, &own, reterr);
        if (r < 0)
                return r;

        r = view_list_members(w, &own, /* need_quorum= */ false, &v, reterr);
        if (r < 0)
                return r;
        if (!v.cluster.list)
                return fail_with(reterr, -EHOSTDOWN, v.cluster.error);

        FOREACH_VIEW_MEMBER (m, &v) {
                if (!member_address(m) || (!names_member(name, m) && !strv_contains(of_host, m->address)))
                        continue;

                strv_append_once(ret, m->address);
        }
        return 0;
}

static int take_only(const char *name, char *const *addresses, char ret[static ADDRESS_MAX], Error **reterr) {
        _cleanup_free_ char *list = strv_join(addresses, ", ");

        if (strv_length(addresses) > 1)
                return fail(reterr, -ENOTUNIQ, "'%s' is ambiguous: it resolves to %s", name, list,
                            advise_text("Name the node by its address"));

        strcpy(ret, addresses[0]);
        return 0;
}

int resolve_node(Work *w, const char *name, bool member, char ret[static ADDRESS_MAX], Error **reterr) {
        _cleanup_strv_ char **of_host = NULL, **of_members = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        if (!node_name_is_valid(name))
                return fail(reterr, -EINVAL, "'%s' is not a valid IP address or host name", SHORT(name));

        r = look_up_node(w->config, name, &of_host, reterr);
        if (r < 0 && !member)
                return r;
        if (!member)
                return take_only(name, of_host, ret, reterr);

        r = find_members(w, name, of_host, &of_members, &why);
        if (of_members || of_host)
                return take_only(name, of_members ?: of_host, ret, reterr);
        if (r < 0)
                return fail(reterr, r, "'%s' is not the name of a host, and the member list cannot be read: %s", name,
                            CAUSE(why, r), advise_text("Name the member by its address"));

        return fail(reterr, -ENOENT, "'%s' is not the name or ID of a member, nor a host name", name, advise_members());
}
