# SPDX-License-Identifier: LGPL-2.1-or-later
"""How long a restore takes, and how long the cluster is down for it: with dhetcd, and with restore-by-hand."""

import concurrent.futures
import contextlib
import json
import pathlib
import time
import typing

from dhlab import Lab
from dhlab.client import Client
from dhlab.run import wait_until
from dhlab.writer import Writer

SCRIPT = pathlib.Path(__file__).resolve().parent / "restore-by-hand"
KEY = pathlib.Path("/etc/dhetcd/ssh/id_ed25519")
TIMEOUT = 1800
SNAPSHOT = "/root/snapshot"
BACKUPS = "/var/lib/dhetcd/backups"
HIDDEN_COPY = "/var/lib/hidden-copy"
MARKER = "/bench-marker"
POLL_SECONDS = 0.2


def await_restored_data(lab: Lab, command: concurrent.futures.Future[typing.Any]) -> None:
    """Waits until a quorum answers a read, and no longer has the key that was written after the backup."""
    client = Client(lab)
    deadline = time.monotonic() + TIMEOUT
    with contextlib.closing(client):
        while time.monotonic() < deadline:
            try:
                if not client.has(MARKER, timeout=1):
                    return
            except (OSError, ValueError):
                client.close()
            if command.done():
                command.result()  # raises the error of a command that has failed
            time.sleep(POLL_SECONDS)
    raise SystemExit("The cluster does not serve the restored data.")


def time_command(lab: Lab, argv: list[str]) -> dict[str, float]:
    """Returns the seconds until etcd serves the restored data, and until the command exits."""
    def run() -> float:
        lab.exec("dh1", argv, timeout=TIMEOUT)
        return time.monotonic()

    with concurrent.futures.ThreadPoolExecutor(1) as threads:
        began = time.monotonic()
        command = threads.submit(run)
        await_restored_data(lab, command)
        return {"serves": time.monotonic() - began, "wall": command.result() - began}


def timed(lab: Lab, argv: list[str], serving: bool) -> dict[str, float]:
    """Times one restore. If the cluster is serving, the result also has the longest pause of a client's writes."""
    with contextlib.closing(Client(lab)) as client:
        client.connect(10)
        client.put(MARKER, "written after the backup")

    if not serving:
        lab.all(lambda host: host.exec(["systemctl", "stop", "dh-etcd"]))
        found = time_command(lab, argv)
        lab.wait_healthy(len(lab.hosts))
        return found

    with Writer(lab, rate=20) as writer:
        found = time_command(lab, argv)
        written = writer.stats()["writes"]
        wait_until("the client writes again", lambda: writer.stats()["writes"] > written, 60)
        return {**found, "gap": writer.stats()["longest_gap"]}


def remove_old_data(lab: Lab) -> None:
    """Each round leaves copies of the database."""
    script = "rm -rf /var/lib/etcd/dh/*.old /var/lib/etcd/dh/*.dhetcd-* /var/lib/by-hand.snapshot; sync -f /var/lib"
    lab.all(lambda host: host.exec(["sh", "-c", script], timeout=TIMEOUT))
    lab.exec("dh1", ["sh", "-c", "rm -f /var/lib/dhetcd/jobs/*/etcd.snapshot"])


def move_copies(lab: Lab, source: str, target: str) -> None:
    """Renames the copy of the backup on the other members that have one."""
    for host in lab.hosts[1:]:
        if host.path(source).exists():
            host.exec(["mv", source, target])


def timed_without_copies(lab: Lab, job: str, argv: list[str], serving: bool) -> dict[str, float]:
    move_copies(lab, f"{BACKUPS}/{job}", HIDDEN_COPY)
    found = timed(lab, argv, serving)
    move_copies(lab, HIDDEN_COPY, f"{BACKUPS}/{job}")
    return found


def measure(lab: Lab, rounds: int, usage: typing.Callable[[Lab], typing.Any]) -> dict[str, typing.Any]:
    """The times of each way, and what the worker needed."""
    lab.write("dh1", f"/root/.ssh/{KEY.name}", lab.read("dh1", str(KEY)), 0o600)
    lab.write("dh1", f"/root/{SCRIPT.name}", SCRIPT.read_text(), 0o755)
    job = json.loads(lab.exec("dh1", ["dhetcd", "--json=short", "backup", "--nightly"], timeout=TIMEOUT).stdout)["job"]
    lab.exec("dh1", ["ln", f"{BACKUPS}/{job}/etcd.snapshot", SNAPSHOT])
    if sum(host.path(f"{BACKUPS}/{job}").exists() for host in lab.hosts) < min(3, len(lab.hosts)):
        raise SystemExit("The nightly backup was not copied to the other members. Check the free disk space.")

    script = [f"/root/{SCRIPT.name}", SNAPSHOT, *(host.address for host in lab.hosts)]
    restore = ["dhetcd", "restore", "--yes"]
    ways = {
        "dhetcd": ([*restore, job], True),
        "by-hand": (script, True),
        "dhetcd-file": ([*restore, SNAPSHOT], True),
        "dhetcd-down-sent": ([*restore, job], False),
        "by-hand-down": (script, False),
        "dhetcd-down": ([*restore, job], False),
    }
    found: dict[str, list[dict[str, float]]] = {way: [] for way in ways}
    with usage(lab) as used:
        for number in range(rounds):
            for way in reversed(ways) if number % 2 == 0 else ways:
                if way in ("dhetcd-file", "dhetcd-down-sent"):
                    found[way].append(timed_without_copies(lab, job, *ways[way]))
                else:
                    found[way].append(timed(lab, *ways[way]))
                remove_old_data(lab)
    jobs = json.loads(lab.exec("dh1", ["dhetcd", "--json=short", "list"]).stdout)
    last = max(jobs, key=lambda one: one["queued_usec"])["job"]
    return {**found, "usage": used.found, "shown": lab.exec("dh1", ["dhetcd", "show", last]).stdout}
