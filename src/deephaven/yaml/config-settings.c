/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "config-settings.h"

#include <assert.h>
#include <ctype.h>

#include "config-yaml-document.h"
#include "config-yaml.h"

#define AUTH_TOKEN "auth-token"
#define LOG_OUTPUTS "log-outputs"
#define SUMMARY_VALUE_MAX 2048U

static const char *const sections[] = { "client-transport-security", "peer-transport-security", NULL };
static const char *const certificate_keys[] = { "cert-file", "key-file", "client-cert-file", "client-key-file", NULL };
static const char *const token_files[] = { "pub-key", "priv-key", NULL };

static bool is_one_of(const char *const *list, const char *word) {
        return strv_contains((char *const *) list, word);
}

static bool ends_with(const char *text, const char *suffix) {
        return strlen(text) >= strlen(suffix) && streq(text + strlen(text) - strlen(suffix), suffix);
}

/* etcd has no key of another form, and ignores keys that it does not know. */
static bool is_etcd_key(const char *key) {
        return *key && strlen(key) < 100 && key[strspn(key, CONFIG_KEY_CHARACTERS)] == '\0';
}

/* Of the top level. A key that a later etcd brings is a shared one unless its name says otherwise. */
static bool is_shared_key(const char *key) {
        static const char *const own[] = { "name", "data-dir", "wal-dir", "force-new-cluster", NULL };

        if (!is_etcd_key(key) || is_one_of(own, key) || is_one_of(sections, key))
                return false;
        return !ends_with(key, "-urls") && !ends_with(key, "-instance-id") && !starts_with(key, "initial-cluster") &&
               !starts_with(key, "discovery");
}

bool config_setting_is_trust(const char *key) {
        return ends_with(key, ".trusted-ca-file");
}

static bool has_text(const json_t *object, const char *key) {
        return json_string_length(json_object_get(object, key)) > 0;
}

/* ---- log files that are named after their member ---- */

typedef struct Identity {
        char address[ADDRESS_MAX];
        const char *words[3]; /* as in placeholders[]; each may be NULL */
} Identity;

static const char *const placeholders[] = { "${name}", "${address}", "${hostname}" };

static void identity_read(const json_t *config, const char *hostname, Identity *ret) {
        uint16_t port;

        *ret = (Identity){ .words = { json_get_string(config, "name"), NULL, hostname } };
        if (address_from_url(json_get_string(config, "initial-advertise-peer-urls") ?: "", ret->address, &port) >= 0)
                ret->words[1] = ret->address;
}

/* Replaces the word wherever no letter or digit adjoins it. */
static char *replace_word(const char *text, const char *word, const char *with) {
        _cleanup_free_ char *result = xstrdup("");
        const char *rest = text;

        for (const char *at = text; (at = strstr(at, word)); at += strlen(word)) {
                char *longer;

                if ((at > text && isalnum((unsigned char) at[-1])) || isalnum((unsigned char) at[strlen(word)]))
                        continue;
                longer = format("%s%.*s%s", result, (int) (at - rest), rest, with);
                free(result);
                result = longer;
                rest = at + strlen(word);
        }
        return format("%s%s", result, rest);
}

static void translate_log_outputs(json_t *settings, const Identity *identity, bool to_placeholders) {
        json_t *output;
        size_t i;

        json_array_foreach (json_object_get(settings, LOG_OUTPUTS), i, output)
                for (size_t k = 0; k < ELEMENTSOF(placeholders); k++) {
                        const char *path = json_string_value(output), *word = identity->words[k];
                        _cleanup_free_ char *translated = NULL;

                        if (!path || !strchr(path, '/') || !word || !*word)
                                continue;
                        if (!to_placeholders)
                                translated = replace_word(path, placeholders[k], word);
                        else if (!streq(word, "etcd")) /* as in /var/log/etcd, on every host */
                                translated = replace_word(path, word, placeholders[k]);
                        else
                                continue;
                        json_string_set_nocheck(output, translated);
                }
}

/* ---- reading ---- */

static void read_section(const json_t *config, const char *section, json_t *settings) {
        json_t *values = json_object_get(config, section), *value;
        const char *key;

        json_object_foreach (values, key, value) {
                _cleanup_free_ char *name = NULL;

                if (!is_etcd_key(key) || is_one_of(certificate_keys, key) || json_is_null(value))
                        continue;
                if (streq(key, "trusted-ca-file") && !has_text(values, key))
                        continue;
                if (streq(key, "auto-tls") && has_text(values, "cert-file")) /* then etcd ignores it */
                        continue;
                name = format("%s.%s", section, key);
                json_object_set_new(settings, name, json_deep_copy(value));
        }
}

