/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "survey-again.h"

#include <assert.h>
#include <glob.h>
#include <sys/socket.h>

#include "basic/error.h"
#include "basic/unix-socket.h"
#include "protocol/survey.h"

/* Only root can make the folder, and the unit's name makes it this job's. */
static int find_survey(const char *job, uint64_t timeout) {
        _cleanup_free_ char *pattern = format("/run/dhetcd-survey-%s-*/" SURVEY_SOCKET, job);
        _cleanup_(globfree) glob_t found = {};

        if (!pattern)
                return -ENOMEM;
        if (glob(pattern, 0, NULL, &found) != 0)
                return -ENOENT;

        return unix_socket_connect(found.gl_pathv[0], SOCK_STREAM, (unsigned) (timeout / USEC_PER_SEC));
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
