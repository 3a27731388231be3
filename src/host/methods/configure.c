/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Configure: changes that a host with a configuration of its own gets, and nothing else of it. Its argument is JSON:
 *
 *   { "values": { KEY: s|null },  of config.yaml; null: the key goes
 *     "trust": PEM,               CA certificates for the files that config.yaml trusts
 *     "clients": [ADDRESS],       endpoints and CA certificates of the clients, and the package, as they are in the
 *                                 delivered package; of the endpoints those of these nodes
 *     "without": ADDRESS,         the endpoints of the clients, but for this one's
 *     "made": STEP,               what an earlier step of the job made and kept comes first
 *     "check": true }             nothing is changed: only whether it could be */

#include <dirent.h>
#include <fcntl.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/string-util.h"
#include "bus/names.h"
#include "host/edit-config.h"
#include "deephaven/authorities.h"
#include "deephaven/package-archive.h"
#include "deephaven/package.h"

#define CLIENT_PREFIX "dh-etcd/client/"
#define SEPARATORS ", \t\r\n"
#define LEFT_ALONE "A client is left as it is: %s"

/* ---- clients ---- */

/* What names no address is no node that is not there yet, nor one that has left. */
static bool is_kept(const char *url, const json_t *addresses, const char *without) {
        _cleanup_free_ char *whole = NULL;
        char address[ADDRESS_MAX];
        uint16_t port;

        if (url_from_endpoint(url, &whole) < 0 || address_from_url(whole, address, &port) < 0)
                return true;
        return addresses ? json_has_string(addresses, address) : !streq(address, without);
}

/* Those of `addresses`, where it is given, else all but that of `without`: as they are, or joined by commas. Caller
 * frees. */
static char *endpoints_of(const char *text, const json_t *addresses, const char *without) {
        _cleanup_free_ char *copy = strdup(text), *joined = NULL;
        _cleanup_strv_ char **kept = NULL;
        char *saved = NULL;
        bool all = true;

        if (!copy)
                return NULL;
        for (char *url = strtok_r(copy, SEPARATORS, &saved); url; url = strtok_r(NULL, SEPARATORS, &saved))
                if (!is_kept(url, addresses, without))
                        all = false;
                else if (strv_append(&kept, url) < 0)
                        return NULL;
        joined = strv_join(kept, ",");
        if (all || !joined)
                return joined ? strdup(text) : NULL;
        return format("%s%s", joined, text[strlen(text) - 1] == '\n' ? "\n" : "");
}

static int replace_if_other(const char *path, const void *data, size_t size, char **reterr) {
        _cleanup_free_ char *old = NULL;
        size_t old_size;
        int r = read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &old, &old_size);

        if (r >= 0 && old_size == size && memcmp(old, data, size) == 0)
                return 0;
        if (r >= 0)
                r = replace_file_durable(path, data, size);
        return r < 0 ? fail(reterr, r, "%s cannot be replaced: %s", path, strerror(-r)) : 0;
}

