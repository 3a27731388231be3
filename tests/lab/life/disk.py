# SPDX-License-Identifier: LGPL-2.1-or-later
"""The few facts of a host's disk that no timer and no boot may change. They are read without a command on the host."""

import dataclasses
import difflib
import os
import pathlib
import typing

from dhlab import grpc
from dhlab.clients import CLIENTS
from dhlab.cluster import CONFIG
from dhlab.fingerprint import DATA
from dhlab.host import Host, resolve

ENABLED = "etc/systemd/system/multi-user.target.wants/dh-etcd.service"
METADATA = 1  # the type of the WAL's record that has the IDs


class Identity(typing.NamedTuple):
    cluster: int
    member: int

    def __str__(self) -> str:
        return f"member {self.member:x} of cluster {self.cluster:x}"


@dataclasses.dataclass(frozen=True)
class Disk:
    identity: Identity | None = None  # of etcd's data
    enabled: bool = False
    config: str = ""
    clients: dict[str, str] = dataclasses.field(default_factory=dict)
    aside: frozenset[str] = frozenset()  # the folders beside etcd's data

    def same_member(self, other: "Disk") -> bool:
        """Whether the two differ in nothing but config.yaml and the client folders."""
        return (self.identity, self.enabled, self.aside) == (other.identity, other.enabled, other.aside)


def identity_in(wal: bytes) -> Identity | None:
    """Each record follows its length, whose top byte has the size of the padding."""
    at = 0
    while length := int.from_bytes(wal[at:at + 7], "little"):
        record = dict(grpc.fields(wal[at + 8:at + 8 + length]))
        if record[1] == METADATA:
            ids = dict(grpc.fields(record[3]))
            return Identity(cluster=ids[2], member=ids[1])
        at += 8 + length + (wal[at + 7] & 7)
    return None


def read_identity(data: pathlib.Path) -> Identity | None:
    for path in sorted(data.glob("member/wal/*.wal"))[:1]:
        with open(path, "rb") as wal:
            return identity_in(wal.read(512))
    return None


def read(host: Host) -> Disk:
    """Raises OSError if a file goes away meanwhile."""
    config, top = resolve(host.upper, CONFIG, follow=True), host.upper / CLIENTS[1:]
    data = host.upper / DATA[1:] / config.parent.name
    return Disk(identity=read_identity(data),
                enabled=os.path.islink(host.upper / ENABLED),
                config=config.read_text() if config.is_file() else "",
                clients={str(path.relative_to(top)): path.read_text() for path in top.glob("*/*") if path.is_file()},
                aside=frozenset(path.name for path in data.parent.glob("*") if path != data))


def is_busy(host: Host) -> bool:
    """Whether a job has locked the host, or is open there."""
    records = host.upper / "var/lib/dhetcd"
    return (records / "host/lock.json").exists() or any(records.glob("jobs/*/open"))


def changes(before: Disk, now: Disk) -> list[str]:
    found = []
    if before.enabled != now.enabled:
        found.append(f"dh-etcd was {'enabled' if now.enabled else 'disabled'}")
    if before.identity != now.identity:
        found.append(f"its data was that of {before.identity or 'nobody'}, and is that of {now.identity or 'nobody'}")
    if before.aside != now.aside:
        found.append(f"the folders beside its data differ by {sorted(before.aside ^ now.aside)}")
    if before.config != now.config:
        lines = difflib.ndiff(before.config.splitlines(), now.config.splitlines())
        found.append(f"config.yaml differs by {[line for line in lines if line[0] in '+-'][:6]}")
    if before.clients != now.clients:
        names = {name.partition("/")[2] for name, _ in before.clients.items() ^ now.clients.items()}
        endpoints = now.clients.get("root/endpoints", "").split()
        found.append(f"its client folders differ in {sorted(names)}, and have the endpoints {endpoints}")
    return found
