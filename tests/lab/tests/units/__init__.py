# SPDX-License-Identifier: LGPL-2.1-or-later
"""dhetcd's systemd units and its daemon."""
