# SPDX-License-Identifier: LGPL-2.1-or-later
"""The commands of the manual, as they are printed, on hosts that have only the package's file and no ssh keys."""

import json
import pathlib
import re
import shlex
import shutil
import unittest

from support import SUCCEEDED, LabCase, address

from dhlab import provision, releases, run

DOCS = pathlib.Path(__file__).resolve().parents[3] / "contrib" / "docs"
PAGES = ("installing", "adding-nodes", "backup-and-restore", "when-something-fails")
PUBLIC_KEY = "/etc/dhetcd/ssh/id_ed25519.pub"
KEY = "/schema/key-000000"
# These compile, or are for other systems. test_package builds the package with the first, and test_nights runs restic.
NOT_RUN = {("backup-and-restore", "Outside the cluster", 0), ("backup-and-restore", "Outside the cluster", 1),
           ("installing", "Debian 12 and 13", 0), ("installing", "RHEL", 0),
           ("installing", "Ubuntu, Debian 11, or from source", 0)}


def blocks():
    """{(page, heading, number below that heading): commands} of every block of shell commands."""
    found = {}
    for page in PAGES:
        for section in (DOCS / f"{page}.md").read_text().split("\n## "):
            for number, commands in enumerate(re.findall(r"(?ms)^```sh\n(.*?)^```", section)):
                found[page, section.partition("\n")[0], number] = commands
    return found


@unittest.skipUnless(shutil.which("dh"), "debhelper is not here")
class Pages(LabCase):
    seconds = 150
    packages = ("present",)
    lab_options = {"hosts": 4, "members": 1, "dhetcd": False}

    def setUp(self):
        self.blocks, self.typed, self.variables = blocks(), set(), {}
        deb = releases.present_package()
        version = run.run(["dpkg-deb", "-f", deb, "Version"]).stdout.strip()
        for host in self.lab.hosts:
            host.exec(["rm", "-r", "/etc/dhetcd", "/root/.ssh", "/etc/ssh/ssh_known_hosts"])
            shutil.copy(deb, host.path("/root") / f"dhetcd_{version}_amd64.deb")
        for path in ("/opt/deephaven/installer/cluster.cnf", "/etc/sysconfig/deephaven/cluster.cnf"):
            self.lab.write("dh1", path, provision.cluster_cnf(self.lab.hosts[:1], generated=True))

    def type(self, page, heading, number=0, host="dh1", **placeholders):
        """Types a block at a terminal, where every question gets a yes. Each command must succeed."""
        commands = self.blocks[page, heading, number]
        self.typed.add((page, heading, number))
        for name, value in placeholders.items():
            commands = re.sub(rf"\b{name}\b", value, commands)
        self.variables.setdefault(page, []).extend(re.findall(r"(?m)^[A-Z]+=\S+", commands))

        said = ""
        for command in commands.splitlines():
            script = "; ".join(["cd", "export SYSTEMD_PAGER=cat", *self.variables[page], command])
            argv = ["script", "-qec", shlex.join(["bash", "-eo", "pipefail", "-c", script]), "/dev/null"]
            done = run.run(self.lab.host(host).enter(argv, 300), timeout=330, input="yes\n" * 2, check=False)
            print(f"{host}# {command}\n{done.stdout[-1500:]}")
            self.assertEqual(done.returncode, SUCCEEDED, f"{host}# {command}\n{done.stdout}")
            said += done.stdout
        return said

    def install(self):
        for host in self.lab.hosts:
            self.type("installing", "Debian 12 and 13", 1, host.name)
        self.type("installing", "ssh keys", 0)
        for host in self.lab.hosts[1:]:
            host.write("/root/id_ed25519.pub", self.lab.read("dh1", PUBLIC_KEY))
            self.type("installing", "ssh keys", 1, host.name)
        self.type("installing", "ssh keys", 2)

        self.lab.exec("dh1", ["useradd", "operator1"])
        self.type("installing", "Operators", USER="operator1")
        self.assertEqual(self.as_user("operator1", "dhetcd", "plan", address(2)).returncode, SUCCEEDED)

    def add_nodes(self):
        self.type("adding-nodes", "Prepare the new nodes")
        self.assertIn("is expected to succeed", self.type("adding-nodes", "Rehearse"))
        self.assertIn("with success", self.type("adding-nodes", "Or at night", 0))
        self.type("adding-nodes", "Or at night", 1)
        self.type("adding-nodes", "Add them now")
        stale = [f for f in json.loads(self.dhetcd("--json=short", "doctor").stdout) if f["id"] == "cnf-stale"]
        self.assertEqual([f["command"] for f in stale], ["dhetcd install --installer-dir=/opt/deephaven/installer"])
        self.assertIn("a rehearsal of dh1", self.dhetcd("list", host="dh2").stdout)
        self.assertIn("A host's backups are not listed", self.dhetcd("backup", "--list", host="dh2").stderr)
        said = self.type("adding-nodes", "Afterwards", JOB=self.newest_job()["job"])
        for words in ("took no writes for at most", "Left to do: Run the installer", "it tolerates 1 failure",
                      "Nothing is wrong"):
            self.assertIn(words, said)
        self.lab.check_clients("dh1", "dh2", "dh3", complete=True)

    def restore(self):
        self.type("backup-and-restore", "Making backups")
        self.lab.exec("dh1", ["systemctl", "disable", "--now", "dhetcd-backup.timer"])  # only dh1 has an ssh key
        backup = self.newest_job()["job"]
        self.lab.etcdctl("dh1", "del", KEY)
        self.type("backup-and-restore", "Restoring", JOB=backup)
        self.assertIn("value 0", self.lab.etcdctl("dh2", "get", KEY).stdout)

    def replace(self):
        self.lab.cut_power("dh3")
        self.assertIn("the order is", self.dhetcd("plan", "replace", address(4), address(3)).stderr)
        self.assertIn("is empty", self.dhetcd("cnf", "add", "--installer-dir=", address(4)).stderr)
        self.type("when-something-fails", "Replacing a dead member")
        self.assertIn("Nothing is wrong", self.dhetcd("doctor").stdout)

        self.lab.boot("dh3", wait=False)
        self.wait("dh3 accepts logins", self.lab.host("dh3").reachable)
        self.dhetcd("trust", "--remove", address(3))
        self.dhetcd("recover", "--all")
        warnings = ["journalctl", "-p", "warning", "-o", "cat"]
        self.wait("dh1 warns", lambda: "is back, but cannot be updated" in self.lab.exec("dh1", warnings).stdout)
        self.lab.cut_power("dh3")

    def remove(self):
        """dhetcd still waits for the dead member's host, and says how to end that."""
        refused = self.lab.exec("dh1", ["apt-get", "purge", "-y", "dhetcd"], check=False)
        self.assertNotEqual(refused.returncode, SUCCEEDED)
        self.lab.exec("dh1", ["sh", "-c", re.search("permanently lost, run: (.*)", refused.stdout + refused.stderr)[1]])
        self.assertIn("/var/backups/dhetcd", self.type("installing", "Upgrading and removing"))
        self.lab.check_clients("dh1", "dh2", "dh4", complete=True)

    def test_from_the_package_to_its_removal(self):
        self.install()
        self.add_nodes()
        self.restore()
        self.replace()
        self.remove()
        self.assertEqual(set(self.blocks) - self.typed, NOT_RUN)
