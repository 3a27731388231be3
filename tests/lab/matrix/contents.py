# SPDX-License-Identifier: LGPL-2.1-or-later
"""The hosts' files after a commit: as an undisturbed one leaves them, and as each host's own package has them."""

import hashlib
import io
import tarfile
import typing

PACKAGE = "/etc/sysconfig/deephaven/etcd/dh_etcd_config.tgz"
# Whose content the generator makes anew each time: the new member's certificates, and with a new CA what trusts it.
CERTIFICATES = {"peer.crt", "peer.key", "server.crt", "server.key"}
AUTHORITIES = {"ca.crt", "ca.key", "cacert"}


class Succeeded(typing.NamedTuple):
    """What of the files each commit leaves alike, and how long it takes."""
    files: dict
    seconds: float


def layout(lab, states):
    """{host: {path: facts}}: what is the same after each commit, which is all but times and what is made anew. A member
    keeps its certificates."""
    anew = {PACKAGE.rsplit("/", 1)[-1]} | (AUTHORITIES if lab.switches["ca"] == "new" else set())

    def facts(host, path, entry):
        changing = path.rsplit("/", 1)[-1] in (anew | CERTIFICATES if lab.host(host) in lab.added else anew)
        dropped = ("mtime_ns", "sha256", "size") if changing else ("mtime_ns",)
        return {k: v for k, v in entry.items() if k not in dropped}
    return {name: {path: facts(name, path, entry) for path, entry in state["files"].items()} for name, state in states.items()}


def packages(lab):
    """The digests of the hosts' packages."""
    return {hashlib.sha256(h.path(PACKAGE).read_bytes()).hexdigest() for h in lab.hosts}


def below(top):
    return {str(p.relative_to(top)): p.read_bytes() for p in top.rglob("*") if p.is_file()}


def differs(have, wanted, where):
    return [f"{where}/{name}" for name in sorted(have.keys() | wanted.keys()) if have.get(name) != wanted.get(name)]


def of_package(host):
    """Paths of the new host that are not what its package has for it; config.yaml has the present members."""
    with tarfile.open(fileobj=io.BytesIO(host.path(PACKAGE).read_bytes())) as tar:
        files = {m.name: tar.extractfile(m).read() for m in tar.getmembers() if m.isfile()}

    def part(name):
        return {path.removeprefix(name): data for path, data in files.items()
                if path.startswith(name) and not path.endswith(("/.dhadmin", "/config.yaml"))}
    server, client = "/etc/etcd/dh/latest", "/etc/sysconfig/deephaven/etcd/client"
    unpacked = below(host.path(server, follow=True))
    unpacked.pop("config.yaml")
    return (differs(unpacked, part(f"dh-etcd/server/{host.number}/"), server)
            + differs(below(host.path(client)), part("dh-etcd/client/"), client))
