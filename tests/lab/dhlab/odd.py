# SPDX-License-Identifier: LGPL-2.1-or-later
"""Odd states of a cluster, for tests/lab/states and tests/lab/lives. Each is made from a healthy cluster."""

from __future__ import annotations

import dataclasses
import json
import os
import typing

from . import paths
from .client import Client
from .errors import LabError
from .grpc import field
from .host import Host
from .run import run, wait_until

if typing.TYPE_CHECKING:
    from .lab import Lab

CONFIG = "/etc/etcd/dh/latest/config.yaml"
SSL = "/etc/etcd/dh/latest/ssl"
DATA = "/var/lib/etcd/dh/$(basename $(readlink /etc/etcd/dh/latest))"
CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
CA = "/etc/sysconfig/deephaven/etcd/ca/ca"
PAST = "-not_before 20200101000000Z -not_after 20210101000000Z"
CLOCK = "/etc/systemd/system/dhetcdd.service.d/clock.conf /etc/systemd/system/dhetcd-.service.d/clock.conf"
# A stop would be canceled by another host's call: after a boot the hosts compare their histories.
RESTART_DAEMON = "systemctl try-restart dhetcdd"
QUOTA = 4 << 20
NOSPACE, CORRUPT = 1, 2  # etcd's AlarmType


class NotPossible(LabError):
    """The lab lacks something that the state needs."""


@dataclasses.dataclass
class Scene:
    """A state of one host is that of `odd`, which is one of `members`."""

    lab: Lab
    members: list[Host]
    odd: Host

    def sh(self, script: str, host: Host | None = None, text: str | None = None) -> str:
        return (host or self.odd).exec(["bash", "-ec", script], timeout=120, input=text or "").stdout

    def etcdctl(self, *words: str) -> str:
        return self.lab.etcdctl(self.odd.name, *words).stdout

    def header(self) -> dict[str, int]:
        return json.loads(self.etcdctl("get", "none", "-w", "json"))["header"]

    def restart_all(self, meanwhile: str) -> None:
        for host in self.members:
            self.sh(f"systemctl stop dh-etcd; {meanwhile}; systemctl start dh-etcd", host)
        self.lab.wait_healthy(len(self.members))

    def fail_to_start(self, meanwhile: str) -> None:
        self.sh(f"systemctl stop dh-etcd; {meanwhile}; ! systemctl start dh-etcd")

    def wait_for_removed(self, host: Host) -> None:
        """Waits until a host that was removed while it was off knows that, and the first member has heard from it."""
        def has_heard() -> bool:
            # A member looks for a removed host only when its timer starts this unit.
            self.sh("systemctl start dhetcd-history", self.members[0])
            state = self.members[0].path("/var/lib/dhetcd/history-state.json")
            return state.exists() and bool(json.loads(state.read_text()).get("heard"))

        wait_until("the host has learned of its removal",
                   lambda: self.sh("systemctl is-enabled dh-etcd || true", host).strip() == "disabled", 120, every=1)
        wait_until("it is unlocked", lambda: not host.path("/var/lib/dhetcd/host/lock.json").exists(), 60)
        wait_until("the first member has heard from it", has_heard, 60, every=2)

    def reissue(self, hosts: list[Host], pattern: str, options: str) -> None:
        """Has the CA sign the same certificates again."""
        files = [(host, path) for host in hosts for path in self.sh(f"ls {pattern} || true", host).split()]
        issuers = [self.issuer_of(host.read(path)) for host, path in files]
        if not files:
            raise NotPossible(f"there is no {pattern}")
        for (host, path), issuer in zip(files, issuers):
            signed = self.sh(f"openssl x509 -CA {CA}.crt -CAkey {CA}.key {options}", issuer, host.read(path))
            self.sh(f"cat >{path}", host, signed)

    def issuer_of(self, certificate: str) -> Host:
        for host in self.members:
            if "OK" in self.sh(f"openssl verify -no_check_time -CAfile {CA}.crt || true", host, certificate):
                return host
        raise NotPossible("no member has the key of the CA")

    def raise_alarm(self, alarm: int) -> None:
        client = Client(self.lab)
        client.call("Maintenance/Alarm", field(1, 1) + field(2, self.header()["member_id"]) + field(3, alarm))
        client.close()


@dataclasses.dataclass(frozen=True)
class State:
    make: typing.Callable[[Scene], None]
    client_auth: str = "password"  # the lab's switch
    in_data: bool = False  # a backup has the state too
    in_lives: bool = True  # it loses no key, survives a boot, and printed commands mend it
    words: str = ""  # no command can mend it: a message with these words makes a person run `by_hand` on the host
    by_hand: str = ""
    passes: bool = False  # the host is off, and boots after the first command has ended
    strict: bool = False  # no printed command may be refused, and a repair or replacement leaves a healthy cluster


