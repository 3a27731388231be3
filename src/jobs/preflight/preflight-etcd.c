/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The first contact with etcd, before there is a plan: by the endpoints and CAs that this host has. */

#include <sys/stat.h>

#include "basic/error.h"
#include "basic/files/fs.h"
#include "basic/files/untrusted-path.h"
#include "preflight.h"
#include "deephaven/authorities.h"

#define ENDPOINTS_SIZE_MAX 8192U

int preflight_seed_trust(Work *w, const HostFacts *facts, char **reterr) {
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

int preflight_open_etcd(Work *w, HostFacts *facts, char **reterr) {
        _cleanup_(host_client_freep) HostClient *own = NULL;
        int r = host_client_new("this host", /* local= */ true, &(SshOptions){}, w->cancel_fd, &own);

        if (r >= 0)
                r = host_describe(own, CALL_TIMEOUT, facts, reterr);
        if (r >= 0)
                r = preflight_seed_trust(w, facts, reterr);
        return r < 0 ? r : work_open_etcd(w, reterr);
}

int preflight_endpoints(char ***ret, char **reterr) {
        static const char path[] = DH_ROOT_CLIENT_DIR "/endpoints";
        _cleanup_free_ char *text = NULL, *why = NULL;
        _cleanup_strv_ char **endpoints = NULL;
        char *saved = NULL;
        int r;

        r = untrusted_path_read(path, ENDPOINTS_SIZE_MAX, &text, NULL, &why);
        if (r < 0)
                return fail(
                        reterr, r,
                        "this host has no usable etcd root client: %s. Start the job on a host that has it, usually a "
                        "node with an etcd member",
                        error_text(why, r));
        for (char *word = strtok_r(text, ", \t\r\n", &saved); word; word = strtok_r(NULL, ", \t\r\n", &saved)) {
                _cleanup_free_ char *endpoint = NULL;

                r = url_from_endpoint(word, &endpoint);
                if (r >= 0)
                        r = strv_append(&endpoints, endpoint);
                if (r == -ENOMEM)
                        return r;
        }
        if (!endpoints)
                return fail(reterr, -EBADMSG, "%s names no endpoint https://HOST:PORT", path);
        *ret = TAKE_PTR(endpoints);
        return 0;
}

int preflight_members(Work *w, EtcdMembers **ret, char **reterr) {
        _cleanup_strv_ char **endpoints = NULL;
        _cleanup_free_ char *last = NULL;
        int r;

        r = preflight_endpoints(&endpoints, reterr);
        if (r < 0)
                return r;
        STRV_FOREACH (e, endpoints) {
                free(last);
                last = NULL;
                r = etcd_member_list(w->etcd, *e, /* linearizable= */ true, ETCD_TIMEOUT, ret, &last);
                if (r >= 0 || r == -ECANCELED || r == -EACCES)
                        break;
        }
        if (r < 0)
                return fail(reterr, r, "the cluster does not answer: %s; see: dhetcd doctor", error_text(last, r));
        return (*ret)->n == 0 ? fail(reterr, -EPROTO, "the cluster has an empty member list") : 0;
}
