/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Compares the voters' data by HashKV, and their users and roles by the auth revision. */

#include "gather.h"

#include "auth-revision.h"
#include "basic/error.h"
#include "hazards.h"
#include "systemd/host-state.h"

#define ROUNDS 4U
#define HASH_BYTES_PER_SEC (20U << 20) /* what a slow disk still reads */
#define PRELOAD_SIZE_MIN (16U << 20)   /* A smaller database is read quickly even from the disk. */

typedef struct Hashed {
        ViewMember *member;
        EtcdHash hash;
        int64_t auth_offset; /* from the auth revision of the first voter */
        bool lacks;          /* it has applied the entries of that revision, and does not have the revision */
} Hashed;

typedef struct Round {
        int64_t revision; /* 0: each voter's newest */
        uint64_t index;   /* a raft index that includes the revision */
        Hashed *voters;
        size_t n;
} Round;

static int find_newest_revision(const Inspector *in, Round *round, Error **reterr) {
        for (size_t i = 0; i < round->n; i++) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                int r;

                r = etcd_status(in->etcd, round->voters[i].member->endpoint, ETCD_TIMEOUT, &status, reterr);
                if (r < 0)
                        return r;

                if (status.revision > round->revision)
                        round->revision = status.revision;
                if (status.raft_index > round->index)
                        round->index = status.raft_index;
        }
        return 0;
}

/* Waits until the voter has the revision. etcd counts an entry as applied a moment before its revision shows, so only a
 * lack that lasts is one. */
static int wait_for_revision(const Inspector *in, const Round *round, Hashed *voter, Error **reterr) {
        uint64_t deadline = now_boot() + 2 * USEC_PER_SEC;

        for (;;) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                int r;

                r = etcd_status(in->etcd, voter->member->endpoint, ETCD_TIMEOUT, &status, reterr);
                if (r < 0)
                        return r;
                if (status.revision >= round->revision)
                        return 0;

                if (now_boot() >= deadline) {
                        if (status.raft_applied_index < round->index)
                                return fail(reterr, -EAGAIN, "%s is behind the others", member_label(voter->member));
                        voter->lacks = true;
                        return 0;
                }

                r = sleep_or_cancel(in->cancel_fd, POLL_INTERVAL / 10);
                if (r < 0)
                        return r;
        }
}

uint64_t hash_timeout(uint64_t db_size) {
        return ETCD_TIMEOUT + db_size / HASH_BYTES_PER_SEC * USEC_PER_SEC;
}

/* HashKV blocks a member's writes while it runs. That takes many times as long if the kernel has evicted the
 * database from the page cache, so each member first reads it with a request that blocks nothing. */
static int preload_databases(const Inspector *in, const View *v, const Round *round, Error **reterr) {
        uint64_t size = view_db_size(v);

        if (size < PRELOAD_SIZE_MIN)
                return 0;

        for (const Hashed *voter = round->voters; voter < round->voters + round->n; voter++) {
                int r;

                r = etcd_read_database(in->etcd, voter->member->endpoint, hash_timeout(size), reterr);
                if (r < 0 && r != -EOPNOTSUPP)
                        return r;
        }
        return 0;
}

static int hash_voters(const Inspector *in, const View *v, Round *round, Error **reterr) {
        uint64_t timeout = hash_timeout(view_db_size(v));
        const EtcdHash *first = NULL;

        for (Hashed *voter = round->voters; voter < round->voters + round->n; voter++) {
                int r;

                voter->lacks = false;
                r = round->revision > 0 ? wait_for_revision(in, round, voter, reterr) : 0;
                if (r < 0)
                        return r;
                if (voter->lacks)
                        continue;

                r = etcd_hash_kv(in->etcd, voter->member->endpoint, round->revision, timeout, &voter->hash, reterr);
                if (r < 0)
                        return r;

                first = first ?: &voter->hash;
                if (voter->hash.compact_revision != first->compact_revision)
                        return fail(reterr, -EAGAIN, "the voters have compacted their history to different revisions");
                if (round->revision == 0 && voter->hash.revision != first->revision)
                        return fail(reterr, -EAGAIN, "clients wrote while the voters' data was compared");
        }
        return 0;
}

