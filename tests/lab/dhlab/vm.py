# SPDX-License-Identifier: LGPL-2.1-or-later
"""A host that is a virtual machine, with a kernel, SELinux and a page cache of its own. The lab reaches it by ssh."""

from __future__ import annotations

import math
import pathlib
import shlex
import shutil
import subprocess
import threading
import time
import typing

from . import cgroup
from .errors import LabError
from .host import ENVIRONMENT, Host, resolve
from .run import run, wait_until

BOOT_SECONDS = 900
SLOWER = 5  # every timeout of a command is multiplied by it
KERNEL = "root=/dev/vda rootfstype=ext4 rw console=ttyS0 security=selinux enforcing=1 mitigations=off quiet"

# path() serves copies of these trees, without etcd's own data.
COPIED = ("/etc/etcd", "/etc/sysconfig", "/etc/systemd/system", "/etc/dhetcd", "/var/lib/etcd", "/var/lib/dhetcd",
          "/run/dhlab-creds", "/run/dhlab-package")
COPY_SECONDS = 1  # so long a copy is used
TAR = ["tar", "--numeric-owner", "--xattrs", "--xattrs-include=*", "--format=posix"]


class VirtualHost(Host):
    def __init__(self, lab: typing.Any, number: int, address: str) -> None:
        super().__init__(lab, number, address)
        self.copy = self.dir / "copy"
        self.copied_at, self.copy_lock = -math.inf, threading.Lock()

    # -- power ------------------------------------------------------------------------------
    def start(self) -> None:
        """The processor is emulated, so the machine that runs the lab needs no virtualization."""
        if self.init_pid():
            return
        cgroup.kill(self.cgroup)
        for name in ("pid", "ssh"):
            (self.dir / name).unlink(missing_ok=True)
        tap = self.lab.net.add_tap(self.name)
        self.run_in_cgroup([
            "nice", "nsenter", f"--net={self.lab.net.path}", "qemu-system-x86_64", "-accel", "tcg", "-m", "2G",
            "-nodefaults", "-display", "none", "-daemonize", "-pidfile", f"{self.dir}/pid",
            "-chardev", f"file,id=console,path={self.dir}/console.log,append=on", "-serial", "chardev:console",
            "-kernel", f"{self.dir}/kernel", "-initrd", f"{self.dir}/initrd", "-append", KERNEL,
            "-drive", f"file={self.dir}/disk,format=raw,if=virtio,cache=unsafe", "-device", "virtio-rng-pci",
            "-netdev", f"tap,id=lab,ifname={tap},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=lab,romfile=,mac=02:00:0a:80:02:{self.number:02x}"])

    def run_in_cgroup(self, argv: list[str]) -> None:
        """Runs a command whose daemon then ends with the host."""
        group = cgroup.mount() / self.cgroup
        group.mkdir(parents=True, exist_ok=True)
        log = self.dir / "daemons.log"
        with open(log, "wb") as out:
            done = run(["sh", "-ec", 'echo $$ >"$0/cgroup.procs"; exec "$@"', str(group), *argv], timeout=180,
                       host=self.name, check=False, stdout=out, stderr=out)
        if done.returncode != 0:
            raise LabError(log.read_text(errors="replace").strip(), self.name)

    def wait_booted(self, timeout: int = BOOT_SECONDS) -> None:
        def logged_in() -> bool:
            if not self.init_pid():
                return True  # the error comes below, at once
            if not self.reachable():
                return False
            self.run_in_cgroup([*self.ssh(), "-f", "-N", "-M", self.address])
            return True

        hint = f"cat {self.dir}/console.log"
        wait_until("the lab can log in", logged_in, timeout, self.name, hint, every=2)
        if not self.init_pid():
            raise LabError("qemu has ended", self.name, hint)
        state = self.exec(["systemctl", "is-system-running", "--wait"], check=False, timeout=timeout // SLOWER)
        if state.stdout.strip() not in ("running", "degraded"):
            raise LabError(f"booted into '{state.stdout.strip()}': {state.stderr.strip()}", self.name, hint)

    def find_init(self) -> int | None:
        """Stands for the host's systemd: the pid of qemu. cut_power() kills it, and the page cache is lost."""
        try:
            pid = int((self.dir / "pid").read_text())
        except (OSError, ValueError):
            return None
        return pid if self.has(pid) else None

    def network(self) -> str:
        raise LabError("is a virtual machine, whose connections the lab cannot break", self.name)

    # -- commands ---------------------------------------------------------------------------
    def ssh(self) -> list[str]:
        """All commands share the connection that wait_booted() has made."""
        options = ("BatchMode=yes", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null", "LogLevel=ERROR",
                   "IdentitiesOnly=yes", "IdentityAgent=none", "ConnectTimeout=120", f"ControlPath={self.dir}/ssh")
        return ["nsenter", f"--net={self.lab.net.path}", "ssh", "-F", "/dev/null", "-l", "root",
                "-i", f"{self.dir}/key", *(f"-o{option}" for option in options)]

    def enter(self, argv: list[str], timeout: int | None = None, terminal: bool = False) -> list[str]:
        if not self.init_pid():
            raise LabError("is not running", self.name, f"lab boot --name {self.lab.name} {self.name}")
        limit = ["timeout", "-k", "2", str(timeout)] if timeout else []
        return [*self.ssh(), "-t" if terminal else "-T", self.address, "cd /; exec " + shlex.join([*limit, *argv])]

    def exec(self, argv: list[typing.Any], check: bool = True, timeout: int = 60, env: dict[str, str] | None = None,
             **kwargs: typing.Any) -> subprocess.CompletedProcess:
        settings = [f"{name}={value}" for name, value in {**ENVIRONMENT, **(env or {})}.items()]
        try:
            return super().exec(["env", *settings, *argv], check, timeout * SLOWER, **kwargs)
        finally:
            self.copied_at = -math.inf

    def journalctl(self) -> list[str]:
        raise LabError("is a virtual machine, whose journal can be read only while it runs", self.name,
                       f"lab boot --name {self.lab.name} {self.name}")

    # -- files ------------------------------------------------------------------------------
    def path(self, inside: typing.Any, follow: bool = False) -> pathlib.Path:
        """A copy of the path, with owners, times and labels. Changing the copy does not change the host."""
        inside = "/" + str(inside).lstrip("/")
        if not any(pathlib.PurePath(inside).is_relative_to(tree) for tree in COPIED):
            raise LabError(f"is a virtual machine: {inside} can be had only by read(), write() and exec()", self.name)
        with self.copy_lock:
            if time.monotonic() - self.copied_at > COPY_SECONDS:
                self.make_copy()
        return resolve(self.copy, inside, follow)

    def make_copy(self) -> None:
        done = self.exec([*TAR, "-c", "--ignore-failed-read", "--exclude=member/*", "--exclude=*.snapshot", *COPIED],
                         check=False, text=False)
        if done.returncode > 1:  # 1: a file has changed meanwhile
            raise LabError(f"its files cannot be copied: {done.stderr.decode(errors='replace')}", self.name)
        shutil.rmtree(self.copy, ignore_errors=True)
        self.copy.mkdir(mode=0o700)
        run([*TAR, "-xp", "-C", str(self.copy)], input=done.stdout, text=False, host=self.name)
        self.copied_at = time.monotonic()

    def read(self, inside: typing.Any) -> str:
        if any(pathlib.PurePath(inside).is_relative_to(tree) for tree in COPIED):
            return super().read(inside)
        return self.exec(["cat", inside]).stdout

    def write(self, inside: typing.Any, text: str | bytes, mode: int = 0o644) -> None:
        self.exec(["install", "-D", "-m", f"{mode:o}", "/dev/stdin", inside], text=False,
                  input=text if isinstance(text, bytes) else text.encode())
