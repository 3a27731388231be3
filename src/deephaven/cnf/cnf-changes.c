/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cnf-changes.h"

#include "basic/digest.h"
#include "basic/string-util.h"
#include "deephaven/secrets.h"

#define GENERAL CNF_GENERAL
#define OTHER_LINES "(lines that are not KEY=value)"
#define ABOVE "(above)" /* in a list of generated settings: all settings above them */
#define DIGITS "0123456789"
#define WORD_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz" DIGITS "._-"
#define DIGEST_DIGITS 16U
#define NUMBER_DIGITS_MAX 9U /* a longer number may be a token */
#define VERSION_SIZE_MAX 64U

void cnf_changes_done(CnfChanges *changes) {
        pool_free(changes->pool);
        free(changes->items);
        *changes = (CnfChanges){};
}

/* ---- appended settings ---- */

static bool differ_only_in_numbers(const char *a, const char *b) {
        for (;; a++, b++) {
                a += strspn(a, DIGITS);
                b += strspn(b, DIGITS);
                if (*a != *b || !*a)
                        return *a == *b;
        }
}

static bool overrides_earlier_value(const ClusterCnf *cnf, const CnfEntry *entry) {
        for (const CnfEntry *earlier = cnf->entries; earlier < entry; earlier++)
                if (streq(earlier->key, entry->key) && !streq(earlier->value, entry->value))
                        return true;
        return false;
}

/* Returns whether a person has probably appended the entry to the generated part, because the generated part of
 * `reference` has nothing like it. `reference` may be NULL. */
static bool is_appended(const ClusterCnf *cnf, const CnfEntry *entry, const ClusterCnf *reference) {
        bool overrides;

        if (!entry->generated || !reference || !cluster_cnf_has_generated(reference))
                return false;

        /* The jar writes the default of a role only for the nodes that lack it. */
        overrides = overrides_earlier_value(cnf, entry);
        if (!overrides && entry->node > 0 && starts_with(entry->suffix, "ROLE_") && streq(entry->value, "false"))
                return false;

        FOREACH_ITEM (other, reference, entries)
                if (other->generated && differ_only_in_numbers(other->key, entry->key) &&
                    (!overrides || overrides_earlier_value(reference, other)))
                        return false;
        return true;
}

void cnf_list_appended(const ClusterCnf *cnf, const ClusterCnf *reference, char ***keys) {
        FOREACH_ITEM (entry, cnf, entries)
                if (is_appended(cnf, entry, reference))
                        strv_append_once(keys, SHORT(entry->key));
}

/* ---- the settings of one file ---- */

static json_t *add_node_section(json_t *settings, const ClusterCnf *cnf, unsigned node) {
        const char *name = cluster_cnf_value(cnf, node, "NAME") ?: cluster_cnf_host(cnf, node);
        _cleanup_free_ char *id = xstrdup(name ? SHORT(name) : GENERAL);
        _cleanup_free_ char *numbered = format("%s#%u", id, node);
        json_t *section = json_object();

        /* Only its number identifies a node that has no name, or the name of another node. */
        (void) json_object_set_new(settings, json_object_get(settings, id) ? numbered : id, section);
        return section;
}

/* The installer may give a meaning to a line such as "KEY = value" or "source FILE", so these lines count too. */
static char *join_other_lines(const ClusterCnf *cnf) {
        _cleanup_strv_ char **lines = NULL;
        size_t next_entry = 0;

        for (size_t at = 0; at < cnf->generated; at += strcspn(cnf->text + at, "\n") + 1) {
                const char *start = cnf->text + at + strspn(cnf->text + at, " \t");
                _cleanup_free_ char *line = xstrndup(start, strcspn(start, "\r\n"));

                if (next_entry < cnf->n_entries && cnf->entries[next_entry].line_start == at)
                        next_entry++;
                else if (*line && line[bom_size(line)] != '#')
                        strv_append(&lines, line);
        }
        return lines ? strv_join(lines, "\n") : NULL;
}

json_t *cnf_digest(const char *text, const char *key) {
        char hex[DIGEST_HEX_SIZE];

        digest_keyed(key, CNF_RECORD_KEY_SIZE, text, hex);
        return json_stringn(hex, DIGEST_DIGITS);
}

static bool is_role(const char *name, const char *value) {
        return starts_with(name, "ROLE_") && (streq(value, "true") || streq(value, "false"));
}

static json_t *store_value(const char *name, const char *value, const char *key) {
        return key && !is_role(name, value) ? cnf_digest(value, key) : json_string_nocheck(value);
}

