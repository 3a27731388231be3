/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the vendor's scripts have made of a package: how they end says little, so what they left is checked. Each
 * appends a sentence to *list for everything that is not right. */

#include <sys/types.h>

#include "basic/error.h"

/* Checks that `client_dir`/USER/password is as in the package, and that no other file was cut to nothing, for each user
 * that has a directory there, of whom there is one at least. Hidden files are the generator's own. Which hosts the root
 * client is given to is the vendor's choice, and one that was there before may stay as it was. */
int unpacked_check_clients(const char *package, const char *client_dir, char ***list, Error **reterr) _must_check_;

/* Checks by owners and modes that the user can read the file at `path`, below `top`. The user is assumed to be a member
 * of any group but root's. */
void unpacked_check_readable(const char *path, const char *top, uid_t uid, char ***list);
