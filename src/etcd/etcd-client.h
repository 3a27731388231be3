/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A client of etcd's gRPC API: typed calls, each to one endpoint, each with a deadline. One HTTP/2 connection an
 * endpoint, kept and reused. Not thread-safe; blocking, but for a cancel descriptor that ends any call at once with
 * -ECANCELED.
 *
 * Errors: a negative errno and *reterr with endpoint, call, and what etcd said:
 *   -ETIMEDOUT      deadline passed, or DeadlineExceeded, or etcd's "request timed out"
 *   -ECONNREFUSED, -EHOSTUNREACH, -ECONNRESET …   no connection
 *   -EKEYREJECTED   the peer's certificate is not trusted, or ours is refused
 *   -EACCES         user or password wrong (InvalidArgument "authentication failed"), permission denied
 *   -EHOSTDOWN      Unavailable, "unhealthy cluster", no leader: may pass
 *   -EOPNOTSUPP     Unimplemented, or not supported for a learner
 *   -EEXIST         member or peer URL exists;  -ENOENT member not found;  -EBUSY too many learners
 *   -EAGAIN         learner not ready (not in sync with the leader)
 *   -EPROTO         an answer that is not gRPC, malformed, or too large
 *   -EREMOTEIO      any other status */

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "basic/error.h"
#include "basic/pool.h"

#define ETCD_MEMBERS_MAX 64U

typedef struct EtcdClient EtcdClient;

typedef struct EtcdOptions {
        const char *user, *password;      /* NULL: no login */
        const char *ca_file;              /* PEM bundle */
        const char *cert_file, *key_file; /* NULL: no client certificate */
        int cancel_fd;                    /* readable = end the call; -1: none */
        const char *server_name; /* for which every server's certificate must be valid; NULL: the endpoint's host */
        bool like_java;          /* that name is checked by the rule of Deephaven's clients, and not by libcurl's */
        bool unverified;         /* any server's certificate is accepted; not allowed with a login */
        /* See GrpcOnUnknownCertificate; may be NULL. */
        int (*on_unknown_certificate)(const char *endpoint, void *userdata, Error **reterr);
        void *userdata;
} EtcdOptions;

int etcd_client_new(const EtcdOptions *options, EtcdClient **ret, Error **reterr) _must_check_;
EtcdClient *etcd_client_free(EtcdClient *c); /* passwords and tokens are wiped */
DEFINE_CLEANUP(EtcdClient *, etcd_client_free)

void etcd_client_set_cancel(EtcdClient *c, int cancel_fd); /* -1: from now on nothing cancels (undo) */

/* Closes all connections: the next call opens its own, and reads the CA file and certificates anew. An etcd that is
 * stopped waits a second for an idle one. */
void etcd_client_disconnect(EtcdClient *c);

/* Endpoints tried for Authenticate when the called endpoint cannot (a learner): NULL-terminated, copied. */
void etcd_client_set_voters(EtcdClient *c, char *const *endpoints);

typedef struct EtcdMember {
        uint64_t id;
        char *name; /* "" while it has not started */
        char **peer_urls, **client_urls;
        bool learner;
} EtcdMember;

typedef struct EtcdMembers {
        uint64_t cluster_id;
        EtcdMember *items;
        size_t n;
} EtcdMembers;

EtcdMembers *etcd_members_free(EtcdMembers *m);
DEFINE_CLEANUP(EtcdMembers *, etcd_members_free)
const EtcdMember *etcd_members_find_peer(const EtcdMembers *m, const char *peer_url); /* NULL where none; borrowed */
const EtcdMember *etcd_members_find_address(const EtcdMembers *members, const char *address); /* of its peer URL */
const EtcdMember *etcd_members_find_id(const EtcdMembers *m, uint64_t id);

typedef struct EtcdStatus {
        uint64_t cluster_id, member_id, leader; /* leader 0: none known */
        uint64_t raft_term, raft_index, raft_applied_index;
        uint64_t db_size, db_size_in_use; /* bytes */
        int64_t revision;                 /* of the data it has applied */
        bool learner;
        int64_t certificate_expires; /* of its client port; CLOCK_REALTIME, 0 if unknown */
        char version[32];
        char *errors; /* NULL, or alarms and such, joined by "; " */
} EtcdStatus;
void etcd_status_done(EtcdStatus *s);

/* These are etcd's own numbers. A later version may report others. */
typedef enum EtcdAlarmType { ETCD_ALARM_NOSPACE = 1, ETCD_ALARM_CORRUPT = 2 } EtcdAlarmType;

