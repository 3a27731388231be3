/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The generator may make a new CA at each run, so the second phase of a renewal needs the package of the first. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "deephaven/package.h"
#include "renew.h"

#define FIRST_PHASE_PACKAGE DHETCD_STATE_DIR "/renewal.tgz"

static json_t *member_list(const Work *w) {
        json_t *list = json_array();

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                (void) json_array_append_new(list, json_string(h->address));
        return list;
}

int first_phase_find(const Work *w, json_t **ret, char **reterr) {
        _cleanup_json_ json_t *record = NULL, *members = member_list(w);
        int r;

        if (path_exists(FIRST_PHASE_RECORD) == 0)
                return 0;

        r = json_file_read(FIRST_PHASE_RECORD, &record, reterr);
        if (r < 0)
                return r;
        if (!streq(json_get_string(record, "cluster_id"), w->roster.cluster_id) ||
            !json_equal(json_object_get(record, "members"), members))
                return 0;

        *ret = TAKE_PTR(record);
        return 1;
}

int first_phase_keep(const Work *w, char **reterr) {
        _cleanup_free_ char *package = work_package_path(w);
        _cleanup_json_ json_t *record =
                json_pack("{ss sb ss so}", "job", w->job, "force", (int) renewal_noted(w, RENEWAL_FORCED), "cluster_id",
                          w->roster.cluster_id, "members", member_list(w));
        int r;

        if (!record)
                return -ENOMEM;

        r = first_phase_forget(reterr);
        if (r < 0)
                return r;

        r = package_copy(package, FIRST_PHASE_PACKAGE, 0600, reterr);
        if (r < 0)
                return r;

        return json_file_write(FIRST_PHASE_RECORD, record, reterr);
}

int first_phase_take(const Work *w, char **reterr) {
        _cleanup_free_ char *package = work_package_path(w);

        return package_copy(FIRST_PHASE_PACKAGE, package, 0600, reterr);
}

int first_phase_forget(char **reterr) {
        static const char *const paths[] = { FIRST_PHASE_RECORD, FIRST_PHASE_PACKAGE };

        for (size_t i = 0; i < ELEMENTSOF(paths); i++) {
                int r = unlink_durable(paths[i]);

                if (r < 0)
                        return fail(reterr, r, "%s cannot be removed: %s", paths[i], strerror(-r));
        }
        return 0;
}
