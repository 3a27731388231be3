# SPDX-License-Identifier: LGPL-2.1-or-later
"""The disk with etcd's data is not mounted yet, is mounted late, or is closed to etcd. Directories stand in for
disks."""

import json

from dhlab import by_hand
from support import FOUND, REFUSED, ROLLED_BACK, STOP_DAEMON, SUCCEEDED, LabCase, address

UNITS = "/etc/systemd/system"
MOUNT = "[Mount]\nWhat=/srv/disk\nWhere=/var/lib/etcd\nOptions=bind\n"
AUTOMOUNT = "[Automount]\nWhere=/var/lib/etcd\n"
DROP_INS = f"{UNITS}/dh-etcd.service.d"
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


class LateDisk(CoveredCase):
    lab_options = {**CoveredCase.lab_options, "hosts": 3}

    def mount(self, host, where="/var/lib/etcd", install="WantedBy=local-fs.target"):
        unit = self.sh(f"systemd-escape --path --suffix=mount '{where}'", host).strip()
        escaped = where.replace("%", "%%")
        self.lab.write(host, f"{UNITS}/{unit}",
                       f"[Mount]\nWhat=/srv/disk\nWhere={escaped}\nOptions=bind\n[Install]\n{install}\n")
        self.sh(f"{STOP_DAEMON}; install -d /srv/disk; systemctl enable --now '{unit}'", host)
        return unit

    def waits_for(self, unit, host="dh2"):
        return all(unit.replace("\\", "") in self.sh(f"systemctl show -p {name} dh-etcd", host).replace("\\", "")
                   for name in ("Requires", "After"))

    def findings(self):
        found = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        return [(f["id"], f["host"]) for f in found if f["id"] in ("data-mount", "next-boot", "data-unreachable")]

    def test_etcd_waits_for_its_disk(self):
        unit = self.mount("dh2")
        self.sh("chown 4242:4242 /var/lib/etcd; chmod 750 /var/lib/etcd")
        self.add(address(2), expect=REFUSED)
        advised = json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)["next"][0]
        self.sh(advised["command"])

        # The disk of the other node is behind a link, and its name needs escaping.
        other = self.mount("dh3", "/srv/my 100% disk")
        self.sh("rm -rf /var/lib/etcd; ln -s '/srv/my 100% disk' /var/lib/etcd", "dh3")

        self.sh("sed -i '1a exit 1' /usr/illumon/latest/install/etcd/enable_dh_etcd_systemd.sh")
        self.add(address(2), address(3), expect=ROLLED_BACK)
        self.sh(f"test ! -e {DROP_INS} && sed -i 2d /usr/illumon/latest/install/etcd/enable_dh_etcd_systemd.sh")

        self.add(address(2), address(3))
        self.assertTrue(self.waits_for(unit))
        self.assertTrue(self.waits_for(other, "dh3"))
        self.sh(f"test ! -e {DROP_INS}", "dh1")
        self.assertEqual(self.findings(), [])

        # A mount that the boot requires needs no drop-in.
        self.sh(f"rm -r {DROP_INS}; systemctl add-requires local-fs.target {unit}; systemctl daemon-reload")
        self.assertEqual(self.findings(), [])

        self.sh(f"rm {UNITS}/local-fs.target.requires/{unit}; systemctl daemon-reload")
        self.assertEqual(self.findings(), [("data-mount", address(2))])
        started = self.etcd_started("dh2")
        self.dhetcd("doctor", "--fix")
        self.assertEqual(self.findings(), [])
        self.assertTrue(self.waits_for(unit))
        self.assertEqual(self.etcd_started("dh2"), started)

        self.sh(f"rm {UNITS}/{unit}; systemctl daemon-reload")
        self.assertEqual(self.findings(), [("next-boot", address(2))])
