# SPDX-License-Identifier: LGPL-2.1-or-later
"""Schedules, timers and maintenance windows."""
