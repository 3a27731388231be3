# SPDX-License-Identifier: LGPL-2.1-or-later
"""Lives that were wrong once, cut down."""

from life.events import parse
from life.living import Life, live_in
from support import LabCase


class ShortLife:
    lab_options = {"hosts": 4, "members": 3, "keys": 30, "meson_options": ["-Dfailpoints=true"]}
    seconds = 150

    def live(self, events):
        """Returns the operator's commands and their answers. Fails if an event had to be skipped."""
        lines = []
        try:
            live_in(self.lab, Life(self.lab.name, parse(events)), lines.append)
        finally:
            print(*lines, sep="\n")
        said = "\n".join(lines)
        self.assertNotIn("not possible:", said)
        return said


class Clone(ShortLife, LabCase):
    def test_its_job_leaves_production_alone(self):
        self.live("defrag dh1; clone dh1 dh4; defrag dh4; timer")


class RebuiltMember(ShortLife, LabCase):
    lab_options = {**ShortLife.lab_options, "hosts": 3}

    def test_it_stays_while_no_etcd_answers(self):
        self.live("purge dh3; off dh3; remove dh1 dh3; on dh3; page-add dh1 dh3; install dh3; timer; patch dh3")


class FormerMember(ShortLife, LabCase):
    def test_it_is_stopped_once(self):
        """A later job leaves it alone. Its journal has the cluster ID mismatch of its return."""
        said = self.live("backup dh1; off dh3; restore dh1; on dh3; add dh1 dh4")
        self.assertNotIn("cluster-id-mismatch", said)
        self.assertIn("initial-cluster-state: existing\n", self.lab.read("dh3", "/etc/etcd/dh/latest/config.yaml"))


class ExpiredFormerMember(ShortLife, LabCase):
    lab_options = {**ShortLife.lab_options, "hosts": 2, "members": 2}

    def test_its_certificate_is_no_finding(self):
        said = self.live("same-ca; state dh1 name=server-expired; off dh2; rescue dh1")
        self.assertIn("the state is made", said)
        self.assertNotIn("dh2# dhetcd renew", said)


class JobOfFormerMember(ShortLife, LabCase):
    def test_it_is_rolled_back(self):
        said = self.live("same-ca; remove dh1 dh3; add dh3 dh4; defrag dh1; rollback dh3")
        self.assertRegex(said, r"dhetcd rollback .* -> 0 ")


class TakeoverByLearner(ShortLife, LabCase):
    lab_options = {**ShortLife.lab_options, "hosts": 2, "members": 1}

    def test_the_only_member_returns(self):
        said = self.live("same-ca; add dh1 dh2 at=run.start.applied cut=dh1; doctor dh2; on dh1")
        self.assertRegex(said, r"--takeover .* -> 11 ")


class TakeoverByRemovedMember(ShortLife, LabCase):
    seconds = 250
    lab_options = {**ShortLife.lab_options, "hosts": 2, "members": 2}

    def test_the_member_that_stays_returns(self):
        said = self.live("same-ca; remove dh1 dh2 at=forward.remove-stop.after-intent cut=dh1; defrag dh2; on dh1")
        self.assertRegex(said, r"--takeover .* -> 11 ")


class EndedAddition(ShortLife, LabCase):
    lab_options = {**ShortLife.lab_options, "hosts": 2, "members": 2}

    def test_the_former_member_learns_of_it(self):
        """At its first return, dhetcdd has never run on dh2."""
        # A retry while both hosts are up would end the stuck job before the restore does.
        for host in self.lab.hosts:
            self.hold_recovery_timer(host.name, persistent=True)
        said = self.live("same-ca; off dh2; rescue dh1; backup dh1; on dh2; "
                         "add dh1 dh2 at=run.start.after-intent cut=dh1; doctor dh2; on dh1; off dh2; restore dh1")
        self.assertRegex(said, r"dhetcd restore \w+ \w+ -> 0 ")
