/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "listeners.h"

#include "basic/names.h"
#include "basic/tcp-table.h"

#define LISTENERS_MAX 1024U

typedef struct Listeners {
        json_t *ports;
        char **urls;
} Listeners;

static void add_listener(const TcpEntry *entry, void *userdata) {
        static const uint16_t of_etcd[] = { DH_ETCD_CLIENT_PORT, DH_ETCD_PEER_PORT, SCRATCH_CLIENT_PORTS };
        _cleanup_free_ char *url = NULL;
        uint16_t port = entry->local_port;
        Listeners *found = userdata;

        if (entry->state != TCP_LISTEN)
                return;

        for (size_t i = 0; i < ELEMENTSOF(of_etcd); i++)
                if (port == of_etcd[i] && !host_facts_listens(&(HostFacts){ .listening = found->ports }, port))
                        (void) json_array_append_new(found->ports, json_integer(port));

        url = address_url(entry->local, port);
        if (strv_length(found->urls) < LISTENERS_MAX)
                strv_append_once(&found->urls, url);
}

void listeners_add_facts(HostFacts *facts) {
        Listeners found = { .ports = json_array() };

        (void) tcp_table_walk(add_listener, &found);
        facts->listening = pool_take_json(&facts->pool, found.ports);
        facts->listeners = pool_texts(&facts->pool, found.urls);
        strv_free(found.urls);
}
