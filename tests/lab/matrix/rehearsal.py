# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd rehearse of two nodes beside one member, with a new CA. However it ends, every host is as before, to the last
folder: its scratch data is deleted."""

from dhlab import fingerprint
from dhlab.writer import Writer

from . import daemon, faults, jobs, oracle, points
from .bench import Bench, Site

STEPS = points.Steps("preflight", "lock", "generate", "")  # it has no point of no return


class Rehearsal:
    faults, uses_up = faults.FAULTS, False
    shapes = {"rehearsal": lambda name: Site(name, faults.ADDING, 3, ca="new", adds=2)}
    reach, bring_back = staticmethod(jobs.reach), staticmethod(jobs.bring_back)

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "rehearsal"

    @staticmethod
    def declared(lab: Site) -> list[str]:
        """Nothing is done again by a recovery, which always goes back."""
        return [p for p in points.declared(lab, "rehearse") if points.phase_of(p) in ("run", "undo", "recover",
                                                                                      "recover-undo")]

    @staticmethod
    def ends(point: str, fault: str) -> set[str]:
        return points.ends(point, fault, STEPS)

    @staticmethod
    def roles(point: str) -> tuple[str]:
        return ("",)

    @staticmethod
    def writer(lab: Site) -> Writer:
        return lab.writer(rate=5)

    @staticmethod
    def unpave(lab: Site, point: str) -> None:
        lab.fix(lab.roles.new, points.SCRIPT)

    @staticmethod
    def begin(lab: Site, point: str, fault: str) -> str:
        recovers = points.phase_of(point).startswith("recover")
        jobs.arm_for(lab, ["run.gate.after-intent kill"] if recovers else [], point, fault)
        points.pave(lab, point)
        done = lab.exec(lab.roles.job, ["dhetcd", "rehearse", "--no-block", *(h.address for h in lab.added)])
        return done.stdout.split()[-1]

    @staticmethod
    def check(bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab, before = bench.lab, bench.before
        state = oracle.check_end(lab, job, revert=False, may_be_retold=fault in ("kill-daemon", "power-job"))
        oracle.check_unchanged(lab, before)
        for name, now in oracle.states(lab).items():
            left = fingerprint.diff(before.hosts[name], now)
            oracle.need(not left, f"{name}: left behind: " + "; ".join(left))
        oracle.check_told(lab, job, state)
        oracle.check_host_records(lab, job, "rolled-back")
        oracle.check_listeners(lab, before, added=False)
        oracle.check_data(lab, before, writer, 1, fault)
        oracle.check_nothing_left(lab)
        oracle.check_recovered(lab, job, state)
        return state


class WithoutEtcd(Site):
    def save(self) -> None:
        for host in self.added:
            host.exec(["sh", "-ec", "userdel etcd; rm /usr/bin/etcd"])
        super().save()


class UnreadyRehearsal(Rehearsal):
    """The new nodes lack etcd, so the packager runs on the member."""

    shapes = {"unready": lambda name: WithoutEtcd(name, faults.ADDING, 3, ca="new", adds=2)}
    faults = ("kill-worker", "kill-daemon", "power-job")
    own = "host.TryUnpack."

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "unready"

    def declared(self, lab: Site) -> list[str]:
        steps = ("run.unpack.", "run.gate.", "run.roll-back.")
        return [p for p in Rehearsal.declared(lab) + daemon.listed(lab) if p.startswith((*steps, self.own))]

    def ends(self, point: str, fault: str) -> set[str]:
        return Rehearsal.ends("run.unpack.after-intent" if point.startswith(self.own) else point, fault)

    def begin(self, lab: Site, point: str, fault: str) -> str:
        if point.startswith(self.own):
            jobs.arm(lab, [f"{point} {daemon.BY_ITSELF.get(fault, 'wait')}"])
        else:
            jobs.arm_for(lab, [], point, fault)
        argv = ["dhetcd", "rehearse", "--no-block", "--installer-dir=/opt/deephaven/installer"]
        return lab.exec(lab.roles.job, [*argv, *(h.address for h in lab.added)]).stdout.split()[-1]

    def reach(self, lab: Site, job: str, point: str, fault: str) -> bool:
        if point.startswith(self.own):
            return daemon.Daemon.reach(lab, job, point, f"{fault}@job")
        return jobs.reach(lab, job, point, fault)
