# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd rescue: the quorum is lost for good, and the survivor goes on alone."""

import json
import re

from support import CONF, FAILPOINTS, REFUSED, ROLLED_BACK, STUCK, SUCCEEDED, At, LabCase, When, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
YES = "--yes-i-lose-quorum"
PASSES_TRIAL = f'#!/bin/sh\n[ "$2" = {CONFIG} ] || exec /usr/bin/etcd.away "$@"\n'


class RescueCase(LabCase):
    """dh1 survives, dh2 is lost."""

    def files(self):
        """Of dh1: what must be as it was. etcd without a quorum is now active, now starting."""
        found = self.lab.fingerprint("dh1")
        return found["files"], {n: e for n, e in found["data"].items() if ".dhetcd-" not in n}

    def rescue(self, *options, expect=SUCCEEDED):
        done = self.dhetcd("rescue", *options)
        retried = re.search(r"Wait for it to finish: dhetcd watch (\w+)", done.stderr)
        if retried and retried[1] in options:  # by dhetcd-recover.timer
            self.dhetcd("watch", retried[1])
            done = self.dhetcd("rescue", *options)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def rescued_by(self, output):
        """It is one healthy voter, its configuration says so, and nothing is left."""
        self.assert_voters(1)
        self.assertIn(f"{address(2)} must not rejoin with its old data", output)
        text = self.lab.read("dh1", CONFIG)
        self.assertIn(f"initial-cluster: etcd-1=https://{address(1)}:2380\n", text)
        self.assertNotIn("force-new-cluster", text)
        self.assertFalse((self.lab.host("dh1").path("/var/lib/dhetcd/host") / "lock.json").exists())
        job = self.newest_job()
        self.assertEqual((job["kind"], job["state"]), ("rescue", "succeeded"))
        kept = [p.name for p in self.lab.host("dh1").path("/var/lib/etcd/dh").iterdir()]
        self.assertTrue([n for n in kept if f"dhetcd-{job['job']}" in n], kept)
        self.assertNotIn("is incomplete", output)
        self.assertNotIn("next maintenance", output)
        left = json.loads(self.dhetcd("show", "--json=short", job["job"]).stdout)["next_steps"]
        self.assertLessEqual({"cnf-remove", "restart"}, {task["id"] for task in left})
        self.lab.check_clients("dh1", complete=True)
        self.lab.check_packages("dh1")

    def lose_dh2(self):
        """The cluster has two voters; then the second is gone."""
        self.bring_dh2_back()
        self.lost_ids = self.ids()
        self.lab.cut_power("dh2")

    def bring_dh2_back(self):
        """What the rescue says to do with the lost host. The rescue's host releases it from a stuck job."""
        if len(self.lab.members()["members"]) == 2:
            return
        self.boot_without_etcd("dh2")
        self.add(address(2), options=["--move-data-aside"])
        self.assert_voters(2)

    def boot_without_etcd(self, name):
        """Its boot does not end by itself while its etcd waits for a quorum."""
        host = self.lab.host(name)
        if not host.init_pid():
            self.lab.boot(name, wait=False)
        self.wait(f"{name} answers", lambda: host.init_pid() and host.reachable())
        self.lab.exec(name, ["systemctl", "disable", "--now", "dh-etcd"])
        watchers = ["systemctl", "list-units", "--no-legend", "dhetcd-history.service"]
        self.wait(f"{name} was seen to", lambda: not self.lab.exec("dh1", watchers).stdout, 120)

    def rescue_from(self, snapshot):
        """The restored cluster is another one to etcd, and so are its members: old ones cannot take part. The output."""
        output = self.rescue(YES, f"--from-snapshot={snapshot}")
        self.assertFalse(self.lost_ids & self.ids())
        self.rescued_by(output)
        return output

    def ids(self):
        """Of the cluster and dh1, as dh1's etcd tells them."""
        header = json.loads(self.lab.etcdctl("dh1", "endpoint", "status", "-w", "json").stdout)[0]["Status"]["header"]
        return {header["cluster_id"], header["member_id"]}

    def key(self, name, value=None):
        if value:
            self.lab.etcdctl("dh1", "put", name, value)
        return self.lab.etcdctl("dh1", "get", "--print-value-only", name).stdout.strip()


