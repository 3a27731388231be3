/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Orders: when a host may stop its member outside a job. Three members and a spare address live through DEEDS things that people
 * do, with dhetcd or by hand, and through any number of power cuts and stops of etcd. Jobs are atomic here; history.pml interrupts
 * them, and has the rules about a side in use, which only hold an order back.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_PERSON    an adoption gives no order
 *   NO_WITHIN    a host takes a history only from its own installation
 *   NO_IDENTITY  the data on the host has the order's cluster ID, and its member ID where the job could learn that
 *   NO_CONFIRM   the cluster that gave the order has a quorum, and does not list the address; silence is no confirmation
 *   NO_SPENT     the giver remembers an order that has ended, so a host that loses its records does not carry it out again
 *
 * Release 1.2.0 has none of them. It spares only a member that a running etcd lists. */

#ifndef DEEDS
#define DEEDS 3
#endif

#define BIT(i) (1 << (i))
#define HAS(set, i) (((set) >> (i)) & 1)
#define COUNT(s) (HAS(s, 0) + HAS(s, 1) + HAS(s, 2) + HAS(s, 3))
#define FIRST(s) (HAS(s, 0) -> 0 : (HAS(s, 1) -> 1 : (HAS(s, 2) -> 2 : 3)))
#define HOSTS(i) for (i : 0 .. 3)
#define WHEN(condition) if :: else -> skip :: (condition) ->
#define WHERE(array, value) ((array[0] == value) | (array[1] == value) << 1 | (array[2] == value) << 2 | (array[3] == value) << 3)
#ifdef ONLY
#define PROMISE(name, condition) ONLY = true; name = (condition); assert(ONLY)
#else
#define PROMISE(name, condition) name = (condition); assert(name)
#endif

/* A side is a set of members that talk to each other. Side 0 is none, and a deed may make the side of its number. etcd's cluster ID
 * does not name a side: a rescue keeps it, and a restore with the vendor's token brings the first one back. */
#define SIDES (DEEDS + 2)
#define FIRST_ID 1
#define UNKNOWN 0
byte cluster_id[SIDES], voters[SIDES];
byte side[4], member_id[4], config[4], kept[4], kept_id[4]; /* config: the addresses in initial-cluster; kept: data moved aside */
byte on = 15, etcd_stopped, deeds = 1;
#define RUNNING(s) (WHERE(side, s) & on & ~etcd_stopped & voters[s])
#define SERVES(s) (s != 0 && 2 * COUNT(RUNNING(s)) > COUNT(voters[s]))

/* An entry has the number of its deed; 0 is the empty history. It carries the orders that have not ended. */
typedef Entry { byte chain, members, awaited, abandoned, cluster, of_cluster[4], of_member[4], by[4], giver_id };
Entry entry[SIDES];
byte last[4], heard[SIDES]; /* heard: the hosts for which the orders of that entry have ended */

/* What only the promises know. */
byte copies, of_copy; /* the hosts of the clone, and the entries that were made there */
byte given_up[SIDES]; /* the hosts whose present data a person of their own installation has given up with that entry */
#define FORGIVE(hosts) for (a : 0 .. SIDES - 1) { given_up[a] = given_up[a] & ~(hosts) }
hidden byte production_stays, copy_stays, member_stays, person_decided, lost_member_stops;
hidden byte a, from, e, within, same, answers, listed, due, others;

inline append(h, who) {
    deeds++; e = deeds; from = last[h];
#ifndef NO_WITHIN
    WHEN(!(entry[from].members & voters[side[h]])) from = 0 fi; /* a copy begins its own history */
#endif
    entry[e].chain = entry[from].chain | BIT(e);
    of_copy = of_copy | HAS(copies, h) << e;
    entry[e].members = who; entry[e].giver_id = member_id[h];
    entry[e].awaited = entry[from].awaited & ~who;
    entry[e].abandoned = entry[from].abandoned & ~who;
    entry[e].cluster = cluster_id[side[h]];
    WHEN(entry[e].cluster != entry[from].cluster) entry[e].awaited = 0 fi; /* after a restore by hand, their giver is gone */
    HOSTS(a) {
        entry[e].of_cluster[a] = entry[from].of_cluster[a]; entry[e].of_member[a] = entry[from].of_member[a];
        entry[e].by[a] = entry[from].by[a];
        WHEN(HAS(who & on, a) && side[a] == side[h]) last[a] = e; config[a] = who fi
    }
}

/* The newest entry orders these hosts to stop. */
inline order(hosts, number, knows_members) {
    HOSTS(a) {
        WHEN(HAS(hosts, a))
            entry[e].awaited = entry[e].awaited | BIT(a); entry[e].by[a] = e;
            entry[e].of_cluster[a] = number; entry[e].of_member[a] = (knows_members -> member_id[a] : UNKNOWN)
        fi
    };
    skip
}
#define OF_SAME_INSTALLATION(h) (HAS(copies, h) -> copies : 15 & ~copies)

