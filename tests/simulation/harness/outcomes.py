# SPDX-License-Identifier: LGPL-2.1-or-later
"""The one outcome that each case must have.

Accepting either a success or a clean rollback would hide bugs that make a job give up too easily. So this file states
which faults interrupt a job, and where an interrupted job ends. The patterns match the names of calls.
"""

import fnmatch

from model.etcd import Cluster

from .faults import Call

# An error from a host or from the disk interrupts the job, except in these calls.
TOLERATED = (
    # They only serve the job's report.
    "*.DescribeDeephaven/*", "*.ScriptOutput/*", "*.log-note-relayed/*", "*.log-note-voter-history/*",
    # A trial without a result is only a warning.
    "generate/*.TryMember/*",
    # The check of a started learner and the gate are retried.
    "start*.Describe/*", "promote*.Describe/1", "promote*.Survey/*",
    # "dhetcd rollback" needs no survey, and no forecast of a host that is as the addition has left it.
    "revert/*.Survey/*", "revert/dh1/host.Describe/3", "revert/dh[2-5]/host.Describe/2",
)

# A failed request to etcd is repeated or sent to another member, except for these.
NOT_REPEATED = (
    # Preflight asks each member once whether it is healthy.
    "preflight/dh1/etcd.Status/2", "preflight/dh[23]/etcd.Status/1",
    # A promoted node has to prove at the first attempt that it votes and accepts writes.
    "promote/dh[24]/etcd.MemberList/*", "promote/*.Put/*", "promote/*.Range/*", "promote/*.DeleteRange/*",
)

# These are only sent to another member, which a cluster of one does not have.
NEED_ANOTHER_MEMBER = (
    "preflight/*.Authenticate/*", "preflight/*.MemberList/*", "preflight/*.Status/3", "preflight/*.Range/*",
    "trust-new-ca/*.Status/1", "add-learner/*.Authenticate/*", "add-learner/*.Alarm/*", "add-learner/*.MemberList/*",
    "promote/dh1/etcd.Status/6",
)


def matches(call: Call, patterns: tuple[str, ...]) -> bool:
    return any(fnmatch.fnmatchcase(call.name, pattern) for pattern in patterns)


def has_called(calls: list[Call], stage: str, method: str) -> bool:
    return any(call.stage == stage and call.method == method for call in calls)


def is_saving_configuration(calls: list[Call]) -> bool:
    """A backup is good enough without its copy of the configuration."""
    return has_called(calls, "backup", "Settings") and not has_called(calls, "backup", "log-note-backup")


def interrupts(fault: str, calls: list[Call], etcd: Cluster) -> bool:
    """Returns whether a fault in the last of these calls makes the job give up its current course."""
    call = calls[-1]
    if fault in ("crash", "late-crash", "cancel", "learner-dies"):
        return True
    if fault == "voter-stops":  # The job waits for the voter.
        return False
    if call.service != "etcd":  # After a lost reply, the call is repeated on a new connection.
        return fault == "fail" and not matches(call, TOLERATED) and not is_saving_configuration(calls)
    if call.method == "MemberPromote":  # The member list shows whether the request has taken effect.
        return fault != "lost"
    return matches(call, NOT_REPEATED) or (len(etcd.voters()) == 1 and matches(call, NEED_ANOTHER_MEMBER))


def after_interruption(fault: str, calls: list[Call], goal: str) -> str:
    """Returns the outcome of a job that was interrupted in the last of these calls."""
    effective = calls[:-1] if fault == "fail" else calls

    # The worker notices a cancellation only when it waits for a host or for etcd.
    if fault == "cancel" and matches(calls[-1], ("lock/*.log-done/*",)):
        return "rolled-back"

    if goal == "rolled-back":  # "dhetcd rollback" leaves the addition alone until it has logged its decision.
        return goal if has_called(effective, "revert", "log-revert") else "succeeded"
    if has_called(effective, "promote-2", "MemberPromote"):  # This is the point of no return.
        return "succeeded"
    return "rolled-back" if has_called(effective, "backup", "log-intent") else "refused"