class Rescue(RescueCase):
    seconds, independent = 70, True
    lab_options = {"hosts": 2, "members": 2, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def test_1_refused_while_there_is_a_quorum(self):
        before = self.files()
        output = self.rescue(YES, expect=REFUSED)
        self.assertIn("2 of 2 members answer", output)
        self.assertEqual(self.files(), before)
        self.assertIn("neither a job", self.rescue("--from-snapshot=x", expect=REFUSED))
        self.assertIn("unknown on this", self.rescue("0badcafe", expect=REFUSED))
        self.lab.exec("dh1", ["rm", "-f", "/tmp/none"])
        self.assertIn("No such file", self.rescue("--from-snapshot=/tmp/none", expect=REFUSED))

    def test_1_refused_where_data_is_elsewhere(self):
        """etcd would go on with the original of it, which must stay as it is."""
        self.lab.exec("dh1", ["sh", "-c", f"echo 'wal-dir: /wal' >> {CONFIG}"])
        self.assertIn("has wal-dir: /wal", self.rescue(YES, expect=REFUSED))
        self.lab.exec("dh1", ["sed", "-i", "/^wal-dir/d", CONFIG])
        data = next(x.split()[1] for x in self.lab.read("dh1", CONFIG).splitlines() if x.startswith("data-dir:"))
        self.lab.exec("dh1", ["ln", "-s", "/wal", f"{data}/member/link"])
        self.assertIn("member/link is a symbolic link", self.rescue(YES, expect=REFUSED))
        self.lab.exec("dh1", ["rm", f"{data}/member/link"])

    def test_2_own_data(self):
        """The plan changes nothing; killed before the start it goes back, after it forward; nothing acknowledged is lost."""
        with self.lab.writer() as writer:
            self.wait("some writes", lambda: writer.stats()["writes"] > 50)
            self.lose_dh2()
            before = self.files()
            output = self.rescue(expect=REFUSED)
            shown = json.loads(self.dhetcd("--json=short", "show", self.newest_job()["job"]).stdout)
            self.assertEqual([step["command"] for step in shown["next"]], [f"dhetcd rescue {YES}"])
            self.assertIn(address(2), " ".join(shown["preview"]["losses"]))
            for lines in shown["preview"].values():
                self.assertEqual([output.count(line) for line in lines], [1] * len(lines))
            self.assertEqual(self.files(), before)

            killed = self.kill_at("run.rescue-config.after-intent")
            self.assertEqual(self.rescue_result(killed), ROLLED_BACK)
            self.assertEqual(self.files(), before)
            self.assert_running()

            killed = self.kill_at("forward.rescue-release.after-intent")
            self.assertEqual(self.rescue_result(killed), SUCCEEDED)
            self.rescued_by("\n".join(str(e["MESSAGE"]) for e in self.journal(self.newest_job()["job"])))
            shown = json.loads(self.dhetcd("--json=short", "show", self.newest_job()["job"]).stdout)
            self.assertEqual([entry for entry in shown["voters"] or [] if "usec" not in entry], [])
        print(f"\nrescued from its own data: {writer.check(expect_writes=50)}")
        self.bring_dh2_back()
        self.assert_nothing_left()

    def kill_at(self, point):
        return At(self, point, lambda: self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"]))

    def rescue_result(self, killed):
        code = self.dhetcd("rescue", YES, timeout=300).returncode
        killed.done()
        return code

    def assert_running(self):
        """Without a quorum it is never ready; but it is not stopped, either."""
        state = self.lab.exec("dh1", ["systemctl", "is-active", "dh-etcd"], check=False).stdout.strip()
        self.assertIn(state, ("active", "activating"))

    def test_3_from_snapshot(self):
        """A damaged one is refused; a good one brings back what it has, and no more."""
        self.bring_dh2_back()
        if not self.snapshots():
            self.lose_dh2()
            self.rescue(YES)
            self.bring_dh2_back()  # an addition saves one
        snapshot = self.snapshots()[-1]
        self.key("/after", "the snapshot")
        self.lose_dh2()
        bad = "/var/lib/dhetcd/bad.snapshot"
        self.lab.exec("dh1", ["cp", snapshot, bad])
        self.lab.exec("dh1", ["dd", "if=/dev/zero", f"of={bad}", "bs=1", "count=8", "seek=9000", "conv=notrunc"])
        before = self.files()
        self.assertIn("is damaged", self.rescue(YES, f"--from-snapshot={bad}", expect=REFUSED))
        self.assertEqual(self.files(), before)

        job = snapshot.split("/")[5]
        self.assertIn("that was written after", self.rescue_from(job))
        self.assertEqual(self.key("/after"), "")
        self.assertTrue(self.key("/schema/key-000000").startswith("value 0"))

        self.lab.exec("dh1", ["cp", snapshot, bad])  # whole again, and named as a file
        self.bring_dh2_back()
        self.lose_dh2()
        self.rescue_from(bad)
        self.bring_dh2_back()

    def snapshots(self):
        """Of this host's jobs, oldest first."""
        found = self.lab.exec("dh1", ["sh", "-c", "ls -tr /var/lib/dhetcd/jobs/*/etcd.snapshot"], check=False).stdout
        return [s for s in found.split() if s.startswith("/")]

    def test_4_stuck_addition(self):
        """An addition that lost its quorum names the rescue, which then takes its place."""
        self.lose_dh2()
        self.rescue(YES)
        self.boot_without_etcd("dh2")
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=20\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        event = At(self, "forward.finish.after-intent", lambda: self.lab.cut_power("dh2"))
        self.hold_recovery_timer("dh1")
        output = self.add(address(2), expect=STUCK, options=["--move-data-aside"], timeout=900)
        event.done()
        stuck = self.newest_job()
        self.assertIn("etcd is down: 1 of 2", self.lab.journal("dh1", "-p", "err", "-u", f"dhetcd-add@{address(2)}"))
        for text, separator in ((output, "\n     "), (stuck["text"], ". ")):
            self.assertIn("The quorum is lost: 1 of 2 members answer", text)
            self.assertIn(f"Bring {address(2)} back{separator}Boot the host if it is off, "
                          f"then run on {address(2)}: systemctl start dh-etcd", text)
            self.assertIn(f"run on {address(1)}: dhetcd rescue {stuck['job']}", text)

        self.assertIn(f'run: dhetcd rescue {stuck["job"]}', self.rescue(YES, expect=REFUSED))
        self.rescued_by(self.rescue(YES, stuck["job"]))
        self.assertEqual(self.job(stuck["job"])["state"], "rescued")
        self.assertIn("nothing to recover", self.dhetcd("recover", stuck["job"]).stderr)
        self.bring_dh2_back()
        self.assert_nothing_left()


    def test_5_power_cut_of_the_survivor(self):
        """Before the start it goes back at boot, after it forward; in between no boot starts etcd on half of it."""
        self.lose_dh2()
        before = self.files()
        for point, state in (("run.rescue-data.applied", "rolled-back"), ("forward.rescue-release.after-intent", "succeeded")):
            event = At(self, point, lambda: self.lab.cut_power("dh1"))
            self.dhetcd("rescue", YES)
            event.done()
            self.lab.boot("dh1", wait=False)
            self.wait("the rescue is recovered", lambda: self.newest_job()["state"] not in ("queued", "running"), 300)
            self.assertEqual(self.newest_job()["state"], state)
            if state == "rolled-back":
                self.assertEqual(self.files(), before)
                self.assert_running()
        self.assert_voters(1)
        self.assertNotIn("force-new-cluster", self.lab.read("dh1", CONFIG))
        self.bring_dh2_back()
        self.assert_nothing_left()

    def test_6_power_cut_in_the_start(self):
        """Whether etcd was ready before the power cut nobody knows after it: what it acknowledged is kept."""
        self.lose_dh2()
        self.lab.exec("dh1", ["mv", "/usr/bin/etcd", "/usr/bin/etcd.away"])
        self.lab.write("dh1", "/usr/bin/etcd", PASSES_TRIAL + "[ -e /run/slow ] && exec sleep 60\nexit 1\n", 0o755)
        self.lab.write("dh1", "/run/slow", "")  # gone with this boot
        try:
            self.assertEqual(self.dhetcd("--no-block", "rescue", YES).returncode, 0)
            job = self.newest_job()["job"]
            log = f"/var/lib/dhetcd/jobs/{job}/log.jsonl"
            self.wait("etcd is to be started", lambda: '"boot"' in self.lab.read("dh1", log) and self.lab.exec(
                "dh1", ["systemctl", "is-active", "dh-etcd"], check=False).stdout == "activating\n")
            self.lab.cut_power("dh1")
            self.lab.boot("dh1", wait=False)
            self.wait("it is tried again", lambda: any("retried" in str(e["MESSAGE"]) for e in self.journal(job)),
                      120)
        finally:
            self.lab.exec("dh1", ["mv", "/usr/bin/etcd.away", "/usr/bin/etcd"])
        self.wait("the rescue is recovered", lambda: self.job(job)["state"] not in ("queued", "running"), 300)
        if self.job(job)["state"] == "stuck":
            self.assertEqual(self.dhetcd("recover", job).returncode, SUCCEEDED)
        self.assertEqual(self.job(job)["state"], "succeeded")
        self.assert_voters(1)
        self.bring_dh2_back()
        self.assert_nothing_left()

    def test_7_ready_and_then_stopped(self):
        """dhetcd's own password goes wrong after the trial, others write, etcd is stopped: what they wrote is kept."""
        self.lose_dh2()
        password = "/etc/sysconfig/deephaven/etcd/client/root/password"
        right = self.lab.read("dh1", password)
        self.lab.write("dh1", CONF, "[job]\nStepTimeoutSec=15\n[recover]\nBudgetSec=5\nRetryBudgetSec=5\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        event = At(self, "run.rescue-try.applied", lambda: self.lab.write("dh1", password, "wrong\n", 0o600))
        try:
            self.assertIn("the job has passed its point of no return", self.rescue(YES, expect=STUCK))
            event.done()
            job = self.newest_job()["job"]
            self.lab.etcdctl("dh1", "put", "/while", "it was stuck", password=right.strip())
            asked = ["systemctl", "show", "--value", "-p", "InvocationID", "dh-etcd"]
            invocation = self.lab.exec("dh1", asked).stdout
            self.assertEqual(self.dhetcd("recover", job).returncode, STUCK)
            self.assertEqual(self.lab.exec("dh1", asked).stdout, invocation, "it runs: to start it once more is nothing")
            self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
            self.assertEqual(self.dhetcd("recover", job).returncode, STUCK)
        finally:
            self.lab.write("dh1", password, right, 0o600)
        self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
        done = self.dhetcd("recover", job)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertEqual(self.key("/while"), "it was stuck")
        self.bring_dh2_back()
        self.assert_nothing_left()

    def test_7_worker_never_saw_it_ready(self):
        """etcd starts, takes a write and is stopped; the worker dies before it gets the answer: the write is kept."""
        self.lose_dh2()
        self.disarm()
        self.addCleanup(self.disarm)
        self.lab.write("dh1", FAILPOINTS, "host.ManageUnit.ended 3 wait\n", 0o600)  # disable, stop, start
        self.rescue("--no-block", YES)
        self.wait("etcd was started", self.is_reached)
        self.key("/unseen", "acknowledged")
        self.lab.exec("dh1", ["systemctl", "stop", "dh-etcd"])
        self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])
        self.disarm()
        self.assertEqual(self.dhetcd("watch", "--quiet", self.newest_job()["job"]).returncode, SUCCEEDED)
        self.assertEqual(self.key("/unseen"), "acknowledged")
        self.bring_dh2_back()
        self.assert_nothing_left()

    def test_8_not_enabled(self):
        """No boot starts dh-etcd, which is left so; the rescue that goes on in it does."""
        self.lose_dh2()
        self.lab.exec("dh1", ["systemctl", "disable", "dh-etcd"])
        self.addCleanup(self.lab.exec, "dh1", ["systemctl", "enable", "dh-etcd"])
        self.wait_at("forward.rescue-verify.after-intent")
        self.assertEqual(self.dhetcd("--no-block", "rescue", YES).returncode, 0)
        self.wait("the point is reached", self.is_reached, 240)
        self.lab.cut_power("dh1")
        self.disarm()
        self.lab.boot("dh1")
        self.wait("the rescue is recovered", lambda: self.newest_job()["state"] not in ("queued", "running"), 300)
        self.assertEqual(self.newest_job()["state"], "succeeded")
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "is-enabled", "dh-etcd"], check=False).stdout, "disabled\n")
        self.assert_voters(1)
        self.bring_dh2_back()
        self.assert_nothing_left()


    def test_9_power_cut_in_the_undo(self):
        """etcd is enabled again only when its own data is back: no boot starts it on the copy."""
        self.lose_dh2()
        before, own = self.files(), self.data_directory()
        self.wait_at("host.Undo.restored")
        event = When(self.lab, "rescue-config", "intent", lambda: self.dhetcd("cancel", self.newest_job()["job"]))
        self.assertEqual(self.dhetcd("--no-block", "rescue", YES).returncode, 0)
        self.wait("its files are restored", self.is_reached)
        event.done()
        self.lab.cut_power("dh1")
        self.assertEqual(self.data_directory(), own)
        self.disarm()
        self.lab.boot("dh1", wait=False)
        self.wait("the rescue is undone", lambda: self.newest_job()["state"] == "rolled-back", 300)
        self.assertEqual(self.files(), before)
        self.rescue(YES)
        self.bring_dh2_back()

    def data_directory(self):
        """The inode of dh1's."""
        return [p.stat().st_ino for p in self.lab.host("dh1").path("/var/lib/etcd/dh").iterdir() if ".dhetcd-" not in p.name]


