/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A rehearsal tries an addition without touching production. It is made of the addition's own steps, but the new nodes
 * form an empty cluster of their own, and what the members and clients would have afterwards is tried on copies. It has
 * no point of no return: its last step is the ordinary rollback, and its recovery always goes back. */

#include "basic/error.h"
#include "engine/gather.h"
#include "engine/hosts.h"
#include "engine/judge.h"
#include "engine/notes.h"
#include "engine/recover/undo-job.h"
#include "engine/steps/generate.h"
#include "estimate.h"
#include "hooks/client-servers.h"
#include "installer/install.h"
#include "kinds/add/add.h"
#include "problems.h"
#include "scratch.h"
#include "state.h"
#include "unready.h"

#define SCRATCH_GATE_TIMEOUT (5 * USEC_PER_SEC) /* etcd may need an election after its unit is active */

static uint16_t scratch_port(const Work *w) {
        return (uint16_t) NOTES(w, rehearse_notes).client_port;
}

static int end_trial(Work *w, Trial trial, int result, Error **reterr) {
        int r;

        r = problems_end_trial(w, trial, result, reterr);
        if (r < 0)
                return r;

        return estimate_note_step(w, reterr);
}

/* ---- preflight ---- */

static uint64_t slowest_link(const View *v) {
        uint64_t rate = 0;

        FOREACH_VIEW_HOST (h, v)
                FOREACH_ITEM (peer, &h->survey, peers)
                        if (peer->rate > 0 && (rate == 0 || peer->rate < rate))
                                rate = peer->rate;
        return rate;
}

static int choose_port(Work *w, View *v, Error **reterr) {
        uint16_t port = a_node_is_tried(w) ? scratch_choose_port(w, v) : DH_ETCD_CLIENT_PORT;
        int r;

        r = NOTE(w, rehearse_notes, client_port, port, reterr);
        if (r < 0 || port == DH_ETCD_CLIENT_PORT)
                return r;

        work_progress(w, "the scratch cluster will listen on port %u, which no client uses", port);
        return 0;
}

static int collect_problems(Work *w, Examined *x, Error **reterr) {
        View *v = &x->view;
        _cleanup_(findings_done) Findings findings = {};
        int r;

        r = preflight_survey_again(w, w->plan->examination->survey, v);
        if (r < 0)
                return r;

        r = NOTE(w, rehearse_notes, link_rate, slowest_link(v), reterr);
        if (r < 0)
                return r;

        r = unready_mark_nodes(w, v, reterr);
        if (r < 0)
                return r;

        r = choose_port(w, v, reterr);
        if (r < 0)
                return r;

        checks_run(v, MOMENT_PREFLIGHT, /* baseline= */ NULL, &findings);

        w->roster.baseline = TAKE_PTR(findings.baseline);
        return problems_add_findings(w, v, &findings, MOMENT_PREFLIGHT, reterr);
}

/* If a member cannot start again, the scripts are still tested. The new nodes are not started, because they copy the
 * settings of the members and would only report the same problem again. */
static int try_members(Work *w, Examined *x, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (problems_prevent(w, TRIAL_GENERATE))
                return 0;

        r = preflight_try_members(w, &why);
        if (r == -EUCLEAN)
                return problems_add_refusal(w, CAUSE(why, r), TRIAL_START, reterr);
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}

static const Examination examination = {
        .moment = MOMENT_PREFLIGHT,
        .flags = EXAMINE_REPEATABLE | EXAMINE_NO_KEY | EXAMINE_ALL_FINDINGS,
        .detail = DETAIL_ADMIN,
        .survey = SURVEY_NEW_NODES | SURVEY_LINK_SPEED,
        .choose_hosts = preflight_choose_hosts,
        .check_members = preflight_check_members,
        .check_hosts = preflight_check_hosts,
        .judge = collect_problems,
        .conclude = try_members,
};

/* With the installer, these are the checks of the first step of "grow". */
static int examine_all(Work *w, Error **reterr) {
        int r;

        if (!w->request->options.installer_dir)
                return examine_apply(w, reterr);

        r = install_examine(w, reterr);
        if (r < 0)
                return r;

        r = install_examine_before(w, examine_apply, reterr);
        if (r < 0)
                return r;

        r = install_examine_cluster(w, reterr);
        if (r < 0)
                return r;

        if (install_may_upgrade(w))
                problems_log_untried(w, "the scripts of another version of Deephaven, which the installer may install");
        return install_examine_nodes(w, reterr);
}

