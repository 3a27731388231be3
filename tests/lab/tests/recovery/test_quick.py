# SPDX-License-Identifier: LGPL-2.1-or-later
"""A rollback and a recovery that need no failpoints, so that tests/run can use the demo's build."""

from fixtures.installer import NightCase
from fixtures.site import NEW
from fixtures.units import Units
from support import members, states


class WithoutFailpoints(Units, NightCase):
    seconds = 45
    lab_options = {"hosts": 3, "members": 1, "keys": 30, "switches": {"ca": "new"}}

    def test_rollback_restores_every_byte(self):
        """The first node already votes when the second one fails."""
        before = states(self.lab), members(self.lab)
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "half-fail")
        self.assertNotEqual(self.start(*NEW), 0)
        job = self.shown()
        self.assertEqual((job["state"], job["failed_step"]), ("rolled-back", "start-2"))
        self.assert_unchanged(*before)
        self.lab.check_clients()

    def test_recovery_after_a_power_cut(self):
        before = states(self.lab), members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "hang")
        self.start(NEW[0], options=["--no-block"])
        self.wait("the learner is being started", lambda: self.script_hangs("dh2"))
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        self.assertEqual(self.ended()["state"], "rolled-back")
        self.assert_unchanged(*before)
        self.lab.check_clients()
