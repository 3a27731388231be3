/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The typed view of config.yaml, and the list format of initial-cluster. Where the bytes are is
 * config-yaml-document.c's business, changing them config-yaml-edit.c's. */

#include "config-yaml.h"

#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "config-yaml-document.h"

#define CLUSTER_ENTRIES_MAX 64U
#define BLANKS " \t\r\n" /* around an entry */

typedef struct StringField {
        const char *key;
        size_t offset;
} StringField;

static const StringField config_strings[] = {
        { "name", offsetof(ConfigYaml, name) },
        { "data-dir", offsetof(ConfigYaml, data_dir) },
        { "wal-dir", offsetof(ConfigYaml, wal_dir) },
        { "initial-cluster", offsetof(ConfigYaml, initial_cluster) },
        { "initial-cluster-state", offsetof(ConfigYaml, initial_cluster_state) },
        { "initial-cluster-token", offsetof(ConfigYaml, initial_cluster_token) },
        { "listen-peer-urls", offsetof(ConfigYaml, listen_peer_urls) },
        { "listen-client-urls", offsetof(ConfigYaml, listen_client_urls) },
        { "listen-client-http-urls", offsetof(ConfigYaml, listen_client_http_urls) },
        { "initial-advertise-peer-urls", offsetof(ConfigYaml, initial_advertise_peer_urls) },
        { "advertise-client-urls", offsetof(ConfigYaml, advertise_client_urls) },
};

static const StringField tls_strings[] = {
        { "cert-file", offsetof(ConfigTls, cert_file) },
        { "key-file", offsetof(ConfigTls, key_file) },
        { "trusted-ca-file", offsetof(ConfigTls, trusted_ca_file) },
};

static void free_strings(void *object, const StringField *fields, size_t n) {
        for (size_t i = 0; i < n; i++)
                free(*(char **) ((char *) object + fields[i].offset));
}

ConfigYaml *config_yaml_free(ConfigYaml *c) {
        if (!c)
                return NULL;
        free_strings(c, config_strings, ELEMENTSOF(config_strings));
        free_strings(&c->client, tls_strings, ELEMENTSOF(tls_strings));
        free_strings(&c->peer, tls_strings, ELEMENTSOF(tls_strings));
        strv_free(c->ignored);
        free(c);
        return NULL;
}

static int wrong_kind(const char *key, const char *expected, Error **reterr) {
        return fail(reterr, -EBADMSG, "the value of '%s' must be %s", key, expected);
}

static int read_string_fields(const json_t *from, const StringField *fields, size_t n, void *object, Error **reterr) {
        for (size_t i = 0; i < n; i++) {
                const json_t *value = json_object_get(from, fields[i].key);
                char **member = (char **) ((char *) object + fields[i].offset);

                if (!value || json_is_null(value))
                        continue;
                if (json_is_number(value) || json_is_boolean(value))
                        return wrong_kind(fields[i].key, "in quotes: without them etcd does not read it as a string",
                                          reterr);
                if (!json_is_string(value))
                        return wrong_kind(fields[i].key, "a string", reterr);
                if (json_string_length(value) == 0)
                        continue;
                *member = xstrdup(json_string_value(value));
        }

        return 0;
}

static int read_bool(const json_t *from, const char *key, bool *ret, Error **reterr) {
        const json_t *value = json_object_get(from, key);

        if (!value || json_is_null(value))
                return 0;
        if (!json_is_boolean(value))
                return wrong_kind(key, "true or false, without quotes", reterr);
        *ret = json_is_true(value);
        return 0;
}

static int read_tls(const json_t *from, const char *key, ConfigTls *ret, Error **reterr) {
        const json_t *value = json_object_get(from, key);
        int r;

        if (!value || json_is_null(value))
                return 0;
        if (!json_is_object(value))
                return wrong_kind(key, "a mapping", reterr);

        r = read_string_fields(value, tls_strings, ELEMENTSOF(tls_strings), ret, reterr);
        return r < 0 ? r : read_bool(value, "client-cert-auth", &ret->client_cert_auth, reterr);
}

