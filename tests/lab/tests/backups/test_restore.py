# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd restore, and backups that are exported and verified."""

import json
import re
import tarfile

from dhlab import by_hand, fingerprint
from fixtures.restore import KEY, RestoreCase
from fixtures.upgrade import failing
from support import CONF, FOUND, REFUSED, ROLLED_BACK, STUCK, SUCCEEDED, At, address, prepare_operators, states

CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
CONFIG = "/etc/etcd/dh/latest/config.yaml"
CTL = "/usr/illumon/latest/bin/etcdctl.sh"
TEXTFILES = "/var/lib/prometheus/node-exporter"


class TakeoverWithoutRootClient(RestoreCase):
    """The restored members start without the root client. Only their verification waits for it."""

    seconds = 50
    lab_options = {"hosts": 3, "members": 3, "keys": 10, "meson_options": ["-Dfailpoints=true"]}

    def test_restore(self):
        backup = self.backup()
        event = At(self, "run.restore-decide.applied", lambda: self.lab.cut_power("dh1"))
        job = self.run_dhetcd("restore", "--yes", "--no-block", backup).strip()
        event.join(300)
        event.done()

        self.lab.exec("dh2", ["mv", f"{CLIENTS}/root", "/root/kept-client"])
        self.lab.exec("dh2", ["dhetcd", "recover", "--takeover", "--no-block", job])
        self.wait("the job asks for the root client",
                  lambda: "has no etcd root client" in str(self.journal(job, "dh2")))

        self.lab.exec("dh2", ["mv", "/root/kept-client", f"{CLIENTS}/root"])
        done = self.lab.exec("dh2", ["dhetcd", "recover", job], check=False, timeout=200)
        self.assertNotIn("SEGV", self.lab.exec("dh2", ["journalctl", "-o", "cat", "_PID=1"]).stdout)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertTrue(self.value(KEY, "dh3").startswith("value 0"))


