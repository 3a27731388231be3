/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "undo-preview.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "snapshot-internal.h"
#include "snapshot.h"

typedef struct StepTrees {
        Tree *before, *made;
} StepTrees;

struct UndoPreview {
        char **snapshots; /* the newest first */
        StepTrees *trees; /* of each */
};

UndoPreview *undo_preview_free(UndoPreview *p) {
        if (!p)
                return NULL;

        for (size_t i = 0; p->trees && i < strv_length(p->snapshots); i++) {
                tree_free(p->trees[i].before);
                tree_free(p->trees[i].made);
        }
        free(p->trees);
        strv_free(p->snapshots);
        free(p);
        return NULL;
}

int undo_preview_open(const char *dir, UndoPreview **ret, Error **reterr) {
        _cleanup_(undo_preview_freep) UndoPreview *p = xcalloc(1, sizeof(UndoPreview));
        int r;

        r = snapshot_list(dir, /* made= */ true, &p->snapshots, reterr);
        if (r < 0)
                return r;

        p->trees = xcalloc(strv_length(p->snapshots) + 1, sizeof(StepTrees));

        for (size_t i = 0; i < strv_length(p->snapshots); i++) {
                _cleanup_free_ char *made = format("%s" SNAPSHOT_MADE, p->snapshots[i]);

                r = snapshot_load(p->snapshots[i], &p->trees[i].before, NULL, reterr);
                if (r < 0)
                        return r;

                r = snapshot_load(made, &p->trees[i].made, NULL, reterr);
                if (r < 0)
                        return r;
        }

        *ret = TAKE_PTR(p);
        return 0;
}

static bool has_content(const TreeEntry *e, const char *digest) {
        return tree_is_there(e) && S_ISREG(e->st.st_mode) && streq(e->content, digest);
}

/* A link may change between the read and realpath(). Its owner gains nothing by that: an earlier text is returned only
 * for a file whose present content was read. */
int undo_preview_file(const UndoPreview *p, const char *path, size_t max, char **ret, Error **reterr) {
        _cleanup_free_ char *real = realpath(path, NULL), *text = NULL, *copy = NULL;
        char present[DIGEST_HEX_SIZE];
        const char *digest = present, *source = NULL;
        size_t size;
        int r;

        if (!real || untrusted_path_read(path, max, &text, &size, NULL) < 0)
                return 0;

        digest_bytes(text, size, present);

        for (size_t i = 0; i < strv_length(p->snapshots); i++) {
                const TreeEntry *before = tree_find(p->trees[i].before, real);

                if (!has_content(tree_find(p->trees[i].made, real), digest) || has_content(before, digest))
                        continue;
                if (!tree_is_there(before)) {
                        *ret = NULL;
                        return 1;
                }
                if (!S_ISREG(before->st.st_mode))
                        return fail(reterr, -EOPNOTSUPP, "%s was not a regular file before the job", path);

                digest = before->content;
                source = p->snapshots[i];
        }
        if (!source)
                return 0;

        copy = format("%s/" SNAPSHOT_FILES "%s", source, real);

        r = read_file(copy, max, /* follow= */ false, ret, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, copy, max);

        return 1;
}
