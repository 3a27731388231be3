/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "trial.h"

#include <inttypes.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "engine/backup/proof.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "etcd/etcd-log.h"
#include "inspect/checks/subjects.h"
#include "inspect/start-failure.h"
#include "protocol/proof.h"
#include "verify.h"

#define PLAN_TRIAL_TIMEOUT (30 * USEC_PER_SEC)
#define SLOW_BYTES_PER_SEC ((uint64_t) 2 << 20) /* the data is copied, and read twice */
#define BYTES_MAX ((uint64_t) 16 << 30)
#define ROOT_FOLDER "root"
#define WHY_SIZE_MAX 300U
#define FIRST_REVISION 1 /* of a database that has never had a key */

typedef struct Trials {
        const Trial *kind;
        ClientLogin root;
        char **without_login;
        TrialAnswer *answers; /* in the order of the roster */
        size_t n;
} Trials;

static void trials_done(Trials *t) {
        for (size_t i = 0; t->answers && i < t->n; i++)
                trial_answer_done(t->answers + i);
        free(t->answers);
        strv_free(t->without_login);
}

static int try_member(Work *w, Host *h, void *userdata, Error **reterr) {
        const Trials *t = userdata;
        bool thorough = !t->kind->start_only && !w->request->force;
        uint64_t bytes = t->kind->staged_bytes;
        int r;

        r = describe_host(w, h, reterr);
        if (r < 0)
                return r;

        const TryMemberRequest request = {
                .staged_by = t->kind->staged_by,
                .own_data = t->kind->has_own_data && t->kind->has_own_data(w, h),
                .addresses = h->facts.addresses,
                .user = t->root.user,
                .password = t->root.password,
                .writes = t->kind->writes,
                .shrinks = t->kind->shrinks,
                .clients = thorough && w->roster.baseline,
                .peers = thorough && work_members(w) > 1,
                .without_login = t->without_login,
        };
        if (request.own_data)
                bytes = (uint64_t) h->facts.data_directory.used_bytes;
        if (bytes > BYTES_MAX)
                bytes = BYTES_MAX;

        return host_try_member(h->client, w->job, w->step->name, &request,
                               TRIAL_TIMEOUT + bytes / SLOW_BYTES_PER_SEC * USEC_PER_SEC,
                               t->answers + (h - w->roster.hosts), reterr);
}

static int try_start(Work *w, Host *h, void *userdata, Error **reterr) {
        uint64_t timeout = w->transaction ? TRIAL_TIMEOUT : PLAN_TRIAL_TIMEOUT;
        _cleanup_free_ Error *why = NULL;
        const Trials *t = userdata;
        int r;

        r = host_try_start(h->client, timeout, t->answers + (h - w->roster.hosts), &why);
        if (r >= 0)
                return 0;
        if (r != -EREMOTEIO && r != -EINVAL && r != -ETIMEDOUT && r != -EBUSY)
                return fail_with(reterr, r, why);

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h, "It is unknown whether etcd can be restarted: %s",
                   CAUSE(why, r));
        return 0;
}

/* ---- etcd itself ---- */

/* etcd skips every log entry that its database already counts as applied. If force-new-cluster has shortened the log,
 * that includes new requests, which then get no answer (etcd#14009). */
static bool has_ignored_request(const TrialAnswer *answer) {
        return answer->started && answer->applied_index > 0 && answer->applied_index <= answer->database_index;
}

static TrialFault fault_of(const TrialAnswer *answer) {
        if (has_ignored_request(answer))
                return TRIAL_DATABASE_AHEAD;
        if (!answer->started)
                return etcd_failure_is_damage(answer->why) ? TRIAL_DAMAGED : TRIAL_DOES_NOT_START;
        if (answer->error == -EDQUOT || strstr(answer->why ?: "", "database space exceeded"))
                return TRIAL_FULL;
        return TRIAL_OTHER;
}

