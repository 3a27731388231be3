# SPDX-License-Identifier: LGPL-2.1-or-later
"""The program tests/lab/run-tests: which tests of the lab exist, which of them run, and how each one ended."""
