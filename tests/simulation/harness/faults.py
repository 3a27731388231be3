# SPDX-License-Identifier: LGPL-2.1-or-later
"""The calls of the worker, and the faults that can hit them."""

import base64
import json
from collections.abc import Callable
from signal import SIGKILL, SIGTERM
from typing import Literal, NamedTuple

from model import Json
from model.etcd import MEMBERSHIP_CHANGES, Cluster

from . import protobuf


class Call(NamedTuple):
    name: str  # STAGE/HOST/SERVICE.METHOD/N
    stage: str  # the step, "undo", or the worker's verb before its first step
    host: int
    service: Literal["host", "etcd", "disk"]
    method: str  # for "disk", the file that is synced
    message: Json

    def request(self) -> Json:
        if self.service == "host":
            return json.loads(self.message["request"])
        return protobuf.read_request(self.method, base64.b64decode(self.message["request"]))


class Fault(NamedTuple):
    request: Literal["delivered", "rejected", "delayed"] = "delivered"
    loses_reply: bool = False
    signal: int = 0  # arrives before the worker has read the reply
    victim: Callable[[Cluster, Call], int | None] | None = None  # selects an etcd that dies after the call

    def applies(self, etcd: Cluster, call: Call) -> bool:
        if self.request == "delayed":
            return call.method in MEMBERSHIP_CHANGES
        if self.victim:
            return self.victim(etcd, call) is not None
        return not (self.loses_reply and call.service == "disk")


def running_learner(etcd: Cluster, call: Call) -> int | None:
    """No check can notice a death just before the promotion, so a learner dies only while the worker writes its log."""
    if call.service != "disk":
        return None
    return min(etcd.processes.keys() - etcd.voters(), default=None)


def other_voter(etcd: Cluster, call: Call) -> int | None:
    """A voter fails during the rolling restart, when restarting the next one would cost the quorum."""
    if call.method not in ("Configure", "ManageUnit") or call.stage != "trust-new-ca":
        return None
    return max(etcd.voters() - {etcd.leader, call.host}, default=None)


NO_FAULT = Fault()
FAULTS = {
    "fail": Fault(request="rejected"),
    "lost": Fault(loses_reply=True),
    "crash": Fault(signal=SIGKILL),
    "cancel": Fault(signal=SIGTERM),
    "late": Fault(request="delayed"),
    "late-crash": Fault(request="delayed", signal=SIGKILL),
    "learner-dies": Fault(victim=running_learner),
    "voter-stops": Fault(victim=other_voter),
}
