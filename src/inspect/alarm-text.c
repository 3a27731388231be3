/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "alarm-text.h"

#include <inttypes.h>

#include "basic/names.h"
#include "basic/advice.h"
#include "basic/record.h"

static Error *explain_alarm(const EtcdAlarm *alarm, const char *on, int64_t revision) {
        /* etcd 3.5 names member 0 where it cannot tell whose data is wrong. */
        if (alarm->type == ETCD_ALARM_CORRUPT && alarm->member_id == 0)
                return error_new(
                        "alarm CORRUPT: the members' data differs, etcd cannot tell whose is wrong, and refuses reads "
                        "and writes",
                        advise("Compare them", DH_ETCDCTL " endpoint hashkv --cluster"),
                        advise_text("Remove the member that differs. Only then clear the alarm with \"" DH_ETCDCTL
                                    " alarm disarm\""));

        on = on ?: "a member";
        if (alarm->type == ETCD_ALARM_NOSPACE)
                return error_new("alarm NOSPACE on %s: its database has reached quota-backend-bytes, and etcd refuses "
                                 "all writes",
                                 on,
                                 advise("To discard the keys' history, free the space and clear the alarm",
                                        "dhetcd defrag --compact"),
                                 advise("If a job has locked the hosts, run instead",
                                        DH_ETCDCTL " compact %" PRId64 "; " DH_ETCDCTL " defrag --cluster; " DH_ETCDCTL
                                                   " alarm disarm",
                                        revision));
        if (alarm->type == ETCD_ALARM_CORRUPT)
                return error_new("alarm CORRUPT on %s: its data differs from that of the other members, and etcd "
                                 "refuses reads and writes",
                                 on,
                                 advise("Remove that member, clear the alarm, and add it again with empty data",
                                        "dhetcd remove %s && " DH_ETCDCTL
                                        " alarm disarm && dhetcd add --move-data-aside %s",
                                        shell_word(on, "ADDRESS"), shell_word(on, "ADDRESS")),
                                 advise("If it is the only member, or is gone, run", "dhetcd doctor"));
        return error_new(
                "alarm %d on %s", (int) alarm->type, on, advise("To list the alarms, run", DH_ETCDCTL " alarm list"),
                advise_text(
                        "Fix the cause as etcd's documentation describes. Only then clear the alarm with \"" DH_ETCDCTL
                        " alarm disarm\""));
}

Error *alarms_explain(const EtcdAlarms *alarms, int64_t revision, AlarmAddress address, const void *userdata) {
        Error *all = NULL;

        FOREACH_ITEM (alarm, alarms, items) {
                _cleanup_free_ Error *text = explain_alarm(
                        alarm, address(alarm->member_id, userdata) ?: ID_TEXT(alarm->member_id), revision);

                (void) fail(&all, -EUCLEAN, "%s%s%s", all, all ? ". " : "", text);
        }
        return all;
}
