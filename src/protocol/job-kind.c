/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-kind.h"

#include <ctype.h>
#include <systemd/sd-id128.h>

#include "basic/digest.h"
#include "basic/string-util.h"
#include "job-options.h"

const JobOption *job_find_option(const JobKind *kind, const char *name) {
        static const JobOption reason = { OPTION_REQUEST_REASON, 's' };

        if (streq(name, reason.name))
                return &reason;

        for (const JobOption *o = kind->options; o && o->name; o++)
                if (streq(o->name, name))
                        return o;
        return NULL;
}

char *job_phrase(const char *phrase, char *const *nodes) {
        _cleanup_free_ char *list = strv_join(nodes, ", ");

        return format("%s%s %s", phrase, strv_length(nodes) > 1 ? "s" : "", list);
}

char *job_title(const JobKind *kind, char *const *nodes) {
        char *title = job_phrase(kind->doing, nodes);

        *title = (char) toupper((unsigned char) *title);
        return title;
}

bool job_is_replacement(const char *kind) {
        return streq(kind, "replace") || streq(kind, KIND_REPLACE_INSTALL);
}

bool job_step_lasts(const JobKind *kind, const char *step) {
        return streq(step, "backup") || (kind && strv_contains((char *const *) kind->lasting_steps, step));
}

int job_random_id(char ret[static JOB_ID_DIGITS + 1]) {
        sd_id128_t id;
        int r;

        r = sd_id128_randomize(&id);
        if (r < 0)
                return r;

        hex_encode(id.bytes, JOB_ID_DIGITS / 2, ret);
        return 0;
}

bool job_id_is_valid(const char *s) {
        return s && strlen(s) == JOB_ID_DIGITS && strspn(s, "0123456789abcdef") == JOB_ID_DIGITS;
}
