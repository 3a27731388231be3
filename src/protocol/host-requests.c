/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-requests.h"

#include <assert.h>

#include "basic/error.h"

#define TIMEOUT_DEFAULT (180 * USEC_PER_SEC)

DEFINE_RECORD(HostCall, host_call,
        FIELD(job),
        FIELD(step),
        FIELD(by),
        FIELD(entry),
        FIELD(timeout, .empty = EMPTY_OMIT),
        FIELD(stops_at_once, .empty = EMPTY_OMIT),
        FIELD(part.offset, .empty = EMPTY_OMIT),
        FIELD(part.total, .empty = EMPTY_OMIT),
        FIELD_RECORD(admin, admin_user_answer),
        FIELD(host),
        FIELD(again, .empty = EMPTY_OMIT));

DEFINE_RECORD(LockRequest, lock_request,
        FIELD(coordinator),
        FIELD(plan),
        FIELD(instead_of),
        FIELD(reopen, .empty = EMPTY_OMIT));

DEFINE_RECORD(UnlockRequest, unlock_request,
        FIELD(outcome));

DEFINE_RECORD(TakeLockRequest, take_lock_request,
        FIELD(from),
        FIELD(coordinator));

DEFINE_RECORD(ReadHistoryRequest, read_history_request,
        FIELD(from));

DEFINE_RECORD(WriteHistoryRequest, write_history_request,
        FIELD(expect, .required = true),
        FIELD(result, .required = true),
        FIELD(keep),
        FIELD(lines, .required = true),
        FIELD(quiet),
        FIELD(judged),
        FIELD(verdict));

DEFINE_RECORD(NoteHistoryRequest, note_history_request,
        FIELD(expect, .required = true),
        FIELD(failure),
        FIELD(heard, .empty = EMPTY_OMIT),
        FIELD(served_without, .empty = EMPTY_OMIT),
        FIELD(rivals_last),
        FIELD(rivals_cluster_id),
        FIELD(verdict),
        FIELD(quiet),
        FIELD(rivals, .empty = EMPTY_OMIT),
        FIELD(caught_up),
        FIELD(in_line),
        FIELD(wake));

DEFINE_RECORD(DeliverRequest, deliver_request,
        FIELD(package),
        FIELD(digest));

DEFINE_RECORD(DescribeRequest, describe_request,
        FIELD(after_undo, .empty = EMPTY_OMIT));

DEFINE_RECORD(DescribeDeephavenRequest, describe_deephaven_request,
        FIELD(serving, .empty = EMPTY_OMIT),
        FIELD(coming, .empty = EMPTY_OMIT),
        FIELD(packaged, .empty = EMPTY_OMIT));

DEFINE_RECORD(ScriptOutputRequest, script_output_request,
        FIELD(script));

DEFINE_RECORD(SurveyRequest, survey_request,
        FIELD_LIST(peers, survey_peer, .empty = EMPTY_OMIT),
        FIELD_RECORD(listen, survey_listener),
        FIELD_RECORD(clients, survey_folders),
        FIELD(configure),
        FIELD(etcd),
        FIELD(account),
        FIELD(etcd_user),
        FIELD(etcd_group),
        FIELD(etcd_groups, .empty = EMPTY_OMIT),
        FIELD(etcd_pid, .empty = EMPTY_OMIT),
        FIELD(syncs),
        FIELD(after_undo, .empty = EMPTY_OMIT),
        FIELD(package, .empty = EMPTY_OMIT),
        FIELD(cnf, .empty = EMPTY_OMIT));

DEFINE_RECORD(ManageBackupsRequest, manage_backups_request,
        FIELD(action, .required = true),
        FIELD_RECORD(backup, stored_backup, .required = true),
        FIELD(held));

DEFINE_RECORD(StoreCopyRequest, store_copy_request,
        FIELD(configuration));

DEFINE_RECORD(FetchCopyRequest, fetch_copy_request,
        FIELD(configuration));

DEFINE_RECORD(RevokeKeyRequest, revoke_key_request,
        FIELD(address));

DEFINE_RECORD(StartProcessesRequest, start_processes_request,
        FIELD(names),
        FIELD(monitored, .empty = EMPTY_OMIT),
        FIELD(all),
        FIELD(member, .empty = EMPTY_OMIT));

DEFINE_RECORD(SetTimerRequest, set_timer_request,
        FIELD(node),
        FIELD_RECORD(schedule, schedule),
        FIELD_RECORD(removed_by, requester));

DEFINE_RECORD(GenerateRequest, generate_request,
        FIELD_RECORD(membership, membership_record, .flat = true),
        FIELD(servers),
        FIELD(cluster_id));

DEFINE_RECORD(UnpackRequest, unpack_request,
        FIELD_RECORD(membership, membership_record, .flat = true),
        FIELD(number),
        FIELD(values),
        FIELD(settings),
        FIELD(rehearsal, .empty = EMPTY_OMIT));

DEFINE_RECORD(TryUnpackRequest, try_unpack_request,
        FIELD_RECORD(unpack, unpack_request, .required = true),
        FIELD(cluster_id, .required = true),
        FIELD(without_clients));

