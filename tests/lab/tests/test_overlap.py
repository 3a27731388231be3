# SPDX-License-Identifier: LGPL-2.1-or-later
"""What an addition does early, or keeps for later, to save time: its outcome is the same."""

import json
import threading
import unittest

from support import ROLLED_BACK, At, LabCase, address, members, states

UNIT_STARTING = "MESSAGE_ID=7d4958e842da4a758f6c1cdc7b36dcc5"
UNIT_STARTED = "MESSAGE_ID=39f53479d3a045ac8e11786248231fbf"
UNIT_FAILED = "MESSAGE_ID=d9b373ed55a64feb8242e02dbe79a49c"


class OverlapCase(LabCase):
    lab_options = {"hosts": 3, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "new"}}

    def setUp(self):
        self.before = states(self.lab), members(self.lab)

    def unit(self, name):
        """The newest job's unit for "KIND-STEP-METHOD"."""
        kind, rest = name.split("-", 1)
        return f"dhetcd-{kind}-{self.newest_job()['job']}-{rest}.service"

    def count(self, event, host, name):
        entries = self.lab.exec(host, ["journalctl", "-o", "json", event, f"UNIT={self.unit(name)}"]).stdout
        return len(entries.splitlines())

    def roll_back(self):
        self.assertEqual(self.dhetcd("rollback", "--yes", self.newest_job()["job"]).returncode, 0)
        self.assert_unchanged(*self.before)


class SurveyStays(OverlapCase):
    seconds, independent = 40, True

    def units(self, host):
        """The job's survey units that were started on a host."""
        lines = self.lab.exec(host, ["journalctl", "-o", "json", UNIT_STARTED]).stdout.splitlines()
        ours = f"dhetcd-survey-{self.newest_job()['job']}-"
        return [unit for unit in (json.loads(line).get("UNIT", "") for line in lines) if unit.startswith(ours)]

    def test_for_verify_and_for_root_alone(self):
        def look():
            socket = f"/run/{self.units('dh2')[-1].removesuffix('.service')}/socket"
            self.lab.exec("dh2", ["test", "-S", socket])
            self.assertIn("Permission denied", self.as_user("etcd", "stat", socket, host="dh2").stderr)

        fault = At(self, "run.promote.before-intent", look)
        self.add(address(2))
        fault.done()
        self.assertEqual([len(self.units(host)) for host in ("dh1", "dh2")], [1, 1])
        self.assert_nothing_left()
        self.roll_back()

    def test_is_replaced_if_it_is_gone(self):
        fault = At(self, "run.promote.before-intent", lambda: self.lab.exec("dh2", ["pkill", "-x", "dhetcd-survey"]))
        self.add(address(2))
        fault.done()
        self.assertEqual([len(self.units(host)) for host in ("dh1", "dh2")], [1, 2])
        self.roll_back()

    def test_is_replaced_if_it_hangs(self):
        """The name service hangs once, on a FIFO that has the place of /etc/passwd in the survey's sandbox alone."""
        def block():
            pid = self.lab.exec("dh2", ["pgrep", "-x", "dhetcd-survey"]).stdout.strip()
            self.lab.exec("dh2", ["mkfifo", "/run/hang"])
            self.lab.exec("dh2", ["nsenter", "-t", pid, "-m", "mount", "--bind", "/run/hang", "/etc/passwd"])

        fault = At(self, "run.promote.before-intent", block)
        self.add(address(2))
        fault.done()
        self.assertEqual([len(self.units(host)) for host in ("dh1", "dh2")], [1, 2])
        self.assert_nothing_left()
        self.roll_back()

    def test_sees_what_changed_since_and_ends_with_the_undo(self):
        """The gate tries the future content of these two files, but their present mode."""
        def close():
            for name in ("root/cacert", "schema/endpoints"):
                self.lab.exec("dh2", ["chmod", "0", f"/etc/sysconfig/deephaven/etcd/client/{name}"])

        fault = At(self, "run.add-learner-2.before-intent", close)
        output = self.add(address(2), address(3), expect=ROLLED_BACK)
        fault.done()
        self.assertIn("promote-2: failed", output)
        self.assertIn("cannot read the file cacert", output)
        self.assertIn("cannot read the file endpoints", output)
        self.assert_unchanged(*self.before)

    def test_ends_by_itself(self):
        def wait():
            active = ["systemctl", "is-active", "--quiet", self.units("dh2")[-1]]
            self.lab.exec("dh2", active)
            self.wait("the survey has ended", lambda: self.lab.exec("dh2", active, check=False).returncode != 0, 25)

        fault = At(self, "run.promote.before-intent", wait)
        self.add(address(2))
        fault.done()
        self.roll_back()


