/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Compares the users, roles and leases of a learner with the leader's.
 *
 * A learner answers no request about them, so the two hosts read their database files. Clients keep working meanwhile,
 * and the two files are never at the same raft index. The comparison therefore has rounds, and both readings of a round
 * are newer than those of the round before. A lease is granted once and revoked once, so it can appear to differ in
 * two rounds at most. */

#include "learner.h"

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "inspect/auth-revision.h"

#define ROUNDS 4U /* One more than needed, because a client may reuse a lease ID. */
#define COMMIT_TIMEOUT (30 * USEC_PER_SEC)
#define COMMIT_INTERVAL (30 * USEC_PER_MSEC) /* etcd commits its database every 100 ms by default. */

typedef struct Reading {
        Host *host;
        uint64_t after; /* The database has to contain a later raft entry than this one. */
        DatabaseAnswer database;
} Reading;

typedef struct Comparison {
        const char *key;
        Reading voter, learner;
        AuthOffset offset;

        /* What has differed in every round so far. */
        json_t *leases; /* an object whose keys are the IDs */
        bool auth_enabled;
} Comparison;

static void comparison_done(Comparison *c) {
        database_answer_done(&c->voter.database);
        database_answer_done(&c->learner.database);
        json_decref(c->leases);
}

/* etcd 3.4 updates the index in its database only with a write, so the round needs one. */
static int start_round(Work *w, void *userdata, Error **reterr) {
        Comparison *c = userdata;
        Host *leader;
        int r;

        r = cluster_mark(w, &c->voter.after, reterr);
        if (r < 0)
                return r;
        c->learner.after = c->voter.after;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        /* If the job does not use the leader's host, another voter serves. The preflight has compared the voters. */
        if (!c->voter.host && !host_is_lost(leader))
                c->voter.host = leader;
        FOREACH_HOST (h, w, HOSTS_VOTERS)
                if (!c->voter.host && !h->member_down)
                        c->voter.host = h;
        if (!c->voter.host)
                return fail(reterr, -EHOSTUNREACH, "no host of a voter is reachable");

        return etcd_put_and_read(w->etcd, leader->client_url, c->key, w->job, ETCD_TIMEOUT, reterr);
}

static int read_database(Work *w, void *userdata, Error **reterr) {
        Reading *reading = userdata;
        int r;

        database_answer_done(&reading->database);
        r = host_read_database(reading->host->client, &reading->database, reterr);
        if (r < 0)
                return r;
        if (reading->database.unreadable)
                return fail(reterr, -ENODATA, "%s: %s", reading->host->address, SHORT(reading->database.unreadable));
        if (reading->database.index <= reading->after)
                return fail(reterr, -EAGAIN, "%s: the etcd database file lacks the newest writes",
                            reading->host->address);
        return 0;
}

static bool is_uncommitted(int error) {
        return error == -EAGAIN;
}

/* Keeps the leases that only one of the two members has, and that also differed in all earlier rounds. */
static void compare_leases(Comparison *c) {
        char *const *a = c->voter.database.leases, *const *b = c->learner.database.leases;
        size_t n_a = strv_length(a), n_b = strv_length(b), i = 0, j = 0;
        json_t *differing = json_object();

        /* Nothing is known beyond the end of a truncated list. */
        while ((i < n_a || j < n_b) && i < DATABASE_LEASES_MAX && j < DATABASE_LEASES_MAX) {
                int order = i < n_a && j < n_b ? strcmp(a[i], b[j]) : (i == n_a) - (j == n_b);
                const char *id = order < 0 ? a[i] : b[j];

                i += order <= 0;
                j += order >= 0;
                if (order != 0 && (!c->leases || json_object_get(c->leases, id)))
                        (void) json_object_set_new(differing, id, json_boolean(order < 0));
        }

        json_decref(c->leases);
        c->leases = differing;
}

