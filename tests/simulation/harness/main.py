# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs the real worker against a model of the site. By default it runs a sample of the cases, and the planted bugs."""

import argparse
import collections
import concurrent.futures
import multiprocessing
import os
import pathlib
import shlex
import shutil
import time

from model import SECOND, certificates, local
from model.site import SCENARIOS

from . import TREE, cases, changes, mutants, sandbox
from .cases import Result, Sweep
from .selection import QUICK, SECOND_FAULTS, SINGLE_FAULTS

SKIPPED = 77
QUICK_SHARE = 97  # --quick runs one of this many cases
SAMPLE_SHARE = 4  # without an option; this many consecutive seeds cover the full set
FAILURES_SHOWN = 40


def arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tests/simulation/run", description=__doc__)
    what = parser.add_mutually_exclusive_group()
    what.add_argument("--quick", action="store_true", help="run the fixed sample that meson test uses")
    what.add_argument("--all", action="store_true", help="run the full set of cases")
    what.add_argument("--match", metavar="PATTERN", help="run the cases that match, such as '*MemberPromote*'")
    what.add_argument("--case", metavar="SCENARIO[,CALL:FAULT]...", help="run one case and print its trace")
    what.add_argument("--mutants", action="store_true", help="only check that the planted bugs are caught")
    what.add_argument("--changes", choices=changes.FILES, help="print what this file should contain")
    parser.add_argument("--seed", type=int, default=0, help="selects the sample")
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
    bases = (*SINGLE_FAULTS, *SECOND_FAULTS)
    if args.quick:
        return [Sweep(binary, base, parts=QUICK_SHARE) for base in QUICK]

    share = 1 if args.all or args.match else SAMPLE_SHARE
    return [Sweep(binary, base, args.match, args.seed % share + share * process, share * args.jobs)
            for base in bases for process in range(args.jobs)]


def run_sweeps(sweeps: list[Sweep], jobs: int) -> list[list[Result]]:
    """Each process of the pool nests a sandbox of its own in that of this process."""
    if jobs == 1:
        return [sweep.run() for sweep in sweeps]
    with concurrent.futures.ProcessPoolExecutor(jobs, multiprocessing.get_context("fork"), sandbox.enter) as pool:
        return list(pool.map(Sweep.run, sweeps))


def show_failures(failed: list[Result], worker: pathlib.Path) -> None:
    """One bug fails many cases, so this shows one case for each violation and each stage."""
    groups = collections.defaultdict(list)
    for case, violation, *_ in failed:
        groups[violation, case.rpartition(",")[2].partition("/")[0]].append(case)
    for (violation, _), similar in list(groups.items())[:FAILURES_SHOWN]:
        print(f"FAILED: {violation} (cases like this one: {len(similar)})")
        print("repeat:", shlex.join(["tests/simulation/run", "--worker", str(worker), "--case", similar[0]]))


def show_downtime(results: list[Result]) -> None:
    """Prints figures for the single faults of the scenario grow, and the delays in all scenarios."""
    singles = [result for result in results if result.case.startswith("grow,") and result.case.count(",") == 1]
    for cause, count in sorted(collections.Counter(r.down_because for r in singles if r.down_because).items()):
        print(f"{count:6} of {len(singles)} single faults in grow leave all of Deephaven down: {cause}")

    for added, when in ((False, "the job is rolled back"), (True, "the nodes are added")):
        if delays := [(r.delay[1], r.case) for r in results if r.delay and r.delay[0] == added]:
            print(f"{max(delays)[0] // SECOND:6} s is the longest delay by a lost host if {when}: {max(delays)[1]}")


def show_repetitions(results: list[Result]) -> None:
    """Prints how the scheduled jobs end that have met nothing but one crash."""
    ends = collections.Counter(r.after_crash for r in results if r.after_crash and r.case.endswith("crash"))
    for end, count in sorted(ends.items()):
        print(f"{count:6} of {ends.total()} scheduled jobs with one crash: {end}")


def check_cases(binary: int, args: argparse.Namespace) -> bool:
    started = time.monotonic()
    results = list(dict.fromkeys(result for part in run_sweeps(choose(binary, args), args.jobs) for result in part))
    failed = [result for result in results if result.violation]
    show_failures(failed, args.worker)
    for exception, count in sorted(collections.Counter(name for r in results for name in r.exceptions).items()):
        print(f"{count:6} cases need the exception {exception}")
    show_downtime(results)
    show_repetitions(results)

    faults = collections.Counter(result.case.count(",") for result in results)
    print(f"simulation: {len(results)} cases ran in {time.monotonic() - started:.0f} s, {faults[1]} with one fault and "
          f"{faults[2]} with two: {len(failed)} failed", flush=True)
    return bool(results) and not failed


def show_case(binary: int, case: str) -> bool:
    job = cases.new_job(binary, case)
    start = job.site.etcd.now
    job.trace = lambda line: print(f"{(job.site.etcd.now - start) / SECOND:7.2f} {line}")
    result = cases.finish(job, case)
    for exception in sorted(result.exceptions):
        print(f"exception: {exception}")
    print(f"FAILED: {result.violation}" if result.violation else f"passed: the outcome is {local.logged_outcome()}")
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
        print(*changes.simulate(binary, args.changes), sep="\n")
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
