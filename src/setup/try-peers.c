/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Logs in to the other hosts as a job would after the setup, and finds out why a login to this host was refused. */

#include "action.h"
#include "basic/error.h"
#include "basic/process.h"
#include "basic/threads.h"
#include "protocol/deadlines.h"
#include "remote/host-client.h"

typedef struct Trial {
        const SshOptions *ssh;
        const char *address;
        int error;
        bool connect_failed;
        Error *why;
} Trial;

static void try_peer(void *item) {
        _cleanup_(host_client_freep) HostClient *client = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        Trial *t = item;

        t->error = host_client_new(t->address, /* local= */ false, t->ssh, /* cancel_fd= */ -1, &client);
        if (t->error < 0)
                return;

        t->error = host_describe(client, CALL_TIMEOUT, &facts, &t->why);
        t->connect_failed = host_client_connect_failed(client);
}

int action_try(Action *a, Error **reterr) {
        const Config *c = a->future;
        const SshOptions ssh = {
                .user = c->ssh_user,
                .identity_file = c->ssh_identity_file,
                .known_hosts = c->ssh_known_hosts_file,
                .port = c->ssh_port,
                .connect_timeout = c->ssh_connect_timeout_sec,
                .host_names = c->ssh_host_names,
                .host_ports = c->ssh_host_ports,
                .without_hints = true,
        };
        Trial *trials = pool_calloc(&a->answer.pool, a->request.n_peers, sizeof(Trial));
        SetupAnswer *answer = &a->answer;
        size_t n = 0;

        answer->refusals = pool_calloc(&answer->pool, a->request.n_peers, sizeof(SetupRefusal));
        if (!trials || !answer->refusals)
                return -ENOMEM;

        FOREACH_ITEM (peer, &a->request, peers)
                if (!peer->absent)
                        trials[n++] = (Trial){ &ssh, peer->address };
        run_in_parallel(try_peer, trials, n, sizeof(Trial));

        for (Trial *t = trials; t < trials + n; t++) {
                if (t->error < 0)
                        answer->refusals[answer->n_refusals++] =
                                (SetupRefusal){ t->address, pool_text(&answer->pool, error_text(t->why, t->error)),
                                                t->connect_failed };
                free(t->why);
        }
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
        return action_note(a, "%s", last);
}
