/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "action.h"

#include <libgen.h>

#include "basic/advice.h"
#include "basic/config-lists.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "remote/known-hosts.h"

#define TEXT_SIZE_MAX (1024U * 1024U)

void action_done(Action *a) {
        setup_request_done(&a->request);
        config_free(a->own);
        config_free(a->future);
        setup_answer_done(&a->answer);
        strv_free(a->changes);
        strv_free(a->notes);
}

_printf_(2, 0) static void append_line(char ***list, const char *fmt, va_list ap) {
        _cleanup_free_ char *text = format_args(fmt, ap);

        strv_append(list, text);
}

bool action_change(Action *a, const char *fmt, ...) {
        va_list ap;

        va_start(ap, fmt);
        append_line(&a->changes, fmt, ap);
        va_end(ap);

        return !a->request.dry_run;
}

void action_note(Action *a, const char *fmt, ...) {
        va_list ap;

        va_start(ap, fmt);
        append_line(&a->notes, fmt, ap);
        va_end(ap);
}

int read_or_empty(const char *path, char **ret, Error **reterr) {
        size_t size;
        int r;

        r = read_file(path, TEXT_SIZE_MAX, /* follow= */ true, ret, &size);
        if (r == -ENOENT) {
                *ret = xstrdup("");
                return 0;
        }
        if (r < 0)
                return fail_to_read(reterr, r, path, TEXT_SIZE_MAX);
        if (strlen(*ret) != size)
                return fail(reterr, -EILSEQ, "%s has NUL bytes", path,
                            advise_text("If it is UTF-16, save it as UTF-8"));
        return 0;
}

static int create_file(const char *path, const char *text, mode_t mode) {
        _cleanup_free_ char *copy = xstrdup(path);
        int r;

        r = mkdir_durable(dirname(copy), 0755);
        if (r < 0)
                return r;

        return write_file_durable(path, text, strlen(text), mode, (uid_t) -1, (gid_t) -1);
}

int store_text(const char *path, const char *text, mode_t mode, Error **reterr) {
        _cleanup_free_ char *real = realpath(path, NULL);
        int r;

        if (real)
                r = replace_file_durable(real, text, strlen(text));
        else
                r = create_file(path, text, mode);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        return 0;
}

int run_program(const char *const *argv, Error **reterr) {
        return program_call(argv, PROGRAM_SECONDS, reterr);
}

bool unit_is(const char *question, const char *unit) {
        _cleanup_free_ char *output = NULL;

        return program_read((const char *const[]){ "systemctl", question, unit, NULL }, PROGRAM_SECONDS, &output) == 0;
}

char *pinned_name(const Config *c, const char *address) {
        return known_host_name(host_names_find(c->ssh_host_names, address),
                               host_ports_find(c->ssh_host_ports, address, c->ssh_port));
}
