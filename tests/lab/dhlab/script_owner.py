# SPDX-License-Identifier: LGPL-2.1-or-later
"""Applies the switch script_owner to a running host."""

from . import services
from .host import Host

TRUST = "/etc/dhetcd/dhetcd.conf.d/10-lab-trust.conf"


def apply(host: Host, value: str) -> None:
    """With "admin", the host is configured as if an operator had agreed to trust that user."""
    if host.lab.has_deephaven(host):
        host.exec(["chown", "-hR", "root:" if value == "root" else f"{services.ADMIN}:", "/usr/illumon"])
    if value == "admin" and host.lab.has_dhetcd(host):
        host.write(TRUST, "[scripts]\nWritableByOthers=yes\n")
    else:
        host.exec(["rm", "-f", TRUST])
