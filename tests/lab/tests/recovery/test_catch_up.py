# SPDX-License-Identifier: LGPL-2.1-or-later
"""A host returns with the lock of a job that has ended without it, and cannot end that job at once."""

import json
import time

from dhlab import by_hand, paths, run
from fixtures.history_case import BUILD, LOCK, SequenceCase
from fixtures.upgrade import before_start
from support import REFUSED, ROLLED_BACK, At, LabCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"


class LockedHost(SequenceCase):
    independent = True
    lab_options = {"hosts": 4, "members": 2, "switches": {"ca": "same"}, **BUILD}

    def add_and_lose(self, point, script, expect):
        """dh3 runs the script and loses power while it is being added. It returns after the job has ended."""
        def lose():
            by_hand.sh(self.lab, "dh3", script)
            self.off("dh3")

        cut = At(self, point, lose)
        self.said("add", address(3), expect=expect)
        cut.done()
        self.on("dh3")
        return self.newest_job()["job"]

    def is_locked(self):
        return self.lab.host("dh3").path(LOCK).exists()

    def wait_failure(self):
        """Returns why dh3 cannot catch up."""
        self.wait("dh3 has tried", lambda: self.state("dh3").get("failure") or not self.is_locked())
        self.assertTrue(self.is_locked())
        return self.state("dh3")["failure"]

    def wait_caught_up(self):
        self.wait("dh3 has caught up", lambda: not self.is_locked() and not self.state("dh3").get("behind"))

    def assert_members(self, *hosts):
        by_hand.wait_serving(self.lab, *hosts)
        self.assertEqual(sorted(by_hand.listed(self.lab, "dh1")), list(hosts))

    def is_told(self):
        """The members' first exchange may end before dh3 is up, and their timer's next one is minutes away."""
        by_hand.sh(self.lab, "dh1", "systemctl start dhetcd-history")
        return self.state("dh3").get("behind")

    def let_it_wait(self):
        """A person adds the node of an addition that was rolled back. A firewall hides the members' client ports."""
        self.add_and_lose("run.unpack.after-intent", "systemctl mask dhetcd-history", ROLLED_BACK)
        by_hand.add_by_docs(self.lab, "dh1", "dh3")
        self.wait("dh3 has the history", self.is_told)
        self.lab.write("dh3", "/root/away.nft", f"""table inet away {{
            chain outgoing {{
                type filter hook output priority 0
                ip daddr {{ {address(1)}, {address(2)} }} tcp dport 2379 reject with tcp reset
            }}
        }}\n""")
        by_hand.sh(self.lab, "dh3", "nft -f /root/away.nft; systemctl unmask dhetcd-history; "
                   "systemctl start --no-block dhetcd-history")
        self.assertIn("no member with a quorum answers", self.wait_failure())

    def let_its_finish_fail(self):
        """The node votes, and misses the job's finish. Returns the job."""
        job = self.add_and_lose("forward.finish.after-intent", f"cp -p {CONFIG} /root; echo '[' >>{CONFIG}", REFUSED)
        self.assertIn("config.yaml", self.wait_failure())
        return job

    def replace_it(self):
        self.do("replace", "--yes", address(3), address(4))
        self.assert_members("dh1", "dh2", "dh4")

    def test_silence_undoes_no_voter(self):
        self.let_it_wait()
        config = self.lab.read("dh3", CONFIG)
        by_hand.sh(self.lab, "dh3", "nft delete table inet away")
        self.wait_caught_up()
        self.assertEqual(self.lab.read("dh3", CONFIG), config)
        self.assertEqual(self.unit("dh3"), ["active", "enabled"])
        self.assert_members("dh1", "dh2", "dh3")

    def test_a_member_that_waits_is_replaced(self):
        self.let_it_wait()
        self.replace_it()
        self.wait_caught_up()
        self.assertEqual(self.unit("dh3"), ["inactive", "disabled"])

    def test_a_member_that_waits_is_restored(self):
        self.let_it_wait()
        self.do("restore", "--yes", self.do("backup"))
        self.wait_caught_up()
        self.assert_members("dh1", "dh2", "dh3")

    def test_a_failed_finish_is_tried_again(self):
        outcome = self.lab.host("dh3").path(f"/var/lib/dhetcd/host/{self.let_its_finish_fail()}/outcome.json")
        self.assertFalse(outcome.exists())
        by_hand.sh(self.lab, "dh3", f"cat /root/config.yaml >{CONFIG}")
        self.wait_caught_up()
        self.assertEqual(json.loads(outcome.read_text())["outcome"], "succeeded")
        self.assertRegex(self.lab.read("dh3", CONFIG), r"initial-cluster-state: \W?new")

    def test_a_member_that_cannot_finish_is_replaced(self):
        self.let_its_finish_fail()
        self.replace_it()

    def test_no_job_takes_the_lock_during_a_try(self):
        job = self.let_its_finish_fail()
        program = "/usr/libexec/dhetcd/dhetcd-host"
        self.lab.write("dh3", "/opt/slow", '#!/bin/sh\ncase "$*" in *Configure*) flock /opt/real-host true; esac\n'
                       'exec /opt/real-host "$@"\n', 0o755)
        by_hand.sh(self.lab, "dh3", f"cp {program} /opt/real-host; systemd-run -u hold flock /opt/real-host sleep 300; "
                   f"mount --bind /opt/slow {program}; systemctl restart dhetcdd; "
                   "systemctl restart --no-block dhetcd-history")
        self.wait("dh3 tries", lambda: self.lab.exec("dh3", ["pgrep", "-f", "real-host true"], check=False).stdout)
        removal = self.do("remove", "--yes", "--no-block", address(3))
        self.wait("the removal waits", lambda: f"locked by job {job}" in self.lab.journal(
            "dh1", f"DHETCD_JOB={removal}"), 60)
        self.assertEqual(json.loads(self.lab.read("dh3", LOCK))["job"], job)

        by_hand.sh(self.lab, "dh3", "systemctl stop hold")
        self.said("watch", removal)
        self.assert_members("dh1", "dh2")

    def test_a_member_that_cannot_finish_ends_a_split(self):
        script = "install -D -m 0644 /root/fail.conf /etc/systemd/system/dhetcd-host-.service.d/fail.conf"
        self.lab.write("dh3", "/root/fail.conf", before_start("*-Configure.*", "exit 1"))
        self.add_and_lose("forward.finish.after-intent", script, REFUSED)
        self.wait_failure()
        self.split()

        self.said("abandon", "--yes", address(1), expect=REFUSED, host="dh3")
        advice = json.loads(self.said("show", "--json=short", self.newest_job("dh3")["job"], host="dh3"))["next"][0]
        self.assertIn("Unlock", advice["command"])
        by_hand.sh(self.lab, "dh3", advice["command"])
        self.do("abandon", "--yes", address(1), host="dh3")
        self.wait_retired("dh1")
        self.assertEqual(self.get("dh1"), "precious")

    def test_a_member_that_cannot_finish_is_removed(self):
        self.let_its_finish_fail()
        self.do("remove", "--yes", address(3))
        self.assert_members("dh1", "dh2")
        self.assertFalse(self.is_locked())


class ClockStep(LabCase):
    seconds, independent = 10, True
    lab_options = {"hosts": 1, "members": 1, **BUILD}

    def test_the_time_in_service_does_not_follow_the_wall_clock(self):
        """The clock is set an hour ahead after etcd's start. A left-out member's grace is measured by this span."""
        library = "/usr/lib/clock-ahead.so"
        run.run(["cc", "-shared", "-fPIC", "-o", str(self.lab.host("dh1").path(library)),
                 str(paths.HERE / "clock-ahead.c")])
        self.lab.write("dh1", "/etc/systemd/system/dhetcdd.service.d/clock.conf",
                       f"[Service]\nEnvironment=LD_PRELOAD={library}\n")
        reply = by_hand.sh(self.lab, "dh1", "systemctl daemon-reload; systemctl restart dhetcdd; "
                           "busctl --json=short call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Describe s {}")
        facts = json.loads(json.loads(reply)["data"][0])
        self.assertGreater(facts["time_usec"] / 1e6, time.time() + 3000)
        self.assertAlmostEqual((facts["time_usec"] - facts["unit"]["ready_usec"]) / 1e6,
                               time.monotonic() - self.etcd_started("dh1") / 1e6, delta=120)
