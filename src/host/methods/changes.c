/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Changes: what a job has changed of this host's files, from its first snapshot to that of a step. */

#include "deephaven/secrets.h"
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

static void hide_secrets(Secrets *secrets, json_t *change) {
        _cleanup_free_ char *diff = copy_or_null(json_get_string(change, "diff")), *joined = NULL;
        _cleanup_strv_ char **lines = NULL;

        if (!diff)
                return;

        secrets_add_text(secrets, diff);
        for (char *rest = diff, *line; (line = strsep(&rest, "\n"));) {
                _cleanup_free_ char *masked = secrets_mask(secrets, line, strlen(line));

                strv_append(&lines, masked);
        }
        joined = strv_join(lines, "\n");
        json_set_string(change, "diff", text_make_valid(joined));
}

/* For users who may read this host's configuration: passwords, keys and certificates are only reported as changed. */
int changes_run(const Call *c, json_t **ret, Error **reterr) {
        static const char *const shown[] = { "config.yaml", "endpoints", DH_ETCD_UNIT, NULL };
        _cleanup_free_ char *first = NULL, *last = call_snapshot(c, c->step);
        _cleanup_json_ json_t *changes = NULL;
        _cleanup_(secrets_done) Secrets secrets = {};
        json_t *change;
        size_t i;
        int r = first_snapshot(c, &first, reterr);

        if (r >= 0)
                r = snapshot_diff(first, last, shown, &changes, reterr);
        if (r < 0)
                return r;
        drop_start_block(changes);
        secrets_add_host(&secrets);
        json_array_foreach (changes, i, change)
                hide_secrets(&secrets, change);
        *ret = changes_answer_write(&(ChangesAnswer){ .changes = changes });
        return 0;
}
