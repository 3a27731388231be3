/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A member's config.yaml: the list of members, its own name and URL, and the settings that all members share. */

#include <inttypes.h>

#include "basic/advice.h"
#include "deephaven/yaml/config-yaml.h"
#include "subjects.h"

/* A config.yaml is compared only with a member list that a quorum has confirmed. */
static bool is_comparable(const Examiner *e, const HostFacts *facts) {
        return facts && facts->has_config && e->view->cluster.source == LIST_OF_QUORUM;
}

void check_config_unusable(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        Finding *f;

        if (!facts || member_never_started(m) || facts->has_config)
                return;

        f = finding_add(e, m->address, NULL, "%s", facts->config_error ?: DH_ETCD_CONFIG " does not exist");
        if (!facts->config_error && streq(facts->unit.active_state, "active"))
                finding_command(f, m->address, "ls -l %s/", DH_ETCD_LATEST,
                                advise_text("put the file back by hand; the package would replace the certificates"));
        else if (streq(facts->unit.active_state, "active"))
                finding_command(
                        f, m->address, "cat -n %s", DH_ETCD_CONFIG,
                        advise_text("correct it by hand; the package would replace its settings and certificates"));
        else
                finding_command(f, m->address, "cd %s && %s etcd unpackage-server NODE-NUMBER", DH_SYSCONFIG_DIR,
                                DH_CONFIG_PACKAGER);
        finding_message(f, "%s: %s is not usable: %s", m->address, DH_ETCD_CONFIG,
                        facts->config_error ?: "it does not exist");
}

/* ---- the member list ---- */

/* No peer connects to the only voter, so it serves with any URL in the member list, such as the http://localhost:2380
 * of a restore by hand, or a former address. Returns the URL of config.yaml if that is the right one; else NULL. */
static const char *find_right_peer_url(const View *v, const ViewMember *m, const HostFacts *facts) {
        const ViewHost *own = view_this_host(v);
        char address[ADDRESS_MAX];
        const char *url;
        uint16_t port;

        if (m->learner || view_voters(v) != 1 || !member_works(m))
                return NULL;
        if (!facts && own && v->cluster.id_is_own && v->cluster.n_members == 1)
                facts = &own->facts;

        /* If the member list has an address of the host, it may be config.yaml that is wrong. */
        if (!facts ||
            (address_from_url(m->peer_url ?: "", address, &port) >= 0 && strv_contains(facts->addresses, address)))
                return NULL;

        url = facts->config.initial_advertise_peer_urls;
        if (!url || streq(url, m->peer_url) || address_from_url(url, address, &port) < 0 ||
            !strv_contains(facts->addresses, address))
                return NULL;
        return url;
}

void check_peer_url(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *url = find_right_peer_url(e->view, m, facts);

        if (!url)
                return;

        finding_command(finding_add(e, m->address, NULL, "the member list has %s, but %s has %s",
                                    m->peer_url ?: "no URL", DH_ETCD_CONFIG, url),
                        NULL, "%s member update %" PRIx64 " --peer-urls=%s", DH_ETCDCTL, m->id, shell_word(url, "URL"));
}

/* ---- initial-cluster ---- */

static bool lists_member(const ClusterEntries *entries, const ViewMember *m) {
        for (size_t i = 0; i < entries->n; i++)
                if (streq(entries->items[i].peer_url, m->peer_url))
                        return member_never_started(m) || streq(entries->items[i].name, m->name);
        return false;
}

static bool is_peer_url_of_member(const View *v, const char *url) {
        FOREACH_VIEW_MEMBER (m, v)
                if (streq(m->peer_url, url))
                        return true;
        return false;
}

/* Returns whether a voter's peer URL in the member list differs from that on its own host or, if that is unknown, from
 * that in `entries`. Either URL may then be the wrong one. */
static bool is_list_disputed(const View *v, const ClusterEntries *entries) {
        FOREACH_VIEW_MEMBER (m, v) {
                const HostFacts *facts = view_facts(v, m->address);
                const char *url = facts ? facts->config.initial_advertise_peer_urls : NULL;

                for (size_t i = 0; !url && entries && i < entries->n; i++)
                        if (streq(entries->items[i].name, m->name))
                                url = entries->items[i].peer_url;
                if (!m->learner && url && !streq(url, m->peer_url))
                        return true;
        }
        return false;
}

