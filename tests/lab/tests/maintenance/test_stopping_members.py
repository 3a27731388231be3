# SPDX-License-Identifier: LGPL-2.1-or-later
"""Every kind that stops or restarts a member, on hosts where a watchdog keeps starting etcd and other units need it."""

import contextlib
import json

from fixtures.kinds import KindCase
from support import FAILPOINTS, REMOVED_DROP_IN, address

BUILD = {"keys": 100, "meson_options": ["-Dfailpoints=true"]}
UNITS = "/run/systemd/system"
BLOCK = "/etc/systemd/system/dh-etcd.service.d/zz-dhetcd-restore.conf"
SITE = {
    "site-app": "Requires=dh-etcd.service\nAfter=dh-etcd.service",
    "site-bound": "BindsTo=site-app.service\nAfter=site-app.service",
    "site-part": "PartOf=dh-etcd.service",
    "site-off": "Requires=dh-etcd.service",
}
RUNNING = ("site-app", "site-bound", "site-part")
WATCHDOG = "while sleep 0.3; do [ ! -e /var/lib/dhetcd/host/lock.json ] || systemctl start --no-block dh-etcd; done"
CLIENT = f"""while sleep 0.3; do
    key=/app/$(date +%s%N)
    /usr/illumon/latest/bin/etcdctl.sh --endpoints=https://{address(1)}:2379 --dial-timeout=1s --command-timeout=1s \\
        put $key x &>/dev/null && echo $key >>/root/acknowledged
done"""


class StoppingCase(KindCase):
    def systemctl(self, host, *argv, check=True):
        return self.lab.exec(host, ["systemctl", *argv], check=check)

    def install_site(self, host):
        for name, dependencies in SITE.items():
            self.lab.write(host, f"{UNITS}/{name}.service",
                           f"[Unit]\n{dependencies}\n[Service]\nExecStart=/bin/sleep infinity\n")
        # Without a quorum etcd is not ready, and systemd drops the units' queued starts when etcd's start times out.
        self.lab.write(host, f"{UNITS}/dh-etcd.service.d/site.conf", "[Service]\nTimeoutStartSec=15min\n")
        self.systemctl(host, "daemon-reload")
        self.systemctl(host, "start", *RUNNING)

    @contextlib.contextmanager
    def running(self, name, script, hosts):
        for host in hosts:
            self.lab.write(host, f"/root/{name}", script)
            self.lab.exec(host, ["systemd-run", "--collect", "--unit", name, "bash", f"/root/{name}"])
        try:
            yield
        finally:
            for host in hosts:
                self.systemctl(host, "stop", name)

    def assert_site_runs(self, hosts):
        for host in hosts:
            self.wait(f"the site's units run on {host}",
                      lambda: self.systemctl(host, "is-active", *SITE, check=False).stdout.split()
                      == ["active", "active", "active", "inactive"], 15)

    def assert_blocked(self, host):
        self.assertNotEqual(self.systemctl(host, "start", "dh-etcd", check=False).returncode, 0)
        self.assertEqual(self.lab.exec(host, ["pgrep", "-x", "etcd"], check=False).stdout, "")

    def assert_unblocked(self, host, removed=False):
        """Only a removed member keeps a drop-in of dhetcd."""
        expected = [REMOVED_DROP_IN] if removed else []
        loaded = self.systemctl(host, "show", "--value", "-p", "DropInPaths", "dh-etcd").stdout.split()
        self.assertEqual([path.rpartition("/")[2] for path in loaded if "dhetcd" in path], expected)
        directory = self.lab.host(host).path(BLOCK).parent
        self.assertEqual([path.name for path in directory.iterdir()] if directory.exists() else None, expected or None)

    def warnings(self, host, job):
        self.lab.exec(host, ["journalctl", "--sync"])
        return self.lab.exec(host, ["journalctl", "-o", "cat", "-p", "warning", f"DHETCD_JOB={job}"]).stdout


