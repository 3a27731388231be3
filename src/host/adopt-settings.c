/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A new node takes over the members' settings. Their paths come from a file of the user etcd on another host, so files
 * are written only below the directory of config.yaml, and never over one that the vendor's scripts made. They are
 * written to the copies: the step's snapshot covers them. */

#include "settings.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"

typedef struct Content {
        void *data;
        size_t size;
} Content;

static void content_done(Content *c) {
        if (c->data)
                explicit_bzero(c->data, c->size);
        free(c->data);
}

/* Whether this host has the file already, where the members have it, outside of what jobs change. */
static bool is_provided(const Stage *s, const ServiceAccount *etcd, const char *path, const Content *wanted) {
        _cleanup_(content_done) Content present = {};
        _cleanup_free_ char *copy = NULL;
        char *data;

        if (stage_path(s, path, &copy, NULL) != -EXDEV ||
            settings_file_read(etcd, path, &data, &present.size, NULL) < 0)
                return false;
        present.data = data;
        return present.size == wanted->size && memcmp(present.data, wanted->data, wanted->size) == 0;
}

/* The copy of the members' path, if it is free and lies below the directory of config.yaml; else NULL. */
static char *copy_of_same_path(const Stage *s, const char *config_dir, const char *path) {
        _cleanup_free_ char *parent = NULL, *parent_copy = NULL, *copy = NULL;
        const char *slash = strrchr(path, '/');

        if (!slash)
                return NULL;
        parent = xstrndup(path, (size_t) (slash - path));
        if (stage_path(s, parent, &parent_copy, NULL) < 0 || !path_is_below(parent_copy, config_dir))
                return NULL;
        copy = format("%s%s", parent_copy, slash);
        return path_exists(copy) == 0 ? TAKE_PTR(copy) : NULL;
}

static int place_file(const Call *c, const Stage *s, const SettingsAnswer *settings, json_t *values, const char *id,
                      const char *path, Error **reterr) {
        const char *encoded = json_get_string(settings->files, id);
        _cleanup_free_ char *config = NULL, *config_dir = NULL, *copy = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(content_done) Content content = {};
        ServiceAccount etcd;
        int r;

        if (!encoded || id[strspn(id, CONFIG_KEY_CHARACTERS ".")] != '\0' ||
            base64_decode(encoded, &content.data, &content.size) < 0)
                return fail(reterr, -ENOENT, "the members' file %s (setting %s) could not be fetched", SHORT(path),
                            SHORT(id));

        r = stage_path(s, DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        r = etcd_account_find(c, config, &etcd, &why);
        if (is_provided(s, r >= 0 ? &etcd : NULL, path, &content))
                return 0;
        if (r < 0)
                return fail_with(reterr, r, why);

        r = stage_path(s, DH_ETCD_LATEST, &config_dir, reterr);
        if (r < 0)
                return r;
        copy = copy_of_same_path(s, config_dir, path);
        if (!copy) {
                _cleanup_free_ char *own_path = format(DH_ETCD_LATEST "/shared.%s", id);

                copy = format("%s/shared.%s", config_dir, id);
                r = config_settings_set_file(values, id, own_path);
                if (r < 0)
                        return r;
        }

        r = write_file_durable(copy, content.data, content.size, 0600, etcd.uid, c->admin.gid);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", copy, strerror(-r));
        return 0;
}

/* A node keeps the CA file that the generator gave it. */
static bool has_own(const ConfigYaml *config, const char *id) {
        if (!config_setting_is_trust(id))
                return false;
        return strncmp(id, "peer-", 5) == 0 ? config->peer.trusted_ca_file : config->client.trusted_ca_file;
}

int settings_adopt(const Call *c, const Stage *s, Error **reterr) {
        _cleanup_(settings_answer_done) SettingsAnswer settings = {};
        _cleanup_free_ char *config_path = NULL, *text = NULL, *edited = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_json_ json_t *values = NULL, *paths = NULL;
        size_t size, edited_size;
        char hostname[256] = "";
        const char *id;
        json_t *path;
        int r;

        if (!c->request.unpack.settings)
                return 0;

        r = settings_answer_read(c->request.unpack.settings, &settings, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the members' settings are invalid");

        values = json_deep_copy(settings.values);
        if (!values)
                return -EBADMSG;

        r = stage_path(s, DH_ETCD_CONFIG, &config_path, reterr);
        if (r < 0)
                return r;
        r = read_file(config_path, CONFIG_YAML_SIZE_MAX, /* follow= */ false, &text, &size);
        if (r < 0)
                return fail_to_read(reterr, r, DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX);
        r = config_yaml_parse(text, size, &config, reterr);
        if (r < 0)
                return r;

        paths = config_settings_files(settings.values);
        json_object_foreach (paths, id, path) {
                if (has_own(config, id))
                        continue;
                /* Where the members trust one file on both ports, so does this node: its file has the new CA too. */
                if (config_setting_is_trust(id) && config->peer.trusted_ca_file &&
                    json_equal(path, json_object_get(settings.values, "peer-transport-security.trusted-ca-file")))
                        r = config_settings_set_file(values, id, config->peer.trusted_ca_file);
                else
                        r = place_file(c, s, &settings, values, id, json_string_value(path), reterr);
                if (r < 0)
                        return r;
        }

        (void) gethostname(hostname, sizeof(hostname) - 1);
        r = config_settings_apply(text, size, hostname, values, &edited, &edited_size, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the members' settings cannot be written to %s", DH_ETCD_CONFIG);
        if (r == 0)
                return 0;
        r = replace_file_durable(config_path, edited, edited_size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be replaced: %s", DH_ETCD_CONFIG, strerror(-r));
        return 0;
}
