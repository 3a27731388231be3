/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "basic/error.h"

/* Lists the alternative names and the uses of a certificate that its successor lacks, as "DNS:db1, client
 * authentication". Both are the first of a PEM text. *ret is NULL if nothing is lost; the caller frees it. */
int certificate_losses(const char *old_pem, const char *new_pem, char **ret, Error **reterr) _must_check_;
