# SPDX-License-Identifier: LGPL-2.1-or-later
"""The promise that the services that ran before a job also run after it, and the cases in which none may be started."""

from model import require

from .job import Job

STARTS = ("StartProcesses", "monit-start")


def find_prohibition(job: Job, outcome: str | None, position: int) -> str | None:
    """Returns the exception that forbids starting services, given the faults before this position in the calls."""
    site = job.site
    hits = [hit for hit in job.hits if hit.position < position]
    if any(call.stage == "recover" for call in job.calls[:position]):
        return "interrupted"
    if outcome == "stuck":
        return "stuck"
    if "terminated" in site.installer.runs:
        return "installer-terminated"
    if not site.etcd.has_quorum() and any(hit.kind == "lasting" and hit.call.stage != "conclude" for hit in hits):
        return "no-quorum"
    if any(not site.etcd.is_cut_off(number) for number in site.deephaven.upgraded()):
        return "version-changed"
    if site.scenario.upgrade and outcome == "failed":
        return "upgrade"
    if outcome == "failed" and any(hit.fault == "cancel" and hit.call.stage != "conclude" for hit in hits):
        return "canceled"
    return None


def was_unavailable(job: Job, number: int) -> bool:
    """Returns whether the node or its monit has failed when the job needed it.

    A query or a login that fails at once is no excuse. Neither is a short outage, unless it is a second fault."""
    etcd = job.site.etcd
    if etcd.is_cut_off(number) or (etcd.outage.host == number and etcd.outage.noticed and len(job.hits) > 1):
        return True
    return any(hit.call.method in STARTS or (hit.fault, hit.call.method) == ("hang", "monit-status")
               for hit in job.hits if hit.kind == "error" and hit.call.host == number)


def find_exception(job: Job, outcome: str | None, number: int, name: str) -> str | None:
    """Returns the exception that allows this service to stay stopped."""
    etcd = job.site.etcd
    if prohibition := find_prohibition(job, outcome, len(job.calls)):
        return prohibition
    if not etcd.has_quorum():
        return "no-quorum"
    if outcome == "failed" and any(hit.fault == "cancel" for hit in job.hits):
        return "canceled"
    if job.site.scenario.upgrade and etcd.is_cut_off(etcd.outage.host):
        return "upgrade"
    if any((hit.fault, hit.call.method) == ("fail", "log-note-installer-exit-unconfirmed") for hit in job.hits):
        return "installer-terminated"  # According to the job log, the installer may still be running.
    if was_unavailable(job, number):
        return "node-unavailable"
    return "passive" if job.site.deephaven.servers[number].services[name].passive else None


def check(job: Job, outcome: str | None) -> set[str]:
    """Returns the exceptions that the stopped services need."""
    starts = [position for position, call in enumerate(job.calls) if call.starts_services()]
    if starts:
        prohibition = find_prohibition(job, outcome, starts[-1])
        require(not prohibition, f"services were started despite the rule '{prohibition}'")
        require(job.calls[starts[0]].stage == "conclude", "services were started before the job's steps had ended")

    require(not job.site.deephaven.out_of_order or was_unavailable(job, 1), job.site.deephaven.out_of_order)

    exceptions = set()
    for number, name in sorted(job.site.deephaven.missing()):
        exception = find_exception(job, outcome, number, name)
        require(exception, f"{name} on dh{number} is left stopped")
        exceptions.add(str(exception))
    return exceptions
