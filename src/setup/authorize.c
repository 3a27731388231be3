/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Whom this host lets in, and by which host keys it knows the others. */

#include <grp.h>
#include <pwd.h>

#include "action.h"
#include "basic/error.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "disk/login-keys.h"
#include "site-text.h"

#define PKLA_DIR "/etc/polkit-1/localauthority/50-local.d"
#define PKLA_NAME "60-dhetcd.pkla"
#define GROUPS_MAX 1024

/* ---- the account ---- */

static bool is_in_login_group(const struct passwd *user) {
        const struct group *group = getgrnam(LOGIN_ACCOUNT);
        gid_t groups[GROUPS_MAX], wanted;
        int n = GROUPS_MAX;

        if (!group)
                return false;

        wanted = group->gr_gid;
        (void) getgrouplist(user->pw_name, user->pw_gid, groups, &n);
        for (int i = 0; i < n && i < GROUPS_MAX; i++)
                if (groups[i] == wanted)
                        return true;
        return false;
}

/* The bus reads the groups of an account when it loads its configuration. */
static int join_group(Action *a, Error **reterr) {
        const char *account = a->request.account;
        const struct passwd *user = getpwnam(account);
        int r;

        if (!user)
                return fail(reterr, -ESRCH, "the user %s, which dhetcd uses for ssh, does not exist", account);

        if (!is_in_login_group(user)) {
                if (!action_change(a, "add %s to the group " LOGIN_ACCOUNT, account))
                        return 0;

                r = run_program((const char *const[]){ "gpasswd", "-a", account, LOGIN_ACCOUNT, NULL }, reterr);
                if (r < 0)
                        return r;
        } else if (a->request.dry_run || streq(account, LOGIN_ACCOUNT))
                return 0;

        /* An earlier setup may have been interrupted before this reload. */
        return run_program((const char *const[]){ "systemctl", "reload", "dbus", NULL }, reterr);
}

/* polkit 0.105 reads no rules in JavaScript. */
static int adapt_old_polkit(Action *a, Error **reterr) {
        _cleanup_free_ char *version = NULL, *text = NULL;
        int r;

        if (path_exists(PKLA_DIR) <= 0 || path_exists(PKLA_DIR "/" PKLA_NAME) != 0)
                return 0;
        if (program_read((const char *const[]){ "pkaction", "--version", NULL }, PROGRAM_SECONDS, &version) != 0 ||
            !strstr(version, " 0.105"))
                return 0;

        if (!action_change(a, "copy dhetcd's rules for polkit 0.105 to " PKLA_DIR))
                return 0;

        r = read_or_empty(DHETCD_DATA_DIR "/" PKLA_NAME, &text, reterr);
        if (r < 0)
                return r;

        return store_text(PKLA_DIR "/" PKLA_NAME, text, 0644, reterr);
}

/* ---- the keys ---- */

/* The mark of a new node stays when the node becomes a member, so that a later setup has nothing to change. */
static bool is_authorized(const LoginKey *present, const SetupPeer *peer, const History *history) {
        if (!present || !streq(present->key, peer->key) || !streq(present->from, peer->from))
                return false;
        return peer->new_after < 0 || login_key_waits(present, history);
}

static int authorize_peer(LoginFile *file, const SetupPeer *peer, Error **reterr) {
        const LoginKey key = { peer->address, peer->key, peer->from, peer->new_after };
        int r;

        r = login_file_replace(file, peer->address, &key, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){},
                  "The ssh key of %s was added to %s, for logins from %s", peer->address, file->path, peer->from);
        return 0;
}

static bool are_all_peers(const Action *a, char *const *addresses) {
        FOREACH_ITEM (peer, &a->request, peers)
                if (!peer->absent && !strv_contains(addresses, peer->address))
                        return false;
        return true;
}

static void note_accepted(Action *a, char *const *addresses) {
        _cleanup_free_ char *words = strv_join(addresses, ", ");

        if (are_all_peers(a, addresses))
                action_change(a, SETUP_CHANGE_ACCEPT, a->request.account);
        else
                action_change(a, "authorize the key of %s for the user %s", words, a->request.account);
}

static int authorize_peers(Action *a, Error **reterr) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys present = {};
        _cleanup_(history_done) History history = {};
        _cleanup_strv_ char **due = NULL;
        int r;

        r = login_file_open(a->request.account, !a->request.dry_run, &file, reterr);
        if (r < 0)
                return r;

        r = login_keys_parse(file.text, &present);
        if (r < 0)
                return fail_to_read(reterr, r, file.path, 0);

        (void) (history_load(HISTORY_PATH, &history, NULL) < 0); /* the doctor reports a damage */
        FOREACH_ITEM (peer, &a->request, peers) {
                if (peer->absent || is_authorized(login_keys_find(&present, peer->address), peer, &history))
                        continue;
                strv_append(&due, peer->address);

                r = a->request.dry_run ? 0 : authorize_peer(&file, peer, reterr);
                if (r < 0)
                        return r;
        }
        if (due)
                note_accepted(a, due);
        return 0;
}

/* Adds the peer to *first_pins if it has no pin yet. A pin that is replaced is a change of its own. */
static int pin_peer(Action *a, const SetupPeer *peer, char ***first_pins, Error **reterr) {
        const Config *config = a->future;
        _cleanup_free_ char *name = NULL, *text = NULL, *edited = NULL;
        bool replaced;
        int r;

        if (strv_length(peer->host_keys) == 0) {
                if (a->request.dry_run)
                        strv_append(first_pins, peer->address);
                return 0;
        }

        name = pinned_name(config, peer->address);

        r = read_or_empty(config->ssh_known_hosts_file, &text, reterr);
        if (r < 0)
                return r;

        r = ssh_file_check_lines(config->ssh_known_hosts_file, text, reterr);
        if (r < 0)
                return r;

        r = known_hosts_with(text, name, peer->host_keys, &edited, &replaced);
        if (r < 0)
                return fail(reterr, r, "the host keys of %s cannot be pinned: %s", peer->address, strerror(-r));
        if (streq(edited, text))
                return 0;

        if (replaced)
                action_change(a, "REPLACE the pinned host key of %s", peer->address);
        else
                strv_append(first_pins, peer->address);
        if (a->request.dry_run)
                return 0;

        r = store_text(config->ssh_known_hosts_file, edited, 0644, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_TRUSTED, LOG_NOTICE, &(EventContext){ .host = peer->address },
                  "The ssh host key of %s is now trusted%s", peer->address, replaced ? ", in place of another" : "");
        return 0;
}

static int pin_peers(Action *a, Error **reterr) {
        _cleanup_strv_ char **first_pins = NULL;
        _cleanup_free_ char *words = NULL;

        FOREACH_ITEM (peer, &a->request, peers) {
                int r = peer->absent ? 0 : pin_peer(a, peer, &first_pins, reterr);
                if (r < 0)
                        return r;
        }
        if (!first_pins)
                return 0;
        words = strv_join(first_pins, ", ");
        if (are_all_peers(a, first_pins))
                action_change(a, SETUP_CHANGE_PIN);
        else
                action_change(a, "pin the host key of %s", words);
        return 0;
}

int action_authorize(Action *a, Error **reterr) {
        int r;

        r = join_group(a, reterr);
        if (r < 0)
                return r;

        r = adapt_old_polkit(a, reterr);
        if (r < 0)
                return r;

        r = authorize_peers(a, reterr);
        if (r < 0)
                return r;

        return pin_peers(a, reterr);
}
