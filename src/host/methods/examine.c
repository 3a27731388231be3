/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Examine: Describe's facts, and what only a doctor asks for: the newest lines of dh-etcd, the jobs of this host that
 * have not ended, whom the data directory belongs to, what the root client lacks. */

#include <pwd.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/backup/backup-store.h"
#include "disk/data-owner.h"
#include "host/method.h"
#include "protocol/host-facts.h"
#include "protocol/job-kind.h"
#include "systemd/journal.h"

#define JOURNAL_LINES 300U
#define JOURNAL_USEC (24 * 3600 * USEC_PER_SEC)
#define OWNERS_MAX 16U
#define JOBS_MAX 64U

static json_t *journal(void) {
        _cleanup_strv_ char **lines = NULL;

        if (journal_read_unit(DH_ETCD_UNIT, now_real() - JOURNAL_USEC, JOURNAL_LINES, &lines) < 0)
                return json_array();
        return json_from_strv(lines);
}

static json_t *job_facts(const char *id) {
        _cleanup_free_ char *path = format("%s/%s/job.json", DHETCD_JOBS_DIR, id);
        _cleanup_json_ json_t *job = NULL;

        (void) (json_file_read(path, &job, NULL) < 0);
        return json_pack("{ss ss ss}", "job", id, "state", json_get_string(job, "state") ?: "unreadable", "text",
                         json_get_string(job, "text") ?: "");
}

static json_t *open_jobs(void) {
        _cleanup_(closedirp) DIR *d = opendir(DHETCD_JOBS_DIR);
        json_t *list = json_array();
        struct dirent *e;

        while (d && (e = readdir(d)) && json_array_size(list) < JOBS_MAX) {
                _cleanup_free_ char *open = format("%s/%s/open", DHETCD_JOBS_DIR, e->d_name),
                                    *lost_hosts = format("%s/%s/" JOB_LOST_HOSTS_FILE, DHETCD_JOBS_DIR, e->d_name);

                if (job_id_is_valid(e->d_name) && open && lost_hosts &&
                    (path_exists(open) > 0 || path_exists(lost_hosts) > 0))
                        (void) json_array_append_new(list, job_facts(e->d_name));
        }
        return list;
}

/* ---- the data directory ---- */

/* One entry of each owner is enough. */
static int add_owner(int fd, const char *path, const struct stat *st, void *userdata) {
        json_t *list = userdata, *owner;
        size_t i;

        json_array_foreach (list, i, owner)
                if (*path && json_get_integer(owner, "uid", -1) == (json_int_t) st->st_uid &&
                    json_get_integer(owner, "gid", -1) == (json_int_t) st->st_gid)
                        return 0;
        if (json_array_size(list) < OWNERS_MAX)
                (void) json_array_append_new(list, json_pack("{ss sI sI}", "path", path, "uid", (json_int_t) st->st_uid,
                                                             "gid", (json_int_t) st->st_gid));
        return 0;
}

static json_t *data_owners(const ConfigYaml *c) {
        _cleanup_free_ char *real = NULL;
        json_t *list = json_array();

        if (c && c->data_dir && untrusted_path_resolve(c->data_dir, &real, NULL) >= 0)
                (void) (data_owner_each(real, add_owner, list, NULL) < 0); /* then what was found so far */
        return list;
}

static void add_data_parent(json_t *facts) {
        struct stat st;

        if (stat(DH_ETCD_DATA_PARENT, &st) < 0)
                return;
        FACT(facts, data_parent.uid, json_integer((json_int_t) st.st_uid));
        FACT(facts, data_parent.gid, json_integer((json_int_t) st.st_gid));
}

/* Of a user of this host alone: a name service may wait for a network, and we may not. */
static json_t *etcd_uid(void) {
        _cleanup_(fclosep) FILE *f = fopen("/etc/passwd", "re");
        const struct passwd *p;

        while (f && (p = fgetpwent(f)))
                if (streq(p->pw_name, "etcd"))
                        return json_integer((json_int_t) p->pw_uid);
        return json_null();
}

/* ---- the rest ---- */

static json_t *root_client_lacks(void) {
        static const char *const files[] = { "endpoints", "user", "password" };
        json_t *list = json_array();

        for (size_t i = 0; i < ELEMENTSOF(files); i++) {
                _cleanup_free_ char *path = format("%s/%s", DH_ROOT_CLIENT_DIR, files[i]);

                if (path && path_exists(path) <= 0)
                        (void) json_array_append_new(list, json_string(files[i]));
        }
        return list;
}

static void add_backup(json_t *facts) {
        StoredBackup newest;

        backup_store_newest(DHETCD_JOBS_DIR, /* proved= */ false, &newest);
        FACT(facts, backup.job, newest.usec > 0 ? json_string(newest.job) : NULL);
        FACT(facts, backup.usec, json_integer((json_int_t) newest.usec));
        FACT(facts, backup.proved, json_boolean(newest.proved));
        FACT(facts, backup.nightly,
             json_boolean(path_exists("/etc/systemd/system/timers.target.wants/dhetcd-backup.timer") > 0));
}

int examine_run(const Call *c, json_t **ret, char **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        int r = describe_run(c, ret, reterr);

        if (r < 0)
                return r;
        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                config = NULL;
        FACT(*ret, journal, journal());
        FACT(*ret, open_jobs, open_jobs());
        FACT(*ret, data_owners, data_owners(config));
        add_data_parent(*ret);
        add_backup(*ret);
        FACT(*ret, etcd_uid, etcd_uid());
        FACT(*ret, root_client_lacks, root_client_lacks());
        FACT(*ret, authority_files,
             certificate_facts(config ? config->peer.trusted_ca_file : NULL,
                               config ? config->client.trusted_ca_file : NULL));
        return 0;
}
