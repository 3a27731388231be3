# SPDX-License-Identifier: LGPL-2.1-or-later
"""What a person at the keyboard brings along: a login's environment, answers, the names that ssh needs, and habits."""

import json
import re
import subprocess
import time

import sites
from support import CONF, FOUND, REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
ROOT_CLIENT = "/etc/sysconfig/deephaven/etcd/client/root"

LOGIN = r"""
mkdir -p /opt/jdk/bin /opt/theirs
printf '#!/bin/sh\n' >/opt/jdk/bin/keytool
printf '#!/bin/sh\nexit 9\n' >/opt/theirs/keytool
chmod 755 /opt/*/keytool /opt/jdk/bin/keytool
chown irisadmin /opt/theirs
echo 'STORE="hidden value"' >>/etc/environment
echo 'export PATH=/opt/theirs:/opt/jdk/bin:$PATH; echo Welcome' >/etc/profile.d/java.sh
echo '[[ $- != *i* ]] || export OWN=$(hostname)' >>/root/.bashrc
for script in $GENERATOR $PACKAGER $ENABLE; do
    before $script '^write_elsewhere' 'keytool; [ "$OWN $MORE" = "$(hostname) hidden value too" ]'
done
"""

QUESTIONS = r"""
before $PACKAGER '^write_elsewhere' 'until read -rp "Overwrite the files? [y/N] " a && [ "$a" = y ]; do :; done
echo "Pass phrase"; read -rs a </dev/tty; [ "$a" = "hidden phrase" ]'
before $GENERATOR '^write_elsewhere' '[ ! -e /etc/slow ] || { printf "Keys: "; sleep 8; read -rp "Overwrite? " a; }'
(umask 077; echo 'hidden phrase' >/etc/dhetcd/phrase)
"""

MANAGEMENT_NETWORK = r"""
n=$((148 + $(hostname | tr -dc 0-9)))
ip addr add 10.128.2.$n/24 dev host0
sed -i 's/^10\.128\.1\./10.128.2./' /etc/hosts
rm /etc/ssh/ssh_known_hosts
printf 'ListenAddress 10.128.2.%s\nPerSourcePenalties no\n' $n >/etc/ssh/sshd_config.d/10-management.conf
systemctl stop ssh.socket || true
systemctl restart ssh
"""


class KeyboardCase(LabCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 100, "switches": {"ca": "same"}}

    def sh(self, host, text):
        return self.lab.exec(host, ["bash", "-ec", sites.PRELUDE + text]).stdout

    def everywhere(self, text):
        return [self.sh(host.name, text) for host in self.lab.hosts]

    def said(self, *argv, expect=SUCCEEDED):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stderr + done.stdout

    def fails(self, *words):
        """The addition is rolled back, and the summary at the end of its output has these words."""
        _, label, rest = self.said("add", address(2), expect=ROLLED_BACK).rpartition("Cause:")
        self.assertTrue(label, rest)
        end = label + rest
        print(end)
        for word in words:
            self.assertIn(word, end)


class ByHand(KeyboardCase):
    def test_environment_and_questions(self):
        self.everywhere(LOGIN + QUESTIONS)
        self.sh("dh1", "chown irisadmin /etc/profile.d/java.sh")
        self.fails("environment of the login is not used", "keytool: command not found", "Environment=")
        self.sh("dh1", "chown root /etc/profile.d/java.sh")

        self.everywhere(f"""printf '[scripts]\\nEnvironment=MORE="${{STORE}} too"\\n' >{CONF}""")
        self.fails("Unanswered question: Overwrite the files? [y/N]", "Answer=")

        self.sh("dh2", f"printf 'Answer=Overwrite => y\\nAnswer=Pass phrase => file:/etc/dhetcd/phrase\\n' >>{CONF}")
        self.sh("dh1", f"touch /etc/slow; echo 'Answer=Overwrite => y' >>{CONF}")
        self.add(address(2))
        for text in self.everywhere("journalctl -o export -a; cat /var/lib/dhetcd/jobs/*/*.json* || true"):
            self.assertNotRegex(text, "hidden (value|phrase)")


class JoinFails(KeyboardCase):
    def test_etcd_has_the_last_word(self):
        self.sh("dh1", f"sed -i '/^peer-transport-security:/a\\  allowed-hostname: [{address(1)}]' {CONFIG}")
        self.sh("dh1", "systemctl restart dh-etcd")
        self.fails("failed to get cluster response", "allowed-hostname")

        self.sh("dh1", f"sed -i 's/allowed-hostname:.*/allowed-cn: [etcd-1]/' {CONFIG}; systemctl restart dh-etcd")
        self.fails("generate: ", "whose common names are etcd-2")


