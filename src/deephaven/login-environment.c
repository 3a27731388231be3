/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "login-environment.h"

#include <fcntl.h>
#include <glob.h>
#include <pwd.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "basic/config-lists.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define ENVIRONMENT_FILE "/etc/environment"
#define TEXT_SIZE_MAX ((size_t) 1024 * 1024)
#define SHELL_TIMEOUT (5 * USEC_PER_SEC)
#define PAUSE_USEC 5000U

/* Only a shell can read a profile. Like the one for dh_users, it runs a file of ours, and gets no command line. */
#define MARK "--dhetcd-environment--\n"
#define PRINTER (DHETCD_LIBEXEC_DIR "/print-environment")

/* ---- variables ---- */

/* These describe the shell itself, name folders that a sandbox hides, or are dhetcd's to set. */
static bool is_passed_on(const char *name) {
        static const char *const others[] = { "_",   "PWD",  "OLDPWD",          "SHLVL",
                                              "PS1", "TERM", "TMOUT",           "TMPDIR",
                                              "TMP", "TEMP", "XDG_RUNTIME_DIR", "DH_ADMIN_USER",
                                              NULL };

        return !strv_contains((char *const *) others, name);
}

static void set_from_login(const char *assignment) {
        const char *equals = strchr(assignment, '=');
        _cleanup_free_ char *name = equals ? xstrndup(assignment, (size_t) (equals - assignment)) : NULL;

        if (name && is_passed_on(name))
                (void) setenv(name, equals + 1, /* overwrite= */ true);
}

/* Returns the text with $NAME, ${NAME} and $$ replaced. */
static char *expand_variables(const char *text) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        while (*text) {
                size_t brace = text[1] == '{', n = strspn(text + 1 + brace, VARIABLE_CHARACTERS);
                _cleanup_free_ char *name = NULL;

                if (*text != '$' || n == 0 || (brace && text[2 + n] != '}')) {
                        fputc(*text, f);
                        text += strncmp(text, "$$", 2) == 0 ? 2 : 1;
                        continue;
                }
                name = xstrndup(text + 1 + brace, n);
                fputs(getenv(name) ?: "", f);
                text += 1 + n + 2 * brace;
        }
        return memstream_finish(&stream);
}

