/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* DH_ADMIN_USER: the vendor's dh_users is a piece of shell that sets it, so a shell must read it: one of its own, with
 * fixed arguments. User and group ids are asked there too, since a name service may need a network. */

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "host/command.h"
#include "host/method.h"

#define USERS_TIMEOUT (30 * USEC_PER_SEC)
#define OUTPUT_SIZE_MAX 1024U
#define LINES 4U

/* systemd takes "$$" for a dollar: one alone it would replace itself. */
static const char *const command[] = {
        "/bin/bash",
        "--noprofile",
        "--norc",
        "-c",
        /* In a shell of its own: a function that it calls "id" must not say who etcd is. */
        "u=$$(source \"$$1\" >/dev/null 2>&1; printf '%s' \"$${DH_ADMIN_USER-}\")\n"
        "g=$$(getent group -- \"$$u\" 2>/dev/null) && g=$${g#*:*:} && g=$${g%%:*} || g=$$(id -g -- \"$$u\" "
        "2>/dev/null)\n"
        "printf '%s\\n' \"$$u\" \"$$(id -u -- \"$$u\" 2>/dev/null)\" \"$$g\" \"$$(id -u -- etcd 2>/dev/null)\"\n",
        "dh_users",
        DH_USERS_FILE,
        NULL,
};

/* ---- reading ---- */

static int parse_id(const char *s, uint32_t *ret) {
        uint64_t n;
        char *end;

        errno = 0;
        n = strtoull(s, &end, 10);
        if (*s < '0' || *s > '9' || *end || errno || n >= UINT32_MAX)
                return -EINVAL;
        *ret = (uint32_t) n;
        return 0;
}

static bool user_is_plausible(const char *s) {
        size_t n = strlen(s);

        return n > 0 && n <= 64 && s[0] != '-' &&
               strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") == n;
}

void admin_user_done(AdminUser *a) {
        free(a->name);
}

/* Returns 1 if the caller passed an earlier answer; 0 if not, or if there was no user etcd then. */
static int read_known_admin(const json_t *known, AdminUser *ret) {
        json_int_t uid = json_get_integer(known, "uid", -1), gid = json_get_integer(known, "gid", -1),
                   etcd_uid = json_get_integer(known, "etcd_uid", -1);
        const char *name = json_get_string(known, "user");

        if (!name || !user_is_plausible(name) || uid < 0 || uid >= UINT32_MAX || gid < 0 || gid >= UINT32_MAX ||
            etcd_uid < 0 || etcd_uid >= UINT32_MAX)
                return 0;
        *ret = (AdminUser){ .name = strdup(name),
                            .uid = (uint32_t) uid,
                            .gid = (uint32_t) gid,
                            .has_etcd = true,
                            .etcd_uid = (uint32_t) etcd_uid };
        return ret->name ? 1 : -ENOMEM;
}

int admin_user_read(sd_bus *bus, const json_t *known, AdminUser *ret, char **reterr) {
        static const Command c = { "users", "Who is DH_ADMIN_USER", command, USERS_TIMEOUT };
        char text[OUTPUT_SIZE_MAX + 1], *lines[LINES] = {}, *rest = text;
        _cleanup_free_ char *why = NULL;
        int r;

        r = read_known_admin(known, ret);
        if (r != 0)
                return r < 0 ? r : 0;
        if (path_exists(DH_USERS_FILE) <= 0)
                return fail(reterr, -ENOENT, "%s is not there; install Deephaven on this host first", DH_USERS_FILE);
        r = command_run(bus, &c, text, sizeof(text), &why);
        if (r < 0)
                return fail(reterr, r, "%s cannot be sourced: %s", DH_USERS_FILE, error_text(why, r));
        for (size_t i = 0; i < LINES; i++) {
                lines[i] = strsep(&rest, "\n");
                if (!lines[i])
                        return fail(reterr, -EBADMSG, "%s cannot be sourced; try: bash -xc 'source %s'", DH_USERS_FILE,
                                    DH_USERS_FILE);
        }
        if (!user_is_plausible(lines[0]))
                return fail(reterr, -ENODATA, "%s sets no DH_ADMIN_USER that is the name of a user; correct it",
                            DH_USERS_FILE);
        if (parse_id(lines[1], &ret->uid) < 0 || parse_id(lines[2], &ret->gid) < 0)
                return fail(reterr, -ESRCH, "the user %s, DH_ADMIN_USER of %s, is not known on this host; see: id %s",
                            lines[0], DH_USERS_FILE, lines[0]);
        ret->has_etcd = parse_id(lines[3], &ret->etcd_uid) >= 0;
        ret->name = strdup(lines[0]);
        return ret->name ? 0 : -ENOMEM;
}

int admin_user_need_etcd(const AdminUser *a, char **reterr) {
        return a->has_etcd ? 0 : fail(reterr, -ESRCH, "there is no user etcd on this host; install etcd");
}

int admin_user_run(const Call *c, json_t **ret, char **reterr) {
        *ret = json_pack("{ss sI sI sI}", "user", c->admin.name, "uid", (json_int_t) c->admin.uid, "gid",
                         (json_int_t) c->admin.gid, "etcd_uid",
                         c->admin.has_etcd ? (json_int_t) c->admin.etcd_uid : (json_int_t) -1);
        return *ret ? 0 : -ENOMEM;
}