STATES: dict[str, State] = {}


def state(**traits: typing.Any) -> typing.Callable:
    def register(make: typing.Callable[[Scene], None]) -> typing.Callable[[Scene], None]:
        STATES[make.__name__.replace("_", "-")] = State(make, **traits)
        return make
    return register


# -- certificates -------------------------------------------------------------------------------
@state()
def server_expired(s: Scene) -> None:
    s.reissue(s.members, f"{SSL}/server.crt", PAST)


@state()
def peer_expired(s: Scene) -> None:
    """Only the open connections hold the quorum."""
    s.reissue(s.members, f"{SSL}/peer.crt", PAST)


@state()
def member_expired(s: Scene) -> None:
    s.reissue([s.odd], f"{SSL}/{{server,peer}}.crt", PAST)


@state(in_lives=False)
def leader_expired(s: Scene) -> None:
    """It leads over its open connections, and nobody can ask it to hand over."""
    members = json.loads(s.etcdctl("member", "list", "-w", "json"))["members"]
    odd = next(m["ID"] for m in members if f"https://{s.odd.address}:2380" in m["peerURLs"])
    wait_until("the leader has handed over", lambda: any(
        s.lab.etcdctl(host.name, "move-leader", f"{odd:x}", check=False).returncode == 0 for host in s.members), 30)
    member_expired(s)


@state(in_lives=False)
def ca_expired(s: Scene) -> None:
    expired = s.sh(f"openssl x509 -in {CA}.crt -key {CA}.key {PAST}", s.issuer_of(s.odd.read(f"{SSL}/peer.crt")))
    for host in s.members:
        s.sh(f"tee {SSL}/ca.crt {CLIENTS}/*/cacert", host, expired)
        s.lab.set_switch(host.name, ca="new")


@state(client_auth="cert")
def client_expired(s: Scene) -> None:
    s.reissue(s.members, f"{CLIENTS}/*/cert", PAST)


@state(in_lives=False)
def allowed_cn(s: Scene) -> None:
    """The peers share a name that the generator does not give."""
    s.reissue(s.members, f"{SSL}/peer.crt", "-subj /O=Deephaven/CN=etcd-peer -days 900")
    s.restart_all(rf"sed -i 's/^peer-transport-security:/&\n  allowed-cn: [etcd-peer]/' {CONFIG}")


# -- etcd's data --------------------------------------------------------------------------------
@state(in_data=True, in_lives=False)
def nospace(s: Scene) -> None:
    """The history of one key has filled the database."""
    s.restart_all(f"echo 'quota-backend-bytes: {QUOTA}' >>{CONFIG}")
    client = Client(s.lab)

    def is_full() -> bool:
        try:
            client.put("/history", os.urandom(50_000), 20)
        except OSError:
            client.close()
            return "NOSPACE" in s.etcdctl("alarm", "list")
        return False

    wait_until("the database is full", is_full, 120, every=0.001)
    client.close()


@state(in_data=True)
def stale_alarm(s: Scene) -> None:
    s.raise_alarm(NOSPACE)


@state(in_data=True)
def corrupt(s: Scene) -> None:
    s.raise_alarm(CORRUPT)


@state(in_data=True, in_lives=False)
def auth_off(s: Scene) -> None:
    s.etcdctl("auth", "disable")


@state(in_data=True, in_lives=False)
def empty(s: Scene) -> None:
    s.etcdctl("del", "--prefix", "")
    compacted(s)


@state(in_data=True)
def compacted(s: Scene) -> None:
    """The newest revision is a deletion, which the compaction may drop from the file."""
    s.etcdctl("put", "/passing", "by")
    s.etcdctl("del", "/passing")
    s.etcdctl("compact", "--physical", str(s.header()["revision"]))


@state()
def damaged(s: Scene) -> None:
    if len(s.members) < 3:
        raise NotPossible("the others would have no quorum")
    s.fail_to_start(f"dd if=/dev/urandom of={DATA}/member/snap/db bs=4096 count=2 conv=notrunc")


# -- members ------------------------------------------------------------------------------------
@state(in_lives=False)
def member_off(s: Scene) -> None:
    s.members[-1].cut_power()


@state(in_lives=False, strict=True, passes=True)
def rebooting(s: Scene) -> None:
    member_off(s)


@state(in_lives=False, strict=True)
def restarting(s: Scene) -> None:
    """Its WAL is damaged, so systemd restarts it without end."""
    s.fail_to_start(f"for f in {DATA}/member/wal/*.wal; do dd if=/dev/urandom of=$f bs=4k count=1 conv=notrunc; done")


@state(in_lives=False, strict=True)
def wiped(s: Scene) -> None:
    s.fail_to_start(f"rm -r {DATA}/member")


