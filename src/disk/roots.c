/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roots.h"

#include <limits.h>
#include <stdbool.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/replaceable.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/yaml/config-yaml.h"

#define UNIT_DIR "/etc/systemd/system/"
#define CLIENTS_MAX 1024U
#define OBSTACLES_MAX 20U

char *const host_unit_files[] = { (char *) UNIT_DIR DH_ETCD_UNIT, (char *) UNIT_DIR DH_ETCD_UNIT ".d",
                                  (char *) UNIT_DIR "multi-user.target.wants/" DH_ETCD_UNIT, NULL };

/* The tree, or the one that it will be made in: /A/B at least. */
static int add_tree(char ***roots, const char *path, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        struct stat st;
        char *slash;
        int r;

        r = untrusted_path_resolve(path, &real, reterr);
        if (r < 0)
                return r;
        while (lstat(real, &st) < 0 && errno == ENOENT && (slash = strrchr(real, '/')) &&
               strchr(real + 1, '/') != slash)
                *slash = '\0';
        if (!strv_covers(*roots, real))
                strv_append(roots, real);
        return 0;
}

/* Root's own links may lead elsewhere. Nobody's lead into what the whole system trusts. */
static int add_elsewhere(char ***roots, const char *path, bool directory, Error **reterr) {
        static char *const of_system[] = { "/etc/ssl", "/etc/pki", "/usr", "/etc/ca-certificates", NULL };
        _cleanup_free_ char *real = path ? realpath(path, NULL) : NULL, *trusted = NULL;
        int r;

        if (!real || strv_covers(*roots, real))
                return 0;
        if (strv_covers(of_system, real))
                return 0; /* it is read, and never changed */
        r = untrusted_path_resolve(path, &trusted, reterr);
        if (r < 0)
                return r;
        if (directory)
                *strrchr(trusted, '/') = '\0';
        strv_append(roots, trusted);
        return 0;
}

/* config.yaml belongs to the user etcd: what it names elsewhere is changed only where it is not root's. */
static bool is_roots(const char *path) {
        struct stat st;

        return !path || stat(path, &st) < 0 || st.st_uid == 0;
}

/* Clients may share their files through links. Only root's own links make a file elsewhere part of a job. */
static void add_shared_client_files(char ***roots) {
        static const char *const files[] = { "endpoints", "cacert", "cacert.pem" };
        _cleanup_(closedirp) DIR *d = opendir(DH_CLIENT_DIR);
        const struct dirent *e;

        for (unsigned n = 0; d && n < CLIENTS_MAX && (e = readdir(d)); n++)
                for (size_t i = 0; i < ELEMENTSOF(files) && e->d_name[0] != '.'; i++) {
                        _cleanup_free_ char *path = format("%s/%s/%s", DH_CLIENT_DIR, e->d_name, files[i]);
                        struct stat st;

                        if (stat(path, &st) >= 0 && S_ISREG(st.st_mode))
                                add_elsewhere(roots, path, /* directory= */ false, NULL);
                }
}

int host_roots(char ***ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_strv_ char **roots = NULL;
        int r;

        r = add_tree(&roots, DH_ETCD_DIR, reterr);
        if (r >= 0)
                r = add_tree(&roots, DH_SYSCONFIG_DIR, reterr);
        if (r >= 0)
                r = add_elsewhere(&roots, DH_CLIENT_DIR, /* directory= */ false, reterr);
        STRV_FOREACH (file, host_unit_files)
                strv_append(&roots, *file);
        if (r >= 0)
                r = add_elsewhere(&roots, DH_ETCD_CONFIG, /* directory= */ true, reterr);
        if (r >= 0 && config_yaml_read(DH_ETCD_CONFIG, &c, NULL) >= 0) {
                if (!is_roots(c->peer.trusted_ca_file))
                        r = add_elsewhere(&roots, c->peer.trusted_ca_file, /* directory= */ false, reterr);
                if (r >= 0 && !is_roots(c->client.trusted_ca_file))
                        r = add_elsewhere(&roots, c->client.trusted_ca_file, /* directory= */ false, reterr);
        }
        if (r < 0)
                return r;
        add_shared_client_files(&roots);
        *ret = TAKE_PTR(roots);
        return 0;
}

/* ---- what is in the way ---- */

static void add_obstacle(Obstacles *list, const char *path) {
        _cleanup_free_ Error *why = NULL;

        if (path && strv_length(list->texts) < OBSTACLES_MAX && replaceable_check_path(path, &why) < 0)
                obstacle_add(list, "%s", why ?: PLAIN(path));
}

/* A new CA is added to what config.yaml trusts, but not to a file that is root's own. */
static void check_ca_file(Obstacles *list, char *const *roots, const char *file) {
        _cleanup_free_ char *real = file ? realpath(file, NULL) : NULL;

        add_obstacle(list, file);
        if (real && roots && !strv_covers(roots, real) && strv_length(list->texts) < OBSTACLES_MAX)
                obstacle_add(list, "%s, which %s trusts, is owned by root, and a new CA could not be added to it", file,
                             DH_ETCD_CONFIG,
                             advise_text("Copy it to %s, and configure that copy instead", DH_ETCD_LATEST));
}

/* Those of each client's files that a new node changes. */
static void check_clients(Obstacles *list) {
        _cleanup_(closedirp) DIR *d = opendir(DH_CLIENT_DIR);
        struct dirent *e;

        while (d && (e = readdir(d))) {
                _cleanup_free_ char *dir = format("%s/%s", DH_CLIENT_DIR, e->d_name);
                _cleanup_(closedirp) DIR *files = e->d_name[0] != '.' ? opendir(dir) : NULL;
                struct dirent *f;

                while (files && (f = readdir(files))) {
                        _cleanup_free_ char *path = format("%s/%s", dir, f->d_name);

                        if (f->d_name[0] != '.')
                                add_obstacle(list, path);
                }
        }
}

void obstacles_done(Obstacles *list) {
        strv_free(list->texts);
        free(list->first);
}

void obstacle_take(Obstacles *list, Error *obstacle) {
        strv_append(&list->texts, obstacle->text);
        if (!list->first)
                list->first = TAKE_PTR(obstacle);
        free(obstacle);
}

void host_add_obstacles(Obstacles *list) {
        _cleanup_(config_yaml_freep) ConfigYaml *c = NULL;
        _cleanup_strv_ char **roots = NULL;
        _cleanup_free_ Error *why = NULL;

        if (host_roots(&roots, &why) < 0)
                obstacle_add(list, "%s", CAUSE(why, -EIO));
        add_obstacle(list, DH_ETCD_CONFIG);
        if (access(DH_ETCD_CONFIG, F_OK) < 0) /* a new node, which gets the unit, too */
                add_obstacle(list, host_unit_files[0]);
        if (config_yaml_read(DH_ETCD_CONFIG, &c, NULL) >= 0) {
                check_ca_file(list, roots, c->peer.trusted_ca_file);
                if (!streq(c->peer.trusted_ca_file, c->client.trusted_ca_file))
                        check_ca_file(list, roots, c->client.trusted_ca_file);
        }
        add_obstacle(list, DH_PACKAGE);
        check_clients(list);
}
