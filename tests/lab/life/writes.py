# SPDX-License-Identifier: LGPL-2.1-or-later
"""A slow client on every member, so that both sides of a split get writes, and the losses that were announced."""

import contextlib
import itertools
import threading
import time
import typing

from dhlab import Lab, grpc
from dhlab.client import Client
from dhlab.host import Host

PREFIX = "/life/"
PAUSE_SECONDS = 1.5
UNCOMMITTED_SECONDS = 2  # a rescued member may lose its last writes
RETURN_SECONDS = 90  # members that were left out may serve for so long after a boot, until they are stopped


class Write(typing.NamedTuple):
    key: str
    host: str
    time: float  # of its acknowledgement
    cluster: int
    member: int


class Writes:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.acknowledged: list[Write] = []
        self.stopped = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(host,), daemon=True) for host in lab.hosts]
        for thread in self.threads:
            thread.start()

    def write(self, host: Host) -> None:
        with contextlib.closing(Client(self.lab)) as client:
            for number in itertools.count():
                key = f"{PREFIX}{host.name}/{number}"
                try:
                    if not client.channel:
                        client.connect(timeout=2, first=host)
                    header = dict(grpc.fields(dict(grpc.fields(client.put(key, "x", 3)))[1]))
                    self.acknowledged.append(Write(key, host.name, time.time(), header[1], header[2]))
                except (OSError, ValueError):
                    client.close()
                if self.stopped.wait(PAUSE_SECONDS):
                    return

    def stop(self) -> None:
        self.stopped.set()
        for thread in self.threads:
            thread.join(60)

    def hosts_since(self, since: float) -> set[str]:
        return {write.host for write in self.acknowledged if write.time > since}


def just_returned(write: Write, boots: list[float]) -> bool:
    return any(0 <= write.time - boot <= RETURN_SECONDS for boot in boots)


def lost_by_restore(writes: list[Write], boots: list[float], saved: float, began: float, ended: float) -> set[Write]:
    """All that the former cluster took after the backup."""
    former = {write.cluster for write in writes if write.time < began}
    return {write for write in writes
            if write.cluster in former and write.time > saved and (write.time < ended or just_returned(write, boots))}


def lost_by_rescue(writes: list[Write], boots: list[float], survivor: str, began: float) -> set[Write]:
    """The survivor's last writes, and those that the others took without it."""
    earlier = [write for write in writes if write.time < began]
    last = max((write.time for write in earlier if write.host == survivor), default=0)
    others = {(write.cluster, write.member) for write in earlier if write.host != survivor}
    return {write for write in earlier if write.time > last - UNCOMMITTED_SECONDS} | \
        {write for write in writes[len(earlier):]
         if (write.cluster, write.member) in others and just_returned(write, boots)}


def lost_by_abandon(writes: list[Write], side: typing.Container[tuple[int, int]], parted: float) -> set[Write]:
    """All that the side's members, given by cluster ID and member ID, took since the cluster was split."""
    return {write for write in writes if (write.cluster, write.member) in side and write.time > parted}
