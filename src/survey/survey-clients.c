/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Tries one owner's client folders: first every endpoint, once for folders that connect alike; then every distinct user
 * and password, once. A member gets one login at a time from this host. */

#include <sys/stat.h>

#include "basic/certificates.h"
#include "basic/error.h"
#include "basic/names.h"
#include "basic/threads.h"
#include "client-folder.h"
#include "deephaven/clients/membership.h"
#include "login-turn.h"
#include "parts.h"
#include "protocol/survey.h"

typedef struct Try {
        const char *url;
        EtcdClient *client; /* NULL: the endpoint is skipped */
        int error;
        int identity_error;             /* etcd answers, but has not reported its IDs */
        Error *why;                     /* for either error */
        uint64_t cluster_id, member_id; /* 0: unknown */
        bool learner;
        bool login_stalled; /* a login has timed out, so no further login waits for this endpoint */
        char *scratch_url;  /* where a node of a rehearsal answers for this endpoint; else NULL */
        bool may_be_closed; /* that is another host, and another port than the endpoint's */
} Try;

typedef struct Folder Folder;
struct Folder {
        const char *name;
        char *stamp;         /* NULL: a file of the login is missing */
        ClientFolder *files; /* NULL: they cannot be used */
        int error;
        Error *why;
        Try *tries;          /* one for each endpoint, shared by folders that connect alike */
        EtcdClient *client;  /* for the login; NULL: this folder makes none of its own */
        const Folder *login; /* the folder whose login counts for this one; NULL: none */
        bool logged_in;
        int login_error;
        Error *login_why;
};

typedef struct Folders {
        Folder items[SURVEY_FOLDERS_MAX];
        size_t n;
        Try tries[SURVEY_FOLDERS_MAX * SURVEY_ENDPOINTS_MAX];
        size_t n_tries;
} Folders;

static Folders *folders_free(Folders *folders) {
        if (!folders)
                return NULL;

        for (size_t i = 0; i < folders->n_tries; i++) {
                etcd_client_free(folders->tries[i].client);
                free(folders->tries[i].why);
                free(folders->tries[i].scratch_url);
        }
        for (size_t i = 0; i < folders->n; i++) {
                etcd_client_free(folders->items[i].client);
                client_folder_free(folders->items[i].files);
                free(folders->items[i].why);
                free(folders->items[i].stamp);
                free(folders->items[i].login_why);
        }
        free(folders);
        return NULL;
}
DEFINE_CLEANUP(Folders *, folders_free)

/* ---- endpoints ---- */

/* These errors are etcd's own answers: the connection and both certificates are in order. */
static bool is_answer_of_etcd(int error) {
        return error == -EACCES || error == -EOPNOTSUPP || error == -EHOSTDOWN;
}

/* A scratch cluster has no passwords, so it is asked as a learner is. If it serves on another port than the endpoint's,
 * a firewall before that port says nothing of the real one. */
static void try_scratch_endpoint(Try *try) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};

        try->learner = true;
        try->error = etcd_status(try->client, try->scratch_url, SURVEY_TRY_USEC, &status, &try->why);
        if (try->error >= 0 && status.leader == 0)
                try->error = fail(&try->why, -EHOSTDOWN, "the new nodes do not form a cluster: it has no leader");
        if (etcd_error_is_silence(try->error) && try->may_be_closed) {
                try->client = etcd_client_free(try->client);
                try->error = 0;
        }
}

static void try_endpoint(void *item) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        Try *try = item;
        int r;

        if (!try->client)
                return;
        if (try->scratch_url)
                return try_scratch_endpoint(try);

        r = etcd_status(try->client, try->url, SURVEY_TRY_USEC, &status, &try->why);
        if (r >= 0) {
                try->cluster_id = status.cluster_id;
                try->member_id = status.member_id;
                try->learner = status.learner;
                return;
        }
        if (!is_answer_of_etcd(r)) {
                try->error = r;
                return;
        }

        /* Newer versions of etcd require a login for the status. The status is still requested first, because it also
         * identifies a learner where it is allowed. */
        try->identity_error =
                etcd_identify(try->client, try->url, SURVEY_TRY_USEC, &try->cluster_id, &try->member_id, &try->why);

        /* A proxy that rejects the request must not pass for a learner, or no password would be tested there. */
        if (try->identity_error == -EOPNOTSUPP)
                try->learner = etcd_is_learner(try->client, try->url, SURVEY_TRY_USEC, NULL) > 0;
}

