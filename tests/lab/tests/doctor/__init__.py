# SPDX-License-Identifier: LGPL-2.1-or-later
"""The doctor's findings and repairs."""
