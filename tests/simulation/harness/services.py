# SPDX-License-Identifier: LGPL-2.1-or-later
"""The promise that the services that ran before a job also run after it, and the cases in which none may be started.

Each exception is named after its entry in guarantees.md, and must not apply more widely than that entry says.
"""

from model import SECOND, address_of, local, require
from model.deephaven import START_ORDER
from model.site import WINDOW

from .job import LEFTOVER_TIME, Hit, Job

DELAY_MAX = 180 * SECOND  # by which a host that is lost before the point of no return may delay the start
DOWNTIME_MAX = 600 * SECOND  # that the job may add to the installer's working time, for each fault
SILENCE = 900 * SECOND  # after which a hanging installer may be ended
INSTALLER_TIMEOUT = 3 * 3600 * SECOND  # the default of TimeoutSec=


def has_prevented_last_run(job: Job) -> bool:
    canceled = any(hit.fault == "cancel" and hit.call.stage != "conclude" for hit in job.hits)
    return canceled and job.site.nodes_vote() and True not in job.site.installer.runs_of_step


def find_prohibition(job: Job, outcome: str | None) -> str | None:
    """Returns the exception that forbids starting any service."""
    site = job.site
    if job.installer_canceled or has_prevented_last_run(job):
        return "canceled"
    if any(hit.fault == "killed" for hit in job.hits):
        return "installer-killed"
    if any(hit.fault == "crash-for-hours" for hit in job.hits):
        return "late-recovery"
    if not site.etcd.has_quorum() and not any(hit.kind == "lasting" and is_after_start(job, hit.position)
                                              for hit in job.hits):
        return "no-quorum"
    if any(not site.etcd.is_cut_off(number) for number in site.deephaven.upgraded()):
        return "version-changed"
    if site.scenario.upgrade and (outcome != "rolled-back" or job.recoveries or "terminated" in site.installer.runs):
        return "upgrade"
    return None


def is_after_start(job: Job, position: int) -> bool:
    """Returns whether the job had decided to start the services when this call was made."""
    return any(call.method == "DescribeDeephaven" and call.stage in ("conclude", "undo")
               for call in job.calls[:position + 1])


def was_unavailable(job: Job, number: int) -> bool:
    """Returns whether the node is lost for good, or has answered a request to start services with an error."""
    return job.site.etcd.is_cut_off(number) or any(
        hit.call.starts_services() and hit.call.host == number for hit in job.hits if hit.kind == "error")


def was_only_recorded(job: Job, number: int, name: str) -> bool:
    """Returns whether the worker has died between recording a service as started and starting it."""
    entry = {"host": address_of(number), "name": name, "started": True}
    recorded = entry in (local.logged_note("handled-services") or [])
    return recorded and not job.site.deephaven.servers[number].services[name].started_by_job and any(
        hit.call.starts_services() or hit.call.method == "log-note-handled-services"
        for hit in job.hits if hit.fault.startswith("crash"))


def find_exception(job: Job, outcome: str | None, number: int, name: str) -> str | None:
    """Returns the exception that allows this service to stay stopped."""
    site, etcd = job.site, job.site.etcd
    if prohibition := find_prohibition(job, outcome):
        return prohibition
    if not etcd.has_quorum():
        return "no-quorum"
    if site.scenario.upgrade and any(etcd.is_cut_off(host.number) for host in site.hosts):
        return "upgrade"
    if was_unavailable(job, number):
        return "node-unavailable"
    if site.deephaven.configuration_server().stopped_again or was_only_recorded(job, number, name):
        return "started-once"
    return None


def explain_outage(job: Job, outcome: str | None) -> str | None:
    """Returns the exception under which all of Deephaven stays down, if it does."""
    key = (1, START_ORDER[0])
    return find_exception(job, outcome, *key) if key in job.site.deephaven.missing() else None


def start_delay(job: Job) -> int | None:
    """Returns the time from the loss of a host to the start of Deephaven, without the time that the installer took."""
    site = job.site
    if [hit.kind for hit in job.hits] != ["lasting"] or not site.deephaven.first_start:
        return None
    return site.deephaven.first_start - site.etcd.outage.since - (site.installer.busy - job.hits[0].installer_time)


