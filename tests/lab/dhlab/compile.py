# SPDX-License-Identifier: LGPL-2.1-or-later
"""Compiles this source tree in the build root, for the suite that the hosts run."""

import hashlib
import json
import os
import pathlib
import shutil
import sys
from collections.abc import Sequence

from . import coverage, paths, rootfs
from .errors import LabError
from .run import run

OPTIONS = ["-Dprefix=/usr", "-Dsysconfdir=/etc", "-Dlocalstatedir=/var",
           "-Dc_link_args=/src/tests/lab/dhlab/crash-witness.c"]
if os.environ.get("DHETCD_LAB_OPTIMIZATION"):
    OPTIONS.append(f"-Doptimization={os.environ['DHETCD_LAB_OPTIMIZATION']}")


def with_coverage(options: Sequence[str]) -> list[str]:
    return [*options, *coverage.meson_options(coverage.HOST_FOLDER)] if coverage.enabled() else list(options)


def staging(suite, options=()):
    """(build directory, staging directory) of this tree for a suite, of its own for other options."""
    tree = hashlib.sha256("\n".join([str(paths.TREE), *with_coverage(options)]).encode()).hexdigest()[:8]
    where = paths.cache() / f"dhetcd-{suite}-{tree}"
    return where / "build", where / "install"


def build(suite="trixie", options=(), say=lambda text: print(text, file=sys.stderr)):
    """Compiles and installs into the staging directory; returns its path."""
    if not (paths.TREE / "meson.build").is_file():
        raise LabError(f"{paths.TREE}/meson.build does not exist, so dhetcd cannot be built",
                       hint="lab up --without-dhetcd")
    root = rootfs.root("build", suite, say=say)
    work, install = staging(suite, options)
    stamp = work.parent / "installed"
    with lock(work):
        wanted = f"{root} {OPTIONS} {sources_digest()}"
        if not (install.is_dir() and stamp.exists() and stamp.read_text() == wanted):
            stamp.unlink(missing_ok=True)
            configure(root, work, install, [*OPTIONS, *with_coverage(options)])
            meson(root, work, install, ["ninja", "-C", "/build", "build.ninja"], "configure")
            meson(root, work, install, ["ninja", "-C", "/build", *installed_targets(work)], "compile")
            shutil.rmtree(install)
            install.mkdir()
            meson(root, work, install, ["env", "DESTDIR=/install", "meson", "install", "-C",
                                        "/build", "--no-rebuild", "--quiet"], "install")
            run(["systemctl", f"--root={install}", "preset-all", "--quiet"])  # as the packages do
            stamp.write_text(wanted)
        if coverage.enabled():
            coverage.register(coverage.programs_in(install))
    return install


def installed_targets(work: pathlib.Path) -> list[str]:
    """The hosts need no test programs. tests/lab/unit-tests compiles those in the same directory."""
    targets = json.loads((work / "meson-info/intro-targets.json").read_text())
    return [os.path.relpath(name, "/build") for target in targets if target["installed"] for name in target["filename"]]


def sources_digest() -> str:
    """Changes whenever a file that the build may read is added, removed or changed. The lab's own files are not read."""
    digest = hashlib.sha256()
    for folder, folders, files in os.walk(paths.TREE):
        at_top = folder == str(paths.TREE)
        folders[:] = sorted(name for name in folders if name != "__pycache__" and f"{folder}/{name}" != str(paths.LAB)
                            and not (at_top and name.startswith(("build", "."))))
        for name in sorted(files):
            status = os.lstat(f"{folder}/{name}")
            digest.update(os.fsencode(f"{folder}/{name} {status.st_size} {status.st_ctime_ns}\n"))
    return digest.hexdigest()


def copy(to, suite="trixie", options=()):
    """What build() installed, while nobody builds it anew."""
    work, install = staging(suite, options)
    with lock(work):
        shutil.copytree(install, to, symlinks=True)


def lock(work):
    return paths.lock(work.parent / "lock", 900, work)


def configure(root, work, install, options):
    work.mkdir(parents=True, exist_ok=True)
    install.mkdir(parents=True, exist_ok=True)
    stamp = work.parent / "configured.json"
    wanted = json.dumps([str(root), options])
    if (work / "build.ninja").exists() and stamp.exists() and stamp.read_text() == wanted:
        return
    shutil.rmtree(work)
    work.mkdir()
    stamp.unlink(missing_ok=True)
    meson(root, work, install, ["meson", "setup", *options, "/build", "/src"], "configure")
    stamp.write_text(wanted)


def meson(root, work, install, argv, step):
    objects = paths.cache() / "ccache"  # shared: builds with other options, and other checkouts, differ in few files
    objects.mkdir(exist_ok=True)
    argv = ["unshare", "--mount", "--propagation=private", str(paths.HERE / "enter-build"),
            str(root), str(paths.TREE), str(work), str(install), str(objects), *argv]
    log = work.parent / f"{step}.log"
    with open(log, "wb") as out:
        done = run(argv, timeout=1200, check=False, stdout=out, stderr=out,
                   env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root",
                        "LC_ALL": "C.UTF-8", "CCACHE_DIR": "/ccache", "CCACHE_MAXSIZE": "1G"})
    if done.returncode != 0:
        lines = log.read_text(errors="replace").splitlines()
        errors = [x for x in lines if "error:" in x.lower() or "undefined reference" in x][:8] or lines[-8:]
        raise LabError(f"cannot {step} dhetcd (exit {done.returncode}):\n  " + "\n  ".join(errors),
                       hint=f"less {log}")
