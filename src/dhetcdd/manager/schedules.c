/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "schedules.h"

#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/problem.h"
#include "dhetcdd/old-formats/v0-records.h"
#include "disk/add-timer.h"
#include "protocol/host-methods.h"
#include "protocol/host-requests.h"
#include "reply.h"

#define SET_TIMEOUT (120 * USEC_PER_SEC)

void schedules_load(ScheduleList *ret) {
        add_timers_read(ADD_TIMERS_DIR, ret);
        v0_complete_schedules(ret);
}

static int on_set(sd_bus_message *reply, void *userdata, sd_bus_error *unused) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *message = userdata;
        const sd_bus_error *e = sd_bus_message_get_error(reply);
        _cleanup_(pool_freep) Pool *pool = NULL;
        Error problem;

        if (e && problem_of_reply(reply, &pool, &problem) >= 0)
                manager_keep_error(&problem);
        if (message)
                (void) (e ? sd_bus_reply_method_error(message, e) : sd_bus_reply_method_return(message, NULL));
        return 0;
}

int schedule_set_timer(sd_bus *bus, sd_bus_message *message, const char *node, const Schedule *schedule,
                       const Requester *by) {
        _cleanup_json_ json_t *request =
                set_timer_request_write(&(SetTimerRequest){ .node = node, .schedule = schedule, .removed_by = by });
        _cleanup_free_ char *text = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        int r;

        r = json_encode(request, JSON_COMPACT, &text, NULL);
        if (r < 0)
                return r;

        r = sd_bus_message_new_method_call(bus, &call, DHETCD_SERVICE, DHETCD_PATH, DHETCD_HOST, HOST_METHOD(SetTimer));
        if (r < 0)
                return r;
        r = sd_bus_message_append_basic(call, 's', text);
        if (r < 0)
                return r;
        r = sd_bus_call_async(bus, NULL, call, on_set, message, SET_TIMEOUT);
        if (r < 0)
                return r;

        sd_bus_message_ref(message); /* on_set() drops this reference */
        return 1;
}

void schedules_end(sd_bus *bus, char *const *added, const char *replaced) {
        _cleanup_(schedule_list_done) ScheduleList all = {};

        schedules_load(&all);

        FOREACH_ITEM (entry, &all, items) {
                size_t left = 0;

                /* Somebody who may only add nodes must not be able to remove a replacement by adding its node. */
                if (entry->schedule.options.old && !streq(entry->schedule.options.old, replaced))
                        continue;

                STRV_FOREACH (node, entry->schedule.nodes)
                        left += !strv_contains(added, *node);
                if (left == 0 && !entry->unreadable)
                        (void) schedule_set_timer(bus, NULL, entry->schedule.nodes[0], NULL, NULL);
        }
}
