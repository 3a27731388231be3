/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "operator.h"

#include <fcntl.h>
#include <grp.h>
#include <netdb.h>
#include <pwd.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "basic/fs.h"
#include "basic/node-name.h"
#include "basic/process.h"
#include "basic/string-util.h"

#define ANCESTORS_MAX 32U
#define SUDO_SECONDS 30U
#define OUTPUT_SIZE_MAX (256U * 1024U)

void operator_done(Operator *o) {
        free(o->name);
        strv_free(o->environment);
}

/* Reads a file of /proc whose strings end with the delimiter. */
static char **read_process_file(pid_t pid, const char *name, int delimiter) {
        _cleanup_free_ char *path = format("/proc/%d/%s", (int) pid, name), *item = NULL;
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        _cleanup_strv_ char **list = NULL;
        size_t size = 0;

        while (f && getdelim(&item, &size, delimiter, f) > 0)
                strv_append(&list, item);
        return TAKE_PTR(list);
}

/* ---- who it is ---- */

static const char *find_prefixed(char *const *list, const char *prefix) {
        STRV_FOREACH (item, list)
                if (strncmp(*item, prefix, strlen(prefix)) == 0)
                        return *item;
        return NULL;
}

/* Returns the variables with which sudo was started. sudo passes on few of them, but its own process still has them
 * all. */
static char **environment_before_sudo(void) {
        pid_t pid = getppid();

        for (unsigned i = 0; i < ANCESTORS_MAX && pid > 1; i++) {
                _cleanup_strv_ char **variables = read_process_file(pid, "environ", '\0');
                _cleanup_strv_ char **status = read_process_file(pid, "status", '\n');
                const char *parent = find_prefixed(status, "PPid:");

                if (!find_prefixed(variables, "SUDO_USER="))
                        return TAKE_PTR(variables);
                pid = parent ? (pid_t) strtol(parent + strlen("PPid:"), NULL, 10) : 0;
        }
        return NULL;
}

/* The inherited variables are safe to pass on, because ssh opens their paths with the operator's rights. */
static void make_environment(const struct passwd *user, char ***ret) {
        static const char *const inherited[] = { "SSH_AUTH_SOCK=", "KRB5CCNAME=", "PATH=", "TERM=" };
        _cleanup_strv_ char **before = environment_before_sudo();
        const char *const own[][2] = {
                { "HOME", user->pw_dir },
                { "USER", user->pw_name },
                { "LOGNAME", user->pw_name },
                { "SHELL", "/bin/sh" },
        };

        for (size_t i = 0; i < ELEMENTSOF(own); i++)
                strv_appendf(ret, "%s=%s", own[i][0], own[i][1]);
        for (size_t i = 0; i < ELEMENTSOF(inherited); i++) {
                const char *found = find_prefixed(before, inherited[i]) ?: find_prefixed(environ, inherited[i]);

                if (found)
                        strv_append(ret, found);
        }
}

void operator_find(Operator *ret) {
        const char *name = getenv("SUDO_USER");
        const struct passwd *user = name ? getpwnam(name) : NULL;

        if (!user || user->pw_uid == 0 || geteuid() != 0)
                return;

        *ret = (Operator){ .name = xstrdup(user->pw_name), .uid = user->pw_uid, .gid = user->pw_gid };

        make_environment(user, &ret->environment);
}

bool operator_is_denied_a_shell(const Operator *o) {
        const char *const argv[] = { "sudo", "-n", "-l", "-U", o->name, "/bin/sh", NULL };
        _cleanup_free_ char *output = NULL;

        return o->name && program_read(argv, SUDO_SECONDS, &output) != 0;
}

/* sudo lists the defaults that apply to the account, and the options of each of its rules. */
bool operator_input_is_logged(const Operator *o) {
        const char *const argv[] = { "sudo", "-n", "-ll", "-U", o->name, NULL };
        _cleanup_free_ char *output = NULL;
        char *rest = NULL;

        if (!o->name || program_read(argv, SUDO_SECONDS, &output) != 0)
                return false;

        for (const char *word = strtok_r(output, ", \t\n", &rest); word; word = strtok_r(NULL, ", \t\n", &rest))
                if (streq(word, "log_input") || streq(word, "log_ttyin"))
                        return true;
        return false;
}

/* ---- programs ---- */

static int enter_child(const Operator *o, int fd, int error_fd) {
        if (dup2(fd, STDIN_FILENO) < 0 || dup2(fd, STDOUT_FILENO) < 0 || dup2(error_fd, STDERR_FILENO) < 0)
                return -errno;
        if (!o || !o->name)
                return 0;
        if (initgroups(o->name, o->gid) < 0 || setgid(o->gid) < 0 || setuid(o->uid) < 0)
                return -errno;

        environ = o->environment;
        return 0;
}

