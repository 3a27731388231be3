# SPDX-License-Identifier: LGPL-2.1-or-later
"""An installer that belongs to a service user, and works over ssh and sudo."""

import shlex

from support import CONF, REFUSED, LabCase, address

DIR = "/opt/deephaven/installer"
AT = f"--installer-dir={DIR}"
AGENT = "/home/dh_service/agent"

SERVICE_USER = """useradd -m -s /bin/bash -G dhetcd,systemd-journal dh_service
printf 'Defaults requiretty\\ndh_service ALL=(ALL) NOPASSWD: ALL\\n' >/etc/sudoers.d/dh_service
install -d -m 700 -o dh_service ~dh_service/.ssh
install -m 600 -o dh_service /etc/dhetcd/ssh/id_ed25519 /root/.ssh/authorized_keys ~dh_service/.ssh/"""

# The first lines are those of a script that is written for a person at a terminal.
SCRIPT = r"""#!/bin/bash
set -euo pipefail
cd "$(dirname "$0")"
. ./cluster.cnf
exec > >(tee -a install.log; sleep 0.2; echo "The log is closed") 2>&1
clear; echo "$(tput setaf 2)Deephaven $DH_VERSION$(tput sgr0)"
read -rp "Install on $DH_NODE_COUNT nodes? [y/N] " answer
[ "$answer" = y ]
at() { ssh -qtt -n -o BatchMode=yes "$DH_SSH_USER@dh$1" "sudo -n sh -ec '$2'"; }
for n in $(seq "$DH_NODE_COUNT"); do
    at "$n" '[ ! -e /root/illumon ] || mv /root/illumon /usr/'
    at "$n" 'systemctl stop monit' || echo 'ERROR: monit cannot be stopped (ignored)'
done
if [ "$(at 1 'grep ^initial-cluster: /etc/etcd/dh/latest/config.yaml' | grep -o // | wc -l)" != "$DH_NODE_COUNT" ]; then
    at 1 'systemctl stop dh-etcd; systemd-run -q --on-active=3 --timer-property=AccuracySec=1 systemctl start dh-etcd'
    echo 'ERROR: the endpoints differ'
    printf '%s\n' 'Command failed at etcd_configure.sh.setup_check:212' 'Installation FAILED'
    exit 1
fi
sudo -n cp cluster.cnf /etc/sysconfig/deephaven/
echo 'Installation complete'
"""

CNF = """DH_SSH_USER="dh_service"
DH_VERSION="2"
DH_NODE_1_NAME="dh1"
DH_NODE_1_ROLE_ETCD=true
DH_NODE_COUNT=1
"""

# cluster.cnf is a link into a repository, and the jar of the last upgrade is still there.
FOLDER = f"""cd {DIR}; rm -f *.jar cluster.cnf master_install.sh
ln -s /home/dh_service/prod.cnf cluster.cnf; touch Installer-1.jar
chown -hR dh_service: . /home/dh_service"""


class ServiceUser(LabCase):
    seconds = 20
    lab_options = {"hosts": 2, "members": 1, "keys": 100, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        for host in ("dh1", "dh2"):
            cls.lab.exec(host, ["sh", "-ec", SERVICE_USER])
        cls.lab.write("dh1", "/home/dh_service/prod.cnf", CNF)
        cls.lab.exec("dh1", ["sh", "-ec", FOLDER])
        cls.lab.write("dh1", f"{DIR}/Installer-2.jar", SCRIPT)
        cls.lab.exec("dh2", ["mv", "/usr/illumon", "/root"])

    def login(self, script, expect=0, user="dh_service"):
        done = self.lab.exec("dh1", ["su", "-", user, "-c", script], check=False, timeout=300)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def typed(self, *argv, **options):
        return self.login(f"SSH_AUTH_SOCK={AGENT} {shlex.join(['dhetcd', *argv, AT, address(2)])}", **options)

    def assert_refused(self, says, **options):
        for verb in ("rehearse", "grow"):
            self.assertRegex(self.typed(verb, expect=REFUSED, **options), says)
            self.assertEqual(self.newest_job()["state"], "refused")
            self.assertEqual(self.lab.read("dh1", "/home/dh_service/prod.cnf"), CNF)

    def test_1_sudo_and_java_are_tried_first(self):
        self.lab.exec("dh2", ["mv", "/etc/sudoers.d/dh_service", "/root"])
        self.assert_refused("sudo fails for dh_service on dh2")
        self.assertIn("partial rehearsal passed", self.typed("rehearse", "--no-ssh-check"))
        self.lab.exec("dh2", ["mv", "/root/dh_service", "/etc/sudoers.d"])

        self.lab.exec("dh1", ["mv", "/usr/local/bin/java", "/root"])
        self.assert_refused("needs java")
        self.lab.exec("dh1", ["mv", "/root/java", "/usr/local/bin"])

    def test_1_user_of_a_directory_service_is_tried(self):
        self.lab.exec("dh1", ["tee", "/home/dh_service/prod.cnf"], input=CNF.replace("dh_service", r"CORP\\svc"))
        self.addCleanup(self.lab.exec, "dh1", ["tee", "/home/dh_service/prod.cnf"], input=CNF)
        self.assertRegex(self.typed("plan", expect=REFUSED), r"CORP\\svc@dh2 fails: .*Permission denied")

        self.lab.exec("dh2", ["sed", "-i", r"s/^dh_service\(:.*\)/&\nCORP\\svc\1/", "/etc/passwd", "/etc/shadow"])
        self.assertNotIn("could not be checked", self.typed("plan"))

    def test_2_only_the_owner_lends_an_agent(self):
        self.lab.exec("dh1", ["systemd-run", "-q", "--uid=dh_service", "ssh-agent", "-D", "-a", AGENT])
        self.wait("the agent listens", self.lab.host("dh1").path(AGENT).exists)
        self.login(f"SSH_AUTH_SOCK={AGENT} ssh-add -q && ssh-keygen -q -p -N 'pass phrase' -f ~/.ssh/id_ed25519")
        self.assert_refused("(?s)Permission denied.*log of sshd.*If the login depends on an ssh agent.*"
                            "unless dh_service starts.*SSH_AUTH_SOCK=", user="root")
        self.assertIn("partial rehearsal passed", self.typed("rehearse"))

    def test_3_grow(self):
        self.assertIn("Answer=QUESTION", self.typed("grow", expect=REFUSED))
        self.assert_voters(1)

        self.lab.write("dh1", CONF, "[scripts]\nAnswer=Install on => y\n")
        said = self.typed("grow")
        for line in (": Deephaven 2\n", "Installation FAILED\n", "Installation complete\n", "The log is closed\n"):
            self.assertIn(line, said)
        self.assert_voters(2)
        self.assertTrue(self.lab.host("dh1").path(DIR).joinpath("cluster.cnf").is_symlink())
