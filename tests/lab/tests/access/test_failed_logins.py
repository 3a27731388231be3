# SPDX-License-Identifier: LGPL-2.1-or-later
"""A login that fails or hangs is reported with its real cause, and without advice that does not follow from it."""

import json

from fixtures.setup import SetupCase
from support import REFUSED, LabCase, address

BANNER = "All activity is recorded."
PROMPT = "Accept the policy?"


class SetupLogins(SetupCase):
    seconds = 40
    independent = True
    lab_options = {"hosts": 2, "members": 1, "keys": 10, "switches": {"ca": "same"}}

    def test_pam_and_sudo(self):
        self.prepare()
        self.sh("dh2", "echo 'alice ALL=(ALL) ALL, !/usr/bin/sh, !/bin/sh' >/etc/sudoers.d/alice")
        said = self.type("dhetcd setup --yes dh2", REFUSED)
        self.assertIn("installing.md", said)
        self.assertNotIn("LC_ALL", said)

        self.sh("dh2", f"""echo 'alice ALL=(ALL) ALL' >/etc/sudoers.d/alice
            sed -i '1i account required pam_access.so' /etc/pam.d/sshd
            echo '-:dhetcd-ssh:ALL' >/etc/security/access.conf
            echo '{BANNER}' >/etc/issue.net
            echo 'Banner /etc/issue.net' >/etc/ssh/sshd_config.d/banner.conf
            systemctl reload ssh""")
        said = self.type("dhetcd setup --yes dh2", REFUSED)
        self.assertIn("pam_access", said)
        self.assertNotIn("nft list ruleset", said)
        self.assertNotIn(BANNER, said)

        self.sh("dh2", "sed -i '1i +:dhetcd-ssh:ALL' /etc/security/access.conf")
        self.type("dhetcd setup --yes dh2")


class InstallerLogin(LabCase):
    seconds = 150
    independent = True
    lab_options = {"site": True, "hosts": 2, "keys": 10}

    def refused(self, *argv):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def test_prompt_is_shown_only_to_operators(self):
        request = ("--installer-dir=/opt/deephaven/installer", address(2))
        self.lab.exec("dh2", ["sed", "-i", f"1i read -p '{PROMPT} '", "/home/dh_service/.bashrc"])
        self.assertIn(PROMPT, self.refused("plan", *request))

        self.refused("grow", *request)
        job = self.newest_job()["job"]
        shown = json.loads(self.dhetcd("show", "--json=short", job).stdout)
        self.assertIn(PROMPT, str(shown["problem"]["evidence"]))
        self.assertIn(" ssh ", shown["next"][0]["command"])

        self.lab.exec("dh1", ["useradd", "passer-by"])
        self.assertNotIn(PROMPT, self.as_user("passer-by", "dhetcd", "show", "--json=short", job).stdout)
