/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "roster-file.h"

#include <assert.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "notes.h"
#include "protocol/roster.h"
#include "work.h"

RosterHost host_to_record(const Host *h) {
        return (RosterHost){
                .address = h->address,
                .hostname = h->facts.hostname ?: h->hostname,
                .name = h->name,
                .number = h->number,
                .peer_url = h->peer_url,
                .client_url = h->client_url,
                .member_id = h->member_id,
                .member = host_is_member(h),
                .lost = host_is_lost(h),
                .leaves = host_leaves(h),
        };
}

/* The record borrows from the roster. */
static void make_record(const Work *w, RosterRecord *ret) {
        RosterHost *hosts = pool_calloc(&ret->pool, w->roster.n_hosts, sizeof(RosterHost));

        ret->cluster_id = w->roster.cluster_id;
        ret->examined_cluster_id = w->roster.examined_cluster_id;
        ret->election_timeout_usec = roster_election_timeout(&w->roster);
        ret->baseline = w->roster.baseline;
        ret->decided = w->roster.decided;
        ret->entry = w->roster.entry;
        ret->notes = pool_take_json(&ret->pool, notes_for_takeover(w));
        ret->hosts = hosts;
        FOREACH_HOST (h, w, HOSTS_ALL)
                hosts[ret->n_hosts++] = host_to_record(h);
}

int work_save_plan(Work *w, Error **reterr) {
        _cleanup_free_ char *path = format("%s/plan.json", w->dir);
        _cleanup_(roster_record_done) RosterRecord record = {};

        assert(w->roster.cluster_id);

        make_record(w, &record);

        return roster_record_save(path, &record, reterr);
}

int work_portable_plan(Work *w, json_t **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/job.json", w->dir), *trust = work_trust_path(w), *authorities = NULL;
        _cleanup_(roster_record_done) RosterRecord record = {};
        _cleanup_(job_record_done) JobRecord job = {};
        int r;

        make_record(w, &record);

        r = job_record_load(path, &job, reterr);
        if (r == -ENOENT)
                return fail(reterr, r, "%s does not exist", path);
        if (r < 0)
                return r;

        r = read_file(trust, PEM_SIZE_MAX, /* follow= */ false, &authorities, NULL);
        if (r < 0)
                return fail_to_read(reterr, r, trust, PEM_SIZE_MAX);

        const Requester requester = job_record_requester(&job);

        *ret = portable_plan_write(&(PortablePlan){
                .coordinator = work_this_host(w)->address,
                .job = job.order,
                .plan = record,
                .authorities = authorities,
                .revert = w->revert == REVERT_GOES,
                .reverted_by = job.revert ? &requester : NULL,
        });
        return 0;
}

static HostRole role_of(const RosterHost *stored, unsigned joins) {
        if (stored->leaves)
                return stored->member ? ROLE_LEAVING : ROLE_LEFT;
        if (joins > 0)
                return ROLE_JOINING;
        return stored->member ? ROLE_MEMBER : ROLE_BYSTANDER;
}

static int add_stored_host(Work *w, const RosterHost *stored) {
        Host *h;

        if (!stored->address || address_check(stored->address) < 0)
                return -EBADMSG;

        h = work_add_host(w, stored->address, stored->name, stored->number, stored->peer_url, stored->client_url,
                          stored->member_id);

        /* A new node may have the address of the member that leaves. */
        h->joins = stored->leaves ? 0 : request_position_of(w->request, stored->address);
        h->role = role_of(stored, h->joins);
        host_set_lost(h, stored->lost);
        h->hold = HOLD_LOCKED; /* the record does not say how far the job came */
        h->hostname = copy_or_null(stored->hostname);
        return 0;
}

int work_take_roster(Work *w, const RosterRecord *record, const char *source, Error **reterr) {
        int r;

        if (!record->cluster_id)
                return fail(reterr, -EBADMSG, "%s is damaged", source);
        roster_set_cluster_id(&w->roster, record->cluster_id);

        w->roster.decided = record->decided;
        w->roster.examined_cluster_id = record->examined_cluster_id;
        w->roster.baseline = json_incref((json_t *) record->baseline);
        w->roster.notes = json_incref((json_t *) record->notes);
        w->roster.saved_election_usec = record->election_timeout_usec;

        r = work_drop_members(w, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < record->n_hosts; i++) {
                r = add_stored_host(w, record->hosts + i);
                if (r < 0)
                        return fail(reterr, r, "%s: host %zu is damaged", source, i + 1);
        }
        work_set_entry(w, record->entry);
        return 0;
}

int work_load_plan(Work *w, Error **reterr) {
        _cleanup_free_ char *path = format("%s/plan.json", w->dir);
        _cleanup_(roster_record_done) RosterRecord record = {};
        int r;

        r = roster_record_load(path, &record, reterr);
        if (r == -ENOENT)
                return fail(reterr, r, "%s does not exist", path);
        if (r < 0)
                return r;
        return work_take_roster(w, &record, path, reterr);
}
