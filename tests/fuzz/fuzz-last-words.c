/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What ssh says on its standard error before it ends: its last line goes into our messages. */

#include "fuzz.h"

#include <fcntl.h>
#include <unistd.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "remote/host-connection.h"
#include "remote/ssh-failure.h"

#define PIPE_SIZE 65536U

/* A pipe that holds these bytes and then ends. */
static int said(const uint8_t *data, size_t size) {
        int fds[2];

        MUST(pipe2(fds, O_CLOEXEC | O_NONBLOCK) == 0);
        MUST(write_all(fds[1], data, size) >= 0 && close(fds[1]) == 0);
        return fds[0];
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_(host_connection_freep) HostConnection *c = calloc(1, sizeof(HostConnection));
        _cleanup_free_ char *limited = NULL;
        const char *words;
        SshReport report;
        bool any = false;

        if (size > PIPE_SIZE)
                return 0;
        c->stderr_fd = said(data, size);
        report = ssh_report_from_output(host_connection_last_words(c));
        words = *report.line ? report.line : NULL;

        for (size_t i = size > HOST_LAST_WORDS_MAX ? size - HOST_LAST_WORDS_MAX : 0; i < size; i++)
                any = any || (data[i] > ' ' && data[i] != 0x7f);
        MUST(!words || (*words && strlen(words) <= HOST_LAST_WORDS_MAX));
        MUST(any || !words); /* no message is blank */
        for (const char *p = words; p && *p; p++)
                MUST((unsigned char) *p >= ' ' && *p != 0x7f);

        /* As a message has it. */
        limited = words ? text_limit(words, 100, /* printable= */ true) : NULL;
        MUST(!words || (limited && strlen(limited) <= 100 + strlen("…")));
        return 0;
}
