/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "ssh-command.h"

#include <glob.h>

#include "basic/advice.h"
#include "basic/config-lists.h"
#include "basic/config.h"
#include "basic/error.h"
#include "basic/string-util.h"
#include "known-hosts.h"

#define USER_MAX 64U
#define ALIVE_QUESTIONS 3U
#define BRIDGE "systemd-stdio-bridge"

#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

static bool user_is_valid(const char *user) {
        size_t n = strlen(user);

        return n > 0 && n <= USER_MAX && user[0] != '-' && user[0] != '.' && strspn(user, LETTERS "._-") == n;
}

/* ssh splits at spaces and expands '%', '~' and '${}': a path is taken only where it has none of these. */
static bool path_is_plain(const char *path) {
        return path[0] == '/' && strspn(path, LETTERS "/._-+@:,=") == strlen(path);
}

static void append_option(char ***argv, const char *name, const char *value) {
        strv_append(argv, "-o");
        strv_appendf(argv, "%s=%s", name, value);
}

static void append_number(char ***argv, const char *name, unsigned value) {
        char text[16];

        snprintf(text, sizeof(text), "%u", value);
        append_option(argv, name, text);
}

/* What is the same for every host. The first value that ssh gets for an option counts, so root's own configuration
 * changes none of these; what else it says (ProxyJump, HostName, keys) is what it takes to reach the host. */
static void append_fixed(char ***argv) {
        static const char *const options[][2] = {
                /* Older versions of ssh do not know all of the options, neither ours nor those of the configuration. */
                { "IgnoreUnknown", "*" },
                { "BatchMode", "yes" },
                { "StrictHostKeyChecking", "yes" },
                { "UpdateHostKeys", "no" },
                { "ForwardAgent", "no" },
                { "ClearAllForwardings", "yes" },
                { "Tunnel", "no" },
                { "PermitLocalCommand", "no" },
                /* Our command, on our standard input, for as long as we want. */
                { "RemoteCommand", "none" },
                { "SessionType", "default" },
                { "StdinNull", "no" },
                { "ForkAfterAuthentication", "no" },
                /* A connection of our own, so that ending our ssh ends it. */
                { "ControlMaster", "no" },
                { "ControlPath", "none" },
                /* Below this level, ssh drops the reason for which the other host's PAM refuses an account. */
                { "LogLevel", "INFO" },
                { "GlobalKnownHostsFile", GLOBAL_KNOWN_HOSTS },
        };

        for (size_t i = 0; i < ELEMENTSOF(options); i++)
                append_option(argv, options[i][0], options[i][1]);
}

static void append_identity(char ***argv, const char *file) {
        if (!file)
                return;
        append_option(argv, "IdentityFile", file);
        append_option(argv, "IdentitiesOnly", "yes");
}

static void append_destination(char ***argv, const char *user, const char *address) {
        strv_append(argv, "--");
        strv_appendf(argv, "%s@%s", user, address);

        strv_append(argv, BRIDGE);
}

int ssh_command(const char *address, const SshOptions *options, char ***ret, Error **reterr) {
        const char *known_hosts = options->known_hosts ?: "/dev/null", *identity = options->identity_file;
        const char *program = getenv("SYSTEMD_SSH"); /* as systemd's own tools take it */
        _cleanup_strv_ char **argv = NULL;

        if (address_check(address) < 0)
                return fail(reterr, -EINVAL, "'%s' is not a valid host address", address);
        if (!user_is_valid(options->user))
                return fail(reterr, -EINVAL, "'%s' is not a valid user name for ssh", options->user,
                            advise_text("Correct User= in dhetcd.conf"));
        if (!path_is_plain(known_hosts) || (identity && !path_is_plain(identity)))
                return fail(reterr, -EINVAL, "'%s' is not a path that ssh would take literally",
                            path_is_plain(known_hosts) ? identity : known_hosts,
                            advise_text("Correct it in dhetcd.conf"));

        strv_append(&argv, program && *program ? program : "ssh");
        strv_append(&argv, "-xT");
        append_fixed(&argv);
        append_option(&argv, "UserKnownHostsFile", known_hosts);
        append_number(&argv, "ConnectTimeout", options->connect_timeout);
        append_number(&argv, "ServerAliveInterval", HOST_UNREACHABLE_SECONDS / ALIVE_QUESTIONS);
        append_number(&argv, "ServerAliveCountMax", ALIVE_QUESTIONS);
        append_number(&argv, "Port", host_ports_find(options->host_ports, address, options->port));
        append_identity(&argv, identity);
        append_destination(&argv, options->user, host_names_find(options->host_names, address));

        *ret = TAKE_PTR(argv);
        return 0;
}

static const char *option_of(char *const *argv, const char *name) {
        size_t n = strlen(name);

        STRV_FOREACH (arg, argv)
                if (strncmp(*arg, name, n) == 0 && (*arg)[n] == '=')
                        return *arg + n + 1;
        return NULL;
}

char *ssh_command_to_type(char *const *argv) {
        const char *identity = option_of(argv, "IdentityFile"), *destination = argv[strv_length(argv) - 2];

        return format("ssh%s%s%s -o UserKnownHostsFile=%s -p %s %s", identity ? " -i " : "", identity ?: "",
                      identity ? " -o IdentitiesOnly=yes" : "", option_of(argv, "UserKnownHostsFile"),
                      option_of(argv, "Port"), destination);
}

bool ssh_command_has_key(char *const *argv) {
        const char *identity = option_of(argv, "IdentityFile");
        glob_t found = {};
        bool has_key;

        if (identity)
                return access(identity, F_OK) >= 0;

        /* Root's own configuration may name other keys. */
        has_key = glob("/root/.ssh/{id_*,config}", GLOB_BRACE, NULL, &found) == 0;
        globfree(&found);
        return has_key;
}

bool ssh_command_is_of_setup(char *const *argv) {
        return streq(option_of(argv, "IdentityFile"), CONFIG_IDENTITY_FILE("setup"));
}

char *ssh_command_user(char *const *argv) {
        const char *destination = argv[strv_length(argv) - 2];

        return xstrndup(destination, strcspn(destination, "@"));
}
