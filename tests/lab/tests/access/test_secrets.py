# SPDX-License-Identifier: LGPL-2.1-or-later
"""Every kind of secret that dhetcd reads gets a marker, and no output of a job may contain one."""

import re

from dhlab import by_hand
from dhlab.vendor_site import CNF
from fixtures.installer import AT
from fixtures.site import NEW, SiteCase
from fixtures.webhook import RECEIVER
from support import REFUSED, address

INSTALLED = "/etc/sysconfig/deephaven/cluster.cnf"
CLIENTS = "/etc/sysconfig/deephaven/etcd/client"
METRICS = "/var/lib/prometheus/node-exporter"
MARKER = re.compile(r"Marker-[a-z]+")

# These are the last lines before the generated section, so they are the context of the job's edit.
SETTINGS = """DH_LDAP_BINDPW=Marker-name
DH_KEYSTORE_PASSWORD=/Marker-slash
DH_PROXY_URL="https://svc:Marker-url@proxy.example.com:3128"
DH_JAVA_OPTS="-Djavax.net.ssl.keyStore=/etc/site.p12 -Djavax.net.ssl.keyStorePassword=Marker-option"
DH_DB_PASSWORD="${DH_DB_PASSWORD:-Marker-default}"
DH_ALERT_WEBHOOK="https://hooks.example.com/services/Marker-hook"
DH_ARTIFACT_URL="https://store.example.com/plugins.tgz?sv=2&sig=Marker-signature"
DH_CURL_OPTS="-u svc:Marker-curl"
DH_KEY_OWNER=irisadmin
DH_UNMARKED=Unmarked-value
#DH_KEYSTORE_PASSWORD=Marker-comment
"""
CONF = """[scripts]
Environment=VAULT_TOKEN=Marker-variable https_proxy=http://svc:Marker-proxy@proxy.example.com
Answer=Pass phrase => Marker-answer
Answer=Keystore => file:/etc/dhetcd/keystore
"""

# Prints each secret in its context and alone. The sudo makes it work in the installer too.
TALK = f"""#!/bin/bash
[ "$(id -u)" = 0 ] && sudo= || sudo='sudo -n'
set -x
$sudo cat {CLIENTS}/root/password /etc/etcd/dh/latest/ssl/peer.key /etc/dhetcd/keystore
$sudo grep -h Marker {INSTALLED} /etc/dhetcd/dhetcd.conf.d/95-secrets.conf "$@"
$sudo grep -ho '/*Marker-[a-z]*' {INSTALLED} /etc/dhetcd/dhetcd.conf.d/95-secrets.conf "$@" | grep -v hook
env | grep Marker
set +x
echo 'password: in several Marker-words'
printf 'a%6150s%3000s\\n' TOKEN=Marker-divided .
echo 'The keys belong to irisadmin'
"""

# A stranger reads the properties of the transient units while they exist.
WATCH = "while :; do systemctl show 'dhetcd*' | grep -E '^(Exec|Environment|Description|StatusText)'; sleep 1; done"


