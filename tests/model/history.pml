/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The life of a cluster: three members and a spare, JOBS jobs in a row, and CUTS power cuts of any set of hosts at any point.
 * Hosts boot one by one, jobs are taken over or ended by a restore, and the records of jobs are pruned. A rescue is a restore of
 * one member. Hosts that are on can talk. The promises are the assertions, each with a name of its own.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_FENCE     a job acts only while the history of the hosts that it asks has not gone on without it
 *   NO_PATIENCE  after a boot, a restore waits for all of its members, or for the operator
 *   NO_ENTRY     a renewal's decision is an entry too
 *   NO_MEMORY    a member remembers whom it has served without; having no quorum now does not show that it was never in use
 *   NO_COVER     an entry of a job that the other history has ended makes no split
 *   NO_QUARANTINE  a decision is passed on only once a majority of its members have it
 *
 * Release 1.1.0 has neither the fence nor the renewal's entry, and has this instead of the exchange:
 *   WATCHER      the host of a restore stops the members that it has left out, whenever they answer */

#ifndef JOBS
#define JOBS 2
#endif
#ifndef CUTS
#define CUTS 2
#endif

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define COUNT(s) (HAS(s, 0) + HAS(s, 1) + HAS(s, 2) + HAS(s, 3))
#define MOST(some, all) (2 * COUNT((some) & (all)) > COUNT(all))
#define FIRST(s) (HAS(s, 0) -> 0 : (HAS(s, 1) -> 1 : (HAS(s, 2) -> 2 : 3)))
#define HOSTS(i) for (i : 0 .. 3)
#define WHEN(condition) if :: else -> skip :: (condition) ->
#define WHERE(array, value) ((array[0] == value) | (array[1] == value) << 1 | (array[2] == value) << 2 | (array[3] == value) << 3)
#ifdef ONLY
#define PROMISE(name, condition) ONLY = true; name = (condition); assert(ONLY)
#else
#define PROMISE(name, condition) name = (condition); assert(name)
#endif

/* Entry 0 is the empty history. Job j, from 1, may cause three entries. */
#define DECISION(j) (3 * (j) - 2)
#define END(j) (3 * (j) - 1)
#define TAKEN(j) (3 * (j))
#define OF_JOB(j) (7 << DECISION(j))
#define ENTRIES (3 * JOBS + 1)
short chain[ENTRIES], ends[ENTRIES]; /* sets of entries: itself with its ancestors; those that the chain has ended */
byte members[ENTRIES], left[ENTRIES];
short founds, back;

/* Hosts. A side is named by the job that has made its data. */
#define NONE 7
byte on = 15, blocked, reported, last[4], lock[4], side[4], without[4], voters[JOBS + 1];
bool exchanged = true;
#define RUNNING(s) (WHERE(side, s) & on & ~blocked)
#define SERVES(s) MOST(RUNNING(s), voters[s])

mtype = { ADD, REMOVE, RESTORE, RENEW };
mtype kind[JOBS + 1];
byte jobs, cuts, host[JOBS + 1], roster[JOBS + 1], base[JOBS + 1], goal[JOBS + 1], displaces[JOBS + 1];
byte open, committed, booted, recorded; /* sets of jobs */

/* What only the promises know. */
byte ended, retired_ca, in_use, displaced_side;
hidden byte ended_job_rests, side_in_use_stays, one_way, split_is_reported, split_is_real, hosts_are_in_line, member_stays;
hidden byte round, a, b, c, e, best, expelled, used, present, old, who, offer[4];
hidden short ours, theirs;

#ifdef NO_COVER
#define UNKNOWN_TO(x, y) (chain[x] & ~chain[y])
#else
#define UNKNOWN_TO(x, y) (chain[x] & ~chain[y] & ~ends[y])
#endif
#define IS_SPLIT(x, y) ((UNKNOWN_TO(x, y) & ~back) && (UNKNOWN_TO(y, x) & ~back) && ((UNKNOWN_TO(x, y) | UNKNOWN_TO(y, x)) & founds))
#define CONTINUES(x, y) (x != y && !IS_SPLIT(x, y) && UNKNOWN_TO(x, y) && \
    (!UNKNOWN_TO(y, x) || (UNKNOWN_TO(x, y) & ~back) && !(UNKNOWN_TO(y, x) & ~back) || \
     !(UNKNOWN_TO(x, y) & ~back) == !(UNKNOWN_TO(y, x) & ~back) && x > y))
#define IS_OPEN(x) (x % 3 == 1)
#ifdef NO_QUARANTINE
#define IS_AGREED(x) true
#else
#define IS_AGREED(x) (!IS_OPEN(x) || MOST(WHERE(last, x) & on, members[x]))
#endif

