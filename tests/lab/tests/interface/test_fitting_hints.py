# SPDX-License-Identifier: LGPL-2.1-or-later
"""A hint appears for the error that it can fix, and not for other failures of the same call."""

import json

from fixtures.installer import AT
from fixtures.installer_files import DIR
from fixtures.site import NEW, SCRIPT, TAKE_SUDO, SiteCase
from support import REFUSED

ROOT_CLIENT = "/etc/sysconfig/deephaven/etcd/client/root"


class FittingHints(SiteCase):
    seconds = 60

    def hints(self, *options: str) -> str:
        """Returns the hints of a refused plan, with their commands."""
        done = self.dhetcd("--json=short", "plan", *options, *NEW)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        answer = json.loads(done.stdout or done.stderr)
        return json.dumps(answer.get("error", answer)["problem"]["hints"])

    def test_installer_that_cannot_be_executed(self):
        self.typed(f"chmod -x {SCRIPT}")
        self.assertIn("chmod", self.hints(AT))

        self.typed(f"chmod +x {SCRIPT}; mount --bind {DIR} {DIR}; mount -o remount,bind,noexec {DIR}")
        self.assertNotIn("chmod", self.hints(AT))

    def test_login_of_the_installer(self):
        self.typed(f"sed -i /^DH_SSH_USER/d {DIR}/cluster.cnf")
        self.typed(TAKE_SUDO, "dh4")
        self.assertIn("DH_SSH_USER", self.hints(AT))

        self.typed("systemctl mask --runtime --now ssh", "dh4")
        self.assertNotIn("DH_SSH_USER", self.hints(AT))

    def test_root_client(self):
        self.typed(f"rm {ROOT_CLIENT}/endpoints {ROOT_CLIENT}/password")
        missing = self.hints()

        self.typed(f"mkdir {ROOT_CLIENT}/endpoints {ROOT_CLIENT}/password")
        self.assertNotEqual(missing, "[]")
        self.assertEqual(self.hints(), "[]")
