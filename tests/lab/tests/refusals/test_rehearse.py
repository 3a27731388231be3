# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd rehearse: the verdict of an addition, all problems at once, and every host as before."""

import json
import re

from fixtures.checks import CLIENTS, RehearseCase
from support import REFUSED, ROLLED_BACK, SUCCEEDED, At, address, members, prepare_operators


class Rehearse(RehearseCase):
    """One member and a new CA: the addition would restart the whole cluster."""

    seconds = 35
    lab_options = {"hosts": 3, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"root_client": "all"}}

    def test_then_add(self):
        self.addCleanup(self.new_lab)
        self.sh("dh2", f"cp -r {CLIENTS} /root/clients")
        seen = {}

        def look():
            seen["clients"] = self.lab.exec("dh2", ["diff", "-r", CLIENTS, "/root/clients"], check=False).stdout
            seen["config"] = self.lab.read("dh2", "/etc/etcd/dh/latest/config.yaml")
            seen["unit"] = self.sh("dh2", "systemctl is-active dh-etcd").strip()
            seen["members"] = len(members(self.lab))

        with self.lab.writer() as writer:
            running = At(self, "run.gate.before-intent", look)
            said = self.rehearse(address(2), address(3))
            running.done()
            writer.check()
        self.assertEqual((seen["clients"], seen["unit"], seen["members"]), ("", "active", 1))
        self.assertNotIn(address(1), seen["config"])
        self.assertRegex(said, r"etcd: 1 restart; writes pause for up to \d+ s\n"
                               r"Duration: about \d")
        self.assertRegex(said, r"measured [\d.]+ MiB/s")
        self.assertNotIn("Not tested", said)

        job = self.newest_job()["job"]
        self.assertIn("cannot be rolled back", self.dhetcd("rollback", "--yes", job).stderr)
        self.assertIn("rehearsal passed", self.dhetcd("report", job).stdout)
        self.add(address(2), address(3))
        self.assert_voters(3)
        self.assertIn("already in the etcd cluster", self.dhetcd("rehearse", address(2), address(3)).stdout)

    def test_all_problems_at_once(self):
        self.lab.break_script("dh2", "config_packager.unpackage-server", "fail")
        self.addCleanup(self.lab.fix, "dh2")
        self.sh("dh3", "systemctl mask --runtime dh-etcd")
        self.addCleanup(self.sh, "dh3", "systemctl unmask --runtime dh-etcd")
        with self.filtered("dh2", "input", "iif != lo tcp dport 2380 reject"):
            said = self.rehearse(address(2), address(3), expect=REFUSED)
        for words in (f"{address(2)}: port 2380 is unreachable", "systemctl unmask --runtime",
                      "script config_packager.sh failed", "Not tested: enable_dh_etcd_systemd.sh", "problems"):
            self.assertIn(words, said)

    def test_a_host_is_off(self):
        """Its closed ports are no second problem, and the other node is examined all the same."""
        self.sh("dh2", "systemctl mask --runtime dh-etcd")
        self.addCleanup(self.sh, "dh2", "systemctl unmask --runtime dh-etcd")
        said = self.rehearse(address(2), "10.128.1.99", expect=REFUSED)
        self.assertEqual(len(re.findall(r"Problem \d", said)), 2, said)
        self.assertIn("Not tested: config_generator.sh", said)

    def test_one_node_does_not_start(self):
        """The other one, which waits for its quorum, is neither waited for nor blamed."""
        self.lab.break_script("dh3", "enable_dh_etcd_systemd", "fail")
        self.addCleanup(self.lab.fix, "dh3")
        said = self.rehearse(address(2), address(3), expect=ROLLED_BACK)
        self.assertRegex(said, f'Problem 1: {address(3)}: .*script enable_dh_etcd_systemd.sh failed')
        self.assertNotRegex(said, f"Problem.*{address(2)}")

    def test_no_client_gets_to_the_scratch_cluster(self):
        path = f"{CLIENTS}/schema/endpoints"
        answers = []
        with self.changed("dh1", path, f"echo https://{address(2)}:2379 >>{path}"):
            running = At(self, "run.gate.before-intent", lambda: answers.append(self.lab.host("dh2").reachable(2379)))
            self.assertIn("will listen on port 12379", self.rehearse(address(2)))
            running.done()
            self.assertEqual(answers, [False])

            with self.filtered("dh2", "input", f"ip saddr {address(1)} tcp dport 12379 reject"):
                self.assertIn(f"Not tested: TLS from the clients of {address(1)}", self.rehearse(address(2)))

            self.sh("dh2", "systemd-run -q -u other --socket-property=ListenStream=12379 true")
            self.addCleanup(self.sh, "dh2", "systemctl stop other.socket")
            self.assertIn("will listen on port 22379", self.rehearse(address(2)))

    def test_schedule(self):
        if self.job_files("dh1"):  # an earlier test has rehearsed
            self.new_lab()
        self.addCleanup(self.new_lab)
        prepare_operators(self.lab)
        plain = ["dhetcd", "schedule", address(2), "--on", "2099-01-01 02:00", "--until", "05:00"]
        self.assertIn("was not rehearsed", self.as_user("alice", *plain).stderr)

        self.assertEqual(self.as_user("alice", "dhetcd", "rehearse", address(2)).returncode, SUCCEEDED)
        self.assertIn(address(2), self.dhetcd("schedule").stdout)  # a rehearsal ends no schedule
        self.dhetcd("unschedule", address(2))
        self.assertRegex(self.as_user("alice", *plain).stderr, "Last rehearsed: .* passed")
        self.dhetcd("unschedule", address(2))

        self.lab.break_script("dh1", "config_generator", "fail")
        done = self.as_user("alice", *plain, "--rehearse")
        self.assertEqual(done.returncode, ROLLED_BACK, done.stdout + done.stderr)
        self.assertNotIn(address(2), self.dhetcd("schedule").stdout)

        self.lab.fix("dh1")
        done = self.as_user("alice", *plain, "--rehearse", "--retry", "--json=short")
        self.assertEqual(json.loads(done.stdout)["rehearsal"]["state"], "succeeded", done.stderr)
        self.assertIn(address(2), self.dhetcd("schedule").stdout)


