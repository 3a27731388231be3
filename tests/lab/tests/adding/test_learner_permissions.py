# SPDX-License-Identifier: LGPL-2.1-or-later
"""A member of etcd 3.5.5 that joins by a raft snapshot drops the writes of every user but root until its restart."""

from support import ROLLED_BACK, RealHostCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
WRITE = ("/usr/bin/env ETCD_CLIENT=acl-rw /usr/illumon/latest/bin/etcdctl.sh "
         f"--endpoints https://{address(1)}:2379 put /acl/new written")


class Permissions(RealHostCase):
    seconds = 80
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "etcd_version": "3.5.5", "switches": {"ca": "same"}}

    def setUp(self):
        """The member compacts its log. Without info lines, the step "start" does not restart the learner."""
        super().setUp()
        for count in (1, 10000):
            self.lab.exec("dh1", ["sed", "-i", f"s/^snapshot-count:.*/snapshot-count: {count}/; "
                                  "s/^log-level:.*/log-level: warn/", CONFIG])
            self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])
            self.lab.etcdctl("dh1", "put", "/tick", "tock")

    def assert_written(self, *numbers):
        for number in numbers:
            read = self.lab.etcdctl("dh1", "get", "/acl/new", endpoints=f"https://{address(number)}:2379")
            self.assertIn("written", read.stdout, number)
        self.assertEqual(self.lab.etcdctl("dh1", "get", "--prefix", "dhetcd/").stdout, "")
        self.check_writes()

    def test_new_members_apply_every_users_writes(self):
        said = " ".join(self.dhetcd("plan", address(2), address(3)).stdout.split())
        self.assertIn("to 3.5.28 or later", said)
        self.add(address(2), address(3))
        self.lab.exec("dh1", WRITE.split())
        self.assert_written(1, 2, 3)

    def test_a_learner_that_has_dropped_a_write_is_not_promoted(self):
        self.lab.write("dh2", "/run/systemd/system/dh-etcd.service.d/w.conf", f"[Service]\nExecStartPost=+{WRITE}\n")
        said = self.add(address(2), expect=ROLLED_BACK)
        print(said)
        self.assertIn("etcd#14571", said)
        self.assert_voters(1)
        self.assert_written(1)