int config_yaml_parse(const char *text, size_t size, ConfigYaml **ret, Error **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        int r;

        r = yaml_document_parse(text, size, &d, reterr);
        if (r < 0)
                return r;

        c = xcalloc(1, sizeof(ConfigYaml));
        c->strict_reconfig_check = true;
        c->ignored = TAKE_PTR(d->ignored);

        r = read_string_fields(d->value, config_strings, ELEMENTSOF(config_strings), c, reterr);
        if (r >= 0)
                r = read_tls(d->value, "client-transport-security", &c->client, reterr);
        if (r >= 0)
                r = read_tls(d->value, "peer-transport-security", &c->peer, reterr);
        if (r >= 0)
                r = read_bool(d->value, "strict-reconfig-check", &c->strict_reconfig_check, reterr);
        if (r >= 0)
                r = read_bool(d->value, "force-new-cluster", &c->force_new_cluster, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(c);
        return 0;
}

int config_yaml_shared_settings(const char *text, size_t size, json_t **ret, Error **reterr) {
        static const char *const keys[] = {
                "heartbeat-interval",        "election-timeout",  "quota-backend-bytes", "auto-compaction-mode",
                "auto-compaction-retention", "max-request-bytes", "max-txn-ops",
        };
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_json_ json_t *settings = json_object();
        int r;

        r = yaml_document_parse(text, size, &d, reterr);
        if (r < 0)
                return r;
        for (size_t i = 0; i < ELEMENTSOF(keys); i++) {
                const json_t *value = json_object_get(d->value, keys[i]);
                _cleanup_free_ char *other = NULL;

                if (!value || json_is_null(value))
                        continue;
                if (!json_is_string(value))
                        other = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SORT_KEYS);
                json_object_set_new(settings, keys[i], json_string(other ?: json_string_value(value)));
        }
        *ret = TAKE_PTR(settings);
        return 0;
}

int config_yaml_read(const char *path, ConfigYaml **ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        r = untrusted_path_read(path, CONFIG_YAML_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;
        r = config_yaml_parse(text, size, ret, reterr);
        return r < 0 ? fail_prefix(reterr, r, "%s", path) : 0;
}

void cluster_entries_free(ClusterEntries *e) {
        if (!e)
                return;
        for (size_t i = 0; i < e->n; i++) {
                free(e->items[i].name);
                free(e->items[i].peer_url);
        }
        free(e->items);
        free(e);
}

/* Whether the bytes from `start` to `end` are that text. */
static bool is_text(const char *text, const char *start, const char *end) {
        return strlen(text) == (size_t) (end - start) && memcmp(text, start, (size_t) (end - start)) == 0;
}

/* One "NAME=URL" of `length` bytes, appended; nothing where it is another URL of a member that is there. */
static int append_entry(ClusterEntries *e, const char *s, size_t length, Error **reterr) {
        const char *equals = memchr(s, '=', length);
        ClusterEntry *entry;

        for (size_t i = 0; i < length; i++)
                if ((unsigned char) s[i] <= ' ' || s[i] == 0x7f)
                        return fail(reterr, -EINVAL, "initial-cluster must not contain spaces or control characters");
        if (!equals || equals == s || equals == s + length - 1)
                return fail(reterr, -EINVAL, "initial-cluster: entry '%.*s' is not NAME=PEER-URL", (int) length, s);
        for (size_t i = 0; i < e->n; i++)
                if (is_text(e->items[i].peer_url, equals + 1, s + length))
                        return fail(reterr, -EEXIST, "initial-cluster: '%s' appears twice", e->items[i].peer_url);
        for (size_t i = 0; i < e->n; i++)
                if (is_text(e->items[i].name, s, equals))
                        return 0;
        if (e->n >= CLUSTER_ENTRIES_MAX)
                return fail(reterr, -E2BIG, "initial-cluster has more than %u entries", CLUSTER_ENTRIES_MAX);

        e->items = xreallocarray(e->items, e->n + 1, sizeof(ClusterEntry));
        entry = &e->items[e->n++];
        entry->name = xstrndup(s, (size_t) (equals - s));
        entry->peer_url = xstrndup(equals + 1, length - (size_t) (equals - s) - 1);
        return 0;
}

int cluster_entries_parse(const char *initial_cluster, ClusterEntries **ret, Error **reterr) {
        _cleanup_(cluster_entries_freep) ClusterEntries *e = xcalloc(1, sizeof(ClusterEntries));

        for (const char *s = initial_cluster; *(s += strspn(s, BLANKS ",")) != '\0';) {
                size_t all = strcspn(s, ","), length = all;
                int r;

                while (strchr(BLANKS, s[length - 1]))
                        length--;
                r = append_entry(e, s, length, reterr);
                if (r < 0)
                        return r;
                s += all;
        }
        if (e->n == 0)
                return fail(reterr, -EINVAL, "initial-cluster is empty");

        *ret = TAKE_PTR(e);
        return 0;
}
