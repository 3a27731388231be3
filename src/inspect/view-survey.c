/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads a host's answer to Survey. */

#include "protocol/survey.h"
#include "view.h"

static bool is_set(const json_t *object, const char *key) {
        return json_is_true(json_object_get(object, key));
}

static uint64_t id_of(const json_t *object, const char *key) {
        return strtoull(json_get_string(object, key) ?: "0", NULL, 16);
}

static size_t size_of(const json_t *array, size_t max) {
        return json_array_size(array) < max ? json_array_size(array) : max;
}

void view_survey_done(ViewSurvey *s) {
        for (size_t i = 0; i < s->n_clients; i++)
                free(s->clients[i].endpoints);
        free(s->clients);
        free(s->peers);
        free(s->error);
        json_decref(s->answer);
        *s = (ViewSurvey){};
}

static int read_client(const json_t *entry, ViewClient *ret) {
        const json_t *endpoints = json_object_get(entry, "endpoints");
        size_t n = size_of(endpoints, SURVEY_ENDPOINTS_MAX);

        *ret = (ViewClient){
                .folder = json_get_string(entry, "folder") ?: "?",
                .error = json_get_string(entry, "error"),
                .login_error = json_get_string(entry, "login_error"),
                .logged_in = is_set(entry, "logged_in"),
                .endpoints = calloc(n + 1, sizeof(ViewEndpoint)),
        };
        if (!ret->endpoints)
                return -ENOMEM;

        for (; ret->n_endpoints < n; ret->n_endpoints++) {
                const json_t *one = json_array_get(endpoints, ret->n_endpoints);

                ret->endpoints[ret->n_endpoints] = (ViewEndpoint){
                        .url = json_get_string(one, "url") ?: "?",
                        .error = json_get_string(one, "error"),
                        .skipped = is_set(one, "skipped"),
                        .silent = is_set(one, "silent"),
                        .cluster_id = id_of(one, "cluster_id"),
                        .member_id = id_of(one, "member_id"),
                };
        }
        return 0;
}

int view_survey_read(json_t *answer, ViewSurvey *ret) {
        const json_t *clients = json_object_get(answer, "clients"), *peers = json_object_get(answer, "peers"),
                     *etcd = json_object_get(answer, "etcd"), *package = json_object_get(answer, "package"),
                     *cnf = json_object_get(answer, "cnf");
        size_t n_clients = size_of(clients, SURVEY_FOLDERS_MAX), n_peers = size_of(peers, SURVEY_PEERS_MAX);

        *ret = (ViewSurvey){
                .answer = answer,
                .failures = json_object_get(answer, "failures"),
                .clients = calloc(n_clients + 1, sizeof(ViewClient)),
                .peers = calloc(n_peers + 1, sizeof(ViewPeer)),
                .listened = is_set(answer, "listen"),
                .etcd = { json_get_string(etcd, "version"), json_get_string(etcd, "error") },
                .package = { json_object_get(package, "endpoints"), json_get_string(package, "error") },
                .cnf = { json_object_get(cnf, "nodes"), json_get_string(cnf, "error") },
        };
        if (!ret->clients || !ret->peers)
                return -ENOMEM;

        for (; ret->n_peers < n_peers; ret->n_peers++) {
                const json_t *one = json_array_get(peers, ret->n_peers);

                ret->peers[ret->n_peers] = (ViewPeer){
                        .url = json_get_string(one, "url") ?: "?",
                        .error = json_get_string(one, "error"),
                        .refused = is_set(one, "refused"),
                        .rate = (uint64_t) json_get_integer(one, "rate", 0),
                };
        }
        for (; ret->n_clients < n_clients; ret->n_clients++) {
                int r = read_client(json_array_get(clients, ret->n_clients), ret->clients + ret->n_clients);

                if (r < 0)
                        return r;
        }
        return 0;
}
