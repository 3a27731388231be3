# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a job may be, as src/protocol/job-kind.h has it: the points of each, what leads there, and what must hold then.
"KIND:" before a point tells whose it is; without it, it is an addition's."""

import time
import zlib

from . import contents, daemon, faults, jobs, leaving, maintaining, oracle, points, rehearsal, repair, rescue, restore, stuck
from . import growing, returned
from .bench import Site
from .nightly import Nightly
from .unit import Unit

BY_UNIT = 3  # of so many cases one is asked for as dhetcd-add@ADDRESS


class Adding(Site):
    def commit(self):
        began, host = time.monotonic(), self.roles.gone or self.roles.job
        job = jobs.start(self, host=host)
        jobs.wait_end(self, job, host)
        seconds, state = time.monotonic() - began, oracle.job_of(self, job, host)["state"]
        oracle.need(state == "succeeded", f"an addition that nothing disturbs is {state}: see the journals")
        return contents.Succeeded(contents.layout(self, oracle.states(self)), seconds)


class Addition:
    faults, uses_up = faults.FAULTS, False
    shapes = {
        "same": lambda name: Adding(name, faults.ADDING, 3),
        "new": lambda name: Adding(name, faults.ADDING, 3, ca="new"),
        "early": lambda name: Adding(name, faults.ADDING_TO_THREE, 4, ca="new"),
        "takeover": lambda name: Adding(name, faults.TAKING_OVER, 4),
    }
    steps = points.ADDITION
    unit = None  # of the present case
    shape = staticmethod(points.shape)
    reach, bring_back = staticmethod(jobs.reach), staticmethod(jobs.bring_back)

    @staticmethod
    def declared(lab):
        return [p for p in points.declared(lab, "add") if not p.startswith("pair:")]

    def ends(self, point, fault):
        return points.ends(point, fault, self.steps)

    @staticmethod
    def unpave(lab, point):
        lab.fix(lab.roles.new, points.SCRIPT)

    @staticmethod
    def roles(point):
        return ("",)

    @staticmethod
    def writer(lab):
        return lab.writer(rate=5)

    def begin(self, lab, point, fault):
        """The job, which is to come to the point."""
        self.unit = None
        if lab.roles.gone:
            jobs.arm_for(lab, points.lead(point), point, fault)
            return jobs.take_over(lab, points.taken_over_at(point))
        if points.is_revert(point):
            return self.begin_revert(lab, point, fault)
        jobs.arm_for(lab, points.lead(point, self.steps), point, fault)
        points.pave(lab, point)
        return self.start(lab, point, fault)

    def start(self, lab, point, fault):
        """Some cases, always the same ones, are started by the unit, which has no options."""
        options = points.options(point)
        if options or len(lab.added) > 1 or zlib.crc32(f"{point}/{fault}".encode()) % BY_UNIT != 0:
            return jobs.start(lab, options)
        self.unit = Unit(lab)
        return self.unit.job

    @staticmethod
    def begin_revert(lab, point, fault):
        jobs.arm(lab, [])
        job = jobs.start(lab, points.options(point))
        jobs.wait_end(lab, job)
        jobs.arm_for(lab, points.lead(point), point, fault)
        lab.exec(lab.roles.job, ["dhetcd", "rollback", "--yes", "--no-block", job])
        return job

    def check(self, bench, job, writer, point, fault):
        state = oracle.check(bench, job, writer, points.is_revert(point), fault=fault)
        if self.unit:
            self.unit.check(state)
        return state


class Pair(Addition):
    """A cluster of one grows to three by one job: the steps that are done for each node."""

    steps = points.PAIR
    shapes = {
        "pair": lambda name: Adding(name, faults.ADDING, 3, adds=2),
        "alone": lambda name: Adding(name, faults.ADDING, 3, ca="new", adds=2),  # the only member is restarted
    }

    @staticmethod
    def declared(lab):
        return [p.removeprefix("pair:") for p in points.declared(lab, "add") if p.startswith("pair:")]

    @staticmethod
    def shape(point, new_ca=False):
        return "pair"


class Taken(Addition):
    """An addition that was taken over: the host that did so is interrupted as well, while it recovers the job. Only by the
    faults after which it must find its way anew; the other cases have the same recovery, with all faults."""

    faults = ("kill-worker", "power-job", "cut-job")
    shapes = {}
    # Not begun before the job is taken over; on the lost host alone; left out in this lab.
    never = ("promote", "generate", *points.ONLY_NEW_CA, *points.ONLY_RESTARTING)

    @classmethod
    def declared(cls, lab):
        return [p for p in points.declared(lab, "add") if p.startswith("recover") and ":" not in p
                and not p.startswith("recover-run.") and points.step_of(p) not in cls.never]

    @staticmethod
    def shape(point, new_ca=False):
        return "takeover"

    def begin(self, lab, point, fault):
        self.unit = None
        jobs.arm_for(lab, [], point, fault)
        return jobs.take_over(lab, points.TAKEN_OVER_AT["promoted" if point.startswith("recover-forward.") else ""])


KINDS = {"": Addition(), "pair": Pair(), "taken": Taken(), "daemon": daemon.Daemon(), "rescue": rescue.Rescue(),
         "rescue-snapshot": rescue.FromSnapshot(), "restore": restore.Restore(),
         "stuck": stuck.Stuck(), "repair": repair.Repair(),
         "remove": leaving.Removal(), "replace": leaving.Replacement(), "replace-dead": leaving.DeadReplacement(),
         "defrag": maintaining.Defrag(), "renew": maintaining.Renew(), "renew-expired": maintaining.RenewExpired(),
         "returned": returned.Returned(), "rehearse": rehearsal.Rehearsal(), "nightly": Nightly(),
         "rehearse-unready": rehearsal.UnreadyRehearsal(),
         "grow": growing.Grow(), "grow-ready": growing.GrowReady(), "grow-installer": growing.DuringInstaller()}
OTHERS = ("rescue", "rescue-snapshot", "restore", "returned",
          "stuck", "repair", "remove", "replace", "replace-dead", "rehearse", "rehearse-unready", "nightly",
          "defrag", "renew", "renew-expired", "grow", "grow-ready", "grow-installer")  # with labs of their own
FAULTS = tuple(dict.fromkeys((*faults.FAULTS, *daemon.Daemon.faults, *growing.DuringInstaller.faults)))
SHAPES = {name: make for kind in KINDS.values() for name, make in kind.shapes.items()}


def of(point):
    """(the kind, the point as it calls it)"""
    name, _, rest = point.partition(":")
    return (KINDS[name], rest) if rest and name in KINDS else (KINDS[""], point)


def where(point, fault, turn):
    """The fault; of the daemon's with the host that it interrupts, another one each turn."""
    kind, name = of(point)
    return kind.where(name, fault, turn) if isinstance(kind, daemon.Daemon) else fault


def declared(lab):
    return [f"{name}:{point}".lstrip(":") for name, kind in KINDS.items() for point in kind.declared(lab)]
