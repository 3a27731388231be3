# SPDX-License-Identifier: LGPL-2.1-or-later
"""Each check on real hosts: where only it prevents a false success, and where the doctor finds its fault later."""

import contextlib
import json
import re

from dhlab import etcd
from dhlab.client import Client
from fixtures.checks import CLIENTS, ChecksCase
from support import REFUSED, ROLLED_BACK, STOP_DAEMON, SUCCEEDED, At, address, members, states

CONFIG = "/etc/etcd/dh/latest/config.yaml"
PACKAGE = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"
FAILED = 1


class Gate(ChecksCase):
    """Every step of these jobs would succeed."""

    seconds = 35
    independent = True
    lab_options = {"hosts": 3, "members": 1, "meson_options": ["-Dfailpoints=true"], "switches": {"ca": "same"}}

    def setUp(self):
        self.before, self.list_before = states(self.lab), members(self.lab)

    def test_new_node_rejects_its_peers(self):
        """A firewall that rejects looks like a port on which nobody listens yet; a small MTU lets a connection pass."""
        for rule, why in (("iif != lo tcp dport 2380 reject", "refused"),
                          ("tcp dport 2380 meta length > 1000 drop", "full-sized packets do not arrive")):
            with self.subTest(rule=rule), self.filtered("dh2", "input", rule):
                said = self.add(address(2), expect=REFUSED)
                self.assertRegex(said, f"{address(2)}: port 2380 is unreachable from {address(1)} \\(.*{why}\\)")
        self.assert_unchanged(self.before, self.list_before)

    def test_new_nodes_cannot_reach_each_other(self):
        self.addCleanup(self.unfilter, "dh3")
        rule = f"ip saddr {address(2)} tcp dport 2380 reject\nip saddr {address(2)} tcp sport 2380 reject"
        cut = At(self, "run.backup.before-intent", lambda: self.filter("dh3", "input", rule))
        said = self.add(address(2), address(3), expect=ROLLED_BACK)
        cut.done()
        self.assertIn(f"{address(2)}: its member cannot connect to the peer https://{address(3)}:2380", said)
        self.assert_unchanged(self.before, self.list_before)

    def test_new_nodes_clients_cannot_reach_a_member(self):
        self.addCleanup(self.unfilter, "dh1")
        rule = f"ip saddr {address(2)} tcp dport 2379 reject"
        cut = At(self, "run.backup.before-intent", lambda: self.filter("dh1", "input", rule))
        said = self.add(address(2), expect=ROLLED_BACK)
        cut.done()
        self.assertRegex(said, f"{address(2)}: client directories .*schema.* https://{address(1)}:2379 cannot be used")
        self.assert_unchanged(self.before, self.list_before)

    def test_new_node_has_other_settings(self):
        edit = At(self, "run.start.before-intent", lambda: self.sh("dh2", f"echo 'max-txn-ops: 7' >>{CONFIG}"))
        said = self.add(address(2), expect=ROLLED_BACK)
        edit.done()
        self.assertIn(f"max-txn-ops is 7 on this member, but not set on {address(1)}", said)
        self.assertEqual(members(self.lab), self.list_before)
        self.new_lab()  # the rollback keeps a file that somebody else has changed

    def test_new_node_has_another_minor_version(self):
        layer = etcd.layer("3.4.23")
        self.addCleanup(self.new_lab)
        for path in (p for p in layer.rglob("*") if p.is_file() and p.name != "etcdctl"):
            self.lab.write("dh2", f"/{path.relative_to(layer)}", path.read_bytes(), 0o755)
        said = self.add(address(2), expect=REFUSED)
        self.assertIn(f"{address(2)}: etcd 3.4.23; {address(1)} has 3.5.16", said)

    def test_odd_folders_do_not_stop_a_job(self):
        """Nor does their owner get a file read for them: the password is a link to root's."""
        self.addCleanup(self.new_lab)
        self.clients_work = False
        self.sh("dh1", f"""cd {CLIENTS}; echo wrong >acl-ro/password
            echo https://10.128.1.1:9 >>schema-ro/endpoints
            install -m 0600 root/password /root/secret
            runuser -u irisadmin -- sh -ec 'cp -r root lent; ln -sf /root/secret lent/password'""")
        said = self.add(address(2))
        self.assertRegex(said, "client directory acl-ro: the login fails .*password is wrong")
        self.assertIn("client directory schema-ro: https://10.128.1.1:9 is not the address of a member", said)
        self.assertIn("client directory lent: the directory's owner cannot read the file password", said)
        self.assert_voters(2)

    def test_clients_break_after_the_promotion(self):
        """The job has failed, and no lock keeps out what mends the cluster."""
        self.addCleanup(self.new_lab)
        spoil = At(self, "forward.verify.before-intent", lambda: self.sh("dh2", f"echo x >{CLIENTS}/schema/password"))
        said = self.add(address(2), expect=FAILED)
        spoil.done()
        self.assertEqual(self.newest_job()["state"], "failed")
        self.assertRegex(said, f"a check now fails: {address(2)}: client directory schema: the login fails")
        self.assert_voters(2)
        self.assert_nothing_left()


