/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The firewalls that RHEL and Ubuntu come with. Both own the kernel's rules, so a port is opened through them. */

#include "error.h"

#define FIREWALL_FIREWALLD "firewalld"
#define FIREWALL_UFW "ufw"

/* The unit of ufw is active even while ufw is disabled, so this line of its settings decides. */
#define UFW_CONF "/etc/ufw/ufw.conf"
#define UFW_CONF_SIZE_MAX (64U * 1024U)
#define UFW_ENABLED "ENABLED=yes"

/* Advises the command that opens a TCP port in the host's firewall; for one of etcd's ports it opens both. For any
 * other firewall, or NULL, the command lists the kernel's rules. */
Advice *firewall_advise(const char *host, const char *firewall, unsigned port) _must_check_;
