/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "problems.h"

#include <assert.h>

#include "basic/advice.h"
#include "deephaven/installation-host.h"
#include "engine/notes.h"
#include "state.h"

static const char *const trial_names[_TRIAL_END] = {
        [TRIAL_PREFLIGHT] = "the rest of the preflight",
        [TRIAL_GENERATE] = "config_generator.sh",
        [TRIAL_UNPACK] = "config_packager.sh on the new nodes",
        [TRIAL_START] = "enable_dh_etcd_systemd.sh and the start of etcd",
        [TRIAL_GATE] = "clients, peers and settings against the running new nodes",
};

/* With these findings a trial would be unsafe, or only show their consequences. */
static const struct {
        const char *id;
        Trial prevents;
} obstacles[] = {
        { "cluster-split", TRIAL_GENERATE },
        { "host-silent", TRIAL_GENERATE },
        { "dhetcd-version", TRIAL_GENERATE },
        { "host-unfit", TRIAL_GENERATE },
        { "admin-user-unset", TRIAL_GENERATE },
        { "config-unusable", TRIAL_GENERATE },
        { "config-own", TRIAL_GENERATE },
        { "data-newer", TRIAL_UNPACK },
        { "node-in-use", TRIAL_UNPACK },
        { "data-unreachable", TRIAL_UNPACK },
        { "port-in-use", TRIAL_START },
        { "unit-masked", TRIAL_START },
        { "node-unreachable", TRIAL_START },
        { "proxy", TRIAL_START },
        { "clock", TRIAL_START },
        { "room-for-data", TRIAL_START },
        { "not-checked", TRIAL_START }, /* a client that was not examined might use the scratch cluster */
};

/* A node without Deephaven has these findings. They prevent nothing, since no script runs there. */
static bool only_lacks_deephaven(const View *v, const Finding *f) {
        const ViewHost *h = view_host(v, f->host);

        if (!h || h->role != ROLE_JOINING || host_has_deephaven(&h->facts))
                return false;
        if (!strv_contains(h->facts.addresses, h->address)) /* another host has answered */
                return false;

        return streq(f->check->id, "host-unfit") || streq(f->check->id, "admin-user-unset");
}

static Trial prevented_by(const View *v, const Finding *f) {
        if (only_lacks_deephaven(v, f))
                return _TRIAL_END;

        for (size_t i = 0; i < ELEMENTSOF(obstacles); i++)
                if (streq(obstacles[i].id, f->check->id))
                        return obstacles[i].prevents;
        return _TRIAL_END;
}

static int add_problem(Work *w, const char *host, const Error *why, RehearsalProblem problem, Error **reterr) {
        const RehearseNotes notes = NOTES(w, rehearse_notes);

        problem.text = why->text;
        FOREACH_ITEM (known, &notes, problems)
                if (streq(known->text, problem.text))
                        return 0;

        work_event(w, EVENT_REHEARSAL_PROBLEM, LOG_ERR, work_find_host(w, host), "Problem %zu: %s",
                   notes.n_problems + 1, why);
        return NOTE_APPEND(w, rehearse_notes, problems, &problem, why, reterr);
}

int problems_add(Work *w, const Error *why, Error **reterr) {
        return add_problem(w, NULL, why, (RehearsalProblem){ .prevents = _TRIAL_END }, reterr);
}

int problems_add_refusal(Work *w, const Error *why, Trial prevents, Error **reterr) {
        return add_problem(w, NULL, why, (RehearsalProblem){ .preflight = true, .prevents = prevents }, reterr);
}

/* That the ports of a host are closed is no further problem if the host is off. */
static bool is_consequence(const View *v, const Finding *f) {
        const ViewHost *h = view_host(v, f->host);

        return h && h->error && streq(f->check->id, "node-unreachable");
}

