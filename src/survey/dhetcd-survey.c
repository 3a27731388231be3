/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd-survey: the main process of dhetcd-survey-PID.service. It reads a request (protocol/survey.h) from its
 * standard input, and writes the answer to its standard output. It starts as root only to give each part to the right
 * account: this process opens no connection, and reads no file of another account.
 *
 * "dhetcd-survey trial" first starts the etcd that it surveys, and asks it as the root client; see protocol/trial.h. */

#include <curl/curl.h>
#include <fcntl.h>
#include <openssl/ssl.h>
#include <pwd.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "login-turn.h"
#include "parts.h"
#include "protocol/host-requests.h"
#include "protocol/survey.h"
#include "trial.h"

#define ENTRIES_MAX 4096U

static const Account nobody = { .uid = 65534, .gid = 65534 };

/* A folder counts as its owner's; one of root's as that of the owner of its endpoints. Fails without that file. */
static int find_owner(const char *folder, Account *ret) {
        _cleanup_free_ char *endpoints = format("%s/endpoints", folder);
        Account of_endpoints;
        int r;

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

typedef struct Owner {
        Account account;
        char **folders;
} Owner;

typedef struct Owners {
        Owner items[SURVEY_FOLDERS_MAX];
        size_t n, n_folders;
} Owners;

static void owners_done(Owners *owners) {
        for (size_t i = 0; i < owners->n; i++)
                strv_free(owners->items[i].folders);
}

static void add_folder(Owners *owners, Account account, const char *name) {
        size_t i = 0;

        if (!text_is_utf8(name)) /* no etcd user has a name that is not UTF-8 */
                return;

        while (i < owners->n && owners->items[i].account.uid != account.uid)
                i++;
        if (i == owners->n)
                owners->items[owners->n++].account = account;
        strv_append(&owners->items[i].folders, name);
}

/* Sorts the client folders by owner. */
static int list_folders(const SurveyFolders *clients, Owners *owners, Error **reterr) {
        _cleanup_close_ int fd = open(DH_CLIENT_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_strv_ char **names = NULL;
        int r;

        if (fd < 0)
                return errno == ENOENT ? 0 : -errno;

        r = list_directory(fd, ENTRIES_MAX, &names);
        if (r < 0)
                return r;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *path = format("%s/%s", DH_CLIENT_DIR, *name);
                Account owner;

                if (json_is_null(json_object_get(clients->future, *name)) || find_owner(path, &owner) < 0)
                        continue;
                if (owners->n_folders == SURVEY_FOLDERS_MAX)
                        return fail(reterr, -E2BIG, "%s exceeds the limit of %u client directories", DH_CLIENT_DIR,
                                    SURVEY_FOLDERS_MAX);

                owners->n_folders++;
                add_folder(owners, owner, *name);
        }
        return 0;
}

static int start_clients(Tasks *tasks, const SurveyRequest *request, json_t *answer) {
        _cleanup_(owners_done) Owners owners = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = list_folders(request->clients, &owners, &why);
        if (r < 0 && answer_add_failure(answer, "the client directories", r, why) < 0)
                return -EBADMSG;

        tasks->deadline = now_boot() + SURVEY_USEC_FOR(owners.n_folders);
        r = login_turn_prepare(tasks->deadline);
        if (r < 0)
                return r;

        for (size_t i = 0; i < owners.n; i++) {
                SurveyFolders clients = *request->clients;

                clients.names = owners.items[i].folders;
                r = tasks_start(tasks, "the client directories", owners.items[i].account, survey_clients,
                                &(SurveyRequest){ .clients = &clients });
                if (r < 0)
                        return r;
        }
        return 0;
}

static bool has_peers(const SurveyRequest *request, bool tls) {
        FOREACH_ITEM (peer, request, peers)
                if (peer->tls == tls)
                        return true;
        return false;
}

static int start_peers(Tasks *tasks, const SurveyRequest *request, json_t *answer) {
        ServiceAccount etcd;
        int r;

        if (request->n_peers > SURVEY_PEERS_MAX)
                return answer_add_failure(answer, "the peer ports", -E2BIG, PLAIN("there are too many"));

        if (has_peers(request, /* tls= */ false)) {
                r = tasks_start(tasks, "the ports of the new nodes", nobody, survey_peers_by_tcp, request);
                if (r < 0)
                        return r;
        }
        if (!has_peers(request, /* tls= */ true))
                return 0;

        if (service_account_find(request->etcd_user ?: "etcd", request->etcd_group, request->etcd_groups, &etcd, NULL) <
            0)
                return answer_add_failure(answer, "the peer ports", -ESRCH,
                                          PLAIN("the user that etcd runs as was not found"));

        return tasks_start(tasks, "the peer ports", (Account){ etcd.uid, etcd.gid, &etcd }, survey_peers_by_tls,
                           request);
}

static int start_proxy(Tasks *tasks, const SurveyRequest *request) {
        ServiceAccount etcd;

        if (request->etcd_pid == 0 || service_account_find(request->etcd_user ?: "etcd", request->etcd_group,
                                                           request->etcd_groups, &etcd, NULL) < 0)
                return 0;

        return tasks_start(tasks, "etcd's environment", (Account){ etcd.uid, etcd.gid, &etcd }, survey_etcd_proxy,
                           request);
}

static int start_reading(Tasks *tasks, const char *path, TaskFunction run, json_t *answer) {
        Account owner;
        int r;

        r = account_of_path(path, &owner);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return answer_add_failure(answer, path, r, NULL);

        return tasks_start(tasks, path, owner, run, NULL);
}

static int start_all(Tasks *tasks, const SurveyRequest *request, json_t *answer) {
        int r;

        if (request->listen) {
                r = tasks_start(tasks, "the listener", nobody, survey_listen, request);
                if (r < 0)
                        return r;
        }

        r = start_peers(tasks, request, answer);
        if (r < 0)
                return r;

        r = start_proxy(tasks, request);
        if (r < 0)
                return r;

        if (request->clients) {
                r = start_clients(tasks, request, answer);
                if (r < 0)
                        return r;
        }
        if (request->etcd) {
                r = tasks_start(tasks, "etcd's version", nobody, survey_etcd_version, request);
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
        _cleanup_(tasks_done) Tasks tasks = { .deadline = now_boot() + SURVEY_USEC_FOR(0) };
        int r;

        r = start_all(&tasks, request, answer);
        if (r < 0)
                return r;

        return tasks_collect(&tasks, answer);
}

/* Returns -EBADMSG for a request that is invalid. */
static int answer_request(FILE *in, FILE *out) {
        _cleanup_json_ json_t *json = json_loadf(in, JSON_REJECT_DUPLICATES, NULL), *answer = NULL;
        _cleanup_free_ Error *why = NULL;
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

        answer = survey_answer_write(&(SurveyAnswer){});
        r = survey(&request, answer);
        if (r < 0) {
                fprintf(stderr, "The survey failed: %s\n", strerror(-r));
                return r;
        }
        if (json_dumpf(answer, out, JSON_COMPACT) < 0 || fflush(out) == EOF)
                return -EIO;

        return 0;
}

static int survey_trial_etcd(const TrialInput *input, TrialAnswer *answer) {
        json_t *found = pool_take_json(&answer->pool, survey_answer_write(&(SurveyAnswer){}));
        const SurveyFolders folders = {
                .only = input->request.addresses,
                .login = true,
                .without_login = input->request.without_login,
        };
        const SurveyRequest request = {
                .peers = &(SurveyPeer){ .url = input->peer_url, .tls = true },
                .n_peers = input->peer_url ? 1 : 0,
                .clients = input->request.clients ? &folders : NULL,
                .etcd_user = input->user,
                .etcd_group = input->group,
                .etcd_groups = input->groups,
        };

        answer->survey = found;
        return survey(&request, found);
}

static int run_trial(const TrialInput *input, TrialAnswer *answer, Error **reterr) {
        _cleanup_(throwaway_done) Throwaway etcd = THROWAWAY_NONE;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = private_network_set_up(input->request.addresses, reterr);
        if (r < 0)
                return r;

        r = trial_etcd_start(input, &etcd, answer, reterr);
        if (r < 0)
                return r;

        if (answer->started && input->client_url) {
                answer->error = trial_root_client(input, answer, &why);
                answer->why = pool_text(&answer->pool, why ? why->text : NULL);
        }

        if (answer->error >= 0) {
                r = survey_trial_etcd(input, answer);
                if (r < 0)
                        return r;
        }

        trial_etcd_explain(&etcd, answer);
        return 0;
}

static int answer_trial(FILE *in, FILE *out, Error **reterr) {
        _cleanup_json_ json_t *json = json_loadf(in, JSON_REJECT_DUPLICATES, NULL), *result = NULL;
        _cleanup_(trial_answer_done) TrialAnswer answer = {};
        _cleanup_(trial_input_done) TrialInput input = {};
        int r;

        r = trial_input_read(json, &input, reterr);
        if (r < 0)
                return r;

        r = run_trial(&input, &answer, reterr);
        if (r < 0)
                return r;

        result = trial_answer_write(&answer);
        if (json_dumpf(result, out, JSON_COMPACT) < 0 || fflush(out) == EOF)
                return -EIO;
        return 0;
}

static int trial_main(void) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = answer_trial(stdin, stdout, &why);
        if (r < 0) {
                fprintf(stderr, "%s\n", error_text(why, r));
                return EXIT_FAILURE;
        }

        return EXIT_SUCCESS;
}

int main(int argc, char *argv[]) {
        bool is_trial = argc == 2 && streq(argv[1], "trial");
        int r;

        if (argc != 1 && !is_trial) {
                fprintf(stderr, "Usage: dhetcd-survey [trial] <REQUEST\nStarted by dhetcd-host; see dhetcdd(8).\n");
                return 2;
        }

        /* Once for all tasks, and before any thread exists. The first context loads all of OpenSSL's algorithms. */
        if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
                fprintf(stderr, "libcurl cannot be initialized.\n");
                return EXIT_FAILURE;
        }
        SSL_CTX_free(SSL_CTX_new(TLS_client_method()));

        if (is_trial)
                return trial_main();

        r = answer_request(stdin, stdout);
        if (r < 0)
                return r == -EBADMSG ? 2 : EXIT_FAILURE;

        return EXIT_SUCCESS;
}
