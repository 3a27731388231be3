# SPDX-License-Identifier: LGPL-2.1-or-later
"""The Deephaven scripts are tried before the installer stops Deephaven, and when a job is scheduled."""

import sites
from fixtures.installer import AT
from fixtures.replacement import NEW as SUCCESSOR, OLD, ReplacementCase
from fixtures.schedules import clock
from fixtures.site import NEW, SiteCase
from support import REFUSED, ROLLED_BACK, SUCCEEDED, address

SETTINGS = "/etc/dhetcd/dhetcd.conf.d/test.conf"
LATER = "--on=2098-01-01"
FAILED = f"The trial of the Deephaven scripts failed on {address(1)}"
GOES_ON = "This does not stop the job"
TRACES = """
find /etc/etcd /etc/sysconfig /srv /root/cache /var/log/deephaven/install.log /run/lock /var/lib/dhetcd/script* \\
    -printf '%p %m %u %T@\\n' 2>/dev/null | sort
systemctl list-units --all --no-legend 'dhetcd-exec-*' 'dhetcd-host-*'
"""
WRITES_EVERYWHERE = r"""
mkdir -p /srv/folder /root/cache /var/log/deephaven; echo old >/srv/file; echo needed >/root/cache/state
for script in $GENERATOR $PACKAGER; do
    before $script '^write_elsewhere' 'grep -q needed /root/cache/state; mkdir -p /srv/missing; chmod 700 /etc/etcd
for file in /srv/{folder/new,file,missing/new} /root/cache/new /etc/etcd/new /run/lock/new \
    /var/log/deephaven/install.log; do date >>$file; done'
done
"""
NEEDS_THE_HOST = f"""
before $GENERATOR '^write_elsewhere' 'systemctl -q is-active dh-etcd; : </dev/tcp/{address(2)}/22; ls $VAR_DH/*/member'
before $PACKAGER '^write_elsewhere' 'touch /var/optional || :; : </dev/tcp/{address(1)}/2379'
"""


class TrialCase(SiteCase):
    seconds = 60
    lab_options = {**SiteCase.lab_options, "hosts": 3, "switches": {"ca": "same", "packager": "elaborate"}}

    def change(self, text: str, *hosts: str) -> None:
        for host in hosts or ("dh1", "dh2", "dh3"):
            self.lab.exec(host, ["bash", "-ec", sites.PRELUDE + text])

    def packager_first(self, line: str) -> None:
        self.change(f"cp -n $PACKAGER /root/packager || :; cat /root/packager >$PACKAGER\n"
                    f"before $PACKAGER '^write_elsewhere' '{line}'")

    def book(self, *options: str, expect: int = SUCCEEDED) -> str:
        """Returns what was printed, and removes the schedule again."""
        said = self.said("schedule", LATER, *options, *NEW, expect=expect)
        self.assertEqual("no longer scheduled" in self.said("unschedule", NEW[0]), expect == SUCCEEDED)
        return said

    def traces(self) -> str:
        return self.lab.exec("dh1", ["sh", "-c", TRACES]).stdout


class Refusals(TrialCase):
    def test_generator(self):
        before, processes = self.traces(), self.lab.processes()
        for mode, cause in (("stderr", "the package lists 1 nodes instead of 3"), ("fail", "status 3")):
            self.lab.break_script("dh1", "config_generator", mode)
            self.assertRegex(self.book(AT, expect=REFUSED), f"{FAILED}.*config_generator.sh.*{cause}")

        self.assertIn("has not run the Deephaven scripts. To test them, run: dhetcd rehearse",
                      self.said("plan", AT, *NEW))
        self.book(AT, "--no-check")
        self.assertRegex(self.said("grow", AT, *NEW, expect=REFUSED), f"{FAILED}.*broken for a test")
        self.assertEqual((self.lab.installer_runs(), self.lab.processes(), self.traces()), (0, processes, before))

    def test_packager(self):
        for line, advice in (("install -d /var/opt/site", "WritePaths=/var/opt/site"),
                             ("tar -czf /var/opt/saved.tgz /etc/hostname", "WritePaths=/var/opt/saved.tgz"),
                             ('read -rp "Overwrite? " answer || { echo Aborted.; exit 1; }', "Answer="),
                             ("keytool -list", "Environment="), ("echo $JAVA_HOME", "Environment=")):
            with self.subTest(line):
                self.packager_first(line)
                self.assertRegex(self.book(AT, expect=REFUSED), f"{FAILED}.*config_packager.sh.*{advice}")

    def test_schedule_without_the_installer(self):
        self.lab.make_ready()
        self.lab.break_script("dh1", "config_packager.unpackage-client", "fail")
        self.assertRegex(self.book(), f"warning: {FAILED}.*{GOES_ON}")
        self.lab.break_script("dh1", "config_generator", "fail")
        self.assertIn(FAILED, self.book(expect=REFUSED))

    def test_time_passes_during_the_trial(self):
        self.lab.break_script("dh1", "config_generator", "trial-slow-10")
        said = self.said("schedule", "--on", clock(10), AT, *NEW, expect=REFUSED)
        self.assertIn("The scheduled time passed while the checks ran", said)
        self.assertEqual(self.said("schedule", "--json=short"), "[]")

    def test_generator_hangs(self):
        self.lab.write("dh1", SETTINGS, "[job]\nStepTimeoutSec=5\n")
        self.lab.break_script("dh1", "config_generator", "trial-hang")
        before = self.traces()
        self.assertRegex(self.book(AT, expect=REFUSED), f"{FAILED}.*timeout.*StepTimeoutSec=")
        self.assertEqual(self.traces(), before)


