# SPDX-License-Identifier: LGPL-2.1-or-later
"""A failure is printed as cause, evidence, state and commands, each once, and its commands have their effect."""

import json
import re
import time

from dhlab import by_hand
from dhlab.layout import unwrap
from support import REFUSED, ROLLED_BACK, USAGE, LabCase, address

COMMAND = re.compile(r":\n(?: {7}| {18})(\S.*)")  # on its own line, in a next step or after a label


class PlainCase(LabCase):
    def shell(self, script, host="dh1", check=True):
        return self.lab.exec(host, ["bash", "-c", script], check=check, timeout=300).stdout

    def said(self, *argv, expect=0):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def on_terminal(self, command):
        script = f"TERM=xterm NO_COLOR=1 PAGER=cat script -qec 'stty cols 80 rows 40; {command}' /dev/null"
        return self.shell(script, check=False).replace("\r", "").split("\033[J")[-1]


class Failures(PlainCase):
    seconds, independent = 45, True
    lab_options = {"hosts": 3, "members": 1, "keys": 20, "switches": {"ca": "same"}}

    def test_each_finding_has_its_line(self):
        nodes = ["10.128.1.98", "10.128.1.99"]
        for said in (self.said("plan", *nodes, expect=REFUSED), self.on_terminal(f"dhetcd add {' '.join(nodes)}"),
                     self.said("show", self.newest_job()["job"])):
            self.assertEqual(re.findall(r"(?m)^ *Cause: (\S+): ssh: No route to host$", said), nodes, said)
            self.assertEqual(re.findall(r"(?m)root@(\S+)$", said), nodes, said)
        self.assertIn("No route to host (and 1 more)\n", self.said("list"))
        self.assertIn(f"root@{nodes[1]}", self.newest_job()["text"])

    def test_a_script_fails(self):
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.addCleanup(self.lab.fix, "dh3")
        self.add(address(2), address(3), expect=ROLLED_BACK)
        said = self.on_terminal(f"dhetcd watch {self.newest_job()['job']}")
        self.assertRegex(unwrap(said), r"Cause: .*status 3\)\n +\| .*broken for a test\n +Afterwards: ")
        self.assertLessEqual(max(map(len, said[said.index("Cause:"):].splitlines())), 80, said)

        prune, journal, again = COMMAND.findall(said)
        self.assertEqual(again, f"dhetcd add {address(2)} {address(3)}")
        self.assertIn("broken for a test", self.shell(journal, host="dh3"))
        self.assertNotIn("continued without", self.shell(f"{prune} --yes"))
        self.assertNotIn(".dhetcd-", self.shell("ls -R /var/lib/etcd", host="dh2"))

    def test_a_refused_night_is_scheduled_again(self):
        by_hand.catch_mail(self.lab, "dh1")
        self.shell(f"dhetcd schedule --restart=always --on=\"$(date -d '25 seconds' '+%F %T')\" "
                   f"--until=$(date -d '2 hours' +%R) {address(2)}")
        self.shell("systemctl mask dh-etcd", host="dh2")
        self.wait("the mail",
                  lambda: "Current state" in by_hand.mail(self.lab, "dh1").partition("dhetcd-scheduled@")[2])
        unmask, again = COMMAND.findall(self.lab.read("dh1", by_hand.MAILBOX))[-2:]
        self.assertRegex(again, r"--restart=always --on='[\d-]+ [\d:]+' --until=")
        self.shell(unmask, host="dh2")
        self.assertIn("Window: ", self.shell(again))
        self.said("unschedule", address(2))

    def test_words_of_other_tools(self):
        for words, hint in (("add --dry-run", "dhetcd plan"), ("list -o json", "--json="),
                            ("member list", "'cluster'")):
            self.assertIn(hint, self.said(*words.split(), expect=USAGE))
        self.assertRegex(self.said("--help"), r"Add nodes.*(\n +.*)*grow")


class ShortOutput(PlainCase):
    seconds = 30
    lab_options = {"hosts": 3, "members": 1, "keys": 20}

    def test_plan_and_progress(self):
        plan = self.dhetcd("plan", address(2), address(3)).stdout
        beside_table = [line for line in plan.splitlines() if not re.match(r" ?(#|\d+)  ", line)]
        self.assertLessEqual(sum(len(line) // 80 + 1 for line in beside_table), 24, plan)
        self.assertIn("is the point of no return", plan)

        progress = self.said("add", address(2), address(3))
        job = self.newest_job()["job"]
        journal = self.lab.journal("dh1", f"DHETCD_JOB={job}")
        self.assertIn("promote-2: Promoting", progress)
        for detail in ("Changed /etc/", "Diff of ", "Snapshot taken", "Unpacked ", "Lock released"):
            self.assertIn(detail, journal)
            self.assertNotIn(detail, progress)
        self.assertIn("+initial-cluster:", self.said("show", job))


class Grown(PlainCase):
    seconds = 90
    lab_options = {"hosts": 3, "members": 2, "keys": 20, "switches": {"ca": "same", "monit": "unit"}}

    def test_what_a_grown_cluster_prints(self):
        self.shell("cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh; dhetcd setup --yes --nights dh3")
        self.assertNotIn("backup-unverified", self.dhetcd("doctor").stdout)
        self.assertNotIn("dhetcd setup", self.add(address(3)))
        self.assertIn(f" {address(1)} ", self.on_terminal("dhetcd history"))

        self.shell("systemctl kill --signal=STOP ssh", host="dh2")
        began = time.monotonic()
        self.said("cluster")
        self.assertLess(time.monotonic() - began, 9, "ssh's timeout is 10 s")
        self.shell("systemctl kill --signal=CONT ssh", host="dh2")

        self.lab.dh_monit("dh1", "stop", "authentication_server")
        self.wait("the doctor counts it", lambda: "process stopped" in self.dhetcd("doctor").stdout)

        self.said("remove", "--yes", "--force", address(3))
        left = json.loads(self.dhetcd("add", "--json=short", "--move-data-aside", address(3)).stdout)["next_steps"]
        self.assertIn("host-silent", self.dhetcd("doctor", host="dh3").stdout)
        self.shell(next(task["command"] for task in left if task["id"] == "setup") + " --yes")
        self.assertNotIn("host-silent", self.dhetcd("doctor", host="dh3").stdout)

        self.shell("systemctl stop dh-etcd", host="dh3")
        self.assertNotIn("continued without",
                         self.said("replace", "--yes", "--move-data-aside", address(3), address(3)))