/* ---- jobs ---- */

inline remove(h, x) {
    voters[side[h]] = voters[side[h]] & ~BIT(x);
    append(h, voters[side[h]]); order(BIT(x), cluster_id[side[h]], true);
    given_up[e] = BIT(x) & OF_SAME_INSTALLATION(h)
}

/* A rescue keeps the IDs, and a restore does not. Without a quorum neither may learn the IDs of the others. */
inline go_on_alone(h, keeps_ids) {
    others = config[h] & ~BIT(h); same = cluster_id[side[h]];
    WHEN(HAS(copies, h)) voters[side[h]] = config[h] fi;
    append(h, BIT(h)); order(others, same, false);
    cluster_id[e] = (keeps_ids -> same : e); voters[e] = BIT(h); side[h] = e; entry[e].cluster = cluster_id[e];
    given_up[e] = others & OF_SAME_INSTALLATION(h)
}

inline abandon(h, x) {
    others = WHERE(side, side[x]);
    append(h, voters[side[h]] & ~others); order(others, cluster_id[side[x]], HAS(on, x));
    entry[e].abandoned = entry[e].abandoned | others; given_up[e] = others
}

/* Any other job adopts what was changed by hand. */
inline maintain(h) {
    others = entry[last[h]].members & ~voters[side[h]];
    append(h, voters[side[h]]);
#ifdef NO_PERSON
    WHEN(entry[e].cluster != entry[from].cluster) order(others, entry[from].cluster, true) fi;
#endif
    skip
}

/* ---- by hand ---- */

inline add_by_hand(h, x) {
    deeds++; side[x] = side[h]; member_id[x] = deeds; voters[side[h]] = voters[side[h]] | BIT(x);
    HOSTS(a) { WHEN(side[a] == side[h]) config[a] = voters[side[h]] fi };
    FORGIVE(BIT(x));
    copies = copies & ~BIT(x) | HAS(copies, h) << x
}

inline restore_by_hand(hosts, id) {
    deeds++; cluster_id[deeds] = id; voters[deeds] = hosts;
    FORGIVE(hosts);
    HOSTS(a) { WHEN(HAS(hosts, a)) side[a] = deeds; member_id[a] = id; config[a] = hosts fi };
    skip
}

/* The image of a member runs at another address, with a new cluster, or with the data and the initial-cluster that it had. */
inline clone(h, x, with_data) {
    same = cluster_id[side[h]];
    WHEN(!with_data) same = deeds + 1 fi;
    restore_by_hand(BIT(x), same);
    WHEN(with_data) member_id[x] = member_id[h]; config[x] = config[h] & ~BIT(h) | BIT(x) fi;
    last[x] = last[h]; copies = copies | BIT(x)
}

/* ---- host x hears of the history of host h ---- */

inline meet(h, x) {
    e = last[h]; from = entry[e].by[x];
    within = ((entry[e].members & (entry[last[x]].members | config[x]) & ~BIT(x)) != 0);
    /* A copy may have the cluster's ID. Without a member ID, the host's own configuration has to name the giver. */
    same = (cluster_id[side[x]] == entry[e].of_cluster[x] &&
            (entry[e].of_member[x] == member_id[x] ||
             entry[e].of_member[x] == UNKNOWN && (HAS(entry[e].abandoned, x) || (config[x] & entry[from].members))));
    answers = SERVES(side[h]) && cluster_id[side[h]] == entry[e].cluster;
    /* Two rescued clusters have one cluster ID, so an order without a member ID needs a giver that still has its own. */
    WHEN(entry[e].of_member[x] == UNKNOWN && cluster_id[side[h]] == entry[e].of_cluster[x])
        answers = answers && (WHERE(member_id, entry[e].giver_id) & voters[side[h]] & entry[e].members)
    fi;
    /* An abandoned member may be listed still. It belongs to the cluster if its own configuration says so. */
    listed = HAS(voters[side[h]], x) &&
             (!HAS(entry[e].abandoned, x) || cluster_id[side[x]] == cluster_id[side[h]] && (config[x] & entry[e].members));
    due = !HAS(heard[from], x);
#ifdef NO_WITHIN
    within = true;
#endif
#ifdef NO_IDENTITY
    same = true;
#endif
#ifdef NO_CONFIRM
    listed = listed && RUNNING(side[h]); answers = true;
#endif
#ifdef NO_SPENT
    due = true;
#endif
    /* A side with an entry of its own is one side of a split. */
    due = due && within && same && !listed && side[x] != 0 &&
          (!(entry[last[x]].chain & ~entry[e].chain) || HAS(entry[e].abandoned, x));
    WHEN(due && answers)
        PROMISE(production_stays, !HAS(of_copy, from) || HAS(copies, x));
        PROMISE(copy_stays, HAS(of_copy, from) || !HAS(copies, x));
        PROMISE(member_stays, side[x] != side[h] || !HAS(voters[side[h]], x));
        others = 0;
        for (a : 0 .. SIDES - 1) { others = others | given_up[a] };
        PROMISE(person_decided, HAS(others, x));
        kept[x] = side[x]; kept_id[x] = member_id[x]; side[x] = 0; given_up[from] = given_up[from] & ~BIT(x)
    fi;
    /* The rules spare no member that returns after a single job, with nothing done by hand. */
    PROMISE(lost_member_stops, deeds != 2 || !SERVES(side[h]) || side[x] == 0);
    WHEN(answers || !within || !same)
        heard[from] = heard[from] | BIT(x);
        WHEN(within && same && !(entry[last[x]].chain & ~entry[e].chain)) last[x] = e fi
    fi
}

