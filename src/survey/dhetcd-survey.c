/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd-survey: the main process of dhetcd-survey-PID.service. It reads a request (protocol/survey.h) from its standard
 * input, and writes the answer to its standard output. It starts as root only to give each part to the right account:
 * this process opens no connection, and reads no file of another account. */

#include <curl/curl.h>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <pwd.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "parts.h"
#include "protocol/host-requests.h"
#include "protocol/survey.h"

#define ENTRIES_MAX 4096U

static const Account nobody = { 65534, 65534 };

static int add_failure(json_t *answer, const char *what, int error, const char *why) {
        json_t *text = json_sprintf("%s: %s", what, error_text(why, error));

        return json_array_append_new(json_object_get(answer, "failures"), text) < 0 ? -ENOMEM : 0;
}

/* A folder counts as its owner's; one of root's as that of the owner of its endpoints. Fails without that file. */
static int find_owner(const char *folder, Account *ret) {
        _cleanup_free_ char *endpoints = format("%s/endpoints", folder);
        Account of_endpoints;
        int r;

        if (!endpoints)
                return -ENOMEM;

        r = account_of_path(folder, ret);
        if (r < 0)
                return r;

        r = path_exists(endpoints);
        if (r <= 0)
                return -ENOENT;

        if (ret->uid == 0 && account_of_path(endpoints, &of_endpoints) >= 0)
                *ret = of_endpoints;
        return 0;
}

/* Sorts the client folders by owner: { UID: { "uid", "gid", "folders": [NAME] } }. */
static int list_folders(json_t *owners, char **reterr) {
        _cleanup_close_ int fd = open(DH_CLIENT_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;
        size_t n = 0;
        int r;

        if (fd < 0)
                return errno == ENOENT ? 0 : -errno;

        r = list_directory(fd, ENTRIES_MAX, &names);
        if (r < 0)
                return r;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", DH_CLIENT_DIR, *name);
                Account owner;
                json_t *entry;
                char uid[16];

                if (!path)
                        return -ENOMEM;
                if (find_owner(path, &owner) < 0)
                        continue;
                if (++n > SURVEY_FOLDERS_MAX)
                        return fail(reterr, -E2BIG, "only the first %u folders are tested", SURVEY_FOLDERS_MAX);

                (void) snprintf(uid, sizeof(uid), "%u", (unsigned) owner.uid);
                if (!json_object_get(owners, uid))
                        (void) json_object_set_new(owners, uid,
                                                   json_pack("{sI sI s[]}", "uid", (json_int_t) owner.uid, "gid",
                                                             (json_int_t) owner.gid, "folders"));
                entry = json_object_get(owners, uid);
                if (!entry)
                        return -ENOMEM;

                /* No etcd user has a name that is not UTF-8, so such a folder is passed over. */
                (void) json_array_append_new(json_object_get(entry, "folders"), json_string(*name));
        }
        return 0;
}

static int start_clients(Tasks *tasks, const json_t *clients, json_t *answer) {
        _cleanup_json_ json_t *owners = json_object(), *request = json_deep_copy(clients);
        _cleanup_free_ char *why = NULL;
        const char *uid;
        json_t *owner;
        int r;

        if (!owners || !request)
                return -ENOMEM;

        r = list_folders(owners, &why);
        if (r < 0 && add_failure(answer, "the client folders", r, why) < 0)
                return -ENOMEM;

        json_object_foreach (owners, uid, owner) {
                Account account = { (uid_t) json_get_integer(owner, "uid", nobody.uid),
                                    (gid_t) json_get_integer(owner, "gid", nobody.gid) };

                if (json_object_set(request, "folders", json_object_get(owner, "folders")) < 0)
                        return -ENOMEM;

                r = tasks_start(tasks, "the client folders", account, survey_clients, request);
                if (r < 0)
                        return r;
        }
        return 0;
}

static bool has_peers(const json_t *peers, bool tls) {
        for (size_t i = 0; i < json_array_size(peers); i++)
                if (json_is_true(json_object_get(json_array_get(peers, i), "tls")) == tls)
                        return true;
        return false;
}

/* User= of a unit is a name or a number. */
static const struct passwd *find_user(const char *user) {
        if (*user && strspn(user, "0123456789") == strlen(user))
                return getpwuid((uid_t) strtoul(user, NULL, 10));
        return getpwnam(user);
}

