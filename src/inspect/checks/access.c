/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Finds hosts that are not members but can log in to the members. Such a login equals root. */

#include "basic/advice.h"
#include "disk/login-keys.h"
#include "subjects.h"

static const LoginFacts *find_login(const ViewHost *h, const char *address, bool waits) {
        FOREACH_ITEM (login, &h->facts, logins)
                if (streq(login->address, address) && !login->comment && login->waits == waits)
                        return login;
        return NULL;
}

static const ViewHost *first_to_accept(const View *v, const char *address, bool waits) {
        FOREACH_VIEW_HOST (h, v)
                if (view_member_at(v, h->address) && find_login(h, address, waits))
                        return h;
        return NULL;
}

static char *list_accepting(const View *v, const char *address) {
        _cleanup_strv_ char **hosts = NULL;

        FOREACH_VIEW_HOST (h, v)
                if (find_login(h, address, false) || find_login(h, address, true))
                        strv_append(&hosts, h->address);
        return strv_join(hosts, ", ");
}

/* Only a quorum knows who is a member. */
static bool is_outsider(const View *v, const LoginFacts *login) {
        return v->cluster.source == LIST_OF_QUORUM && address_check(login->address) >= 0 &&
               !view_member_at(v, login->address);
}

static void report_key_of_setup(Examiner *e, const LoginFacts *login) {
        _cleanup_free_ char *hosts = list_accepting(e->view, login->address);
        Finding *f;

        f = finding_add(e, NULL, login->address, "%s %s, and its ssh key gives it the rights of root on %s",
                        login->address, login->waits ? "is set up but not added yet" : "is no longer a member", hosts);
        finding_command(f, NULL, "dhetcd setup --remove %s", login->address,
                        login->waits ? advise_text("if it will not be added") : NULL);
}

static void report_key_by_hand(Examiner *e, const ViewHost *h, const LoginFacts *login) {
        const char *comment = shell_word(login->comment, "COMMENT");
        Finding *f;

        f = finding_add(e, h->address, login->address,
                        "%s is no longer a member, but the key %s, which is named after it, has the rights of root",
                        login->address, comment);
        finding_command(f, h->address, "grep -nF %s " LOGIN_KEYS_FILE, comment, advise_text("delete that line"));
}

void check_keys_of_former_members(Examiner *e, const ViewHost *h) {
        if (!view_member_at(e->view, h->address))
                return;

        FOREACH_ITEM (login, &h->facts, logins) {
                if (!is_outsider(e->view, login) || login->waits)
                        continue;
                if (login->comment)
                        report_key_by_hand(e, h, login);
                else if (first_to_accept(e->view, login->address, false) == h)
                        report_key_of_setup(e, login);
        }
}

void check_keys_of_new_nodes(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (login, &h->facts, logins)
                if (is_outsider(e->view, login) && login->waits &&
                    first_to_accept(e->view, login->address, true) == h &&
                    !first_to_accept(e->view, login->address, false))
                        report_key_of_setup(e, login);
}