json_t *cnf_settings_list(const ClusterCnf *cnf, const ClusterCnf *reference, const char *key) {
        json_t *settings = json_object(), *sections[CNF_NODES_MAX + 1] = { json_object() };
        _cleanup_free_ char *other_lines = join_other_lines(cnf);

        (void) json_object_set_new(settings, GENERAL, sections[0]);
        if (other_lines)
                (void) json_object_set_new(sections[0], OTHER_LINES, store_value(OTHER_LINES, other_lines, key));

        FOREACH_ITEM (entry, cnf, entries) {
                const char *name = entry->node > 0 ? entry->suffix : entry->key;

                if (entry->generated && !is_appended(cnf, entry, reference))
                        continue;
                if (!sections[entry->node])
                        sections[entry->node] = add_node_section(settings, cnf, entry->node);
                (void) json_object_set_new(sections[entry->node], name, store_value(name, entry->value, key));
        }
        return settings;
}

/* ---- comparing ---- */

static bool has_etcd_role(const json_t *section) {
        return streq(json_get_string(section, "ROLE_ETCD"), "true");
}

static bool has_only_etcd_role(const json_t *section) {
        const char *name;
        json_t *value;

        json_object_foreach ((json_t *) section, name, value)
                if (starts_with(name, "ROLE_") && !streq(name, "ROLE_ETCD") && streq(json_string_value(value), "true"))
                        return false;
        return has_etcd_role(section);
}

/* Returns whether "dhetcd cnf add" or "cnf remove" makes such a change. A missing section is NULL. */
static bool is_membership_change(const json_t *before, const json_t *after, const char *name) {
        bool is_route = streq(name, "INSTALLER_ROUTE");

        if (!after)
                return has_only_etcd_role(before);
        if (before && is_route)
                return !json_object_get(before, name) && !has_etcd_role(before) && has_etcd_role(after);
        if (before)
                return streq(name, "ROLE_ETCD");

        /* In a file without names, a new node has only its role and the key of its host. */
        return has_only_etcd_role(after) && (is_route || streq(name, "NAME") || streq(name, "HOST") ||
                                             starts_with(name, "ROLE_") || json_object_size(after) == 2);
}

static bool consists_of(const char *text, const char *characters, size_t max) {
        return strlen(text) <= max && text[strspn(text, characters)] == '\0';
}

static bool is_boolean(const char *value) {
        static const char *const words[] = { "true", "false", "yes", "no", "on", "off" };

        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                if (strcasecmp(value, words[i]) == 0)
                        return true;
        return false;
}

/* Returns whether the setting gives the name or address of its node. */
static bool identifies_node(const char *node, const char *name, const char *value) {
        char *const names[] = { "NAME", "HOST", "FQDN", "ADDRESS", "IP", "INSTALLER_ROUTE", NULL };

        if (streq(node, GENERAL) || !consists_of(value, WORD_CHARACTERS ":", HOST_MAX))
                return false;
        return strv_contains(names, name) || streq(value, node);
}

/* Any text may be a token or contain a login, whatever its name is, so only a few kinds of value are ever shown. */
static bool is_harmless(const char *node, const char *name, const char *value) {
        if (!value || identifies_node(node, name, value) || is_role(name, value))
                return true;
        if (streq(name, "DH_VERSION"))
                return consists_of(value, WORD_CHARACTERS "+", VERSION_SIZE_MAX);
        if (name_suggests_secret(name))
                return false;
        return is_boolean(value) || consists_of(value, DIGITS, NUMBER_DIGITS_MAX);
}

static const char *show_value(Pool **pool, const char *value, bool harmless) {
        if (!value)
                return NULL;
        return harmless ? pool_strdup(pool, SHORT(value)) : SECRET_MASK;
}

static void compare_setting(CnfChanges *changes, const char *node, const json_t *before, const json_t *after,
                            const char *name) {
        const char *from = json_get_string(before, name), *to = json_get_string(after, name);
        bool harmless;

        if (streq(from, to))
                return;

        harmless = is_harmless(node, name, from) && is_harmless(node, name, to);
        changes->items = xreallocarray(changes->items, changes->n_items + 1, sizeof(CnfChange));
        changes->items[changes->n_items++] = (CnfChange){
                .node = streq(node, GENERAL) ? NULL : pool_strdup(&changes->pool, node),
                .setting = pool_strdup(&changes->pool, SHORT(name)),
                .from = show_value(&changes->pool, from, harmless),
                .to = show_value(&changes->pool, to, harmless),
                .membership = !streq(node, GENERAL) && is_membership_change(before, after, name),
                .drops_etcd_node = !after && has_etcd_role(before),
        };
}

