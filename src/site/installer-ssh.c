/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-ssh.h"

#include <pthread.h>

#include "basic/advice.h"
#include "basic/threads.h"
#include "engine/retry.h"
#include "folder.h"
#include "inspect/checks/check.h"
#include "old-node.h"
#include "remote/ssh-failure.h"
#include "state.h"
#include "systemd/host-state.h"

#define LOGIN_TIMEOUT (60 * USEC_PER_SEC) /* with the owner's login shell */
#define REJECTED_BY_SSH "'`\";&<>|(){}"   /* in a user name on its command line */
#define FAILURES_MAX 3U
#define PROBE_INTERVAL (5 * USEC_PER_SEC)

typedef struct Login {
        Work *work;
        const Installer *installer;
        const CnfNode *node;
        const char *user, *host;
        bool is_query; /* as in Program */
        bool required; /* as in LoginTarget */
} Login;

/* Fails if cluster.cnf has a value that only bash can expand, or that ssh would take for an option. */
static int find_login(Work *w, const Installer *i, const CnfNode *node, Login *ret, Error **reterr) {
        *ret = (Login){ .work = w, .installer = i, .node = node, .user = i->user, .host = node->route };

        if (installer_setting(i, "DH_SSH_USER"))
                ret->user = installer_user_setting(i, "DH_SSH_USER");
        if (!ret->user)
                return fail(reterr, -EINVAL, "DH_SSH_USER in cluster.cnf is not a literal user name");

        if (!ret->host && node->spellings)
                ret->host = node->spellings[0];
        if (!ret->host || !cnf_host_is_valid(ret->host))
                return fail(reterr, -EINVAL, "cluster.cnf has no valid host name for it");
        return 0;
}

static Phrase *last_words(const Login *l, const char *program, const ProgramEnd *end) {
        if (!end->lines)
                return plain_phrase("it gives no reason");
        return quote(streq(program, "ssh") ? NULL : l->host, program, end->lines[strv_length(end->lines) - 1]);
}

typedef struct SshAttempt {
        const Login *login;
        const char *command;
        ProgramEnd *end;
} SshAttempt;

/* With a terminal, because sudo may require one. */
static int attempt_ssh(void *userdata, LoginFault *ret_fault, Error **reterr) {
        const SshAttempt *attempt = userdata;
        const Login *l = attempt->login;
        ProgramEnd *end = attempt->end;
        /* ssh accepts any name as its default, which is that of the user who runs it. */
        bool names_user = !strpbrk(l->user, REJECTED_BY_SSH) || !streq(l->user, l->installer->user);
        _cleanup_free_ char *user = names_user ? format("-l%s", l->user) : xstrdup("--");
        const Program ssh = {
                .installer = l->installer,
                .argv = (const char *const[]){ "ssh", "-n", "-tt", "-oBatchMode=yes", "-oConnectTimeout=10",
                                               "-oLogLevel=ERROR", user, l->host, attempt->command, NULL },
                .deadline = now_boot() + LOGIN_TIMEOUT,
                .is_query = l->is_query,
        };
        _cleanup_free_ char *output = NULL;
        int r;

        program_end_done(end);
        r = program_run(l->work, &ssh, end, reterr);
        *ret_fault = LOGIN_FAULT_NONE;
        if (end->status < 0)
                *ret_fault = r == -ECONNRESET ? LOGIN_FAULT_LOST : LOGIN_FAULT_FINAL;
        if (end->status != PROGRAM_SSH_FAILED)
                return r;

        output = strv_join(end->lines, "\n");
        *ret_fault = ssh_login_fault(output);

        /* The lines before "Permission denied" may have the reason, such as a key that could not be loaded. */
        if (*ret_fault == LOGIN_FAULT_DENIED)
                return fail(reterr, r, "%s", quote_output("ssh", output));
        if (end->lines)
                return fail(reterr, r, "%s", last_words(l, "ssh", end));

        /* At this log level, ssh does not report a closed connection. */
        return fail(reterr, r, "the connection was closed",
                    advise_on(l->host, "MaxStartups or PAM may have rejected the login. To read the log of sshd, run",
                              SSHD_LOG_COMMAND));
}

