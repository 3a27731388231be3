# SPDX-License-Identifier: LGPL-2.1-or-later
"""Jobs on hosts whose journald limits the rate or the level of entries."""

from fixtures.installer import AT, NightCase
from fixtures.installer_files import DIR
from support import ROLLED_BACK, address

GENERATOR = "/usr/illumon/latest/install/etcd/config_generator.sh"


class LimitedJournal(NightCase):
    seconds = 60
    lab_options = {"hosts": 2, "members": 1, "keys": 30, "switches": {"ca": "same"}}

    def prepend(self, path: str, line: str) -> None:
        self.typed(f"sed -i '/^set -euo pipefail/a {line}' {path}")

    def test_verbose_installer_under_the_default_rate_limit(self):
        self.prepend(f"{DIR}/master_install.sh {DIR}/Installer-*.jar", "seq -f lib/file-%g.jar 50000")
        job = self.ends("grow", AT, address(2))
        count = f"journalctl --sync; journalctl -q -o cat DHETCD_JOB={job['job']} | grep -c ^lib/file-"
        self.assertEqual(int(self.lab.exec("dh1", ["sh", "-c", count]).stdout), 50000 * self.lab.installer_runs())

    def test_journal_that_keeps_only_warnings(self):
        self.assertNotIn("does not store", self.said("plan", address(2)))
        self.lab.write("dh1", "/etc/systemd/journald.conf.d/90-site.conf", "[Journal]\nMaxLevelStore=warning\n")
        self.typed("systemctl restart systemd-journald")
        self.assertIn("does not store the level info", self.said("plan", address(2)))

        self.prepend(GENERATOR, 'tput setaf 1; seq 30000; echo "keytool is missing$(tput sgr0)"; exit 9')
        job = self.ends("add", address(2), expect=ROLLED_BACK)
        self.assertIn("status 9", job["text"])
        self.assertEqual(job["problem"]["evidence"][0]["lines"][-1], "keytool is missing")

        self.typed(next(one["command"] for one in self.findings() if one["id"] == "journal-volatile"))
        self.assertNotIn("journal-volatile", self.finding_ids())
