# SPDX-License-Identifier: LGPL-2.1-or-later
"""What an operator sees: the cluster, the plan, and a job while it runs and afterwards. In this order, on one lab."""

import fcntl
import html.parser
import json
import os
import pty
import re
import struct
import subprocess
import termios
import unittest
from xml.etree import ElementTree

from dhlab import LabError
from fixtures import browser
from fixtures.screen import Terminal
from fixtures.webhook import Webhook
from support import FOUND, LAB, REFUSED, ROLLED_BACK, SUCCEEDED, USAGE, LabCase, address, members, states

INSTALLER = "/opt/deephaven/installer"
RULE = """polkit.addRule(function(action, subject) {
    if (action.id == "org.dhetcd1.inspect" && subject.user == "watcher") { return polkit.Result.YES; }
});
"""


def on_terminal(lab, width, *argv):
    """What the command writes to a terminal that wide, without colours: its lines."""
    control, terminal = pty.openpty()
    fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("HHHH", 24, width, 0, 0))
    with subprocess.Popen(lab.host("dh1").enter(argv, 60), stdin=subprocess.DEVNULL, stdout=terminal, env={
            "TERM": "xterm-256color", "NO_COLOR": "1", "LANG": "C.UTF-8", "PATH": os.environ["PATH"]}):
        os.close(terminal)
        text = b""
        try:
            while part := os.read(control, 65536):
                text += part
        except OSError:  # EIO: its end
            os.close(control)
    return text.decode().replace("\r", "").split("\n")


class Page(html.parser.HTMLParser):
    """The tags and the text of a page."""

    def __init__(self, text):
        super().__init__()
        self.tags, self.text = [], []
        self.feed(text)

    def handle_starttag(self, tag, attrs):
        self.tags.append((tag, dict(attrs)))

    def handle_data(self, data):
        self.text.append(data)


