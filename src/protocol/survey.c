/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "survey.h"

DEFINE_RECORD(SurveyPeer, survey_peer,
        FIELD(url, .required = true),
        FIELD(tls),
        FIELD(trust),
        FIELD(listener),
        FIELD(measure, .empty = EMPTY_OMIT));

DEFINE_RECORD(SurveyListener, survey_listener,
        FIELD(address, .required = true),
        FIELD(connections));

DEFINE_RECORD(SurveyVerifier, survey_verifier,
        FIELD(address, .required = true),
        FIELD(trust));

DEFINE_RECORD(SurveyFolders, survey_folders,
        FIELD(skip),
        FIELD(login),
        FIELD_LIST(verifiers, survey_verifier, .empty = EMPTY_OMIT),
        FIELD(logins),
        FIELD(scratch.addresses, .empty = EMPTY_OMIT),
        FIELD(only, .empty = EMPTY_OMIT),
        FIELD(without_login, .empty = EMPTY_OMIT),
        FIELD(scratch.port, .empty = EMPTY_OMIT),
        FIELD(future));

DEFINE_RECORD(PeerResult, peer_result,
        FIELD(url, .required = true),
        FIELD(error, .empty = EMPTY_NULL),
        FIELD(refused),
        FIELD(silent, .empty = EMPTY_OMIT),
        FIELD(rate));

DEFINE_RECORD(EndpointResult, endpoint_result,
        FIELD(url, .required = true),
        FIELD(error, .empty = EMPTY_NULL),
        FIELD(skipped),
        FIELD(silent),
        FIELD(cluster_id),
        FIELD(member_id),
        FIELD(identity_error));

DEFINE_RECORD(ClientResult, client_result,
        FIELD(folder, .required = true),
        FIELD(error, .empty = EMPTY_NULL),
        FIELD(logged_in),
        FIELD(login_error, .empty = EMPTY_NULL),
        FIELD(login_unknown, .empty = EMPTY_OMIT),
        FIELD(stamp),
        FIELD(refused_by, .empty = EMPTY_OMIT),
        FIELD_LIST(endpoints, endpoint_result));

DEFINE_RECORD(CnfEtcdNode, cnf_etcd_node,
        FIELD(other_roles, .empty = EMPTY_OMIT),
        FIELD(host),
        FIELD(addresses));

DEFINE_RECORD(SurveyAnswer, survey_answer,
        FIELD(failures),
        FIELD_LIST(peers, peer_result),
        FIELD_LIST(clients, client_result),
        FIELD(listened, .key = "listen", .empty = EMPTY_OMIT),
        FIELD(taken_port, .empty = EMPTY_OMIT),
        FIELD(proxy_exempt),
        FIELD(etcd.version),
        FIELD(etcd.error),
        FIELD(etcd.no_program, .empty = EMPTY_OMIT),
        FIELD(etcd.no_account, .empty = EMPTY_OMIT),
        FIELD(etcd.has_usual, .empty = EMPTY_OMIT),
        FIELD(package.endpoints, .empty = EMPTY_OMIT),
        FIELD(package.error),
        FIELD_LIST(cnf_nodes, cnf_etcd_node, .key = "cnf.nodes", .empty = EMPTY_OMIT),
        FIELD(cnf_error, .key = "cnf.error"),
        FIELD(syncs.path),
        FIELD(syncs.usec, .empty = EMPTY_OMIT),
        FIELD(syncs.count, .empty = EMPTY_OMIT),
        FIELD(syncs.error),
        FIELD(syncs.unwritable, .empty = EMPTY_OMIT));

void survey_answer_limit(SurveyAnswer *answer) {
        if (answer->n_peers > SURVEY_PEERS_MAX)
                answer->n_peers = SURVEY_PEERS_MAX;
        if (answer->n_clients > SURVEY_FOLDERS_MAX)
                answer->n_clients = SURVEY_FOLDERS_MAX;

        FOREACH_ITEM (client, answer, clients)
                if (client->n_endpoints > SURVEY_ENDPOINTS_MAX)
                        client->n_endpoints = SURVEY_ENDPOINTS_MAX;
}