class DailyUse(KeyboardCase):
    seconds = 10

    def test_a_management_network_and_a_query_node(self):
        self.everywhere(MANAGEMENT_NETWORK)
        self.lab.set_switch("dh2", root_client="none")
        self.assertIn("HostName=", self.said("trust", "--yes", address(2), expect=REFUSED))
        self.assertEqual(self.said("trust", "--yes", "dh1", "dh2").count("is trusted"), 2)

        self.sh("dh1", re.search("run: (printf .*)", self.said("plan", "dh2", expect=REFUSED))[1])
        self.assertIn(f"To start the job, run: dhetcd add {address(2)}", self.said("plan", "dh2"))
        self.assertIn("already trusted", self.said("trust", address(2)))
        self.add("dh2")
        self.said("cnf", "add", "dh2")
        self.assertIn("was not changed", self.said("cnf", "add", "dh2"))
        self.said("doctor")

    def test_b_short_ids_and_dates(self):
        job = self.newest_job()["job"]
        self.assertEqual(self.said("show", job[:4]), self.said("show", job))
        twin = job[:4] + "0000"
        self.sh("dh1", f"cd /var/lib/dhetcd; mkdir -p backups/{twin}; cp jobs/{job}/etcd.snapshot backups/{twin}")
        self.assertIn(f"is ambiguous: {job}, {twin}", self.said("plan", "restore", job[:4], expect=REFUSED))
        end = self.sh("dh1", "openssl x509 -enddate -noout -in /etc/etcd/dh/latest/ssl/server.crt | "
                             "cut -d= -f2 | date -f - +%F")
        self.assertIn(f"expires on {end.strip()}", self.said("cluster"))

    def test_c_wrong_password(self):
        self.sh("dh1", f"cp {ROOT_CLIENT}/password /root; echo mistyped >{ROOT_CLIENT}/password")
        said = self.said("cluster", expect=REFUSED) + self.said("doctor", expect=FOUND)
        self.assertIn("refuses the login", said)
        self.assertNotRegex(said, "(?i)no quorum|agree on a leader")
        findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
        self.sh("dh1", next(f["command"] for f in findings if f["id"] == "cluster-silent"))
        self.said("doctor")

    def test_d_a_terminal_is_not_silent(self):
        self.lab.cut_link("dh2")
        argv = self.lab.host("dh1").enter(["script", "-qec", "dhetcd --no-pager cluster", "/dev/null"], 120)
        times, text = [], b""
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            while data := process.stdout.read1():
                times.append(time.monotonic())
                text += data
        self.lab.fix_link("dh2")
        self.lab.wait_healthy(2)
        self.assertIn(b"Waiting for the hosts", text)
        self.assertLess(max(b - a for a, b in zip(times, times[1:])), 3)

    def test_e_nothing_left_to_do(self):
        self.said("remove", "--yes", "dh2")
        self.assertIn("already removed", self.said("remove", "--yes", "dh2"))
        for argv in (("cnf", "remove"), ("trust", "--remove"), ("unschedule",)):
            self.said(*argv, "dh2")
            self.assertRegex(self.said(*argv, "dh2"), "not(hing was)? changed")


class ClusterCnf(KeyboardCase):
    seconds, independent = 5, True
    lab_options = {"hosts": 1, "members": 1, "keys": 10}
    DIR = "--installer-dir=/opt/deephaven/installer"

    def test_the_printed_command_mends_the_file(self):
        before = self.sh("dh1", "cat /opt/deephaven/installer/cluster.cnf")
        self.sh("dh1", "sed -i 's/^DH_NODE_/export &/' /opt/deephaven/installer/cluster.cnf")
        commands = re.findall("Run: (sed .*)", self.said("cnf", "check", self.DIR, expect=REFUSED))
        self.assertEqual(len(commands), 1)
        self.sh("dh1", commands[0])
        self.assertEqual(self.sh("dh1", "cat /opt/deephaven/installer/cluster.cnf"), before)

    def test_the_own_name_has_a_loopback_address(self):
        """Debian's installer writes that line."""
        self.sh("dh1", "cp /etc/hosts /root; echo '127.0.1.1 dh1' >/etc/hosts")
        self.addCleanup(self.sh, "dh1", "cat /root/hosts >/etc/hosts")
        nodes = json.loads(self.said("cnf", "show", self.DIR, "--json=short"))["nodes"]
        self.assertEqual([node["addresses"] for node in nodes], [[address(1)]])
