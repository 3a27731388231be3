/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "login.h"

#include "deephaven/monit-output.h"
#include "site/installer-ssh.h"
#include "systemd/scheduled-shutdown.h"

#define VERSION_MARK "\nlatest="
#define PID_MARK "\n/proc/"
#define HAS_NO_DEEPHAVEN 3 /* the exit statuses of BEGIN_AS_ADMIN */
#define HAS_NO_ADMIN 4

#define PRINT_SHUTDOWN "echo; grep -s ^USEC= " SCHEDULED_SHUTDOWN_FILE "; "

/* The name comes from another host, and might be root's on this one. */
#define BEGIN_AS_ADMIN                                                                                                 \
        "cd /; test -e /usr/illumon || exit 3; test \"$(id -u %s)\" -gt 0 || exit 4; "                                 \
        "m() { sudo -n -u %s " DH_MONIT " \"$@\"; }; "

/* The IDs of all processes come last, so every ID that monit has named is among them unless its process has ended. */
#define ASK "echo; echo \"latest=$(readlink -e " DH_LATEST ")\"; m status || m summary; printf '%s\\n' /proc/[0-9]*"

int login_read_answer(const char *output, DeephavenFacts *facts) {
        const char *begin = strstr(output, VERSION_MARK), *pids = begin ? strstr(begin, PID_MARK) : NULL;
        _cleanup_free_ char *text = pids ? xstrndup(begin + 1, (size_t) (pids - begin) - 1) : NULL;
        char *of_monit = text, *version = strsep(&of_monit, "\n");
        int r;

        if (!text)
                return -EBADMSG;

        version = strchr(version, '/');
        facts->version = version ? pool_text(&facts->pool, SHORT(version)) : NULL;
        r = monit_output_parse(of_monit ?: "", facts);
        if (r < 0)
                return r;

        /* A /proc that hides other accounts' processes also hides the first one. */
        FOREACH_ITEM (process, facts, processes) {
                char line[32];

                (void) snprintf(line, sizeof(line), PID_MARK "%u\n", process->pid);
                if (process->pid > 0 && strstr(pids, PID_MARK "1\n") && !strstr(pids, line))
                        process_set_ended(process, "Does not exist");
        }
        return 0;
}

/* Returns the exit status, unless the node lacks the account. */
static int run_as_admin(Work *w, const char *node, const char *admin, const char *commands, char **ret_output,
                        Error **reterr) {
        const char *user = SHELL_USER(admin, NULL);
        _cleanup_free_ char *script = NULL;
        int r;

        if (!user)
                return fail(reterr, -ENODATA, "the account for dh_monit could not be checked on the job's host");

        script = format(PRINT_SHUTDOWN BEGIN_AS_ADMIN "%s", user, user, commands);

        r = login_run(w, node, script, ret_output, reterr);
        if (r == HAS_NO_ADMIN)
                return fail(reterr, -ESRCH, "the account %s does not exist there, or is root", admin);
        return r;
}

int login_ask(Work *w, const char *node, const char *admin, DeephavenFacts *facts, Error **reterr) {
        _cleanup_free_ char *output = NULL;
        int r;

        deephaven_facts_done(facts);
        *facts = (DeephavenFacts){ .host = node, .admin = admin, .by_login = true };
        r = run_as_admin(w, node, admin, ASK, &output, reterr);
        facts->shutdown_usec = scheduled_shutdown_parse(output ?: "");
        if (r < 0 || r == HAS_NO_DEEPHAVEN)
                return r;

        return login_read_answer(output, facts);
}

static void append_calls(char ***calls, const char *verb, char *const *names) {
        STRV_FOREACH (name, names) {
                _cleanup_free_ char *call = monit_call("m", verb, *name);

                strv_append(calls, call);
        }
}

/* The next answer of monit tells whether a call has worked. */
int login_start(Work *w, const char *node, const char *admin, const StartProcessesRequest *request, Error **reterr) {
        _cleanup_free_ char *commands = NULL, *output = NULL;
        _cleanup_strv_ char **calls = NULL;

        append_calls(&calls, "start", request->names);
        append_calls(&calls, "monitor", request->monitored);

        commands = strv_join(calls, "; ");
        return run_as_admin(w, node, admin, commands, &output, reterr);
}
