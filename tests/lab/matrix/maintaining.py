# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd defrag and dhetcd renew on three members. The job's own log decides: it succeeds from its commit record on,
and goes back before it. In either case every member runs, and every client works."""

from dhlab import Lab, fingerprint
from dhlab.writer import Writer

from . import daemon, faults, jobs, oracle, points
from .bench import Bench, Site
from .oracle import need

SSL = "/etc/etcd/dh/latest/ssl"
CA = "/etc/sysconfig/deephaven/etcd/ca/ca"
EXPIRE = ["openssl", "x509", "-CA", f"{CA}.crt", "-CAkey", f"{CA}.key",
          "-not_before", "20200101000000Z", "-not_after", "20210101000000Z"]
ROLES = faults.Roles("dh1", "dh2", "dh3")


class Maintenance(daemon.AtWork):
    faults = ("kill-worker", "power-job", "power-member", "enospc", "kill-daemon", "cut-job", "eio", "reboot-job")
    uses_up, undoing, target = False, (), "other"
    here = {"power-member": "power-here", "reboot-job": "reboot-here", "cut-job": "cut-here"}
    shapes = {"maintained": lambda name: Site(name, ROLES, 3, ca="new", adds=0)}
    plan: str
    steps: points.Steps
    own: tuple[str, ...]
    options: tuple[str, ...] = ()
    refusing: tuple[str, ...]  # a job that ends in one of these steps is refused
    skipped: tuple[str, ...]

    def declared(self, lab: Lab) -> list[str]:
        """No recovery finds that a commit has happened which the log does not have."""
        return [p for p in super().declared(lab)
                if points.step_of(p) not in self.skipped and points.phase_of(p) != "recover-run"]

    def shape(self, point: str, new_ca: bool = False) -> str:
        return "maintained"

    def ends(self, point: str, fault: str) -> set[str]:
        phase, step, at = points.phase_of(point), points.step_of(point), point.split(".")[-1]
        if point.startswith(self.own):
            return {"succeeded", "rolled-back", "refused"}
        if phase in ("forward", "recover-forward") or at == "after-commit":
            return {"succeeded"}
        if phase != "run":
            return {"rolled-back"}
        back = {"refused"} if step in self.refusing else {"rolled-back"}
        if (step, at) == (self.steps.change, "before-intent"):
            back = {"refused", "rolled-back"}
        unwritten = (step, at, fault) == (self.steps.probe, "before-intent", "power-job")
        if fault in ("kill-worker", "power-job") and not unwritten:
            return back
        return back | {"succeeded", "rolled-back"}  # the fault may be over before the job needs what it has hit

    def writer(self, lab: Lab) -> Writer:
        return lab.writer(rate=5)

    def begin(self, lab: Site, point: str, fault: str) -> str:
        self.arm(lab, point, fault)
        job = lab.exec(lab.roles.job, ["dhetcd", self.plan, "--yes", "--no-block", *self.options]).stdout.split()[-1]
        if points.phase_of(point) == "undo":
            jobs.stop_at(lab, f"run.{self.steps.commit}.after-intent", job)
        return job

    def check_done(self, lab: Site, before: oracle.Picture) -> None:
        oracle.check_unchanged(lab, before)

    def check(self, bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab, before = bench.lab, bench.before
        state = oracle.check_end(lab, job, revert=False)
        if state == "succeeded":
            self.check_done(lab, before)
        else:
            oracle.check_unchanged(lab, before)
        copies = [h.name for h in lab.hosts if list(h.path("/var/lib/etcd/dh").glob("*/.dhetcd-*"))]
        need(not copies, f"a copy of the database is left on {copies}")
        oracle.check_told(lab, job, state)
        oracle.check_host_records(lab, job, state)
        oracle.check_recovered(lab, job, state)
        oracle.check_data(lab, before, writer, 3, fault)
        oracle.check_nothing_left(lab)
        return state


class Defrag(Maintenance):
    plan, steps = "defrag", points.Steps("defrag-probe", "lock", "backup", "defrag")
    own, options = ("host.Defragment.",), ("--force",)
    refusing, skipped = ("defrag-probe", "lock", "defrag-check"), ("compact",)


class Renew(Maintenance):
    plan, steps = "renew", points.Steps("renew-probe", "lock", "backup", "renew-gate")
    own = ("host.Renew.",)
    refusing, skipped = ("renew-probe", "lock", "generate", "renew-prepare"), ("renew-restart",)

    def check_done(self, lab: Site, before: oracle.Picture) -> None:
        lab.wait_healthy(3, timeout=30)
        need(oracle.members(lab) == before.members, "the member list has changed")
        for name, now in oracle.states(lab).items():
            was = before.hosts[name]
            changed = {path.rpartition("/")[2] for path in fingerprint.changed(was, now)}
            need({"server.crt", "server.key", "peer.crt", "peer.key"} <= changed and "config.yaml" not in changed,
                 f"{name}: changed are {changed}")
            need(was["files"].keys() == now["files"].keys(), f"{name} has other files than before")
            for file in ("server.crt", "server.key", "peer.crt", "peer.key", "ca.crt"):
                need(lab.read(name, f"{SSL}/{file}").count("-----BEGIN") == 1, f"{name}: {file} is not one block")
        lab.check_clients(complete=True)
        lab.check_packages(*(h.name for h in lab.hosts))


class RenewExpired(Renew):
    """All certificates have expired, and only open connections hold the quorum: the points around the restart."""

    faults, uses_up = ("kill-worker", "power-job"), True

    def declared(self, lab: Lab) -> list[str]:
        return [p for p in points.declared(lab, self.plan) if points.step_of(p) == "renew-restart"]

    def begin(self, lab: Site, point: str, fault: str) -> str:
        for host in lab.hosts:
            for path in (f"{SSL}/server.crt", f"{SSL}/peer.crt"):
                expired = lab.exec("dh1", EXPIRE, input=host.read(path)).stdout
                host.exec(["tee", path], input=expired)
        return super().begin(lab, point, fault)
