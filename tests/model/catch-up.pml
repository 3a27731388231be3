/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A node returns with the lock of an addition that has ended without it, forward or back. The members may not answer, and the node's
 * files may be broken, for a while or for good. A person may add the node by hand, or replace it; a later job records the members.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_ANSWER   the job is undone only once it is known that the node is not a member
 *   NO_ANEW     that question is asked even if the history has recorded the node as a member since the job
 *   NO_RETRY    a finish that fails keeps the lock, and is tried again
 *   NO_YIELD    a host that cannot end the job says so, and a job that replaces its member then takes the lock over */

bool forward, locked = true, answers, broken, reported;
bool member, recorded, finished, succeeded, replaced; /* recorded: the history's last entry has the node as a member */

#ifdef NO_ANSWER
#define IS_KNOWN true
#else
#define IS_KNOWN answers
#endif
#ifdef NO_ANEW
#define ASKS (!recorded)
#else
#define ASKS true
#endif
#ifdef NO_RETRY
#define GIVES_UP true
#else
#define GIVES_UP false
#endif
#ifdef NO_YIELD
#define YIELDS false
#else
#define YIELDS reported
#endif

inline catch_up() {
    if
    :: forward && !broken -> finished = true; succeeded = true; locked = false
    :: forward && broken -> reported = true; succeeded = GIVES_UP; locked = !GIVES_UP
    :: !forward && ASKS && !IS_KNOWN -> reported = true
    :: !forward && ASKS && answers && member -> locked = false
    :: else -> assert(!member); locked = false /* the undo */
    fi;
    assert(!succeeded || finished)
}

active proctype world() {
    if :: forward = true; member = true; recorded = true :: skip fi;
end:
    do
    :: d_step { answers = !answers }
    :: d_step { broken = !broken }
    :: d_step { !member && !replaced -> member = true }
    :: d_step { member -> recorded = true }
    :: d_step { locked -> catch_up() }
    /* A job first lets the host catch up. */
    :: d_step { member -> if :: locked -> catch_up() :: else fi;
                assert(!locked || YIELDS); locked = false; member = false; recorded = false; replaced = true }
    od
}
