# SPDX-License-Identifier: LGPL-2.1-or-later
"""Each version of etcd that people run, or the user's own, on the hosts of any suite: a layer above their root file system."""

import os
import pathlib
import shutil

from . import paths, rootfs
from .errors import LabError
from .host import Host
from .run import run

VERSIONS = {"3.4.23": "bookworm", "3.5.16": "trixie", "3.5.30": "forky"}  # whose packages have it
BESIDE = "/usr/lib/dhlab-etcd"


def layer(version):
    """A folder with this etcd and etcdctl, and beside them the C library that they were linked with."""
    if version not in VERSIONS:
        raise LabError(f"no etcd {version} is known here: use {', '.join(VERSIONS)}")
    where = paths.cache() / f"etcd-{version}"
    with paths.lock(paths.cache() / f"etcd-{version}.lock", 300, where):
        if not where.is_dir():
            make(where, VERSIONS[version])
    return where


def make(where, suite):
    unpacked, fresh = (where.with_name(where.name + suffix) for suffix in (".unpacked", ".new"))
    rootfs.unpack("extract", suite, ["etcd-server", "etcd-client"], unpacked)
    shutil.rmtree(fresh, ignore_errors=True)
    libraries = fresh / BESIDE.lstrip("/")
    libraries.mkdir(parents=True)
    (fresh / "usr/bin").mkdir()
    for pattern in ("libc.so.6", "ld-linux*.so.*"):
        shutil.copy2(next(unpacked.glob(f"**/lib/*-linux-gnu/{pattern}")), libraries)
    loader = next(libraries.glob("ld-linux*")).name
    for name in ("etcd", "etcdctl"):
        program = shutil.copy2(unpacked / "usr/bin" / name, fresh / "usr/bin")
        run(["patchelf", "--set-interpreter", f"{BESIDE}/{loader}", "--set-rpath", BESIDE, program])
    shutil.rmtree(unpacked)
    os.rename(fresh, where)


def programs_in(folder: str) -> list[pathlib.Path]:
    """The programs of an unpacked release of etcd; etcdutl exists only from 3.5 on."""
    found = [pathlib.Path(folder, name) for name in ("etcd", "etcdctl", "etcdutl")]
    for program in found[:2]:
        if not program.is_file():
            raise LabError(f"{program} was not found: --etcd-dir names the folder that has etcd and etcdctl")
    return [program for program in found if program.is_file()]


def own_layer(folder: str, where: pathlib.Path) -> pathlib.Path:
    """Copies the programs, so that the folder may change while the lab is up."""
    for program in programs_in(folder):
        paths.write(where / "usr/bin" / program.name, program.read_bytes(), 0o755)
    for each in (where, where / "usr", where / "usr/bin"):
        each.chmod(0o755)
    return where


def check_runs(host: Host, folder: str) -> None:
    for program in programs_in(folder):
        done = host.exec([program.name, "--version" if program.name == "etcd" else "version"], check=False)
        if done.returncode != 0:
            raise LabError(f"{program} does not run on Debian {host.lab.suite}: {done.stderr.strip()}", host.name,
                           "use statically linked programs, as in etcd's releases")