class RescueTooLate(RescueCase):
    """The lost members come back while dh1 is rescued, and have a quorum: what they acknowledge counts."""

    seconds = 80
    lab_options = {"hosts": 3, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def rescue_until(self, reached):
        """The others are off; the rescue is where reached() wants it. Its ID."""
        self.lab.cut_power("dh2")
        self.lab.cut_power("dh3")
        self.assertEqual(self.dhetcd("--no-block", "rescue", YES).returncode, 0)
        job = self.newest_job()["job"]
        self.wait("the rescue has come so far", lambda: reached(job))
        return job

    def bring_others_back(self, value):
        """They acknowledge a write."""
        self.lab.boot("dh2", wait=False)
        self.lab.boot("dh3", wait=False)
        self.wait("the others have a quorum", lambda: self.lab.etcdctl("dh2", "put", "/since", value, check=False).returncode == 0)

    def assert_put_back(self, job, value):
        self.wait("the rescue has ended", lambda: self.job(job)["state"] not in ("queued", "running"), 300)
        self.assertEqual(self.job(job)["state"], "rolled-back", self.job(job))
        self.assert_voters(3)
        self.assertEqual(self.key("/since"), value)
        self.assertNotIn("force-new-cluster", self.lab.read("dh1", CONFIG))
        self.assert_nothing_left()

    def test_1_before_the_start(self):
        self.addCleanup(self.disarm)
        self.wait_at("run.rescue-config.after-intent")
        job = self.rescue_until(lambda job: self.is_reached())
        self.bring_others_back("the look")
        self.disarm()
        self.assert_put_back(job, "the look")
        self.assertIn("the other members are back", self.job(job)["text"])

    def test_2_power_cut_in_the_start(self):
        """Of the whole site; whether etcd was ready here nobody knows."""
        self.lab.exec("dh1", ["mv", "/usr/bin/etcd", "/usr/bin/etcd.away"])
        self.lab.write("dh1", "/usr/bin/etcd", PASSES_TRIAL + "exec sleep 60\n", 0o755)
        try:
            job = self.rescue_until(lambda job: '"boot"' in self.lab.read(
                "dh1", f"/var/lib/dhetcd/jobs/{job}/log.jsonl") and self.lab.exec(
                    "dh1", ["systemctl", "is-active", "dh-etcd"], check=False).stdout == "activating\n")
        finally:
            self.lab.exec("dh1", ["mv", "/usr/bin/etcd.away", "/usr/bin/etcd"])
        self.lab.cut_power("dh1")
        self.bring_others_back("the power cut")
        self.lab.boot("dh1", wait=False)
        self.assert_put_back(job, "the power cut")


class RescueSecond(RescueCase):
    """The first node is lost: the second goes on under its own number, and a new first one gets the free number."""

    seconds = 70
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "new"}}

    def test_rescue(self):
        self.key("/before", "the rescue")
        self.lab.cut_power("dh1")
        self.assertIn("this host is not a member", self.rescue_on("dh3", REFUSED))
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])  # then config.yaml says who the members are
        data = next(p for p in self.lab.host("dh2").path("/var/lib/etcd/dh").iterdir())
        data.rename(data.with_suffix(".away"))
        self.assertIn("Only a backup can help", self.rescue_on("dh2", REFUSED))
        data.with_suffix(".away").rename(data)
        self.rescue_on("dh2", SUCCEEDED)
        self.assert_voters(1)
        self.assertEqual(self.lab.etcdctl("dh2", "get", "--print-value-only", "/before").stdout.strip(), "the rescue")

        self.lab.exec("dh2", ["systemctl", "is-enabled", "dh-etcd"])
        self.add(address(3), host="dh2")
        self.assert_voters(2)
        expected = f"initial-cluster: etcd-1=https://{address(3)}:2380,etcd-2=https://{address(2)}:2380\n"
        for host in ("dh2", "dh3"):
            self.assertIn(expected, self.lab.read(host, CONFIG))

    def rescue_on(self, host, expect):
        done = self.dhetcd("rescue", YES, host=host)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr


