# SPDX-License-Identifier: LGPL-2.1-or-later
"""What must hold after every event and after every command: the hosts are compared with the expectation."""

import contextlib
import json
import time

from dhlab import Lab, LabError, by_hand, grpc
from dhlab.client import Client
from dhlab.host import Host
from dhlab.operator import ADDRESS, Answer
from dhlab.run import run, wait_until

from . import disk
from .expectation import Expectation, Problem, Sight

PATIENCE_SECONDS = 60  # for an election, and for an order that is being carried out, on a busy machine
# The messages of src/basic/event.h.
HOST_RESTORED, MEMBER_STOPPED, CLUSTER_SPLIT = (f"b1c40ed2fd7a4b0d9a2c6dbb3f3f0a{end}" for end in ("18", "71", "72"))
PEER_URLS, IS_LEARNER = 3, 5  # fields of etcd's Member


def voters_of(lab: Lab, host: Host) -> set[str]:
    """The voters as that host's etcd knows them; empty unless it has a quorum, which the login needs."""
    with contextlib.closing(Client(lab)) as client:
        try:
            client.connect(timeout=4, first=host)
            answer = client.call("Cluster/MemberList")
        except (OSError, ValueError):
            return set()
    members = [dict(grpc.fields(member)) for number, member in grpc.fields(answer) if number == 2]
    return {lab.host(ADDRESS.search(member[PEER_URLS].decode())[0]).name
            for member in members if not member.get(IS_LEARNER)}


def journal(host: Host, *arguments: str) -> list[str]:
    argv = ["-q", "-o", "cat", "--no-pager", *arguments]
    if host.init_pid():
        return host.exec(["journalctl", *argv], check=False).stdout.splitlines()
    return run([*host.journalctl(), *argv], check=False).stdout.splitlines()


class Watch:
    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.expected = Expectation(self.sight())
        self.serving = self.expected.must_serve()
        self.unread_since = {host.name: time.time() for host in lab.hosts}  # for the warning of an order
        self.splits_read = time.time()
        self.was_split = self.was_ever_split = False

    def read_disks(self, *hosts: str) -> dict[str, disk.Disk]:
        return wait_until("the disks can be read", lambda: {host: disk.read(self.lab.host(host)) for host in hosts}, 10)

    def sight(self) -> Sight:
        """The locks are read first: a job that has ended by then has made all its changes."""
        busy = {host.name for host in self.lab.hosts if disk.is_busy(host)}
        on = {host.name for host in self.lab.hosts if host.init_pid()}
        return Sight(self.read_disks(*(host.name for host in self.lab.hosts)), on, busy)

    def changed_by_hand(self, *hosts: str) -> None:
        if hosts:
            self.expected.changed_by_hand(self.read_disks(*hosts))

    def has_warned(self, host: str) -> bool:
        return bool(journal(self.lab.host(host), "-p", "warning", f"--since=@{self.unread_since[host]:.6f}",
                            f"MESSAGE_ID={MEMBER_STOPPED}", f"MESSAGE_ID={HOST_RESTORED}"))

    def problems(self) -> list[Problem]:
        expected = self.expected
        expected.see(self.sight())
        asked = sorted(expected.worth_asking())
        answers = by_hand.each(asked, lambda host: voters_of(self.lab, self.lab.host(host)))
        lists = {host: voters for host, voters in zip(asked, answers) if voters}
        self.serving = set(lists)
        wrong_lists = expected.hear(lists)
        return expected.judge_changes(self.has_warned) + wrong_lists + expected.judge_members(self.serving)

    def check(self) -> None:
        """Raises LabError if a problem stays."""
        began = time.time()
        while problems := self.problems():
            if time.time() > began + PATIENCE_SECONDS:
                others = "".join(f"\n  also on {problem.host}: {problem.text}" for problem in problems[1:])
                raise LabError(problems[0].text + others, problems[0].host)
            time.sleep(1)

        for host in self.expected.changed_outside_jobs():
            self.unread_since[host] = time.time()
        self.expected.accept()
        self.check_no_false_split()

    def check_no_false_split(self) -> None:
        is_split = len(self.expected.sides()) > 1 or any(seat.may_be_rescued for seat in self.expected.seats.values())
        since, self.splits_read = self.splits_read, time.time()
        was_split, self.was_split = self.was_split, is_split
        self.was_ever_split |= is_split
        for name in sorted(self.expected.now.on):
            if (is_split or was_split) and name not in self.expected.copies():
                continue
            for line in journal(self.lab.host(name), f"--since=@{since:.6f}", f"MESSAGE_ID={CLUSTER_SPLIT}"):
                raise LabError(f"a split is reported where there is none: {line}", name)

    def check_findings(self, answer: Answer) -> None:
        """The doctor's finding of a split is also about a single member that has returned. A host that cannot ask all
        others may not know that a split has ended."""
        expected, name = self.expected, answer.host.name
        findings = [row for row in answer.json if "severity" in row] if isinstance(answer.json, list) else []
        may_be_split = self.was_split or expected.strays() or \
            self.was_ever_split and len(expected.now.on) < len(self.lab.hosts)
        copies = {self.lab.host(host).address for host in expected.copies()}

        for row in findings:
            words = json.dumps(row)
            if row["id"] == "cluster-split" and (not may_be_split or name in expected.copies()):
                raise LabError(f"a split is reported where there is none: {words}", name)
            if row["severity"] == "error" and name not in expected.copies() and copies & set(ADDRESS.findall(words)):
                raise LabError(f"production has an error about a clone: {words}", name)

    def evidence(self) -> list[str]:
        """What a reader of a failure would look up first."""
        lines = [f"expected: {line}" for line in self.expected.describe()]
        for host in self.lab.hosts:
            found, state = self.read_disks(host.name)[host.name], "off"
            if host.init_pid():
                state = host.exec(["systemctl", "is-active", "dh-etcd"], check=False).stdout.strip()
            lines.append(f"{host.name} ({host.address}): {state}, {'enabled' if found.enabled else 'not enabled'}, "
                         f"{found.identity or 'no data'}")
            said = journal(host, "-o", "short", "-n", "6", "-p", "notice", "-u", "dhetcd-history", "-u", "dhetcdd")
            if found.enabled and host.name not in self.serving:
                said += journal(host, "-o", "short", "-n", "4", "-u", "dh-etcd")
            lines += [f"  {line[:400]}" for line in said]
        return lines
