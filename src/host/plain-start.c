/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "plain-start.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <linux/rtnetlink.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-settings.h"
#include "etcd-binary.h"

#define UID_UNMAPPED 65534

static bool matches_any(const char *const *patterns, const char *text) {
        for (; *patterns; patterns++)
                if (fnmatch(*patterns, text, FNM_EXTMATCH) == 0)
                        return true;
        return false;
}

/* These words may precede etcd in ExecStart=, because they affect only its scheduling and memory use. */
static bool is_harmless_prefix(const char *word) {
        static const char *const patterns[] = {
                "?(/bin/|/usr/bin/)@(sh|bash|exec|env|nice|ionice|chrt|taskset)",
                "?(-[cnfr])*([0-9,-])",
                "@(GOMAXPROCS|GOGC|GOMEMLIMIT)=+([[:alnum:]])",
                "GOMAXPROCS=+($)(nproc)",
                NULL,
        };

        return matches_any(patterns, word);
}

static bool may_be_script(const char *path) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        char start[2];

        if (fd < 0) /* The sandbox of dhetcdd hides the home directories. */
                return strv_covers((char *const[]){ "/home", "/root", NULL }, path);
        return read(fd, start, sizeof(start)) == sizeof(start) && start[0] == '#' && start[1] == '!';
}

static bool is_live_config(const char *path) {
        struct stat given, live;

        if (streq(path, DH_ETCD_CONFIG))
                return true;
        return path && *path == '/' && stat(path, &given) >= 0 && stat(DH_ETCD_CONFIG, &live) >= 0 &&
               given.st_dev == live.st_dev && given.st_ino == live.st_ino;
}

/* With a configuration file, etcd ignores its other options. Returns NULL if the path is unknown. An environment file
 * may add options through a variable, and overrides Environment=. */
static const char *find_config(const UnitState *unit, char *options) {
        const char *path = NULL;
        char *saved = NULL;

        if (unit->has_environment_file && strchr(options, '$'))
                return NULL;

        STRV_FOREACH (assignment, unit->environment)
                if (!unit->has_environment_file && fnmatch("ETCD_CONFIG_FILE=*", *assignment, 0) == 0)
                        path = strchr(*assignment, '=') + 1;

        for (char *word = strtok_r(options, " =", &saved); word; word = strtok_r(NULL, " =", &saved))
                if (streq(word, "--config-file") || streq(word, "-config-file"))
                        path = strtok_r(NULL, " =", &saved);
        return path;
}

/* The prefixes "+" and "!" of ExecStart= override User=. */
static bool runs_as_root_anyway(const UnitState *unit) {
        _cleanup_free_ char *path = format("/proc/%u", (unsigned) unit->main_pid);
        struct stat st;

        return !streq(unit_user(unit), "root") && stat(path, &st) >= 0 && st.st_uid == 0;
}

bool unit_starts_etcd_plainly(const UnitState *unit) {
        _cleanup_free_ char *command = strv_join(unit->arguments, " "), *etcd = NULL;
        char *rest = command;
        bool guessed;

        if (unit->prepares_start || !unit_user(unit) || runs_as_root_anyway(unit))
                return false;

        etcd = etcd_binary_find(unit, &guessed);
        if (guessed || may_be_script(etcd) || strpbrk(command, ";&|\n"))
                return false;

        (void) strsep(&rest, " "); /* argv[0] need not be the path of the program */
        for (const char *word = unit->program; !streq(word, etcd); word = strsep(&rest, " "))
                if (!word || !is_harmless_prefix(word))
                        return false;

        return is_live_config(find_config(unit, rest ?: (char[]){ "" }));
}

/* A trial has its own working directory, and its own /tmp, /var/tmp and /dev. */
static bool trial_sees_path(const char *path) {
        return *path == '/' && !strv_covers((char *const[]){ "/tmp", "/var/tmp", "/dev", NULL }, path);
}

static bool may_allow_nonlocal_bind(void) {
        _cleanup_close_ int fd = open("/proc/sys/net/ipv4/ip_nonlocal_bind", O_RDONLY | O_CLOEXEC);
        char value;

        return fd < 0 || read(fd, &value, 1) != 1 || value != '0';
}

