/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What a member reports about itself, and a key that is written, read, and deleted. */

#include "etcd-internal.h"

#include <inttypes.h>

#include "basic/digest.h"
#include "basic/error.h"
#include "basic/record.h"
#include "basic/string-util.h"
#include "grpc-transport.h"

#define TEXTS_MAX 16U
#define RAFT_TIMEOUT_NOW 14U
#define RAFT_MESSAGE_SIZE 32U /* three numbers */

void etcd_status_done(EtcdStatus *s) {
        free(s->errors);
        s->errors = NULL;
}

/* The texts of a remote list, cleaned and joined; NULL where there are none. */
static char *join_texts(char *const *texts, size_t n) {
        _cleanup_strv_ char **clean = NULL;

        for (size_t i = 0; i < n && i < TEXTS_MAX; i++) {
                char text[GRPC_MESSAGE_MAX];

                grpc_text_clean(texts[i], strlen(texts[i]), /* percent= */ false, text, sizeof(text));
                strv_append(&clean, text);
        }
        return clean ? strv_join(clean, "; ") : NULL;
}

int etcd_status(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdStatus *ret, Error **reterr) {
        Pb__StatusRequest request = PB__STATUS_REQUEST__INIT;
        _cleanup_message_ Pb__StatusResponse *answer = NULL;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_MAINTENANCE "Status",
                .message = &request.base,
                .login = ETCD_LOGIN_WHEN_REFUSED,
                .deadline = deadline_after(timeout),
        };
        GrpcChannel *channel;
        EtcdStatus s;
        int r;

        r = etcd_unary(c, q, &pb__status_response__descriptor, &answer, reterr);
        if (r < 0)
                return r;
        if (!answer->header || answer->db_size < 0 || answer->db_size_in_use < 0 || !*answer->version ||
            !etcd_text_ok(answer->version, sizeof(s.version) - 1) || strchr(answer->version, ' '))
                return etcd_malformed(endpoint, q.method, "an invalid status", reterr);

        s = (EtcdStatus){
                .cluster_id = answer->header->cluster_id,
                .member_id = answer->header->member_id,
                .leader = answer->leader,
                .raft_term = answer->raft_term,
                .raft_index = answer->raft_index,
                .raft_applied_index = answer->raft_applied_index,
                .db_size = (uint64_t) answer->db_size,
                .db_size_in_use = (uint64_t) answer->db_size_in_use,
                .revision = answer->header->revision,
                .learner = answer->is_learner,
        };
        if (etcd_channel(c, endpoint, q.deadline, &channel, NULL) >= 0)
                s.certificate_expires = grpc_channel_certificate_expires(channel);
        strcpy(s.version, answer->version);
        s.errors = join_texts(answer->errors, answer->n_errors);
        *ret = s;
        return 0;
}

/* An empty transaction touches no key, so it needs no permission, and the member answers it without raft. */
int etcd_identify(EtcdClient *c, const char *endpoint, uint64_t timeout, uint64_t *ret_cluster_id,
                  uint64_t *ret_member_id, Error **reterr) {
        Pb__Nothing request = PB__NOTHING__INIT;
        _cleanup_message_ Pb__TxnResponse *answer = NULL;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_KV "Txn",
                .message = &request.base,
                .login = ETCD_LOGIN_WHEN_REFUSED,
                .deadline = deadline_after(timeout),
        };
        int r;

        r = etcd_unary(c, q, &pb__txn_response__descriptor, &answer, reterr);
        if (r < 0)
                return r;
        if (!answer->header || answer->header->cluster_id == 0 || answer->header->member_id == 0)
                return etcd_malformed(endpoint, q.method, "no cluster ID or member ID", reterr);

        *ret_cluster_id = answer->header->cluster_id;
        *ret_member_id = answer->header->member_id;
        return 0;
}

int etcd_move_leader(EtcdClient *c, const char *endpoint, uint64_t target, uint64_t timeout, Error **reterr) {
        Pb__MoveLeaderRequest request = PB__MOVE_LEADER_REQUEST__INIT;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_MAINTENANCE "MoveLeader",
                .message = &request.base,
                .changes_cluster = true,
                .deadline = deadline_after(timeout),
        };

        request.target_id = target;
        return etcd_unary(c, q, &pb__move_leader_response__descriptor, NULL, reterr);
}

