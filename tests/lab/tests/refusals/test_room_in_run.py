# SPDX-License-Identifier: LGPL-2.1-or-later
"""systemd refuses to reload if /run has less than 16 MiB free."""

import json

from dhlab import by_hand
from support import REFUSED, SUCCEEDED, LabCase, address


class RoomInRun(LabCase):
    seconds = 60
    lab_options = {"site": True, "hosts": 2, "keys": 10}

    def leave_free(self, host, mib):
        by_hand.sh(self.lab, host, f"mount -o remount,size=$(($(df -m --output=used /run | tail -1) + {mib}))M /run")

    def grow(self, expect):
        done = self.dhetcd("grow", "--installer-dir=/opt/deephaven/installer", address(2))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_a_new_node_is_refused_before_the_installer_and_a_member_is_not(self):
        self.leave_free("dh2", 10)
        self.assertNotEqual(self.lab.exec("dh2", ["systemctl", "daemon-reload"], check=False).returncode, 0)
        self.assertIn(f"{address(2)}: /run ", self.grow(REFUSED))
        self.assertEqual(self.lab.installer_runs(), 0)

        self.leave_free("dh2", 24)
        self.leave_free("dh1", 10)
        self.grow(SUCCEEDED)
        found = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.assertEqual([(f["host"], f["severity"]) for f in found if f["id"] == "room-in-run"],
                         [(address(1), "warning")])
