/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Sends a file to a host or fetches one, part by part, over the host's connection. The receiver verifies the whole. */

#include "host-client.h"

typedef struct FileTransfer {
        const char *method;    /* one of HOST_FILE_METHODS */
        const char *job;       /* may be NULL */
        const json_t *request; /* the method's own arguments; may be NULL */
        int fd;                /* several threads may send the same descriptor */
        uint64_t offset, size; /* the range that is sent; a fetch appends to the descriptor, at most `size` bytes */
        uint64_t timeout;      /* for each part */

        /* Called every second and after the last part, with bytes and bytes a second. May be NULL. */
        void (*progress)(void *userdata, uint64_t done, uint64_t total, uint64_t rate);
        void *userdata;
} FileTransfer;

int host_send_file(HostClient *h, const FileTransfer *t, Error **reterr) _must_check_;
int host_fetch_file(HostClient *h, const FileTransfer *t, Error **reterr) _must_check_;
