# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd setup does not break a login that was configured manually."""

from fixtures.setup import DROPIN, IDENTITY, SetupCase
from support import REFUSED, SUCCEEDED, address


class ManualLogin(SetupCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def run_setup(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd("setup", "--yes", *argv)
        self.assertEqual(done.returncode, expect, done.stderr)
        return done.stderr

    def assert_reaches(self, *numbers, with_setup_key):
        done = self.dhetcd("plan", *map(address, numbers))
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)
        self.assertEqual(IDENTITY in self.lab.read("dh1", DROPIN), with_setup_key)

    def test_is_kept_until_all_its_hosts_are_named(self):
        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh")

        # Nothing on dh1 tells setup about the two nodes.
        self.assertNotIn("can log in", self.run_setup("--nights"))
        self.assert_reaches(2, 3, with_setup_key=False)

        self.sh("dh1", f"ssh-keyscan {address(3)} >>/etc/dhetcd/known_hosts")
        self.assertIn(address(3), self.run_setup(address(2)))
        self.assert_reaches(2, 3, with_setup_key=False)
        before = self.files()
        self.run_setup(address(2))
        self.assertEqual(self.files(), before)

        # Now dh2 accepts only the key of setup and the operator's, and dh3 does not accept the key of setup.
        self.sh("dh1", "rm /root/.ssh/id_ed25519; ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519")
        operator = self.lab.read("dh1", "/root/.ssh/id_ed25519.pub")
        self.lab.write("dh2", "/root/.ssh/authorized_keys", operator, 0o600)
        self.assertIn(address(3), self.run_setup(address(2), expect=REFUSED))
        self.assert_reaches(3, with_setup_key=False)

        self.sh("dh3", f"echo '{operator}' >>/root/.ssh/authorized_keys")
        self.run_setup(address(2), address(3))
        self.assert_reaches(2, 3, with_setup_key=True)
