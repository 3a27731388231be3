/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd-setup: reads a request of "dhetcd setup" from standard input, and prints the answer. It runs as root in the
 * operator's login, and so no key that it has authorized can reach it. */

#include <fcntl.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "action.h"
#include "basic/advice.h"
#include "basic/error.h"
#include "disk/login-keys.h"
#include "removal.h"
#include "site-text.h"

static const struct {
        const char *name;
        int (*run)(Action *a, Error **reterr);
} actions[] = {
        { SETUP_IDENTIFY, action_identify },     { SETUP_AUTHORIZE, action_authorize }, { SETUP_TRY, action_try },
        { SETUP_EXPLAIN, action_explain },       { SETUP_CONFIGURE, action_configure }, { SETUP_REVOKE, action_revoke },
        { SETUP_REVOKE_ALL, action_revoke_all },
};

static int read_request(SetupRequest *ret, Error **reterr) {
        _cleanup_json_ json_t *json = json_loadf(stdin, JSON_REJECT_DUPLICATES, NULL);
        int r;

        if (!json)
                return fail(reterr, -EBADMSG, "the request is incomplete, or not JSON");

        r = setup_request_read(json, ret, reterr);
        if (r < 0)
                return r;

        FOREACH_ITEM (peer, ret, peers)
                if (address_check(peer->address) < 0)
                        return fail(reterr, -EINVAL, "'%s' is not a valid host address", SHORT(peer->address));
        if (!streq(ret->action, SETUP_SURVEY) && address_is_local(ret->address) <= 0)
                return fail(reterr, -EADDRNOTAVAIL, "the login leads to a host that does not have this address",
                            advise_text("Check ~/.ssh/config"));
        return 0;
}

static int find_override(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        if (!streq(name, "User") && !streq(name, "IdentityFile"))
                return 0;
        if (source && strstr(source, "/" SETUP_DROPIN ":"))
                return 0;
        return fail(userdata, -EEXIST, "%s overrides %s=, which setup needs to set", source ?: "a drop-in", name,
                    advise_text("Remove that line, or rename the file so that it sorts before " SETUP_DROPIN));
}

static int load_settings(Action *a, Error **reterr) {
        _cleanup_free_ char *dropin = NULL;
        int r;

        r = config_load_with(NULL, SETUP_DROPIN, "\n", &a->own, reterr);
        if (r < 0)
                return r;

        dropin = site_dropin(&a->request, a->own, /* login= */ true);

        r = config_load_with(NULL, SETUP_DROPIN, dropin, &a->future, reterr);
        if (r < 0)
                return r;

        if (streq(a->future->ssh_user, a->request.account) && streq(a->future->ssh_identity_file, LOGIN_IDENTITY_FILE))
                return 0;
        return config_each(a->future, find_override, reterr);
}

/* The lock is that of "dhetcd trust", which edits known_hosts too. */
static int run_action(Action *a, Error **reterr) {
        _cleanup_close_ int lock = -EBADF;
        int r;

        r = read_request(&a->request, reterr);
        if (r < 0)
                return r;
        if (streq(a->request.action, SETUP_SURVEY))
                return action_survey(a, reterr);

        lock = open(CONFIG_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        r = lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0 ? -errno : 0;
        if (r == -ENOENT)
                return fail(reterr, r, CONFIG_DIR " does not exist", advise_text("Reinstall dhetcd there"));
        if (r == -EWOULDBLOCK)
                return fail(reterr, -EBUSY, "another \"dhetcd setup\" or \"dhetcd trust\" is running",
                            advise_text("Try again"));
        if (r < 0)
                return fail(reterr, r, CONFIG_DIR " cannot be locked: %s", strerror(-r));

        /* No setting may stand in the way of a revocation. */
        if (!streq(a->request.action, SETUP_REVOKE) && !streq(a->request.action, SETUP_REVOKE_ALL)) {
                r = load_settings(a, reterr);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; i < ELEMENTSOF(actions); i++)
                if (streq(actions[i].name, a->request.action))
                        return actions[i].run(a, reterr);
        return fail(reterr, -EOPNOTSUPP, "this version of dhetcd does not know the action '%s'",
                    SHORT(a->request.action));
}

static int answer_request(void) {
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(action_done) Action a = {};
        _cleanup_json_ json_t *json = NULL;
        int r;

        r = run_action(&a, &why);
        if (r < 0)
                a.answer.error = pool_text(&a.answer.pool, error_text(why, r));
        a.answer.changes = pool_texts(&a.answer.pool, a.changes);
        a.answer.notes = pool_texts(&a.answer.pool, a.notes);

        json = setup_answer_write(&a.answer);
        text = json_dumps(json, JSON_COMPACT);
        if (!text)
                return EXIT_FAILURE;

        printf("\n" SETUP_ANSWER_MARK "%s\n", text);
        return EXIT_SUCCESS;
}

int main(int argc, char **argv) {
        (void) umask(022);
        (void) signal(SIGPIPE, SIG_IGN);

        if (argc == 2 && streq(argv[1], "request"))
                return answer_request();
        if (argc == 2 && streq(argv[1], "awaited"))
                return removal_list_awaited();
        if (argc == 2 && streq(argv[1], "copies"))
                return removal_list_copies();

        fputs("Usage: dhetcd-setup request|awaited|copies\n"
              "Started by \"dhetcd setup\" and by the packages' scripts; see dhetcd-setup(1).\n",
              stderr);
        return 2;
}
