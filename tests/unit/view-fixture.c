/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "view-fixture.h"

#include "test-util.h"

#define CLUSTER_ID 0xc1U
#define HOST_FACTS                                                                                                     \
        "{'version':'" DHETCD_VERSION "','cluster_id':'c12345678','has_package':true,'has_config':true,"               \
        "'addresses':['10.0.0.%1$d'],'state_free_bytes':9000000000,'data_parent_free_bytes':9000000000,"               \
        "'config':{'name':'etcd-%1$d','initial_cluster':'" LIST "','initial_cluster_state':'new',"                     \
        "'initial_cluster_token':'c12345678','initial_advertise_peer_urls':'https://10.0.0.%1$d:2380',"                \
        "'strict_reconfig_check':true,'force_new_cluster':false,'all_settings':{'max-txn-ops':'500'}},"                \
        "'certificates':[{'file':'/peer.crt','not_before_usec':1,'not_after_usec':1760000000000000}],"                 \
        "'authority_files':[{'file':'/ca.crt','not_before_usec':1,'not_after_usec':1760000000000000}],"                \
        "'data_directory':{'path':'/var/lib/etcd/dh/c12345678','state':'in-use','free_bytes':9000000000},"             \
        "'unit':{'active_state':'active','user':'etcd'},'lock':null,'journal':['ready to serve'],'etcd_uid':70,"       \
        "'data_parent':{'uid':70,'gid':80},'open_jobs':[],'root_client_lacks':[],"                                     \
        "'data_owners':[{'path':'','uid':70,'gid':80},{'path':'member','uid':70,'gid':70}]}"
#define ENDPOINT(n) "{'url':'https://10.0.0." #n ":2379','cluster_id':'c1','member_id':'a" #n "'}"
#define FOLDER(name) "{'folder':'" name "','logged_in':true,'endpoints':[" ENDPOINT(1) "," ENDPOINT(2) "]}"
#define SURVEY                                                                                                         \
        "{'failures':[],'peers':[{'url':'https://10.0.0.%d:2380'}],'clients':[" FOLDER("acl-ro") "," FOLDER(           \
                "root") "],"                                                                                           \
                        "'package':{'endpoints':['https://10.0.0.1:2379','https://10.0.0.2:2379']},"                   \
                        "'cnf':{'nodes':[{'host':'dh1','addresses':['10.0.0.1']},{'host':'dh2','addresses':['10.0.0."  \
                        "2']}]}}"

json_t *fixture_parse(const char *text) {
        _cleanup_free_ char *copy = strdup(text);
        json_t *v;

        assert_non_null(copy);
        for (char *p = copy; *p; p++)
                *p = *p == '\'' ? '"' : *p;
        v = json_loads(copy, JSON_DECODE_ANY, NULL);
        assert_non_null(v);
        return v;
}

static json_t *member(int n) {
        return json_pack("{si so so so ss ss}", "id", 0xa0 + n, "name", json_sprintf("etcd-%d", n), "address",
                         json_sprintf("10.0.0.%d", n), "peer_url", json_sprintf("https://10.0.0.%d:2380", n), "health",
                         "healthy", "version", "3.5.37");
}

static json_t *host(int n) {
        _cleanup_free_ char *facts = format(HOST_FACTS, n), *survey = format(SURVEY, n == 1 ? 2 : 1);

        return json_pack("{so si so so s{ss si si}}", "address", json_sprintf("10.0.0.%d", n), "role", ROLE_MEMBER,
                         "facts", fixture_parse(facts), "survey", fixture_parse(survey), "admin", "user", "iris", "uid",
                         80, "gid", 80);
}

json_t *fixture_healthy(void) {
        return json_pack("{s[oo] ss sb s[oo]}", "members", member(1), member(2), "list", "quorum", "id_is_own", 1,
                         "hosts", host(1), host(2));
}

