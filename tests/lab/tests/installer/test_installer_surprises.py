# SPDX-License-Identifier: LGPL-2.1-or-later
"""The installer does what was announced, and a failed job leaves no trap in its folder."""

from dhlab.vendor_site import CNF
from fixtures.installer import AT
from fixtures.schedules import clock
from fixtures.site import NEW, TAKE_SUDO, SiteCase
from support import REFUSED, ROLLED_BACK, address

NEXT = "1.20250601.002"


class InstallerSurprises(SiteCase):
    seconds = 100

    def setUp(self):
        super().setUp()
        self.lab.make_ready()

    def begin_and_hold(self, mode):
        """Returns a job whose generator is running."""
        self.lab.break_script("dh1", "config_generator", mode)
        job = self.said("grow", AT, "--no-block", *NEW).split()[0]
        seconds = {"hang": 2147483647, "slow": 5}[mode]  # The generator's trial does not wait.
        self.wait("the generator waits", lambda: self.pids(f"^sleep {seconds}$"), 200)
        return job

    def cnf_commands(self):
        return [f["next"][0]["command"] for f in self.findings() if f["id"] == "installer-cnf"]

    def test_rollback_covers_cluster_cnf(self):
        before = self.lab.read("dh1", CNF)
        self.said("cancel", self.begin_and_hold("hang"))
        self.assertEqual([task["id"] for task in self.ended()["next_steps"]][-1], "grow")
        self.assertEqual((self.lab.read("dh1", CNF), self.cnf_commands()), (before, []))
        self.assertIn("prepare-installer", [s["step"] for s in self.shown()["steps"] if s["state"] == "undone"])

        # A jar that fails in the rollback changes no outcome.
        job = self.begin_and_hold("hang")
        self.lab.break_script("dh1", "installer_jar", "fail")
        self.said("cancel", job)
        job = self.ended()
        self.assertEqual((job["state"], len(self.cnf_commands())), ("rolled-back", 1))
        self.lab.fix("dh1")
        self.typed(job["give_up_steps"][-1]["command"])
        self.assertEqual(self.lab.read("dh1", CNF), before)

        self.lab.break_script("dh1", "config_generator", "fail")
        self.grow(expect=ROLLED_BACK)
        self.assertEqual(self.lab.run_installer().returncode, 0)

    def test_changed_file_is_left_with_a_warning(self):
        job = self.begin_and_hold("hang")
        self.typed(f"sed -i '1i # checked' {CNF}")
        changed = self.lab.read("dh1", CNF)
        self.said("cancel", job)
        self.assertEqual([step["id"] for step in self.ended()["give_up_steps"]], ["cnf-remove", "cnf-check"])
        self.assertEqual(self.lab.read("dh1", CNF), changed)

        self.assertNotIn("installation-unfinished", self.finding_ids())
        self.typed(*self.cnf_commands())
        self.assertEqual((self.cnf_commands(), self.lab.run_installer().returncode), ([], 0))

    def test_edit_during_the_jar_is_kept(self):
        self.lab.break_script("dh1", "installer_jar", "slow-8")
        self.lab.break_script("dh1", "config_generator", "fail")
        for line, kept_in in (("# appended", f"{CNF}.*.bak"), ("DH_APPENDED=yes", CNF)):
            job = self.said("grow", AT, "--no-block", *NEW).split()[0]
            self.wait("the jar runs", lambda: self.pids("[j]ava -jar"), 200)
            self.typed(f"echo '{line}' >>{CNF}")
            self.said("watch", job, expect=ROLLED_BACK)
            self.typed(f"grep -x '{line}' {kept_in}")
        self.assertEqual(len(self.cnf_commands()), 1)

    def test_only_an_announced_version_is_installed(self):
        self.said("schedule", AT, "--on=2098-01-01", *NEW)
        self.lab.set_switch("dh1", installer="upgrades")
        self.assertIn(NEXT, str([f["evidence"] for f in self.findings() if f["id"] == "schedule-refused"]))
        self.typed(f"busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Manager AddScheduled s {NEW[0]}")
        self.assertEqual((self.ended()["state"], self.lab.installer_runs()), ("refused", 0))

        self.said("unschedule", NEW[0])
        self.assertIn(NEXT, self.said("schedule", AT, "--on=2098-01-01", *NEW))
        self.assertNotIn("schedule-refused", self.finding_ids())

        self.said("unschedule", NEW[0])
        self.assertIn(NEXT, self.said("schedule", AT, "--no-check", "--on", clock(12), *NEW))
        self.wait("the date has a job", lambda: len(self.job_files("dh1")) == 2, 60)
        job = self.ended()
        self.assertEqual((job["state"], job["deephaven"]["upgrade"]["to"]), ("succeeded", NEXT))
        self.assertIn(f"to {NEXT}", " ".join(self.judge(job).mail.split()))

    def test_checks_are_repeated(self):
        before = self.lab.processes()
        job = self.begin_and_hold("slow")
        self.typed(TAKE_SUDO, host="dh4")
        self.said("watch", job, expect=REFUSED)
        self.assertRegex(self.shown()["text"], "the installer did not run, because .*NOPASSWD")
        self.assertEqual((self.lab.processes(), self.lab.installer_runs()), (before, 0))
        self.assert_voters(3)

        self.typed(f"sed -i '/^DH_NODE_4_/d; /^DH_NODE_COUNT=/,$d' {CNF}")
        self.assertIn(f"lacks the node dh4 ({address(4)})", self.said("plan", AT, *NEW))
