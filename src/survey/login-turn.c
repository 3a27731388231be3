/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "login-turn.h"

#include <sys/mman.h>
#include <unistd.h>

#include "basic/string-util.h"
#include "protocol/survey.h"

#define RETRY_USEC 10000U

static int turn_fd = -EBADF;
static uint64_t survey_deadline;

int login_turn_prepare(uint64_t deadline) {
        survey_deadline = deadline;
        turn_fd = memfd_create("login-turn", MFD_CLOEXEC);
        return turn_fd < 0 ? -errno : 0;
}

/* A user can stop the process that has the turn. The other processes then continue while they still have time. */
void login_turn_take(void) {
        while (lockf(turn_fd, F_TLOCK, 0) < 0 && (errno == EAGAIN || errno == EACCES) &&
               now_boot() + 4 * SURVEY_TRY_USEC < survey_deadline)
                (void) usleep(RETRY_USEC);
}

bool login_turn_is_over(void) {
        return now_boot() + 2 * SURVEY_TRY_USEC >= survey_deadline;
}
