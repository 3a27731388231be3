/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The texts that setup stores on a host. Nothing here reads or writes a file. The caller frees each result. */

#include "basic/config.h"
#include "protocol/setup.h"

/* Returns the drop-in: the site's settings that the host does not set itself, and with `login` its account and key. */
char *site_dropin(const SetupRequest *request, const Config *own, bool login);

/* Returns the drop-in without the account and the key. */
char *dropin_without_login(const char *text);

/* Returns notify.conf with this recipient in place of the earlier ones. */
char *notify_with_mail(const char *text, const char *mail);

/* Returns known_hosts with these keys, and no others, for the host of that name. A text that has exactly them is
 * returned as it is. *ret_replaced says whether the host had a key that it no longer has. */
int known_hosts_with(const char *text, const char *name, char *const *keys, char **ret,
                     bool *ret_replaced) _must_check_;
