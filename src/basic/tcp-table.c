/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "tcp-table.h"

#include <arpa/inet.h>
#include <inttypes.h>

/* The kernel prints an address as one or four words of 32 bits in the byte order of the host. */
static bool parse_address(const char *hex, bool unmap, char ret[static ADDRESS_MAX]) {
        struct in6_addr address = {};
        uint32_t *words = address.s6_addr32;
        int n = sscanf(hex, "%8" SCNx32 "%8" SCNx32 "%8" SCNx32 "%8" SCNx32, words, words + 1, words + 2, words + 3);

        if (n == 1)
                return inet_ntop(AF_INET, words, ret, ADDRESS_MAX);
        if (unmap && IN6_IS_ADDR_V4MAPPED(&address))
                return inet_ntop(AF_INET, words + 3, ret, ADDRESS_MAX);
        return n == 4 && inet_ntop(AF_INET6, &address, ret, ADDRESS_MAX);
}

/* A line starts like "0: 0100007F:094B 00000000:0000 0A": the local address and port, the remote ones and the state. */
static bool parse_line(const char *line, TcpEntry *ret) {
        char local[33], remote[33];

        if (sscanf(line, " %*u: %32[0-9A-F]:%hx %32[0-9A-F]:%hx %x %*s %*s %*s %*s %*s %" SCNu64, local,
                   &ret->local_port, remote, &ret->remote_port, &ret->state, &ret->inode) != 6)
                return false;
        return parse_address(local, /* unmap= */ false, ret->local) &&
               parse_address(remote, /* unmap= */ true, ret->remote);
}

int tcp_table_walk(void (*visit)(const TcpEntry *entry, void *userdata), void *userdata) {
        static const char *const tables[] = { "/proc/self/net/tcp", "/proc/self/net/tcp6" };

        for (size_t i = 0; i < ELEMENTSOF(tables); i++) {
                _cleanup_(fclosep) FILE *f = fopen(tables[i], "re");
                TcpEntry entry;
                char line[512];

                if (!f && errno == ENOENT)
                        continue;
                if (!f)
                        return -errno;

                while (fgets(line, sizeof(line), f))
                        if (parse_line(line, &entry))
                                visit(&entry, userdata);
                if (ferror(f))
                        return -EIO;
        }
        return 0;
}
