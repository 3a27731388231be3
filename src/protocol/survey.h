/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Survey of org.dhetcd1.Host: what a host can reach, and what its vendor's files say. Nothing is changed. */

#include "basic/record.h"

#define SURVEY_TRY_USEC (5 * USEC_PER_SEC) /* one connection, or one login */
#define SURVEY_LISTEN_USEC (7 * USEC_PER_SEC)
#define SURVEY_FOLDERS_MAX 64U
/* Each client directory adds a second to the deadline. A login takes etcd about 0.1 s, and all hosts log in at once. */
#define SURVEY_USEC_FOR(directories) ((40 + (directories)) * USEC_PER_SEC)
#define SURVEY_USEC SURVEY_USEC_FOR(SURVEY_FOLDERS_MAX)
#define SURVEY_ENDPOINTS_MAX 16U /* of a folder */
#define SURVEY_PEERS_MAX 64U
#define SURVEY_ANSWER_SIZE_MAX (512U * 1024U)

/* ---- the parts of a SurveyRequest ---- */

typedef struct SurveyPeer {
        const char *url;
        bool tls; /* it is asked with this member's peer certificate; else full-sized packets are sent over TCP */
        const char *trust; /* PEM: these certificates verify it too */
        bool listener;     /* a refused connection is tried again, since the listener may be starting */
        bool measure;      /* data is sent to the listener for up to a second */
} SurveyPeer;
DECLARE_RECORD_PART(SurveyPeer, survey_peer);

/* Accepts connections on both ports of etcd, until so many have ended or SURVEY_LISTEN_USEC have passed. */
typedef struct SurveyListener {
        const char *address;
        int connections;
} SurveyListener;
DECLARE_RECORD_PART(SurveyListener, survey_listener);

/* What a member's file says about client certificates. Those are verified where they are, and never leave a folder. */
typedef struct SurveyVerifier {
        const char *address; /* of the first member that has this trusted-ca-file */
        const char *trust;   /* PEM */
} SurveyVerifier;
DECLARE_RECORD_PART(SurveyVerifier, survey_verifier);

/* Each client folder is tried as its owner. */
typedef struct SurveyFolders {
        char *const *skip; /* addresses that are not tried */
        char *const *only; /* if set, no endpoint is tried but those at these addresses */
        bool login;
        char *const *without_login; /* folders */
        SurveyVerifier *verifiers;
        size_t n_verifiers;
        const json_t *logins; /* { FOLDER: stamp }: a folder that still has this stamp counts as logged in */
        struct {              /* the nodes of a rehearsal, which get no login, and whose IDs are not told */
                char *const *addresses;
                unsigned port; /* 0: the usual one */
        } scratch;
        /* The method sets this: { FOLDER: { FILE: s } } replaces files, and { FOLDER: null } omits a folder. */
        const json_t *future;
        char *const *names; /* no field: within dhetcd-survey, the folders of one owner */
} SurveyFolders;
DECLARE_RECORD_PART(SurveyFolders, survey_folders);

/* ---- the answer ---- */

typedef struct PeerResult {
        const char *url, *error;
        bool refused, silent; /* with either, the error is not one of an etcd that has rejected the connection */
        uint64_t rate;        /* bytes a second; 0: not measured */
} PeerResult;
DECLARE_RECORD_PART(PeerResult, peer_result);

typedef struct EndpointResult {
        const char *url, *error;
        bool skipped, silent;
        const char *cluster_id, *member_id; /* hexadecimal; NULL if etcd does not tell them */
        const char *identity_error;         /* why an endpoint that answers has not reported its IDs */
} EndpointResult;
DECLARE_RECORD_PART(EndpointResult, endpoint_result);

typedef struct ClientResult {
        const char *folder, *error;
        bool logged_in;
        const char *login_error;
        bool login_unknown;      /* with that error: etcd has neither accepted nor refused the password */
        const char *stamp;       /* it changes with the files user and password */
        char *const *refused_by; /* the verifiers that do not accept its certificate */
        EndpointResult *endpoints;
        size_t n_endpoints;
} ClientResult;
DECLARE_RECORD_PART(ClientResult, client_result);

typedef struct CnfEtcdNode {
        const char *host;
        char *const *addresses;
        char *const *other_roles;
} CnfEtcdNode;
DECLARE_RECORD_PART(CnfEtcdNode, cnf_etcd_node);

typedef struct SurveyAnswer {
        Pool *pool;
        char *const *failures; /* the parts that could not be tried */
        PeerResult *peers;
        size_t n_peers;
        ClientResult *clients;
        size_t n_clients;
        bool listened;
        unsigned taken_port;      /* The listener could not bind it, and no other listener is the reason; 0: none. */
        const char *proxy_exempt; /* The running etcd has HTTPS_PROXY, and this NO_PROXY; NULL: not, or unknown. */
        struct {
                const char *version, *error;
                bool no_program, no_account; /* each is known not to exist */
                bool has_usual;              /* etcd exists at a usual path, with the account "etcd" */
        } etcd;
        struct {
                char *const *endpoints; /* of its client folders; NULL without a package */
                const char *error;
        } package;
        CnfEtcdNode *cnf_nodes; /* NULL without a cluster.cnf */
        size_t n_cnf_nodes;
        const char *cnf_error;
        struct {
                const char *path; /* of the folder in which the syncs were timed */
                uint64_t usec;    /* their median; 0: not asked for, or `error` */
                unsigned count;
                const char *error;
                bool unwritable; /* with `error`: the file system has rejected a write, as it would one of etcd's */
        } syncs;
} SurveyAnswer;
DECLARE_RECORD(SurveyAnswer, survey_answer);

/* Cuts the lists of another host's answer to the limits above. */
void survey_answer_limit(SurveyAnswer *answer);
