# SPDX-License-Identifier: LGPL-2.1-or-later
"""The outcome that the user is promised. It follows from the kind of the fault, and from the phase of the job.

Accepting any clean rollback would hide bugs that make a job give up too easily. An outcome that is worse than the
promise therefore needs one of the exceptions that the manual lists.
"""

from model import SECOND, Violation, require
from model.host import CHANGING

from .calls import Call
from .job import INSTALLER_STEPS, Hit, Job

UNCHANGED = {"refused", "rolled-back"}

PATIENCE = 60 * SECOND
# From the start of an outage, and without the installer. The default time limits of a job add up to less.
DURATION_MAX = 1200 * SECOND

# These only serve the job's report, so an error must not end the job.
REPORTING = ("DescribeDeephaven", "ScriptOutput", "log-note-relayed", "log-note-voter-history", "monit-status", "ports",
             "endpoints", "commands")
# A rollback or a recovery depends on these, so the job must not continue after an error.
ESSENTIAL = (*CHANGING, "Lock", "Snapshot", "Deliver", "log-intent", "log-snapshot", "log-done",
             "log-revert", "edit-cnf", "jar")


def has_called(calls: list[Call], stage: str, method: str) -> bool:
    return any(call.stage == stage and call.method == method for call in calls)


def is_harmless(hit: Hit) -> bool:
    return hit.kind == "short" or (hit.kind == "error" and hit.call.method in REPORTING)


def must_give_up(hit: Hit) -> bool:
    return hit.kind in ("signal", "defect") or (hit.kind == "error" and hit.call.method in ESSENTIAL)


def is_opening(job: Job, call: Call) -> bool:
    return call.stage in ("run", "revert", "remove-probe", "examine" if job.site.scenario.installs else "preflight")


def has_passed_no_return(job: Job, calls: list[Call]) -> bool:
    if not job.site.nodes:
        return has_called(calls, "remove-member", "MemberRemove")
    return has_called(calls, "promote-2" if len(job.site.nodes) == 2 else "promote", "MemberPromote")


def left_out(job: Job) -> set[int]:
    """A removal continues without a host that does not answer its opening checks. One dropped login is not enough.
    A replacement tries only once to stop a dead member."""
    scenario = job.site.scenario
    if scenario.etcd_dead and scenario.kind == "replace":
        return {job.site.etcd.outage.host, *(hit.call.host for hit in job.hits)} & {scenario.leaves}

    hosts = {hit.call.host if hit.kind == "error" else job.site.etcd.outage.host for hit in job.hits
             if hit.call.stage == "remove-probe"}
    if any(hit.fault == "old-returns" for hit in job.hits):
        hosts.add(job.site.scenario.leaves)
    return {host.number for host in job.site.hosts if host.number in hosts and not host.knows_plan}


def promised(job: Job) -> set[str]:
    """Returns the outcomes that need no exception. The first serious fault decides, and no later one changes that."""
    goal = "rolled-back" if job.site.scenario.rollback else "succeeded"
    hit = next((hit for hit in job.hits if not is_harmless(hit)), None)
    if job.site.scenario.kind == "remove" and job.hits and is_harmless(job.hits[0]) and not job.hits[0].committed:
        return UNCHANGED | {goal}  # A removal does not wait for a fault to pass.
    if not hit:
        return {goal}

    effective = job.calls[:hit.position + (hit.kind == "signal")]
    if job.site.scenario.rollback:  # "dhetcd rollback" leaves the addition alone until it has logged its decision.
        given_up = {goal if has_called(effective, "revert", "log-revert") else "succeeded"}
    elif hit.committed or has_passed_no_return(job, effective):
        given_up = {goal}
    elif job.site.etcd.removed_dead and not job.site.nodes_vote():  # A dead member is never added again.
        given_up = {"failed"}
    elif any(call.method in CHANGING or call.is_installer_phase() for call in effective):
        given_up = {"rolled-back"}
    else:
        given_up = UNCHANGED
    return given_up if must_give_up(hit) else given_up | {goal}


def has_installer_failed(job: Job) -> bool:
    """One short fault is no excuse, because the run is repeated."""
    unavoidable = len(job.hits) > 1 or any(hit.kind != "short" for hit in job.hits)
    return unavoidable and job.site.installer.runs[-1:] in (["failed"], ["terminated"])


