/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What the other hosts need to know of this one: its key, the addresses that it connects from, and its host keys. */

#include <glob.h>
#include <netdb.h>

#include "action.h"
#include "basic/advice.h"
#include "basic/config-lists.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/vendor-scripts.h"
#include "disk/login-keys.h"
#include "disk/sshd.h"

#define PUBLIC_FILE LOGIN_IDENTITY_FILE ".pub"
#define NEW_FILE CONFIG_DIR "/ssh/new-key"
#define PUBLIC_SIZE_MAX 16384U

/* Returns "TYPE BASE64", or NULL if the file has no key, or one with another comment. `comment` may be NULL. */
static char *read_public_key(const char *path, const char *comment) {
        _cleanup_free_ char *text = NULL, *key = NULL;
        const char *type, *blob;
        char *rest = NULL;

        if (read_file(path, PUBLIC_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return NULL;

        type = strtok_r(text, " \t\r\n", &rest);
        blob = strtok_r(NULL, " \t\r\n", &rest);
        if (!blob || (comment && !streq(strtok_r(NULL, " \t\r\n", &rest), comment)))
                return NULL;

        key = format("%s %s", type, blob);
        return public_key_is_valid(key) ? TAKE_PTR(key) : NULL;
}

static int place_file(const char *from, const char *to) {
        int r;

        r = fsync_path(from);
        if (r < 0)
                return r;

        return rename_durable(from, to);
}

/* The public file is removed first and placed last, so that it never stands beside another private key. ECDSA is the
 * one type that hosts in FIPS mode and all others accept. */
static int make_key(const char *comment, Error **reterr) {
        static const char *const stale[] = { NEW_FILE, NEW_FILE ".pub", PUBLIC_FILE };
        int r;

        r = mkdir_durable(CONFIG_DIR "/ssh", 0700);
        if (r < 0)
                return fail(reterr, r, CONFIG_DIR "/ssh cannot be created: %s", strerror(-r));

        for (size_t i = 0; i < ELEMENTSOF(stale); i++) {
                r = unlink_durable(stale[i]);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be removed: %s", stale[i], strerror(-r));
        }

        r = run_program((const char *const[]){ "ssh-keygen", "-q", "-t", "ecdsa", "-N", "", "-C", comment, "-f",
                                               (NEW_FILE), NULL },
                        reterr);
        if (r < 0)
                return r;

        r = place_file(NEW_FILE, LOGIN_IDENTITY_FILE);
        if (r < 0)
                return fail(reterr, r, LOGIN_IDENTITY_FILE " cannot be written: %s", strerror(-r));

        r = place_file(NEW_FILE ".pub", PUBLIC_FILE);
        if (r < 0)
                return fail(reterr, r, PUBLIC_FILE " cannot be written: %s", strerror(-r));
        return 0;
}

/* A machine that was cloned from another host has that host's key, which the comment shows. */
static int find_key(Action *a, Error **reterr) {
        const char *comment = pool_format(&a->answer.pool, LOGIN_COMMENT "%s", a->request.address);
        int r;

        if (path_exists(LOGIN_IDENTITY_FILE) > 0)
                a->answer.key = pool_take(&a->answer.pool, read_public_key(PUBLIC_FILE, comment));
        if (a->answer.key)
                return 0;

        if (!action_change(a, SETUP_CHANGE_KEY))
                return 0;

        r = make_key(comment, reterr);
        if (r < 0)
                return r;

        a->answer.key = pool_take(&a->answer.pool, read_public_key(PUBLIC_FILE, comment));
        if (!a->answer.key)
                return fail(reterr, -EIO, "ssh-keygen has written no valid key to " PUBLIC_FILE);
        return 0;
}

/* ---- the addresses ---- */

static void add_sources(const char *destination, char ***list) {
        struct addrinfo *found;

        if (getaddrinfo(destination, NULL, &(struct addrinfo){ .ai_socktype = SOCK_STREAM }, &found) != 0)
                return; /* the test of the login reports a name that does not resolve */

        for (const struct addrinfo *i = found; i; i = i->ai_next) {
                char to[ADDRESS_MAX], own[ADDRESS_MAX];

                if (getnameinfo(i->ai_addr, i->ai_addrlen, to, sizeof(to), NULL, 0, NI_NUMERICHOST) != 0)
                        continue;
                if (address_seen_by(to, own) >= 0 && address_check(own) >= 0)
                        strv_append_once(list, own);
        }
        freeaddrinfo(found);
}

/* Connections may leave from a second address: by a route, or because sshd listens on another network than etcd. */
static void find_sources(Action *a) {
        _cleanup_strv_ char **sources = NULL;

        strv_append(&sources, a->request.address);

        FOREACH_ITEM (peer, &a->request, peers)
                add_sources(host_names_find(a->future->ssh_host_names, peer->address), &sources);

        strv_sort(sources);
        a->answer.from = pool_take(&a->answer.pool, strv_join(sources, ","));
}

/* ---- the host keys ---- */

static void add_host_key(const char *public_file, char ***list) {
        _cleanup_free_ char *key = read_public_key(public_file, NULL);

        if (key)
                strv_append_once(list, key);
}

static void add_configured_host_keys(const SetupRequest *request, char ***list) {
        _cleanup_(sshd_done) Sshd sshd = {};

        if (sshd_ask(request->account, request->address, request->address, &sshd, NULL) < 0)
                return;

        STRV_FOREACH (file, sshd.host_key_files) {
                _cleanup_free_ char *path = format("%s.pub", *file);

                add_host_key(path, list);
        }
}

static void add_usual_host_keys(char ***list) {
        _cleanup_(globfree) glob_t found = {};

        if (glob("/etc/ssh/ssh_host_*_key.pub", 0, NULL, &found) != 0)
                return;

        STRV_FOREACH (path, found.gl_pathv)
                add_host_key(*path, list);
}

static int find_host_keys(Action *a, Error **reterr) {
        _cleanup_strv_ char **keys = NULL;

        add_configured_host_keys(&a->request, &keys);

        if (!keys)
                add_usual_host_keys(&keys);
        if (!keys)
                return fail(reterr, -ENOKEY, "sshd has no public host key in /etc/ssh",
                            advise_text("Install and start OpenSSH's server"));

        a->answer.host_keys = pool_take_strv(&a->answer.pool, TAKE_PTR(keys));
        return 0;
}

/* If the owners cannot be checked at all, the plan reports that. */
static void find_script_writer(Action *a) {
        _cleanup_free_ Error *why = NULL;

        a->answer.trusts_script_owner = a->future->scripts_writable_by_others;
        if (vendor_scripts_check_owners(&why) == -EPERM)
                a->answer.script_writer = pool_text(&a->answer.pool, error_first_cause(why, -EPERM));
}

int action_identify(Action *a, Error **reterr) {
        int r;

        r = find_host_keys(a, reterr);
        if (r < 0)
                return r;

        find_sources(a);
        find_script_writer(a);

        a->answer.has_deephaven = access(DH_CONFIG_PACKAGER, F_OK) >= 0;
        return find_key(a, reterr);
}
