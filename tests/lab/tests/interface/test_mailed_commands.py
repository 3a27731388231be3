# SPDX-License-Identifier: LGPL-2.1-or-later
"""Types every command in the mails of the demo and of the first page, on the host that the mail names."""

import re

from dhlab import by_hand
from dhlab.operator import Operator
from fixtures.installer import AT
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from support import address


class MailedCommands(SiteCase):
    seconds = 150

    def type_mail(self, job, *expected):
        """Yields the output of each command of the job's mail. `expected` has the beginnings of all of them."""
        details = f"dhetcd show {job['job']}"
        self.wait("the mail", lambda: details in by_hand.mail(self.lab, "dh1"))
        mail = self.lab.read("dh1", by_hand.MAILBOX)
        self.lab.write("dh1", by_hand.MAILBOX, "")
        self.assertIn(f"State: {job['state']}", self.said(*details.split()[1:]))

        commands = re.findall(r"(?m)(?:\b[Oo]n\s+([\d.]+))?:\n(?: {7}| {18})(\S.*)$", mail)
        self.assertEqual(len(commands), len(expected), mail)
        for (host, command), beginning in zip(commands, expected):
            self.assertTrue(command.startswith(beginning), mail)
            yield Operator(self.lab).paste(self.lab.host(host or address(1)), command)

    def test_rehearsal_failure_and_success(self):
        self.lab.make_ready()
        self.assertEqual(list(self.type_mail(self.ends("rehearse", AT, *NEW))), [])

        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.said("schedule", "--no-check", AT, "--on", clock(12), *NEW)
        self.wait("the date has a job", lambda: self.newest_job()["kind"] == "grow")
        typed = self.type_mail(self.ended(), "dhetcd prune-data", "journalctl", "dhetcd schedule")
        self.lab.fix("dh3")

        data = self.lab.host("dh2").path("/var/lib/etcd/dh")
        self.assertTrue(list(data.glob("*.dhetcd-*")))
        next(typed)
        self.assertEqual(list(data.glob("*.dhetcd-*")), [])
        self.assertIn("is broken for a test", next(typed))
        next(typed)
        self.assertIn(NEW[1], self.said("schedule"))

        self.grow()
        self.assert_voters(3)
        self.assertEqual(list(self.type_mail(self.shown())), [])