class Restore(RestoreCase):
    seconds = 50
    lab_options = {"hosts": 3, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def test_1_deleted_keys(self):
        """With a client that writes and one that watches. The plan changes nothing; the present data is saved."""
        backup = self.backup()
        self.lab.etcdctl("dh1", "del", "--prefix", "/schema/")
        self.lab.etcdctl("dh1", "put", "/since", "the backup")
        old = self.header()
        self.lab.write("dh2", f"{CLIENTS}/schema/cluster_id", f"{old['cluster_id']:x}\n")

        before = states(self.lab)
        plan = self.run_dhetcd("plan", "restore", backup)
        for words in ("passed a test restore", "that was written after",
                      "restore-swap", f"To start the job, run: dhetcd restore {backup}"):
            self.assertIn(words, plan)
        self.assertIn("Use --yes", self.run_dhetcd("restore", backup, expect=REFUSED))
        self.assertEqual(states(self.lab), before)

        self.lab.exec("dh1", ["systemd-run", "-q", "-u", "watcher", "-p", "StandardOutput=null",
                              CTL, "watch", "/since"])
        self.addCleanup(self.lab.exec, "dh1", ["systemctl", "reset-failed"])
        self.addCleanup(self.lab.exec, "dh1", ["systemctl", "stop", "watcher"], check=False)
        with self.lab.writer() as writer:
            self.restore(backup)
            written = writer.stats()["writes"]
            self.wait("the writer goes on", lambda: writer.stats()["writes"] > written + 5, 60)
        print(f"\nrestored: {writer.stats()}")
        job = self.newest_job()["job"]

        self.assert_restored(3)
        self.assertEqual(self.value("/since"), "")
        new = self.header()
        self.assertNotEqual(new["cluster_id"], old["cluster_id"])
        self.assertGreater(new["revision"], old["revision"] + written)
        self.assertIn("has been compacted", self.lab.etcdctl("dh1", "watch", f"--rev={old['revision']}", "/since",
                                                             check=False).stderr)
        self.assertEqual(self.lab.read("dh2", f"{CLIENTS}/schema/cluster_id"), f"{new['cluster_id']:x}\n")
        left = json.loads(self.dhetcd("show", "--json=short", job).stdout)["next_steps"]
        self.assertIn("restart", [task["id"] for task in left])
        self.assertEqual([len(self.kept(h.name, job)) for h in self.lab.hosts], [1, 1, 1])
        self.assert_levels(job, "dh1")

        self.restore(job)
        self.assertEqual((self.value("/since"), self.value(KEY)), ("the backup", ""))
        self.restore(backup)
        self.assertIn("The last good backup is 0 h", self.run_dhetcd("doctor"))

    def test_2_interrupted(self):
        """Before the decision all members get their old data back; after it one that lost power is started."""
        backup = self.backup()
        self.lab.etcdctl("dh1", "put", "/since", "the backup")
        before = states(self.lab)

        def reboot_and_kill():
            self.lab.cut_power("dh2")
            self.lab.boot("dh2")
            self.assertEqual(self.unit("dh2"), "inactive")
            self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])

        event = At(self, "run.restore-swap.applied", reboot_and_kill)
        self.restore(backup, expect=ROLLED_BACK)
        event.done()
        self.assert_voters(3)
        self.assertEqual(self.value("/since", "dh2"), "the backup")
        now = states(self.lab)
        for name, state in before.items():
            self.assertEqual(fingerprint.undone(state, now[name]), [], name)

        event = At(self, "run.restore-decide.after-commit", lambda: self.lab.cut_power("dh3"))
        self.assertIn(f"started when they return: {address(3)}", self.restore(backup))
        event.done()
        self.assertEqual(self.value("/since"), "")
        self.lab.boot("dh3")
        self.wait("dh3 is started", lambda: self.unit("dh3") == "active")
        self.wait("dh3 is unlocked", lambda: not self.lab.host("dh3").path("/var/lib/dhetcd/host/lock.json").exists())
        self.assert_restored(3)

    def test_3_taken_over(self):
        """The job's host loses power after the decision. Another one ends the job; the first follows at boot."""
        backup = self.backup()
        self.lab.etcdctl("dh1", "put", "/since", "the backup")
        event = At(self, "run.restore-decide.applied", lambda: self.lab.cut_power("dh1"))
        job = self.run_dhetcd("restore", "--yes", "--no-block", backup).strip()
        event.join(300)
        event.done()

        self.run_dhetcd("recover", "--takeover", job, host="dh2")
        self.assertEqual(self.value("/since", "dh2"), "")
        self.lab.boot("dh1")
        self.assertEqual(self.wait_end(job), "succeeded")
        self.assert_restored(3)

    def test_4_lost_members(self):
        """One boots during the restore and one after it. Neither is in anybody's endpoints, and both are stopped."""
        backup = self.backup()
        self.catch_mail("dh1")
        self.lab.cut_power("dh2")
        self.lab.cut_power("dh3")
        self.assertIn("--others-are-off", self.restore(backup, expect=REFUSED))

        event = At(self, "run.restore-swap.applied", lambda: self.lab.boot("dh2", wait=False))
        output = self.restore("--others-are-off", backup)
        event.done()
        self.assertIn(f"{address(3)} will be left out", output)
        self.assertEqual(self.lab.read("dh1", f"{CLIENTS}/schema/endpoints"), f"https://{address(1)}:2379\n")

        def is_stopped(number):
            return f"{address(number)} returned with the old cluster's data" in self.mailed("dh1")

        self.wait("dh2 is stopped", lambda: is_stopped(2))
        self.lab.boot("dh3", wait=False)
        self.wait("dh3 is stopped", lambda: is_stopped(3))
        for host in ("dh2", "dh3"):
            self.assertEqual((self.unit(host), self.unit(host, "is-enabled")), ("inactive", "disabled"))
            self.assertEqual(self.lab.read(host, f"{CLIENTS}/schema/endpoints"), f"https://{address(1)}:2379\n")
        self.assert_restored(1)

        self.add(address(2), address(3))
        self.assert_restored(3)


