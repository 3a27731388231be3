# SPDX-License-Identifier: LGPL-2.1-or-later
"""tests/coverage and the marks, on a small program that is killed."""

import os
import re
import shutil
import signal
import unittest

from test_scripts import TREE, TreeCase

HEADER = """#include <signal.h>
static inline int two(void) {
        return 2;
}
"""
PROGRAM = """#include "a.h"
int unused(void) {
        return 1;
}
int choose(int n) {
        if (n > 1)
                return two();
        return 3;
}
int main(int argc, char **argv) {
        if (choose(argc) > 0)
                raise(SIGKILL);
        return 0;
}
"""


@unittest.skipUnless(shutil.which("meson") and shutil.which("gcc") and os.uname().machine == "x86_64",
                     "needs meson and gcc on x86_64")
class Coverage(TreeCase):
    def build(self, program):
        self.write("src/a.c", program)
        self.call("tests/coverage", "--build")

    def report(self):
        return self.call("tests/coverage", "--lines").splitlines()

    def test_a_killed_program_and_its_next_version(self):
        marking = re.search(r"^if get_option\('marks'\).*?^endif\n", (TREE / "meson.build").read_text(), re.M | re.S)[0]
        self.write("meson.build", f"project('toy', 'c')\n{marking}executable('toy', 'src/a.c')\n")
        self.write("src/a.h", HEADER)
        self.write("meson_options.txt", "option('marks', type : 'string')\n")
        self.copy("tests/coverage")
        self.copy("tests/mark-blocks.c")
        shutil.copytree(TREE / "tests/lab/dhlab", self.tree / "tests/lab/dhlab")
        self.assertIn("no coverage data", self.call("tests/coverage", status=1))

        self.build(PROGRAM)
        self.call("build-tests/marked/toy", status=-signal.SIGKILL)
        said = self.report()
        self.assertEqual([line for line in said if line.startswith("src/a.")],
                         ["src/a.c:2 unused", "src/a.h:2 two", "src/a.c:5 choose: 7", "src/a.c:10 main: 13 14"])
        self.assertEqual(said[-1].split()[-3:], ["2", "4", "50.0%"])

        # unused() is deleted, so choose() moves; main() is edited.
        edited = PROGRAM.replace("int unused(void) {\n        return 1;\n}\n", "").replace("> 0", "> 1")
        self.write("src/a.c", edited)
        self.assertEqual(self.report()[-1], "src/a.c")
        self.build(edited)
        said = self.report()
        self.assertEqual([line for line in said if line.startswith("src/a.c")],
                         ["src/a.c:2 choose: 4", "src/a.c:7 main: 7 8 9 10 11"])
        self.assertEqual(said[-1].split()[-3:], ["2", "3", "66.7%"])
