/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "system-versions.h"

#include <sys/utsname.h>

#include "basic/env-file.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define OS_RELEASE_SIZE_MAX 65536U
#define LINE_SIZE_MAX 400U

static char *read_distribution(void) {
        _cleanup_free_ char *text = NULL;

        if (read_file("/etc/os-release", OS_RELEASE_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return NULL;
        return env_file_get(text, "PRETTY_NAME");
}

char *system_versions(sd_bus *bus) {
        _cleanup_free_ char *distribution = read_distribution(), *deephaven = realpath(DH_LATEST, NULL),
                            *systemd = NULL, *line = NULL;
        struct utsname kernel = {};

        (void) uname(&kernel);
        (void) sd_bus_get_property_string(bus, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER, "Version", NULL,
                                          &systemd);

        line = format("%s, Linux %s %s, systemd %s, Deephaven %s", distribution ?: "unknown distribution",
                      kernel.release, kernel.machine, systemd ?: "unknown",
                      deephaven ? strrchr(deephaven, '/') + 1 : "not found");
        return text_limit(line, LINE_SIZE_MAX, /* printable= */ true);
}