/* If the status is PROGRAM_SSH_FAILED, the error is the reason that ssh has given. */
static int run_ssh(const Login *l, const char *command, ProgramEnd *ret, Error **reterr) {
        const LoginTarget target = { l->host, l->user, l->required, l->is_query ? -1 : l->work->cancel_fd };

        *ret = (ProgramEnd){ .status = PROGRAM_SSH_FAILED }; /* A rejected login may fail without a new attempt. */
        return reconnector_run(l->work->reconnector, &target, attempt_ssh, &(SshAttempt){ l, command, ret }, reterr);
}

static bool ssh_says(const ProgramEnd *end, const char *words) {
        STRV_FOREACH (line, end->lines)
                if (strstr(*line, words))
                        return true;
        return false;
}

static Advice *advise_trying(const Login *l, const char *command) {
        return advise("To test the login, run", "sudo -u %s ssh -t %s@%s " SHELL_TEXT, l->installer->user, l->user,
                      l->host, command);
}

/* Returns whether the node is in cluster.cnf only in the version that this job would write. */
static bool is_unlisted(const Login *l) {
        _cleanup_(cnf_nodes_freep) CnfNodes *listed = NULL;

        if (cluster_cnf_nodes(l->installer->cnf, /* resolver= */ NULL, &listed) < 0)
                return false;

        STRV_FOREACH (spelling, l->node->spellings)
                if (cnf_nodes_find(listed, *spelling))
                        return false;
        return true;
}

/* The hint has no command of its own, because the host may be down only for a moment. */
static Advice *advise_unreachable(const Login *l) {
        _cleanup_free_ char *roles = strv_join(l->node->other_roles, ", ");

        if (is_unlisted(l))
                return advise_text(
                        "%s is not in cluster.cnf. Check that the address is correct, and that the host is up",
                        l->host);
        if (strv_contains(l->node->other_roles, "INFRA"))
                return advise_text("The installer cannot run while a node is unreachable. Bring %s back, or move its "
                                   "roles (%s) to another node before you delete it from cluster.cnf",
                                   l->host, roles);
        if (old_node_is_dead(l->work, l->node) && !l->work->request->options.all_roles)
                return old_node_advise_all_roles(l->work, l->node);

        return advise_text(
                "The installer cannot run while a node is unreachable. If %s is permanently gone, %sdelete it "
                "with \"dhetcd cnf remove --all-roles --installer-dir=%s %s\". The site then loses its roles (%s)",
                l->host, l->node->etcd ? "remove or replace any etcd member on it, and " : "",
                SHELL_QUOTED(l->installer->dir), l->host, *roles ? roles : "ETCD");
}

static Advice *advise_other_user(const Login *l) {
        if (installer_setting(l->installer, "DH_SSH_USER"))
                return NULL;
        return advise_text("If the installer logs in as another user, set DH_SSH_USER in cluster.cnf");
}

/* Returns the text between two phrases in one of ssh's lines, or NULL. Caller frees. */
static char *ssh_says_between(const ProgramEnd *end, const char *before, const char *after) {
        STRV_FOREACH (line, end->lines) {
                const char *from = strstr(*line, before), *to = from ? strstr(from + strlen(before), after) : NULL;

                if (to)
                        return xstrndup(from + strlen(before), (size_t) (to - from) - strlen(before));
        }
        return NULL;
}

/* ssh does not offer to replace a key that it knows, so the old one has to be removed first. */
static Advice *advise_on_host_key(const Login *l, const ProgramEnd *end, const char *owner) {
        _cleanup_free_ char *name = ssh_says_between(end, "Host key for ", " has changed");
        _cleanup_free_ char *file = ssh_says_between(end, " key in ", ":");

        if (!name || !file)
                return advise("To check and accept that host's key, run", "sudo -u %s ssh %s@%s true", owner, l->user,
                              l->host);

        return advise("That host's key has changed. If you know why, remove the old key, and check the new one",
                      "sudo -u %s ssh-keygen -R %s -f %s && sudo -u %s ssh %s@%s true",
                      starts_with(file, "/etc/") ? "root" : owner, name, file, owner, l->user, l->host);
}

static Advice *advise_verbose_login(const Login *l) {
        return advise("To test the login, run", "sudo -u %s ssh -v %s@%s true", l->installer->user, l->user, l->host);
}

