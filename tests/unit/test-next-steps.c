/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "test-util.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "guidance/job-command.h"
#include "guidance/next-steps-text.h"
#include "guidance/next-steps.h"
#include "kinds/kinds.h"

/* clang-format off */
#define LIST(...) ((char *const[]){ __VA_ARGS__, NULL })
#define SITE(...) (&(SiteFacts){ .dir = "/i", __VA_ARGS__ })
#define CNF(...) { .known = true, __VA_ARGS__ }
#define WITH_ROLES(node, ...) .hosts = &(CnfHost){ (node), (node), LIST(__VA_ARGS__) }, .n_hosts = 1
#define GONE(host) .former = LIST(host), .gone = LIST(host)
#define FITS { .known = true }
#define ORDER(name, ...) .order = &(JobOrder){ .job = "0badcafe", .kind = (name), __VA_ARGS__ }
#define GROW(...) ORDER("grow", .nodes = LIST("b", "c"), .options = { .installer_dir = "/i", __VA_ARGS__ })
#define REPLACING(...) { .installer_dir = "/i", .old = "c", __VA_ARGS__ }
#define REPLACE(...) ORDER(KIND_REPLACE_INSTALL, .nodes = LIST("d"), .options = REPLACING(__VA_ARGS__))
#define JOB(...) (&(JobOutcome){ __VA_ARGS__ })
#define DOWN(...) (&(DeephavenNote){ .down = (ProcessNote[]){ __VA_ARGS__ },                                           \
                                     .n_down = sizeof((ProcessNote[]){ __VA_ARGS__ }) / sizeof(ProcessNote) })
#define STOPPED(at, service) { (at), (service), .command = "start " service, .condition = SERVICE_STOPPED }
#define HINTS(...) (&(Error){ .text = "it failed", .hints = (Hint[]){ __VA_ARGS__ },                                   \
                              .n_hints = sizeof((Hint[]){ __VA_ARGS__ }) / sizeof(Hint) })
#define TASKS(...) (&(Tasks){ .items = (Hint[]){ __VA_ARGS__ },                                                    \
                              .n = sizeof((Hint[]){ __VA_ARGS__ }) / sizeof(Hint) })

#define AT " --installer-dir='/i'"
#define INSTALL "installer: dhetcd install" AT "\n"
#define FIRST_RUN "repeat: dhetcd install" AT " --expect=etcd-setup-check\n"
#define FIX "fix-cause\n"

/* The window is still open when the job ends. */
#define NIGHT(...) { .scheduled_for = "2099-01-03 02:00:00 UTC", .until = "05:00", .deadline = UINT64_MAX, __VA_ARGS__ }
#define NEXT_NIGHT " --on='2099-01-03 02:00' --until=05:00"
#define BETWEEN_RUNS .members = LIST("a"), .unfinished = "x", .new_nodes = LIST("b", "c"),                             \
                     .edited = CNF(.others = LIST("b", "c")), .installed = FITS
#define GIVE_UP "cnf-remove: dhetcd cnf remove" AT " b c\n"