static int discard(const void *data, size_t size, void *userdata) {
        return 0;
}

/* The message has no term, which raft takes for the member's present one. */
int etcd_end_election_timeout(EtcdClient *c, const char *peer_url, uint64_t cluster_id, uint64_t member_id,
                              uint64_t timeout, Error **reterr) {
        _cleanup_free_ char *cluster = format("X-Etcd-Cluster-ID: %" PRIx64, cluster_id);
        struct curl_slist version = { .data = (char *) "X-Server-Version: 3.4.0" }; /* etcd requires a version */
        struct curl_slist headers = { .data = cluster, .next = &version };
        Pb__RaftMessage message = PB__RAFT_MESSAGE__INIT;
        uint8_t body[RAFT_MESSAGE_SIZE];
        Transfer t = {
                .what = "MsgTimeoutNow",
                .path = "/raft",
                .headers = &headers,
                .body = body,
                .deadline = deadline_after(timeout),
                .cancel_fd = c->cancel_fd,
                .http1 = true, /* the peer port takes HTTP/2 for gRPC */
                .on_data = discard,
        };
        GrpcChannel *channel;
        int r;

        message.type = RAFT_TIMEOUT_NOW;
        message.to = message.from = member_id;
        t.body_size = pb__raft_message__pack(&message, body);
        r = etcd_channel_of_url(c, peer_url, &channel, reterr);
        if (r >= 0)
                r = grpc_channel_transfer(channel, &t, reterr);
        if (r < 0 || t.http_status == 204)
                return r;
        return fail(reterr, t.http_status >= 500 ? -EHOSTDOWN : -EACCES, "%s at %s: answered with HTTP status %ld",
                    t.what, peer_url, t.http_status);
}

int etcd_read_database(EtcdClient *c, const char *endpoint, uint64_t timeout, Error **reterr) {
        return etcd_call_method(c, endpoint, ETCD_MAINTENANCE "Hash", timeout, reterr);
}

int etcd_hash_kv(EtcdClient *c, const char *endpoint, int64_t revision, uint64_t timeout, EtcdHash *ret,
                 Error **reterr) {
        Pb__HashKVRequest request = PB__HASH_KVREQUEST__INIT;
        _cleanup_message_ Pb__HashKVResponse *answer = NULL;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_MAINTENANCE "HashKV",
                .message = &request.base,
                .deadline = deadline_after(timeout),
        };
        int r;

        request.revision = revision;
        r = etcd_unary(c, q, &pb__hash_kvresponse__descriptor, &answer, reterr);
        if (r < 0)
                return r;
        if (!answer->header)
                return etcd_malformed(endpoint, q.method, "no header", reterr);
        *ret = (EtcdHash){
                .hash = answer->hash,
                .compact_revision = answer->compact_revision,
                .hash_revision = answer->hash_revision,
                .revision = answer->header->revision,
        };
        return 0;
}

bool etcd_alarms_contain(const EtcdAlarms *alarms, EtcdAlarmType type) {
        FOREACH_ITEM (alarm, alarms, items)
                if (alarm->type == type)
                        return true;
        return false;
}

static const char *alarm_name(EtcdAlarmType type, Pool **pool) {
        if (type == ETCD_ALARM_NOSPACE)
                return "NOSPACE";
        return type == ETCD_ALARM_CORRUPT ? "CORRUPT" : pool_format(pool, "alarm %d", (int) type);
}

const char *etcd_alarms_to_string(const EtcdAlarms *alarms, Pool **pool) {
        const char *text = NULL;

        FOREACH_ITEM (alarm, alarms, items)
                text = pool_format(pool, "%s%s%s at %" PRIx64, text ?: "", text ? "; " : "",
                                   alarm_name(alarm->type, pool), alarm->member_id);
        return text;
}

static int request_alarms(EtcdClient *c, const char *endpoint, const Pb__AlarmRequest *request, uint64_t timeout,
                          EtcdAlarms *ret, Error **reterr) {
        _cleanup_message_ Pb__AlarmResponse *answer = NULL;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_MAINTENANCE "Alarm",
                .message = &request->base,
                .deadline = deadline_after(timeout),
        };
        int r;

        r = etcd_unary(c, q, &pb__alarm_response__descriptor, &answer, reterr);
        if (r < 0 || !ret)
                return r;

        *ret = (EtcdAlarms){};
        for (size_t i = 0; i < answer->n_alarms && i < ELEMENTSOF(ret->items); i++)
                ret->items[ret->n_items++] =
                        (EtcdAlarm){ (EtcdAlarmType) answer->alarms[i]->alarm, answer->alarms[i]->member_id };
        return 0;
}

