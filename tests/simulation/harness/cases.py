# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs one case, or sweeps: tries every fault at every call of a job."""

import fnmatch
import time
import zlib
from typing import NamedTuple

from model import SECOND, Violation, local
from model.site import SCENARIOS, Site

from . import judge, repetition, sandbox, selection, services
from .calls import Call
from .faults import FAULTS
from .job import Job
from .worker import Worker


class Result(NamedTuple):
    case: str
    violation: str | None
    exceptions: frozenset[str] = frozenset()
    down_because: str | None = None  # the exception under which the configuration server stays stopped
    delay: tuple[bool, int] | None = None  # whether the nodes were added, and services.start_delay()
    after_crash: str | None = None  # the result of repetition.check()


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
    site = Site(SCENARIOS[scenario], int(time.time()) * SECOND)
    if site.scenario.earlier_failure:
        earlier = Job(binary, site, {site.scenario.earlier_failure: "killed"})
        earlier.run()
        assert earlier.hits and not earlier.violation, earlier.violation
        site.end_earlier_job()
    return Job(binary, site, faults)


def finish(job: Job, case: str) -> Result:
    job.run()
    try:
        outcome, delay = local.logged_outcome(), services.start_delay(job)
        down_because = services.explain_outage(job, outcome)
        exceptions = frozenset(judge.check(job))
        delay_result = (job.site.nodes_vote(), delay) if delay else None
        after_crash = repetition.check(job, str(outcome))
        if after_crash not in (None, repetition.SUCCEEDED):
            judge.require_in_manual(str(after_crash))
        return Result(case, None, exceptions, down_because, delay_result, after_crash)
    except Violation as violation:
        return Result(case, str(violation))


class Sweep(NamedTuple):
    """The cases that add one fault to `base`, after any fault that it already has, or a part of them."""

    binary: int
    base: str
    pattern: str | None = None  # replaces the selection of the full set
    part: int = 0
    parts: int = 1

    def run(self) -> list[Result]:
        """The cases share their beginning, so the job runs only once. It branches at each call, once for each fault."""
        job = new_job(self.binary, self.base)
        results = []
        groups = set()

        def is_wanted(call: Call, fault: str, case: str) -> bool:
            if self.pattern:
                return fnmatch.fnmatchcase(case, self.pattern)
            group = (fault, selection.group_of(self.base, call, fault))
            is_first = group not in groups
            groups.add(group)
            return is_first

        def try_faults(worker: Worker, call: Call) -> None:
            if job.verbs or len(job.hits) < len(job.faults) or job.site.etcd.is_gone(call.host):
                return
            for name, fault in FAULTS.items():
                case = f"{self.base},{call.name}:{name}"
                wanted = fault.applies(job.site, call) and is_wanted(call, name, case)
                if wanted and zlib.crc32(case.encode()) % self.parts == self.part:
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
