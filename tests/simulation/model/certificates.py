# SPDX-License-Identifier: LGPL-2.1-or-later
"""Real certificates and a real configuration package, because the worker parses both.

The rest of the model knows a CA only by its name. The members' certificates are from the CA "old", and the generator
issues those of the new nodes from the CA "new".
"""

import functools
import io
import subprocess
import tarfile
import tempfile
from collections.abc import Iterable

from . import CONFIGURATION_ID, address_of, initial_cluster, peer_url

AUTHORITIES: dict[str, str] = {}
SERVERS: dict[tuple[str, int], str] = {}


def generate(hosts: int) -> None:
    with tempfile.TemporaryDirectory() as directory:
        def openssl(*arguments: str) -> str:
            return subprocess.run(["openssl", *arguments], cwd=directory, check=True, capture_output=True, text=True,
                                  timeout=60).stdout

        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout"]
        openssl("req", *key, "server.key", "-subj", "/CN=server", "-out", "request")
        for ca in ("old", "new"):
            openssl("req", "-x509", *key, "ca.key", "-subj", f"/CN={ca}", "-days", "999", "-out", "ca.crt")
            AUTHORITIES[ca] = openssl("x509", "-in", "ca.crt")
            for number in range(1, hosts + 1):
                with open(f"{directory}/names", "w", encoding="ascii") as names:
                    print(f"subjectAltName=IP:{address_of(number)}", file=names)
                SERVERS[ca, number] = openssl("x509", "-req", "-in", "request", "-CA", "ca.crt", "-CAkey", "ca.key",
                                              "-set_serial", str(number), "-days", "999", "-extfile", "names")


def bundle(names: Iterable[str]) -> str:
    return "".join(AUTHORITIES[name] for name in sorted(names))


def names_in(pem: str) -> frozenset[str]:
    return frozenset(name for name, certificate in AUTHORITIES.items() if certificate in pem)


@functools.cache
def package(*numbers: int) -> bytes:
    """Returns the generator's package after dhetcd-host has added the members' CA to it."""
    files = {"client/root/cacert": bundle(AUTHORITIES), "server/ca.crt": bundle(AUTHORITIES)}
    for number in numbers:
        files[f"server/{number}/peer.crt"] = SERVERS["new", number]
        files[f"server/{number}/config.yaml"] = f"""\
name: etcd-{number}
initial-advertise-peer-urls: {peer_url(number)}
initial-cluster: {initial_cluster(list(numbers))}
initial-cluster-token: {CONFIGURATION_ID}
peer-transport-security:
  cert-file: /etc/etcd/dh/latest/ssl/peer.crt
  trusted-ca-file: /etc/etcd/dh/latest/ssl/ca.crt
"""

    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:gz") as archive:
        for name, text in files.items():
            entry = tarfile.TarInfo(f"dh-etcd/{name}")
            entry.size = len(text)
            archive.addfile(entry, io.BytesIO(text.encode()))
    return packed.getvalue()
