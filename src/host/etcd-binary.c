/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-binary.h"

#include <sys/stat.h>
#include <unistd.h>

#include "basic/string-util.h"

#define SHELL_SEPARATORS " \t\n;&|()'\""

static bool is_named_etcd(const char *path) {
        return path && *path == '/' && streq(strrchr(path, '/'), "/etcd");
}

/* A command may also mention /var/lib/etcd or /etc/default/etcd. */
static bool is_executable_file(const char *path) {
        struct stat st;

        return stat(path, &st) >= 0 && S_ISREG(st.st_mode) && (st.st_mode & 0111);
}

char *etcd_binary_find(const UnitState *unit, bool *ret_guessed) {
        _cleanup_free_ char *command = NULL;

        *ret_guessed = false;
        if (is_named_etcd(unit->program))
                return xstrdup(unit->program);

        /* One argument may be a whole shell command. */
        command = strv_join(unit->arguments, " ");

        for (char *rest = command; rest;) {
                const char *word = strsep(&rest, SHELL_SEPARATORS);

                if (is_named_etcd(word) && is_executable_file(word))
                        return xstrdup(word);
        }

        *ret_guessed = true;
        return xstrdup(is_executable_file("/usr/local/bin/etcd") ? "/usr/local/bin/etcd" : "/usr/bin/etcd");
}
