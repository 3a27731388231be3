/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-nodes.h"

#include <arpa/inet.h>
#include <assert.h>
#include <netdb.h>
#include <pthread.h>
#include <strings.h>

#include "basic/json-util.h"
#include "basic/string-util.h"

#define LOOKUPS_USEC (20 * USEC_PER_SEC)
#define CACHE_USEC (60 * USEC_PER_SEC)

const char *cnf_address(const char *text, char buffer[static ADDRESS_MAX]) {
        struct in6_addr binary;

        if (inet_pton(AF_INET, text, &binary) == 1)
                return inet_ntop(AF_INET, &binary, buffer, ADDRESS_MAX);
        if (inet_pton(AF_INET6, text, &binary) == 1)
                return inet_ntop(AF_INET6, &binary, buffer, ADDRESS_MAX);
        return NULL;
}

bool cnf_host_is_valid(const char *text) {
        static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
        char buffer[ADDRESS_MAX];

        if (cnf_address(text, buffer))
                return true;
        if (*text == '-' || *text == '.' || strlen(text) >= HOST_MAX || text[strspn(text, allowed)] != '\0')
                return false;
        /* Digits and dots are a mistyped address, which getaddrinfo() would read as another one. */
        return text[strspn(text, "0123456789.")] != '\0' && !streq(text, "true") && !streq(text, "false");
}

static void append_once(char ***list, const char *text) {
        if (text && *text)
                strv_append_once(list, text);
}

/* ---- the name service of this host ---- */

static int append_own_addresses(char ***list) {
        _cleanup_strv_ char **own = NULL;
        int r;

        r = address_list(&own);
        if (r < 0)
                return r;
        STRV_FOREACH (address, own)
                if (address_check(*address) >= 0)
                        append_once(list, *address);
        return 0;
}

DEFINE_CLEANUP(struct addrinfo *, freeaddrinfo)

static int look_up_addresses(const char *name, char ***ret) {
        _cleanup_(freeaddrinfop) struct addrinfo *found = NULL;
        _cleanup_strv_ char **addresses = NULL;
        int r;

        r = getaddrinfo(name, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &found);
        if (r == EAI_NONAME || r == EAI_NODATA)
                return -ENOENT;
        if (r != 0)
                return -EAGAIN;

        for (const struct addrinfo *a = found; a; a = a->ai_next) {
                char address[ADDRESS_MAX];

                if (getnameinfo(a->ai_addr, a->ai_addrlen, address, sizeof(address), NULL, 0, NI_NUMERICHOST) != 0)
                        continue;
                /* Debian's /etc/hosts has 127.0.1.1 for the host's own name. */
                if (strncmp(address, "127.", 4) == 0 || streq(address, "::1"))
                        r = append_own_addresses(&addresses);
                else if (address_check(address) >= 0)
                        append_once(&addresses, address);
                if (r < 0)
                        return r;
        }
        if (!addresses)
                return -ENOENT;
        *ret = TAKE_PTR(addresses);
        return 0;
}

/* Returns the addresses, or a negative errno. While the name server is unreachable, its last answer remains valid. */
static json_t *look_up_or_recall(const char *name, json_t *last_answers) {
        _cleanup_strv_ char **addresses = NULL;
        json_t *answer = json_object_get(last_answers, name);
        int r;

        r = look_up_addresses(name, &addresses);
        if (r == -EAGAIN && answer)
                return json_incref(answer);

        answer = r < 0 ? json_integer(r) : json_from_strv(addresses);
        (void) json_object_set(last_answers, name, answer);
        return answer;
}

/* A job reads cluster.cnf for every login, from several threads. Failures are cached too, since they take longest. */
static int system_addresses_of(const char *name, char ***ret) {
        static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
        static json_t *cache, *last_answers; /* { NAME: [ADDRESS], or a negative errno } */
        static uint64_t expires;
        const json_t *known;
        int r;

        pthread_mutex_lock(&mutex);
        if (now_boot() >= expires) {
                json_decref(cache);
                cache = json_object();
                expires = now_boot() + CACHE_USEC;
        }

        if (!last_answers)
                last_answers = json_object();
        if (!json_object_get(cache, name))
                json_object_set_new_nocheck(cache, name, look_up_or_recall(name, last_answers));

        known = json_object_get(cache, name);
        r = (int) json_integer_value(known);
        for (size_t i = 0; i < json_array_size(known); i++)
                strv_append(ret, json_string_value(json_array_get(known, i)));

        pthread_mutex_unlock(&mutex);
        return r;
}

static int system_name_of(const char *address, char **ret) {
        _cleanup_(freeaddrinfop) struct addrinfo *found = NULL;
        char name[NI_MAXHOST];
        int r;

        if (getaddrinfo(address, NULL, &(struct addrinfo){ .ai_flags = AI_NUMERICHOST }, &found) != 0)
                return -ENOENT;
        r = getnameinfo(found->ai_addr, found->ai_addrlen, name, sizeof(name), NULL, 0, NI_NAMEREQD);

        /* Where /etc/hosts has this host's name at 127.0.1.1, its real address has none. */
        if (r != 0 && address_is_local(address) > 0 && gethostname(name, sizeof(name)) >= 0)
                r = 0;
        if (r == EAI_NONAME)
                return -ENOENT;
        if (r != 0)
                return -EAGAIN;
        *ret = xstrdup(name);
        return 0;
}