inline append(entry, parent) {
    chain[entry] = chain[parent] | BIT(entry);
    ends[entry] = ends[parent];
    members[entry] = who;
    left[entry] = (left[parent] | members[parent]) & ~(who)
}

inline stop(h) {
    WHEN(side[h] != NONE)
        PROMISE(side_in_use_stays, !HAS(in_use, h) || !HAS(voters[side[h]], h));
        side[h] = NONE
    fi;
    lock[h] = 0; without[h] = 0; blocked = blocked & ~BIT(h); in_use = in_use & ~BIT(h)
}

/* A host gets what the job's end means for it. */
inline finish(h, j, forward) {
    WHEN(forward && kind[j] == RESTORE)
        WHEN(side[h] != NONE) displaced_side = displaced_side | BIT(side[h]) fi;
        side[h] = j; in_use = in_use & ~BIT(h)
    fi;
    WHEN(forward && !HAS(goal[j], h)) side[h] = NONE fi;
    PROMISE(one_way, forward || !HAS(retired_ca, j));
    lock[h] = 0; blocked = blocked & ~BIT(h)
}

inline exchange() {
    /* The members that the entries would stop are judged together, before any of them gets the entries. */
    expelled = 0; used = 0;
    HOSTS(a) {
        best = last[a];
        HOSTS(b) {
            WHEN(HAS(on, a) && HAS(on, b) && CONTINUES(last[b], last[a]) && IS_AGREED(last[b]) &&
                 (CONTINUES(last[b], best) || IS_SPLIT(last[b], best) && HAS(members[last[b]] & ~members[best], a)))
                best = last[b]
            fi
        };
        offer[a] = best;
        WHEN(best != last[a] && HAS(left[best], a) && side[a] != NONE)
            expelled = expelled | BIT(a);
            for (e : 1 .. ENTRIES - 1) {
                WHEN(HAS(chain[best] & ~chain[last[a]] & founds, e) && HAS(left[e], a) && (HAS(reported, a) ||
#ifdef NO_MEMORY
                     SERVES(side[a]) &&
#endif
                     !(members[e] & ~without[a])))
                    used = used | left[e]
                fi
            }
        fi
    };
    HOSTS(a) {
        if
        :: HAS(expelled & used, a) -> reported = reported | BIT(a) | on & members[offer[a]]
        :: else ->
            /* A locked host takes entries from others only once its job has gone on without it. */
            WHEN(!lock[a] || offer[a] != DECISION(lock[a])) last[a] = offer[a] fi
        fi
    };
    HOSTS(a) {
        WHEN(HAS(on, a))
            c = lock[a];
            WHEN(c && (chain[last[a]] & (BIT(END(c)) | BIT(TAKEN(c)))))
                finish(a, c, !(chain[last[a]] & OF_JOB(c) & back))
            fi;
            WHEN(lock[a] && (ends[last[a]] & OF_JOB(c))) lock[a] = 0 fi;
            WHEN(HAS(left[last[a]], a) && (!lock[a] || last[a] != base[c])) stop(a) fi;
            HOSTS(b) { WHEN(HAS(on, b) && IS_SPLIT(last[a], last[b])) reported = reported | BIT(a) | BIT(b) fi }
        fi
    };
    HOSTS(a) {
        WHEN(HAS(on, a) && side[a] != NONE)
            without[a] = without[a] & ~(on & WHERE(last, last[a]));
            WHEN(SERVES(side[a]) && !HAS(blocked, a))
                without[a] = without[a] | (members[last[a]] | roster[lock[a]]) & ~on;
                /* A host whose history is in quarantine cannot tell of an earlier restore either. */
                HOSTS(b) {
                    WHEN(HAS(on & members[last[a]], b) && IS_OPEN(last[b]) && !HAS(chain[last[a]], last[b]) &&
                         HAS(left[base[(last[b] + 2) / 3]], a))
                        without[a] = without[a] | BIT(b)
                    fi
                }
            fi
        fi
    };
    exchanged = true
}

inline check_promises() {
    HOSTS(a) { HOSTS(b) {
        WHEN(HAS(on, a) && HAS(on, b) && !lock[a] && !lock[b])
            PROMISE(hosts_are_in_line, last[a] == last[b] || reported || IS_OPEN(last[a]) || IS_OPEN(last[b]));
            WHEN(side[a] != NONE && side[b] != NONE && side[a] != side[b] && SERVES(side[a]) && SERVES(side[b]))
                PROMISE(split_is_reported, HAS(reported, a) && HAS(reported, b))
            fi
        fi
    } };
    /* A restore that a takeover has rolled back makes no split, and costs no member. */
    ours = founds;
    for (c : 1 .. JOBS) { WHEN(HAS(back, TAKEN(c))) ours = ours & ~BIT(DECISION(c)) fi };
    PROMISE(split_is_real, !reported || ours);
    PROMISE(member_stays, ours || (voters[0] & WHERE(side, NONE)) == 0)
}

