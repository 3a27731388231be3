# SPDX-License-Identifier: LGPL-2.1-or-later
"""A run does not plant every bug, so one that no longer applies would fail some later commit."""

import pathlib
import tomllib
import unittest

TREE = pathlib.Path(__file__).resolve().parents[2]


class Mutants(unittest.TestCase):
    def test_each_applies_to_the_source(self):
        for path in TREE.glob("tests/*/mutants.toml"):
            for mutant in tomllib.loads(path.read_text())["mutant"]:
                with self.subTest(mutant["name"]):
                    self.assertEqual((TREE / mutant["file"]).read_text().count(mutant["old"]), mutant.get("count", 1),
                                     f"its text is not in {mutant['file']}: correct {path.relative_to(TREE)}")