class RestoreFenced(RestoreCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 1, "members": 1, "keys": 30, "meson_options": ["-Dfailpoints=true"]}

    def test_a_host_undoes_nothing_after_the_decision(self):
        backup = self.backup()
        self.wait_at("run.restore-decide.after-commit")
        job = self.restore("--no-block", backup).strip()
        self.wait("the job has decided", self.is_reached)
        old_data = self.kept("dh1", job)
        self.assertEqual(len(old_data), 1)

        request = json.dumps({"job": job, "step": "undo", "by": address(1)})
        undo = ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", "Undo", "s", request]
        self.assertIn("is past its point of no return", self.lab.exec("dh1", undo, check=False).stderr)
        self.assertEqual(self.kept("dh1", job), old_data)


class VerifiedEarlier(RestoreCase):
    """A verification is not repeated while its result holds."""

    seconds = 20
    lab_options = {"hosts": 1, "members": 1, "meson_options": ["-Dfailpoints=true"]}
    RECALLED = "is unchanged since it was verified"

    def verified(self):
        backup = self.backup()
        self.run_dhetcd("backup", "--verify", backup)
        return backup

    def test_1_unchanged(self):
        backup = self.verified()
        self.lab.etcdctl("dh1", "del", KEY)
        self.assertIn(self.RECALLED, self.restore(backup))
        self.assert_restored(1)
        self.run_dhetcd("backup", "--verify", backup)

        with self.lab.host("dh1").path(f"/var/lib/dhetcd/jobs/{backup}/etcd.snapshot").open("r+b") as file:
            file.seek(20000)
            file.write(b"rotten")
        self.assertIn("is damaged", self.restore(backup, expect=REFUSED))

    def test_2_other_password(self):
        backup = self.verified()
        self.lab.write("dh1", f"{CLIENTS}/schema/password", "newer\n")
        self.assertIn("get the passwords of the backup", self.restore(backup))
        self.assert_restored(1)

    def test_3_something_to_mend(self):
        self.lab.etcdctl("dh1", "auth", "disable")
        backup = self.verified()
        self.lab.etcdctl("dh1", "auth", "enable")
        self.assertIn("It will be enabled", self.restore(backup))
        self.assert_restored(1)


class RestoreTrial(RestoreCase):
    """What the trial of a member finds, it finds while the cluster is untouched."""

    seconds, independent = 25, True
    lab_options = {"hosts": 1, "members": 1, "keys": 300}

    def assert_refused(self, backup):
        """Returns the job."""
        started = self.etcd_started("dh1")
        self.restore(backup, expect=REFUSED)
        self.assertEqual((self.etcd_started("dh1"), self.value("/since")), (started, "the backup"))
        return json.loads(self.run_dhetcd("show", "--json=short", self.newest_job()["job"]))

    def backup_and_write(self):
        backup = self.backup()
        self.lab.etcdctl("dh1", "put", "/since", "the backup")
        self.addCleanup(self.lab.etcdctl, "dh1", "del", "/since")
        return backup

    def test_backup_exceeds_the_quota(self):
        backup = self.backup_and_write()
        self.lab.exec("dh1", ["tee", "--append", CONFIG], input="quota-backend-bytes: 4096\n")
        job = self.assert_refused(backup)
        self.assertIn("To raise the quota", job["text"])

        self.lab.exec("dh1", ["sh", "-ec", job["next"][0]["command"]])
        self.restore(backup)
        self.assert_restored(1)
        self.lab.etcdctl("dh1", "put", "/after", "the restore")
        self.lab.exec("dh1", ["sh", "-ec", f"sed -i /^quota-backend-bytes/d {CONFIG}; systemctl restart dh-etcd"])

    def test_name_that_is_not_utf_8(self):
        jobs = len(self.job_files("dh1"))
        script = r"touch $'/root/\xe4'; ln -s $'\xe4' /root/link; dhetcd restore --yes /root/link"
        done = self.lab.exec("dh1", ["bash", "-c", script], check=False)
        self.assertEqual((done.returncode, len(self.job_files("dh1"))), (REFUSED, jobs))
        self.assertIn("The path /root/? is not UTF-8", done.stderr)

    def test_etcd_is_killed(self):
        """As by the kernel on a host that is short of memory. That shows no fault of the member or the backup."""
        backup = self.backup_and_write()
        self.lab.exec("dh1", ["mv", "/usr/bin/etcd", "/usr/bin/etcd.real"])
        self.lab.write("dh1", "/usr/bin/etcd", '#!/bin/sh\n[ "$1" != --config-file ] || kill -KILL $$\n'
                       'exec /usr/bin/etcd.real "$@"\n', 0o755)
        self.assertIn("the trial of its etcd has no result", self.assert_refused(backup)["text"])

        self.lab.exec("dh1", ["mv", "/usr/bin/etcd.real", "/usr/bin/etcd"])
        self.restore(backup)
        self.assert_restored(1)


