/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Page, step 6: enable_dh_etcd_systemd.sh on the new node. */

#include "start.h"

#include <assert.h>

#include "add.h"
#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"

/* etcd is ready only once it has its data. As long as that arrives, the time for the transfer counts. */
static uint64_t start_timeout(const Config *config) {
        return config->step_timeout_usec + config->sync_timeout_usec;
}

int start_node(Work *w, Host *node, char **reterr) {
        const Config *config = w->config;

        return host_enable(node->client, w->job, w->step->name,
                           &(EnableRequest){ .stall_timeout = (int64_t) config->step_timeout_usec },
                           start_timeout(config), reterr);
}

static int start_apply(void *world, char **reterr) {
        return start_node(world, work_node(world), reterr);
}

int start_check_unit(Work *w, Host *new, char **reterr) {
        int r;

        r = describe_host(w, new, reterr);
        if (r < 0)
                return r;
        if (!streq(new->facts.unit.active_state, "active"))
                return fail(reterr, -EHOSTDOWN, "%s: %s is %s, not active. On that host, see: journalctl -u %s",
                            new->address, DH_ETCD_UNIT, new->facts.unit.active_state ?: "unknown", DH_ETCD_UNIT);
        if (!streq(new->facts.unit.unit_file_state, "enabled"))
                return fail(reterr, -EUCLEAN, "%s: %s is not enabled, so it would not start at boot", new->address,
                            DH_ETCD_UNIT);
        return 0;
}

/* Checks once that the unit runs, and that etcd answers as the learner that was added. */
static int check_started(Work *w, Host *new, char **reterr) {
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

static int start_prove(void *world, char **reterr) {
        Work *w = world;
        uint64_t deadline = now_boot() + w->config->step_timeout_usec / 4;

        for (;;) {
                _cleanup_free_ char *why = NULL;
                int r = check_started(w, work_node(w), &why);

                if (r >= 0)
                        return 0;
                if (r == -ECANCELED || r == -EUCLEAN || now_boot() >= deadline)
                        return fail(reterr, r, "%s", error_text(why, r));
                r = work_sleep(w, POLL_INTERVAL);
                if (r < 0)
                        return r;
        }
}

static void start_foresee(void *world, StepForecast *f) {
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
