# SPDX-License-Identifier: LGPL-2.1-or-later
"""One kind of job in one odd state. It is right if the job succeeds, or if it ends with everything as before and its
printed commands lead to success."""

import re
import typing

from dhlab import LabError, by_hand, fingerprint
from dhlab.host import Host
from dhlab.odd import CLIENTS, STATES, Scene
from dhlab.operator import Answer, Operator, verb_of
from dhlab.run import wait_until

from .stage import INSTALLER, MEMBERS, Stage

# In the order in which they are run. The doctor stands for the kind "repair", to which it leads.
KINDS = {
    "restore": "restore --yes {backup}",
    "rescue": "rescue --yes-i-lose-quorum",
    "renew": "renew --yes",
    "defrag": "defrag --yes --force",
    "doctor": "doctor",
    "replace": "replace --yes {old} {new}",
    "replace-install": f"replace --yes --installer-dir={INSTALLER} {{old}} {{new}}",
    "replace-same": "replace --yes {old} {old}",
    "remove": "remove --yes {old}",
    "add": "add {new}",
    "backup": "backup",
    "verify-backup": "backup --verify {backup}",
    "prune-data": "prune-data --yes",
    "rehearse": "rehearse {new}",
    "grow": f"grow --installer-dir={INSTALLER} {{new}}",
    "install": f"install --installer-dir={INSTALLER}",
}
MENDING = ("restore", "rescue", "doctor")  # afterwards clients work, whatever the state was
CTL = "/usr/illumon/latest/bin/etcdctl.sh"
KEY = "/schema/key-000000"


def need(condition: object, otherwise: str) -> None:
    if not condition:
        raise LabError(otherwise)


