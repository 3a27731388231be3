# SPDX-License-Identifier: LGPL-2.1-or-later
"""A member leaves the cluster: removed, or with a new node in its place. Either it is out everywhere then, or all is as it was."""

from dhlab import fingerprint

from . import faults, jobs, oracle, points
from .bench import Site
from .oracle import need

CONFIG = "/etc/etcd/dh/latest/config.yaml"


class Leaving(Site):
    """dh3 leaves; dh4 is a member that stays, or the new node."""

    def __init__(self, name, adds):
        super().__init__(name, faults.Roles("dh1", "dh2", "dh4" if adds else "dh3"), 4, adds=adds)
        self.old = self.host("dh3")


class Removal:
    """What is removed does not come back, so going back is only possible before."""

    faults, uses_up = ("kill-worker", "enospc", "eio", "kill-daemon", "power-job", "power-member", "power-new", "cut-job",
                       "reboot-job"), False
    kind, adds, steps = "remove", 0, points.Steps("remove-probe", "remove-lock", "backup", "remove-member")
    never = ()
    reach = staticmethod(jobs.reach)

    def __init__(self):
        self.shapes = {self.kind: lambda name: Leaving(name, self.adds)}

    def declared(self, lab):
        return [p for p in points.declared(lab, self.kind) if points.step_of(p) not in self.never]

    @staticmethod
    def roles(point):
        return ("",)

    def shape(self, point, new_ca=False):
        return self.kind

    def ends(self, point, fault):
        return points.ends(point, fault, self.steps)

    @staticmethod
    def writer(lab):
        return lab.writer(rate=5)

    def order(self, lab):
        return ["dhetcd", self.kind, "--yes", "--no-block", lab.old.address, *(h.address for h in lab.added)]

    def begin(self, lab, point, fault):
        jobs.arm_for(lab, points.lead_of(point, self.steps), point, fault)
        job = lab.exec(lab.roles.job, self.order(lab)).stdout.split()[-1]
        if points.phase_of(point) == "undo":
            jobs.stop_at(lab, f"run.{self.steps.commit}.after-intent", job)
        return job

    def unpave(self, lab, point):
        pass

    def bring_back(self, lab, job):
        pass

    def check(self, bench, job, writer, point, fault):
        lab, before = bench.lab, bench.before
        state = oracle.check_end(lab, job, revert=False)
        if state == "succeeded":
            check_left(lab, before)
        else:
            oracle.check_unchanged(lab, before)
        oracle.check_told(lab, job, state)
        oracle.check_host_records(lab, job, state)
        oracle.check_recovered(lab, job, state)
        oracle.check_data(lab, before, writer, 2, fault)
        oracle.check_nothing_left(lab)
        return state


class Replacement(Removal):
    kind, adds, steps = "replace", 1, points.ADDITION
    never = ("remove-dead", "remove-dead-early", *points.ONLY_NEW_CA, *points.ONLY_RESTARTING)


class WithDead(Site):
    """Of four members dh3 is to die, and dh5 takes its place; the generator makes a new CA."""

    def __init__(self, name):
        super().__init__(name, faults.Roles("dh1", "dh2", "dh5"), 5, ca="new")
        self.old = self.host("dh3")


class DeadReplacement(Replacement):
    """The dead member leaves before the restarts, and is not added again: a job that goes back after that has failed."""

    faults, uses_up = ("kill-worker", "power-job"), True
    kind, step = "replace", "remove-dead-early"

    def __init__(self):
        self.shapes = {"replace-dead": WithDead}

    def declared(self, lab):
        return [p for p in points.declared(lab, self.kind) if points.step_of(p) == self.step]

    def shape(self, point, new_ca=False):
        return "replace-dead"

    def ends(self, point, fault):
        return {"failed" if point.endswith(".applied") else "rolled-back"}

    def begin(self, lab, point, fault):
        lab.cut_power(lab.old.name)
        return super().begin(lab, point, fault)

    def check(self, bench, job, writer, point, fault):
        lab, before = bench.lab, bench.before
        alive = [h for h in lab.hosts if h is not lab.old]
        ended = oracle.job_of(lab, job)
        need(ended["state"] in ("rolled-back", "failed"), f"the job is {ended['state']}: {ended['text']}")
        gone = {m for m in before.members if lab.old.address in m[2][0]} if ended["state"] == "failed" else set()
        need(oracle.members(lab) == before.members - gone, f"it is {ended['state']}: {oracle.members(lab)}")
        need(("but no new one was added" in ended["text"]) == bool(gone), f"the job says: {ended['text']}")
        for host in alive:
            now = lab.fingerprint(host.name)
            now.pop("sha256")
            changes = fingerprint.undone(before.hosts[host.name], now)
            need(not changes, f"{host.name} is not what it was: " + "; ".join(changes))
        oracle.check_host_records(lab, job, ended["state"], alive)
        oracle.check_data(lab, before, writer, 2, fault)
        oracle.check_nothing_left(lab, alive)
        return ended["state"]


def check_left(lab, before):
    stay = [h for h in lab.hosts if h is not lab.old]
    lab.wait_healthy(len(stay), timeout=30)
    listed = oracle.members(lab)
    need({m for m in before.members if lab.old.address not in m[2][0]} <= listed, f"the members were {before.members} and are {listed}")
    need({m[2][0] for m in listed} == {f"https://{h.address}:2380" for h in stay}, f"the members are {listed}")
    for host in stay:
        cluster = next(line for line in host.read(CONFIG).splitlines() if line.startswith("initial-cluster:"))
        need({h.name for h in lab.hosts if f"//{h.address}:" in cluster} == {h.name for h in stay}, f"{host.name} has {cluster}")
    lab.check_clients(*(h.name for h in stay), complete=True)
    lab.check_packages(*(h.name for h in stay))
    unit = oracle.states(lab)[lab.old.name]["unit"]
    need(unit["ActiveState"] != "active" and unit["UnitFileState"] == "disabled", f"{lab.old.name}: dh-etcd is {unit}")
