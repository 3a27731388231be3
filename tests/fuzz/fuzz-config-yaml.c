/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A config.yaml that somebody edited by hand: read, edited, and given a key for a while. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml-document.h"
#include "deephaven/yaml/config-yaml.h"

#define CLUSTER "etcd-1=https://10.128.1.149:2380,etcd-2=https://10.128.1.150:2380"
#define FORCE "force-new-cluster"
#define OTHER "name: etcd-2\nlog-outputs: [/etcd-2.log]\npeer-transport-security:\n  cert-file: /a\n  allowed-cn: [b]\n"

static const char *const keys[] = { "initial-cluster", "initial-cluster-state", "initial-cluster-token", NULL };

/* Refused, or nothing but these values is another one, and the same edit again changes nothing. */
static void check_edit(const char *text, size_t size, const ConfigEdit *edits, size_t n) {
        _cleanup_free_ char *edited = NULL, *again = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(yaml_document_freep) YamlDocument *old = NULL, *new = NULL;
        size_t edited_size, again_size;
        int r = config_yaml_edit(text, size, edits, n, &edited, &edited_size, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        MUST(r == (edited_size != size || memcmp(edited, text, size) != 0));
        MUST(yaml_document_parse(edited, edited_size, &new, NULL) >= 0);
        MUST(yaml_document_parse(text, size, &old, NULL) >= 0);
        for (size_t i = 0; i < n; i++) {
                MUST(streq(json_get_string(new->value, edits[i].key), edits[i].value));
                (void) json_object_del(new->value, edits[i].key);
                (void) json_object_del(old->value, edits[i].key);
        }
        MUST(json_equal(old->value, new->value) || (!json_is_object(old->value) && json_object_size(new->value) == 0));
        MUST(config_yaml_edit(edited, edited_size, edits, n, &again, &again_size, NULL) == 0);
        MUST(again_size == edited_size && memcmp(again, edited, edited_size) == 0);
}

/* Refused, or etcd would read it so, and removing it again gives the text as it was. */
static void check_key_for_a_while(const char *text, size_t size) {
        const ConfigEdit add = { FORCE, "true", .plain = true }, take = { .key = FORCE };
        _cleanup_free_ char *forced = NULL, *back = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *before = NULL, *after = NULL;
        size_t forced_size, back_size;
        int r = config_yaml_edit(text, size, &add, 1, &forced, &forced_size, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        if (config_yaml_parse(text, size, &before, NULL) >= 0) {
                MUST(config_yaml_parse(forced, forced_size, &after, NULL) >= 0);
                MUST(after->force_new_cluster && streq(before->data_dir, after->data_dir));
        }
        MUST(config_yaml_edit(forced, forced_size, &take, 1, &back, &back_size, NULL) == 1);
        MUST(back_size == size && memcmp(back, text, size) == 0);
}

/* Each entry is in the text, in this order. */
static void check_entries(const char *initial_cluster) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = cluster_entries_parse(initial_cluster, &entries, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        MUST(entries->n > 0);
        for (size_t i = 0; i < entries->n; i++) {
                _cleanup_free_ char *entry = format("%s=%s", entries->items[i].name, entries->items[i].peer_url);

                initial_cluster = strstr(initial_cluster, entry);
                MUST(initial_cluster);
                initial_cluster += strlen(entry);
        }
}

/* Refused, or the new node's file is still YAML, and the same settings change nothing a second time. */
static void check_adoption(const char *member, size_t member_size, const char *node, size_t node_size) {
        _cleanup_json_ json_t *settings = NULL, *files = NULL, *summary = NULL;
        _cleanup_free_ char *edited = NULL, *again = NULL;
        _cleanup_free_ Error *why = NULL;
        size_t edited_size, again_size;
        int r;

        MUST(config_settings_read(member, member_size, "dh1", &settings, NULL) == 0);
        files = config_settings_files(settings);
        summary = config_settings_summarize(settings);
        r = config_settings_apply(node, node_size, "dh2", settings, &edited, &edited_size, &why);
        MUST_EXPLAIN(r, why);
        if (r >= 0)
                MUST(config_settings_apply(edited, edited_size, "dh2", settings, &again, &again_size, NULL) == 0);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        const char *value = fuzz_parameter(&data, &size, CLUSTER), *text = (const char *) data;
        const ConfigEdit edits[] = { { keys[0], value }, { keys[1], "existing" }, { keys[2], value } };
        _cleanup_(yaml_document_freep) YamlDocument *document = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ Error *why = NULL, *why_not = NULL;
        int r;

        check_entries(value);
        r = config_yaml_parse(text, size, &config, &why);
        MUST_EXPLAIN(r, why);
        if (config && config->initial_cluster)
                check_entries(config->initial_cluster);

        r = yaml_document_parse(text, size, &document, &why_not);
        MUST_EXPLAIN(r, why_not);
        if (r < 0)
                return 0;
        check_edit(text, size, edits, ELEMENTSOF(edits));
        for (size_t i = 0; i < ELEMENTSOF(edits); i++)
                check_edit(text, size, edits + i, 1);
        if (!json_object_get(document->value, FORCE))
                check_key_for_a_while(text, size);
        check_adoption(text, size, OTHER, strlen(OTHER));
        check_adoption(OTHER, strlen(OTHER), text, size);
        return 0;
}