class RehearsedElsewhere(RehearseCase):
    lab_options = {"hosts": 3, "members": 2, "keys": 100, "switches": {"ca": "same"}}

    def test_another_member_does_not_know_the_verdict(self):
        self.rehearse(address(3))
        said = self.dhetcd("schedule", address(3), "--on", "2099-01-01 02:00", host="dh2").stderr
        self.assertRegex(said, f"Last rehearsed: .*, on {address(1)}. For the result")


class Verdicts(RehearseCase):
    """For each way in which the lab can break something beforehand, a rehearsal ends as the addition does."""

    seconds = 45
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}}

    def with_broken(self, host, script, modes):
        self.lab.write("dh1", "/etc/dhetcd/dhetcd.conf.d/short.conf", "[job]\nStepTimeoutSec=12\n")
        self.addCleanup(self.sh, "dh1", "rm /etc/dhetcd/dhetcd.conf.d/short.conf")
        self.addCleanup(self.lab.fix, host)
        for mode, words in modes.items():
            with self.subTest(mode=mode):
                self.lab.break_script(host, script, mode)
                self.same_verdict(address(2), expect=ROLLED_BACK, words=words)

    def test_generator(self):
        self.with_broken("dh1", "config_generator", {"fail": "status 3", "stderr": "lists 1 nodes instead of 2",
                                                     "half": "no config.yaml for", "hang": "timeout"})

    def test_packager(self):
        self.with_broken("dh2", "config_packager.unpackage-server",
                         {"half-fail": "status 3", "half": "reported success, but"})
        self.lab.fix("dh2")
        self.lab.break_script("dh2", "config_packager.unpackage-client", "half")
        self.same_verdict(address(2), expect=ROLLED_BACK, words="password differs from the file in")

    def test_enable(self):
        self.with_broken("dh2", "enable_dh_etcd_systemd", {"fail": "status 3", "half": "not active",
                                                           "half-hang": "timeout"})

    def test_network(self):
        with self.filtered("dh2", "input", "tcp dport 2380 meta length > 1000 drop"):
            self.same_verdict(address(2), expect=REFUSED, words="full-sized packets do not arrive")
        with self.filtered("dh1", "input", f"ip saddr {address(2)} tcp dport 2379 reject"):
            self.same_verdict(address(2), expect=REFUSED, words=f"port 2379 is unreachable from {address(2)}")

    def test_files(self):
        self.lab.set_switch("dh1", authority="new")
        self.same_verdict(address(2), expect=ROLLED_BACK, words="is not valid for the name in")
        self.lab.set_switch("dh1", authority="fixed")

        self.addCleanup(self.sh, "dh2", "rm -r /var/lib/etcd/dh")
        self.sh("dh2", f"install -D /etc/hostname /var/lib/etcd/dh/{self.sh('dh1', 'ls /var/lib/etcd/dh').strip()}/old")
        self.same_verdict(address(2), expect=REFUSED, words="--move-data-aside")
        self.rehearse(address(2), options=["--move-data-aside"])


class RehearseBesideOperator(RehearseCase):
    lab_options = {"hosts": 4, "members": 3, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def test_a_member_that_is_started_meanwhile_stays(self):
        self.sh("dh3", "systemctl stop dh-etcd")
        mend = At(self, "run.unpack.before-intent", lambda: self.sh("dh3", "systemctl start dh-etcd"))
        done = self.dhetcd("rehearse", address(4))
        mend.done()
        self.assertEqual(done.returncode, REFUSED, done.stdout + done.stderr)
        self.assertIn(f"member {address(3)} is not healthy", done.stdout)
        self.assertEqual(self.sh("dh3", "systemctl is-active dh-etcd"), "active\n")


class RehearseTrust(RehearseCase):
    """Three members, with the shapes of trust in which a rehearsal differs most from the addition."""

    seconds = 30
    lab_options = {"hosts": 5, "members": 3}

    @classmethod
    def setUpClass(cls):
        cls.lab = None

    @classmethod
    def tearDownClass(cls):
        if cls.lab:
            cls.lab.down()

    def with_switches(self, **switches):
        type(self).lab_options = {**self.lab_options, "switches": switches}
        self.new_lab()
        return self.rehearse(address(4), address(5))

    def test_client_certificates(self):
        said = self.with_switches(client_auth="cert", tls="self-signed-leaf", client_links="shared", root_client="all")
        self.assertIn("Not tested: whether the members accept the new nodes' client certificates", said)
        self.assertIn("3 restarts, one member at a time; no outage", said)

    def test_auto_tls(self):
        self.assertIn("no restart and no outage", self.with_switches(tls="auto-tls"))
