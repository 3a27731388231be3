/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How a job starts an etcd member that its installer has stopped, while workers crash and an administrator works by hand.
 *
 * The promises: the job never starts a member that a person has stopped before the run, or after the job had started it.
 * It starts none while a command of an interrupted run may still be working. Unless a rule of services.pml forbids it, the
 * member runs at the end or was stopped by a person, however often the worker crashes.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_LIST        the job log lists the members that were running before the run, and no other is started
 *   NO_RECOVERY    a recovery starts the listed members too
 *   NO_MINUTE      a recovery first waits for the commands of the interrupted run
 *   NO_MARK        the invocation ID of the stopped unit is noted before the start, and a later ID forbids another start
 *   NO_SAME_MARK   the noted ID itself does not forbid the start, because the worker may have died before it
 *
 * One process; every option is one atomic step. */

/* what the worker does */
#define BEFORE 0
#define INSTALLING 1
#define CHOOSING 2
#define STARTING 3
#define CLEARING 4
#define DEAD 5
#define ENDED 6

bool running = true, listed, command_works, was_started, stopped_by_person, must_stay_stopped, forbidden;
byte does = BEFORE, crashes = 3, invocation = 1, mark;

#ifdef NO_LIST
#define IS_LISTED true
#else
#define IS_LISTED listed
#endif

#if defined(NO_MARK)
#define IS_UNTRIED true
#elif defined(NO_SAME_MARK)
#define IS_UNTRIED (mark == 0)
#else
#define IS_UNTRIED (mark == 0 || mark == invocation)
#endif

active proctype everything() {
  do
  :: atomic { does == BEFORE -> listed = running; command_works = true; does = INSTALLING }
  :: atomic { command_works && running -> running = false }
  :: atomic { does == INSTALLING -> command_works = false; does = CHOOSING }

  :: atomic { does == CHOOSING ->
       if
       :: !running && IS_LISTED && IS_UNTRIED && !forbidden -> mark = invocation; does = STARTING
       :: else -> does = CLEARING
       fi }
  :: atomic { does == STARTING ->
       assert(!must_stay_stopped && !command_works);
       running = true; was_started = true; invocation++; does = CLEARING }
  :: atomic { does == CLEARING -> listed = false; does = ENDED }

  :: atomic { crashes > 0 && does != DEAD && does != ENDED -> crashes--; does = DEAD }
  :: atomic { does == DEAD && !forbidden -> forbidden = true } /* a takeover, a cancellation, or a late recovery */
#ifdef NO_RECOVERY
  :: atomic { does == DEAD -> does = ENDED }
#elif defined(NO_MINUTE)
  :: atomic { does == DEAD -> does = CHOOSING }
#else
  :: atomic { does == DEAD -> command_works = false; does = CHOOSING }
#endif

  /* Between the start of the run and the job's next look, a person's stop cannot be told from the installer's. */
  :: atomic { running -> running = false; stopped_by_person = true; must_stay_stopped = does == BEFORE || was_started }
  :: atomic { does == ENDED -> break }
  od;

  assert(running || stopped_by_person || forbidden)
}
