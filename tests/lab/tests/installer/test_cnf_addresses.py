# SPDX-License-Identifier: LGPL-2.1-or-later
"""The installer knows the nodes by other addresses than etcd does, and the next steps still complete an addition."""

from dhlab.operator import Operator
from fixtures.installer import AT
from fixtures.installer_files import DIR
from fixtures.site import NEW, SiteCase
from support import SUCCEEDED, LabCase, address

INSTALLER_HOST = "dh5"
# The lab's installer derives etcd's addresses from its ssh routes, so it is told about the two networks.
USE_OTHER_ADDRESSES = r"""hosts=$(sed -E 's/^10\.128\.1\.1(49|5[012])\b/10.128.1.2\1/' /etc/hosts)
echo "$hosts" >/etc/hosts
sed -i 's|^    addresses+=|    address=${address/.1.2/.1.1}; addresses+=|' *.jar master_install.sh"""


class OtherAddresses(SiteCase):
    seconds = 180
    lab_options = {**SiteCase.lab_options, "installation_host": True}

    def add_nodes(self) -> None:
        operator = Operator(self.lab)
        self.typed(f"cd {DIR}; {USE_OTHER_ADDRESSES}; dhetcd cnf add {AT} dh2 dh3", INSTALLER_HOST)
        self.assertEqual(operator.type(INSTALLER_HOST, f"dhetcd install {AT}").state, "refused")

        job = operator.type(INSTALLER_HOST, f"dhetcd install {AT} --expect=etcd-setup-check").json
        steps = [step for step in job["next_steps"] if step["id"] != "start-services"]
        self.assertEqual([step["id"] for step in steps], ["add", "installer"])
        self.assertEqual(steps[0]["command"], f"dhetcd add {' '.join(NEW)}")

        operator.follow_steps(INSTALLER_HOST, steps, repair=self.fail)
        self.assert_voters(3)
        self.lab.wait_processes()

    def test_translated(self):
        self.typed("nft add table ip n; nft add chain ip n out '{ type nat hook output priority -100; }'",
                   INSTALLER_HOST)
        for n in range(1, 5):
            self.typed(f"nft add rule ip n out ip daddr {address(100 + n)} dnat to {address(n)}", INSTALLER_HOST)
        self.add_nodes()

    def test_management_network(self):
        for n in range(1, 5):
            self.typed(f"ip address add {address(100 + n)}/24 dev host0", f"dh{n}")
        self.add_nodes()


class PlanWithoutLogin(LabCase):
    lab_options = {"hosts": 2, "members": 1, "keys": 10}

    def test_new_node_with_a_translated_address(self):
        self.assertIn("dh2", self.lab.read("dh1", f"{DIR}/cluster.cnf"))
        self.lab.write("dh1", "/etc/hosts", self.lab.read("dh1", "/etc/hosts").replace(address(2), address(102)))
        done = self.dhetcd("plan", AT, "--no-ssh-check", address(2))
        self.assertEqual(done.returncode, SUCCEEDED, done.stdout + done.stderr)
        self.assertIn(address(102), done.stdout + done.stderr)
