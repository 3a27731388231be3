# SPDX-License-Identifier: LGPL-2.1-or-later
"""Checks a job that has ended against every guarantee."""

from model import SECOND, local, require, rules

from . import TREE, outcomes, services, summary
from .job import Job

SETTLE_TIME = 40 * SECOND  # Every short fault is over after this time.
MANUAL = (TREE / "contrib/docs/guarantees.md").read_text()


def require_in_manual(exception: str) -> None:
    require(f"| `{exception}` |" in MANUAL, f"the manual lacks the exception {exception}")


def recover_after_outage(job: Job) -> str:
    """A stuck job has to end by itself once the outage is over. dhetcd-recover.timer starts this worker."""
    started = job.site.deephaven.started_by_job()
    job.site.deephaven.stop_controller()
    job.site.etcd.outage.until = job.site.etcd.now
    job.network.pass_time(SETTLE_TIME)
    job.recoveries += 1
    job.before_call = lambda worker, call: None  # A sweep adds no faults to this retry.
    job.start_worker("retry")

    outcome = local.logged_outcome()
    require(not job.violation, str(job.violation))
    require(outcome not in (None, "stuck"), "the job stays stuck after the outage has ended")
    require(job.site.deephaven.started_by_job() == started, "services were started after the job had become stuck")
    return str(outcome)


def check(job: Job) -> set[str]:
    """Returns the exceptions to the guarantees that the job needs, or raises a Violation."""
    require(not job.violation, str(job.violation))
    missed = job.faults.keys() - {hit.call.name for hit in job.hits}
    require(not missed, f"the worker has not made the call {', '.join(sorted(missed))}")

    outcome = local.logged_outcome() or "unknown"
    outcomes.check_duration(job, outcome)
    job.network.pass_time(SETTLE_TIME)
    exceptions = outcomes.check(job, outcome) | services.check(job, outcome)
    for name in exceptions:
        require_in_manual(name)
    summary.check(job, outcome)

    if outcome == "stuck":
        outcome = recover_after_outage(job)
    added = job.site.nodes_vote() if outcome == "failed" else outcome == "succeeded"
    data_kept = any((hit.fault, hit.call.stage, hit.call.method) == ("fail", "remove-stop", "PrepareDataDirectory")
                    for hit in job.hits)
    rules.check_all_or_nothing(job.site, added, outcome == "failed", outcomes.left_out(job), data_kept)
    return exceptions
