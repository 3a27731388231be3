/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "start-failure.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd/etcd-log.h"
#include "inspect/checks/check.h"
#include "protocol/trial.h"

char *start_failure_of(const HostFacts *facts) {
        if (!facts || streq(facts->unit.active_state, "active"))
                return NULL;
        return etcd_log_failure(facts->journal);
}

bool host_data_is_damaged(const HostFacts *facts) {
        _cleanup_free_ char *failure = start_failure_of(facts);

        return etcd_failure_is_damage(failure) && streq(facts->data_directory.state, "in-use");
}

bool host_has_usable_data(const HostFacts *facts) {
        return facts && streq(facts->data_directory.state, "in-use") && !host_data_is_damaged(facts);
}

/* The user etcd controls its log, so no path of the log gets into a command for root. */
char *start_failure_command(const char *failure, const HostFacts *facts) {
        const char *id = shell_word(facts->cluster_id, NULL), *data = SHELL_PATH(facts->data_directory.path, NULL);
        const char *user = SHELL_USER(facts->unit.user, NULL);

        if (!failure)
                return NULL;
        if (strcasestr(failure, "no space left") && room_set_aside(facts) > 0)
                return xstrdup("dhetcd prune-data");
        if (!strcasestr(failure, "permission denied") || !user || facts->etcd_uid == 0 || facts->unit.user_changed)
                return NULL;

        if (strstr(failure, DH_ETCD_DIR "/") && id && *id != '.')
                return format("chown -hR %s " DH_ETCD_DIR "/%s", user, id);
        if (data && !facts->data_directory.refused &&
            (strstr(failure, facts->data_directory.path) || strstr(failure, TRIAL_DATA_DIR)))
                return format("chown -hR %s %s", user, data);
        return NULL;
}
