/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-servers.h"

#include "basic/string-util.h"

/* Adds the host to the group of hosts that have this result. `groups` maps each result to an array of hosts. */
static void add_to_group(json_t *groups, const char *result, const char *host) {
        if (!json_object_get(groups, result))
                json_object_set_new_nocheck(groups, result, json_array());
        json_array_append_new(json_object_get(groups, result), json_string_nocheck(host));
}

static char *join_hosts(const json_t *group) {
        _cleanup_strv_ char **hosts = NULL;

        for (size_t i = 0; i < json_array_size(group); i++)
                strv_append(&hosts, json_string_value(json_array_get(group, i)));
        return strv_join_and(hosts);
}

static void describe_problems(const ClientServer *servers, size_t n, bool unlisted, char ***ret) {
        const char *verb = unlisted ? "cannot fail over to" : "cannot connect to etcd at";
        _cleanup_json_ json_t *groups = json_object();
        const char *endpoints;
        json_t *group;

        for (size_t i = 0; i < n; i++) {
                char *const *members = unlisted ? servers[i].unlisted : servers[i].unreachable;
                _cleanup_free_ char *list = NULL;

                if (strv_length(members) == 0)
                        continue;

                list = strv_join_and(members);
                add_to_group(groups, list, servers[i].host);
        }

        json_object_foreach (groups, endpoints, group) {
                _cleanup_free_ char *hosts = join_hosts(group);

                strv_appendf(ret, "%s %s %s", hosts, verb, endpoints);
        }
}

void client_servers_describe_unreachable(const ClientServer *servers, size_t n, char ***ret) {
        describe_problems(servers, n, /* unlisted= */ false, ret);
}

void client_servers_describe_unlisted(const ClientServer *servers, size_t n, char ***ret) {
        describe_problems(servers, n, /* unlisted= */ true, ret);
}

void client_servers_describe_unchecked(const ClientServer *servers, size_t n, char ***ret) {
        _cleanup_json_ json_t *groups = json_object();
        const char *reason;
        json_t *group;

        for (size_t i = 0; i < n; i++)
                if (servers[i].not_checked)
                        add_to_group(groups, servers[i].not_checked, servers[i].host);

        json_object_foreach (groups, reason, group) {
                _cleanup_free_ char *hosts = join_hosts(group);

                strv_appendf(ret, "whether %s can reach every etcd node (%s)", hosts, reason);
        }
}
