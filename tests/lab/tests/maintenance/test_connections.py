# SPDX-License-Identifier: LGPL-2.1-or-later
"""A host closes the client connections for which its stopping etcd would wait 7 s, and no other connection."""

import itertools
import json
import re

from dhlab.client import Client
from dhlab.writer import hold_watch
from support import OLDEST, SUCCEEDED, RealHostCase, address

CONFIG = "/etc/etcd/dh/latest/config.yaml"
UNIT = "dhetcd-close-connections.service"
ETCDCTL = "/usr/illumon/latest/bin/etcdctl.sh"
JOB = "0123abcd"
WAIT = 5  # seconds; etcd waits this long and two election timeouts
NUMBERS = itertools.count()


class ConnectionCase(RealHostCase):
    def call(self, method, **request):
        self.lab.exec("dh1", ["busctl", "--timeout=120", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host",
                              method, "s", json.dumps({"job": JOB, **request})], timeout=130)

    def manage(self, verb):
        """As a job does."""
        self.call("Lock", coordinator=address(1))
        self.call("ManageUnit", step=f"step-{next(NUMBERS)}", verb=verb)

    def configure(self, **settings):
        text = self.lab.read("dh1", CONFIG)
        for name, value in settings.items():
            key = name.replace("_", "-")
            text = re.sub(rf"(?m)^{key}:.*\n", "", text) + f"{key}: {value}\n"
        self.lab.exec("dh1", ["tee", CONFIG], input=text)
        self.lab.exec("dh1", ["systemctl", "restart", "dh-etcd"])

    def background(self, *argv):
        unit = f"lab-{next(NUMBERS)}"
        self.lab.exec("dh1", ["systemd-run", "--quiet", "--collect", f"--unit={unit}", *argv])
        return unit

    def watch(self, endpoint):
        self.lab.etcdctl("dh1", "put", "/watched", "seen")
        unit = self.background(ETCDCTL, "--insecure-skip-tls-verify", "--endpoints", endpoint, "watch", "--rev=1",
                               "/watched")
        self.wait(f"the watch at {endpoint} works", lambda: "seen" in self.lab.journal("dh1", "-u", unit), 60)
        return unit

    def stops(self, host="dh1"):
        """The seconds of each stop of etcd that has ended in order."""
        log = self.lab.exec(host, ["sh", "-c", "journalctl --sync; journalctl -o short-unix -u dh-etcd"]).stdout
        self.assertNotIn("KILL", log)
        begun, ended = (re.findall(rf"(?m)^(\S+) .*{word} etcd server", log) for word in ("closing", "closed"))
        self.assertEqual(len(begun), len(ended))
        return [float(b) - float(a) for a, b in zip(begun, ended)]

    def said(self, words):
        self.lab.exec("dh1", ["journalctl", "--sync"])
        return [line["MESSAGE"] for line in self.journal(JOB) if words in line["MESSAGE"]]


class Connections(ConnectionCase):
    seconds = 70
    lab_options = {"hosts": 1, "members": 1, "keys": 100, "etcd_version": "3.5.30"}

    def test_every_kind_of_listener(self):
        own = f"https://{address(1)}:2379"
        for settings, endpoints in (
                ({"listen_client_urls": "https://0.0.0.0:2379"}, [own, "https://[::1]:2379"]),
                ({"listen_client_urls": f"{own},https://[::1]:12379,https://localhost:22379"},
                 ["https://[::1]:12379", "https://127.0.0.1:22379"]),
                ({"listen_client_urls": own, "listen_client_http_urls": f"https://{address(1)}:2381"}, [own])):
            with self.subTest(**settings):
                self.configure(**settings)
                watches = [self.watch(endpoint) for endpoint in endpoints]
                self.manage("stop")
                self.assertLess(self.stops()[-1], WAIT)
                self.lab.exec("dh1", ["systemctl", "stop", *watches], check=False)
                self.manage("start")
        self.assertEqual(self.said("cannot be closed"), [])
        self.check_writes()

    def test_a_refusal_costs_one_line(self):
        def restart(reason):
            before, started = len(self.said("cannot be closed")), self.etcd_started("dh1")
            self.lab.exec("dh1", ["systemctl", "daemon-reload"])
            self.manage("restart")
            self.assertGreater(self.etcd_started("dh1"), started)
            (line,) = self.said("cannot be closed")[before:]
            self.assertRegex(line, reason)

        for setting, reason in (("RestrictAddressFamilies=~AF_NETLINK", "does not list sockets"),
                                ("PrivateNetwork=yes", "listens at none of the client URLs"),
                                ("User=missing", "217/USER")):
            self.lab.write("dh1", f"/run/systemd/system/{UNIT}.d/zz.conf", f"[Service]\n{setting}\n")
            restart(reason)
        self.lab.exec("dh1", ["systemctl", "mask", UNIT])
        restart("masked")
        self.assertEqual(self.lab.exec("dh1", ["systemctl", "--failed", "--no-legend"]).stdout, "")


