# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcdd's own duties, on one host: pruning, notifying, following a job."""

import json
import re
import time

from fixtures.upgrade import holding
from support import CONF, REFUSED, STOP_DAEMON, SUCCEEDED, WARNING, LabCase, address


class Daemon(LabCase):
    seconds, independent = 15, True
    lab_options = {"hosts": 1, "members": 1}

    def test_answers_while_it_prunes(self):
        """The bus closes a connection that is not served, which once ended dhetcdd after KeepBackups= was lowered."""
        done = self.dhetcd("backup")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        backup, jobs = self.newest_job(), self.lab.host("dh1").path("/var/lib/dhetcd/jobs")
        self.lab.exec("dh1", ["sh", "-c", STOP_DAEMON])
        for number in range(1, 4001):
            old = {**backup, "job": f"{number:08x}", "queued_usec": backup["queued_usec"] - number}
            (jobs / old["job"]).mkdir()
            (jobs / old["job"] / "job.json").write_text(json.dumps(old))

        def old_backups():
            return sorted(path.name for path in jobs.glob("00000???") if path.name != backup["job"])

        self.lab.exec("dh1", ["busctl", "get-property", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager",
                              "RunningJob"])
        self.assertGreater(len(old_backups()), 6, "the answer came only after the pruning")
        self.wait("KeepBackups= are left", lambda: len(old_backups()) <= 6, 300)
        self.assertEqual(old_backups(), [f"{number:08x}" for number in range(1, 7)])
        self.assertEqual(self.job(backup["job"])["state"], "succeeded")
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "show", "--value", "-pNRestarts", "dhetcdd"]).stdout, "0\n")

    def check_displaces_no_intact_backup(self, spoil):
        self.lab.write("dh1", CONF, "[job]\nKeepBackups=2\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        jobs = self.lab.host("dh1").path("/var/lib/dhetcd/jobs")

        def back_up():
            done = self.dhetcd("backup", "--json=short")
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
            return jobs / json.loads(done.stdout)["job"]

        oldest = back_up()
        intact, damaged = back_up(), back_up()
        self.wait("the third backup displaces the first", lambda: not oldest.exists(), 30)
        spoil(damaged)
        back_up()
        self.dhetcd("add", address(1))  # dhetcdd prunes when it starts a job.
        self.assertTrue(intact.exists() and damaged.exists())

        back_up()
        self.wait("two newer intact backups displace both", lambda: not intact.exists() and not damaged.exists(), 30)

    def test_damaged_backup_displaces_no_intact_one(self):
        self.check_displaces_no_intact_backup(lambda job: (job / "damaged").touch())

    def test_deleted_backup_displaces_no_intact_one(self):
        self.check_displaces_no_intact_backup(lambda job: (job / "etcd.snapshot").unlink())

    def test_a_state_that_cannot_be_saved_is_saved_later(self):
        with holding(self.lab, "dh1", "*", prefix="dhetcd-job-"):
            job = self.dhetcd("backup", "--no-block").stdout.strip()
            self.wait("the job runs", lambda: self.job(job)["state"] == "running")
            record = f"/var/lib/dhetcd/jobs/{job}/job.json"
            self.lab.exec("dh1", ["mount", "--bind", record, record])

        self.wait("the daemon has warned", lambda: f"'succeeded' of job {job} could not be saved" in self.lab.journal(
            "dh1", f"--priority={WARNING}"))
        self.assertEqual(self.job(job)["state"], "running")
        self.lab.exec("dh1", ["umount", record])
        self.wait("the state is saved", lambda: self.job(job)["state"] == "succeeded", 30)

    def test_its_version_is_a_property(self):
        version = self.dhetcd("--version").stdout.split()[1]
        asked = ["busctl", "get-property", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Manager", "Version"]
        self.assertEqual(self.lab.exec("dh1", asked).stdout, f's "{version}"\n')

    def test_metrics_on_a_full_disk(self):
        self.lab.write("dh1", CONF, "[metrics]\nTextfileDirectory=/srv/metrics\n")
        self.addCleanup(self.lab.exec, "dh1", ["sh", "-ec", f"rm {CONF}; umount -l /srv/metrics"])
        self.lab.exec("dh1", ["sh", "-ec", "mkdir /srv/metrics; mount -t tmpfs -o size=256k,mode=755 m /srv/metrics"])

        def last_backup():
            text = self.lab.exec("dh1", ["cat", "/srv/metrics/dhetcd.prom"], check=False).stdout
            return max(map(float, re.findall(r"(?m)^dhetcd_last_backup_timestamp_seconds (.*)", text)), default=0)

        def back_up():
            began = time.time()
            self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
            self.wait("the metrics have the backup", lambda: last_backup() >= began, 60)

        back_up()
        self.lab.exec("dh1", ["sh", "-c", "! cat /dev/zero >/srv/metrics/filler"])
        back_up()

    def test_notification_without_settings(self):
        self.lab.exec("dh1", ["cp", "/usr/share/dhetcd/notify/dhetcd-notify@.service", "/etc/systemd/system/"])
        self.lab.exec("dh1", ["systemctl", "daemon-reload"])
        self.add("10.128.1.99", expect=REFUSED)
        job = self.newest_job()["job"]
        self.wait("the unit has warned", lambda: f"Nobody was notified of job {job}" in self.lab.journal(
            "dh1", "--identifier=dhetcd-notify", f"--priority={WARNING}"), 60)
        state = ["systemctl", "show", "--value", "-pActiveState", f"dhetcd-notify@{job}"]
        self.wait("the unit has ended well", lambda: self.lab.exec("dh1", state).stdout == "inactive\n", 60)


class Signals(LabCase):
    seconds = 10
    lab_options = {"hosts": 1, "members": 1, "meson_options": ["-Dfailpoints=true"]}

    def test_of_other_accounts_are_ignored(self):
        """The bus lets every account address a signal to any connection, past the sender that its match names."""
        def busctl(*argv):
            return json.loads(self.lab.exec("dh1", ["busctl", "--json=short", *argv]).stdout)

        def emit(path, interface, *signal):
            ours = [peer["name"] for peer in busctl("list", "--unique") if str(peer["process"]).startswith("dhetcd")]
            self.assertGreaterEqual(len(ours), 2)
            for name in ours:
                done = self.as_user("nobody", "busctl", "emit", f"--destination={name}", path, interface, *signal)
                self.assertEqual(done.returncode, 0, done.stderr)

        def shown():
            return json.loads(self.dhetcd("--json=short", "show", job).stdout)

        self.wait_at("run.save.after-intent")
        self.addCleanup(self.disarm)
        self.lab.exec("dh1", ["systemctl", "start", "--no-block", "dhetcd-backup"])
        self.wait("the job waits", self.is_reached)
        job = self.newest_job()["job"]
        self.wait("dhetcdd shows the worker's status", lambda: "save:" in shown()["text"], 10)

        unit = busctl("call", "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                      "org.freedesktop.systemd1.Manager", "GetUnit", "s", f"dhetcd-job-{job}.service")["data"][0]
        emit("/org/dhetcd1", "org.dhetcd1.Manager", "JobChanged", "sss", job, "succeeded", "forged")
        emit(unit, "org.freedesktop.DBus.Properties", "PropertiesChanged", "sa{sv}as",
             "org.freedesktop.systemd1.Service", "1", "StatusText", "s", "forged", "0")
        self.assertNotIn("forged", shown()["text"])
        time.sleep(2)  # a client that believes in the end leaves within half a second
        state = ["systemctl", "show", "--value", "-pActiveState", "dhetcd-backup"]
        self.assertEqual(self.lab.exec("dh1", state).stdout, "activating\n")

        self.disarm()
        self.wait("the client has seen the true end", lambda: self.lab.exec("dh1", state).stdout == "inactive\n", 15)
        self.assertEqual(self.job(job)["state"], "succeeded")
