/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "outline.h"

#include <syslog.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-settings.h"
#include "report.h"

#define LIST_SIZE_MAX 1500U

/* Returns the entries in which all members agree; NULL if that is unknown. */
static json_t *common_outline(Work *w) {
        _cleanup_json_ json_t *common = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                const char *key;
                json_t *value;
                void *next;

                if (h->joins > 0)
                        continue;
                if (!json_is_object(h->facts.outline))
                        return NULL;

                common = common ?: json_deep_copy(h->facts.outline);
                json_object_foreach_safe(common, next, key, value) {
                        if (!json_is_string(value) || !json_equal(value, json_object_get(h->facts.outline, key)))
                                (void) json_object_del(common, key);
                }
        }
        return TAKE_PTR(common);
}

static bool is_drop_in(const char *key) {
        return path_is_below(key, "/etc/systemd") && streq(strrchr(key, '.'), ".conf");
}

/* ---- before the addition ---- */

/* Returns NULL if the node gets the entry, or only the generator's output will tell. */
static const char *why_not_given(const char *key, const char *value, const Host *node) {
        _cleanup_free_ char *urls = config_listen_urls_for(key, value, node->address);

        if (streq(key, "wal-dir"))
                return "a rollback, a rescue and a restore move only the data directory";
        if (streq(key, "data-dir") && !path_is_below(value, DH_ETCD_DATA_PARENT))
                return "the Deephaven scripts choose and create that directory";
        if (strncmp(key, "listen-", strlen("listen-")) == 0 && !urls)
                return "it may not fit another host";
        if (streq(key, "advertise-client-urls") && (strchr(value, ',') || !strstr(value, "${address}")))
                return "it may not fit another host";
        if (is_drop_in(key) && !json_object_get(node->facts.outline, key))
                return "a unit's files may name disks and programs of their own host";
        return NULL;
}

void outline_announce(Work *w) {
        _cleanup_json_ json_t *common = common_outline(w);
        const char *key;
        json_t *value;

        json_object_foreach (common, key, value)
                FOREACH_HOST (node, w, HOSTS_NEW) {
                        const char *text = json_string_value(value), *why = why_not_given(key, text, node);

                        if (!why)
                                continue;

                        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL,
                                   "All members have %s%s%s. It is not copied to the new nodes, because %s.",
                                   SHORT(key), *text ? " " : "", SHORT(text), why);
                        break;
                }
}

void outline_add_urls(Work *w, const Host *node, json_t *values) {
        _cleanup_json_ json_t *common = common_outline(w);
        const char *key;
        json_t *value;

        json_object_foreach (common, key, value) {
                _cleanup_free_ char *urls = config_listen_urls_for(key, json_string_value(value), node->address);

                if (urls)
                        json_set_string(values, key, urls);
        }
}

/* ---- after it ---- */

static char *list_entries(char **keys) {
        _cleanup_free_ char *list = NULL;

        if (!keys)
                return NULL;

        strv_sort(keys);
        list = strv_join(keys, ", ");
        return text_limit(list, LIST_SIZE_MAX, /* printable= */ true);
}

/* Only the settings of config.yaml and the drop-ins of the unit are compared. The installer decides which client
 * directories a host gets, and a file beside config.yaml may belong to one member. The files that config.yaml names are
 * passed on and compared with the settings. */
static bool is_setting(const char *key) {
        return *key != '/';
}

char *outline_list_missing(Work *w) {
        _cleanup_json_ json_t *common = common_outline(w);
        _cleanup_strv_ char **keys = NULL;
        const char *key;
        json_t *value;

        FOREACH_HOST (node, w, HOSTS_NEW)
                json_object_foreach (common, key, value)
                        if (node->facts.has_config && node->facts.outline && (is_setting(key) || is_drop_in(key)) &&
                            !json_equal(value, json_object_get(node->facts.outline, key)))
                                strv_append_once(&keys, key);
        return list_entries(keys);
}

static bool a_member_may_have(Work *w, const char *key) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (h->joins == 0 && (!h->facts.outline || json_object_get(h->facts.outline, key)))
                        return true;
        return false;
}

char *outline_list_extra(Work *w) {
        _cleanup_strv_ char **keys = NULL;
        const char *key;
        json_t *value;

        FOREACH_HOST (node, w, HOSTS_NEW)
                json_object_foreach ((json_t *) node->facts.outline, key, value)
                        if (is_setting(key) && !a_member_may_have(w, key))
                                strv_append_once(&keys, key);
        return list_entries(keys);
}
