/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Why etcd does not start, or would not: the vendor's troubleshooting, and what a new node must be free of. */

#include <arpa/inet.h>

#include "basic/advice.h"
#include "basic/listen-urls.h"
#include "deephaven/yaml/config-settings.h"
#include "etcd/etcd-log.h"
#include "inspect/data-access.h"
#include "subjects.h"
#include "systemd/stopped-member.h"

#define LINE_CONTEXT 100

/* ---- the vendor's troubleshooting ---- */

void check_learner_state(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *id;
        Finding *f;

        if (!facts || !m->learner || m->health != MEMBER_NOT_STARTED ||
            !streq(facts->config.initial_cluster_state, "new") ||
            host_may_have_newer_data(e->view, view_host(e->view, m->address)))
                return;

        id = shell_word(facts->cluster_id, "ID");
        f = finding_add(e, m->address, NULL, "%s: initial-cluster-state: new", DH_ETCD_CONFIG);
        finding_command(f, m->address,
                        "systemctl stop dh-etcd; sed -i 's/^initial-cluster-state:.*/initial-cluster-state: existing/' "
                        "%s; mv %s/%s %s/%s.old; systemctl start dh-etcd",
                        DH_ETCD_CONFIG, DH_ETCD_DATA_PARENT, id, DH_ETCD_DATA_PARENT, id);
}

void check_learner_data(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *path = facts ? facts->data_directory.path : NULL;
        Finding *f;

        if (!path || !m->learner || !member_never_started(m) || !streq(facts->data_directory.state, "in-use"))
                return;
        if (host_may_have_newer_data(e->view, view_host(e->view, m->address)))
                return;

        f = finding_add(e, m->address, NULL, "%s is not empty, but this member has never started", path);
        finding_command(f, m->address, "systemctl stop dh-etcd; mv %s %s.old; systemctl start dh-etcd",
                        SHELL_PATH(path, "DATA-DIR"), SHELL_PATH(path, "DATA-DIR"));
}

/* Both sides log a mismatch of their cluster IDs. The side that has the cluster's ID has the right data. */
static bool is_about_stranger(const View *v, const char *line) {
        return v->cluster.list && etcd_log_local_cluster_id(line) == v->cluster.list->cluster_id;
}

/* Returns whether the host's etcd runs as a member of the cluster, with or without a leader. */
static bool runs_as_member(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);

        if (!m)
                return h->this_host && v->cluster.id_is_own;
        return m->health > MEMBER_OTHER || member_runs_without_status(m);
}

/* Adds a finding if a member that does not run has that text in its journal. The evidence is the newest such line,
 * from a little before the text on. */
static Finding *find_in_journal(Examiner *e, const ViewHost *h, const char *text) {
        const char *found = NULL;

        if (streq(h->facts.unit.load_state, "not-found") || runs_as_member(e->view, h))
                return NULL;

        /* The lines of a former member are of its past, and its etcd must not be started. */
        if (!view_member_at(e->view, h->address) && streq(h->facts.unit.unit_file_state, "disabled"))
                return NULL;

        STRV_FOREACH (line, h->facts.journal) {
                const char *whole = *line, *at = strstr(whole, text);

                if (at && !is_about_stranger(e->view, whole))
                        found = at - whole > LINE_CONTEXT ? at - LINE_CONTEXT : whole;
        }
        return found ? finding_add(e, h->address, NULL, "journal of dh-etcd: %.300s", found) : NULL;
}

void check_count_unequal(Examiner *e, const ViewHost *h) {
        finding_command(find_in_journal(e, h, "member count is unequal"), h->address, "systemctl restart dh-etcd",
                        advise_text("once initial-cluster in %s has only the members", DH_ETCD_CONFIG));
}

