/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "firewall.h"

#include "advice.h"
#include "names.h"
#include "string-util.h"

#define PORTS_SIZE 24U

static const char *format_ports(char ret[static PORTS_SIZE], unsigned port, char range_sign) {
        if (port == DH_ETCD_CLIENT_PORT || port == DH_ETCD_PEER_PORT)
                (void) snprintf(ret, PORTS_SIZE, "%d%c%d/tcp", DH_ETCD_CLIENT_PORT, range_sign, DH_ETCD_PEER_PORT);
        else
                (void) snprintf(ret, PORTS_SIZE, "%u/tcp", port);
        return ret;
}

Advice *firewall_advise(const char *host, const char *firewall, unsigned port) {
        char ports[PORTS_SIZE];

        if (streq(firewall, FIREWALL_UFW))
                return advise_on(host, "To open it in ufw, run", "ufw allow %s", format_ports(ports, port, ':'));
        if (!streq(firewall, FIREWALL_FIREWALLD))
                return advise_on(host, "For the host's own rules, run", "nft list ruleset");

        /* A reload would drop the rules that are not permanent, so the ports are added twice. */
        format_ports(ports, port, '-');
        return advise_on(host, "To open it in firewalld, run",
                         "firewall-cmd --add-port=%s && firewall-cmd --permanent --add-port=%s", ports, ports);
}