typedef struct EtcdAlarm {
        EtcdAlarmType type;
        uint64_t member_id;
} EtcdAlarm;

typedef struct EtcdAlarms {
        EtcdAlarm items[ETCD_MEMBERS_MAX];
        size_t n_items;
} EtcdAlarms;

bool etcd_alarms_contain(const EtcdAlarms *alarms, EtcdAlarmType type);
/* Returns a list such as "NOSPACE at 8e9e05c52164694d; CORRUPT at 0". Returns NULL if there is no alarm. */
const char *etcd_alarms_to_string(const EtcdAlarms *alarms, Pool **pool);

typedef struct EtcdHash {
        uint32_t hash;
        int64_t compact_revision, hash_revision, revision;
} EtcdHash;

/* Returns the URLs that a member advertises and its client port at its peer address, as one endpoint. Returns NULL if
 * the member has never started. */
char *etcd_member_endpoint(const EtcdMember *m);

/* `endpoint` is "https://HOST:PORT", or several of these, joined by commas, and with "#ID" the member that must answer
 * there: a member may advertise URLs that others cannot reach, or where another member answers (localhost, a load
 * balancer). The first that answers is used as long as it does. Timeouts are microseconds. Tokens are got, renewed and
 * repeated once by the client itself; Status goes first without a token, then (refused) with one. */
/* Not linearizable: what that one member knows; it is asked without a token first, which only a quorum gives. */
int etcd_member_list(EtcdClient *c, const char *endpoint, bool linearizable, uint64_t timeout, EtcdMembers **ret,
                     Error **reterr) _must_check_;
int etcd_member_add_learner(EtcdClient *c, const char *endpoint, const char *peer_url, uint64_t timeout,
                            uint64_t *ret_id, Error **reterr) _must_check_;
int etcd_member_promote(EtcdClient *c, const char *endpoint, uint64_t id, uint64_t timeout,
                        Error **reterr) _must_check_;
int etcd_member_remove(EtcdClient *c, const char *endpoint, uint64_t id, uint64_t timeout, Error **reterr) _must_check_;
int etcd_status(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdStatus *ret, Error **reterr) _must_check_;
int etcd_move_leader(EtcdClient *c, const char *endpoint, uint64_t target, uint64_t timeout,
                     Error **reterr) _must_check_;
/* Ends the election timeout of a cluster's only member, as a leader does when it hands over: a follower starts an
 * election at once, and a leader ignores it. It is sent to the peer port, so the client needs a peer certificate.
 * Returns 0 once the member has received it; -EACCES if it refuses it, as a member of another cluster does. */
int etcd_end_election_timeout(EtcdClient *c, const char *peer_url, uint64_t cluster_id, uint64_t member_id,
                              uint64_t timeout, Error **reterr) _must_check_;
/* Makes the member read its whole database, which brings it into the page cache and blocks no writes. The request is
 * Hash, whose result is not returned because it cannot be compared between members. */
int etcd_read_database(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) _must_check_;
/* The member applies no writes until it has answered. */
int etcd_hash_kv(EtcdClient *c, const char *endpoint, int64_t revision, uint64_t timeout, EtcdHash *ret,
                 Error **reterr) _must_check_;
/* Lists the active alarms. The request goes through raft, so a caller that only needs the quorum passes NULL. */
int etcd_alarms(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdAlarms *ret, Error **reterr) _must_check_;
int etcd_disarm(EtcdClient *c, const char *endpoint, const EtcdAlarm *alarm, uint64_t timeout,
                Error **reterr) _must_check_;
/* Discards the history before the revision, on all members, and waits until this one has removed it from its database.
 * Returns 1, or 0 if it was discarded before. */
int etcd_compact(EtcdClient *c, const char *endpoint, int64_t revision, uint64_t timeout, Error **reterr) _must_check_;

/* A write that the quorum acknowledges: Put of `key`, then a linearizable Range of it, which must give `value` back. */
int etcd_put_and_read(EtcdClient *c, const char *endpoint, const char *key, const char *value, uint64_t timeout,
                      Error **reterr) _must_check_;
int etcd_delete(EtcdClient *c, const char *endpoint, const char *key, uint64_t timeout, Error **reterr) _must_check_;

/* Streams a snapshot to `path` (temporary beside it, fsync, rename, fsync of the parent; mode 0600) in constant memory.
 * The trailing SHA-256 is verified over what was written (-EBADMSG). `timeout` bounds the time without progress.
 * `progress` (may be NULL) receives bytes so far and bytes still to come. */
