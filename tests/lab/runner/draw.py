# SPDX-License-Identifier: LGPL-2.1-or-later
"""Which tests a seed chooses. The choice depends on the seed and the declarations, never on a clock or the machine."""

import dataclasses
import hashlib
import itertools
from collections.abc import Iterable

from .catalog import DEFAULT_SUITE, Needs, TestClass, UsageError, named

# The fixed suite of tests/run. All of these use the same build as the demo.
QUICK = (
    "test_unit.WholePage",
    "test_quick",
    "test_schedule.Schedule.test_7_reboot_then_job",
    "test_rights.Rights.test_1_stranger",
)

# Every run has these. A class that is not independent is named whole, or with its first tests.
CORE = {
    "grow": "test_grow.GrowOneByOne",
    "rollback": "test_rollback.RollbackSameCA.test_05_unpack_server_fails",
    "crash": "test_recover.Recover.test_1_job_host_off_in_start",
    "lost host": "test_host_lost.LostOfThree.test_add_learner_dh2",
    "every kind": "test_kinds",
    "rights": "test_rights.Rights",
    "the unit": "test_unit.WholePage",
    "first page": "test_setup.FiveCommands",
    "stopping a unit": "test_unit_stop.StopWithInstaller.test_before_and_between_the_runs",
    "timer": "test_timers.OnlyWhenDue.test_edit_and_restart_after_the_time",
    "next steps": "test_next_steps.FailedAddition.test_between_the_runs_finished",
}
ROTATION = 15  # so many tests are drawn beside the core, or a few more

# Seconds on a fresh machine with two cores and LABS labs at a time. No draw has an estimate beyond BUDGET.
LABS = 4
BUDGET = 900
RESERVE = 6  # of the budget, for each test that is still to be drawn
LAB_SECONDS = 10  # to start a lab
ROOT_SECONDS = 30  # to unpack a root file system
COMPILE_SECONDS = 50  # the first build for a suite
RECOMPILE_SECONDS = 15  # each further one, with other options
PACKAGE_SECONDS = 50  # to build a Debian package
ETCD_SECONDS = 15  # to unpack another etcd

DRAW_SECONDS = 60  # so much of an independent class is drawn at once
BATCH_SECONDS = 180  # so much of an independent class runs in one process


@dataclasses.dataclass(frozen=True)
class Batch:
    """Tests of one class that one process runs, in their order."""

    cls: TestClass
    tests: tuple[str, ...]

    @property
    def seconds(self) -> float:
        return LAB_SECONDS + self.cls.setup_seconds + self.cls.seconds * len(self.tests)


