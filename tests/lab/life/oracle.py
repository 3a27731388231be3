# SPDX-License-Identifier: LGPL-2.1-or-later
"""What must hold at the end of a life."""

import contextlib
import math
import time

from dhlab import LabError, clients, crashes
from dhlab.client import Client
from dhlab.run import wait_until

from . import writes
from .watch import voters_of
from .world import World

TOOK_EFFECT = ("succeeded", "failed", "rescued")


def new_beginnings(world: World) -> list[dict]:
    """The restores and rescues that have replaced the cluster."""
    return [job for job in world.records.values()
            if job["kind"] in ("restore", "rescue") and job["state"] in TOOK_EFFECT]


def production_writes(world: World) -> list[writes.Write]:
    copies = {seat.identity for seat in world.expected.seats.values() if seat.cluster.is_copy}
    return [write for write in world.writes.acknowledged if (write.cluster, write.member) not in copies]


def announced_losses(world: World) -> set[writes.Write]:
    queued = {job["job"]: job["queued_usec"] / 1e6 for job in world.records.values()}
    partings = [queued[job["job"]] for job in new_beginnings(world)] + [one.began for one in world.hands.restores]
    all_writes, parted = production_writes(world), min(partings, default=math.inf)
    lost = writes.lost_by_abandon(all_writes, {seat.identity for seat in world.given_up}, parted)

    def lost_by_restore(boots: list[float], saved: float, began: float, ended: float) -> set[writes.Write]:
        if any(saved < when < began for when in world.given_up.values()):  # the backup may be of the side that went
            saved = min(saved, parted)
        return writes.lost_by_restore(all_writes, boots, saved, began, ended)

    for job in new_beginnings(world):
        began, backup = queued[job["job"]], job["options"].get("from-snapshot")
        if backup:
            saved = next(when for name, when in queued.items() if name in backup)
            lost |= lost_by_restore(world.boot_times, saved, began, job["ended_usec"] / 1e6)
        else:
            lost |= writes.lost_by_rescue(all_writes, world.boot_times, world.lab.host(job["nodes"][0]).name, began)
    for saved, began, ended in world.hands.restores:
        lost |= lost_by_restore([], saved - writes.UNCOMMITTED_SECONDS, began, ended)
    return lost


def check_one_cluster(world: World) -> set[str]:
    """Returns its members."""
    def agreed() -> set[str]:
        lists = {host.name: voters_of(world.lab, host) for host in world.on() if host.reachable(2380)}
        if not lists or any(members != set(lists) for members in lists.values()):
            raise LabError(f"etcd runs on these hosts, with these members: {lists}")
        return set(lists)

    return wait_until("there is one cluster", agreed, 30, every=2)


def check_nothing_open(world: World) -> None:
    for host in world.lab.hosts:
        if host.path("/var/lib/dhetcd/host/lock.json").exists():
            raise LabError(f"a lock is left: {host.read('/var/lib/dhetcd/host/lock.json')}", host.name)
        for job in world.jobs(host):
            if job["state"] in ("queued", "running", "stuck"):
                raise LabError(f"a job is open: {job['job']} is {job['state']}: {job['text']}", host.name)
        if crashed := crashes.find(host):
            raise LabError(f"a program has crashed: {crashed}", host.name)


def check_clients(world: World, members: set[str]) -> list[str]:
    """Every host that has clients writes, a former member too once the installer has run. Returns the keys."""
    world.lab.check_clients(*sorted(members), complete=True)
    keys = []
    for host in world.with_clients():
        folder = clients.read_folder(host, f"{clients.CLIENTS}/root")
        keys.append(f"{writes.PREFIX}client/{host.name}")
        done = clients.etcdctl(host, folder, folder.endpoints, "--dial-timeout=15s", "--command-timeout=15s", "put",
                               keys[-1], "x")
        if done.returncode != 0:
            raise LabError(f"a client cannot write: {folder.endpoints}: {done.stderr[-400:]}", host.name)
    return keys


def check_data(world: World, member: str, written: list[str]) -> None:
    with contextlib.closing(Client(world.lab)) as client:
        client.connect(timeout=10, first=world.lab.host(member))
        found = client.read_prefix("/")
    if sum("/key-" in key for key in found) != world.lab.keys or not set(written) <= set(found):
        raise LabError("keys are missing: those from before the life, or those of the hosts' clients", member)

    announced = announced_losses(world)
    lost = [write for write in production_writes(world) if write.key not in found and write not in announced]
    if lost:
        first, last = (time.strftime("%T", time.localtime(write.time)) for write in (lost[0], lost[-1]))
        raise LabError(f"acknowledged writes are lost: {len(lost)}, from {first} to {last}, at "
                       f"{sorted({write.host for write in lost})}", member)


def check(world: World) -> None:
    members = check_one_cluster(world)
    check_nothing_open(world)
    written = check_clients(world, members)
    world.writes.stop()
    for member in sorted(members):
        check_data(world, member, written)
    world.log(f"{len(world.writes.acknowledged)} writes; the loss of {len(announced_losses(world))} was announced")
