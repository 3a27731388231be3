/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Applies every sequence of up to three events to a model of a site, and then pastes the commands of the next steps.
 * No command may be refused or make the installer fail, and the site must end in agreement, or at a question. */

#include "test-util.h"

#include "guidance/next-steps.h"
#include "kinds/kinds.h"

#define EVENTS_MAX 3U
#define ROUNDS_MAX 2U /* One list ends with "follow the steps in the summary of that job". */

/* Sets of hosts are bit masks. */
enum { A = 1, B = 2, C = 4, D = 8, E = 16 };
static char *const names[] = { "a", "b", "c", "d", "e" };

typedef struct Model {
        unsigned members, dead, has_etcd;
        unsigned files;          /* the members according to config.yaml and the client files */
        unsigned cnf, installed; /* the etcd nodes of the two copies of cluster.cnf */
        unsigned other_role;     /* the nodes of cluster.cnf that also have `role` */
        char *role;
        unsigned former, successor;
        unsigned unwanted; /* removed, and not named in a job since; only the test knows this */
        struct {
                bool unfinished, expects, awaits_nodes;
                unsigned nodes, left_since;
        } run;
        struct {
                const char *kind;
                JobState state;
                unsigned nodes;
                bool changed_members;
        } job;
} Model;

/* ---- jobs, which return false if they would be refused ---- */

static bool end_job(Model *m, const char *kind, JobState state, unsigned nodes, bool changed_members) {
        m->job = (typeof(m->job)){ kind, state, nodes, changed_members };
        return true;
}

static bool start_installer(Model *m, unsigned nodes) {
        m->run = (typeof(m->run)){ .unfinished = true, .nodes = nodes };
        m->successor = 0;
        return !((m->cnf | m->other_role) & m->dead);
}

static bool first_run(Model *m, bool fails) {
        if (!(m->cnf & ~m->members) || !start_installer(m, /* nodes= */ 0))
                return false;

        m->run.expects = fails;
        m->run.awaits_nodes = !fails;
        if (!fails)
                m->has_etcd |= m->cnf;
        return end_job(m, "install", fails ? JOB_FAILED : JOB_SUCCEEDED, 0, false);
}

static bool last_run(Model *m, unsigned nodes, bool fails) {
        if (m->cnf != m->members || !start_installer(m, nodes))
                return false;

        if (fails || m->files != m->members)
                return end_job(m, "install", JOB_FAILED, 0, false);

        m->installed = m->cnf;
        m->run = (typeof(m->run)){};
        return end_job(m, "install", JOB_SUCCEEDED, 0, false);
}

static bool add(Model *m, unsigned nodes, bool fails) {
        if ((nodes & (m->members | ~m->has_etcd)) || ((m->members | nodes) & m->dead))
                return false;

        m->unwanted &= ~nodes;
        if (fails)
                return end_job(m, "add", JOB_ROLLED_BACK, nodes, false);

        m->members |= nodes;
        m->files |= nodes;
        m->former &= ~nodes;
        m->successor = 0;
        return end_job(m, "add", JOB_SUCCEEDED, nodes, true);
}

static bool remove_member(Model *m, unsigned node) {
        if (!(m->members & node))
                return false;

        m->members &= ~node;
        m->files &= ~node;
        m->former |= node;
        m->unwanted |= node;
        m->run.left_since |= node;
        m->successor = 0;
        return end_job(m, "remove", JOB_SUCCEEDED, node, true);
}

static bool replace(Model *m, unsigned old, unsigned node, bool fails) {
        if (!remove_member(m, old) || !add(m, node, fails))
                return false;

        if (fails) {
                m->files |= old;
                m->successor = node;
        }
        return end_job(m, "replace", fails ? JOB_FAILED : JOB_SUCCEEDED, node, true);
}

static bool grow(Model *m, unsigned nodes, bool addition_fails, bool last_run_fails) {
        m->cnf |= nodes;
        m->has_etcd |= nodes;
        if (m->cnf != (m->members | nodes) || !start_installer(m, nodes) ||
            !add(m, nodes & ~m->members, addition_fails))
                return false;

        if (addition_fails)
                return end_job(m, "grow", JOB_ROLLED_BACK, nodes, false);
        return last_run(m, nodes, last_run_fails);
}

/* ---- events ---- */

