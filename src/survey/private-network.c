/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* With the host's addresses, etcd and its clients use the URLs and the certificates that they use on the host. */

#include <arpa/inet.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <sys/socket.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "trial.h"
#include "basic/process.h"

static int add_address(int fd, const char *address) {
        unsigned char family = strchr(address, ':') ? AF_INET6 : AF_INET, size = family == AF_INET6 ? 16 : 4;
        struct {
                struct nlmsghdr header;
                struct ifaddrmsg body;
                struct rtattr attribute;
                uint8_t address[16];
        } request = {
                .header.nlmsg_len = (uint32_t) (NLMSG_LENGTH(sizeof(struct ifaddrmsg)) + RTA_LENGTH(size)),
                .header.nlmsg_type = RTM_NEWADDR,
                .header.nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE,
                .body.ifa_family = family,
                .body.ifa_prefixlen = (unsigned char) (8 * size),
                .body.ifa_flags = IFA_F_NODAD,
                .body.ifa_index = if_nametoindex("lo"),
                .attribute = { .rta_len = (unsigned short) RTA_LENGTH(size), .rta_type = IFA_LOCAL },
        };
        struct {
                struct nlmsghdr header;
                struct nlmsgerr body;
        } reply = {};

        if (inet_pton(family, address, request.address) != 1)
                return -EINVAL;

        /* The kernel has answered by the time that send() returns. */
        if (send(fd, &request, request.header.nlmsg_len, 0) < 0 || recv(fd, &reply, sizeof(reply), MSG_DONTWAIT) < 0)
                return -errno;
        return reply.body.error;
}

int private_network_set_up(char *const *addresses, Error **reterr) {
        _cleanup_close_ int fd = -EBADF;
        int r;

        r = process_check_private_network(reterr);
        if (r < 0)
                return r;

        fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
        if (fd < 0)
                return fail(reterr, -errno, "the private network cannot be configured: %s", strerror(errno));

        STRV_FOREACH (address, addresses) {
                if (address_check(*address) < 0)
                        continue;

                r = add_address(fd, *address);
                if (r < 0 && r != -EACCES) /* IPv6 may be switched off for new networks */
                        return fail(reterr, r, "the private network cannot get the address %s: %s", *address,
                                    strerror(-r));
        }

        return 0;
}
