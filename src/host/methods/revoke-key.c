/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* RevokeKey: this host no longer accepts the key that "dhetcd setup" gave to a host that has left the cluster. The
 * method fails unless that is certain. What its sandbox keeps it from doing is left to "dhetcd setup --remove". */

#include "basic/error.h"
#include "basic/fs.h"
#include "disk/revocation.h"
#include "host/method.h"

#define CLOSE_TRIES 25U
#define CLOSE_PAUSE_USEC 200000U

/* sshd checks a key only at the login. The host's own programs close their connections within moments, except for the
 * one that carries this call. */
static int check_connections(const Call *c, const Sshd *sshd, const char *from, Error **reterr) {
        size_t own = streq(c->request.call.by, c->request.revoke_key.address);

        for (unsigned i = 0; i < CLOSE_TRIES; i++) {
                _cleanup_strv_ char **sockets = NULL;
                int r;

                r = revocation_list_sockets(from, sshd, &sockets);
                if (r < 0)
                        return fail(reterr, r, "the open connections cannot be listed: %s", strerror(-r));
                if (strv_length(sockets) <= own)
                        return 0;

                (void) usleep(CLOSE_PAUSE_USEC);
        }
        return fail(reterr, -EBUSY, "an ssh connection from that host is still open");
}

/* `removed` is NULL if the file had no line for the host. */
static int check_revoked(const Call *c, const LoginKey *removed, Error **reterr) {
        const char *address = c->request.revoke_key.address;
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        _cleanup_(sshd_done) Sshd sshd = {};
        int r;

        if (path_exists(LOGIN_IDENTITY_FILE) != 0 && !streq(login_account(config), LOGIN_ACCOUNT))
                return fail(reterr, -EOPNOTSUPP, "dhetcdd may not change the home of %s", config->ssh_user);

        r = sshd_ask(LOGIN_ACCOUNT, address, c->address, &sshd, reterr);
        if (r < 0)
                return r;

        r = revocation_check_files(&sshd, LOGIN_ACCOUNT, address, removed ? removed->key : NULL, reterr);
        if (r < 0)
                return r;
        if (sshd.key_command)
                return fail(reterr, -EOPNOTSUPP, "sshd has an AuthorizedKeysCommand, which dhetcdd may not run");

        return check_connections(c, &sshd, removed && *removed->from ? removed->from : address, reterr);
}

static int remove_key(const Call *c, LoginKeys *ret_before, Error **reterr) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        const char *address = c->request.revoke_key.address;
        int r;

        r = login_file_open(LOGIN_ACCOUNT, /* create= */ false, &file, reterr);
        if (r < 0)
                return r;

        r = login_keys_parse(file.text, ret_before);
        if (r < 0)
                return fail_to_read(reterr, r, file.path, 0);

        r = login_file_replace(&file, address, NULL, reterr);
        if (r <= 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){ .job = c->job },
                  "The ssh key of %s was removed from %s", address, file.path);
        return 0;
}

int revoke_key_run(const Call *c, json_t **ret, Error **reterr) {
        const char *address = c->request.revoke_key.address;
        _cleanup_(login_keys_done) LoginKeys before = {};
        const LoginKey *removed;
        int r;

        if (!address || address_check(address) < 0)
                return fail(reterr, -EINVAL, "the host's address is invalid");

        r = remove_key(c, &before, reterr);
        if (r < 0)
                return r;

        removed = login_keys_find(&before, address);
        if (removed || path_exists(LOGIN_IDENTITY_FILE) != 0) {
                r = check_revoked(c, removed, reterr);
                if (r < 0)
                        return r;
        }

        *ret = changed_answer_write(&(ChangedAnswer){ .changed = removed });
        return 0;
}
