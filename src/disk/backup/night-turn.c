/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "night-turn.h"

#include <fcntl.h>
#include <string.h>

#include "basic/names.h"

#define TURN_FILE DHETCD_STATE_DIR "/night.lock"

int night_turn_take(Error **reterr) {
        _cleanup_close_ int fd = open(TURN_FILE, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);

        if (fd < 0 || fcntl(fd, F_OFD_SETLK, &(struct flock){ .l_type = F_WRLCK }) < 0)
                return fail(reterr, -errno, "%s cannot be locked: %s", TURN_FILE, strerror(errno));
        return TAKE_FD(fd);
}

bool night_turn_is_taken(void) {
        _cleanup_close_ int fd = open(TURN_FILE, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
        struct flock lock = { .l_type = F_RDLCK };

        return fd >= 0 && fcntl(fd, F_OFD_GETLK, &lock) >= 0 && lock.l_type != F_UNLCK;
}
