# SPDX-License-Identifier: LGPL-2.1-or-later
"""Removing and replacing members, renewing certificates, and defragmenting."""
