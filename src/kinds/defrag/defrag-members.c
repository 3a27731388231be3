/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* One member after the other is stopped, defragmented and started, as the vendor's page "Defragment an etcd node" has
 * it. Its host does all three in one call, so the member comes back even if this worker does not. */

#include <inttypes.h>

#include "basic/error.h"
#include "defrag.h"
#include "engine/cluster/cluster.h"
#include "engine/cluster/rolling-restart.h"
#include "engine/forecast.h"
#include "engine/notes.h"
#include "engine/steps/trial.h"

#define SLOW_BYTES_PER_SEC (2 * MIB) /* for the deadline */
#define BYTES_PER_SEC (50 * MIB)     /* for the forecast */
#define SIZE_TEXT_MAX 32U

static bool is_chosen(const Work *w, const Host *h) {
        return host_is_member(h) && !host_is_lost(h) && !h->spared;
}

static unsigned count_chosen(const Work *w) {
        unsigned n = 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS)
                n += is_chosen(w, h);
        return n;
}

static int check_host(Work *w, Host *h, Error **reterr) {
        return host_defragment(h->client, w->job, w->step->name, &(DefragmentRequest){ .check = true },
                               w->config->step_timeout_usec, reterr);
}

static int defrag_check_apply(Work *w, Error **reterr) {
        int r;

        r = on_hosts(w, is_chosen, check_host, reterr);
        if (r < 0)
                return r;

        return trial_pass(w, &(Trial){ .wanted = is_chosen, .start_only = true }, reterr);
}

const Step step_defrag_check = {
        .name = "defrag-check",
        .title = "Checking that each member can be defragmented and restarted",
        .asks = CHANGES_MEMBERS,
        .refuses = true,
        .apply = defrag_check_apply,
};

static bool wanted(Work *w, const Host *h) {
        return is_chosen(w, h);
}

static int defrag_host(Work *w, Host *h, Error **reterr) {
        uint64_t timeout = w->config->step_timeout_usec + w->db_size / SLOW_BYTES_PER_SEC * USEC_PER_SEC;

        return host_defragment(h->client, w->job, w->step->name, &(DefragmentRequest){}, timeout, reterr);
}

static int find_largest(Work *w, void *userdata, Error **reterr) {
        uint64_t *ret = userdata;

        *ret = 0;
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(etcd_status_done) EtcdStatus status = {};
                int r;

                r = etcd_status(w->etcd, h->client_url, ETCD_TIMEOUT, &status, reterr);
                if (r < 0)
                        return r;
                if (status.db_size > *ret)
                        *ret = status.db_size;
        }
        return 0;
}

static const char *format_size(uint64_t bytes, char ret[static SIZE_TEXT_MAX]) {
        if (bytes < MIB)
                (void) snprintf(ret, SIZE_TEXT_MAX, "%" PRIu64 " KiB", bytes >> 10);
        else
                (void) snprintf(ret, SIZE_TEXT_MAX, "%.1f MiB", (double) bytes / MIB);
        return ret;
}

static int defrag_apply(Work *w, Error **reterr) {
        char before[SIZE_TEXT_MAX], after[SIZE_TEXT_MAX];
        uint64_t largest;
        int r;

        r = cluster_rolling_stop(w, w->step->name, wanted, defrag_host, reterr);
        if (r < 0)
                return r;

        r = cluster_persist(w, find_largest, &largest, reterr);
        if (r < 0)
                return r;

        return note_summary(w, reterr, "defragmented %u of %zu members; the largest database went from %s to %s",
                            count_chosen(w), work_members(w), format_size(w->db_size, before),
                            format_size(largest, after));
}

static void defrag_foresee(Work *w, StepForecast *f) {
        unsigned copying = 1 + (unsigned) (w->db_size / BYTES_PER_SEC);

        f->restarts = CHANGES_MEMBERS;
        f->seconds = count_chosen(w) * copying;
        if (restart_stops_writes(work_members(w), work_members(w)))
                f->outage_seconds = count_chosen(w) * (copying + 1 + forecast_pause_seconds(w));
        f->why = "each member is stopped while a copy of its database is defragmented; the leader comes last, after it "
                 "has transferred the leadership";
}

const Step step_defrag = {
        .name = "defrag",
        .title = "Defragmenting one member at a time",
        .asks = CHANGES_MEMBERS,
        .undoes = "every member is started again, with its old database or the defragmented one",
        .foresee = defrag_foresee,
        .point_of_no_return = true,
        .apply = defrag_apply,
        .happened = happened_only_if_logged,
};
