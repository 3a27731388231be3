# SPDX-License-Identifier: LGPL-2.1-or-later
"""What earlier releases have stored opens whole, and their interrupted jobs are recovered. See tests/old-data."""

import json
import tarfile

from fixtures.upgrade import AnswersCase
from support import LAB, REFUSED, ROLLED_BACK, address

ARCHIVES = LAB.parent / "old-data"
CLEAR = """
    systemctl stop 'dhetcd*.timer' 'dhetcd-*.service'
    systemctl stop --job-mode=replace-irreversibly dhetcdd dh-etcd
    rm -rf /var/lib/dhetcd /run/dhetcd /etc/etcd /etc/sysconfig/deephaven/etcd /var/lib/etcd
    rm -rf /etc/systemd/system/dhetcd-add@* /etc/systemd/system/*.wants/dhetcd-add@*
"""


class OldData(AnswersCase):
    seconds, independent = 30, True
    lab_options = {"hosts": 3, "members": 2, "keys": 10}
    clients_work = False  # The lab does not know the certificates and passwords of the stored cluster.

    def load(self, release: str) -> dict:
        """Replaces the state of all hosts. Returns the answers that the release gave before its last job."""
        self.lab.all(lambda host: host.exec(["sh", "-c", CLEAR], check=False))
        with tarfile.open(ARCHIVES / f"{release}.tar.xz") as archive:
            files = {member.name: archive.extractfile(member).read() for member in archive}
        for host in self.lab.hosts:
            host.exec(["tar", "--extract", "--directory=/"], input=files[f"{host.name}.tar"], text=False)
            host.exec(["systemctl", "daemon-reload"])
            host.exec(["sh", "-c", "cd /etc/systemd/system; for timer in *.wants/dhetcd-add@*; do "
                                   '[ ! -L "$timer" ] || systemctl start "${timer#*/}"; done'])
        for host in ("dh1", "dh2"):
            self.lab.exec(host, ["systemctl", "start", "--no-block", "dh-etcd"])
        return json.loads(files["answers.json"])

    def find_interrupted_job(self, answers: dict) -> str:
        job, = self.listed().keys() - {old["job"] for old in answers["list"]}
        return job

    def check(self, release: str) -> None:
        answers = self.load(release)
        interrupted = self.find_interrupted_job(answers)
        self.ok("watch", interrupted, expect=ROLLED_BACK)
        self.assertIn("2 of 2 voters healthy", self.ok("cluster"))
        self.assertEqual([host.name for host in self.lab.hosts if host.path("/var/lib/dhetcd/host/lock.json").exists()],
                         [])

        # Releases up to 1.6.0 took these fields from the text of an error, which is now shown as it was stored.
        self.errors_are_text = tuple(map(int, release.split("."))) <= (1, 6, 0)
        if self.errors_are_text:
            self.not_compared = AnswersCase.not_compared | {"cause", "causes", "next"}
        for question, old in answers.items():
            with self.subTest(question=question):
                new = self.ask(*question.split())
                if isinstance(new, list):
                    new = [item for item in new if item.get("job") != interrupted]
                self.assert_contains(new, old, question)

        for job in self.listed():
            self.assertIn("</html>", self.ok("report", job))
        self.ok("backup", "--verify", answers["list"][0]["job"])

    def test_0_1_0(self):
        """That release had other names for two states, and its interrupted job can only be shown."""
        answers = self.load("0.1.0")
        states = {"committed": "succeeded", "rejected": "refused", "rolled-back": "rolled-back"}
        for old in answers["list"]:
            job, stored = self.ask("show", old["job"]), answers[f"show {old['job']}"]
            self.assertEqual(job["state"], states[old["state"]])
            for name in ("nodes", "options", "uid", "queued_usec", "ended_usec", "text"):
                self.assertEqual(job[name], stored[name], name)
            self.assertEqual([step["step"] for step in job["steps"]],
                             [step["step"] for step in stored["transactions"][0]["steps"]])
            self.assertIn("</html>", self.ok("report", old["job"]))

        interrupted = self.find_interrupted_job(answers)
        self.assertEqual(self.listed()[interrupted], "stuck")
        self.assertIn("Install 0.1.0 on all its hosts", self.ok("recover", interrupted, expect=REFUSED))

        added = answers["list"][-1]["job"]
        paths = [backup["path"] for backup in self.ask("backup", "--list")]
        self.assertIn(f"/var/lib/dhetcd/jobs/{added}/1/etcd.snapshot", paths)
        schedule, = self.ask("schedule")
        self.assertEqual((schedule["nodes"], schedule["on"], schedule["options"]["move-data-aside"]),
                         ([address(4)], "2098-01-01", True))
        self.assertGreater(schedule["next_usec"], 0)
        settings = [(one["section"], one["key"], one["value"]) for one in self.ask("config")]
        self.assertIn(("recover", "BudgetSec", "77"), settings)

    def test_1_0_0(self):
        self.check("1.0.0")

    def test_1_1_0(self):
        self.check("1.1.0")

    def test_1_2_0(self):
        self.check("1.2.0")

    def test_1_4_0(self):
        self.check("1.4.0")

    def test_1_6_0(self):
        self.check("1.6.0")

    def test_1_7_0(self):
        self.check("1.7.0")

    def test_1_11_0(self):
        self.check("1.11.0")

    def test_2_0_0(self):
        self.check("2.0.0")

    def test_2_1_0(self):
        self.check("2.1.0")
