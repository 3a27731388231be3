# SPDX-License-Identifier: LGPL-2.1-or-later
"""The cluster's history, and hosts that return after they have missed a job."""