/* sshd does not tell the client why it has denied a login. */
static Advice *advise_on_denial(const Login *l) {
        return advice_join(
                advise_on(l->host,
                          "The log of sshd has the reason, such as an unknown key or an expired certificate. "
                          "To read it, run",
                          SSHD_LOG_COMMAND),
                advise_verbose_login(l));
}

static Advice *advise_without_agent(const Login *l) {
        const char *owner = l->installer->user;

        if (program_ssh_agent(l->work, l->installer))
                return NULL;

        return advice_join(
                advise_text("If the login depends on an ssh agent: the installer has none, unless %s starts the job "
                            "from a login. A unit or a schedule needs a key without a pass phrase, or a permanent "
                            "agent, set as Environment=SSH_AUTH_SOCK=PATH in the section [scripts] of dhetcd.conf",
                            owner),
                advise("If the key is not authorized yet, run", "sudo -u %s ssh-copy-id %s@%s", owner, l->user,
                       l->host));
}

static int explain_login(const Login *l, const ProgramEnd *end, const Error *why, Error **reterr) {
        const char *owner = l->installer->user;
        _cleanup_free_ Error *what =
                error_new("the installer's ssh from the user %s to %s@%s fails: %s", owner, l->user, l->host, why);

        if (ssh_says(end, "Host key verification failed"))
                return fail(reterr, -EKEYREJECTED, "%s", what, advise_on_host_key(l, end, owner));

        if (ssh_says(end, "Permission denied"))
                return fail(reterr, -EACCES, "%s", what, advise_on_denial(l), advise_without_agent(l),
                            advise_other_user(l));

        return fail(reterr, -EHOSTUNREACH, "%s", what, advise_verbose_login(l), advise_unreachable(l));
}

static bool sudo_has_denied(const ProgramEnd *end) {
        return ssh_says(end, "a password is required") || ssh_says(end, "authentication is required") ||
               ssh_says(end, "is not allowed to") || ssh_says(end, "not in the sudoers file");
}

/* A site may allow the service user only the commands that the installer needs, which the vendor does not list. */
static int explain_command(const Login *l, const char *command, const ProgramEnd *end, Error **reterr) {
        _cleanup_(program_end_done) ProgramEnd listing = {};
        int r;

        r = run_ssh(l, "sudo -n -l", &listing, NULL);
        if (r == -ECANCELED)
                return r;
        if (r >= 0) {
                work_event(l->work, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "On %s, %s may run only some commands with sudo and without a password. Whether they are "
                           "enough for the installer could not be checked",
                           l->host, l->user);
                return 0;
        }

        if (!sudo_has_denied(end))
                return fail(reterr, -EREMOTEIO, "\"%s\" exits with status %d in the installer's login to %s@%s: %s",
                            command, end->status, l->user, l->host, last_words(l, "the login", end),
                            advise_trying(l, command), advise_other_user(l));

        return fail(reterr, -EPERM, "the installer's sudo fails for %s on %s: %s", l->user, l->host,
                    last_words(l, "sudo", end),
                    advise_on(l->host,
                              "The installer runs unattended, so that user needs NOPASSWD. To list the sudo rules, run",
                              "sudo -l -U %s", l->user),
                    advise_other_user(l));
}

static int explain_hanging_login(const Login *l, const char *command, const Error *why, Error **reterr) {
        return fail(reterr, -ETIME, "the installer's login to %s@%s did not finish: %s", l->user, l->host, why,
                    advise_trying(l, command),
                    advise_text("If the login waits at a prompt, remove the prompt for this user, because the "
                                "installer would wait there too"));
}

static int try_login(const Login *l, Error **reterr) {
        const char *command = streq(l->user, "root") ? "true" : "sudo -n true";
        _cleanup_(program_end_done) ProgramEnd end = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = run_ssh(l, command, &end, &why);
        if (r >= 0 || r == -ECANCELED)
                return r;
        if (end.status == PROGRAM_SSH_FAILED)
                return explain_login(l, &end, CAUSE(why, r), reterr);
        if (end.status > 0)
                return explain_command(l, command, &end, reterr);
        if (r == -ETIME)
                return explain_hanging_login(l, command, CAUSE(why, r), reterr);

        return fail(reterr, r, "the installer's ssh to %s could not be checked: %s", l->host, CAUSE(why, r));
}