void check_id_mismatch(Examiner *e, const ViewHost *h) {
        const char *path = SHELL_PATH(h->facts.data_directory.path, "DATA-DIR");
        const ViewMember *m = view_member_at(e->view, h->address);

        /* Old members that knock at a rescued or restored one make it log a mismatch too. Its data is the right one. */
        if (h->facts.origin.job && strv_length(h->facts.origin.left_out) > 0 &&
            streq(h->facts.unit.active_state, "active"))
                return;

        /* Without a member list, or in a split, nothing shows whose data is wrong. */
        if (!e->view->cluster.list || e->view->n_sides > 0)
                return;

        /* An old member has returned after a restore by hand. It cannot join a cluster that does not list it. */
        if (!m)
                return finding_command(find_in_journal(e, h, "cluster ID mismatch"), h->address,
                                       "systemctl disable --now %s", DH_ETCD_UNIT,
                                       advise_text("if the cluster that does not list this host is the current one"));

        /* The line may be about another host, and etcd lets no member that has once started join without its data. */
        if (m->health != MEMBER_NOT_STARTED)
                return finding_command(
                        find_in_journal(e, h, "cluster ID mismatch"), NULL, "dhetcd cluster",
                        advise("Only if that host has another cluster's data, stop its etcd, and run on another member",
                               "dhetcd replace --move-data-aside %s %s", h->address, h->address));

        finding_command(find_in_journal(e, h, "cluster ID mismatch"), h->address,
                        "systemctl stop dh-etcd; sed -i 's/^initial-cluster-state:.*/initial-cluster-state: existing/' "
                        "%s; mv %s %s.old; systemctl start dh-etcd",
                        DH_ETCD_CONFIG, path, path);
}

/* Returns "PATH belongs to UID:GID" of the first entry that has another owner, or NULL. A running etcd shows that the
 * groups and the directory above are no obstacle. */
static char *find_wrong_owner(const HostFacts *facts, int64_t uid, int64_t gid) {
        const char *path = facts->data_directory.path ?: "";
        bool runs = streq(facts->unit.active_state, "active");

        FOREACH_ITEM (owner, facts, data_owners) {
                long long found_uid = owner->uid, found_gid = owner->gid;
                const char *below = owner->path;

                /* etcd gives the files below its directory the group that it runs with. */
                if (found_uid != uid || (!runs && !*below && found_gid != gid))
                        return format("%s%s%s belongs to %lld:%lld", path, *below ? "/" : "", below, found_uid,
                                      found_gid);
        }
        if (!runs && facts->data_parent.uid >= 0 && facts->n_data_owners > 0 &&
            (facts->data_parent.uid != uid || facts->data_parent.gid != gid))
                return format("%s belongs to %lld:%lld", DH_ETCD_DATA_PARENT, (long long) facts->data_parent.uid,
                              (long long) facts->data_parent.gid);
        return NULL;
}

void check_data_owner(Examiner *e, const ViewHost *h) {
        const char *user = SHELL_USER(h->facts.unit.user, NULL);
        _cleanup_free_ char *wrong = NULL;
        Finding *f;

        /* A unit of root can use any data, or starts a wrapper that changes to an unknown account. */
        if (!user || h->facts.etcd_uid <= 0 || !h->admin.name)
                return;

        wrong = find_wrong_owner(&h->facts, h->facts.etcd_uid, h->admin.gid);
        if (!wrong)
                return;

        f = finding_add(e, h->address, NULL, "%s, not to %s (%lld) and the group of DH_ADMIN_USER (%u)", wrong, user,
                        (long long) h->facts.etcd_uid, h->admin.gid);
        if (h->facts.unit.user_changed)
                return finding_command(f, h->address, "systemctl cat dh-etcd",
                                       advise_text("etcd still runs as the former User=; change the data's owner only "
                                                   "while etcd is stopped"));

        finding_command(f, h->address, "chown %s:%u %s; chown -R %s:%u %s", user, h->admin.gid, DH_ETCD_DATA_PARENT,
                        user, h->admin.gid, SHELL_PATH(h->facts.data_directory.path, "DATA-DIR"));
        finding_fix(f, &(FindingFix){});
}

/* A unit may repair the owner before it starts etcd, and replacing a member is one way to repair it. */
void check_data_denied(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        bool refuses = facts->unit.plain && h->role == ROLE_MEMBER;

        if (!facts->data_directory.denied || (h->role != ROLE_MEMBER && h->role != ROLE_LEAVING))
                return;
        if (refuses != streq(e->check->severity, "error"))
                return;

        finding_add(e, h->address, NULL, "the user %s cannot use %s/%s, so a backup or a restart of etcd %s fail",
                    SHORT(facts->unit.user ?: "?"), SHORT(facts->data_directory.path ?: "?"),
                    SHORT(facts->data_directory.denied), refuses ? "would" : "may",
                    advise_text("Give that user read and write access"),
                    advise("If the owner is wrong, run", "dhetcd doctor --fix"));
}

