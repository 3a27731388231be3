# SPDX-License-Identifier: LGPL-2.1-or-later
"""Nights without anybody: the catalog of backups, their copies, notifications and metrics."""

import contextlib
import datetime
import json
import os
import re
import shutil
import ssl
import time

from dhlab import extras
from fixtures.webhook import Webhook
from support import CONF, LAB, REFUSED, STOP_DAEMON, SUCCEEDED, LabCase, address, prepare_operators

BUILD = {"meson_options": ["-Dfailpoints=true"], "keys": 200}
CONTRIB = LAB.parents[1] / "contrib"
STORE = "/var/lib/dhetcd/backups"
NOTIFY = "/etc/dhetcd/notify.conf"
KEY = "/schema/key-000000"
ALL = [address(n) for n in (1, 2, 3)]


class NightCase(LabCase):
    def sh(self, script, host="dh1", expect=0):
        done = self.lab.exec(host, ["bash", "-eo", "pipefail", "-c", script], check=False, timeout=600)
        self.assertEqual(done.returncode, expect, script + "\n" + done.stdout + done.stderr)
        return done.stdout + done.stderr

    def night(self, host="dh1"):
        self.sh("systemctl start dhetcd-backup.service", host)
        return self.newest_job(host)["job"]

    def catalog(self, host="dh1"):
        return {b["job"]: b for b in json.loads(self.dhetcd("--json=short", "backup", "--list", host=host).stdout)}

    def findings(self, host="dh1"):
        found = json.loads(self.dhetcd("--json=short", "doctor", host=host).stdout)
        return {f["id"] for f in found if f["severity"] != "note"}

    def said(self, job, host="dh1"):
        self.sh("journalctl --sync", host)
        return "\n".join(line["MESSAGE"] for line in self.journal(job, host))

    def assert_has_key(self, host="dh1"):
        self.assertIn("value 0", self.lab.etcdctl(host, "get", KEY).stdout)


