/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "server-endpoints.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/clients/endpoints.h"
#include "protocol/deephaven-facts.h"

#define DIRECTORY_MARK "client-directory="
#define UNREADABLE_MARK "client-unreadable"
#define END_MARK "client-end"
#define DIRECTORIES_MAX 10U /* that are named in the result */

/* Prints a line with "NAME/ ENDPOINT..." for each client directory. The root client may be closed to the admin user. */
#define PRINT_ENDPOINTS                                                                                                \
        "cd " DH_CLIENT_DIR " || exit; for d in */; do f=./\"$d\"endpoints; "                                          \
        "if test -f \"$f\" && test -r \"$f\"; then "                                                                   \
        "echo \"" DIRECTORY_MARK "$d $(head -c 8192 \"$f\" | sed \"s/#.*//\" | tr -s \"[:space:]\" \" \")\"; "         \
        "elif test -e \"$f\" || test ! -x \"./$d\"; then test \"$d\" = root/ || echo " UNREADABLE_MARK "; fi; "        \
        "done; echo " END_MARK

typedef struct EndpointsCheck {
        const PortTarget *members;
        size_t n_members;
        const CnfNodes *nodes;
        char **unlisted, **directories;
        bool any_compared, any_undecided;
} EndpointsCheck;

static void endpoints_check_done(EndpointsCheck *c) {
        strv_free(c->unlisted);
        strv_free(c->directories);
}

/* The name of the admin user comes from another host, and might be root's on this one. */
char *server_endpoints_script(const char *admin) {
        const char *user = SHELL_USER(admin, NULL);

        if (!user)
                return xstrdup("true");
        return format("cd /; test \"$(id -u %s)\" -gt 0 && sudo -n -u %s sh -c '" PRINT_ENDPOINTS "'", user, user);
}

/* Returns false if an endpoint has an unknown name, which may stand for any member. */
static bool list_addresses(const CnfNodes *nodes, const char *endpoints, char ***ret) {
        _cleanup_strv_ char **urls = NULL;
        bool complete = true;

        endpoints_split(endpoints, &urls); /* Invalid entries are left out. */

        STRV_FOREACH (url, urls) {
                char host[HOST_MAX], buffer[ADDRESS_MAX];
                const CnfNode *node;
                const char *literal;
                uint16_t port;

                if (host_from_url(*url, host, &port) < 0)
                        continue;

                node = cnf_nodes_find(nodes, host);
                literal = cnf_address(host, buffer);
                if (!literal && (!node || !node->addresses))
                        complete = false;
                if (literal)
                        strv_append_once(ret, literal);
                STRV_FOREACH (address, node ? node->addresses : NULL)
                        strv_append_once(ret, *address);
        }
        return complete;
}

static void compare_directory(EndpointsCheck *c, const char *name, const char *endpoints) {
        _cleanup_strv_ char **addresses = NULL, **unlisted = NULL;
        bool complete = list_addresses(c->nodes, endpoints, &addresses);

        FOREACH_ITEM (member, c, members)
                if (!strv_contains(addresses, member->address))
                        strv_append(&unlisted, member->address);
        if (unlisted && !complete) {
                c->any_undecided = true;
                return;
        }

        /* A directory without any member is unused, or reaches etcd through a load balancer. */
        if (strv_length(unlisted) == c->n_members)
                return;

        c->any_compared = true;
        STRV_FOREACH (member, unlisted)
                strv_append_once(&c->unlisted, *member);
        if (!unlisted || strv_length(c->directories) == DIRECTORIES_MAX)
                return;
        strv_append_once(&c->directories, shell_word(SHORT(name), "?"));
}

static const char *find_gap(const EndpointsCheck *c, const char *output) {
        if (!strstr(output, "\n" END_MARK))
                return "the client directories there could not be read with sudo as the admin user";
        if (strstr(output, "\n" UNREADABLE_MARK))
                return "the admin user cannot read every client directory there";
        if (!c->any_compared || c->any_undecided)
                return "the endpoints there could not be matched with the members";
        return NULL;
}

int server_endpoints_judge(const PortTarget *members, size_t n_members, const CnfNodes *nodes, const char *output,
                           Pool **pool, ClientServer *server) {
        _cleanup_(endpoints_check_done) EndpointsCheck c = { members, n_members, nodes };
        _cleanup_free_ char *copy = xstrdup(output);

        for (char *rest = copy; rest;) {
                char *endpoints = strsep(&rest, "\r\n");
                const char *head = strsep(&endpoints, "/");

                /* The last line is incomplete if the connection was lost. */
                if (!rest || !endpoints || strncmp(head, DIRECTORY_MARK, strlen(DIRECTORY_MARK)) != 0)
                        continue;

                compare_directory(&c, head + strlen(DIRECTORY_MARK), endpoints);
        }

        if (!c.unlisted) {
                if (!server->not_checked && !server->unreachable)
                        server->not_checked = find_gap(&c, output);
                return 0;
        }

        strv_sort(c.unlisted);
        server->unlisted = pool_texts(pool, c.unlisted);
        server->directories = pool_texts(pool, c.directories);
        return 0;
}
