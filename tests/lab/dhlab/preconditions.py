# SPDX-License-Identifier: LGPL-2.1-or-later
"""Whether the lab can run on this machine, found out by trying."""

import os
import shutil

from . import cgroup, paths
from .errors import CannotRun
from .run import run

TOOLS = ("systemd-nspawn", "mmdebstrap", "ip", "nft", "nsenter", "unshare", "setsid",
         "ssh-keygen", "patchelf", "mount", "chroot", "timeout")


def check():
    """Raises CannotRun with the reason; returns nothing when the lab can run."""
    machine = run([str(paths.LAB / "can-run")], check=False)
    if machine.returncode != 0:
        raise CannotRun((machine.stdout + machine.stderr).strip())
    missing = [t for t in TOOLS if not shutil.which(t)]
    if missing:
        raise CannotRun(f"not installed: {', '.join(missing)}", hint="contrib/install-deps lab")
    where = cgroup.mount()
    probe = where / cgroup.TOP
    try:
        probe.mkdir(exist_ok=True)
    except OSError as e:
        raise CannotRun(f"cannot make a cgroup in {where}: {e.strerror}",
                        hint="run the lab where cgroup2 is writable") from e
    name = f"dhlab-probe-{os.getpid()}"  # others may look at the same time
    probe = run(["ip", "netns", "add", name], check=False)
    run(["ip", "netns", "delete", name], check=False)
    if probe.returncode != 0:
        raise CannotRun(f"cannot make a network namespace: {probe.stderr.strip()}")
