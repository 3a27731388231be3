# SPDX-License-Identifier: LGPL-2.1-or-later
"""An addition does not restart a member that cannot start again, and does not reject one that can."""

import json

from fixtures.installations import BREAK_CONFIG, CONFIG, ShapeCase, shaped
from support import REFUSED, ROLLED_BACK, WARNING, address, members, states

NODE = address(2)
LATEST = "/etc/etcd/dh/latest"
DATA = "/var/lib/etcd/dh/*/member"
BREAK_OWN_SETTING = f"echo 'experimental-distributed-tracing-instance-id: 1' >>{CONFIG}"  # new nodes do not copy it


class TrialCase(ShapeCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 20}

    def shown(self) -> dict:
        return json.loads(self.dhetcd("show", "--json=short", self.newest_job()["job"]).stdout)

    def change_unit(self, settings: str) -> None:
        self.lab.write("dh1", "/etc/systemd/system/dh-etcd.service.d/site.conf", f"[Service]\n{settings}\n")
        self.sh("dh1", "systemctl daemon-reload; systemctl restart dh-etcd")

    def assert_preflight_refuses(self, *argv: str) -> str:
        before, list_before, started = states(self.lab), members(self.lab), self.etcd_started("dh1")
        said = self.said(*argv, expect=REFUSED)
        self.assertEqual(self.shown()["state"], "refused", said)
        self.assertEqual(self.etcd_started("dh1"), started)
        self.assert_unchanged(before, list_before)
        return said


class CannotRestart(TrialCase):
    def test_config(self):
        self.sh("dh1", BREAK_CONFIG)
        for verb in ("rehearse", "add"):
            self.assertIn("auto-compaction-retention", self.assert_preflight_refuses(verb, NODE))
        self.check_writes()

    def test_timing_that_etcd_rejects(self):
        """The trial replaces a valid timing with a faster one."""
        for election in ("499", "50001", "'1000'"):
            self.sh("dh1", f'sed -i --follow-symlinks "s/^election-timeout:.*/election-timeout: {election}/" {CONFIG}')
            self.assertIn("election", self.assert_preflight_refuses("add", NODE))

    def test_unreadable_config_behind_a_shell(self):
        command = f"GOMAXPROCS=$(nproc) /usr/bin/etcd --config-file {CONFIG}"
        self.change_unit(f'ExecStart=\nExecStart=/bin/bash -c "{command}"')
        self.sh("dh1", f"chown root:root {CONFIG}; chmod 600 {CONFIG}")
        self.assert_preflight_refuses("add", NODE)

    def test_environment_file(self):
        self.change_unit("EnvironmentFile=-/etc/default/dh-etcd")
        self.said("plan", NODE)
        self.sh("dh1", BREAK_CONFIG)
        self.assert_preflight_refuses("add", NODE)

    def test_data(self):
        for path in ("wal/*.wal", "snap/db"):
            self.sh("dh1", f"chown root:root {DATA}/{path}")
            self.assert_preflight_refuses("add", NODE)
        self.assertNotEqual(self.dhetcd("backup", timeout=60).returncode, 0)

        self.dhetcd("doctor", "--fix")
        self.sh("dh1", f"cd {DATA}/snap; install -m 600 db db.bak")
        self.add(NODE)


class TrialWithTheSameCa(TrialCase):
    lab_options = shaped(TrialCase.lab_options, ca="same")

    def test_refused_even_without_a_restart(self):
        self.sh("dh1", BREAK_OWN_SETTING)
        self.assert_preflight_refuses("add", NODE)
        self.sh("dh1", f"sed -i '$d' {CONFIG}")
        self.add(NODE)

        self.sh("dh1", BREAK_OWN_SETTING)
        self.add(NODE)  # The node is already a member, so there is no trial.


class TrialInReplacement(TrialCase):
    lab_options = {"hosts": 4, "members": 3, "keys": 20}

    def test_the_dead_member_is_not_removed(self):
        self.sh("dh2", BREAK_CONFIG)
        self.sh("dh3", "systemctl stop dh-etcd")
        self.assertIn(address(2), self.assert_preflight_refuses("replace", "--yes", address(3), address(4)))

    def test_the_old_member_is_tried_only_while_it_serves(self):
        self.sh("dh3", BREAK_OWN_SETTING)
        self.assert_preflight_refuses("replace", "--yes", address(3), address(4))
        self.sh("dh3", "systemctl stop dh-etcd")
        self.said("replace", "--yes", address(3), address(4))


