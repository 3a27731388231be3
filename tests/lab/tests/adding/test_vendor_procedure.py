# SPDX-License-Identifier: LGPL-2.1-or-later
"""Nothing less than the vendor's page: on one installation, a node is added by dhetcd, rolled back, and added by
tests/bench/by-page. Each difference between the two results is in the manual, or in the job's next steps."""

import json
import re
import unittest

import sites
from dhlab import switches
from support import CONF, LAB, SUCCEEDED, LabCase, address

MANUAL = LAB.parents[1] / "contrib" / "docs" / "adding-nodes.md"
CONFIG = "/etc/etcd/dh/latest/config.yaml"

# A line for each file, each line of a text file, each entry of the package, each unit and each port. Keys and
# certificates differ at each run of the generator; the lab's clients judge them.
INVENTORY = r"""
trees='/etc/etcd /etc/sysconfig /etc/default /etc/systemd/system /var/opt'
find /etc /opt /var/opt /usr/illumon /usr/local /usr/lib/systemd/system -printf 'file %p %M %u:%g %l\n'
find /var/lib/etcd -maxdepth 2 -printf 'file %p %M %u:%g %l\n'
grep -rIL -e -----BEGIN $trees | xargs grep -IH '^ *[^# ]' | tr -d "'\"" | sed 's/^/line /'
tar -tzf /etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz | sed 's/^/package /'
systemctl list-unit-files --no-legend '*etcd*' | awk '{ print "unit", $1, $2 }'
systemctl list-units --plain --no-legend '*etcd*' | awk '{ print "unit", $1, $3, $4 }'
ss -Hltn | awk '{ print "port", $4 }'
"""

# The rows of the manual's table, with the differences that each explains.
BY_DESIGN = {
    "dhetcd's own files": r"dhetcd",
    "The old package": r"^page dh1 file \S+\.tgz\.before",
    "A member's config.yaml": r"dh1 line \S+/config.yaml:(?!initial-cluster:)|dh1 port \S+:2381",
    "A new node's settings": r"dh2 line \S+/config.yaml:(max-wals|snapshot-count|listen-metrics-urls)"
                             r"|ours dh2 port \S+:2381",
    "The packager on members": r"^page dh1 line /var/opt/\S+:.*unpackage",
}

SHAPES = {
    "defaults": {},
    "two_cas": {"tls": "two-cas", "client_auth": "cert", "data_dir": "full", "unit_exec": "bash"},
    "intermediate": {"tls": "intermediate", "ca": "same", "client_files": "old", "unit_exec": "ionice"},
    "self_signed": {"tls": "self-signed", "client_links": "shared", "id_length": "8", "unit_exec": "env"},
    "self_signed_leaf": {"tls": "self-signed-leaf", "latest": "absolute", "root_client": "all",
                         "unit_exec": "script-exec"},
    "one_cert": {"tls": "one-cert", "data_dir": "none", "script_owner": "admin"},
    "auto_tls": {"tls": "auto-tls", "writes": "elsewhere"},
    "no_key_ids": {"tls": "no-key-ids", "generator_state": "existing", "root_client": "none"},
    "wrapped_etcd": {"unit_type": "simple", "unit_exec": "script", "unit_restart": "always", "http_port": "separate"},
}
# No first cluster can be made with these, so they are set later, and the second only for the new node.
LATER = {("generator_state", "existing"): "dh1", ("root_client", "none"): "dh2", ("writes", "elsewhere"): None}
# The page cannot start etcd on root's directory, and dhetcd refuses a name that the clients do not expect, and
# scripts of an untrusted user. Neither addition runs the installer, or touches Deephaven's processes.
# The page's "sed -i" replaces the elaborate packager's link to config-N.yaml with a file.
NOT_COMPARABLE = {("data_dir", "wrong-owner"), ("authority", "new"), ("installer", "stops"), ("installer", "upgrades"),
                  ("installer_takes", "minutes"), ("monit", "unit"), ("installer_clients", "rewrites"),
                  ("root_client", "first"), ("script_owner", "admin-untrusted"), ("packager", "elaborate")}

LARGER_PACKAGE = r"""
sed -i "s/^ACCOUNTS='/&audit /" $GENERATOR
before $GENERATOR '^find "$top" -type d' 'echo 5000 >"$top/client/schema/op_timeout_millis"
for d in "$top"/server/*/; do echo x >"$d/ssl/truststore"; echo "max-wals: 9" >>"$d/config.yaml"; done'
instead $GENERATOR '^tar -czf' 'export LC_ALL=C.UTF-8
tar --format=posix --group=équipe:0 -czf "$DH_CONFIG/$PACKAGE" -C "$work" dh-etcd
head -c 512 /dev/zero >>"$DH_CONFIG/$PACKAGE"'
"""
# dhetcd does not run the packager on the member. Each run of the generator gives the new client another password.
ONLY_IN_LARGER_PACKAGE = (r"^page dh1 \w+ \S+/(audit|op_timeout_millis|truststore)\b", r"dh2 line \S+/audit/password:")

