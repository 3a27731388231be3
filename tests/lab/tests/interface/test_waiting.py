# SPDX-License-Identifier: LGPL-2.1-or-later
"""What is said of a job while it waits: by list, show, watch and systemctl status, at every moment."""

import re

from fixtures.screen import Terminal
from support import CONF, ROLLED_BACK, LabCase, When, address


class Waiting(LabCase):
    seconds = 70
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same"}}

    def status(self, unit):
        return self.lab.exec("dh1", ["systemctl", "show", "--value", "-p", "StatusText", unit]).stdout

    def wait_for(self, text, job):
        """All that say what a job does say this."""
        units = f"dhetcd-job-{job}", f"dhetcd-add@{address(3)}"
        said = {"list": lambda: self.dhetcd("list").stdout, "show": lambda: self.dhetcd("show", job).stdout,
                **{u: lambda u=u: self.status(u) for u in units}}
        for what, say in said.items():
            self.wait(f"{what} says '{text}'", lambda s=say: text in s(), 120)
        self.assertIn(f"Now: {text}", self.dhetcd("show", job).stdout)

    def test_1_daemon_that_does_not_start(self):
        """Who follows a job is told so after half a minute, and goes on."""
        self.lab.break_script("dh3", "config_packager.unpackage-server", "hang")
        job = self.dhetcd("add", "--no-block", address(3)).stdout.strip()
        self.wait("it is at work", lambda: self.job(job)["state"] == "running")
        said = self.lab.exec("dh1", ["sh", "-c", f"""dhetcd watch {job} >/dev/null 2>/run/said & sleep 2
            systemctl mask --runtime --now dhetcdd; sleep 40; kill $! && cat /run/said; systemctl unmask --runtime dhetcdd"""]).stdout
        self.assertIn("masked", said)
        self.lab.fix("dh3")
        self.dhetcd("cancel", job)
        self.wait("it has ended", lambda: self.job(job)["state"] not in ("queued", "running"))

    def test_2_host_that_is_gone(self):
        """The new host dies at work: the job goes back, and waits for it until a time that is told."""
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=40\n[ssh]\nConnectTimeoutSec=5\n")
        self.lab.break_script("dh3", "config_packager.unpackage-server", "hang")
        cut = When(self.lab, "unpack", "intent", lambda: self.lab.cut_power("dh3"))
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", f"dhetcd-add@{address(3)}"])
        cut.done()
        job = self.newest_job()["job"]
        second = self.dhetcd("add", "--no-block", "10.128.1.99").stdout.strip()
        self.wait("the second job says what it waits for", lambda: f"waiting for job {job} (addition of etcd node "
                  f"{address(3)}), until 20" in self.dhetcd("show", second).stdout)
        self.wait_for("Rolling back: waiting since ", job)
        terminal = Terminal(self.lab, 120, ["dhetcd", "watch", job])
        try:
            self.wait("who watches sees it, too", lambda: re.search(
                rf"(?m)^  Rolling back: waiting since [\d:]+, until [\d:]+: {address(3)}: ssh: ", terminal.screen()), 30)
            self.wait("the job has ended", lambda: terminal.exit_code() is not None, 90)
            self.assertEqual(terminal.exit_code(), ROLLED_BACK, terminal.screen())
        finally:
            terminal.close()
