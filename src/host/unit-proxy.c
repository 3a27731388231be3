/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-proxy.h"

#include "basic/env-file.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/proxy.h"
#include "basic/string-util.h"
#include "systemd/system-bus.h"

#define UNIT_FILE "/etc/systemd/system/" DH_ETCD_UNIT
#define DROP_INS UNIT_FILE ".d"
#define FILE_SIZE_MAX 65536U

/* Quotes may stand around an assignment, or around its value. */
static void drop_quotes(char *s) {
        char *to = s;

        for (; *s; s++)
                if (*s != '"' && *s != '\'')
                        *to++ = *s;
        *to = '\0';
}

static void add_environment_file(char ***environment, const char *path) {
        _cleanup_free_ char *text = NULL;

        if (read_file(path + (*path == '-'), FILE_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return;

        for (EnvLine line = {}; env_file_next(text, &line);)
                if (line.value)
                        strv_appendf(environment, "%s=%s", line.name, line.value);
}

/* Reads a unit file or a drop-in. For a loaded unit, systemd has already reported Environment=. */
static void add_unit_file(char ***environment, const char *path, bool loaded) {
        static const char variables[] = "Environment=", file[] = "EnvironmentFile=";
        _cleanup_free_ char *text = NULL;
        char *lines = NULL;

        if (read_file(path, FILE_SIZE_MAX, /* follow= */ true, &text, NULL) < 0)
                return;

        for (char *line = strtok_r(text, "\n", &lines); line; line = strtok_r(NULL, "\n", &lines)) {
                char *words = NULL;

                line += strspn(line, " \t");
                if (starts_with(line, file))
                        add_environment_file(environment, line + strlen(file));
                if (loaded || !starts_with(line, variables))
                        continue;

                line += strlen(variables);
                drop_quotes(line);
                for (char *word = strtok_r(line, " \t", &words); word; word = strtok_r(NULL, " \t", &words))
                        strv_append(environment, word);
        }
}

/* systemd reads drop-ins only once there is a unit file, which a new host gets later. */
static void add_drop_ins(char ***environment, bool loaded) {
        _cleanup_(closedirp) DIR *d = opendir(DROP_INS);
        struct dirent *e;

        while (d && (e = readdir(d))) {
                _cleanup_free_ char *path = format("%s/%s", DROP_INS, e->d_name);

                if (streq(strrchr(e->d_name, '.'), ".conf"))
                        add_unit_file(environment, path, loaded);
        }
}

/* Returns the variables that systemd sets for all services. Those of this process may be outdated, so they are used
 * only if systemd does not answer. */
static char **read_default_environment(sd_bus *bus) {
        char **environment = NULL;
        int r;

        r = sd_bus_get_property_strv(bus_current(bus), "org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                                     "org.freedesktop.systemd1.Manager", "Environment", NULL, &environment);
        if (r < 0)
                return strv_copy(environ);
        return environment;
}

void unit_proxy_add_facts(sd_bus *bus, const UnitState *unit, HostFacts *facts) {
        _cleanup_strv_ char **environment = read_default_environment(bus);
        bool loaded = streq(unit->load_state, "loaded");

        STRV_FOREACH (assignment, unit->environment)
                strv_append(&environment, *assignment);
        add_unit_file(&environment, UNIT_FILE, loaded);
        add_drop_ins(&environment, loaded);

        facts->proxy.exempt = pool_text(&facts->pool, proxy_find_exempt(environment));
}
