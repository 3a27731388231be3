/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A member's shared settings: whole for a job that has locked this host, and without secrets as a fact. */

#include "host/settings.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/xattr.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"
#include "protocol/host-facts.h"

#define FILES_MAX 8U

/* `right` is S_IROTH or S_IXOTH. With an ACL the group's bits are only its mask, and grant nothing by themselves. */
static bool account_may(const ServiceAccount *a, int fd, const struct stat *st, mode_t right) {
        char path[FD_PATH_SIZE];

        if (a->uid == 0 || st->st_uid == a->uid)
                return true;
        fd_path(fd, path);
        for (int i = 0; i < a->n_groups; i++)
                if (a->groups[i] == st->st_gid && getxattr(path, "system.posix_acl_access", NULL, 0) <= 0)
                        return st->st_mode & (right << 3);
        return st->st_mode & right;
}

/* Opens a path without links, one component after the other, so that what is checked is what is read. */
static int open_as(const ServiceAccount *a, char *path) {
        _cleanup_close_ int fd = open("/", O_PATH | O_CLOEXEC);
        char *rest = NULL, reopened[FD_PATH_SIZE];
        struct stat st = {};
        int next;

        if (fd < 0)
                return -errno;
        for (char *name = strtok_r(path, "/", &rest); name; name = strtok_r(NULL, "/", &rest)) {
                next = openat(fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
                if (next < 0)
                        return -errno;
                close(fd);
                fd = next;
                if (fstat(fd, &st) < 0)
                        return -errno;
                if (!account_may(a, fd, &st, S_ISDIR(st.st_mode) ? S_IXOTH : S_IROTH))
                        return -EPERM;
        }
        if (!S_ISREG(st.st_mode) || st.st_size == 0) /* the files of /proc have no size */
                return -EBADFD;

        fd_path(fd, reopened);
        next = open(reopened, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
        return next < 0 ? -errno : next;
}

int settings_file_read(const ServiceAccount *etcd, const char *path, char **ret, size_t *ret_size, Error **reterr) {
        static const ServiceAccount root;
        const ServiceAccount *account = root_owned_check(DH_ETCD_CONFIG, NULL) >= 0 ? &root : etcd;
        _cleanup_free_ char *real = NULL;
        _cleanup_close_ int fd = -EBADF;
        int r;

        if (*path != '/')
                return fail(reterr, -EINVAL, "'%s' is a relative path", SHORT(path),
                            advise_text("Use an absolute path"));
        if (!account)
                return fail(reterr, -ESRCH, "etcd's account does not exist",
                            advise("For details, run", "systemctl cat " DH_ETCD_UNIT));

        real = realpath(path, NULL);
        fd = real ? open_as(account, real) : -errno;
        if (fd == -EPERM)
                return fail(reterr, fd,
                            "the owner or mode of %s, or of a parent directory, prevents the user %s from reading it",
                            SHORT(path), account->name);
        if (fd == -EBADFD)
                return fail(reterr, fd, "%s is empty, or not a regular file", SHORT(path));
        if (fd < 0)
                return fail(reterr, fd, "%s cannot be read: %s", SHORT(path), strerror(-fd));

        r = read_open_file(fd, SETTINGS_FILES_SIZE_MAX, ret, ret_size);
        if (r == -EFBIG)
                return fail(reterr, r, "%s is larger than 640 KiB", SHORT(path));
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", SHORT(path), strerror(-r));
        return 0;
}

static int read_settings(const char *text, size_t size, json_t **ret_values, json_t **ret_paths, Error **reterr) {
        char hostname[256] = "";
        int r;

        (void) gethostname(hostname, sizeof(hostname) - 1);
        r = config_settings_read(text, size, hostname, ret_values, reterr);
        if (r < 0)
                return r;
        *ret_paths = config_settings_files(*ret_values);
        if (json_object_size(*ret_paths) > FILES_MAX)
                return fail(reterr, -E2BIG, "the settings of %s name more than %u files", DH_ETCD_CONFIG, FILES_MAX);
        return 0;
}

/* ---- the fact ---- */

/* A file that cannot be read is reported in *reterr, and the summary is made all the same. */
static int summarize(const ServiceAccount *etcd, const char *text, size_t size, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *values = NULL, *paths = NULL;
        const char *id;
        json_t *path;
        int r;

        r = read_settings(text, size, &values, &paths, reterr);
        if (r < 0)
                return r;

        json_object_foreach (paths, id, path) {
                _cleanup_free_ char *data = NULL;
                char hex[DIGEST_HEX_SIZE], shown[32] = "unreadable";
                size_t data_size;

                if (config_setting_is_trust(id))
                        continue;
                r = settings_file_read(etcd, json_string_value(path), &data, &data_size, reterr);
                if (r < 0)
                        (void) fail_prefix(reterr, r, "%s in %s", id, DH_ETCD_CONFIG);
                else {
                        digest_bytes(data, data_size, hex);
                        explicit_bzero(data, data_size);
                        (void) snprintf(shown, sizeof(shown), "sha256:%.12s", hex);
                }
                r = config_settings_set_file(values, id, shown);
                if (r < 0)
                        return r;
        }
        *ret = config_settings_summarize(values);
        return 0;
}

void settings_add_facts(HostFacts *facts, const UnitState *unit, const char *config_text, size_t size) {
        _cleanup_free_ Error *why = NULL;
        json_t *summary = NULL;
        ServiceAccount etcd;
        int r;

        r = summarize(etcd_account_of_unit(unit, &etcd, NULL) >= 0 ? &etcd : NULL, config_text, size, &summary, &why);
        facts->config.all_settings = pool_take_json(&facts->pool, summary);
        if (r < 0 || why)
                facts->config.settings_error = pool_text(&facts->pool, error_text(why, r));
}

/* ---- the method ---- */

int settings_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_json_ json_t *values = NULL, *paths = NULL, *files = json_object();
        _cleanup_free_ char *text = NULL;
        const char *id;
        json_t *path;
        size_t size, total = 0;
        ServiceAccount etcd;
        bool has_etcd = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, NULL) >= 0;
        int r;

        r = untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;
        r = read_settings(text, size, &values, &paths, reterr);
        if (r < 0)
                return r;

        json_object_foreach (paths, id, path) {
                _cleanup_free_ char *data = NULL, *encoded = NULL;
                _cleanup_free_ Error *why = NULL;

                r = settings_file_read(has_etcd ? &etcd : NULL, json_string_value(path), &data, &size, &why);
                if (r < 0 && config_setting_is_trust(id)) /* a new node seldom needs it */
                        continue;
                if (r < 0)
                        return fail(reterr, r, "%s in %s: %s", id, DH_ETCD_CONFIG, CAUSE(why, r));
                encoded = base64_encode(data, size);
                explicit_bzero(data, size);
                total += size;
                if (total > SETTINGS_FILES_SIZE_MAX)
                        return fail(reterr, -EFBIG, "the files named in %s are larger than 640 KiB in total",
                                    DH_ETCD_CONFIG);
                json_set_string(files, id, encoded);
        }
        *ret = settings_answer_write(&(SettingsAnswer){ .values = values, .files = files });
        return 0;
}
