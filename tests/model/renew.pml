/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How a renewal of expired certificates is recovered, and taken over. Three members; the job is host 0's, and host 1 may take it
 * over. A restart ends the connections that hold the quorum, so it must hold that no host gets its expired certificates back once
 * any member was restarted.
 *
 * The rule, which can be left out to see what it is for:
 *   NO_DECISION  no member is restarted before every host has the decision in its history
 *
 * The same holds for dropping the old CA, in any renewal: see history.pml. A defragmentation may go back at any time. */

#define N 3
#define ALL ((1 << N) - 1)

bool committed, lost, back, forward; /* the commit in host 0's log; host 0 is off for good; the way that a recovery has chosen */
byte decided, restarted;             /* sets of hosts */

#ifdef NO_DECISION
#define MAY_RESTART true
#else
#define MAY_RESTART (decided == ALL)
#endif

active proctype world() {
    byte h;

end:
    do
    :: d_step { !lost && !back && !committed -> committed = true }
    :: atomic { !lost && committed -> select(h : 0 .. N - 1); decided = decided | 1 << h }
    :: atomic { (!lost && committed && MAY_RESTART || forward) -> select(h : 0 .. N - 1); restarted = restarted | 1 << h }
    :: d_step { !lost && !committed -> back = true } /* the worker dies, and its own host recovers the job */
    :: d_step { !lost -> lost = true }
    :: d_step { lost && !back && !forward -> forward = (decided & ~1) != 0; back = !forward } /* a takeover reads hosts 1 and 2 */
    :: d_step { back -> assert(restarted == 0) }
    od
}
