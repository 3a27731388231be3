# SPDX-License-Identifier: LGPL-2.1-or-later
"""A host is destroyed for good in each phase of a job: it ends without it, and who follows the messages and the doctor has
a healthy cluster again, and can go on."""

import re
from collections.abc import Callable

from dhlab import terminal
from support import CONF, FOUND, REFUSED, ROLLED_BACK, STUCK, SUCCEEDED, At, RealHostCase, address, members

FAILPOINTS = {"meson_options": ["-Dfailpoints=true"]}
AFTER_COMMIT = ("finish", "verify", "unlock")
COMMAND = r"(dhetcd (?:recover|remove|rescue)(?: (?:--[a-z][-a-z]*(?:=[0-9.]+[0-9])?|[0-9a-f]{8}\b|[0-9.]+[0-9]))+)"
FOR_GOOD = re.compile(f"permanently lost(?:, run on [0-9.]+)?: {COMMAND}|{COMMAND} # if that host is permanently lost")
ADVICE = re.compile(COMMAND)
JOB_SECONDS = 500  # a busy machine needs 200 s for the job, which then waits StepTimeoutSec= for the lost host


def lost_in(**steps_by_host: tuple[str, ...]) -> Callable[[type], type]:
    """Adds a test for each host and step, such as test_generate_dh2.

    Each step leads to another way out. tests/simulation loses the host at all other calls."""
    def with_tests(cls):
        for host, steps in steps_by_host.items():
            for step in steps:
                def test(self, step=step, host=host):
                    self.lose(step, host)
                setattr(cls, f"test_{step.replace('-', '_')}_{host}", test)
        return cls
    return with_tests


class LostCase(RealHostCase):
    nodes, seconds, writes = (), 70, 5

    def setUp(self):
        super().setUp()
        for host in self.lab.hosts:
            self.lab.write(host.name, CONF, "[recover]\nBudgetSec=8\n[ssh]\nConnectTimeoutSec=5\n")

    def lose(self, step, host):
        """The job's host may be the lost one: the operator then sits at another member."""
        at = "dh2" if host == "dh1" else "dh1"
        self.hold_recovery_timer(at)
        phase = "forward" if step in AFTER_COMMIT else "run"
        lost = At(self, f"{phase}.{step}.after-intent", lambda: self.lab.cut_power(host))
        done = self.dhetcd("add", *map(address, self.nodes), timeout=JOB_SECONDS)
        lost.done()
        if host != "dh1":
            self.assertIn(done.returncode, (SUCCEEDED, REFUSED, ROLLED_BACK, STUCK), done.stdout + done.stderr)
        self.follow_advice(at, host, done.stdout + done.stderr)

        self.assertNotIn(address(int(host[2:])), str(members(self.lab)))
        others = [address(n) for n in self.nodes if f"dh{n}" != host and address(n) not in str(members(self.lab))]
        if others:
            self.add(*others, host=at)
        self.check_writes()

    def follow_advice(self, at, host, said):
        """What the message advises last, else the doctor, until nothing is wrong."""
        typed = []
        for _ in range(6):
            command = self.advice_in(said)
            if not command:
                found = self.dhetcd("doctor", host=at)
                print(found.stdout)
                command = self.advice_in(found.stdout)
                if not command:
                    left = re.findall(r"(?m)^(?:error|warning) +(\S+)", found.stdout)
                    self.assertEqual(set(left) - {"cnf-stale"}, set(), f"{typed}\n{found.stdout}")  # no installer has run
                    self.assertEqual(found.returncode, FOUND if left else SUCCEEDED, found.stdout + found.stderr)
                    return
            typed.append(command)
            said = self.type(at, command)
            print(f"{host}: {command}\n{said}")
            if "is now the only member" in said:  # a living node that was left out is stopped only after the job
                self.wait("the nodes that were left out are stopped",
                          lambda: not re.search("cluster-split|client-left-over|host-awaited", self.dhetcd("doctor", host=at).stdout))
        self.fail(f"{address(int(host[2:]))} is still missed after {typed}: {said}")

    @staticmethod
    def advice_in(text):
        """What to type where a host never comes back; else the last command that changes something; None: there is none."""
        for_good = FOR_GOOD.search(text)
        return for_good[1] or for_good[2] if for_good else (ADVICE.findall(text) or [None])[-1]

    def type(self, at, command):
        """At a terminal, where a question is answered with yes."""
        return terminal.converse(self.lab.host(at), command, terminal.CONFIRM, 200).stdout


@lost_in(dh2=("add-learner", "add-learner-2"), dh3=("verify",))
class LostOfThree(LostCase):
    lab_options = {"hosts": 3, "members": 1, **FAILPOINTS}
    nodes = (2, 3)


@lost_in(dh1=("start-2", "finish"))
class LostFirstOfThree(LostCase):
    """Before the second node votes, the first has the only data."""

    lab_options = {"hosts": 3, "members": 1, **FAILPOINTS}
    nodes = (2, 3)


@lost_in(dh1=("promote-2",), dh2=("trust-new-ca",))
class LostOfFive(LostCase):
    seconds = 80
    lab_options = {"hosts": 5, "members": 3, **FAILPOINTS}
    nodes = (4, 5)


@lost_in(dh2=("lock",))
class LostBeforeItIsLocked(LostCase):
    """The job is refused, and cannot know whether its request for the lock has arrived."""

    lab_options = {"hosts": 4, "members": 3, **FAILPOINTS, "switches": {"ca": "same"}}
    nodes = (4,)