inline begin(what, h, hosts, result) {
    jobs++; kind[jobs] = what; host[jobs] = h; base[jobs] = last[h]; goal[jobs] = result; roster[jobs] = hosts;
    displaces[jobs] = lock[h];
    open = open | BIT(jobs); recorded = recorded | BIT(jobs);
    HOSTS(a) { WHEN(HAS(roster[jobs], a)) lock[a] = jobs fi };
    WHEN(what == RESTORE) blocked = blocked | roster[jobs]; voters[jobs] = goal[jobs] fi
}

inline close(j, entry, forward) {
    present = WHERE(lock, j) & on;
    old = (forward && chain[DECISION(j)] -> DECISION(j) : base[j]);
    who = (forward -> goal[j] : members[base[j]]); append(entry, old);
    WHEN(!forward) back = back | BIT(entry) fi;
    WHEN(entry == TAKEN(j)) ends[entry] = ends[entry] | BIT(DECISION(j)) | BIT(END(j)) fi;
    HOSTS(a) {
        WHEN(HAS(present, a))
            last[a] = entry; finish(a, j, forward);
            WHEN(!forward && displaces[j] && HAS(roster[displaces[j]], a))
                lock[a] = displaces[j];
                WHEN(entry != TAKEN(j)) last[a] = base[j] fi; /* a takeover always leaves its entry */
                WHEN(kind[displaces[j]] == RESTORE) blocked = blocked | BIT(a) fi
            fi
        fi
    };
    exchanged = false
}

#define MINE(h) voters[side[h]]
#define MAY_BEGIN(h) (jobs < JOBS && exchanged && HAS(on, h) && side[h] != NONE && h == FIRST(on & WHERE(side, side[h])) && \
                      HAS(MINE(h), h) && !(MINE(h) & on & ~WHERE(last, last[h])) && !(MINE(h) & on & ~WHERE(lock, lock[h])))
#define IS_FREE(h) (MAY_BEGIN(h) && !lock[h] && SERVES(side[h]))
#define IS_WHOLE(h) (IS_FREE(h) && !(MINE(h) & ~on))
#define REMOVAL(h, x) :: d_step { IS_FREE(h) && HAS(MINE(h) & ~on, x) -> begin(REMOVE, h, MINE(h) & on, MINE(h) & ~BIT(x)) }
#define HOST_EVENTS(h) \
    :: d_step { IS_WHOLE(h) && HAS(on & ~MINE(h), 3) && side[3] == NONE && !lock[3] && last[3] == last[h] -> \
                begin(ADD, h, MINE(h) | 8, MINE(h) | 8) } \
    :: d_step { IS_WHOLE(h) -> begin(RENEW, h, MINE(h), MINE(h)) } \
    REMOVAL(h, 0) REMOVAL(h, 1) REMOVAL(h, 2) REMOVAL(h, 3) \
    :: d_step { MAY_BEGIN(h) && (!lock[h] || !MOST(on, roster[lock[h]])) -> begin(RESTORE, h, MINE(h) & on, MINE(h) & on) } \
    :: d_step { !HAS(on, h) -> on = on | BIT(h); exchanged = false } \
    :: d_step { exchanged && side[h] != NONE && HAS(displaced_side, side[h]) && SERVES(side[h]) && (RUNNING(side[h]) & ~in_use) -> \
                in_use = in_use | RUNNING(side[h]) }

#define HELD(j) (WHERE(lock, j) & on)
#ifdef NO_FENCE
#define MAY_ACT(j) (HAS(open, j) && HAS(on, host[j]) && lock[host[j]] == j && !(HAS(recorded, j) && chain[TAKEN(j)]))
#else
#define IS_FURTHER(h, j) (HAS(on & roster[j], h) && (lock[h] != j || (chain[last[h]] & ~chain[base[j]] & ~BIT(DECISION(j)))))
#define MAY_ACT(j) (HAS(open, j) && HAS(on, host[j]) && !IS_FURTHER(0, j) && !IS_FURTHER(1, j) && !IS_FURTHER(2, j) && !IS_FURTHER(3, j))
#endif
#define ACTS(j) (MAY_ACT(j) && !HAS(booted, j))
#ifdef NO_PATIENCE
#define HAS_ASKED(j) MOST(on, roster[j])
#else
#define HAS_ASKED(j) (kind[j] == RESTORE -> !(roster[j] & ~on) : MOST(on, roster[j]))
#endif
#ifdef NO_ENTRY
#define DECIDES(j) (kind[j] == RESTORE)
#else
#define DECIDES(j) (kind[j] == RESTORE || kind[j] == RENEW)
#endif
#define KNOWS(h, x) (HAS(chain[last[h]], x) << h)
#define KNOWERS(x) (KNOWS(0, x) | KNOWS(1, x) | KNOWS(2, x) | KNOWS(3, x))
#define KNOWN(j) (DECIDES(j) -> (KNOWERS(DECISION(j)) & HELD(j)) != 0 : kind[j] != RENEW && HAS(committed, j))
#define IS_TOLD(j) (HAS(committed, j) && MOST(HELD(j), roster[j]) && (!DECIDES(j) || !(HELD(j) & ~WHERE(last, DECISION(j)))))