static bool is_skipped(const SurveyFolders *input, const char *url) {
        char address[ADDRESS_MAX];
        uint16_t port;

        if (address_from_url(url, address, &port) < 0)
                return input->only;
        return strv_contains(input->skip, address) || (input->only && !strv_contains(input->only, address));
}

static void find_scratch_url(const SurveyFolders *input, Try *try) {
        uint16_t port, scratch_port = (uint16_t) (input->scratch.port ?: DH_ETCD_CLIENT_PORT);
        char host[HOST_MAX], address[ADDRESS_MAX];

        if (!input->scratch.addresses || host_from_url(try->url, host, &port) < 0 ||
            !name_has_one_address(host, address) || !strv_contains(input->scratch.addresses, address))
                return;

        try->may_be_closed = scratch_port != DH_ETCD_CLIENT_PORT && address_is_local(address) == 0;
        try->scratch_url = scratch_port == DH_ETCD_CLIENT_PORT ? xstrdup(try->url) : address_url(host, scratch_port);
}

static int plan_tries(Folders *folders, Folder *folder, const SurveyFolders *input, Error **reterr) {
        for (const Folder *other = folders->items; other < folder; other++)
                if (other->files && client_folder_connects_alike(other->files, folder->files)) {
                        folder->tries = other->tries;
                        return 0;
                }

        folder->tries = folders->tries + folders->n_tries;
        STRV_FOREACH (url, folder->files->endpoints) {
                Try *try = folders->tries + folders->n_tries++;
                int r;

                try->url = *url;
                if (is_skipped(input, *url))
                        continue;

                find_scratch_url(input, try);

                r = client_folder_open(folder->files, /* login= */ false, &try->client, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* ---- logins ---- */

/* Identifies the present versions of the files user and password, and tells nothing of their content. */
static char *login_stamp(const char *dir) {
        _cleanup_free_ char *user_path = format("%s/user", dir), *password_path = format("%s/password", dir);
        struct stat user, password;

        if (stat(user_path, &user) < 0 || stat(password_path, &password) < 0)
                return NULL;

        return format("%ju %jd.%ld %ju %jd.%ld", (uintmax_t) user.st_ino, (intmax_t) user.st_ctim.tv_sec,
                      user.st_ctim.tv_nsec, (uintmax_t) password.st_ino, (intmax_t) password.st_ctim.tv_sec,
                      password.st_ctim.tv_nsec);
}

static bool takes_logins(const Try *try) {
        return try->client && try->error == 0 && !try->learner;
}

static void try_login(Folder *folder) {
        for (size_t i = 0; folder->client && folder->files->endpoints[i]; i++) {
                Try *try = folder->tries + i;

                if (!takes_logins(try))
                        continue;
                if (try->login_stalled || login_turn_is_over()) {
                        folder->login_error =
                                fail(&folder->login_why, -ETIMEDOUT,
                                     "the login at %s was not tested, because earlier logins took too long", try->url);
                        continue;
                }

                folder->login_error = etcd_login(folder->client, try->url, SURVEY_TRY_USEC, &folder->login_why);
                try->login_stalled = folder->login_error == -ETIMEDOUT;
                folder->logged_in = folder->login_error >= 0;
                if (folder->logged_in || folder->login_error == -EACCES)
                        return;
        }
}

static int plan_login(const Folders *folders, Folder *folder, Error **reterr) {
        if (folder->logged_in)
                return 0;

        for (const Folder *other = folders->items; other < folder; other++)
                if (other->client && other->tries == folder->tries && streq(other->files->user, folder->files->user) &&
                    streq(other->files->password, folder->files->password)) {
                        folder->login = other;
                        return 0;
                }

        folder->login = folder;
        return client_folder_open(folder->files, /* login= */ true, &folder->client, reterr);
}

static int try_logins(Folders *folders, Error **reterr) {
        login_turn_take();

        for (Folder *folder = folders->items; folder < folders->items + folders->n; folder++) {
                int r;

                if (!folder->files || !folder->files->user)
                        continue;

                r = plan_login(folders, folder, reterr);
                if (r < 0)
                        return r;

                try_login(folder);
        }
        return 0;
}

/* ---- the answer ---- */

static void verify_certificate(const Folder *folder, const SurveyFolders *input, Pool **pool, ClientResult *result) {
        _cleanup_certificates_ Certificates chain = {};
        _cleanup_strv_ char **refused_by = NULL;

        if (!folder->files || certificates_parse(folder->files->cert.text, &chain, NULL) < 0 || chain.n == 0)
                return;

        FOREACH_ITEM (verifier, input, verifiers) {
                _cleanup_certificates_ Certificates trust = {};

                if (certificates_parse(verifier->trust, &trust, NULL) >= 0 && certificates_find_anchor(&trust, &chain))
                        continue;
                strv_append(&refused_by, verifier->address);
        }

        result->refused_by = pool_texts(pool, refused_by);
}

static void describe_folder(const Folder *folder, const SurveyFolders *input, SurveyAnswer *answer, ClientResult *ret) {
        const Folder *login = folder->login ?: folder;
        size_t n = folder->files ? strv_length(folder->files->endpoints) : 0;

        *ret = (ClientResult){
                .folder = folder->name,
                .error = error_line(answer, folder->error, folder->why),
                .logged_in = login->logged_in,
                .login_error = error_line(answer, login->login_error, login->login_why),
                .login_unknown = etcd_error_is_transient(login->login_error),
                .stamp = pool_strdup(&answer->pool, folder->stamp),
                .endpoints = pool_calloc(&answer->pool, n, sizeof(EndpointResult)),
                .n_endpoints = n,
        };

        for (size_t i = 0; i < n; i++) {
                const Try *try = folder->tries + i;

                ret->endpoints[i] = (EndpointResult){
                        .url = pool_text(&answer->pool, try->url),
                        .error = error_line(answer, try->error, try->why),
                        .skipped = !try->client,
                        .silent = etcd_error_is_silence(try->error),
                        .cluster_id = pool_strdup(&answer->pool, ID_TEXT(try->cluster_id)),
                        .member_id = pool_strdup(&answer->pool, ID_TEXT(try->member_id)),
                        .identity_error = error_line(answer, try->identity_error, try->why),
                };
        }
        verify_certificate(folder, input, &answer->pool, ret);
}

static int read_folders(Folders *folders, const SurveyFolders *input, Error **reterr) {
        while (input->names[folders->n] && folders->n < ELEMENTSOF(folders->items)) {
                const char *name = input->names[folders->n];
                _cleanup_free_ char *dir = format("%s/%s", DH_CLIENT_DIR, name);
                Folder *folder = folders->items + folders->n++;
                int r;

                folder->name = name;
                folder->stamp = login_stamp(dir);
                folder->error =
                        client_folder_read(dir, json_object_get(input->future, name), &folder->files, &folder->why);
                if (folder->error < 0)
                        continue;

                folder->logged_in = strv_contains(input->without_login, name) ||
                                    (folder->stamp && streq(json_get_string(input->logins, name), folder->stamp));
                r = plan_tries(folders, folder, input, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int survey_clients(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_(folders_freep) Folders *folders = xcalloc(1, sizeof(Folders));
        const SurveyFolders *input = request->clients;
        int r;

        answer->clients = pool_calloc(&answer->pool, SURVEY_FOLDERS_MAX, sizeof(ClientResult));

        r = read_folders(folders, input, reterr);
        if (r < 0)
                return r;

        run_in_parallel(try_endpoint, folders->tries, folders->n_tries, sizeof(Try));

        if (input->login) {
                r = try_logins(folders, reterr);
                if (r < 0)
                        return r;
        }

        for (size_t i = 0; i < folders->n; i++)
                describe_folder(folders->items + i, input, answer, answer->clients + answer->n_clients++);
        return 0;
}
