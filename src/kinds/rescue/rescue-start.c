/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd starts as a cluster of this member alone: the point of no return. From its first answer on clients write to it,
 * and what it acknowledged must not be lost. */

#include <systemd/sd-id128.h>

#include "basic/error.h"
#include "engine/notes.h"
#include "engine/recover/lost-host.h"
#include "rescue.h"

/* Before etcd may be started: in which boot. */
static int note_boot(Work *w, Error **reterr) {
        char text[SD_ID128_STRING_MAX];
        sd_id128_t id;
        int r;

        r = sd_id128_get_boot(&id);
        if (r < 0)
                return fail(reterr, r, "the boot ID cannot be read: %s", strerror(-r));
        return NOTE(w, rescue_notes, boot, sd_id128_to_string(id, text), reterr);
}

/* A stuck job is retried for days, and its log must not grow by that. */
#define NOTE_ONCE(w, member, reterr) (NOTES(w, rescue_notes).member ? 0 : NOTE(w, rescue_notes, member, true, reterr))

/* Only where it has to be changed: it is tried for days. */
int rescue_stop_forcing(Work *w, const char *step, Error **reterr) {
        _cleanup_json_ json_t *values = json_pack("{sn}", "force-new-cluster");
        HostClient *own = work_this_host(w)->client;
        _cleanup_(host_facts_done) HostFacts facts = {};
        int r;

        r = host_describe(own, CALL_TIMEOUT, &facts, reterr);
        if (r < 0 || (facts.has_config && !facts.config.force_new_cluster))
                return r;

        return host_configure(own, w->job, step, &(ConfigureRequest){ .values = values }, CALL_TIMEOUT, reterr);
}

/* Enabled last: no boot starts it with force-new-cluster, with which etcd drops, once more after a crash, what its log
 * does not call committed yet. */
int rescue_start_alone(Work *w, const char *step, Error **reterr) {
        Host *own = work_this_host(w);
        uint64_t timeout = w->config->step_timeout_usec;
        int r;

        r = host_unit_verb(own->client, w->job, step, "start", timeout, reterr);
        if (r < 0) {
                if (!host_is_unreachable(r)) /* without an answer etcd may have started */
                        (void) (NOTE_ONCE(w, start_failed, NULL) < 0);
                return r;
        }

        r = NOTE_ONCE(w, ready, reterr);
        if (r < 0)
                return r;

        if (!w->request->options.backup) {
                r = rescue_stop_forcing(w, step, reterr);
                if (r < 0)
                        return r;
        }

        if (NOTES(w, rescue_notes).enabled) {
                r = host_unit_verb(own->client, w->job, step, "enable", CALL_TIMEOUT, reterr);
                if (r < 0)
                        return r;
        }

        r = rescue_wait_alone(w, timeout, reterr);
        if (r < 0)
                return r;

        return NOTE_ONCE(w, answered, reterr);
}

/* Returns 1 if the voters that rescue-probe found still have no quorum, else 0: they may have come back since. */
static int is_still_lost(Work *w) {
        _cleanup_(view_done) View v = {};
        const RescueNotes notes = NOTES(w, rescue_notes);
        int r;

        FOREACH_ITEM (voter, &notes, voters) {
                ViewMember *m;

                m = view_assume_member(&v, NULL, voter->peer_url, voter->client_url);
                m->vote_unknown = voter->vote_unknown;
        }

        r = quorum_watch(w, &v);
        if (r < 0)
                return r;
        return view_quorum_is_lost(&v);
}

static int rescue_start_check(Work *w, Error **reterr) {
        int r;

        work_progress(w, "checking again that the other members have no quorum");
        r = is_still_lost(w);
        return r != 0 ? r
                      : fail(reterr, -EEXIST,
                             "the other members are back and have a quorum, so a rescue would lose the writes that "
                             "they acknowledge");
}

/* The last chance to cancel: once requested, the start happens even if nobody waits for it. */
static int rescue_start_apply(Work *w, Error **reterr) {
        int r;

        r = work_sleep(w, 0);
        if (r < 0)
                return r;
        work_no_cancel(w);
        r = note_boot(w, reterr);
        return r < 0 ? r : rescue_start_alone(w, step_rescue_start.name, reterr);
}

/* The answer is 0, also to a later boot. */
static int forget_boot(Work *w, Error **reterr) {
        return NOTE(w, rescue_notes, boot, NULL, reterr);
}

/* Nobody saw how the start ended, so clients may have written, or soon will. That counts, unless the other members
 * have a quorum again. rescue-release starts etcd where it does not run. */
static int assume_started(Work *w, Error **reterr) {
        int r = is_still_lost(w);

        return r != 0 ? r : forget_boot(w, reterr);
}

/* Returns 1 if etcd was ready or may have been, 0 if it never was, and an error if that is not known yet. */
static int rescue_start_happened(Work *w, Error **reterr) {
        Host *own = work_this_host(w);
        _cleanup_(host_facts_done) HostFacts facts = {};
        const char *boot, *state;
        int r;

        if (NOTES(w, rescue_notes).ready)
                return 1;
        r = host_describe(own->client, CALL_TIMEOUT, &facts, reterr);
        if (r < 0)
                return r;
        boot = NOTES(w, rescue_notes).boot;
        if (boot && !streq(boot, facts.boot_id))
                return assume_started(w, reterr);
        state = facts.unit.active_state;
        if (streq(state, "active"))
                return 1;
        if (facts.unit.job)
                return fail(reterr, -EAGAIN, "%s: a systemd job for %s is still pending", own->address, DH_ETCD_UNIT);
        if (!streq(state, "inactive") && !streq(state, "failed") && !streq(facts.unit.sub_state, "auto-restart"))
                return fail(reterr, -EAGAIN, "%s: %s is %s", own->address, DH_ETCD_UNIT, state ?: "unknown");
        if (!boot)
                return 0;
        return NOTES(w, rescue_notes).start_failed ? forget_boot(w, reterr) : assume_started(w, reterr);
}

/* systemd may be about to start it once more. It is not enabled: that comes after the note that it was ready, and then
 * nothing is undone. */
int rescue_stop_again(Work *w, Error **reterr) {
        return !work_was_begun(w, &step_rescue_start, 0)
                       ? 0
                       : host_unit_verb(work_this_host(w)->client, w->job, "rescue-start-undo", "stop",
                                        w->config->step_timeout_usec, reterr);
}

const Step step_rescue_start = {
        .name = "rescue-start",
        .title = "Starting etcd as a single-member cluster",
        .point_of_no_return = true,
        .check = rescue_start_check,
        .apply = rescue_start_apply,
        .happened = rescue_start_happened,
};
