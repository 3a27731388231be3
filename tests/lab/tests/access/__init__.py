# SPDX-License-Identifier: LGPL-2.1-or-later
"""Logins between hosts, the rights of users, secrets and the audit trail."""
