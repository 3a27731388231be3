/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "txn-world.h"

#include <signal.h>
#include <sys/mman.h>

World *w;
char dir[] = "/tmp/test-txn-XXXXXX";

static int at(unsigned step, int point, Error **reterr) {
        if (w->die_step == (int) step && w->die_point == point) {
                w->die_step = -1;
                raise(SIGKILL);
        }
        if (w->fail_step == (int) step && w->fail_point == point && w->fail_times > 0) {
                if (w->fail_times != UINT_MAX)
                        w->fail_times--;
                if (w->cancels)
                        return fail_with(reterr, -ECANCELED, w->cancel_text);
                return fail(reterr, -EREMOTEIO, "step %u fails at %d", step, point);
        }
        return 0;
}

static int check(unsigned i, Error **reterr) {
        int r = at(i, BEFORE_CHECK, reterr);

        if (r < 0)
                return r;
        if (i == 1 && w->skip_second) {
                (void) fail(reterr, -EALREADY, "not needed");
                return 0;
        }
        return 1;
}

static int apply(unsigned i, Error **reterr) {
        int r = at(i, BEFORE_APPLY, reterr);

        if (r < 0)
                return r;
        w->bit[i] = true;
        w->applied[i]++;
        return at(i, AFTER_APPLY, reterr);
}

static int prove(unsigned i, Error **reterr) {
        return w->bit[i] ? at(i, AFTER_PROVE, reterr) : -EUCLEAN;
}

/* Newest first. */
static int undo_from(unsigned end, unsigned begin, Error **reterr) {
        assert_true(w->no_cancel);
        for (unsigned i = end; i-- > begin;) {
                int r = at(i, BEFORE_UNDO, reterr);

                if (r < 0)
                        return r;
                if (w->bit[i])
                        w->undo_order[w->n_undo++ % ELEMENTSOF(w->undo_order)] = i;
                w->bit[i] = false;
                r = at(i, AFTER_UNDO, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int undo_commit(Work *work, Error **reterr) {
        return undo_from(STEPS, COMMIT, reterr);
}

static int undo(Work *work, Error **reterr) {
        assert_false(w->bit[COMMIT]);
        return undo_from(COMMIT, 0, reterr);
}

static int happened(unsigned i, Error **reterr) {
        return w->unknown ? fail(reterr, -EHOSTUNREACH, "nobody answers") : w->bit[i];
}

#define STEP_FUNCTIONS(i)                                                                                              \
        static int check##i(Work *work, Error **e) {                                                                   \
                return check(i, e);                                                                                    \
        }                                                                                                              \
        static int apply##i(Work *work, Error **e) {                                                                   \
                return apply(i, e);                                                                                    \
        }                                                                                                              \
        static int prove##i(Work *work, Error **e) {                                                                   \
                return prove(i, e);                                                                                    \
        }
STEP_FUNCTIONS(0)
STEP_FUNCTIONS(1)
STEP_FUNCTIONS(2)
STEP_FUNCTIONS(3)
STEP_FUNCTIONS(4)

static int happened3(Work *work, Error **reterr) {
        return happened(3, reterr);
}

static const Step all[STEPS] = {
        { .name = "zero", .title = "0", .refuses = true, .check = check0, .apply = apply0, .prove = prove0 },
        { .name = "one", .title = "1", .changes = 1, .check = check1, .apply = apply1, .prove = prove1 },
        { .name = "two", .title = "2", .changes = 1, .check = check2, .apply = apply2, .prove = prove2 },
        { .name = "three",
          .title = "3",
          .point_of_no_return = true,
          .check = check3,
          .apply = apply3,
          .prove = prove3,
          .happened = happened3 },
        { .name = "four", .title = "4", .changes = 1, .check = check4, .apply = apply4, .prove = prove4 },
};
const Step *plan[STEPS];

static int snapshot(Work *work, const Step *step, json_t *digests, Error **reterr) {
        for (unsigned i = 0; i < STEPS; i++)
                w->snapshots[i] += step == plan[i];
        return json_object_set_new(digests, "host", json_string(step->name));
}

