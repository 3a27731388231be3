# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs the integration tests: a fixed core and a rotation that the seed draws, or all, or the named ones.
tests/lab/README.md says what a class of tests may declare."""

import argparse
import hashlib
import os
import pathlib
import signal
import sys
import time

from dhlab import CannotRun, Lab, LabError, etcd, paths, preconditions, switches
from dhlab.run import run

from . import catalog, draw, report
from .catalog import TestClass, UsageError
from .pool import Pool
from .prepare import prepare
from .record import FAILED, SKIPPED, Record, Result

TESTS = paths.LAB / "tests"
SKIPPED_STATUS = 77


def arguments() -> argparse.Namespace:
    build = pathlib.Path(os.environ.get("DHETCD_BUILD") or paths.TREE / "build-tests")
    parser = argparse.ArgumentParser(prog="run-tests", description=__doc__)
    parser.add_argument("--seed", type=int, help="draws the rotation (default: what tests/seed prints)")
    parser.add_argument("--all", action="store_true", help="run every test")
    parser.add_argument("--quick", action="store_true", help="run the fixed suite of tests/run")
    parser.add_argument("--no-quick", action="store_true", help="leave that suite out of the core and the rotation")
    parser.add_argument("--etcd", choices=etcd.VERSIONS, help="for the chosen classes that name no version themselves")
    parser.add_argument("--switch", action="append", default=[], metavar="NAME=VALUE",
                        choices=[f"{name}={value}" for name, row in switches.SWITCHES.items() for value in row[0]],
                        help="for the chosen classes that do not set this switch themselves")
    parser.add_argument("--list", action="store_true", help="print the tests that would run, and run none")
    parser.add_argument("--prepare", action="store_true", help="unpack and compile what the tests need, and run none")
    parser.add_argument("--jobs", type=int, default=draw.LABS,
                        help=f"labs at a time ({draw.LABS}); more than {draw.LABS} run only while processors are idle")
    parser.add_argument("--resume", action="store_true", help="keep the tests that have passed with the same product "
                        "files (with DHETCD_RESUME=any: with any), and run the failed and missing ones")
    parser.add_argument("--results", type=pathlib.Path, metavar="FOLDER",
                        help="for results.jsonl, logs/ and failed/ (build-tests/lab, or build-tests/lab-ETCD)")
    parser.add_argument("names", nargs="*", metavar="NAME", help="run this directory, module, class or test")
    args = parser.parse_args()
    if args.jobs < 1:
        parser.error("--jobs must be 1 or more")
    if args.etcd and not (args.names or args.all):
        parser.error("--etcd needs a name, or --all")
    args.results = args.results or build / (f"lab-{args.etcd}" if args.etcd else "lab")
    return args


def choose(classes: list[TestClass], args: argparse.Namespace) -> tuple[set[str], str]:
    """The tests to run, and a line that says how they were chosen."""
    if args.names:
        tests = set().union(*(catalog.named(classes, name) for name in args.names))
        return tests, f"{len(tests)} named tests"
    if args.all:
        return {test for cls in classes for test in cls.tests}, "all tests"
    if args.quick:
        return draw.quick(classes), "the quick suite"
    seed = args.seed
    core = draw.core(classes)
    draw.check_drawable(classes, core)
    drawn = draw.rotation(classes, core, seed)
    if args.no_quick:
        core, drawn = core - draw.quick(classes), drawn - draw.quick(classes)
    never = sum(len(cls.tests) for cls in classes if cls.needs.beyond_debian)
    return core | drawn, (f"seed {seed}: {len(core)} tests of the core and {len(drawn)} of the rotation, about "
                          f"{draw.estimate(classes, core | drawn):.0f} s on a fresh machine; {never} that need Go or "
                          "Maven run only by name or with --all")


def commit() -> str:
    try:
        return run(["git", "-C", str(paths.TREE), "describe", "--always", "--dirty"]).stdout.strip()
    except LabError:
        return "an unknown commit"


def take_down(prefix: str) -> None:
    for lab in paths.state().glob(f"{prefix}*"):
        if not lab.name.endswith(".failed"):
            Lab(name=lab.name).down()


def run_tests(classes: list[TestClass], chosen: set[str], record: Record, jobs: int, seed: int) -> int:
    tests = draw.remaining(classes, chosen, record.passed())
    kept = [record.results[test] for test in sorted(chosen - tests)]
    todo = draw.batches(classes, tests)
    print(f"{len(tests)} tests to run; results and logs are in {record.folder}", flush=True)
    unmet = prepare(draw.needs_of(todo))

    began, results = time.monotonic(), {}

    def show(result: Result) -> None:
        results[result.test] = result
        note = f" ({result.detail})" if result.detail else ""
        if result.outcome == FAILED:
            note = f"\n    see {record.failure_log(result.test)}"
        print(f"{len(results):3}/{len(tests)} {time.monotonic() - began:5.0f} s  {result.outcome:7} "
              f"{result.seconds:4.0f} s  {result.test}{note}\n", end="", flush=True)

    # Only one run at a time has the folder, so labs with this prefix are ours, or those of a run that was killed.
    prefix = os.environ.get("DHETCD_LAB_PREFIX", "") + hashlib.sha256(bytes(record.folder)).hexdigest()[:4] + "-"
    take_down(prefix)
    pool = Pool(TESTS, record, prefix, take_down, show)
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: pool.stopping.set())
    for batch in todo:
        cause = unmet.get(batch.cls.needs)
        if isinstance(cause, CannotRun) and batch.cls.needs.beyond_debian:
            for test in batch.tests:
                pool.note(Result(test, SKIPPED, detail=str(cause)))
        elif cause:
            pool.fail(batch.tests, str(cause))
    ready = [batch for batch in todo if batch.cls.needs not in unmet]
    pool.run([batch for batch in ready if batch.cls.alone], 1)
    pool.run([batch for batch in ready if not batch.cls.alone], jobs)

    ended = list(results.values())
    failed = [result for result in ended if result.outcome == FAILED]
    print(*report.underestimated(classes, ended), *report.failures(failed, todo, record, seed), "",
          *record.second_tries(),
          *report.totals(ended, kept, len(chosen), sum(len(cls.tests) for cls in classes)), sep="\n")
    return 1 if failed or len(ended) < len(tests) else 0


def work(args: argparse.Namespace) -> int:
    if args.seed is None:
        args.seed = int(run([str(paths.TREE / "tests/seed")]).stdout)
    os.environ["DHETCD_SEED"] = str(args.seed)  # for tests that draw something themselves
    if args.etcd:
        os.environ[catalog.ETCD_VARIABLE] = args.etcd
    os.environ[catalog.SWITCHES_VARIABLE] = " ".join(args.switch)
    classes = catalog.load(TESTS)
    chosen, how = choose(classes, args)
    if args.list:
        print(*(test for cls in classes for test in cls.tests if test in chosen), sep="\n", flush=True)
        print(f"lab: {len(chosen)} of {sum(len(cls.tests) for cls in classes)} tests; {how}", file=sys.stderr)
        return 0
    print(how, flush=True)
    preconditions.check()
    if args.prepare:
        unmet = prepare(draw.needs_of(draw.batches(classes, chosen)))
        print(*set(map(str, unmet.values())), sep="\n")
        return 1 if unmet else 0
    record = Record(args.results.resolve(), commit(), args.resume)
    return run_tests(classes, chosen, record, args.jobs, args.seed)


def main() -> int:
    try:
        return work(arguments())
    except CannotRun as e:
        print(f"run-tests: {e}", file=sys.stderr)
        return SKIPPED_STATUS
    except LabError as e:
        print(f"run-tests: {e}", file=sys.stderr)
        return 1
    except UsageError as e:
        print(f"run-tests: {e}", file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
