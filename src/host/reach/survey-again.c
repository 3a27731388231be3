/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "survey-again.h"

#include <assert.h>
#include <glob.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "basic/error.h"
#include "bus/survey.h"

static int connect_survey(const char *path, uint64_t timeout) {
        _cleanup_close_ int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
        const struct timeval limit = { .tv_sec = (time_t) (timeout / USEC_PER_SEC) };
        struct sockaddr_un address = { .sun_family = AF_UNIX };

        if (fd < 0)
                return -errno;
        if ((size_t) snprintf(address.sun_path, sizeof(address.sun_path), "%s", path) >= sizeof(address.sun_path))
                return -ENAMETOOLONG;
        if (setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit)) < 0 ||
            setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof(limit)) < 0 ||
            connect(fd, (struct sockaddr *) &address, sizeof(address)) < 0)
                return -errno;

        return TAKE_FD(fd);
}

/* Only root can make the folder, and the unit's name makes it this job's. */
static int find_survey(const char *job, uint64_t timeout) {
        _cleanup_free_ char *pattern = format("/run/dhetcd-survey-%s-*/" SURVEY_SOCKET, job);
        _cleanup_(globfree) glob_t found = {};

        if (!pattern)
                return -ENOMEM;
        if (glob(pattern, 0, NULL, &found) != 0)
                return -ENOENT;

        return connect_survey(found.gl_pathv[0], timeout);
}

int survey_again(const char *job, const char *request, uint64_t timeout, char *ret, size_t size, char **reterr) {
        _cleanup_close_ int fd = -EBADF;
        ssize_t n;

        assert(job);
        assert(request);
        assert(size > 0);

        fd = find_survey(job, timeout);
        if (fd < 0)
                return 0;
        if (send(fd, request, strlen(request), MSG_NOSIGNAL) != (ssize_t) strlen(request) || shutdown(fd, SHUT_WR) < 0)
                return -ECONNRESET;

        n = recv(fd, ret, size - 1, MSG_WAITALL);
        if (n < 0 && errno == EAGAIN)
                return fail(reterr, -ETIMEDOUT, "dhetcd-survey gave no answer within %u s",
                            (unsigned) (timeout / USEC_PER_SEC));
        if (n <= 0)
                return -ECONNRESET;

        ret[n] = '\0';
        return 1;
}
