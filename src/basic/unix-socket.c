/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unix-socket.h"

#include <assert.h>
#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

int unix_socket_set_timeout(int fd, unsigned seconds) {
        const struct timeval limit = { .tv_sec = seconds };

        if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0 ||
            setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0)
                return -errno;
        return 0;
}

static int open_unix_socket(const char *path, int type, struct sockaddr_un *ret_address) {
        int fd;

        assert(path);

        *ret_address = (struct sockaddr_un){ .sun_family = AF_UNIX };
        if (strlen(path) >= sizeof(ret_address->sun_path))
                return -ENAMETOOLONG;
        strcpy(ret_address->sun_path, path);

        fd = socket(AF_UNIX, type | SOCK_CLOEXEC, 0);
        if (fd < 0)
                return -errno;

        return fd;
}

int unix_socket_listen(const char *path, int type) {
        _cleanup_close_ int fd = -EBADF;
        struct sockaddr_un address;

        fd = open_unix_socket(path, type, &address);
        if (fd < 0)
                return fd;
        if (bind(fd, (struct sockaddr *) &address, sizeof(address)) < 0 || listen(fd, 1) < 0)
                return -errno;

        return TAKE_FD(fd);
}

int unix_socket_connect(const char *path, int type, unsigned seconds) {
        _cleanup_close_ int fd = -EBADF;
        struct sockaddr_un address;
        int r;

        fd = open_unix_socket(path, type, &address);
        if (fd < 0)
                return fd;

        r = unix_socket_set_timeout(fd, seconds);
        if (r < 0)
                return r;
        if (connect(fd, (struct sockaddr *) &address, sizeof(address)) < 0)
                return -errno;

        return TAKE_FD(fd);
}