class TwoClusters(RestoreCase):
    """The members that a rescue has left out return while nobody watches for them."""

    seconds = 90
    lab_options = {"hosts": 3, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def test_doctor_shows_both(self):
        for host in ("dh2", "dh3"):
            self.lab.exec(host, ["systemctl", "mask", "dhetcd-history"])
        backup = self.backup()
        self.lab.cut_power("dh2")
        self.lab.cut_power("dh3")
        self.run_dhetcd("rescue", "--yes-i-lose-quorum", f"--from-snapshot={backup}")
        self.lab.check_packages("dh1")
        self.lab.exec("dh1", ["systemctl", "mask", "--now", "dhetcd-history"])
        self.lab.boot("dh2", wait=False)
        self.lab.boot("dh3")

        self.wait("they have served for long", lambda: "one side has" in self.dhetcd("doctor").stdout, 120)
        for host in ("dh1", "dh2"):
            found = json.loads(self.run_dhetcd("--json=short", "doctor", expect=FOUND, host=host))
            self.assertEqual({(f["id"], f["host"]) for f in found[:2]}, {("cluster-split", address(n)) for n in (1, 2)})
            self.assertFalse([f for f in found if f["where"] == address(1) and "dh-etcd" in f["command"]], found)

        self.lab.all(lambda host: host.exec(["systemctl", "unmask", "dhetcd-history"]))
        self.run_dhetcd("recover", "--all")
        self.wait("the split is reported", lambda: "is split" in self.lab.exec("dh2", ["journalctl", "-p2"]).stdout)
        self.assertEqual((self.unit("dh2"), self.unit("dh3")), ("active", "active"))
        self.run_dhetcd("abandon", "--yes", address(3))
        self.wait("both are stopped", lambda: self.unit("dh2") == self.unit("dh3") == "inactive")
        self.assert_restored(1)


class WithheldHistory(RestoreCase):
    """The old members return while the new cluster's history ends in a decision that is not passed on."""

    seconds = 90
    lab_options = {"hosts": 4, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def test_old_side_stays(self):
        def has_noted():
            state = self.lab.host("dh2").path("/var/lib/dhetcd/history-state.json")
            return state.exists() and address(1) in json.loads(state.read_text()).get("served_without", [])

        def serve_for_a_while():
            self.lab.cut_power("dh4")
            self.lab.boot("dh2", wait=False)
            self.lab.boot("dh3")
            self.wait("dh2 notes that it serves without dh1", has_noted, 60)
            self.lab.cut_power("dh3")
            self.lab.boot("dh4")

        backup = self.backup()
        self.lab.cut_power("dh2")
        self.lab.cut_power("dh3")
        self.restore("--others-are-off", backup)
        self.add(address(4))

        event = At(self, "run.restore-decide.applied", serve_for_a_while)
        self.dhetcd("restore", "--yes", backup, timeout=600)
        event.done()
        self.wait("the split is reported", lambda: "is split" in self.lab.exec("dh2", ["journalctl", "-p2"]).stdout)
        self.assertEqual(self.unit("dh2"), "active")


class StuckRestore(RestoreCase):
    seconds = 70
    lab_options = {"hosts": 4, "members": 4, "switches": {"ca": "same"}}

    def test_a_member_returns_meanwhile(self):
        """Two of three restored members do not start, so no quorum confirms the order to the lost member."""
        backup = self.backup()
        self.lab.cut_power("dh4")
        with failing(self.lab, "dh2", "*-restore-start-*"), failing(self.lab, "dh3", "*-restore-start-*"):
            self.lab.exec("dh1", ["tee", "--append", CONF], input="[job]\nStepTimeoutSec=15\n")
            self.restore(backup, expect=STUCK)
            job = self.newest_job()["job"]
            self.lab.boot("dh4", wait=False)
            self.wait("dh4 accepts logins", self.lab.host("dh4").reachable)
            by_hand.settle(self.lab, "dh4")
            self.assertEqual(self.unit("dh4", "is-enabled"), "enabled")
        self.run_dhetcd("recover", job)
        self.wait("dh4 is stopped", lambda: "returned with the old cluster's data" in str(self.journal(job)))
        self.assertEqual((self.unit("dh4"), self.unit("dh4", "is-enabled")), ("inactive", "disabled"))
        self.assert_restored(3)


class Export(RestoreCase):
    """A backup is all that is needed."""

    seconds = 50
    lab_options = {"hosts": 2, "members": 2, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}
    ARCHIVE = "/root/backup.tar"

    def backup_metric(self, which):
        metrics = self.lab.read("dh1", f"{TEXTFILES}/dhetcd.prom")
        return float(re.search(rf"(?m)^dhetcd_last_{which}_backup_timestamp_seconds (.*)", metrics)[1])

    def test_1_export_and_verify(self):
        self.lab.exec("dh1", ["install", "-d", "/srv/backups"])
        self.lab.write("dh1", CONF, "[backup]\nDirectory=/srv/backups\n[job]\nKeepBackups=1\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        self.lab.exec("dh1", ["install", "-d", "/srv/backups/0badcafe"])  # of an earlier installation
        first = self.backup()
        self.run_dhetcd("backup", f"--export={self.ARCHIVE}")
        exported = self.newest_job()["job"]
        archive = self.lab.host("dh1").path(self.ARCHIVE)
        self.assertEqual(archive.stat().st_mode & 0o777, 0o600)
        with tarfile.open(archive) as opened:
            names = " ".join(opened.getnames())
        for part in ("etcd.snapshot", "config.yaml", "client/schema/password", "dh_etcd_config.tgz", "cluster.cnf"):
            self.assertIn(part, names)
        self.assertIn("was restored into a throwaway etcd", self.run_dhetcd("backup", "--verify", self.ARCHIVE))

        self.run_dhetcd("backup", "--export=/root/second.tar")
        self.lab.exec("dh1", ["sh", "-c", "dhetcd backup --export=- | cat >/root/piped.tar"], timeout=120)
        job = self.newest_job()["job"]
        self.run_dhetcd("backup", "--verify", "/root/piped.tar")
        kept = {p.name for p in self.lab.host("dh1").path("/srv/backups").iterdir()}
        self.assertTrue({first, job, "0badcafe"} <= kept and exported not in kept, kept)

        self.lab.exec("dh1", ["install", "-d", TEXTFILES])
        self.lab.exec("dh1", ["systemctl", "restart", "dhetcdd"])  # its sandbox allows the folder only if it exists
        self.run_dhetcd("backup", "--verify")
        self.assertIn(f"and verified: job {job}", self.run_dhetcd("doctor"))
        made = self.backup_metric("good")
        self.assertAlmostEqual(made, self.job(job)["queued_usec"] / 1e6, delta=60)
        self.assertEqual(self.backup_metric("verified"), made)
        self.lab.exec("dh1", ["dd", "if=/dev/urandom", f"of=/srv/backups/{job}/etcd.snapshot", "bs=1", "count=8",
                              "seek=9000", "conv=notrunc"])
        self.assertIn("is damaged", self.run_dhetcd("backup", "--verify", job, expect=REFUSED))
        self.assertIn("is damaged", self.restore(job, expect=REFUSED))
        self.assertNotIn(job, self.run_dhetcd("doctor"))
        self.assertLess(self.backup_metric("good"), made)
        self.assertIn("is neither a snapshot", self.restore("/etc/passwd", expect=REFUSED))

    def test_2_copied_database(self):
        self.lab.exec("dh1", ["sh", "-c", "cp /var/lib/etcd/dh/*/member/snap/db /root/db; cp /root/db /tmp"])
        self.lab.etcdctl("dh1", "del", KEY)
        output = self.restore("/tmp/db")
        self.assertIn("The backup is a copied database", output)
        self.assertIn("The backup has etcd's data only", output)
        self.assert_restored(2)

    def test_3_hosts_without_etcd(self):
        """Both hosts have the vendor's software again, and nothing else."""
        self.lab.etcdctl("dh1", "put", "/precious", "data")
        self.run_dhetcd("backup", f"--export={self.ARCHIVE}")
        script = ("systemctl disable --now dh-etcd; rm -r /etc/etcd/dh /var/lib/etcd/dh /etc/sysconfig/deephaven/etcd "
                  "/etc/systemd/system/dh-etcd.service; systemctl daemon-reload")
        self.lab.all(lambda h: h.exec(["sh", "-c", script]))
        self.assertIn("contains none", self.restore("/root/db", expect=REFUSED))
        self.assertIn("gets the backup's", self.restore(self.ARCHIVE))
        self.assert_restored(2)
        self.assertEqual(self.value("/precious", "dh2"), "data")
        self.lab.check_packages()

    def test_4_installed_anew(self):
        """The installer has made another cluster, with other certificates and passwords."""
        saved = {name: self.lab.host("dh1").path(name).read_bytes() for name in (self.ARCHIVE, "/root/db")}
        self.new_lab()
        for name, data in saved.items():
            self.lab.write("dh1", name, data, 0o600)

        started = self.etcd_started("dh1")
        self.assertIn("does not accept the root client's password", self.restore("/root/db", expect=REFUSED))
        self.assertEqual(self.etcd_started("dh1"), started)
        self.assertIn("get the passwords of the backup", self.restore(self.ARCHIVE))
        self.assert_restored(2)
        self.assertEqual(self.value("/precious", "dh2"), "data")
        self.lab.check_packages()

    def test_5_who_may(self):
        """Operators make and verify backups. They neither export nor restore them."""
        prepare_operators(self.lab)
        self.assertEqual(self.as_user("alice", "dhetcd", "backup").returncode, SUCCEEDED)
        job = self.newest_job()["job"]
        self.assertEqual(self.as_user("alice", "dhetcd", "backup", "--verify", job).returncode, SUCCEEDED)
        for argv, words in ((["backup", "--export=-", job], "Only root"), (["restore", "--yes", job], "authentication"),
                            (["backup", "--verify", "/etc/passwd"], "Only root"),
                            (["plan", "restore", "/etc/passwd"], "Only root")):
            done = self.as_user("alice", "dhetcd", *argv)
            self.assertEqual((done.returncode, done.stdout), (REFUSED, ""), done.stderr)
            self.assertIn(words, done.stderr)
        self.restore(job)  # through the ssh user that is not root
        self.assert_restored(2)


class RestoreOldest(RestoreCase):
    """etcd 3.4.23 cannot raise the revision, and the plan says so."""

    seconds = 40
    lab_options = {"hosts": 2, "members": 2, "etcd_version": "3.4.23", "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "same"}}
    words = "The revision falls"

    def test_without_quorum(self):
        backup = self.backup()
        self.lab.etcdctl("dh1", "del", KEY)
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        output = self.restore(backup)
        self.assertIn(self.words, output)
        self.assertIn("No quorum is reachable", output)
        self.assert_restored(2)


class RestoreOn3530(RestoreOldest):
    lab_options = {**RestoreOldest.lab_options, "etcd_version": "3.5.30"}
    words = "The revision is raised"
