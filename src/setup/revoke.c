/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Takes the access of other hosts away, and checks that it is gone. */

#include <systemd/sd-event.h>

#include "action.h"
#include "basic/cleanup.h"
#include "basic/error.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "connections.h"
#include "disk/revocation.h"
#include "removal.h"
#include "site-text.h"
#include "systemd/unit-run.h"

#define SYSTEMD_TIMEOUT (60 * USEC_PER_SEC)

/* ---- one host's key ---- */

/* What the removed lines have told about the host. */
typedef struct Revoked {
        const char *account, *address;
        char *key, *from;
        char **files; /* that were looked at */
} Revoked;

static void revoked_done(Revoked *v) {
        free(v->key);
        free(v->from);
        strv_free(v->files);
}

static int remove_line(Action *a, Revoked *v, LoginFile *file, Error **reterr) {
        _cleanup_(login_keys_done) LoginKeys present = {};
        const LoginKey *key;
        int r;

        strv_append(&v->files, file->path);

        r = login_keys_parse(file->text, &present);
        if (r < 0)
                return fail_to_read(reterr, r, file->path, 0);

        key = login_keys_find(&present, v->address);
        if (!key)
                return 0;

        if (!v->key) {
                v->key = xstrdup(key->key);
                v->from = format("%s,%s", v->address, key->from);
        }

        if (!action_change(a, "remove the key of %s from %s", v->address, file->path))
                return 0;

        r = login_file_replace(file, v->address, NULL, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){}, "The ssh key of %s was removed from %s",
                  v->address, file->path);
        return 0;
}

static int remove_own_line(Action *a, Revoked *v, Error **reterr) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        int r;

        r = login_file_open(v->account, /* create= */ false, &file, reterr);
        if (r < 0)
                return r;

        return remove_line(a, v, &file, reterr);
}

/* A site may have copied the lines to a central file. The check reports a file that cannot be edited. */
static int remove_copied_lines(Action *a, Revoked *v, const Sshd *sshd) {
        _cleanup_strv_ char **files = NULL;
        int r;

        r = revocation_list_files(sshd, v->account, &files);
        if (r < 0)
                return r;

        STRV_FOREACH (path, files) {
                _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;

                if (!strv_contains(v->files, *path) && login_file_open_path(*path, &file, NULL) >= 0)
                        (void) (remove_line(a, v, &file, NULL) < 0);
        }
        return 0;
}

static int end_connections(Action *a, const Revoked *v, Error **reterr) {
        int r;

        r = connections_count(v->account, v->from ?: v->address);
        if (r < 0)
                return fail(reterr, r, "the open connections cannot be listed: %s", strerror(-r));
        if (r == 0)
                return 0;

        if (!action_change(a, "close the open ssh connections of %s", v->address))
                return 0;

        r = connections_end(v->account, v->from ?: v->address);
        if (r < 0)
                return fail(reterr, r, "its open ssh connections cannot be ended: %s", strerror(-r));

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){}, "The open ssh connections of %s were closed",
                  v->address);
        return 0;
}

static int revoke_host(Action *a, const char *account, const char *address, Error **reterr) {
        _cleanup_(revoked_done) Revoked v = { .account = account, .address = address };
        _cleanup_(sshd_done) Sshd sshd = {};
        _cleanup_free_ Error *silent = NULL;
        int asked, r;

        r = remove_own_line(a, &v, reterr);
        if (r < 0)
                return r;

        /* An sshd that does not answer must not keep the rest from being done. */
        asked = sshd_ask(account, address, a->request.address, &sshd, &silent);
        r = remove_copied_lines(a, &v, &sshd);
        if (r < 0)
                return r;

        r = end_connections(a, &v, reterr);
        if (r < 0 || a->request.dry_run)
                return r;
        if (asked < 0)
                return fail_with(reterr, asked, silent);

        r = revocation_check_files(&sshd, account, address, v.key, reterr);
        if (r < 0)
                return r;

        return revocation_check_command(&sshd, account, address, v.key, reterr);
}

