# SPDX-License-Identifier: LGPL-2.1-or-later
"""How each kind of job is started, where it is interrupted, and what must hold after either end."""

import dataclasses
import json

from support import REFUSED, ROLLED_BACK, SUCCEEDED, LabCase, fingerprint, members, states

from dhlab.provision import cluster_cnf

CONFIG = "/etc/etcd/dh/latest/config.yaml"
INSTALLER = "--installer-dir=/opt/deephaven/installer"
EXIT_CODES = {"succeeded": SUCCEEDED, "rolled-back": ROLLED_BACK, "refused": REFUSED, "failed": 1}


@dataclasses.dataclass(frozen=True)
class Kind:
    command: str  # {new} is a host that is no member, {old} a member other than dh1, {backup} a fresh backup
    last: str  # a failpoint at which the job has done as much as it can undo
    back: str = "rolled-back"  # the state of a job that is interrupted there
    prepare: str = ""  # a method of KindCase
    prove: str = ""  # a method of KindCase, for the success


# By the name of the folder in src/kinds.
KINDS = {
    "abandon": Kind("abandon --yes 10.128.1.150", "abandon-decide.after-intent", prepare="split"),
    "add": Kind("add {new}", "promote.before-intent"),
    "backup": Kind("backup", "save.applied", "refused", prove="has_saved"),
    "defrag": Kind("defrag --yes --force", "defrag.applied", prove="has_restarted_all"),
    "grow": Kind(f"grow {INSTALLER} {{new}}", "promote.before-intent", prepare="write_cnf"),
    "install": Kind(f"install {INSTALLER}", "install.applied", "failed", prepare="write_cnf"),
    "prune-data": Kind("prune-data --yes", "prune-decide.applied", prepare="set_data_aside", prove="has_pruned"),
    "rehearse": Kind("rehearse {new}", "gate.applied", prepare="expect_same_members", prove="is_as_before"),
    "remove": Kind("remove --yes {old}", "remove-member.before-intent"),
    "renew": Kind("renew --yes", "renew-gate.before-intent", prove="has_new_certificates"),
    "repair": Kind("doctor --fix", "repair-verify.applied", prepare="spoil_config", prove="has_mended_config"),
    "replace": Kind("replace --yes {old} {new}", "promote.before-intent"),
    "replace-install": Kind(f"replace --yes {INSTALLER} {{old}} {{new}}", "promote.before-intent", prepare="write_cnf"),
    "rescue": Kind("rescue --yes-i-lose-quorum", "rescue-start.before-intent", prepare="lose_quorum"),
    "restore": Kind("restore --yes {backup}", "restore-decide.before-intent", prepare="expect_backup"),
    "verify-backup": Kind("backup --verify {backup}", "prove.applied", "refused", prove="is_as_before"),
}


