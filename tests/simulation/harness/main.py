# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs the real worker against a model of the hosts and etcd. By default it tries every single fault, a sample of the
second faults, and the planted bugs."""

import argparse
import collections
import concurrent.futures
import multiprocessing
import os
import pathlib
import shlex
import shutil
import time

from model import certificates

from . import TREE, cases, changes, mutants, sandbox
from .cases import SECOND_FAULTS, SINGLE_FAULTS, Result, Sweep
from .job import SCENARIOS

SKIPPED = 77
QUICK_SHARE = 97  # --quick runs one of this many cases
SECOND_SHARE = 11  # of the second faults, without --all
FAILURES_SHOWN = 20


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/simulation/run", description=__doc__)
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--quick", action="store_true", help="run the fixed sample that meson test uses")
    what.add_argument("--all", action="store_true", help="run all second faults too")
    what.add_argument("--match", metavar="PATTERN", help="run the cases that match, such as '*MemberPromote*'")
    what.add_argument("--case", metavar="SCENARIO[,CALL:FAULT]...", help="run one case and print its trace")
    what.add_argument("--mutants", action="store_true", help="only check that the planted bugs are caught")
    what.add_argument("--changes", action="store_true", help="print what changes.txt should contain")
    parser.add_argument("--seed", type=int, default=0, help="selects the sample of second faults")
    parser.add_argument("--jobs", type=int, default=len(os.sched_getaffinity(0)), help="processes (one for each core)")
    parser.add_argument("--worker", type=pathlib.Path, default=TREE / "build/tests/simulation/simulated-worker",
                        help="the binary (build/tests/simulation/simulated-worker)")
    args = parser.parse_args()

    args.worker = args.worker.resolve()
    if not args.worker.is_file():
        parser.error(f"{args.worker} does not exist. Build it with: meson compile -C build simulated-worker")
    if args.jobs < 1:
        parser.error("--jobs must be 1 or more")
    if args.case is not None:
        try:
            cases.parse(args.case)
        except ValueError as error:
            parser.error(str(error))
    return args


def choose(binary: int, args: argparse.Namespace) -> list[Sweep]:
    if args.quick:
        return [Sweep(binary, base, parts=QUICK_SHARE) for base in (*SINGLE_FAULTS, *SECOND_FAULTS[:4])]
    whole = [*SINGLE_FAULTS, *SECOND_FAULTS] if args.all or args.match else SINGLE_FAULTS
    sweeps = [Sweep(binary, base, args.match or "*", part, args.jobs) for base in whole for part in range(args.jobs)]
    return sweeps + [Sweep(binary, base, part=args.seed % SECOND_SHARE, parts=SECOND_SHARE)
                     for base in SECOND_FAULTS if base not in whole]


def run_sweeps(sweeps: list[Sweep], jobs: int) -> list[list[Result]]:
    """Each process of the pool nests a sandbox of its own in that of this process."""
    if jobs == 1:
        return [sweep.run() for sweep in sweeps]
    with concurrent.futures.ProcessPoolExecutor(jobs, multiprocessing.get_context("fork"), sandbox.enter) as pool:
        return list(pool.map(Sweep.run, sweeps))


def check_cases(binary: int, args: argparse.Namespace) -> bool:
    started = time.monotonic()
    results = list(dict.fromkeys(result for part in run_sweeps(choose(binary, args), args.jobs) for result in part))
    failed = [result for result in results if result.violation]
    for result in failed[:FAILURES_SHOWN]:
        print(f"FAILED: {result.violation}")
        print("repeat:", shlex.join(["tests/simulation/run", "--worker", str(args.worker), "--case", result.case]))

    faults = collections.Counter(result.case.count(",") for result in results)
    print(f"simulation: {len(results)} cases ran in {time.monotonic() - started:.0f} s, {faults[1]} with one fault and "
          f"{faults[2]} with two: {len(failed)} failed", flush=True)
    return bool(results) and not failed


def show_case(binary: int, case: str) -> bool:
    job = cases.new_job(binary, case)
    job.trace = print
    result = cases.finish(job, case)
    print(f"FAILED: {result.violation}" if result.violation else f"passed: the outcome is {job.expected}")
    return not result.violation


def work(args: argparse.Namespace) -> bool:
    if not shutil.which("openssl"):
        raise sandbox.Unavailable("the simulation needs the openssl command")

    # The compiler and openssl need the real /etc, so they run first.
    certificates.generate(max(scenario.hosts for scenario in SCENARIOS.values()))
    planted = [] if args.quick or args.match or args.case or args.changes else mutants.build(args.worker)
    binary = os.open(args.worker, os.O_RDONLY)
    sandbox.enter()

    if args.case:
        return show_case(binary, args.case)
    if args.changes:
        print(*changes.simulate(binary), sep="\n")
        return True
    if not args.mutants and not (check_cases(binary, args) and changes.check(binary)):
        return False
    return not planted or mutants.check(planted)


def main() -> int:
    try:
        return 0 if work(arguments()) else 1
    except sandbox.Unavailable as error:
        print(f"skipped: {error}")
        return SKIPPED
