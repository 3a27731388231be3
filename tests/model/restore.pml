/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How a restore is recovered, and taken over. Three members; the job is host 0's, and host 1 may take it over. tests/model/run
 * tries every order of steps, dead workers, power cuts, boots and late calls, and says what must hold: no member runs on
 * its old data once any has run on restored data; no member runs on restored data that is given up afterwards; and when
 * every host is back, all members run on the same data, and no host is locked.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_BLOCK     no member is stopped before all are blocked, so that no boot starts one
 *   NO_RECORD    no member is started before a majority has the decision in its plan
 *   NO_INTENT    the job's own host goes forward once its log has the intent to decide, whatever the hosts have
 *   NO_MAJORITY  a takeover that has found no decision goes back only if the members it has not read are no majority
 *   NO_FINISH    a takeover that finds the job succeeded starts the members that were given up, and only then unlocks
 *
 * One process; every option is one atomic step. */

#define N 3
#ifndef FAULTS
#define FAULTS 4 /* workers that die, hosts that go off */
#endif

/* data */
#define OLD 0
#define HALF 1 /* between the two renames */
#define NEW 2
/* ends */
#define FORWARD 1
#define BACK 2
/* what a coordinator does: 0 the job's host, 1 the one that takes over */
#define IDLE 0
#define BLOCK 1
#define SWAP 2
#define RECORD 3
#define START 4
#define UNDO 5
#define UNLOCK 6
#define RECOVER 7
#define FENCE 8
#define ENDED 9

#define ALL ((1 << N) - 1)
#define HAS(set, h) ((set) & (1 << (h)))
#define COUNT(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1))
#define MAJORITY(set) (COUNT(set) > N / 2)

/* The hosts, as sets. All are locked for the job when the model begins. */
byte up = ALL, runs = ALL, blocked, decided, locked = ALL;
byte data[N]; byte heeds[N]; byte outcome[N];
/* The coordinators. `done` is forgotten when a worker dies, and all else is on its disk. */
byte does[2]; byte done[2]; byte without[2]; byte end[2]; bool intent; bool recorded[2]; bool unlocks[2]; bool found;
byte late; /* hosts to which a call that records the decision is on its way */
byte faults = FAULTS; bool served;

#define ANSWERS(c, h) (HAS(up, h) && !HAS(without[c], h) && !HAS(done[c], h))
#define OBEYS(c, h) (ANSWERS(c, h) && HAS(locked, h) && heeds[h] == c)
#define COMPLETE(c) ((done[c] | without[c]) == ALL)
#define TAKEN(h) (HAS(up, h) && heeds[h] == 1)

inline next(c, what) { does[c] = what; done[c] = 0 }

inline start(h) {
        assert(data[h] != HALF);
        assert(data[h] == NEW || !served);
        served = served || data[h] == NEW;
        runs = runs | 1 << h
}

inline undo(h) {
        assert(!served);
        data[h] = OLD; blocked = blocked & ~(1 << h); start(h)
}

inline finish(h) {
        assert(data[h] == NEW);
        decided = decided | 1 << h; blocked = blocked & ~(1 << h); start(h)
}

inline unlock(c, h) { locked = locked & ~(1 << h); outcome[h] = end[c] }

/* host_converge() */
inline converge(c, h) {
        if
        :: end[c] == FORWARD -> finish(h)
        :: else -> undo(h)
        fi;
        unlock(c, h)
}

#ifdef NO_BLOCK
#define BLOCKS(h) 0
#else
#define BLOCKS(h) (1 << h)
#endif

#ifdef NO_FINISH
#define RELEASE(c, h) unlock(c, h)
#else
#define RELEASE(c, h) if :: c == 1 && end[c] == FORWARD -> converge(c, h) :: else -> unlock(c, h) fi
#endif

#define ON_HOST(c, h)                                                                                                  \
        :: d_step { does[c] == BLOCK && OBEYS(c, h) -> blocked = blocked | BLOCKS(h); done[c] = done[c] | 1 << h }     \
        :: d_step { does[c] == SWAP && OBEYS(c, h) && data[h] == OLD -> runs = runs & ~(1 << h); data[h] = HALF }      \
        :: d_step { does[c] == SWAP && OBEYS(c, h) && data[h] == HALF -> data[h] = NEW; done[c] = done[c] | 1 << h }   \
        :: d_step { does[c] == RECORD && OBEYS(c, h) -> decided = decided | 1 << h; done[c] = done[c] | 1 << h }       \
        :: d_step { does[c] == START && OBEYS(c, h) -> finish(h); done[c] = done[c] | 1 << h }                         \
        :: d_step { does[c] == UNDO && OBEYS(c, h) -> undo(h); done[c] = done[c] | 1 << h }                            \
        :: d_step { does[c] == UNLOCK && OBEYS(c, h) -> RELEASE(c, h); done[c] = done[c] | 1 << h }                    \
        :: d_step { (does[c] == UNDO || does[c] == UNLOCK) && ANSWERS(c, h) && !HAS(locked, h) ->                      \
                    done[c] = done[c] | 1 << h }                                                                       \
        /* A silent minority is given up after the decision. */                                                        \
        :: d_step { (does[c] == RECORD || does[c] == START) && HAS(up, c) && !HAS(up, h) && !HAS(without[c], h) &&     \
                    MAJORITY(up & ~without[c]) -> without[c] = without[c] | 1 << h }                                   \
        /* It is brought to the end when it is back. The job's former host does that itself. */                        \
        :: d_step { does[c] == ENDED && end[c] && HAS(up, c) && HAS(up, h) && HAS(without[c] & locked, h) && h != 0 && \
                    (c == 1 || heeds[h] == 0) -> heeds[h] = c; converge(c, h) }