/* A new node without a unit gets the one that the members have. */
static const HostFacts *facts_with_unit(const View *v, const ViewHost *h) {
        if (h->role != ROLE_JOINING || h->facts.unit.user)
                return &h->facts;

        FOREACH_VIEW_HOST (member, v)
                if (member->role != ROLE_JOINING && member->facts.unit.user)
                        return &member->facts;
        return &h->facts;
}

void check_data_unreachable(Examiner *e, const ViewHost *h) {
        _cleanup_free_ char *future = format(DH_ETCD_DATA_PARENT "/%s", e->view->job.vendor_cluster_id ?: "");
        const char *data_dir = h->facts.data_directory.path, *wal_dir = h->facts.config.wal_dir;
        _cleanup_free_ Error *obstacle = NULL;
        bool certain;

        /* The job replaces any config.yaml that a new node has. */
        if (h->role == ROLE_JOINING) {
                data_dir = future;
                wal_dir = NULL;
        } else if (h->role == ROLE_LEAVING || !view_member_at(e->view, h->address))
                return;

        obstacle =
                data_access_obstacle(h->address, &h->facts, facts_with_unit(e->view, h), data_dir, wal_dir, &certain);
        if (obstacle && certain == streq(e->check->severity, "error"))
                finding_add(e, h->address, NULL, "%s", obstacle);
}

/* ---- the unit ---- */

static bool is_node(const ViewHost *h) {
        return h->role != ROLE_BYSTANDER && h->role != ROLE_LEFT;
}

/* A mask is a link to /dev/null in the unit file's place, which the vendor's script does not remove. */
void check_unit_masked(Examiner *e, const ViewHost *h) {
        const char *file = h->facts.unit.unit_file_state ?: "";

        if (is_node(h) && (strncmp(file, "masked", strlen("masked")) == 0 || streq(h->facts.unit.load_state, "masked")))
                finding_add(e, h->address, NULL, "%s is masked and cannot be started", DH_ETCD_UNIT,
                            advise_on(h->address, "Run", "systemctl unmask" SHELL_TEXT " %s",
                                      streq(file, "masked-runtime") ? " --runtime" : "", DH_ETCD_UNIT));
}

/* The block on a locked host is its job's, and a new node's is lifted before its first start. */
void check_start_blocked(Examiner *e, const ViewHost *h) {
        if (!h->facts.unit.blocked || h->facts.lock.job || !view_member_at(e->view, h->address) ||
            h->role == ROLE_JOINING)
                return;

        /* Without its data, etcd would start as a new, empty cluster. */
        finding_command(
                finding_add(
                        e, h->address, NULL,
                        "a job that was unlocked before its end has left the start of " DH_ETCD_UNIT " blocked",
                        advise_text(
                                "Make sure that the data directory has the cluster's data before you lift the block")),
                h->address, "ls %s/member/snap/db && rm " START_BLOCK_PATH " && systemctl daemon-reload",
                SHELL_PATH(h->facts.data_directory.path, "DATA-DIR"));
}

/* Of an address in network order. */
static int parse_address(const char *text, uint8_t ret[static 16]) {
        if (inet_pton(AF_INET, text, ret) == 1)
                return 4;
        return inet_pton(AF_INET6, text, ret) == 1 ? 16 : 0;
}

/* "10.0.0.0/8" */
static bool is_in_network(const char *address, char *network) {
        char *slash = strchr(network, '/');
        uint8_t w[16], n[16];
        unsigned bits;
        int size;

        if (!slash)
                return false;
        *slash = '\0';
        bits = (unsigned) strtoul(slash + 1, NULL, 10);
        size = parse_address(network, n);
        if (size == 0 || parse_address(address, w) != size || bits > (unsigned) size * 8)
                return false;
        return memcmp(w, n, bits / 8) == 0 && (bits % 8 == 0 || (w[bits / 8] ^ n[bits / 8]) >> (8 - bits % 8) == 0);
}

/* As Go's programs read NO_PROXY. */
static bool is_exempt(const char *exempt, const char *address) {
        _cleanup_free_ char *copy = xstrdup(exempt);
        char *saved = NULL;

        for (char *word = strtok_r(copy, ", \t", &saved); word; word = strtok_r(NULL, ", \t", &saved))
                if (streq(word, "*") || streq(word, address) || is_in_network(address, word))
                        return true;
        return false;
}