@state(in_lives=False, strict=True)
def reverted(s: Scene) -> None:
    """Its disk is an older image, which lacks a write that the member has acknowledged."""
    folders = "var/lib/etcd var/lib/dhetcd"
    s.sh(f"systemctl stop dh-etcd; tar -C / -cSf /root/image.tar {folders}; systemctl start dh-etcd")
    s.lab.wait_healthy(len(s.members))
    s.etcdctl("put", "/after-the-image", "1")
    s.sh(f"systemctl stop dh-etcd; cd /; rm -r {folders}; tar -xSpf /root/image.tar")
    s.odd.cut_power()
    s.lab.boot(s.odd.name)


@state(in_lives=False, strict=True)
def removed_and_back(s: Scene) -> None:
    """It was removed while it was off, and has booted since. The first member has heard from it."""
    member_off(s)
    s.members[0].exec(["dhetcd", "remove", "--yes", s.members[-1].address], timeout=300)
    s.lab.boot(s.members[-1].name)
    s.wait_for_removed(s.members[-1])


@state()
def cannot_start(s: Scene) -> None:
    s.fail_to_start(f"chown root:root {SSL}/peer.key; chmod 600 {SSL}/peer.key")


@state(in_lives=False)
def cannot_restart(s: Scene) -> None:
    """It runs, and nothing shows that its next start will fail."""
    s.sh(f"chown root:root {CONFIG}; chmod 600 {CONFIG}")


@state(in_lives=False)
def watchdog(s: Scene) -> None:
    s.sh("systemd-run -q sh -c 'while sleep 0.5; do systemctl start --no-block dh-etcd; done'")


@state()
def learner(s: Scene) -> None:
    """Somebody has added it by hand, and never started it."""
    others = [host for host in s.lab.hosts if host not in s.members]
    if not others:
        raise NotPossible("every host is a member")
    argv = ["member", "add", "left", "--learner", f"--peer-urls=https://{others[-1].address}:2380"]
    wait_until("etcd takes a learner", lambda: s.lab.etcdctl(s.odd.name, *argv, check=False).returncode == 0, 60,
               every=1)


# -- hosts --------------------------------------------------------------------------------------
@state(in_lives=False)
def wrong_password(s: Scene) -> None:
    s.sh(f"echo wrong >{CLIENTS}/root/password", s.members[0])


@state(in_lives=False)
def wal_dir(s: Scene) -> None:
    s.restart_all(f"install -d -o etcd /fast; mv {DATA}/member/wal /fast; echo 'wal-dir: /fast/wal' >>{CONFIG}")


def fill_disk(s: Scene, folder: str) -> None:
    s.sh("systemctl stop dh-etcd; cp -a /var/lib/etcd /root; "
         "mount -t tmpfs -o size=700M,mode=755 data /var/lib/etcd; cp -a /root/etcd /var/lib; systemctl start dh-etcd; "
         f"{RESTART_DAEMON}; "
         f"mkdir {folder}; fallocate -l $(($(df --output=avail -m {folder} | tail -1) - 70))M {folder}/filler")
    s.lab.wait_healthy(len(s.members))


@state(in_lives=False, words="MiB (are )?free", by_hand="rm -r /var/lib/etcd/other")
def disk_full(s: Scene) -> None:
    fill_disk(s, "/var/lib/etcd/other")


@state(in_lives=False)
def old_data(s: Scene) -> None:
    """What an earlier restore has set aside fills the disk."""
    fill_disk(s, f"{DATA}.dhetcd-0badcafe.restore-stage")


@state(in_lives=False, words="clock", by_hand=f"rm {CLOCK}; systemctl daemon-reload; {RESTART_DAEMON}")
def clock(s: Scene) -> None:
    """Containers share the kernel's clock, so it is an hour ahead for dhetcd and the vendor's scripts, not for etcd."""
    library = "/usr/lib/clock-ahead.so"
    run(["cc", "-shared", "-fPIC", "-o", str(s.odd.path(library)), str(paths.HERE / "clock-ahead.c")])
    s.sh(f"mkdir -p $(dirname {CLOCK}); tee {CLOCK}; systemctl daemon-reload; {RESTART_DAEMON}",
         text=f"[Service]\nEnvironment=LD_PRELOAD={library}\n")


# -- several at once ----------------------------------------------------------------------------
@state(in_lives=False)
def expired_and_off(s: Scene) -> None:
    s.reissue(s.members, f"{SSL}/{{server,peer}}.crt", PAST)
    member_off(s)


@state(in_lives=False)
def expired_and_damaged(s: Scene) -> None:
    damaged(s)
    s.reissue(s.members, f"{SSL}/{{server,peer}}.crt", PAST)
