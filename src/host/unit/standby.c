/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "standby.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include "basic/files/fs.h"
#include "basic/string-util.h"

#define WAIT_SECONDS 15

int standby_fingerprint(char *const *writable, uint64_t timeout, char ret[static DIGEST_HEX_SIZE]) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        FILE *f;

        f = open_memstream(&text, &size);
        if (!f)
                return -ENOMEM;

        fprintf(f, "%" PRIu64 "\n", timeout);
        STRV_FOREACH (path, writable) {
                struct stat st = {}; /* of a path that is missing */

                (void) stat(*path + (**path == '-'), &st);
                fprintf(f, "%ju:%ju %s\n", (uintmax_t) st.st_dev, (uintmax_t) st.st_ino, *path);
        }
        if (fclose(f) != 0)
                return -ENOMEM;

        return digest_bytes(text, size, ret);
}

/* The timeouts count for accept() and connect() too. */
static int set_socket_timeouts(int fd) {
        const struct timeval limit = { .tv_sec = WAIT_SECONDS };

        if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0 ||
            setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0)
                return -errno;
        return 0;
}

static int open_standby_socket(const char *path, struct sockaddr_un *ret_address) {
        _cleanup_close_ int fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0);
        int r;

        if (fd < 0)
                return -errno;

        r = set_socket_timeouts(fd);
        if (r < 0)
                return r;

        *ret_address = (struct sockaddr_un){ .sun_family = AF_UNIX };
        if (strlen(path) >= sizeof(ret_address->sun_path))
                return -ENAMETOOLONG;

        strcpy(ret_address->sun_path, path);
        return TAKE_FD(fd);
}

/* A unit that is stopped while it stands by has not failed. */
static void exit_quietly(int number) {
        _exit(EXIT_SUCCESS);
}

static int accept_call(const char *path) {
        _cleanup_close_ int listener = -EBADF;
        struct sockaddr_un address;
        int fd, r;

        listener = open_standby_socket(path, &address);
        if (listener < 0)
                return listener;

        r = unlink_durable(path); /* of a unit that was killed */
        if (r < 0)
                return r;
        if (bind(listener, (struct sockaddr *) &address, sizeof(address)) < 0 || listen(listener, 1) < 0)
                return -errno;

        (void) signal(SIGTERM, exit_quietly);
        fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
        if (fd < 0)
                fd = -errno;
        (void) signal(SIGTERM, SIG_DFL);

        (void) (unlink_durable(path) < 0);
        return fd;
}

bool standby_wait(const char *path, const char *fingerprint) {
        char wanted[DIGEST_HEX_SIZE] = "";
        _cleanup_close_ int fd = -EBADF;

        assert(path);
        assert(fingerprint);

        fd = accept_call(path);
        if (fd < 0 || set_socket_timeouts(fd) < 0)
                return false;
        if (recv(fd, wanted, sizeof(wanted) - 1, 0) <= 0 || !streq(wanted, fingerprint))
                return false;

        /* A call that has given up takes no confirmation, and is about to start another unit. */
        return send(fd, "", 1, MSG_NOSIGNAL) == 1;
}

bool standby_wake(const char *path, const char *fingerprint) {
        _cleanup_close_ int fd = -EBADF;
        struct sockaddr_un address;
        char confirmation;

        assert(path);
        assert(fingerprint);

        fd = open_standby_socket(path, &address);
        if (fd < 0)
                return false;
        if (connect(fd, (struct sockaddr *) &address, sizeof(address)) < 0 ||
            send(fd, fingerprint, strlen(fingerprint), MSG_NOSIGNAL) < 0)
                return false;
        if (recv(fd, &confirmation, 1, 0) == 1)
                return true;

        /* After this a confirmation either has arrived or fails in the unit, so the request is not executed twice. */
        (void) shutdown(fd, SHUT_RD);
        return recv(fd, &confirmation, 1, MSG_DONTWAIT) == 1;
}