/* Each expected step is "ID[@HOST][: COMMAND]". */
static const struct {
        const char *name;
        Situation situation;
        const char *next, *give_up;
} cases[] = {
        { "nothing is known" },
        { "an addition with the installer has succeeded", { JOB(GROW(), .state = JOB_SUCCEEDED) } },
        { "an addition without the installer has succeeded",
          { JOB(ORDER("add", .nodes = LIST("b")), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a", "b"), .members_changed = true, .outdated = LIST("q"),
                 .edited = CNF(.missing = LIST("b")), .installed = CNF(.missing = LIST("b"))),
            .tasks = TASKS({ .id = "restart", .text = "Restart" }) },
          "cnf-add: dhetcd cnf add" AT " b\n" INSTALL "restart\n" },

        { "a typed command was refused", { JOB(GROW(), .state = JOB_REFUSED) }, FIX },
        { "a unit was refused",
          { JOB(ORDER("add", .nodes = LIST("b", "c"), .requested_by = &(Requester){ .unit = "dhetcd-add@c.service" }),
                .state = JOB_REFUSED) },
          FIX "repeat: systemctl start dhetcd-add@b dhetcd-add@c\n" },
        { "a schedule was rolled back",
          { JOB(GROW(.scheduled_for = "x", .until = "05:00"), .state = JOB_ROLLED_BACK, .retry_time = "Sat") },
          FIX "repeat: dhetcd schedule" AT " --on=Sat --until=05:00 b c\n" },
        { "a schedule was missed",
          { JOB(GROW(.scheduled_for = "x", .missed = true), .state = JOB_REFUSED, .retry_time = "Sat") },
          "repeat: dhetcd schedule" AT " --on=Sat b c\n" },
        { "a recurring schedule was missed",
          { JOB(GROW(.scheduled_for = "x", .missed = true, .retry = true), .state = JOB_REFUSED) },
          "repeat: dhetcd schedule\n" },
        { "the installer of a recurring schedule is outdated",
          { JOB(GROW(.scheduled_for = "x", .retry = true), .state = JOB_REFUSED, .retry_time = "Sat",
                .installer_outdated = true) },
          FIX "repeat: dhetcd unschedule b && dhetcd schedule --installer-dir='DIR' --on=Sat b c\n" },
        { "a timer's job was rolled back", { JOB(GROW(.timer = true), .state = JOB_ROLLED_BACK) }, FIX "repeat\n" },

        { "a scheduled job failed between the installer runs, and Deephaven is running",
          { .site = SITE(BETWEEN_RUNS, .options = NIGHT(), .deephaven = DEEPHAVEN_RUNS) },
          "repeat: dhetcd schedule" AT NEXT_NIGHT " b c\n", GIVE_UP "installer\n" },
        { "a scheduled job failed between the installer runs, and Deephaven is down",
          { .site = SITE(BETWEEN_RUNS, .options = NIGHT(), .deephaven = DEEPHAVEN_IS_DOWN) },
          "repeat: dhetcd grow" AT " b c\n", GIVE_UP INSTALL },
        { "a scheduled job failed between the installer runs, and Deephaven may be running",
          { .site = SITE(BETWEEN_RUNS, .options = NIGHT()) }, "repeat\n", GIVE_UP "installer\n" },
        { "a schedule that still exists will complete the addition",
          { .site = SITE(BETWEEN_RUNS, .options = NIGHT(), .deephaven = DEEPHAVEN_RUNS, .installer_schedule = "b") },
          "repeat\n", GIVE_UP "installer\n" },
        { "a timer's job failed between the installer runs",
          { .site = SITE(BETWEEN_RUNS, .options.timer = true, .deephaven = DEEPHAVEN_RUNS) },
          "repeat\n", GIVE_UP "installer\n" },
        { "the last installer run of a scheduled replacement failed",
          { .site = SITE(.members = LIST("a", "b", "d"), .unfinished = "x", .new_nodes = LIST("d"), .edited = FITS,
                         .options = NIGHT(.old = "c", .all_roles = true), .deephaven = DEEPHAVEN_RUNS) },
          "installer: dhetcd schedule" AT NEXT_NIGHT " d\n" },
        { "a scheduled replacement failed before it changed the members",
          { .site = SITE(.members = LIST("a", "c"), .unfinished = "x", .new_nodes = LIST("d"),
                         .edited = CNF(.missing = LIST("c"), .others = LIST("d")),
                         .options = NIGHT(.old = "c", .installer_dir = "/i"), .deephaven = DEEPHAVEN_RUNS) },
          "repeat: dhetcd schedule replace" AT NEXT_NIGHT " c d\n" },
        { "a scheduled addition without the installer has succeeded",
          { .site = SITE(.members = LIST("a", "b"), .edited = CNF(.missing = LIST("b")),
                         .installed = CNF(.missing = LIST("b")), .options = NIGHT(), .deephaven = DEEPHAVEN_RUNS) },
          "cnf-add: dhetcd cnf add" AT " b\ninstaller: dhetcd schedule" AT NEXT_NIGHT " b\n" },

        { "the installer of a schedule is outdated",
          { JOB(GROW(.scheduled_for = "x"), .state = JOB_REFUSED, .retry_time = "Sat", .installer_outdated = true) },
          FIX "repeat: dhetcd schedule --installer-dir='DIR' --on=Sat b c\n" },
        { "a rescue was only previewed",
          { JOB(ORDER("rescue"), .state = JOB_REFUSED, .preview = true, .problem = HINTS({ "Run", "dhetcd rescue" })) },
          "decide\n" },
        { "a job was canceled", { JOB(GROW(), .state = JOB_ROLLED_BACK, .canceled = true) } },

        { "an addition failed before the installer, and cluster.cnf was restored",
          { JOB(GROW(), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), .edited_by_job = true, .edited = FITS, .installed = FITS,
                 .jar_command = "jar") },
          FIX "grow: dhetcd grow" AT " b c\n" },
        { "an addition failed before the installer, and cluster.cnf was not restored",
          { JOB(GROW(), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), .edited_by_job = true, .edited = CNF(.others = LIST("b", "c")),
                 .requested = LIST("b", "c"), .installed = FITS, .jar_command = "jar") },
          FIX "grow: dhetcd grow" AT " b c\n",
          "cnf-remove: dhetcd cnf remove" AT " b c\ncnf-check: jar\n" },
        { "an addition failed between the installer runs",
          { JOB(GROW(), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), .unfinished = "x", .new_nodes = LIST("b", "c"), .options.no_ssh_check = true,
                 .schedules = LIST("b"), .edited = CNF(.others = LIST("b", "c")), .installed = FITS),
            .deephaven = DOWN(STOPPED("a", "configuration_server"), STOPPED("q", "db_tdcp")) },
          "start-services@a: start configuration_server\nstart-services@q: start db_tdcp\n" FIX
          "repeat: dhetcd grow" AT " --no-ssh-check b c\n",
          "unschedule: dhetcd unschedule b\ncnf-remove: dhetcd cnf remove" AT " b c\n"
          "installer: dhetcd install" AT " --no-ssh-check\n" },
        { "a first run has prepared a new node, and cluster.cnf still lists a former member",
          { .site = SITE(.members = LIST("a"), .unfinished = "x", .awaits_nodes = true, .former = LIST("b"),
                         .edited = CNF(.others = LIST("b", "c")), .installed = CNF(.others = LIST("b"))) },
          "cnf-remove: dhetcd cnf remove" AT " b\nadd: dhetcd add c\n" INSTALL,
          "cnf-remove: dhetcd cnf remove" AT " b c\n" INSTALL },
        { "the last installer run failed",
          { JOB(GROW(), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b", "c"), .unfinished = "x", .new_nodes = LIST("b", "c"), .edited = FITS,
                 .installed = CNF(.missing = LIST("b", "c"))) },
          FIX INSTALL },
        { "the installer has stopped etcd",
          { JOB(GROW(), .state = JOB_FAILED), SITE(.unfinished = "x", .new_nodes = LIST("b", "c")),
            &(EtcdTrouble){ ETCD_DOWN, (ProcessNote[]){ { "a", .command = START_ETCD_COMMAND },
                                                        { "z", .command = "cat config" } }, 2 },
            DOWN(STOPPED("a", "x")) },
          "start-etcd@a: " START_ETCD_COMMAND "\ncheck-etcd@z: cat config\nstart-services@a: start x\n" FIX
          "repeat: dhetcd grow" AT " b c\n" },
        { "the only member has failed to restart",
          { JOB(GROW(), .state = JOB_ROLLED_BACK, .restart_failed = true),
            .etcd = &(EtcdTrouble){ ETCD_DOWN, &(ProcessNote){ "a", .command = START_ETCD_COMMAND }, 1 },
            DOWN(STOPPED("a", "x")) },
          FIX "start-etcd@a: " START_ETCD_COMMAND "\nstart-services@a: start x\nrepeat: dhetcd grow" AT " b c\n" },
        { "one of three members has failed to restart",
          { JOB(GROW(), .state = JOB_ROLLED_BACK, .restart_failed = true),
            .etcd = &(EtcdTrouble){ ETCD_DEGRADED, &(ProcessNote){ "a", .command = START_ETCD_COMMAND }, 1 },
            DOWN(STOPPED("a", "x")) },
          "start-services@a: start x\n" FIX "start-etcd@a: " START_ETCD_COMMAND "\nrepeat: dhetcd grow" AT " b c\n" },
        { "a replacement has failed after the dead member was removed",
          { JOB(ORDER("replace", .nodes = LIST("d"), .options.old = "c"), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b"), .members_changed = true, .successor = "d", .needs_repair = true,
                 .edited = CNF(.others = LIST("c")), .installed = CNF(.others = LIST("c"))) },
          FIX "repair: dhetcd doctor --fix\nrepeat: dhetcd add d\n",
          "repair: dhetcd doctor --fix\ncnf-remove: dhetcd cnf remove" AT " c\n" INSTALL },
        { "a replacement has failed between the installer runs",
          { JOB(ORDER("replace", .nodes = LIST("d"), .options.old = "c"), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b"), .members_changed = true, .unfinished = "x", .successor = "d",
                 .needs_repair = true, .edited = CNF(.others = LIST("d"))) },
          FIX "repair: dhetcd doctor --fix\nadd: dhetcd add d\n" INSTALL,
          "repair: dhetcd doctor --fix\ncnf-remove: dhetcd cnf remove" AT " d\n" INSTALL },
        { "a replacement has failed after the new node was added",
          { JOB(ORDER("replace", .nodes = LIST("d"), .options.old = "c"), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b", "d"), .members_changed = true, .edited = FITS, .installed = FITS) },
          FIX },
        { "a job is stuck",
          { JOB(GROW(), .state = JOB_STUCK), SITE(.unfinished = "x", .new_nodes = LIST("b", "c")),
            .deephaven = DOWN(STOPPED("a", "x")) },
          FIX "start-services@a: start x\nshow: dhetcd show --brief 0badcafe\n" },
        { "a successful addition was rolled back",
          { JOB(GROW(), .state = JOB_ROLLED_BACK, .reverted = true),
            SITE(.members = LIST("a"), .members_changed = true, .edited = CNF(.others = LIST("b", "c")),
                 .installed = CNF(.others = LIST("b", "c"))) },
          "cnf-remove: dhetcd cnf remove" AT " b c\n" INSTALL },

        { "the first run of a manual addition",
          { JOB(ORDER("install"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), .unfinished = "x", .awaits_nodes = true, .options.expect = "etcd-setup-check",
                 .edited = CNF(.others = LIST("b"))) },
          "add: dhetcd add b\n" INSTALL, "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the addition after that run has failed",
          { JOB(ORDER("add", .nodes = LIST("b"), .options.move_data_aside = true), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), .unfinished = "x", .edited = CNF(.others = LIST("b"))) },
          FIX "add: dhetcd add --move-data-aside b\n" INSTALL, "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the first run has failed on an installation host",
          { JOB(ORDER("install"), .state = JOB_FAILED),
            SITE(.members = LIST("a"), .member_host = "a", .unfinished = "x", .options.expect = "etcd-setup-check",
                 .edited = CNF(.others = LIST("b"))) },
          FIX "repeat: dhetcd install" AT " --expect=etcd-setup-check\nadd@a: dhetcd add b\n" INSTALL,
          "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the first run of a replacement",
          { JOB(ORDER("install"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a", "b", "c"), .silent = LIST("c"), .unfinished = "x", .awaits_nodes = true,
                 .edited = CNF(.missing = LIST("c"), .others = LIST("d"))),
            &(EtcdTrouble){ ETCD_DEGRADED, &(ProcessNote){ "c", .command = START_ETCD_COMMAND }, 1 },
            DOWN(STOPPED("a", "x")) },
          "replace: dhetcd replace c d\n" INSTALL "start-services\n" },
        { "a replacement with the installer has failed before it removed the dead member",
          { JOB(REPLACE(.all_roles = true), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a", "b", "c"), .unfinished = "x", .options = REPLACING(.all_roles = true),
                 .edited = CNF(.missing = LIST("c"), .others = LIST("d"))) },
          FIX "repeat: dhetcd replace" AT " --all-roles c d\n" },
        { "the doctor finds that the replacement of a live member is unfinished",
          { .site = SITE(.members = LIST("a", "b", "c"), .unfinished = "x", .options = REPLACING(),
                         .new_nodes = LIST("d"), .edited = CNF(.others = LIST("d"))) },
          "repeat: dhetcd replace" AT " c d\n", "cnf-remove: dhetcd cnf remove" AT " d\n" INSTALL },
        { "a replacement with the installer has failed after it removed the dead member",
          { JOB(REPLACE(.all_roles = true), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b"), GONE("c"), .members_changed = true, .needs_repair = true, .successor = "d",
                 .requested = LIST("d"), .edited_by_job = true, .options = REPLACING(.all_roles = true),
                 .edited = CNF(.others = LIST("d")), .installed = CNF(.others = LIST("c"))) },
          FIX "repair: dhetcd doctor --fix\nrepeat: dhetcd grow" AT " d\n",
          "repair: dhetcd doctor --fix\ncnf-remove: dhetcd cnf remove" AT " d\n" INSTALL },
        { "the last run of a replacement was not started",
          { JOB(REPLACE(), .state = JOB_FAILED),
            SITE(.members = LIST("a", "b", "d"), .former = LIST("c"), .members_changed = true, .unfinished = "x",
                 .options = REPLACING(), .new_nodes = LIST("d"), .edited = CNF(.others = LIST("c"))) },
          FIX "cnf-remove: dhetcd cnf remove" AT " c\n" INSTALL },
        { "the first run has prepared a removed member again",
          { .site = SITE(.members = LIST("a"), GONE("c"), .unfinished = "x", .awaits_nodes = true,
                         .edited = CNF(.others = LIST("c"))) },
          "former-member\nadd\ninstaller\n", "cnf-remove: dhetcd cnf remove" AT " c\n" INSTALL },
        { "a decision comes before the repetition of a job",
          { JOB(GROW(), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), GONE("z"), .installed = CNF(.others = LIST("z"), WITH_ROLES("z", "INFRA"))) },
          FIX "cnf-remove\ninstaller\nrepeat\n" },
        { "cluster.cnf lacks a member that answers",
          { .site = SITE(.members = LIST("a", "b", "c"), .unfinished = "x",
                         .edited = CNF(.missing = LIST("c"), .others = LIST("d"))) },
          "cnf-add: dhetcd cnf add" AT " c\nrepeat: dhetcd grow" AT " d\n",
          "cnf-add: dhetcd cnf add" AT " c\ncnf-remove: dhetcd cnf remove" AT " d\n" INSTALL },
        { "a rescue has left a lost host and a running one",
          { JOB(ORDER("rescue"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), GONE("c"), .members_changed = true, .after_job = true,
                 .installed = CNF(.others = LIST("b", "c"), WITH_ROLES("c", "QUERY"))),
            .tasks = TASKS({ .id = "revoke", .text = "Revoke", "revoke" },
                           { .id = "stop-member", .text = "Stop", "stop", "b" }) },
          "stop-member@b: stop\ncnf-remove: dhetcd cnf remove --all-roles" AT " c\n"
          "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL "revoke: revoke\n" },
        { "a rescue during an unfinished installation",
          { JOB(ORDER("rescue"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), GONE("b"), .members_changed = true, .unfinished = "x",
                 .edited = CNF(.others = LIST("b"))) },
          "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the doctor finds a lost host during an unfinished installation",
          { .site = SITE(.members = LIST("a"), GONE("b"), .unfinished = "x",
                         .edited = CNF(.others = LIST("b"))) },
          "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the doctor finds an unfinished installation that adds a lost host again",
          { .site = SITE(.members = LIST("a"), GONE("b"), .unfinished = "x", .new_nodes = LIST("b"),
                         .edited = CNF(.others = LIST("b"))) },
          "repeat: dhetcd grow" AT " b\n",
          "cnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "the doctor finds a lost host and the new nodes of an unfinished installation",
          { .site = SITE(.members = LIST("a"), GONE("b"), .unfinished = "x", .new_nodes = LIST("c", "d"),
                         .edited = CNF(.others = LIST("b", "c", "d"))) },
          "cnf-remove: dhetcd cnf remove" AT " b\nrepeat: dhetcd grow" AT " c d\n",
          "cnf-remove: dhetcd cnf remove" AT " b c d\n" INSTALL },
        { "a lost query server must leave cluster.cnf before the new nodes are added",
          { .site = SITE(.members = LIST("a"), GONE("b"), .unfinished = "x", .new_nodes = LIST("c"),
                         .edited = CNF(.others = LIST("b", "c"), WITH_ROLES("b", "QUERY"))) },
          "cnf-remove\nrepeat\n", "cnf-remove\ncnf-remove: dhetcd cnf remove" AT " c\ninstaller\n" },
        { "a lost query server must leave cluster.cnf before the first run on an installation host",
          { .site = SITE(.members = LIST("a"), .member_host = "a", GONE("b"), .unfinished = "x",
                         .options.expect = "etcd-setup-check", .left_since = LIST("b"),
                         .edited = CNF(.others = LIST("b", "c"), WITH_ROLES("b", "QUERY"))) },
          "cnf-remove\nrepeat\nadd\ninstaller\n",
          "cnf-remove\ncnf-remove: dhetcd cnf remove" AT " c\ninstaller\n" },
        { "a lost infrastructure node must leave cluster.cnf before an addition is repeated",
          { JOB(GROW(), .state = JOB_ROLLED_BACK),
            SITE(.members = LIST("a"), GONE("z"), .after_job = true, .edited_by_job = true,
                 .edited = CNF(.others = LIST("z"), WITH_ROLES("z", "INFRA")), .installed = FITS) },
          FIX "cnf-remove\ngrow\n", "cnf-remove\n" },
        { "a rescue has left out one new node, and another has not joined yet",
          { JOB(ORDER("rescue"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), GONE("b"), .members_changed = true, .unfinished = "x",
                 .new_nodes = LIST("b", "c"), .left_since = LIST("b"), .edited = CNF(.others = LIST("b", "c"))) },
          "cnf-remove: dhetcd cnf remove" AT " b\nrepeat: dhetcd grow" AT " c\n",
          "cnf-remove: dhetcd cnf remove" AT " b c\n" INSTALL },
        { "Deephaven cannot use etcd after a rescue",
          { JOB(ORDER("rescue"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), .installed = CNF(.others = LIST("b"))),
            .deephaven = &(DeephavenNote){ .n_needs_restart = 1 },
            .tasks = TASKS({ .id = "restart", .text = "Restart", "x", "a" }) },
          "restart@a: x\ncnf-remove: dhetcd cnf remove" AT " b\n" INSTALL },
        { "a lost infrastructure node was removed",
          { JOB(ORDER("remove"), .state = JOB_SUCCEEDED),
            SITE(.members = LIST("a"), GONE("c"), .after_job = true, .unfinished = "x",
                 .installed = CNF(.others = LIST("c"), WITH_ROLES("c", "QUERY", "INFRA"))) },
          "cnf-remove\ninstaller\n" },
        { "the doctor finds a lost query server",
          { .site = SITE(.members = LIST("a"), GONE("c"),
                         .installed = CNF(.others = LIST("c"), WITH_ROLES("c", "QUERY"))) },
          "cnf-remove\ninstaller\n" },
        { "the doctor finds a lost host without other roles",
          { .site = SITE(.members = LIST("a"), GONE("c"), .installed = CNF(.others = LIST("c"))) },
          "cnf-remove: dhetcd cnf remove" AT " c\n" INSTALL },

        /* An unknown fact leads to a question, and to no command that may stop Deephaven. */
        { "the members are unknown", { JOB(ORDER("install"), .state = JOB_FAILED), SITE(.unfinished = "x") },
          FIX "cnf-check: dhetcd cluster\ninstaller\n" },
        { "no cluster.cnf can be read", { .site = SITE(.members = LIST("a"), .members_changed = true) },
          "cnf-check: dhetcd cnf show" AT "\ninstaller\n" },
        { "cluster.cnf has errors",
          { .site = SITE(.members = LIST("a"), .unfinished = "x", .edited = CNF(.has_errors = true)) },
          "cnf-check: dhetcd cnf check" AT "\ninstaller\n" },
        { "a name does not resolve",
          { .site = SITE(.members = LIST("a"), .unfinished = "x",
                         .edited = CNF(.missing = LIST("a"), .undecided = LIST("name"))) },
          "cnf-check: dhetcd cnf show" AT "\ninstaller\n" },
        { "a node may be another address of a member",
          { .site = SITE(.members = LIST("a"), .unfinished = "x",
                         .edited = CNF(.uncertain = true, .missing = LIST("a"), .undecided = LIST("m"))) },
          "cnf-check: dhetcd cnf show" AT "\ninstaller\n" },
        { "a host did not answer after the installer",
          { .deephaven = &(DeephavenNote){ .unasked = &(ProcessNote){ "q", .command = "summary" }, .n_unasked = 1 } },
          "check-services@q: summary\n" },
        { "Deephaven was down before the job", { .deephaven = &(DeephavenNote){ .configuration_server_down = true } },
          "check-services: dhetcd doctor\n" },
};
/* clang-format on */

static void find(Situation situation, NextSteps *ret) {
        static JobOutcome job;

        if (situation.job) {
                job = *situation.job;
                job.kind = job_kind_from_string(job.order->kind);
                situation.job = &job;
        }
        next_steps_find(&situation, ret);
}

static void assert_tasks(const char *name, const Tasks *tasks, const char *expected) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        FILE *f = open_memstream(&text, &size);

        assert_non_null(f);
        FOREACH_TASK (task, tasks)
                fprintf(f, "%s%s%s%s%s\n", task->id, task->host ? "@" : "", task->host ?: "", task->command ? ": " : "",
                        task->command ?: "");
        assert_int_equal(fclose(f), 0);

        if (!streq(text, expected ?: ""))
                fail_msg("%s: expected\n%s\nbut got\n%s", name, expected ?: "", text);
}

