# SPDX-License-Identifier: LGPL-2.1-or-later
"""Debian packages of earlier releases, made from the history, and of this tree: for tests of an upgrade."""

import hashlib
import os
import pathlib
import shutil
from collections.abc import Callable

from . import coverage, paths
from .errors import CannotRun
from .host import Host
from .run import run

COMMITS = {"0.1.0": "ff6524c688e3131dd29df27d841dc885d393d9fb", "1.0.0": "5e1b5c629992bf9eade6797a9c20e3c77b81b217",
           "1.1.0": "939133b9ef754f9c561a9c893886139cb35e4e27", "1.2.0": "22b1a3b4f7c220b4022b55c29af66718314d6ee8",
           "1.3.0": "65d5ce587e9c2365d7582ebfb7cd4048e877e61b", "1.4.0": "b45b2c43576ce9febc7c69917ce43cb936d539e2",
           "1.5.0": "5dd914a25b465c110831a96ed0aa39a8d27e85ac", "1.6.0": "be019cb38f441c54e0420f088c46bdeebc5c6c24",
           "1.7.0": "f0b4881d63a1a278437ad6881904ec86e8051518", "1.8.0": "75bbd68dac2b0d3ad61492915e6cba893c7e9bf9",
           "1.9.0": "5ef9695346497e04675c80941689d1b03a116553", "1.10.0": "98f54d6a80f87eef160d3cdca2931cee5b5631dc",
           "1.11.0": "59b50f1cfe8926256d873f356472ff98c433ad57", "2.0.0": "3c02bfe30db99a702cc4f47563acf4a58a4c0cd2",
           "2.1.0": "f6e173f2134ec05a1abfec2ff449fcf387e72e7d"}
WITHOUT_FAILPOINTS = ("0.1.0", "1.0.0")  # later releases are built with them, so that a test can leave their jobs open
BUILD_SECONDS = 1200
NOT_PACKAGED = ("tests/", "HACKING.md")


def check(version: str) -> None:
    """Raises CannotRun where that release cannot be built."""
    if not shutil.which("dh"):
        raise CannotRun("debhelper is not installed", hint="contrib/install-deps build package")
    if run(["git", "-C", paths.TREE, "cat-file", "-e", COMMITS[version]], check=False).returncode != 0:
        raise CannotRun(f"this checkout lacks the history with dhetcd {version} (commit {COMMITS[version]:.7})",
                        hint="git fetch --unshallow")


def package(version: str, *, optimized: bool = False) -> pathlib.Path:
    """The package of a release, built once by that release's own script. An unoptimized one builds faster."""
    def export(tree: pathlib.Path) -> None:
        archive = run(["git", "-C", paths.TREE, "archive", COMMITS[version]], text=False).stdout
        run(["tar", "-x", "-C", tree], input=archive, text=False)
        if version not in WITHOUT_FAILPOINTS:
            run(["sed", "-i", "/^option('failpoints'/s/value : false/value : true/", tree / "meson_options.txt"])

    check(version)
    return build(f"release-{version}", COMMITS[version], export, optimized=optimized)


def present_package() -> pathlib.Path:
    """The package of this tree as it is now; built again when a file of it has changed. It is optimized like the one
    that users install, unless DHETCD_LAB_OPTIMIZATION is 0."""
    listed = run(["git", "-C", paths.TREE, "ls-files", "-z", "-co", "--exclude-standard"]).stdout.split("\0")
    files = sorted(name for name in listed if (paths.TREE / name).is_file())
    digest = hashlib.sha256()
    for name in files:
        if not name.startswith(NOT_PACKAGED):
            digest.update(name.encode() + b"\0" + (paths.TREE / name).read_bytes())

    def export(tree: pathlib.Path) -> None:
        run(["cp", "--parents", "-t", tree, *files], cwd=paths.TREE)

    def export_marked(tree: pathlib.Path) -> None:
        export(tree)
        run(["sed", "-i", f"/^option('marks'/s|value : ''|value : '{coverage.HOST_FOLDER}'|",
             tree / "meson_options.txt"])

    name = "package-" + hashlib.sha256(bytes(paths.TREE)).hexdigest()[:8]
    if not coverage.enabled():
        return build(name, digest.hexdigest(), export, optimized=os.environ.get("DHETCD_LAB_OPTIMIZATION") != "0")

    deb = build(f"{name}-marked", digest.hexdigest(), export_marked, with_lines=True)
    coverage.register(coverage.programs_in(deb.with_name("unpacked")))
    return deb


def build(name: str, content: str, export: Callable[[pathlib.Path], None], *, with_lines: bool = False,
          optimized: bool = False) -> pathlib.Path:
    """The cached package of that name, built unless it is of this content already.
    With `with_lines` its programs keep their line numbers, and it is unpacked beside itself."""
    where = paths.cache() / (f"{name}-optimized" if optimized else name)
    deb, stamp, work = where / "dhetcd.deb", where / "content", where / "work"
    with paths.lock(where / "lock", BUILD_SECONDS, name):
        if stamp.exists() and stamp.read_text() == content:
            return deb
        shutil.rmtree(work, ignore_errors=True)
        tree = work / "tree"
        tree.mkdir(parents=True)
        export(tree)
        run(["git", "init", "--quiet", tree])  # up to 1.4.0, build-deb asks git for the files
        debug, strip = ("-g1", "nostrip") if with_lines else ("-g0", "")
        run([tree / "contrib/packaging/build-deb", work], timeout=BUILD_SECONDS, env={
            "PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "TMPDIR": str(work), "DEB_CFLAGS_APPEND": debug,
            "CCACHE_DIR": str(paths.cache() / "ccache"), "CCACHE_MAXSIZE": "1G", "CCACHE_BASEDIR": str(work),
            "DEB_BUILD_MAINT_OPTIONS": "reproducible=-fixfilepath,-fixdebugpath",  # they name a temporary folder
            "DEB_BUILD_OPTIONS": f"nocheck noautodbgsym parallel=2 {strip} {'' if optimized else 'noopt'}"})
        stamp.unlink(missing_ok=True)
        next(work.glob("dhetcd_*.deb")).replace(deb)
        if with_lines:
            shutil.rmtree(where / "unpacked", ignore_errors=True)
            run(["dpkg-deb", "--extract", deb, where / "unpacked"])
        stamp.write_text(content)
        shutil.rmtree(work)
    return deb


def install(host: Host, deb: pathlib.Path) -> str:
    """Installs a package, or upgrades to it, and keeps changed settings. Returns what dpkg said."""
    shutil.copy(deb, host.path("/root") / "dhetcd.deb")
    done = host.exec(["dpkg", "-i", "--force-confold", "/root/dhetcd.deb"], timeout=300)
    return done.stdout + done.stderr
