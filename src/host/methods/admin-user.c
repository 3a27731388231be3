/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* DH_ADMIN_USER: the vendor's dh_users is a piece of shell that sets it, so a shell must read it: read-users, in a unit
 * of its own. User and group ids are asked there too, since a name service may need a network.
 *
 * That unit has no rights. Only where it has met a closed file, and root would run the vendor's scripts anyway, does a
 * second unit try with the right to read. */

#include <fnmatch.h>
#include <sys/stat.h>

#include "basic/config-lists.h"
#include "basic/config.h"
#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/vendor-scripts.h"
#include "disk/data-path.h"
#include "host/command.h"
#include "host/etc-frame.h"
#include "host/etcd-account.h"

#define USERS_TIMEOUT (30 * USEC_PER_SEC)
#define OUTPUT_SIZE_MAX 16384U
#define USED_FILES_MAX 64U
#define SOURCED_SIZE_MAX ((size_t) 1024 * 1024)

/* The output of read-users. The pointers lead into `text`. */
typedef struct Reading {
        char text[OUTPUT_SIZE_MAX];
        const char *name, *uid, *gid, *variables;
        const char *closed; /* a file or folder that exists, that dh_users has used, and that it could not read */
        bool in_doubt;      /* that file mentions DH_ADMIN_USER, so `name` may be only a default */
        const char *used[USED_FILES_MAX + 1];
} Reading;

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

/* A script may use the name without quotes, so it must not contain a blank or a pattern. */
static bool user_is_plausible(const char *s) {
        size_t n = strlen(s);

        return n > 0 && n <= 64 && s[0] != '-' &&
               strspn(s, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-@+\\") == n;
}

/* The scripts run as root, and the output of dh_users is untrusted. Anything but the name of an account is ignored. */
static void add_account_variable(AdminUser *admin, const char *assignment) {
        const char *equals = assignment + strspn(assignment, VARIABLE_CHARACTERS);

        if (*equals != '=' || !user_is_plausible(equals + 1))
                return;
        if (fnmatch("DH_*_USER=*", assignment, 0) != 0 && fnmatch("DH_*_GROUP=*", assignment, 0) != 0)
                return;

        strv_append(&admin->variables, assignment);
}

void admin_user_done(AdminUser *a) {
        strv_free(a->variables);
        free(a->name);
        strv_free(a->used_files);
}

static bool has_content(const char *path) {
        struct stat st;

        return stat(path, &st) >= 0 && (S_ISDIR(st.st_mode) || (S_ISREG(st.st_mode) && st.st_size > 0));
}

static bool mentions_admin_user(const char *path) {
        _cleanup_free_ char *text = NULL;

        return read_file(path, SOURCED_SIZE_MAX, /* follow= */ true, &text, NULL) >= 0 && strstr(text, "DH_ADMIN_USER");
}

static bool is_conclusive(const Reading *reading) {
        return user_is_plausible(reading->name) && !reading->in_doubt;
}

static bool has_ids(const Reading *reading) {
        return *reading->uid && *reading->gid;
}

/* The list ends with an empty line. Without that line the output was cut, and a file may be missing from the list. */
static int read_used_files(char **rest, Reading *ret, Error **reterr) {
        for (size_t n = 0; n < ELEMENTSOF(ret->used); n++) {
                const char *path = strsep(rest, "\n");

                if (!*rest)
                        break;

                ret->used[n] = *path ? path : NULL;
                if (!*path)
                        return 0;
        }
        return fail(reterr, -E2BIG, "%s uses more than %u files", DH_USERS_FILE, USED_FILES_MAX);
}

/* With a `user`, only the ids are looked up. With `hidden`, the unit may read all but secrets and these paths. */
static int run_reader(sd_bus *bus, const char *user, char *const *hidden, Reading *ret, Error **reterr) {
        static const char reader[] = DHETCD_LIBEXEC_DIR "/read-users", file[] = DH_USERS_FILE;
        const char *const argv[] = { "/bin/bash", "--noprofile", "--norc", reader, file, user, NULL };
        _cleanup_(etc_frame_done) EtcFrame etc = {};
        char *rest = ret->text;
        int r;

        if (hidden) {
                r = etc_frame_make(&etc, reterr);
                if (r < 0)
                        return r;
        }

        const Command command = {
                hidden ? "users-private" : "users", "Reading DH_ADMIN_USER", argv, USERS_TIMEOUT, .hidden = hidden,
                .read_only_binds = etc.binds
        };

        r = command_run(bus, &command, ret->text, sizeof(ret->text), reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s cannot be sourced", DH_USERS_FILE);

        ret->name = strsep(&rest, "\n");
        ret->uid = strsep(&rest, "\n");
        ret->gid = strsep(&rest, "\n");
        ret->variables = strsep(&rest, "\n");
        if (!ret->variables)
                return fail(reterr, -EBADMSG, "%s cannot be sourced", DH_USERS_FILE,
                            advise("To test it, run", "bash -xc 'source %s'", DH_USERS_FILE));

        r = read_used_files(&rest, ret, reterr);
        if (r < 0)
                return r;

        ret->closed = NULL;
        ret->in_doubt = false;
        while (rest && !ret->in_doubt) {
                const char *path = strsep(&rest, "\n");

                if (!has_content(path))
                        continue;

                ret->in_doubt = mentions_admin_user(path);
                if (ret->in_doubt || !ret->closed)
                        ret->closed = path;
        }
        return 0;
}

static int take_reading(const Reading *reading, AdminUser *ret, Error **reterr) {
        _cleanup_free_ char *variables = xstrdup(reading->variables);

        if (!user_is_plausible(reading->name))
                return fail(
                        reterr, -ENODATA, "%s does not set DH_ADMIN_USER to a valid user name", DH_USERS_FILE,
                        advise("The file is read in a sandbox, without network and home directories. To compare, run",
                               "bash -xc 'source %s'", DH_USERS_FILE));
        if (parse_id(reading->uid, &ret->uid) < 0 || parse_id(reading->gid, &ret->gid) < 0)
                return fail(reterr, -ESRCH, "the user %s, DH_ADMIN_USER of %s, does not exist on this host",
                            reading->name, DH_USERS_FILE, advise("To check it, run", "id %s", reading->name));

        for (const char *const *path = reading->used; *path; path++)
                strv_append(&ret->used_files, *path);

        for (char *rest = variables; rest;)
                add_account_variable(ret, strsep(&rest, " "));

        ret->name = xstrdup(reading->name);
        return 0;
}

/* ---- files that are closed to other accounts ---- */

/* Lists the secrets that this host's settings and links put elsewhere than units/unreadable.conf expects. */
static int list_secrets(char ***ret, Error **reterr) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_strv_ char **secrets = NULL;
        DataPlace data;
        int r;

        r = config_load(NULL, &config, NULL, reterr);
        if (r < 0)
                return r;

        const char *const paths[] = { DHETCD_STATE_DIR,
                                      DH_ETCD_DATA_ROOT,
                                      DH_ETCD_DATA_PARENT,
                                      (DH_ETCD_LATEST),
                                      config->data_directory,
                                      config->ssh_identity_file,
                                      config->etcd_key_file,
                                      config->backup_directory,
                                      data_place_find_own(&data, NULL) >= 0 ? data.path : NULL };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                _cleanup_free_ char *real = paths[i] ? realpath(paths[i], NULL) : NULL;

                if (real)
                        strv_append(&secrets, real);
        }
        if (!secrets)
                return fail(reterr, -ENOENT, "%s was not found", DHETCD_STATE_DIR);

        *ret = TAKE_PTR(secrets);
        return 0;
}

