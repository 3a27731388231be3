# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a site has of its own, and what it is told: the members' settings, outages, and what is left to do."""

import json

from support import REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, address, members, states

LATEST = "/etc/etcd/dh/latest"
CONFIG = f"{LATEST}/config.yaml"
DIR = "/opt/deephaven/installer"
SUITE = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"
BY_HAND = f"""set -e
install -d -o etcd /srv/keys
openssl genrsa -out {LATEST}/ssl/jwt.key 2048
openssl rsa -in {LATEST}/ssl/jwt.key -pubout -out /srv/keys/jwt.pub
chown etcd {LATEST}/ssl/jwt.key /srv/keys/jwt.pub
sed -i '/^snapshot-count/d; s/^strict-reconfig-check:.*/enable-pprof: true/' {CONFIG}
cat >>{CONFIG} <<END
auth-token: jwt,pub-key=/srv/keys/jwt.pub,priv-key={LATEST}/ssl/jwt.key,sign-method=RS256,ttl=10m
cipher-suites:
  - {SUITE}
  - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
  - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
END
systemctl restart dh-etcd
"""


class SiteCase(LabCase):
    def sh(self, host, script):
        return self.lab.exec(host, ["sh", "-c", script]).stdout

    def ends(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def newest(self, verb):
        return json.loads(self.ends(verb, "--json=short", self.newest_job()["job"]))


class Settings(SiteCase):
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "same"}}

    def described(self, host):
        reply = self.sh(host, "busctl --json=short call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Describe s {}")
        return json.loads(reply)["data"][0]

    def test_1_file_that_etcd_cannot_read(self):
        text = self.lab.read("dh1", CONFIG)
        self.lab.write("dh1", "/root/key", "of root\n", 0o600)
        self.sh("dh1", f"echo 'auth-token: jwt,priv-key=/srv/key' >>{CONFIG}; mv /root/key /srv/key")
        try:
            self.assertIn("prevents the user etcd from reading it", self.ends("plan", address(2), expect=REFUSED))
        finally:
            self.lab.exec("dh1", ["tee", CONFIG], input=text)

    def test_2_taken_over(self):
        self.sh("dh1", BY_HAND)
        self.lab.wait_healthy(1)
        key = self.lab.read("dh1", f"{LATEST}/ssl/jwt.key")
        told = self.ends("plan", "--json=short", address(2))
        for text in ("auth-token jwt,pub-key=sha256:", SUITE, "enable-pprof true"):
            self.assertIn(text, told)
        told += self.ends("plan", address(2))

        before, list_before = states(self.lab), members(self.lab)
        self.lab.break_script("dh2", "enable_dh_etcd_systemd", "fail")
        told += self.add(address(2), expect=ROLLED_BACK)
        self.assert_unchanged(before, list_before)
        self.lab.fix("dh2")

        told += self.add(address(2))
        config = self.lab.read("dh2", CONFIG)
        self.assertNotIn("snapshot-count:", config)
        self.assertIn(SUITE, config)
        self.assertEqual(self.lab.read("dh2", f"{LATEST}/ssl/jwt.key"), key)
        self.assertEqual(self.sh("dh2", f"stat -c '%U %a' {LATEST}/ssl/jwt.key {LATEST}/shared.*"), "etcd 600\n" * 2)
        for i in range(10):  # a token of either member is good at the other
            self.lab.etcdctl("dh1", "put", f"jwt{i}", "x")

        facts = [self.described(host) for host in ("dh1", "dh2")]
        settings = [json.loads(one)["config"]["all_settings"] for one in facts]
        self.assertEqual(settings[0], settings[1])
        told += "".join(facts) + self.ends("report", self.newest_job()["job"])
        told += "".join(self.sh(host, "journalctl -o export | tr -cd '[:print:]'") for host in ("dh1", "dh2"))
        self.assertNotIn(key.splitlines()[1], told)
        for host in ("dh1", "dh2"):
            self.assertEqual(self.sh(host, "find /var/lib/dhetcd -path '*/calls/*'"), "")


