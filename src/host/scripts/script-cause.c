/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-cause.h"

#include <string.h>

bool script_line_reports_read_only(const char *line) {
        if (strstr(line, "Read-only file system"))
                return true;

        /* "install -d" hides the error of mkdir(), and reports that of the following chown() or chmod(). */
        return strstr(line, "install: cannot change ") && strstr(line, "No such file or directory");
}