static int run_round(Work *w, Comparison *c, Error **reterr) {
        const Retry commit = { .timeout = COMMIT_TIMEOUT, .interval = COMMIT_INTERVAL, .is_transient = is_uncommitted };
        const DatabaseAnswer *voter = &c->voter.database, *learner = &c->learner.database;
        uint64_t voter_before = voter->auth_revision, learner_before = learner->auth_revision;
        int r;

        r = work_retry(w, &(Retry){ .timeout = GATE_TIMEOUT }, start_round, c, reterr);
        if (r < 0)
                return r;

        r = work_retry(w, &commit, read_database, &c->voter, reterr);
        if (r < 0)
                return r;

        r = work_retry(w, &commit, read_database, &c->learner, reterr);
        if (r < 0)
                return r;

        if (voter_before > 0) {
                auth_offset_narrow(&c->offset, voter_before, learner->auth_revision, /* second_is_later= */ true);
                auth_offset_narrow(&c->offset, voter->auth_revision, learner_before, /* second_is_later= */ false);
        }

        /* Enabling authentication does not change the auth revision. */
        c->auth_enabled = c->auth_enabled && voter->auth_enabled != learner->auth_enabled;
        compare_leases(c);
        return 0;
}

static int run_rounds(Work *w, Comparison *c, Error **reterr) {
        for (unsigned n = 0; n < ROUNDS; n++) {
                int r;

                r = run_round(w, c, reterr);
                if (r < 0)
                        return r;
                if (n > 0 && json_object_size(c->leases) == 0 && !c->auth_enabled)
                        break;
        }

        if (c->auth_enabled)
                return fail(reterr, -EUCLEAN, "authentication is enabled only on %s",
                            c->voter.database.auth_enabled ? c->voter.host->address : "the learner");
        if (json_object_size(c->leases) > 0) {
                void *first = json_object_iter(c->leases);

                return fail(reterr, -EUCLEAN, "the lease %s exists only on %s", SHORT(json_object_iter_key(first)),
                            json_is_true(json_object_iter_value(first)) ? c->voter.host->address : "the learner");
        }

        if (strv_length(c->voter.database.leases) >= DATABASE_LEASES_MAX)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, c->learner.host,
                           "Only the first %u leases of the learner were compared", DATABASE_LEASES_MAX);
        return 0;
}

/* The metrics can be read in much quicker succession than the files, so users rarely change between two readings. */
static int read_metrics(Work *w, void *userdata, Error **reterr) {
        Comparison *c = userdata;

        return auth_offset_measure(INSPECTOR(w), c->voter.host->client_url, c->learner.host->client_url,
                                   /* use_raft= */ false, &c->offset, reterr);
}

int learner_compare_database(Work *w, const char *key, Error **reterr) {
        _cleanup_(comparison_done) Comparison c = {
                .key = key, .learner.host = work_node(w), .offset = AUTH_OFFSET_UNKNOWN, .auth_enabled = true
        };
        _cleanup_free_ Error *why = NULL, *no_metrics = NULL;
        int r;

        r = run_rounds(w, &c, &why);
        if (r < 0 && r != -ENODATA && r != -EAGAIN)
                return fail_with(reterr, r, why);

        r = work_wait_out(w, read_metrics, &c, &no_metrics);
        if (r == -ECANCELED)
                return r;
        if (r < 0 && why)
                return fail(reterr, -ENODATA, "the users of the learner on %s cannot be compared: %s; %s",
                            c.learner.host->address, CAUSE(why, -ENODATA), CAUSE(no_metrics, r));
        if (auth_offset_proven(&c.offset) != 0)
                return fail(reterr, -EUCLEAN, "it has applied %s changes of users and roles than %s",
                            auth_offset_proven(&c.offset) < 0 ? "fewer" : "more", c.voter.host->address);

        if (why)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, c.learner.host,
                           "The leases of the learner were not compared: %s", CAUSE(why, -ENODATA));
        if (!auth_offset_is_exact(&c.offset))
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, c.learner.host,
                           "Users or roles changed too often to be compared exactly on the learner");
        return 0;
}
