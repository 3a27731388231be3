# SPDX-License-Identifier: LGPL-2.1-or-later
"""The installer is on a host without Deephaven, which has no root client and no ssh key of dhetcd."""

import json
import re
import shlex

from dhlab import by_hand, night, vendor_site
from dhlab.operator import Operator
from dhlab.vendor_site import CNF, SERVICE_USER
from fixtures.installer import AT, NightCase
from fixtures.manual import COPY_INSTALLER, ONLY_ETCD, PREPARE_INSTALLATION_HOST, PREPARE_MEMBERS, PagesCase
from support import FOUND, REFUSED, SUCCEEDED, address

HOST = "dh4"
NEW = (address(2), address(3))
GUIDE = "installation-host.md"
CHECK_WARNING = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0aa1"
SUDOERS = "/etc/sudoers.d/deephaven"
START_SCHEDULE_SOON = """
file=$(echo /etc/systemd/system/dhetcd-add@*.timer.d/50-schedule.conf)
old=$(sed -n 's/^OnCalendar=\\(..*\\)/\\1/p' $file)
sed -i "s/$old/$(date -u -d +10sec '+%F %T UTC')/g" $file
systemctl daemon-reload
systemctl restart $(basename ${file%.d/*})
"""


class InstallationHostCase(NightCase, PagesCase):
    lab_options = {"site": True, "installation_host": True, "hosts": 4, "keys": 30, "switches": {"ca": "same"}}

    def setUp(self):
        NightCase.setUp(self)
        PagesCase.setUp(self)

    def sh(self, host: str, command: str) -> str:
        return self.lab.exec(host, ["sh", "-ec", command], timeout=300).stdout

    def install(self, *options: str, expect: int = SUCCEEDED) -> dict:
        done = self.dhetcd("install", AT, *options, host=HOST, timeout=600)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return self.last_job(HOST)

    def last_job(self, host: str) -> dict:
        return json.loads(self.dhetcd("show", "--json=short", self.newest_job(host)["job"], host=host).stdout)

    def assert_install_is_refused(self) -> list[str]:
        """Returns the suggested commands."""
        before = self.lab.installer_runs(), self.lab.processes()
        job = self.install(expect=REFUSED)
        self.assertEqual((job["state"], self.lab.installer_runs(), self.lab.processes()), ("refused", *before))
        return [step["command"] for step in job["next"]]

    def assert_deephaven_runs(self, job: dict, host: str = HOST) -> None:
        """Checks the processes, and that the summary and the mail agree with them."""
        self.assertEqual(job["state"], "succeeded")
        verdict = night.judge(self.lab, host, job["job"], patience=0)
        self.assertEqual(verdict.down, set())
        night.check_good(verdict.account)

    def assert_has_no_access(self) -> None:
        self.sh(HOST, "! ls -d /etc/sysconfig/deephaven/* && ! ls /etc/dhetcd/ssh/id_* && "
                      "! grep -s . /root/.ssh/authorized_keys /home/*/.ssh/authorized_keys "
                      "/var/lib/dhetcd-ssh/.ssh/authorized_keys | grep .")
        self.assertNotRegex(self.lab.journal("dh1", "-u", "ssh"), rf"user root {re.escape(address(4))}")


class Unattended(InstallationHostCase):
    """Types the commands of the guide."""

    seconds = 240

    def prepare(self) -> None:
        for host in self.lab.hosts:
            host.write("/usr/sbin/sendmail", f"#!/bin/sh\ncat >>{by_hand.MAILBOX}\n", 0o755)
            self.sh(host.name, f"mkdir -p /var/mail; touch {by_hand.MAILBOX}")
        self.sh("dh1", "cp -p /etc/dhetcd/ssh/id_ed25519 /root/.ssh")  # the operator's own login
        self.type(*PREPARE_MEMBERS)
        self.type(*PREPARE_INSTALLATION_HOST, host=HOST)
        self.wait("the test message arrives", lambda: "ops@example.com" in by_hand.mail(self.lab, HOST))

    def run_schedule(self) -> dict:
        rehearsal = self.newest_job()["job"]
        self.sh("dh1", START_SCHEDULE_SOON)
        self.wait("the schedule starts a job", lambda: self.newest_job()["job"] != rehearsal)
        self.wait("the job ends", lambda: self.newest_job()["ended_usec"], 600)
        job = self.last_job("dh1")
        self.assert_deephaven_runs(job, "dh1")
        self.assert_voters(3)
        return job

    def test_copy_of_the_installer(self):
        self.prepare()
        self.type(*COPY_INSTALLER, 0, HOST, user=SERVICE_USER)
        self.type(*COPY_INSTALLER, 1, HOST, user=SERVICE_USER)
        self.type(*COPY_INSTALLER, 2)
        self.run_schedule()
        self.assert_install_is_refused()

        for number in (3, 4, 5):
            self.type(*COPY_INSTALLER, number, HOST, user=SERVICE_USER)
        self.assertNotIn(COPY_INSTALLER, self.untyped("installation-host"))
        for host in ("dh1", "dh2", "dh3"):
            self.assertEqual(len(self.lab.read(host, f"/home/{SERVICE_USER}/.ssh/authorized_keys").splitlines()), 1)

        self.assert_deephaven_runs(self.install())
        self.assertEqual(self.dhetcd("doctor").returncode, SUCCEEDED)
        self.assert_has_no_access()

    def test_only_the_etcd_part(self):
        self.prepare()
        self.lab.make_ready()
        processes = self.lab.processes()
        self.type(*ONLY_ETCD, 0)
        self.run_schedule()
        self.assertEqual((self.lab.processes(), self.lab.installer_runs()), (processes, 0))
        self.assert_install_is_refused()

        self.type(*ONLY_ETCD, 1, HOST)
        self.assertNotIn(ONLY_ETCD, self.untyped("installation-host"))
        self.assert_deephaven_runs(self.last_job(HOST))
        self.lab.check_clients(complete=True)
        self.assert_has_no_access()