int operator_spawn(const Operator *o, const char *const *argv, int fd, int error_fd, pid_t *ret) {
        pid_t pid = fork();

        if (pid < 0)
                return -errno;
        if (pid > 0) {
                *ret = pid;
                return 0;
        }

        if (enter_child(o, fd, error_fd) >= 0)
                execvp(argv[0], (char **) argv);
        dprintf(STDERR_FILENO, "%s cannot be run: %s\n", argv[0], strerror(errno));
        _exit(127);
}

/* Returns the output of a program that succeeds, or NULL. timeout(1) sets its deadline. */
static char *read_program(const Operator *o, const char *program, const char *option, const char *name) {
        const char *const argv[] = { "timeout", "--foreground", "-k1", "10", program, option, name, NULL };
        _cleanup_close_ int output = memfd_create("output", MFD_CLOEXEC);
        _cleanup_close_ int nothing = open("/dev/null", O_WRONLY | O_CLOEXEC);
        char *text;
        int status;
        pid_t pid = 0;

        if (output < 0 || nothing < 0 || operator_spawn(o, argv, output, nothing, &pid) < 0)
                return NULL;
        if (waitpid(pid, &status, 0) < 0 || status != 0 || lseek(output, 0, SEEK_SET) < 0)
                return NULL;
        if (read_open_file(output, OUTPUT_SIZE_MAX, &text, NULL) < 0)
                return NULL;
        return text;
}

void ssh_habits_done(SshHabits *h) {
        free(h->host_name);
        free(h->checking);
}

void ssh_habits_parse(char *text, SshHabits *ret) {
        for (char *rest = text; rest;) {
                char *value = strsep(&rest, "\n");
                const char *name = strsep(&value, " ");

                if (streq(name, "hostname") && !ret->host_name)
                        ret->host_name = copy_or_null(value);
                if (streq(name, "stricthostkeychecking") && !ret->checking)
                        ret->checking = copy_or_null(value);
                if (streq(name, "proxyjump") || streq(name, "proxycommand"))
                        ret->proxied = !streq(value, "none");
        }
}

void operator_ssh_habits(const Operator *o, const char *destination, SshHabits *ret) {
        _cleanup_free_ char *all = read_program(o, "ssh", "-G", destination);

        ssh_habits_parse(all, ret);
}

/* Returns the settings that decide whether a login to that destination succeeds. */
static char *login_settings(const Operator *o, const char *name) {
        static const char *const keys[] = { "user", "port", "identityfile", "identityagent", "proxyjump" };
        _cleanup_free_ char *all = read_program(o, "ssh", "-G", name);
        _cleanup_strv_ char **lines = NULL;

        for (char *rest = all; rest;) {
                const char *line = strsep(&rest, "\n");

                for (size_t i = 0; i < ELEMENTSOF(keys); i++)
                        if (strncmp(line, keys[i], strlen(keys[i])) == 0 && line[strlen(keys[i])] == ' ')
                                strv_append(&lines, line);
        }
        return strv_join(lines, "\n");
}

static bool has_own_settings(const Operator *o, const char *name) {
        _cleanup_free_ char *its = login_settings(o, name), *usual = login_settings(o, "unconfigured.invalid");

        return !streq(its, usual);
}

static bool is_known_host(const Operator *o, const char *name) {
        _cleanup_free_ char *lines = read_program(o, "ssh-keygen", "-F", name);

        return lines;
}

static bool find_name(const char *address, char ret[static NI_MAXHOST]) {
        struct addrinfo *found;
        int error;

        if (getaddrinfo(address, NULL, &(struct addrinfo){ .ai_flags = AI_NUMERICHOST }, &found) != 0)
                return false;

        error = getnameinfo(found->ai_addr, found->ai_addrlen, ret, NI_MAXHOST, NULL, 0, NI_NAMEREQD);
        freeaddrinfo(found);
        return error == 0 && node_name_is_valid(ret);
}

/* The choice is made without a connection, because sshd and fail2ban lock out a client whose logins fail. */
char *operator_destination(const Operator *o, const char *address) {
        char name[NI_MAXHOST], short_name[NI_MAXHOST];
        const char *const candidates[] = { address, name, short_name };

        if (!find_name(address, name))
                return xstrdup(address);

        strcpy(short_name, name);
        short_name[strcspn(short_name, ".")] = '\0';

        for (size_t i = 0; i < ELEMENTSOF(candidates); i++)
                if (has_own_settings(o, candidates[i]) && is_known_host(o, candidates[i]))
                        return xstrdup(candidates[i]);
        for (size_t i = 0; i < ELEMENTSOF(candidates); i++)
                if (has_own_settings(o, candidates[i]))
                        return xstrdup(candidates[i]);
        for (size_t i = 0; i < ELEMENTSOF(candidates); i++)
                if (is_known_host(o, candidates[i]))
                        return xstrdup(candidates[i]);
        return xstrdup(address);
}
