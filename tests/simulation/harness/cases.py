# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs one case, or sweeps: tries every fault at every call of a job."""

import fnmatch
import itertools
from typing import NamedTuple

from model import Violation

from . import sandbox
from .faults import FAULTS, Call
from .job import SCENARIOS, Job
from .worker import Worker

SINGLE_FAULTS = list(SCENARIOS)

# A sweep of one of these cases adds a second fault to a rollback, or to a recovery in either direction.
SECOND_FAULTS = [f"{scenario},{fault}" for scenario in ("1-to-3", "3-to-5") for fault in (
    "trust-new-ca/dh1/host.ManageUnit/1:cancel",
    "promote-2/dh1/disk.log-intent/1:cancel",
    "promote-2/dh1/disk.log-intent/1:crash",
    "promote-2/dh1/disk.log-commit/1:crash",
)]


class Result(NamedTuple):
    case: str
    violation: str | None


def parse(case: str) -> tuple[str, dict[str, str]]:
    """A case is SCENARIO[,CALL:FAULT]..."""
    scenario, *parts = case.split(",")
    faults = {call: fault for call, _, fault in (part.partition(":") for part in parts)}
    if scenario not in SCENARIOS:
        raise ValueError(f"unknown scenario '{scenario}'; choose from {', '.join(SCENARIOS)}")
    for fault in faults.values():
        if fault not in FAULTS:
            raise ValueError(f"unknown fault '{fault}'; choose from {', '.join(FAULTS)}")
    return scenario, faults


def new_job(binary: int, case: str) -> Job:
    scenario, faults = parse(case)
    return Job(binary, SCENARIOS[scenario], faults)


def finish(job: Job, case: str) -> Result:
    job.run()
    try:
        job.check()
    except Violation as violation:
        return Result(case, str(violation))
    return Result(case, None)


class Sweep(NamedTuple):
    """The cases that add one fault to `base`, after any fault that it already has, or a part of them."""

    binary: int
    base: str
    pattern: str = "*"
    part: int = 0
    parts: int = 1

    def run(self) -> list[Result]:
        """The cases share their beginning, so the job runs only once. It branches at each call, once for each fault."""
        job = new_job(self.binary, self.base)
        numbers = itertools.count()
        results = []

        def try_faults(worker: Worker, call: Call) -> None:
            if job.verbs or (job.faults and not job.interrupted):
                return
            for name, fault in FAULTS.items():
                case = f"{self.base},{call.name}:{name}"
                wanted = fault.applies(job.etcd, call) and fnmatch.fnmatchcase(case, self.pattern)
                if wanted and next(numbers) % self.parts == self.part:
                    results.append(run_branch(job.branch(call, name), worker, call, case))

        job.before_call = try_faults
        own = finish(job, self.base)
        return [own, *results] if results or own.violation else []


def run_branch(branch: Job, worker: Worker, call: Call, case: str) -> Result:
    with sandbox.state_restored():
        worker.branch()
        branch.answer(worker, call)
        branch.follow(worker)
        return finish(branch, case)