/* As pam_env(8) reads the file: one assignment a line, perhaps with "export" and quotes, and nothing is expanded. */
static void read_environment_file(void) {
        _cleanup_free_ char *text = NULL;
        char *rest;

        if (read_file(ENVIRONMENT_FILE, TEXT_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return;

        for (rest = text + bom_size(text); rest;) {
                char *line = strsep(&rest, "\r\n"), *value;

                line += strspn(line, " \t");
                if (strncmp(line, "export ", strlen("export ")) == 0)
                        line += strlen("export ");
                line[strcspn(line, "#")] = '\0';

                value = line + strspn(line, VARIABLE_CHARACTERS);
                if (*value++ != '=')
                        continue;
                if (*value == '"' || *value == '\'') {
                        *strchrnul(value + 1, *value) = '\0';
                        memmove(value, value + 1, strlen(value));
                }
                set_from_login(line);
        }
}

/* ---- the shell ---- */

/* The account's own may be nologin(8), or take other options. */
static const char *choose_shell(const struct passwd *account) {
        static const char *const known[] = { "/bash", "/sh", "/dash", "/ksh", "/zsh", NULL };

        return strv_contains((char *const *) known, strrchr(account->pw_shell, '/')) ? account->pw_shell : "/bin/bash";
}

/* In a session of its own, the shell finds no terminal on which to ask anything. */
static void exec_shell(const struct passwd *account, const char *flags, int output) {
        int nothing = open("/dev/null", O_RDWR | O_CLOEXEC);
        const char *shell = choose_shell(account);

        if (nothing < 0 || setsid() < 0 || dup2(nothing, STDIN_FILENO) < 0 || dup2(output, STDOUT_FILENO) < 0 ||
            dup2(nothing, STDERR_FILENO) < 0)
                _exit(EXIT_FAILURE);

        (void) (chdir(account->pw_dir) < 0);
        execv(shell, (char *const[]){ (char *) shell, (char *) flags, (char *) PRINTER, NULL });
        _exit(EXIT_FAILURE);
}

static int wait_for_shell(pid_t pid) {
        uint64_t deadline = now_boot() + SHELL_TIMEOUT;

        while (waitpid(pid, NULL, WNOHANG) == 0) {
                if (now_boot() >= deadline) {
                        (void) kill(-pid, SIGKILL);
                        return -ETIMEDOUT;
                }
                (void) usleep(PAUSE_USEC);
        }
        return 0;
}

static int read_shell(const struct passwd *account, const char *flags) {
        _cleanup_close_ int output = memfd_create("environment", MFD_CLOEXEC);
        _cleanup_free_ char *text = NULL;
        const char *at;
        size_t size;
        pid_t pid;
        int r;

        if (output < 0)
                return -errno;

        pid = fork();
        if (pid < 0)
                return -errno;
        if (pid == 0)
                exec_shell(account, flags, output);

        r = wait_for_shell(pid);
        if (r < 0)
                return r;

        if (lseek(output, 0, SEEK_SET) < 0)
                return -errno;

        r = read_open_file(output, TEXT_SIZE_MAX, &text, &size);
        if (r < 0)
                return r;

        at = memmem(text, size, MARK, strlen(MARK));
        if (!at)
                return -ENODATA;

        /* What a logout script prints ends without a NUL. */
        for (at += strlen(MARK); at + strlen(at) < text + size; at += strlen(at) + 1)
                set_from_login(at);
        return 0;
}

/* ---- what other accounts can change ---- */

static int check_startup_files(const struct passwd *account, Error **reterr) {
        _cleanup_free_ char *patterns = NULL;
        _cleanup_(globfree) glob_t found = {};

        patterns = format("{/etc/{environment,profile,profile.d,profile.d/*,bashrc,bash.bashrc,zsh,zprofile,zshrc},"
                          "%s/.{profile,bash_profile,bash_login,bashrc,kshrc,zshenv,zprofile,zshrc,zlogin}}",
                          account->pw_dir);

        (void) glob(patterns, GLOB_BRACE, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                int r = root_owned_check(found.gl_pathv[i], reterr);
                if (r < 0 && r != -ENOENT)
                        return r;
        }
        return 0;
}

static bool path_lists(const char *path, const char *folder) {
        _cleanup_free_ char *all = format(":%s:", path), *one = format(":%s:", folder);

        return strstr(all, one);
}

/* /bin is often a link to a folder that systemd's own PATH has. */
static bool may_be_searched(const char *folder, const char *usual) {
        if (path_lists(usual, folder) || path_lists("/bin:/sbin", folder))
                return true;
        return *folder == '/' && root_owned_check(folder, NULL) >= 0;
}

static void restrict_path(const char *usual) {
        _cleanup_free_ char *path = xstrdup(getenv("PATH") ?: ""), *joined = NULL;
        _cleanup_strv_ char **kept = NULL;
        char *rest = path;

        for (unsigned number = 1; rest; number++) {
                const char *folder = strsep(&rest, ":");

                if (may_be_searched(folder, usual))
                        strv_append(&kept, folder);
                else if (path_exists(folder) > 0)
                        fprintf(stderr,
                                "dhetcd: Entry %u of root's PATH is left out, because another account can change it.\n",
                                number);
        }

        joined = kept ? strv_join(kept, ":") : NULL;
        (void) setenv("PATH", joined ?: usual, /* overwrite= */ true);
}

/* ---- all of it ---- */

static int apply_login(bool root_only, Error **reterr) {
        _cleanup_free_ char *usual_path = xstrdup(getenv("PATH") ?: "/usr/sbin:/usr/bin:/sbin:/bin");
        const struct passwd *account = getpwuid(getuid());
        int r;

        if (!account)
                return fail(reterr, -ESRCH, "the account was not found");

        if (root_only) {
                r = check_startup_files(account, reterr);
                if (r < 0)
                        return r;
        }

        read_environment_file();

        /* Many a .bashrc does nothing unless the shell is interactive, and some then replace the shell by tmux. */
        r = read_shell(account, "-li");
        if (r < 0)
                r = read_shell(account, "-l");

        if (root_only)
                restrict_path(usual_path);
        if (r < 0)
                return fail(reterr, r, "the login shell %s", r == -ETIMEDOUT ? "timed out" : "reported no variables");
        return 0;
}

void login_environment_apply(const Config *config, char *const *assignments) {
        if (config->script_login_environment) {
                _cleanup_free_ Error *why = NULL;
                int r = apply_login(getuid() == 0 && !config->scripts_writable_by_others, &why);

                if (r < 0)
                        fprintf(stderr, "dhetcd: The environment of the login is not used: %s\n", error_text(why, r));
        }

        STRV_FOREACH (assignment, assignments)
                set_from_login(*assignment);

        STRV_FOREACH (assignment, config->script_environment) {
                size_t n = strcspn(*assignment, "=");
                _cleanup_free_ char *name = xstrndup(*assignment, n), *value = expand_variables(*assignment + n + 1);

                (void) setenv(name, value, /* overwrite= */ true);
        }
}
