/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The settings, the recipients and the timers of this host. */

#include "action.h"
#include "basic/advice.h"
#include "basic/error.h"
#include "basic/event.h"
#include "deephaven/downgrade.h"
#include "deephaven/installer.h"
#include "disk/login-keys.h"
#include "disk/outbox.h"
#include "earlier-login.h"
#include "site-text.h"

#define INSTALLER_DROPIN "90-installer.conf"
#define INSTALLER_DROPIN_PATH CONFIG_DIR "/" CONFIG_DROPIN_DIR "/" INSTALLER_DROPIN
#define SCRIPTS_DROPIN "90-script-owner.conf"
#define SCRIPTS_DROPIN_PATH CONFIG_DIR "/" CONFIG_DROPIN_DIR "/" SCRIPTS_DROPIN

/* Returns 1 if the host is to log in with its new key from now on. */
static int uses_new_key(Action *a, const char *dropin, Error **reterr) {
        _cleanup_free_ char *login = format("\nUser=%s\nIdentityFile=" LOGIN_IDENTITY_FILE "\n", a->request.account);
        int r;

        if (strstr(dropin, login))
                return 1;

        r = earlier_login_is_needed(a, reterr);
        if (r < 0)
                return r;
        return r == 0;
}

static int store_settings(Action *a, Error **reterr) {
        _cleanup_free_ char *present = NULL, *text = NULL;
        bool login;
        int r;

        /* The account, the port or a host's name may be why the new login has failed. */
        if (a->request.keep_login)
                return 0;

        r = read_or_empty(DROPIN_PATH, &present, reterr);
        if (r < 0)
                return r;

        r = uses_new_key(a, present, reterr);
        if (r < 0)
                return r;

        login = r > 0;
        if (!login && strstr(present, LOGIN_IDENTITY_FILE)) /* that earlier login has another account */
                return 0;

        text = site_dropin(&a->request, a->own, login);
        if (streq(text, present))
                return 0;

        if (!action_change(a, SETUP_CHANGE_STORE, login ? "the login and " : ""))
                return 0;

        r = store_text(DROPIN_PATH, text, 0644, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){}, "dhetcd setup has written " DROPIN_PATH);
        return 0;
}

static void warn_of_installer_dir(Action *a, const char *dir) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (installer_dir_is_temporary(dir))
                action_note(a, "%s " INSTALLER_IS_TEMPORARY ". " INSTALLER_MOVE ", and run this command again", dir);

        r = downgrade_check_dir(dir, &why);
        if (r < 0)
                action_note(a, "dhetcd-add@ will be refused, because %s", error_text(why, r));
}

static int store_installer_dir(Action *a, Error **reterr) {
        const char *dir = a->request.installer_dir;
        _cleanup_(config_freep) Config *future = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        if (!dir)
                return 0;

        r = installer_check_dir(dir, &why);
        if (r == -EACCES) {
                action_note(a, "Root cannot enter %s, so only a rehearsal can check that directory", dir);
                r = 0;
        }
        if (r < 0)
                return fail(reterr, r, "the installer's directory cannot be used: %s", CAUSE(why, r));

        warn_of_installer_dir(a, dir);
        if (streq(a->own->install_directory, dir))
                return 0;

        text = format("# Written by \"dhetcd setup --installer-dir=\".\n[install]\nDirectory=%s\n", dir);

        r = config_load_with(NULL, INSTALLER_DROPIN, text, &future, reterr);
        if (r < 0)
                return r;
        if (!streq(future->install_directory, dir))
                return fail(reterr, -EINVAL, "Directory= in [install] would be '%s' in spite of " INSTALLER_DROPIN_PATH,
                            future->install_directory ?: "", advise("For details, run", "dhetcd config"));

        if (!action_change(a, "allow anyone who can start dhetcd-add@ to run the installer in %s", dir))
                return 0;

        r = store_text(INSTALLER_DROPIN_PATH, text, 0644, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){}, "dhetcd setup has written " INSTALLER_DROPIN_PATH);
        return 0;
}

static int store_script_trust(Action *a, Error **reterr) {
        static const char text[] = "# Written by \"dhetcd setup\", which was told to trust the owner of the Deephaven "
                                   "scripts.\n[scripts]\nWritableByOthers=yes\n";
        _cleanup_(config_freep) Config *future = NULL;
        int r;

        if (!a->request.trust_script_owner || a->future->scripts_writable_by_others)
                return 0;

        r = config_load_with(NULL, SCRIPTS_DROPIN, text, &future, reterr);
        if (r < 0)
                return r;
        if (!future->scripts_writable_by_others)
                return fail(reterr, -EINVAL, "a later drop-in would override WritableByOthers= in " SCRIPTS_DROPIN_PATH,
                            advise("To find that file, run", "dhetcd config"));

        if (!action_change(a, SETUP_CHANGE_TRUST))
                return 0;

        r = store_text(SCRIPTS_DROPIN_PATH, text, 0644, reterr);
        if (r < 0)
                return r;

        log_event(EVENT_HOST_CHANGED, LOG_NOTICE, &(EventContext){},
                  "dhetcd setup has set WritableByOthers=yes in " SCRIPTS_DROPIN_PATH);
        return 0;
}

static bool has_sendmail(void) {
        return access("/usr/sbin/sendmail", X_OK) >= 0 || access("/usr/bin/sendmail", X_OK) >= 0 ||
               access("/usr/local/sbin/sendmail", X_OK) >= 0 || access("/usr/local/bin/sendmail", X_OK) >= 0;
}

static int store_recipients(Action *a, Error **reterr) {
        _cleanup_free_ char *present = NULL, *text = NULL;
        const char *mail = a->request.mail, *base;
        int r;

        if (!mail && !a->request.notify)
                return 0;

        if (mail && !has_sendmail())
                action_note(a, "It has no sendmail, so its mail stays queued until a mail server is installed there");

        r = read_or_empty(NOTIFY_CONF, &present, reterr);
        if (r < 0)
                return r;

        base = *present || !a->request.notify ? present : a->request.notify;
        text = mail ? notify_with_mail(base, mail) : xstrdup(base);
        if (streq(text, present))
                return 0;

        if (mail)
                action_change(a, SETUP_CHANGE_MAIL, mail);
        else
                action_change(a, "copy the notification recipients to " NOTIFY_CONF);
        if (a->request.dry_run)
                return 0;

        return store_text(NOTIFY_CONF, text, 0600, reterr);
}

static int enable_timer(Action *a, const char *timer, Error **reterr) {
        if (unit_is("is-enabled", timer) && unit_is("is-active", timer))
                return 0;

        if (!action_change(a, SETUP_CHANGE_ENABLE, timer))
                return 0;

        return run_program((const char *const[]){ "systemctl", "enable", "--now", timer, NULL }, reterr);
}

int action_configure(Action *a, Error **reterr) {
        char *const *timers = a->request.nights ? setup_timers : a->request.timers;
        int r;

        r = store_settings(a, reterr);
        if (r < 0)
                return r;

        r = store_installer_dir(a, reterr);
        if (r < 0)
                return r;

        r = store_script_trust(a, reterr);
        if (r < 0)
                return r;

        r = store_recipients(a, reterr);
        if (r < 0)
                return r;

        STRV_FOREACH (timer, timers) {
                r = enable_timer(a, *timer, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}