void fixture_set(json_t *description, const char *path, const char *value) {
        _cleanup_free_ char *copy = strdup(path);
        char *saved, *word = strtok_r(copy, ".", &saved);
        json_t *v = description;

        for (char *next; (next = strtok_r(NULL, ".", &saved)); word = next) {
                v = json_is_array(v) ? json_array_get(v, strtoul(word, NULL, 10)) : json_object_get(v, word);
                assert_non_null(v);
        }
        if (!json_is_array(v))
                assert_int_equal(json_object_set_new(v, word, fixture_parse(value)), 0);
        else if (strtoul(word, NULL, 10) == json_array_size(v))
                assert_int_equal(json_array_append_new(v, fixture_parse(value)), 0);
        else
                assert_int_equal(json_array_set_new(v, strtoul(word, NULL, 10), fixture_parse(value)), 0);
}

void fixture_add_node(json_t *description, bool started) {
        json_t *node = host(3);

        json_object_set_new(node, "role", json_integer(ROLE_JOINING));
        json_array_append_new(json_object_get(description, "hosts"), node);
        if (!started) {
                fixture_set(node, "facts.has_config", "false");
                fixture_set(node, "facts.config", "{}");
                fixture_set(node, "facts.unit", "{'load_state':'not-found','active_state':'inactive'}");
                fixture_set(node, "facts.data_directory", "{}");
                fixture_set(node, "survey", "{'listen':true,'peers':[],'etcd':{'version':'3.5.37'}}");
                return;
        }

        json_array_append_new(json_object_get(description, "members"), member(3));
        fixture_set(description, "members.2.learner", "true");
        for (size_t i = 0; i < 3; i++) {
                json_t *one = json_array_get(json_object_get(description, "hosts"), i);

                fixture_set(one, "survey.clients.0.endpoints.2", ENDPOINT(3));
                fixture_set(one, "survey.clients.1.endpoints.2", ENDPOINT(3));
        }
}

static int index_of(const char *word, const char *const *words) {
        for (int i = 0; words[i]; i++)
                if (streq(words[i], word))
                        return i;
        return 0;
}

static Error *read_error(const json_t *object, const char *key) {
        const char *text = json_get_string(object, key);

        return text ? error_new("%s", text) : NULL;
}

static void read_member(const json_t *entry, ViewMember *m) {
        static const char *const healths[] = { "not started", "no answer", "other member", "no leader",
                                               "alarm",       "lagging",   "healthy",      NULL };
        static const char *const data[] = { "unknown", "agrees", "differs", "disputed", NULL };
        json_t *peers = json_object_get(entry, "active_peers");

        *m = (ViewMember){
                .id = (uint64_t) json_get_integer(entry, "id", 0),
                .name = json_get_string(entry, "name"),
                .peer_url = json_get_string(entry, "peer_url"),
                .learner = json_is_true(json_object_get(entry, "learner")),
                .health = (MemberHealth) index_of(json_get_string(entry, "health"), healths),
                .data = (MemberData) index_of(json_get_string(entry, "data"), data),
                .joined = { .usec = (uint64_t) json_get_integer(entry, "joined", 0),
                            .by_job = json_is_true(json_object_get(entry, "by_job")) },
                .lag = (uint64_t) json_get_integer(entry, "lag", 0),
                .error = read_error(entry, "error"),
                .status.cluster_id = (uint64_t) json_get_integer(entry, "cluster_id", CLUSTER_ID),
                .status.db_size = (uint64_t) json_get_integer(entry, "db_size", 1000),
                .status.db_size_in_use = (uint64_t) json_get_integer(entry, "db_size_in_use", 0),
                .has_metrics = peers || json_object_get(entry, "quota"),
                .metrics.quota = (uint64_t) json_get_integer(entry, "quota", 0),
                .metrics.size = (uint64_t) json_get_integer(entry, "db_size", 1000),
                .metrics.n_active_peers = json_array_size(peers),
        };
        m->unverified = json_is_true(json_object_get(entry, "unverified"));
        m->silent = m->health == MEMBER_NO_ANSWER && !m->unverified;
        for (size_t i = 0; i < json_array_size(peers); i++)
                m->metrics.active_peers[i] = (uint64_t) json_integer_value(json_array_get(peers, i));
        snprintf(m->address, sizeof(m->address), "%s", json_get_string(entry, "address") ?: "");
        snprintf(m->status.version, sizeof(m->status.version), "%s", json_get_string(entry, "version") ?: "");
}

