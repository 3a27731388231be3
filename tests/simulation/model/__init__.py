# SPDX-License-Identifier: LGPL-2.1-or-later
"""A model of everything that the worker calls during a change of the members. site.py shows its parts."""

from typing import Any

Json = dict[str, Any]

SECOND = 1_000_000  # all times are in microseconds
FOREVER = 10**9 * SECOND
CONFIGURATION_ID = "c1a2b3c4d"  # the name that Deephaven gives the cluster


class Refusal(Exception):
    """An error reply that the real etcd or dhetcdd would send too. The worker has to cope with it."""


class Violation(Exception):
    """The worker has broken a rule, so the case fails."""


def require(condition: object, violation: str) -> None:
    if not condition:
        raise Violation(violation)


def address_of(number: int) -> str:
    """Returns the address of dh1, dh2 and so on, which is the same as in the lab."""
    return f"10.128.1.{148 + number}"


def number_of(address_or_url: str) -> int:
    return int(address_or_url.removeprefix("https://").split(":")[0].rpartition(".")[2]) - 148


def client_url(number: int) -> str:
    return f"https://{address_of(number)}:2379"


def peer_url(number: int) -> str:
    return f"https://{address_of(number)}:2380"


def initial_cluster(numbers: list[int]) -> str:
    return ",".join(f"etcd-{number}={peer_url(number)}" for number in sorted(numbers))
