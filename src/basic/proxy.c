/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "proxy.h"

#include "string-util.h"

static const char *find_value(char *const *environment, const char *prefix) {
        const char *value = "";

        STRV_FOREACH (assignment, environment)
                if (starts_with(*assignment, prefix))
                        value = *assignment + strlen(prefix);
        return value;
}

/* Go reads the name in lower case only if the one in upper case is empty or not set. */
static const char *find_either(char *const *environment, const char *upper, const char *lower) {
        const char *value = find_value(environment, upper);

        return *value ? value : find_value(environment, lower);
}

const char *proxy_find_exempt(char *const *environment) {
        if (*find_either(environment, "HTTPS_PROXY=", "https_proxy=") == '\0')
                return NULL;
        return find_either(environment, "NO_PROXY=", "no_proxy=");
}
