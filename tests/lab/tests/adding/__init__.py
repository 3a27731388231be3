# SPDX-License-Identifier: LGPL-2.1-or-later
"""Additions on a healthy cluster, from the request to the promotion."""
