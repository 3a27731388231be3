/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Every check, on views: a healthy cluster, in which one thing after another is made wrong. */

#include "issue-certificate.h"
#include "test-util.h"
#include "protocol/displaced.h"
#include "view-fixture.h"
#include "basic/advice.h"
#include "disk/history/history.h"

#define CHANGES_MAX 8U
#define F "hosts.1.facts."
#define S "hosts.1.survey."
#define M "members.1."
#define NEW "hosts.2.facts."
/* clang-format off */
#define FAILED(line)                                                                                                   \
        { M "health", "'no answer'" }, { F "unit.active_state", "'failed'" }, { F "journal", "['" line "']" }
#define ASIDE { F "set_aside", "[{'path':'/old','job':'0badcafe','bytes':3145728}]" }
#define REJECTS(source)                                                                                                \
        { "hosts.0.logs", "'embed: rejected connection from \\\"" source ":4711\\\" (error \\\"no such name\\\")'" }
#define LOGIN_TIMES_OUT { S "clients.0.login_error", "'timed out'" }, { S "clients.0.login_unknown", "true" }
#define LEARNER { M "learner", "true" }, { M "health", "'not started'" }
#define LOCALHOST { "members.0.peer_url", "'http://localhost:2380'" }, LEARNER
/* clang-format on */

typedef struct Change {
        const char *path, *value;
} Change;

static bool row_has_failed[256];

static void apply(json_t *facts, const Change set[static CHANGES_MAX]) {
        for (size_t i = 0; i < CHANGES_MAX && set[i].path; i++)
                fixture_set(facts, set[i].path, set[i].value);
}

static void run(json_t *facts, Moment moment, const json_t *baseline, Findings *ret) {
        _cleanup_(view_done) View v = {};

        fixture_view(facts, &v);
        checks_run(&v, moment, baseline, ret);
        assert_true(n_checks <= ELEMENTSOF(row_has_failed));
        for (const Finding *f = ret->first; f; f = f->next)
                row_has_failed[f->check - checks] = true;
}

static json_t *examine(json_t *facts) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        json_t *list = json_array();
        _cleanup_(findings_done) Findings findings = {};

        run(facts, MOMENT_DOCTOR, NULL, &findings);
        for (const Finding *f = findings.first; f; f = f->next) {
                FindingRecord record;

                record = finding_to_record(f, &pool);
                assert_int_equal(json_array_append_new(list, finding_record_write(&record)), 0);
        }
        return list;
}

/* Returns the messages of all findings that stop a job. */
static char *refusals(json_t *facts, Moment moment, const json_t *baseline, json_t **ret_baseline) {
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_strv_ char **messages = NULL;

        run(facts, moment, baseline, &findings);
        for (const Finding *f = findings.first; f; f = f->next) {
                _cleanup_free_ Error *message = finding_to_message(f);

                if (finding_refuses(f, moment))
                        strv_append(&messages, message->text);
        }
        if (ret_baseline)
                *ret_baseline = TAKE_PTR(findings.baseline);
        return strv_join(messages, "; ");
}

static void assert_refusal(size_t row, const char *said, const char *words) {
        if (words ? !strstr(said, words) : said[0] != '\0')
                fail_msg("row %zu: \"%s\"", row, said);
}

static void test_healthy(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = examine(facts);

        assert_true(json_is_array(findings));
        assert_int_equal(json_array_size(findings), 0);
}

/* ---- the doctor ---- */