static int start_peers(Tasks *tasks, const json_t *peers, const char *user, json_t *answer) {
        const struct passwd *etcd;
        int r;

        if (json_array_size(peers) > SURVEY_PEERS_MAX)
                return add_failure(answer, "the peer ports", -E2BIG, "there are too many");

        if (has_peers(peers, /* tls= */ false)) {
                r = tasks_start(tasks, "the ports of the new nodes", nobody, survey_peers_by_tcp, peers);
                if (r < 0)
                        return r;
        }
        if (!has_peers(peers, /* tls= */ true))
                return 0;

        etcd = find_user(user);
        if (!etcd)
                return add_failure(answer, "the peer ports", -ESRCH, "the user that etcd runs as was not found");

        return tasks_start(tasks, "the peer ports", (Account){ etcd->pw_uid, etcd->pw_gid }, survey_peers_by_tls,
                           peers);
}

static int start_reading(Tasks *tasks, const char *path, TaskFunction run, json_t *answer) {
        Account owner;
        int r;

        r = account_of_path(path, &owner);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return add_failure(answer, path, r, NULL);

        return tasks_start(tasks, path, owner, run, NULL);
}

static int start_version(Tasks *tasks, const char *program) {
        _cleanup_json_ json_t *path = json_string(program);

        if (!path)
                return -ENOMEM;
        return tasks_start(tasks, "etcd's version", nobody, survey_etcd_version, path);
}

static int start_all(Tasks *tasks, const SurveyRequest *request, json_t *answer) {
        int r;

        if (request->listen) {
                r = tasks_start(tasks, "the listener", nobody, survey_listen, request->listen);
                if (r < 0)
                        return r;
        }

        r = start_peers(tasks, request->peers, request->etcd_user ?: "etcd", answer);
        if (r < 0)
                return r;

        if (request->clients) {
                r = start_clients(tasks, request->clients, answer);
                if (r < 0)
                        return r;
        }
        if (request->etcd) {
                r = start_version(tasks, request->etcd);
                if (r < 0)
                        return r;
        }
        if (request->package) {
                r = start_reading(tasks, DH_PACKAGE, survey_package, answer);
                if (r < 0)
                        return r;
        }
        if (request->cnf)
                return start_reading(tasks, CNF_INSTALLED, survey_cnf, answer);
        return 0;
}

static int survey(const SurveyRequest *request, json_t *answer) {
        uint64_t deadline = now_boot() + SURVEY_USEC;
        _cleanup_(tasks_done) Tasks tasks = {};
        int r;

        r = start_all(&tasks, request, answer);
        if (r < 0)
                return r;

        return tasks_collect(&tasks, deadline, answer);
}

/* Returns -EBADMSG for a request that is invalid. */
static int answer_request(FILE *in, FILE *out) {
        _cleanup_json_ json_t *json = json_loadf(in, JSON_REJECT_DUPLICATES, NULL), *answer = NULL;
        _cleanup_free_ char *why = NULL;
        _cleanup_(survey_request_done) SurveyRequest request = {};
        int r;

        if (!json_is_object(json)) {
                fprintf(stderr, "The request is not a JSON object.\n");
                return -EBADMSG;
        }

        r = survey_request_read(json, &request, &why);
        if (r < 0) {
                fprintf(stderr, "The request is invalid: %s\n", error_text(why, r));
                return -EBADMSG;
        }

        answer = json_pack("{s[] s[] s[]}", "failures", "peers", "clients");
        r = answer ? survey(&request, answer) : -ENOMEM;
        if (r < 0) {
                fprintf(stderr, "The survey failed: %s\n", strerror(-r));
                return r;
        }
        if (json_dumpf(answer, out, JSON_COMPACT) < 0 || fflush(out) == EOF)
                return -EIO;

        return 0;
}

int main(int argc, char *argv[]) {
        int r;

        if (argc != 1) {
                fprintf(stderr, "Usage: dhetcd-survey <REQUEST\nStarted by dhetcd-host; see dhetcdd(8).\n");
                return 2;
        }

        /* Once for all tasks, and before any thread exists. The first context loads all of OpenSSL's algorithms. */
        if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
                fprintf(stderr, "libcurl cannot be initialized.\n");
                return EXIT_FAILURE;
        }
        SSL_CTX_free(SSL_CTX_new(TLS_client_method()));

        r = answer_request(stdin, stdout);
        if (r < 0)
                return r == -EBADMSG ? 2 : EXIT_FAILURE;

        return EXIT_SUCCESS;
}