class LeftToDo(SiteCase):
    lab_options = {"hosts": 4, "members": 3, "switches": {"ca": "same"}}

    def do_what_is_left(self, said, *expected):
        """Everybody is told the same, and the commands work as they are printed."""
        job = self.newest_job()["job"]
        shown = self.newest("show")
        left = shown["next_steps"]
        self.assertEqual([item["id"] for item in left], list(expected))
        report = self.ends("report", job).replace("&#39;", "'")
        for place in (said, self.ends("show", job), report.split("<h2>")[0]):
            for item in shown["next_steps"]:
                self.assertIn(item["command"] or item["text"], place)
        for item in left:
            if item["command"]:
                self.sh("dh1", item["command"])
        return left

    def test_1_a_script_speaks_latin_1(self):
        script = "/usr/illumon/latest/install/etcd/config_generator.sh"
        self.sh("dh1", f"cp -a {script} /root/generator")
        self.lab.exec("dh1", ["tee", script], input="#!/bin/sh\nprintf 'MARK caf\\351\\n'; exit 3\n")
        try:
            said = self.sh("dh1", f"dhetcd add {address(4)} 2>&1 | cat -v")
        finally:
            self.sh("dh1", f"cp -a /root/generator {script}")
        self.assertEqual(self.newest_job()["state"], "rolled-back", said)
        self.assertEqual([step["id"] for step in self.newest("show")["next_steps"]], ["fix-cause", "repeat"], said)
        self.assertIn("MARK café", self.ends("report", self.newest_job()["job"]))

    def test_2_remove_add_rollback(self):
        self.ends("cnf", "remove", f"--installer-dir={DIR}", "dh4")  # it stays a query node
        self.ends("install", f"--installer-dir={DIR}")
        # This site has no monit, so the job cannot tell whether Deephaven is running.
        self.assertEqual({step["id"] for step in self.newest("show")["next_steps"]}, {"check-services"})

        said = self.ends("remove", "--yes", address(3))
        self.assertNotIn("incomplete", said)
        self.assertIn(address(3), self.newest("show")["changes"])
        left = self.do_what_is_left(said, "cnf-remove", "installer", "restart")
        self.assertIn(address(4), left[1]["text"])

        self.ends("cnf", "add", f"--installer-dir={DIR}", "dh3")  # as if nobody had removed it
        said = self.ends("install", f"--installer-dir={DIR}", expect=REFUSED)
        self.assertNotIn("dhetcd add", said)
        self.sh("dh1", self.newest("show")["next"][0]["command"])

        said = self.add(address(4))
        job = self.newest_job()["job"]
        self.do_what_is_left(said, "cnf-add", "installer", "restart")
        self.add(address(4))
        self.assertFalse(self.newest("show")["next_steps"])

        said = self.ends("rollback", "--yes", job)
        self.assertIn(f"dhetcd cnf remove --installer-dir='{DIR}' {address(4)}\n", said)


class Outage(SiteCase):
    """The generator makes a new CA, and one member is dead."""

    lab_options = {"hosts": 6, "members": 4}

    def replace(self, old, new):
        """The plan's outage, the job's output, and the gaps of its report."""
        self.lab.cut_power(f"dh{old}")
        plan = json.loads(self.ends("plan", "--json=short", "replace", address(old), address(new)))
        with self.lab.writer() as writer:
            said = self.ends("replace", "--yes", address(old), address(new))
        writer.check(expect_writes=20)
        return sum(s["outage_seconds"] for s in plan["steps"]), said, self.newest("report")["gaps"]

    def test_1_four_members(self):
        planned, said, gaps = self.replace(2, 5)
        self.assertEqual((planned, gaps), (0, []))
        self.assertLess(said.index("removing the voter"), said.index("restarting"))
        self.assertNotIn("writes pause while", said)
        self.assertEqual([r["voters"] for r in self.newest("show")["restarts"]], [3, 3, 3])
        self.assert_voters(4)

    def test_2_three_members(self):
        self.ends("remove", "--yes", address(4))
        planned, said, gaps = self.replace(3, 6)
        self.assertGreater(planned, 0)
        self.assertEqual(said.count("writes pause while"), 2)
        self.assertEqual(len(gaps), 2)
        self.assertIn("The cluster took no writes", self.ends("report", self.newest_job()["job"]))
        self.assert_voters(3)