class TryStartMethod(TrialCase):
    CALL = "busctl --json=short call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host TryStart s"

    def count_trials(self) -> int:
        self.sh("dh1", "journalctl --sync")
        units = self.lab.exec("dh1", ["journalctl", "--field=UNIT"]).stdout.split()
        return sum(unit.startswith("dhetcd-trial-") for unit in units)

    def delay_etcd(self, seconds: int) -> None:
        self.sh("dh1", "mv /usr/bin/etcd /opt")
        script = f'#!/bin/sh\n[ "$1" != --config-file ] || sleep {seconds}\nexec /opt/etcd "$@"\n'
        self.lab.write("dh1", "/usr/bin/etcd", script, 0o755)

    def test_unauthorized_caller(self):
        self.sh("dh1", "useradd -G dhetcd an-operator")
        for user in ("nobody", "an-operator"):
            done = self.lab.exec("dh1", ["runuser", "-u", user, "--", *self.CALL.split(), "{}"], check=False)
            self.assertIn("denied", done.stderr)
        self.assertEqual(self.count_trials(), 0)

    def test_two_callers_share_a_trial(self):
        """The arguments of TryMember have no effect."""
        self.delay_etcd(8)
        other = json.dumps({"job": "0123abcd", "staged_by": "missing"})
        both = f"{self.CALL} '{other}' & sleep 1; {self.CALL} '{{}}'; wait"
        lines = self.lab.exec("dh1", ["sh", "-c", both]).stdout.splitlines()
        self.assertEqual([json.loads(json.loads(line)["data"][0])["started"] for line in lines], [True, True])
        self.assertEqual(self.count_trials(), 1)

    def test_timeout_is_a_warning(self):
        self.delay_etcd(600)
        plan = self.dhetcd("plan", "--json=short", NODE)
        self.assertEqual(plan.returncode, 0, plan.stdout)
        self.assertIn("systemctl cat dh-etcd.service", json.loads(plan.stdout)["hazard_commands"])

    def test_another_release_is_not_called(self):
        with self.other_version("dh1") as other:
            for verb in ("plan", "rehearse", "add"):
                self.assertIn(other, self.said(verb, NODE, expect=REFUSED))
        self.assertEqual(self.count_trials(), 0)

    def test_doctor_runs_no_trial(self):
        self.said("schedule", "--on=2098-01-01", NODE)
        self.assertEqual(self.count_trials(), 1)
        self.dhetcd("doctor")
        self.assertEqual(self.count_trials(), 1)


class WorkingUnits(TrialCase):
    """Each of these members looks as if it could not restart, but its unit provides what is missing."""

    def assert_added_with_warning(self) -> None:
        started = self.etcd_started("dh1")
        self.add(NODE)
        self.assertNotEqual(self.etcd_started("dh1"), started)
        self.assert_voters(2)
        self.assertIn(("preflight", WARNING), {(entry.get("DHETCD_STEP"), int(entry["PRIORITY"]))
                                               for entry in self.journal(self.newest_job()["job"])})

    def test_wrapper(self):
        self.lab.write("dh1", "/usr/local/bin/run-etcd", f"#!/bin/sh\nexec /opt/etcd --config-file {CONFIG}\n", 0o755)
        self.sh("dh1", "mv /usr/bin/etcd /opt")
        self.change_unit("ExecStart=\nExecStart=/usr/local/bin/run-etcd")
        self.assert_added_with_warning()

    def test_credential(self):
        key = self.lab.read("dh1", CONFIG).split("key-file:")[1].split()[0]
        self.sh("dh1", f"sed -i '0,/key-file:.*/s||key-file: /run/credentials/dh-etcd.service/key|' {CONFIG}")
        self.change_unit(f"LoadCredential=key:{key}")
        self.assert_added_with_warning()

    def test_config_from_an_environment_file(self):
        self.sh("dh1", f"cp -p {CONFIG} /etc/etcd/site.yaml; {BREAK_OWN_SETTING}")
        self.lab.write("dh1", "/etc/default/dh-etcd", "OPTIONS=--config-file /etc/etcd/site.yaml\n")
        self.change_unit("EnvironmentFile=/etc/default/dh-etcd\nExecStart=\n"
                         f"ExecStart=/usr/bin/etcd --config-file {CONFIG} $OPTIONS")
        self.said("plan", NODE)

    def test_floating_address(self):
        self.sh("dh1", f"echo 'listen-metrics-urls: http://10.128.1.99:2381' >>{CONFIG}")
        self.assert_preflight_refuses("add", NODE)

        self.sh("dh1", "ip route add local 10.128.1.99 dev lo")
        self.said("plan", NODE)

        self.sh("dh1", "ip route del local 10.128.1.99 dev lo; echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind")
        self.assert_added_with_warning()

    def test_relative_key(self):
        self.sh("dh1", f"sed -i '0,/key-file:/s|key-file: /etc/|key-file: |' {CONFIG}")
        self.change_unit("WorkingDirectory=/etc")
        self.assert_added_with_warning()

    def test_repaired_owners(self):
        self.change_unit(f"ExecStartPre=+/bin/chown -R etcd:irisadmin {LATEST}/ /var/lib/etcd/dh")
        self.sh("dh1", f"chown root:root {CONFIG} {DATA}/wal/*.wal; chmod 600 {CONFIG}")
        self.assert_added_with_warning()

    def test_privileged_command(self):
        self.change_unit(f"ExecStart=\nExecStart=+/usr/bin/etcd --config-file {CONFIG}")
        self.sh("dh1", f"chown root:root {DATA}/snap/db")
        self.add(NODE)


class FailedRestart(TrialCase):
    seconds = 90
    clients_work = False

    def test_member_stays_down(self):
        self.change_unit("ExecStartPre=/bin/true")
        self.sh("dh1", BREAK_CONFIG)
        self.add(NODE, expect=ROLLED_BACK)
        job = self.shown()
        self.assertEqual(job["etcd_trouble"]["state"], "down")
        self.assertEqual([restart["until_usec"] for restart in job["restarts"]], [None])
        self.assertEqual([step["id"] for step in job["next_steps"]], ["fix-cause", "check-etcd", "repeat"])

    def test_member_returns(self):
        self.change_unit("Restart=no\nExecStartPre=+/bin/sh -c '! rm /run/fail-once'")
        self.sh("dh1", "touch /run/fail-once")
        self.add(NODE, expect=ROLLED_BACK)
        job = self.shown()
        self.assertNotIn("etcd_trouble", job)
        self.assertGreater(job["restarts"][0]["until_usec"], job["restarts"][0]["from_usec"])
