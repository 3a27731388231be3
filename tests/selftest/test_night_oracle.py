# SPDX-License-Identifier: LGPL-2.1-or-later
"""The oracle for Deephaven's processes must reject a wrong account. These tests need no lab."""

import pathlib
import sys
import unittest
from unittest import mock

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lab"))

from dhlab import Lab, LabError, night  # noqa: E402
from dhlab.host import Host  # noqa: E402

SERVER, QUERY = night.Process("dh1", "configuration_server"), night.Process("dh2", "db_query_server")
COMMAND = "dh_monit start db_query_server"
QUIET = "Job 1 was rolled back\n\n  State: rolled-back\n"
WARNING = ("Deephaven is down. Job 1 was rolled back\n\nNot running: db_query_server on 10.128.1.150\n\n"
           f"Next steps:\n  1. Start the services that are down. On 10.128.1.150: {COMMAND}\n")


class NightOracle(unittest.TestCase):
    """Of two processes, the one on dh2 has not come back."""

    def setUp(self):
        self.lab = Lab("selftest", hosts=2, members=2)
        self.enterContext(mock.patch.object(night, "START_SECONDS", 0))
        self.enterContext(mock.patch.object(night, "running", return_value={SERVER}))
        self.enterContext(mock.patch.object(Host, "init_pid", return_value=1))

    def check(self, text, state, missing=(), away=(), unknown=()):
        account = night.Account(text, state, dict.fromkeys(missing, COMMAND), set(), frozenset(unknown),
                                lost=frozenset(missing))
        night.check(self.lab, account, {SERVER, QUERY}, away)
        return account

    def test_silence(self):
        for state in ("as-before", "unknown", None):
            self.assertRaisesRegex(LabError, "db_query_server on dh2", self.check, QUIET, state, away=["dh2"])

    def test_unknown_needs_a_host_that_was_away(self):
        text = WARNING.replace("Not running", "May be down")
        self.check(text, "unknown", [QUERY], away=["dh2"], unknown=[QUERY])
        self.assertRaisesRegex(LabError, "reachable host", self.check, text, "unknown", [QUERY], unknown=[QUERY])

    def test_first_lines(self):
        self.check(WARNING, "stopped", [QUERY])
        wrong = {"does not begin": QUIET + WARNING, "do not name": WARNING.replace(".150", ".149"),
                 "lack the command": WARNING.replace("start", "status"),
                 "shown as undone": WARNING + "install   undone   02:00:00\n"}
        for words, text in wrong.items():
            self.assertRaisesRegex(LabError, words, self.check, text, "stopped", [QUERY])

    def test_false_alarm(self):
        self.assertRaisesRegex(LabError, "warns although", self.check, WARNING, "as-before")

    def test_subject(self):
        account = self.check(WARNING, "stopped", [QUERY])
        night.check_mail(self.lab, account, f"Subject: dh1: Deephaven is down\n\n{WARNING}")
        self.assertRaisesRegex(LabError, "subject", night.check_mail, self.lab, account,
                               f"Subject: dh1: Job 1 was rolled back\n\n{WARNING}")

    def test_only_the_two_lists_may_share_a_step(self):
        step = "  2. Run the installer\n"
        next_steps, give_up = f"Next steps:\n{step}", f"To give up the addition instead:\n{step}"
        self.assertFalse(night.repeats_a_line(next_steps + give_up))
        for body in (next_steps + step + give_up, next_steps + give_up + step, next_steps + give_up + give_up):
            self.assertTrue(night.repeats_a_line(body), body)
