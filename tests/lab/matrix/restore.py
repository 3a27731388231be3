# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd restore, on three members. Either all of them have the backup's data then, or all have what they had."""

from __future__ import annotations

import json

from dhlab import fingerprint
from dhlab.run import wait_until
from dhlab.writer import Writer

from . import daemon, faults, jobs, oracle, points
from .bench import Bench, Site
from .oracle import need

STEPS = points.Steps("restore-probe", "restore-lock", "restore-unpack", "restore-decide")
LATER = "/schema/after-the-backup"
BLOCK = "/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf"
ARCHIVE = "/root/backup.tar"
WIPE = ("systemctl disable --now dh-etcd; rm -r /etc/etcd/dh /var/lib/etcd/dh /etc/sysconfig/deephaven/etcd "
        "/etc/systemd/system/dh-etcd.service; systemctl daemon-reload; sync")
# The worker goes forward once it means to decide, so a job that is to go back is interrupted before.
SWAPPED = "run.restore-swap.applied"
LEADS = {"undo": f"{SWAPPED} wait", "recover": f"{SWAPPED} kill", "recover-undo": f"{SWAPPED} kill",
         "recover-run": f"run.{STEPS.commit}.applied kill", "recover-forward": f"run.{STEPS.commit}.after-commit kill"}


class Saved(Site):
    """dh1 has a backup, and one key was written since."""

    def __init__(self, name: str) -> None:
        super().__init__(name, faults.Roles("dh1", "dh2", "dh3"), 3, adds=0)
        self.backup = ""
        self.wiped: dict = {}  # the hosts' fingerprints after wipe()

    def up(self) -> Saved:
        super().up()
        self.backup = json.loads(self.exec("dh1", ["dhetcd", "--json=short", "backup"]).stdout)["job"]
        self.exec("dh1", ["dhetcd", "backup", f"--export={ARCHIVE}"])
        self.etcdctl("dh1", "put", LATER, "a restore loses this")
        return self

    def wipe(self) -> None:
        """dh3 has the vendor's software and nothing else, like a host that was installed anew."""
        self.exec("dh3", ["sh", "-ec", WIPE])
        self.wiped = oracle.states(self)


def unpacks(point: str) -> bool:
    """Only a host without a configuration has anything to unpack."""
    return point.startswith("run.restore-unpack.")


class Restore(daemon.AtWork):
    """dhetcdd's points are those of the method Restore, on a member that is not the job's host."""

    faults = ("kill-worker", "power-job", "power-member", "kill-daemon", "enospc", "eio")
    uses_up = False
    shapes = {"restore": Saved}
    plan, steps, own, undoing, target = "restore", STEPS, ("host.Restore.",), (), "other"
    here = {"power-member": "power-here"}

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "restore"

    def ends(self, point: str, fault: str) -> set[str]:
        if point == "host.Restore.unblocked" or point == f"run.{STEPS.commit}.after-intent":
            return {"succeeded"}
        if point.startswith(self.own):
            return {"succeeded", "rolled-back"}
        if point == "run.restore-stage.before-intent":  # locked, and nothing else
            return points.ends(point, fault, STEPS) | {"refused"}
        return points.ends(point, fault, STEPS)

    @staticmethod
    def writer(lab: Saved) -> Writer:
        return lab.writer(rate=5)

    def begin(self, lab: Saved, point: str, fault: str) -> str:
        if unpacks(point):
            lab.wipe()

        lead = LEADS.get(points.phase_of(point))
        if lead:
            jobs.arm_for(lab, [lead], point, fault)
        else:
            self.arm(lab, point, fault)

        backup = ARCHIVE if unpacks(point) else lab.backup
        job = lab.exec("dh1", ["dhetcd", "restore", "--yes", "--no-block", backup]).stdout.split()[-1]
        if points.phase_of(point) == "undo":
            jobs.stop_at(lab, SWAPPED, job)
        return job

    def check(self, bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab, before = bench.lab, bench.before
        state = oracle.check_end(lab, job, revert=False)
        if unpacks(point) and state != "succeeded":
            writer.stop()
            check_still_wiped(lab, job, state)
            bench.reset()
            return state

        lab.wait_healthy(3, timeout=60)  # a member that was given up is started when it is back
        if state == "succeeded":
            writer.stop()
            check_restored(lab, before, job, with_data=2 if unpacks(point) else 3)
        else:
            oracle.check_unchanged(lab, before)
            writer.stop()
            writer.check()
            need(oracle.keys(lab) == before.keys, "keys from before the job are lost or changed")

        wait_until("all members have the same HashKV", lambda: len(oracle.hashes(lab, lab.hosts)) == 1, 20, every=0.3)
        need(not any(h.path(BLOCK).exists() for h in lab.hosts), "a member is blocked still")
        oracle.check_nothing_left(lab)
        oracle.check_told(lab, job, state)
        oracle.check_host_records(lab, job, state)
        oracle.check_recovered(lab, job, state)
        return state


def check_still_wiped(lab: Saved, job: str, state: str) -> None:
    """Every host is as before the job, the two members have all keys, and the next restore succeeds."""
    for name, now in oracle.states(lab).items():
        changes = fingerprint.undone(lab.wiped[name], now)
        need(not changes, f"{name} is not what it was: " + "; ".join(changes))
    need(LATER in oracle.keys(lab), "a key from before the job is lost")
    need(not any(h.path(BLOCK).exists() for h in lab.hosts), "a member is blocked still")
    oracle.check_told(lab, job, state)
    oracle.check_host_records(lab, job, state)

    lab.exec("dh1", ["dhetcd", "restore", "--yes", ARCHIVE], timeout=300)
    lab.wait_healthy(3, timeout=60)
    lab.check_clients(complete=True)


def check_restored(lab: Saved, before: oracle.Picture, job: str, with_data: int) -> None:
    now = oracle.members(lab)
    need({m[1:] for m in now} == {m[1:] for m in before.members}, f"the members were {before.members} and are {now}")
    need(oracle.keys(lab) == {k: v for k, v in before.keys.items() if k != LATER}, "it has not what the backup has")
    for host in lab.hosts[:with_data]:
        kept = list(host.path("/var/lib/etcd/dh").glob(f"*.dhetcd-{job}.*/member/snap/db"))
        need(len(kept) == 1, f"{host.name} has kept of the old data: {kept}")
    lab.check_clients(complete=True)
