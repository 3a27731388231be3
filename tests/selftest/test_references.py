# SPDX-License-Identifier: LGPL-2.1-or-later
"""tests/check/references finds each kind of broken reference."""

import pathlib
import shutil
import subprocess
import tempfile
import unittest

TREE = pathlib.Path(__file__).resolve().parents[2]
BROKEN = (("contrib/docs/limits.md", "[a](nowhere.md)", "the link to nowhere.md"),
          ("contrib/docs/limits.md", "[a](installing.md#nothing)", "the link to installing.md#nothing"),
          ("contrib/docs/limits.md", "`dhetcd shrink`", "the verb shrink"),
          ("contrib/docs/limits.md", "```sh\ndhetcd add --quickly\n```", "the option --quickly"),
          ("contrib/man/dhetcd.1.scd", "Use *--slowly*.", "the option --slowly"),
          ("contrib/man/dhetcdd.8.scd", "See RESCUE of *dhetcd*(1).", "the section RESCUE of dhetcd(1)"),
          ("contrib/man/dhetcdd.8.scd", "For more, see OTHER THINGS.", "the section OTHER THINGS"),
          ("contrib/man/dhetcd.1.scd", "See *demote* in *dhetcd-steps*(7).", "the step demote"),
          ("src/engine/window.c", 'const char *hint = "late; see: dhetcd hurry";', "the verb hurry"))


class References(unittest.TestCase):
    def test_each_kind_is_found(self):
        with tempfile.TemporaryDirectory() as folder:
            copy = pathlib.Path(folder)
            for part in ("src", "contrib", "tests/bench"):
                shutil.copytree(TREE / part, copy / part)
            for page in TREE.glob("*.md"):
                shutil.copy(page, copy)
            for file, text, _ in BROKEN:
                with open(copy / file, "a") as f:
                    f.write(f"\n{text}\n")
            done = subprocess.run([TREE / "tests/check/references", copy], text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        for file, _, found in BROKEN:
            self.assertIn(f"{file}: not found: {found}", done.stdout)
        self.assertEqual(len(done.stdout.splitlines()), len(BROKEN), done.stdout)
