/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "kinds.h"

#include "basic/string-util.h"

#define X(name) extern const JobKind kind_##name;
KIND_LIST
#undef X

#define X(name) &kind_##name,
const JobKind *const job_kinds[] = { KIND_LIST NULL };
#undef X

const JobKind *job_kind_from_string(const char *name) {
        FOREACH_JOB_KIND (kind)
                if (streq(kind->name, name))
                        return kind;
        return NULL;
}

const JobKind *job_kind_with_installer(const JobKind *kind) {
        FOREACH_JOB_KIND (variant)
                if (streq(variant->variant_of, kind->name))
                        return variant;
        return kind;
}

bool job_outcome_precedes_installer(const char *kind, const char *outcome) {
        const JobKind *found = job_kind_from_string(kind);

        return found && found->adds && found->runs_installer && streq(outcome, "succeeded");
}