class See(LabCase):
    seconds = 6
    lab_options = {"hosts": 3, "members": 2, "switches": {"ca": "same"}}

    @classmethod
    def new_lab(cls):
        super().new_lab()
        cls.lab.exec("dh1", ["useradd", "-G", "systemd-journal", "watcher"])

    def look(self, *argv, expect=SUCCEEDED, user="root"):
        done = self.lab.exec("dh1", ["runuser", "-u", user, "--", "dhetcd", "--no-ask-password", *argv], check=False,
                             timeout=180)
        self.assertEqual(done.returncode, expect, done.stdout + done.stderr)
        return done.stdout, done.stderr

    def assert_table(self, narrow, wide, *argv):
        """No line of the table is wider than the terminal; the columns that are promised there are whole."""
        for width, columns in ((80, narrow), (200, narrow + wide)):
            lines = on_terminal(self.lab, width, "dhetcd", "--no-pager", *argv)
            headings = [i for i, x in enumerate(lines) if all(re.search(rf"(^| ){c}( |$)", x) for c in columns)]
            self.assertTrue(headings, f"{argv} at {width} has no line of {columns}: {lines}")
            table = lines[headings[0]:]
            table = table[:table.index("")] if "" in table else table
            self.assertGreater(len(table), 1, lines)
            self.assertEqual([x for x in table if len(x) > width], [], f"{argv} at {width}")

    def look_json(self, *argv, **kwargs):
        return json.loads(self.look("--json=short", *argv, **kwargs)[0])

    # -- cluster ----------------------------------------------------------------------------
    def test_a_cluster(self):
        table, _ = self.look("cluster")
        found = self.look_json("cluster")
        self.assertEqual({int(m["id"], 16) for m in found["members"]}, {int(m[0]) for m in members(self.lab)})
        for m in found["members"]:
            self.assertIn(m["id"], table)
            self.assertEqual(m["health"], "healthy")
            self.assertLessEqual(m["raft_lag"], 10)
        self.assertEqual(sorted(m["role"] for m in found["members"]), ["follower", "leader"])
        self.assertEqual((found["voters"], found["quorum"], found["list"]), (2, 2, "quorum"))

    def test_b_cluster_without_quorum(self):
        self.lab.exec("dh2", ["systemctl", "stop", "dh-etcd"])
        try:
            table, _ = self.look("cluster", expect=REFUSED)
            bare, _ = self.look("--no-legend", "cluster", expect=REFUSED)
            found, _ = self.look("--no-legend", "doctor", expect=FOUND)
            self.assert_table(["SEVERITY", "FINDING", "HOST"], ["CAUSE"], "doctor")
            rows = {m["name"]: m for m in self.look_json("cluster", expect=REFUSED)["members"]}
        finally:
            self.lab.exec("dh2", ["systemctl", "start", "dh-etcd"])
            self.lab.wait_healthy(2)
        self.assertEqual({n: m["health"] for n, m in rows.items()}, {"etcd-1": "no leader", "etcd-2": "no answer"})
        self.assertEqual(len([line for line in table.splitlines() if "etcd-2 " in line and "no answer" in line]), 1)
        for text in (table, bare):
            self.assertIn("LOST", text)
            self.assertRegex(text, r"(?m)^etcd-2: .")
        self.assertNotIn("HEALTH", bare)
        self.assertNotIn("SEVERITY", found)
        for word in ("  seen: ", "  fix", " errors."):
            self.assertIn(word, found)

    def test_b_nobody_answers(self):
        for host in ("dh2", "dh1"):
            self.lab.exec(host, ["systemctl", "stop", "dh-etcd"])
        try:
            found = self.look_json("cluster", expect=REFUSED)
            _, said = self.look("plan", address(3), expect=REFUSED)
        finally:
            for host in ("dh1", "dh2"):  # each waits for the other
                self.lab.exec(host, ["systemctl", "start", "--no-block", "dh-etcd"])
            self.lab.wait_healthy(2)
        self.assertEqual(found["list"], "none")
        self.assertEqual({m["health"] for m in found["members"]}, {"no answer"})
        self.assertIn("the cluster does not answer", said)

    def test_c_not_everybody_may_look(self):
        _, said = self.look("cluster", user="watcher", expect=REFUSED)
        self.assertIn("authentication", said)
        self.lab.write("dh1", "/etc/polkit-1/rules.d/50-watcher.rules", RULE)
        for _ in range(20):  # polkit reads its rules anew when it notices
            if self.dhetcd_as("watcher", "cluster").returncode == SUCCEEDED:
                break
        self.look("cluster", user="watcher")
        self.look("plan", address(3), user="watcher")

    def dhetcd_as(self, user, *argv):
        return self.lab.exec("dh1", ["runuser", "-u", user, "--", "dhetcd", "--no-ask-password", *argv], check=False)

    # -- plan -------------------------------------------------------------------------------
    def everything(self):
        """What a plan might have changed: fingerprints, and all that dhetcd keeps."""
        kept = {h.name: sorted(str(p) for p in h.path("/var/lib/dhetcd").rglob("*")) for h in self.lab.hosts}
        return states(self.lab), members(self.lab), kept

    def test_d_plan_changes_nothing(self):
        before = self.everything()
        text, _ = self.look("plan", address(3))
        plan = self.look_json("check", address(3))
        self.assertEqual(self.everything(), before)
        self.assert_nothing_left()
        steps = [s["step"] for s in plan["steps"]]
        self.assertEqual((steps[0], steps[-1]), ("preflight", "unlock"))
        for step in plan["steps"]:
            description = step["why"] if step["skipped"] else step["title"]
            self.assertRegex(text, rf"(?m)^ *{step['index']} +{step['step']} .* {re.escape(description)}$")
            self.assertEqual(text.count(description), 1)
        self.assertEqual(plan["members_after"], 3)
        self.assertEqual([s["step"] for s in plan["steps"] if s["restarts"] and not s["perhaps"]], [])
        self.assertEqual(plan["outage_seconds"], 0)
        self.assertTrue(all(s["rollback"] for s in plan["steps"] if s["changes"] and s["step"] != "unlock"))
        always = self.look_json("--restart=always", "plan", address(3))
        self.assertEqual([s["step"] for s in always["steps"] if s["restarts"] and not s["perhaps"]], ["restart"])

    # -- conventions ------------------------------------------------------------------------
    def test_e_another_host(self):
        """-H, as with systemctl: the dhetcdd of dh2 answers, over ssh with the user's own settings."""
        self.lab.write("dh1", "/root/.ssh/config", "IdentityFile /etc/dhetcd/ssh/id_ed25519\n")
        self.assertEqual(self.look_json("-H", address(2), "list"), [])
        self.assertEqual(len(self.look_json("--host", f"root@{address(2)}", "cluster")["members"]), 2)
        self.assertEqual([f for f in self.look_json("-H", address(2), "doctor") if f["severity"] != "note"], [])
        _, said = self.look("-H", address(3), "add", address(1), expect=REFUSED)  # it has no root client
        self.assertIn("Only the job's state is shown", said)
        for argv, code in ((["-H", "10.128.1.99", "list"], REFUSED), (["-H", "-oProxyCommand=x", "list"], USAGE),
                           (["-H", address(2), "config"], USAGE)):
            _, said = self.look(*argv, expect=code)
            self.assertIn("dhetcd: ", said)

    def test_e_introspection_is_what_the_man_page_says(self):
        """busctl introspect has a name for each argument, and org.dhetcd1(5) has each of them."""
        page = (LAB.parents[1] / "contrib/man/org.dhetcd1.5.scd").read_text()
        xml = self.lab.exec("dh1", ["busctl", "introspect", "--xml-interface", "org.dhetcd1", "/org/dhetcd1"]).stdout
        found = 0
        for interface in ElementTree.fromstring(xml).iter("interface"):
            for member in interface:
                arguments = [(a.get("direction", "in"), f"_{a.get('type')}_ {a.get('name')}")
                             for a in member.iter("arg")]
                if interface.get("name").startswith("org.dhetcd1."):
                    self.assertNotIn("None", [text.split()[1] for _, text in arguments], member.attrib)
                if interface.get("name") != "org.dhetcd1.Manager":
                    continue
                ins, outs = (", ".join(t for d, t in arguments if d == way) for way in ("in", "out"))
                line = f"*{member.get('name')}*({ins})" + (f" → ({outs})" if outs else "")
                if member.tag == "property":
                    line = f"*{member.get('name')}* (_{member.get('type')}_"
                self.assertIn("\n" + line, page)
                found += 1
        self.assertGreater(found, 15)

    def test_e_pager(self):
        """On a terminal what is longer than it goes through a pager; its end is not an error, and none is by wish."""
        for options, is_paged in (([], True), (["--no-pager"], False)):
            terminal = Terminal(self.lab, 80, ["dhetcd", *options, "plan", address(3)], env=["SYSTEMD_PAGER=head -n 3"])
            try:
                self.wait_showing("the plan is shown", lambda t=terminal: t.exit_code() is not None, terminal)
                self.assertEqual(terminal.exit_code(), SUCCEEDED, terminal.screen())
                shown = [x for x in terminal.screen("-S", "-").splitlines()
                         if x.strip() and not x.startswith(("Pane is dead", "Waiting for"))]
                if is_paged:
                    self.assertLessEqual(len(shown), 3, shown)
                else:
                    self.assertIn("Nothing was changed", shown[-1], shown)
            finally:
                terminal.close()

    def test_e_plan_says_what_would_be_refused(self):
        before = self.everything()
        for nodes, cause in (([address(2), address(3)], "is already a member of the cluster"), (["10.128.1.99"], "10.128.1.99")):
            with self.subTest(nodes=nodes):
                _, said = self.look("plan", *nodes, expect=REFUSED)
                self.assertIn(cause, said)
                plan = self.look_json("plan", *nodes, expect=REFUSED)
                self.assertTrue(plan["refused"])
                self.assertIn(cause, plan["cause"])
        self.look("plan", "dh 3", expect=REFUSED)  # refused before anybody is asked
        self.look("--require-odd", "plan", address(3))
        plan = self.look_json("plan", address(2))  # nothing is left to do
        self.assertTrue(all(step["skipped"] for step in plan["steps"]), plan)
        self.assertEqual(plan["members_after"], 2)
        self.assertEqual(self.everything(), before)

    def test_e_tables_fit(self):
        """At 80 and at 200 columns."""
        self.look("schedule", "--no-check", address(3), "--on=2098-01-01 02:00", "--until=05:00", "--reason=CHG-1042")
        self.assert_table(["ID", "NAME", "ROLE", "DB SIZE", "INDEX", "LAG", "HEALTH"], ["ADDRESS", "VERSION", "IN USE"], "cluster")
        for options in ([], ["--restart=always"]):
            self.assert_table(["#", "STEP", "TIME", "OUTAGE", "RESTARTS", "DESCRIPTION"], ["HOSTS"], *options, "plan", address(3))
        self.assert_table(["NEXT", "UNTIL", "NODES", "BY", "REASON"], ["ON"], "schedule")
        self.assert_table(["NEXT", "UNTIL", "NODES", "BY", "REASON"], ["ON"], "list")
        self.look("unschedule", address(3))

    # -- JSON -------------------------------------------------------------------------------
    def test_e_json(self):
        """Every verb prints one value of JSON, of the shape that dhetcd-json(5) tells; a job that is
        canceled, too."""
        node, cnf = address(3), f"--installer-dir={INSTALLER}"
        looks = [("list", list), ("cluster", "members"), (f"plan {node}", "steps"), (f"check {node}", "steps"),
                 ("doctor", list), ("schedule", list), ("config", list), ("trust --list", list), (f"cnf show {cnf}", "nodes"),
                 (f"cnf check {cnf}", list), ("watch", type(None)), ("backup --list", list), ("history", list),
                 (f"cnf add --dry-run {cnf} {address(4)}", "diff")]
        acts = [(f"schedule --no-check {node} --on=2098-01-01", "dates_usec", 0), (f"unschedule {node}", "node", 0),
                ("recover --all", list, 0), ("rescue", "steps", 1), (f"add {address(2)}", "steps", 0),
                (f"remove --yes {node}", "steps", 1), (f"replace --yes {node} 10.128.1.99", "steps", 1),
                ("install --installer-dir=/opt", "steps", 1), (f"rehearse {address(2)}", "steps", 0),
                (f"abandon --yes {address(2)}", "steps", 1), ("prune-data --yes", "steps", 0),
                ("defrag --yes", "steps", 0), ("renew --yes", "steps", 0), ("restore --yes /etc/hostname", "steps", 1)]
        for argv, shape in looks:
            for mode in ("pretty", "short"):
                self.shown(argv, shape, mode)
            with self.assertRaises(ValueError):
                json.loads(self.look("--json=off", *argv.split())[0])
        for argv, shape, code in acts:
            self.shown(argv, shape, "pretty", expect=code)
        known = self.lab.read("dh1", "/etc/ssh/ssh_known_hosts")
        self.lab.write("dh1", "/etc/ssh/ssh_known_hosts", "")
        self.assertTrue(self.shown(f"trust --yes {node}", "keys", "short")["changed"])
        self.assertFalse(self.shown(f"trust {node}", "keys", "short")["changed"])
        self.assertEqual(self.shown(f"trust --remove {node}", "host", "short")["keys"], [])
        self.lab.write("dh1", "/etc/ssh/ssh_known_hosts", known)

        self.lab.break_script("dh1", "config_generator", "hang")
        job = self.shown(f"add --no-block {node}", "job", "short")["job"]
        self.wait("the script hangs", lambda: [e for e in self.journal(job) if e.get("DHETCD_STEP") == "generate"])
        self.assertEqual(self.shown(f"cancel {job}", "job", "short"), {"job": job})
        self.assertEqual(self.shown(f"watch {job}", "steps", "short", expect=ROLLED_BACK)["state"], "rolled-back")
        self.lab.fix("dh1", "config_generator")
        for verb, shape in (("show", "steps"), ("report", "lines")):
            self.shown(f"{verb} {job}", shape, "pretty")
        self.lab.break_script("dh1", "master_install", "hang")
        self.lab.exec("dh1", ["sed", "-i", "/^DH_VERSION=/d", f"{INSTALLER}/cluster.cnf"])  # for a first run
        grown = self.shown(f"grow --no-block {cnf} {node}", "job", "short")["job"]
        self.wait("the installer hangs", lambda: self.script_hangs("dh1"))
        self.assertEqual(self.shown(f"cancel {grown}", "job", "short"), {"job": grown})
        self.lab.fix("dh1", "master_install")
        self.assertEqual(self.shown(f"watch {grown}", "steps", "short", expect=REFUSED)["state"], "failed")

        verbs = re.findall(r'(?m)^        \{ "([a-z]+)", -?\d, -?\d, verb_', (LAB.parents[1] / "src/cli/dhetcd.c").read_text())
        for traits in LAB.parents[1].glob("src/kinds/*/traits.c"):
            verbs += re.findall(r'\.synopsis = "([a-z-]+)', traits.read_text())
        self.assertGreater(len(verbs), 20)
        self.assertEqual(set(verbs) - self.verbs_shown, {"rollback", "setup", "complete", "help"})  # other tests; no JSON

    verbs_shown = set()

    def shown(self, argv, shape, mode, expect=SUCCEEDED):
        text, _ = self.look(f"--json={mode}", *argv.split(), expect=expect)
        value = json.loads(text)
        self.verbs_shown.add(argv.split()[0])
        self.assertTrue(mode == "pretty" or text.count("\n") == 1, text)
        if isinstance(shape, type):
            self.assertIsInstance(value, shape, argv)
        else:
            self.assertIn(shape, value, argv)
        return value

    # -- a job ------------------------------------------------------------------------------
    def test_f_a_bar_for_what_takes_long(self):
        """The snapshot's bytes, over links made slow; then the job is rolled back."""
        links = (("dh1", "lo"), ("dh2", "host0"))  # the first or the second member gives it
        for host, link in links:
            self.lab.exec(host, ["tc", "qdisc", "add", "dev", link, "root", "tbf", "rate", "1mbit", "burst", "128kb",
                                 "latency", "400ms"])
        try:
            job = self.look("--no-block", "add", address(3))[0].strip()
            terminal = Terminal(self.lab, 100, ["dhetcd", "watch", job])
            try:
                bar = r"█+[^█]* \d[\d.]*[KM] of \d[\d.]*[KM], \d[\d.]*K/s, left: \d"
                self.wait_showing("a bar of bytes", lambda: re.search(bar, terminal.screen()), terminal)
                self.assertIn(f"To follow it: dhetcd watch {job}", self.look("cancel", job)[0])
                self.wait_showing("the job has ended", lambda: terminal.exit_code() is not None, terminal)
                self.assertEqual(terminal.exit_code(), ROLLED_BACK)
                self.assertNotIn("█", terminal.screen())
            finally:
                terminal.close()
        finally:
            for host, link in links:
                self.lab.exec(host, ["tc", "qdisc", "del", "dev", link, "root"])

    def test_f_b_interrupts(self):
        """^C leaves a job that somebody watches, and cancels, the second time, one's own; the words and the exit codes."""
        self.lab.break_script("dh1", "config_generator", "hang")
        own, other = (Terminal(self.lab, 120, ["bash", "--norc", "-i"]), Terminal(self.lab, 119, ["bash", "--norc", "-i"]))
        try:
            own.type(f"dhetcd add {address(3)}; echo code=$?")
            self.wait_showing("the script hangs", lambda: "▶  4/15 generate" in own.screen(), own)
            job = self.newest_job()["job"]
            other.type("dhetcd watch; echo code=$?")
            self.wait_showing("it is watched", lambda: "▶  4/15 generate" in other.screen(), other)
            other.key("C-c")
            self.wait_showing("watch was left", lambda: "code=130" in other.screen(), other)
            self.assertRegex(other.screen(), rf'Job {job} continues in the background\..*: dhetcd show {job}\s*\n *code=130')
            left = self.lab.exec("dh1", ["timeout", "--preserve-status", "1", "dhetcd", "watch", job], check=False)
            self.assertEqual(left.returncode, 143, left.stderr)
            own.key("C-c")
            self.wait_showing("it says how to go on", lambda: "Press ^C again" in own.screen(), own)
            self.assertEqual(self.job(job)["state"], "running")
            own.key("C-c")
            self.wait_showing("it is put back", lambda: "code=10" in own.screen(), own)
            self.assertIn(f"Canceling job {job}", own.screen("-S", "-"))
        finally:
            own.close()
            other.close()
            self.lab.fix("dh1", "config_generator")
        self.assertEqual(self.job(job)["state"], "rolled-back")
        said, _ = self.look("cancel", job)  # nothing is left to do
        self.assertIn("is rolled-back", said)

    def test_f_follow(self):
        job = self.look("--no-block", "add", address(3))[0].strip()
        narrow = Terminal(self.lab, 80, ["dhetcd", "watch", job], user="watcher")
        wide = Terminal(self.lab, 200, ["dhetcd", "watch", job], env=["NO_COLOR=1"])
        seen = set()

        def ended():
            seen.update(re.findall(r"[▶✓·] +\d+/15 ([a-z-]+)", narrow.screen() + wide.screen()))
            return narrow.exit_code() is not None and wide.exit_code() is not None
        try:
            self.wait_showing("both terminals have seen the end", ended, narrow, wide)
            for terminal in (narrow, wide):
                screen = terminal.screen()
                self.assertEqual(terminal.exit_code(), SUCCEEDED, screen)
                self.assertRegex(terminal.screen("-S", "-"), r"✓ +1/15 preflight .*\n(.*\n)*✓ 15/15 unlock")
                self.assertEqual(screen.count("15/15"), 1, screen)
                # tmux scrolls by a line when the command ends
                self.assertEqual(terminal.screen("-S", "-").count("is done"), 1, screen)
                self.assertLessEqual(max(map(len, screen.splitlines())), terminal.width)
            self.assertIn("\x1b[1m\x1b[32m✓", narrow.screen("-e"))
            self.assertNotIn("\x1b[1m\x1b[32m", wide.screen("-e"))
        finally:
            narrow.close()
            wide.close()
        self.assertIn("sync", seen)
        self.assert_voters(3)
        loud = [x["MESSAGE"] for x in self.journal(job) if int(x["PRIORITY"]) <= 4]
        self.assertEqual(loud, [], "a success is quiet")

    def wait_showing(self, what, condition, *terminals):
        try:
            self.wait(what, condition)
        except LabError:
            for terminal in terminals:
                print(f"--- {terminal.width} columns, exit code {terminal.exit_code()}:\n{terminal.screen()}", flush=True)
            raise

    def newest(self):
        if not self.job_files("dh1"):  # the lab is a new one
            self.add(address(3))
        return self.newest_job()["job"]

    def test_g_late_joiners_see_the_past(self):
        text, _ = self.look("watch", self.newest(), user="watcher")  # no terminal: lines
        self.assertNotIn("\x1b", text)
        lines = text.splitlines()
        first_step = [x.partition("[1/15] preflight: ")[2] for x in lines if "[1/15] preflight: " in x]
        self.assertEqual([": done (" in x for x in first_step], [False, True], text)  # the test start, then the end
        self.assertIn("is done", lines[-1])
        told = [x for x in self.journal(self.newest()) if x.get("DHETCD_WHAT") == "entries"]
        self.assertGreaterEqual(int(told[-1]["DHETCD_TOTAL"]), int(told[-1]["DHETCD_DONE"]))
        self.look("watch", "00000000", user="watcher", expect=REFUSED)

    def test_g_the_journal_is_short(self):
        """What somebody reads on Monday: a line for each step, nothing twice; and all that matters in a few notices."""
        told = self.lab.exec("dh1", ["journalctl", "-q", "-o", "json", f"DHETCD_JOB={self.newest()}"]).stdout
        entries = [e for e in map(json.loads, told.splitlines()) if e["MESSAGE"] != "forged"]  # by the test before
        messages = [e["MESSAGE"] for e in entries]
        progress = [e["MESSAGE"] for e in entries if "DHETCD_FILE" not in e]  # Each changed file has its own entry.
        self.assertLessEqual(len(progress), 56, "\n".join(progress))
        self.assertEqual(sorted(set(messages)), sorted(messages))
        ends = re.findall(r"^\[(\d+)/15\] \S+: (?:.*: done \(\d\S+\)|skipped: .*)$", "\n".join(messages), re.M)
        self.assertEqual(ends, [str(n) for n in range(1, 16)])
        notices = [e["MESSAGE"] for e in entries if int(e["PRIORITY"]) <= 5]
        left = [text for text in notices if text.startswith("Left to do after job ")]
        self.assertEqual(len(left), len(self.look_json("show", self.newest())["next_steps"]))
        unfinished = [text for text in notices if "installation is unfinished" in text]  # by an earlier test's installer
        self.assertLessEqual(len(unfinished), 1, notices)
        self.assertLessEqual(len(notices) - len(left) - len(unfinished), 3, notices)
        self.assertIn("requested by", notices[0])
        self.assertIn("is done", notices[-1])

    def test_g_nobody_else_tells_of_a_job(self):
        forged = f"MESSAGE=forged\nMESSAGE_ID={'0' * 32}\nPRIORITY=3\nDHETCD_JOB={self.newest()}\n"
        self.lab.write("dh1", "/tmp/forged", forged)
        self.lab.exec("dh1", ["runuser", "-u", "watcher", "--", "logger", "--journald=/tmp/forged"])
        self.wait("the line is in the journal", lambda: any(x["MESSAGE"] == "forged" for x in
                                                            self.journal(self.newest())))
        for verb in ("watch", "report"):
            self.assertNotIn("forged", self.look(verb, self.newest())[0])

    def test_h_show(self):
        job = self.look_json("show", self.newest(), user="watcher")
        steps = {s["step"]: s for s in job["steps"]}
        self.assertEqual(steps["restart"]["state"], "skipped")
        self.assertEqual(steps["promote"]["state"], "done")
        self.assertGreater(steps["unpack"]["ended_usec"], steps["unpack"]["started_usec"])
        self.assertEqual(sorted(steps["finish"]["hosts"]), [address(n) for n in (1, 2, 3)])
        text, _ = self.look("show", self.newest(), user="watcher")
        for name, step in steps.items():
            self.assertRegex(text, rf"(?m)^{name} +{step['state']} ")
        backup = job["backup"]
        self.assertIn(f"revision {backup['revision']}, SHA-256 {backup['sha256']}", text)
        self.assertIn(self.newest(), [j["job"] for j in self.look_json("list", user="watcher")])
        self.assertRegex(self.look("list", user="watcher")[0], rf"{self.newest()}  succeeded +add +- .*{address(3)} +added .* cluster")
        self.assert_table(["JOB", "STATE", "NODES", "TEXT"], ["ENDED OR QUEUED"], "list")
        self.assert_table(["STEP", "STATE", "STARTED", "TOOK", "UNDO"], ["HOSTS"], "show", self.newest())
        terminal = Terminal(self.lab, 60, ["dhetcd", "--no-pager", "list"], user="watcher")
        try:
            self.wait_showing("the list", lambda: terminal.exit_code() is not None, terminal)
            line = next(x for x in terminal.screen().splitlines() if x.startswith(self.newest()))
            self.assertRegex(line, rf"succeeded +add +{address(3)} .*…$")
            self.assertLessEqual(len(line), 60)
        finally:
            terminal.close()

    def test_h_what_was_changed(self):
        """Who asked, the members before and after, and the difference of every file, without secrets; for whom that is."""
        job, both = self.newest(), f"etcd-1 on dh1 ({address(1)}), etcd-2 on dh2 ({address(2)})"
        text, _ = self.look("show", job)
        cluster = self.look_json("show", job)["cluster_id"]
        for words in ("Requested by: root\n", f"Config ID: {cluster}\n", f"Members before: {both}\n",
                      f"Members after: {both}, etcd-3 on dh3 ({address(3)})\n", "wait: yes, restart: needed",
                      f"\nFiles on dh1 ({address(1)})\n", f"\nFiles on dh3 ({address(3)})\n",
                      f"\n https://{address(1)}:2379\n https://{address(2)}:2379\n+https://{address(3)}:2379\n"):
            self.assertIn(words, text)
        self.assertRegex(text, r"Ended: \d{4}-\d\d-\d\d [\d:]+ UTC\n")
        self.assertRegex(text, rf"config\.yaml\n@@ .*\n(.*\n)*-initial-cluster: .*\n\+initial-cluster: .*{address(3)}")
        self.assertRegex(text, r"new:\n(  /.*\n)*  /etc/sysconfig/deephaven/etcd/client/root/password\n")
        kept = self.lab.host("dh1").path(f"/var/lib/dhetcd/jobs/{job}/changes.json").read_text()
        for host in ("dh1", "dh3"):
            for secret in self.lab.host(host).path("/etc/sysconfig/deephaven/etcd/client").glob("*/password"):
                self.assertNotIn(secret.read_text().strip(), kept)
        self.assertNotIn("PRIVATE KEY", kept)
        self.assertNotIn("BEGIN", kept)
        self.lab.exec("dh1", ["useradd", "stranger"])
        text, _ = self.look("show", job, user="stranger")
        self.assertIn("Only root and operators can see", text)
        self.assertNotIn("Files on", text)

    def test_h_on_the_other_hosts(self):
        """A job is listed where it took part, as what it is."""
        job = self.newest()
        words = f"a job of dh1 ({address(1)}). For details, run on {address(1)}: dhetcd show {job}"
        for host in ("dh2", "dh3"):
            with self.subTest(host=host):
                listed = json.loads(self.dhetcd("--json=short", "list", host=host).stdout)
                self.assertEqual([(j["state"], j["host"], j["text"]) for j in listed if j["job"] == job],
                                 [("succeeded", address(1), words)])
                self.assertIn(words, self.dhetcd("show", job, host=host).stdout)
                done = self.dhetcd("cancel", job, host=host)
                self.assertEqual((done.returncode, done.stderr), (REFUSED, f"dhetcd: This is {words}\n"))
        self.assertEqual({j["host"] for j in self.look_json("list")}, {None})

    def test_i_report(self):
        page = Page(self.look("report", self.newest(), user="watcher")[0])
        names = [tag for tag, _ in page.tags]
        text = "".join(page.text)
        self.assertIn("svg", names)
        self.assertEqual([t for t in page.tags if t[0] in ("script", "img", "link", "iframe") or "src" in t[1] or
                          "href" in t[1]], [])
        for word in ("preflight", "unlock", address(1), address(3), "succeeded", "fault tolerance", "Requested byroot", self.newest(),
                     f"etcd-1 on dh1 ({address(1)})", f"Files on dh3 ({address(3)})", "+initial-cluster: "):
            self.assertIn(word, text)
        for legend in ("step done", "journal line of a host"):
            self.assertIn(legend, text)
        data = self.look_json("report", self.newest(), user="watcher")
        self.assertGreater(len(data["lines"]), 30)

    @unittest.skipUnless(browser.PROGRAM, "chromium is not here: contrib/install-deps report")
    def test_i_report_in_a_browser(self):
        """Something is seen, all of the picture is in it, no text is on another, nothing is cut off at the side."""
        page = self.look("report", self.newest())[0]
        for width in (500, 1000):  # the narrowest that there is without a screen, and a desk's
            with self.subTest(width=width):
                found = browser.measure(page, width)
                self.assertGreater(len(found["boxes"]), 50)
                self.assertEqual(browser.outside(found), [])
                self.assertEqual(browser.overlaps(found), [])
                self.assertLessEqual(found["wider"], 0)
                self.assertGreaterEqual(found["font"], 7)
                self.assertGreater(browser.colours(browser.screenshot(page, width)), 50)

    def test_j_the_exit_code_of_a_refused_job(self):
        job = self.look("--no-block", "add", address(2), "10.128.1.99")[0].strip()
        text, _ = self.look("watch", job, user="watcher", expect=REFUSED)
        self.assertIn("is already a member of the cluster", text)

    def test_k_json_of_a_rollback(self):
        job = next(j["job"] for j in map(json.loads, self.job_files("dh1")) if j["state"] == "succeeded" and j["nodes"] == [address(3)])
        self.assertEqual(self.shown(f"rollback --yes --no-block {job}", "job", "short"), {"job": job})
        self.assertEqual(self.shown(f"watch {job}", "state", "short", expect=ROLLED_BACK)["state"], "rolled-back")

    def test_l_notification(self):
        """The example of contrib/notify, as dhetcdd(8) says to use it: a mail by a real sendmail, and a webhook."""
        with Webhook(self.lab) as webhook:
            self.lab.write("dh1", "/etc/dhetcd/notify.conf", f"MAIL_TO=watcher\nWEBHOOK={webhook.url}\n", 0o600)
            self.lab.exec("dh1", ["cp", "/usr/share/dhetcd/notify/dhetcd-notify@.service", "/etc/systemd/system/"])
            self.lab.exec("dh1", ["systemctl", "daemon-reload"])
            self.add("10.128.1.99", expect=REFUSED)
            job = self.newest_job()
            called = webhook.wait()
        self.assertEqual((called["job"], called["state"]), (job["job"], "refused"))
        for part in (called["headline"], job["text"]):
            self.assertIn(part, called["text"])
        mails = self.lab.host("dh1").path("/var/mail/watcher")
        self.wait("the mail is there", lambda: mails.exists() and "Current state of the cluster" in mails.read_text(), 30)
        head, _, body = mails.read_text().partition("\n\n")
        self.assertIn(f"\nSubject: dh1: Job {job['job']} was refused", head)
        for words in (*called["causes"], called["next"][0]["command"], f"dhetcd show {job['job']}", address(2)):
            self.assertIn(words, body)