class UnitsStandBy(OverlapCase):
    seconds, independent = 140, True
    WAITING = (("dh3", "host-start-2-Enable"), ("dh1", "host-finish-Configure"), ("dh2", "host-finish-Configure"),
               ("dh3", "host-finish-Configure"))

    def unit_states(self):
        return {self.lab.exec(host, ["systemctl", "is-active", self.unit(name)], check=False).stdout.strip()
                for host, name in self.WAITING}

    def add_two(self, between, **options):
        fault = At(self, "run.add-learner-2.before-intent", between)
        self.add(address(2), address(3), **options)
        fault.done()

    def starts(self):
        return [self.count(UNIT_STARTING, *each) for each in self.WAITING]

    def test_and_change_nothing_before_their_calls(self):
        def look():
            self.assertEqual(self.unit_states(), {"activating"})
            self.assertFalse(self.lab.host("dh3").path("/etc/systemd/system/dh-etcd.service").exists())
            self.assertNotIn(address(3), self.lab.read("dh1", "/etc/etcd/dh/latest/config.yaml"))
            socket = f"/var/lib/dhetcd/host/{self.newest_job()['job']}/calls/finish.Configure.standby"
            self.lab.exec("dh2", ["test", "-S", socket])
            self.assertIn("Permission denied", self.as_user("etcd", "stat", socket, host="dh2").stderr)

        self.add_two(look)
        self.assertEqual(self.starts(), [1, 1, 1, 1])
        self.assert_nothing_left()
        self.roll_back()

    def test_are_replaced_if_killed_or_set_up_for_another_folder(self):
        def disturb():
            self.lab.exec("dh3", ["systemctl", "kill", "-s", "KILL", self.unit("host-start-2-Enable")])
            replace = "cd /etc/sysconfig/deephaven; cp -a etcd new; mv etcd /root/old; mv new etcd"
            self.lab.exec("dh2", ["sh", "-ec", replace])

        self.add_two(disturb)
        self.assertEqual(self.starts(), [2, 1, 2, 1])
        self.assert_nothing_left()
        self.roll_back()

    def lose_call(self, meanwhile):
        """The daemon of dh3 dies when Enable has stored its request, and has not woken the unit."""
        def kill():
            try:
                self.wait("the request is stored", lambda: self.is_reached("dh3"), 60)
                meanwhile()
                self.lab.exec("dh3", ["systemctl", "kill", "-s", "KILL", "dhetcdd"])
            finally:
                self.disarm("dh3")

        self.wait_at("host.Enable.stored", "dh3")
        killer = threading.Thread(target=kill)
        killer.start()
        self.add(address(2), address(3))
        killer.join()
        self.assertEqual(self.count(UNIT_STARTING, "dh3", "exec-start-2-enable"), 1)

    def test_are_woken_by_a_repeated_call(self):
        self.lose_call(lambda: None)
        self.assertEqual(self.starts()[0], 1)
        self.roll_back()

    def test_are_replaced_if_a_repeated_call_cannot_wake_them(self):
        socket = "/var/lib/dhetcd/host/*/calls/start-2.Enable.standby"
        self.lose_call(lambda: self.lab.exec("dh3", ["sh", "-c", f"rm {socket}"]))
        self.assertEqual(self.starts()[0], 2)
        self.roll_back()

    def test_end_by_themselves(self):
        self.add_two(lambda: self.wait("they have ended", lambda: self.unit_states() == {"inactive"}, 25))
        self.assertEqual(self.starts(), [2, 2, 2, 2])
        self.roll_back()

    def test_end_with_the_undo_and_have_not_failed(self):
        self.add_two(lambda: self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"]), expect=ROLLED_BACK)
        self.assertEqual(self.starts(), [1, 1, 1, 1])
        self.assertEqual([self.count(UNIT_FAILED, *each) for each in self.WAITING], [0, 0, 0, 0])
        self.assert_unchanged(*self.before)


class GenerateBesideBackup(OverlapCase):
    seconds, independent = 30, True

    def test_runs_once(self):
        def wait():
            self.wait("it has ended", lambda: self.count(UNIT_STARTED, "dh1", "host-generate-Generate") == 1, 60)

        fault = At(self, "run.backup.applied", wait)
        self.add(address(2))
        fault.done()
        self.assertEqual(self.count(UNIT_STARTING, "dh1", "exec-generate-generate"), 1)
        self.roll_back()

    def test_is_stopped_if_the_backup_fails(self):
        def kill_worker():
            self.wait("the generator runs", lambda: self.count(UNIT_STARTING, "dh1", "exec-generate-generate") == 1, 60)
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])

        self.lab.break_script("dh1", "config_generator", "hang")
        try:
            fault = At(self, "run.backup.applied", kill_worker)
            self.add(address(2), expect=ROLLED_BACK)
            fault.done()
        finally:
            self.lab.fix("dh1", "config_generator")
        self.assert_unchanged(*self.before)