typedef enum Event {
        ADD,
        ADD_FAILS,
        GROW_FAILS,
        GROW_FAILS_LATE,
        FIRST_RUN,
        FIRST_RUN_FAILS,
        LAST_RUN_FAILS,
        REMOVE,
        REMOVE_DEAD,
        REPLACE_DEAD,
        REPLACE_DEAD_FAILS,
        FIRST_RUN_FOR_REPLACEMENT,
        _EVENT_MAX,
} Event;

static bool apply_event(Model *m, Event event, unsigned host) {
        switch (event) {
        case ADD:
        case ADD_FAILS:
                return add(m, host, event == ADD_FAILS);
        case GROW_FAILS:
        case GROW_FAILS_LATE:
                return !(m->members & host) && grow(m, host, event == GROW_FAILS, true);
        case FIRST_RUN:
        case FIRST_RUN_FAILS:
                m->cnf |= host;
                return !(m->members & m->dead) && first_run(m, event == FIRST_RUN_FAILS);
        case LAST_RUN_FAILS:
                return host == B && last_run(m, 0, true);
        case REMOVE:
        case REMOVE_DEAD:
                if (event == REMOVE_DEAD)
                        m->dead |= host;
                return remove_member(m, host) && !(m->members & m->dead);
        case REPLACE_DEAD:
        case REPLACE_DEAD_FAILS:
                m->dead |= C;
                return replace(m, C, host, event == REPLACE_DEAD_FAILS);
        default:
                if (!(m->members & C) || (m->members & host))
                        return false;
                m->dead |= C;
                m->cnf = (m->cnf | host) & ~(unsigned) C;
                m->other_role &= ~(unsigned) C;
                return first_run(m, false);
        }
}

/* ---- the steps ---- */

static char **to_list(Pool **pool, unsigned hosts) {
        char **list = pool_calloc(pool, ELEMENTSOF(names) + 1, sizeof(char *));
        size_t n = 0;

        assert_non_null(list);
        for (size_t i = 0; i < ELEMENTSOF(names); i++)
                if (hosts & (1U << i))
                        list[n++] = names[i];
        return n > 0 ? list : NULL;
}

static CnfDifference compare(const Model *m, unsigned cnf, CnfHost *hosts, Pool **pool) {
        return (CnfDifference){
                .known = true,
                .missing = to_list(pool, m->members & ~cnf),
                .others = to_list(pool, cnf & ~m->members),
                .hosts = hosts,
                .n_hosts = ELEMENTSOF(names),
        };
}

static void find_steps(const Model *m, bool as_summary, NextSteps *ret) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        char *const roles[] = { m->role, NULL };
        CnfHost hosts[ELEMENTSOF(names)];
        const JobOrder order = { .job = "0badcafe", .kind = m->job.kind, .nodes = to_list(&pool, m->job.nodes) };

        /* A canceled job is not repeated, so its summary has only the steps that the site needs. */
        const JobOutcome job = { job_kind_from_string(order.kind), &order, m->job.state, .canceled = true };
        SiteFacts site = {
                .dir = "/i",
                .unfinished = m->run.unfinished ? "unfinished" : NULL,
                .options.expect = m->run.expects ? "etcd-setup-check" : NULL,
                .awaits_nodes = m->run.awaits_nodes,
                .needs_repair = m->files != m->members,
                .after_job = as_summary,
                .members_changed = as_summary && m->job.changed_members,
        };

        for (size_t i = 0; i < ELEMENTSOF(names); i++) {
                hosts[i] = (CnfHost){ names[i], names[i], m->other_role & (1U << i) ? roles : NULL };
                if (m->successor == 1U << i)
                        site.successor = names[i];
        }
        site.members = to_list(&pool, m->members);
        site.silent = to_list(&pool, m->members & m->dead & ~m->cnf);
        site.former = to_list(&pool, m->former);
        site.gone = to_list(&pool, m->former & m->dead);
        site.new_nodes = to_list(&pool, m->run.nodes);
        site.left_since = to_list(&pool, m->run.left_since);
        site.edited = compare(m, m->cnf, hosts, &pool);
        site.installed = compare(m, m->installed, hosts, &pool);
        if (as_summary && m->run.unfinished && m->job.state != JOB_SUCCEEDED)
                site.requested = order.nodes;

        next_steps_find(&(Situation){ as_summary ? &job : NULL, &site }, ret);
}

