/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A former member's key is revoked after the job's last step. A removal that is rolled back must keep the key, and a
 * leaving member that has taken the job over needs the key until every host is unlocked. A finished removal cannot be
 * rolled back. The members' own keys stay on the former member, so that they can still deliver its order. */

#include "former-access.h"

#include "basic/fs.h"
#include "disk/login-keys.h"
#include "remote/host-call.h"

typedef struct Revocation {
        char **revoked, **missed; /* addresses of hosts */
        Error *cause;             /* of the first host that has answered with a failure */
} Revocation;

static void revocation_done(Revocation *r) {
        strv_free(r->revoked);
        strv_free(r->missed);
        free(r->cause);
}

/* A host that setup has prepared accepts the others' keys even while it keeps its earlier login. */
static bool was_set_up(void) {
        return path_exists(LOGIN_IDENTITY_FILE) != 0;
}

static int revoke_on(const Work *w, Host *h, const char *address, Error **reterr) {
        _cleanup_(changed_answer_done) ChangedAnswer answer = {};
        _cleanup_json_ json_t *json = NULL;
        json_t *request;
        int r;

        if (host_is_lost(h) || !h->client)
                return -EHOSTUNREACH;

        request = revoke_key_request_write(&(RevokeKeyRequest){ .address = address });
        host_call_add(request, &(HostCall){ .job = w->job });

        r = host_client_call(h->client, HOST_METHOD(RevokeKey), request, CALL_TIMEOUT, &json, reterr);
        if (r < 0)
                return r;

        r = changed_answer_read(json, &answer, NULL);
        if (r < 0)
                return r;

        return answer.changed;
}

static void revoke_on_hosts(Work *w, const char *address, Revocation *ret) {
        FOREACH_HOST (h, w, HOSTS_ALL) {
                _cleanup_free_ Error *why = NULL;
                int r;

                if (streq(h->address, address))
                        continue;

                r = revoke_on(w, h, address, &why);
                if (r == -EREMOTEIO && !ret->cause)
                        ret->cause = TAKE_PTR(why);
                if (r < 0)
                        strv_append(&ret->missed, h->address);
                if (r > 0)
                        strv_append(&ret->revoked, h->address);
        }
}

/* A job does not talk to nodes that wait for their addition, but they accept the key too. */
static void add_waiting_nodes(Work *w, char *const *members, const char *address, Revocation *ret) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys keys = {};
        _cleanup_(history_done) History history = {};

        if (login_file_open(login_account(w->config), /* create= */ false, &file, NULL) < 0 ||
            login_keys_parse(file.text, &keys) < 0 || history_load(HISTORY_PATH, &history, NULL) < 0)
                return;

        FOREACH_ITEM (key, &keys, items) {
                if (streq(key->address, address) || strv_contains(members, key->address) ||
                    work_find_host(w, key->address) || !login_key_waits(key, &history))
                        continue;
                strv_append(&ret->missed, key->address);
        }
}

static void revoke_old_member(Work *w, char *const *members, Tasks *left) {
        _cleanup_(revocation_done) Revocation result = {};
        _cleanup_free_ char *revoked = NULL, *missed = NULL;
        const char *old = w->request->old;

        revoke_on_hosts(w, old, &result);
        if (!result.revoked && !result.cause && !was_set_up())
                return;

        add_waiting_nodes(w, members, old, &result);
        revoked = strv_join(result.revoked, ", ");
        missed = strv_join(result.missed, ", ");
        if (result.revoked)
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "The ssh key of %s was revoked on %s", old, revoked);
        if (result.cause)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "The ssh key of %s may still give access to %s", old,
                           result.cause);
        if (result.missed)
                tasks_add(left, "revoke", format("Revoke the ssh key of %s, which %s may still accept", old, missed),
                          format("dhetcd setup --remove %s", old));
}

/* Adds tasks for the hosts that have left and keep their keys. An addition that was undone is usually tried again, and
 * the hosts that a rescue or restore leaves out exchange their history with this side when they return. */
static void leave_kept_keys(Work *w, char *const *members, Tasks *left) {
        _cleanup_(history_done) History history = {};
        _cleanup_strv_ char **gone = NULL;
        _cleanup_free_ char *words = NULL;

        FOREACH_HOST (h, w, HOSTS_ALL)
                if (h->number > 0 && !strv_contains(members, h->address))
                        strv_append(&gone, h->address);

        /* The roster of a rescue has only the survivor. */
        (void) (history_load(HISTORY_PATH, &history, NULL) < 0);
        FOREACH_ITEM (host, &history.last, hosts)
                if (streq(host->left_by, w->job) && !strv_contains(members, host->address))
                        strv_append_once(&gone, host->address);

        words = strv_join(gone, " ");
        if (gone)
                tasks_add(left, "revoke", xstrdup("Revoke the ssh keys of the hosts that have left"),
                          format("dhetcd setup --remove %s", words));
}

/* This host still logs in to a former member, so its addition works although its own key was revoked. */
static void leave_missing_keys(Work *w, char *const *members, Tasks *left) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys keys = {};
        _cleanup_strv_ char **missing = NULL;
        _cleanup_free_ char *words = NULL;

        if (login_file_open(login_account(w->config), /* create= */ false, &file, NULL) < 0 ||
            login_keys_parse(file.text, &keys) < 0)
                return;

        STRV_FOREACH (node, w->request->nodes) {
                bool has_key = address_is_local(*node) > 0; /* No host needs its own key. */

                FOREACH_ITEM (key, &keys, items)
                        has_key = has_key || streq(key->address, *node);
                if (!has_key && strv_contains(members, *node))
                        strv_append(&missing, *node);
        }

        words = strv_join(missing, " ");
        if (missing)
                tasks_add(left, "setup",
                          format("This host has no ssh key of %s. Set one up, so that jobs can be run there", words),
                          format("dhetcd setup %s", words));
}

void former_access_end(Work *w, char *const *members, Tasks *left) {
        const char *old = w->request->kind->removes ? w->request->old : NULL;

        /* A removal that has gone forward is final, even if etcd does not answer now. */
        if (old && !work_replaces_in_place(w) &&
            (members ? !strv_contains(members, old) : !txn_is_back(w->transaction)))
                revoke_old_member(w, members, left);
        else if (members && was_set_up())
                leave_kept_keys(w, members, left);
        if (job_adds_members(w->request->kind) && was_set_up())
                leave_missing_keys(w, members, left);
}
