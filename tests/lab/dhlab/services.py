# SPDX-License-Identifier: LGPL-2.1-or-later
"""Which services monit supervises on which host of a lab."""

import dataclasses
import typing

if typing.TYPE_CHECKING:
    from .host import Host
    from .lab import Lab

ADMIN, QUERY_USER, MERGE_USER = "irisadmin", "dbquery", "dbmerge"
# The types of service, as monit's summary names them.
PROCESS, PROGRAM, REMOTE_HOST, FILESYSTEM = "Process", "Program", "Remote Host", "Filesystem"
LAST_QUERY_NODE = 3  # On the vendor's site the hosts after this one are merge nodes, without etcd and dhetcd.
SLOW_SECONDS = 3


@dataclasses.dataclass(frozen=True)
class Service:
    name: str
    account: str = ADMIN
    type: str = PROCESS
    is_slow: bool = False  # The daemon needs SLOW_SECONDS more to come up.
    is_passive: bool = False  # monit starts the daemon only when it is told to.

    @property
    def is_daemon(self) -> bool:
        return self.type != FILESYSTEM


FIRST_MEMBER = (Service("configuration_server"), Service("authentication_server"), Service("db_acl_write_server"))
OTHER_MEMBER = (Service("db_query_server"),)

INFRA_NODE = (*FIRST_MEMBER,
              Service("iris_controller", is_slow=True),
              Service("market feed", MERGE_USER),
              Service("log_aggregator_service", is_passive=True),
              Service("envoy", type=REMOTE_HOST),
              Service("db_space", type=FILESYSTEM))
QUERY_NODE = (Service("db_query_server", QUERY_USER, is_slow=True),
              Service("db_tdcp", QUERY_USER, PROGRAM))
MERGE_NODE = (Service("db_merge_server", MERGE_USER, is_slow=True),
              Service("db_tdcp", QUERY_USER, PROGRAM),
              Service("market feed", MERGE_USER))
OF_SITE = (*INFRA_NODE, *QUERY_NODE, *MERGE_NODE)

DAEMONS = tuple(dict.fromkeys(service.name for service in OF_SITE if service.is_daemon))


def of(lab: "Lab", host: "Host") -> tuple[Service, ...]:
    if not lab.has_deephaven(host):
        return ()
    if lab.site:
        if host.number == 1:
            return INFRA_NODE
        return QUERY_NODE if host.number <= LAST_QUERY_NODE else MERGE_NODE
    if lab.switches["monit"] != "unit" or host.number > lab.members_at_start:
        return ()
    return FIRST_MEMBER if host.number == 1 else OTHER_MEMBER