static void test_steps(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                _cleanup_(next_steps_done) NextSteps steps = {};

                find(cases[i].situation, &steps);
                assert_tasks(cases[i].name, &steps.next, cases[i].next);
                assert_tasks(cases[i].name, &steps.give_up, cases[i].give_up);
        }
}

static void test_unfinished_installation_has_a_command(void **state) {
        for (size_t i = 0; i < ELEMENTSOF(cases); i++) {
                const SiteFacts *site = cases[i].situation.site;
                _cleanup_(next_steps_done) NextSteps steps = {};

                find(cases[i].situation, &steps);
                assert_int_equal(!!steps.unfinished.finish, site && site->unfinished);
        }
}

static void test_optional_start_has_its_command_in_the_text(void **state) {
        _cleanup_(next_steps_done) NextSteps steps = {};

        find((Situation){ JOB(ORDER("install"), .state = JOB_SUCCEEDED),
                          SITE(.members = LIST("a", "b", "c"), .silent = LIST("c"), .unfinished = "x",
                               .awaits_nodes = true, .edited = CNF(.missing = LIST("c"), .others = LIST("d"))),
                          NULL, DOWN(STOPPED("a", "x")) },
             &steps);
        assert_int_equal(steps.next.n, 3);
        assert_string_equal(steps.next.items[2].text, "Only if you postpone the steps above: Start the services that "
                                                      "are down with \"start x\" on a");
}