static const struct {
        const char *id, *host, *evidence, *command;
        bool fixable;
        Change set[CHANGES_MAX];
} table[] = {
        { "host-silent",
          "10.0.0.2",
          "no route",
          "ssh root@10.0.0.2",
          false,
          { { "hosts.1.facts", "null" }, { "hosts.1.error", "'no route'" } } },
        { "root-client-missing",
          "10.0.0.2",
          "client/root/password",
          "unpackage-client",
          false,
          { { F "root_client_lacks", "['password']" } } },
        { "cluster-silent",
          NULL,
          "refused",
          "rescue",
          false,
          { { "list", "'one member'" }, { "list_error", "'refused'" }, { M "health", "'no answer'" } } },
        { "cluster-silent", /* the member only has to be started: no rescue */
          NULL,
          "refused",
          "what each member answers",
          false,
          { { "list", "'one member'" },
            { "list_error", "'refused'" },
            { M "health", "'no answer'" },
            { F "unit.active_state", "'inactive'" } } },
        { "cluster-silent", /* a majority answers: no rescue */
          NULL,
          "refused",
          "what each member answers",
          false,
          { { "list", "'one member'" }, { "list_error", "'refused'" } } },
        { "history-damaged",
          "10.0.0.2",
          "entry 3",
          "dhetcd recover --all",
          false,
          { { F "history", "{'damage':'entry 3'}" } } },
        { "history-damaged",
          "10.0.0.2",
          "unreadable",
          "mv " HISTORY_STATE_PATH " ",
          false,
          { { F "history", "{'damage':'unreadable','damaged_file':'" HISTORY_STATE_PATH "'}" } } },
        { "history-damaged",
          "10.0.0.2",
          "mentions",
          "mv " HISTORY_PATH " ",
          false,
          { { F "history", "{'damage':'mentions " HISTORY_STATE_PATH "','damaged_file':'" HISTORY_PATH "'}" } } },
        { "cluster-split",
          "10.0.0.2",
          "without a quorum; revision: 7; keys: unknown",
          "dhetcd abandon 10.0.0.2",
          false,
          { { "side", "'10.0.0.2'" } } },
        { "cluster-split",
          "10.0.0.9",
          "cannot be examined",
          "dhetcd abandon 10.0.0.9",
          false,
          { { "hosts.0.facts.history", "{'state':{'rivals':['10.0.0.9']}}" } } },
        { "host-behind",
          "10.0.0.2",
          "disk full",
          "dhetcd recover --all",
          false,
          { { F "history", "{'state':{'behind':1,'failure':'disk full'}}" } } },
        { "former-member",
          "10.0.0.1",
          "job 0badcafe",
          "dhetcd history",
          false,
          { { "members.0.address", "'10.0.0.9'" }, { "hosts.0.facts.left_by", "'0badcafe'" } } },
        { "timer-idle",
          "10.0.0.1",
          "dhetcd-doctor.timer is enabled",
          "systemctl disable --now dhetcd-doctor.timer",
          false,
          { { "hosts.0.facts.nights", "{'doctor_timer':true}" },
            { "members.0.address", "'10.0.0.9'" },
            { "hosts.0.facts.left_by", "'0badcafe'" } } },
        { "job-unfinished",
          NULL,
          "a renewal",
          "dhetcd renew --continue",
          false,
          { { "hosts.0.facts.unfinished",
              "{'job':'0badcafe','what':'a renewal','resume':'dhetcd renew --continue','restart':''}" } } },
        { "host-awaited",
          "10.0.0.9",
          "peer port answers",
          "systemctl disable --now dh-etcd",
          false,
          { { "awaited", "'10.0.0.9'" } } },
        { "former-member",
          "10.0.0.1",
          "member ff,",
          "systemctl disable --now",
          false,
          { { "members.0.address", "'10.0.0.9'" },
            { "hosts.0.facts.unit.unit_file_state", "'enabled'" },
            { "hosts.0.facts.identity", "{'cluster_id':193,'member_id':255}" } } },
        { "backup-keys-fell",
          NULL,
          "has 3 keys",
          "plan restore 0000000a",
          false,
          { { F "nights",
              "{'last_night':{'job':'0badcafe','reason':'nightly','usec':5,'keys':3,'fell_from':'0000000a'}}" } } },
        { "backup-incomplete",
          NULL,
          "data only",
          "--nightly",
          false,
          { { F "nights", "{'data_only':true,'last_night':{'job':'0badcafe','reason':'nightly','usec':5}}" } } },
        { "backup-unverified",
          NULL,
          "passed a verification",
          "--nightly",
          false,
          { { F "nights", "{'doctor_timer':true,'notifies':true}" } } },
        { "backup-not-copied",
          NULL,
          "only on 10.0.0.2",
          "--nightly",
          false,
          { { "hosts.0.facts.nights", "{'doctor_timer':true,'notifies':true,'verified_usec':5}" },
            { F "nights", "{'copies_wanted':2,'last_night':{'job':'0badcafe','reason':'nightly','usec':5}}" } } },
        { "single-job-host",
          NULL,
          "does not reach 10.0.0.1",
          "dhetcd doctor",
          false,
          { { "hosts.1.cannot_reach", "'10.0.0.1'" } } },
        { "key-of-former-member",
          NULL,
          "10.0.0.9 is no longer a member",
          "dhetcd setup --remove 10.0.0.9",
          false,
          { { F "logins", "[{'address':'10.0.0.1'},{'address':'10.0.0.9'}]" } } },
        { "key-of-former-member",
          "10.0.0.2",
          "root@dh9",
          "authorized_keys",
          false,
          { { F "logins", "[{'address':'10.0.0.9','comment':'root@dh9'}]" } } },
        { "key-of-new-node",
          NULL,
          "10.0.0.9 is set up but not added yet",
          "if it will not be added",
          false,
          { { F "logins", "[{'address':'10.0.0.1','waits':true},{'address':'10.0.0.9','waits':true}]" } } },
        { "notification-unset",
          "10.0.0.2",
          "MAIL_TO=",
          "--test-notification",
          false,
          { { F "nights", "{'doctor_timer':true,'verified_usec':5}" } } },
        { "schedule-missed",
          "10.0.0.2",
          "job 0123abcd has the cause",
          "dhetcd unschedule 10.0.0.9",
          false,
          { { F "nights", "{'schedules':[{'nodes':['10.0.0.9'],'state':'missed','date':'Sat','job':'0123abcd'}]}" } } },
        { "schedule-missed",
          "10.0.0.2",
          "but has not started",
          "journalctl",
          false,
          { { F "nights", "{'schedules':[{'nodes':['10.0.0.9'],'state':'overdue','date':'Sat'}]}" } } },
        { "timer-settings",
          "10.0.0.2",
          "until it is restarted",
          "systemctl restart 'dhetcd-add@10.0.0.9.timer'",
          false,
          { { F "nights",
              "{'schedules':[{'nodes':['10.0.0.9'],'state':'pending','date':'Sat','fault':'not-armed'}]}" } } },
        { "timer-settings",
          "10.0.0.2",
          "It is waiting for time-sync.target and wait.service",
          "systemctl status 'wait.service'",
          false,
          { { F "nights", "{'schedules':[{'nodes':['10.0.0.9'],'state':'stopped','date':'Sat','fault':'waiting',"
                          "'waits_for':['time-sync.target','wait.service']}]}" } } },
        { "schedule-stopped",
          "10.0.0.2",
          "stopped or masked",
          "enable --now dhetcd-add@10.0.0.9.timer",
          false,
          { { F "nights", "{'schedules':[{'nodes':['10.0.0.9'],'state':'stopped','date':'Sat'}]}" } } },
        { "schedule-refused",
          "10.0.0.1",
          "would be refused now: no route",
          "dhetcd doctor",
          false,
          { { "schedule", "'10.0.0.9'" }, { "schedule_refusal", "'no route'" } } },
        { "not-checked", "10.0.0.1", "has timed out", "dhetcd doctor", false, { { "schedule", "'10.0.0.9'" } } },
        { "journal-volatile",
          "10.0.0.2",
          "lost at the next boot",
          "journalctl --flush && systemd-tmpfiles --create --prefix=/var/log/journal",
          false,
          { { F "nights", "{'journal_lost':'runtime'}" } } },
        { "journal-volatile",
          "10.0.0.2",
          "lacks the steps of a job",
          "zz-levels.conf && systemctl restart systemd-journald",
          false,
          { { F "nights", "{'journal_drops_steps':true}" } } },
        { "other-etcd",
          "10.0.0.2",
          "the next boot starts it",
          "systemctl disable --now etcd.service",
          false,
          { { F "other_etcd", "{'unit':'etcd.service'}" } } },
        { "notification-failed",
          "10.0.0.2",
          "retried: 2",
          "journalctl",
          false,
          { { F "nights", "{'undelivered':2}" } } },
        { "backup-old",
          "10.0.0.2",
          "hours old",
          "dhetcd backup",
          false,
          { { F "backup", "{'job':'0badcafe','usec':5,'nightly':true}" } } },
        { "alarm", NULL, "NOSPACE", "dhetcd defrag --compact", false, { { "alarms", "{'a1':'NOSPACE'}" } } },
        { "alarm", NULL, "NOSPACE on ff:", "dhetcd defrag --compact", false, { { "alarms", "{'ff':'NOSPACE'}" } } },
        { "alarm",
          NULL,
          "cannot tell whose is wrong",
          "alarm list",
          false,
          { { "alarms", "{'a1':'NOSPACE','0':'CORRUPT'}" }, { M "data", "'differs'" } } },
        { "alarm",
          NULL,
          "CORRUPT",
          "alarm list",
          false,
          { { "alarms", "{'a2':'CORRUPT'}" }, { M "data", "'differs'" } } },
        { "auth-off", NULL, "authentication is off", "auth enable", false, { { "auth_off", "true" } } },
        { "data-damaged",
          "10.0.0.2",
          "invalid database",
          "dhetcd replace --move-data-aside 10.0.0.2 10.0.0.2",
          false,
          { FAILED("panic: invalid database") } },
        { "data-damaged",
          "10.0.0.2",
          "invalid database",
          "dhetcd rescue",
          false,
          { FAILED("panic: invalid database"), { "list", "'one member'" } } },
        { "data-damaged",
          "10.0.0.2",
          "invalid database",
          "dhetcd restore",
          false,
          { FAILED("panic: invalid database"),
            { "list", "'one member'" },
            { "hosts.0.facts.data_directory.state", "'empty'" } } },
        { "voter-silent",
          "10.0.0.2",
          "peer.key: permission denied",
          "chown -hR etcd /etc/etcd/dh/c12345678 &&",
          false,
          { FAILED("panic: open /etc/etcd/dh/../../peer.key: permission denied") } },
        { "data-set-aside",
          "10.0.0.2",
          "/old: 3 MiB, of job 0badcafe, 1970-01-01",
          "dhetcd prune-data",
          false,
          { ASIDE } },
        { "room-low",
          "10.0.0.2",
          "0 MiB free",
          "dhetcd prune-data",
          false,
          { ASIDE, { F "data_directory.free_bytes", "1" } } },
        { "room-low",
          "10.0.0.2",
          "0 MiB free",
          "df -h",
          false,
          { { F "set_aside", "[{'path':'/old','job':'0badcafe','bytes':3145728,'elsewhere':true}]" },
            { F "data_directory.free_bytes", "1" } } },
        { "certificate-ends",
          "10.0.0.2",
          "/acl/cert expires on",
          "dhetcd renew",
          false,
          { { F "client_certificates", "[{'file':'/acl/cert','not_after_usec':1750000000000001}]" } } },
        { "dead-learner",
          "10.0.0.2",
          "never started",
          "member remove a2",
          true,
          { LEARNER,
            { M "name", "''" },
            { F "data_directory.state", "'empty'" },
            { F "unit.active_state", "'failed'" } } },
        { "dead-learner",
          "10.0.0.2",
          "never started",
          "member remove a2",
          true,
          { LEARNER, { M "name", "''" }, { "hosts.1.facts", "null" } } },
        { "dead-learner", "10.0.0.2", "does not answer", "member remove a2", false, { LEARNER } },
        { "dead-learner",
          "10.0.0.2",
          "never started",
          "member remove a2",
          false,
          { LEARNER,
            { M "name", "''" },
            { "hosts.1.facts", "null" },
            { "hosts.0.facts.open_jobs", "[{'job':'x'}]" } } },
        { "learner-left", "10.0.0.2", "no job", "remove a2", false, { { M "learner", "true" } } },
        { "phantom-voter",
          "10.0.0.2",
          "never started",
          "member remove a2",
          false,
          { { M "name", "''" }, { M "health", "'not started'" } } },
        { "phantom-voter",
          "10.0.0.2",
          "neither its data",
          "dhetcd remove 10.0.0.2",
          false,
          { { M "health", "'no answer'" },
            { F "data_directory.state", "'absent'" },
            { F "unit.active_state", "'inactive'" } } },
        { "phantom-voter",
          "10.0.0.2",
          "at which a different member",
          "member remove a2",
          false,
          { { M "health", "'other member'" } } },
        { "voter-silent",
          "10.0.0.2",
          "timed out",
          "systemctl start dh-etcd",
          false,
          { { M "health", "'no answer'" }, { M "error", "'timed out'" }, { F "unit.active_state", "'failed'" } } },
        { "voter-silent",
          "10.0.0.2",
          "timed out",
          "systemctl start dh-etcd.service # if that host is off",
          false,
          { { M "health", "'no answer'" }, { M "error", "'timed out'" }, { "hosts.1.facts", "null" } } },
        { "data-damaged",
          "10.0.0.2",
          "invalid database",
          "systemctl stop dh-etcd.service # Then",
          false,
          { FAILED("panic: invalid database"), { F "unit.active_state", "'activating'" } } },
        { "version-mixed", "10.0.0.2", "3.5.29", "install the same", false, { { M "version", "'3.5.29'" } } },
        { "version-hazard",
          NULL,
          "etcd 3.5.16: ",
          "upgrade",
          false,
          { { "members.0.version", "'3.5.16'" }, { M "version", "'3.5.16'" } } },
        { "version-untested", "10.0.0.2", "3.8.0 is newer than 3.7.5", "lab", false, { { M "version", "'3.8.0'" } } },
        { "version-untested", "10.0.0.2", "is newer than 3.6.18", "lab", false, { { M "version", "'3.6.99'" } } },
        { "version-hazard",
          NULL,
          "upgrade every member to 3.5.32",
          "upgrade",
          false,
          { { "members.0.version", "'3.5.31'" }, { M "version", "'3.5.31'" } } },
        { "version-untested", "10.0.0.2", "3.5.100 is newer", "lab", false, { { M "version", "'3.5.100'" } } },
        { "version-inconsistent", NULL, "3.5.2 can lose writes", "to 3.5.28", false, { { M "version", "'3.5.2'" } } },
        { "version-inconsistent", NULL, "3.4.21 can lose", "to 3.4.42", false, { { M "version", "'3.4.21'" } } },
        { "version-inconsistent", NULL, "in rare cases", "to 3.6.9", false, { { M "version", "'3.6.8'" } } },
        { "dhetcd-version", "10.0.0.2", "0.0.1", "the same package", false, { { F "version", "'0.0.1'" } } },
        { "lock-left",
          "10.0.0.2",
          "has ended there",
          "Unlock s 12345678",
          true,
          { { F "lock", "{'job':'12345678','coordinator':'10.0.0.1'}" } } },
        { "lock-left",
          "10.0.0.2",
          "does not answer",
          "--takeover 12345678",
          false,
          { { F "lock", "{'job':'12345678','coordinator':'10.0.0.7'}" } } },
        { "job-stuck",
          "10.0.0.2",
          "broken",
          "dhetcd recover 12345678",
          false,
          { { F "open_jobs", "[{'job':'12345678','state':'stuck','text':'broken'}]" } } },
        { "job-open",
          "10.0.0.2",
          "running",
          "dhetcd watch 12345678",
          false,
          { { F "open_jobs", "[{'job':'12345678','state':'running','text':''}]" } } },
        { "admin-user-unset",
          "10.0.0.2",
          "does not set",
          "source ",
          false,
          { { "hosts.1.admin", "null" }, { "hosts.1.admin_error", "'does not set DH_ADMIN_USER'" } } },
        { "admin-user-differs", "10.0.0.2", "other", "dh_users", false, { { "hosts.1.admin.user", "'other'" } } },
        { "learner-state-new", "10.0.0.2", "initial-cluster-state: new", "existing", false, { LEARNER } },
        { "learner-data-left",
          "10.0.0.2",
          "not empty",
          "mv /var/lib/etcd/dh/c12345678",
          false,
          { LEARNER, { M "name", "''" } } },
        { "member-count-unequal",
          "10.0.0.2",
          "count is unequal",
          "initial-cluster",
          false,
          { LEARNER, { F "journal", "['error: member count is unequal', 'x']" } } },
        { "cluster-id-mismatch",
          "10.0.0.2",
          "ID mismatch",
          "existing",
          false,
          { LEARNER, { F "journal", "['request cluster ID mismatch']" } } },
        { "cluster-id-mismatch",
          "10.0.0.2",
          "ID mismatch",
          "systemctl disable --now",
          false,
          { { M "address", "'10.0.0.9'" },
            { F "unit.active_state", "'activating'" },
            { F "journal", "['request cluster ID mismatch']" } } },
        { "data-owner", "10.0.0.2", "dh/c12345678 belongs to 0:80", "chown", true, { { F "data_owners.0.uid", "0" } } },
        { "data-owner", "10.0.0.2", "member belongs to 0:70", "chown", true, { { F "data_owners.1.uid", "0" } } },
        { "data-owner",
          "10.0.0.2",
          "dh belongs to 70:70",
          "chown",
          true,
          { { F "data_parent.gid", "70" }, { F "unit.active_state", "'failed'" } } },
        { "data-owner",
          "10.0.0.2",
          "not to svc (71)",
          "chown -R svc:80",
          true,
          { { F "unit.user", "'svc'" }, { F "etcd_uid", "71" } } },
        { "data-owner",
          "10.0.0.2",
          "not to svc (71)",
          "systemctl cat",
          false,
          { { F "unit.user", "'svc'" }, { F "etcd_uid", "71" }, { F "unit.user_changed", "true" } } },
        { "peer-url-wrong",
          "10.0.0.1",
          "has http://localhost:2380",
          "member update a1 --peer-urls=https://10.0.0.1:2380",
          false,
          { LOCALHOST } },
        { "cluster-id-mismatch",
          "10.0.0.2",
          "ID mismatch",
          "dhetcd cluster #",
          false,
          { FAILED("request cluster ID mismatch") } },
        { "config-unusable",
          "10.0.0.2",
          "line 3",
          "cat -n",
          false,
          { { F "has_config", "false" }, { F "config_error", "'bad YAML in line 3'" } } },
        { "config-unusable", "10.0.0.2", "does not exist", "ls -l", false, { { F "has_config", "false" } } },
        { "config-unusable",
          "10.0.0.2",
          "does not exist",
          "unpackage-server",
          false,
          { { F "has_config", "false" }, { F "unit.active_state", "'failed'" } } },
        { "config-list",
          "10.0.0.2",
          "lacks etcd-2=",
          LIST,
          true,
          { { F "config.initial_cluster", "'etcd-1=https://10.0.0.1:2380'" } } },
        { "config-list",
          "10.0.0.2",
          "names etcd-3=",
          LIST,
          true,
          { { F "config.initial_cluster", "'" LIST ",etcd-3=https://10.0.0.3:2380'" } } },
        { "config-state", "10.0.0.2", "existing", "new", true, { { F "config.initial_cluster_state", "'existing'" } } },
        { "config-own", "10.0.0.2", "name: etcd-7", "is corrected", false, { { F "config.name", "'etcd-7'" } } },
        { "config-own",
          "10.0.0.2",
          "10.0.0.9",
          "is corrected",
          false,
          { { F "config.initial_advertise_peer_urls", "'https://10.0.0.9:2380'" } } },
        { "config-own",
          "10.0.0.2",
          "token: other",
          "is corrected",
          false,
          { { F "config.initial_cluster_token", "'other'" } } },
        { "config-strict", "10.0.0.2", "false", "sed", false, { { F "config.strict_reconfig_check", "false" } } },
        { "setting-ignored",
          "10.0.0.2",
          "/a.conf:2: twice",
          "cat -n /a.conf ",
          false,
          { { F "ignored_settings", "['/a.conf:2: twice']" } } },
        { "config-force", "10.0.0.2", "true", "sed", false, { { F "config.force_new_cluster", "true" } } },
        { "certificate-ends",
          "10.0.0.2",
          "/peer.crt expires on",
          "dhetcd renew",
          false,
          { { F "certificates.0.not_after_usec", "1750000000000001" } } },
        { "certificate-ended",
          "10.0.0.2",
          "/peer.crt expired on",
          "dhetcd renew",
          false,
          { { F "certificates.0.not_after_usec", "1750000000000000" } } },
        { "certificate-ended",
          "10.0.0.2",
          "/ca.crt is not valid before",
          "timedatectl",
          false,
          { { F "authority_files.0.not_before_usec", "1750000000000001" } } },
        { "cluster-split",
          "10.0.0.7",
          "member b1 of cluster c2",
          "disable --now",
          false,
          { { "stranger", "'https://10.0.0.7:2379'" } } },
        { "cluster-split",
          "10.0.0.2",
          "cluster 2 instead of c1",
          "dhetcd cluster",
          false,
          { { "id_is_own", "false" }, { M "cluster_id", "2" }, { M "health", "'other member'" } } },
        { "data-differs",
          "10.0.0.2",
          "differs from that of the majority, and either side may lack writes",
          "snapshot save ~/etcd-10.0.0.2.db",
          false,
          { { M "data", "'differs'" } } },
        { "data-differs", NULL, "no majority agrees", "a backup of each side", false, { { M "data", "'disputed'" } } },
        { "voter-behind",
          "10.0.0.2",
          "2000 entries behind",
          "journalctl",
          false,
          { { M "health", "'lagging'" }, { M "lag", "2000" } } },
        { "voter-behind", "10.0.0.2", "has no leader", "journalctl", false, { { M "health", "'no leader'" } } },
        { "peer-unreachable",
          "10.0.0.2",
          "https://10.0.0.1:2380 (bad certificate)",
          "firewalls",
          false,
          { { S "peers.0.error", "'bad certificate'" } } },
        { "client-broken",
          "10.0.0.2",
          "directory root: the login fails (wrong)",
          "client/root",
          false,
          { { S "clients.1.login_error", "'wrong'" } } },
        { "client-broken",
          "10.0.0.2",
          "directories acl-ro, root: https://10.0.0.1:2379 cannot be used (TLS)",
          "client/acl-ro",
          false,
          { { S "clients.0.endpoints.0.error", "'TLS'" }, { S "clients.1.endpoints.0.error", "'TLS'" } } },
        { "client-broken",
          "10.0.0.2",
          "answers for cluster c2",
          "client/root",
          false,
          { { S "clients.1.endpoints.0.cluster_id", "'c2'" } } },
        { "client-broken",
          "10.0.0.2",
          "is not a member of this one",
          "client/root",
          false,
          { { S "clients.1.endpoints.0.member_id", "'b1'" } } },
        { "client-broken",
          "10.0.0.2",
          "password is missing",
          "client/root",
          false,
          { { S "clients.1", "{'folder':'root','error':'password is missing'}" } } },
        { "client-broken",
          "10.0.0.2",
          "https://10.0.0.9:2379 cannot be used",
          "client/root",
          false,
          { { S "clients.1.endpoints", "[{'url':'https://10.0.0.9:2379','error':'x','silent':true}]" } } },
        { "client-incomplete",
          "10.0.0.2",
          "no endpoint reaches the member 10.0.0.1",
          "client/root",
          false,
          { { S "clients.1.endpoints", "[{'url':'https://10.0.0.2:2379'}]" } } },
        { "client-left-over",
          "10.0.0.2",
          "is not the address",
          "client/root",
          true,
          { { S "clients.1.endpoints.2", "{'url':'https://10.0.0.9:2379','error':'x','silent':true}" },
            { "removed", "{'left':[{'address':'10.0.0.9','names':['old']}]}" } } },
        { "client-left-over",
          "10.0.0.2",
          "is not the address",
          "client/root",
          true,
          { { S "clients.1.endpoints.2", "{'url':'https://old:2379','error':'x','silent':true}" },
            { "removed", "{'left':[{'address':'10.0.0.9','names':['old']}]}" } } },
        { "client-left-over",
          "10.0.0.2",
          "is not the address",
          "client/root",
          false,
          { { S "clients.1.endpoints.2", "{'url':'https://10.0.0.9:2379','error':'x','silent':true}" },
            { "removed", "{'left':[{'address':'10.0.0.8','names':['old']}]}" } } },
        { "client-left-over",
          "10.0.0.2",
          "is not the address",
          "client/root",
          false,
          { { S "clients.1.endpoints.2", "{'url':'https://old:2379','error':'x','silent':true}" },
            { "removed", "{'left':[{'address':'10.0.0.1','names':['old']}]}" } } },
        { "client-left-over",
          "10.0.0.2",
          "https://10.0.0.9:2379 is not the address",
          "client/root",
          false,
          { { S "clients.1.endpoints.2", "{'url':'https://10.0.0.9:2379','error':'x','silent':true}" } } },
        { "version-mixed",
          "10.0.0.2",
          "3.6.6; 10.0.0.1 has 3.5.37",
          "install the same",
          false,
          { { M "version", "'3.6.6'" } } },
        { "settings-differ",
          "10.0.0.2",
          "max-txn-ops is not set on this member, but 500 on 10.0.0.1",
          "restart",
          false,
          { { F "config.all_settings", "{}" } } },
        { "settings-differ",
          "10.0.0.2",
          "auth-token is jwt on this member, but not set",
          "restart",
          false,
          { { F "config.all_settings.auth-token", "'jwt'" } } },
        { "package-stale",
          "10.0.0.2",
          "no member has, 10.0.0.9",
          "tar",
          false,
          { { S "package.endpoints.2", "'https://10.0.0.9:2379'" } } },
        { "package-stale",
          "10.0.0.2",
          "lack the member 10.0.0.2",
          "tar",
          false,
          { { S "package.endpoints", "['https://10.0.0.1:2379']" } } },
        { "cnf-stale",
          "10.0.0.1",
          "not members: 10.0.0.9",
          "cnf remove",
          false,
          { { "hosts.0.survey.cnf.nodes.2", "{'addresses':['10.0.0.9']}" } } },
        { "cnf-stale",
          "10.0.0.1",
          "not list these members as etcd nodes: 10.0.0.2",
          "cnf add",
          false,
          { { "hosts.0.survey.cnf.nodes", "[{'addresses':['10.0.0.1']}]" } } },
        { "deephaven-down",
          "10.0.0.2",
          "does not report x as running, but as \"Execution failed\"",
          "sudo -u iris /usr/illumon/latest/bin/dh_monit start x",
          false,
          { { "hosts.1.deephaven", "{'admin':'iris','processes':[{'name':'x','status':'Execution failed'}]}" } } },
        { "deephaven-down",
          "10.0.0.2",
          "Not monitored",
          "unless it was stopped on purpose",
          false,
          { { "hosts.1.deephaven", "{'processes':[{'name':'x','status':'Not monitored','stopped':true},"
                                   "{'name':'y','status':'OK','running':true}]}" } } },
        { "deephaven-down",
          "10.0.0.2",
          "Initializing",
          "dh_monit status x",
          false,
          { { "hosts.1.deephaven", "{'processes':[{'name':'x','status':'Initializing','starting':true}]}" } } },
        { "not-checked",
          "10.0.0.9",
          "dhetcd is not set up on this node",
          "dh_monit summary",
          false,
          { { "further_node", "{'host':'10.0.0.9','outside':true}" } } },
        { "installation-unfinished",
          "10.0.0.2",
          "the installer of job 0badcafe has not run to its end",
          "dhetcd doctor",
          false,
          { { "hosts.1.deephaven", "{'unfinished_by':'0badcafe'}" } } },
        { "not-checked",
          "10.0.0.2",
          "processes could not be checked: monit does not answer",
          "dh_monit summary",
          false,
          { { "hosts.1.deephaven", "{'error':'monit does not answer'}" } } },
        { "room-low",
          "10.0.0.2",
          "has 95 MiB free; etcd needs 512 MiB",
          "df -h",
          false,
          { { F "data_directory.free_bytes", "100000000" } } },
        { "database-fragmented",
          "10.0.0.2",
          "of which 9 MiB are in use",
          "dhetcd defrag",
          false,
          { { M "db_size", "100000000" }, { M "db_size_in_use", "10000000" } } },
        { "database-full",
          "10.0.0.2",
          "has 95 MiB",
          "defrag",
          false,
          { { M "quota", "104857600" }, { M "db_size", "100000000" } } },
        { "not-checked",
          "10.0.0.2",
          "clients and peers could not be checked: old",
          "doctor",
          false,
          { { "hosts.1.survey_error", "'old'" } } },
        { "not-checked",
          "10.0.0.2",
          "timed out",
          "doctor",
          false,
          { { S "failures.0", "'the peer ports: timed out'" } } },
        { "not-checked",
          NULL,
          "same data could not be checked: busy",
          "doctor",
          false,
          { { "data_error", "'busy'" } } },
        { "not-checked",
          NULL,
          "authentication could not be checked: busy",
          "doctor",
          false,
          { { "alarms_error", "'busy'" } } },
        { "not-checked",
          "10.0.0.2",
          "client directories could not be checked: timed out",
          "doctor",
          false,
          { LOGIN_TIMES_OUT } },
        { "not-checked",
          "10.0.0.2",
          "not a directory that can be read",
          "doctor",
          false,
          { { F "data_directory.state", "'unknown'" } } },
        { "room-low",
          "10.0.0.2",
          "free disk space could not be checked",
          "doctor",
          false,
          { { F "data_directory.free_bytes", "-1" } } },
        { "peer-unreachable",
          "10.0.0.2",
          "leave from its address 10.0.0.200, about which the etcd of 10.0.0.1 logs",
          "ip route get 10.0.0.1",
          false,
          { { S "peers.0.error", "'reset'" }, { F "addresses", "['10.0.0.2','10.0.0.200']" }, REJECTS("10.0.0.200") } },
        { "peer-unreachable",
          "10.0.0.2",
          "about 10.9.9.9, which may be a NAT",
          "ip route get",
          false,
          { { S "peers.0.error", "'reset'" }, REJECTS("10.9.9.9") } },
        { "peer-unreachable", /* a connection that timed out was not rejected */
          "10.0.0.2",
          "(timed out)",
          "firewalls",
          false,
          { { S "peers.0.error", "'timed out'" }, { S "peers.0.silent", "true" }, REJECTS("10.0.0.2") } },
        { "client-broken",
          "10.0.0.2",
          "no such name",
          "ls -lL",
          false,
          { { S "clients.0.endpoints.0.error", "'reset'" }, REJECTS("10.0.0.2") } },
        { "not-checked",
          "10.0.0.2",
          "no key file",
          "doctor",
          false,
          { { F "config.settings_error", "'no key file'" } } },
        { "not-checked",
          "10.0.0.1",
          "dh9 does not resolve",
          "doctor",
          false,
          { { "hosts.0.survey.cnf.nodes.1", "{'host':'dh9','addresses':[]}" } } },
};