int etcd_alarms(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdAlarms *ret, Error **reterr) {
        Pb__AlarmRequest request = PB__ALARM_REQUEST__INIT;

        return request_alarms(c, endpoint, &request, timeout, ret, reterr);
}

int etcd_disarm(EtcdClient *c, const char *endpoint, const EtcdAlarm *alarm, uint64_t timeout, Error **reterr) {
        Pb__AlarmRequest request = PB__ALARM_REQUEST__INIT;

        request.action = PB__ALARM_ACTION__ALARM_DEACTIVATE;
        request.member_id = alarm->member_id;
        request.alarm = (Pb__AlarmType) alarm->type;
        return request_alarms(c, endpoint, &request, timeout, /* ret= */ NULL, reterr);
}

int etcd_compact(EtcdClient *c, const char *endpoint, int64_t revision, uint64_t timeout, Error **reterr) {
        Pb__CompactionRequest request = PB__COMPACTION_REQUEST__INIT;
        _cleanup_free_ Error *why = NULL;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_KV "Compact",
                .message = &request.base,
                .deadline = deadline_after(timeout),
        };
        int r;

        request.revision = revision;
        request.physical = true;
        r = etcd_unary(c, q, &pb__compaction_response__descriptor, NULL, &why);
        if (r >= 0)
                return 1;
        if (why && strstr(why->text, "has been compacted"))
                return 0;
        return fail_with(reterr, r, why);
}

static ProtobufCBinaryData binary(const char *s) {
        return (ProtobufCBinaryData){ .len = strlen(s), .data = (uint8_t *) s };
}

static bool binary_is(ProtobufCBinaryData b, const char *s) {
        return b.len == strlen(s) && memcmp(b.data ?: (const uint8_t *) "", s, b.len) == 0;
}

static int put(EtcdClient *c, const char *endpoint, const char *key, const char *value, uint64_t deadline,
               Error **reterr) {
        Pb__PutRequest request = PB__PUT_REQUEST__INIT;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_KV "Put",
                .message = &request.base,
                .deadline = deadline,
        };

        request.key = binary(key);
        request.value = binary(value);
        return etcd_unary(c, q, &pb__put_response__descriptor, NULL, reterr);
}

static int range(EtcdClient *c, const char *endpoint, const Pb__RangeRequest *request, uint64_t deadline,
                 Pb__RangeResponse **ret, Error **reterr) {
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_KV "Range",
                .message = &request->base,
                .deadline = deadline,
        };

        return etcd_unary(c, q, &pb__range_response__descriptor, ret, reterr);
}

int etcd_put_and_read(EtcdClient *c, const char *endpoint, const char *key, const char *value, uint64_t timeout,
                      Error **reterr) {
        Pb__RangeRequest request = PB__RANGE_REQUEST__INIT;
        _cleanup_message_ Pb__RangeResponse *answer = NULL;
        uint64_t deadline = deadline_after(timeout);
        int r;

        r = put(c, endpoint, key, value, deadline, reterr);
        if (r < 0)
                return r;

        request.key = binary(key);
        r = range(c, endpoint, &request, deadline, &answer, reterr);
        if (r < 0)
                return r;
        if (answer->n_kvs != 1 || !binary_is(answer->kvs[0]->key, key) || !binary_is(answer->kvs[0]->value, value))
                return fail(reterr, -EREMOTEIO, "Range at %s: '%s' does not have the value that was just written",
                            endpoint, key);
        return 0;
}

/* ---- a key that exists ---- */

static char *to_hex(ProtobufCBinaryData b) {
        char *hex = xmalloc(b.len * 2 + 1);

        hex_encode(b.data, b.len, hex);
        return hex;
}

static int from_hex(const char *hex, ProtobufCBinaryData *ret) {
        size_t n = strlen(hex) / 2;

        ret->data = xmalloc(n + 1);
        for (ret->len = 0; ret->len < n; ret->len++)
                if (sscanf(hex + ret->len * 2, "%2hhx", ret->data + ret->len) != 1)
                        return -EINVAL;
        return 0;
}

