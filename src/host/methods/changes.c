/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Changes: what a job has changed of this host's files, from its first snapshot to that of a step. */

#include "systemd/stopped-member.h"
#include "snapshot.h"
#include "txn/snapshot.h"

/* A removed member is still blocked in the job's last snapshot, but not after the job. */
static void drop_start_block(json_t *changes) {
        for (size_t i = json_array_size(changes); i > 0; i--) {
                json_t *paths = json_object_get(json_array_get(changes, i - 1), "paths");

                if (!json_has_string(paths, START_BLOCK_PATH))
                        continue;

                for (size_t k = json_array_size(paths); k > 0; k--)
                        if (streq(json_string_value(json_array_get(paths, k - 1)), START_BLOCK_PATH))
                                (void) json_array_remove(paths, k - 1);
                if (json_array_size(paths) == 0)
                        (void) json_array_remove(changes, i - 1);
        }
}

/* Returns whether the text may contain a password, also in a URL. */
static bool may_be_secret(const char *line) {
        const char *url = strstr(line, "://");

        return strcasestr(line, "passw") || strcasestr(line, "secret") || (url && strchr(url, '@'));
}

static int hide_secrets(json_t *change) {
        _cleanup_free_ char *diff = xstrdup(json_get_string(change, "diff") ?: "");
        char *end;

        for (char *line = diff; (end = strchr(line, '\n')); line = end + 1) {
                *end = '\0';
                if (may_be_secret(line))
                        memset(line + 1, '*', (size_t) (end - line) - 1);
                *end = '\n';
        }
        return *diff ? json_object_set_new(change, "diff", json_string(diff)) : 0;
}

/* For users who may read this host's configuration: passwords, keys and certificates are only reported as changed. */
int changes_run(const Call *c, json_t **ret, Error **reterr) {
        static const char *const shown[] = { "config.yaml", "endpoints", DH_ETCD_UNIT, NULL };
        _cleanup_free_ char *first = NULL, *last = call_snapshot(c, c->step);
        _cleanup_json_ json_t *changes = NULL;
        json_t *change;
        size_t i;
        int r = first_snapshot(c, &first, reterr);

        if (r >= 0)
                r = snapshot_diff(first, last, shown, &changes, reterr);
        if (r < 0)
                return r;
        drop_start_block(changes);
        json_array_foreach (changes, i, change)
                if (hide_secrets(change) < 0)
                        return -EILSEQ;
        *ret = changes_answer_write(&(ChangesAnswer){ .changes = changes });
        return *ret ? 0 : -EILSEQ;
}