/* The three members are alike, so the first deed is done on the first. */
#define MAY(h) (deeds <= DEEDS && (deeds > 1 || h == 0) && HAS(on, h) && side[h] != 0 && HAS(voters[side[h]], h))
#define LEADS(h) (MAY(h) && SERVES(side[h]) && h == FIRST(RUNNING(side[h])))
#define IS_FREE(h, x) (HAS(on, x) && (side[x] == 0 || HAS(entry[last[h]].awaited, x)))
#define PAIR(h, x) \
    :: d_step { LEADS(h) && HAS(voters[side[h]] & ~on, x) -> remove(h, x) } \
    :: d_step { LEADS(h) && side[x] != 0 && side[x] != side[h] && !HAS(copies, h) && !HAS(copies, x) && \
                HAS(voters[side[x]], x) -> abandon(h, x) } \
    :: d_step { LEADS(h) && IS_FREE(h, x) && !HAS(voters[side[h]], x) -> add_by_hand(h, x) } \
    :: d_step { LEADS(h) && IS_FREE(h, x) && !HAS(voters[side[h]], x) && !copies -> clone(h, x, false) } \
    :: d_step { LEADS(h) && x == 3 && IS_FREE(h, x) && !HAS(voters[side[h]], x) && !copies -> clone(h, x, true) } \
    :: d_step { HAS(on, h) && HAS(on, x) && side[h] != 0 && HAS(entry[last[h]].members, h) && HAS(entry[last[h]].awaited, x) && \
                !HAS(entry[last[x]].chain, entry[last[h]].by[x]) -> meet(h, x) }
#define IS_ALONE(h) (MAY(h) && config[h] != BIT(h) && !(config[h] & ~BIT(h) & on & WHERE(side, side[h])))
#define HOST(h) \
    :: d_step { h < 3 -> on = on ^ BIT(h) } \
    :: d_step { IS_ALONE(h) -> go_on_alone(h, true) } \
    :: d_step { IS_ALONE(h) -> go_on_alone(h, false) } \
    :: d_step { LEADS(h) && !(voters[side[h]] & ~on) && config[h] == voters[side[h]] -> maintain(h) } \
    :: d_step { IS_ALONE(h) && !HAS(copies, h) -> restore_by_hand(BIT(h), deeds) } \
    :: d_step { deeds <= DEEDS && last[h] != 0 -> deeds++; last[h] = 0 } /* its records are lost */ \
    :: d_step { deeds <= DEEDS && side[h] == 0 && kept[h] != 0 -> /* a person undoes the order */ \
                deeds++; side[h] = kept[h]; member_id[h] = kept_id[h]; kept[h] = 0 }

active proctype world() {
    d_step {
        cluster_id[1] = FIRST_ID; voters[1] = 7;
        for (a : 0 .. 2) { side[a] = 1; member_id[a] = FIRST_ID; config[a] = 7 };
        skip
    };
end:
    do
    HOST(0) HOST(1) HOST(2) HOST(3)
    PAIR(0, 1) PAIR(0, 2) PAIR(0, 3) PAIR(1, 0) PAIR(1, 2) PAIR(1, 3) PAIR(2, 0) PAIR(2, 1) PAIR(3, 0) PAIR(3, 1) PAIR(3, 2)
    :: d_step { true -> etcd_stopped = 15 & ~etcd_stopped } /* for patching, everywhere */
    :: d_step { deeds <= DEEDS && (on & 7) == 7 && !(copies & 7) -> restore_by_hand(7, FIRST_ID) } /* with the vendor's token */
    od
}