static void no_cancel(Work *work) {
        w->no_cancel = true;
}

static void report(Work *work, const TxnReport *r) {
        if (r->why)
                (void) snprintf(w->last_why, sizeof(w->last_why), "%s", r->why);
        w->loud += !r->again;
        if (r->phase == TXN_PHASE_RETRY || r->phase == TXN_PHASE_UNDO_FAILED)
                assert_true(r->since > 0 && r->since <= now_boot() && r->until > 0);
        if (r->phase == TXN_PHASE_END)
                w->ended = r->state;
}

static void pause_nothing(Work *work, uint64_t usec) {
}

static bool going_down(Work *work) {
        return w->down;
}

static int may_begin(Work *work, const Step *step, Error **reterr) {
        unsigned i = 0;
        int r;

        while (plan[i] != step)
                i++;
        r = at(i, MAY_BEGIN, reterr);
        return r < 0 ? r : 1;
}

static bool give_up(Work *work) {
        bool given_up = w->gives_up;

        w->gives_up = false;
        w->fail_times = given_up ? 0 : w->fail_times;
        return given_up;
}

static Error *missing(Work *work) {
        return w->missing ? error_new("one is missing") : NULL;
}

static Error *canceled(Work *work) {
        return error_new("the host was shut down");
}

const TxnOps ops = {
        .canceled = canceled,
        .snapshot = snapshot,
        .undo_commit = undo_commit,
        .undo = undo,
        .no_cancel = no_cancel,
        .report = report,
        .pause = pause_nothing,
        .going_down = going_down,
        .may_begin = may_begin,
        .give_up = give_up,
        .missing = missing,
};

int setup(void **state) {
        w = mmap(NULL, sizeof(World), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
        strcpy(dir + strlen(dir) - 6, "XXXXXX");
        return w == MAP_FAILED || !mkdtemp(dir) ? -1 : 0;
}

int teardown(void **state) {
        munmap(w, sizeof(World));
        return remove_tree(dir);
}

void new_world(void) {
        _cleanup_free_ char *path = format("%s/log.jsonl", dir);

        assert_int_equal(unlink_durable(path), 0);
        *w = (World){ .fail_step = -1, .die_step = -1, .fail_times = 1 };
        for (unsigned i = 0; i < STEPS; i++)
                plan[i] = all + i;
}

static int abandon(Work *work, Error **reterr) {
        w->abandoned++;
        return 0;
}

void make_final(unsigned step) {
        static Step final;

        final = all[step];
        final.abandon = abandon;
        plan[step] = &final;
}

int drive(bool recover, uint64_t recover_usec) {
        _cleanup_(txn_freep) Txn *t = NULL;
        int r = txn_new(dir, plan, STEPS, &ops, &(TxnLimits){ .recover_usec = recover_usec }, NULL, &t, NULL);

        if (r < 0)
                return r;
        return recover ? txn_recover(t, NULL) : txn_run(t, NULL);
}

int run(void) {
        return drive(false, 0);
}

int recover(void) {
        return drive(true, 0);
}

bool killed_at(unsigned step, int point, int (*work)(void)) {
        int status;
        pid_t pid;

        w->die_step = (int) step;
        w->die_point = point;
        pid = fork();
        if (pid == 0) {
                (void) work();
                _exit(0);
        }
        assert_int_equal(waitpid(pid, &status, 0), pid);
        w->die_step = -1;
        return WIFSIGNALED(status);
}

unsigned bits(void) {
        unsigned n = 0;

        for (unsigned i = 0; i < STEPS; i++)
                n |= (unsigned) w->bit[i] << i;
        return n;
}

void assert_end(int state, TxnState expected) {
        assert_string_equal(txn_state_to_string((TxnState) state), txn_state_to_string(expected));
        assert_int_equal(bits(), expected == TXN_SUCCEEDED ? (1 << STEPS) - 1 : 0);
        assert_int_equal(w->ended, expected);
        /* Recovering what has ended changes nothing. */
        w->ended = TXN_EMPTY;
        assert_int_equal(drive(true, 0), expected);
        assert_int_equal(w->ended, TXN_EMPTY);
}