def find_exception(job: Job, outcome: str | None) -> str | None:
    site, etcd = job.site, job.site.etcd
    serious = [hit for hit in job.hits if not is_harmless(hit)]
    lost = etcd.outage.host if etcd.is_cut_off(etcd.outage.host) else None

    if outcome == "stuck":
        if lost is not None and not etcd.has_quorum():
            return "no-quorum"
        was_member = lost not in site.nodes or site.scenario.rollback
        return "member-lost" if was_member and lost in etcd.voters() else None

    if outcome == ("succeeded" if site.scenario.rollback else "refused"):
        attended = not site.scenario.scheduled and any(is_opening(job, hit.call) for hit in job.hits)
        return "opening-checks" if attended else None

    if outcome in ("failed", "rolled-back") and has_installer_failed(job):
        return "installer-failed"
    if outcome != "failed":
        return None
    if lost is not None and (site.nodes_vote() or site.scenario.rollback):
        return "past-no-return"
    if any(hit.call.stage in INSTALLER_STEPS for hit in serious):
        return "installer-step"
    if site.scenario.installs and site.nodes_vote() and "complete" not in site.installer.runs:
        if job.recoveries or any(hit.fault == "cancel" for hit in serious):
            return "installer-step"
        if not site.installer.runs and any(hit.fault == "stop" for hit in serious):
            return "installer-step"
    return None


def check_duration(job: Job, outcome: str) -> None:
    """An outage must end the job in time. An operator who names an unreachable host must not be kept waiting."""
    etcd, scenario = job.site.etcd, job.site.scenario
    if not etcd.outage.since or any(hit.fault.startswith(("window-ends", "hang")) for hit in job.hits):
        return
    call = job.hits[0].call
    at_once = outcome == "refused" and not scenario.scheduled and is_opening(job, call) and call.logs_in()
    duration = etcd.now - etcd.outage.since - job.site.installer.busy
    require(duration < (PATIENCE if at_once else DURATION_MAX), f"the job has taken {duration // SECOND} s to end")


def check_cancellation(job: Job) -> None:
    """A job that is canceled before it has announced its first installer run must not stop Deephaven."""
    for hit in job.hits:
        if hit.fault in ("cancel", "stop") and job.site.installer.runs:
            require(any(call.method == "log-note-installer-running" for call in job.calls[:hit.position]),
                    "the installer was started although the job was canceled")


def check_lost_node(job: Job) -> None:
    """Deephaven must not be stopped for an installer that is bound to fail."""
    hit = job.hits[0] if len(job.hits) == 1 else None
    if hit and hit.kind == "lasting" and (hit.call.stage, hit.call.method) == ("install", "log-intent"):
        require(not job.site.installer.runs, "the installer was started although a node had just been lost")


def check_first_run(job: Job) -> None:
    """Only the expected failure lets the job go on, unless it could not have started Deephaven."""
    site = job.site
    if len(job.hits) == 1 and job.hits[0].call.stage == "install" and site.installer.disk_was_full:
        went_on = any(call.method == "Lock" for call in job.calls)
        if site.scenario.upgrade:
            require(went_on or not all(host.server.has_etcd for host in site.hosts), "the upgrade was given up")
        elif not site.deephaven.upgraded():
            require(not went_on, "the job went on after an unexpected failure of the first run")


def check_dead_member(job: Job) -> None:
    """While Deephaven is down, the dead member is probed once in the preflight, and once before its removal. After a
    fault, the etcd client may also try it as one of its endpoints."""
    if job.site.scenario.installs and not job.hits:
        first_run = next(n for n, call in enumerate(job.calls) if call.is_installer_phase())
        stages = [call.stage for call in job.calls[first_run:] if job.site.etcd.is_gone(call.host)]
        require(stages in ([], ["preflight", "remove-dead"]), f"the job has waited for the dead member in {stages}")


def check(job: Job, outcome: str | None) -> set[str]:
    """Returns the exception that the outcome needs, if any."""
    check_cancellation(job)
    check_dead_member(job)
    check_lost_node(job)
    check_first_run(job)
    runs = job.site.installer.runs
    require(outcome != "refused" or not runs, "the job was refused after the installer had run")
    if outcome == "succeeded" and job.site.scenario.installs:
        require(runs[-1:] == ["complete"], "the job has succeeded without a complete installer run")

    if outcome in promised(job):
        return set()
    if exception := find_exception(job, outcome):
        return {exception}
    raise Violation(f"the outcome is {outcome} instead of {' or '.join(sorted(promised(job)))}")
