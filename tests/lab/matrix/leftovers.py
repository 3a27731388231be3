# SPDX-License-Identifier: LGPL-2.1-or-later
"""What no transaction may leave on a host once it has ended."""

import contextlib
import hashlib
import json
import os
import pathlib

from dhlab import cgroup

# The names of files that are written beside others, and of those that belong there.
TREES = ("/etc", "/var/lib/dhetcd", "/usr/illumon", "/root", "/tmp")
OURS = ("dhetcd-recover", "dhetcd-add")
FAIL_WITH_JOB = ("dhetcd-add@", "dhetcd-scheduled@")  # These units have their job's result.
# As the kernel cuts their names.
PROCESSES = ("ssh", "dhetcd-worker", "systemd-stdio-b")
UNITS = ("dhetcd-job-", "dhetcd-exec-", "dhetcd-host-", "dhetcd-probe-", "dhetcd-install-", "dhetcd-installer-",
         "dhetcd-etcd-", "dhetcd-close-", "dhetcd-proof-", "dhetcd-trial-")


def lines(lab, host, argv):
    return [x for x in lab.exec(host.name, argv, check=False).stdout.splitlines() if x.strip()]


def ask(lab, host, service, method):
    """The list that a method of systemd's or logind's manager returns."""
    done = lab.exec(host.name, ["busctl", "--json=short", "call", f"org.freedesktop.{service}", f"/org/freedesktop/{service}",
                                f"org.freedesktop.{service}.Manager", method])
    return json.loads(done.stdout)["data"][0]


def units(lab, host):
    for name, _, _, state, _, _, _, job, verb, _ in ask(lab, host, "systemd1", "ListUnits"):
        if name.startswith(UNITS) or state == "failed" and not name.startswith(FAIL_WITH_JOB):
            yield f"{state} unit {name}"
        if job:
            yield f"job of systemd: {verb} {name}"


def processes(host):
    """As its own cgroup has them: no process has to be started for that."""
    for pid in cgroup.processes(host.cgroup):
        with contextlib.suppress(OSError):  # it has ended meanwhile
            name = pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
            if name in PROCESSES:
                yield f"process {name}"


def files(host):
    state = host.path("/var/lib/dhetcd")
    if (state / "host/lock.json").exists():
        yield "a lock"
    for marker in state.glob("jobs/*/open"):
        yield f"an open job {marker.parent.name}"
    for runtime in host.path("/run").glob("dhetcd-*"):
        yield f"runtime directory {runtime.name}"
    for tree in TREES:
        top = host.path(tree)
        for folder, folders, names in os.walk(top):
            for name in folders + names:
                if ".dhetcd-" in name and not any(ours in name for ours in OURS):
                    yield f"temporary file {tree}{folder.removeprefix(str(top))}/{name}"


def inhibitors(lab, host):
    """logind's, of ours: (what, who, why, mode, uid, pid) each."""
    if not host.path("/run/systemd/inhibit").exists():  # nobody has called logind since the boot
        return
    for one in ask(lab, host, "login1", "ListInhibitors"):
        if "dhetcd" in one[1]:
            yield f"inhibitor {one}"


def digests(folder):
    """SHA-256 of each file and link below it."""
    for entry in list(os.scandir(folder)):
        if entry.is_symlink():
            yield hashlib.sha256(os.fsencode(os.readlink(entry))).hexdigest()
        elif entry.is_dir():
            yield from digests(entry)
        else:
            with open(entry, "rb", buffering=0) as f:
                yield hashlib.sha256(f.read()).hexdigest()


def snapshots(host):
    """They are whole, as "dhetcd rollback" needs them."""
    for at in host.path("/var/lib/dhetcd/host").glob("*/snapshots/*"):
        if not (at / "info").exists():
            yield f"unfinished snapshot {at.name}"
            continue
        wanted = sorted(filter(None, json.loads((at / "info").read_text())["contents"]))
        found = sorted(digests(at / "files")) if (at / "files").exists() else []
        if wanted != found:
            yield f"damaged snapshot {at.name}"


def of(lab, host):
    """One line for each thing."""
    return [f"{host.name}: {x}" for x in (*units(lab, host), *processes(host), *inhibitors(lab, host), *files(host),
                                          *snapshots(host))]


def listeners(host):
    """What listens on the host: (address, port) of TCP."""
    found = set()
    tables = [pathlib.Path(f"/proc/{host.init_pid()}/net/{name}").read_text() for name in ("tcp", "tcp6")]
    for line in "".join(tables).splitlines():
        fields = line.split()
        if fields[3:4] == ["0A"]:
            address, port = fields[1].rsplit(":", 1)
            found.add((address, int(port, 16)))
    return found


def told(lab, host, match):
    """The MESSAGE_IDs of the journal's lines that match."""
    return [json.loads(x).get("MESSAGE_ID")
            for x in lines(lab, host, ["journalctl", "--no-pager", "-o", "json", match])]
