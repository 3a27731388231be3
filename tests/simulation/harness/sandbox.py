# SPDX-License-Identifier: LGPL-2.1-or-later
"""Private namespaces, in which the worker is root on dh1 and its fixed paths are in memory."""

import contextlib
import ctypes
import fcntl
import os
import pathlib
import shutil
import socket
import struct
from collections.abc import Iterator

from model import address_of, local

CLONE_NEWNS, CLONE_NEWUSER, CLONE_NEWNET = 0x20000, 0x10000000, 0x40000000
SIOCSIFADDR = 0x8916
MS_BIND, MS_MOVE, MS_REC = 0x1000, 0x2000, 0x4000
NEW_ROOT = "/run"
HIDDEN = ("/etc", "/var/lib", "/run", "/usr/illumon")
SAVED = "/var/lib/saved"


class Unavailable(Exception):
    """This system cannot run the simulation."""


def call_libc(function: str, *arguments: object) -> None:
    if getattr(ctypes.CDLL(None, use_errno=True), function)(*arguments) < 0:
        raise OSError(f"{function}: {os.strerror(ctypes.get_errno())}")


def mount(source: str, target: str, flags: int = 0) -> None:
    call_libc("mount", source.encode(), target.encode(), b"tmpfs", ctypes.c_ulong(flags), b"mode=755")


def mirror(directory: str) -> None:
    """Makes the subdirectories visible in the new root, except for the hidden ones."""
    for entry in os.scandir(directory):
        target = NEW_ROOT + entry.path
        if entry.path in HIDDEN:
            continue
        if entry.path in map(os.path.dirname, HIDDEN):
            os.mkdir(target)
            mirror(entry.path)
        elif entry.is_symlink():
            os.symlink(os.readlink(entry.path), target)
        elif entry.is_dir():
            os.mkdir(target)
            mount(entry.path, target, MS_BIND | MS_REC)


def replace_root() -> None:
    """The worker refuses an installer below a directory of another user, and the real root is such a user here."""
    mount("tmpfs", NEW_ROOT)
    mirror("/")
    os.chdir(NEW_ROOT)
    mount(".", "/", MS_MOVE)
    os.chroot(".")
    for path in ("/etc", "/var/lib", "/run"):
        os.makedirs(path)


def enter() -> None:
    """Moves this process into a new sandbox, which has no network."""
    identity = {"setgroups": "deny", "uid_map": f"0 {os.geteuid()} 1", "gid_map": f"0 {os.getegid()} 1"}
    kept = {path: path.read_bytes() for path in pathlib.Path("/etc").glob("ld.so.cache")}
    os.umask(0o022)
    try:
        call_libc("unshare", CLONE_NEWUSER | CLONE_NEWNS | CLONE_NEWNET)
        for name, text in identity.items():
            pathlib.Path("/proc/self", name).write_text(text)
        replace_root()
        with socket.socket(type=socket.SOCK_DGRAM) as control:
            address = socket.inet_aton(address_of(local.HOST))
            fcntl.ioctl(control, SIOCSIFADDR, struct.pack("16sH2x4s16x", b"lo", socket.AF_INET, address))
    except OSError as error:
        raise Unavailable(f"user namespaces are not available ({error})") from error

    for path, data in kept.items():
        path.write_bytes(data)


def read(path: str) -> bytes:
    with open(path, "rb", buffering=0) as file:
        return file.read()


def link_tree(source: str, target: str) -> dict[str, bytes]:
    """Copies a directory with hard links, and returns the contents of each file."""
    contents = {}
    os.mkdir(target, 0o700)
    for entry in os.scandir(source):
        if entry.is_symlink():
            os.symlink(os.readlink(entry.path), f"{target}/{entry.name}")
        elif entry.is_dir():
            contents |= link_tree(entry.path, f"{target}/{entry.name}")
        else:
            os.link(entry.path, f"{target}/{entry.name}")
            contents[entry.path] = read(entry.path)
    return contents


@contextlib.contextmanager
def state_restored() -> Iterator[None]:
    """Restores /var/lib/dhetcd afterwards. The files keep their inodes, because a waiting worker has some open."""
    contents = link_tree(str(local.STATE), SAVED)
    try:
        yield
    finally:
        shutil.rmtree(local.STATE)
        os.rename(SAVED, local.STATE)
        for path, data in contents.items():
            if read(path) != data:
                pathlib.Path(path).write_bytes(data)
