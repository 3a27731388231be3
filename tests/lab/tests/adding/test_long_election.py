# SPDX-License-Identifier: LGPL-2.1-or-later
"""A site whose election timeout is 5 s."""

import json
import re

from support import RealHostCase, address


class LongElection(RealHostCase):
    lab_options = {"hosts": 3, "members": 1}

    def test_the_plan_foresees_the_time_without_writes(self):
        self.lengthen_elections()
        steps = json.loads(self.dhetcd("plan", "--json=short", "add", address(2), address(3)).stdout)["steps"]
        said = " ".join(self.add(address(2), address(3)).split())
        seen = float(re.search(r"Writes paused: at most ([\d.]+) s", said)[1])
        self.assertLess(seen, sum(s["outage_seconds"] for s in steps) + 3)  # the restart itself may be slow here
