# SPDX-License-Identifier: LGPL-2.1-or-later
"""An addition waits out real faults of etcd, ssh, polkit and D-Bus. tests/simulation tries a fault at every call."""

import time

from dhlab import night
from fixtures.faults import FAILPOINTS, UNITS, FaultCase
from fixtures.installer import AT
from fixtures.site import NEW, SiteCase
from support import CONF, ROLLED_BACK, prepare_operators

ENABLE = "enable_dh_etcd_systemd"


class ShortFaults(FaultCase):
    seconds = 80

    def test_polkit_is_down(self):
        prepare_operators(self.lab)
        self.assert_survives("run.unpack.after-intent", self.stopped("dh2", "polkit"), 10)

    def test_bus_restarts_during_a_script(self):
        self.lab.break_script("dh2", ENABLE, "slow-10")
        self.start()
        self.wait("the script runs", lambda: self.script_hangs("dh2"))
        self.typed("systemctl restart dbus", "dh2")
        self.assert_added()
        self.assertEqual(self.script_runs("dh2"), 1)

    def test_learner_whose_unit_does_not_restart(self):
        self.lab.write("dh2", "/run/systemd/system/dh-etcd.service.d/once.conf", "[Service]\nRestart=no\n")
        self.assert_survives("run.start.after-intent", self.stalled("dh1"))
        self.assertEqual(self.script_runs("dh2"), 1)


class NoNeedlessWaits(FaultCase):
    seconds = 40

    def test_stop_during_a_wait(self):
        self.hold_at("run.backup.after-intent")
        self.typed("systemctl stop dh-etcd")
        self.disarm()
        time.sleep(3)
        job = self.newest_job()["job"]
        self.lab.exec("dh1", ["systemctl", "stop", "--no-block", *UNITS])
        self.wait("the rollback starts", lambda: any(e.get("DHETCD_PHASE") == "undo" for e in self.journal(job)), 10)
        self.typed("systemctl start dh-etcd")
        self.assertEqual(self.ended()["state"], "rolled-back")

    def test_script_that_fails_for_another_reason(self):
        self.lab.break_script("dh2", ENABLE, "half-fail")
        self.ends("add", *NEW, expect=ROLLED_BACK)
        self.assertEqual((self.script_runs("dh2"), self.etcd_started("dh2")), (1, 0))


class RejectedLogins(FaultCase):
    seconds = 90

    def test_lasting_rejection_stays_below_a_ban(self):
        """By default, fail2ban acts on the fifth failure."""
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=10\n")
        self.hold_at("run.unpack.after-intent")
        with self.rejecting("dh3", "root"):
            self.typed("pkill -f systemd-stdio-[b]ridge", "dh3")
            self.disarm()
            self.typed("systemctl start dhetcd-recover.service")  # as its timer does every five minutes
            job = self.newest_job()["job"]
            self.wait("the rollback has tried the host",
                      lambda: any(e.get("DHETCD_PHASE") == "undo-failed" for e in self.journal(job)))
            self.assertEqual(self.rejections("dh3"), 4)
        self.assertEqual(self.ended()["state"], "rolled-back")


class ShortFaultsOnSite(FaultCase, SiteCase):
    seconds = 130
    lab_options = {**SiteCase.lab_options, **FAILPOINTS}

    def start(self):
        self.said("grow", "--no-block", AT, *NEW)

    def assert_deephaven_runs(self, installer_runs):
        self.assertEqual(night.not_up(self.lab, night.daemons(self.lab), 0), set())
        self.assertEqual(self.lab.installer_runs(), installer_runs)

    def test_rejected_logins_before_the_last_run(self):
        self.assert_survives("forward.install-again.after-intent", self.rejecting("dh4", "dh_service"))
        self.assertIn(self.rejections("dh4"), (2, 3))
        self.assert_deephaven_runs(2)

    def test_bus_restarts_during_the_installer(self):
        self.insert("half_done", "sudo -n systemctl restart dbus")
        self.start()
        self.assert_added()
        self.assert_deephaven_runs(2)