class UnpackBesideRestart(OverlapCase):
    seconds = 30

    def test_data_that_was_moved_aside_comes_back(self):
        """The job fails before the step "unpack", whose work is done already."""
        cluster = self.lab.exec("dh1", ["readlink", "/etc/etcd/dh/latest"]).stdout.strip().rstrip("/").split("/")[-1]
        foreign = f"/var/lib/etcd/dh/{cluster}/member/foreign"
        self.lab.exec("dh2", ["mkdir", "-p", foreign])
        slow = "/run/systemd/system/dh-etcd.service.d/slow.conf"
        self.lab.write("dh1", slow, "[Service]\nExecStopPost=/bin/sleep 8\n")
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        self.setUp()

        def kill_worker():
            self.assertFalse(self.lab.host("dh2").path(foreign).exists())
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])

        fault = At(self, "run.trust-new-ca.applied", kill_worker)
        self.add(address(2), expect=ROLLED_BACK, options=["--move-data-aside"])
        fault.done()
        self.assertTrue(self.lab.host("dh2").path(foreign).exists())
        self.assert_unchanged(*self.before)


class TrustIsProved(OverlapCase):
    seconds = 10

    def test_before_the_restart(self):
        trusted = "/etc/etcd/dh/latest/ssl/ca.crt"
        old = self.lab.read("dh1", trusted)
        fault = At(self, "host.Configure.ended", lambda: self.lab.exec("dh1", ["tee", trusted], input=old))
        output = self.add(address(2), expect=ROLLED_BACK)
        fault.done()
        self.assertIn(f"{address(1)}: the trusted-ca-file of peer-transport-security lacks the new CA", output)
        self.assertNotIn("restarting dh-etcd.service", output)
        self.assert_nothing_left()


class HostCalls(LabCase):
    seconds = 10
    lab_options = {"hosts": 1, "members": 1}

    def call(self, name, **request):
        return self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", name, "s",
                                     json.dumps({"job": "0123abcd", **request})], check=False)

    def test_values_that_were_not_written(self):
        """A step writes its files once, so a second call with other values changes nothing."""
        self.assertEqual(self.call("Lock", coordinator=address(1)).stderr, "")
        for _ in range(2):
            self.assertEqual(self.call("Configure", step="finish", values={"max-txn-ops": "200"}).stderr, "")
        self.assertIn("lacks the values", self.call("Configure", step="finish", values={"max-txn-ops": "300"}).stderr)

    def test_standby_only_for_a_change_of_the_locking_job(self):
        self.assertEqual(self.call("Lock", coordinator=address(1)).stderr, "")
        for request in ({"step": "undo", "method": "Undo"}, {"step": "start", "method": "Describe"},
                        {"step": "start", "method": "../Enable"}, {"step": "start"}, {"method": "Enable"}):
            self.assertIn("Standby needs a step", self.call("Standby", **request).stderr, request)
        self.assertIn("0123abcd", self.call("Standby", job="89abcdef", step="start", method="Enable").stderr)
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "list-units", "--no-legend", "dhetcd-host-*"]).stdout, "")


if __name__ == "__main__":
    unittest.main()