def check_starts(job: Job, outcome: str | None) -> None:
    deephaven, installer = job.site.deephaven, job.site.installer
    if not deephaven.first_start:
        return

    prohibition = find_prohibition(job, outcome)
    require(not prohibition, f"services were started despite the rule '{prohibition}'")
    require(deephaven.first_start >= installer.terminated_at + LEFTOVER_TIME,
            "services were started while commands of the terminated installer may still have been running")
    require(not deephaven.out_of_order or any(find_exception(job, outcome, 1, name) for name in START_ORDER),
            deephaven.out_of_order)

    delay = start_delay(job)
    if delay and not job.site.nodes_vote():
        require(delay <= DELAY_MAX, f"a lost host has kept Deephaven down for {delay // SECOND} s")


def check_members(job: Job, outcome: str | None) -> None:
    """A missing quorum is no excuse for a member that the installer has stopped, because that is its cause."""
    prohibition = find_prohibition(job, outcome)
    for host in job.site.hosts:
        has_failed = any(hit.kind == "error" and hit.call.service == "host" and hit.call.host == host.number
                         for hit in job.hits)
        is_excused = prohibition not in (None, "no-quorum") or has_failed or job.site.etcd.is_cut_off(host.number)
        require(not host.etcd_was_stopped or is_excused, f"etcd on dh{host.number} is left stopped")
        require(not host.etcd_was_put_back or prohibition != "late-recovery",
                f"etcd was started despite the rule '{prohibition}'")


def unavoidable_delay(job: Job, hit: Hit) -> int:
    """Returns how long the fault may keep Deephaven down, in addition to DOWNTIME_MAX."""
    scenario = job.site.scenario
    if hit.fault == "window-ends":
        return WINDOW
    if not hit.fault.startswith("hang") or not (hit.call.is_installer_phase() or hit.call.method == "jar"):
        return 0
    if scenario.upgrade or scenario.stops_etcd:
        return INSTALLER_TIMEOUT
    if hit.fault == "hang-at-lost-server":
        return SILENCE
    return WINDOW if scenario.scheduled else INSTALLER_TIMEOUT


def check_downtime(job: Job) -> None:
    if downtime := job.site.deephaven.downtime():
        delays = sum(DOWNTIME_MAX + unavoidable_delay(job, hit) for hit in job.hits)
        require(downtime <= job.site.installer.busy + (delays or DELAY_MAX), "Deephaven was down for too long")


def check_silence(job: Job) -> None:
    """A silent installer is reported once. It is left alone until the window closes, unless a node is lost."""
    hit = job.hits[0] if len(job.hits) == 1 else None
    if not hit or not hit.call.is_installer_phase():
        return
    is_silent = hit.fault.startswith(("hang", "silent"))
    require(job.silence_reports == is_silent, f"a silent installer was reported {job.silence_reports} times")
    if hit.fault.startswith("hang"):
        earliest = job.window_end if hit.fault == "hang" else 0
        require(job.site.installer.terminated_at >= max(earliest, hit.time + SILENCE), "the installer was ended early")


def check_early_end(job: Job, outcome: str | None) -> None:
    """A silent installer may still be working, so it is ended before its timeout only to start the services."""
    for hit in job.hits:
        if hit.fault == "hang" and hit.call.is_installer_phase() and find_prohibition(job, outcome) == "no-quorum":
            require(job.site.installer.terminated_at >= hit.time + INSTALLER_TIMEOUT - hit.installer_time - SILENCE,
                    "the installer was ended although no service could be started")


def check(job: Job, outcome: str | None) -> set[str]:
    """Returns the exceptions that the stopped services need."""
    check_members(job, outcome)
    check_starts(job, outcome)
    check_downtime(job)
    check_silence(job)
    check_early_end(job, outcome)

    exceptions = set()
    for number, name in sorted(job.site.deephaven.missing()):
        exception = find_exception(job, outcome, number, name)
        require(exception, f"{name} on dh{number} is left stopped")
        exceptions.add(str(exception))
    return exceptions
