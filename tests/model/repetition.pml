/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How dhetcdd repeats an interrupted job, while workers and dhetcdd crash, time passes, and a person takes charge.
 *
 * The promises: there is at most one further job. That job does not start the installer once a person has stopped or
 * canceled either job, has requested another one, or has changed the site since the recovery, nor when too little of the
 * window is left. If none of that happens, and only one worker crashes, the addition succeeds.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_SECOND_FIRST  the second job is stored before the end of the first
 *   NO_LOOKUP        a dhetcdd that decides again looks for a second job that is already stored
 *   NO_ONCE          a repetition is not repeated
 *   NO_STOP_RECORD   a stop is recorded even if it leaves the job running
 *   NO_FORWARD       a stop of the first job also stops the second
 *   NO_YIELD         a request for another job cancels the second
 *   NO_RECHECK       the second job checks the site and the window again directly before the installer
 *
 * One process; every option is one atomic step. */

/* what a job does */
#define NONE 0
#define QUEUED 1
#define CHECKED 2    /* it has passed its opening checks */
#define INSTALLING 3
#define CRASHED 4
#define RECOVERED 5  /* its log has ended, and its record has not */
#define ENDED 6
#define SUCCEEDED 7

#define JOBS 3
#define IS_OPEN(n) (job[n] != NONE && job[n] < ENDED)

byte job[JOBS], jobs = 1, crashes, daemon_crashes;
bool stop_recorded, second_canceled, other_queued, late;
bool changed;  /* since the first job's recovery */
bool stopped;  /* a person has stopped a job, or has requested another one */
byte deciding; /* in the memory of dhetcdd: 1 after the first of its two writes */

#ifdef NO_ONCE
#define MAY_REPEAT(n) true
#else
#define MAY_REPEAT(n) (n == 0)
#endif

#ifdef NO_LOOKUP
#define HAS_REPETITION(n) false
#else
#define HAS_REPETITION(n) (jobs > n + 1)
#endif

#ifdef NO_RECHECK
#define STILL_ALLOWED true
#else
#define STILL_ALLOWED (!changed && !late)
#endif

inline store_repetition(n) {
  if
  :: MAY_REPEAT(n) && !HAS_REPETITION(n) && !stop_recorded && !other_queued && !late ->
     job[jobs] = QUEUED; jobs++; assert(jobs <= 2)
  :: else
  fi
}

inline life(n) {
  if
  :: job[n] == QUEUED && (n == 0 || job[0] == ENDED) ->
     job[n] = (n > 0 && (second_canceled || changed || late) -> ENDED : CHECKED)
  :: job[n] == CHECKED && n == 0 -> job[n] = INSTALLING
  :: job[n] == CHECKED && n > 0 ->
     if
     :: !second_canceled && STILL_ALLOWED -> assert(!stopped && !changed && !late); job[n] = INSTALLING
     :: else -> job[n] = ENDED
     fi
  :: job[n] == INSTALLING -> job[n] = SUCCEEDED
  :: (job[n] == CHECKED || job[n] == INSTALLING) && crashes < 2 -> crashes++; job[n] = CRASHED
  :: job[n] == CRASHED -> job[n] = RECOVERED
#ifdef NO_SECOND_FIRST
  :: job[n] == RECOVERED -> job[n] = ENDED; deciding = n + 1
  :: deciding == n + 1 -> store_repetition(n); deciding = 0
#else
  :: job[n] == RECOVERED && !deciding -> store_repetition(n); deciding = n + 1
  :: deciding == n + 1 -> job[n] = ENDED; deciding = 0
#endif
  fi
}

active proctype everything() {
  job[0] = QUEUED;

  do
  :: atomic { life(0) }
  :: atomic { life(1) }
  :: atomic { deciding && daemon_crashes < 2 -> daemon_crashes++; deciding = 0 }
  :: atomic { !late -> late = true }
  :: atomic { !changed && job[0] >= RECOVERED -> changed = true }

  /* dhetcdd serves no call between its two writes, unless it has restarted. */
  :: atomic { !stopped && !deciding && (IS_OPEN(0) || IS_OPEN(1)) ->
       stopped = true;
#ifdef NO_STOP_RECORD
       stop_recorded = IS_OPEN(0) && job[0] != INSTALLING;
#else
       stop_recorded = IS_OPEN(0);
#endif
#ifndef NO_FORWARD
       second_canceled = IS_OPEN(1)
#endif
     }
  :: atomic { !stopped && !deciding && (IS_OPEN(0) || IS_OPEN(1)) ->
       stopped = true; other_queued = true;
#ifndef NO_YIELD
       second_canceled = IS_OPEN(1)
#endif
     }
  :: atomic { !IS_OPEN(0) && !IS_OPEN(1) && !deciding -> break }
  od;

  assert(job[0] == SUCCEEDED || job[1] == SUCCEEDED || stopped || changed || late || crashes > 1)
}
