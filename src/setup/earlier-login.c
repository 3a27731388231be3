/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "earlier-login.h"

#include "basic/advice.h"
#include "basic/node-name.h"
#include "basic/process.h"
#include "deephaven/cnf/cnf-nodes.h"
#include "disk/add-timer.h"
#include "disk/login-keys.h"
#include "remote/known-hosts.h"
#include "remote/ssh-command.h"
#include "try-peers.h"

static bool is_pinned(const char *name, const char *file) {
        const char *const argv[] = { "ssh-keygen", "-F", name, "-f", file, NULL };
        _cleanup_free_ char *output = NULL;

        return program_read(argv, PROGRAM_SECONDS, &output) == 0;
}

static bool has_key(const Config *c, const char *address) {
        const SshOptions ssh = login_options(c);
        _cleanup_strv_ char **command = NULL;

        return ssh_command(address, &ssh, &command, NULL) >= 0 && ssh_command_has_key(command);
}

/* Returns whether a login to that host can work at all: this host has a key, and knows the other host's key. */
static bool may_log_in(const Config *c, const char *address) {
        _cleanup_free_ char *name = pinned_name(c, address);

        if (!has_key(c, address))
                return false;
        return is_pinned(name, c->ssh_known_hosts_file) || is_pinned(name, GLOBAL_KNOWN_HOSTS);
}

/* ---- hosts outside the setup ---- */

/* Appends the address with which the text starts, as in "ADDRESS", "[ADDRESS]:PORT" and "ADDRESS NAME". */
static void append_address(char ***list, const char *text) {
        const char *start = text + (*text == '[');
        _cleanup_free_ char *word = xstrndup(start, strcspn(start, "] "));
        char address[ADDRESS_MAX];

        if (!address_canonical(word, address) || address_check(address) < 0)
                return;
        strv_append_once(list, address);
}

static void append_addresses(char ***list, char *const *texts) {
        STRV_FOREACH (text, texts)
                append_address(list, *text);
}

/* Only dhetcd's own file is read. Any other one may list many hosts that have nothing to do with the cluster. */
static void list_trusted_hosts(char ***list) {
        _cleanup_(known_keys_done) KnownKeys known = {};
        _cleanup_free_ char *text = NULL;

        if (read_or_empty(CONFIG_KNOWN_HOSTS_FILE, &text, NULL) < 0 || known_keys_read(text, &known) < 0)
                return;

        for (size_t i = 0; i < known.n; i++)
                for (char *rest = known.items[i].hosts; rest;)
                        append_address(list, strsep(&rest, ","));
}

static int list_cnf_nodes(char ***list) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        int r;

        if (cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                return 0;

        r = cluster_cnf_nodes(cnf, &cnf_system_resolver, &nodes);
        if (r < 0)
                return r;

        for (size_t i = 0; i < nodes->n; i++)
                append_addresses(list, nodes->items[i].addresses);
        return 0;
}

static void list_scheduled_nodes(char ***list) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        add_timers_read(ADD_TIMERS_DIR, &all);

        FOREACH_ITEM (entry, &all, items)
                append_addresses(list, entry->schedule.nodes);
}

static bool is_in_setup(const SetupRequest *request, char *const *addresses) {
        FOREACH_ITEM (peer, request, peers)
                if (strv_contains(addresses, peer->address))
                        return true;
        return strv_contains(addresses, request->address);
}

/* Lists the hosts that are not part of the setup, and whose dhetcd answers through the current login. */
static int find_dependent_hosts(const SetupRequest *request, const Config *current, char ***ret) {
        _cleanup_strv_ char **known = NULL, **outside = NULL;
        _cleanup_(login_trials_done) LoginTrials trials = {};
        const SshOptions ssh = login_options(current);
        int r;

        list_trusted_hosts(&known);
        r = list_cnf_nodes(&known);
        if (r < 0)
                return r;
        list_scheduled_nodes(&known);
        append_addresses(&known, current->ssh_host_names);

        STRV_FOREACH (address, known)
                if (!is_in_setup(request, (char *[]){ *address, NULL }) && may_log_in(current, *address))
                        strv_append(&outside, *address);

        logins_try(&ssh, outside, &trials);

        /* The address may be a second one of a host in the setup. */
        FOREACH_ITEM (trial, &trials, items)
                if (trial->error >= 0 && !is_in_setup(request, trial->facts.addresses))
                        strv_append(ret, trial->address);
        return 0;
}

/* ---- the decision ---- */

/* Tries the current user and key, with the addresses and ports that the setup stores. Returns true if all answer. */
static bool reaches_all_peers(const Action *a, const Config *current) {
        _cleanup_(login_trials_done) LoginTrials trials = {};
        SshOptions ssh = login_options(a->future);

        ssh.user = current->ssh_user;
        ssh.identity_file = current->ssh_identity_file;
        logins_try_peers(&ssh, &a->request, &trials);

        FOREACH_ITEM (trial, &trials, items)
                if (trial->error < 0)
                        return false;
        return true;
}

/* A member that the setup leaves out does not accept the new key. A dead one does not count, because the node that
 * replaces it may accept no other key. */
static const char *find_absent_member(const Action *a) {
        FOREACH_ITEM (peer, &a->request, peers)
                if (peer->absent && !peer->dead && peer->new_after < 0 && may_log_in(a->own, peer->address))
                        return peer->address;
        return NULL;
}

static int keep_for_dependent_hosts(Action *a, char *const *dependent, bool reaches_peers, Error **reterr) {
        _cleanup_free_ char *hosts = strv_join_and(dependent);

        if (reaches_peers) {
                action_note(a, "It keeps its earlier login until you name %s in a setup too", hosts);
                return 1;
        }

        /* In a dry run, the peers may fail only because they have no package or pinned host key yet. */
        if (a->request.dry_run)
                return 0;
        return fail(reterr, -EEXIST, "its earlier login is needed for %s, but does not reach all hosts of this setup",
                    hosts, advise_text("Add %s to the nodes of the setup command", hosts));
}

int earlier_login_is_needed(Action *a, Error **reterr) {
        const char *absent = find_absent_member(a);
        _cleanup_(config_freep) Config *current = NULL;
        _cleanup_strv_ char **dependent = NULL;
        int r;

        if (absent) {
                action_note(a, "It keeps its earlier login until %s is set up too, or is no longer a member", absent);
                return 1;
        }

        r = config_load(NULL, &current, NULL, reterr);
        if (r < 0)
                return r;
        if (streq(current->ssh_identity_file, LOGIN_IDENTITY_FILE) || !has_key(current, a->request.address))
                return 0;

        r = find_dependent_hosts(&a->request, current, &dependent);
        if (r < 0)
                return r;
        if (!dependent && a->request.has_named_hosts)
                return 0;

        if (dependent)
                return keep_for_dependent_hosts(a, dependent, reaches_all_peers(a, current), reterr);
        if (!reaches_all_peers(a, current))
                return 0;

        /* The operator has named no hosts, so future members that setup cannot know about may depend on the login. */
        action_note(a, "It keeps its earlier login. To switch to the key of setup, name the hosts in the command");
        return 1;
}