class Copies(NightCase):
    """dh3 keeps its backups in a Directory=."""

    seconds = 25
    lab_options = {"hosts": 3, "members": 3, **BUILD}

    def setUp(self):
        self.sh("mkdir -p /srv/backups", "dh3")
        self.lab.write("dh3", CONF, "[backup]\nDirectory=/srv/backups\n")

    def test_1_three_timers_make_one_backup(self):
        self.sh("systemctl enable dhetcd-backup.timer")
        self.assertEqual(self.findings(), {"notification-unset"})
        self.sh("touch -h -d '2 days ago' /etc/systemd/system/timers.target.wants/dhetcd-backup.timer")
        self.assertEqual(self.findings(), {"backup-unverified", "notification-unset"})
        self.sh("systemctl disable dhetcd-backup.timer")
        for nights in (1, 2):
            self.lab.all(lambda h: self.night(h.name))
            self.assertEqual([(b["reason"], b["state"], b["keys"], sorted(b["copies"]))
                              for b in self.catalog("dh2").values()], [("nightly", "verified", 200, ALL)] * nights)
        self.assert_nothing_left()

    def test_2_room_and_logins(self):
        """dh2 has room for a copy, but not for etcd beside it. Neither it nor dh3 has an ssh key."""
        self.sh(f"{STOP_DAEMON} dh-etcd; mkdir /small; mount -t tmpfs -o size=600M,mode=755 small /small; "
                "for d in etcd dhetcd; do cp -a /var/lib/$d /small; mount --bind /small/$d /var/lib/$d; done; "
                "fallocate -l 100M /small/filler; systemctl start dh-etcd", "dh2")
        self.lab.write("dh3", CONF, "[backup]\nDirectory=/srv/absent\n")
        job = self.night()
        self.assertIn("must stay free for etcd", self.said(job))
        self.assertEqual(self.catalog()[job]["copies"], ALL[:1])
        self.sh("mount -o remount,size=2G /small; rm /small/filler", "dh2")

        self.sh("systemctl enable dhetcd-doctor.timer")
        for host in ("dh2", "dh3"):
            self.sh("mv /etc/dhetcd/ssh /root/keys", host)
        self.assertEqual(self.findings(), {"backup-not-copied", "single-job-host", "notification-unset"})
        for host in ("dh2", "dh3"):
            self.sh("mv /root/keys /etc/dhetcd/ssh", host)
        self.night()
        self.assertIn("has 1 of the 2 copies", " ".join(self.dhetcd("doctor").stdout.split()))
        self.sh("systemctl disable dhetcd-doctor.timer")

    def test_3_keys_fall(self):
        """The backup from before is held. This host's copy of it has rotted, so another one is restored."""
        self.lab.write("dh1", CONF, "[job]\nKeepBackups=1\n[backup]\nKeepWeeks=0\n")
        good = self.night()
        self.lab.etcdctl("dh1", "del", "--from-key", "/d")
        fell = self.night()
        self.assertIn("has fallen from 200 to 66", self.said(fell))
        last = self.night()
        self.assertRegex(self.dhetcd("doctor").stdout, f"(?s)and verified: job {good}.*backup-keys-fell")
        self.assertEqual({job: b["state"] for job, b in self.catalog().items() if ALL[0] in b["copies"]},
                         {good: "verified,held", last: "verified,keys-fell"})

        self.sh(f"printf rot | dd of={STORE}/{good}/etcd.snapshot bs=1 seek=9000 conv=notrunc")
        plan = self.sh(f"dhetcd plan restore {good}")
        self.assertIn("The backup has 200 keys, and the cluster now has 66", plan)
        self.assertIn(f"The copy on {ALL[1]} is used", self.sh(f"dhetcd restore --yes {good}"))
        self.assert_has_key()
        listed = self.catalog()
        self.assertEqual((listed[good]["copies"], listed[self.newest_job()["job"]]["reason"]), (ALL[1:], "replaced"))
        self.assertEqual(list(self.lab.host("dh1").path(STORE).glob(".*")), [])

    def test_4_other_accounts(self):
        """Neither an operator nor a stranger reads a copy or plants one."""
        prepare_operators(self.lab)
        job = self.night()
        self.assertEqual(self.catalog()[job]["copies"], ALL)
        call = ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host"]
        for user in ("alice", "stranger"):
            for host, store in (("dh2", STORE), ("dh3", "/srv/backups")):
                for argv in (["cat", f"{store}/{job}/etcd.snapshot"], ["cat", f"{store}/{job}/configuration.tar"],
                             ["mkdir", f"{store}/0badcafe"]):
                    self.assertIn("Permission denied", self.as_user(user, *argv, host=host).stderr)
            for argv in (["FetchCopy", "say", job, "0"], ["StoreCopy", "say", job, "0"], ["ManageBackups", "s", job]):
                self.assertIn("Access denied", self.as_user(user, *call, *argv, host="dh2").stderr)

        self.sh(f"cp -a /srv/backups/{job} /srv/backups/0badcafe", "dh3")
        self.assertIn("0badcafe", self.catalog())
        self.sh("chown stranger /srv/backups/0badcafe", "dh3")
        self.assertNotIn("0badcafe", self.catalog())
        self.assertIn("has no backup", self.sh("dhetcd backup --verify 0badcafe", expect=REFUSED))

    def test_5_former_member(self):
        """Its timer is still enabled. The members make their own backup, with their configuration."""
        self.sh(f"dhetcd remove --yes {ALL[2]}")
        stored = self.sh(f"ls {STORE} || :", "dh3")
        self.night("dh3")  # an earlier backup of dh1 may do for one run
        self.assertIn("makes no nightly backup", self.said(self.night("dh3"), "dh3"))
        self.assertEqual(self.sh(f"ls {STORE} || :", "dh3"), stored)
        made = self.night()
        self.assertEqual(self.catalog()[made]["copies"], ALL[:2])


class ManyBackups(NightCase):
    seconds, alone = 15, True
    lab_options = {"hosts": 2, "members": 2, **BUILD}

    def test_a_thousand_are_listed_in_a_second(self):
        job = self.night()
        for host in self.lab.hosts:
            store = host.path(STORE)
            for name in (f"{number:08x}" for number in range(999)):
                (store / name).mkdir(0o700)
                for file in ("etcd.snapshot", "configuration.tar"):
                    os.link(store / job / file, store / name / file)
                (store / name / "description.json").write_text(
                    (store / job / "description.json").read_text().replace(job, name))
        times = []
        for _ in range(5):
            began = time.monotonic()
            table = self.dhetcd("--no-legend", "backup", "--list").stdout
            times.append(round(time.monotonic() - began, 2))
            self.assertEqual(table.count(ALL[1]), 1000)
        print(f"\nseconds: {times}")
        self.assertLess(min(times), 1)


