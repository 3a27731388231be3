# SPDX-License-Identifier: LGPL-2.1-or-later
"""An addition waits out real faults of etcd, ssh, polkit and D-Bus. tests/simulation tries a fault at every call."""

import contextlib
import time
import unittest

from support import CONF, ROLLED_BACK, prepare_operators
from dhlab import night
from test_vendor_night import NEW, SiteCase
from test_whole_night import AT, NightCase

FAILPOINTS = {"meson_options": ["-Dfailpoints=true"]}
UNITS = [f"dhetcd-add@{node}" for node in NEW]
ENABLE = "enable_dh_etcd_systemd"


class FaultCase(NightCase):
    lab_options = {"hosts": 3, "members": 1, "keys": 20, "switches": {"ca": "same"}, **FAILPOINTS}

    @contextlib.contextmanager
    def between(self, host, begin, end):
        self.typed(begin, host)
        yield
        self.typed(end, host)

    @contextlib.contextmanager
    def offline(self, host):
        self.lab.cut_link(host)
        yield
        self.lab.fix_link(host)

    def stopped(self, host, units):
        return self.between(host, f"systemctl mask --runtime --now {units}",
                            f"systemctl unmask --runtime {units}; systemctl start --no-block {units}")

    def stalled(self, host):
        return self.between(host, "pkill -STOP -x etcd", "pkill -CONT -x etcd")

    def rejecting(self, host, user):
        return self.between(host, f"sed -i '1i account requisite pam_succeed_if.so user != {user}' /etc/pam.d/sshd",
                            "sed -i 1d /etc/pam.d/sshd")

    def rejections(self, host):
        """journald cannot tell the unit of a process that exits right after its message, so none is selected."""
        return self.lab.journal(host).count("by PAM account configuration")

    def start(self):
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", *UNITS])

    def hold_at(self, point):
        self.wait_at(point)
        self.start()
        self.wait(f"the worker is at {point}", self.is_reached, 300)

    def assert_survives(self, point, fault, seconds=30):
        self.hold_at(point)
        with fault:
            self.disarm()
            time.sleep(seconds)
        return self.assert_added()

    def assert_added(self):
        job = self.ended()
        self.assertEqual(job["state"], "succeeded", job["text"])
        self.assert_voters(3)
        self.lab.check_clients(complete=True)
        return job

    def script_runs(self, host):
        starts = self.lab.journal(host, "-o", "json", "MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5")
        return sum("-enable.service" in line for line in starts.splitlines())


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


if __name__ == "__main__":
    unittest.main()
