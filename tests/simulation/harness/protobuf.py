# SPDX-License-Identifier: LGPL-2.1-or-later
"""Converts between gRPC frames and dictionaries, for the messages in src/etcd/etcd.proto."""

import functools
import re
from collections.abc import Iterator
from itertools import islice

from model import Json

from . import TREE

VARINT, LENGTH = 0, 2
PREFIX_SIZE = 5
SOURCE = re.sub(r"//.*", "", (TREE / "src/etcd/etcd.proto").read_text())
MESSAGES = {
    message: {name: (int(number), kind, bool(repeated))
              for repeated, kind, name, number in re.findall(r"(repeated )?(\w+) (\w+) = (\d+);", fields)}
    for message, fields in re.findall(r"message (\w+) \{(.*?)\}", SOURCE, re.DOTALL)
}


@functools.cache
def varint(value: int) -> bytes:
    return bytes([value]) if value < 0x80 else bytes([value & 0x7F | 0x80]) + varint(value >> 7)


def read_varint(data: Iterator[int]) -> int:
    """Returns 0 at the end of the data."""
    byte = next(data, 0)
    return byte if byte < 0x80 else byte & 0x7F | read_varint(data) << 7


def encode(message: str, fields: Json) -> bytes:
    parts = []
    for name, values in fields.items():
        number, kind, repeated = MESSAGES[message][name]
        for value in values if repeated else [values]:
            if isinstance(value, int):
                parts += [varint(number << 3 | VARINT), varint(value)]
                continue
            if kind != "bytes":
                value = value.encode() if kind == "string" else encode(kind, value)
            parts += [varint(number << 3 | LENGTH), varint(len(value)), value]
    return b"".join(parts)


def write_response(method: str, fields: Json) -> bytes:
    body = encode(f"{method}Response", fields)
    return len(body).to_bytes(PREFIX_SIZE, "big") + body


def read_request(method: str, frame: bytes) -> Json:
    """No request contains another message."""
    known = {number: (name, *rest) for name, (number, *rest) in MESSAGES[f"{method}Request"].items()}
    data = iter(frame[PREFIX_SIZE:])
    fields: Json = {}
    while tag := read_varint(data):
        name, kind, repeated = known[tag >> 3]
        value = read_varint(data) if tag & 7 == VARINT else bytes(islice(data, read_varint(data)))
        if kind == "string":
            value = value.decode()
        fields[name] = [*fields.get(name, []), value] if repeated else value
    return fields