int installer_ssh_check(Work *w, const Installer *i, const CnfNodes *nodes, Error **reterr) {
        _cleanup_free_ Error *of_this_host = NULL, *failures = NULL;
        unsigned n_failures = 0;
        int result = 0;

        work_progress(w, "testing the installer's ssh and sudo on %zu node%s", nodes->n, nodes->n == 1 ? "" : "s");
        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                _cleanup_free_ Error *why = NULL;
                Login login;
                int r;

                r = find_login(w, i, node, &login, &why);
                if (r < 0) {
                        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                                   "The installer's ssh to node %u could not be checked: %s", node->number,
                                   CAUSE(why, r));
                        continue;
                }

                login.required = !cnf_node_is_this_host(node);
                r = try_login(&login, &why);
                if (r == -ECANCELED)
                        return r;
                if (r >= 0)
                        continue;

                if (cnf_node_is_this_host(node)) {
                        free(of_this_host);
                        of_this_host = TAKE_PTR(why);
                        continue;
                }

                result = fail_also(&failures, result, r, why);
                if (r == -EKEYREJECTED || r == -EPERM) /* These are found at once, and are fixed node by node. */
                        continue;

                /* Further denied logins could get this host banned. Further timeouts would exceed the time limit of a
                 * plan, which would then show no cause at all. */
                if (r == -EACCES || r == -ETIME || ++n_failures == FAILURES_MAX)
                        break;
        }

        if (result < 0)
                return fail(reterr, result, "%s", CAUSE(failures, result),
                            advise_text("Only if the installer does not use this login, skip the check with the option "
                                        "--no-ssh-check of the dhetcd command. Otherwise the installer may fail after "
                                        "it has stopped Deephaven. dhetcd-add@ always checks the login"));

        if (of_this_host)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                           "It is unknown whether the installer logs in to its own host. If it does, %s", of_this_host);
        return 0;
}

typedef struct AwaitedLogin {
        Login login;
        int result;
        Error *why;
} AwaitedLogin;

static void await_login(void *item) {
        _cleanup_(program_end_done) ProgramEnd end = {};
        _cleanup_free_ Error *why = NULL;
        AwaitedLogin *awaited = item;
        const Login *l = &awaited->login;
        int r;

        r = run_ssh(l, "true", &end, &why);
        if (end.status == PROGRAM_SSH_FAILED)
                awaited->result = explain_login(l, &end, CAUSE(why, r), &awaited->why);
        else if (r == -ETIME)
                awaited->result = explain_hanging_login(l, "true", CAUSE(why, r), &awaited->why);
}

/* Calls the function for all nodes at once, because Deephaven may be down and a wait must not grow with their number.
 * It is unknown whether the installer logs in to its own host, so that one is left out. Returns the number of
 * logins. */
static size_t for_each_login(Work *w, const Installer *i, const CnfNodes *nodes, void (*function)(void *item),
                             AwaitedLogin **ret) {
        AwaitedLogin *logins = xcalloc(nodes->n + 1, sizeof(AwaitedLogin));
        size_t n = 0;

        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++) {
                if (cnf_node_is_this_host(node) || find_login(w, i, node, &logins[n].login, NULL) < 0)
                        continue;

                /* Only a Program with is_query may run in a thread. Any other one reads the worker's signals. */
                logins[n++].login.is_query = true;
        }

        run_in_parallel(function, logins, n, sizeof(AwaitedLogin));
        *ret = logins;
        return n;
}

int installer_ssh_await(Work *w, const Installer *i, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_free_ AwaitedLogin *logins = NULL;
        size_t n;
        int r;

        if (w->request->options.no_ssh_check || work_patience(w) == 0)
                return 0;

        r = cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        n = for_each_login(w, i, nodes, await_login, &logins);

        r = 0;
        for (AwaitedLogin *awaited = logins; awaited < logins + n; awaited++) {
                r = fail_also(reterr, r, awaited->result, awaited->why);
                free(awaited->why);
        }
        return r;
}