class OtherConnections(ConnectionCase):
    seconds = 50
    lab_options = {"hosts": 3, "members": 3, "keys": 100, "etcd_version": "3.5.30"}

    def cookies(self, selection):
        listed = self.lab.exec("dh1", ["ss", "-Htne", "state", "established", selection]).stdout
        return set(re.findall(r"sk:\w+", listed))

    def test_they_survive(self):
        """The other programs' listeners close together with etcd's. One program has etcd's account, and the other an
        address that config.yaml has named since etcd's start."""
        self.lab.exec("dh1", ["sed", "-i", "/^listen-client-urls/s|$|,https://127.0.0.3:2379|", CONFIG])
        for user, at in (("etcd", "127.0.0.2"), ("nobody", "127.0.0.3")):
            self.background(f"--uid={user}", "-pPartOf=dh-etcd.service", "-pKillMode=process", "sh", "-c",
                            f"mkdir /tmp/{user} && exec systemd-socket-activate -a --inetd -l {at}:2379 "
                            "env --ignore-signal=TERM cat")
            self.background("bash", "-c", f"until exec 3<>/dev/tcp/{at}/2379; do sleep 0.2; done; cat <&3")
        self.background("ssh", "-i", "/etc/dhetcd/ssh/id_ed25519", "-N", address(1))
        self.watch(f"https://{address(2)}:2379")
        self.watch(f"https://{address(1)}:2379")

        others = ("src 127.0.0.2:2379", "src 127.0.0.3:2379", "sport = :22", f"dst {address(2)}:2379")
        before = [self.wait(other, lambda: self.cookies(other), 30) for other in others]
        self.manage("restart")
        self.assertLess(self.stops()[-1], WAIT)
        self.assertTrue(self.said("Closed "))
        self.assertEqual([line for line in self.said("Closed ") if not line.endswith("port 2379")], [])
        for other, cookies in zip(others, before):
            if other == "src 127.0.0.3:2379":  # the restarted etcd listens there too, and may connect to itself
                self.assertLessEqual(cookies, self.cookies(other), other)
            else:
                self.assertEqual(cookies, self.cookies(other), other)
        self.check_writes()

    def test_no_kind_of_job_waits(self):
        for host in self.lab.hosts:
            hold_watch(host)
        for argv in (["defrag", "--yes", "--force"], ["remove", "--yes", address(3)]):
            done = self.dhetcd(*argv)
            self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        for host in self.lab.hosts:
            self.assertLess(self.stops(host.name)[0], WAIT)
        self.check_writes()
        self.assert_nothing_left()


class ConnectionsOldest(ConnectionCase):
    """The oldest systemd, with an etcd that waits."""

    seconds = 25
    lab_options = {"hosts": 2, "members": 1, "keys": 100, **OLDEST, "etcd_version": "3.5.30"}

    def test_an_addition_does_not_wait(self):
        hold_watch(self.lab.host("dh1"))
        self.add(address(2))
        self.assertLess(self.stops()[-1], WAIT)
        self.assertIn("of the stopping etcd on port 2379", self.lab.journal("dh1"))
        self.check_writes()


class ConnectionsKept(ConnectionCase):
    seconds = 25
    lab_options = {"hosts": 2, "members": 1, "keys": 100, "etcd_version": "3.5.16"}

    def test_an_etcd_that_does_not_wait_is_left_alone(self):
        hold_watch(self.lab.host("dh1"))
        self.add(address(2))
        self.assertLess(self.stops()[-1], WAIT)
        self.assertNotIn(UNIT, self.lab.journal("dh1"))


class HundredRestarts(ConnectionCase):
    seconds = 120
    lab_options = Connections.lab_options

    def test_no_write_is_lost(self):
        self.configure(heartbeat_interval=20, election_timeout=100)
        before, client = len(self.stops()), Client(self.lab)
        self.addCleanup(client.close)
        for _ in range(100):
            written = len(self.writer.lines())
            self.wait("etcd takes calls", client.connect, 30)
            client.channel.watch("/watched", client.token)
            self.wait("the writer writes", lambda: len(self.writer.lines()) > written, 30)
            self.manage("restart")

        stops = sorted(self.stops()[before:])
        print(f"stops: median {stops[50]:.2f} s, longest {stops[-1]:.2f} s;", self.check_writes())
        self.assertEqual(len(stops), 100)
        self.assertLess(stops[-1], WAIT)
        self.assertGreaterEqual(len(self.said("Closed ")), 100)
