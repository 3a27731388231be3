# SPDX-License-Identifier: LGPL-2.1-or-later
"""Deephaven's processes and etcd clients, during and after a job."""
