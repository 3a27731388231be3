/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Whether the next run of the vendor's installer on this host can succeed, as far as its folder tells. */

#include "gather.h"

/* Sets View.installer, once View.site is known. */
void inspect_installer_folder(View *v);