static bool paste(Model *m, const char *command) {
        unsigned hosts = 0;

        for (const char *c = command; *c; c++)
                if (c[0] == ' ' && c[1] >= 'a' && c[1] <= 'e' && (c[2] == ' ' || c[2] == '\0'))
                        hosts |= 1U << (c[1] - 'a');

        if (strstr(command, "cnf remove")) {
                m->cnf &= ~hosts;
                if (strstr(command, "--all-roles"))
                        m->other_role &= ~hosts;
                return true;
        }
        if (hosts & m->unwanted)
                return false;
        if (strstr(command, "cnf add")) {
                m->cnf |= hosts;
                return true;
        }
        if (streq(command, REPAIR_COMMAND)) {
                m->files = m->members;
                return true;
        }

        if (strstr(command, "dhetcd add"))
                return add(m, hosts, false);
        if (strstr(command, "dhetcd replace"))
                return replace(m, hosts & m->members, hosts & ~m->members, false);
        if (strstr(command, "dhetcd grow"))
                return grow(m, hosts, false, false) && m->job.state == JOB_SUCCEEDED;
        if (strstr(command, "--expect=etcd-setup-check"))
                return first_run(m, false);
        return strstr(command, "dhetcd install") && last_run(m, 0, false) && m->job.state == JOB_SUCCEEDED;
}

/* Pastes the command that a step only mentions in its text, as the operator does after answering a question. */
static bool paste_from_text(Model *m, const char *text) {
        const char *start = strstr(text, ", run \"");
        _cleanup_free_ char *command = NULL;

        assert_non_null(start);
        start += strlen(", run \"");
        command = strndup(start, strcspn(start, "\""));
        return paste(m, command);
}

static unsigned n_agreements, n_questions, n_returns;

static void follow(Model m, const char *events, bool as_summary, bool gives_up) {
        for (unsigned round = 0; round < ROUNDS_MAX; round++) {
                _cleanup_(next_steps_done) NextSteps steps = {};
                bool has_question = false, adds_former = false;

                find_steps(&m, as_summary, &steps);
                if (gives_up && steps.give_up.n == 0 && round == 0)
                        return;

                FOREACH_TASK (task, gives_up ? &steps.give_up : &steps.next) {
                        /* The operator answers yes here. The other answer is the list that gives up. */
                        if (streq(task->id, "former-member") && !has_question) {
                                assert_true(m.former & m.cnf);
                                m.unwanted &= ~m.cnf;
                                adds_former = true;
                                n_returns++;
                                continue;
                        }
                        if (adds_former) {
                                if (task->command || !paste_from_text(&m, task->text))
                                        fail_msg("After the events%s, this step is wrong: %s", events, task->text);
                                continue;
                        }

                        has_question = has_question || !task->command;
                        if (task->command && !paste(&m, task->command))
                                fail_msg("After the events%s, this fails: %s", events, task->command);
                }

                if (has_question) {
                        assert_true(m.other_role & m.dead);
                        n_questions++;
                        return;
                }
                if (m.cnf == m.members && m.installed == m.members && m.files == m.members && !m.run.unfinished) {
                        n_agreements++;
                        return;
                }
        }
        fail_msg("After the events%s, the steps do not complete the site", events);
}

static void explore(const Model *before, const char *events, unsigned depth) {
        for (Event event = 0; event < _EVENT_MAX; event++)
                for (size_t i = 1; i < ELEMENTSOF(names); i++) {
                        _cleanup_free_ char *path = format("%s %u:%s", events, event, names[i]);
                        Model m = *before;

                        if (!apply_event(&m, event, 1U << i))
                                continue;

                        for (unsigned way = 0; way < 4; way++)
                                follow(m, path, /* as_summary= */ way & 1, /* gives_up= */ way & 2);
                        if (depth < EVENTS_MAX)
                                explore(&m, path, depth + 1);
                }
}

static void test_steps_lead_to_agreement(void **state) {
        char *const roles[] = { NULL, "QUERY", "INFRA" };

        for (size_t i = 0; i < ELEMENTSOF(roles); i++) {
                Model m = { .has_etcd = A | B | C | D, .role = roles[i], .other_role = roles[i] ? C : 0 };

                m.members = m.files = m.cnf = m.installed = A | B | C;
                explore(&m, "", 1);
        }

        print_message("%u lists end in agreement, and %u at a question\n", n_agreements, n_questions);
        assert_true(n_agreements > n_questions && n_questions > 0 && n_returns > 0);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_steps_lead_to_agreement),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
