# SPDX-License-Identifier: LGPL-2.1-or-later
"""What depends on etcd's version: the newest releases, the pause of a restart, and another etcd that is installed."""

import json
import re

from dhlab import etcd
from dhlab.writer import hold_watch
from support import REFUSED, SUCCEEDED, LabCase, RealHostCase, address


class Newest35(LabCase):
    """`run-tests --etcd VERSION test_kinds` takes the other kinds of jobs through these versions."""

    seconds = 40
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "etcd_version": "3.5"}

    def test_grows_without_a_word_about_its_version(self):
        with self.lab.writer() as writer:
            said = self.add(address(2), address(3))
        writer.check()
        self.assertEqual([one["Status"]["version"] for one in self.lab.wait_healthy(3)["status"]],
                         [etcd.release(self.lab.etcd_version)] * 3)
        self.assertNotIn("is newer than", said)
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.assertEqual([f for f in findings if f["id"].startswith(("version-", "not-checked"))], [])


class Newest36(Newest35):
    lab_options = {**Newest35.lab_options, "etcd_version": "3.6"}


class Newest37(Newest35):
    lab_options = {**Newest35.lab_options, "etcd_version": "3.7"}


class Logins(LabCase):
    """etcd 3.5.30 reports its status only after a login, which is too expensive for identifying an endpoint."""

    seconds, independent = 20, True
    lab_options = {"hosts": 2, "members": 2, "keys": 20, "etcd_version": "3.5.30"}
    CLIENT = "/etc/sysconfig/deephaven/etcd/client/schema"

    def count_logins(self) -> int:
        metrics = "".join(self.lab.exec("dh1", ["openssl", "s_client", "-quiet", "-connect", f"{address(n)}:2379"],
                                        input="GET /metrics HTTP/1.0\r\n\r\n", check=False).stdout for n in (1, 2))
        return sum(map(int, re.findall(r'grpc_server_started_total{grpc_method="Authenticate".*} (\d+)', metrics)))

    def doctor(self) -> dict[str, str]:
        return {f["id"]: f["evidence"] for f in json.loads(self.dhetcd("doctor", "--json=short").stdout)}

    def replace(self, name: str, text: str) -> None:
        path = f"{self.CLIENT}/{name}"
        self.addCleanup(self.lab.exec, "dh1", ["tee", path], input=self.lab.read("dh1", path))
        self.lab.exec("dh1", ["tee", path], input=text)

    def test_more_endpoints_need_no_more_logins(self):
        names = [f"alias{n}" for n in range(6)]
        self.lab.exec("dh1", ["tee", "-a", "/etc/hosts"], input=f"{address(1)} {' '.join(names)}\n")
        counts = []
        for listed in (names[:2], names):
            self.replace("endpoints", "".join(f"https://{name}:2379\n" for name in listed))
            before = self.count_logins()
            findings = self.doctor()
            counts.append(self.count_logins() - before)
            self.assertIn("client-incomplete", findings)
            self.assertNotIn("not-checked", findings)
        self.assertTrue(0 < counts[1] <= counts[0], counts)

    def test_wrong_password(self):
        self.replace("password", "wrong\n")
        self.assertIn("the login fails", self.doctor()["client-broken"])


class OpenWatch(RealHostCase):
    """3.5.30 waits 7 s for a watch when it stops, unless its host may close the connection."""

    seconds = 50
    lab_options = {"hosts": 3, "members": 1, "keys": 100, "etcd_version": "3.5.30"}

    def test_the_plan_foresees_the_pause_and_its_cost(self):
        hold_watch(self.lab.host("dh1"))
        self.lab.write("dh1", "/run/systemd/system/dhetcd-close-connections.service.d/zz.conf",
                       "[Service]\nCapabilityBoundingSet=\n")
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        plan = json.loads(self.dhetcd("plan", "--json=short", address(2), address(3)).stdout)
        self.assertIn("terminates its workers", " ".join(plan["hazards"]))
        self.assertNotIn("lose its lease", self.add(address(2), address(3)))
        pause = self.check_writes()["longest_gap"]
        self.assertGreater(pause, 7)
        self.assertLess(pause, sum(s["outage_seconds"] for s in plan["steps"]) + 3)  # the bound is a quiet machine's
        said = [line["MESSAGE"] for line in self.journal(self.newest_job()["job"]) if "be closed" in line["MESSAGE"]]
        self.assertEqual(len(said), 1, said)
        self.assertIn("SOCK_DESTROY failed: Operation not permitted", said[0])
        self.assert_nothing_left()


