# SPDX-License-Identifier: LGPL-2.1-or-later
"""Odd backups, small disks and broken members, as far as the table of tests/lab/states does not have them."""

import json
import os

from dhlab import etcd, odd
from dhlab.client import Client
from dhlab.run import run
from fixtures.restore import KEY, RestoreCase
from support import CONF, FOUND, REFUSED, STOP_DAEMON, address

LAB = {"hosts": 1, "members": 1, "keys": 30, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}


class BadDayCase(RestoreCase):
    def setUp(self):
        super().setUp()
        self.scene = odd.Scene(self.lab, self.lab.hosts, self.lab.hosts[-1])
        self.sh, self.etcdctl = self.scene.sh, self.scene.etcdctl

    def findings(self, name):
        return [f for f in json.loads(self.dhetcd("--json=short", "doctor").stdout) if f["id"] == name]

    def is_open(self):
        argv = ["etcdctl", f"--cacert={odd.CLIENTS}/root/cacert", "--endpoints=https://127.0.0.1:2379", "get", KEY]
        return self.lab.exec("dh1", argv, check=False).returncode == 0


class OddBackups(BadDayCase):
    seconds = 20
    lab_options = LAB

    def test_1_damaged_database(self):
        backup = self.backup()
        self.scene.fail_to_start(f"dd if=/dev/urandom of={odd.DATA}/member/snap/db bs=4096 count=2 conv=notrunc")
        self.assertRegex(self.findings("data-damaged")[0]["command"], f"^dhetcd restore {backup}")
        advised = f"rescue --from-snapshot={backup} --yes-i-lose-quorum"
        self.assertRegex(self.run_dhetcd("rescue", "--yes-i-lose-quorum", expect=REFUSED),
                         f"invalid database.*: dhetcd {advised}\n")
        self.run_dhetcd(*advised.split())
        self.assert_restored(1)

    def test_2_empty_open_and_with_an_alarm(self):
        odd.empty(self.scene)
        odd.corrupt(self.scene)
        odd.auth_off(self.scene)
        self.etcdctl("snapshot", "save", "/root/odd")
        self.etcdctl("alarm", "disarm")
        self.assertIn("auth enable", self.run_dhetcd("doctor", expect=FOUND))
        self.etcdctl("auth", "enable")
        self.etcdctl("put", KEY, "later")

        self.assertIn("It will be enabled", self.restore("/root/odd"))
        self.assertEqual((self.value(KEY), self.etcdctl("alarm", "list"), self.is_open()), ("", "", False))
        self.etcdctl("put", KEY, "afterwards")


class OddBackupsOldest(OddBackups):
    lab_options = {**LAB, "etcd_version": "3.4.23"}

    def test_3_on_later_versions(self):
        """Each later etcd restores the backups of all earlier ones."""
        backups = {}
        for version in ("3.5.16", "3.5.30"):
            self.etcdctl("put", KEY, f"before {version}")
            backups[self.backup()] = f"before {version}"
            self.sh("systemctl stop dh-etcd")
            run(["cp", "-r", "--remove-destination", f"{etcd.layer(version)}/usr", str(self.scene.odd.path("/"))])
            self.sh(f"etcd --version | grep {version}; systemctl start dh-etcd")
            for backup, value in backups.items():
                self.restore(backup)
                self.assertEqual(self.value(KEY), value)


class OddBackupsOn3530(OddBackups):
    lab_options = {**LAB, "etcd_version": "3.5.30"}