static int run_reader_with_rights(sd_bus *bus, Reading *ret, Error **reterr) {
        _cleanup_strv_ char **secrets = NULL;
        int r;

        r = list_secrets(&secrets, reterr);
        if (r < 0)
                return r;

        return run_reader(bus, NULL, secrets, ret, reterr);
}

static int read_with_rights(sd_bus *bus, const Reading *first, AdminUser *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        Reading second, ids;
        int r;

        r = run_reader_with_rights(bus, &second, &why);
        if (r < 0 && !is_conclusive(first))
                return fail_with(reterr, r, why);
        if (r < 0)
                return take_reading(first, ret, reterr);

        if (second.closed && !is_conclusive(&second) && !is_conclusive(first))
                return fail(reterr, -EACCES,
                            "DH_ADMIN_USER cannot be determined without %s, which dhetcd hides from dh_users because "
                            "that directory may contain secrets",
                            SHORT(second.closed),
                            advise_text("Move the file to /etc/sysconfig/deephaven, or let every account read it "
                                        "(chmod o+r, and o+x for its directories)"));
        if (!is_conclusive(&second))
                return take_reading(first, ret, reterr);
        if (has_ids(&second))
                return take_reading(&second, ret, reterr);

        /* The sockets of name services are hidden from the second unit. */
        r = run_reader(bus, second.name, NULL, &ids, reterr);
        if (r < 0)
                return r;

        /* Everybody may read a job's messages, and a name that is no user's may come from any closed file. */
        if (!*ids.uid && !streq(ids.name, first->name))
                return fail(reterr, -ESRCH, "DH_ADMIN_USER of %s does not exist on this host", DH_USERS_FILE,
                            advise("For details, run", "bash -c 'source %s; id $DH_ADMIN_USER'", DH_USERS_FILE));

        ids.variables = second.variables;
        memcpy(ids.used, second.used, sizeof(ids.used));
        return take_reading(&ids, ret, reterr);
}

/* ---- all of it ---- */

int admin_user_read(sd_bus *bus, const AdminUserAnswer *known, AdminUser *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        Reading first;
        int r;

        if (known) {
                *ret = (AdminUser){ .name = xstrdup(known->user), .uid = known->uid, .gid = known->gid };
                STRV_FOREACH (assignment, known->variables)
                        add_account_variable(ret, *assignment);
                return 0;
        }
        if (path_exists(DH_USERS_FILE) <= 0)
                return fail(reterr, -ENOENT, "%s does not exist", DH_USERS_FILE,
                            advise_text("Install Deephaven on this host first"));

        r = run_reader(bus, NULL, NULL, &first, reterr);
        if (r < 0)
                return r;
        if (user_is_plausible(first.name) && !first.closed)
                return take_reading(&first, ret, reterr);

        r = vendor_scripts_check(&why);
        if (r >= 0)
                return read_with_rights(bus, &first, ret, reterr);
        if (first.closed && !is_conclusive(&first))
                return fail(reterr, -EACCES, "DH_ADMIN_USER cannot be determined, because only root can read %s: %s",
                            SHORT(first.closed), CAUSE(why, r));

        return take_reading(&first, ret, reterr);
}

int admin_user_run(const Call *c, json_t **ret, Error **reterr) {
        ServiceAccount etcd;
        const AdminUserAnswer answer = {
                .user = c->admin.name,
                .uid = c->admin.uid,
                .gid = c->admin.gid,
                .variables = c->admin.variables,
                .etcd_uid = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, NULL) < 0 ? -1 : (int64_t) etcd.uid,
        };

        *ret = admin_user_answer_write(&answer);
        return 0;
}
