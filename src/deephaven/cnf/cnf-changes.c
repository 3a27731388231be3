/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The settings of a file are kept as a JSON object with one section for each node, and the section GENERAL for the
 * other keys. A section maps names to values, which need not be UTF-8. */

#include "cnf-changes.h"

#include "basic/digest.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "deephaven/secrets.h"

#define GENERAL ""
#define OTHER_LINES "(lines that are not KEY=value)"
#define KEY_DIGEST "(key)"      /* in a record, beside the sections */
#define INSTALLED "(installed)" /* likewise: the settings of the installed file; absent up to release 2.0.0 */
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

static json_t *text_to_digest(const char *text, const char *key) {
        char hex[DIGEST_HEX_SIZE];

        digest_keyed(key, CNF_RECORD_KEY_SIZE, text, hex);
        return json_stringn(hex, DIGEST_DIGITS);
}

static bool is_role(const char *name, const char *value) {
        return starts_with(name, "ROLE_") && (streq(value, "true") || streq(value, "false"));
}

static json_t *store_value(const char *name, const char *value, const char *key) {
        return key && !is_role(name, value) ? text_to_digest(value, key) : json_string_nocheck(value);
}

/* `reference` is as for is_appended(). With a `key`, every value except a role is replaced by its digest. Caller
 * frees. */
static json_t *list_settings(const ClusterCnf *cnf, const ClusterCnf *reference, const char *key) {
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

static CnfChanges compare_settings(json_t *before, json_t *after) {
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

CnfChanges cnf_changes_between(const ClusterCnf *before, const ClusterCnf *after) {
        _cleanup_json_ json_t *old = list_settings(before, after, NULL), *new = list_settings(after, before, NULL);

        return compare_settings(old, new);
}

/* ---- the record of a schedule ---- */

char *cnf_record_settings(const ClusterCnf *cnf, const ClusterCnf *installed,
                          const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *settings = list_settings(cnf, installed, key);

        if (installed)
                (void) json_object_set_new(settings, INSTALLED, list_settings(installed, NULL, key));
        (void) json_object_set_new(settings, KEY_DIGEST, text_to_digest(KEY_DIGEST, key));
        return json_dumps(settings, JSON_COMPACT);
}

bool cnf_record_has_other_key(const char *record, const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *settings = json_loads(record, 0, NULL), *digest = text_to_digest(KEY_DIGEST, key);
        const json_t *recorded = json_object_get(settings, KEY_DIGEST);

        return recorded && !json_equal(recorded, digest);
}

static const CnfChange *find_change(const CnfChanges *changes, const CnfChange *like) {
        FOREACH_ITEM (change, changes, items)
                if (streq(change->node, like->node) && streq(change->setting, like->setting))
                        return change;
        return NULL;
}

static bool have_same_version(const json_t *a, const json_t *b) {
        return streq(json_get_string(json_object_get(a, GENERAL), "DH_VERSION"),
                     json_get_string(json_object_get(b, GENERAL), "DH_VERSION"));
}

void cnf_find_unapproved(const CnfRun *run, const char *record, const char key[static CNF_RECORD_KEY_SIZE],
                         char ***ret_edited, char ***ret_reverted) {
        _cleanup_json_ json_t *then = json_loads(record, 0, NULL), *now = list_settings(run->cnf, NULL, key);
        _cleanup_json_ json_t *installed_then = json_incref(json_object_get(then, INSTALLED));
        _cleanup_json_ json_t *installed = run->installed ? list_settings(run->installed, NULL, key) : NULL;
        _cleanup_(cnf_changes_done) CnfChanges pending = {}, edits = {}, installations = {};

        (void) json_object_del(then, INSTALLED);
        if (installed && installed_then) {
                installations = compare_settings(installed_then, installed);

                /* The jar of another version may generate settings that only look appended. */
                if (!run->regenerates && have_same_version(installed, now)) {
                        json_decref(now);
                        now = list_settings(run->cnf, run->installed, key);
                }
        }
        edits = compare_settings(then, now);
        pending = compare_settings(installed ?: then, now);

        FOREACH_ITEM (change, &pending, items) {
                _cleanup_free_ char *name = cnf_change_name(change);
                const CnfChange *edit = find_change(&edits, change);

                /* Without the installed file, a deleted node may be one that another job has replaced. */
                if (cnf_change_is_routine(change, run->all_roles || !installed))
                        continue;

                if (edit && !cnf_change_is_routine(edit, run->all_roles))
                        strv_append(ret_edited, name);
                else if (!edit && find_change(&installations, change))
                        strv_append(ret_reverted, name);
        }
}

int cnf_record_key_read(char **ret, Error **reterr) {
        _cleanup_free_ char *key = NULL;
        size_t size;
        int r;

        r = read_file(CNF_RECORD_KEY, CNF_RECORD_KEY_SIZE, /* follow= */ false, &key, &size);
        if (r < 0)
                return fail_to_read(reterr, r, CNF_RECORD_KEY, CNF_RECORD_KEY_SIZE);
        if (size != CNF_RECORD_KEY_SIZE)
                return fail(reterr, -EBADMSG, CNF_RECORD_KEY " is damaged");

        *ret = TAKE_PTR(key);
        return 0;
}

int cnf_record_directory(const char *dir, char **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir), *key = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL, *installed = NULL;
        int r;

        r = cnf_record_key_read(&key, reterr);
        if (r < 0)
                return r;

        (void) (cluster_cnf_read(CNF_INSTALLED, &installed, NULL) < 0);
        (void) (cluster_cnf_read(path, &cnf, NULL) < 0);
        *ret = cnf || installed ? cnf_record_settings(cnf ?: installed, installed, key) : xstrdup("{}");
        return 0;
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
