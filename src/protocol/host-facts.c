/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-facts.h"

#include <stddef.h>
#include <string.h>

#include "basic/cleanup.h"

#define NAME_MAX_BYTES 64U

typedef enum Kind { TEXT, FLAG, NUMBER, ID, LIST } Kind;

#define FIELD(kind, member)                                                                                            \
        { kind, #member, offsetof(HostFacts, member) }

static const struct {
        Kind kind;
        const char *path; /* "unit.job": that member of the object "unit" */
        size_t offset;
} fields[] = {
        FIELD(TEXT, version),
        FIELD(TEXT, hostname),
        FIELD(TEXT, boot_id),
        FIELD(NUMBER, time_usec),
        FIELD(LIST, addresses),
        FIELD(LIST, listening),
        FIELD(LIST, obstacles),
        FIELD(NUMBER, state_free_bytes),
        FIELD(FLAG, state_with_data),
        FIELD(TEXT, backup_directory.path),
        FIELD(NUMBER, backup_directory.free_bytes),
        FIELD(FLAG, backup_directory.with_data),
        FIELD(TEXT, origin.job),
        FIELD(TEXT, origin.kind),
        FIELD(NUMBER, origin.usec),
        FIELD(LIST, origin.left_out),
        FIELD(TEXT, backup.job),
        FIELD(NUMBER, backup.usec),
        FIELD(FLAG, backup.proved),
        FIELD(FLAG, backup.nightly),
        FIELD(TEXT, lock.job),
        FIELD(TEXT, lock.coordinator),
        FIELD(LIST, vendor_scripts),
        FIELD(TEXT, vendor_scripts_refused),
        FIELD(TEXT, cluster_id),
        FIELD(TEXT, package_digest),
        FIELD(FLAG, has_config),
        FIELD(TEXT, config_error),
        FIELD(TEXT, config.name),
        FIELD(TEXT, config.wal_dir),
        FIELD(TEXT, config.initial_cluster),
        FIELD(TEXT, config.initial_cluster_state),
        FIELD(TEXT, config.initial_cluster_token),
        FIELD(TEXT, config.initial_advertise_peer_urls),
        FIELD(TEXT, config.advertise_client_urls),
        FIELD(FLAG, config.strict_reconfig_check),
        FIELD(FLAG, config.force_new_cluster),
        FIELD(LIST, config.settings),
        FIELD(LIST, config.all_settings),
        FIELD(TEXT, config.settings_error),
        FIELD(TEXT, authorities),
        FIELD(LIST, tls),
        FIELD(LIST, certificates),
        FIELD(TEXT, data_directory.path),
        FIELD(TEXT, data_directory.refused),
        FIELD(TEXT, data_directory.state),
        FIELD(TEXT, data_directory.link),
        FIELD(NUMBER, data_directory.used_bytes),
        FIELD(NUMBER, data_directory.free_bytes),
        FIELD(LIST, data_directories),
        FIELD(NUMBER, data_parent_free_bytes),
        FIELD(TEXT, unit.load_state),
        FIELD(TEXT, unit.active_state),
        FIELD(TEXT, unit.sub_state),
        FIELD(TEXT, unit.unit_file_state),
        FIELD(TEXT, unit.invocation_id),
        FIELD(TEXT, unit.program),
        FIELD(FLAG, unit.job),
        FIELD(NUMBER, unit.started_usec),
        FIELD(NUMBER, unit.ready_usec),
        FIELD(TEXT, proxy.exempt),
        FIELD(LIST, journal),
        FIELD(LIST, open_jobs),
        FIELD(ID, etcd_uid),
        FIELD(LIST, data_owners),
        FIELD(ID, data_parent.uid),
        FIELD(ID, data_parent.gid),
        FIELD(LIST, root_client_lacks),
        FIELD(LIST, authority_files),
};

/* The object that has the member, and its name in it. With `make` it is made where it is not there. */
static json_t *parent_of(json_t *answer, const char **path, bool make) {
        const char *dot = strchr(*path, '.');
        char name[NAME_MAX_BYTES] = "";
        json_t *parent;

        if (!dot)
                return answer;
        memcpy(name, *path, (size_t) (dot - *path));
        *path = dot + 1;
        parent = json_object_get(answer, name);
        if (!parent && make) {
                (void) json_object_set_new(answer, name, json_object());
                parent = json_object_get(answer, name);
        }
        return parent;
}

void host_fact_set(json_t *answer, const char *path, json_t *value) {
        json_t *parent = parent_of(answer, &path, /* make= */ true);

        (void) json_object_set_new(parent, path, value ?: json_null());
}

void host_facts_read(json_t *answer, HostFacts *ret) {
        *ret = (HostFacts){ .answer = answer };
        for (size_t i = 0; i < ELEMENTSOF(fields); i++) {
                const char *name = fields[i].path;
                const json_t *parent = parent_of(answer, &name, /* make= */ false), *v = json_object_get(parent, name);
                void *member = (char *) ret + fields[i].offset;

                switch (fields[i].kind) {
                case TEXT:
                        *(const char **) member = json_string_value(v);
                        break;
                case FLAG:
                        *(bool *) member = json_is_true(v);
                        break;
                case NUMBER:
                        *(int64_t *) member = json_integer_value(v);
                        break;
                case ID:
                        *(int64_t *) member = json_is_integer(v) ? json_integer_value(v) : -1;
                        break;
                case LIST:
                        *(const json_t **) member = v;
                        break;
                }
        }
}

void host_facts_done(HostFacts *f) {
        json_decref(f->answer);
        *f = (HostFacts){};
}
