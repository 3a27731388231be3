# SPDX-License-Identifier: LGPL-2.1-or-later
"""A new verb or option needs a command in tests/lab/tests/fixtures/option_tour.py."""

import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "lab/tests"))

from fixtures import option_tour  # noqa: E402


class OptionTour(unittest.TestCase):
    def test_every_verb_gets_every_option(self) -> None:
        lines = [command.line.split() for command in option_tour.commands()]
        given = {(verb, word.partition("=")[0]) for verb, *words in lines for word in words if word.startswith("--")}
        accepted = {(verb, option) for verb, options in option_tour.accepted().items() for option in options}
        self.assertTrue(accepted)
        self.assertEqual(given, accepted)
