# SPDX-License-Identifier: LGPL-2.1-or-later
"""What the vendor stand-ins leave open, and the ways in which they can break."""

import re

from .errors import LabError
from .services import DAEMONS

# Name: (values, default, meaning). Every value None means free text.
SWITCHES = {
    "ca": (("new", "same"), "new", "config_generator.sh makes new keys, or keeps its own"),
    "tls": (("one-ca", "two-cas", "intermediate", "self-signed", "self-signed-leaf", "one-cert", "auto-tls",
             "no-key-ids"), "one-ca", "who issues the certificates of the client port and of the peers"),
    "authority": (("fixed", "new"), "fixed", "the name that clients expect of every server is the same at each run "
                                             "of the generator, or a new one"),
    "client_files": (("documented", "old"), "documented", "cacert, cert, key, authority and one endpoint a line, or "
                                                          "cacert.pem, cert.pem, key.pem and commas"),
    "client_links": (("none", "shared"), "none", "endpoints and cacert of a client are files, or links to shared ones"),
    "id_length": (("9", "8"), "9", "characters of the cluster ID"),
    "latest": (("relative", "absolute"), "relative", "kind of the link /etc/etcd/dh/latest"),
    "client_auth": (("password", "cert"), "password", "clients log in with passwords or with "
                                                      "certificates"),
    "root_client": (("members", "all", "none", "first"), "members",
                    "hosts that get the root client; with first, the installer leaves it only on the first server"),
    "script_owner": (("root", "admin", "admin-untrusted"), "root",
                     "owner of /usr/illumon; with admin, dhetcd has already been told to trust that user"),
    "packager": (("plain", "elaborate"), "plain", "config_packager.sh only unpacks, or also makes backups and unpacks "
                                                  "every member's config-N.yaml"),
    "generator_state": (("new", "existing"), "new", "initial-cluster-state that the generator "
                                                    "writes"),
    "data_dir": (("parent", "full", "none", "wrong-owner"), "parent",
                 "what unpackage-server makes below /var/lib/etcd/dh"),
    "writes": (("own", "elsewhere"), "own", "what the scripts write to: what they are for, or "
                                            "also /var/opt/deephaven"),
    "unit_type": (("notify", "simple"), "notify", "Type= of dh-etcd.service"),
    "unit_exec": (("direct", "bash", "ionice", "env", "script-exec", "script"), "direct",
                  "ExecStart= runs etcd directly, through another program, or by a script with or without exec"),
    "unit_restart": (("on-failure", "always"), "on-failure", "Restart= of dh-etcd.service"),
    "http_port": (("shared", "separate"), "shared", "etcd serves HTTP on its gRPC port, or only on 127.0.0.1:2382"),
    "monit": (("none", "unit"), "none", "Debian's monit supervises stand-ins of Deephaven's processes; only with `up`"),
    "installer": (("keeps", "stops", "upgrades"), "keeps", "master_install.sh leaves the processes alone, stops them "
                                                           "until its successful end, or also brings another version"),
    "installer_clients": (("keeps", "rewrites"), "keeps", "master_install.sh leaves unchanged client files alone, or "
                                                          "writes them again in each run"),
    "installer_takes": (("seconds", "minutes"), "seconds", "how long master_install.sh works on the servers after it "
                                                           "has stopped Deephaven"),
}
SCRIPTS = ("config_generator", "config_packager.unpackage-server",
           "config_packager.unpackage-client", "enable_dh_etcd_systemd", "etcdctl",
           "master_install", "installer_jar", "install_etcd")
PROCESSES = DAEMONS
MODES = ("fail", "hang", "slow", "stderr", "half", "half-fail", "half-hang")


def checked(given):
    """The switches with their defaults; an unknown name or value is refused."""
    for name, value in given.items():
        if name not in SWITCHES:
            raise LabError(f"no switch named '{name}': use {', '.join(SWITCHES)}")
        if str(value) not in SWITCHES[name][0]:
            raise LabError(f"{name} cannot be '{value}': use {' or '.join(SWITCHES[name][0])}")
    return {n: str(given.get(n, default)) for n, (_, default, _) in SWITCHES.items()}


def check_break(script, mode):
    if script not in SCRIPTS + PROCESSES:
        raise LabError(f"no script named '{script}': use {', '.join(SCRIPTS + PROCESSES)}")
    if script in PROCESSES:
        if not re.fullmatch(r"fail|slow(-\d+)?|crash(-[1-9]\d*)?", mode):
            raise LabError(f"a process has no mode named '{mode}': use fail, slow, slow-SECONDS, crash, crash-SECONDS")
    elif not re.fullmatch(rf"(trial-|late-)?({'|'.join(MODES)}|slow-\d+)", mode):
        raise LabError(f"no mode named '{mode}': use {', '.join(MODES)}, slow-SECONDS")


def edit(text, changes):
    """The stand-ins' KEY=value file with keys set, or taken out where the value is None."""
    lines = [x for x in text.splitlines() if x.split("=")[0] not in changes]
    lines += [f"{k}={v}" for k, v in changes.items() if v is not None]
    return "\n".join(lines) + "\n"