const CnfResolver cnf_system_resolver = { .addresses_of = system_addresses_of, .name_of = system_name_of };

/* ---- the nodes ---- */

CnfNodes *cnf_nodes_free(CnfNodes *nodes) {
        if (!nodes)
                return NULL;
        for (size_t i = 0; i < nodes->n; i++) {
                free(nodes->items[i].name);
                free(nodes->items[i].host);
                free(nodes->items[i].route);
                strv_free(nodes->items[i].other_roles);
                strv_free(nodes->items[i].spellings);
                strv_free(nodes->items[i].addresses);
                free(nodes->items[i].unresolved);
        }
        free(nodes->items);
        free(nodes);
        return NULL;
}

static void read_node(const ClusterCnf *c, CnfNode *node) {
        const char *name = cluster_cnf_value(c, node->number, "NAME");
        const char *route = cluster_cnf_value(c, node->number, "INSTALLER_ROUTE");
        const char *host = cluster_cnf_value(c, node->number, "HOST") ?: name ?: cluster_cnf_host(c, node->number);
        const char *domain = cluster_cnf_domain(c);
        _cleanup_free_ char *qualified = NULL;
        char buffer[ADDRESS_MAX];

        node->etcd = cluster_cnf_is_etcd(c, node->number);
        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;

                if (e->node == node->number && !e->generated && strncmp(e->suffix, "ROLE_", 5) == 0 &&
                    !streq(e->suffix, "ROLE_ETCD") && streq(e->value, "true"))
                        strv_append(&node->other_roles, e->suffix + 5);
        }

        node->name = copy_or_null(name);
        node->host = copy_or_null(host);
        node->route = copy_or_null(route);
        if (host && domain && !cnf_address(host, buffer))
                qualified = format("%s.%s", host, domain);

        const char *const spellings[] = { qualified, host, route, cluster_cnf_host(c, node->number),
                                          cluster_cnf_value(c, node->number, "ADDRESS") };
        for (size_t i = 0; i < ELEMENTSOF(spellings); i++)
                append_once(&node->spellings, spellings[i]);
}

static int resolve_node(CnfNode *node, const char *domain, const CnfResolver *resolver, uint64_t deadline) {
        const char *reason = "does not resolve to an address on this host";
        bool has_qualified = false;
        int r;

        STRV_FOREACH (spelling, node->spellings) {
                _cleanup_strv_ char **found = NULL;
                char buffer[ADDRESS_MAX];
                const char *literal = cnf_address(*spelling, buffer);
                bool is_host = spelling == node->spellings || streq(*spelling, node->host);

                if (literal) {
                        node->host_resolves = node->host_resolves || is_host;
                        append_once(&node->addresses, literal);
                        continue;
                }
                /* In this host's search domains the short name may be that of another machine. */
                if (!resolver || !cnf_host_is_valid(*spelling) || (has_qualified && streq(*spelling, node->host)))
                        continue;

                r = now_boot() < deadline ? resolver->addresses_of(*spelling, &found) : -EAGAIN;
                if (r == -EAGAIN)
                        reason = "cannot be resolved: the name service does not answer";
                if (r == -EAGAIN || r == -ENOENT)
                        continue;
                if (r < 0)
                        return r;
                STRV_FOREACH (address, found)
                        append_once(&node->addresses, *address);
                node->host_resolves = node->host_resolves || is_host;
                if (domain && spelling == node->spellings)
                        has_qualified = true;
        }
        if (node->addresses)
                return 0;

        if (node->spellings)
                node->unresolved = format("'%s' %s", SHORT(*node->spellings), reason);
        else
                node->unresolved = format("DH_NODE_%u_NAME is missing", node->number);
        return 0;
}

int cluster_cnf_nodes(const ClusterCnf *c, const CnfResolver *resolver, CnfNodes **ret) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = xcalloc(1, sizeof(CnfNodes));
        uint64_t deadline = now_boot() + LOOKUPS_USEC;
        int r;

        assert(c);
        assert(ret);

        nodes->items = xcalloc(c->n_nodes + 1, sizeof(CnfNode));

        while (nodes->n < c->n_nodes) {
                CnfNode *node = nodes->items + nodes->n++;

                node->number = (unsigned) nodes->n;
                read_node(c, node);
                r = resolve_node(node, cluster_cnf_domain(c), resolver, deadline);
                if (r < 0)
                        return r;
        }
        *ret = TAKE_PTR(nodes);
        return 0;
}

static bool node_is(const CnfNode *node, const char *host) {
        char buffer[ADDRESS_MAX];
        const char *address = cnf_address(host, buffer);

        if (address)
                return strv_contains(node->addresses, address);
        STRV_FOREACH (spelling, node->spellings)
                if (strcasecmp(*spelling, host) == 0)
                        return true;
        return node->name && strcasecmp(node->name, host) == 0;
}

const CnfNode *cnf_nodes_find(const CnfNodes *nodes, const char *host) {
        const CnfNode *found = NULL;

        assert(nodes);
        assert(host);

        for (size_t i = 0; i < nodes->n; i++)
                if (node_is(nodes->items + i, host) && (!found || (nodes->items[i].etcd && !found->etcd)))
                        found = nodes->items + i;
        return found;
}

bool cnf_node_is_this_host(const CnfNode *node) {
        STRV_FOREACH (address, node->addresses)
                if (address_is_local(*address) > 0)
                        return true;
        return false;
}