/* Returns a sentence that is right for every kind, or NULL. */
static Error *general_advice(const Host *h, const TrialAnswer *answer) {
        _cleanup_free_ char *command = NULL;

        if (answer->started && answer->error == -EACCES)
                return error_new("", advise_text("Write root's password into " DH_ROOT_CLIENT_DIR "/password"),
                                 advise("If the package has the right one",
                                        "cd " DH_SYSCONFIG_DIR " && " DH_CONFIG_PACKAGER " etcd unpackage-client"));

        command = start_failure_command(answer->why, &h->facts);
        return command ? error_new("", advise_on(h->address, "Run", "%s", command)) : NULL;
}

/* A trial that has timed out, or whose etcd was killed, shows neither that the member works nor that it does not. */
static bool is_inconclusive(const TrialAnswer *answer) {
        return answer->error == -ETIME || answer->error == -ETIMEDOUT || answer->error == -EINTR;
}

static int refuse_unknown(const Host *h, const TrialAnswer *answer, Error **reterr) {
        _cleanup_free_ char *why = text_limit(answer->why ?: "no reason is known", WHY_SIZE_MAX, /* printable= */ true);

        return fail(reterr, -ETIME,
                    "%s: the trial of its etcd has no result: %s. That host may be short of memory, or busy",
                    h->address, why, advise_text("Repeat the command when it is not"));
}

static void warn_of_member(Work *w, const Host *h, const TrialAnswer *answer) {
        _cleanup_free_ char *why = text_limit(answer->why ?: "no reason is known", WHY_SIZE_MAX, /* printable= */ true);

        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h,
                   "%s: etcd did not start in a trial (%s). The trial may differ from " DH_ETCD_UNIT
                   ", so this does not stop the job",
                   h->address, why,
                   advise_on(h->address, "To see how the unit starts etcd, run", "systemctl cat " DH_ETCD_UNIT));
}

static int refuse_member(const Work *w, const Trial *kind, const Host *h, const TrialAnswer *answer, Error **reterr) {
        _cleanup_free_ Error *general = general_advice(h, answer), *own = NULL;
        _cleanup_free_ char *text = NULL;

        if (kind->advice && answer->error != -EACCES)
                own = kind->advice(w, h, fault_of(answer));

        text = format("%s: in a trial, its etcd %s: %s%s%s", h->address,
                      answer->started ? "does not serve the root client" : "does not start",
                      answer->why ?: "no reason is known", answer->rejection ? "; it logs: " : "",
                      answer->rejection ?: "");
        text_make_printable(text);

        if (!general && !own)
                return fail(reterr, -EUCLEAN, "%s", text, advise_doctor());
        return fail(reterr, -EUCLEAN, "%s%s%s", text, own && own->n_reasons > 0 ? ". " : "", own, advice_of(general));
}

/* If etcd finds its data directory empty and has initial-cluster-state: new, it creates a database with the member's
 * former IDs. Only the revision shows that the data is gone. */
static int refuse_empty(const Work *w, const Trial *kind, const Host *h, Error **reterr) {
        _cleanup_free_ Error *own = kind->advice(w, h, TRIAL_EMPTY);

        return fail(reterr, -ENODATA, "%s: its database is new and empty, so this member has lost its data", h->address,
                    advice_of(own));
}

/* ---- its clients and peers ---- */

/* The verification's own checks judge the survey, against the same baseline. */
static Error *find_broken_client(const Work *w, const Host *h, const SurveyAnswer *survey) {
        ViewHost host = { .this_host = h->this_host, .role = h->role, .facts = h->facts, .survey = *survey };
        _cleanup_(findings_done) Findings findings = {};
        Moment moment = w->plan->verification->moment;

        (void) snprintf(host.address, sizeof(host.address), "%s", h->address);
        checks_run(&(View){ .hosts = &host, .n_hosts = 1 }, moment, w->roster.baseline, &findings);

        for (Finding *f = findings.first; f; f = f->next)
                if ((streq(f->check->id, "client-broken") || f->check->host == check_logins_unknown) &&
                    finding_refuses(f, moment))
                        return TAKE_PTR(f->evidence);
        return NULL;
}

