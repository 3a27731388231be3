# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd backup: by hand and by its timer's service, with retention; and what it saved brings the cluster back."""

import json

from support import CONF, REFUSED, SUCCEEDED, LabCase, address, prepare_operators

SERVICE = "dhetcd-backup.service"


class Backup(LabCase):
    seconds = 20
    lab_options = {"hosts": 3, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def listed(self):
        """Each is there as the list says; and no other."""
        found = json.loads(self.dhetcd("--json=short", "backup", "--list").stdout)
        found = [s for s in found if s["host"] == address(1)]
        on_disk = {f"/{p.relative_to(self.lab.host('dh1').path('/'))}": p.stat()
                   for p in self.lab.host("dh1").path("/var/lib/dhetcd").glob("*/*/etcd.snapshot*") if not p.is_symlink()}
        self.assertEqual({s["path"]: s["bytes"] for s in found}, {path: st.st_size for path, st in on_disk.items()})
        self.assertEqual({st.st_mode & 0o777 for st in on_disk.values()}, {0o600} if on_disk else set())
        return [s["job"] for s in found]

    def test_1_interrupted(self):
        """Nothing is left of it, and the next one, which waits for its end, succeeds."""
        self.wait_at("run.save.after-intent")
        job = self.dhetcd("backup", "--no-block").stdout.strip()
        self.wait("it is at work", self.is_reached, 60)
        waits = self.dhetcd("backup", "--no-block").stdout.strip()
        self.lab.exec("dh1", ["pkill", "-KILL", "-x", "dhetcd-worker"])
        self.disarm()
        self.wait("both have ended", lambda: self.job(waits)["state"] not in ("queued", "running"))
        self.assertEqual((self.job(job)["state"], self.job(waits)["state"]), ("refused", "succeeded"))
        self.assertEqual(self.listed(), [waits])
        self.assert_nothing_left()

    def test_2_who_may(self):
        """Operators, and nobody else; everybody may see the list, and only root the data."""
        prepare_operators(self.lab)
        before = self.listed()
        done = self.as_user("stranger", "dhetcd", "backup")
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertEqual(self.listed(), before)
        done = self.as_user("alice", "dhetcd", "backup")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        table = self.as_user("stranger", "dhetcd", "backup", "--list").stdout
        self.assertIn(f"/var/lib/dhetcd/jobs/{self.newest_job()['job']}/etcd.snapshot\n", table)

    def test_3_every_night(self):
        """The service that the timer starts; the newest are kept, whatever else is removed."""
        self.lab.write("dh1", CONF, "[job]\nKeepJobs=1\nKeepBackups=2\n")
        self.addCleanup(self.lab.exec, "dh1", ["rm", CONF])
        enabled = self.lab.exec("dh1", ["systemctl", "is-enabled", "dhetcd-backup.timer"], check=False).stdout
        self.assertEqual(enabled, "disabled\n")
        jobs, manual = [], self.listed()
        for _ in range(3):
            self.lab.exec("dh1", ["systemctl", "start", SERVICE])
            jobs.append(self.newest_job()["job"])
        self.wait("the oldest is removed", lambda: self.listed() == manual + jobs[1:], 10)
        said = self.lab.exec("dh1", ["journalctl", "--no-pager", "-o", "cat", "-u", SERVICE]).stdout
        self.assertIn(f"Job {jobs[2]} is done: saved and verified", said)

    def test_4_a_leader_that_does_not_answer(self):
        """A firewall keeps the leader's clients' port from this host: a follower has the data, too."""
        found = self.lab.members()
        names = {m["ID"]: m["name"] for m in found["members"]}
        leader = names[found["status"][0]["Status"]["leader"]]
        if leader == "etcd-1":
            leader = "etcd-2"
            self.lab.etcdctl("dh1", "move-leader", next(f"{i:x}" for i, name in names.items() if name == leader))
        with self.firewall(leader.replace("etcd-", "dh")):
            done = self.dhetcd("backup")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertIn(f"Member {leader} does not answer", done.stdout)

    def test_4_brings_the_cluster_back(self):
        """With one member of three down it is saved still; with two there is no leader, and a rescue takes the last one."""
        self.lab.etcdctl("dh1", "put", "/before", "the backup")
        self.lab.cut_power("dh3")
        done = self.dhetcd("backup")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertIn("Member etcd-3 does not answer", done.stdout)
        saved = self.newest_job()["job"]
        self.assert_levels(saved, "dh1")
        self.lab.etcdctl("dh1", "put", "/after", "the backup")
        self.lab.cut_power("dh2")
        kept = self.listed()
        self.assertNotEqual(self.lab.exec("dh1", ["systemctl", "start", SERVICE], check=False).returncode, 0)
        self.assertIn("the cluster does not answer", self.newest_job()["text"])
        self.lab.exec("dh1", ["systemctl", "reset-failed", SERVICE])
        self.assertEqual(self.listed(), kept)

        done = self.dhetcd("rescue", "--yes-i-lose-quorum", f"--from-snapshot={saved}")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assert_voters(1)
        values = [self.lab.etcdctl("dh1", "get", "--print-value-only", key).stdout for key in ("/before", "/after")]
        self.assertEqual(values, ["the backup\n", ""])
