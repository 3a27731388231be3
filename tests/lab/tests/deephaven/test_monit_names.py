# SPDX-License-Identifier: LGPL-2.1-or-later
"""Services whose names monit would take for regular expressions."""

import re

from fixtures.site import SiteCase

SERVICES = {"feed (EU)": 7001, "feed|other": 7002, "other": 7003}  # with the argument of their process
CHECK = """check process "{name}" matching "^sleep {number}$"
    start program = "/usr/bin/setsid -f sleep {number}"
    stop program = "/usr/bin/pkill -xf 'sleep {number}'"
"""
SUMMARY = ["/usr/illumon/latest/bin/dh_monit", "-B", "summary"]


class NamesLikePatterns(SiteCase):
    seconds = 120

    def running(self, host: str) -> set[str]:
        summary = self.lab.exec(host, SUMMARY, check=False).stdout
        return {name for name in SERVICES if re.search(f"(?m)^ {re.escape(name)} +OK +Process", summary)}

    def test_rollback_starts_exactly_those_that_ran(self):
        """dh1 is reached through dhetcd, and dh4 through the installer's login."""
        checks = "".join(CHECK.format(name=name, number=number) for name, number in SERVICES.items())
        for host in ("dh1", "dh4"):
            self.lab.exec(host, ["sh", "-c", "cat >>/etc/monit/monitrc"], input=checks)
            self.lab.dh_monit(host, "reload")
            self.wait("the services run", lambda: self.running(host) == set(SERVICES))
            self.lab.dh_monit(host, "stop", "other", "--block")
        self.insert("half_done", "on_every_node \"$dh_monit stop 'feed.*' && sleep 5 || :\"")

        self.failed_night()
        for host in ("dh1", "dh4"):
            self.assertEqual(self.running(host), {"feed (EU)", "feed|other"})
