# SPDX-License-Identifier: LGPL-2.1-or-later
"""The calls of the worker, and their names."""

import base64
import json
import os
import re
from typing import Literal, NamedTuple

from model import Json, local, logins, number_of
from model.installer import PHASES
from model.site import Site

from . import protobuf

Service = Literal["host", "etcd", "disk", "installer", "ssh"]


class Call(NamedTuple):
    name: str  # STAGE/HOST/SERVICE.METHOD/N
    stage: str  # the step, "undo", "conclude", or the worker's verb before its first step
    host: int
    service: Service
    method: str  # for "disk", the file that is synced
    message: Json

    def request(self) -> Json:
        if self.service == "host":
            return json.loads(self.message["request"])
        return protobuf.read_request(self.method, base64.b64decode(self.message["request"]))

    def is_installer_phase(self) -> bool:
        return self.service == "installer" and self.method in PHASES

    def starts_services(self) -> bool:
        return self.method == "monit-start" or (self.method == "StartProcesses" and not self.request().get("member"))

    def starts_member(self) -> bool:
        return self.method == "StartProcesses" and not self.starts_services()

    def logs_in(self) -> bool:
        return self.service == "ssh" or (self.host != local.HOST and self.message.get("connected") is False)


def identify(site: Site, message: Json) -> tuple[int, Service, str]:
    """Returns the host, the service and the method of a call."""
    if argv := message.get("argv"):
        if argv[0] == "ssh":
            return number_of(argv[-2]), "ssh", logins.identify(argv[-1])
        return local.HOST, "installer", site.installer.identify(argv)

    service, target = message["service"], message["target"]
    if service == "disk":
        return local.HOST, service, name_of_file(target)
    return local.HOST if target == "local" else number_of(target), service, message["method"]


def name_of_file(path: str) -> str:
    """Returns a name without random parts. A record of the job log is named after its type, as in "log-intent"."""
    name = re.sub(r"\.dhetcd-\w{6}$", "", path.removesuffix(" (deleted)").rpartition("/")[2])
    if name == local.LOG.name:
        record = next(local.newest_records(), {})
        return "-".join(["log", *(record[field] for field in ("type", "key") if field in record)])
    return "directory" if os.path.isdir(path) else name
