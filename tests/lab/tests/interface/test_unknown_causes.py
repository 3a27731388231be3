# SPDX-License-Identifier: LGPL-2.1-or-later
"""What could not be found out is said as unknown, and a cause on another host or in another journal file is found."""

import time

from fixtures.history_case import SequenceCase
from support import REFUSED, ROLLED_BACK, LabCase, address

FOUND = 3  # the doctor has found an error
DAMAGE = """systemctl stop dh-etcd
dd if=/dev/urandom of=$(echo /var/lib/etcd/dh/*/member/snap/db) bs=4096 count=2 conv=notrunc status=none
timeout 20 systemctl start dh-etcd; systemctl stop dh-etcd"""
FORGED = "MESSAGE=panic: crc mismatch\nUNIT=dh-etcd.service\n_SYSTEMD_UNIT=dh-etcd.service\n_PID=1\n_UID=0\n"


class Unknown(LabCase):
    seconds = 15
    lab_options = {"hosts": 2, "members": 1, "keys": 100, "switches": {"ca": "same"}}

    def sh(self, script, host="dh1", **options):
        return self.lab.exec(host, ["sh", "-c", script], **options)

    def said(self, *argv, expect):
        done = self.lab.exec("dh1", ["dhetcd", *argv], check=False, timeout=300)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_1_a_throwaway_etcd_that_does_not_start(self):
        self.said("backup", expect=0)
        self.sh("systemctl set-environment ETCD_NAME=other ETCD_DATA_DIR=/nowhere ETCDCTL_DATA_DIR=/nowhere")
        self.said("backup", "--verify", expect=0)
        self.sh("systemctl unset-environment ETCD_NAME ETCD_DATA_DIR ETCDCTL_DATA_DIR")

        self.said("backup", expect=0)
        self.sh("mv /usr/bin/etcd /usr/bin/etcd.real")
        self.addCleanup(self.sh, "mv /usr/bin/etcd.real /usr/bin/etcd")
        self.lab.write("dh1", "/usr/bin/etcd", "#!/bin/sh\necho a library is missing\nexit 1\n", 0o755)
        said = self.said("backup", "--verify", expect=REFUSED)
        self.assertRegex(said, "could not be verified: .*a library is missing")
        self.assertNotIn("damaged", said + self.said("backup", "--list", expect=0))

    def test_2_the_other_end_is_quoted(self):
        for host in ("dh2", "dh1"):
            with self.subTest(host=host):
                self.sh("ip addr add 10.128.1.200/32 dev host0", host)
                self.sh("ip route add 10.128.1.128/25 dev host0 src 10.128.1.200", host)
                try:
                    said = self.said("add", address(2), expect=ROLLED_BACK)
                finally:
                    self.sh("ip addr del 10.128.1.200/32 dev host0", host)
                self.assertRegex(said, "leave from its address 10.128.1.200, about which the etcd of .* logs: .*reject")

    def test_3_the_lines_of_an_etcd_with_a_high_uid(self):
        self.sh("""systemctl stop dh-etcd; old=$(id -u etcd); usermod -u 1500 etcd
            find /etc /var/lib/etcd -uid $old -exec chown -h etcd {} +; useradd -u 1600 forger""")
        self.sh("runuser -u forger -- logger --journald; journalctl --sync", input=FORGED)
        self.assertIn("crc mismatch", self.sh("journalctl _UID=1600").stdout)
        self.assertNotIn("crc mismatch", self.said("doctor", expect=FOUND))

        self.sh(DAMAGE + "; journalctl --sync")
        self.assertIn("invalid database", self.said("doctor", expect=FOUND))


class HungSide(SequenceCase):
    def test_members_that_do_not_answer_are_no_split(self):
        old = ("dh2", "dh3")
        # A leader polls its peers' versions, and etcd 3.5.16 cannot stop while a frozen peer holds such a request.
        cluster = self.lab.members()
        ids = {member["name"]: member["ID"] for member in cluster["members"]}
        if cluster["status"][0]["Status"]["leader"] == ids["etcd-1"]:
            self.lab.etcdctl("dh1", "move-leader", f"{int(ids['etcd-2']):x}")
        backup = self.do("backup")
        for host in old:
            self.lab.exec(host, ["sh", "-ec", "systemctl stop ssh dhetcd-recover.timer dhetcd-history; "
                                              "systemctl kill --signal=STOP dh-etcd"])
        time.sleep(30)  # members that have only just started are stopped without a question
        self.do("restore", "--yes", "--others-are-off", backup)
        for host in old:
            self.lab.exec(host, ["systemctl", "start", "ssh"])

        self.assertEqual(self.findings("cluster-split"), [])
        self.do("backup")
        self.assertFalse(self.state("dh1").get("rivals"))
        self.assertEqual([self.unit(host) for host in old], [["active", "enabled"]] * 2)

        # A stop comes with SIGCONT. A member that woke up and named its leader would count as a side that is in use.
        for host in old:
            self.lab.exec(host, ["sh", "-c", "systemctl kill --signal=KILL dh-etcd; systemctl stop dh-etcd"])
        self.said("recover", "--all")
        self.wait_retired(*old)