class InstalledEtcd(RealHostCase):
    """The members run 3.5.30, which gives no status without a quorum."""

    seconds = 60
    lab_options = {"hosts": 3, "members": 2, "keys": 100, "etcd_version": "3.5.30"}

    def install(self, host, version):
        """As a package manager does: the running etcd keeps its old program."""
        for program in (etcd.layer(version) / "usr/bin").iterdir():
            self.lab.write(host, "/usr/bin/new", program.read_bytes(), 0o755)
            self.lab.exec(host, ["mv", "/usr/bin/new", f"/usr/bin/{program.name}"])

    def assert_refused(self, host, *argv):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(f"{address(host)}: etcd 3.4.23 is installed, but the cluster runs 3.5.30",
                      done.stdout + done.stderr, argv)

    def test_no_job_starts_another_minor_version(self):
        backup = json.loads(self.dhetcd("backup", "--json=short").stdout)["job"]
        started = [self.etcd_started(host) for host in ("dh1", "dh2")]
        self.install("dh2", "3.4.23")
        for argv in (["add", address(3)], ["rehearse", address(3)], ["replace", "--yes", address(2), address(3)],
                     ["defrag", "--yes", "--force"], ["renew", "--yes"], ["restore", "--yes", backup],
                     ["plan", "restore", backup]):
            self.assert_refused(2, *argv)
        self.assertEqual([self.etcd_started(host) for host in ("dh1", "dh2")], started)

        for argv in (["backup"], ["plan", "remove", address(2)]):  # they start no member
            self.assertEqual(self.dhetcd(*argv).returncode, SUCCEEDED, argv)
        self.install("dh2", "3.5.16")
        self.assertEqual(self.dhetcd("plan", "defrag", "--force").returncode, SUCCEEDED)
        self.check_writes()

    def test_the_plan_names_an_older_release_on_any_member(self):
        for versions in (("3.5.16", "3.5.30"), ("3.5.30", "3.5.16")):
            for host, version in zip(("dh1", "dh2"), versions):
                self.install(host, version)
                self.lab.exec(host, ["systemctl", "restart", "dh-etcd"])
            self.lab.wait_healthy(2)
            self.assertEqual(self.dhetcd("plan", address(3)).stdout.count("3.5.28 has the fixes"), 1, versions)

    def test_the_way_to_3_6_is_said(self):
        self.lab.write("dh2", "/usr/bin/new", "#!/bin/sh\necho 'etcd Version: 3.6.18'\n", 0o755)
        self.lab.exec("dh2", ["mv", "/usr/bin/new", "/usr/bin/etcd"])
        done = self.dhetcd("plan", "renew")
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertRegex(" ".join((done.stdout + done.stderr).split()), "restart each once more.*too many learner")

    def test_nor_without_a_quorum(self):
        self.lab.cut_power("dh2")
        self.install("dh1", "3.4.23")
        self.assert_refused(1, "rescue", "--yes-i-lose-quorum")
        self.install("dh1", "3.5.30")
        done = self.dhetcd("rescue", "--yes-i-lose-quorum")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)

    def test_an_unknown_version_is_said(self):
        self.lab.exec("dh2", ["sh", "-c", "cp /bin/true /usr/bin/etcd.new && mv /usr/bin/etcd.new /usr/bin/etcd"])
        done = self.dhetcd("plan", "renew")
        self.assertEqual(done.returncode, SUCCEEDED, done.stderr)
        self.assertIn(f"{address(2)}: The version of etcd that a restart would start is unknown", done.stdout)