static const json_t *find(const json_t *findings, const char *id) {
        for (size_t i = 0; i < json_array_size(findings); i++)
                if (streq(json_get_string(json_array_get(findings, i), "id"), id))
                        return json_array_get(findings, i);
        return NULL;
}

static void test_doctor(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(table); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
                const json_t *f;

                apply(facts, table[i].set);
                findings = examine(facts);
                f = find(findings, table[i].id);
                if (!f || !streq(json_get_string(f, "host"), table[i].host) ||
                    !strstr(json_get_string(f, "evidence") ?: "", table[i].evidence) ||
                    !strstr(json_get_string(f, "command") ?: "", table[i].command) ||
                    json_is_true(json_object_get(f, "fixable")) != table[i].fixable || !json_get_string(f, "cause") ||
                    !json_get_string(f, "severity"))
                        fail_msg("entry %zu: %s", i, json_dumps(findings, JSON_INDENT(1)));
        }
}

static void test_cause_of_silent_cluster(void **state) {
        static const struct {
                const char *cause;
                Change set[CHANGES_MAX];
        } cases[] = {
                { "lost its quorum", { { "list", "'one member'" }, { M "health", "'no answer'" } } },
                { "refuses the login", { { "list", "'none'" }, { "login_refused", "true" } } },
                { "gets no answer", { { "list", "'one member'" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
                size_t n = 0;

                apply(facts, cases[i].set);
                findings = examine(facts);
                for (size_t k = 0; k < json_array_size(findings); k++)
                        n += streq(json_get_string(json_array_get(findings, k), "id"), "cluster-silent");
                assert_int_equal(n, 1);
                assert_non_null(strstr(json_get_string(find(findings, "cluster-silent"), "cause"), cases[i].cause));
        }
}

static void test_working_member_is_left_alone(void **state) {
        static const struct {
                const char *id; /* is not found */
                Change set[CHANGES_MAX];
        } cases[] = {
                { "data-owner", { { F "data_parent.uid", "0" }, { F "data_owners.0.gid", "70" } } },
                { "data-owner", { { F "unit.user", "'root'" }, { F "etcd_uid", "0" } } },
                { "data-owner", { { F "unit.user", "null" }, { F "etcd_uid", "71" } } }, /* from dhetcd 1.2 */
                { "config-list", { LOCALHOST } },
                { "config-own", { LOCALHOST } },
                { "config-list", { { M "peer_url", "'https://10.0.0.9:2380'" } } },
                { "config-list", { { M "peer_url", "'https://10.0.0.9:2380'" }, { M "address", "'10.0.0.9'" } } },
                { "cluster-id-mismatch",
                  { { M "health", "'no leader'" }, { F "journal", "['cluster ID mismatch']" } } },
                { "member-count-unequal",
                  { { M "health", "'no leader'" }, { F "journal", "['member count is unequal']" } } },
                { "learner-state-new", { { M "learner", "true" }, { M "health", "'no leader'" } } },
                { "phantom-voter",
                  { FAILED("bad YAML"),
                    { F "has_config", "false" },
                    { F "data_directory", "{}" },
                    { F "data_directories", "{'c12345678':{'state':'in-use'}}" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

                apply(facts, cases[i].set);
                findings = examine(facts);
                if (find(findings, cases[i].id))
                        fail_msg("case %zu: %s", i, json_dumps(findings, JSON_INDENT(1)));
        }
}

/* A job that has ended, but waits for a lost host, is no finding: what its text once advised may be done by now. */
static void test_ended_job(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

        fixture_set(facts, F "open_jobs", "[{'job':'12345678','state':'succeeded','text':'dhetcd remove 10.0.0.3'}]");
        findings = examine(facts);
        assert_null(find(findings, "job-open"));
        assert_null(find(findings, "job-stuck"));
}

/* ---- jobs ---- */

static json_t *view_of_job(Moment moment, const Change set[static CHANGES_MAX]) {
        json_t *facts = fixture_healthy();

        fixture_set(facts, "vendor_cluster_id", "'c12345678'");
        if (moment == MOMENT_PREFLIGHT || moment == MOMENT_GATE)
                fixture_add_node(facts, /* started= */ moment == MOMENT_GATE);
        apply(facts, set);
        return facts;
}

/* Without words nothing is refused. */
static const struct {
        Moment moment;
        const char *words;
        Change set[CHANGES_MAX];
} jobs[] = {
        { MOMENT_PREFLIGHT, NULL, {} },
        { MOMENT_PREFLIGHT, NULL, { { "before_installer", "true" }, { NEW "vendor_scripts", "{'a':false}" } } },
        { MOMENT_PREFLIGHT,
          "read-only",
          { { "before_installer", "true" },
            { NEW "vendor_scripts", "{'a':false}" },
            { NEW "obstacles", "['read-only']" } } },
        { MOMENT_PREFLIGHT,
          "does not exist",
          { { "before_installer", "true" }, { F "vendor_scripts", "{'a':false}" } } },
        { MOMENT_PREFLIGHT,
          "has no etcd yet, although the installer has run",
          { { "after_installer", "true" }, { "hosts.2.survey.etcd", "{'no_program':true}" } } },
        { MOMENT_PREFLIGHT,
          "has no user for etcd yet, although",
          { { "after_installer", "true" }, { "hosts.2.survey.etcd", "{'no_account':true}" } } },
        { MOMENT_GATE, NULL, {} },
        { MOMENT_REMOVAL, NULL, { { "leaving", "162" } } },
        { MOMENT_BACKUP, NULL, {} },
        { MOMENT_BACKUP,
          "/mnt has 0 MiB free",
          { { "hosts.0.facts.backup_directory", "{'path':'/mnt','free_bytes':1000}" } } },
        { MOMENT_RESCUE, "the cluster has its quorum: 2 of 2 members answer", {} },
        { MOMENT_RESCUE, "and will return by itself", { { "list", "'one member'" } } },
        { MOMENT_RESCUE,
          NULL,
          { { "list", "'one member'" },
            { M "health", "'no answer'" },
            { "hosts.1.facts", "null" },
            { "hosts.0.facts.unit.load_state", "'loaded'" } } },
        { MOMENT_RESCUE, "this member is a learner", { { "members.0.learner", "true" } } },
        { MOMENT_RESCUE,
          "has wal-dir: /wal",
          { { "hosts.0.facts.config.wal_dir", "'/wal'" }, { "hosts.0.facts.unit.load_state", "'loaded'" } } },
        { MOMENT_RESTORE,
          "/var/lib/dhetcd has 9 MiB free",
          { { "backup_bytes", "104857600" }, { F "state_free_bytes", "10000000" } } },
        { MOMENT_RESTORE,
          "584 MiB are needed",
          { { "backup_bytes", "104857600" },
            { F "state_with_data", "true" },
            { F "data_directory.free_bytes", "350000000" } } },
        { MOMENT_RESTORE, "set aside takes 3 MiB", { ASIDE, { F "data_directory.free_bytes", "1000" } } },
        { MOMENT_RESCUE, "has 0 MiB free", { { "hosts.0.facts.data_directory.free_bytes", "1000" } } },
        { MOMENT_RESCUE,
          "dhetcd rescue 0badcafe",
          { { "hosts.0.facts.lock", "{'job':'0badcafe'}" }, { "hosts.0.facts.unit.load_state", "'loaded'" } } },
        { MOMENT_PREFLIGHT,
          "the file system of /var/lib/etcd/dh. For details, run on",
          { { NEW "data_parent_free_bytes", "1000" } } },
        { MOMENT_PREFLIGHT,
          "the file system of /var/lib/etcd/dh/c12345678. For details, run on",
          { { NEW "data_directories", "{'c12345678':{'state':'empty','free_bytes':1000}}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "data_directory", "{'path':'/old','free_bytes':0}" } } },
        { MOMENT_PREFLIGHT,
          NULL,
          { { NEW "data_parent_free_bytes", "1000" },
            { NEW "data_directories", "{'c12345678':{'state':'empty','free_bytes':9000000000}}" } } },
        { MOMENT_PREFLIGHT,
          "/var/lib/etcd/dh/c12345678 is not empty",
          { { NEW "data_directories", "{'c12345678':{'state':'in-use','free_bytes':9000000000}}" } } },
        { MOMENT_PREFLIGHT,
          "10.0.0.3: dh-etcd.service is masked and",
          { { NEW "unit", "{'load_state':'masked','unit_file_state':'masked'}" } } },
        { MOMENT_PREFLIGHT,
          "systemctl unmask --runtime dh-etcd.service",
          { { NEW "unit", "{'load_state':'masked','unit_file_state':'masked-runtime'}" } } },
        { MOMENT_MAINTENANCE, "rm /etc/systemd/system/dh-etcd.service.d/", { { F "unit.blocked", "true" } } },
        { MOMENT_PREFLIGHT, "cannot use", { { F "data_directory.denied", "'member'" }, { F "unit.plain", "true" } } },
        { MOMENT_PREFLIGHT, NULL, { { F "data_directory.denied", "'member'" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "data_directory.denied", "'.'" }, { NEW "unit.plain", "true" } } },
        { MOMENT_PREFLIGHT, "is already running", { { NEW "unit.active_state", "'activating'" } } },
        { MOMENT_PREFLIGHT, "the next boot starts it", { { NEW "other_etcd", "{'unit':'etcd.service'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "other_etcd", "{'unit':'etcd.service','running':true}" } } },
        { MOMENT_PREFLIGHT,
          "refuses all writes at 100 MiB",
          { { F "config.settings", "{'quota-backend-bytes':'104857600'}" }, { M "db_size", "100000000" } } },
        { MOMENT_PREFLIGHT, "port 2380 is already in use", { { NEW "listening", "[2380]" } } },
        { MOMENT_PREFLIGHT, "/var/lib/etcd has run out of inodes", { { NEW "without_inodes", "['/var/lib/etcd']" } } },
        { MOMENT_PREFLIGHT,
          "could not write its data: quota",
          { { "hosts.2.survey.syncs", "{'error':'quota','unwritable':true}" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.survey.syncs", "{'error':'Read-only file system'}" } } },
        { MOMENT_PREFLIGHT, "port 2380 is already in use by a socket", { { "hosts.2.survey.taken_port", "2380" } } },
        { MOMENT_PREFLIGHT, "NO_PROXY does not name 10.0.0.1", { { NEW "proxy", "{'exempt':''}" } } },
        { MOMENT_PREFLIGHT, "does not name 10.0.0.2", { { NEW "proxy", "{'exempt':'localhost, 10.0.0.1'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "proxy", "{'exempt':'10.0.0.1,10.0.0.2'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "proxy", "{'exempt':'*'}" } } },
        { MOMENT_PREFLIGHT, "Then restart etcd", { { F "proxy", "{'exempt':'10.0.0.1'}" } } },
        { MOMENT_PREFLIGHT, "systemctl restart dh-etcd", { { S "proxy_exempt", "'10.0.0.1,10.0.0.2'" } } },
        { MOMENT_PREFLIGHT, NULL, { { S "proxy_exempt", "'10.0.0.0/8'" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "proxy", "{'exempt':'10.0.0.0/30'}" } } },
        { MOMENT_PREFLIGHT, "does not name 10.0.0.2", { { NEW "proxy", "{'exempt':'10.0.0.0/31'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "proxy", "{'exempt':'10.0.0.0/8'}" } } },
        { MOMENT_PREFLIGHT,
          "does not name 10.0.0.1",
          { { NEW "proxy", "{'exempt':'11.0.0.0/8,10.0.0.0/99,x/8,2001:db8::/32'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { NEW "proxy", "{'exempt':'0.0.0.0/0'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { F "config.initial_cluster_token", "null" } } },
        { MOMENT_PREFLIGHT, "initial-cluster-token: c2, but", { { F "config.initial_cluster_token", "'c2'" } } },
        { MOMENT_PREFLIGHT, "belongs to cluster 'c3', not 'c12345678'", { { F "cluster_id", "'c3'" } } },
        { MOMENT_PREFLIGHT, NULL, { { F "config.strict_reconfig_check", "false" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.skew", "50" } } },
        { MOMENT_PREFLIGHT, "70 s ahead of this host's. Set the clock", { { "hosts.2.skew", "70" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.skew", "-5" } } },
        { MOMENT_PREFLIGHT, "20 s behind this host's, so new certificates", { { "hosts.2.skew", "-20" } } },
        { MOMENT_PREFLIGHT, "does not have the address itself", { { NEW "addresses", "[]" } } },
        { MOMENT_PREFLIGHT, "the script dh_users does not exist", { { NEW "vendor_scripts", "{'dh_users':false}" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.survey.etcd.version", "'3.5.5'" } } },
        { MOMENT_PREFLIGHT,
          "3.4.20 drops the writes",
          { { "members.0.version", "'3.4.23'" },
            { M "version", "'3.4.23'" },
            { "hosts.2.survey.etcd.version", "'3.4.20'" } } },
        { MOMENT_PREFLIGHT, "has no learners", { { "members.0.version", "'3.3.25'" }, { M "version", "'3.3.25'" } } },
        { MOMENT_PREFLIGHT,
          "10.0.0.3: etcd 3.4.23; 10.0.0.1 has 3.5.37",
          { { "hosts.2.survey.etcd.version", "'3.4.23'" } } },
        { MOMENT_PREFLIGHT, "etcd 3.50.1", { { "hosts.2.survey.etcd.version", "'3.50.1'" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.survey.etcd.version", "'3.5.16'" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.1.survey.etcd", "{'version':'3.4.23'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { "hosts.2.survey.etcd", "{'error':'a wrapper'}" } } },
        { MOMENT_PREFLIGHT, NULL, { { M "version", "'3.4.23'" }, { "leaving", "162" } } },
        { MOMENT_GATE, "10.0.0.3: etcd 3.6.6", { { "members.2.version", "'3.6.6'" } } },
        { MOMENT_PREFLIGHT,
          "10.0.0.3: port 2380 is unreachable from 10.0.0.2 (refused)",
          { { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'refused','refused':true}" } } },
        { MOMENT_PREFLIGHT,
          NULL,
          { { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'refused','refused':true}" },
            { "hosts.2.survey.listen", "false" } } },
        { MOMENT_PREFLIGHT,
          "10.0.0.1: port 2380 is unreachable from 10.0.0.3",
          { { "hosts.2.survey.peers.0", "{'url':'https://10.0.0.1:2380','error':'refused','refused':true}" } } },
        { MOMENT_PREFLIGHT,
          "firewall-cmd --permanent --add-port=2379-2380/tcp",
          { { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'no route'}" },
            { NEW "firewall", "'firewalld'" },
            { F "firewall", "'ufw'" } } },
        { MOMENT_PREFLIGHT, "member 10.0.0.2 is not healthy", { { M "health", "'no answer'" } } },
        { MOMENT_PREFLIGHT, NULL, { { M "health", "'no answer'" }, { "leaving", "162" } } },
        { MOMENT_PREFLIGHT, "differs from that of the majority", { { M "data", "'differs'" } } },
        { MOMENT_PREFLIGHT, NULL, { { M "data", "'differs'" }, { "leaving", "162" } } },
        { MOMENT_PREFLIGHT,
          "differs from that of the majority",
          { { "members.0.data", "'differs'" }, { "leaving", "161" } } },
        { MOMENT_REMOVAL, NULL, { { M "data", "'differs'" }, { "leaving", "162" } } },
        { MOMENT_REMOVAL,
          "of which 0 are healthy and 1 are needed",
          { { "members.0.health", "'no answer'" }, { "leaving", "162" } } },
        { MOMENT_GATE, "the learner does not work", { { "members.2.health", "'no answer'" } } },
        { MOMENT_GATE, "max-txn-ops is not set on this member", { { NEW "config.all_settings", "{}" } } },
        { MOMENT_GATE, NULL, { { NEW "config.all_settings", "{}" }, { F "config.all_settings", "{}" } } },
        { MOMENT_GATE, "could not be checked", { { "hosts.1.survey_error", "'failed'" } } },
        { MOMENT_BACKUP, NULL, { { "stranger", "'https://10.0.0.7:2379'" } } },
        { MOMENT_BACKUP,
          "Two clusters answer, and this host",
          { { "stranger", "'https://10.0.0.7:2379'" }, { "id_is_own", "false" } } },
        { MOMENT_BACKUP, "and the backup needs", { { "hosts.0.facts.state_free_bytes", "1000" } } },
        { MOMENT_BACKUP, NULL, { { "hosts.0.facts.state_free_bytes", "200000000" } } },
        { MOMENT_BACKUP,
          "etcd would lack the 512 MiB",
          { { "hosts.0.facts.state_free_bytes", "200000000" }, { "hosts.0.facts.state_with_data", "true" } } },
};

static void test_jobs(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(jobs); i++) {
                _cleanup_json_ json_t *facts = view_of_job(jobs[i].moment, jobs[i].set);
                _cleanup_free_ char *said = refusals(facts, jobs[i].moment, NULL, NULL);

                assert_refusal(i, said, jobs[i].words);
        }
}

/* Returns the messages of all findings with that ID, each after "refused: " or "warned: ". */
static char *messages_of(const char *id, Moment moment, const Change set[static CHANGES_MAX]) {
        _cleanup_json_ json_t *facts = view_of_job(moment, set);
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_strv_ char **messages = NULL;

        run(facts, moment, NULL, &findings);
        for (const Finding *f = findings.first; f; f = f->next) {
                _cleanup_free_ Error *message = finding_to_message(f);
                _cleanup_free_ char *line =
                        format("%s: %s", finding_refuses(f, moment) ? "refused" : "warned", message->text);

                if (streq(f->check->id, id))
                        strv_append(&messages, line);
        }
        return strv_join(messages, "; ");
}

/* clang-format off */
#define SYNCS(host, msec) { "hosts." #host ".survey.syncs", "{'count':5,'usec':" #msec "000}" }
#define DATA(state) { NEW "identity", "{'cluster_id':193,'member_id':163}" }, { NEW "unit", state },                   \
        { NEW "data_directories", "{'c12345678':{'state':'in-use','free_bytes':9000000000,"                            \
                                  "'identity':{'cluster_id':193,'member_id':163}}}" }
#define SCHEDULE(state) { F "nights", "{'schedules':[{'nodes':['10.0.0.9'],'state':'" state "','date':'Sat'}]}" }
/* clang-format on */

static void test_slow_disk(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { NULL, { SYNCS(0, 1), SYNCS(1, 1), SYNCS(2, 25) } },
                { "warned: 10.0.0.3: its disk is slow", { SYNCS(0, 1), SYNCS(1, 1), SYNCS(2, 60) } },
                { "refused: 10.0.0.3: its disk is slow", { SYNCS(0, 1), SYNCS(1, 1), SYNCS(2, 500) } },
                { NULL, { SYNCS(0, 400), SYNCS(1, 400), SYNCS(2, 500) } },
                { NULL, { SYNCS(0, 1), SYNCS(1, 400), SYNCS(2, 500) } }, /* the quorum is as slow already */
                { "warned", { SYNCS(0, 120), SYNCS(1, 120), SYNCS(2, 500) } },
                { "warned", { SYNCS(2, 500) } },
                { "warned",
                  { SYNCS(0, 1),
                    SYNCS(1, 1),
                    SYNCS(2, 500),
                    { F "config.all_settings", "{'heartbeat-interval':'600'}" } } },
                { NULL, { SYNCS(0, 1), SYNCS(1, 1), { "hosts.2.survey.syncs", "{'count':1,'usec':9000000}" } } },
                { NULL, { SYNCS(0, 500), SYNCS(1, 1), SYNCS(2, 1) } },
        };
        _cleanup_free_ char *unknown =
                messages_of("not-checked", MOMENT_PREFLIGHT,
                            (Change[CHANGES_MAX]){ { "hosts.2.survey.syncs", "{'error':'full'}" } });

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("disk-slow", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
        assert_refusal(0, unknown, "warned: 10.0.0.3: the speed of its disk could not be checked: full");
}

static void test_late_reply_is_no_wrong_clock(void **state) {
        const CallTimes call = { .sent = 1000, .answered = 1030 };

        assert_int_equal(call_clock_skew(call, 1000), 0);
        assert_int_equal(call_clock_skew(call, 1030), 0);
        assert_int_equal(call_clock_skew(call, 980), -20);
        assert_int_equal(call_clock_skew(call, 1100), 70);
        assert_int_equal(call_clock_skew(call, INT64_MIN), -1000);
}

static void test_room_in_run(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "refused: 10.0.0.3: /run has 15 MiB free", { { NEW "run_free_bytes", "16777215" } } },
                { "refused: 10.0.0.3: /run has 0 MiB free", { { NEW "run_free_bytes", "0" } } },
                { NULL, { { NEW "run_free_bytes", "16777216" } } },
                { "warned: 10.0.0.2: /run has 1 MiB free", { { F "run_free_bytes", "1048576" } } },
                { NULL, { { F "run_free_bytes", "null" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("room-in-run", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
}

#define BLOCKED(url) "{'url':'https://10.0.0." url "','error':'no route'}"

static void test_blocked_paths(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "10.0.0.3: port 2380 is unreachable from 10.0.0.1 (no route), so etcd could not connect either. "
                  "Also blocked: port 2380 from 10.0.0.2, and port 2379 from 10.0.0.1 and 10.0.0.2. Open ports 2379 "
                  "and 2380 in the firewalls for connections to 10.0.0.3 from 10.0.0.1 and 10.0.0.2",
                  { { "hosts.0.survey.peers", "[" BLOCKED("3:2380") "," BLOCKED("3:2379") "]" },
                    { S "peers", "[" BLOCKED("3:2380") "," BLOCKED("3:2379") "]" },
                    { NEW "firewall", "'firewalld'" } } },
                { "10.0.0.2: port 2379 is unreachable from 10.0.0.3",
                  { { "hosts.2.survey.peers.0", BLOCKED("2:2379") } } },
                { "10.0.0.3: port 2379 is unreachable from 10.0.0.2", { { S "peers.1", BLOCKED("3:2379") } } },
                /* A member without client directories does not need the client port. */
                { NULL, { { S "peers.1", BLOCKED("3:2379") }, { S "clients", "[]" } } },
        };
        const Change client[CHANGES_MAX] = {
                { S "clients.0.endpoints.0", "{'url':'https://10.0.0.1:2379','error':'no route','silent':true}" },
        };
        _cleanup_free_ char *broken = messages_of("client-broken", MOMENT_PREFLIGHT, client);

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("node-unreachable", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
        assert_refusal(0, broken, "open port 2379 in the firewalls for connections from 10.0.0.2");
}

static void test_late_reply_is_no_firewall(void **state) {
        static const struct {
                const char *caller_seconds, *listener_seconds;
                bool certain;
        } rows[] = { { "6", "8", true }, { "11", "11", true }, { "14", "8" }, { "6", "14" }, { "6", "2" } };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                const Change set[CHANGES_MAX] = {
                        { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'refused','refused':true}" },
                        { "hosts.1.survey_seconds", rows[i].caller_seconds },
                        { "hosts.2.survey_seconds", rows[i].listener_seconds },
                };
                _cleanup_free_ char *blocked = messages_of("node-unreachable", MOMENT_PREFLIGHT, set),
                                    *unknown = messages_of("not-checked", MOMENT_PREFLIGHT, set);

                assert_refusal(i, blocked, rows[i].certain ? "refused: 10.0.0.3: port 2380 is unreachable" : NULL);
                assert_refusal(i, unknown, rows[i].certain ? NULL : "warned: 10.0.0.3: the connection from 10.0.0.2");
        }
}

/* Nothing advises stopping a side of a split, or moving its data. */
static void test_node_of_other_side(void **state) {
        static const struct {
                const char *split, *in_use;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "refused: 10.0.0.3: dh-etcd.service is already running with",
                  NULL,
                  { DATA("{'active_state':'active'}") } },
                { "may have writes", NULL, { DATA("{'active_state':'activating','sub_state':'start'}") } },
                { "dhetcd abandon 10.0.0.3", NULL, { DATA("{'active_state':'inactive'}"), { "side", "'10.0.0.3'" } } },
                { "10.0.0.8 is on the other",
                  NULL,
                  { DATA("{'active_state':'inactive'}"), { NEW "history", "{'state':{'rivals':['10.0.0.8']}}" } } },
                { NULL, "systemctl stop", { DATA("{'active_state':'activating','sub_state':'auto-restart'}") } },
                { NULL, "systemctl stop", { DATA("{'active_state':'active'}"), { NEW "left_by", "'0badcafe'" } } },
                { NULL, "systemctl stop", { DATA("{'active_state':'active'}"), { NEW "cluster_id", "'c2'" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *split = messages_of("cluster-split", MOMENT_PREFLIGHT, rows[i].set);
                _cleanup_free_ char *in_use = messages_of("node-in-use", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, split, rows[i].split);
                assert_refusal(i, in_use, rows[i].in_use);
        }
}

#define FORGOTTEN DATA("{'active_state':'inactive'}")
#define REMOVED(ids)                                                                                                   \
        { F "identity", "{'cluster_id':193,'member_id':162}" }, {                                                      \
                F "removed", "{'known':true,'ids':" ids "}"                                                            \
        }

static void test_data_newer(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "refused: 10.0.0.3: /var/lib/etcd/dh/c12345678 has the data of member a3",
                  { FORGOTTEN, REMOVED("['a9']") } },
                { "No member's database could be read", { FORGOTTEN } },
                { NULL, { FORGOTTEN, REMOVED("['a9','a3']") } },
                { NULL, { FORGOTTEN, REMOVED("[]"), { NEW "left_by", "'0badcafe'" } } },
                /* The data is that of another cluster, as after a restore. */
                { NULL, { FORGOTTEN, REMOVED("[]"), { NEW "data_directories.c12345678.identity.cluster_id", "194" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *newer = messages_of("data-newer", MOMENT_PREFLIGHT, rows[i].set);
                _cleanup_free_ char *in_use = messages_of("node-in-use", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, newer, rows[i].words);
                assert_refusal(i, in_use, rows[i].words ? NULL : "--move-data-aside");
        }
}

static void test_schedule_leaves(void **state) {
        _cleanup_free_ char *role = format("%d", ROLE_LEAVING);
        const struct {
                const char *words;
                Moment moment;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "dhetcd unschedule 10.0.0.9", MOMENT_REMOVAL, { SCHEDULE("pending"), { "hosts.1.role", role } } },
                { "warned: 10.0.0.2: the addition",
                  MOMENT_PREFLIGHT,
                  { SCHEDULE("pending"), { "hosts.1.role", role } } },
                { NULL, MOMENT_REMOVAL, { SCHEDULE("missed"), { "hosts.1.role", role } } },
                { NULL, MOMENT_REMOVAL, { SCHEDULE("pending") } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("schedule-leaves", rows[i].moment, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
}

static void test_timer_of_leaving_member(void **state) {
        static const struct {
                const char *words, *schedules;
        } rows[] = {
                { "t.timer is set to 'daily'",
                  "{'schedules':[{'nodes':['10.0.0.2'],'state':'pending','date':'daily','timer':'t.timer'}]}" },
                { "dhetcd unschedule two.example",
                  "{'schedules':[{'nodes':['two.example'],'state':'pending','date':'daily','timer':'t'}]}" },
                { NULL, "{'schedules':[{'nodes':['twofold'],'state':'pending','date':'daily','timer':'t'}]}" },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                const Change set[CHANGES_MAX] = { { M "id", "77" },
                                                  { "leaving", "77" },
                                                  { F "hostname", "'two'" },
                                                  { "hosts.0.facts.nights", rows[i].schedules } };
                _cleanup_free_ char *said = messages_of("timer-left", MOMENT_REMOVAL, set);

                assert_refusal(i, said, rows[i].words);
        }
}

static void test_timers_that_leave(void **state) {
        static const char none[] = "{}", doctor[] = "{'doctor_timer':true}";
        static const char on[] = "{'nightly':true}";
        static const char night[] = "{'last_night':{'job':'0badcafe','reason':'nightly','usec':1}}";
        static const struct {
                const char *words, *leaving, *leaving_backup, *staying, *staying_backup;
        } rows[] = {
                { "member: dhetcd-backup.timer dhetcd-doctor.timer", doctor, on, none, none },
                { "member: dhetcd-doctor.timer", doctor, on, none, on },
                { NULL, doctor, on, doctor, on },
                { NULL, none, none, night, none },
                { "member: dhetcd-backup.timer", "null", none, night, none },
                { NULL, "null", none, night, on },
                { NULL, "null", none, none, none },
        };
        _cleanup_free_ char *role = format("%d", ROLE_LEAVING);

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                const Change set[CHANGES_MAX] = { { "leaving", "77" },
                                                  { "hosts.1.role", role },
                                                  { F "nights", rows[i].leaving },
                                                  { F "backup", rows[i].leaving_backup },
                                                  { "hosts.0.facts.nights", rows[i].staying },
                                                  { "hosts.0.facts.backup", rows[i].staying_backup } };
                _cleanup_free_ char *said = messages_of("timers-leave", MOMENT_REMOVAL, set);

                assert_refusal(i, said, rows[i].words);
        }
}

static void test_installer_and_etcd(void **state) {
        _cleanup_free_ char *role = format("%d", ROLE_JOINING);
        const struct {
                const char *id, *words;
                Moment moment;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "etcd-missing",
                  "dhetcd grow",
                  MOMENT_PREFLIGHT,
                  { { "hosts.1.role", role }, { S "etcd", "{'no_account':true}" } } },
                { "etcd-missing",
                  "warned: ",
                  MOMENT_PREFLIGHT,
                  { { "hosts.1.role", role },
                    { S "etcd", "{'no_program':true}" },
                    { F "scripts_write_elsewhere", "true" } } },
                { "etcd-missing",
                  NULL,
                  MOMENT_PREFLIGHT,
                  { { "hosts.1.role", role }, { S "etcd", "{'error':'timed out'}" } } },
                { "etcd-missing",
                  NULL,
                  MOMENT_PREFLIGHT,
                  { { "hosts.1.role", role }, { S "etcd", "{'no_program':true,'has_usual':true}" } } },
                { "installer-dir",
                  "/tmp/i is in a temporary",
                  MOMENT_DOCTOR,
                  { { "installer_temporary", "'/tmp/i'" } } },
                { "installer-dir",
                  "remove the schedule",
                  MOMENT_DOCTOR,
                  { { "installer_temporary", "'/tmp/i'" }, { "installer_scheduled", "true" } } },
                { "not-checked",
                  "accepts connections",
                  MOMENT_DOCTOR,
                  { { M "health", "'no answer'" }, { M "unverified", "true" } } },
                { "installer-dir", "cannot be used: gone", MOMENT_DOCTOR, { { "installer_unusable", "'gone'" } } },
                { "installer-dir", "setup --installer-dir=", MOMENT_DOCTOR, { { "installer_unusable", "'older'" } } },
                { "not-checked",
                  "the installer's directory",
                  MOMENT_DOCTOR,
                  { { "installer_unusable", "'closed'" }, { "installer_denied", "true" } } },
                { "installer-cnf", "would fail", MOMENT_DOCTOR, { { "installer_cnf", "'it has strangers'" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of(rows[i].id, rows[i].moment, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
}

static void test_root_client_on_one_member(void **state) {
        static const char all[] = "['endpoints','user','password']", copies[] = "{'copies_wanted':2}";
        static const struct {
                const char *id, *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "root-client-single", NULL, {} },
                { "root-client-missing", NULL, { { F "root_client_lacks", all } } },
                { "root-client-single",
                  "dhetcd backup --nightly",
                  { { F "root_client_lacks", all }, { "hosts.0.facts.nights", copies } } },
                { "root-client-single",
                  "on 10.0.0.2: tar -xpf /b/c.tar",
                  { { F "root_client_lacks", all }, { F "root_client_backup", "'/b/c.tar'" } } },
                { "root-client-single", "ssh root@10.0.0.2 tar", { { F "root_client_lacks", all } } },
                { "root-client-missing", "on 10.0.0.2: dhetcd doctor", { { "hosts.0.facts.root_client_lacks", all } } },
                { "root-client-single",
                  NULL,
                  { { "hosts.0.facts.root_client_lacks", all },
                    { "hosts.1.facts", "null" },
                    { "hosts.1.error", "'off'" } } },
                { "root-client-missing",
                  "tar -xpf /b/c.tar",
                  { { "hosts.0.facts.root_client_lacks", all },
                    { "hosts.0.facts.root_client_backup", "'/b/c.tar'" },
                    { "hosts.1.facts", "null" },
                    { "hosts.1.error", "'off'" } } },
                { "root-client-missing",
                  "dh_etcd_config.tgz",
                  { { "hosts.0.facts.root_client_lacks", all }, { F "root_client_lacks", all } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of(rows[i].id, MOMENT_DOCTOR, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
}

static void test_own_member_is_replaced_elsewhere(void **state) {
        static const Change set[CHANGES_MAX] = { { "members.0.health", "'no answer'" } };
        _cleanup_free_ char *said = messages_of("voter-silent", MOMENT_PREFLIGHT, set);

        assert_non_null(strstr(said, "on 10.0.0.2: dhetcd replace 10.0.0.1 NEW"));
        assert_non_null(strstr(said, "on 10.0.0.2: dhetcd remove 10.0.0.1"));
}

static void test_refusal_repeats_the_request(void **state) {
        static const Change set[CHANGES_MAX] = { { NEW "unit", "{'active_state':'activating'}" },
                                                 { NEW "data_directories", "{'c12345678':{'state':'in-use'}}" } };
        _cleanup_json_ json_t *facts = view_of_job(MOMENT_PREFLIGHT, set);
        _cleanup_(findings_done) Findings findings = {};
        _cleanup_strv_ char **commands = NULL;
        _cleanup_(view_done) View v = {};

        fixture_view(facts, &v);
        v.job.request = (JobCommand){ "replace", { .old = "10.0.0.3" }, (char *[]){ (char *) "10.0.0.3", NULL } };
        checks_run(&v, MOMENT_PREFLIGHT, NULL, &findings);

        for (const Finding *f = findings.first; f; f = f->next)
                hints_list_commands(f->evidence->hints, f->evidence->n_hints, &commands);
        assert_true(strv_contains(commands, "systemctl stop " DH_ETCD_UNIT));
        assert_true(strv_contains(commands, "dhetcd replace --move-data-aside 10.0.0.3 10.0.0.3"));
}

static void test_living_member_is_not_replaced(void **state) {
        static const Change rows[][CHANGES_MAX] = {
                { { M "health", "'no leader'" } },
                { { M "health", "'lagging'" }, { M "lag", "2000" } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("voter-behind", MOMENT_PREFLIGHT, rows[i]);

                assert_refusal(i, said, "refused: member 10.0.0.2 is not healthy");
                assert_null(strstr(said, "dhetcd re"));
        }
}

/* clang-format off */
#define RUNS(began, more)                                                                                              \
        { "hosts.0.deephaven", "{'host':'10.0.0.1','answered':true,'processes':[{'name':'db_dis','status':'OK',"       \
                               "'running':true,'outdated':true,'began_usec':" #began "}" more "]}" },                  \
        { "hosts.1.deephaven", "{'answered':true}" }
#define ADDED { M "joined", "100" }, { M "by_job", "true" }
#define FIRST_LEAVES { "leaving", "161" }
/* clang-format on */

static void test_running_clients(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "refused: 10.0.0.1: these processes know none", { RUNS(99, ""), ADDED, FIRST_LEAVES } },
                { "dh_monit restart all", { RUNS(99, ""), ADDED, FIRST_LEAVES } },
                { "for name in db_dis; do",
                  { RUNS(99, ",{'name':'etcd','status':'OK','running':true,'unreported':true}"), ADDED,
                    FIRST_LEAVES } },
                { "warned: 10.0.0.1: these processes are not known to be Deephaven's",
                  { RUNS(99000000, ",{'name':'sshd','status':'OK','running':true,'outdated':true,'began_usec':99}"),
                    ADDED, FIRST_LEAVES } },
                { "for name in db_dis; do",
                  { RUNS(99, ",{'name':'y','status':'Not monitored','stopped':true}"), ADDED, FIRST_LEAVES } },
                { "warned: 10.0.0.1: these processes know none",
                  { RUNS(99, ""), ADDED, FIRST_LEAVES, { "force", "true" } } },
                { NULL, { RUNS(99000000, ""), ADDED, FIRST_LEAVES } },
                { NULL, { RUNS(99, ""), ADDED, FIRST_LEAVES, { "members.0.health", "'no answer'" } } },
                { "warned: 10.0.0.1: these processes may know none", { RUNS(99, ""), FIRST_LEAVES } },
                { "warned: not every node could be asked", { ADDED, FIRST_LEAVES } },
                { "warned: not every node could be asked", { FIRST_LEAVES } },
                { NULL, { ADDED, { "members.0.joined", "100" }, { "leaving", "162" } } },
        };
        _cleanup_free_ char *note = NULL;

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("clients-cut-off", MOMENT_REMOVAL, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }

        note = messages_of("clients-behind", MOMENT_DOCTOR, (const Change[CHANGES_MAX]){ RUNS(99, ""), ADDED });
        assert_refusal(0, note, "db_dis started before the addition of 10.0.0.2");
}

/* clang-format off */
#define PAUSED                                                                                                         \
        { "change", "2" },                                                                                             \
        { "hosts.0.facts.unfinished", "{'job':'0badcafe','what':'','resume':'dhetcd renew --continue','restart':''}" }
#define RESTORED { "change", "64" }
#define OLD_FILES                                                                                                      \
        { "further_node", "{'host':'10.0.0.9','answered':true,'clients_changed_usec':1,"                               \
                          "'processes':[{'name':'db_dis','status':'OK','running':true}]}" }
#define RESTART_PENDING { "hosts.0.deephaven.processes.0.starting", "true" }
#define RENEWED { "change", "8" }
#define IDLE_NODE(ca, lacking) { "further_node", "{'host':'10.0.0.9','" ca "_ca':{'lacking':[" lacking "]}}" }
/* clang-format on */

static void test_restart_needed(void **state) {
        static const struct {
                const char *id, *severity, *command; /* Without a severity, there is no such finding. */
                Change set[CHANGES_MAX];
        } rows[] = {
                { "restart-needed", "warning", DH_MONIT " restart all", { RUNS(99, ""), RESTORED } },
                { "restart-needed",
                  "warning",
                  "dhetcd doctor # when monit has finished",
                  { RUNS(99, ""), RESTART_PENDING, RESTORED } },
                { "restart-needed",
                  "note",
                  "dhetcd doctor # when monit has finished",
                  { RUNS(99, ""), RESTART_PENDING, PAUSED } },
                { "restart-needed", NULL, NULL, { RUNS(101000000, ""), RESTORED } },
                { "restart-needed", NULL, NULL, { RUNS(0, ""), RESTORED } },
                { "clients-behind", NULL, NULL, { RUNS(99, ""), ADDED, RESTORED } },
                { "restart-needed",
                  "note",
                  DH_MONIT " restart all # before you continue the renewal",
                  { RUNS(99, ""), PAUSED } },
                { "restart-needed",
                  "note",
                  DH_MONIT " restart all # before you continue the renewal",
                  { OLD_FILES, PAUSED } },
                { "client-ca-missing", NULL, NULL, { IDLE_NODE("coming", ""), PAUSED } },
                { "client-ca-missing", NULL, NULL, { IDLE_NODE("serving", ""), RENEWED } },
                { "job-unfinished",
                  "note",
                  "dhetcd plan renew --continue # lists the processes that need a restart first",
                  { IDLE_NODE("coming", "'acl-ro'"), PAUSED } },
                { "job-unfinished",
                  "note",
                  "dhetcd plan renew --continue # lists the processes that need a restart first",
                  { RUNS(99, ""), PAUSED } },
                { "job-unfinished", "note", "dhetcd renew --continue", { RUNS(101000000, ""), PAUSED } },
        };

        assert_true(RESTART_COMING_CA == 2 && RESTART_RESTORE == 64);

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
                const json_t *finding;

                apply(facts, rows[i].set);
                findings = examine(facts);
                finding = find(findings, rows[i].id);
                if (!streq(json_get_string(finding, "severity"), rows[i].severity) && (finding || rows[i].severity))
                        fail_msg("row %zu has the wrong severity", i);
                if (finding)
                        assert_string_equal(json_get_string(finding, "command"), rows[i].command);
        }
}

static void test_first_night_after_an_addition(void **state) {
        static const struct {
                unsigned hours_ago;
                const char *backup, *words;
        } rows[] = { { 1, "{'nightly':true}", NULL },
                     { 27, "{'nightly':true}", "passed a verification" },
                     { 1, "{}", "passed a verification" } };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *joined =
                        format("%" PRIu64, (uint64_t) (NOW - rows[i].hours_ago * 3600 * USEC_PER_SEC));
                const Change set[CHANGES_MAX] = { { F "nights", "{'doctor_timer':true}" },
                                                  { F "backup", rows[i].backup },
                                                  { M "joined", joined },
                                                  { M "by_job", "true" } };
                _cleanup_free_ char *said = messages_of("backup-unverified", MOMENT_DOCTOR, set);

                assert_refusal(i, said, rows[i].words);
        }
}

#define LAST_NIGHT "'last_night':{'job':'0badcafe','reason':'nightly','usec':5}"

/* The first member has made the last nightly backup, and the third has joined since. */
static void test_an_addition_hides_no_earlier_fault(void **state) {
        static const struct {
                const char *second, *added, *id;
                bool found;
                const char *former; /* the nights of a fourth host, which is no member */
        } rows[] = { { "{'verified_usec':5," LAST_NIGHT "}", "{}", "backup-not-copied", false },
                     { "{'verified_usec':5," LAST_NIGHT "}", "{}", "backup-unverified", false },
                     { "{'verified_usec':5}", "{}", "backup-not-copied", true },
                     { "{'verified_usec':5}", "{" LAST_NIGHT "}", "backup-not-copied", true },
                     { "{'verified_usec':5}", "{}", "backup-not-copied", true, "{" LAST_NIGHT "}" },
                     { "{" LAST_NIGHT "}", "{}", "backup-unverified", true } };
        _cleanup_free_ char *joined = format("%" PRIu64, (uint64_t) (NOW - 3600 * USEC_PER_SEC));

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                const Change set[CHANGES_MAX] = {
                        { "hosts.0.facts.nights", "{'doctor_timer':true,'copies_wanted':2," LAST_NIGHT "}" },
                        { F "nights", rows[i].second },
                        { NEW "nights", rows[i].added },
                        { NEW "backup", "{'nightly':true}" },
                        { "members.2.joined", joined },
                        { "members.2.by_job", "true" },
                };
                _cleanup_json_ json_t *facts = fixture_healthy();
                _cleanup_(findings_done) Findings findings = {};
                bool found = false;

                fixture_add_node(facts, /* started= */ true);
                apply(facts, set);
                if (rows[i].former) {
                        fixture_add_node(facts, /* started= */ false);
                        fixture_set(facts, "hosts.3.address", "'10.0.0.4'");
                        fixture_set(facts, "hosts.3.facts.nights", rows[i].former);
                }
                run(facts, MOMENT_DOCTOR, NULL, &findings);
                for (const Finding *f = findings.first; f; f = f->next)
                        found = found || streq(f->check->id, rows[i].id);
                if (found != rows[i].found)
                        fail_msg("row %zu", i);
        }
}

/* Two undecided nodes cannot both be the one member that the file seems to lack. */
static void test_more_undecided_nodes_than_members(void **state) {
        const Change one = { "hosts.0.survey.cnf.nodes.1", "{'addresses':['192.0.2.8']}" };
        const Change another = { "hosts.0.survey.cnf.nodes.2", "{'addresses':['192.0.2.9']}" };
        _cleanup_free_ char *possible = messages_of("cnf-stale", MOMENT_DOCTOR, (Change[CHANGES_MAX]){ one });
        _cleanup_free_ char *certain = messages_of("cnf-stale", MOMENT_DOCTOR, (Change[CHANGES_MAX]){ one, another });
        _cleanup_free_ char *unchecked = messages_of("not-checked", MOMENT_DOCTOR, (Change[CHANGES_MAX]){ one });
        _cleanup_free_ char *repeated =
                messages_of("not-checked", MOMENT_DOCTOR, (Change[CHANGES_MAX]){ one, another });

        assert_non_null(strstr(unchecked, "192.0.2.8"));
        assert_string_equal(repeated, "");
        assert_string_equal(possible, "");
        assert_non_null(strstr(certain, "192.0.2.8 192.0.2.9"));
}

static void test_few_displaced_files_take_no_room(void **state) {
        const Change set[CHANGES_MAX] = {
                { F "set_aside", "[{'path':'" DISPLACED_DIR "/0badcafe','job':'0badcafe','bytes':4096},"
                                 "{'path':'" DISPLACED_DIR "/0badf00d','job':'0badf00d','bytes':3145728}]" }
        };
        _cleanup_free_ char *said = messages_of("data-set-aside", MOMENT_DOCTOR, set);

        assert_non_null(strstr(said, "0badf00d"));
        assert_null(strstr(said, "0badcafe"));
}

static void test_next_boot(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { NULL, {} },
                { NULL, { { NEW "unit.unit_file_state", "'disabled'" } } },
                { "systemctl enable dh-etcd",
                  { { F "unit", "{'active_state':'active','unit_file_state':'disabled'}" } } },
                { "not enabled for",
                  { { F "unit", "{'active_state':'active','unit_file_state':'enabled-runtime'}" } } },
                { "/var/lib, a file system in memory", { { NEW "next_boot", "{'data_in_memory':'/var/lib'}" } } },
                { "/data, which neither", { { NEW "next_boot", "{'data_not_mounted':'/data'}" } } },
                { "enable dhetcd-recover.service", { { F "next_boot", "{'no_recovery':true}" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_json_ json_t *facts = view_of_job(MOMENT_PREFLIGHT, rows[i].set);
                _cleanup_(findings_done) Findings findings = {};
                _cleanup_free_ Error *said = NULL;

                run(facts, MOMENT_PREFLIGHT, NULL, &findings);
                for (const Finding *f = findings.first; f; f = f->next) {
                        if (!streq(f->check->id, "next-boot"))
                                continue;

                        assert_null(said);
                        assert_false(finding_refuses(f, MOMENT_PREFLIGHT));
                        said = finding_to_message(f);
                }
                assert_refusal(i, text_of(said) ?: "", rows[i].words);
        }
}

#define COVER_OF(directory) "[{'directory':'" directory "','mount_point':'/data'}]"
#define OWN_DIRECTORY "/var/lib/etcd/dh/c12345678"

static void test_data_covered(void **state) {
        static const struct {
                Moment moment;
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { MOMENT_PREFLIGHT, NULL, {} },
                { MOMENT_PREFLIGHT,
                  "refused: 10.0.0.3: /data is not mounted, but /etc/fstab mounts it at the next boot",
                  { { NEW "covers", COVER_OF("/var/lib/etcd/dh") } } },
                { MOMENT_GATE, "refused: 10.0.0.3: /data", { { NEW "covers", COVER_OF(OWN_DIRECTORY) } } },
                { MOMENT_PREFLIGHT,
                  "systemctl start 'data.mount'",
                  { { NEW "covers",
                      "[{'directory':'/var/lib/etcd/dh','mount_point':'/data','unit':'data.mount'}]" } } },
                /* The directory of another cluster, and one that has its own file system, do not matter. */
                { MOMENT_PREFLIGHT, NULL, { { NEW "covers", COVER_OF("/var/lib/etcd/dh/c2") } } },
                { MOMENT_PREFLIGHT,
                  NULL,
                  { { NEW "covers", COVER_OF("/var/lib/etcd/dh") },
                    { NEW "data_directories", "{'c12345678':{'state':'empty'}}" } } },
                /* A member does not stop the job. */
                { MOMENT_PREFLIGHT, "warned: 10.0.0.2: /data", { { F "covers", COVER_OF(OWN_DIRECTORY) } } },
                { MOMENT_DOCTOR,
                  "hides the etcd data in /wal",
                  { { F "covers", COVER_OF("/wal") }, { F "config.wal_dir", "'/wal'" } } },
                { MOMENT_DOCTOR, NULL, { { F "covers", COVER_OF("/var/lib/etcd/dh") } } },
        };
        const Change unknown[CHANGES_MAX] = { { NEW "next_boot", "{'mounts_error':'no answer'}" } };
        _cleanup_free_ char *unchecked = messages_of("not-checked", MOMENT_PREFLIGHT, unknown);

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("data-covered", rows[i].moment, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
        assert_refusal(0, unchecked, "warned: 10.0.0.3: the mounts of the next boot could not be checked");
}

static void test_mount_not_awaited(void **state) {
        const Change member[CHANGES_MAX] = { { F "next_boot", "{'data_not_awaited':'/data'}" },
                                             { F "unit.load_state", "'loaded'" } };
        const Change node[CHANGES_MAX] = { { NEW "next_boot", "{'data_not_awaited':'/data'}" } };
        _cleanup_free_ char *of_member = messages_of("data-mount", MOMENT_PREFLIGHT, member);
        _cleanup_free_ char *of_node = messages_of("data-mount", MOMENT_PREFLIGHT, node);

        assert_refusal(0, of_member, "warned: 10.0.0.2: dh-etcd.service does not wait for /data");
        assert_refusal(1, of_node, NULL);
}

#define BARRIER(directory, more) "[{'path':'/data','directory':'" directory "','user':'etcd','owner':'4242'" more "}]"
#define UNIT(plain)                                                                                                    \
        { "hosts.0.facts.unit", "{'user':'etcd','groups':['dh'],'plain':" plain "}" }

static void test_data_unreachable(void **state) {
        static const struct {
                const char *words;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "refused: 10.0.0.3: the user etcd cannot enter /data, which belongs to 4242",
                  { UNIT("true"), { NEW "barriers", BARRIER("/var/lib/etcd/dh", "") } } },
                { "warned: 10.0.0.3", { UNIT("false"), { NEW "barriers", BARRIER("/var/lib/etcd/dh", "") } } },
                { NULL, { UNIT("true"), { NEW "barriers", BARRIER("/var/lib/etcd/dh", ",'group':'dh'") } } },
                { NULL, { UNIT("true"), { NEW "barriers", BARRIER("/var/lib/etcd/dh/c2", "") } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_free_ char *said = messages_of("data-unreachable", MOMENT_PREFLIGHT, rows[i].set);

                assert_refusal(i, said, rows[i].words);
        }
}

/* What was broken in the preflight does not stop the job at the gate; what the job would break does. */
static const struct {
        const char *words;
        Change before[CHANGES_MAX], after[CHANGES_MAX];
} comparisons[] = {
        { NULL, { { S "clients.0.endpoints.0.error", "'TLS'" } }, { { S "clients.0.endpoints.0.error", "'TLS'" } } },
        { "directory root (after the job's changes): https://10.0.0.1:2379",
          { { S "clients.0.endpoints.0.error", "'TLS'" } },
          { { S "clients.0.endpoints.0.error", "'TLS'" }, { S "clients.1.endpoints.0.error", "'TLS'" } } },
        { "https://10.0.0.3:2379 cannot be used",
          { { S "clients.0.endpoints.0.error", "'TLS'" } },
          { { S "clients.0.endpoints.2.error", "'TLS'" } } },
        { NULL,
          { { S "clients.0.login_error", "'wrong'" } },
          { { S "clients.0.login_error", "'wrong'" }, { S "clients.0.endpoints.2.error", "'TLS'" } } },
        { "10.0.0.3: client directory root", {}, { { "hosts.2.survey.clients.1.login_error", "'wrong'" } } },
        { NULL, {}, { { "hosts.2.survey.clients.2", "{'folder':'unused','login_error':'no such user'}" } } },
        { "no endpoint reaches the member 10.0.0.3",
          {},
          { { S "clients.0.endpoints", "[{'url':'https://10.0.0.1:2379'},{'url':'https://10.0.0.2:2379'}]" } } },
        { NULL,
          {},
          { { S "clients.0.endpoints", "[{'url':'https://balancer:2379','cluster_id':'c1','member_id':'a1'}]" } } },
        { NULL, { { S "peers.0.error", "'x'" } }, { { S "peers.0.error", "'x'" } } },
        { "cannot connect to the peer https://10.0.0.3:2380",
          { { S "peers.0.error", "'x'" } },
          { { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'x'}" } } },
        { "https://10.0.0.1:2379 cannot be used",
          { { "hosts.1.survey", "{}" }, { "hosts.1.survey_error", "'unknown'" } },
          { { S "clients.0.endpoints.0.error", "'TLS'" } } },
};

static void test_baseline(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(comparisons); i++) {
                _cleanup_json_ json_t *before = view_of_job(MOMENT_PREFLIGHT, comparisons[i].before),
                                      *after = view_of_job(MOMENT_GATE, comparisons[i].after), *baseline = NULL;
                _cleanup_free_ char *said = NULL;

                free(refusals(before, MOMENT_PREFLIGHT, NULL, &baseline));
                said = refusals(after, MOMENT_GATE, baseline, NULL);
                assert_refusal(i, said, comparisons[i].words);
        }
}

static void set_tls(json_t *facts, size_t host, const Issued *own, const Issued *trusted) {
        const PortFacts port = { .chain = own->pem, .trust = trusted->pem };

        json_object_set_new(json_object_get(json_array_get(json_object_get(facts, "hosts"), host), "facts"), "tls",
                            tls_facts_write(&(TlsFacts){ .client = port, .peer = port }));
}

/* clang-format off */
#define REFUSED(folder) { S "clients." #folder ".refused_by", "['10.0.0.1']" }
#define CHANGED { "after_undo", "true" }, { "hosts.1.changed", "true" }
/* clang-format on */

/* The installation before a rollback, and as the undo would leave it. The first member may trust another CA of the same
 * name instead of the right one. */
static const struct {
        const char *words;
        enum { RIGHT_CA, WRONG_CA_AFTER, WRONG_CA_ALWAYS } trust;
        Change before[CHANGES_MAX], after[CHANGES_MAX];
} rollbacks[] = {
        { NULL, RIGHT_CA, {}, {} },
        { "peer-transport-security does not verify the certificate of 10.0.0.2", WRONG_CA_AFTER, {}, {} },
        { NULL, WRONG_CA_ALWAYS, {}, {} },
        { NULL, WRONG_CA_AFTER, {}, { { "hosts.1.role", "3" } } }, /* ROLE_LEFT */
        { NULL, WRONG_CA_AFTER, {}, { { M "name", "''" } } },
        { NULL, WRONG_CA_AFTER, {}, { { "hosts.0.facts.tls.peer.chain", "''" } } },
        { NULL, WRONG_CA_AFTER, {}, { { "hosts.0.facts.tls.peer.trust", "null" } } },
        { "10.0.0.2: the trusted-ca-file of client-transport-security", RIGHT_CA, {}, { REFUSED(0) } },
        { NULL, RIGHT_CA, { REFUSED(0) }, { REFUSED(0) } },
        { "the client directory root on 10.0.0.2", RIGHT_CA, { REFUSED(0) }, { REFUSED(0), REFUSED(1) } },
        { NULL, RIGHT_CA, { { S "clients.0.error", "'x'" } }, { { S "clients.0.error", "'x'" }, REFUSED(0) } },
        { "cannot be used", RIGHT_CA, {}, { { S "clients.0.endpoints.0.error", "'TLS'" } } },
        { NULL, RIGHT_CA, {}, { { "after_undo", "true" } } },
        { NULL, RIGHT_CA, {}, { CHANGED } },
        { "checked: late", RIGHT_CA, {}, { CHANGED, { S "failures", "['late']" } } },
};

static void test_trust(void **state) {
        _cleanup_(issued_done) Issued ca = issue("CA", NULL, NID_basic_constraints, "CA:TRUE");
        _cleanup_(issued_done) Issued other = issue("CA", NULL, NID_basic_constraints, "CA:TRUE");
        _cleanup_(issued_done) Issued leaf = issue("1", &ca, NID_basic_constraints, "CA:FALSE");

        for (size_t i = 0; i < ELEMENTSOF(rollbacks); i++) {
                _cleanup_json_ json_t *before = fixture_healthy(), *after = fixture_healthy(), *baseline = NULL;
                _cleanup_free_ char *said = NULL;

                set_tls(before, 0, &leaf, rollbacks[i].trust == WRONG_CA_ALWAYS ? &other : &ca);
                set_tls(before, 1, &leaf, &ca);
                apply(before, rollbacks[i].before);
                set_tls(after, 0, &leaf, rollbacks[i].trust == RIGHT_CA ? &ca : &other);
                set_tls(after, 1, &leaf, &ca);
                apply(after, rollbacks[i].after);

                free(refusals(before, MOMENT_ROLLBACK, NULL, &baseline));
                said = refusals(after, MOMENT_ROLLBACK, baseline, NULL);
                assert_refusal(i, said, rollbacks[i].words);
        }
}

/* Every row of the table has had a finding in the tests above. */
static void test_missing_ca_has_both_commands(void **state) {
        static const struct {
                const char *severity;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "note", { IDLE_NODE("coming", "'acl-ro'"), PAUSED } },
                { "error", { IDLE_NODE("serving", "'acl-ro'"), RENEWED } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
                const json_t *finding, *next;

                apply(facts, rows[i].set);
                fixture_set(facts, "hosts.1.deephaven",
                            "{'host':'10.0.0.2','serving_ca':{},'coming_ca':{},"
                            "'package_ca':{'entry':'dh-etcd/ca.crt','name':'cacert.pem','digest':'0123abcd'}}");
                findings = examine(facts);
                finding = find(findings, "client-ca-missing");
                next = json_object_get(finding, "next");

                assert_string_equal(json_get_string(finding, "severity"), rows[i].severity);
                assert_string_equal(json_get_string(finding, "evidence"), "the client files of acl-ro lack the new CA");
                assert_string_equal(json_get_string(json_array_get(next, 0), "host"), "10.0.0.2");
                assert_string_equal(json_get_string(json_array_get(next, 0), "command"),
                                    "tar -xOf " DH_PACKAGE " dh-etcd/ca.crt | ssh root@10.0.0.9 "
                                    "'cat >/run/dh-etcd-cacert'");
                assert_string_equal(json_get_string(json_array_get(next, 1), "host"), "10.0.0.9");
                assert_string_equal(json_get_string(json_array_get(next, 1), "command"),
                                    "echo '0123abcd /run/dh-etcd-cacert' | sha256sum --check && cd " DH_CLIENT_DIR
                                    " && sed -i '$r /run/dh-etcd-cacert' ./*/cacert.pem && sync ./*/cacert.pem ./*/");
        }
}

/* The package of a former member may have the old CA, and that of a member may have no usable cacert. */
static void test_missing_ca_without_source(void **state) {
        const Change set[CHANGES_MAX] = { IDLE_NODE("serving", "'acl-ro'"), RENEWED };
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
        _cleanup_free_ char *finding = NULL;

        apply(facts, set);
        findings = examine(facts);
        finding = json_dumps(find(findings, "client-ca-missing"), 0);

        assert_non_null(strstr(finding, "by hand, because no configuration package was found"));
        assert_null(strstr(finding, "/run/dh-etcd-cacert"));
}

static void test_every_row(void **state) {
        for (size_t i = 0; i < n_checks; i++)
                if (!row_has_failed[i])
                        fail_msg("row %zu, %s, has no test", i, checks[i].id);
}

/* A command may be pasted into a shell, so a path from a host is quoted, and other text must be plain. */
static void test_plain(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

        fixture_set(facts, F "lock", "{'job':'1; reboot','coordinator':'10.0.0.1'}");
        fixture_set(facts, F "data_directory.path", "'/x$(reboot)'");
        fixture_set(facts, F "data_owners.0.uid", "0");
        findings = examine(facts);
        assert_null(strstr(json_get_string(find(findings, "lock-left"), "command"), "reboot"));
        assert_string_equal(strrchr(json_get_string(find(findings, "data-owner"), "command"), ' '), " '/x$(reboot)'");
}

static void test_client_directory_is_quoted(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

        fixture_set(facts, S "clients.0.folder", "'acl-ro (copy)'");
        fixture_set(facts, S "clients.0.endpoints.0.error", "'reset'");
        findings = examine(facts);
        assert_true(starts_with(json_get_string(find(findings, "client-broken"), "command"),
                                "ls -lL '" DH_CLIENT_DIR "/acl-ro (copy)' #"));
}

static void test_unknown_is_no_statement(void **state) {
        static const struct {
                const char *not_found;
                Change set[CHANGES_MAX];
        } rows[] = {
                { "client-broken", { LOGIN_TIMES_OUT } },
                { "phantom-voter", { FAILED("stopped"), { F "data_directory.state", "'unknown'" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(rows); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

                apply(facts, rows[i].set);
                findings = examine(facts);
                assert_non_null(find(findings, "not-checked"));
                assert_null(find(findings, rows[i].not_found));
        }
}

static void test_unchecked_processes_have_no_fix(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;

        fixture_set(facts, "further_node", "{'host':'10.0.0.9','outside':true}");
        findings = examine(facts);
        assert_true(json_is_true(json_object_get(find(findings, "not-checked"), "only_checks")));
}

/* A login that has timed out before the job does not excuse one that is refused later. */
static void test_unknown_login_excuses_nothing(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *baseline = NULL;
        _cleanup_free_ char *said = NULL;

        apply(facts, (Change[CHANGES_MAX]){ LOGIN_TIMES_OUT });
        free(refusals(facts, MOMENT_PREFLIGHT, NULL, &baseline));
        fixture_set(facts, S "clients.0.login_unknown", "false");
        said = refusals(facts, MOMENT_VERIFY, baseline, NULL);
        assert_refusal(0, said, "the login fails");
}

static void test_unidentified_endpoint_only_warns(void **state) {
        static const Moment moments[] = { MOMENT_PREFLIGHT, MOMENT_GATE, MOMENT_VERIFY };
        _cleanup_json_ json_t *facts = fixture_healthy(), *baseline = NULL, *findings = NULL;

        free(refusals(facts, MOMENT_PREFLIGHT, NULL, &baseline));
        fixture_set(facts, S "clients.0.endpoints.0.cluster_id", "null");
        fixture_set(facts, S "clients.0.endpoints.0.member_id", "null");
        fixture_set(facts, S "clients.0.endpoints.0.identity_error", "'needs a login'");

        findings = examine(facts);
        assert_non_null(strstr(json_get_string(find(findings, "not-checked"), "evidence"), "needs a login"));
        for (size_t i = 0; i < ELEMENTSOF(moments); i++) {
                _cleanup_free_ char *said = refusals(facts, moments[i], baseline, NULL);

                assert_refusal(i, said, NULL);
        }
}

/* Of a long line the part that matters; a character that is cut is no harm. */
static void test_long_line(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
        char line[2048] = "['";

        for (size_t i = 0; i < 300; i++)
                strcat(line, "\xc3\xa4");
        strcat(line, "x member count is unequal ");
        for (size_t i = 0; i < 300; i++)
                strcat(line, "\xc3\xa4");
        strcat(line, "']");
        fixture_set(facts, M "health", "'no answer'");
        fixture_set(facts, F "journal", line);
        findings = examine(facts);
        assert_non_null(
                strstr(json_get_string(find(findings, "member-count-unequal"), "evidence"), "count is unequal"));
}

/* Nothing, and nonsense, is no crash. */
static void test_untrusted(void **state) {
        static const char *const texts[] = {
                "{}",
                "{'list':'quorum','members':[{'address':'10.0.0.1','health':'healthy'}],"
                "'hosts':[{'address':'10.0.0.1','role':4,'facts':{'config':{'all_settings':{'a':1}},'tls':{},"
                "'open_jobs':[{'job':''}],'data_owners':[{'path':''}],'etcd_uid':1,'certificates':[{'file':''}],"
                "'listening':['x'],'data_directories':{'':1}},'survey':{'peers':[{'url':'','error':'x'}],"
                "'clients':[{'folder':''},{'folder':'','endpoints':[{'url':'','error':'x'}]}],'cnf':{'nodes':[{}]}}}]}",
                "{'members':[{},[],1],'hosts':[{},1,{'address':'10.0.0.1','facts':{},'survey':[]}]}",
                "{'list':'quorum','members':[{'address':'10.0.0.1','health':'healthy'}],"
                "'hosts':[{'address':'10.0.0.1','role':4,'facts':{'config':{'all_settings':{'a':1}},'open_jobs':[1],'"
                "lock':{},"
                "'journal':[1],'data_owners':[{}],'etcd_uid':1,'certificates':[{}],'obstacles':[1],'listening':['x']},"
                "'admin':{},'survey':{'failures':[1],'peers':[1,{'error':'x'}],'clients':[1,{'endpoints':[1,{'error':'"
                "x'}]}],"
                "'package':{'endpoints':[1]},'cnf':{'nodes':[1,{'addresses':[1]}]}}}]}",
        };

        for (size_t i = 0; i < ELEMENTSOF(texts); i++)
                for (Moment moment = 0; moment < _MOMENT_MAX; moment++) {
                        _cleanup_json_ json_t *facts = fixture_parse(texts[i]);

                        free(refusals(facts, moment, NULL, NULL));
                }
}

/* Of three voters, those that reach only the first elect no leader without it. */
static void test_fault_tolerance(void **state) {
        static const struct {
                size_t tolerance;
                Change set[CHANGES_MAX];
        } cases[] = {
                { 1, {} },
                { 0, { { M "health", "'no answer'" } } },
                { 0, { { M "active_peers", "[161]" } } },
                { 1, { { M "active_peers", "[161]" }, { S "peers.1", "{'url':'https://10.0.0.3:2380'}" } } },
                { 0,
                  { { S "peers.1", "{'url':'https://10.0.0.3:2380','error':'x'}" },
                    { "hosts.2.survey.peers.1", "{'url':'https://10.0.0.2:2380','error':'x'}" } } },
        };

        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_json_ json_t *facts = fixture_healthy();
                _cleanup_(view_done) View v = {};

                fixture_add_node(facts, /* started= */ true);
                fixture_set(facts, "members.2.learner", "false");
                apply(facts, cases[i].set);
                fixture_view(facts, &v);
                assert_int_equal(view_fault_tolerance(&v), cases[i].tolerance);
        }
}

/* A node that a stuck job was adding may be a learner, whatever its metrics say. */
static void test_quorum_without_list(void **state) {
        static const char *const peers[] = { "https://10.0.0.1:2380", "https://10.0.0.2:2380",
                                             "https://10.0.0.3:2380" };
        _cleanup_(view_done) View v = {};
        ViewMember *m;

        assert_false(view_quorum_is_lost(&v));
        for (size_t i = 0; i < ELEMENTSOF(peers); i++)
                m = view_assume_member(&v, NULL, peers[i], NULL);
        assert_string_equal(m->endpoint, "https://10.0.0.3:2379");

        v.cluster.members[0].sign = SIGN_NO_LEADER;
        v.cluster.members[1].silent = true;
        assert_false(view_quorum_is_lost(&v));

        m->vote_unknown = true;
        m->sign = SIGN_LEADER;
        assert_true(view_quorum_is_lost(&v));

        v.cluster.members[0].sign = SIGN_LEADER;
        assert_false(view_quorum_is_lost(&v));
}

/* Returns the commands of a finding with that fix as "[HOST|COMMAND|PURPOSE]...". Takes the fix. */
static const char *commands_of(Pool **pool, Error *fix) {
        _cleanup_(findings_done) Findings findings = { .baseline = json_object() };
        Examiner e = { .check = checks, .findings = &findings };
        Finding *f = finding_add(&e, NULL, NULL, "a file is named \"%s\"", "see: dhetcd renew");
        const char *text = "";
        FindingRecord record;

        finding_take_command(f, "10.0.0.2", fix);
        record = finding_to_record(f, pool);
        FOREACH_ITEM (one, &record, hints)
                if (one->command)
                        text = pool_format(pool, "%s[%s|%s|%s]", text, one->host ?: "", one->command,
                                           one->comment ?: one->text);
        return text;
}

/* A "#" in a command does not start its comment. The evidence may quote what other accounts have named. */
static void test_commands_of_a_finding(void **state) {
        _cleanup_(pool_freep) Pool *pool = NULL;

        assert_string_equal(commands_of(&pool, error_new("true", advise_text("if so"), advise("or", "dhetcd list"))),
                            "[10.0.0.2|true|if so][|dhetcd list|or]");
        assert_string_equal(
                commands_of(&pool, error_new("rm -r %s", SHELL_QUOTED("/a # b's # c"), advise_text("it's old"))),
                "[10.0.0.2|rm -r '/a # b'\\''s # c'|it's old]");
        assert_string_equal(commands_of(&pool, error_new("ls \"/a # b\"")), "[10.0.0.2|ls \"/a # b\"|]");
}

static void test_version_command_has_no_comment(void **state) {
        _cleanup_json_ json_t *facts = fixture_healthy(), *findings = NULL;
        _cleanup_(pool_freep) Pool *pool = NULL;
        FindingRecord record;

        fixture_set(facts, M "version", "'3.5.29'");
        findings = examine(facts);
        assert_int_equal(record_read(finding_record_type(), json_array_get(findings, 0), &pool, &record, NULL), 0);

        assert_string_equal(record.command, "etcd --version # install the same on every member");
        assert_int_equal(record.n_hints, 1);
        assert_string_equal(record.hints[0].command, "etcd --version");
        assert_string_equal(record.hints[0].text, "install the same on every member");
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_healthy),
                cmocka_unit_test(test_doctor),
                cmocka_unit_test(test_jobs),
                cmocka_unit_test(test_slow_disk),
                cmocka_unit_test(test_late_reply_is_no_wrong_clock),
                cmocka_unit_test(test_room_in_run),
                cmocka_unit_test(test_blocked_paths),
                cmocka_unit_test(test_late_reply_is_no_firewall),
                cmocka_unit_test(test_node_of_other_side),
                cmocka_unit_test(test_data_newer),
                cmocka_unit_test(test_schedule_leaves),
                cmocka_unit_test(test_timer_of_leaving_member),
                cmocka_unit_test(test_timers_that_leave),
                cmocka_unit_test(test_installer_and_etcd),
                cmocka_unit_test(test_root_client_on_one_member),
                cmocka_unit_test(test_own_member_is_replaced_elsewhere),
                cmocka_unit_test(test_refusal_repeats_the_request),
                cmocka_unit_test(test_living_member_is_not_replaced),
                cmocka_unit_test(test_running_clients),
                cmocka_unit_test(test_restart_needed),
                cmocka_unit_test(test_first_night_after_an_addition),
                cmocka_unit_test(test_an_addition_hides_no_earlier_fault),
                cmocka_unit_test(test_more_undecided_nodes_than_members),
                cmocka_unit_test(test_few_displaced_files_take_no_room),
                cmocka_unit_test(test_next_boot),
                cmocka_unit_test(test_data_covered),
                cmocka_unit_test(test_mount_not_awaited),
                cmocka_unit_test(test_data_unreachable),
                cmocka_unit_test(test_commands_of_a_finding),
                cmocka_unit_test(test_version_command_has_no_comment),
                cmocka_unit_test(test_baseline),
                cmocka_unit_test(test_trust),
                cmocka_unit_test(test_cause_of_silent_cluster),
                cmocka_unit_test(test_unidentified_endpoint_only_warns),
                cmocka_unit_test(test_missing_ca_has_both_commands),
                cmocka_unit_test(test_missing_ca_without_source),
                cmocka_unit_test(test_every_row),
                cmocka_unit_test(test_working_member_is_left_alone),
                cmocka_unit_test(test_ended_job),
                cmocka_unit_test(test_long_line),
                cmocka_unit_test(test_unknown_is_no_statement),
                cmocka_unit_test(test_unchecked_processes_have_no_fix),
                cmocka_unit_test(test_unknown_login_excuses_nothing),
                cmocka_unit_test(test_plain),
                cmocka_unit_test(test_client_directory_is_quoted),
                cmocka_unit_test(test_untrusted),
                cmocka_unit_test(test_fault_tolerance),
                cmocka_unit_test(test_quorum_without_list),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
