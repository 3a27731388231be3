# SPDX-License-Identifier: LGPL-2.1-or-later
"""A new node whose syncs are slow. strace delays them."""

import contextlib

from dhlab import extras
from support import REFUSED, LabCase, address, states

# etcd must stay its unit's main process, so strace detaches. dhetcdd's child must not be the one that is traced:
# sd-event misses its end if the tracer has not released it yet.
DELAYED = """#!/bin/sh
case $1 in Survey) detach= ;; --config-file*) detach=-D ;; *) exec {program} "$@" ;; esac
exec strace $detach -f -qq --seccomp-bpf -o /dev/null -e trace=fdatasync \\
    -e inject=fdatasync:delay_exit={msec}000:when={when} {program} "$@"
"""
ALLOW_TRACING = "[Service]\nSystemCallFilter=\nCapabilityBoundingSet=CAP_SYS_PTRACE\n"
HOST = "/usr/libexec/dhetcd/dhetcd-host"


class SlowDisk(LabCase):
    seconds, independent = 25, True
    lab_options = {"hosts": 2, "members": 1, "keys": 50, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        for host in cls.lab.hosts:
            extras.install(host, "strace")
            host.exec(["mkdir", "/usr/lib/slow", "/etc/systemd/system/dhetcdd.service.d"])
            cls.lab.write(host.name, "/etc/systemd/system/dhetcdd.service.d/trace.conf", ALLOW_TRACING)
            host.exec(["sh", "-ec", "systemctl daemon-reload; systemctl restart dhetcdd"])

    @contextlib.contextmanager
    def delayed(self, host, program, msec, when="1+"):
        moved = "/usr/lib/slow/" + program.split("/")[-1]
        self.lab.exec(host, ["mv", program, moved])
        self.lab.write(host, program, DELAYED.format(msec=msec, when=when, program=moved), 0o755)
        try:
            yield
        finally:
            self.lab.exec(host, ["mv", moved, program])

    def plan(self, expect=0):
        done = self.dhetcd("plan", "add", address(2))
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    def test_a_disk_that_cannot_keep_the_heartbeat_is_refused(self):
        before = states(self.lab)
        with self.delayed("dh2", HOST, 300):
            self.assertIn("could not keep", " ".join(self.add(address(2), expect=REFUSED).split()))
        self.assertEqual(states(self.lab), before)

    def test_a_slow_disk_is_a_warning(self):
        with self.delayed("dh2", HOST, 45):
            self.assertIn(f"{address(2)}: its disk is slow", self.plan())

    def test_members_are_as_slow(self):
        with self.delayed("dh1", HOST, 200), self.delayed("dh2", HOST, 300):
            self.assertNotIn("slow", self.plan())

    def test_one_stall_is_nothing(self):
        with self.delayed("dh2", HOST, 2000, when="2"):
            self.assertNotIn("slow", self.plan())

    def test_the_learner_tells_its_own_figures(self):
        with self.delayed("dh2", "/usr/bin/etcd", 150):
            said = " ".join(self.add(address(2)).split())
            self.assertEqual(self.dhetcd("rollback", "--yes", self.newest_job()["job"]).returncode, 0)
        self.assertIn(f"{address(2)}: its etcd is slow", said)