int config_settings_read(const char *text, size_t size, const char *hostname, json_t **ret, Error **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_json_ json_t *settings = json_object();
        Identity identity;
        const char *key;
        json_t *value;
        int r;

        assert(text);
        assert(ret);

        r = yaml_document_parse(text, size, &d, reterr);
        if (r < 0)
                return r;

        json_object_foreach (d->value, key, value)
                if (is_shared_key(key) && !json_is_null(value))
                        json_object_set_new(settings, key, json_deep_copy(value));
        for (const char *const *section = sections; *section; section++)
                read_section(d->value, *section, settings);

        identity_read(d->value, hostname, &identity);
        translate_log_outputs(settings, &identity, /* to_placeholders= */ true);
        *ret = TAKE_PTR(settings);
        return 0;
}

/* ---- a member's own directories and URLs ---- */

int config_own_settings_read(const char *text, size_t size, json_t **ret) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_json_ json_t *own = json_object();
        Identity identity;
        const char *key;
        json_t *value;
        int r;

        r = yaml_document_parse(text, size, &d, NULL);
        if (r < 0)
                return r;

        identity_read(d->value, NULL, &identity);
        if (!identity.words[1])
                return -EADDRNOTAVAIL;

        json_object_foreach (d->value, key, value) {
                _cleanup_free_ char *general = NULL;

                if (!is_etcd_key(key) || !has_text(d->value, key) || json_string_length(value) > SUMMARY_VALUE_MAX)
                        continue;
                if (!ends_with(key, "-urls") && !streq(key, "data-dir") && !streq(key, "wal-dir"))
                        continue;

                general = replace_word(json_string_value(value), identity.address, "${address}");
                json_set_string(own, key, general);
        }
        *ret = TAKE_PTR(own);
        return 0;
}

static bool fits_every_host(const char *url, bool ipv6) {
        const char *const hosts[] = { ipv6 ? "://[${address}]:" : "://${address}:",
                                      "://127.0.0.1:",
                                      "://localhost:",
                                      "://0.0.0.0:",
                                      "://[::1]:",
                                      "://[::]:" };

        for (size_t i = 0; i < ELEMENTSOF(hosts); i++)
                if (strstr(url, hosts[i]))
                        return true;
        return false;
}

char *config_listen_urls_for(const char *key, const char *urls, const char *address) {
        _cleanup_free_ char *copy = xstrdup(urls);

        if (!is_etcd_key(key) || !starts_with(key, "listen-"))
                return NULL;

        for (char *rest = copy; rest;)
                if (!fits_every_host(strsep(&rest, ","), strchr(address, ':')))
                        return NULL;

        /* A new node is announced at the vendor's ports, whichever the members have. */
        if ((streq(key, "listen-peer-urls") && !strstr(urls, ":2380")) ||
            (streq(key, "listen-client-urls") && !strstr(urls, ":2379")))
                return NULL;
        return replace_word(urls, "${address}", address);
}

/* ---- writing ---- */

/* A TLS section with the node's own certificates and the members' other keys. */
static json_t *merge_section(const json_t *config, const char *section, json_t *settings) {
        json_t *own = json_object_get(config, section), *value;
        _cleanup_json_ json_t *merged = json_object();
        const char *key;

        json_object_foreach (own, key, value)
                if (is_one_of(certificate_keys, key) || json_is_null(value))
                        json_object_set(merged, key, value);

        json_object_foreach (settings, key, value) {
                const char *name;

                if (!starts_with(key, section) || key[strlen(section)] != '.')
                        continue;
                name = key + strlen(section) + 1;
                if (!is_etcd_key(name) || is_one_of(certificate_keys, name))
                        continue;
                if (config_setting_is_trust(key) && has_text(own, name))
                        value = json_object_get(own, name);
                json_object_set(merged, name, value);
        }

        if (json_is_true(json_object_get(merged, "auto-tls")))
                for (const char *const *name = certificate_keys; *name; name++)
                        (void) json_object_del(merged, *name);
        return TAKE_PTR(merged);
}

/* { KEY: VALUE, or null to remove it } for the top level. */
static json_t *find_changes(json_t *config, json_t *settings) {
        _cleanup_json_ json_t *changes = json_object();
        const char *key;
        json_t *value;

        json_object_foreach (config, key, value)
                if (is_shared_key(key) && !json_is_null(value))
                        json_object_set(changes, key, json_null());
        json_object_foreach (settings, key, value)
                if (is_shared_key(key))
                        json_object_set(changes, key, value);

        for (const char *const *section = sections; *section; section++) {
                _cleanup_json_ json_t *merged = merge_section(config, *section, settings);

                json_object_set(changes, *section, json_object_size(merged) > 0 ? merged : json_null());
        }
        return TAKE_PTR(changes);
}