#define FAULT(h)                                                                                                       \
        :: d_step { faults > 0 && HAS(up, h) -> faults--; up = up & ~(1 << h); runs = runs & ~(1 << h);                \
                    late = late & ~(1 << h); if :: h < 2 -> die(h % 2) :: else fi }                                    \
        :: d_step { !HAS(up, h) -> up = up | 1 << h; if :: !HAS(blocked, h) -> start(h) :: else fi }                   \
        :: d_step { HAS(late, h) -> late = late & ~(1 << h);                                                           \
                    if :: HAS(locked, h) && heeds[h] == 0 -> decided = decided | 1 << h :: else fi }

inline die(c) {
        if
        :: does[c] == IDLE || does[c] == ENDED
        :: does[c] == FENCE -> done[c] = 0
        :: else -> if :: c == 0 && does[c] == RECORD -> late = up & ~done[c] & ~1 :: else fi; next(c, RECOVER)
        fi
}

#ifdef NO_RECORD
#define AFTER_INTENT START
#else
#define AFTER_INTENT RECORD
#endif

#define COORDINATOR(c)                                                                                                 \
        ON_HOST(c, 0) ON_HOST(c, 1) ON_HOST(c, 2)                                                                      \
        :: d_step { does[c] == RECORD && HAS(up, c) && COMPLETE(c) -> recorded[c] = true; next(c, START) }             \
        :: d_step { (does[c] == START || does[c] == UNDO) && COMPLETE(c) -> unlocks[c] = true; next(c, UNLOCK) }       \
        :: d_step { does[c] == UNLOCK && COMPLETE(c) -> next(c, ENDED) }                                               \
        :: d_step { faults > 0 && HAS(up, c) && does[c] != IDLE && does[c] != ENDED -> faults--; die(c) }

#ifdef NO_INTENT
#define GOES_FORWARD (decided & up)
#else
#define GOES_FORWARD intent
#endif
#ifdef NO_MAJORITY
#define HAS_READ_ENOUGH true
#else
#define HAS_READ_ENOUGH (!MAJORITY(without[1]))
#endif

inline go_on(c) {
        if
        :: end[c] == FORWARD && unlocks[c] -> next(c, UNLOCK)
        :: else ->
                if
                :: end[c] == BACK -> next(c, UNDO)
                :: end[c] == FORWARD && recorded[c] -> next(c, START)
                :: else -> next(c, AFTER_INTENT)
                fi
        fi
}

inline fence(h) {
        heeds[h] = 1; done[1] = done[1] | 1 << h;
        found = found || HAS(decided, h);
        if :: outcome[h] -> end[1] = outcome[h]; unlocks[1] = true :: else fi
}

init {
        does[0] = BLOCK;
        do
        COORDINATOR(0) COORDINATOR(1) FAULT(0) FAULT(1) FAULT(2)

        :: d_step { does[0] == BLOCK && COMPLETE(0) -> next(0, SWAP) }
        :: d_step { does[0] == SWAP && COMPLETE(0) -> intent = true; end[0] = FORWARD; next(0, AFTER_INTENT) }
        /* A step fails, or the job is canceled. */
        :: d_step { does[0] == BLOCK || does[0] == SWAP -> end[0] = BACK; next(0, UNDO) }

        /* The job's own host asks the others before it touches anything; one answer is enough. */
        :: d_step { does[0] == RECOVER && HAS(up, 0) && (up & 6) && !TAKEN(1) && !TAKEN(2) ->
                    if
                    :: end[0] == BACK || (!GOES_FORWARD && !recorded[0]) -> end[0] = BACK
                    :: else -> end[0] = FORWARD
                    fi;
                    go_on(0) }
        :: d_step { does[0] != ENDED && HAS(up, 0) && (TAKEN(1) && outcome[1] || TAKEN(2) && outcome[2]) ->
                    end[0] = (TAKEN(1) && outcome[1] -> outcome[1] : outcome[2]);
                    if :: HAS(locked, 0) -> converge(0, 0) :: else fi;
                    without[0] = 0; next(0, ENDED) }

        /* A takeover, from a host that is off. */
        :: d_step { does[1] == IDLE && !HAS(up, 0) && HAS(up, 1) && HAS(locked, 1) ->
                    without[1] = 1; next(1, FENCE); fence(1); if :: HAS(up, 2) -> fence(2) :: else fi }
        /* dhetcd recover --without */
        :: d_step { does[1] == FENCE && HAS(up, 1) && !HAS(up, 2) && !HAS(done[1] | without[1], 2) ->
                    without[1] = without[1] | 4 }
        :: d_step { does[1] == FENCE && HAS(up, 1) && HAS(up & without[1], 2) -> without[1] = 1 }
        :: d_step { does[1] == FENCE && ANSWERS(1, 1) -> fence(1) }
        :: d_step { does[1] == FENCE && HAS(up, 1) && ANSWERS(1, 2) -> fence(2) }
        :: d_step { does[1] == FENCE && HAS(up, 1) && COMPLETE(1) && (end[1] || found || HAS_READ_ENOUGH) ->
                    if :: !end[1] -> end[1] = (found -> FORWARD : BACK) :: else fi;
                    go_on(1) }
        :: d_step { does[1] == RECOVER && HAS(up, 1) -> go_on(1) }

        :: timeout -> break
        od;

        assert(locked == 0 && runs == ALL && blocked == 0 && data[0] == data[1] && data[1] == data[2]);
        assert(outcome[0] == outcome[1] && outcome[1] == outcome[2] && (data[0] == NEW) == (outcome[0] == FORWARD))
}
