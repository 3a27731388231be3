/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "data-folders.h"

#include <glob.h>
#include <sys/stat.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define FOLDERS_MAX 64U
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-/"

char *data_folders_describe(void) {
        static const char patterns[] = DH_ETCD_DATA_PARENT "{,/*,/*/member}";
        _cleanup_(globfree) glob_t found = {};
        _cleanup_strv_ char **words = NULL;
        _cleanup_free_ char *list = NULL;

        (void) glob(patterns, GLOB_BRACE, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc && i < FOLDERS_MAX; i++) {
                const char *path = found.gl_pathv[i];
                struct stat st;

                if (path[strspn(path, PLAIN_CHARACTERS)] != '\0' || strstr(path, ".dhetcd-") || stat(path, &st) < 0 ||
                    !S_ISDIR(st.st_mode))
                        continue;

                strv_appendf(&words, "%u:%u:%o:%s", (unsigned) st.st_uid, (unsigned) st.st_gid, st.st_mode & 07777U,
                             path);
        }

        list = strv_join(words, " ");
        return format(DATA_FOLDERS_VARIABLE "=%s", list);
}

void data_folders_make(void) {
        _cleanup_free_ char *list = xstrdup(getenv(DATA_FOLDERS_VARIABLE) ?: "");
        char *saved = NULL;

        (void) unsetenv(DATA_FOLDERS_VARIABLE);

        for (char *word = strtok_r(list, " ", &saved); word; word = strtok_r(NULL, " ", &saved)) {
                unsigned uid, gid, mode;
                int path = 0;

                if (sscanf(word, "%u:%u:%o:%n", &uid, &gid, &mode, &path) != 3 || path == 0)
                        return;
                if (mkdir(word + path, 0700) < 0 || chown(word + path, uid, gid) < 0 || chmod(word + path, mode) < 0)
                        return;
        }
}