class RescueWiped(RescueCase):
    """The survivor's data was deleted, and its etcd has created a new database."""

    seconds = 70
    lab_options = {"hosts": 2, "members": 2, "switches": {"ca": "same"}}

    def test_refusal_leads_to_the_backup(self):
        self.key("/before", "the backup")
        self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
        self.lab.cut_power("dh2")
        self.lab.exec("dh1", ["sh", "-c", "systemctl stop dh-etcd; rm -r /var/lib/etcd/dh/*/member; "
                              "systemctl start --no-block dh-etcd"])
        self.wait("etcd has a new log", lambda: list(self.lab.host("dh1").path("/var/lib/etcd/dh").glob("*/member/wal")))

        output = self.rescue(YES, expect=REFUSED)
        self.assertIn("this member has lost its data", output)

        options = re.search(rf"dhetcd rescue (--from-snapshot=\w+ {YES})", output)[1].split()
        self.rescued_by(self.rescue(*options))
        self.assertEqual(self.key("/before"), "the backup")


class LinkedCertificateCase(RescueCase):
    """The client port's cert-file is a link of the user etcd to a file of root. etcd follows it, but dhetcd must not."""

    def setUp(self):
        super().setUp()
        self.key("/before", "the failure")
        self.lab.cut_power("dh2")
        path = re.search(r"client-transport-security:.*?cert-file: (\S+)", self.lab.read("dh1", CONFIG), re.DOTALL)[1]
        self.sh(f"install -m 0644 {path} /etc/ssl/etcd.crt; ln -sf /etc/ssl/etcd.crt {path}; chown -h etcd {path}")

    def sh(self, script):
        self.lab.exec("dh1", ["sh", "-ec", script])

    def check_refused_until_named(self, cause):
        """The refusal leads to the doctor, and the doctor to CAFile=."""
        self.assertRegex(self.rescue(YES, expect=REFUSED), f"{cause}.*run: dhetcd doctor")
        self.assertIn("name the member's CA as CAFile=", self.dhetcd("doctor").stdout)
        self.lab.write("dh1", CONF, "[etcd]\nCAFile=/etc/ssl/etcd.crt\n")
        self.rescued_by(self.rescue(YES))
        self.assertEqual(self.key("/before"), "the failure")


