/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "etcd-access.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/clients/membership.h"
#include "root-client-holder.h"
#include "work.h"
#include "basic/problem.h"

#define SECRET_SIZE_MAX 4096U
#define ASK_AGAIN_USEC (30 * USEC_PER_SEC)

char *work_trust_path(const Work *w) {
        return format("%s/trust.pem", w->dir);
}

void etcd_access_done(EtcdAccess *access) {
        free(access->cluster_id);
        json_decref(access->asked);
}

/* Returns 1 if the file has changed. It exists afterwards, even if it is empty. */
static int add_trusted(const Work *w, const Certificates *more, Error **reterr) {
        _cleanup_free_ char *path = work_trust_path(w), *old = NULL, *text = NULL;
        _cleanup_certificates_ Certificates all = {};
        int r;

        r = read_file(path, PEM_SIZE_MAX, /* follow= */ false, &old, NULL);
        if (r < 0 && r != -ENOENT)
                return fail_to_read(reterr, r, path, PEM_SIZE_MAX);
        r = certificates_parse(old, &all, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);
        r = certificates_add_all(&all, more);
        if (r < 0)
                return r;

        text = certificates_format(&all);
        if (streq(old, text))
                return 0;
        r = write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));
        return 1;
}

int work_trust(Work *w, const Certificates *certificates, Error **reterr) {
        int r = add_trusted(w, certificates, reterr);

        if (r > 0 && w->etcd)
                etcd_client_disconnect(w->etcd);
        return r;
}

/* Lists the certificate of a member's client port, and the CAs of its files. */
static int list_of_member(const HostFacts *facts, Certificates *list, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        int r;

        r = member_tls_parse(facts->tls, &tls, reterr);
        if (r < 0)
                return r;
        if (tls.client.chain.n > 0) {
                r = certificates_add(list, tls.client.chain.items[0]);
                if (r < 0)
                        return r;
        }
        r = certificates_add_all(list, &tls.client.anchor);
        if (r < 0)
                return r;
        return certificates_parse(facts->authorities, list, reterr);
}

int work_seed_trust(Work *w, const HostFacts *facts, Error **reterr) {
        _cleanup_certificates_ Certificates list = {};
        _cleanup_free_ char *configured = NULL;
        int r;

        if (w->config->etcd_ca_file) {
                r = read_file(w->config->etcd_ca_file, PEM_SIZE_MAX, /* follow= */ true, &configured, NULL);
                if (r < 0)
                        return fail_to_read(reterr, r, w->config->etcd_ca_file, PEM_SIZE_MAX);
                r = certificates_parse(configured, &list, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", w->config->etcd_ca_file);
        }
        if (path_exists(DH_ROOT_CLIENT_DIR) == 0)
                return root_client_refuse(w, facts, reterr);

        free(w->access.cluster_id);
        w->access.cluster_id = copy_or_null(facts->cluster_id);
        r = list_of_member(facts, &list, reterr);
        if (r < 0)
                return r;
        return work_trust(w, &list, reterr);
}

/* ---- a member whose certificate is not known yet ---- */

/* ssh vouches for the host, and root there for the member's files. */
static int fetch_certificate(Work *w, const char *name, bool *ret_answered, Error **reterr) {
        const char *cluster_id = w->roster.cluster_id ?: w->access.cluster_id;
        _cleanup_(host_client_freep) HostClient *client = NULL;
        _cleanup_certificates_ Certificates list = {};
        _cleanup_(host_facts_done) HostFacts facts = {};
        char address[ADDRESS_MAX];
        const char *host = name_has_one_address(name, address) ? address : name;
        int r;

        client = work_new_client(w, host, streq(name, "localhost") || address_is_local(host) > 0);
        r = host_describe(client, CALL_TIMEOUT, &facts, reterr);
        *ret_answered = r >= 0;
        if (r < 0)
                return r;
        if (cluster_id && !streq(facts.cluster_id, cluster_id))
                return fail(reterr, -ENOKEY, "%s has no member of cluster %s", host, cluster_id);

        r = list_of_member(&facts, &list, reterr);
        if (r < 0)
                return r;

        /* Even without the member's certificate, the CAs in its files may verify it. */
        r = add_trusted(w, &list, reterr);
        if (r < 0)
                return r;
        if (facts.config_error)
                return fail(reterr, -ENOKEY, "%s: %s", host, facts.config_error);
        if (!facts.tls || streq(facts.tls->client.chain ?: "", ""))
                return fail(reterr, -ENOKEY, "%s reports no certificate", host);
        return 0;
}

static bool is_peer_url(const Work *w, const char *url, uint16_t port) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (streq(h->peer_url, url))
                        return true;
        return port == DH_ETCD_PEER_PORT;
}