static void test_finish_of_a_replacement(void **state) {
        _cleanup_(next_steps_done) NextSteps steps = {};

        find((Situation){ .site = SITE(.members = LIST("a", "c"), .silent = LIST("c"), .unfinished = "x",
                                       .edited = CNF(.missing = LIST("c"), .others = LIST("d"))) },
             &steps);
        assert_string_equal(steps.unfinished.finish, "dhetcd replace c d && dhetcd install" AT);
        assert_null(steps.unfinished.give_up);
}

static void test_hints_stay_in_one_step(void **state) {
        const Error *problem = HINTS({ "If the data is needed, run", "save", "b" }, { "Otherwise delete it" },
                                     { "Then run", "dhetcd install" AT });
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_free_ char *text = NULL;
        size_t size;
        FILE *f;

        find((Situation){ JOB(GROW(), .state = JOB_FAILED, .problem = problem),
                          SITE(.members = LIST("a"), .unfinished = "x", .edited = FITS) },
             &steps);
        assert_tasks("hints", &steps.next, FIX INSTALL);
        assert_string_equal(steps.next.items->text,
                            "Fix the cause. If the data is needed, run on b: save. Otherwise delete it");

        f = open_memstream(&text, &size);
        next_steps_print(f, &(JobView){ .next_steps = steps.next.items, .n_next_steps = steps.next.n }, 78);
        assert_int_equal(fclose(f), 0);
        assert_string_equal(text, "Next steps:\n"
                                  "  1. Fix the cause. If the data is needed, run on b:\n"
                                  "       save\n"
                                  "     Otherwise delete it\n"
                                  "  2. Run the installer. This may stop Deephaven:\n"
                                  "       dhetcd install" AT "\n");
}