static void read_host(const json_t *entry, ViewHost *h) {
        const json_t *admin = json_object_get(entry, "admin");

        *h = (ViewHost){
                .this_host = streq(json_get_string(entry, "address"), "10.0.0.1"),
                .role = (HostRole) json_get_integer(entry, "role", ROLE_BYSTANDER),
                .error = read_error(entry, "error"),
                .changed = json_is_true(json_object_get(entry, "changed")),
                .clock_skew = json_get_integer(entry, "skew", 0) * (int64_t) USEC_PER_SEC,
                .survey_times.answered = (uint64_t) json_get_integer(entry, "survey_seconds", 8) * USEC_PER_SEC,
                .admin = { copy_or_null(json_get_string(admin, "user")), (uint32_t) json_get_integer(admin, "uid", 0),
                           (uint32_t) json_get_integer(admin, "gid", 0) },
                .admin_error = read_error(entry, "admin_error"),
        };
        strcpy(h->cannot_reach, json_get_string(entry, "cannot_reach") ?: "");
        snprintf(h->address, sizeof(h->address), "%s", json_get_string(entry, "address") ?: "");

        /* An answer that is invalid counts as none. */
        (void) (host_facts_read(json_object_get(entry, "facts"), &h->facts, NULL) < 0);
        (void) (survey_answer_read(json_object_get(entry, "survey"), &h->survey, NULL) < 0);
        (void) (deephaven_facts_read(json_object_get(entry, "deephaven"), &h->deephaven, NULL) < 0);
        h->deephaven.host = h->address;
        h->survey_error = read_error(entry, "survey_error");
        if (json_get_string(entry, "logs"))
                strv_append(&h->journal, json_get_string(entry, "logs"));
}

/* Takes an object that maps member IDs to "NOSPACE" or "CORRUPT". */
static EtcdAlarms read_alarms(json_t *description) {
        EtcdAlarms alarms = {};
        const char *member;
        json_t *type;

        json_object_foreach (description, member, type)
                alarms.items[alarms.n_items++] = (EtcdAlarm){
                        .type = streq(json_string_value(type), "NOSPACE") ? ETCD_ALARM_NOSPACE : ETCD_ALARM_CORRUPT,
                        .member_id = etcd_id_from_text(member),
                };
        return alarms;
}