class EveryKind(StoppingCase):
    @contextlib.contextmanager
    def no_write_is_lost(self):
        if self.name not in ("rescue", "restore"):
            with self.lab.writer() as writer:
                yield
            writer.check()
            return
        acknowledged = self.lab.host("dh1").path("/root/acknowledged")
        self.lab.write("dh1", "/root/acknowledged", "")
        with self.running("site-client", CLIENT, ["dh1"]):
            yield
            self.wait("a write is acknowledged", acknowledged.read_text, 30)
        kept = self.lab.etcdctl("dh1", "get", "--prefix", "--keys-only", "/app/").stdout.split()
        self.assertEqual(set(acknowledged.read_text().split()) - set(kept), set())

    def run_to_last_moment(self, hosts):
        self.wait_at(f"run.{self.kind.last}")
        job = self.start(*self.argv)
        self.wait("the job is at its point of no return", self.is_reached)
        if self.name in ("rescue", "restore"):
            for host in hosts:
                self.assert_blocked(host)
        return job

    def go_back(self, hosts):
        job = self.run_to_last_moment(hosts)
        self.systemctl("dh1", "kill", "--signal=KILL", "--kill-who=main", f"dhetcd-job-{job}")
        self.disarm()
        self.assert_goes_back(job)
        if self.has_quorum:  # otherwise etcd is not ready, and the units wait for it
            self.assert_site_runs(hosts)

    def go_forward(self, hosts):
        job = self.run_to_last_moment(hosts)
        if self.name == "restore":  # it discards the writes from before it has stopped the members
            self.lab.write("dh1", "/root/acknowledged", "")
        self.disarm()
        self.watch(job, "succeeded")
        return job

    def check(self, name):
        hosts = self.voters()
        for host in hosts:
            self.install_site(host)
        self.prepare(name)
        hosts = hosts if self.has_quorum else hosts[:1]
        asking = ["rescue"] if name == "rescue" else ["plan", *(word for word in self.argv if word != "--yes")]
        plan = self.dhetcd(*asking)

        with self.running("site-watchdog", WATCHDOG, hosts), self.no_write_is_lost():
            self.go_back(hosts)
            job = self.go_forward(hosts)

        for host in hosts:
            self.assert_unblocked(host, removed=host not in self.voters_after)
            if host in self.voters_after:
                self.assert_site_runs([host])
                continue
            self.assertRegex(self.warnings(host, job), r"site-part\.service .* stays stopped")
            self.systemctl(host, "stop", "dh-etcd")  # the watchdog's last attempt may have come after the job
            self.systemctl(host, "reset-failed")
        self.assert_succeeds(job)

        if name == "add":
            with self.running("site-watchdog", WATCHDOG, self.voters_after), self.no_write_is_lost():
                done = self.dhetcd("rollback", "--yes", job)
                self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.is_as_before()
            self.assert_site_runs(hosts)

        for unit in RUNNING:
            self.assertIn(f"{unit}.service", plan.stdout + plan.stderr)
        self.assertNotIn("site-off", plan.stdout + plan.stderr)


class StoppingToMaintain(EveryKind):
    seconds, kinds = 60, ("defrag", "renew", "restore")
    lab_options = {"hosts": 3, "members": 3, **BUILD}


class StoppingToShrink(EveryKind):
    seconds, kinds = 120, ("replace", "remove", "rescue")
    lab_options = {"hosts": 4, "members": 3, "switches": {"ca": "same"}, **BUILD}


class StoppingForNewCa(EveryKind):
    seconds, kinds = 40, ("add",)
    lab_options = {"hosts": 2, "members": 1, "switches": {"ca": "new"}, **BUILD}


class StoppingInterrupted(StoppingCase):
    seconds = 40
    lab_options = {"hosts": 1, "members": 1, **BUILD}

    def setUp(self):
        super().setUp()
        self.disarm()
        self.install_site("dh1")

    def defrag(self):
        return self.start("defrag", "--yes", "--force")

    def call(self, method, request):
        self.lab.exec("dh1", ["busctl", "call", "org.dhetcd1", "/org/dhetcd1", "org.dhetcd1.Host", method, "s",
                              request])

    def test_1_call_dies(self):
        for point in ("stopped", "unblocked"):
            self.disarm()
            self.lab.write("dh1", FAILPOINTS, f"host.Defragment.{point} kill\n", 0o600)
            self.watch(self.defrag(), "rolled-back")
            self.assert_site_runs(["dh1"])
            self.assert_unblocked("dh1")

    def test_2_dependents_that_fail_or_hang(self):
        self.addCleanup(self.systemctl, "dh1", "stop", *SITE)
        for unit, command in (("site-app", "/bin/false"), ("site-part", "/bin/sleep infinity")):
            self.lab.exec("dh1", ["tee", "--append", f"{UNITS}/{unit}.service"], input=f"ExecStartPre={command}\n")
        job = self.defrag()
        self.watch(job, "succeeded")
        self.assertRegex(self.warnings("dh1", job), r"site-app\.service .* cannot be started again")
        self.assertRegex(self.warnings("dh1", job), r"site-part\.service .* is still starting")
        self.assertIn("site-app.service ran before the job, and is not running now", self.warnings("dh1", job))

    def test_3_boot_ends_the_block_of_a_defragmentation(self):
        self.systemctl("dh1", "disable", "--now", "dhetcd-recover.service", "dhetcd-recover.timer")
        self.lab.exec("dh1", ["sync", "-f", "/etc"])
        self.wait_at("host.Defragment.stopped")
        job = self.defrag()
        self.wait("etcd is stopped", self.is_reached)
        self.assert_blocked("dh1")
        self.lab.cut_power("dh1")
        self.lab.boot("dh1")
        self.lab.wait_healthy(1)
        self.watch(job, "rolled-back")

    def test_4_manual_unlock_keeps_the_block(self):
        self.call("Lock", f'{{"job": "0123abcd", "coordinator": "{address(1)}"}}')
        self.call("ManageUnit", '{"job": "0123abcd", "step": "stop", "verb": "stop"}')
        self.call("Unlock", "0123abcd")
        self.assert_blocked("dh1")
        self.assertIn(f"run: rm {BLOCK}", self.warnings("dh1", "0123abcd"))
        findings = {finding["id"]: finding for finding in json.loads(self.dhetcd("doctor", "--json=short").stdout)}
        self.lab.exec("dh1", ["sh", "-c", findings["start-blocked"]["command"]])
        self.systemctl("dh1", "start", "dh-etcd")