int etcd_key_revision(EtcdClient *c, const char *endpoint, const char *key, uint64_t timeout, int64_t *ret,
                      Error **reterr) {
        Pb__RangeRequest request = PB__RANGE_REQUEST__INIT;
        _cleanup_message_ Pb__RangeResponse *answer = NULL;
        int r;

        request.key = binary(key);
        request.keys_only = request.serializable = true;
        r = range(c, endpoint, &request, deadline_after(timeout), &answer, reterr);
        if (r < 0)
                return r;
        if (answer->n_kvs != 1)
                return fail(reterr, -ENOENT, "Range at %s: '%s' was not found", endpoint, key);

        *ret = answer->kvs[0]->mod_revision;
        return 0;
}

int etcd_count_keys(EtcdClient *c, const char *endpoint, uint64_t timeout, int64_t *ret, Error **reterr) {
        Pb__RangeRequest request = PB__RANGE_REQUEST__INIT;
        _cleanup_message_ Pb__RangeResponse *answer = NULL;
        int r;

        request.key = request.range_end = (ProtobufCBinaryData){ .len = 1, .data = (uint8_t *) "" }; /* all keys */
        request.count_only = request.serializable = true;
        r = range(c, endpoint, &request, deadline_after(timeout), &answer, reterr);
        if (r < 0)
                return r;

        if (answer->count < 0)
                return etcd_malformed(endpoint, ETCD_KV "Range", "a negative count", reterr);
        *ret = answer->count;
        return 0;
}

int etcd_find_key(EtcdClient *c, const char *endpoint, uint64_t timeout, char **ret_key, int64_t *ret_revision,
                  Error **reterr) {
        Pb__RangeRequest request = PB__RANGE_REQUEST__INIT;
        _cleanup_message_ Pb__RangeResponse *answer = NULL;
        int r;

        request.key = request.range_end = (ProtobufCBinaryData){ .len = 1, .data = (uint8_t *) "" }; /* all keys */
        request.limit = 1;
        request.keys_only = true;
        r = range(c, endpoint, &request, deadline_after(timeout), &answer, reterr);
        if (r < 0)
                return r;
        if (!answer->header)
                return etcd_malformed(endpoint, ETCD_KV "Range", "no header", reterr);
        *ret_revision = answer->header->revision;
        *ret_key = answer->n_kvs > 0 ? to_hex(answer->kvs[0]->key) : NULL;
        return 0;
}

int etcd_has_key(EtcdClient *c, const char *endpoint, const char *key, int64_t revision, uint64_t timeout,
                 Error **reterr) {
        Pb__RangeRequest request = PB__RANGE_REQUEST__INIT;
        _cleanup_message_ Pb__RangeResponse *answer = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = from_hex(key, &request.key);
        if (r >= 0) {
                request.revision = revision;
                request.keys_only = true;
                r = range(c, endpoint, &request, deadline_after(timeout), &answer, &why);
        }
        free(request.key.data);
        if (r >= 0)
                return answer->n_kvs > 0;
        if (why && strstr(why->text, "has been compacted"))
                return 1;
        if (why && strstr(why->text, "is a future revision"))
                return 0;
        return fail_with(reterr, r, why);
}

int etcd_delete(EtcdClient *c, const char *endpoint, const char *key, uint64_t timeout, Error **reterr) {
        Pb__DeleteRangeRequest request = PB__DELETE_RANGE_REQUEST__INIT;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = ETCD_KV "DeleteRange",
                .message = &request.base,
                .deadline = deadline_after(timeout),
        };

        request.key = binary(key);
        return etcd_unary(c, q, &pb__delete_range_response__descriptor, NULL, reterr);
}

/* ---- metrics ---- */

static int read_metrics(EtcdClient *c, const char *endpoint, uint64_t timeout, char **ret, Error **reterr) {
        uint64_t deadline = deadline_after(timeout);
        GrpcChannel *channel;
        int r;

        r = etcd_channel(c, endpoint, deadline, &channel, reterr);
        if (r < 0)
                return r;
        r = grpc_get(channel, "/metrics", deadline, c->cancel_fd, ret, reterr);
        if (r < 0)
                etcd_channel_failed(c, endpoint);
        return r;
}