/* A job other than a restore may go on while all who have ended it are off: it makes no cluster that was not there. */
inline act(j) {
    theirs = 0;
    HOSTS(a) { WHEN(HAS(on & roster[j], a)) theirs = theirs | ends[last[a]] fi };
    PROMISE(ended_job_rests, !HAS(ended, j) || kind[j] != RESTORE && !(theirs & OF_JOB(j)))
}

inline commit(j) {
    act(j);
    committed = committed | BIT(j);
    WHEN(kind[j] == ADD) side[3] = side[host[j]] fi;
    WHEN(kind[j] == ADD || kind[j] == REMOVE) voters[side[host[j]]] = goal[j] fi;
    WHEN(DECIDES(j)) who = goal[j]; append(DECISION(j), base[j]); last[host[j]] = DECISION(j) fi;
    WHEN(kind[j] == RESTORE)
        founds = founds | BIT(DECISION(j));
        in_use = in_use & ~WHERE(side, side[host[j]]) /* a person has given this side up, until it serves again */
    fi;
    WHEN(displaces[j])
        ends[DECISION(j)] = ends[DECISION(j)] | OF_JOB(displaces[j]);
        left[DECISION(j)] = left[DECISION(j)] | roster[displaces[j]] & ~goal[j];
        ended = ended | BIT(displaces[j])
    fi;
    exchanged = false
}

#define JOB_EVENTS(j) \
    :: d_step { ACTS(j) && !HAS(committed, j) && HELD(j) == roster[j] -> commit(j) } \
    :: d_step { ACTS(j) && HAS(committed, j) && DECIDES(j) && (HELD(j) & ~WHERE(last, DECISION(j))) -> \
                act(j); c = HELD(j) & ~WHERE(last, DECISION(j)); last[FIRST(c)] = DECISION(j); exchanged = false } \
    :: d_step { ACTS(j) && IS_TOLD(j) && kind[j] == RENEW && !HAS(retired_ca, j) -> act(j); retired_ca = retired_ca | BIT(j) } \
    :: d_step { ACTS(j) && IS_TOLD(j) -> act(j); close(j, END(j), true); open = open & ~BIT(j) } \
    :: d_step { ACTS(j) && !HAS(committed, j) && HELD(j) != roster[j] -> \
                act(j); close(j, END(j), false); open = open & ~BIT(j) } \
    :: d_step { MAY_ACT(j) && HAS(booted, j) && exchanged && HAS_ASKED(j) -> booted = booted & ~BIT(j) } \
    :: d_step { HAS(open, j) && !HAS(on, host[j]) && exchanged && HELD(j) && HELD(j) == (roster[j] & ~BIT(host[j])) && \
                (!KNOWN(j) || MOST(HELD(j), roster[j])) && !HAS(ended, j) -> \
                used = KNOWN(j); close(j, TAKEN(j), used); ended = ended | BIT(j) } \
    :: d_step { HAS(recorded & ended, j) -> recorded = recorded & ~BIT(j) }

#define CUT(set) :: d_step { cuts < CUTS && !(set & ~on) -> cut(set) }
inline cut(set) {
    cuts++; on = on & ~set;
    for (c : 1 .. JOBS) { WHEN(HAS(open, c) && HAS(set, host[c])) booted = booted | BIT(c) fi };
    skip
}

active proctype world() {
    d_step { members[0] = 7; voters[0] = 7; side[3] = NONE };
end:
    do
    HOST_EVENTS(0) HOST_EVENTS(1) HOST_EVENTS(2) HOST_EVENTS(3)
    JOB_EVENTS(1) JOB_EVENTS(2)
#if JOBS > 2
    JOB_EVENTS(3)
#endif
    CUT(1) CUT(2) CUT(3) CUT(4) CUT(5) CUT(6) CUT(7) CUT(8) CUT(9) CUT(10) CUT(11) CUT(12) CUT(13) CUT(14) CUT(15)
#if defined(WATCHER) || defined(NO_FENCE)
    :: d_step { !exchanged -> exchanged = true }
#else
    :: d_step { !exchanged -> for (round : 1 .. 2) { exchange() }; check_promises() }
#endif
#ifdef WATCHER
    :: d_step { kind[1] == RESTORE && HAS(on, host[1]) && (left[END(1)] & on) -> c = left[END(1)] & on; b = FIRST(c); stop(b) }
#endif
    od
}