class WorkingSites(TrialCase):
    seconds = 90

    def test_scripts_need_the_network_and_systemd(self):
        """The packager also ignores a forbidden write, so that write is not the cause of its failure in the trial."""
        self.change(NEEDS_THE_HOST)
        self.assertRegex(self.said("grow", AT, *NEW), f"{FAILED}.*config_packager.sh.*{GOES_ON}")
        self.assert_voters(3)

    def test_only_the_new_nodes_have_the_setting(self):
        self.packager_first("mkdir -p /var/opt/site")
        for host in ("dh2", "dh3"):
            self.lab.write(host, SETTINGS, "[scripts]\nWritePaths=/var/opt/site\n")
        self.assertIn("because only the new nodes have WritePaths=", self.book(AT))

    def test_upgrade_may_bring_other_scripts(self):
        self.lab.set_switch(None, installer="upgrades")
        self.lab.break_script("dh1", "config_generator", "trial-fail")
        self.assertRegex(self.book(AT), f"{FAILED}.*{GOES_ON}, because the installer may install other scripts")

    def test_stopped_deephaven_does_not_wait_for_a_trial(self):
        self.lab.set_switch(None, installer="upgrades")
        self.lab.break_script("dh1", "config_generator", "late-fail")
        self.grow(expect=ROLLED_BACK)
        self.assertIn(("dh1", "configuration_server"), self.lab.missing_processes())
        self.lab.break_script("dh1", "config_generator", "trial-fail")
        self.assertNotIn("trial", self.said("grow", AT, *NEW))


class NoTrace(TrialCase):
    def test_all_writes_are_discarded(self):
        self.change(WRITES_EVERYWHERE, "dh1")
        self.lab.write("dh1", SETTINGS,
                       "[scripts]\nWritePaths=/srv/folder /srv/file /srv/missing\nCopyPaths=/root/cache\n")
        before = self.traces()
        self.assertNotIn("trial", self.book(AT))
        self.assertIn("Unpacked 7 etcd client", self.lab.journal("dh1", "-u", "dhetcd-exec-*-trial-*"))
        self.assertEqual(self.traces(), before)

    def start_hanging_trial(self) -> str:
        self.lab.break_script("dh1", "config_generator", "trial-hang")
        job = self.said("grow", AT, "--no-block", *NEW).split()[0]
        self.wait("the generator hangs", lambda: self.script_hangs("dh1"), 120)
        self.assertIn("script-trial", self.traces())
        return job

    def test_cancel(self):
        self.lab.write("dh1", SETTINGS, "[job]\nStepTimeoutSec=15\n")
        before = self.traces()
        self.said("cancel", self.start_hanging_trial())
        self.assertEqual((self.ended()["state"], self.lab.installer_runs()), ("canceled", 0))
        self.typed("systemctl kill --signal=KILL dhetcdd")
        self.wait("the trial has cleaned up", lambda: self.traces() == before, 60)

    def test_power_cut(self):
        self.start_hanging_trial()
        self.typed("sync")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        self.assertNotIn("script-trial", self.traces())


class TrialOfReplacement(ReplacementCase):
    seconds = 90

    def test_dead_member(self):
        self.lose_old_host()
        replace = ("replace", "--yes", AT, "--all-roles", OLD, SUCCESSOR)
        self.assertNotIn("trial", self.said("schedule", LATER, *replace))
        self.assertIn("Unpacked 7 etcd client", self.lab.journal("dh1", "-u", "dhetcd-exec-*-trial-*"))
        self.said("unschedule", SUCCESSOR)

        self.lab.break_script("dh1", "config_generator", "fail")
        self.assertIn(FAILED, self.said(*replace, expect=REFUSED))
        self.assertEqual(self.lab.installer_runs(), 0)
