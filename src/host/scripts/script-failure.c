/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-failure.h"

#include <signal.h>
#include <unistd.h>

#include "basic/advice.h"
#include "basic/remote-error.h"
#include "basic/string-util.h"
#include "deephaven/installer-output.h"
#include "dialog.h"
#include "script-cause.h"
#include "systemd/unit-failure.h"

#define PATH_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/+@-"
#define DROP_IN_FOLDER "/etc/dhetcd/dhetcd.conf.d"
#define UNIT_DROP_INS "/etc/systemd/system/dhetcd-exec-.service.d"
#define ON_EVERY_NODE "Every node needs this change. Run"
#define IN_SETTINGS "to the section [scripts] of /etc/dhetcd/dhetcd.conf on every node"
#define HINT_SANDBOX                                                                                                   \
        "Scripts run in a sandbox in which most files are read-only. If this one works in a root shell, add the "      \
        "paths that it writes as WritePaths= " IN_SETTINGS
#define LINES_MAX 50U

char **script_read_last_lines(int fd) {
        _cleanup_free_ char *text = xcalloc(DIALOG_TAIL_SIZE + 1, 1);
        _cleanup_strv_ char **lines = NULL;
        off_t size = lseek(fd, 0, SEEK_END);

        if (pread(fd, text, DIALOG_TAIL_SIZE, size > DIALOG_TAIL_SIZE ? size - DIALOG_TAIL_SIZE : 0) < 0)
                return NULL;

        for (char *rest = text; rest;) {
                const char *raw = strsep(&rest, "\n");
                _cleanup_free_ char *line = installer_line_clean(raw, strlen(raw));

                if (*line)
                        strv_append(&lines, line);
        }
        return strv_length(lines) > LINES_MAX ? strv_copy(lines + strv_length(lines) - LINES_MAX) : TAKE_PTR(lines);
}

static const char *last_line_with(char *const *lines, const char *words) {
        for (size_t i = strv_length(lines); i > 0; i--)
                if (strstr(lines[i - 1], words))
                        return lines[i - 1];
        return NULL;
}

static const char *last_forbidden_write(char *const *lines) {
        for (size_t i = strv_length(lines); i > 0; i--)
                if (script_line_reports_read_only(lines[i - 1]))
                        return lines[i - 1];
        return NULL;
}

/* Returns the last absolute path in a line, but for the script's own at its start; NULL if there is none,
 * or if ".." or a mask hides where it leads. */
static char *last_path(const char *line) {
        const char *found = NULL;

        for (const char *p = line + 1; *p; p++)
                if (*p == '/' && !strchr(PATH_CHARACTERS, p[-1]))
                        found = p;
        if (!found || strstr(line, SECRET_MASK) || memmem(found, strspn(found, PATH_CHARACTERS), "/..", strlen("/..")))
                return NULL;

        return xstrndup(found, strspn(found, PATH_CHARACTERS));
}

/* Many programs keep their files in these folders, so a snapshot of a whole one would be large, or out of date. */
static bool is_shared_folder(const char *path) {
        static char *const shared[] = { "/var/cache", "/var/lib",   "/var/log",   "/var/opt",
                                        "/var/spool", "/usr/bin",   "/usr/lib",   "/usr/lib64",
                                        "/usr/sbin",  "/usr/share", "/usr/local", "/usr/lib/systemd/system",
                                        NULL };

        return strv_contains(shared, path) || !strchr(path + 1, '/');
}

/* Returns what to name in WritePaths=: the folder of the path, since its next file is likely to be there too. */
static char *path_to_allow(const char *path) {
        _cleanup_free_ char *folder = xstrndup(path, (size_t) (strrchr(path, '/') - path) ?: 1);

        if (is_shared_folder(folder))
                return xstrdup(path);
        return TAKE_PTR(folder);
}

/* What a script keeps in a home directory is a cache or a log, and can be discarded. */
static Error *advise_on_home(const Config *config, const char *line, const char *path, const char *allowed) {
        const char *present = config->script_copy_paths ?: "";
        bool is_folder = !streq(allowed, path) || strstr(line, "directory");

        return error_new("It could not write %s, because scripts see a read-only file system", path,
                         advise_text("With CopyPaths= it writes to a copy"),
                         advise(ON_EVERY_NODE,
                                SHELL_TEXT " %s && mkdir -p " DROP_IN_FOLDER
                                           " && printf '[scripts]\\nCopyPaths=%s%s%s\\n' >" DROP_IN_FOLDER
                                           "/copy-paths.conf",
                                is_folder ? "mkdir -p" : "touch", allowed, present, *present ? " " : "", allowed));
}

