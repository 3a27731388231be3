# SPDX-License-Identifier: LGPL-2.1-or-later
"""tests/seed, tests/check/python and tests/run, copied into a small tree whose other programs only note their call."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

TREE = pathlib.Path(__file__).resolve().parents[2]
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith(("GIT_", "DHETCD_"))}


class TreeCase(unittest.TestCase):
    def setUp(self):
        self.tree = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.write("meson.build", "project('toy')\n")
        self.write("src/a.c", "int a;\n")

    def write(self, name, text):
        path = self.tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(0o755)

    def copy(self, name):
        self.write(name, (TREE / name).read_text())

    def call(self, *argv, status=0):
        done = subprocess.run(argv, cwd=self.tree, env=ENVIRONMENT, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=300, check=False)
        self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout


class Seed(TreeCase):
    def test_of_a_commit(self):
        self.copy("tests/seed")
        self.call("git", "init", "-q")
        self.call("git", "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "commit.gpgsign=false",
                  "commit", "-q", "--allow-empty", "-m", "first")
        self.assertEqual(int(self.call("tests/seed")), int(self.call("git", "rev-parse", "HEAD")[:7], 16) + 1)

    def test_of_a_tarball(self):
        self.copy("tests/seed")
        first = int(self.call("tests/seed"))
        self.assertEqual(int(self.call("tests/seed")), first)
        self.write("src/a.c", "int b;\n")
        self.assertNotEqual(int(self.call("tests/seed")), first)


@unittest.skipUnless(shutil.which("flake8"), "flake8 is not installed")
class Lint(TreeCase):
    def test_new_files_only(self):
        self.copy("tests/check/python")
        self.write("tests/check/python-exempt", "# comment\nold.py\n")
        self.write("old.py", "import os\n")
        self.write("build-tests/generated.py", "import os\n")
        self.call("tests/check/python")

        self.write("tests/old.py", "import os\n")
        self.write("contrib/script", "#!/usr/bin/env python3\nimport os\n")
        (self.tree / "old.py").unlink()
        said = self.call("tests/check/python", status=1)
        self.assertEqual([line.split()[0] for line in said.splitlines()],
                         ["old.py", "contrib/script:2:1:", "tests/old.py:1:1:"])


class Run(TreeCase):
    PARTS = ("matrix", "lab", "analyzer", "crash", "package", "fuzz", "model", "check")

    def setUp(self):
        super().setUp()
        self.copy("tests/seed")
        self.copy("tests/product-digest")
        self.write("contrib/install-deps", "#!/bin/sh\n")
        self.write("tests/lab/lab", "#!/bin/sh\n")
        self.write("tests/lab/can-run", "#!/bin/sh\n")
        self.needs("")
        for name in ("model/run", "fuzz/run", "crash/run", "lab/run-tests", "lab/mutants", "lab/crash-matrix",
                     "lab/states"):
            self.program(name)
        for check in (TREE / "tests/check").iterdir():
            self.program(f"check/{check.name}")

    def needs(self, entries):
        """Replaces the table of needs, so that no test depends on this machine's packages."""
        script = (TREE / "tests/run").read_text()
        self.write("tests/run", re.sub(r"(?s)NEEDS=\(.*?\n\)", f"NEEDS=({entries})", script, count=1))

    def program(self, name, more=""):
        self.write(f"tests/{name}", f'#!/bin/sh\necho {name} "$@" >>calls\n{more}\n')

    def calls(self):
        lines = (self.tree / "calls").read_text().splitlines()
        (self.tree / "calls").unlink()
        return [line for line in lines if not line.startswith("lab/run-tests --list")]

    def whole_run(self, *argv, status=0):
        """Runs tests/run with stand-ins for the compilers and etcd too. Returns its output."""
        for name in ("old-compiler", "coverage", "lab/lives", "lab/vendor-systems", "simulation/run", "unit/as-user"):
            self.program(name)
        for name in ("bin/meson", "bin/ninja", "build-tests/gcc/tests/unit/test-etcd-client"):
            self.write(name, "#!/bin/sh\n")
        return self.call("env", f"PATH={self.tree}/bin:{os.environ['PATH']}", "ETCD_BIN=true", "ETCDCTL_BIN=true",
                         "tests/run", *argv, status=status)

    def test_the_seed_rotates_the_rare_parts(self):
        rare = ("check/packaging", "fuzz/run", "old-compiler", "model/run", "lab/vendor-systems")
        for seed, runs, left_out in ((3, ["check/packaging"], "fuzz old model mutants"),
                                     (4, ["fuzz/run"], "package old model mutants"),
                                     (5, ["old-compiler", "model/run"], "package fuzz")):
            said, calls = self.whole_run(f"--seed={seed}"), self.calls()
            self.assertEqual([call.split()[0] for call in calls if call.startswith(rare)], runs)
            self.assertIn(f"left out by the seed: {left_out}\n", said)
            self.assertIn(f"crash/run --seed {seed}{' --no-mutants' if 'mutants' in left_out else ''}", calls)
            self.assertLess({"check/format", "check/analyzer", f"lab/run-tests --seed {seed} --jobs 4"},
                            set(calls))
            self.assertRegex(said, r"passed .* gcc: (.*\n)+passed .* simulation: (.*\n)+passed .* clang: ")

        self.assertNotIn("left out", self.whole_run("--all", "--seed=3"))
        self.assertLess({*rare, "check/analyzer"}, {call.split()[0] for call in self.calls()})

    def test_a_failure_ends_the_preparation_of_the_lab(self):
        if subprocess.run(["unshare", "--pid", "--fork", "--mount-proc", "true"], capture_output=True).returncode != 0:
            self.skipTest("no PID namespace can be made here")
        self.program("lab/run-tests", "setsid flock held sh -c 'touch begun; sleep 100'")
        self.program("check/size", "until [ -e begun ]; do sleep 0.1; done; exit 1")
        self.whole_run("--seed=3", status=1)
        self.assertIn("lab/run-tests --prepare --seed 3", self.calls())
        self.call("flock", "--timeout=20", "held", "true")

    def test_quick_suite(self):
        self.copy("tests/quick")
        self.program("lab/unit-tests", """echo chatter; [ $1 = --build ] || echo '{"result": "OK"}' >$2""")
        said = self.call("tests/run")
        self.assertEqual([call.split()[:2] for call in self.calls()], [
            ["lab/unit-tests", "--build"], ["lab/unit-tests", "--results"], ["lab/run-tests", "--quick"]])
        self.assertNotIn("chatter", said)
        self.assertIn("chatter", (self.tree / "build-tests/quick/log").read_text())
        self.assertEqual(said.splitlines()[-1], "1 passed, 0 failed, 0 skipped")

        self.program("lab/run-tests", "echo the cause; seq 1000; exit 1")
        said = self.call("tests/run", status=1)
        self.assertIn("the cause", said)
        self.assertEqual(said.splitlines()[-1], "1 passed, 1 failed, 0 skipped")

        self.write("tests/lab/can-run", "#!/bin/sh\necho 'no cgroup'; exit 77\n")
        self.assertRegex(self.whole_run(), r"(?s)skipped: no cgroup.* 0 failed, 2 skipped")

    def test_extended_suite_leaves_out_only_the_quick_one(self):
        self.whole_run("--seed=4")
        calls = set(self.calls())
        self.whole_run("--extended", "--seed=4")
        lab = "lab/run-tests --seed 4 --jobs 4"
        self.assertEqual(calls ^ set(self.calls()), {lab, f"{lab} --no-quick"})

    def test_coverage_of_everything(self):
        for name in ("crash/run", "lab/run-tests"):
            self.program(name, '[ "$DHETCD_COVERAGE" = 1 ]')
        self.write("build-tests/coverage/old", "")
        self.whole_run("--all", "--seed=7", "coverage")
        self.assertEqual(self.calls(), ["coverage --build", "check/completion", "crash/run --seed 7 --no-mutants",
                                        "lab/run-tests --seed 7 --jobs 4 --all", "coverage"])
        self.assertFalse((self.tree / "build-tests/coverage/old").exists())

        self.write("build-tests/coverage/new", "")
        self.whole_run("--all", "--resume", "--seed=7", "coverage")
        self.assertEqual(self.calls(), ["coverage --build", "lab/run-tests --seed 7 --jobs 4 --all --resume",
                                        "coverage"])
        self.assertTrue((self.tree / "build-tests/coverage/new").exists())

    def test_order_and_seed(self):
        self.program("lab/run-tests", "echo 'lab: 3 of 9 tests ran'")
        self.program("model/run", "exit 77")
        said = self.call("tests/run", "--seed=7", *self.PARTS).splitlines()
        calls = self.calls()
        self.assertEqual([call.split(" --jobs")[0] for call in calls[-8:]], [
            "model/run", "fuzz/run --seed 7", "check/packaging 9", "crash/run --seed 7", "check/analyzer",
            "lab/run-tests --seed 7", "lab/crash-matrix --seed 7", "lab/states --seed 7"])
        self.assertEqual(len(calls), len(set(calls)))
        self.assertEqual(said[-2:], ["lab: 3 of 9 tests ran", f"{len(calls) - 1} passed, 0 failed, 1 skipped"])

    def test_a_failure_ends_the_run_and_is_resumed(self):
        self.program("fuzz/run", "echo 'a.c:1: error: the cause'; seq 1000; exit 1")
        said = self.call("tests/run", "--seed", "7", "model", "fuzz", "lab", status=1).splitlines()
        self.assertEqual(self.calls(), ["model/run", "fuzz/run --seed 7"])
        self.assertIn("a.c:1: error: the cause", said[-40:])
        self.assertIn("Repeat it with: tests/fuzz/run --seed 7", "\n".join(said[-40:]))
        self.assertEqual(said[-1], "1 passed, 1 failed, 0 skipped")

        self.program("fuzz/run")
        for expected in (["fuzz/run --seed 7"], []):
            said = self.call("tests/run", "--seed", "7", "--resume", "model", "fuzz", "lab")
            self.assertEqual(self.calls(), [*expected, "lab/run-tests --seed 7 --jobs 4 --resume"])
            self.assertIn("(earlier, at ", said)
            self.assertEqual(re.findall(r"second try: (\w+)", said), ["fuzz"])

    def test_results_from_other_product_files_do_not_count(self):
        self.call("tests/run", "model")
        self.write("contrib/docs/page.md", "new text")
        self.assertIn("(earlier, at ", self.call("tests/run", "--resume", "model"))
        self.write("src/a.c", "int b;\n")
        self.assertIn("(earlier, at ", self.call("env", "DHETCD_RESUME=any", "tests/run", "--resume", "model"))
        self.assertEqual(self.calls(), ["model/run"])
        self.call("tests/run", "--resume", "model")
        self.assertEqual(self.calls(), ["model/run"])

    def test_all(self):
        self.program("crash/run", '[ "$1" != --list ] || echo kills mutants')
        self.call("tests/run", "--all", "--seed", "7", "package", "crash", "lab")
        self.assertEqual(self.calls(), [
            "check/packaging 8", "check/packaging 9", "lab/run-tests --seed 7 --jobs 4 --all", "lab/mutants",
            "crash/run --list", "crash/run --all --only kills --seed 7", "crash/run --all --only mutants --seed 7"])

    def test_a_lab_that_cannot_run_is_no_success(self):
        self.write("tests/lab/lab", "#!/bin/sh\necho 'not root'; exit 77\n")
        said = self.call("tests/run", "lab", "matrix")
        self.assertIn("not root", said)
        self.assertEqual(said.splitlines()[-1], "0 passed, 0 failed, 2 skipped")

    def test_without_root(self):
        self.needs("[tests/model/run]='sh absent' [tests/fuzz/run]=sh")
        self.program("crash/run", "echo 'skipped: not root'; exit 77")
        as_nobody = []
        if os.geteuid() == 0:
            self.call("chown", "-R", "65534", ".")
            as_nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "env", f"HOME={self.tree}"]
        said = self.call(*as_nobody, "tests/run", "--seed=7", "model", "fuzz", "crash")
        self.assertEqual(self.calls(), ["fuzz/run --seed 7", "crash/run --seed 7"])
        self.assertRegex(said, r"skipped .* model: .*\(missing: absent\)")
        self.assertRegex(said, r"skipped .* crash: .*\(not root\)")

    def become(self, release):
        """The real install-deps reads this os-release, and only notes what it would install."""
        self.write("os-release", release)
        script = (TREE / "contrib/install-deps").read_text().replace("/etc/os-release", "os-release")
        self.write("contrib/install-deps", script.replace("\nnames=$(not_installed",
                                                          '\necho "${wanted[*]}" >>installed; exit\n#'))

    def test_ubuntu(self):
        self.become('ID=ubuntu\nVERSION_ID="24.04"\n')
        names = self.call("contrib/install-deps", "--list", "build", "check", "model", "crash", "lab").split()
        self.assertLess({"libclang-rt-18-dev", "clang-format-14", "mmdebstrap", "gpg"}, set(names))
        self.assertIn(" 0 failed, 0 skipped", self.whole_run("--seed=5"))
        self.assertEqual((self.tree / "installed").exists(), os.geteuid() == 0)

    def test_other_systems(self):
        self.copy("tests/lab/demo")
        self.needs("[tests/model/run]='absent absent.pc'")
        for release in ("ID=arch\n", "ID=ubuntu\nVERSION_ID=22.04\n", "ID=rocky\nPLATFORM_ID=platform:el9\n"):
            self.become(release)
            self.assertRegex(self.whole_run("--seed=5"), r"skipped .* model: .*\(missing: absent absent.pc\)")
            self.assertIn("check/size", self.calls())
            self.assertRegex(self.call("tests/lab/demo", status=77), "this system .*24.04.*\nNothing was installed")
            self.assertFalse((self.tree / "installed").exists())

    def test_nothing_is_installed_for_a_lab_that_cannot_run(self):
        self.copy("tests/lab/demo")
        self.become("ID=debian\nVERSION_ID=12\n")
        self.write("tests/lab/can-run", "#!/bin/sh\necho 'no cgroup'; exit 77\n")
        self.write("installed", "")
        self.assertIn("demo: no cgroup", self.call("tests/lab/demo", status=77))
        self.assertRegex(self.whole_run("--seed=5"), r"skipped .* lab \(no cgroup\)")
        self.assertNotIn("systemd-container", (self.tree / "installed").read_text())

    def test_bad_arguments(self):
        for argv in (["--seed"], ["--seed", "x"], ["--jobs=0"], ["labs"], ["unit sanitize"]):
            self.assertIn("tests/run --help", self.call("tests/run", *argv, status=2))
        self.assertFalse((self.tree / "calls").exists())
