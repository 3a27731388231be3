# SPDX-License-Identifier: LGPL-2.1-or-later
"""Defines the full set of cases.

Trying every fault at every call of every scenario would mostly repeat the same code. Each part of a job therefore gets
all of its faults in one scenario. The other scenarios try each fault only once in each group of similar calls.
"""

from collections.abc import Hashable

from model.site import SCENARIOS

from .calls import Call
from .faults import FAULTS

SINGLE_FAULTS = list(SCENARIOS)

# The recovery has to start the member that the installer has stopped.
MEMBER_STOPPED = [f"grow-monit,{step}/dh1/installer.stop/1:crash" for step in ("install", "install-again")]

# A sweep of one of these cases adds a second fault to a rollback, or to a recovery in either direction.
SECOND_FAULTS = [f"{scenario},{fault}" for scenario in ("1-to-3", "3-to-5") for fault in (
    "trust-new-ca/dh1/host.ManageUnit/1:cancel",
    "promote-2/dh1/disk.log-intent/1:cancel",
    "promote-2/dh1/disk.log-intent/1:crash",
    "promote-2/dh1/disk.log-commit/1:crash",
)] + [
    # These lead to a start of Deephaven's services, and to a restored cluster.cnf.
    "grow,start/dh2/host.Enable/1:fail",
    "grow,install-again/dh1/installer.configure/1:fail",
    "grow-once,generate/dh1/host.Generate/1:fail",
    # This leads to a start while the rollback waits for a host, and then to a stuck job.
    "grow-to-5,promote/dh2/host.Survey/1:dh2@forever",
    # The job must not start what a person has stopped before the installer, wherever the installer fails.
    "grow-once,prepare-installer/dh1/installer.jar/1:person-stops-early",
    # A short fault must not make the job end a silent installer.
    "grow-once,install-again/dh1/installer.copy/1:silent-hour",
    # A recovery must remember that a person has killed the installer.
    "grow-once,install-again/dh1/installer.copy/1:killed",
    # A silent installer must be left alone if the services could not be started anyway.
    "grow-once,install-again/dh1/installer.stop/1:no-leader@forever",
    # The repetition of a first run is not repeated, but its commands must not overlap the last run.
    "grow,install/dh1/installer.copy/1:ssh-breaks",
    # This leads to a repeated installer run.
    "grow,install-again/dh1/installer.copy/1:dh4@30",
    *MEMBER_STOPPED,
]

QUICK = ("1-to-3", "5-back-to-3", "grow", "grow-once", "upgrade", SECOND_FAULTS[2], *MEMBER_STOPPED)

GROW_STAGES = ("examine", "prepare-installer", "install", "preflight", "install-again", "conclude")
LEAVING_STAGES = ("remove-probe", "remove-dead", "remove-member", "remove-stop", "finish")
FREQUENT_FAULTS = ("fail", "lost", "crash", "cancel", "stop", "learner-dies", "window-ends", "person-stops",
                   "crash-person-stops", *(name for name in FAULTS if "@" in name))


def group_of_leaving(scenario: str, call: Call, fault: str) -> Hashable:
    """The additions cover the steps that a removal or a replacement shares with them."""
    if fault == "old-returns":
        return call.name
    is_removal = SCENARIOS[scenario].kind == "remove"
    if call.method in ("MemberRemove", "edit-cnf", "jar") or (is_removal and fault == "login-dropped"):
        return call.name
    if not SCENARIOS[scenario].installs:
        if call.stage not in LEAVING_STAGES:
            return call.stage if call.stage in ("preflight", "trust-new-ca", "promote") else None
        return (call.stage, call.service) if "@" in fault else (call.stage, call.host, call.service, call.method)
    if scenario == "replace-install-once":
        return call.stage if call.stage in ("prepare-installer", "generate", "start") else None
    if call.stage in ("install", "install-again"):
        return (call.stage, call.is_installer_phase())
    return call.stage if call.stage in (*GROW_STAGES, "remove-dead", "remove-member", "start") else None


def group_of(base: str, call: Call, fault: str) -> Hashable:
    """A sweep of the case `base` tries the fault at the first call of each group."""
    every_call = call.name
    each_method = (call.stage, call.host, call.service, call.method)
    each_service = (call.stage, call.service)
    scenario = base.partition(",")[0]

    if base.endswith(":person-stops-early"):
        return call.name if call.is_installer_phase() and fault in ("fail", "crash") else None
    if base.endswith(":killed"):
        return each_method if fault == "crash" else None
    if base.endswith(":no-leader@forever"):
        return call.name if call.is_installer_phase() and fault == "hang" else None
    if base.endswith(":ssh-breaks"):
        return call.name if call.stage == "install" and fault.startswith("command-") else None
    if base.endswith(":silent-hour"):
        is_short = FAULTS[fault].kind == "short" and call.service == "ssh" and call.stage == "install-again"
        return each_method if is_short else None
    if scenario == "grow-all-day":
        return call.stage if fault.endswith("-hours") else None
    if scenario in ("grow-slow", "grow-again", "upgrade-again"):
        if fault not in ("fail", "crash"):
            return None
        return every_call if call.is_installer_phase() else call.stage
    if SCENARIOS[scenario].leaves:
        return group_of_leaving(scenario, call, fault)
    if base in ("1-to-3", "3-back-to-1") or fault not in FREQUENT_FAULTS or call.service == "installer":
        return every_call
    if SCENARIOS[scenario].kind == "add":
        if "@" not in fault:
            return every_call if base == scenario else each_method
        return each_method if base == scenario and call.stage in ("trust-new-ca", "undo") else each_service
    if call.stage not in GROW_STAGES:
        return each_service if scenario == "grow" else call.stage
    if scenario == "grow":
        return every_call
    if scenario == "grow-once" and call.stage in ("prepare-installer", "install-again"):
        return each_method
    return each_service
