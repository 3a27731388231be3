/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* RHEL's SELinux policy does not let systemd mount over /etc/shadow or /etc/krb5.keytab, which InaccessiblePaths= must
 * do. So a unit gets a frame in place of /etc: a folder with the same links, and with an empty mount point for each
 * other entry. systemd binds the real entries there. Where InaccessiblePaths= names an entry, systemd drops the bind
 * and covers the mount point. */

#include <stdbool.h>

#include "basic/error.h"

typedef struct EtcFrame {
        char *path;
        char **binds; /* source and destination, in turns; the first pair puts the frame on /etc */
} EtcFrame;

/* Removes the frame. */
void etc_frame_done(EtcFrame *frame);

/* Leaves the frame empty on a host without SELinux. */
int etc_frame_make(EtcFrame *ret, Error **reterr) _must_check_;
