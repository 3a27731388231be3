# SPDX-License-Identifier: LGPL-2.1-or-later
"""What an operator types and reads: commands, messages, summaries and the manual."""
