# SPDX-License-Identifier: LGPL-2.1-or-later
"""The delivery of contrib/notify/dhetcd-notify, with its folders moved, the real curl, and a sendmail of its own."""

import email
import email.policy
import http.server
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "contrib/notify/dhetcd-notify"


class DeliveryCase(unittest.TestCase):
    def setUp(self):
        self.dir = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.outbox, self.mailbox = self.dir / "outbox", self.dir / "mail"
        self.outbox.mkdir()
        script = SCRIPT.read_text().replace("/var/lib/dhetcd", str(self.dir)).replace("/run/dhetcd", f"{self.dir}/run")
        for name, text in {"notify": script, "sendmail": f"#!/bin/sh\ncat >{self.mailbox}\n",
                           "systemctl": "#!/bin/sh\n"}.items():
            (self.dir / name).write_text(text)
            (self.dir / name).chmod(0o755)

    def deliver(self, name, text="Hello\n", **settings):
        """Returns the cause of the failure, or None."""
        (self.outbox / name).write_text(text, encoding="utf-8")
        subprocess.run([self.dir / "notify", "--deliver"], env={"PATH": f"{self.dir}:{os.environ['PATH']}", **settings},
                       capture_output=True, timeout=30, check=True)
        error = self.outbox / f"{name}.error"
        self.assertEqual(error.exists(), (self.outbox / name).exists())
        return error.read_text() if error.exists() else None

    def mail(self, text="Hello\n", to="root"):
        self.assertIsNone(self.deliver("1-job.mail", text, MAIL_TO=to))
        return email.message_from_bytes(self.mailbox.read_bytes(), policy=email.policy.default)


class Mail(DeliveryCase):
    def test_recipients(self):
        both = ["a@example.com", "b@example.com"]
        for form in ("{} {}", "{},{}", " {} ,\t{}, ", "{}; {}", "Ops Team <{}> {}", '"Ops, Jürgen" <{}>, Two <{}>',
                     "{} (on call) Night Shift <{}>", "{} {} # not c@example.com", '"x@y" <{}>\n{}'):
            self.assertEqual([a.addr_spec for a in self.mail(to=form.format(*both))["To"].addresses], both, form)
        self.assertEqual(self.mail(to="root watcher")["To"], "root, watcher")
        self.assertIn("has no address", self.deliver("2-job.mail", MAIL_TO=" , "))

    def test_subject(self):
        self.assertTrue(self.mail("Short\nMore\n")["Subject"].endswith(": Short"))
        for first, end in (("word " * 40, "word..."), ("x" * 300, "x..."), ("größer " * 30, "gr??er...")):
            mail = self.mail(first + "\n")
            self.assertLessEqual(len("Subject: " + mail["Subject"]), 78)
            self.assertTrue(mail["Subject"].endswith(end), mail["Subject"])
            self.assertEqual(mail.get_content(), first + "\n")

    def test_diagnostics_are_not_the_subject(self):
        for status, subject in ((0, "Job 0badcafe is done"), (1, "Job 0badcafe")):
            for name, text in {"dhetcd": f"echo 'ld.so: a warning' >&2; echo Job 0badcafe is done; exit {status}",
                               "journalctl": "echo 'ld.so: a warning' >&2"}.items():
                (self.dir / name).write_text(f"#!/bin/sh\n{text}\n")
                (self.dir / name).chmod(0o755)
            subprocess.run([self.dir / "notify", "0badcafe"], capture_output=True, timeout=30, check=True,
                           env={"PATH": f"{self.dir}:{os.environ['PATH']}", "MAIL_TO": "root"})
            self.assertRegex(self.mailbox.read_text(), rf"(?m)^Subject: \S+ {subject}$")

    def test_a_warning_is_not_cut(self):
        self.deliver("1-warning-job.mail", "word " * 40 + "end\n", MAIL_TO="root")
        self.assertRegex(self.mailbox.read_text(), r"(?m)^Subject: \S+ (word ){40}end$")

    def test_body(self):
        for text in ("a" + "…" * 1000, "größer " * 500):
            mail = self.mail(text + "\n")
            self.assertEqual(mail["Content-Transfer-Encoding"], "8bit")
            self.assertEqual(mail.get_content().replace("\n", ""), text)
            self.assertLess(max(map(len, self.mailbox.read_bytes().splitlines())), 998)

    def test_only_problems(self):
        for name, value, sent in (("resolved", "problems", False), ("findings", "problems", True),
                                  ("test", "problems", True), ("resolved", "", True), ("resolved", "typo", True)):
            self.mailbox.unlink(missing_ok=True)
            self.assertIsNone(self.deliver(f"1-{name}.mail", MAIL_TO="root", NOTIFY_ON=value))
            self.assertEqual(self.mailbox.exists(), sent, (name, value))
        self.assertIn('must be "all" or "problems"', self.deliver("1-test.mail", MAIL_TO="root", NOTIFY_ON="typo"))


@unittest.skipUnless(shutil.which("curl"), "curl is not installed")
class Webhook(DeliveryCase):
    def setUp(self):
        super().setUp()
        self.paths, self.mail_came_first = [], False
        test = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                self.rfile.read(int(self.headers["Content-Length"]))
                test.paths.append(self.path)
                end = time.monotonic() + 10
                while self.path == "/slow" and not test.mail_came_first and time.monotonic() < end:
                    time.sleep(0.05)
                    test.mail_came_first = test.mailbox.exists()
                self.send_response({"/busy": 429, "/down": 503}.get(self.path, 200))
                self.send_header("Retry-After", "3600")
                self.end_headers()

            def log_message(self, *_):
                pass

        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Handler))
        threading.Thread(target=server.serve_forever, args=(0.05,)).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def test_url_arrives_as_written(self):
        paths = ["/hook?text={a,b}", "/hook?to[]=ops&n=[1-3]", '/hook?q="x"\\n']
        for path in paths + ["/a b  # the chat"]:
            self.assertIsNone(self.deliver("1-job.webhook", WEBHOOK=self.url + path))
        self.assertIn("several URLs", self.deliver("1-job.webhook", WEBHOOK=f"{self.url}/a {self.url}/b"))
        self.assertEqual(self.paths, paths + ["/a%20b"])

    def test_retry_after_is_not_waited_for(self):
        self.assertIn("status 429", self.deliver("1-job.webhook", WEBHOOK=self.url + "/busy"))
        self.assertIn("status 503", self.deliver("1-job.webhook", WEBHOOK=self.url + "/down"))
        self.assertEqual(self.paths, ["/busy"] + ["/down"] * 3)

    def test_slow_server_holds_no_mail_up(self):
        (self.outbox / "2-job.mail").write_text("Hello\n")
        self.assertIsNone(self.deliver("1-job.webhook", WEBHOOK=self.url + "/slow", MAIL_TO="root"))
        self.assertTrue(self.mail_came_first)
