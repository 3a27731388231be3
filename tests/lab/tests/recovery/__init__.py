# SPDX-License-Identifier: LGPL-2.1-or-later
"""Rollbacks, and recoveries from faults, crashes and lost hosts."""
