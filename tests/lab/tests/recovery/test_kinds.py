# SPDX-License-Identifier: LGPL-2.1-or-later
"""Every kind of job is rolled back once, because its worker dies at the last moment, and then succeeds."""

from fixtures.kinds import KindCase
from support import FAILPOINTS

BUILD = {"keys": 300, "meson_options": ["-Dfailpoints=true"]}


class BothEnds(KindCase):
    def check(self, name):
        self.prepare(name)
        self.disarm()
        self.lab.write("dh1", FAILPOINTS, f"run.{self.kind.last} kill\n", 0o600)
        self.assert_goes_back(self.start(*self.argv))
        self.assertIn(f"run.{self.kind.last}\n", self.failpoints(".hit").read_text())
        self.disarm()
        self.assert_succeeds(self.start(*self.argv))


class KindsThatGrow(BothEnds):
    seconds, kinds = 25, ("install", "rehearse", "grow", "add")
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}, **BUILD}


class KindsThatShrink(BothEnds):
    seconds, kinds = 55, ("replace", "remove", "rescue", "abandon")
    lab_options = {"hosts": 4, "members": 3, "switches": {"ca": "same"}, **BUILD}


class KindsThatReinstall(BothEnds):
    seconds, kinds = 40, ("replace-install",)
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same"}, **BUILD}


class KindsThatMaintain(BothEnds):
    seconds, kinds = 22, ("backup", "verify-backup", "repair", "defrag", "renew", "restore", "prune-data")
    lab_options = {"hosts": 3, "members": 3, **BUILD}
