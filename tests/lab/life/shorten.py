# SPDX-License-Identifier: LGPL-2.1-or-later
"""Cuts a wrong life down until no event, and no interruption of a job, can be left out."""

import dataclasses
import typing

from .events import Event

FirstWrong = typing.Callable[[list[list[Event]]], list[Event] | None]


def candidates(events: list[Event], size: int) -> list[list[Event]]:
    found = [events[:at] + events[at + size:] for at in reversed(range(0, len(events), size))]
    if size == 1:
        found += [[*events[:at], dataclasses.replace(event, at="", cut=""), *events[at + 1:]]
                  for at, event in enumerate(events) if event.at]
    return found


def shorten(events: list[Event], first_wrong: FirstWrong) -> list[Event]:
    """`first_wrong` returns one of the lives that is wrong in the same way, or None."""
    size = max(len(events) // 2, 1)
    while size > 0:
        shorter = first_wrong(candidates(events, size))
        if shorter is None:
            size //= 2
        else:
            events, size = shorter, min(size, max(len(shorter) // 2, 1))
    return events
