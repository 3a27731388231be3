# SPDX-License-Identifier: LGPL-2.1-or-later
"""Lives that were wrong once, cut down."""

import unittest

from support import LabCase
from life.events import parse
from life.living import Life, live_in


class ShortLife:
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "meson_options": ["-Dfailpoints=true"]}
    seconds = 150

    def live(self, events):
        """Returns the operator's commands and their answers."""
        lines = []
        try:
            live_in(self.lab, Life(self.lab.name, parse(events)), lines.append)
        finally:
            print(*lines, sep="\n")
        return "\n".join(lines)


class FormerMember(ShortLife, LabCase):
    def test_its_clients_follow(self):
        """It catches up twice, and its journal has the cluster ID mismatch of its return."""
        said = self.live("backup dh1; off dh3; restore dh1; on dh3; add dh1 dh4")
        self.assertNotIn("cluster-id-mismatch", said)
        self.assertIn("initial-cluster-state: existing\n", self.lab.read("dh3", "/etc/etcd/dh/latest/config.yaml"))


class JobOfFormerMember(ShortLife, LabCase):
    def test_it_is_rolled_back(self):
        said = self.live("same-ca; remove dh1 dh3; add dh3 dh4; defrag dh1; rollback dh3")
        self.assertRegex(said, r"dhetcd rollback .* -> 0 ")


if __name__ == "__main__":
    unittest.main()