/* Returns what is wrong with initial-cluster, or NULL: every voter must be there, and nobody who is not a member. */
static char *compare_list(const View *v, const char *initial_cluster) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        if (initial_cluster)
                (void) (cluster_entries_parse(initial_cluster, &entries, NULL) < 0);
        if (is_list_disputed(v, entries))
                return NULL;
        if (!entries)
                return xstrdup("is not a list of members");

        FOREACH_VIEW_MEMBER (m, v)
                if (!m->learner && !lists_member(entries, m))
                        return format("lacks %s=%s", m->name ?: "", m->peer_url ?: "");

        for (size_t i = 0; i < entries->n; i++)
                if (!is_peer_url_of_member(v, entries->items[i].peer_url))
                        return format("names %s=%s, which is not a member", entries->items[i].name,
                                      entries->items[i].peer_url);
        return NULL;
}

/* By node number: "etcd-2=…" before "etcd-10=…", as the generator lists them. */
static int compare_entries(const void *a, const void *b) {
        return strverscmp(*(char *const *) a, *(char *const *) b);
}

/* Returns initial-cluster as it should be; NULL if a voter has no name yet. */
static char *list_of_voters(const View *v) {
        _cleanup_strv_ char **entries = NULL;

        FOREACH_VIEW_MEMBER (m, v) {
                if (m->learner)
                        continue;
                if (!m->name || member_never_started(m) || !m->peer_url)
                        return NULL;

                strv_appendf(&entries, "%s=%s", m->name, m->peer_url);
        }
        if (entries)
                qsort(entries, strv_length(entries), sizeof(char *), compare_entries);
        return strv_join(entries, ",");
}

void check_config_list(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        _cleanup_free_ char *wrong = NULL, *right = NULL;
        Finding *f;

        if (!is_comparable(e, facts))
                return;

        wrong = compare_list(e->view, facts->config.initial_cluster);
        if (!wrong)
                return;

        right = list_of_voters(e->view);
        f = finding_add(e, m->address, NULL, "%s: initial-cluster %s", DH_ETCD_CONFIG, wrong);
        finding_command(f, m->address, "grep -A1 '^initial-cluster:' %s", DH_ETCD_CONFIG,
                        advise_text("must be: %s", shell_word(right, "the members")));
        if (right && member_works(m) && !m->learner && streq(facts->config.name, m->name))
                finding_fix(f, &(FindingFix){ .initial_cluster = right });
}

void check_config_state(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *state = facts ? facts->config.initial_cluster_state : NULL;
        Finding *f;

        if (!state || streq(state, "new") || m->learner || !member_works(m))
                return;

        f = finding_add(e, m->address, NULL, "%s: initial-cluster-state: %s", DH_ETCD_CONFIG, state);
        finding_command(f, m->address, "sed -i 's/^initial-cluster-state:.*/initial-cluster-state: new/' %s",
                        DH_ETCD_CONFIG);
        finding_fix(f, &(FindingFix){ .initial_cluster_state = "new" });
}

/* ---- a member's own keys ---- */

/* A member with data needs no initial-cluster-token. If it has one, the token must be the vendor's cluster ID. */
static Finding *compare_cluster_id(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        const char *expected = e->view->job.vendor_cluster_id ?: facts->cluster_id;
        const char *token = facts->config.initial_cluster_token;

        if (!streq(facts->cluster_id, expected))
                return finding_add(e, m->address, NULL, "%s belongs to cluster '%s', not '%s'", DH_ETCD_LATEST,
                                   facts->cluster_id ?: "", expected);
        if (token && !streq(token, expected) && !(e->view->scratch && m->learner))
                return finding_add(e, m->address, NULL, "%s: initial-cluster-token: %s, but %s points to %s",
                                   DH_ETCD_CONFIG, token, DH_ETCD_LATEST, expected ?: "nothing");
        return NULL;
}

void check_config_own(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        Finding *f;

        if (!is_comparable(e, facts))
                return;

        if (!member_never_started(m) && !streq(facts->config.name, m->name))
                f = finding_add(e, m->address, NULL, "%s: name: %s, but the member is %s", DH_ETCD_CONFIG,
                                facts->config.name ?: "", m->name ?: "");
        else if (!streq(facts->config.initial_advertise_peer_urls, m->peer_url) &&
                 !find_right_peer_url(e->view, m, facts))
                f = finding_add(e, m->address, NULL, "%s: initial-advertise-peer-urls: %s, but the member has %s",
                                DH_ETCD_CONFIG, facts->config.initial_advertise_peer_urls ?: "", m->peer_url ?: "");
        else
                f = compare_cluster_id(e, m, facts);

        finding_command(f, m->address, "cat -n %s", DH_ETCD_CONFIG,
                        advise_text("do not restart dh-etcd until it is corrected"));
}

