/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "basic/error.h"
#include "engine/cluster/cluster.h"
#include "engine/notes.h"
#include "engine/recover/left-out.h"
#include "engine/steps/verify.h"
#include "etcd/etcd-mend.h"
#include "kinds/restore/restore.h"
#include "rescue.h"

static int record_cluster(Work *w, Host *own, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        int r;

        r = etcd_status(w->etcd, own->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;
        r = restore_adopt_cluster(w, &status, reterr);
        if (r < 0)
                return r;
        r = restore_act(w, own, w->step->name, "finish", reterr);
        if (r < 0)
                return r;
        return work_save_plan(w, reterr);
}

/* Where dh-etcd is not enabled no boot starts it, also not the one that goes on with this. */
static int adopt_rescued_cluster(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        uint64_t timeout = w->config->step_timeout_usec;
        int r;

        r = host_unit_verb(own->client, w->job, w->step->name, "start", timeout, reterr);
        if (r < 0)
                return r;
        r = rescue_wait_alone(w, timeout, reterr);
        if (r < 0)
                return r;
        r = etcd_make_writable(w->etcd, own->client_url, w->request->options.compact, w->config->sync_timeout_usec,
                               reterr);
        if (r < 0)
                return r;

        r = cluster_prove_write(w, own, reterr);
        if (r < 0)
                return r;
        return record_cluster(w, own, reterr);
}

static int summarize(Work *w, Error **reterr) {
        left_out_report(w);
        return note_summary(w, reterr, "%s is now the only member of the etcd cluster, and accepts writes",
                            work_this_host(w)->address);
}

/* A rescue has no baseline, so a finding is a warning. */
const Verification rescue_verification = {
        .moment = MOMENT_SHRUNK,
        .before = adopt_rescued_cluster,
        .after = summarize,
};
