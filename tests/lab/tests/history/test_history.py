# SPDX-License-Identifier: LGPL-2.1-or-later
"""The cluster has one history: hosts that return, jobs that have ended, splits, and the audit."""

import hashlib
import json
import time

from fixtures.history_case import BUILD, HISTORY, KEY, LOCK, QUICK, HistoryCase, SequenceCase
from support import CONF, FOUND, REFUSED, STUCK, SUCCEEDED, At, address


class Sequences(SequenceCase):
    def test_a_removed_host_stops_nobody(self):
        self.catch_mail("dh1", "dh2")
        key = self.lab.read("dh1", KEY)
        self.lab.exec("dh1", ["sh", "-c", "rm -f /etc/dhetcd/ssh/id_* /root/.ssh/id_* /root/.ssh/config"])
        self.off("dh2", "dh3")
        self.assertIn("no member can log in", self.said("rescue", "--yes-i-lose-quorum"))
        rescue = self.newest_job()["job"]
        self.lab.write("dh1", KEY, key, 0o600)
        self.off("dh1")
        self.on("dh2", "dh3")
        self.put("dh2", "precious")
        removal = self.do("remove", "--yes", address(1), host="dh2")
        # While etcd replays its log, it dials its former peers. It exits if they answer that it was removed.
        with self.firewall("dh2", port=2380), self.firewall("dh3", port=2380):
            self.on("dh1")
            self.wait_split("dh1", "dh2", "dh3")
            self.put("dh1", "other")
        self.assertEqual(self.get("dh3"), "precious")

        for host in ("dh1", "dh2"):
            sides = {f["host"]: f for f in self.findings("cluster-split", host) if "one side" in f["evidence"]}
            self.assertRegex(sides[address(1)]["evidence"], rf"{address(1)}; revision: \d+; keys: 1\d\d; .*{rescue}")
            self.assertRegex(sides[address(2)]["evidence"], rf"{address(3)}; revision: \d+; keys: 1\d\d; .*{removal}")
            self.assertIn(f"dhetcd abandon {address(1)}", sides[address(1)]["command"])
            self.wait(f"{host} notifies", lambda host=host: "cluster-split" in self.mailed(host))

        self.assertIn(f"written only to {address(1)}", self.said("plan", "abandon", address(1), host="dh2"))
        self.do("abandon", "--yes", address(1), host="dh2")
        self.wait_retired("dh1")
        self.assertEqual(self.get("dh1"), "precious")
        self.assertEqual([change["kind"] for change in self.history()], ["remove", "abandon"])
        self.assertEqual(self.findings("cluster-split", "dh2"), [])
        self.assertTrue(self.findings("former-member"))
        self.assertIn("either side", self.said("abandon", "--yes", address(2), expect=REFUSED, host="dh2"))

    def test_a_side_that_nobody_watched(self):
        """It has no entry of its own, and no quorum when the sides meet. The command works on the side that goes."""
        self.restore_alone()
        self.put("dh1", "restored")
        self.off("dh1")
        self.on("dh2", "dh3")
        self.put("dh2", "precious")
        self.wait("dh2 has noticed", lambda: self.state("dh2").get("served_without"))
        self.off("dh2", "dh3")
        self.on("dh1", "dh2")
        self.wait_split("dh1", "dh2")
        self.assertEqual(self.unit("dh2"), ["activating", "enabled"])

        self.assertIn(f"on their return: {address(3)}", self.said("abandon", "--yes", address(2), host="dh2"))
        self.on("dh3")
        self.wait_retired("dh2", "dh3")
        self.assertEqual(self.get("dh3"), "restored")

    def test_the_old_side_stays_after_a_rescue(self):
        """etcd makes its members exit when they reach the rescued one."""
        self.off("dh2", "dh3")
        self.do("rescue", "--yes-i-lose-quorum")
        self.off("dh1")
        self.on("dh2", "dh3")
        self.put("dh2", "precious")
        self.wait("dh2 has noticed", lambda: self.state("dh2").get("served_without"))
        self.on("dh1")
        self.wait_split("dh1", "dh2")
        self.assertIn(f"dhetcd remove {address(1)}", self.said("abandon", "--yes", address(1), host="dh2"))
        self.wait_retired("dh1")
        self.assertEqual(self.get("dh1"), "precious")
        self.assertEqual([f["command"] for f in self.findings("phantom-voter", "dh2")], [f"dhetcd remove {address(1)}"])
        self.do("remove", "--yes", address(1), host="dh2")
        self.assertEqual([change["kind"] for change in self.history("dh3")], ["abandon", "remove"])
        self.assertEqual(self.findings("client-left-over", "dh2"), [])

    def test_a_partition_heals_after_a_rescue(self):
        """The old members have never booted, and have exited before dhetcd reaches them."""
        for other in ("dh2", "dh3"):
            self.lab.cut_link("dh1", other)
        self.do("rescue", "--yes-i-lose-quorum")
        self.lab.exec("dh1", ["systemctl", "mask", "--now", "dhetcd-history"])
        self.put("dh2", "precious")
        self.wait("they have served for long", lambda: time.monotonic() - self.etcd_started("dh2") / 1e6 > 45)
        self.lab.fix_link("dh1")
        self.wait("a member has exited", lambda: "inactive" in self.unit("dh2") + self.unit("dh3"))
        self.lab.exec("dh1", ["sh", "-ec", "systemctl unmask dhetcd-history; dhetcd recover --all"])
        self.wait_split("dh1", "dh2")
        self.lab.write("dh1", CONF, "")  # the default timeout: systemd may need 90 s to kill an etcd that hangs
        self.do("abandon", "--yes", address(1))
        self.assertEqual(self.get("dh3"), "precious")

    def test_an_ended_job_rests(self):
        """It waits while the host that has ended it is off."""
        other = self.do("backup", host="dh2")
        job = self.interrupt("run.restore-decide.after-commit", ["restore", self.do("backup")], "dh1", "dh3")
        self.hold_recovery_timer("dh2")
        self.said("recover", "--takeover", job, expect=STUCK, host="dh2")
        self.do("restore", "--yes", "--others-are-off", other, job, host="dh2")
        self.put("dh2", "precious")
        self.off("dh2")

        self.on("dh1", "dh3")
        self.assertIn("could make a second cluster", self.said("watch", job, expect=STUCK))
        self.assertEqual([self.unit(host)[0] for host in ("dh1", "dh3")], ["inactive"] * 2)
        self.on("dh2")
        self.wait_retired("dh1", "dh3")
        self.wait("the job has ended", lambda: self.job(job)["state"] == "rescued")
        self.assertEqual(self.get("dh1"), "precious")

    def test_the_records_are_put_back_to_the_middle_of_a_job(self):
        copy = At(self, "run.restore-decide.after-commit",
                  lambda: self.lab.exec("dh1", ["sh", "-c", "cp -a /var/lib/dhetcd /root; rm /root/dhetcd/failp*"]))
        job = self.do("restore", "--yes", self.do("backup"))
        copy.done()
        self.do("remove", "--yes", address(3), host="dh2")
        self.put("dh2", "later")
        self.lab.exec("dh1", ["sh", "-ec", "mv /var/lib/dhetcd /root/later; mv /root/dhetcd /var/lib; sync"])
        self.off("dh1")
        self.on("dh1")
        self.said("watch", job)
        self.assertFalse(self.lab.host("dh1").path(LOCK).exists())
        self.assertEqual(self.history(), self.history("dh2"))
        self.assertEqual(self.get("dh1"), "later")

    def test_a_former_member_has_an_earlier_first_phase(self):
        self.do("renew", "--yes", "--first-phase")
        self.off("dh1")
        self.do("remove", "--yes", address(1), host="dh2")
        self.do("renew", "--yes", "--first-phase", host="dh3")
        self.on("dh1")
        self.wait_retired("dh1")
        self.assertIn(f"Run on {address(3)}: dhetcd renew --continue",
                      self.said("renew", "--yes", "--continue", expect=REFUSED))
        self.do("renew", "--yes", "--continue", host="dh3")

    def test_a_host_misses_three_jobs(self):
        """It has no ssh key, the jobs' host has gone, their records are pruned, and the CA is another one."""
        backup = self.do("backup")
        self.lab.exec("dh3", ["sh", "-c", "rm /etc/dhetcd/ssh/id_* /root/.ssh/id_*; sync"])
        self.lab.write("dh2", CONF, QUICK + "[job]\nKeepJobs=1\n")
        self.said("watch", self.interrupt("run.restore-decide.after-commit", ["restore", backup], "dh3"))
        self.do("restore", "--yes", backup)
        self.do("remove", "--yes", address(1), host="dh2")
        self.off("dh1")
        self.do("renew", "--yes", "--first-phase", host="dh2")
        self.do("renew", "--yes", "--continue", host="dh2")
        self.put("dh2", "current")

        self.on("dh3")
        self.wait_retired("dh3")
        self.assertEqual(self.get("dh3"), "current")
        self.assertEqual(self.history("dh3"), self.history("dh2"))
        self.do("add", "--move-data-aside", address(3), host="dh2")
        self.lab.check_clients("dh2", "dh3", complete=True)

    def test_a_renewal_goes_forward_for_all(self):
        job = self.interrupt("forward.renew-retire.applied", ["renew"], "dh1", "dh3")
        self.on("dh3")
        self.put("dh2", "before")
        self.assertIn(f"first: dhetcd recover --takeover {job}",
                      self.said("remove", "--yes", address(1), expect=REFUSED, host="dh2"))
        self.assertIn(f"member {address(1)} is not healthy",
                      self.said("recover", "--takeover", job, expect=1, host="dh2"))
        self.lab.exec("dh2", ["systemctl", "restart", "--no-block", "dh-etcd"])
        self.put("dh2", "after")
        self.on("dh1")
        self.assertIn("took the job over, and it failed", self.said("watch", job, expect=1))
        self.assertEqual([(c["job"], c["host"], c["taken_over"]) for c in self.history()], [(job, address(2), True)])
        self.assertIn("root, taken over by root", self.said("history"))
        self.assert_voters(3)
        self.lab.check_clients(complete=True)