class FortyNights(NightCase):
    seconds = 240
    lab_options = {"hosts": 3, "members": 3, **BUILD}

    def date(self, job, moment):
        """The hosts share this machine's clock, so a night passes by giving its backup an earlier date."""
        for host in self.lab.hosts:
            path = host.path(f"{STORE}/{job}/description.json")
            path.write_text(json.dumps({**json.loads(path.read_text()), "usec": int(moment.timestamp() * 1e6)}))
            os.utime(path.with_name("etcd.snapshot"), (moment.timestamp(),) * 2)

    def test_and_the_host_is_lost(self):
        first, jobs = datetime.datetime(2024, 1, 1, 12, tzinfo=datetime.timezone.utc), []  # a Monday
        for number in range(40):
            if number in (27, 28):
                self.lab.etcdctl("dh1", "put", "/night", str(number))
            jobs.append(self.night())
            self.date(jobs[-1], first + datetime.timedelta(days=number))

        # At its pruning the last backup was in a week of its own, so the oldest of four weeks ends on day 27.
        self.lab.cut_power("dh1")
        listed = self.catalog("dh2")
        self.assertEqual([jobs.index(job) for job in listed], [27, *range(33, 40)])
        self.assertEqual([b["copies"] for b in listed.values()], [ALL[1:]] * 8)

        self.assertEqual(self.job(self.night("dh3"), "dh3")["text"],
                         f"saved and verified a backup of 201 keys, and copied it to {ALL[1]}")
        self.sh(f"rm -r {STORE}/{jobs[27]}", "dh2")
        self.assertIn(f"{ALL[2]}:{STORE}", self.sh(f"dhetcd restore --yes {jobs[27]}", "dh2"))
        self.assertEqual(self.lab.etcdctl("dh3", "get", "--print-value-only", "/night").stdout, "27\n")
        self.lab.check_clients("dh2", "dh3", complete=True)


class Elsewhere(NightCase):
    seconds = 40
    lab_options = {"hosts": 2, "members": 1, **BUILD}

    def test_compressed_or_damaged(self):
        self.sh("cd /tmp; dhetcd backup --export=e.tar; gzip -k e.tar; chown nobody e.tar.gz; "
                "tar -xf e.tar; sha256sum --quiet -c dhetcd-backup/SHA256SUMS; tar -czf again.tgz dhetcd-backup; "
                "head -c 9000 e.tar.gz >cut.gz; sed s/initial-cluster-token/initial-cluster-tokeM/ e.tar >rot.tar")
        for name in ("e.tar.gz", "again.tgz"):
            self.assertIn("200 keys", self.sh(f"dhetcd backup --verify /tmp/{name}"))
        for name in ("cut.gz", "rot.tar"):
            self.assertIn("is damaged", self.sh(f"dhetcd backup --verify /tmp/{name}", expect=REFUSED))
        self.assertIn("cannot be detected",
                      self.sh("gzip </var/lib/etcd/dh/*/member/snap/db | dhetcd backup --verify -"))
        self.assertEqual(list(self.lab.host("dh1").path(STORE).iterdir()), [])

    def test_strays_are_not_the_last_good_one(self):
        good = self.night()
        for change in ({"cluster_id": "cfffffff0"}, {"usec": int((time.time() + 1e6) * 1e6)}):
            path = self.lab.host("dh1").path(f"{STORE}/{self.night()}/description.json")
            path.write_text(json.dumps({**json.loads(path.read_text()), **change}))
            self.assertIn(f"and verified: job {good}", self.dhetcd("doctor").stdout)

        self.sh(f"rm {STORE}/{good}/configuration.tar")
        self.assertEqual(self.findings(), {"backup-incomplete"})
        self.night()
        self.assertEqual(self.findings(), set())

    def test_restic(self):
        """The commands are those of the page. dh2 is the other machine."""
        section = (CONTRIB / "docs/backup-and-restore.md").read_text().split("\n### Using restic")[1]
        variables, init, store, restore = re.findall(r"(?ms)^```sh\n(.*?)^```", section.replace("HOST", address(2)))[:4]
        extras.install(self.lab.host("dh1"), "restic")
        self.sh("echo secret >/root/restic.password; cp /etc/dhetcd/ssh/id_ed25519 /root/.ssh")
        self.sh(variables + init + store)
        self.assertEqual(len(list(self.lab.host("dh2").path("/srv/restic/snapshots").iterdir())), 1)
        self.sh("rm -rf /var/lib/dhetcd/jobs/*/etcd.snapshot /root/.cache")
        self.lab.etcdctl("dh1", "del", KEY)
        self.sh(variables + restore)
        self.assert_has_key()


