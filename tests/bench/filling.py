# SPDX-License-Identifier: LGPL-2.1-or-later
"""Fills a lab's etcd with keys until its database has a given size."""

import os

from dhlab import Lab, grpc
from dhlab.client import Client

REQUEST_BYTES = 50_000  # The lab's client sends no larger request.
REQUEST_KEYS = 120


def database_bytes(client: Client) -> int:
    return dict(grpc.fields(client.call("Maintenance/Status")))[3]


def fill(lab: Lab, mib: int, value_bytes: int) -> int:
    """Returns the number of keys that it has written."""
    client, keys, value = Client(lab), 0, os.urandom(value_bytes // 2).hex()
    batch = max(1, min(REQUEST_KEYS, REQUEST_BYTES // (value_bytes + 32)))
    while database_bytes(client) < mib << 20:
        for _ in range(50):
            client.put_many([(f"/bench/{keys + n}", value) for n in range(batch)], timeout=60)
            keys += batch
    client.close()
    return keys
