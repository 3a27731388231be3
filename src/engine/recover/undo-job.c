/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "undo-job.h"

#include "basic/error.h"
#include "basic/fs.h"
#include "engine/history/job-entry.h"
#include "engine/hosts.h"
#include "engine/steps/verify.h"

int undo_host(Work *w, Host *h, Error **reterr) {
        int r;

        if (h->hold == HOLD_NONE)
                return 0;

        h->hold = HOLD_LOCKED;
        r = host_undo(h->client, w->job, w->config->step_timeout_usec, &h->kept_files, reterr);
        if (r < 0)
                return r;

        h->hold = HOLD_UNDONE;
        if (r > 0 && !h->this_host) /* this host has logged it itself */
                work_event(w, EVENT_HOST_RESTORED, LOG_NOTICE, h, "Restored the configuration of %s", h->address);
        return 0;
}

static bool is_undone(const Work *w, const Host *h) {
        return h->hold == HOLD_UNDONE;
}

static int release_undone(Work *w, Host *h, Error **reterr) {
        return host_unlock(h->client, w->job, "rolled-back", CALL_TIMEOUT, reterr);
}

/* It has keys. */
static int remove_package(const Work *w) {
        _cleanup_free_ char *path = work_package_path(w);

        return unlink_durable(path);
}

int undo_hosts(Work *w, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int undone, r;

        if (w->etcd)
                etcd_client_disconnect(w->etcd);
        undone = on_hosts(w, NULL, undo_host, reterr);
        relay_scripts(w);
        if (undone == -ESTALE)
                return undone;
        if (undone == 0 && work_is_reverted(w))
                undone = verify_rollback(w, reterr);

        r = history_close(w, /* back= */ true, &why);
        if (r < 0)
                return fail_also(reterr, undone, r, why);

        r = on_hosts(w, is_undone, release_undone, &why);
        if (r < 0 || undone < 0)
                return fail_also(reterr, undone, r, why);
        return remove_package(w);
}

static int release_host(Work *w, Host *h, Error **reterr) {
        return h->hold != HOLD_NONE ? host_unlock(h->client, w->job, "succeeded", CALL_TIMEOUT, reterr) : 0;
}

int release_hosts(Work *w, Error **reterr) {
        int r = on_hosts(w, NULL, release_host, reterr);

        return r < 0 ? r : remove_package(w);
}
