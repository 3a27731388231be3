/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The verdicts by which a host stops its member, or ends a job, by itself. */

#include "engine/history/verdicts.h"
#include "test-util.h"

#define YES FACT_YES
#define NO FACT_NO

/* ---- tables; a fact that a row does not name is unknown, or false ---- */

#define HAS_DATA .has_config = true, .stranger = NO, .has_data = YES
#define NAMED HAS_DATA, .awaited = true, .named = YES
#define UNNAMED HAS_DATA, .awaited = true, .named = NO
#define CONFIRMED .listed = NO, .confirms = YES

typedef struct OrderRow {
        const char *what;
        OrderVerdict verdict;
        OrderFacts facts;
} OrderRow;

static void check_orders(OrderVerdict (*decide)(const OrderFacts *), const OrderRow *rows, size_t n) {
        for (const OrderRow *row = rows; row < rows + n; row++)
                if (decide(&row->facts) != row->verdict)
                        fail_msg("%s: verdict %d, not %d", row->what, decide(&row->facts), row->verdict);
}

static void test_stop(void **state) {
        static const OrderRow table[] = {
                { "nothing is known", ORDER_WAITS, {} },
                { "all is known", ORDER_DUE, { NAMED, CONFIRMED, .quorum = NO } },
                { "the giver is silent", ORDER_WAITS, { NAMED, .quorum = NO } },
                { "the member hangs", ORDER_WAITS, { NAMED, CONFIRMED } },
                { "it serves", ORDER_HELD, { NAMED, CONFIRMED, .quorum = YES } },
                { "it serves, and the giver is silent", ORDER_HELD, { NAMED, .quorum = YES } },
                { "it has only just booted", ORDER_DUE, { NAMED, CONFIRMED, .quorum = YES, .just_returned = true } },
                { "it has served before", ORDER_HELD, { NAMED, CONFIRMED, .quorum = NO, .served_unwatched = true } },
                { "a split lasts", ORDER_HELD, { NAMED, CONFIRMED, .just_returned = true, .reported = true } },
                { "a person has stopped it", ORDER_DUE, { NAMED, CONFIRMED, .reported = true, .switched_off = true } },
                { "it was added again", ORDER_VOID, { NAMED, .listed = YES, .quorum = YES } },
                { "another installation", ORDER_STRANGER, { .stranger = YES, .listed = YES } },
                { "its data is out of sight", ORDER_WAITS, { .awaited = true, .stranger = NO, CONFIRMED } },

                { "abandoned", ORDER_DUE, { NAMED, CONFIRMED, .abandoned = true, .quorum = YES, .reported = true } },
                { "abandoned, and the giver is silent", ORDER_WAITS, { NAMED, .abandoned = true, .quorum = NO } },
                { "being abandoned", ORDER_DUE, { UNNAMED, .being_abandoned = true, .listed = NO } },
                { "being abandoned, and maybe a stranger", ORDER_WAITS, { .being_abandoned = true, .listed = NO } },

                { "other data", ORDER_UNPROVEN, { UNNAMED, CONFIRMED } },
                { "other data that could serve", ORDER_HELD, { UNNAMED, CONFIRMED, .could_serve = true } },
                { "other data, and the giver is silent", ORDER_WAITS, { UNNAMED, .could_serve = true } },
                { "other data in a split", ORDER_HELD, { UNNAMED, .reported = true } },
                { "other data, switched off", ORDER_VOID, { UNNAMED, .switched_off = true } },
                { "no data", ORDER_VOID, { .awaited = true, .stranger = NO, .named = NO, .has_data = NO } },
                { "the order is spent", ORDER_UNPROVEN, { HAS_DATA, .named = YES, CONFIRMED, .quorum = NO } },
                { "another cluster answers", ORDER_UNPROVEN, { NAMED, .listed = NO, .confirms = NO, .quorum = NO } },
                { "a failed addition", ORDER_VOID, { UNNAMED, .job_to_undo = true } },
                { "a failed addition, with the old data",
                  ORDER_DUE,
                  { NAMED, CONFIRMED, .job_to_undo = true, .quorum = NO } },
        };

        check_orders(verdict_on_stop, table, ELEMENTSOF(table));
}

