# SPDX-License-Identifier: LGPL-2.1-or-later
"""What "dhetcd setup" refuses to do, so that it gives no rights away and locks nobody out."""

from fixtures.setup import DROPIN, SetupCase
from support import REFUSED, address


class SetupGuards(SetupCase):
    seconds = 30
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def test_1_sudo_allows_only_dhetcd(self):
        self.sh("dh1", "useradd bob; echo 'bob ALL=NOPASSWD: /usr/bin/dhetcd' >/etc/sudoers.d/bob")
        before = self.files()
        done = self.sh("dh1", "runuser -u bob -- sudo dhetcd setup --yes dh2", check=False)
        self.assertEqual(done.returncode, REFUSED, done.stderr)
        self.assertIn("whose sudo rules allow /bin/sh", done.stderr)
        self.assertEqual(self.files(), before)

    def test_1_sudo_has_noexec(self):
        self.sh("dh1", "useradd carol; echo 'carol ALL=NOPASSWD:NOEXEC: ALL' >/etc/sudoers.d/carol")
        before = self.files()
        done = self.sh("dh1", "runuser -u carol -- dhetcd setup --yes", check=False)
        self.assertIn('"noexec"', done.stderr)
        self.assertEqual(self.files(), before)
        self.assertIn("0 jobs", self.sh("dh1", "script -qc 'runuser -u carol -- sudo dhetcd list' /dev/null").stdout)

    def test_2_another_account_is_refused(self):
        self.prepare()
        self.type("dhetcd setup --yes dh2")
        before = self.lab.read("dh2", DROPIN)

        self.lab.all(lambda host: host.exec(["useradd", "--create-home", "svc"]))
        self.sh("dh1", "echo 'DenyUsers svc' >/etc/ssh/sshd_config.d/01-deny.conf; systemctl reload ssh")
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/zz-user.conf", "[ssh]\nUser=svc\n")
        self.assertIn(f"{address(2)} cannot log in to {address(1)}", self.type("dhetcd setup --yes dh2", REFUSED))
        self.assertEqual(self.lab.read("dh2", DROPIN), before)