static void test_hints_of_a_scheduled_job_run_no_installer(void **state) {
        const JobOptions options = NIGHT(.installer_dir = "/i");
        _cleanup_free_ Error *error =
                error_new("it failed", advise_job(NULL, "Run", &(JobCommand){ "install", options }),
                          advise_job(NULL, "Run", &(JobCommand){ "grow", options, LIST("b"), "move-data-aside" }));

        assert_int_equal(error->n_hints, 1);
        assert_string_equal(error->hints->command, "dhetcd schedule --move-data-aside" AT NEXT_NIGHT " b");
}

static void test_state_of_deephaven(void **state) {
        DeephavenNote note = { .running = 3, .extent = EXTENT_PART };

        assert_int_equal(deephaven_state_after_job(&note), DEEPHAVEN_RUNS);
        assert_int_equal(deephaven_state_after_job(&(DeephavenNote){}), DEEPHAVEN_MAY_RUN);
        assert_int_equal(deephaven_state_after_job(NULL), DEEPHAVEN_MAY_RUN);

        note.down = &(ProcessNote){ "a", "configuration_server", .condition = SERVICE_STARTING };
        note.n_down = 1;
        note.configuration_server_down = true;
        assert_int_equal(deephaven_state_after_job(&note), DEEPHAVEN_MAY_RUN);
        note.extent = EXTENT_ALL;
        assert_int_equal(deephaven_state_after_job(&note), DEEPHAVEN_IS_DOWN);
}

static void test_number_of_steps_is_not_limited(void **state) {
        _cleanup_(next_steps_done) NextSteps steps = {};
        _cleanup_(tasks_done) Tasks tasks = {};

        for (unsigned i = 0; i < 500; i++)
                tasks_add(&tasks, "restart", format("Restart %u", i), NULL);
        find((Situation){ .tasks = &tasks }, &steps);
        assert_int_equal(steps.next.n, 500);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_steps),
                cmocka_unit_test(test_unfinished_installation_has_a_command),
                cmocka_unit_test(test_optional_start_has_its_command_in_the_text),
                cmocka_unit_test(test_finish_of_a_replacement),
                cmocka_unit_test(test_hints_stay_in_one_step),
                cmocka_unit_test(test_hints_of_a_scheduled_job_run_no_installer),
                cmocka_unit_test(test_state_of_deephaven),
                cmocka_unit_test(test_number_of_steps_is_not_limited),
        };

        if (setenv("TZ", "UTC0", 1) < 0)
                return EXIT_FAILURE;
        return cmocka_run_group_tests(tests, NULL, NULL);
}