class Markers(SiteCase):
    seconds = 120
    lab_options = {**SiteCase.lab_options, "hosts": 3}

    def plant(self) -> None:
        self.lab.make_ready()
        for host in self.lab.hosts:
            self.lab.write(host.name, "/etc/dhetcd/dhetcd.conf.d/95-secrets.conf", CONF)
            self.lab.write(host.name, "/etc/dhetcd/keystore", "Marker-file\n")
            self.lab.write(host.name, "/usr/local/bin/talk", TALK, 0o755)
            self.typed(f"sed -i '1i DH_OLD_PASSWORD=Marker-installed' {INSTALLED}", host=host.name)

        text = self.lab.read("dh1", CNF).replace("DH_NODE_COUNT=", SETTINGS + "DH_NODE_COUNT=")
        self.lab.exec("dh1", ["tee", CNF], input=text)
        self.typed("sed -i '/^initial-cluster:/i # root password: Marker-yaml' /etc/etcd/dh/latest/config.yaml")
        self.typed("sed -i '1a talk' /usr/illumon/latest/install/etcd/config_generator.sh")
        self.insert("record master_install", f"talk {CNF}; [ ! -e /run/fail ]")

    def listen(self) -> None:
        units = "/etc/systemd/system/receiver"
        self.lab.write("dh1", "/root/receiver", RECEIVER + "cat /root/posted >>/root/posts\n", 0o755)
        self.lab.write("dh1", f"{units}.socket", "[Socket]\nListenStream=127.0.0.1:8080\nAccept=yes\n")
        self.lab.write("dh1", f"{units}@.service", "[Service]\nExecStart=/root/receiver\nStandardInput=socket\n")
        self.typed(f"""echo WEBHOOK=http://127.0.0.1:8080/Marker-webhook >>/etc/dhetcd/notify.conf
            chmod 600 /etc/dhetcd/notify.conf; mkdir -p {METRICS}; useradd stranger; systemctl start receiver.socket""")
        self.lab.exec("dh1", ["systemd-run", "--unit=watch", "--uid=stranger", "-p", "StandardOutput=file:/root/units",
                              "sh", "-c", WATCH])

    def outputs(self, jobs: list[str]) -> dict[str, str]:
        found = {
            "mail": by_hand.mail(self.lab, "dh1"),
            "webhook": self.lab.read("dh1", "/root/posts"),
            "metrics": self.lab.read("dh1", f"{METRICS}/dhetcd.prom"),
            "units": self.lab.read("dh1", "/root/units"),
            "list": self.said("list", "--json=short"),
        }
        for job in jobs:
            for command in ("show",), ("show", "--json=short"), ("report",), ("report", "--json=short"):
                found[f"{' '.join(command)} {job}"] = self.said(*command, job)
        for host in self.lab.hosts:
            found[f"journal of {host.name}"] = self.sh(host.name, "journalctl --all -o export")
            found[f"files on {host.name}"] = self.sh(
                host.name, "runuser -u nobody -- find /var/lib/dhetcd /run/dhetcd* /etc/systemd/system "
                           "/run/systemd/transient /tmp /var/tmp -type f -readable -exec cat {} + 2>/dev/null")
        return found

    def sh(self, host: str, script: str) -> str:
        return self.lab.exec(host, ["sh", "-c", f"{script} | tr -cd '[:print:]\\n'"]).stdout

    def test_no_output_has_a_secret(self):
        self.plant()
        self.listen()
        cnf_hash = self.sh("dh1", f"sha256sum {CNF}").split()[0]
        key = self.lab.read("dh1", "/etc/etcd/dh/latest/ssl/peer.key").splitlines()[1]
        others = [cnf_hash, key, "Unmarked-value", "divided", self.lab.read("dh1", f"{CLIENTS}/root/password").strip()]

        self.typed("touch /run/fail")
        terminal = self.said("install", AT, expect=REFUSED)
        failed = self.newest_job()["job"]
        self.typed("rm /run/fail")
        terminal += self.said("plan", AT, *NEW) + self.said("plan", AT, "--json=short", *NEW)
        terminal += self.said("schedule", AT, "--no-check", "--on=2098-01-01", address(9))
        terminal += self.said("grow", AT, *NEW) + self.said("schedule", "--json=short")
        succeeded = self.newest_job()["job"]
        self.wait("the mail has come", lambda: succeeded in by_hand.mail(self.lab, "dh1"))
        self.wait("the webhook has been called", lambda: succeeded in self.sh("dh1", "cat /root/posts"))

        outputs = {"terminal": terminal, **self.outputs([failed, succeeded])}
        leaks = {name: sorted({*MARKER.findall(text), *(secret for secret in others if secret in text)})
                 for name, text in outputs.items()}
        self.assertEqual({name: found for name, found in leaks.items() if found}, {})

        # The secrets have reached these outputs, and the text around them is readable.
        for name in "mail", "webhook", "terminal", f"report {succeeded}":
            self.assertIn("[masked]", outputs[name], name)
        self.assertIn("# root password: [masked]", outputs[f"show {succeeded}"])
        self.assertIn("dhetcd-worker", outputs["units"])
        for text in ("https://svc:[masked]@proxy.example.com:3128", "-Djavax.net.ssl.keyStore=/etc/site.p12",
                     "ROLE_ETCD of node dh2: (not set) -> true", "DH_UNMARKED is added", "belong to irisadmin"):
            self.assertIn(text, outputs["journal of dh1"])
