# SPDX-License-Identifier: LGPL-2.1-or-later
"""The parts of tests/lab/lives that need no lab."""

import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lab"))

from life import events, shorten, writes  # noqa: E402

LIFE = "same-ca; backup dh1 boots; off dh2 dh3; timer; restore dh1 at=run.x.applied cut=dh1; on dh2; add dh1 dh4"


class Lives(unittest.TestCase):
    def test_events(self):
        self.assertEqual(events.to_text(events.parse(LIFE)), LIFE)
        for text in ("dance dh1", "add dh1", "off dh9", "backup dh1 cut=x"):
            self.assertRaises(ValueError, events.parse, text)

    def test_shorten(self):
        def first_wrong(lives):
            return next((life for life in lives if {"backup", "restore"} <= {event.verb for event in life}), None)

        shortest = shorten.shorten(events.parse(LIFE), first_wrong)
        self.assertEqual(events.to_text(shortest), "backup dh1 boots; restore dh1")

    def test_loss_by_restore(self):
        taken = [writes.Write(*row, 1) for row in (("saved", "dh1", 5, 1), ("later", "dh1", 15, 1),
                 ("restored", "dh1", 25, 2), ("returned", "dh2", 105, 1), ("in use", "dh2", 500, 1))]
        lost = writes.lost_by_restore(taken, [100], saved=10, began=20, ended=30)
        self.assertEqual({write.key for write in lost}, {"later", "returned"})

    def test_loss_by_rescue(self):
        taken = [writes.Write(key, host, time, 1, member) for key, host, time, member in (
            ("old", "dh2", 5, 2), ("last", "dh1", 10, 1), ("without", "dh2", 15, 2), ("rescued", "dh1", 101, 1),
            ("returned", "dh2", 105, 2), ("added again", "dh2", 150, 3))]
        lost = writes.lost_by_rescue(taken, [100], "dh1", began=20)
        self.assertEqual({write.key for write in lost}, {"last", "without", "returned"})