static int preflight_apply(Work *w, Error **reterr) {
        int r;

        r = examine_all(w, reterr);
        if (r >= 0)
                client_servers_check_before(w);

        return end_trial(w, TRIAL_PREFLIGHT, r, reterr);
}

/* ---- the vendor's scripts ---- */

static int generate_apply(Work *w, Error **reterr) {
        return end_trial(w, TRIAL_GENERATE, step_generate.apply(w, reterr), reterr);
}

static int try_packager(Work *w, Error **reterr) {
        int r;

        r = step_unpack.apply(w, reterr);
        if (r < 0 || a_node_is_tried(w))
                return r;

        return unready_try_packager(w, reterr);
}

static int unpack_apply(Work *w, Error **reterr) {
        return end_trial(w, TRIAL_UNPACK, try_packager(w, reterr), reterr);
}

static int check_a_node_is_ready(Work *w, Error **reterr) {
        if (!a_node_is_tried(w))
                return skip_step(reterr, "no new node is ready");
        return 1;
}

static int start_apply(Work *w, Error **reterr) {
        return end_trial(w, TRIAL_START, scratch_start(w, reterr), reterr);
}

/* ---- the gate ---- */

static int gather_gate(Work *w, View *v, Error **reterr) {
        int r;

        view_set_job(v, w);
        r = view_gather_members(w, v, reterr);
        if (r < 0)
                return r;

        scratch_add_members(w, v);

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        if (r < 0)
                return r;

        return view_gather_survey(w, SURVEY_FUTURE_FILES, v);
}

static bool skips_scratch_cluster(const View *v, const ViewHost *h) {
        FOREACH_ITEM (client, &h->survey, clients)
                FOREACH_ITEM (at, client, endpoints) {
                        uint16_t port;
                        const ViewHost *to = at->skipped ? view_host_of_url(v, at->url, &port) : NULL;

                        if (to && to->role == ROLE_JOINING && view_member_at(v, to->address))
                                return true;
                }
        return false;
}

static void log_untried(Work *w, const View *v) {
        if (v->scratch->members_refuse_clients)
                problems_log_untried(
                        w,
                        "whether the members accept the new nodes' client certificates, which requires their restart");

        FOREACH_VIEW_HOST (h, v) {
                _cleanup_free_ char *what = NULL;

                if (!skips_scratch_cluster(v, h))
                        continue;

                what = format(
                        "TLS from the clients of %s to the new nodes, because port %u is blocked; port %u is open",
                        h->address, v->scratch->client_port, DH_ETCD_CLIENT_PORT);
                problems_log_untried(w, what);
        }
}

static int check_gate(Work *w, const ViewScratch *scratch, Error **reterr) {
        uint64_t deadline = now_boot() + SCRATCH_GATE_TIMEOUT;

        for (;;) {
                _cleanup_(findings_done) Findings findings = {};
                _cleanup_(view_done) View v = { .scratch = scratch };
                int r;

                r = gather_gate(w, &v, reterr);
                if (r < 0)
                        return r;

                checks_run(&v, MOMENT_GATE, w->roster.baseline, &findings);

                if (!problems_would_grow(&findings, MOMENT_GATE) || now_boot() >= deadline) {
                        log_untried(w, &v);
                        return problems_add_findings(w, &v, &findings, MOMENT_GATE, reterr);
                }

                r = work_sleep(w, USEC_PER_SEC);
                if (r < 0)
                        return r;
        }
}

/* Returns whether the addition may restart the members. */
static bool announce_ca(Work *w, const Lacking *lacking) {
        if (lacking->peers.n > 0 || lacking->users.n > 0) {
                work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL,
                           "config_generator.sh creates a new CA, so the addition has to restart the members");
                return true;
        }
        if (lacking->incomplete) {
                problems_log_untried(
                        w, "whether the CA is new, which requires a ready node; the estimate assumes that it is");
                return true;
        }

        work_event(w, EVENT_JOB_NOTE, LOG_NOTICE, NULL, "The members already trust the generator's CA");
        return false;
}

