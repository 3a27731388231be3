/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "reply.h"

#include "basic/names.h"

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

int manager_set_error(sd_bus_error *error, int r, const char *text) {
        if (!text)
                return sd_bus_error_set_errno(error, r);
        return sd_bus_error_set(error, error_name(r), text);
}

int manager_reply_json(sd_bus_message *message, const json_t *v) {
        _cleanup_free_ char *text = v ? json_to_text(v, JSON_COMPACT) : NULL;

        return text ? sd_bus_reply_method_return(message, "s", text) : -ENOMEM;
}