static int judge_survey(const Work *w, const Host *h, const TrialAnswer *answer, Error **reterr) {
        _cleanup_(survey_answer_done) SurveyAnswer survey = {};
        _cleanup_free_ Error *fault = NULL;
        int r;

        r = survey_answer_read(answer->survey, &survey, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", h->address);
        survey_answer_limit(&survey);

        if (survey.n_peers > 0 && survey.peers[0].error)
                fault = error_new("the peer port refuses the member's own certificate (%s)", survey.peers[0].error);
        else if (strv_length(survey.failures) > 0)
                fault = error_new("not everything could be checked: %s", survey.failures[0]);
        else {
                fault = find_broken_client(w, h, &survey);
                if (!fault)
                        return 0;
        }

        if (answer->rejection)
                (void) fail(&fault, -EUCLEAN, "%s; etcd logs: %s", fault, answer->rejection);

        error_make_printable(fault);
        return fail(reterr, -EUCLEAN, "%s: in a trial of its etcd, %s", h->address, fault, advise_doctor(),
                    advise_option(w->request, NULL, "force", "If this failure does not matter"));
}

static int judge_member(Work *w, const Trial *kind, const Host *h, const TrialAnswer *answer, Error **reterr) {
        if (kind->unlocked && !answer->started && (is_inconclusive(answer) || !answer->represents_unit)) {
                warn_of_member(w, h, answer);
                return 0;
        }
        if (kind->writes && has_ignored_request(answer))
                return refuse_member(w, kind, h, answer, reterr);
        if (is_inconclusive(answer))
                return refuse_unknown(h, answer, reterr);
        if (!answer->started || answer->error != 0)
                return refuse_member(w, kind, h, answer, reterr);
        if (kind->start_only)
                return 0;
        if (kind->needs_keys && answer->untried)
                return fail(reterr, -ENODATA, "%s: its etcd starts in a trial, but cannot be read: %s", h->address,
                            SHORT(answer->untried), advise_doctor());

        if (answer->untried)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h,
                           "%s: its etcd starts in a trial, but was not read: %s", h->address, SHORT(answer->untried));
        else if (kind->needs_keys && answer->revision == FIRST_REVISION)
                return refuse_empty(w, kind, h, reterr);
        else if (answer->revision < kind->revision)
                return fail(reterr, -EUCLEAN,
                            "%s: in a trial, the restored data has revision %" PRId64 ", and needs at least %" PRId64,
                            h->address, answer->revision, kind->revision);

        if (answer->alarms && kind->writes)
                work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, h,
                           "%s: its data has an alarm (%s), which the job clears", h->address, SHORT(answer->alarms));

        return judge_survey(w, h, answer, reterr);
}

/* ---- all members ---- */

static int find_logins(Trials *t, const json_t *present, Error **reterr) {
        const char *folder;
        json_t *login;

        if (t->kind->start_only)
                return 0;

        json_object_foreach ((json_t *) t->kind->passwords, folder, login)
                strv_append(&t->without_login, folder);

        t->root = client_login_of(strv_contains(t->without_login, ROOT_FOLDER) ? t->kind->passwords : present,
                                  ROOT_FOLDER);
        if (!t->root.user)
                return fail(reterr, -ENOENT, DH_ROOT_CLIENT_DIR " has no user or no password", advise_doctor());
        return 0;
}

int trial_pass(Work *w, const Trial *trial, Error **reterr) {
        _cleanup_(trials_done) Trials t = { .kind = trial, .n = w->roster.n_hosts };
        _cleanup_json_ json_t *present = client_logins_read();
        int r, result = 0;

        t.answers = xcalloc(t.n, sizeof(TrialAnswer));

        r = find_logins(&t, present, reterr);
        if (r < 0)
                return r;

        r = on_hosts_with(w, trial->wanted ?: is_member, trial->unlocked ? try_start : try_member, &t, reterr);
        if (r < 0)
                return r;

        for (size_t i = 0; i < t.n; i++) {
                _cleanup_free_ Error *why = NULL;

                if (!t.answers[i].pool)
                        continue;

                r = judge_member(w, trial, w->roster.hosts + i, t.answers + i, &why);
                result = fail_also(reterr, result, r, why);
        }

        if (result < 0)
                (void) (NOTE(w, engine_notes, trial_failed, true, NULL) < 0);
        return result;
}

bool trial_has_failed(const Work *w) {
        return NOTES(w, engine_notes).trial_failed;
}