/* Only of clients that this host has. The directory is another account's: an odd link in it is no reason to fail. */
static int set_endpoints(const Call *c, const Stage *s, const PackageArchive *package, char **reterr) {
        for (size_t i = 0; i < package->n; i++) {
                const PackageEntry *e = package->entries + i;
                _cleanup_free_ char *path = NULL, *copy = NULL, *text = NULL, *why = NULL;
                size_t n = strlen(e->path);
                int r;

                if (!package_entry_is_file(e) || strncmp(e->path, CLIENT_PREFIX, strlen(CLIENT_PREFIX)) != 0 ||
                    n < 10 || !streq(e->path + n - 10, "/endpoints"))
                        continue;
                path = format("%s/%s", DH_CLIENT_DIR, e->path + strlen(CLIENT_PREFIX));
                text = endpoints_of(e->data, json_object_get(c->request, "clients"), NULL);
                if (!path || !text)
                        return -ENOMEM;
                r = stage_path_below(s, DH_CLIENT_DIR, path, &copy, &why);
                if (r < 0) {
                        if (r != -ENOENT)
                                call_event(c, EVENT_WARNING, LOG_WARNING, LEFT_ALONE, error_text(why, r));
                        continue;
                }
                r = replace_if_other(copy, text, strlen(text), reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

static int trust_in_file(const char *path, const char *authorities, char **reterr) {
        _cleanup_free_ char *text = NULL, *own = NULL;

        if (read_file(path, PEM_SIZE_MAX, /* follow= */ false, &text, NULL) < 0 ||
            authorities_of(text, &own, NULL) < 0 || *own == '\0')
                return 0; /* no file of CA certificates */
        return authorities_add_file(path, authorities, reterr);
}

static int trust_in_client(const Call *c, const char *client, const char *authorities, char **reterr) {
        _cleanup_(closedirp) DIR *files = opendir(client);
        struct dirent *f;
        int r = 0;

        while (r >= 0 && files && (f = readdir(files))) {
                _cleanup_free_ char *path = format("%s/%s", client, f->d_name);

                r = path ? trust_in_file(path, authorities, reterr) : -ENOMEM;
        }
        return r;
}

static int forget_in_client(const Call *c, const char *client, const char *without, char **reterr) {
        _cleanup_free_ char *path = format("%s/endpoints", client), *old = NULL, *text = NULL;

        if (!path)
                return -ENOMEM;
        if (read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &old, NULL) < 0)
                return 0;
        text = endpoints_of(old, NULL, without);
        if (!text)
                return -ENOMEM;
        if (text[strspn(text, SEPARATORS)] != '\0')
                return replace_if_other(path, text, strlen(text), reterr);
        if (*old)
                call_event(c, EVENT_WARNING, LOG_WARNING, "The client %s knows no etcd node but %s. Give it others",
                           strrchr(client, '/') + 1, without);
        return 0;
}

/* To the copy of each client's directory. */
typedef int (*ClientChange)(const Call *c, const char *client, const char *what, char **reterr);

static int change_clients(const Call *c, const Stage *s, ClientChange change, const char *what, char **reterr) {
        _cleanup_free_ char *clients = NULL;
        _cleanup_(closedirp) DIR *d = NULL;
        struct dirent *e;
        int r = stage_path(s, DH_CLIENT_DIR, &clients, reterr);

        d = r >= 0 ? opendir(clients) : NULL;
        while (r >= 0 && d && (e = readdir(d))) {
                _cleanup_free_ char *client = format("%s/%s", DH_CLIENT_DIR, e->d_name), *copy = NULL, *why = NULL;

                if (e->d_name[0] == '.')
                        continue;
                if (!client)
                        return -ENOMEM;
                if (stage_path_below(s, DH_CLIENT_DIR, client, &copy, &why) < 0)
                        call_event(c, EVENT_WARNING, LOG_WARNING, LEFT_ALONE, why ?: client);
                else
                        r = change(c, copy, what, reterr);
        }
        return r < 0 ? r : 0;
}

static int configure_clients(const Call *c, const Stage *s, char **reterr) {
        _cleanup_free_ char *path = call_package_path(c), *packed = NULL, *own = NULL;
        _cleanup_(package_archive_freep) PackageArchive *package = NULL;
        _cleanup_(package_info_freep) PackageInfo *info = NULL;
        size_t size;
        int r;

        r = path ? package_inspect(path, &info, reterr) : -ENOMEM;
        if (r < 0)
                return r;
        r = read_file(path, PACKAGE_SIZE_MAX, /* follow= */ false, &packed, &size);
        if (r < 0)
                return fail(reterr, r, "%s cannot be read: %s", path, strerror(-r));
        r = package_archive_read(packed, size, &package, reterr);
        if (r >= 0)
                r = set_endpoints(c, s, package, reterr);
        if (r >= 0)
                r = change_clients(c, s, trust_in_client, info->authorities, reterr);
        if (r >= 0 && stage_path_below(s, DH_SYSCONFIG_DIR, DH_PACKAGE, &own, NULL) >= 0)
                r = replace_if_other(own, packed, size, reterr);
        explicit_bzero(packed, size);
        return r;
}

/* ---- all of it ---- */

static int configure(const Call *c, const Stage *s, char **reterr) {
        int r = edit_config(s, json_object_get(c->request, "values"), reterr);

        if (r >= 0 && call_string(c, "trust"))
                r = trust_authorities(s, call_string(c, "trust"), reterr);
        if (r >= 0 && json_object_get(c->request, "clients"))
                r = configure_clients(c, s, reterr);
        if (r >= 0 && call_string(c, "without"))
                r = change_clients(c, s, forget_in_client, call_string(c, "without"), reterr);
        return r;
}

int configure_run(const Call *c, json_t **ret, char **reterr) {
        bool check = json_is_true(json_object_get(c->request, "check"));
        const char *made = call_string(c, "made");
        int r = 0, changed = 0;

        if (made && !check)
                changed = r = stage_replace(c, made, reterr);
        if (r >= 0)
                r = check ? stage_rehearse(c, configure, reterr) : stage_run(c, configure, STAGE_REPLACE, reterr);
        if (r < 0)
                return r;
        changed = check ? 0 : changed + r;
        if (changed > 0)
                call_event(c, EVENT_HOST_CHANGED, LOG_INFO, "%i configuration file%s of this host changed", changed,
                           changed == 1 ? "" : "s");
        *ret = json_pack("{sb}", "changed", changed > 0);
        return *ret ? 0 : -ENOMEM;
}