DEFINE_RECORD(TryScriptsRequest, try_scripts_request,
        FIELD_RECORD(generate, generate_request, .required = true),
        FIELD(number, .required = true));

DEFINE_RECORD(ConfigureRequest, configure_request,
        FIELD_RECORD(membership, membership_record, .flat = true),
        FIELD(check, .empty = EMPTY_OMIT),
        FIELD(made),
        FIELD(values),
        FIELD(peer_trust),
        FIELD(client_trust),
        FIELD(clients, .empty = EMPTY_OMIT),
        FIELD(without),
        FIELD(renew, .empty = EMPTY_OMIT),
        FIELD(passwords),
        FIELD(etcd_cluster_id.from),
        FIELD(etcd_cluster_id.to));

DEFINE_RECORD(EnableRequest, enable_request,
        FIELD(stall_timeout),
        FIELD(peer_timeout, .empty = EMPTY_OMIT));

DEFINE_RECORD(PrepareDataDirectoryRequest, prepare_data_directory_request,
        FIELD(move_aside, .empty = EMPTY_OMIT),
        FIELD(joins, .empty = EMPTY_OMIT));

DEFINE_RECORD(DefragmentRequest, defragment_request,
        FIELD(check, .empty = EMPTY_OMIT));

DEFINE_RECORD(RenewRequest, renew_request,
        FIELD_RECORD(membership, membership_record, .flat = true),
        FIELD(phase),
        FIELD(superseded, .empty = EMPTY_OMIT),
        FIELD(any_issuer, .empty = EMPTY_OMIT),
        FIELD(number));

DEFINE_RECORD(RestoreRequest, restore_request,
        FIELD(action),
        FIELD(sha256),
        FIELD(cluster),
        FIELD(token),
        FIELD(copy),
        FIELD(bump),
        FIELD(keep_used, .empty = EMPTY_OMIT));

DEFINE_RECORD(TryMemberRequest, try_member_request,
        FIELD(staged_by),
        FIELD(own_data),
        FIELD(addresses),
        FIELD(user),
        FIELD(password),
        FIELD(writes),
        FIELD(shrinks),
        FIELD(clients),
        FIELD(peers),
        FIELD(without_login));

DEFINE_RECORD(PruneDataRequest, prune_data_request,
        FIELD(paths));

DEFINE_RECORD(ManageUnitRequest, manage_unit_request,
        FIELD(verb),
        FIELD(alone.cluster),
        FIELD(alone.member));

void host_call_add(json_t *request, const HostCall *call) {
        json_object_update_new(request, record_write(host_call_type(), call));
}

void host_call_drop_private(json_t *request) {
        (void) json_object_del(request, "admin");
        (void) json_object_del(request, "host");
        (void) json_object_del(request, "again");
}

uint64_t host_call_timeout(const HostCall *call) {
        return call->timeout ?: TIMEOUT_DEFAULT;
}

json_t *host_request_identity(const json_t *request) {
        json_t *copy = json_copy((json_t *) request);

        host_call_drop_private(copy);
        (void) json_object_del(copy, "by");
        (void) json_object_del(copy, "entry");
        (void) json_object_del(copy, "timeout");
        (void) json_object_del(copy, "stops_at_once");
        return copy;
}

/* In a request no number is negative, and every JSON value is an object. */
static int read_arguments(const RecordType *type, const json_t *json, Pool **pool, void *ret, Error **reterr) {
        int r;

        r = record_read(type, json, pool, ret, reterr);
        if (r < 0)
                return r;

        for (const Field *f = type->fields; f < type->fields + type->n_fields; f++) {
                const json_t *value = json_object_get(json, f->member);

                if (json_integer_value(value) < 0)
                        return fail(reterr, -EBADMSG, "\"%s\" is negative", f->member);
                if (f->type == FIELD_TYPE_JSON && value && !json_is_null(value) && !json_is_object(value))
                        return fail(reterr, -EBADMSG, "\"%s\" is not an object", f->member);
        }
        return 0;
}

static int read_request(const char *method, const json_t *json, HostRequest *ret, Error **reterr) {
        int r;

        r = record_read(host_call_type(), json, &ret->pool, &ret->call, reterr);
        if (r < 0)
                return r;

#define READ(name, function)                                                                                           \
        if (streq(method, #name))                                                                                      \
                return read_arguments(function##_request_type(), json, &ret->pool, &ret->function, reterr);
        HOST_REQUESTS(READ)
#undef READ
        return 0;
}

int host_request_read(const char *method, const json_t *json, HostRequest *ret, Error **reterr) {
        int r;

        assert(method);
        assert(ret);

        *ret = (HostRequest){};
        r = read_request(method, json, ret, reterr);
        if (r == -EBADMSG)
                return fail_prefix(reterr, -EINVAL, "an argument of %s is invalid", method);
        return r;
}

void host_request_done(HostRequest *request) {
        pool_free(request->pool);
        *request = (HostRequest){};
}
