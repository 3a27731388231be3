# SPDX-License-Identifier: LGPL-2.1-or-later
"""Carries each call to the model, with the delays and errors that an outage causes."""

import base64
import errno
import json

from model import SECOND, Json, Refusal, address_of, logins
from model.etcd import NoLeader
from model.site import Site

from . import protobuf
from .calls import Call

CALL_DURATION = 10_000
SSH_CONNECT_TIMEOUT = 10 * SECOND
SSH_ALIVE_TIMEOUT = 20 * SECOND
SSH_FAILED = 255
REQUEST_TIMEOUT = 7 * SECOND  # for which etcd holds a request while it has no leader
START_TIMEOUT = 110 * SECOND  # for which a host waits until its etcd is ready


def error_reply(call: Call, text: str) -> Json:
    if call.service == "disk":
        return {"errno": errno.EIO}
    if call.service in ("installer", "ssh"):
        return {"status": 1, "text": text}
    return {"error": "org.dhetcd1.Error.Failed" if call.service == "host" else "14", "text": text}  # 14: UNAVAILABLE


def failed_login(call: Call, text: str) -> Json:
    if call.service == "ssh":
        return {"status": SSH_FAILED, "text": text}
    return {"errno": errno.ECONNRESET, "no_login": True, "ssh": text}


class Network:
    def __init__(self, site: Site) -> None:
        self.site = site
        self.etcd = site.etcd
        self.delayed: list[tuple[int, Call | int]] = []  # a late request, or the number of a member to start

    # ---- time ----

    def wait_until(self, usec: int) -> None:
        self.etcd.now = max(self.etcd.now, usec)
        if self.etcd.outage.since:
            self.etcd.elect()
        while self.delayed and self.delayed[0][0] <= self.etcd.now:
            _, event = self.delayed.pop(0)
            if isinstance(event, Call):
                self.serve(event)
            elif event not in self.etcd.processes:
                self.site.hosts[event - 1].start_etcd()
                self.etcd.processes[event].behind_until = 0

    def pass_time(self, usec: int) -> None:
        self.wait_until(self.etcd.now + usec)

    def wait_for_leader(self, deadline: int) -> bool:
        if not self.etcd.leader:
            self.wait_until(min(self.etcd.outage.until, deadline))
        return bool(self.etcd.leader)

    # ---- calls ----

    def deliver(self, call: Call) -> Json:
        if call.service == "disk":
            return {}
        if self.etcd.is_cut_off(call.host) and (failure := self.wait_for_host(call)):
            self.etcd.outage.noticed |= not self.etcd.is_gone(call.host)
            return failure
        if call.service == "host" and call.host > len(self.site.hosts):
            return failed_login(call, "Host key verification failed.")

        reply = self.serve(call)
        if call.method in ("Enable", "ManageUnit") and not self.wait_for_leader(self.etcd.now + START_TIMEOUT):
            return error_reply(call, "dh-etcd.service has not become ready")
        return reply

    def wait_for_host(self, call: Call) -> Json | None:
        """Packets vanish, and TCP sends them again after ever longer pauses. Returns None if one arrives in time."""
        now, deadline = self.etcd.now, call.message["deadline"]
        arrival, pause = now, SECOND if call.logs_in() else SECOND // 5
        while arrival < (deadline + SECOND if self.etcd.is_gone(call.host) else self.etcd.outage.until):
            arrival, pause = arrival + pause, 2 * pause

        limit = deadline
        if call.service != "etcd":
            limit = min(deadline, now + (SSH_CONNECT_TIMEOUT if call.logs_in() else SSH_ALIVE_TIMEOUT))
        self.wait_until(min(arrival, limit))

        if arrival <= limit:
            return None
        if limit == deadline:
            return {"errno": errno.ETIMEDOUT, "no_login": True}
        if call.logs_in():
            return failed_login(call, f"ssh: connect to host {address_of(call.host)} port 22: Connection timed out")
        return {"errno": errno.ECONNRESET, "ssh": f"Timeout, server {address_of(call.host)} not responding."}

    def serve(self, call: Call) -> Json:
        site = self.site
        try:
            if call.service == "host":
                return {"answer": json.dumps(site.hosts[call.host - 1].serve(call.method, call.request()))}
            if call.service == "etcd":
                return {"answer": base64.b64encode(self.ask_etcd(call)).decode()}
            if call.service == "installer":
                return site.installer.serve(call.method, call.message["argv"])
            return logins.serve(site.deephaven, call.host, call.method, call.message["argv"][-1])
        except Refusal as refusal:
            return error_reply(call, str(refusal))
        except ConnectionRefusedError:
            return {"errno": errno.ECONNREFUSED}
        except TimeoutError:
            return {"errno": errno.ETIMEDOUT}
        except NoLeader:
            if self.wait_for_leader(min(call.message["deadline"], self.etcd.now + REQUEST_TIMEOUT)):
                return self.serve(call)
            return error_reply(call, "etcdserver: request timed out")

    def ask_etcd(self, call: Call) -> bytes:
        if call.method in ("metrics", "version", "health"):
            metrics = self.etcd.metrics(call.host)  # The worker ignores the body of /version.
            health = json.dumps({"health": "true" if self.etcd.leader else "false"})
            return (health if call.method == "health" else metrics).encode()
        if call.message["needs_leader"] and not self.etcd.leader and call.host in self.etcd.processes:
            raise Refusal("etcdserver: no leader")
        answer = self.etcd.serve(call.host, call.method, call.request(), call.message["token"])
        return protobuf.write_response(call.method, answer)
