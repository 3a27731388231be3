/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Clears the alarm NOSPACE once no database is at its quota. If one still is, the job ends as failed, and says so. */

#include <inttypes.h>

#include "basic/advice.h"
#include "defrag.h"
#include "engine/cluster/cluster.h"
#include "engine/gather.h"
#include "engine/notes.h"

static bool has_alarm(const View *v, uint64_t member_id) {
        FOREACH_ITEM (alarm, &v->cluster.alarms, items)
                if (alarm->type == ETCD_ALARM_NOSPACE && alarm->member_id == member_id)
                        return true;
        return false;
}

/* Returns the reason if the alarm's cause is not known to be gone, else NULL. Caller frees. */
static Error *find_cause(const Work *w, const View *v) {
        FOREACH_VIEW_MEMBER (m, v) {
                const Host *h = work_find_member(w, m->id);
                uint64_t quota;

                if (!h)
                        continue;
                if (!member_works(m) && has_alarm(v, m->id))
                        return error_new(
                                "%s raised the alarm, and does not answer", h->address,
                                advise("Bring it back, or remove it from the cluster", "dhetcd remove %s", h->address),
                                advise("Then run", "dhetcd defrag"));

                quota = member_quota(m, &h->facts);
                if (member_works(m) && !fits_quota(m->status.db_size, quota))
                        return error_new("the database of %s still has %" PRIu64 " MiB, and its quota is %" PRIu64
                                         " MiB",
                                         h->address, m->status.db_size / MIB, quota / MIB,
                                         advise(w->request->options.compact
                                                        ? "Delete keys, or raise quota-backend-bytes; then run"
                                                        : "Discard the keys' history too",
                                                "dhetcd defrag --compact"));
        }
        return NULL;
}

static int clear_alarms(Work *w, const View *v, Error **reterr) {
        Host *leader;
        int r;

        r = cluster_leader(w, &leader, reterr);
        if (r < 0)
                return r;

        FOREACH_ITEM (alarm, &v->cluster.alarms, items) {
                if (alarm->type != ETCD_ALARM_NOSPACE)
                        continue;

                r = etcd_disarm(w->etcd, leader->client_url, alarm, ETCD_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }
        return cluster_prove_write(w, leader, reterr); /* a member that is still full raises the alarm again */
}

static int disarm_apply(Work *w, Error **reterr) {
        _cleanup_(view_done) View v = {};
        _cleanup_free_ Error *cause = NULL;
        int r;

        r = view_gather_members(w, &v, reterr);
        if (r < 0)
                return r;
        FOREACH_VIEW_MEMBER (m, &v)
                if (m->health == MEMBER_ALARM && v.cluster.alarms.n_items == 0)
                        return fail(reterr, -EAGAIN, "%s reports an alarm that etcd does not list", member_label(m));
        if (!etcd_alarms_contain(&v.cluster.alarms, ETCD_ALARM_NOSPACE))
                return cluster_forget_probe(w, reterr); /* of a worker that died in this step */

        r = view_query_metrics(w, &v);
        if (r < 0)
                return r;

        r = view_gather_hosts(w, DETAIL_FACTS, &v);
        if (r < 0)
                return r;

        cause = find_cause(w, &v);
        if (cause)
                return NOTE_ERROR(w, defrag_notes, alarm_stays, cause, reterr);

        r = clear_alarms(w, &v, reterr);
        if (r < 0)
                return r;

        return note_summary(w, reterr, "%s. The alarm NOSPACE is cleared, and etcd accepts writes again",
                            NOTES(w, job_notes).summary ?: "defragmented");
}

Error *disarm_missing(Work *w) {
        _cleanup_free_ Error *cause = notes_error(w, NOTES(w, defrag_notes).alarm_stays);

        return cause ? error_new("the alarm NOSPACE stays, and etcd refuses writes: %s", cause) : NULL;
}

static void disarm_foresee(Work *w, StepForecast *f) {
        f->why = "the alarm is cleared only if every database is below its quota";
}

const Step step_disarm = {
        .name = "disarm",
        .dispensable = true,
        .title = "Clearing the NOSPACE alarm, if there is one",
        .asks = CHANGES_MEMBERS,
        .foresee = disarm_foresee,
        .apply = disarm_apply,
};
