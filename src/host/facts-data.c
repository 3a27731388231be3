/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "facts-data.h"

#include <fnmatch.h>

#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/data-directory.h"
#include "disk/data-owner.h"
#include "disk/data-path.h"
#include "disk/database-index.h"
#include "disk/wal-head.h"
#include "free-space.h"
#include "plain-start.h"

#define DIRECTORIES_MAX 256U

typedef struct Content {
        HostFacts *facts;
        uint64_t bytes;
        char *link; /* the last one that was found */
} Content;

static int add_data_entry(int fd, const char *path, const struct stat *st, void *userdata) {
        Content *c = userdata;
        HostFacts *facts = c->facts;

        if (!facts->data_directory.denied && facts->etcd_uid >= 0 &&
            data_entry_is_denied(path, st, (uid_t) facts->etcd_uid))
                facts->data_directory.denied = pool_text(&facts->pool, *path ? path : ".");

        if (fnmatch("member/snap/*.snap", path, FNM_PATHNAME) == 0)
                facts->data_directory.has_raft_snapshot = true;

        c->bytes += S_ISREG(st->st_mode) ? (uint64_t) st->st_blocks * 512 : 0;
        if (S_ISLNK(st->st_mode)) {
                free(c->link);
                c->link = xstrdup(path);
        }
        return 0;
}

static bool is_beside_state(const char *path) {
        struct stat state, other;

        return path && stat(DHETCD_STATE_DIR, &state) >= 0 && stat(path, &other) >= 0 && state.st_dev == other.st_dev;
}

void data_add_directory(HostFacts *facts, const ConfigYaml *c) {
        const char *path = c ? c->data_dir : NULL;
        DataDirectoryState state = DATA_DIRECTORY_ABSENT;
        _cleanup_free_ char *real = NULL, *data = NULL;
        _cleanup_free_ Error *refused = NULL;
        Content content = { .facts = facts };
        bool known = !facts->config_error; /* otherwise data-dir may be anywhere */

        if (data_path_find_configured(path ?: DH_ETCD_DATA_PARENT "/ID", &real, &refused) >= 0)
                (void) (data_path_check_writable(real, &refused) < 0);
        if (path)
                known = data_directory_state(path, &state, NULL) >= 0;
        if (path && known && untrusted_path_resolve(path, &data, NULL) >= 0)
                (void) (data_owner_each(data, add_data_entry, &content, NULL) < 0); /* then what was found so far */
        facts->data_directory.path = pool_text(&facts->pool, path);
        facts->data_directory.refused = host_facts_add_problem(facts, refused);
        facts->data_directory.state =
                pool_text(&facts->pool, known ? data_directory_state_to_string(state) : "unknown");
        facts->data_directory.link = pool_text(&facts->pool, content.link);
        facts->data_directory.used_bytes = (int64_t) content.bytes;
        facts->data_directory.free_bytes = free_bytes(path ?: DH_ETCD_DATA_PARENT);
        facts->state_with_data = c && (is_beside_state(path) || is_beside_state(c->wal_dir));
        free(content.link);
}

/* The data directories of all clusters this host ever was in: a new node has no config.yaml yet that would name its
 * own. */
json_t *data_list_directories(void) {
        _cleanup_(closedirp) DIR *d = opendir(DH_ETCD_DATA_PARENT);
        json_t *list = json_object();
        struct dirent *e;

        while (d && (e = readdir(d)) && json_object_size(list) < DIRECTORIES_MAX) {
                _cleanup_free_ char *path = format("%s/%s", DH_ETCD_DATA_PARENT, e->d_name);
                _cleanup_free_ char *wal = format("%s/%s/member/wal", DH_ETCD_DATA_PARENT, e->d_name);
                DataDirectoryState state;

                if (e->d_name[0] == '.' || data_directory_state(path, &state, NULL) < 0)
                        continue;

                const DirectoryFacts entry = {
                        .state = data_directory_state_to_string(state),
                        .free_bytes = free_bytes(path),
                        .identity = wal_read_identity(wal),
                };
                (void) json_object_set_new(list, e->d_name, record_write(directory_facts_type(), &entry));
        }
        return list;
}

MemberIdentity data_read_identity(const ConfigYaml *c) {
        _cleanup_free_ char *path = NULL;

        if (!c || !c->data_dir)
                return (MemberIdentity){};

        path = c->wal_dir ? xstrdup(c->wal_dir) : format("%s/member/wal", c->data_dir);
        return wal_read_identity(path);
}

void data_add_removed_members(HostFacts *facts) {
        _cleanup_strv_ char **ids = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (!facts->data_directory.path)
                return;

        fd = database_open(facts->data_directory.path, NULL);
        if (fd < 0 || database_read_removed(fd, &ids) < 0)
                return;

        facts->removed.known = true;
        facts->removed.ids = pool_texts(&facts->pool, ids);
}