def split(cls: TestClass, tests: list[str], seconds: float) -> list[tuple[str, ...]]:
    """Parts of at most `seconds`, or of one test. A class whose tests are not independent stays whole."""
    if not tests:
        return []
    if not cls.independent:
        return [tuple(tests)]
    size = max(1, int(seconds // cls.seconds))
    return [tuple(tests[at:at + size]) for at in range(0, len(tests), size)]


def batches(classes: list[TestClass], tests: set[str]) -> list[Batch]:
    """In the order in which they begin: the first batch of every class, then every second one, and so on, so that a run
    that is stopped early has touched most classes. Within a round the longest begins first."""
    of_classes = []
    for cls in classes:
        chosen = [test for test in cls.tests if test in tests]
        seconds = cls.seconds * len(cls.tests) if cls.alone else BATCH_SECONDS  # nothing could run beside a part
        of_classes.append([Batch(cls, part) for part in split(cls, chosen, seconds)])
    ordered = []
    for one_round in itertools.zip_longest(*of_classes):
        ordered += sorted(filter(None, one_round), key=lambda batch: -batch.seconds)
    return ordered


def needs_of(todo: Iterable[Batch]) -> list[Needs]:
    return list(dict.fromkeys(batch.cls.needs for batch in todo))


def preparation_seconds(needs: list[Needs]) -> float:
    suites = {need.suite for need in needs} - {DEFAULT_SUITE}  # tests/run has unpacked the default hosts before
    builds = {(need.suite, need.options) for need in needs if need.options is not None}
    compilers = {suite for suite, _ in builds}
    return (ROOT_SECONDS * (len(suites) + len(compilers)) + COMPILE_SECONDS * len(compilers)
            + RECOMPILE_SECONDS * (len(builds) - len(compilers))
            + PACKAGE_SECONDS * len({package for need in needs for package in need.packages})
            + ETCD_SECONDS * len({need.etcd for need in needs if need.etcd}))


def estimate(classes: list[TestClass], tests: set[str]) -> float:
    """How long these tests take by their declarations, with everything that is built for them."""
    todo = batches(classes, tests)
    labs = [0.0] * LABS
    for batch in todo:
        if not batch.cls.alone:
            labs[labs.index(min(labs))] += batch.seconds
    return preparation_seconds(needs_of(todo)) + sum(batch.seconds for batch in todo if batch.cls.alone) + max(labs)


def core(classes: list[TestClass]) -> set[str]:
    tests = set()
    for subject, name in CORE.items():
        try:
            tests |= named(classes, name)
        except UsageError as e:
            raise UsageError(f"the core's test of '{subject}', {name}, was not found; correct CORE in "
                             "tests/lab/runner/draw.py") from e
    return tests


def quick(classes: list[TestClass]) -> set[str]:
    return set().union(*(named(classes, name) for name in QUICK))


def rank(seed: int, name: str) -> bytes:
    """A key to shuffle by. Unlike the module random, it is the same in every version of Python."""
    return hashlib.sha256(f"{seed} {name}".encode()).digest()


def lots(cls: TestClass, fixed: set[str], seed: int) -> list[tuple[str, ...]]:
    """The groups of this class's tests that are drawn together. A class that needs Go or Maven is never drawn."""
    if cls.needs.beyond_debian:
        return []
    rest = sorted((test for test in cls.tests if test not in fixed), key=lambda test: rank(seed, test))
    return split(cls, rest, DRAW_SECONDS)


def fits(classes: list[TestClass], fixed: set[str], drawn: set[str]) -> bool:
    return estimate(classes, fixed | drawn) + RESERVE * max(0, ROTATION - len(drawn)) <= BUDGET


def check_drawable(classes: list[TestClass], fixed: set[str]) -> None:
    """Every lot must fit beside the core, because then a seed that puts it first draws it. All tests of a class cost
    the same, so its first lot stands for the others."""
    problems = []
    for cls in classes:
        for lot in lots(cls, fixed, 0)[:1]:
            if not fits(classes, fixed, set(lot)):
                problems.append(f"{cls.name} can never be drawn: with the core it takes "
                                f"{estimate(classes, fixed | set(lot)):.0f} s, which leaves too little of {BUDGET} s. "
                                "Split the class, or declare it independent.")
    if problems:
        raise UsageError("\n".join(problems))


def rotation(classes: list[TestClass], fixed: set[str], seed: int) -> set[str]:
    """A lot of each class in turn, until ROTATION tests are drawn. A lot that does not fit is passed over."""
    shuffled = sorted(classes, key=lambda cls: rank(seed, cls.name))
    rounds = itertools.zip_longest(*(lots(cls, fixed, seed) for cls in shuffled))
    drawn: set[str] = set()
    for lot in filter(None, itertools.chain.from_iterable(rounds)):
        if len(drawn) >= ROTATION:
            break
        if fits(classes, fixed, drawn | set(lot)):
            drawn |= set(lot)
    return drawn


def remaining(classes: list[TestClass], tests: set[str], passed: set[str]) -> set[str]:
    """What a resumed run must still do. Where tests build on each other, those before a failure run again."""
    todo = set()
    for cls in classes:
        chosen = [test for test in cls.tests if test in tests]
        missing = [test for test in chosen if test not in passed]
        if missing and not cls.independent:
            missing = chosen[:chosen.index(missing[-1]) + 1]
        todo.update(missing)
    return todo
