/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How a job starts two services that its installer has stopped, while workers crash and an administrator works by hand.
 *
 * monit does not tell who has stopped a service. The promise is that the job never starts a service that a person has
 * stopped after the job had started it, and starts nothing after a takeover, or after its first end or report as stuck.
 * Unless one of those has happened, or a worker has died between noting a service and starting it, every service runs
 * at the end or was stopped by a person.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_NOTE        a service is started only if the job log does not list it yet
 *   NO_NOTE_FIRST  a service is listed in the job log before it is started, and not afterwards
 *   NO_DEADLINE    nothing is started once the job has been reported as stuck
 *   NO_CLAIM       a recovery starts nothing unless it has found that no other host has taken the job over
 *
 * One process; every option is one atomic step. */

#ifndef CRASHES
#define CRASHES 3
#endif
#define SERVICES 2

/* what the worker does */
#define DEAD 0
#define WORKING 1  /* on its steps, or on its rollback */
#define CHOOSING 2 /* whether to start the service `at` */
#define STARTING 3
#define NOTING 4
#define ENDED 5

bool running[SERVICES], noted[SERVICES], stopped_by_person[SERVICES], was_started[SERVICES], missed[SERVICES];
bool reported, taken_over, claimed = true, at_end;
byte does = WORKING, at, crashes = CRASHES, stuck = 2, i;

#ifdef NO_NOTE
#define IS_NEW(s) true
#else
#define IS_NEW(s) (!noted[s])
#endif

#ifdef NO_DEADLINE
#define IN_TIME true
#else
#define IN_TIME (!reported)
#endif

#ifdef NO_CLAIM
#define OWNS_JOB true
#else
#define OWNS_JOB claimed
#endif

inline person_stops(s) {
  running[s] = false;
  stopped_by_person[s] = true
}

active proctype everything() {
  do
  /* The job starts the services while its rollback waits for a host, or at its end. */
  :: atomic { does == WORKING -> at_end = false; at = 0; does = CHOOSING }
  :: atomic { does == WORKING -> at_end = true; at = 0; does = CHOOSING }
  :: atomic { does == CHOOSING && at < SERVICES ->
       if
       :: !running[at] && IS_NEW(at) && IN_TIME && OWNS_JOB ->
#ifndef NO_NOTE_FIRST
          noted[at] = true;
#endif
          does = STARTING
       :: else -> at++
       fi }
  :: atomic { does == STARTING ->
       assert(!(was_started[at] && stopped_by_person[at]) && !reported && !taken_over);
       running[at] = true; was_started[at] = true; does = NOTING }
  :: atomic { does == NOTING -> noted[at] = true; at++; does = CHOOSING }
  :: atomic { does == CHOOSING && at == SERVICES && !at_end -> at = 0; does = WORKING }
  :: atomic { does == CHOOSING && at == SERVICES && at_end -> at = 0; does = ENDED }

  /* A stuck job is retried by a timer. It may become stuck before it could start anything, as without a quorum. */
  :: atomic { stuck > 0 && (does == WORKING || (does == CHOOSING && at == SERVICES)) ->
       stuck--; reported = true; at = 0; does = DEAD }

  :: atomic { crashes > 0 && does != DEAD && does != ENDED ->
       if :: does == STARTING -> missed[at] = true :: else fi;
       crashes--; at = 0; does = DEAD }
  :: atomic { does == DEAD && !taken_over -> taken_over = true }
  :: atomic { does == DEAD -> claimed = !taken_over; does = WORKING }

  :: atomic { running[0] -> person_stops(0) }
  :: atomic { running[1] -> person_stops(1) }
  :: atomic { does == ENDED -> break }
  od;

  for (i : 0 .. SERVICES - 1) {
    assert(running[i] || stopped_by_person[i] || missed[i] || reported || taken_over)
  }
}
