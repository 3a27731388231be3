# SPDX-License-Identifier: LGPL-2.1-or-later
"""The days between a schedule and its date."""

import time

from fixtures.history_case import HistoryCase
from support import CONF, address

LATER = "2199-01-01 02:00:00"


class Pending(HistoryCase):
    independent = True
    lab_options = {"hosts": 4, "members": 3, "keys": 50, "switches": {"ca": "same"}}

    def schedule(self, on=LATER, host="dh1"):
        self.said("schedule", address(4), "--on", on, host=host)
        self.addCleanup(lambda: self.dhetcd("unschedule", address(4), host=host))

    def hourly_mail(self):
        self.lab.exec("dh1", ["systemctl", "start", "dhetcd-doctor.service", "dhetcd-outbox.service"])
        return self.mailed("dh1")

    def test_the_refusal_is_mailed_beforehand(self):
        self.catch_mail("dh1")
        self.lab.write("dh1", CONF, "[ssh]\nConnectTimeoutSec=3\n")
        self.schedule()
        self.assertEqual(self.findings("schedule-refused"), [])
        with self.firewall("dh4", 2380):
            self.hourly_mail()
        self.wait("the mail has come", lambda: "port 2380 is unreachable" in self.mailed("dh1"))
        self.assertIn(f"the addition of {address(4)} on", self.mailed("dh1"))
        self.hourly_mail()
        self.wait("the next mail has come", lambda: "No longer found: schedule-refused" in self.mailed("dh1"))

    def test_the_doctor_keeps_away_just_before_the_date(self):
        self.schedule(time.strftime("%F %T UTC", time.gmtime(time.time() + 150)))
        with self.firewall("dh4", 2380):
            self.assertEqual(self.findings("schedule-refused"), [])

    def test_a_host_that_leaves_has_a_schedule(self):
        self.schedule(host="dh3")
        advice = f"dhetcd unschedule {address(4)}"
        self.assertIn(advice, self.said("plan", "remove", address(3)))
        self.assertIn(advice, self.said("plan", "replace", address(3), address(4)))
        self.assertNotIn(advice, self.said("plan", "remove", address(2)))
