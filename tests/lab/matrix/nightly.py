# SPDX-License-Identifier: LGPL-2.1-or-later
"""The nightly backup of two members. However it ends, every backup that a host lists is whole, the earlier one is
pruned only for a verified one, and the next night needs no help."""

import hashlib
import json
import tarfile

from dhlab.writer import Writer

from . import daemon, faults, oracle, points
from .bench import Bench, Site

STORE = "/var/lib/dhetcd/backups"


def check_listed(lab: Site) -> dict[str, list[str]]:
    """Returns the hosts of each verified backup."""
    done = lab.exec("dh1", ["dhetcd", "--json=short", "backup", "--list"])
    oracle.need(not done.stderr, done.stderr)
    listed = json.loads(done.stdout)
    for backup in listed:
        for host in lab.hosts:
            folder = host.path(STORE) / backup["job"]
            oracle.need(folder.exists() == (host.address in backup["copies"]), f"{folder} is listed wrongly")
            if not folder.exists():
                continue
            data = (folder / "etcd.snapshot").read_bytes()
            oracle.need(hashlib.sha256(data[:-32]).hexdigest() == data[-32:].hex() == backup["sha256"],
                        f"{folder} is listed, and is damaged")
            with tarfile.open(folder / "configuration.tar") as archive:
                oracle.need(archive.getnames()[-1].endswith("SHA256SUMS"), f"{folder} has half a configuration")
    return {backup["job"]: backup["copies"] for backup in listed if backup["verified"]}


def night(lab: Site) -> str:
    return str(json.loads(lab.exec("dh1", ["dhetcd", "--json=short", "backup", "--nightly"]).stdout)["job"])


class BackedUp(Site):
    def save(self) -> None:
        for host in self.hosts:
            self.write(host.name, "/etc/dhetcd/dhetcd.conf.d/keep.conf",
                       "[job]\nKeepBackups=1\n[backup]\nKeepWeeks=0\n")
        night(self)
        super().save()


class Nightly(daemon.AtWork):
    shapes = {"nightly": lambda name: BackedUp(name, faults.Roles("dh1", "dh2", "dh2"), 2, adds=0)}
    faults = ("kill-worker", "power-member", "enospc", "power-job", "kill-daemon", "eio", "cut-new")
    here = {"power-member": "power-here", "cut-new": "cut-here"}
    plan, steps, uses_up = "backup", points.Steps("save", "", "", "copy"), False
    own, undoing, target = ("host.ListBackups.", "host.ManageBackups.", "host.StoreCopy."), (), "other"

    def declared(self, lab: Site) -> list[str]:
        """The job has neither a point of no return nor anything to undo."""
        return [p for p in super().declared(lab) if points.phase_of(p) in ("run", "host")]

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "nightly"

    @staticmethod
    def ends(point: str, fault: str) -> set[str]:
        if point.startswith("host.") and fault not in ("kill-worker", "power-job"):
            return {"succeeded", "refused"} if "ListBackups" in point else {"succeeded"}
        return {"succeeded", "refused", "failed"}

    @staticmethod
    def writer(lab: Site) -> Writer:
        return lab.writer(rate=5)

    def begin(self, lab: Site, point: str, fault: str) -> str:
        self.arm(lab, point, fault)
        return lab.exec("dh1", ["dhetcd", "backup", "--nightly", "--no-block"]).stdout.split()[-1]

    @staticmethod
    def check(bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab = bench.lab
        state = str(oracle.job_of(lab, job)["state"])
        oracle.check_unchanged(lab, bench.before)
        verified, everywhere = check_listed(lab), [host.address for host in lab.hosts]
        oracle.need(state != "succeeded" or job in verified, "it has succeeded without a verified backup")
        oracle.need(set(sum(verified.values(), [])) == set(everywhere), f"a host has lost its backups: {verified}")

        following = night(lab)
        oracle.need(check_listed(lab) == {following: everywhere}, "the next night has not copied and pruned")
        oracle.check_data(lab, bench.before, writer, 2, fault)
        oracle.check_nothing_left(lab)
        return state
