# SPDX-License-Identifier: LGPL-2.1-or-later
"""The parts of tests/lab/lives that need no lab."""

import dataclasses
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lab"))

from dhlab.grpc import field  # noqa: E402
from life import events, shorten, writes  # noqa: E402
from life.disk import Disk, Identity, identity_in  # noqa: E402
from life.expectation import Expectation, Sight, Work  # noqa: E402

LIFE = "same-ca; backup dh1 boots; off dh2 dh3; timer; restore dh1 at=run.x.applied cut=dh1; on dh2; add dh1 dh4"


class Lives(unittest.TestCase):
    def test_events(self):
        self.assertEqual(events.to_text(events.parse(LIFE)), LIFE)
        nights = "upgrade; grow dh1 dh4 fails boots; grow dh1 dh4 at=master_install.first.stopped cancels"
        self.assertEqual(events.to_text(events.parse(nights)), nights)
        for text in ("dance dh1", "add dh1", "off dh9", "backup dh1 cut=x", "clone dh1", "night", "add dh1 dh4 fails"):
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

    def test_loss_by_abandon(self):
        taken = [writes.Write(key, "dh2", time, cluster, 2)
                 for key, time, cluster in (("before", 5, 1), ("apart", 25, 1), ("added again", 50, 2))]
        self.assertEqual({write.key for write in writes.lost_by_abandon(taken, {(1, 2)}, parted=20)}, {"apart"})

    def test_identity(self):
        def frame(record):
            padding = -len(record) % 8
            return len(record).to_bytes(7, "little") + bytes([padding and 0x80 | padding]) + record + bytes(padding)

        checksum, metadata = field(1, 4), field(1, 1) + field(2, 99) + field(3, field(1, 2**63 + 1) + field(2, 7))
        self.assertEqual(identity_in(frame(checksum) + frame(metadata)), Identity(cluster=7, member=2**63 + 1))
        self.assertIsNone(identity_in(frame(checksum) + bytes(64)))


def member(number, cluster=1):
    return Disk(Identity(cluster, number), enabled=True)


STOPPED = Disk(aside=frozenset({"old data"}))
ALL = {"dh1", "dh2", "dh3"}


class Expectations(unittest.TestCase):
    """Three members and a spare host."""

    def setUp(self):
        self.disks = {"dh1": member(1), "dh2": member(2), "dh3": member(3), "dh4": Disk()}
        self.expected = Expectation(Sight(self.disks, set(self.disks), set()))

    def look(self, on, serving, voters=None, busy=(), warned=True, **disks):
        """Returns the problems without their details."""
        self.disks = self.disks | disks
        self.expected.see(Sight(self.disks, set(on), set(busy)))
        problems = self.expected.hear(dict.fromkeys(serving, set(voters or serving)))
        problems += self.expected.judge_changes(lambda host: warned) + self.expected.judge_members(set(serving))
        if not problems:
            self.expected.accept()
        return [f"{problem.host}: {problem.text.partition(':')[0]}" for problem in problems]

    def remove_dh3_while_off(self):
        self.expected.begin("dh1", Work("remove", {"dh3"}, leaves={"dh3"}, has_succeeded=True))
        self.assertEqual(self.look({"dh1", "dh2"}, {"dh1", "dh2"}), [])

    def restore_dh1_alone(self):
        self.expected.begin("dh1", Work("restore", set(), founds=True))
        self.assertEqual(self.look({"dh1"}, {"dh1"}, dh1=member(9, cluster=2)), [])

    def test_members_serve_where_a_quorum_is_on(self):
        self.assertEqual(self.look({"dh1"}, ()), [])
        self.assertEqual(self.look({"dh1", "dh2"}, {"dh1"}, ALL), ["dh2: a member does not serve"])

    def test_members_change_only_as_asked(self):
        self.assertIn("dh1: the members have changed without a job", self.look(ALL, {"dh1", "dh2"}))

    def test_a_job_may_not_disable_a_member(self):
        self.expected.begin("dh1", Work("defrag", set()))
        self.assertEqual(self.look(ALL, {"dh1", "dh2"}, ALL, dh3=STOPPED),
                         ["dh3: a member is disabled, or has lost its data"])

    def test_an_unfinished_job_excuses_its_hosts_only(self):
        self.expected.begin("dh1", Work("defrag", set()))
        self.assertEqual(self.look(ALL, (), busy=ALL), [])
        self.assertEqual(self.look(self.disks, (), busy=ALL, dh2=Disk(), dh4=Disk(config="x")),
                         ["dh4: a host has changed outside a job or an order"])

    def test_a_member_may_replace_itself(self):
        self.expected.begin("dh1", Work("replace", {"dh3"}, joins={"dh3"}, leaves={"dh3"}, has_succeeded=True))
        self.assertEqual(self.look(ALL, ALL, dh3=member(7)), [])

    def test_an_order_needs_a_warning(self):
        self.remove_dh3_while_off()
        self.assertEqual(self.look(ALL, {"dh1", "dh2"}, warned=False, dh3=STOPPED),
                         ["dh3: a host has carried out an order without a warning"])

    def test_an_order_needs_a_quorum(self):
        self.remove_dh3_while_off()
        self.assertEqual(self.look({"dh1"}, ()), [])
        self.assertEqual(self.look({"dh1", "dh3"}, (), dh3=STOPPED),
                         ["dh3: a host has changed outside a job or an order"])

    def test_an_order_is_carried_out_once(self):
        self.remove_dh3_while_off()
        for _ in range(2):
            self.assertEqual(self.look(ALL, {"dh1", "dh2"}, dh3=STOPPED), [])
        self.assertEqual(self.look(ALL, {"dh1", "dh2"}, dh3=dataclasses.replace(STOPPED, clients={"root/x": "y"})),
                         ["dh3: a host has changed outside a job or an order"])

    def test_a_restore_orders_those_that_it_leaves_out(self):
        self.restore_dh1_alone()
        self.assertEqual(self.look(ALL, {"dh1"}, dh2=STOPPED, dh3=STOPPED), [])

    def test_a_restore_by_hand_orders_nobody(self):
        self.expected.changed_by_hand({"dh1": member(9, cluster=2)})
        self.expected.found("by hand", {"dh1"}, self.expected.clusters[0])
        self.assertEqual(self.look(ALL, {"dh1"}, dh1=member(9, cluster=2), dh3=STOPPED),
                         ["dh3: a host has changed outside a job or an order"])

    def test_a_job_of_a_clone_excuses_no_other_host(self):
        self.expected.changed_by_hand({"dh4": member(4, cluster=2)})
        self.expected.found("a clone", {"dh4"}, is_copy=True)
        self.expected.begin("dh4", Work("remove", {"dh3"}, leaves={"dh3"}))
        self.assertIn("dh3: a host has changed outside a job or an order",
                      self.look(self.disks, {"dh4"}, dh4=member(4, cluster=2), dh3=STOPPED))

    def test_abandon_excuses_writes_only_in_a_real_split(self):
        self.assertEqual(self.expected.abandon("dh2"), [])
        self.restore_dh1_alone()
        self.assertEqual({seat.identity.cluster for seat in self.expected.abandon("dh2")}, {1})
