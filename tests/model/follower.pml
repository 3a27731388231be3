/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* How a job gets its unit back after a boot, while dhetcdd crashes, the job ends or is repeated, and a person starts,
 * stops or masks the unit. The model starts at the boot, with an open job that the unit has requested.
 *
 * The promises: a start of the unit by dhetcdd never requests a job, and the unit follows the job at most once. The
 * second job does not start the installer if the unit was masked, or was stopped while dhetcdd could notice that. Unless
 * a person interferes, the unit reports the result of the last job.
 *
 * The rules, each of which can be left out to see what it is for:
 *   NO_MARKER_FIRST  the marker is written before the unit is started
 *   NO_LATE_CLAIM    a unit that claims the marker only follows, even if the job has ended
 *   NO_STAMP         the markers are written once per boot
 *   NO_RESUME        a restarted dhetcdd starts the units whose markers are still unclaimed
 *   NO_START_WATCH   a start that is canceled before the claim counts as a stop of the job
 *   NO_MASK_CHECK    a masked unit prevents the repetition
 *
 * One process; every option is one atomic step. */

/* the job, and then its repetition */
#define RECOVERING 0
#define REPEATING 1
#define ENDED 2

/* the unit */
#define INACTIVE 0
#define STARTING 1 /* it has a start job, and has not asked for its marker yet */
#define FOLLOWING 2

/* dhetcdd, which serves no call before it has done these in order */
#define MARK 0
#define STAMP 1
#define START 2
#define SERVING 3

byte job = RECOVERING, unit = INACTIVE, daemon = MARK, crashes, claims, starts_by_hand;
bool marker, stamp;      /* in /run */
bool stop_recorded;      /* in the job record */
bool watching;           /* in the memory of dhetcdd: its start job is pending */
bool started_by_daemon, masked, stopped, interfered, reported;

#ifdef NO_STAMP
#define WAS_MARKED false
#else
#define WAS_MARKED stamp
#endif

#ifdef NO_RESUME
#define MAY_START (crashes == 0)
#else
#define MAY_START true
#endif

#ifdef NO_LATE_CLAIM
#define MAY_CLAIM (marker && job != ENDED)
#else
#define MAY_CLAIM marker
#endif

#ifdef NO_MASK_CHECK
#define MAY_REPEAT (!stop_recorded)
#else
#define MAY_REPEAT (!stop_recorded && !masked)
#endif

/* A start of a unit that is already starting or running joins the pending start job. */
inline start_unit() {
  if
  :: !masked && unit == INACTIVE -> unit = STARTING; started_by_daemon = true; watching = true
  :: !masked && unit != INACTIVE -> watching = true
  :: masked -> marker = false
  fi
}

inline end_unit() {
  marker = marker && !watching;
  unit = INACTIVE; started_by_daemon = false; watching = false
}

active proctype everything() {
  do
  /* dhetcdd */
  :: atomic { daemon == MARK ->
       if
#ifdef NO_MARKER_FIRST
       :: !WAS_MARKED && job != ENDED && !stop_recorded -> start_unit(); stamp = true
#else
       :: !WAS_MARKED && job != ENDED && !stop_recorded -> marker = true
#endif
       :: else
       fi;
       daemon = STAMP
     }
  :: atomic { daemon == STAMP ->
#ifdef NO_MARKER_FIRST
       marker = marker || watching;
#endif
       stamp = true; daemon = START
     }
  :: atomic { daemon == START ->
       if
       :: marker && MAY_START -> start_unit()
       :: else
       fi;
       daemon = SERVING
     }
  :: atomic { crashes < 2 -> crashes++; daemon = MARK; watching = false }

  /* the jobs */
  :: atomic { daemon == SERVING && job == RECOVERING ->
       if
       :: MAY_REPEAT -> assert(!masked); job = REPEATING
       :: job = ENDED
       fi
     }
  :: atomic { daemon == SERVING && job == REPEATING -> assert(stop_recorded || !stopped); job = ENDED }

  /* the unit */
  :: atomic { daemon == SERVING && unit == STARTING ->
       if
       :: MAY_CLAIM -> marker = false; unit = FOLLOWING; claims++; assert(claims == 1)
       :: else -> assert(!started_by_daemon); end_unit() /* It requests a job, as the person wanted. */
       fi
     }
  :: atomic { unit == FOLLOWING && job == ENDED -> reported = true; end_unit() }

  /* a person */
  :: atomic { unit == INACTIVE && !masked && starts_by_hand < 2 -> starts_by_hand++; unit = STARTING }
  :: atomic { unit == INACTIVE && !masked -> masked = true; interfered = true }
  :: atomic { unit == FOLLOWING && daemon == SERVING -> /* It repeats its call until dhetcdd answers. */
       stopped = true; interfered = true; stop_recorded = true; end_unit()
     }
  :: atomic { unit == STARTING ->
       stopped = stopped || watching; interfered = true;
#ifndef NO_START_WATCH
       stop_recorded = stop_recorded || watching;
#endif
       end_unit()
     }
  :: atomic { daemon == SERVING && job == ENDED && unit == INACTIVE -> break }
  od;

  assert(reported || interfered)
}
