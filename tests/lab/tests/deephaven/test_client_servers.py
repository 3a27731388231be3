# SPDX-License-Identifier: LGPL-2.1-or-later
"""Servers that are only etcd clients are reported if they cannot reach a member, or could not be checked."""

import json

from fixtures.client_servers import SERVER, tasks
from fixtures.installer import AT
from fixtures.site import NEW, SiteCase

TASK = "client-unreachable"
ENDPOINTS = [f"{node}:2379" for node in NEW]


def results(job):
    """Maps each server to the endpoints that it cannot reach, or to None if it was not checked."""
    return {server["host"]: None if "not_checked" in server else server.get("unreachable", [])
            for server in job["client_servers"]}


class ClientFirewall(SiteCase):
    seconds = 180

    def block(self, host, verdict):
        self.typed(f"""nft add table inet clients
            nft add chain inet clients incoming '{{ type filter hook input priority 0; }}'
            nft add rule inet clients incoming ip saddr {SERVER} tcp dport 2379 {verdict}""", host=host)

    def notes_about_server(self, *options):
        plan = json.loads(self.dhetcd("plan", "--json=short", *options, *NEW).stdout)
        return [note for note in plan["hazards"] if SERVER in note]

    def test_before_and_after_grow(self):
        """A reset looks like a node without etcd, so only the check after the job finds the firewall of dh3."""
        self.assertEqual(self.notes_about_server(AT), [])
        self.block("dh2", "drop")
        self.block("dh3", "reject with tcp reset")

        note, = self.notes_about_server(AT)
        self.assertEqual([endpoint in note for endpoint in ENDPOINTS], [True, False])
        self.assertIn(ENDPOINTS[0], self.said("schedule", "--on=2098-01-01", AT, *NEW))
        self.said("unschedule", NEW[0])
        self.assertEqual(results(self.ends("rehearse", AT, *NEW)), {SERVER: ENDPOINTS[:1]})

        logins = self.lab.journal("dh4", "-u", "ssh")
        note, = self.notes_about_server(AT, "--no-ssh-check")
        self.assertNotIn(ENDPOINTS[0], note)
        self.assertEqual(self.lab.journal("dh4", "-u", "ssh"), logins)

        self.clients_work = False
        job = self.grow()
        self.assert_voters(3)
        self.assertEqual(results(job), {SERVER: ENDPOINTS})
        self.assertIn(TASK, tasks(job))
        labels = [line["label"] for line in job["account"]]
        self.assertEqual(labels[labels.index("Cluster") + 1], "Warning")

    def test_add_and_later_install(self):
        """An addition without the installer has no login on the server. The installer run that follows has one."""
        self.lab.make_ready("dh2", "dh3")
        self.block("dh3", "reject with icmpx admin-prohibited")
        self.assertEqual(len(self.notes_about_server()), 1)

        job = self.ends("add", *NEW)
        self.assertEqual(results(job), {SERVER: None})
        self.assertNotIn(TASK, tasks(job))

        self.said("cnf", "add", AT, *NEW)
        job = self.ends("install", AT)
        self.assertEqual(results(job), {SERVER: ENDPOINTS[1:]})
        self.assertIn(TASK, tasks(job))

        self.typed("nft delete table inet clients", host="dh3")
        job = self.ends("install", AT)
        self.assertEqual(results(job), {SERVER: []})
        self.assertNotIn(TASK, tasks(job))
