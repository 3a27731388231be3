/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-access.h"

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/files/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/clients/endpoints.h"
#include "work.h"

#define SECRET_SIZE_MAX 4096U

char *work_trust_path(const Work *w) {
        return format("%s/trust.pem", w->dir);
}

int work_trust(Work *w, const char *pem, char **reterr) {
        _cleanup_free_ char *path = work_trust_path(w);
        int r;

        if (!path)
                return -ENOMEM;
        r = path_exists(path);
        if (r == 0)
                r = write_file_durable(path, "", 0, 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));

        r = authorities_add_file(path, pem, reterr);
        if (r > 0 && w->etcd)
                etcd_client_disconnect(w->etcd);
        return r;
}

int work_seed_trust(Work *w, const HostFacts *facts, char **reterr) {
        _cleanup_free_ char *beside = NULL, *cert = NULL, *key = NULL, *configured = NULL, *path = work_trust_path(w);
        const char *own = facts->authorities;
        _cleanup_free_ char *all = NULL;
        struct stat st;
        int r;

        if (w->config->etcd_ca_file) {
                r = read_file(w->config->etcd_ca_file, PEM_SIZE_MAX, true, &configured, NULL);
                if (r < 0)
                        return fail(reterr, r, "%s cannot be read: %s", w->config->etcd_ca_file, strerror(-r));
        }
        r = path_exists(DH_ROOT_CLIENT_DIR);
        if (r == 0)
                return fail(reterr, -ENOENT,
                            "this host has no etcd root client: %s is not there. Start the job on a host that has it, "
                            "usually a node with an etcd member",
                            DH_ROOT_CLIENT_DIR);
        r = client_credentials_find(DH_ROOT_CLIENT_DIR, &beside, &cert, &key, reterr);
        if (r < 0)
                return r;

        /* The client's folder is another account's: what is in it counts only on a host that has no member. */
        all = format("%s\n%s", own && *own ? own : beside ?: "", configured ?: "");
        if (!all || !path)
                return -ENOMEM;
        r = work_trust(w, all, reterr);
        if (r == 0 && (stat(path, &st) < 0 || st.st_size == 0)) /* else it is known already */
                return fail(reterr, -ENOKEY,
                            "no CA certificate of the cluster was found on this host. Name it as CAFile= in "
                            "/etc/dhetcd/dhetcd.conf, section [etcd]");
        return r;
}

int root_client_endpoints(char ***ret, char **reterr) {
        static const char path[] = DH_ROOT_CLIENT_DIR "/endpoints";
        _cleanup_free_ char *text = NULL, *why = NULL;
        _cleanup_strv_ char **endpoints = NULL;
        int r;

        r = untrusted_path_read(path, ENDPOINTS_SIZE_MAX, &text, NULL, &why);
        if (r < 0)
                return fail(
                        reterr, r,
                        "this host has no usable etcd root client: %s. Start the job on a host that has it, usually a "
                        "node with an etcd member",
                        error_text(why, r));
        r = endpoints_split(text, &endpoints);
        if (r < 0)
                return r;
        if (!endpoints)
                return fail(reterr, -EBADMSG, "%s names no endpoint https://HOST:PORT", path);
        *ret = TAKE_PTR(endpoints);
        return 0;
}

static int read_client_file(const char *name, char **ret, char **reterr) {
        _cleanup_free_ char *path = format("%s/%s", DH_ROOT_CLIENT_DIR, name), *text = NULL, *why = NULL;
        int r;

        if (!path)
                return -ENOMEM;
        r = untrusted_path_read(path, SECRET_SIZE_MAX, &text, NULL, &why);
        if (r < 0)
                return fail(reterr, r,
                            "this host has no usable etcd root client: %s. Start the job on a host that has "
                            "%s, usually a node with an etcd member",
                            error_text(why, r), DH_ROOT_CLIENT_DIR);
        text[strcspn(text, "\r\n")] = '\0';
        if (*text == '\0')
                return fail(reterr, -EBADMSG, "%s is empty", path);
        *ret = TAKE_PTR(text);
        return 0;
}

static void wipe(char **s) {
        if (*s)
                explicit_bzero(*s, strlen(*s));
        free(*s);
}

int work_open_etcd(Work *w, char **reterr) {
        _cleanup_free_ char *user = NULL, *ca = work_trust_path(w), *found_ca = NULL, *cert = NULL, *key = NULL;
        _cleanup_(wipe) char *password = NULL;
        int r;

        if (!ca)
                return -ENOMEM;
        r = read_client_file("user", &user, reterr);
        if (r >= 0)
                r = read_client_file("password", &password, reterr);
        if (r < 0)
                return r;
        r = client_credentials_find(DH_ROOT_CLIENT_DIR, &found_ca, &cert, &key, reterr);
        if (r < 0)
                return r;

        w->etcd = etcd_client_free(w->etcd);
        r = etcd_client_new(&(EtcdOptions){ .user = user,
                                            .password = password,
                                            .ca_file = ca,
                                            .cert_file = w->config->etcd_cert_file ?: cert,
                                            .key_file = w->config->etcd_key_file ?: key,
                                            .cancel_fd = w->cancel_fd },
                            &w->etcd, reterr);
        return r < 0 ? r : work_set_voters(w);
}

int work_set_voters(Work *w) {
        _cleanup_strv_ char **voters = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                if (strv_append(&voters, h->client_url) < 0)
                        return -ENOMEM;
        return voters ? etcd_client_set_voters(w->etcd, voters) : 0;
}
