# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the host's system does by itself: at its next boot, and after an upgrade of its packages."""

from dhlab import extras
from support import REFUSED, ROLLED_BACK, STOP_DAEMON, SUCCEEDED, LabCase, address

REPLACE_LIBC = "l=$(readlink -f /usr/lib/*/libc.so.6); cp -p $l $l.new; mv $l.new $l"


class DistributionCase(LabCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def sh(self, host, script):
        return self.lab.exec(host, ["sh", "-ec", script]).stdout

    def plan(self, expect=SUCCEEDED):
        done = self.dhetcd("plan", address(2))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())


class NextBoot(DistributionCase):
    seconds, independent = 15, True

    def test_other_etcd(self):
        self.sh("dh2", "systemctl unmask etcd; systemctl enable etcd")
        self.assertIn("etcd.service is stopped, but enabled", self.add(address(2), expect=REFUSED))
        self.sh("dh2", "systemctl start etcd")
        self.assertIn("systemctl disable --now etcd.service", self.plan(REFUSED))
        self.sh("dh2", "systemctl disable --now etcd.service")
        self.assertNotIn("etcd.service is", self.plan())

    def test_warnings(self):
        self.assertNotIn("next boot", self.plan())

        self.sh("dh1", "systemctl disable dh-etcd")
        self.sh("dh2", f"{STOP_DAEMON}; systemctl disable dhetcd-recover.service; mount -t tmpfs data /var/lib/etcd")
        said = self.plan()
        for words in ("not enabled for the next boot", "/var/lib/etcd, a file system in memory",
                      "dhetcd-recover.service is not enabled"):
            self.assertIn(words, said)
        self.sh("dh1", "systemctl enable dh-etcd")
        self.sh("dh2", f"{STOP_DAEMON}; systemctl enable dhetcd-recover.service; umount /var/lib/etcd")

        # An overlay is the only other file system that a container can make.
        self.sh("dh2", "mkdir /run/disk; mount -t tmpfs disk /run/disk; cd /run/disk; mkdir lower upper work; "
                       "mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work disk /var/lib/etcd")
        self.addCleanup(self.sh, "dh2", f"{STOP_DAEMON}; umount /var/lib/etcd; : >/etc/fstab")
        self.assertIn("/var/lib/etcd, which neither /etc/fstab nor a unit file mounts", self.plan())
        self.sh("dh2", "echo 'disk /var/lib/etcd overlay noauto' >/etc/fstab; systemctl daemon-reload")
        self.assertNotIn("next boot", self.plan())
        self.sh("dh2", "echo 'disk /var/lib/etcd/ overlay defaults' >/etc/fstab")
        self.assertNotIn("next boot", self.plan())


class Needrestart(DistributionCase):
    seconds = 40

    def test_during_a_job(self):
        extras.install(self.lab.host("dh1"), "needrestart")
        self.lab.break_script("dh1", "config_generator", "hang")
        job = self.dhetcd("add", "--no-block", address(2)).stdout.strip()
        self.wait("the script hangs", lambda: self.lab.exec("dh1", ["pgrep", "-x", "sleep"]), 60)

        said = self.sh("dh1", f"{REPLACE_LIBC}; needrestart -l -r l 2>&1")
        to_restart, deferred = said.split("being deferred")
        self.assertIn(f"dhetcd-job-{job}.service", deferred)
        self.assertNotIn("dhetcd-", to_restart)

        # Another program may restart the unit all the same.
        self.sh("dh1", f"systemctl --no-block restart dhetcd-job-{job}.service")
        done = self.dhetcd("watch", job)
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.assertIn("nobody canceled the job", self.job(job)["text"])
