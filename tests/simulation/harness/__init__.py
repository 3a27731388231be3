# SPDX-License-Identifier: LGPL-2.1-or-later
"""Runs the worker against the model, injects faults, and judges the results."""

import pathlib

TREE = pathlib.Path(__file__).resolve().parents[3]
