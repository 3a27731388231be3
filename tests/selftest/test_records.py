# SPDX-License-Identifier: LGPL-2.1-or-later
"""tests/check/records finds a member without a field."""

import pathlib
import subprocess
import tempfile
import unittest

CHECK = pathlib.Path(__file__).resolve().parents[1] / "check/records"
STRUCT = """typedef struct Lease {
        Pool *pool;
        const char *job, *by; /* one; two { */
        struct { int64_t uid; } from, to;
        const Host *hosts;
        size_t n_hosts;
        int fd; /* no field: it is local */
} Lease;"""
FIELDS = {"job": 'FIELD(job, .key = ")")', "by": "FIELD(by)", "from.uid": "FIELD(from.uid)", "to.uid": "FIELD(to.uid)",
          "hosts": "FIELD_LIST(hosts, host)"}


def check(fields):
    with tempfile.TemporaryDirectory() as src:
        pathlib.Path(src, "lease.h").write_text(STRUCT)
        pathlib.Path(src, "lease.c").write_text(f"DEFINE_RECORD(Lease, lease, {', '.join(fields)});")
        return subprocess.run([CHECK, src], capture_output=True, text=True, check=False, timeout=60)


class Records(unittest.TestCase):
    def test_complete(self):
        self.assertEqual(check(FIELDS.values()).returncode, 0)

    def test_each_missing(self):
        for member in FIELDS:
            done = check(field for name, field in FIELDS.items() if name != member)
            self.assertEqual(done.returncode, 1, member)
            self.assertIn(f"Lease.{member} has no field", done.stdout)

    def test_twice(self):
        self.assertIn("Lease.by has more than one field", check([*FIELDS.values(), "FIELD(by)"]).stdout)