TUNED_MEMBER = f"""
sed -i 's/^snapshot-count:.*/snapshot-count: 5000/' {CONFIG}
echo 'listen-metrics-urls: http://{address(1)}:2381' >>{CONFIG}
echo "wal-dir: $(echo /var/lib/etcd/dh/*)/member/wal" >>{CONFIG}
mkdir /etc/systemd/system/dh-etcd.service.d
printf '[Service]\\nLimitNOFILE=9999\\n' >/etc/systemd/system/dh-etcd.service.d/limits.conf
systemctl daemon-reload
systemctl restart dh-etcd
"""


class ByPage(LabCase):
    seconds, independent = 45, True
    run = unittest.TestCase.run

    @classmethod
    def setUpClass(cls):
        pass  # each test has its own lab

    @classmethod
    def tearDownClass(cls):
        pass

    def make_lab(self, shape):
        first = {name: value for name, value in shape.items() if (name, value) not in LATER}
        type(self).lab_options = {"hosts": 2, "members": 1, "keys": 100, "switches": first}
        self.new_lab()
        self.addCleanup(self.lab.down)
        for name, value in shape.items() & LATER.keys():
            self.lab.set_switch(LATER[name, value], **{name: value})
        if "writes" in shape:
            self.lab.all(lambda host: host.exec(["mkdir", "/var/opt/deephaven"]))
            self.lab.all(lambda host: host.write(CONF, "[scripts]\nWritePaths=/var/opt/deephaven\n"))

    def succeeds(self, *argv):
        done = self.dhetcd(*argv)
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        return done.stdout

    def inventory(self):
        return {re.sub(r"/etc/etcd/dh/c\w+/", "/etc/etcd/dh/latest/", f"{host.name} {line}")
                for host in self.lab.hosts for line in host.exec(["bash", "-c", INVENTORY]).stdout.splitlines()}

    def compare(self, doctor=True, expected=()):
        """Returns what dhetcd made, and the names in its next steps. `expected` are patterns of further differences."""
        self.add(address(2))
        job = self.newest_job()["job"]
        left = [name for task in json.loads(self.succeeds("show", "--json=short", job))["next_steps"]
                if task["id"].endswith("-lack") for name in task["text"].rpartition(": ")[2].split(", ")]
        ours = self.inventory()
        if doctor:
            findings = json.loads(self.dhetcd("doctor", "--json=short").stdout)
            self.assertEqual([f["id"] for f in findings if f["severity"] != "note"], ["cnf-stale"], findings)
        self.succeeds("rollback", "--yes", job)

        self.lab.write("dh1", "/root/by-page", (LAB.parent / "bench" / "by-page").read_text())
        self.lab.exec("dh1", ["cp", "/etc/dhetcd/ssh/id_ed25519", "/root/.ssh"])
        self.lab.exec("dh1", ["bash", "/root/by-page", address(1), address(2)], timeout=200)
        theirs = self.inventory()

        differences = sorted([f"ours {line}" for line in ours - theirs] + [f"page {line}" for line in theirs - ours])
        print(*differences, sep="\n")
        explained = "|".join([*BY_DESIGN.values(), *map(re.escape, left), *expected])
        self.assertEqual([line for line in differences if not re.search(explained, line)], [])
        return ours, left

    def test_the_tables_are_complete(self):
        for row in BY_DESIGN:
            self.assertIn(f"\n| {row} |", MANUAL.read_text())
        values = {(name, value) for name, (known, default, _) in switches.SWITCHES.items() for value in known
                  if value != default}
        self.assertEqual(values - {pair for shape in SHAPES.values() for pair in shape.items()}, NOT_COMPARABLE)

    def test_larger_package_and_tuned_member(self):
        self.make_lab({})
        self.lab.exec("dh1", ["bash", "-ec", sites.PRELUDE + LARGER_PACKAGE + TUNED_MEMBER])
        self.lab.wait_healthy(1)
        self.clients_work = False  # etcd has no user for the package's new client
        plan = self.succeeds("plan", address(2))
        for name in ("wal-dir", "limits.conf"):
            self.assertRegex(plan, f"All members have .*{name}.* not copied")

        ours, left = self.compare(doctor=False, expected=ONLY_IN_LARGER_PACKAGE)
        self.assertIn(f"dh2 port {address(2)}:2381", ours)
        self.assertEqual({name.rpartition("/")[2] for name in left}, {"wal-dir", "limits.conf"})

    def with_switches(self, name):
        self.make_lab(SHAPES[name])
        self.assertEqual(self.compare()[1], [])

    def test_defaults(self):
        self.with_switches("defaults")

    def test_two_cas(self):
        self.with_switches("two_cas")

    def test_intermediate(self):
        self.with_switches("intermediate")

    def test_self_signed(self):
        self.with_switches("self_signed")

    def test_self_signed_leaf(self):
        self.with_switches("self_signed_leaf")

    def test_one_cert(self):
        self.with_switches("one_cert")

    def test_auto_tls(self):
        self.with_switches("auto_tls")

    def test_no_key_ids(self):
        self.with_switches("no_key_ids")

    def test_wrapped_etcd(self):
        self.with_switches("wrapped_etcd")
