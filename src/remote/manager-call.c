/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "manager-call.h"

#include "basic/error.h"
#include "basic/json-util.h"
#include "basic/names.h"

static int send_call(sd_bus *bus, sd_bus_message *call, uint64_t timeout, const RecordType *type, void *ret,
                     Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *reply = NULL;
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        _cleanup_free_ Error *failure = NULL;
        _cleanup_json_ json_t *json = NULL;
        const char *text;
        int r;

        r = sd_bus_call(bus, call, timeout, &error, &reply);
        if (r < 0)
                return fail(reterr, sd_bus_error_has_name(&error, DHETCD_ERROR_BUSY) ? -EBUSY : r, "%s",
                            error.message ?: strerror(-r));

        r = sd_bus_message_read_basic(reply, 's', &text);
        if (r < 0)
                return r;

        json = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
        failure = probe_failure_error(json);
        if (failure)
                return fail_with(reterr, -EREMOTEIO, failure);
        return record_read_owned(type, json, ret, reterr);
}

int manager_call(sd_bus *bus, const char *method, uint64_t timeout, const RecordType *type, void *ret, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r;

        r = sd_bus_message_new_method_call(bus, &call, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, method);
        if (r < 0)
                return r;

        return send_call(bus, call, timeout, type, ret, reterr);
}

int manager_resolve(sd_bus *bus, const char *name, uint64_t timeout, ResolveAnswer *ret, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r;

        r = sd_bus_message_new_method_call(bus, &call, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "Resolve");
        if (r < 0)
                return r;

        r = sd_bus_message_append(call, "sb", name, /* member= */ 0);
        if (r < 0)
                return r;

        return send_call(bus, call, timeout, resolve_answer_type(), ret, reterr);
}
