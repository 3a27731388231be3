/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Passes the inspection of the installer's folder from a process of its owner to the worker. */

#include "installer.h"

/* installer_find(), and with `need_jar` installer_need_jar(). */
int installer_inspect(const char *dir, bool need_jar, Installer *ret, Error **reterr) _must_check_;

/* "dhetcd-worker folder": does the same, and prints the result. Returns an exit status. */
int installer_answer_print(const char *dir, bool need_jar);

/* Completes an Installer that has its folder and its owner from such a result. The text is modified. */
int installer_answer_read(char *text, Installer *i, Error **reterr) _must_check_;