class Cell:
    def __init__(self, lab: Stage, kind: str, name: str, log: typing.Callable[[str], None]) -> None:
        self.lab, self.kind, self.name, self.state = lab, kind, name, STATES[name]
        self.operator = Operator(lab, log=log, severities=("error",))
        members = lab.hosts[:MEMBERS]
        self.scene = Scene(lab, members, members[0 if kind == "rescue" else -1])

    def running(self) -> list[Host]:
        return [host for host in self.lab.hosts if host.init_pid()]

    def writes(self) -> bool:
        return self.lab.exec("dh1", [CTL, "--dial-timeout=3s", "put", "/cell", "1"], check=False).returncode == 0

    def arrange(self) -> str:
        """Returns the command."""
        self.lab.reset(with_spare="{new}" in KINDS[self.kind] or self.name == "learner")
        self.state.make(self.scene)

        backup = self.lab.backup
        if self.state.in_data and "{backup}" in KINDS[self.kind]:
            backup = "/root/odd.snapshot"
            self.lab.etcdctl("dh1", "snapshot", "save", backup)
        if self.kind == "prune-data":
            self.lab.exec("dh2", ["mkdir", "/var/lib/etcd/dh/old.dhetcd-0badcafe.rescue-data"])
        if self.kind == "rescue":
            for host in self.scene.members[1:]:
                host.cut_power()
        for host in self.running():
            host.exec(["ip", "neighbour", "flush", "all"])
        return "dhetcd " + KINDS[self.kind].format(backup=backup, old=self.scene.odd.address,
                                                   new=self.lab.hosts[-1].address)

    def check_unlocked(self) -> None:
        """A host that was left out locks itself for a moment, to catch up."""
        locks = [host.path("/var/lib/dhetcd/host/lock.json") for host in self.running()]
        wait_until("no host is locked", lambda: not any(lock.exists() for lock in locks), 60, every=0.5)

    def check_as_before(self, answer: Answer, before: dict[Host, dict], wrote: bool) -> None:
        undone = "failed" if self.kind == "install" else "rolled-back"  # the vendor's installer has no rollback
        need(answer.state in (None, "refused", undone), f"the job is {answer.state}")
        self.check_unlocked()
        for host, was in before.items():
            now = fingerprint.take(host)
            if was["unit"]["ActiveState"] != "active":  # it fails and is started again, all the time
                now["unit"] = was["unit"]
            need(not fingerprint.undone(was, now), f"{host.name} has changed: {fingerprint.undone(was, now)}")
        if wrote:
            wait_until("clients write as before", self.writes, 20, every=1)

    def was_done_otherwise(self) -> bool:
        """A restore does for a rescue, and an addition for the replacement of a member that was removed."""
        done = {verb_of(answer.command) for answer in self.operator.answers if answer.code == 0}
        others = {"rescue": {"restore"}, "replace": {"add"}, "replace-same": {"add"}, "replace-install": {"grow"}}
        return bool(others.get(self.kind, set()) & done)

    def boot(self, hosts: list[Host]) -> None:
        for host in hosts:
            self.operator.boot(host)
        self.operator.wait_booted(hosts)

    def follow(self, answer: Answer) -> str:
        if self.state.words and re.search(self.state.words, answer.text):
            self.scene.sh(self.state.by_hand)
            need(self.operator.obey("dh1", answer.command), "it fails although the cause is mended")
            return "hand"

        # The installer needs every node, and no suggested command deletes a server that may only be switched off.
        off = [host for host in self.scene.members if not host.init_pid()]
        if self.kind in ("grow", "install") and off and all(host.name in answer.text for host in off):
            self.boot(off)
            need(self.operator.obey("dh1", answer.command), "it fails although the host is back")
            return "hand"

        if self.state.passes:
            self.boot(off)
            self.lab.wait_healthy(MEMBERS)
            first = next(filter(self.operator.applies, answer.next), None)
            need(not first or verb_of(first.command) not in ("remove", "replace"), f"the first advice is {first}")
            need(self.operator.obey("dh1", answer.command), "it fails although the host is back")
            return "hand"

        if self.operator.follow(answer) or self.was_done_otherwise():
            return "led"

        need(self.waits_for(off), "the printed commands do not lead to success")
        self.boot(off)
        if any(verb_of(one.command) == "remove" and one.code == 0 for one in self.operator.answers):
            self.scene.wait_for_removed(off[0])
        need(self.operator.obey("dh1", answer.command) or self.was_done_otherwise(),
             "it fails although the host is back")
        return "hand"

    def waits_for(self, off: list[Host]) -> bool:
        """Returns whether the job cannot do without a host that is off, and the last refusal has named that host."""
        refusals = [answer.text for answer in self.operator.answers if answer.state == "refused"]
        return (self.kind in ("replace-install", "replace-same") and bool(off and refusals) and
                all(host.name in refusals[-1] or host.address in refusals[-1] for host in off))

    def check_success(self, wrote: bool) -> None:
        self.check_unlocked()
        mended = self.kind in MENDING or (self.kind == "renew" and "expired" in self.name)
        if not wrote and not mended:
            return

        wait_until("clients write", self.writes, 20, every=1)
        need((KEY in self.lab.etcdctl("dh1", "get", KEY).stdout) == (self.name != "empty"), "the keys are not right")
        if mended:
            urls = {url for member in self.lab.members(status=False)["members"] for url in member["peerURLs"]}
            self.lab.check_clients(*(h.name for h in self.running() if f"https://{h.address}:2380" in urls))
        if self.name != "auth-off" or self.kind == "doctor":
            anonymous = ["etcdctl", f"--cacert={CLIENTS}/root/cacert", "--endpoints=https://127.0.0.1:2379", "get", KEY]
            need(self.lab.exec("dh1", anonymous, check=False).returncode != 0, "everybody can read")

    def check_strictly(self) -> None:
        """The doctor runs on the host with the fault too, which must not offer anything that harms the cluster."""
        task, *later = self.operator.answers
        for answer in later:
            need(answer.command == task.command or answer.state != "refused", f"'{answer.command}' was refused")
        if self.kind != "doctor" and not self.kind.startswith("replace"):
            return

        self.boot([host for host in self.scene.members if not host.init_pid()])
        by_hand.settle(self.lab, self.scene.odd.name)
        voters = MEMBERS - (self.kind == "doctor" and self.name == "removed-and-back")
        self.lab.wait_healthy(voters)
        for host in ("dh1", self.scene.odd.name):
            need(self.operator.obey(host, "dhetcd doctor"), f"the doctor on {host} still reports an error")
        self.lab.wait_healthy(voters)

    def run(self) -> str:
        """Returns how the job came to succeed: "ok" at once, "led" by its commands, or after a repair by "hand"."""
        command = self.arrange()
        wrote = self.kind != "rescue" and self.writes()
        before = {host: fingerprint.take(host) for host in self.running()}

        result, answer = "ok", self.operator.type("dh1", command)
        if not self.operator.is_done(answer):
            self.check_as_before(answer, before, wrote)
            result = self.follow(answer)
        self.check_success(wrote)
        if self.state.strict:
            self.check_strictly()
        return result
