/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "caller.h"

#include <pwd.h>
#include <systemd/sd-journal.h>
#include <systemd/sd-messages.h>

#include "basic/string-util.h"
#include "systemd/polkit.h"

/* systemd does not record who starts a unit, so the rule in 60-dhetcd.rules logs each user whom it allows to start
 * one. */
#define RULE_IDENTIFIER "dhetcd-polkit"
#define RULE_MESSAGE "MESSAGE=The start of %s was requested by "
#define RULE_AGE_MAX_USEC (30 * USEC_PER_SEC)
#define UNIT_STARTING "MESSAGE_ID=" SD_MESSAGE_UNIT_STARTING_STR

/* Selects the rule's lines, which only polkit's account can write, and systemd's lines about the unit. */
static int match_starts(sd_journal *journal, const char *unit, uid_t polkit) {
        _cleanup_free_ char *of_polkit = format("_UID=%u", (unsigned) polkit), *of_unit = format("UNIT=%s", unit);
        int r;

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
        return xstrndup(data, size);
}

/* Returns the first user whom polkit has allowed to start the unit since its last run, or NULL. */
static const char *find_starter(Pool **pool, const char *unit) {
        _cleanup_(sd_journal_closep) sd_journal *journal = NULL;
        _cleanup_free_ char *prefix = format(RULE_MESSAGE, unit);
        const struct passwd *polkit = getpwnam("polkitd");
        const char *user = NULL;

        if (!polkit || sd_journal_open(&journal, SD_JOURNAL_LOCAL_ONLY | SD_JOURNAL_SYSTEM) < 0 ||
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

/* ---- the login behind a process ---- */

#define NO_LOGIN ((uid_t) -1)
#define LOGIN_CREDS                                                                                                    \
        (SD_BUS_CREDS_UID | SD_BUS_CREDS_EUID | SD_BUS_CREDS_GID | SD_BUS_CREDS_EGID | SD_BUS_CREDS_UNIT |             \
         SD_BUS_CREDS_OWNER_UID | SD_BUS_CREDS_PID)

static uid_t read_login_id(pid_t pid) {
        _cleanup_free_ char *path = format("/proc/%d/loginuid", (int) pid);
        _cleanup_(fclosep) FILE *file = fopen(path, "re");
        unsigned uid;

        return file && fscanf(file, "%u", &uid) == 1 ? (uid_t) uid : NO_LOGIN;
}

/* In a container every process may inherit the login ID of whoever started the container. */
static uid_t audit_login_of(sd_bus_creds *creds) {
        uid_t login;
        pid_t pid;

        if (sd_bus_creds_get_pid(creds, &pid) < 0)
                return NO_LOGIN;

        login = read_login_id(pid);
        return login == read_login_id(1) ? NO_LOGIN : login;
}

/* After sudo and su, the login session and the audit login ID still belong to the person. A process that has no login
 * ID may give itself any, so that ID counts only for root's processes, and only outside a person's session. */
static uid_t login_of(sd_bus_creds *creds, uid_t uid) {
        uid_t owner = NO_LOGIN, login;

        (void) sd_bus_creds_get_owner_uid(creds, &owner);
        if (uid != 0 || (owner != 0 && owner != NO_LOGIN))
                return owner;

        login = audit_login_of(creds);
        return login != NO_LOGIN ? login : owner;
}

/* ---- root's systemctl ---- */

/* Returns whether the arguments start the unit, which they may name without ".service". */
static bool starts_unit(char *const *argv, const char *unit) {
        size_t stem = strlen(unit) - strlen(".service");

        if (!strv_contains(argv, "start") && !strv_contains(argv, "restart"))
                return false;
        STRV_FOREACH (word, argv)
                if (streq(*word, unit) || (strlen(*word) == stem && strncmp(*word, unit, stem) == 0))
                        return true;
        return false;
}

/* A setuid program that somebody has called under the name systemctl keeps one of that person's IDs. */
static bool is_wholly_root(sd_bus_creds *creds) {
        uid_t uid, euid;
        gid_t gid, egid;

        return sd_bus_creds_get_uid(creds, &uid) >= 0 && sd_bus_creds_get_euid(creds, &euid) >= 0 &&
               sd_bus_creds_get_gid(creds, &gid) >= 0 && sd_bus_creds_get_egid(creds, &egid) >= 0 &&
               (uid | euid | gid | egid) == 0;
}

/* Returns whether the process is a systemctl of root's that starts the unit, and sets *ret to its login. */
static bool is_starter(pid_t pid, const char *unit, uid_t *ret) {
        _cleanup_(sd_bus_creds_unrefp) sd_bus_creds *name = NULL, *creds = NULL;
        const char *comm;
        char **argv;

        if (sd_bus_creds_new_from_pid(&name, pid, SD_BUS_CREDS_COMM) < 0 || sd_bus_creds_get_comm(name, &comm) < 0 ||
            !streq(comm, "systemctl"))
                return false;
        if (sd_bus_creds_new_from_pid(&creds, pid, LOGIN_CREDS | SD_BUS_CREDS_CMDLINE) < 0 || !is_wholly_root(creds))
                return false;
        if (sd_bus_creds_get_cmdline(creds, &argv) < 0 || !starts_unit(argv, unit))
                return false;

        *ret = login_of(creds, 0);
        return true;
}

/* polkit is not asked about root, but systemctl waits for the unit. Returns NO_LOGIN unless all such processes belong
 * to one login. */
static uid_t find_waiting_starter(const char *unit) {
        _cleanup_(closedirp) DIR *proc = opendir("/proc");
        uid_t found = NO_LOGIN;
        struct dirent *e;

        while (proc && (e = readdir(proc))) {
                pid_t pid = (pid_t) strtol(e->d_name, NULL, 10);
                uid_t login;

                if (pid <= 0 || !is_starter(pid, unit, &login))
                        continue;
                if (login == NO_LOGIN || (found != NO_LOGIN && found != login))
                        return NO_LOGIN;
                found = login;
        }
        return found;
}

/* ---- the caller ---- */

/* Returns NULL if the sender has exited: its process ID may belong to another account by now. */
static sd_bus_creds *read_sender(sd_bus_message *message, uid_t uid) {
        _cleanup_(sd_bus_creds_unrefp) sd_bus_creds *sender = NULL, *creds = NULL;
        uid_t euid;
        pid_t pid;

        if (sd_bus_query_sender_creds(message, SD_BUS_CREDS_PID, &sender) < 0 || sd_bus_creds_get_pid(sender, &pid) < 0)
                return NULL;
        if (sd_bus_creds_new_from_pid(&creds, pid, LOGIN_CREDS) < 0 || sd_bus_creds_get_euid(creds, &euid) < 0 ||
            euid != uid)
                return NULL;
        return TAKE_PTR(creds);
}

static void set_person(Caller *caller, uid_t uid) {
        caller->requester.user = pool_take(&caller->pool, user_name(uid));
}

int caller_identify(sd_bus_message *message, Caller *ret) {
        _cleanup_(sd_bus_creds_unrefp) sd_bus_creds *creds = NULL;
        const char *service = NULL;
        uid_t login, owner;
        int r;

        *ret = (Caller){};
        r = polkit_caller_uid(message, &ret->uid);
        if (r < 0)
                return r;

        creds = read_sender(message, ret->uid);
        if (!creds) {
                set_person(ret, ret->uid);
                return 0;
        }

        if (sd_bus_creds_get_owner_uid(creds, &owner) < 0)
                service = service_of(creds);
        ret->requester.unit = pool_strdup(&ret->pool, service);

        login = login_of(creds, ret->uid);
        if (login != NO_LOGIN && login != 0) {
                set_person(ret, login);
                return 0;
        }
        if (!service || ret->uid != 0) {
                set_person(ret, ret->uid);
                return 0;
        }

        ret->requester.user = find_starter(&ret->pool, service);
        if (ret->requester.user)
                return 0;

        login = find_waiting_starter(service);
        if (login != NO_LOGIN)
                set_person(ret, login);
        return 0;
}

void caller_done(Caller *caller) {
        pool_free(caller->pool);
        *caller = (Caller){};
}