class Later(ChecksCase):
    """Faults that arise long after a job."""

    seconds = 25
    lab_options = {"hosts": 4, "members": 3, "switches": {"ca": "same"}}

    def test_1_clients(self):
        self.assertEqual(self.doctor(), {})
        for name, command, finding, words in (
                ("authority", "echo other.example >{}", "client-broken", "other.example"),
                ("cacert", "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=x "
                           "-keyout /dev/null -out {}", "client-broken", "TLS"),
                ("password", "echo wrong >{}", "client-broken", "password is wrong"),
                ("endpoints", f"sed -i /{address(3)}/d {{}}", "client-incomplete", f"the member {address(3)}")):
            path = f"{CLIENTS}/schema/{name}"
            with self.subTest(name=name), self.changed("dh2", path, command.format(path)):
                self.assertRegex(self.assert_finds((finding, address(2))), f"client directory schema: .*{words}")

    def test_1_folder_of_root(self):
        """Root's password goes to no endpoint that another account could have chosen."""
        folder = f"{CLIENTS}/of-root"
        self.addCleanup(self.sh, "dh2", f"rm -r {folder}")
        self.sh("dh2", f"cp -r {CLIENTS}/root {folder}")
        self.assertEqual(self.doctor(), {})
        self.sh("dh2", f"chown irisadmin {folder}/cacert")
        self.assertIn("another account can change the file cacert", self.assert_finds(("client-broken", address(2))))

    def test_2_settings(self):
        with self.changed("dh3", CONFIG, f"echo 'tls-min-version: TLS1.3' >>{CONFIG}"):
            self.assertIn("tls-min-version is TLS1.3 on this member",
                          self.assert_finds(("settings-differ", address(3))))

    def test_3_peers(self):
        """Both reach the leader, so that all three are healthy."""
        leader = next(s for s in self.lab.members()["status"]
                      if s["Status"]["leader"] == s["Status"]["header"]["member_id"])
        one, other = (n for n in (1, 2, 3) if address(n) not in leader["Endpoint"])
        rule = "\n".join(f"ip saddr {address(other)} tcp {end} 2380 reject with tcp reset"
                         for end in ("dport", "sport"))
        with self.filtered(f"dh{one}", "input", rule):
            self.assert_finds(("peer-unreachable", address(one)), ("peer-unreachable", address(other)))
            self.wait("the cluster tolerates no failure", lambda: "3 of 3 voters healthy, quorum 2: it tolerates no"
                      in self.dhetcd("cluster").stdout, 60)
        self.wait("it tolerates one again", lambda: "tolerates 1 failure" in self.dhetcd("cluster").stdout, 60)

    def test_4_data(self):
        """The member that a backup would come from has one other value."""
        self.lab.etcdctl("dh1", "put", "/acl/who", "GOODVALUE")
        first = next(m["id_hex"] for m in self.lab.members()["members"] if m["name"] == "etcd-1")
        self.lab.etcdctl("dh1", "move-leader", first, endpoints=",".join(f"{address(n)}:2379" for n in (1, 2, 3)))
        bad = re.search(r"KiB from (\S+)", self.dhetcd("backup").stdout)[1]
        self.sh(bad, "systemctl stop dh-etcd; LC_ALL=C sed -i s/GOODVALUE/ROTTEN_IT/g /var/lib/etcd/dh/*/member/snap/db"
                     "; systemctl start dh-etcd")
        self.lab.wait_healthy(3)

        self.assert_finds(("data-differs", bad))
        self.sh("dh1", self.doctor()["data-differs", bad]["command"])
        sides = {path.name: path.read_bytes() for path in self.lab.host("dh1").path("/root").glob("etcd-*.db")}
        self.assertIn(b"ROTTEN_IT", sides.pop(f"etcd-{bad}.db"))
        self.assertEqual([b"GOODVALUE" in side for side in sides.values()], [True])
        self.assertIn(f"{bad}: its data at revision", self.add(address(4), expect=REFUSED))
        self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
        saved = self.lab.host("dh1").path(f"/var/lib/dhetcd/jobs/{self.newest_job()['job']}/etcd.snapshot").read_bytes()
        self.assertEqual((b"GOODVALUE" in saved, b"ROTTEN_IT" in saved), (True, False))

        self.sh("dh1", f"cp -a {PACKAGE} /root/package")
        done = self.dhetcd("remove", "--yes", bad)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        type(self).removed = bad

    def test_5_vendor_files(self):
        """The advised commands, typed as they are, correct cluster.cnf."""
        self.assertIn(f"not members: {self.removed}", self.assert_finds(("cnf-stale", address(1))))
        with self.changed("dh1", PACKAGE, f"cp /root/package {PACKAGE}"):
            self.assert_finds(("cnf-stale", address(1)), ("package-stale", address(1)))

        self.sh("dh1", f"dhetcd cnf remove --installer-dir=/opt/deephaven/installer {address(4)}")  # it was never added
        self.lab.exec("dh1", ["sh", "-c", self.doctor()["cnf-stale", address(1)]["command"]], timeout=180)
        self.assertEqual(self.doctor(), {})

    def test_6_identity(self):
        """The removed host runs a cluster of its own, and is the root client's first endpoint."""
        url = f"https://{self.removed}"
        self.sh(self.removed, f"""name=$(sed -n "s/^name: *//p" {CONFIG} | tr -d "'")
            sed -i --follow-symlinks "s|^initial-cluster:.*|initial-cluster: $name={url}:2380|" {CONFIG}
            systemctl enable --now dh-etcd""")
        self.sh("dh1", f"sed -i '1i {url}:2379' {CLIENTS}/root/endpoints")
        self.clients_work = False

        self.assertIn(("cluster-split", self.removed), self.doctor())
        self.assertIn("Two clusters answer", self.add(address(4), expect=REFUSED))
        shown = json.loads(self.dhetcd("--json=short", "cluster").stdout)
        self.assertEqual((shown["voters"], shown["foreign_endpoints"]), (2, [f"{url}:2379"]))
        done = self.dhetcd("backup")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertNotIn(f"KiB from {self.removed}", done.stdout)


class Room(ChecksCase):
    """One small file system has both etcd's data and dhetcd's backups."""

    lab_options = {"hosts": 1, "members": 1}

    def test_backups_leave_etcd_its_room(self):
        self.sh("dh1", f"{STOP_DAEMON} dh-etcd; cp -a /var/lib /root/lib; mount -t tmpfs -o size=1G,mode=755 "
                       "var /var/lib; cp -a /root/lib/. /var/lib; systemctl start dh-etcd")
        self.assertEqual(self.dhetcd("backup").returncode, SUCCEEDED)
        self.assertEqual(self.doctor(), {})

        self.sh("dh1", "fallocate -l $(($(df -m --output=avail /var/lib | tail -n 1) - 200))M /var/lib/filler")
        done = self.dhetcd("backup")
        self.assertEqual(done.returncode, REFUSED, done.stdout)
        self.assertIn("that it needs for its WAL files", done.stdout + done.stderr)
        self.assertIn("200 MiB free", self.assert_finds(("room-low", address(1))).replace("199", "200"))
        with contextlib.closing(Client(self.lab)) as client:
            client.put("/still", "writes")