static Advice *advise_write_paths(const Config *config, const char *more) {
        const char *present = config->script_write_paths ?: "";

        return advise(ON_EVERY_NODE,
                      "mkdir -p " DROP_IN_FOLDER " && printf '[scripts]\\nWritePaths=%s%s%s\\n' >" DROP_IN_FOLDER
                      "/write-paths.conf",
                      present, *present ? " " : "", more);
}

/* Returns a sentence with the setting that lets the script write. Caller frees. */
static Error *advise_on_paths(const Config *config, const char *line) {
        _cleanup_free_ char *path = NULL, *allowed = NULL;

        path = last_path(line);
        allowed = path ? path_to_allow(path) : NULL;
        if (!allowed)
                return error_new(
                        "It tried to write to a read-only file system",
                        advise_text("List the paths that it needs in "
                                    "WritePaths= in the section [scripts] of /etc/dhetcd/dhetcd.conf, on every node"));

        if (path_is_below(allowed, "/root") || path_is_below(allowed, "/home"))
                return advise_on_home(config, line, path, allowed);

        return error_new("It could not write %s, because scripts see a read-only file system", path,
                         advise_text("WritePaths= allows that, with a snapshot for the rollback; CopyPaths= would "
                                     "discard the changes"),
                         advise_write_paths(config, allowed));
}

/* useradd(8) and its like do not say why they cannot lock these files. */
static Error *advise_on_accounts(const Config *config) {
        return error_new("It could not change an account, because scripts see a read-only file system",
                         advise_text("WritePaths= allows that, with a snapshot for the rollback"),
                         advise_write_paths(config, "/etc/passwd /etc/shadow /etc/group /etc/gshadow"));
}

static Error *advise_on_kernel(void) {
        return error_new("It could not change a setting of the kernel, which the sandbox forbids because no rollback "
                         "undoes that",
                         advise_text("A drop-in allows it"),
                         advise(ON_EVERY_NODE, "mkdir -p " UNIT_DROP_INS
                                               " && printf '[Service]\\nProtectKernelTunables=no\\n' >" UNIT_DROP_INS
                                               "/zz-kernel.conf && systemctl daemon-reload"));
}

static bool tunes_the_kernel(char *const *lines, const char *complaint) {
        return last_line_with(lines, "sysctl: permission denied") || last_line_with(lines, "sysctl: setting key") ||
               (complaint && (strstr(complaint, " /proc/sys/") || strstr(complaint, " /sys/")));
}

/* Returns a sentence with the way out, or NULL if the cause is unknown. Caller frees. */
static Error *advise_on_output(const Config *config, char *const *lines, const char *result) {
        const char *complaint = last_forbidden_write(lines);

        if (tunes_the_kernel(lines, complaint))
                return advise_on_kernel();
        if (complaint)
                return advise_on_paths(config, complaint);
        if (last_line_with(lines, "cannot lock /etc/"))
                return advise_on_accounts(config);
        if (last_line_with(lines, DIALOG_UNANSWERED))
                return error_new("It asked a question, which its output shows",
                                 advise_text("Add the line \"Answer=QUESTION => "
                                             "ANSWER\" " IN_SETTINGS));
        if (last_line_with(lines, "command not found") || last_line_with(lines, "unbound variable") ||
            last_line_with(lines, "not set"))
                return error_new("", advise_text("If the script needs a variable or a PATH that root's login does not "
                                                 "give it, add the line "
                                                 "\"Environment=NAME=VALUE\" " IN_SETTINGS));
        if (streq(result, "timeout"))
                return error_new("", advise_text(HINT_SLOW_SCRIPT));
        return NULL;
}

int script_explain_failure(const Call *c, const Config *config, const char *script, char *const *lines,
                           const char *result, int status, Error **reterr) {
        _cleanup_free_ Error *advice = NULL;
        const char *killed = unit_kill_cause(result, status == SIGKILL);

        if (status == SCRIPT_EXIT_NAMESPACE)
                return fail(reterr, -EREMOTEIO,
                            "the script %s was not run, because systemd could not set up its sandbox (%s)", script,
                            result, advise("For details, run", "journalctl -u 'dhetcd-exec-*'"),
                            advise("To log more detail at the next attempt, run", "systemd-analyze log-level debug"));

        advice = advise_on_output(config, lines, result);
        return fail(reterr, -EREMOTEIO, "the script %s failed (%s, status %d)%s%s", script, killed ?: result, status,
                    advice && advice->n_reasons > 0 ? ". " : "", advice,
                    advise("To read the script's output, run", "journalctl DHETCD_JOB=%s", c->job),
                    advice || killed || !script_may_hide_failed_write(lines) ? NULL : advise_text(HINT_SANDBOX));
}

Error script_failure_without_guess(const Error *failure) {
        Error copy = *failure;

        if (copy.n_hints > 0 && streq(copy.hints[copy.n_hints - 1].text, HINT_SANDBOX))
                copy.n_hints--;
        return copy;
}
