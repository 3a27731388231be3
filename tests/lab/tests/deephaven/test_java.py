# SPDX-License-Identifier: LGPL-2.1-or-later
"""Jobs beside jetcd, the library of Deephaven's clients. A running client has read its folder before the job, and a new
one reads it afterwards. What the job says about them must be what happens."""

import json
import re
import time

from dhlab import clients, jetcd
from support import ROLLED_BACK, SUCCEEDED, RealHostCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
LEASE = 45  # seconds; jetcd renews a lease after a third of that
SILENCE = 20  # seconds after which a client that has not written counts as cut off


class JavaCase(RealHostCase):
    seconds, jetcd = 120, True

    def start(self, name, **options):
        client = jetcd.JavaClient(self.lab, name, lease=LEASE, **options)
        self.addCleanup(client.stop)
        if options.get("idle"):
            client.wait_for("renewed")
        else:
            client.wait_working()
        return client

    def job(self, *argv, host="dh1"):
        done = self.dhetcd(*argv, host=host)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def assert_goes_on(self, client, host="dh1"):
        client.wait_working()
        self.assertTrue(client.has_lease(host))
        self.assertEqual(client.events("lease-ended"), [])

    def assert_cut_off(self, client):
        since = time.monotonic()
        client.wait_for("write-failed", since + SILENCE)
        self.assertEqual(client.events("wrote", since), [])

    def break_connections(self):
        """A client reads no file when it connects again, but it verifies the server's certificate anew."""
        self.lab.net.destroy(f"--net={self.lab.net.path}", ["dport", "=", ":2379"])


class OneMember(JavaCase):
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "etcd_version": "3.5"}

    def test_addition(self):
        running, idle = self.start("running"), self.start("idle", idle=True)
        self.assertRegex(self.job("plan", address(2), address(3)), "lease .* if the client only renews it")
        said = self.job("add", address(2), address(3))
        self.assert_goes_on(running)
        idle.wait_for("lease-ended")
        self.wait("etcd has ended the lease too", lambda: not idle.has_lease())

        self.assertRegex(said, "restarted to see the new list of members")
        new = self.start("new")
        self.lab.cut_power("dh1")
        self.assert_goes_on(new, "dh2")
        self.assert_cut_off(running)

    def test_failed_addition(self):
        running = self.start("running")
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.assertIn("can lose its lease", self.job("plan", address(2), address(3)))
        self.add(address(2), address(3), expect=ROLLED_BACK)
        self.assert_goes_on(running)
        self.start("new")

    def test_rollback(self):
        before = self.start("before")
        self.add(address(2), address(3))
        between = self.start("between")
        self.job("rollback", "--yes", self.newest_job()["job"])
        self.assert_goes_on(before)
        self.assert_goes_on(between)
        self.start("new")

    def test_the_doctor_accepts_the_names_that_java_accepts(self):
        folder = f"{clients.CLIENTS}/root"
        certificate, key = (re.search(rf"client-transport-security:(?s:.*?) {name}-file: (\S+)",
                                      self.lab.read("dh1", CONFIG))[1] for name in ("cert", "key"))
        authority = self.lab.read("dh1", f"{folder}/authority").strip()
        for more, accepted in (("", True), (",DNS:other.test", False)):
            self.lab.exec("dh1", ["sh", "-ec", f"""
                openssl req -x509 -key {key} -subj /CN={authority} -addext subjectAltName=IP:{address(1)}{more} \
                    -days 999 -out /root/new.crt
                tee -a {clients.CLIENTS}/*/cacert </root/new.crt >{certificate}"""])
            findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
            self.assertEqual("client-broken" not in [f["id"] for f in findings], accepted, findings)
            client = jetcd.JavaClient(self.lab, f"accepted-{accepted}", idle=True)
            self.addCleanup(client.stop)
            client.wait_for("renewed" if accepted else "start-failed")


class ThreeMembers(JavaCase):
    lab_options = {"hosts": 4, "members": 3, "keys": 100, "etcd_version": "3.5"}

    def test_remove(self):
        running, idle = self.start("running"), self.start("idle", idle=True)
        for argv in (["plan", "remove"], ["remove", "--yes"]):
            self.assertRegex(self.job(*argv, address(3)), "lease .* its login has expired .* loses a watch")
        self.assert_goes_on(running)
        idle.wait_for("renewed", time.monotonic())
        self.start("new")

    def test_replace(self):
        running, idle = self.start("running"), self.start("idle", idle=True)
        self.assertRegex(self.job("plan", "replace", address(3), address(4)), "No etcd outage.* only renews it")
        self.assertRegex(self.job("replace", "--yes", address(3), address(4)), "restarted to see the new list")
        self.assert_goes_on(running)
        idle.wait_for("lease-ended")
        self.start("new", host="dh4")

    def test_renew(self):
        running = self.start("running")
        self.assertIn("cannot reconnect until it is restarted", self.job("plan", "renew", "--json=short"))
        self.assertRegex(self.job("renew", "--yes"), "Restart the Deephaven processes .* new CA")
        self.assert_goes_on(running)
        new = self.start("new")
        self.break_connections()
        self.assert_goes_on(new)
        self.assert_cut_off(running)

    def test_renew_in_two_phases(self):
        self.job("renew", "--yes", "--first-phase")
        restarted = self.start("restarted")
        self.job("renew", "--yes", "--continue")
        self.break_connections()
        self.assert_goes_on(restarted)

    def test_restore(self):
        running = self.start("running")
        backup = json.loads(self.job("backup", "--json=short", "--quiet"))["job"]
        late = self.start("late")
        said = self.job("restore", "--yes", backup)
        self.assertRegex(said, "lost, including leases .* watchers get an error .* processes must be restarted")
        since = time.monotonic()
        self.start("new")
        self.assertFalse(late.has_lease())

        self.wait("the watch is told of the gap", lambda: any("compacted" in event.detail
                                                              for event in running.events("watch-failed")), 180)
        running.wait_for("wrote", time.monotonic())
        self.assertEqual(running.events("saw", since), [])