static void compare_section(CnfChanges *changes, const char *node, json_t *before, json_t *after) {
        const char *name;
        json_t *value;

        json_object_foreach (before, name, value)
                compare_setting(changes, node, before, after, name);
        json_object_foreach (after, name, value)
                if (!json_object_get(before, name))
                        compare_setting(changes, node, before, after, name);
}

CnfChanges cnf_settings_compare(json_t *before, json_t *after) {
        CnfChanges changes = {};
        const char *node;
        json_t *section;

        json_object_foreach (before, node, section)
                compare_section(&changes, node, section, json_object_get(after, node));
        json_object_foreach (after, node, section)
                if (!json_object_get(before, node))
                        compare_section(&changes, node, NULL, section);
        return changes;
}

/* ---- edits in the generated part ---- */

/* The jar may record when it ran. */
static bool is_time_stamp(const char *key) {
        char *const words[] = { "TIME", "DATE", "TIMESTAMP", "STAMP", "AT", "ON", "GENERATED", NULL };
        const char *last = strrchr(key, '_');

        return strv_contains(words, last ? last + 1 : key);
}

json_t *cnf_generated_list(const ClusterCnf *cnf, const char *key) {
        _cleanup_json_ json_t *above = cnf_settings_list(cnf, /* reference= */ NULL, key);
        _cleanup_free_ char *text = NULL;
        json_t *list = json_object();

        FOREACH_ITEM (entry, cnf, entries) {
                _cleanup_json_ json_t *digest = NULL;

                if (!entry->generated || is_time_stamp(entry->key))
                        continue;

                /* A key that is set several times gets the digests of all its values. */
                digest = cnf_digest(entry->value, key);
                (void) json_object_set_new(
                        list, entry->key,
                        json_sprintf("%s%s", json_get_string(list, entry->key) ?: "", json_string_value(digest)));
        }

        text = check_alloc(json_dumps(above, JSON_COMPACT | JSON_SORT_KEYS));
        (void) json_object_set_new(list, ABOVE, cnf_digest(text, key));
        return list;
}

bool cnf_generated_was_edited(const json_t *before, const json_t *after, const char *setting) {
        const char *from = json_get_string(before, setting), *to = json_get_string(after, setting);

        /* A further assignment to the same key is found as an appended setting. */
        if (!from || !to || streq(from, to) || strlen(from) != strlen(to))
                return false;
        return streq(json_get_string(before, ABOVE), json_get_string(after, ABOVE));
}

static void add_generated_edits(const ClusterCnf *before, const ClusterCnf *after, json_t *old, json_t *new) {
        static const char any_key[CNF_RECORD_KEY_SIZE] = {}; /* These digests are not stored. */
        _cleanup_json_ json_t *from = cnf_generated_list(before, any_key), *to = cnf_generated_list(after, any_key);
        const ClusterCnf *const files[] = { before, after };
        json_t *const sections[] = { json_object_get(old, GENERAL), json_object_get(new, GENERAL) };

        for (size_t i = 0; i < ELEMENTSOF(files); i++)
                FOREACH_ITEM (entry, files[i], entries)
                        if (cnf_generated_was_edited(from, to, entry->key))
                                (void) json_object_set_new(sections[i], entry->key, json_string_nocheck(entry->value));
}

CnfChanges cnf_changes_between(const ClusterCnf *before, const ClusterCnf *after) {
        _cleanup_json_ json_t *old = cnf_settings_list(before, after, NULL),
                              *new = cnf_settings_list(after, before, NULL);

        add_generated_edits(before, after, old, new);
        return cnf_settings_compare(old, new);
}

/* ---- names ---- */

char *cnf_change_name(const CnfChange *change) {
        if (!change->node)
                return xstrdup(change->setting);
        return format("%s of node %s", change->setting, change->node);
}

static const char *describe_action(const CnfChange *change) {
        if (!change->from)
                return "added";
        return change->to ? "changed" : "removed";
}

char *cnf_change_describe(const CnfChange *change) {
        _cleanup_free_ char *name = cnf_change_name(change);

        if (streq(change->from ?: change->to, SECRET_MASK))
                return format("%s is %s", name, describe_action(change));
        return format("%s: %s -> %s", name, change->from ?: "(not set)", change->to ?: "(not set)");
}
