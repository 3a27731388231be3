# SPDX-License-Identifier: LGPL-2.1-or-later
"""The installer is not started into a known obstacle, unless a stopped Deephaven is waiting for it."""

import json

from fixtures.install_refusals import Refusals
from fixtures.installations import BREAK_CONFIG
from fixtures.installer import AT, BARE
from fixtures.installer_files import CNF
from fixtures.site import NEW, SiteCase
from support import REFUSED, address

FIRST_RUN = ("install", AT, "--expect=etcd-setup-check")
ALLOW_OTHERS = r"printf '[scripts]\nWritableByOthers=yes\n' >>/etc/dhetcd/dhetcd.conf"


def commands(job: dict) -> set[tuple[str | None, str]]:
    return {(one["host"], one["command"]) for one in job["next"]}


class ObstacleCase(Refusals, SiteCase):
    def plan(self) -> dict:
        done = self.dhetcd("plan", "--json=short", AT, *NEW)
        self.assertEqual(done.returncode, 0, done.stdout)
        return json.loads(done.stdout)

    def refused_first_run(self) -> dict:
        job = self.ends(*FIRST_RUN, expect=REFUSED)
        self.assertEqual((job["state"], self.lab.installer_runs()), ("refused", 0))
        self.assertNotIn("--expect=success", json.dumps(job))
        return job

    def refused_grow(self) -> dict:
        before = self.lab.read("dh1", CNF)
        job = self.grow(expect=REFUSED)
        self.assertEqual((job["state"], job["failed_step"]), ("refused", "examine"))
        self.assertEqual((self.lab.installer_runs(), self.lab.read("dh1", CNF)), (0, before))
        return job


class BeforeAnAddition(ObstacleCase):
    seconds = 120

    def test_scheduled_shutdown(self):
        """dh4 has no dhetcd. The reboot that dh2 schedules during the first run does not prevent the last run."""
        for host in ("dh1", "dh3", "dh4"):
            self.typed("shutdown -r +90", host)
        self.assertIn("shutdown -c", self.plan()["hazard_commands"])
        self.ends("rehearse", AT, *NEW)
        self.assertEqual(commands(self.refused_grow()), {(host, "shutdown -c") for host in (None, NEW[1], address(4))})
        self.assertIn("shutdown -c", self.assert_refused())

        self.insert("half_done", f"on_node {NEW[0]} 'shutdown -r +30'")
        job = self.grow("--until=" + self.lab.exec("dh1", ["date", "-d", "+1 hour", "+%R"]).stdout.strip())
        self.assertEqual((self.judge(job).down, self.lab.installer_runs()), (set(), 2))

    def test_member_that_cannot_restart(self):
        self.typed(BREAK_CONFIG)
        for verb in (["plan"], ["schedule", "--on=2098-01-01"]):
            self.assertRegex(self.said(*verb, AT, *NEW, expect=REFUSED), f"{address(1)}: .*auto-compaction-retention")
        self.refused_grow()

    def test_scripts_of_the_admin_user(self):
        self.lab.dh_monit("dh3", "down", "--block")
        self.typed(f"systemctl stop monit; set +e; {BARE}", "dh3")
        self.typed(ALLOW_OTHERS)
        self.plan()  # The member has the setting, but does not need it.

        self.typed("chown -hR irisadmin: /usr/illumon")
        cause, = self.refused_grow()["causes"]
        self.assertEqual([node in cause for node in NEW], [False, True])
        self.said("cnf", "add", AT, *NEW)
        self.assertEqual(self.refused_first_run()["causes"], [cause])

        self.typed(ALLOW_OTHERS, "dh3")
        warning, = (text for text in self.plan()["hazards"] if "WritableByOthers" in text)
        self.assertIn(NEW[0], warning)
        self.assertGreater(self.run_and_count_warnings("--expect=etcd-setup-check"), 0)

    def test_advice_to_install_etcd(self):
        command = "useradd --system --user-group etcd"
        self.assertIn(command, self.plan()["hazard_commands"])
        self.assertNotRegex(self.said("rehearse", AT, *NEW), f"{command}|runs twice|its lease")

        self.typed(f"sed -i 's/^DH_VERSION=/#&/' {CNF}")  # A possible upgrade needs the first run anyway.
        self.assertNotIn(command, json.dumps(self.plan()))

        self.typed(f"sed -i 's/^#DH_VERSION=/DH_VERSION=/' {CNF}")
        self.lab.make_ready()
        self.assertNotIn(command, json.dumps(self.plan()))

    def test_name_with_only_a_route(self):
        before = len(self.plan()["hazards"])
        self.said("cnf", "remove", AT, "--all-roles", "dh3")
        self.said("cnf", "add", AT, f"unknown-name={NEW[1]}")
        hazards = self.plan()["hazards"]
        self.assertEqual((len(hazards), sum("unknown-name" in text for text in hazards)), (before + 1, 1))


class SeparateFirstRun(ObstacleCase):
    seconds = 100
    lab_options = {**SiteCase.lab_options, "members": 3}

    def setUp(self):
        super().setUp()
        self.lab.wait_processes()

    def test_obstacles_refuse_until_they_are_removed(self):
        """The job that runs is the first step of a replacement, with a reboot that is hours away."""
        self.said("cnf", "add", AT, address(4))
        self.typed("shutdown -r +10")
        self.assertEqual(commands(self.refused_first_run()), {(None, "shutdown -c")})

        self.typed("shutdown -c; shutdown -r +300")
        self.typed("systemctl stop dh-etcd", "dh3")
        self.assertEqual(commands(self.refused_first_run()), {(address(3), "dhetcd doctor")})

        self.lab.cut_power("dh3")
        self.said("cnf", "remove", "--all-roles", AT, address(3))
        self.ends(*FIRST_RUN)


class UnhealthyEtcd(ObstacleCase):
    seconds = 150
    lab_options = {**SiteCase.lab_options, "members": 3}

    def test_refused_only_while_deephaven_runs(self):
        self.lab.wait_processes()
        for host in ("dh3", "dh2"):
            self.typed("systemctl stop dh-etcd", host)
            self.assertEqual(self.assert_refused(), ["dhetcd doctor"])

        self.typed("systemctl start dh-etcd", "dh2")
        self.assertEqual(self.run_and_count_warnings("--expect=success"), 1)
        self.assertNotEqual(self.lab.missing_processes(), [])

        self.typed("shutdown -r +30", "dh4")
        self.insert("half_done", f"on_node {address(3)} 'systemctl start dh-etcd'")
        self.assertEqual(self.run_and_count_warnings(), 2)
        self.assertEqual(self.judge(self.shown()).down, set())
