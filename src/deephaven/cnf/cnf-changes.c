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
#define KEY_DIGEST "(key)" /* in a record, beside the sections */
#define DIGEST_DIGITS 16U
#define NAMES_SHOWN 10U

void cnf_changes_done(CnfChanges *changes) {
        pool_free(changes->pool);
        free(changes->items);
        *changes = (CnfChanges){};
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
static void add_other_lines(json_t *general, const ClusterCnf *cnf) {
        _cleanup_strv_ char **lines = NULL;
        _cleanup_free_ char *joined = NULL;
        size_t next_entry = 0;

        for (size_t at = 0; at < cnf->generated; at += strcspn(cnf->text + at, "\n") + 1) {
                const char *start = cnf->text + at + strspn(cnf->text + at, " \t");
                _cleanup_free_ char *line = xstrndup(start, strcspn(start, "\r\n"));

                if (next_entry < cnf->n_entries && cnf->entries[next_entry].line_start == at)
                        next_entry++;
                else if (*line && line[bom_size(line)] != '#')
                        strv_append(&lines, line);
        }
        if (!lines)
                return;

        joined = strv_join(lines, "\n");
        (void) json_object_set_new(general, OTHER_LINES, json_string_nocheck(joined));
}

static json_t *text_to_digest(const char *text, const char *key) {
        char hex[DIGEST_HEX_SIZE];

        digest_keyed(key, CNF_RECORD_KEY_SIZE, text, hex);
        return json_stringn(hex, DIGEST_DIGITS);
}

static bool is_role(const char *name, const char *value) {
        return starts_with(name, "ROLE_") && (streq(value, "true") || streq(value, "false"));
}

/* With a `key`, every value except a role is replaced by its digest. Caller frees. */
static json_t *list_settings(const ClusterCnf *cnf, const char *key) {
        json_t *settings = json_object(), *sections[CNF_NODES_MAX + 1] = { json_object() }, *value;
        const char *name;

        (void) json_object_set_new(settings, GENERAL, sections[0]);
        add_other_lines(sections[0], cnf);

        FOREACH_ITEM (entry, cnf, entries) {
                if (entry->generated)
                        break;
                if (!sections[entry->node])
                        sections[entry->node] = add_node_section(settings, cnf, entry->node);
                (void) json_object_set_new(sections[entry->node], entry->node > 0 ? entry->suffix : entry->key,
                                           json_string_nocheck(entry->value));
        }

        for (unsigned node = 0; key && node <= cnf->n_nodes; node++)
                json_object_foreach (sections[node], name, value)
                        if (!is_role(name, json_string_value(value)))
                                (void) json_object_set_new(sections[node], name,
                                                           text_to_digest(json_string_value(value), key));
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

static const char *show_value(Pool **pool, const char *name, const char *value) {
        if (!value)
                return NULL;
        if (streq(name, OTHER_LINES) || setting_has_secret(name, value))
                return SECRET_MASK;
        return pool_strdup(pool, SHORT(value));
}

static void compare_setting(CnfChanges *changes, const char *node, const json_t *before, const json_t *after,
                            const char *name) {
        const char *from = json_get_string(before, name), *to = json_get_string(after, name);

        if (streq(from, to))
                return;

        changes->items = xreallocarray(changes->items, changes->n_items + 1, sizeof(CnfChange));
        changes->items[changes->n_items++] = (CnfChange){
                .node = streq(node, GENERAL) ? NULL : pool_strdup(&changes->pool, node),
                .setting = pool_strdup(&changes->pool, SHORT(name)),
                .from = show_value(&changes->pool, name, from),
                .to = show_value(&changes->pool, name, to),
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
        _cleanup_json_ json_t *old = list_settings(before, NULL), *new = list_settings(after, NULL);

        return compare_settings(old, new);
}

/* ---- the record of a schedule ---- */

char *cnf_record_settings(const ClusterCnf *cnf, const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *settings = list_settings(cnf, key);

        (void) json_object_set_new(settings, KEY_DIGEST, text_to_digest(KEY_DIGEST, key));
        return json_dumps(settings, JSON_COMPACT);
}

bool cnf_record_has_other_key(const char *record, const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *settings = json_loads(record, 0, NULL), *digest = text_to_digest(KEY_DIGEST, key);
        const json_t *recorded = json_object_get(settings, KEY_DIGEST);

        return recorded && !json_equal(recorded, digest);
}

CnfChanges cnf_changes_since(const char *record, const ClusterCnf *now, const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *old = json_loads(record, 0, NULL), *new = list_settings(now, key);

        return compare_settings(old, new);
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
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL;
        int r;

        r = cnf_record_key_read(&key, reterr);
        if (r < 0)
                return r;

        if (cluster_cnf_read(path, &cnf, NULL) < 0 && cluster_cnf_read(CNF_INSTALLED, &cnf, NULL) < 0)
                *ret = xstrdup("{}");
        else
                *ret = cnf_record_settings(cnf, key);
        return 0;
}

/* ---- names ---- */

char *cnf_change_name(const CnfChange *change) {
        if (!change->node)
                return xstrdup(change->setting);
        return format("%s of node %s", change->setting, change->node);
}

char *cnf_change_describe(const CnfChange *change) {
        _cleanup_free_ char *name = cnf_change_name(change);

        return format("%s: %s -> %s", name, change->from ?: "(not set)", change->to ?: "(not set)");
}

char *cnf_change_names_join(char *const *names) {
        _cleanup_strv_ char **shown = NULL;
        _cleanup_free_ char *rest = NULL;
        size_t n = strv_length(names);

        if (n <= NAMES_SHOWN)
                return strv_join_and(names);

        for (size_t i = 0; i < NAMES_SHOWN; i++)
                strv_append(&shown, names[i]);
        rest = format("%zu more", n - NAMES_SHOWN);
        strv_append(&shown, rest);
        return strv_join_and(shown);
}