/* Returns a node to which the host would connect through the proxy, or NULL. `exempt` is NULL without a proxy. */
static const ViewHost *find_proxied(const View *v, const ViewHost *h, const char *exempt) {
        FOREACH_VIEW_HOST (other, v)
                if (exempt && other != h && is_node(other) && !is_exempt(exempt, other->address))
                        return other;
        return NULL;
}

static Advice *advise_restart_for_proxy(const ViewHost *h) {
        if (!streq(h->facts.unit.active_state, "active"))
                return NULL;
        return advise_text("Then restart etcd, which reads these variables only when it starts");
}

void check_proxy(Examiner *e, const ViewHost *h) {
        const ViewHost *configured = find_proxied(e->view, h, h->facts.proxy.exempt);
        const ViewHost *running = find_proxied(e->view, h, h->survey.proxy_exempt);

        if (!is_node(h))
                return;

        if (configured)
                finding_add(e, h->address, NULL,
                            "HTTPS_PROXY is set for %s, and NO_PROXY does not name %s, so etcd would connect to that "
                            "member through the proxy",
                            DH_ETCD_UNIT, configured->address,
                            advise_text("Add all members' addresses to NO_PROXY, in the unit or in "
                                        "/etc/systemd/system.conf, and have systemd read the change"),
                            advise_on(h->address, "To find where the proxy is set, run",
                                      "systemctl show-environment; systemctl cat %s", DH_ETCD_UNIT),
                            advise_restart_for_proxy(h));
        else if (running)
                finding_add(
                        e, h->address, NULL,
                        "etcd was started with HTTPS_PROXY and a NO_PROXY that does not name %s, so until its next "
                        "restart it would connect to that member through the proxy",
                        running->address,
                        advise_on(h->address,
                                  "Restart one member at a time; in a cluster of one or two, that pauses writes. Run",
                                  "systemctl restart %s", DH_ETCD_UNIT));
}

/* ---- a new node ---- */

static bool unit_is_active(const HostFacts *facts) {
        const char *state = facts->unit.active_state;

        return streq(state, "active") || streq(state, "activating") || streq(state, "reloading");
}

void check_node_in_use(Examiner *e, const ViewHost *h) {
        const char *id = e->view->job.vendor_cluster_id ?: "";
        DirectoryFacts place = host_facts_directory(&h->facts, id);

        if (h->role != ROLE_JOINING || node_is_of_other_side(e->view, h))
                return;

        if (unit_is_active(&h->facts))
                finding_add(e, h->address, NULL, "%s is already running", DH_ETCD_UNIT,
                            advise_on(h->address, "To stop it, run", "systemctl stop %s", DH_ETCD_UNIT));

        if (h->facts.data_directory.refused)
                finding_add(e, h->address, NULL, "%s",
                            host_facts_problem(&h->facts, h->address, h->facts.data_directory.refused));
        else if (streq(place.state, "in-use") && !e->view->job.move_data_aside && !host_may_have_newer_data(e->view, h))
                finding_add(e, h->address, NULL, "the data directory %s/%s is not empty, so etcd would not join",
                            DH_ETCD_DATA_PARENT, id,
                            view_advise_option(e->view, "move-data-aside", "Check that directory. To move it aside"),
                            e->view->job.id ? NULL : advise_text("A schedule accepts the same option"));
}

/* An etcd that runs beside a member, or leaves the ports free, has ports of its own. */
void check_other_etcd(Examiner *e, const ViewHost *h) {
        const char *unit = shell_word(h->facts.other_etcd.unit, "etcd.service");
        bool listens =
                host_facts_listens(&h->facts, DH_ETCD_CLIENT_PORT) || host_facts_listens(&h->facts, DH_ETCD_PEER_PORT);
        Finding *f;

        if (!h->facts.other_etcd.unit || (e->moment == MOMENT_PREFLIGHT && h->role != ROLE_JOINING))
                return;
        if (h->facts.other_etcd.running && (!listens || streq(h->facts.unit.active_state, "active")))
                return;

        if (h->facts.other_etcd.running)
                f = finding_add(e, h->address, NULL, "%s is enabled and running, and a port of etcd is in use", unit);
        else
                f = finding_add(
                        e, h->address, NULL, "%s is stopped, but enabled, so the next boot starts it", unit,
                        advise_text("Disable that unit. Start it instead only if you need it, and it has other ports"));
        finding_command(f, h->address, "systemctl disable --now %s", unit);
}