class OneMember(BadDayCase):
    seconds = 20
    lab_options = LAB

    def test_1_each_ca_has_a_new_name(self):
        self.lab.set_switch("dh1", ca="new")
        self.sh("sed -i \"s/'Deephaven etcd CA'/'Second CA'/\" /usr/illumon/latest/install/etcd/certificates.sh")
        self.assertIn("names each CA anew", self.run_dhetcd("renew", "--yes", expect=REFUSED))
        self.run_dhetcd("renew", "--yes", "--force")
        self.assertIn("Second CA", self.sh(f"openssl x509 -noout -issuer -in {odd.SSL}/server.crt"))

    def test_2_no_room_for_a_copy(self):
        """The data directory is a volume of its own, on which less is free than the database has."""
        self.sh(f"{STOP_DAEMON} dh-etcd; mv {odd.DATA}/member /root; "
                f"mount -t tmpfs -o size=600M,mode=700,uid=etcd,gid=irisadmin data {odd.DATA}; "
                f"mv /root/member {odd.DATA}; systemctl start dh-etcd")
        client = Client(self.lab)
        self.addCleanup(client.close)
        for _ in range(900):
            client.put("/history", os.urandom(50_000))
        self.sh(f"cd {odd.DATA}; fallocate -l $(($(df --output=avail -m . | tail -1) - 20))M filler")
        self.addCleanup(self.sh, f"rm {odd.DATA}/filler")
        self.run_dhetcd("defrag", "--compact", "--yes")
        self.assertLess(int(self.sh(f"stat -c %s {odd.DATA}/member/snap/db")), 4 << 20)

    def test_3_old_data(self):
        self.assertIn("delete the old data: dhetcd prune-data", self.restore(self.backup()))
        job = self.newest_job()["job"]
        self.sh("cd /var/lib/etcd/dh; mkdir mine a.dhetcd-0badcafe.start; touch mine/file; "
                "ln -s mine link.dhetcd-0badcafe.start")
        self.assertEqual(len(self.findings("data-set-aside")), 2)
        self.assertRegex(self.run_dhetcd("plan", "prune-data"), rf"restore-stage: \d\d+ MiB, of job {job}, 2\d\d\d-")
        self.assertIn("--yes", self.run_dhetcd("prune-data", expect=REFUSED))
        self.assertIn("in 1 directory", self.run_dhetcd("prune-data", "--yes", "--of-job=0badcafe"))

        self.sh("systemctl stop dh-etcd")
        self.clients_work = False
        self.assertIn("may hold the last usable data", self.run_dhetcd("prune-data", "--yes"))
        self.assertEqual(self.sh(f"systemctl start dh-etcd; ls -A {odd.DATA}; ls /var/lib/etcd/dh/mine"),
                         "member\nfile\n")
        self.assertIn("no host that answers has data", self.run_dhetcd("prune-data", "--yes"))

    def test_4_backup_without_root(self):
        self.etcdctl("auth", "disable")
        self.etcdctl("user", "revoke-role", "root", "root")
        self.etcdctl("snapshot", "save", "/root/odd")
        self.etcdctl("user", "grant-role", "root", "root")
        self.etcdctl("auth", "enable")
        self.assertIn("dhetcd restore --without-authentication /root/odd", self.restore("/root/odd", expect=REFUSED))
        self.assertFalse(self.is_open())
        self.assertIn("stays off", self.restore("--without-authentication", "/root/odd"))
        self.assertTrue(self.is_open())


class BrokenMember(BadDayCase):
    seconds = 70
    lab_options = {**LAB, "hosts": 3, "members": 3}

    def locked_hosts(self):
        return {host.name for host in self.lab.hosts if host.path("/var/lib/dhetcd/host/lock.json").exists()}

    def test_1_unit_does_not_start(self):
        """No trial sees that. The job fails on another member, then on its own. Only that host may stay locked,
        until the cause is mended."""
        backup, drop_in = self.backup(), "/etc/systemd/system/dh-etcd.service.d/broken.conf"
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=1\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        for host in (self.lab.host("dh3"), self.lab.host("dh1")):
            self.lab.etcdctl("dh2", "del", KEY)
            host.write(drop_in, "[Service]\nExecStartPre=/bin/false\nRestart=no\n")
            self.restore(backup, expect=1)
            job = self.newest_job()
            self.assertEqual(job["state"], "failed")
            self.assertIn(f"{host.address}: start failed", job["text"])
            self.assertTrue(self.value(KEY, "dh2"))
            self.wait("the other hosts are unlocked", lambda host=host: self.locked_hosts() <= {host.name})
            self.sh(f"rm {drop_in}; systemctl daemon-reload; systemctl reset-failed; systemctl start dh-etcd", host)
            self.wait("no host is locked", lambda: not self.locked_hosts())
            self.assert_restored(3)

    def test_2_left_out(self):
        backup, option = self.backup(), f"--leave-out={address(3)}"
        self.assertIn("while its etcd runs", self.restore(option, backup, expect=REFUSED))
        self.scene.fail_to_start(f"echo broken >{odd.SSL}/peer.key")
        started = self.etcd_started("dh1")
        self.assertRegex(self.restore(backup, expect=REFUSED),
                         f"(?s)failed to find any PEM data.*dhetcd restore {option} {backup}")
        self.assertEqual(self.etcd_started("dh1"), started)
        self.restore(option, backup)
        self.assert_restored(2)
        self.wait("dh3 is retired", lambda: self.unit("dh3", "is-enabled") == "disabled")
