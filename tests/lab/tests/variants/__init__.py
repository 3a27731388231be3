# SPDX-License-Identifier: LGPL-2.1-or-later
"""Installations, systems and etcd versions that differ from the lab's defaults."""