class Monitoring(NightCase):
    """With Debian's exim, which delivers locally, and its node exporter."""

    seconds, setup_seconds = 25, 40
    lab_options = {"hosts": 1, "members": 1, "switches": {"client_auth": "cert"}, **BUILD}
    SETTINGS = "[backup]\nCopies=0\n[metrics]\nTextfileDirectory=/srv/metrics\n"

    @classmethod
    def new_lab(cls):
        super().new_lab()
        extras.install(cls.lab.host("dh1"), "exim4-daemon-light", "prometheus-node-exporter", "promtool")
        cls.lab.write("dh1", "/etc/default/prometheus-node-exporter", "ARGS=--collector.disable-defaults "
                      "--collector.textfile --collector.textfile.directory=/srv/metrics\n")
        cls.lab.exec("dh1", ["sh", "-ec", "useradd -m watcher; install -d -o prometheus /srv/metrics; "
                             "systemctl restart prometheus-node-exporter; systemctl stop exim4"])  # no queue runner

    def setUp(self):
        self.lab.write("dh1", CONF, self.SETTINGS)
        self.lab.write("dh1", NOTIFY, "MAIL_TO=watcher\n")
        self.mails()

    def mails(self):
        """Waits until nothing is under way, empties the mailbox, and returns each mail's first line."""
        busy = "systemctl list-jobs --no-legend 'dhetcd-*'; pgrep -x 'exim4|sendmail' || :"
        self.wait("all is delivered", lambda: time.sleep(0.5) or self.sh(busy) == "", 300)
        box = self.lab.host("dh1").path("/var/mail/watcher")
        subjects = re.findall(r"(?m)^Subject: dh1: .{1,64}\n(?:.+\n)*\n(.*)", box.read_text()) if box.exists() else []
        box.unlink(missing_ok=True)
        return subjects

    def assert_one_mail(self, pattern):
        subjects = self.mails()
        self.assertEqual(len(subjects), 1, subjects)
        self.assertRegex(subjects[0], pattern, self.lab.journal("dh1", "-n", "40"))

    def metrics(self):
        served = self.sh("curl -sSf http://127.0.0.1:9100/metrics")
        found = {name: float(value) for name, value in re.findall(r"(?m)^([^#].*) (\S+)$", served)}
        self.assertEqual(found["node_textfile_scrape_error"], 0)
        return found

    def doctor(self):
        self.sh("systemctl start dhetcd-doctor.service")

    @contextlib.contextmanager
    def full_disk(self):
        self.sh(f"{STOP_DAEMON}; cd /var/lib; mkdir -p dhetcd; mount -t tmpfs -o size=1M,mode=700 full dhetcd; "
                "echo >dhetcd/failpoints.hit; ! cat /dev/zero >dhetcd/filler")  # a failpoint aborts without its page
        yield
        self.sh(f"{STOP_DAEMON}; umount /var/lib/dhetcd")

    def test_1_fifty_mails(self):
        """Half are of jobs, some of those through a unit that was copied as dhetcd 1.1 asked for."""
        job = self.night()
        again = f"systemctl reset-failed; systemctl start dhetcd-notify@{job}"
        subjects = self.mails()
        self.sh(f"for i in $(seq 14); do {again}; done; "
                "for i in $(seq 25); do dhetcd doctor --test-notification; done; "
                "cp /usr/share/dhetcd/notify/dhetcd-notify@.service /etc/systemd/system; systemctl daemon-reload; "
                f"for i in $(seq 10); do {again}; done; "
                "rm /etc/systemd/system/dhetcd-notify@.service; systemctl daemon-reload")
        subjects += self.mails()
        self.assertEqual((len(subjects), sum(f"Job {job} is done" in s for s in subjects)), (50, 25))

    def test_2_findings_and_metrics(self):
        self.night()
        self.doctor()
        self.assert_one_mail("is done")
        found = self.metrics()
        for name, value in {"members": 1, "working_voters": 1, "fault_tolerance": 0, 'findings{severity="error"}': 0,
                            "last_backup_success": 1, "last_doctor_success": 1}.items():
            self.assertEqual(found[f"dhetcd_{name}"], value, name)
        self.assertLess(*(found[f'dhetcd_database_{x}_bytes{{member="{ALL[0]}"}}'] for x in ("size", "quota")))
        self.assertTrue([name for name in found if "/etcd/client/" in name], found)
        name = next(name for name in found if 'certificate="/etc/etcd' in name)
        end = self.lab.exec("dh1", ["openssl", "x509", "-noout", "-enddate", "-in", name.split('"')[1]]).stdout
        self.assertEqual(found[name], ssl.cert_time_to_seconds(end.strip().partition("=")[2]))

        rules = shutil.copytree(CONTRIB / "prometheus", self.lab.host("dh1").path("/root/rules"))
        self.assertLessEqual(set(re.findall(r"dhetcd_\w+", (rules / "dhetcd.rules.yml").read_text())),
                             {name.partition("{")[0] for name in found})
        self.sh("cat /srv/metrics/*.prom | promtool check metrics; promtool test rules /root/rules/*.test.yml; "
                "promtool check rules /usr/share/dhetcd/prometheus/dhetcd.rules.yml")

        self.sh("systemctl stop dh-etcd")
        self.doctor()
        self.doctor()
        self.assert_one_mail("^Problem: ")
        self.assertGreater(self.metrics()['dhetcd_findings{severity="error"}'], 0)
        self.sh("systemctl start dh-etcd")
        self.doctor()
        self.assert_one_mail("^Resolved: ")

    def test_3_failures_without_a_job(self):
        with self.full_disk():
            self.sh("systemctl start dhetcd-backup.service", expect=1)
            self.assert_one_mail("dhetcd-backup.service has failed: .*No space left")
        self.assertEqual(self.metrics()["dhetcd_last_backup_success"], 0)

        self.lab.write("dh1", CONF, "[job]\nKeepBackups=14d\n" + self.SETTINGS)
        for unit in ("dhetcd-backup.service", f"dhetcd-add@{ALL[1]}.service"):
            self.sh(f"systemctl start {unit}", expect=1)
            self.assert_one_mail(f"{unit} has failed: .*KeepBackups=")
        self.doctor()
        self.assert_one_mail("doctor-failed")
        self.assertEqual(self.metrics()["dhetcd_last_doctor_success"], 0)

        self.lab.write("dh1", CONF, self.SETTINGS + "[backup]\nDirectory=/srv/absent\n")
        self.sh("systemctl start dhetcd-backup.service", expect=1)
        self.assert_one_mail("was refused")

    def test_4_a_delivery_fails(self):
        self.sh("mv /usr/sbin/sendmail /root")
        self.assertIn("the mail failed", self.sh("dhetcd doctor --test-notification", expect=REFUSED))
        self.lab.write("dh1", NOTIFY, "MAIL_TO=watcher\nWEBHOOK=http://127.0.0.1:9100/absent\n")
        self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
        self.assertEqual(self.mails(), [])
        self.assertEqual(self.findings(), {"notification-failed"})

        self.sh("systemctl is-active dhetcd-outbox.timer; mv /root/sendmail /usr/sbin")
        with Webhook(self.lab) as webhook:
            self.lab.write("dh1", NOTIFY, f"MAIL_TO=watcher\nWEBHOOK={webhook.url}\n")
            self.sh("systemctl start --no-block dhetcd-outbox.service")
            self.assertEqual(webhook.wait()["job"], self.newest_job()["job"])
        self.assert_one_mail("is done")
        self.assertEqual(self.findings(), set())

    def test_5_only_problems(self):
        self.lab.write("dh1", NOTIFY, "MAIL_TO=The Watcher <watcher>\nNOTIFY_ON=problems\n")
        self.night()
        self.doctor()
        self.assertEqual(self.mails(), [])
        self.sh("systemctl stop dh-etcd")
        self.doctor()
        self.assert_one_mail("^Problem: ")
        self.sh("systemctl start dh-etcd")
        self.doctor()
        self.assertEqual(self.mails(), [])
        self.add(ALL[1], expect=REFUSED)
        self.assert_one_mail("refused")
        self.sh("dhetcd doctor --test-notification")
        self.assert_one_mail("test message")
