/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "shared-settings.h"

#include "basic/error.h"
#include "deephaven/yaml/config-settings.h"

Host *settings_source(const Work *w) {
        size_t most = 0;
        Host *source = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                size_t agreeing = 0;

                if (!json_is_object(h->facts.config.all_settings))
                        continue;
                FOREACH_HOST (other, w, HOSTS_MEMBERS)
                        agreeing += json_equal(h->facts.config.all_settings, other->facts.config.all_settings);
                if (agreeing > most || (agreeing == most && h->this_host)) {
                        most = agreeing;
                        source = h;
                }
        }
        return source;
}

/* A missing directory is no reason to refuse, because the installer or the unit may still create it. */
static void warn_of_log_files(Work *w, const Host *source) {
        const char *outputs = json_get_string(source->facts.config.all_settings, "log-outputs");

        if (outputs && strstr(outputs, "\"/") && !strstr(outputs, "\"/dev/"))
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                           "The members have log-outputs %s. etcd starts on a new node only if it can write to that "
                           "directory, which dhetcd does not create.",
                           SHORT(outputs));
}

int settings_announce(Work *w, Error **reterr) {
        const Host *source = settings_source(w);
        _cleanup_strv_ char **lines = NULL;
        _cleanup_free_ char *list = NULL;
        const char *key;
        json_t *value;

        if (!source) /* the check of the members' config.yaml says why */
                return 0;
        if (source->facts.config.settings_error)
                return fail(reterr, -EUCLEAN, "%s: this member's settings cannot be copied to the new nodes: %s",
                            source->address, source->facts.config.settings_error);

        warn_of_log_files(w, source);

        json_object_foreach ((json_t *) source->facts.config.all_settings, key, value) {
                if (config_setting_is_trust(key)) /* each node has its own */
                        continue;
                strv_appendf(&lines, "%s %s", key, json_string_value(value) ?: "?");
        }
        if (!lines)
                return 0;

        strv_sort(lines);
        list = strv_join(lines, ", ");
        work_event(w, EVENT_JOB_NOTE, LOG_INFO, source, "Settings copied from the members to the new nodes: %s", list);
        return 0;
}
