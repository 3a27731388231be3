# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd report contains what a bug report needs, and no secret that a script has printed."""

import json

from dhlab import provision
from fixtures.installations import InstallationCase
from support import ROLLED_BACK, SUCCEEDED, address

PASSWORD = "/etc/sysconfig/deephaven/etcd/client/root/password"
PRINT_SECRETS = """
password=$(cat "$1")
printf 'split %s' "${password:0:5}"; sleep 0.5; echo "${password:5}"
set -x
key=$(cat /root/test.key)
: --user "root:$password"
exit 1
"""


class BugReport(InstallationCase):
    def report(self) -> str:
        return self.dhetcd("report", self.newest_job()["job"]).stdout

    def prepare_secrets(self, host: str) -> list[str]:
        self.catch_mail("dh1")
        self.lab.write(host, "/root/print-secrets", PRINT_SECRETS)
        key = self.sh(host, "openssl genrsa 2048 | tee /root/test.key").splitlines()
        return [self.lab.read("dh1", PASSWORD).strip()[5:], *key[1:-1]]

    def assert_masked(self, secrets: list[str]) -> None:
        report = self.report()
        self.assertIn("split [masked]", report)
        self.assertIn("root:[masked]", report)
        everything = report + "".join(self.everywhere("journalctl --all -o export | tr -cd '[:print:]\\n'"))
        self.assertEqual([secret for secret in secrets if secret in everything], [])

    def test_secrets_from_the_packager_of_a_new_node(self):
        secrets = self.prepare_secrets("dh2")
        self.sh("dh2", "before $PACKAGER '^unpackage_server()' 'bash /root/print-secrets $top/client/root/password'")
        self.lab.exec("dh1", ["systemctl", "start", f"dhetcd-add@{address(2)}"], check=False, timeout=300)
        self.wait("the mail is in the journal", lambda: self.newest_job()["job"] in self.mailed("dh1"))
        self.assert_masked(secrets)
        self.assertRegex(self.report(), r"-rw-r----- \S+ \d+ dh-etcd/client/schema/password")

    def test_secrets_from_the_installer(self):
        secrets = self.prepare_secrets("dh1")
        secrets.append("answer-from-a-file")
        self.lab.write("dh1", "/etc/dhetcd/keystore", secrets[-1] + "\n")
        self.lab.write("dh1", "/root/print-secrets", "cat /etc/dhetcd/keystore" + PRINT_SECRETS)
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/95-answer.conf",
                       "[scripts]\nAnswer=Keystore => file:/etc/dhetcd/keystore\n")
        self.sh("dh1", f"""for file in /opt/deephaven/installer/{{master_install.sh,*.jar}}; do
            before $file '^record master_install' 'bash /root/print-secrets {PASSWORD}'; done""")
        done = self.dhetcd("install", "--installer-dir=/opt/deephaven/installer", "--expect=success")
        self.assertNotEqual(done.returncode, SUCCEEDED)
        self.assert_masked(secrets)

    def test_versions_and_a_rejected_package(self):
        self.sh("dh1", "before $GENERATOR '^tar -czf' 'mkfifo $top/pipe'")
        self.add(address(2), expect=ROLLED_BACK)

        report = self.report()
        self.assertRegex(report, r"-rw-r----- \S+ \d+ dh-etcd/client/schema/password")
        system = self.sh("dh1", ". /etc/os-release; echo $PRETTY_NAME").strip()
        etcd = self.sh("dh1", "etcd --version").split()[2]
        for host in self.lab.hosts:
            wanted = (host.address, system, etcd, provision.VERSION)
            self.assertTrue(any(all(word in line for word in wanted) for line in report.splitlines()), wanted)

        data = json.loads(self.dhetcd("--json=short", "report", self.newest_job()["job"]).stdout)
        self.assertIn(system, data["system"])