class SeparateSteps(InstallationHostCase):
    seconds = 180

    def test_outage_and_next_steps(self):
        by_hand.catch_mail(self.lab, HOST)
        self.type("adding-nodes", "1. Edit cluster.cnf", host=HOST)
        self.assertEqual([shlex.split(command)[1] for command in self.assert_install_is_refused()], ["cnf", "add"])

        self.type("adding-nodes", "2. Install Deephaven on the new nodes", host=HOST)
        verdict = night.judge(self.lab, HOST, self.newest_job(HOST)["job"], patience=0)
        self.assertEqual(verdict.down, night.daemons(self.lab))

        steps = self.last_job(HOST)["next_steps"]
        self.assertEqual([(step["id"], step.get("host")) for step in steps[:2]],
                         [("add", address(1)), ("installer", None)])
        Operator(self.lab).follow_steps(HOST, steps, repair=self.fail)
        self.assert_voters(3)
        self.assert_deephaven_runs(self.last_job(HOST))
        self.assert_has_no_access()


class EtcdJobs(InstallationHostCase):
    seconds = 30

    def test_are_refused_with_a_pointer_to_the_guide(self):
        on = "--on=2098-01-01"
        for argv in (["add", *NEW], ["add", "dh2"], ["grow", AT, *NEW], ["plan", AT, *NEW], ["rehearse", *NEW],
                     ["schedule", on, AT, *NEW], ["schedule", on, "--no-check", *NEW], ["backup"], ["cluster"],
                     ["remove", "--yes", address(1)], ["renew", "--yes"], ["rescue"],
                     ["restore", "--yes", "/etc/hostname"], ["setup", "--yes", *NEW], ["doctor"]):
            with self.subTest(argv=argv):
                done = self.dhetcd(*argv, host=HOST)
                said = done.stdout + done.stderr
                self.assertEqual(done.returncode, FOUND if argv == ["doctor"] else REFUSED, said)
                self.assertIn(GUIDE, said)
                self.assertNotRegex(said, r"dhetcd (setup|trust)|\btar\b|unpackage|[Cc]opy|Install Deephaven")
        self.assertEqual(json.loads(self.dhetcd("schedule", "--json=short", host=HOST).stdout), [])
        self.assertEqual(self.lab.installer_runs(), 0)
        self.assert_has_no_access()


class Queries(InstallationHostCase):
    """This installer does not stop Deephaven, which saves time."""

    seconds = 120
    lab_options = {**InstallationHostCase.lab_options, "members": 3, "switches": {"ca": "same", "installer": "keeps"}}

    def warnings(self, job: dict) -> list[str]:
        return [e["MESSAGE"] for e in self.journal(job["job"], HOST) if e.get("MESSAGE_ID") == CHECK_WARNING]

    def test_members_of_a_degraded_cluster(self):
        """The first node has no root client, and the third does not serve."""
        original = self.lab.read(HOST, CNF)
        self.sh("dh1", "rm -r /etc/sysconfig/deephaven/etcd/client/root")
        self.sh("dh3", "systemctl stop dh-etcd")
        self.sh(HOST, f"dhetcd cnf remove {AT} dh3")
        self.assertIn(["dhetcd", "cnf", "add", AT, address(3)], map(shlex.split, self.assert_install_is_refused()))

        self.lab.exec(HOST, ["tee", CNF], input=original)
        self.sh(HOST, f"printf '#!/bin/sh\\n' >{vendor_site.INSTALLER_DIR}/master_install.sh")
        self.assertEqual(self.assert_install_is_refused(), ["dhetcd doctor"])
        trouble = self.install("--expect=success")["etcd_trouble"]
        self.assertEqual((trouble["state"], [m["host"] for m in trouble["members"]]), ("degraded", [address(3)]))

        # Without a quorum the members are unknown, so the refusal suggests no change to the same file.
        self.sh("dh1", "systemctl stop dh-etcd")
        self.lab.exec(HOST, ["tee", CNF], input=re.sub(r"DH_NODE_3_ROLE_ETCD=true\n", "", original))
        self.assertEqual(self.assert_install_is_refused(), ["dhetcd doctor"])
        trouble = self.install("--expect=success")["etcd_trouble"]
        self.assertEqual(trouble["state"], "down")
        self.assertEqual({m["host"] for m in trouble["members"]}, {address(1), address(3)})

    def test_other_host_in_place_of_a_member(self):
        self.lab.exec("dh1", ["dhetcd", "remove", "--yes", address(3)], timeout=300)
        self.sh(HOST, f"dhetcd cnf remove {AT} dh2")
        self.assert_install_is_refused()

    def test_sudo_allows_only_the_installer(self):
        for host in ("dh1", "dh2", "dh3"):
            self.sh(host, f"sed -i 's|^{SERVICE_USER} .*|{SERVICE_USER} ALL=(root) NOPASSWD: /usr/bin/bash|' {SUDOERS}")
        job = self.install()
        self.assertEqual(sum(all(address(n) in text for n in (1, 2, 3)) for text in self.warnings(job)), 1)
        self.assertEqual(job["deephaven"]["state"], "unknown")
        self.assertEqual({host["host"] for host in job["deephaven"]["unasked"]}, {address(1), *NEW})

    def test_admin_user_of_cluster_cnf(self):
        self.sh(HOST, f"sed -i '1i DH_ADMIN_USER=\"nobody_here\"' {CNF}")
        unasked = self.install()["deephaven"]["unasked"]
        self.assertEqual(["-u nobody_here" in host["command"] for host in unasked], [True] * 3)
