# SPDX-License-Identifier: LGPL-2.1-or-later
"""A job has one account: the terminal, the unit, the journal, "show", the mail, the webhook and the report agree."""

import html
import json
import re

from fixtures.schedules import miss_schedule
from fixtures.webhook import RECEIVER
from support import CONF, LabCase, address, layout

SCRIPT = "/usr/illumon/latest/install/etcd/enable_dh_etcd_systemd.sh"
SUMMARY_ID = "b1c40ed2fd7a4b0d9a2c6dbb3f3f0a61"
COMPLAINT = "the licence server refused this node"


def flat(text):
    return " ".join(text.split())


class Account(LabCase):
    seconds = 60
    lab_options = {"hosts": 3, "members": 1, "keys": 30}

    @classmethod
    def new_lab(cls):
        """The webhook is a service of the host, so that it is there after a boot."""
        super().new_lab()
        units = "/etc/systemd/system/receiver"
        cls.lab.write("dh1", "/root/receiver", RECEIVER, 0o755)
        cls.lab.write("dh1", f"{units}.socket", "[Socket]\nListenStream=127.0.0.1:8080\nAccept=yes\n"
                      "[Install]\nWantedBy=sockets.target\n")
        cls.lab.write("dh1", f"{units}@.service", "[Service]\nExecStart=/root/receiver\nStandardInput=socket\n")
        cls.lab.write("dh1", "/usr/sbin/sendmail", "#!/bin/sh\ncat >/root/mail.new && mv /root/mail.new /root/mail\n",
                      0o755)
        cls.lab.write("dh1", "/etc/dhetcd/notify.conf", "MAIL_TO=root\nWEBHOOK=http://127.0.0.1:8080/\n", 0o600)
        cls.lab.exec("dh1", ["sh", "-c", "systemctl enable --now receiver.socket && sync"])

    def sh(self, script, check=True):
        done = self.lab.exec("dh1", ["sh", "-c", script], check=check, timeout=300)
        return done.stdout + done.stderr

    def start(self, node):
        self.sh(f"systemctl start dhetcd-add@{node}", check=False)
        return self.newest_job()["job"]

    def delivered(self, job, name):
        path = self.lab.host("dh1").path(f"/root/{name}")
        self.wait(f"{path.name} is about the job", lambda: path.exists() and job in path.read_text())
        return path.read_text()

    def places(self, job, unit):
        self.sh("journalctl --sync")
        posted = json.loads(self.delivered(job, "posted"))
        lines = [f"{line.get('label') or ''}: {line['text']}" for line in posted["account"]]
        report = re.sub(r"<[^>]*>", " ", self.sh(f"dhetcd report {job}"))
        places = {
            "terminal": self.sh(f"dhetcd watch {job}", check=False),
            "notices": self.sh(f"journalctl -o cat -p notice DHETCD_JOB={job}"),
            "show": self.sh(f"dhetcd show {job}"),
            "mail": layout.unwrap(self.delivered(job, "mail")),
            "webhook": "\n".join([posted["text"], *posted.get("causes", []), *lines,
                                  *(task["text"] for task in posted["next_steps"])]),
            "report": html.unescape(report),
        }
        if unit:
            places["status"] = self.sh(f"systemctl status -l --no-pager {unit}", check=False)
            places["unit"] = self.sh(f"journalctl -o cat -u {unit}")
        return places

    def check(self, job, unit, state, subject, *facts):
        """Each place has the result, each line of the account, and each of the facts. A mail leaves out the lines that
        would repeat its result."""
        view = json.loads(self.sh(f"dhetcd show --json=short {job}"))
        self.assertEqual(view["state"], state, view["text"])
        places = self.places(job, unit)
        result = view.get("causes", [view["text"]])
        for name, text in places.items():
            lines = [line["text"] for line in view["account"] if name != "mail" or not line.get("detail")]
            for words in (*result, *lines, *facts):
                with self.subTest(place=name, words=words):
                    self.assertIn(flat(words), flat(text))

        if unit:
            self.assertIn("requested by ", places["unit"])
            narrow = self.sh(f"COLUMNS=80 script -qec 'systemctl status --no-pager {unit}' /dev/null", check=False)
            self.assertRegex(narrow, f"Job {job}(: {state}| {subject})")

        head, _, body = places["mail"].partition("\n\n")
        self.assertRegex(head, rf"(?m)^(?=.{{1,78}}$)Subject: dh1: Job {job} {subject}")
        first_screen = flat(body[:80 * 24])
        for words in (*result, *(entry["command"] for entry in view["next"][:1])):
            self.assertIn(flat(words), first_screen)
        return places

    def test_1_refusal(self):
        node = "10.128.1.99"
        self.check(self.start(node), f"dhetcd-add@{node}", "refused", "was refused", node)

    def test_2_rollback(self):
        self.lab.exec("dh2", ["cp", "-a", SCRIPT, "/root/script"])
        self.addCleanup(self.lab.exec, "dh2", ["cp", "-a", "/root/script", SCRIPT])
        self.lab.exec("dh2", ["sed", "-i", f"1a echo '{COMPLAINT}' >&2; exit 3", SCRIPT])
        job = self.start(address(2))
        self.check(job, f"dhetcd-add@{address(2)}", "rolled-back", "was rolled back in step start",
                   "enable_dh_etcd_systemd.sh", COMPLAINT, "Writes paused", f"{address(2)}: the script")

        self.sh("useradd passer-by; useradd -G dhetcd an-operator")
        self.assertNotIn(COMPLAINT, self.as_user("passer-by", "dhetcd", "show", "--json=short", job).stdout)
        self.assertIn(COMPLAINT, self.as_user("an-operator", "dhetcd", "show", job).stdout)

    def test_3_missed_schedule(self):
        job = miss_schedule(self, address(2))["job"]
        self.check(job, None, "refused", "missed its scheduled time", "this host was booted at",
                   "dhetcd schedule --on=")
        self.sh(f"dhetcd unschedule {address(2)}")

    def test_4_success(self):
        places = self.check(self.start(address(2)), f"dhetcd-add@{address(2)}", "succeeded", "is done",
                            "Writes paused")
        self.assertIn("promote", places["unit"])
        job = self.newest_job()["job"]
        self.assertIn(job, self.sh(f"journalctl -o cat MESSAGE_ID={SUMMARY_ID} DHETCD_JOB={job}"))
        body = places["mail"].partition("\n\n")[2]
        self.assertLessEqual(len(body.splitlines()), 26, body)
        self.assertIn("Warning: The job leaves 2 members, an even number", body)
        self.assertRegex(self.lab.read("dh1", "/root/mail"), r"\n\n {7}Warning: .{1,62}\n {16}\S")
        self.assertNotIn("config.yaml", body)
        self.assertIn("config.yaml", places["show"])
        self.assertIn("requested by ", self.sh(f"journalctl -u dhetcd-job-{self.newest_job()['job']}"))

    def test_5_stuck(self):
        unit = f"dhetcd-add@{address(3)}"
        self.lab.write("dh1", CONF, "[recover]\nBudgetSec=1\n[ssh]\nConnectTimeoutSec=3\n")
        self.lab.break_script("dh1", "config_generator", "hang")
        self.hold_recovery_timer("dh1")  # A retry would change the job's text during the check.
        self.sh(f"systemctl start --no-block {unit}")
        self.wait("the generator hangs", lambda: self.script_hangs("dh1"))
        job = self.newest_job()["job"]
        self.lab.cut_link("dh2")
        self.sh(f"dhetcd cancel {job}")
        self.wait("the unit has failed", lambda: self.sh(f"systemctl is-failed {unit}", check=False) == "failed\n")
        self.check(job, unit, "stuck", "is stuck", address(2), f"dhetcd recover {job}")