static void test_update(void **state) {
        static const OrderRow table[] = {
                { "all is known", ORDER_DUE, { NAMED, .confirms = YES } },
                { "the giver is silent", ORDER_WAITS, { NAMED } },
                { "its data is out of sight", ORDER_WAITS, { .awaited = true, .confirms = YES } },
                { "the members have changed again", ORDER_VOID, { NAMED, .confirms = NO } },
                { "other data", ORDER_VOID, { UNNAMED } },
                { "the order is spent", ORDER_VOID, { .named = YES, .confirms = YES } },
        };

        check_orders(verdict_on_update, table, ELEMENTSOF(table));
}

static void test_side(void **state) {
        static const struct {
                const char *what;
                OrderVerdict alone, verdict;
                SideFacts facts;
        } table[] = {
                { "unused", ORDER_DUE, ORDER_DUE, { .in_use = NO, .voters = 3 } },
                { "unused, and not confirmed", ORDER_WAITS, ORDER_WAITS, { .in_use = NO, .voters = 3 } },
                { "another member serves", ORDER_DUE, ORDER_HELD, { .in_use = YES, .voters = 3 } },
                { "another member hangs", ORDER_DUE, ORDER_WAITS, { .voters = 3 } },
                { "a quorum has exited", ORDER_DUE, ORDER_HELD, { NO, .exited = true, .ran_long = 2, .voters = 3 } },
                { "half have exited", ORDER_DUE, ORDER_DUE, { NO, .exited = true, .ran_long = 2, .voters = 4 } },
                { "none has exited", ORDER_DUE, ORDER_DUE, { NO, .ran_long = 2, .voters = 3 } },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                if (verdict_on_side(&table[i].facts, table[i].alone) != table[i].verdict)
                        fail_msg("%s: wrong verdict", table[i].what);
}

#define MISSED_FINISH .end = JOB_END_FORWARD, .missed = true, .joined = NO

static void test_lock(void **state) {
        static const struct {
                const char *what;
                LockVerdict verdict;
                LockFacts facts;
        } table[] = {
                { "the job runs", LOCK_IN_USE, { JOB_END_AT_WORK, .former = true, .to_stop = true } },
                { "rolled back", LOCK_UNDO, { JOB_END_BACK, .joined = NO } },
                { "rolled back, and added by hand", LOCK_DROP, { JOB_END_BACK, .joined = YES } },
                { "rolled back, and no member answers", LOCK_WAITS, { JOB_END_BACK } },
                { "ended by a restore", LOCK_UNDO, { JOB_END_BY_OTHER, .joined = NO } },
                { "no entry", LOCK_DROP, { JOB_END_NONE, .own_job = NO } },
                { "no entry of an own job", LOCK_UNDO, { JOB_END_NONE, .own_job = YES, .joined = NO } },

                { "the finish was missed", LOCK_FINISH, { MISSED_FINISH, .has_plan = YES } },
                { "the plan is unreadable", LOCK_WAITS, { MISSED_FINISH } },
                { "there is no plan", LOCK_RELEASE, { MISSED_FINISH, .has_plan = NO } },
                { "an unlock was cut short", LOCK_RELEASE, { MISSED_FINISH, .recorded = true, .blocked = true } },
                { "reverted into a job", LOCK_RELEASE, { JOB_END_FORWARD, .has_plan = YES, .joined = NO } },
                { "reverted into a restore", LOCK_DROP, { JOB_END_FORWARD, .has_plan = YES, .blocked = true } },

                { "to be stopped", LOCK_FOR_ORDER, { JOB_END_BY_OTHER, .former = true, .to_stop = true } },
                { "a former member without an order", LOCK_DROP, { MISSED_FINISH, .has_plan = YES, .former = true } },
                { "a former member's failed addition",
                  LOCK_UNDO,
                  { JOB_END_BACK, .former = true, .to_stop = true, .joined = NO } },
        };

        for (size_t i = 0; i < ELEMENTSOF(table); i++)
                if (verdict_on_lock(&table[i].facts) != table[i].verdict)
                        fail_msg("%s: wrong verdict", table[i].what);
}

/* ---- with a fact unknown, the verdict is to wait, or the one that every value of that fact gives ---- */

/* The facts of one verdict. Both lists end with NULL. */
typedef struct Space {
        int (*decide)(const void *facts);
        int waits;                             /* the verdict that waits */
        bool (*also_waits)(const void *facts); /* may be NULL */
        const void *facts;
        bool *flags[16];
        Fact *unknowable[8];
} Space;

/* Steps to the next combination. Returns false after the last one, and all facts are false or unknown again. */
static bool next_combination(const Space *s) {
        for (bool *const *flag = s->flags; *flag; flag++) {
                **flag = !**flag;
                if (**flag)
                        return true;
        }
        for (Fact *const *fact = s->unknowable; *fact; fact++) {
                **fact = (**fact + 1) % 3;
                if (**fact != FACT_UNKNOWN)
                        return true;
        }
        return false;
}

static void check_property(const Space *s) {
        unsigned combination = 0;

        do {
                int verdict = s->decide(s->facts);
                bool waits = verdict == s->waits || (s->also_waits && s->also_waits(s->facts));

                for (Fact *const *fact = s->unknowable; *fact && !waits; fact++) {
                        if (**fact != FACT_UNKNOWN)
                                continue;

                        for (**fact = NO; **fact <= YES; (**fact)++)
                                if (s->decide(s->facts) != verdict)
                                        fail_msg("combination %u: verdict %d takes the unknown fact %td for an answer",
                                                 combination, verdict, fact - s->unknowable);
                        **fact = FACT_UNKNOWN;
                }
                combination++;
        } while (next_combination(s));
}

/* An order that is held waits for a person: it is neither carried out nor spent. That counts as waiting only if the
 * known facts show a split. */
static bool is_held_in_split(const void *facts) {
        const OrderFacts *f = facts;

        return verdict_on_stop(f) == ORDER_HELD && (f->reported || member_is_in_use(f) == YES);
}

static int decide_stop(const void *facts) {
        return (int) verdict_on_stop(facts);
}

static int decide_update(const void *facts) {
        return (int) verdict_on_update(facts);
}

static int decide_side(const void *facts) {
        return (int) verdict_on_side(facts, ORDER_DUE);
}

static int decide_lock(const void *facts) {
        return (int) verdict_on_lock(facts);
}

static void test_unknown_in_orders(void **state) {
        OrderFacts f = {};
        Space space = {
                .decide = decide_update,
                .waits = ORDER_WAITS,
                .facts = &f,
                .flags = { &f.awaited, &f.abandoned, &f.being_abandoned, &f.job_to_undo, &f.reported,
                           &f.served_unwatched, &f.could_serve, &f.has_config, &f.switched_off, &f.just_returned },
                .unknowable = { &f.stranger, &f.has_data, &f.named, &f.quorum, &f.listed, &f.confirms },
        };

        check_property(&space);

        space.decide = decide_stop;
        space.also_waits = is_held_in_split;
        check_property(&space);
}

static void test_unknown_in_sides(void **state) {
        SideFacts f = {};
        const Space space = {
                .decide = decide_side,
                .waits = ORDER_WAITS,
                .facts = &f,
                .flags = { &f.exited },
                .unknowable = { &f.in_use },
        };

        for (f.voters = 1; f.voters <= 7; f.voters++)
                for (f.ran_long = 0; f.ran_long < f.voters; f.ran_long++)
                        check_property(&space);
}

static void test_unknown_in_locks(void **state) {
        LockFacts f = {};
        const Space space = {
                .decide = decide_lock,
                .waits = LOCK_WAITS,
                .facts = &f,
                .flags = { &f.missed, &f.former, &f.to_stop, &f.recorded, &f.blocked },
                .unknowable = { &f.own_job, &f.has_plan, &f.joined },
        };

        for (f.end = JOB_END_NONE; f.end <= JOB_END_FORWARD; f.end++)
                check_property(&space);
}

int main(void) {
        const struct CMUnitTest tests[] = {
                cmocka_unit_test(test_stop),
                cmocka_unit_test(test_update),
                cmocka_unit_test(test_side),
                cmocka_unit_test(test_lock),
                cmocka_unit_test(test_unknown_in_orders),
                cmocka_unit_test(test_unknown_in_sides),
                cmocka_unit_test(test_unknown_in_locks),
        };

        return cmocka_run_group_tests(tests, NULL, NULL);
}