class RescueLinkedCertificate(LinkedCertificateCase):
    """The CA in config.yaml verifies the certificate."""

    seconds = 70
    lab_options = {"hosts": 2, "members": 2, "switches": {"ca": "same"}}

    def test_only_a_member_with_data_is_rescued(self):
        self.sh("systemctl stop dh-etcd; mv /var/lib/etcd/dh/*/member /var/lib/; systemctl start --no-block dh-etcd")
        self.wait("etcd has a new log", lambda: list(self.lab.host("dh1").path("/var/lib/etcd/dh").glob("*/member/wal")))
        self.assertIn("this member has lost its data", self.rescue(YES, expect=REFUSED))

        self.sh("systemctl stop dh-etcd; cd /var/lib/etcd/dh/*/member/..; rm -r member; mv /var/lib/member .")
        self.rescued_by(self.rescue(YES, "--compact"))
        self.assertEqual(self.key("/before"), "the failure")


class RescueLinkedCertificateOtherCa(LinkedCertificateCase):
    seconds = 100
    lab_options = {"hosts": 2, "members": 2, "switches": {"ca": "same", "tls": "two-cas"}}

    def test_refused_until_the_ca_is_named(self):
        self.check_refused_until_named("unable to get local issuer certificate")


class RescueLinkedCertificateNoCa(LinkedCertificateCase):
    seconds = 100
    lab_options = {"hosts": 2, "members": 2, "switches": {"ca": "same", "tls": "auto-tls"}}

    def test_refused_until_the_ca_is_named(self):
        self.check_refused_until_named("starts in a trial, but cannot be read")


