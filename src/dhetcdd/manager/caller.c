/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "caller.h"

#include <pwd.h>
#include <systemd/sd-journal.h>
#include <systemd/sd-messages.h>

#include "basic/string-util.h"
#include "systemd/polkit.h"

/* systemd does not record who starts a unit. The rule in 60-dhetcd.rules logs whom it allows to. */
#define RULE_IDENTIFIER "dhetcd-polkit"
#define RULE_MESSAGE "MESSAGE=The start of %s was requested by "
#define RULE_AGE_MAX_USEC (30 * USEC_PER_SEC)
#define UNIT_STARTING "MESSAGE_ID=" SD_MESSAGE_UNIT_STARTING_STR

/* Selects the rule's lines, which only polkit's account can write, and systemd's lines about the unit. */
static int match_starts(sd_journal *journal, const char *unit, uid_t polkit) {
        _cleanup_free_ char *of_polkit = format("_UID=%u", (unsigned) polkit), *of_unit = format("UNIT=%s", unit);
        int r;

        if (!of_polkit || !of_unit)
                return -ENOMEM;

        r = sd_journal_add_match(journal, of_polkit, 0);
        if (r < 0)
                return r;

        r = sd_journal_add_match(journal, "SYSLOG_IDENTIFIER=" RULE_IDENTIFIER, 0);
        if (r < 0)
                return r;

        r = sd_journal_add_disjunction(journal);
        if (r < 0)
                return r;

        r = sd_journal_add_match(journal, "_PID=1", 0);
        if (r < 0)
                return r;

        return sd_journal_add_match(journal, of_unit, 0);
}

/* Returns "FIELD=value" of the present entry, or NULL. The caller frees it. */
static char *entry_field(sd_journal *journal, const char *field) {
        const void *data;
        size_t size;

        if (sd_journal_get_data(journal, field, &data, &size) < 0)
                return NULL;
        return strndup(data, size);
}

/* Returns the first user whom polkit has allowed to start the unit since its last run, or NULL. */
static const char *find_starter(Pool **pool, const char *unit) {
        _cleanup_(sd_journal_closep) sd_journal *journal = NULL;
        _cleanup_free_ char *prefix = format(RULE_MESSAGE, unit);
        const struct passwd *polkit = getpwnam("polkitd");
        const char *user = NULL;

        if (!prefix || !polkit || sd_journal_open(&journal, SD_JOURNAL_LOCAL_ONLY | SD_JOURNAL_SYSTEM) < 0 ||
            match_starts(journal, unit, polkit->pw_uid) < 0 || sd_journal_seek_tail(journal) < 0)
                return NULL;

        while (sd_journal_previous(journal) > 0) {
                _cleanup_free_ char *message = entry_field(journal, "MESSAGE"),
                                    *id = entry_field(journal, "MESSAGE_ID");
                uint64_t usec;

                if (sd_journal_get_realtime_usec(journal, &usec) < 0 || now_real() - usec > RULE_AGE_MAX_USEC)
                        break;
                if (id && !streq(id, UNIT_STARTING))
                        break;
                if (message && strncmp(message, prefix, strlen(prefix)) == 0)
                        user = pool_text(pool, message + strlen(prefix));
        }
        return user;
}

static const char *service_of(sd_bus_creds *creds) {
        const char *unit;

        if (sd_bus_creds_get_unit(creds, &unit) < 0 || !streq(strrchr(unit, '.'), ".service"))
                return NULL;
        return unit;
}

int caller_identify(sd_bus_message *message, Caller *ret) {
        _cleanup_(sd_bus_creds_unrefp) sd_bus_creds *creds = NULL;
        _cleanup_free_ char *name = NULL;
        const char *service = NULL;
        uid_t person, owner;
        int r;

        *ret = (Caller){};
        r = polkit_caller_uid(message, &ret->uid);
        if (r < 0)
                return r;

        /* After sudo, the login session still belongs to the person. */
        person = ret->uid;
        (void) sd_bus_query_sender_creds(
                message, SD_BUS_CREDS_PID | SD_BUS_CREDS_AUGMENT | SD_BUS_CREDS_UNIT | SD_BUS_CREDS_OWNER_UID, &creds);
        if (creds && sd_bus_creds_get_owner_uid(creds, &owner) < 0)
                service = service_of(creds);
        else if (creds && person == 0)
                person = owner;

        ret->requester.unit = pool_strdup(&ret->pool, service);
        if (service && !ret->requester.unit)
                return -ENOMEM;
        if (service && person == 0) {
                ret->requester.user = find_starter(&ret->pool, service);
                return 0;
        }

        name = user_name(person);
        ret->requester.user = pool_strdup(&ret->pool, name);
        return ret->requester.user ? 0 : -ENOMEM;
}

void caller_done(Caller *caller) {
        pool_free(caller->pool);
        *caller = (Caller){};
}
