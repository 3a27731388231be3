# SPDX-License-Identifier: LGPL-2.1-or-later
"""A file system that is not mounted yet would hide etcd's data after the next boot. Directories stand in for disks."""

import json
import unittest

from support import FOUND, REFUSED, STOP_DAEMON, SUCCEEDED, LabCase, address

from dhlab import by_hand

UNITS = "/etc/systemd/system"
MOUNT = "[Mount]\nWhat=/srv/disk\nWhere=/var/lib/etcd\nOptions=bind\n"
AUTOMOUNT = "[Automount]\nWhere=/var/lib/etcd\n"
INSTALL = "[Install]\nWantedBy=multi-user.target\n"
RESET = f"""{STOP_DAEMON}
systemctl disable --now var-lib-etcd.automount || true
systemctl disable --now var-lib-etcd.mount || true
umount /var/lib/etcd || true
rm -f /etc/fstab {UNITS}/var-lib-etcd.*; systemctl daemon-reload; systemctl reset-failed"""


class CoveredCase(LabCase):
    seconds, independent = 30, True
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def sh(self, script, host="dh2"):
        return by_hand.sh(self.lab, host, script)

    def fstab(self, *lines, host="dh2"):
        self.lab.write(host, "/etc/fstab", "".join(f"{line}\n" for line in lines))

    def setUp(self):
        self.sh("install -d -o etcd -g etcd /srv/disk")


class NewNode(CoveredCase):
    def setUp(self):
        super().setUp()
        self.addCleanup(self.sh, RESET)

    def assert_plan(self, refused_for=None):
        done = self.dhetcd("plan", address(2))
        said = " ".join((done.stdout + done.stderr).split())
        self.assertEqual(done.returncode, REFUSED if refused_for else SUCCEEDED, said)
        if refused_for:
            self.assertIn(f"{address(2)}: {refused_for} ", said)

    def test_lines_of_fstab(self):
        own = f"/var/lib/etcd/dh/{by_hand.cluster_id(self.lab, 'dh1')}"
        for where, options, refused in (("/var/lib/etcd", "defaults,nofail", True),
                                        ("/var/lib", "defaults", True),
                                        (own, "defaults", True),
                                        (f"{own}/member/wal", "defaults", True),
                                        ("/var/lib/etcd", "noauto,x-systemd.automount", True),
                                        ("/var/lib/etcd", "noauto,x-systemd.wanted-by=multi-user.target", True),
                                        ("/var/lib/etcd", "noauto", False),
                                        ("/var/lib/etcd/dh/c0ther", "defaults", False),
                                        ("/var/lib/etcd/backups", "defaults", False),
                                        ("/var/lib/etcd2", "defaults", False)):
            with self.subTest(where=where, options=options):
                self.fstab(f"LABEL=etcd {where} xfs {options} 0 0")
                self.assert_plan(where if refused else None)

    def test_a_masked_mount_is_accepted(self):
        self.fstab("LABEL=etcd /var/lib/etcd xfs defaults 0 0")
        self.sh("systemctl mask var-lib-etcd.mount")
        self.assert_plan()

    def test_the_source_of_a_bind_mount(self):
        self.fstab("/srv/disk /var/lib/etcd none bind 0 0")
        self.sh(f"{STOP_DAEMON}; mount /var/lib/etcd")
        self.assert_plan()
        self.fstab("/srv/disk /var/lib/etcd none bind 0 0", "LABEL=data /srv xfs nofail 0 0")
        self.assert_plan("/srv")

    def test_a_link_to_the_disk(self):
        self.sh(f"{STOP_DAEMON}; mv /var/lib/etcd /var/lib/etcd.away; ln -s /srv/disk /var/lib/etcd")
        self.addCleanup(self.sh, f"{STOP_DAEMON}; rm /var/lib/etcd; mv /var/lib/etcd.away /var/lib/etcd")
        self.assert_plan()
        self.fstab("LABEL=data /srv xfs nofail 0 0")
        self.assert_plan("/srv")

    def test_mount_units(self):
        self.lab.write("dh2", f"{UNITS}/var-lib-etcd.mount", MOUNT + INSTALL)
        self.assert_plan()
        self.sh("systemctl enable var-lib-etcd.mount")
        self.assert_plan("/var/lib/etcd")
        self.sh(f"{STOP_DAEMON}; systemctl start var-lib-etcd.mount")
        self.assert_plan()

    def test_a_unit_that_systemd_skips_is_accepted(self):
        self.lab.write("dh2", f"{UNITS}/var-lib-etcd.mount", f"[Unit]\nConditionPathExists=/none\n{MOUNT}{INSTALL}")
        self.sh("systemctl enable --now var-lib-etcd.mount")
        self.assert_plan()

    def enable_automount(self):
        self.lab.write("dh2", f"{UNITS}/var-lib-etcd.mount", MOUNT)
        self.lab.write("dh2", f"{UNITS}/var-lib-etcd.automount", AUTOMOUNT + INSTALL)
        self.sh("systemctl enable var-lib-etcd.automount")

    def test_an_automount_that_is_not_started_is_refused(self):
        self.enable_automount()
        self.assert_plan("/var/lib/etcd")

    def test_an_active_automount_is_accepted(self):
        """A container may lack autofs, so tests/lab/vm-tests also adds a node that has an active automount."""
        self.enable_automount()
        if self.lab.exec("dh2", ["systemctl", "start", "var-lib-etcd.automount"], check=False).returncode != 0:
            self.skipTest("this kernel or container has no autofs")
        self.assert_plan()


class AdditionAndDoctor(CoveredCase):
    def findings(self):
        done = self.dhetcd("doctor", "--json=short")
        found = [f for f in json.loads(done.stdout) if f["id"] == "data-covered"]
        if found:
            self.assertEqual(done.returncode, FOUND)
        return [(f["host"], f["severity"]) for f in found]

    def test_the_advised_mount_lets_the_node_join(self):
        self.fstab("/srv/disk /var/lib/etcd none bind,nofail 0 0")
        self.add(address(2), expect=REFUSED)
        advised = json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)["next"][0]
        self.assertEqual(advised["host"], address(2))
        self.sh(advised["command"])

        # The same mistake on a member is an error in the doctor, and does not stop the addition.
        self.fstab("/srv/disk /var/lib/etcd none bind,nofail 0 0", host="dh1")
        self.add(address(2))
        self.assertTrue(list(self.lab.host("dh2").path("/srv/disk").glob("dh/*/member/snap/db")))
        self.assertEqual(self.findings(), [(address(1), "error")])
        self.fstab(host="dh1")
        self.assertEqual(self.findings(), [])


if __name__ == "__main__":
    unittest.main()