static int compare_auth(const Inspector *in, const View *v, Round *round, Error **reterr) {
        bool use_raft = true;

        FOREACH_VIEW_MEMBER (m, v)
                if (!member_answers(m) || version_same_minor(m->status.version, "3.4.0"))
                        use_raft = false;

        for (Hashed *voter = round->voters + 1; voter < round->voters + round->n; voter++) {
                AuthOffset offset = AUTH_OFFSET_UNKNOWN;
                int r;

                r = auth_offset_measure(in, round->voters[0].member->endpoint, voter->member->endpoint, use_raft,
                                        &offset, reterr);
                if (r < 0)
                        return r;

                voter->auth_offset = auth_offset_proven(&offset);
        }
        return 0;
}

static bool keys_agree(const Hashed *a, const Hashed *b) {
        return a->lacks == b->lacks && (a->lacks || a->hash.hash == b->hash.hash);
}

static bool agree(const Hashed *a, const Hashed *b) {
        return keys_agree(a, b) && a->auth_offset == b->auth_offset;
}

static size_t count_agreeing(const Round *round, const Hashed *voter) {
        size_t n = 0;

        for (size_t i = 0; i < round->n; i++)
                n += agree(round->voters + i, voter);
        return n;
}

static void judge_voters(const Round *round) {
        const Hashed *majority = NULL;

        for (size_t i = 0; i < round->n; i++)
                if (count_agreeing(round, round->voters + i) > round->n / 2)
                        majority = round->voters + i;

        for (const Hashed *voter = round->voters; voter < round->voters + round->n; voter++) {
                if (!majority)
                        voter->member->data = DATA_DISPUTED;
                else
                        voter->member->data = agree(voter, majority) ? DATA_AGREES : DATA_DIFFERS;
        }
}

/* etcd refuses to hash at the revision to which it has compacted, which on an idle cluster is the newest. So every
 * other round names no revision. */
static int run_round(const Inspector *in, View *v, unsigned number, Round *round, Error **reterr) {
        int r;

        r = preload_databases(in, v, round, reterr);
        if (r < 0)
                return r;

        round->revision = 0;
        if (number % 2 == 0) {
                r = find_newest_revision(in, round, reterr);
                if (r < 0)
                        return r;
        }

        r = hash_voters(in, v, round, reterr);
        if (r < 0)
                return r;

        v->cluster.data_revision = round->revision ?: round->voters[0].hash.revision;
        v->cluster.keys_agree = true;
        for (size_t i = 1; i < round->n; i++)
                if (!keys_agree(round->voters, round->voters + i))
                        v->cluster.keys_agree = false;

        /* If the users cannot be compared, the voters are still judged by their keys. */
        r = compare_auth(in, v, round, &v->cluster.data_error);
        if (r == -ECANCELED)
                return r;

        judge_voters(round);
        return 0;
}

int inspect_data(const Inspector *in, View *v) {
        _cleanup_free_ Hashed *voters = xcalloc(v->cluster.n_members + 1, sizeof(Hashed));
        Round round = { .voters = voters };
        int r;

        FOREACH_VIEW_MEMBER (m, v)
                if (!m->learner && member_works(m))
                        voters[round.n++].member = m;
        if (round.n < 2)
                return 0;

        for (unsigned number = 0; number < ROUNDS; number++) {
                _cleanup_free_ Error *why = NULL;

                free(TAKE_PTR(v->cluster.data_error));
                r = run_round(in, v, number, &round, &why);
                if (r >= 0 || r == -ECANCELED)
                        return r;

                v->cluster.data_error = error_copy(CAUSE(why, r));
                if (r == -ETIMEDOUT)
                        break;

                r = sleep_or_cancel(in->cancel_fd, number * POLL_INTERVAL);
                if (r < 0)
                        return r;
        }
        return 0;
}
