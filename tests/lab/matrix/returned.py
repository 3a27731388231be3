# SPDX-License-Identifier: LGPL-2.1-or-later
"""A member that a restore has left out returns, and is interrupted while it catches up with the history."""

from __future__ import annotations

from dhlab.run import wait_until
from dhlab.writer import Writer

from . import daemon, faults, jobs, oracle, points
from .bench import Bench
from .oracle import need
from .restore import BLOCK, Saved

LATE = "dh3"
METHODS = ("host.WriteHistory.", "host.NoteHistory.")


class Returned(daemon.AtWork):
    """kill-worker kills whichever process is at the point."""

    faults = ("kill-worker", "power-member")
    uses_up = True
    shapes: dict = {}

    @staticmethod
    def shape(point: str, new_ca: bool = False) -> str:
        return "restore"

    def declared(self, lab: Saved) -> list[str]:
        return points.declared(lab, "returned") + [p for p in daemon.listed(lab) if p.startswith(METHODS)]

    @staticmethod
    def ends(point: str, fault: str) -> set[str]:
        return {"succeeded"}

    @staticmethod
    def writer(lab: Saved) -> Writer:
        return lab.writer(rate=1)

    def begin(self, lab: Saved, point: str, fault: str) -> str:
        jobs.arm(lab, [f"{point} {faults.action(fault)}"], LATE)
        lab.cut_power(LATE)
        job = lab.exec("dh1", ["dhetcd", "restore", "--yes", "--no-block", lab.backup]).stdout.split()[-1]
        jobs.wait_end(lab, job)
        lab.boot(LATE, wait=False)
        return job

    def reach(self, lab: Saved, job: str, point: str, fault: str) -> bool:
        wait_until(f"{point} is reached", lambda: point in jobs.hits(lab, LATE), jobs.REACH_SECONDS, every=jobs.POLL)
        if faults.action(fault) == "wait":
            lab.cut_power(LATE)
            faults.disarm(lab, LATE)
            lab.boot(LATE, wait=False)
        return True

    def check(self, bench: Bench, job: str, writer: Writer, point: str, fault: str) -> str:
        lab, late = bench.lab, bench.lab.host(LATE)
        writer.stop()
        late.wait_booted()
        wait_until("the members have heard of it",
                   lambda: all(h.path("/run/dhetcd/in-line").exists() for h in lab.hosts if h is not late), 120)
        wait_until("its exchange has ended", lambda: not late.path("/run/dhetcd-history").exists(), 120)

        need(len({h.path("/var/lib/dhetcd/history.jsonl").read_text() for h in lab.hosts}) == 1, "the histories differ")
        unit = late.exec(["systemctl", "show", "--value", "-p", "ActiveState,UnitFileState", "dh-etcd"]).stdout.split()
        need(unit == ["inactive", "disabled"] and not late.path(BLOCK).exists(), f"the member that returned is {unit}")
        kept = list(late.path("/var/lib/etcd/dh").glob("*/member/snap/db"))
        need(len(kept) == 1 and job in str(kept[0]), f"of its data there is: {kept}")
        lab.wait_healthy(2)
        lab.check_clients(complete=True)
        oracle.check_nothing_left(lab)
        return oracle.check_end(lab, job, revert=False)
