/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "reply.h"

#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define SENT_MAX 128U

static Error *sent[SENT_MAX]; /* the newest comes first */

static const char *error_name(int r) {
        switch (r) {
        case -EINVAL:
                return DHETCD_ERROR_REFUSED;
        case -EBUSY:
        case -EXFULL:
                return DHETCD_ERROR_BUSY;
        case -ENOENT:
                return DHETCD_ERROR_NO_SUCH_JOB;
        default:
                return DHETCD_ERROR_FAILED;
        }
}

void manager_keep_error(const Error *why) {
        if (why->n_hints == 0 && why->n_reasons <= 1)
                return;

        free(sent[SENT_MAX - 1]);
        memmove(sent + 1, sent, (SENT_MAX - 1) * sizeof(Error *));
        sent[0] = error_copy(why);
}

int manager_set_error(sd_bus_error *error, int r, const Error *why) {
        if (!why)
                return sd_bus_error_set_errno(error, r);

        manager_keep_error(why);
        return sd_bus_error_set(error, error_name(r), why->text);
}

const Error *manager_sent_error(const char *text) {
        for (size_t i = 0; i < SENT_MAX; i++)
                if (sent[i] && streq(sent[i]->text, text))
                        return sent[i];
        return NULL;
}

int manager_reply_json(sd_bus_message *message, const json_t *v) {
        _cleanup_free_ char *text = NULL;
        int r;

        r = json_encode(v, JSON_COMPACT, &text, NULL);
        if (r < 0)
                return r;

        return sd_bus_reply_method_return(message, "s", text);
}