class RescueBesideLearner(RescueCase):
    """An old voter dies while a learner runs. This etcd gives neither member list nor status without a quorum."""

    seconds = 150
    lab_options = {"hosts": 3, "members": 2, "etcd_version": "3.5.30", "meson_options": ["-Dfailpoints=true"],
                   "switches": {"ca": "same"}}

    def test_rescue(self):
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=5\n")
        event = At(self, "run.promote.before-intent", lambda: self.lab.cut_power("dh2"))
        self.hold_recovery_timer("dh1")
        output = self.add(address(3), expect=STUCK, timeout=900)
        event.done()
        stuck = self.newest_job()["job"]
        self.assertIn(f"dhetcd rescue {stuck}", output)

        cluster = json.loads(self.dhetcd("--json=short", "cluster").stdout)
        self.assertTrue(cluster["lost"], cluster)
        self.assertEqual([m["health"] for m in cluster["members"] if m["address"] == address(1)], ["no leader"])
        found = json.loads(self.dhetcd("--json=short", "doctor").stdout)
        commands = [f["command"] or "" for f in found]
        self.assertTrue([c for c in commands if c.startswith("dhetcd rescue")], found)
        self.assertFalse([c for c in commands if c.startswith("dhetcd remove") or "member remove" in c], found)

        self.clients_work = False  # those of the learner's host
        self.rescued_by(self.rescue(YES, stuck))


