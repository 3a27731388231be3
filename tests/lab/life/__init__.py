# SPDX-License-Identifier: LGPL-2.1-or-later
"""The life of a cluster: a sequence of jobs and faults, and what must hold at its end."""