static bool was_member(const ViewHost *h) {
        return h->role == ROLE_MEMBER || h->role == ROLE_LEAVING;
}

static bool members_agree_on(const View *v, const char *key, const json_t *value) {
        FOREACH_VIEW_HOST (h, v)
                if (was_member(h) && !json_equal(value, json_object_get(h->facts.outline, key)))
                        return false;
        return true;
}

/* Returns the first port of these URLs that is in use on the host, or 0. */
static uint16_t find_taken_port(const HostFacts *facts, const char *urls) {
        ListenUrl wanted, open;

        while (listen_urls_next(&urls, &wanted))
                STRV_FOREACH (listener, facts->listeners)
                        if (listen_urls_next(&(const char *){ *listener }, &open) &&
                            listen_url_is_taken(&wanted, &open))
                                return wanted.port;
        return 0;
}

static Advice *advise_on_port(const ViewHost *h, uint16_t port) {
        return advise_on(h->address, "To find the process, run", "ss -lptn 'sport = :%u'", port);
}

/* A new node gets each listen-*-urls setting on which all members agree. */
static void check_copied_listeners(Examiner *e, const ViewHost *node) {
        const json_t *outline = NULL;
        const char *key;
        json_t *value;

        FOREACH_VIEW_HOST (h, e->view)
                if (was_member(h))
                        outline = h->facts.outline;

        json_object_foreach ((json_t *) outline, key, value) {
                _cleanup_free_ char *urls = config_listen_urls_for(key, json_string_value(value) ?: "", node->address);
                uint16_t port = find_taken_port(&node->facts, urls);

                if (port != 0 && members_agree_on(e->view, key, value))
                        finding_add(e, node->address, NULL,
                                    "port %u is already in use, and etcd needs it for the members' setting %s", port,
                                    key, advise_on_port(node, port));
        }
}

void check_port_in_use(Examiner *e, const ViewHost *h) {
        uint16_t port = host_facts_listens(&h->facts, DH_ETCD_CLIENT_PORT) ? DH_ETCD_CLIENT_PORT : DH_ETCD_PEER_PORT;

        if (h->role != ROLE_JOINING || unit_is_active(&h->facts))
                return;

        if (host_facts_listens(&h->facts, port))
                finding_add(e, h->address, NULL, "port %u is already in use", port, advise_on_port(h, port));
        else if (h->survey.taken_port != 0)
                finding_add(
                        e, h->address, NULL,
                        "port %u is already in use by a socket that does not listen, such as an outgoing connection",
                        h->survey.taken_port,
                        advise_on(h->address, "To find the process, run", "ss -aptn 'sport = :%u'",
                                  h->survey.taken_port),
                        advise_text("Close that connection, and add ports %u and %u to the sysctl "
                                    "net.ipv4.ip_local_reserved_ports",
                                    DH_ETCD_CLIENT_PORT, DH_ETCD_PEER_PORT));
        else
                check_copied_listeners(e, h);
}

/* ---- the next boot ---- */

void check_next_boot(Examiner *e, const ViewHost *h) {
        const char *file = h->facts.unit.unit_file_state;

        if (!is_node(h))
                return;

        if (h->role != ROLE_JOINING && unit_is_active(&h->facts) &&
            (streq(file, "disabled") || streq(file, "enabled-runtime")))
                finding_add(e, h->address, NULL, "%s is running, but not enabled for the next boot", DH_ETCD_UNIT,
                            advise_on(h->address, "Run", "systemctl enable %s", DH_ETCD_UNIT));
        if (h->facts.next_boot.data_in_memory)
                finding_add(e, h->address, NULL,
                            "etcd's data is on %s, a file system in memory, so the next boot erases it",
                            SHORT(h->facts.next_boot.data_in_memory));
        if (h->facts.next_boot.no_recovery)
                finding_add(
                        e, h->address, NULL,
                        "dhetcd-recover.service is not enabled, so the next boot may not continue an interrupted job",
                        advise_on(
                                h->address, "Run",
                                "systemctl unmask dhetcd-recover.service && systemctl enable dhetcd-recover.service"));
}