/* A loop that polls an endpoint must not log in to its host each time, so an answer is kept for a while. */
static int on_unknown_certificate(const char *endpoint, void *userdata, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        Work *w = userdata;
        char host[HOST_MAX];
        _cleanup_(pool_freep) Pool *pool = NULL;
        const json_t *last;
        Error cause;
        uint16_t port;
        int r;

        if (host_from_url(endpoint, host, &port) < 0 || is_peer_url(w, endpoint, port))
                return -ENOKEY;

        last = json_object_get(w->access.asked, host);
        if (!last || now_boot() >= (uint64_t) json_get_integer(last, "until", 0)) {
                json_t *error = NULL;
                uint64_t until;
                bool answered;

                r = fetch_certificate(w, host, &answered, &why);
                if (r == -ECANCELED)
                        return r;
                if (r < 0)
                        error = record_write(problem_type(), CAUSE(why, r));

                until = now_boot() + ASK_AGAIN_USEC;
                if (!w->access.asked)
                        w->access.asked = json_object();
                json_object_set_new_nocheck(
                        w->access.asked, host,
                        json_pack("{sI sb so*}", "until", (json_int_t) until, "silent", !answered, "error", error));
                last = json_object_get(w->access.asked, host);
        }
        if (!json_object_get(last, "error"))
                return 0;

        r = record_read(problem_type(), json_object_get(last, "error"), &pool, &cause, reterr);
        if (r < 0)
                return r;

        return fail(reterr, -ENOKEY, "the member's own certificate could not be fetched from its host (%s)", &cause,
                    advise_text("Make that host reachable, or name the member's CA as CAFile= in "
                                "/etc/dhetcd/dhetcd.conf, section [etcd]"));
}

bool work_lacks_certificate(const Work *w, const char *endpoint) {
        char host[HOST_MAX];
        const json_t *last;
        uint16_t port;

        if (!endpoint || host_from_url(endpoint, host, &port) < 0)
                return false;

        last = json_object_get(w->access.asked, host);
        return json_is_true(json_object_get(last, "silent"));
}

/* ---- the root client ---- */

static int read_client_file(const char *name, char **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/%s", DH_ROOT_CLIENT_DIR, name), *text = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = untrusted_path_read(path, SECRET_SIZE_MAX, &text, NULL, &why);
        if (r < 0)
                return fail(
                        reterr, r, "this host has no usable etcd root client: %s", CAUSE(why, r),
                        r == -ENOENT
                                ? advise_text("Start the job on a host that has %s, usually a node with an etcd member",
                                              DH_ROOT_CLIENT_DIR)
                                : NULL);
        text[strcspn(text, "\r\n")] = '\0';
        if (*text == '\0')
                return fail(reterr, -EBADMSG, "%s is empty", path);
        if (!text_is_utf8(text))
                return fail(reterr, -EILSEQ, "%s is not UTF-8", path);
        *ret = TAKE_PTR(text);
        return 0;
}

int work_open_etcd(Work *w, Error **reterr) {
        _cleanup_free_ char *user = NULL, *ca = work_trust_path(w), *cert = NULL, *key = NULL;
        _cleanup_(free_secretp) char *password = NULL;
        int r;

        r = read_client_file("user", &user, reterr);
        if (r >= 0)
                r = read_client_file("password", &password, reterr);
        if (r < 0)
                return r;
        r = client_credentials_find(DH_ROOT_CLIENT_DIR, &cert, &key, reterr);
        if (r < 0)
                return r;

        w->etcd = etcd_client_free(w->etcd);
        r = etcd_client_new(&(EtcdOptions){ .user = user,
                                            .password = password,
                                            .ca_file = ca,
                                            .cert_file = w->config->etcd_cert_file ?: cert,
                                            .key_file = w->config->etcd_key_file ?: key,
                                            .on_unknown_certificate = on_unknown_certificate,
                                            .userdata = w,
                                            .cancel_fd = w->cancel_fd },
                            &w->etcd, reterr);
        if (r < 0)
                return r;

        work_set_voters(w);
        return 0;
}

void work_unpin_members(Work *w) {
        FOREACH_HOST (h, w, HOSTS_ALL)
                if (host_is_member(h) && h->client_url)
                        h->client_url[strcspn(h->client_url, "#")] = '\0';
        work_set_voters(w);
}

void work_set_voters(Work *w) {
        _cleanup_strv_ char **voters = NULL;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                strv_append(&voters, h->client_url);
        if (voters)
                etcd_client_set_voters(w->etcd, voters);
}
