# SPDX-License-Identifier: LGPL-2.1-or-later
"""The checks, trials and rehearsals that precede a job's first change."""
