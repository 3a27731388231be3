/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "own-address.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"

char **host_addresses(void) {
        _cleanup_strv_ char **all = NULL;
        char **list = NULL;

        (void) (address_list(&all) < 0);
        STRV_FOREACH (address, all)
                if (address_check(*address) >= 0)
                        strv_append(&list, *address);
        return list;
}

const char *host_own_address(char ret[static 256]) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_strv_ char **all = NULL;
        uint16_t port;

        if (config_yaml_read(DH_ETCD_CONFIG, &c, NULL) >= 0 && c->initial_advertise_peer_urls &&
            address_from_url(c->initial_advertise_peer_urls, ret, &port) >= 0)
                return ret;
        all = host_addresses();
        if (all)
                snprintf(ret, 256, "%s", all[0]);
        else {
                char name[256] = "";

                (void) gethostname(name, sizeof(name) - 1);
                snprintf(ret, 256, "%s", *name ? name : "localhost");
        }
        return ret;
}