int problems_add_findings(Work *w, const View *v, const Findings *findings, Moment moment, Error **reterr) {
        for (const Finding *f = findings->first; f; f = f->next) {
                _cleanup_free_ Error *message = finding_to_message(f);
                bool preflight = moment == MOMENT_PREFLIGHT;
                int r;

                if (is_consequence(v, f))
                        continue;

                if (!finding_refuses(f, moment)) {
                        if (preflight || !f->known)
                                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, work_find_host(w, f->host), "%s",
                                           message);
                        continue;
                }
                if (!preflight && f->known && problems_refuse_addition(w)) /* the preflight has reported it */
                        continue;

                const RehearsalProblem problem = {
                        .preflight = preflight,
                        .prevents = preflight ? prevented_by(v, f) : _TRIAL_END,
                        .uninstalled = streq(f->check->id, "etcd-missing") || only_lacks_deephaven(v, f),
                };
                r = add_problem(w, f->host, message, problem, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

bool problems_would_grow(const Findings *findings, Moment moment) {
        for (const Finding *f = findings->first; f; f = f->next)
                if (finding_refuses(f, moment) && !f->known)
                        return true;
        return false;
}

void problems_log_untried(Work *w, const char *what) {
        _cleanup_strv_ char **untested = strv_copy(NOTES(w, job_notes).untested);

        strv_append_once(&untested, what);
        bool in_summary = NOTE(w, job_notes, untested, untested, NULL) >= 0;

        work_event(w, EVENT_REHEARSAL_UNTRIED, in_summary ? LOG_INFO : LOG_WARNING, NULL, "Not tested: %s", what);
}

bool problems_prevent(const Work *w, Trial trial) {
        const RehearseNotes notes = NOTES(w, rehearse_notes);

        FOREACH_ITEM (problem, &notes, problems)
                if (problem->prevents <= trial)
                        return true;
        return false;
}

static bool only_installation_is_missing(const Work *w) {
        const RehearseNotes notes = NOTES(w, rehearse_notes);

        FOREACH_ITEM (problem, &notes, problems)
                if (!problem->uninstalled)
                        return false;
        return true;
}

static int summarize(Work *w, Trial first_untried, Error **reterr) {
        const RehearseNotes notes = NOTES(w, rehearse_notes);
        bool refused = problems_refuse_addition(w);
        const char *verdict = refused ? "be refused" : "fail";
        size_t n = notes.n_problems;
        _cleanup_free_ Error *first = NULL;

        assert(n > 0);

        for (Trial trial = first_untried; trial < _TRIAL_END; trial++)
                problems_log_untried(w, trial_names[trial]);
        first = notes_error(w, notes.problems[0].text);
        if (first_untried == _TRIAL_END && only_installation_is_missing(w))
                return fail(reterr, -EUCLEAN,
                            "the Deephaven scripts passed, and the addition would be refused only until the new nodes "
                            "are installed: %s",
                            first, advise_separate_installer());
        if (n == 1)
                return fail(reterr, -EUCLEAN, "the addition would %s: %s", verdict, first);

        return fail(reterr, -EUCLEAN, "the addition would %s with %zu problems. The first: %s", verdict, n, first,
                    advise("To list all problems, run", "journalctl -p err DHETCD_JOB=%s", w->job),
                    refused ? advise_doctor() : NULL);
}

int problems_end_trial(Work *w, Trial trial, int result, Error **reterr) {
        Trial next = trial + 1;

        assert(reterr);

        if (result == -ECANCELED || result == -ESHUTDOWN || result == -ESTALE)
                return result;

        if (result < 0) {
                _cleanup_free_ Error *why = TAKE_PTR(*reterr);
                int r;

                r = add_problem(w, NULL, CAUSE(why, result),
                                (RehearsalProblem){ .preflight = trial == TRIAL_PREFLIGHT, .prevents = next }, reterr);
                if (r < 0)
                        return r;

                return summarize(w, trial == TRIAL_PREFLIGHT ? trial : next, reterr);
        }
        return problems_prevent(w, next) ? summarize(w, next, reterr) : 0;
}

bool problems_refuse_addition(const Work *w) {
        const RehearseNotes notes = NOTES(w, rehearse_notes);

        return notes.n_problems > 0 && notes.problems[0].preflight;
}
