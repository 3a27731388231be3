# SPDX-License-Identifier: LGPL-2.1-or-later
"""A member is removed, or replaced while its etcd is dead. Its host stays up, with its timers."""

import json

from dhlab import by_hand
from support import RealHostCase, address

OLD, NEW = address(3), address(4)
DAMAGE_WAL = """for f in /var/lib/etcd/dh/*/member/wal/*.wal; do
    dd if=/dev/urandom of=$f bs=4k count=1 conv=notrunc status=none
done
systemctl kill -s KILL dh-etcd"""


class FormerMember(RealHostCase):
    seconds = 90
    lab_options = {"hosts": 4, "members": 3, "keys": 20}

    def sh(self, host, script):
        return self.lab.exec(host, ["bash", "-ec", script], timeout=300).stdout

    def night(self, host):
        """Returns the host's mail after its two timers have fired."""
        self.sh(host, "systemctl start dhetcd-backup.service dhetcd-doctor.service")
        self.wait("the notifications", lambda: not self.sh(host, "systemctl list-jobs --no-legend 'dhetcd-*'").strip())
        return by_hand.mail(self.lab, host)

    def test_sends_one_mail(self):
        by_hand.catch_mail(self.lab, "dh1", "dh2", "dh3")
        self.assertIn("verified a backup", self.night("dh1"))
        self.assertNotIn("Job ", self.night("dh2"))

        self.assertEqual(self.dhetcd("remove", "--yes", OLD).returncode, 0)
        for member in "dh1", "dh2":
            self.lab.cut_link("dh3", member)
        mail = self.night("dh3")
        self.assertEqual(mail.count("Subject:"), 1, mail)
        self.assertIn("no longer a member", mail)
        self.assertEqual(self.night("dh3"), mail)
        found = json.loads(self.dhetcd("doctor", "--json=short", host="dh3").stdout)
        self.assertEqual([(one["id"], one["command"]) for one in found], [("former-member", "dhetcd history")])

    def test_dead_etcd_is_stopped(self):
        self.sh("dh3", DAMAGE_WAL)
        done = self.dhetcd("replace", "--yes", OLD, NEW)
        self.assertEqual(done.returncode, 0, done.stderr)

        self.assertNotRegex(self.sh("dh1", f"dhetcd show {self.newest_job()['job']}"), "is back|unreachable")
        state = self.sh("dh3", "systemctl show --value -p UnitFileState -p ActiveState dh-etcd").split()
        self.assertIn("disabled", state)
        self.assertNotIn("activating", state)
        self.assertIn(NEW, self.sh("dh3", "cat /etc/sysconfig/deephaven/etcd/client/root/endpoints"))
