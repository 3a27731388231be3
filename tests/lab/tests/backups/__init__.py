# SPDX-License-Identifier: LGPL-2.1-or-later
"""Backups, restores and rescues."""
