# SPDX-License-Identifier: LGPL-2.1-or-later
"""Packages, upgrades, and the stored data of earlier releases."""