typedef struct EtcdSnapshot {
        uint64_t bytes;  /* of the file, with the 32 of its hash */
        char sha256[65]; /* of the database part, hexadecimal */
} EtcdSnapshot;
/* A negative errno ends it; what a member sends is not trusted to end by itself. */
typedef int (*EtcdProgress)(uint64_t done, uint64_t remaining, void *userdata);
int etcd_snapshot(EtcdClient *c, const char *endpoint, const char *path, uint64_t timeout, EtcdProgress progress,
                  void *userdata, EtcdSnapshot *ret, Error **reterr) _must_check_;

/* Reads the revision of a key's last write from this member's own data, also at a learner. -ENOENT without the key. */
int etcd_key_revision(EtcdClient *c, const char *endpoint, const char *key, uint64_t timeout, int64_t *ret,
                      Error **reterr) _must_check_;

/* Counts the keys that this member has. */
int etcd_count_keys(EtcdClient *c, const char *endpoint, uint64_t timeout, int64_t *ret, Error **reterr) _must_check_;

/* Finds an existing key to check later. Returns its name in hexadecimal and the revision at which it was seen; its
 * value is not read. *ret_key is NULL if the database has no keys. */
int etcd_find_key(EtcdClient *c, const char *endpoint, uint64_t timeout, char **ret_key, int64_t *ret_revision,
                  Error **reterr) _must_check_;
/* Checks that the key existed at that revision. Returns 1 if so, or if the revision was compacted; 0 if the data is
 * different or older. */
int etcd_has_key(EtcdClient *c, const char *endpoint, const char *key, int64_t revision, uint64_t timeout,
                 Error **reterr) _must_check_;

typedef struct EtcdMetrics {
        uint64_t quota, size;      /* quota-backend-bytes (0: none), and the size that is compared with it */
        uint64_t active_peers[64]; /* the members that this one is connected to */
        size_t n_active_peers;
        uint64_t wal_syncs, wal_sync_usec; /* since its start: their number, and their total time; 0: unknown */
        uint64_t applied_index;            /* 0: unknown */
        char version[32];                  /* "": unknown */
} EtcdMetrics;
/* Reads ENDPOINT/metrics. -EPROTO or -ENODATA where the member serves its metrics elsewhere. */
int etcd_metrics(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdMetrics *ret, Error **reterr) _must_check_;

/* Reads the number that this member increments with each change of a user or a role. If the member serves its metrics
 * elsewhere and `use_raft` is set, the request is AuthStatus. A learner refuses that request, and it crashes the
 * members of the cluster that run etcd 3.4. */
int etcd_auth_revision(EtcdClient *c, const char *endpoint, bool use_raft, uint64_t timeout, uint64_t *ret,
                       Error **reterr) _must_check_;

/* These return 1 or 0, as the member itself sees it. They need neither a login nor a quorum. */
int etcd_has_leader(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) _must_check_;
int etcd_is_learner(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) _must_check_;

/* Reads the IDs of the member at an endpoint, without a login or a quorum. A learner returns -EOPNOTSUPP.
 * Call this only if the member has refused its status. Before 3.4.20 and 3.5.7, which never do that, the request would
 * raise the NOSPACE alarm on a database that is over its quota. */
int etcd_identify(EtcdClient *c, const char *endpoint, uint64_t timeout, uint64_t *ret_cluster_id,
                  uint64_t *ret_member_id, Error **reterr) _must_check_;

/* Logs in at this endpoint, anew. Returns 0 also where authentication is off. */
int etcd_login(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) _must_check_;

/* Asks a peer URL for its version with a request of several full-sized packets. Returns 0 if the member answers, which
 * shows that the path carries such packets and that each side accepts the other's certificate. */
int etcd_ping_peer(EtcdClient *c, const char *peer_url, uint64_t timeout, Error **reterr) _must_check_;

/* Returns whether the error may be transient: no leader, no connection, or a timeout. */
bool etcd_error_is_transient(int error);
bool etcd_error_is_silence(int error); /* those of them that mean that nothing has answered */

/* A member's or a cluster's ID in hexadecimal, and NULL for 0. ID_TEXT() is valid until its block ends. */
#define ID_TEXT_SIZE 17U
#define ID_TEXT(id) etcd_id_to_text((char[ID_TEXT_SIZE]){ 0 }, id)
const char *etcd_id_to_text(char ret[static ID_TEXT_SIZE], uint64_t id);
uint64_t etcd_id_from_text(const char *text);
