# SPDX-License-Identifier: LGPL-2.1-or-later
"""The promise that an addition succeeds within its window despite one crash, and that a person has precedence.

dhetcdd's own function decides whether a job that has ended is repeated. This file then runs the second job.
"""

from collections.abc import Callable

from model import SECOND, Json, installer, local, require, rules
from model.deephaven import START_ORDER
from model.site import Site

from . import services
from .calls import Call
from .job import Job
from .worker import Worker

SECOND_JOB = "4567cdef"
SUCCEEDED = "succeeded"


# ---- what may happen between the two jobs ----

def edit_cnf(site: Site) -> None:
    local.write(installer.CNF, b"# Do not install yet.\n" + installer.CNF.read_bytes())


def complete_installer(site: Site) -> None:
    local.write(local.INSTALLED_CNF, local.INSTALLED_CNF.read_bytes() + b"# installed by hand\n")


def start_installer(site: Site) -> None:
    site.deephaven.servers[1].runs_installer = True


def stop_configuration_server(site: Site) -> None:
    service = site.deephaven.servers[1].services[START_ORDER[0]]
    service.started, service.ran_before = 0, False


def use_up_window(site: Site) -> None:
    site.etcd.now += site.scenario.window // 2


def wait_four_hours(site: Site) -> None:
    site.etcd.now += 4 * 3600 * SECOND


# The fault crash-then-NAME makes this happen before the second job, and crash-later-NAME after its opening checks.
OBSTACLES: dict[str, Callable[[Site], None]] = {
    "edit": edit_cnf, "install": complete_installer, "run": start_installer, "stop": stop_configuration_server,
    "wait": use_up_window, "hours": wait_four_hours}


# ---- the decision ----

def decide(job: Job) -> Json:
    worker = Worker(job.binary, "decide", job.site.etcd.now)
    decision = worker.receive()
    require(worker.receive() == {"exit": 0}, "the decision on a repetition has crashed")
    return decision


def find_exception(job: Job, outcome: str) -> str | None:
    """Returns the exception under which a job with a single crash may be left to a person."""
    return services.find_prohibition(job, outcome)


def check_decision(job: Job, decision: Json) -> None:
    if not decision["second"]:
        return
    faults = [hit.fault for hit in job.hits]
    require(not {"cancel", "stop", "killed"} & set(faults), "the job is repeated although a person has ended it")
    require("crash-for-hours" not in faults, "the job is repeated hours after its interruption")
    require(any("crash" in fault for fault in faults), "the job is repeated without a crash")
    require(not any(call.method == "log-failed" for call in job.calls[:job.hits[-1].position + 1])
            or "crash" in faults[0], "the job is repeated although it had failed before the crash")


# ---- the second job ----

def run_second_job(first: Job, record: Json) -> None:
    site, fault = first.site, first.hits[0].fault
    when, _, obstacle = fault.removeprefix("crash-").partition("-")
    second = Job(first.binary, site, {})
    second.verbs = []

    def interfere(worker: Worker, call: Call) -> None:
        if call.name == "first-backup/dh1/disk.log-intent/1":
            OBSTACLES[obstacle](site)

    site.begin_repetition()
    local.write_record(local.JOB_DIRECTORY / "job.json", {**record, "job": SECOND_JOB, "state": "running"})
    if when == "then":
        OBSTACLES[obstacle](site)
    elif when == "later":
        second.before_call = interfere
    elif fault == "crash-host-late":  # Only a failed installer leaves it to the job to start the services.
        site.etcd.outage.until = site.etcd.now
        second.faults = {f"{step}/dh1/installer.connect/1": "fail" for step in ("install", "install-again")}

    second.trace = first.trace
    second.network.pass_time(SECOND)
    second.start_worker("run")
    require(not second.violation, f"in the second job, {second.violation}")


def check_second_job(first: Job, record: Json) -> str | None:
    """Returns the exception that the second job needs, if any."""
    site, fault = first.site, first.hits[0].fault
    earlier_runs = site.installer.runs
    run_second_job(first, record)
    outcome = local.logged_outcome()
    require(not decide(first)["second"], "the second job is repeated")
    require(not site.deephaven.missing(), f"the second job has left {sorted(site.deephaven.missing())} stopped")

    if fault.startswith(("crash-then-", "crash-later-")):
        require(not site.installer.runs, "the second job has run the installer although it had to give up")
        require(outcome != SUCCEEDED, "the second job has given up, but reports a success")
        return {"wait": "window", "hours": "late-recovery"}.get(fault.rpartition("-")[2], "person")
    if fault == "crash-host-late":
        return "installer-failed"

    require(outcome == SUCCEEDED, f"the outcome of the second job is {outcome}")
    require((earlier_runs + site.installer.runs)[-1:] == ["complete"], "the last installer run is not complete")
    rules.check_all_or_nothing(site, added=True, failed=False, left_out=set(), data_kept=False)
    return None


def check(job: Job, outcome: str) -> str | None:
    """For a scheduled job with a single crash, returns SUCCEEDED or the exception that it needs. Else returns None."""
    if not job.site.scenario.scheduled:
        return None

    decision = decide(job) if outcome not in (SUCCEEDED, "stuck") else {"second": None, "why": None}
    check_decision(job, decision)
    if len(job.hits) != 1 or "crash" not in job.hits[0].fault:
        return None
    if outcome == SUCCEEDED:
        return SUCCEEDED

    if not decision["second"]:
        exception = find_exception(job, outcome)
        require(exception, f"the job is not repeated, because {decision['why']}")
        return exception

    with local.job_selected(SECOND_JOB):
        return check_second_job(job, decision["second"]) or SUCCEEDED
