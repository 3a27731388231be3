/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "standby.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/unix-socket.h"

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

/* A unit that is stopped while it stands by has not failed. */
static void exit_quietly(int number) {
        _exit(EXIT_SUCCESS);
}

static int accept_call(const char *path) {
        _cleanup_close_ int listener = -EBADF;
        int fd, r;

        r = unlink_durable(path); /* of a unit that was killed */
        if (r < 0)
                return r;

        listener = unix_socket_listen(path, SOCK_SEQPACKET);
        if (listener < 0)
                return listener;

        r = unix_socket_set_timeout(listener, WAIT_SECONDS);
        if (r < 0)
                return r;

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
        if (fd < 0 || unix_socket_set_timeout(fd, WAIT_SECONDS) < 0)
                return false;
        if (recv(fd, wanted, sizeof(wanted) - 1, 0) <= 0 || !streq(wanted, fingerprint))
                return false;

        /* A call that has given up takes no confirmation, and is about to start another unit. */
        return send(fd, "", 1, MSG_NOSIGNAL) == 1;
}

bool standby_wake(const char *path, const char *fingerprint) {
        _cleanup_close_ int fd = -EBADF;
        char confirmation;

        assert(path);
        assert(fingerprint);

        fd = unix_socket_connect(path, SOCK_SEQPACKET, WAIT_SECONDS);
        if (fd < 0)
                return false;
        if (send(fd, fingerprint, strlen(fingerprint), MSG_NOSIGNAL) < 0)
                return false;
        if (recv(fd, &confirmation, 1, 0) == 1)
                return true;

        /* After this a confirmation either has arrived or fails in the unit, so the request is not executed twice. */
        (void) shutdown(fd, SHUT_RD);
        return recv(fd, &confirmation, 1, MSG_DONTWAIT) == 1;
}