/* A local route makes an address usable although no interface has it. Cloud load balancers rely on that. */
static bool may_have_local_route(struct in_addr address) {
        _cleanup_close_ int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
        struct {
                struct nlmsghdr header;
                struct rtmsg route;
                struct rtattr attribute;
                struct in_addr address;
        } message = {
                .header = { .nlmsg_len = sizeof(message), .nlmsg_type = RTM_GETROUTE, .nlmsg_flags = NLM_F_REQUEST },
                .route = { .rtm_family = AF_INET, .rtm_dst_len = 32 },
                .attribute = { .rta_len = RTA_LENGTH(sizeof(address)), .rta_type = RTA_DST },
                .address = address,
        };

        if (fd < 0 || send(fd, &message, sizeof(message), 0) < 0 ||
            recv(fd, &message, sizeof(message), MSG_DONTWAIT) < 0)
                return true;
        return message.header.nlmsg_type == RTM_NEWROUTE && message.route.rtm_type == RTN_LOCAL;
}

/* The private network has the addresses of the host's interfaces, but neither its routes nor its kernel settings. A
 * failed bind() is certain only for a port that is listed twice, or an IPv4 address that the host cannot use either. */
static bool host_may_bind(const char *failure) {
        const char *listener = strstr(failure, "listen tcp ");
        char text[INET_ADDRSTRLEN];
        struct in_addr address;

        if (!listener)
                return true;
        if (!strstr(failure, "cannot assign requested address"))
                return !strstr(failure, "address already in use");
        if (sscanf(listener, "listen tcp %15[0-9.]", text) != 1 || inet_pton(AF_INET, text, &address) != 1)
                return true;
        return may_allow_nonlocal_bind() || may_have_local_route(address);
}

/* A trial does not read environment files. With a configuration file, variables affect only the loader, Go's
 * cryptography and etcd's check of the architecture. Some of those failures leave nothing but an exit status. */
static bool variable_may_prevent(const char *failure) {
        static const char *const patterns[] = {
                "it exited with status*",
                "*shared libraries*",
                "*unsupported architecture*",
                "*@(GODEBUG|FIPS|[Oo]pen[Ss][Ss][Ll])*",
                "*x509: *",
                "*crypto/*",
                NULL,
        };

        return matches_any(patterns, failure);
}

bool trial_represents_unit(const UnitState *unit, const char *config, size_t size, const char *failure) {
        /* A trial has no name server, may write no file of the host, and always creates a new cluster. */
        static const char *const caused_by_trial[] = {
                "*lookup *",
                "*resolve*",
                "*network is unreachable*",
                "*no such device*",
                "*[Rr]ead-only file system*",
                "*[Oo]peration not permitted*",
                "*[Nn]o space left*",
                "*@(out of|allocate) memory*",
                "*killed by signal*",
                "*discovery*",
                "*initial?cluster*",
                NULL,
        };
        _cleanup_json_ json_t *files = NULL;
        const char *key;
        json_t *path;

        if (!unit_starts_etcd_plainly(unit) || !trial_sees_path(unit->program) || matches_any(caused_by_trial, failure))
                return false;
        if (unit->has_environment_file && variable_may_prevent(failure))
                return false;
        if (strstr(failure, ": bind: ") && host_may_bind(failure))
                return false;
        if (config_all_files(config, size, &files) < 0)
                return false;

        json_object_foreach (files, key, path)
                if (!trial_sees_path(json_string_value(path)))
                        return false;
        return true;
}

bool data_entry_is_denied(const char *path, const struct stat *st, uid_t uid) {
        char *const written[] = { "", "member", "member/snap", "member/snap/db", "member/wal", NULL };
        mode_t needed = S_IROTH, granted;

        if (strv_contains(written, path))
                needed |= S_IWOTH;
        else if (fnmatch("member/wal/+([0-9a-f])-+([0-9a-f]).wal", path, FNM_EXTMATCH) != 0)
                return false;

        if (uid == 0 || st->st_uid == UID_UNMAPPED)
                return false;

        /* The group bits are also the upper limit of an ACL. */
        granted = st->st_uid == uid ? st->st_mode >> 6 : st->st_mode >> 3 | st->st_mode;
        return (granted & needed) != needed;
}