/* An earlier setup may have used the default account. One host's failure does not keep the others' keys. */
static int revoke_hosts(Action *a, char *const *addresses, Error **reterr) {
        const char *const accounts[] = { LOGIN_ACCOUNT, a->request.account };
        size_t n = streq(a->request.account, LOGIN_ACCOUNT) ? 1 : 2;
        int first = 0;

        STRV_FOREACH (address, addresses)
                for (size_t i = 0; i < n; i++) {
                        _cleanup_free_ Error *why = NULL;
                        int r;

                        r = revoke_host(a, accounts[i], *address, &why);
                        if (r < 0) {
                                (void) fail_prefix(&why, r, "%s may still have access", *address);
                                first = fail_also(reterr, first, r, why);
                        }
                }

        return first;
}

static void list_peers(const Action *a, char ***ret) {
        FOREACH_ITEM (peer, &a->request, peers)
                strv_append(ret, peer->address);
}

int action_revoke(Action *a, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;

        list_peers(a, &addresses);

        return revoke_hosts(a, addresses, reterr);
}

/* ---- all keys ---- */

/* A former member is no peer, and may still have a line. */
static void add_accepted(const char *account, char ***addresses) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys keys = {};

        /* The revocation reports a file that cannot be read. */
        if (login_file_open(account, /* create= */ false, &file, NULL) < 0 || login_keys_parse(file.text, &keys) < 0)
                return;

        FOREACH_ITEM (key, &keys, items)
                strv_append_once(addresses, key->address);
}

static int forget_login(Action *a, Error **reterr) {
        _cleanup_free_ char *present = NULL, *text = NULL;
        int r;

        r = read_or_empty(DROPIN_PATH, &present, reterr);
        if (r < 0)
                return r;

        text = dropin_without_login(present);
        if (streq(text, present))
                return 0;

        if (!action_change(a, "remove the login from " DROPIN_PATH))
                return 0;

        return store_text(DROPIN_PATH, text, 0644, reterr);
}

/* The timers' jobs need the key. A host without a key of setup has another login, and keeps its timers. */
static int disable_timer(Action *a, const char *timer, Error **reterr) {
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        int r;

        if (path_exists(LOGIN_IDENTITY_FILE) == 0 || !unit_is("is-enabled", timer))
                return 0;

        if (!action_change(a, "disable %s", timer))
                return 0;

        r = bus_open_with_event(&bus, reterr);
        if (r < 0)
                return r;

        r = unit_run_verb(bus, "StopUnit", timer, SYSTEMD_TIMEOUT, reterr);
        if (r < 0)
                return r;

        return unit_run_enable(bus, /* enable= */ false, timer, SYSTEMD_TIMEOUT, reterr);
}

/* Without the private key, a line that some unreachable host still has lets nobody in. */
static int delete_own_key(Action *a, Error **reterr) {
        static const char *const files[] = { LOGIN_IDENTITY_FILE ".pub", LOGIN_IDENTITY_FILE };
        int r;

        if (path_exists(LOGIN_IDENTITY_FILE) == 0)
                return 0;

        if (!action_change(a, "delete the ssh key " LOGIN_IDENTITY_FILE))
                return 0;

        for (size_t i = 0; i < ELEMENTSOF(files); i++) {
                r = unlink_durable(files[i]);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be removed: %s", files[i], strerror(-r));
        }

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){}, "dhetcd setup has deleted " LOGIN_IDENTITY_FILE);
        return 0;
}

int action_revoke_all(Action *a, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;
        int r;

        r = removal_check_idle(reterr);
        if (r < 0)
                return r;

        list_peers(a, &addresses);
        add_accepted(LOGIN_ACCOUNT, &addresses);
        add_accepted(a->request.account, &addresses);

        STRV_FOREACH (timer, setup_timers) {
                r = disable_timer(a, *timer, reterr);
                if (r < 0)
                        return r;
        }

        r = delete_own_key(a, reterr);
        if (r < 0)
                return r;

        r = revoke_hosts(a, addresses, reterr);
        if (r < 0)
                return r;

        /* The drop-in is changed last, because it tells a repeated run which account has the keys. */
        return forget_login(a, reterr);
}