void fixture_view(json_t *description, View *ret) {
        static const char *const sources[] = { "none", "one member", "quorum", NULL };
        const json_t *members = json_object_get(description, "members"), *hosts = json_object_get(description, "hosts");
        ViewCluster *c = &ret->cluster;

        *ret = (View){
                .now = NOW,
                .after_undo = json_is_true(json_object_get(description, "after_undo")),
                .cluster = {
                        .source = (ListSource) index_of(json_get_string(description, "list"), sources),
                        .list = calloc(1, sizeof(EtcdMembers)),
                        .error = read_error(description, "list_error"),
                        .error_code = json_is_true(json_object_get(description, "login_refused")) ? -EACCES : 0,
                        .id_is_own = json_is_true(json_object_get(description, "id_is_own")),
                        .members = calloc(json_array_size(members) + 1, sizeof(ViewMember)),
                        .n_members = json_array_size(members),
                        .strangers = calloc(1, sizeof(ViewStranger)),
                        .leader = 0xa1,
                        .auth_off = json_is_true(json_object_get(description, "auth_off")),
                        .alarms = read_alarms(json_object_get(description, "alarms")),
                        .alarms_error = read_error(description, "alarms_error"),
                        .data_error = read_error(description, "data_error"),
                },
                .hosts = calloc(json_array_size(hosts) + 1, sizeof(ViewHost)),
                .n_hosts = json_array_size(hosts),
                .job.vendor_cluster_id = json_get_string(description, "vendor_cluster_id"),
                .job.from_backup = json_get_integer(description, "backup_bytes", 0) > 0,
                .job.backup_bytes = (uint64_t) json_get_integer(description, "backup_bytes", 0),
                .job.before_installer = json_is_true(json_object_get(description, "before_installer")),
                .job.after_installer = json_is_true(json_object_get(description, "after_installer")),
                .job.may_upgrade = json_is_true(json_object_get(description, "may_upgrade")),
                .job.force = json_is_true(json_object_get(description, "force")),
                .job.leaving = (uint64_t) json_get_integer(description, "leaving", 0),
        };
        assert_true(c->list && c->members && c->strangers && ret->hosts);
        c->list->cluster_id = CLUSTER_ID;
        if (json_get_string(description, "side")) {
                ret->sides[ret->n_sides++] = (ViewSide){ .revision = 7, .keys = -1 };
                strv_append(&ret->sides[0].members, json_get_string(description, "side"));
        }
        if (json_get_string(description, "schedule")) {
                ret->schedules = calloc(1, sizeof(ViewSchedule));
                assert_non_null(ret->schedules);
                ret->schedules[ret->n_schedules++] = (ViewSchedule){
                        .node = strdup(json_get_string(description, "schedule")),
                        .description = strdup("the addition"),
                        .refusal = read_error(description, "schedule_refusal"),
                };
        }
        if (json_object_get(description, "removed"))
                assert_int_equal(membership_record_read(json_object_get(description, "removed"), &ret->removed, NULL),
                                 0);
        ret->installer.unusable = pool_take(&ret->pool, read_error(description, "installer_unusable"));
        ret->installer.denied = json_is_true(json_object_get(description, "installer_denied"));
        ret->installer.temporary = json_get_string(description, "installer_temporary");
        ret->installer.temporary_is_scheduled = json_is_true(json_object_get(description, "installer_scheduled"));
        ret->installer.cnf_fault = json_get_string(description, "installer_cnf");
        ret->installer.site.dir = "/installer";
        if (json_object_get(description, "further_node")) {
                ret->further_nodes = pool_calloc(&ret->pool, 1, sizeof(DeephavenFacts));
                assert_non_null(ret->further_nodes);
                assert_int_equal(deephaven_facts_read(json_object_get(description, "further_node"),
                                                      ret->further_nodes + ret->n_further_nodes++, NULL),
                                 0);
        }
        if (json_object_get(description, "change")) {
                ret->changes = pool_calloc(&ret->pool, 1, sizeof(ClusterChange));
                assert_non_null(ret->changes);
                ret->changes[ret->n_changes++] = (ClusterChange){
                        .reason = (RestartReason) json_get_integer(description, "change", 0),
                        .job = "0badcafe",
                        .host = "10.0.0.1",
                        .usec = 100 * USEC_PER_SEC,
                };
        }
        if (json_get_string(description, "awaited"))
                strv_append(&ret->awaited_running, json_get_string(description, "awaited"));
        if (json_get_string(description, "stranger"))
                c->strangers[c->n_strangers++] =
                        (ViewStranger){ strdup(json_get_string(description, "stranger")), 0xc2, 0xb1 };
        for (size_t i = 0; i < c->n_members; i++)
                read_member(json_array_get(members, i), c->members + i);
        for (size_t i = 0; i < ret->n_hosts; i++)
                read_host(json_array_get(hosts, i), ret->hosts + i);
}
