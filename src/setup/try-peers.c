/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Logs in to the other hosts as a job would after the setup, and finds out why a login to this host was refused. */

#include "try-peers.h"

#include "basic/error.h"
#include "basic/process.h"
#include "basic/threads.h"
#include "protocol/deadlines.h"

void login_trials_done(LoginTrials *trials) {
        FOREACH_ITEM (trial, trials, items) {
                free(trial->why);
                host_facts_done(&trial->facts);
        }
        free(trials->items);
        *trials = (LoginTrials){};
}

SshOptions login_options(const Config *c) {
        return (SshOptions){
                .user = c->ssh_user,
                .identity_file = c->ssh_identity_file,
                .known_hosts = c->ssh_known_hosts_file,
                .port = c->ssh_port,
                .connect_timeout = c->ssh_connect_timeout_sec,
                .host_names = c->ssh_host_names,
                .host_ports = c->ssh_host_ports,
                .without_hints = true,
        };
}

static void try_login(void *item) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        LoginTrial *t = item;

        client = host_client_new(t->address, /* local= */ false, t->ssh, /* cancel_fd= */ -1);
        t->error = host_describe(client, CALL_TIMEOUT, &t->facts, &t->why);
        t->connect_failed = host_client_connect_failed(client);
}

void logins_try(const SshOptions *ssh, char *const *addresses, LoginTrials *ret) {
        *ret = (LoginTrials){ .items = xcalloc(strv_length(addresses) + 1, sizeof(LoginTrial)) };

        STRV_FOREACH (address, addresses)
                ret->items[ret->n_items++] = (LoginTrial){ ssh, *address };
        run_in_parallel(try_login, ret->items, ret->n_items, sizeof(LoginTrial));
}

void logins_try_peers(const SshOptions *ssh, const SetupRequest *request, LoginTrials *ret) {
        _cleanup_free_ char **addresses = xcalloc(request->n_peers + 1, sizeof(char *));
        size_t n = 0;

        FOREACH_ITEM (peer, request, peers)
                if (!peer->absent)
                        addresses[n++] = (char *) peer->address;
        logins_try(ssh, addresses, ret);
}

int action_try(Action *a, Error **reterr) {
        _cleanup_(login_trials_done) LoginTrials trials = {};
        const SshOptions ssh = login_options(a->future);
        SetupAnswer *answer = &a->answer;

        answer->refusals = pool_calloc(&answer->pool, a->request.n_peers, sizeof(SetupRefusal));

        logins_try_peers(&ssh, &a->request, &trials);

        FOREACH_ITEM (t, &trials, items)
                if (t->error < 0)
                        answer->refusals[answer->n_refusals++] =
                                (SetupRefusal){ t->address, pool_text(&answer->pool, error_text(t->why, t->error)),
                                                t->connect_failed };
        return 0;
}

static bool is_denial(const char *line, const char *account) {
        static const char *const signs[] = { "not allowed", "not from a permitted host", "refused", "denied",
                                             "expired" };

        for (size_t i = 0; i < ELEMENTSOF(signs); i++)
                if (strstr(line, account) && strcasestr(line, signs[i]))
                        return true;
        return false;
}

/* sshd tells a client only that it is denied. Its own log has the reason, such as AllowGroups or another address. If
 * PAM denies the login, the module that has decided logs a line of its own before sshd does. */
int action_explain(Action *a, Error **reterr) {
        static const char *const argv[] = { "journalctl", "--quiet", "--output=cat", "--since=-2min", "--lines=300",
                                            "-t",         "sshd",    "-t",           "sshd-session",  NULL };
        _cleanup_free_ char *log = NULL;
        const char *last = NULL, *previous = NULL;

        if (program_read(argv, PROGRAM_SECONDS, &log) != 0)
                return 0;

        for (char *rest = log; rest;) {
                const char *line = strsep(&rest, "\n");

                if (!is_denial(line, a->request.account))
                        continue;

                previous = last;
                last = line;
        }
        if (!last)
                return 0;

        if (previous && strncmp(previous, "pam_", strlen("pam_")) == 0 && strstr(last, "by PAM"))
                last = previous;
        action_note(a, "%s", last);
        return 0;
}