class KindCase(LabCase):
    """A class gets a test for each of its `kinds`, in that order, which calls its check(). A test begins with the
    members that the one before it has left."""

    kinds = ()
    maxDiff = None

    def __init_subclass__(cls):
        super().__init_subclass__()
        for number, name in enumerate(cls.kinds, 1):
            setattr(cls, f"test_{number}_{name.replace('-', '_')}", lambda self, name=name: self.check(name))

    def voters(self):
        urls = {url for _, _, peer_urls, _ in members(self.lab) for url in peer_urls}
        return [host.address for host in self.lab.hosts if f"https://{host.address}:2380" in urls]

    def value(self):
        return self.lab.etcdctl("dh1", "get", "--print-value-only", "/kind").stdout.strip()

    def prepare(self, name):
        """Makes the situation that the job is for, and notes what each of its ends must leave."""
        self.name, self.kind, self.has_quorum = name, KINDS[name], True
        self.voters_after, words = self.voters(), {}
        if "{new}" in self.kind.command:
            words["new"] = next(host.address for host in self.lab.hosts if host.address not in self.voters_after)
        if "{old}" in self.kind.command:
            words["old"] = self.voters_after.pop()
        if "new" in words:
            self.voters_after.append(words["new"])
        if "{backup}" in self.kind.command:
            self.lab.etcdctl("dh1", "put", "/kind", "in the backup")
            words["backup"] = self.start("backup")
            self.watch(words["backup"], "succeeded")
        self.argv = self.kind.command.format(**words).split()

        self.value_after = name
        self.lab.etcdctl("dh1", "put", "/kind", name)
        self.list_before = members(self.lab)
        if self.kind.prepare:
            getattr(self, self.kind.prepare)()
        self.before = states(self.lab)

    def start(self, *argv):
        done = self.dhetcd(*argv, "--no-block", "--json=short")
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        return json.loads(done.stdout)["job"]

    def watch(self, job, state):
        done = self.lab.exec("dh1", ["dhetcd", "watch", job], check=False, timeout=400)
        self.shown = json.loads(self.dhetcd("show", "--json=short", job).stdout)
        self.assertEqual((self.shown["state"], done.returncode), (state, EXIT_CODES[state]), done.stdout + done.stderr)

    def assert_goes_back(self, job):
        self.watch(job, self.kind.back)
        if self.has_quorum:
            self.is_as_before()
            self.assertEqual(self.value(), self.name)
            self.lab.check_clients()
            return
        # Without a quorum, etcd's start does not end.
        before, now = self.before["dh1"], self.lab.fingerprint("dh1")
        self.assertIn(now["unit"]["ActiveState"], ("active", "activating"))
        now["unit"].update(ActiveState="active", SubState="running")
        self.assertEqual(fingerprint.undone(before, now), [])

    def assert_succeeds(self, job):
        self.watch(job, "succeeded")
        self.assertEqual(self.shown["kind"], self.name)
        self.assert_voters(len(self.voters_after))
        self.assertCountEqual(self.voters(), self.voters_after)
        self.assertEqual(self.value(), self.value_after)
        self.lab.check_clients(*self.voters_after, complete=True)
        for voter in self.voters_after:
            drop_ins = self.lab.exec(voter, ["systemctl", "show", "--value", "-p", "DropInPaths", "dh-etcd"]).stdout
            self.assertNotIn("dhetcd", drop_ins)
            self.lab.exec(voter, ["systemctl", "is-enabled", "dh-etcd"])
        if self.has_quorum:
            self.assert_nothing_left()
        if self.kind.prove:
            getattr(self, self.kind.prove)()

    # -- situations -------------------------------------------------------------------------
    def expect_same_members(self):
        self.voters_after = self.voters()

    def expect_backup(self):
        self.value_after = "in the backup"

    def set_data_aside(self):
        self.lab.exec("dh2", ["mkdir", "/var/lib/etcd/dh/old.dhetcd-0badcafe.rescue-data"])

    def write_cnf(self):
        nodes = [self.lab.host(voter) for voter in self.voters()]
        self.lab.write("dh1", "/opt/deephaven/installer/cluster.cnf", cluster_cnf(nodes))

    def spoil_config(self):
        self.lab.exec("dh2", ["sed", "-i", r"s/^\(initial-cluster-state:\).*/\1 existing/", CONFIG])

    def lose_quorum(self):
        self.lab.etcdctl("dh1", "put", "/tick", "tock")  # a rescue may lose the very last write
        for voter in self.voters_after[1:]:
            self.lab.cut_power(voter)
        self.voters_after, self.has_quorum = self.voters_after[:1], False

    def split(self):
        """dh2, which a rescue has left out, returns while dh1 is out of reach, and is rescued too."""
        self.lab.cut_link("dh1")
        self.lab.boot("dh2", wait=False)
        self.wait("dh2 is up", self.lab.host("dh2").reachable)
        self.lab.exec("dh2", ["dhetcd", "rescue", "--yes-i-lose-quorum"], timeout=300)
        self.lab.fix_link("dh1")
        self.has_quorum = False  # the hosts are not one cluster

    # -- proofs -----------------------------------------------------------------------------
    def is_as_before(self):
        self.assert_voters(len(self.list_before))
        self.assert_unchanged(self.before, self.list_before)

    def has_pruned(self):
        self.assertEqual([path for h in self.lab.hosts for path in h.path("/var/lib/etcd/dh").glob("*.dhetcd-*")], [])

    def has_saved(self):
        backup = self.shown["backup"]
        self.assertEqual(self.lab.host("dh1").path(backup["path"]).stat().st_size, backup["bytes"])

    def has_restarted_all(self):
        self.assertCountEqual([restart["host"] for restart in self.shown["restarts"]], self.voters_after)
        self.is_as_before()

    def has_new_certificates(self):
        for host, now in states(self.lab).items():
            self.assertRegex(" ".join(fingerprint.changed(self.before[host], now)), r"/ssl/peer\.")

    def has_mended_config(self):
        self.assert_configs(len(self.voters_after))