/* This bypasses the job's Reconnector, which does not wait any more once it has given up on a host. */
static void probe_login(void *item) {
        const uint64_t deadline = now_boot() + FAULT_PATIENCE;
        _cleanup_(program_end_done) ProgramEnd end = {};
        AwaitedLogin *awaited = item;

        do {
                LoginFault fault;
                int r;

                r = attempt_ssh(&(SshAttempt){ &awaited->login, "true", &end }, &fault, /* reterr= */ NULL);
                if (r != -ETIME && fault != LOGIN_FAULT_UNAVAILABLE)
                        return;
                if (now_boot() >= deadline) {
                        awaited->result = -EHOSTUNREACH;
                        return;
                }
        } while (sleep_or_cancel(awaited->login.work->stop_fd, PROBE_INTERVAL) >= 0);
}

char *installer_ssh_find_lost(Work *w, const Installer *i) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_free_ AwaitedLogin *logins = NULL;
        size_t n;

        if (w->request->options.no_ssh_check || cluster_cnf_nodes(i->cnf, &cnf_system_resolver, &nodes) < 0)
                return NULL;

        n = for_each_login(w, i, nodes, probe_login, &logins);
        for (const AwaitedLogin *awaited = logins; awaited < logins + n; awaited++)
                if (awaited->result < 0)
                        return xstrdup(awaited->login.host);
        return NULL;
}

int installer_ssh_finds(Work *w, const Installer *i, const CnfNode *node, const char *path, Error **reterr) {
        _cleanup_free_ char *command = format("test -e %s", path);
        _cleanup_(program_end_done) ProgramEnd end = {};
        Login login;
        int r;

        r = find_login(w, i, node, &login, reterr);
        if (r < 0)
                return r;

        r = run_ssh(&login, command, &end, reterr);
        if (r >= 0)
                return 1;
        if (end.status == 1)
                return 0;
        if (end.status == PROGRAM_SSH_FAILED)
                return fail_prefix(reterr, r, "ssh fails");
        return r;
}

static int read_nodes(Work *w, Installer *i, CnfNodes **ret, Error **reterr) {
        static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* the inspection is not thread-safe */
        int r;

        pthread_mutex_lock(&mutex);
        r = folder_inspect(installer_dir(w), /* need_jar= */ false, i, reterr);
        pthread_mutex_unlock(&mutex);
        if (r < 0)
                return r;

        return cluster_cnf_nodes(i->cnf, &cnf_system_resolver, ret);
}

int install_list_nodes(Work *w, CnfNodes **ret, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};

        return read_nodes(w, &i, ret, reterr);
}

static int run_on_node(Work *w, const char *name, const char *command, char **ret_output, Error **reterr) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_(program_end_done) ProgramEnd end = {};
        _cleanup_(installer_done) Installer i = {};
        Login login;
        int r;

        if (w->taken_over_from || w->revert != REVERT_NONE || (w->transaction && txn_is_reverted(w->transaction)))
                return fail(reterr, -EPERM, "neither a takeover nor a later rollback uses the installer's login");

        r = read_nodes(w, &i, &nodes, reterr);
        if (r < 0)
                return r;
        if (!cnf_nodes_find(nodes, name) || find_login(w, &i, cnf_nodes_find(nodes, name), &login, NULL) < 0)
                return fail(reterr, -ENOENT, "it does not answer, and cluster.cnf has no usable login for it");

        login.is_query = true;
        r = run_ssh(&login, command, &end, reterr);
        if (end.status == PROGRAM_SSH_FAILED)
                return fail_prefix(reterr, r, "the installer's ssh fails");
        if (end.status < 0)
                return r;

        *ret_output = TAKE_PTR(end.output) ?: xstrdup("");
        return end.status;
}

/* The login shell may be csh or fish, which share little more than the quoting with sh. Caller frees. */
static char *command_for_any_shell(const char *script) {
        char *command = xmalloc(sizeof("sh -c ''") + strlen(script) * strlen("'\\''")), *end;

        end = stpcpy(command, "sh -c '");
        for (const char *c = script; *c; c++) {
                if (strchr("'!\\", *c))
                        end = stpcpy(end, (char[]){ '\'', '\\', *c, '\'', '\0' });
                else
                        *end++ = *c;
        }
        memcpy(end, "'", sizeof("'"));
        return command;
}

int login_run(Work *w, const char *node, const char *script, char **ret_output, Error **reterr) {
        _cleanup_free_ char *command = command_for_any_shell(script);

        return run_on_node(w, node, command, ret_output, reterr);
}