static int try_gate(Work *w, bool *ret_restarts, Error **reterr) {
        _cleanup_(lacking_done) Lacking lacking = {};
        _cleanup_free_ char *peer_trust = NULL;
        int r;

        r = estimate_check_transfer(w, reterr);
        if (r < 0)
                return r;

        r = members_find_lacking(w, &lacking, reterr);
        if (r < 0)
                return r;

        r = certificates_add_all(&lacking.peers, &lacking.unproven);
        if (r < 0)
                return r;

        *ret_restarts = announce_ca(w, &lacking);
        peer_trust = certificates_format(&lacking.peers);

        return check_gate(w,
                          &(ViewScratch){ .client_port = scratch_port(w),
                                          .peer_trust = lacking.peers.n > 0 ? peer_trust : NULL,
                                          .members_refuse_clients = lacking.users.n > 0 },
                          reterr);
}

static int gate_apply(Work *w, Error **reterr) {
        bool restarts = false;
        int r;

        r = end_trial(w, TRIAL_GATE, try_gate(w, &restarts, reterr), reterr);
        if (r < 0)
                return r;

        relay_scripts(w); /* after the rollback, the scripts' output would read as if etcd still ran */
        return estimate_report(w, restarts, reterr);
}

/* ---- the plan ---- */

static int roll_back_apply(Work *w, Error **reterr) {
        work_no_cancel(w);
        return undo_hosts(w, reterr);
}

static const Step step_rehearse_preflight = {
        .name = "preflight",
        .title = "Checking the cluster and hosts",
        .asks = CHANGES_ALL,
        .refuses = true,
        .apply = preflight_apply,
};

static const Step step_rehearse_generate = {
        .name = "generate",
        .title = "Generating a test copy of the configuration package",
        .changes = CHANGES_THIS_HOST,
        .scripts = (const char *const[]){ "generate", NULL },
        .apply = generate_apply,
};

static const Step step_rehearse_unpack = {
        .name = "unpack",
        .title = "Unpacking the package, without changing client directories",
        .changes = CHANGES_NEW,
        .asks = CHANGES_ALL,
        .scripts = (const char *const[]){ "unpackage-server", "unpackage-client", NULL },
        .apply = unpack_apply,
};

/* The configuration has a step of its own, since the script that starts etcd works on the host and not on copies. */
static int configure_apply(Work *w, Error **reterr) {
        int r;

        r = scratch_configure(w, scratch_port(w), reterr);
        if (r < 0)
                return problems_end_trial(w, TRIAL_UNPACK, r, reterr);

        return 0;
}

static const Step step_rehearse_configure = {
        .name = "scratch",
        .title = "Configuring the new nodes as a separate, empty cluster",
        .changes = CHANGES_NEW,
        .check = check_a_node_is_ready,
        .apply = configure_apply,
};

static const Step step_rehearse_start = {
        .name = "start",
        .title = "Starting etcd on the new nodes",
        .changes = CHANGES_NEW,
        .scripts = (const char *const[]){ "enable", NULL },
        .check = check_a_node_is_ready,
        .apply = start_apply,
};

static const Step step_rehearse_gate = {
        .name = "gate",
        .title = "Checking clients, peers and settings with the new files",
        .asks = CHANGES_ALL,
        .apply = gate_apply,
};

static const Step step_rehearse_roll_back = {
        .name = "roll-back",
        .title = "Undoing the rehearsal's changes",
        .asks = CHANGES_ALL,
        .apply = roll_back_apply,
};

/* clang-format off */
static const Step *const steps[] = {
        &step_rehearse_preflight,
        STEP_LOCK(.name = "lock"),
        &step_rehearse_generate,
        &step_rehearse_unpack,
        &step_rehearse_configure,
        &step_rehearse_start,
        &step_rehearse_gate,
        &step_rehearse_roll_back,
};
/* clang-format on */

const Plan plan_rehearse = {
        PLAN_STEPS(steps),
        .examination = &examination,
        .is_refusal = problems_refuse_addition,
};