class Audit(HistoryCase):
    seconds = 25
    lab_options = {"hosts": 3, "members": 1, "switches": {"ca": "same"}, **BUILD}

    def test_1_every_member_has_it(self):
        self.assertEqual(self.history(), [])
        first, second = self.do("add", address(2)), self.do("add", address(3), host="dh2")
        self.assertEqual([(c["job"], c["host"], c["outcome"], len(c["members"])) for c in self.history("dh3")],
                         [(first, address(1), "succeeded", 2), (second, address(2), "succeeded", 3)])
        self.assertRegex(self.said("history", host="dh3"), rf"{first} +add {address(2)} +succeeded +2 +{address(1)}")

        self.assertIn(f"run on {address(2)}: dhetcd rollback {second}",
                      self.said("rollback", "--yes", first, expect=REFUSED))
        self.said("rollback", "--yes", second, host="dh2")
        self.assertEqual([c["kind"] for c in self.history()], ["add", "add", "rollback"])

        restore = self.do("restore", "--yes", first)
        refusal = self.said("rollback", "--yes", "--force", first, expect=REFUSED)
        self.assertRegex(refusal, rf"job {restore} \(restore\).*dhetcd remove {address(2)}")

    def test_2_a_first_phase_is_respected(self):
        self.lab.set_switch("dh1", ca="new")
        first = self.do("renew", "--yes", "--first-phase")
        self.assertIn(first, self.findings("job-unfinished", "dh2")[0]["evidence"])
        self.assertIn("dhetcd renew --continue", self.said("add", address(3), expect=REFUSED, host="dh2"))
        self.assertIn("--start-over", self.said("renew", "--yes", expect=REFUSED, host="dh2"))
        self.do("renew", "--yes", "--start-over", "--first-phase")
        self.do("renew", "--yes", "--continue", host="dh2")
        self.lab.check_clients("dh1", "dh2", complete=True)
        self.assertFalse([h.name for h in self.lab.hosts if h.path("/var/lib/dhetcd/renewal.tgz").exists()])

    def test_3_damage_is_never_acted_on(self):
        whole = self.history()
        for spoil, words in (("sed -i s/128.1.149/128.1.148/", "does not match its checksum"),
                             ("truncate -s 30M", "larger than"), ("sed -i 1s/2/3/", "has format 3")):
            self.lab.exec("dh2", ["sh", "-c", f"{spoil} {HISTORY}"])
            self.assertIn(words, self.said("history", expect=REFUSED, host="dh2"))
            self.assertIn(words, self.said("remove", "--yes", address(2), expect=REFUSED))
            self.lab.exec("dh2", ["sh", "-c", self.findings("history-damaged")[0]["command"]])
            self.wait("dh2 has the history again", lambda: self.history("dh2") == whole)
        self.assertEqual(self.unit("dh2"), ["active", "enabled"])

    def test_3_damage_of_the_state_spares_the_entries(self):
        self.lab.write("dh2", "/var/lib/dhetcd/history-state.json", "{", 0o600)
        command = self.findings("history-damaged")[0]["command"]
        self.assertNotIn(HISTORY, command)
        self.lab.exec("dh2", ["sh", "-c", command])
        self.assertEqual(self.findings("history-damaged"), [])

    def test_3_lost_entries_are_found(self):
        self.wait("the exchange has ended", self.lab.host("dh2").path("/run/dhetcd/in-line").exists)
        self.lab.exec("dh2", ["rm", HISTORY])
        self.lab.exec("dh1", ["sh", "-c", self.findings("host-behind")[0]["command"]])
        self.wait("dh2 has the history again", lambda: self.history("dh2") == self.history())

    def test_4_ten_thousand_entries(self):
        def seconds(*argv):
            times = []
            for _ in range(3):
                began = time.monotonic()
                self.assertIn(self.dhetcd(*argv).returncode, (SUCCEEDED, FOUND))
                times.append(time.monotonic() - began)
            return round(min(times), 2)

        short = seconds("doctor"), seconds("plan", address(3))
        lines = self.lab.read("dh1", HISTORY).splitlines()
        entry = json.loads(lines[-1])
        last = entry.pop("id")
        for number in range(len(lines), 10001):
            body = json.dumps({**entry, "parent": last, "number": number, "job": f"{number:08x}"}, separators=",:")[1:]
            last = f"{number}-{hashlib.sha256((last + body).encode()).hexdigest()[:16]}"
            lines.append(f'{{"id":"{last}",{body}')
        self.lab.write("dh1", HISTORY, "\n".join(lines) + "\n", 0o600)
        self.said("recover", "--all", host="dh2")
        self.wait("dh2 has fetched them", lambda: self.lab.host("dh2").path(HISTORY).stat().st_size > 1e6)
        self.assertEqual(self.history("dh2")[-1]["entry"], last)
        print(f"doctor and plan: {short} s, and {seconds('doctor'), seconds('plan', address(3))} s with 10,000 entries")

    def test_5_a_change_by_hand_is_adopted(self):
        second = next(m for m in self.lab.members()["members"] if address(2) in m["peerURLs"][0])
        self.lab.etcdctl("dh1", "member", "remove", f"{int(second['ID']):x}", check=False)
        self.lab.exec("dh2", ["systemctl", "disable", "--now", "dh-etcd"])
        self.put("dh1", "alone")
        self.do("add", "--move-data-aside", address(3))
        self.assertEqual([(c["kind"], c["left"]) for c in self.history("dh3")[-2:]],
                         [("adoption", [address(2)]), ("add", [])])


class RollbackChain(HistoryCase):
    lab_options = Audit.lab_options

    def test_no_advice_that_leads_to_another_refusal(self):
        first = self.do("add", address(2))
        self.do("add", address(3))
        removal = self.do("remove", "--yes", address(3))
        self.do("add", address(3))
        self.assertRegex(self.said("rollback", "--yes", first, expect=REFUSED),
                         rf"job {removal} \(remove\).*dhetcd remove {address(2)}")