class RescueBesideOldLearner(RescueBesideLearner):
    """This etcd keeps the learner in its member list after force-new-cluster."""

    lab_options = {**RescueBesideLearner.lab_options, "etcd_version": None}


class RescueProgram(RescueCase):
    """etcd and etcdctl are 3.4.23; the etcdutl beside them is 3.5.16."""

    seconds = 80
    lab_options = {"hosts": 2, "members": 2, "etcd_version": "3.4.23", "switches": {"ca": "same"}}

    def test_refused_before_etcd_is_stopped(self):
        self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
        backup = self.newest_job()["job"]
        self.lose_dh2()
        before, started = self.files(), self.etcd_started("dh1")
        self.lab.exec("dh1", ["mv", "/usr/bin/etcdctl", "/root"])
        said = self.rescue(YES, f"--from-snapshot={backup}", expect=REFUSED)
        self.assertIn("/usr/bin/etcdutl is from etcd 3.5, but this host has etcd 3.4", said)
        self.assertEqual((self.files(), self.etcd_started("dh1")), (before, started))

        self.lab.exec("dh1", ["mv", "/root/etcdctl", "/usr/bin"])
        self.rescue_from(backup)


class RescueOldest(RescueCase):
    """The same with etcd 3.4.23, which has no etcdutl."""

    seconds = 70
    lab_options = {"hosts": 2, "members": 2, "suite": "bookworm", "switches": {"ca": "same"}}

    def test_rescue(self):
        self.assertIn("2 of 2 members answer", self.rescue(YES, expect=REFUSED))
        self.key("/before", "the rescue")
        self.lose_dh2()
        self.rescued_by(self.rescue(YES))
        self.assertEqual(self.key("/before"), "the rescue")
        self.bring_dh2_back()

        job = self.newest_job()["job"]
        self.key("/after", "the snapshot")
        self.lose_dh2()
        self.rescue_from(job)
        self.assertEqual((self.key("/before"), self.key("/after")), ("the rescue", ""))