void check_config_strict(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->facts.has_config || h->facts.config.strict_reconfig_check || h->role == ROLE_JOINING)
                return;

        f = finding_add(e, h->address, NULL, "%s: strict-reconfig-check: false", DH_ETCD_CONFIG);
        finding_command(f, h->address, "sed -i '/^strict-reconfig-check:/d' %s", DH_ETCD_CONFIG,
                        advise_text("etcd reads it at its next start"));
}

void check_config_force(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->facts.config.force_new_cluster || h->role == ROLE_JOINING)
                return;

        f = finding_add(e, h->address, NULL, "%s: force-new-cluster: true", DH_ETCD_CONFIG);
        finding_command(f, h->address, "sed -i '/^force-new-cluster:/d' %s", DH_ETCD_CONFIG);
}

void check_settings_ignored(Examiner *e, const ViewHost *h) {
        STRV_FOREACH (line, h->facts.ignored_settings) {
                _cleanup_free_ char *path = xstrndup(*line, strcspn(*line, ":"));
                Finding *f = finding_add(e, h->address, *line, "%s", *line);

                finding_command(f, h->address, "cat -n %s", SHELL_PATH(path, "FILE"),
                                advise_text("correct it by hand"));
        }
}

/* ---- shared settings ---- */

/* Returns the shared settings of a host whose member has started, or NULL. */
static const json_t *settings_of(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);

        if (!m || member_never_started(m) || (m->id == v->job.leaving && h->role != ROLE_LEAVING))
                return NULL;
        return json_is_object(h->facts.config.all_settings) ? h->facts.config.all_settings : NULL;
}

/* Counts the members from before the job that have these settings. */
static size_t count_alike(const View *v, const json_t *settings) {
        size_t n = 0;

        FOREACH_VIEW_HOST (h, v)
                n += !is_new_node(h) && settings_of(v, h) && json_equal(settings_of(v, h), settings);
        return n;
}

static const ViewHost *usual_host(const View *v) {
        const ViewHost *usual = NULL;
        size_t most = 0;

        FOREACH_VIEW_HOST (h, v) {
                size_t n = is_new_node(h) || !settings_of(v, h) ? 0 : count_alike(v, settings_of(v, h));

                if (n > most || (n > 0 && n == most && h->this_host)) {
                        most = n;
                        usual = h;
                }
        }
        return usual;
}

static bool a_member_has(const View *v, const char *key, const char *value) {
        FOREACH_VIEW_HOST (h, v)
                if (!is_new_node(h) && settings_of(v, h) && streq(json_get_string(settings_of(v, h), key), value))
                        return true;
        return false;
}

/* Where the members differ among themselves, a new node may have the value of any of them. */
static void compare_setting(Examiner *e, const ViewHost *h, const ViewHost *usual, const char *key) {
        const char *value = json_get_string(settings_of(e->view, h), key);
        const char *expected = json_get_string(settings_of(e->view, usual), key);
        Finding *f;

        if (streq(value, expected) || (is_new_node(h) && a_member_has(e->view, key, value)))
                return;

        f = finding_add(e, h->address, key, "%s: %s is %s on this member, but %s on %s", DH_ETCD_CONFIG, SHORT(key),
                        SHORT(value ?: "not set"), SHORT(expected ?: "not set"), usual->address);
        finding_command(f, h->address, "cat -n %s", DH_ETCD_CONFIG,
                        advise_text("once it is corrected, restart dh-etcd, one member at a time"));
}

static void compare_settings(Examiner *e, const ViewHost *h) {
        const json_t *settings = settings_of(e->view, h);
        const ViewHost *usual = usual_host(e->view);
        const char *key;
        json_t *value;

        if (!settings || !usual)
                return;

        json_object_foreach ((json_t *) settings_of(e->view, usual), key, value)
                compare_setting(e, h, usual, key);
        json_object_foreach ((json_t *) settings, key, value)
                if (!json_object_get(settings_of(e->view, usual), key))
                        compare_setting(e, h, usual, key);
}

void check_member_settings(Examiner *e, const ViewHost *h) {
        if (!is_new_node(h))
                compare_settings(e, h);
}

void check_new_node_settings(Examiner *e, const ViewHost *h) {
        if (is_new_node(h))
                compare_settings(e, h);
}

void check_settings_unknown(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        if (facts && facts->config.settings_error)
                add_unchecked(e, m->address, "its settings", PLAIN(facts->config.settings_error));
}
