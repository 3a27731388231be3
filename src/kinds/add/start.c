/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: enable_dh_etcd_systemd.sh on the new node. */

#include "add.h"
#include "basic/advice.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "inspect/rejection.h"

/* etcd is ready only once it has its data. As long as that arrives, the time for the transfer counts. */
static uint64_t start_timeout(const Config *config) {
        return config->step_timeout_usec + config->sync_timeout_usec;
}

int start_node(Work *w, Host *node, Error **reterr) {
        const EnableRequest request = {
                .stall_timeout = (int64_t) w->config->step_timeout_usec,
                .peer_timeout = (int64_t) work_patience(w),
        };

        return host_enable(node->client, w->job, w->step->name, &request, start_timeout(w->config), reterr);
}

/* Puts a member's reason for rejecting the node in front of the node's own failure, which only follows from it. */
static int explain_by_members(Work *w, const Host *node, int error, Error **reterr) {
        FOREACH_HOST (h, w, HOSTS_VOTERS) {
                _cleanup_strv_ char **journal = NULL;
                _cleanup_free_ Error *rejection = NULL;

                if (host_is_lost(h) || rejection_read_journal(h->client, &journal) < 0)
                        continue;

                rejection = rejection_describe(h->address, journal, node->address, &node->facts, &(View){});
                if (rejection)
                        return fail(reterr, error, "a member rejects the new node. %s. The node's own failure: %s",
                                    rejection, CAUSE(reterr ? *reterr : NULL, error),
                                    advise_on(node->address,
                                              "A peer certificate must contain the address from which its host "
                                              "connects. To find that address, run",
                                              "ip route get %s", h->address));
        }
        return error;
}

static int start_apply(Work *w, Error **reterr) {
        Host *node = work_node(w);
        int r;

        r = start_node(w, node, reterr);
        if (r != -EREMOTEIO && r != -ETIME)
                return r;

        work_stop_waiting(w); /* The job has failed, and an explanation is not worth more downtime. */
        return explain_by_members(w, node, r, reterr);
}

int start_check_unit(Work *w, Host *new, Error **reterr) {
        int r;

        r = describe_host(w, new, reterr);
        if (r < 0)
                return r;
        if (!streq(new->facts.unit.active_state, "active"))
                return fail(reterr, -EHOSTDOWN, "%s: %s is %s, not active", new->address, DH_ETCD_UNIT,
                            new->facts.unit.active_state ?: "unknown",
                            advise_on(new->address, "For details, run", "journalctl -u %s", DH_ETCD_UNIT));
        if (!streq(new->facts.unit.unit_file_state, "enabled"))
                return fail(reterr, -EUCLEAN, "%s: %s is not enabled, so it would not start at boot", new->address,
                            DH_ETCD_UNIT);
        return 0;
}

/* Checks once that the unit runs, and that etcd answers as the learner that was added. */
static int check_started(Work *w, void *userdata, Error **reterr) {
        Host *new = userdata;
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = start_check_unit(w, new, reterr);
        if (r < 0)
                return r;

        r = etcd_status(w->etcd, new->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;
        if (status.member_id != new->member_id)
                return fail(reterr, -EUCLEAN, "%s answers with a different member ID from the one that was added",
                            new->client_url);
        if (!status.learner)
                return fail(reterr, -EUCLEAN, "%s answers, but not as a learner", new->client_url);
        return 0;
}

static bool may_still_start(int error) {
        return error != -EUCLEAN;
}

static int start_prove(Work *w, Error **reterr) {
        const Retry retry = { .timeout = w->config->step_timeout_usec / 4, .is_transient = may_still_start };

        return work_retry(w, &retry, check_started, work_node(w), reterr);
}

static void start_foresee(Work *w, StepForecast *f) {
        f->seconds = 3;
        f->why = "etcd is started on the new node for the first time";
}

static const char *const scripts[] = { "enable", NULL };

const Step step_start = {
        .name = "start",
        .title = "Starting etcd on the new node",
        .changes = CHANGES_NEW,
        .scripts = scripts,
        .undoes = "etcd is stopped and disabled, its data is moved aside, and the files are restored",
        .foresee = start_foresee,
        .each_node = true,
        .apply = start_apply,
        .prove = start_prove,
};
