# SPDX-License-Identifier: LGPL-2.1-or-later
"""Draws, replays and shortens lives of a cluster. Exit status: 0 all are right, 1 one is wrong, 77 no lab can run."""

import argparse
import functools
import multiprocessing
import os
import pathlib
import random
import signal
import sys
import typing

from dhlab import paths, preconditions, switches
from dhlab.errors import CannotRun, LabError

from .events import Event, parse, to_text
from .living import Life, draw_switches, live, new_lab
from .shorten import shorten


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lives", description=__doc__)
    add = parser.add_argument
    add("--seed", type=int, default=random.randrange(1, 10**6), help="of the first life; the others count up from it")
    add("--count", type=int, default=1, help="the number of lives (1)")
    add("--events", type=int, default=14, help="the number of events in each (14)")
    add("--jobs", type=int, default=1, help="lives side by side (1)")
    add("--replay", metavar="EVENTS", help="these events, as they were printed, instead of a draw")
    add("--switch", action="append", default=[], metavar="NAME=VALUE",
        help="a switch of the lab; it overrides what the seed has drawn")
    add("--shorten", action="store_true", help="cut each wrong life down to its shortest form")
    add("--keep", action="store_true", help="leave the lab of a wrong life up")
    add("--name", default=os.environ.get("DHETCD_LAB_PREFIX", "") + "life", help="begins the names of the labs")
    add("--logs", type=pathlib.Path, default=paths.LAB.parents[1] / "build-tests/lives",
        help="the folder for each life's commands and answers (build-tests/lives)")
    args = parser.parse_args()
    if min(args.count, args.jobs) < 1 or args.events < 2:
        parser.error("--count and --jobs must be at least 1, and --events at least 2")
    try:
        args.replay = None if args.replay is None else parse(args.replay)
        args.switch = dict(one.partition("=")[::2] for one in args.switch)
        switches.checked(args.switch)
    except (ValueError, LabError) as e:
        parser.error(str(e))
    return args


def leave_signals_to_parent() -> None:
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    signal.signal(signal.SIGTERM, signal.SIG_DFL)


def live_all(args: argparse.Namespace, lives: list[Life], report: typing.Callable[[Life], None],
             trial: bool = False) -> None:
    one = functools.partial(live, logs=args.logs, verbose=len(lives) == 1 and not trial, keep=args.keep and not trial)
    unfinished = {life.name for life in lives}
    try:
        with multiprocessing.get_context("fork").Pool(args.jobs, leave_signals_to_parent) as pool:
            for life in pool.imap_unordered(one, lives):
                unfinished.remove(life.name)
                report(life)
    finally:
        for name in unfinished:
            new_lab(name).down()


def shortest(args: argparse.Namespace, wrong: Life) -> list[Event]:
    tried = set()

    def first_wrong(candidates: list[list[Event]]) -> list[Event] | None:
        candidates = [events for events in candidates if to_text(events) not in tried]
        for at in range(0, len(candidates), args.jobs):
            batch, ended = candidates[at:at + args.jobs], []
            tried.update(map(to_text, batch))
            lives = [Life(f"{args.name}-cut{n}", events, switches=wrong.switches) for n, events in enumerate(batch)]
            live_all(args, lives, ended.append, True)
            for life in ended:
                if life.symptom == wrong.symptom:
                    print(f"  still wrong: {to_text(life.events)}", flush=True)
                    return life.events
        return None

    return shorten(wrong.events, first_wrong)


def work(args: argparse.Namespace) -> int:
    wrong = []

    def report(life: Life) -> None:
        title = life.name if life.seed is None else f"seed {life.seed}"
        print(f"{title} ({life.seconds:.0f} s, {life.processor_seconds:.0f} s of processor time): "
              f"{'WRONG: ' + life.fault if life.fault else 'right'}")
        print(f"repeat: {life.replay_command(life.events)}", flush=True)
        if life.fault:
            wrong.append(life)

    preconditions.check()
    args.logs.mkdir(parents=True, exist_ok=True)
    if args.replay is None:
        print(f"seed {args.seed}; the logs are in {args.logs}", flush=True)
        lives = [Life(f"{args.name}{n}", seed=n, length=args.events, switches=draw_switches(n) | args.switch)
                 for n in range(args.seed, args.seed + args.count)]
    else:
        lives = [Life(f"{args.name}-replay{n}", args.replay, switches=args.switch) for n in range(args.count)]
    live_all(args, lives, report)

    for life in wrong if args.shorten else []:
        print(f"shortest: {life.replay_command(shortest(args, life))}", flush=True)
    print(f"lives: {len(lives) - len(wrong)} of {len(lives)} are right")
    return 1 if wrong else 0


def main() -> int:
    args = arguments()
    for each in (signal.SIGINT, signal.SIGTERM):
        signal.signal(each, signal.default_int_handler)
    try:
        return work(args)
    except CannotRun as e:
        print(f"lives: {e}", file=sys.stderr)
        return 77
    except KeyboardInterrupt:
        return 130