int config_settings_apply(const char *text, size_t size, const char *hostname, const json_t *settings, char **ret,
                          size_t *ret_size, Error **reterr) {
        _cleanup_json_ json_t *wanted = json_deep_copy(settings), *changes = NULL;
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_free_ ConfigEdit *edits = NULL;
        Identity identity;
        const char *key;
        json_t *value;
        size_t n = 0;
        int r;

        assert(text);
        assert(settings);

        r = yaml_document_parse(text, size, &d, reterr);
        if (r < 0)
                return r;
        identity_read(d->value, hostname, &identity);
        translate_log_outputs(wanted, &identity, /* to_placeholders= */ false);
        changes = find_changes(d->value, wanted);

        edits = xcalloc(json_object_size(changes), sizeof(ConfigEdit));
        json_object_foreach (changes, key, value)
                edits[n++] = (ConfigEdit){ .key = key, .json = value };
        return config_yaml_edit(text, size, edits, n, ret, ret_size, reterr);
}

/* ---- the files that settings name ---- */

/* In "jwt,pub-key=PATH,priv-key=PATH,…", the value of an option; it ends at the next comma. */
static const char *token_option(const char *token, const char *option) {
        for (const char *at = token ? strchr(token, ',') : NULL; at; at = strchr(at + 1, ','))
                if (starts_with(at + 1, option) && at[1 + strlen(option)] == '=')
                        return at + strlen(option) + 2;
        return NULL;
}

json_t *config_settings_files(const json_t *settings) {
        _cleanup_json_ json_t *files = json_object();
        const char *key;
        json_t *value;

        json_object_foreach ((json_t *) settings, key, value)
                if (ends_with(key, "-file") && has_text(settings, key))
                        json_object_set(files, key, value);

        for (const char *const *option = token_files; *option; option++) {
                const char *path = token_option(json_get_string(settings, AUTH_TOKEN), *option);
                _cleanup_free_ char *id = NULL;

                if (!path || strcspn(path, ",") == 0)
                        continue;
                id = format(AUTH_TOKEN ".%s", *option);
                json_object_set_new(files, id, json_stringn(path, strcspn(path, ",")));
        }
        return TAKE_PTR(files);
}

int config_all_files(const char *text, size_t size, json_t **ret) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_json_ json_t *flat = NULL;
        const char *key;
        json_t *value;
        int r;

        r = yaml_document_parse(text, size, &d, NULL);
        if (r < 0)
                return r;

        flat = json_copy(d->value);

        for (const char *const *section = sections; *section; section++)
                json_object_foreach (json_object_get(d->value, *section), key, value) {
                        _cleanup_free_ char *name = format("%s.%s", *section, key);

                        json_object_set(flat, name, value);
                }
        *ret = config_settings_files(flat);
        return 0;
}

int config_settings_set_file(json_t *settings, const char *id, const char *path) {
        const char *token = json_get_string(settings, AUTH_TOKEN), *old;
        _cleanup_free_ char *changed = NULL;

        if (!starts_with(id, AUTH_TOKEN ".")) {
                json_set_string(settings, id, path);
                return 0;
        }

        old = token_option(token, id + strlen(AUTH_TOKEN "."));
        if (!old)
                return -ENOENT;

        changed = format("%.*s%s%s", (int) (old - token), token, path, old + strcspn(old, ","));
        json_set_string(settings, AUTH_TOKEN, changed);
        return 0;
}

/* ---- comparing ---- */

/* Only defaults that all supported versions of etcd share, or that differ in nothing but the form of log lines. */
static bool is_default(const char *key, const char *value) {
        static const char *const defaults[][2] = {
                { "auth-token", "simple" },
                { "auto-compaction-mode", "periodic" },
                { "auto-compaction-retention", "0" },
                { "election-timeout", "1000" },
                { "enable-pprof", "false" },
                { "heartbeat-interval", "100" },
                { "log-level", "info" },
                { "log-outputs", "[\"default\"]" },
                { "log-outputs", "[\"stderr\"]" },
                { "logger", "zap" },
                { "max-request-bytes", "1572864" },
                { "max-snapshots", "5" },
                { "max-txn-ops", "128" },
                { "max-wals", "5" },
                { "quota-backend-bytes", "0" },
                { "quota-backend-bytes", "2147483648" },
                { "strict-reconfig-check", "true" },
        };

        if (strchr(key, '.'))
                return streq(value, "false");
        for (size_t i = 0; i < ELEMENTSOF(defaults); i++)
                if (streq(defaults[i][0], key) && streq(defaults[i][1], value))
                        return true;
        return false;
}

json_t *config_settings_summarize(const json_t *settings) {
        _cleanup_json_ json_t *summary = json_object();
        const char *key;
        json_t *value;

        json_object_foreach ((json_t *) settings, key, value) {
                _cleanup_free_ char *text = NULL, *shown = NULL;

                if (config_setting_is_trust(key) || strstr(key, "password") || strstr(key, "secret"))
                        text = xstrdup("set");
                else if (json_is_string(value))
                        text = xstrdup(json_string_value(value));
                else
                        text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT | JSON_SORT_KEYS);
                if (is_default(key, text))
                        continue;
                shown = text_limit(text, SUMMARY_VALUE_MAX, /* printable= */ true);
                json_object_set_new(summary, key, json_string(shown));
        }
        return TAKE_PTR(summary);
}