static int find_metric(const char *text, const char *endpoint, const char *name, double *ret, Error **reterr) {
        for (const char *line = text; line && *line; line = strchr(line, '\n')) {
                line += *line == '\n';
                if (strncmp(line, name, strlen(name)) == 0 && line[strlen(name)] == ' ') {
                        *ret = strtod(line + strlen(name), NULL);
                        return 0;
                }
        }
        return fail(reterr, -ENODATA, "/metrics at %s: %s was not found", endpoint, name);
}

/* The lines are etcd_network_active_peers{Local="ID",Remote="ID"} 0 or 1. */
static void find_active_peers(const char *text, EtcdMetrics *metrics) {
        static const char name[] = "\netcd_network_active_peers{";

        for (const char *line = strstr(text, name); line; line = strstr(line + 1, name)) {
                char remote[17], active[2];

                if (sscanf(line + strlen(name), "Local=\"%*16[0-9a-f]\",Remote=\"%16[0-9a-f]\"} %1[1-9]", remote,
                           active) == 2 &&
                    metrics->n_active_peers < ELEMENTSOF(metrics->active_peers))
                        metrics->active_peers[metrics->n_active_peers++] = strtoull(remote, NULL, 16);
        }
}

static uint64_t bytes_of(double value) {
        return value > 0 && value < (double) INT64_MAX ? (uint64_t) value : 0;
}

int etcd_metrics(EtcdClient *c, const char *endpoint, uint64_t timeout, EtcdMetrics *ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        double quota, size, applied, syncs, seconds;
        const char *version;
        int r;

        r = read_metrics(c, endpoint, timeout, &text, reterr);
        if (r < 0)
                return r;

        r = find_metric(text, endpoint, "etcd_server_quota_backend_bytes", &quota, reterr);
        if (r < 0)
                return r;

        r = find_metric(text, endpoint, "etcd_mvcc_db_total_size_in_bytes", &size, reterr);
        if (r < 0)
                return r;

        *ret = (EtcdMetrics){ .quota = bytes_of(quota), .size = bytes_of(size) };
        find_active_peers(text, ret);
        version = strstr(text, "\netcd_server_version{");
        if (version)
                (void) sscanf(version, " etcd_server_version{server_version=\"%31[0-9a-z.+-]", ret->version);
        if (find_metric(text, endpoint, "etcd_server_proposals_applied_total", &applied, NULL) >= 0)
                ret->applied_index = bytes_of(applied);
        if (find_metric(text, endpoint, "etcd_disk_wal_fsync_duration_seconds_count", &syncs, NULL) >= 0 &&
            find_metric(text, endpoint, "etcd_disk_wal_fsync_duration_seconds_sum", &seconds, NULL) >= 0) {
                ret->wal_syncs = bytes_of(syncs);
                ret->wal_sync_usec = bytes_of(seconds * USEC_PER_SEC);
        }
        return 0;
}

static int request_auth_status(EtcdClient *c, const char *endpoint, uint64_t timeout, uint64_t *ret, Error **reterr) {
        _cleanup_message_ Pb__AuthStatusResponse *answer = NULL;
        Pb__AuthStatusRequest request = PB__AUTH_STATUS_REQUEST__INIT;
        EtcdRequest q = {
                .endpoint = endpoint,
                .method = "etcdserverpb.Auth/AuthStatus",
                .message = &request.base,
                .deadline = deadline_after(timeout),
        };
        int r;

        r = etcd_unary(c, q, &pb__auth_status_response__descriptor, &answer, reterr);
        if (r < 0)
                return r;

        *ret = answer->auth_revision;
        return 0;
}

int etcd_auth_revision(EtcdClient *c, const char *endpoint, bool use_raft, uint64_t timeout, uint64_t *ret,
                       Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        _cleanup_free_ char *text = NULL;
        double revision = 0;
        int r;

        r = read_metrics(c, endpoint, timeout, &text, &why);
        if (r >= 0)
                r = find_metric(text, endpoint, "etcd_debugging_auth_revision", &revision, &why);
        if (r >= 0) {
                *ret = bytes_of(revision);
                return 0;
        }
        if (!use_raft || r == -ECANCELED || r == -ETIMEDOUT)
                return fail_with(reterr, r, why);

        return request_auth_status(c, endpoint, timeout, ret, reterr);
}
