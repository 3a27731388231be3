# SPDX-License-Identifier: LGPL-2.1-or-later
"""The effect of the protective directives in units/. Each unit runs a probe in place of its own program."""

from support import OLDEST, LabCase

PROBE = r"""#!/bin/bash
can() { local name=$1; shift; if "$@" &>/dev/null; then echo "result $name"; fi; }
can write-etc touch /etc/probe
can write-home touch /home/probe
can read-home cat /home/readable
can read-shadow grep -q root /etc/shadow
can host-tmp test -e /tmp/of-host
can host-network grep -q host0 /proc/self/net/dev
can sysctl test -w /proc/sys/net/ipv4/ip_forward
can cgroups test -w /sys/fs/cgroup/cgroup.procs
can namespaces unshare --user true
can new-privileges grep -q 'NoNewPrivs:.0' /proc/self/status
can core test "$(ulimit -Hc)" != 0
LC_ALL=C bash -c ': <>/dev/udp/127.0.0.1/9' 2>&1 | grep -q 'family not supported' || echo result internet
perl -e 'chown(-1, -1, "/does-not-exist"); print "result chown\n" unless $!{EPERM}'
perl -e 'print "result priority\n" if setpriority(0, 0, 19)'
echo "capabilities $(sed -n 's/^CapBnd:.//p' /proc/self/status)"
seq -f 'line %g' 300
sleep 1
"""
CAPABILITIES = {"chown": 0, "dac_override": 1, "dac_read_search": 2, "fowner": 3, "fsetid": 4, "kill": 5, "setgid": 6,
                "setuid": 7, "net_admin": 12}
FILES = "chown dac_override fowner fsetid"
WORKER = ("read-home read-shadow host-tmp host-network internet chown", "chown dac_override dac_read_search fowner")

# What each unit can do, and its capabilities. Root can read /etc/shadow as its owner.
TRANSIENT = {
    "job": WORKER,
    "probe": WORKER,
    "proof": ("read-home read-shadow internet", ""),
    "host": ("read-home read-shadow chown", FILES),
    "metrics": ("read-home read-shadow chown", FILES),
    "users": ("read-home host-network internet", ""),
    "users-private": ("host-network internet", "dac_read_search"),
    "connect": ("read-home host-network internet", ""),
    "survey": ("read-shadow host-network internet chown", "setuid setgid dac_read_search"),
    "trial": ("read-home read-shadow internet chown", "setuid setgid dac_read_search dac_override net_admin kill"),
    "etcd": ("read-home read-shadow host-network internet", ""),
    "close": ("read-shadow host-network", "net_admin"),
}
INSTALLED = {
    "dhetcd-add@probe": ("read-shadow", ""),
    "dhetcd-recover": ("read-shadow", ""),
    "dhetcd-failed@probe": ("read-shadow host-tmp chown", "dac_override"),
    "dhetcd-history": WORKER,
    "dhetcdd": ("read-shadow host-network chown", FILES),
}
RUN_PROBE = ("[Unit]\nConditionPathExists=\n[Service]\nType=oneshot\nRestart=no\nWatchdogSec=0\n"
             "ExecStart=\nExecStart=/usr/local/bin/probe\n")


class Sandboxes(LabCase):
    seconds = 40
    independent = True
    lab_options = {"hosts": 1, "keys": 1}

    def setUp(self):
        self.lab.write("dh1", "/usr/local/bin/probe", PROBE, 0o755)
        self.lab.write("dh1", "/etc/systemd/journald.conf.d/90-low.conf", "[Journal]\nRateLimitBurst=10\n")
        self.sh("echo text | tee /home/readable >/tmp/of-host; chmod 644 /home/readable; "
                "systemctl restart systemd-journald")

    def sh(self, command: str) -> str:
        return self.lab.exec("dh1", ["sh", "-ec", command]).stdout

    def observe(self, unit: str) -> tuple[set[str], set[str]]:
        """Returns what the probe could do, and its capabilities. The journal must have all of its lines."""
        lines = self.sh(f"journalctl --sync; journalctl -q -o cat -u {unit}.service").splitlines()
        self.assertEqual(sum(line.startswith("line ") for line in lines), 300, lines[-5:])
        mask = next(int(line.split()[1], 16) for line in lines if line.startswith("capabilities "))
        names = {number: name for name, number in CAPABILITIES.items()}
        return ({line.split()[1] for line in lines if line.startswith("result ")},
                {names.get(number, str(number)) for number in range(64) if mask >> number & 1})

    def run_transient(self, name: str) -> tuple[set[str], set[str]]:
        self.sh(f"systemd-run -q --wait --unit=dhetcd-{name}-1 -p ProtectSystem=strict /usr/local/bin/probe")
        return self.observe(f"dhetcd-{name}-1")

    def test_transient_units(self):
        for name, expected in TRANSIENT.items():
            with self.subTest(name):
                self.assertEqual(self.run_transient(name), tuple(set(words.split()) for words in expected))

    def test_scripts(self):
        allowed, capabilities = self.run_transient("exec")
        self.assertEqual(allowed & {"write-etc", "write-home", "host-tmp", "sysctl", "cgroups"}, set())
        self.assertEqual(capabilities & {"16", "25", "34", "35"}, set())  # modules, the clock, the kernel log, alarms

    def test_installed_units(self):
        for unit in INSTALLED:
            self.lab.write("dh1", f"/run/systemd/system/{unit}.service.d/zz-probe.conf", RUN_PROBE)
        self.sh("systemctl stop dhetcdd dhetcd-recover.timer; systemctl daemon-reload")
        for unit, expected in INSTALLED.items():
            with self.subTest(unit):
                self.sh(f"systemctl start --job-mode=ignore-dependencies {unit}.service")
                self.assertEqual(self.observe(unit), tuple(set(words.split()) for words in expected))


class SandboxesOnOldestSystemd(Sandboxes):
    lab_options = {**Sandboxes.lab_options, **OLDEST}


class SandboxesOnNewestSystemd(Sandboxes):
    lab_options = {**Sandboxes.lab_options, "suite": "forky"}
