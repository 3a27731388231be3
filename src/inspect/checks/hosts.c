/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Hosts: whether they answer, dhetcd's own jobs and locks there, and what every job needs of them. */

#include <inttypes.h>

#include "basic/advice.h"
#include "deephaven/installer.h"
#include "deephaven/vendor-scripts.h"
#include "inspect/root-client.h"
#include "inspect/start-failure.h"
#include "subjects.h"

#define CLOCK_AHEAD_MAX ((int64_t) (60 * USEC_PER_SEC))
#define CLOCK_BEHIND_MAX ((int64_t) (10 * USEC_PER_SEC)) /* etcd tolerates this at its start */

void check_host_silent(Examiner *e) {
        FOREACH_VIEW_HOST (h, e->view) {
                Finding *f;

                if (!h->error || h->role == ROLE_LEFT) /* a host that has left the cluster holds up no job */
                        continue;

                f = finding_add(e, h->address, NULL, "%s", h->error);
                finding_message(f, "%s", h->error);
                if (error_advises(h->error, "dhetcd trust"))
                        finding_command(f, NULL, "dhetcd trust %s", h->address);
                else
                        finding_command(f, NULL, "ssh root@%s systemctl status dhetcdd", h->address,
                                        advise_text("once that host is up"));
                if (h->error_code < 0)
                        f->error = h->error_code;
        }
}

void check_dhetcd_version(Examiner *e, const ViewHost *h) {
        const char *version = h->facts.version ?: "of an unknown version";
        Finding *f;

        if (streq(version, DHETCD_VERSION))
                return;

        f = finding_add(e, h->address, NULL, "it has dhetcd %s, and this host has %s", version, DHETCD_VERSION);
        finding_command(f, h->address, "dhetcd --version", advise_text("install the same package on every host"));
        finding_message(f, "%s has dhetcd %s, this host has %s", h->address, version, DHETCD_VERSION,
                        advise_text("Install the same version on both"));
}

static void report_unprepared_node(Examiner *e, const ViewHost *h) {
        const Quotation output = {
                .source = INSTALLER_SCRIPT,
                .lines = e->view->job.installer_output,
                .restricted = true,
        };
        Finding *f;

        f = finding_add(e, h->address, NULL, "it %s, although the installer has run", view_node_lacks(e->view, h),
                        advise("To read the installer's output, run", "journalctl DHETCD_JOB=%s", e->view->job.id));
        if (output.lines)
                error_attach(&f->evidence, &output);
}

/* A host suggests trusting its scripts without knowing the new nodes, which need the same setting. */
static void report_refused_scripts(Examiner *e, const ViewHost *h) {
        _cleanup_free_ Error *problem =
                error_new("%s", host_facts_problem(&h->facts, h->address, h->facts.vendor_scripts_refused));
        _cleanup_strv_ char **nodes = NULL;

        if (!error_advises(problem, TRUST_SCRIPTS_COMMAND)) {
                finding_add(e, h->address, SUBJECT_SCRIPT_OWNER, "%s", problem);
                return;
        }

        FOREACH_VIEW_HOST (node, e->view)
                if (node->role == ROLE_JOINING)
                        strv_append(&nodes, node->address);

        finding_add(e, h->address, SUBJECT_SCRIPT_OWNER, "%s", error_first_cause(problem, 0),
                    advise_script_trust(/* member= */ NULL, nodes));
}

void check_host_unfit(Examiner *e, const ViewHost *h) {
        const HostFacts *facts = &h->facts;
        const char *script;
        json_t *present;

        if (!strv_contains(facts->addresses, h->address)) {
                finding_add(e, h->address, NULL,
                            "the host that answers at this address (%s) does not have the address itself",
                            facts->hostname ?: "unnamed");
                return;
        }
        if (e->view->job.after_installer && h->role == ROLE_JOINING && view_node_lacks(e->view, h)) {
                report_unprepared_node(e, h);
                return;
        }
        json_object_foreach ((json_t *) facts->vendor_scripts, script, present)
                if (!json_is_true(present) && !view_awaits_installer(e->view, h)) {
                        finding_add(e, h->address, NULL, "the script %s does not exist", script,
                                    advise_text("Run the Deephaven installer first (step 2 of the Deephaven "
                                                "procedure); it may stop Deephaven"));
                        return;
                }

        if (strv_length(facts->obstacles) > 0)
                finding_add(e, h->address, NULL, "%s", host_facts_problem(facts, h->address, facts->obstacles[0]));
        if (facts->vendor_scripts_refused)
                report_refused_scripts(e, h);
}

static Advice *advise_installer(const View *v) {
        const char *dir = SHELL_QUOTED(v->installer_dir ?: "INSTALLER-FOLDER");
        _cleanup_strv_ char **nodes = NULL;

        FOREACH_VIEW_HOST (h, v)
                if (h->role == ROLE_JOINING)
                        strv_append(&nodes, h->address);

        JobCommand grow = { "grow", v->job.request.options, nodes };

        grow.options.installer_dir = v->installer_dir ?: "INSTALLER-FOLDER";
        return advice_join(
                advise_job(/* host= */ NULL,
                           "Install etcd by hand, or add the nodes with the installer, which may stop Deephaven",
                           &grow),
                v->job.unit_runs_installer
                        ? NULL
                        : advise("To make dhetcd-add@ run the installer too", "dhetcd setup --installer-dir=%s", dir));
}

/* With WritePaths= a vendor's script may bring etcd, so such a node gets the row with the warning. */
void check_etcd_missing(Examiner *e) {
        bool warns = streq(e->check->severity, "warning");
        _cleanup_strv_ char **faults = NULL;
        _cleanup_free_ char *list = NULL;
        Finding *f;

        if (e->view->job.before_installer || e->view->job.after_installer)
                return;

        FOREACH_VIEW_HOST (h, e->view) {
                if (view_node_lacks_etcd(h) && h->facts.scripts_write_elsewhere == warns)
                        strv_append(&faults, PURPOSE("%s %s", h->address, view_node_lacks(e->view, h)));
        }
        if (!faults)
                return;

        list = strv_join(faults, ", and ");
        f = finding_add(e, NULL, NULL, "%s", list);
        if (warns)
                finding_message(f, "%s. The job goes on, because WritePaths= lets a Deephaven script install it", list);
        else if (e->view->job.leaving != 0) /* The summary of a replacement suggests the exact command. */
                finding_message(f, "%s", list, advise_text("Install etcd by hand, or with the Deephaven installer"));
        else
                finding_message(f, "%s", list,
                                advise_text("To plan, rehearse or schedule with the installer, use --installer-dir="),
                                advise_installer(e->view));
}

void check_clock(Examiner *e, const ViewHost *h) {
        _cleanup_free_ Error *advice = error_new(
                "", advise_on(h->address, "Set the clock, for example with chronyc. To check it, run", "timedatectl"));
        int64_t seconds = h->clock_skew / (int64_t) USEC_PER_SEC;

        if (h->clock_skew > CLOCK_AHEAD_MAX)
                finding_add(e, h->address, NULL, "its clock is %" PRId64 " s ahead of this host's", seconds,
                            advice_of(advice));
        if (h->clock_skew < -CLOCK_BEHIND_MAX)
                finding_add(e, h->address, NULL,
                            "its clock is %" PRId64
                            " s behind this host's, so new certificates would not be valid there yet",
                            -seconds, advice_of(advice));
}

bool host_is_outside_cluster(const View *v, const ViewHost *h) {
        return h->this_host && h->role != ROLE_JOINING && !view_member_at(v, h->address) && !h->facts.cluster_id &&
               host_is_without_root_client(&h->facts);
}

/* ---- DH_ADMIN_USER ---- */

void check_admin_unset(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->admin_error || view_awaits_installer(e->view, h))
                return;
        if (host_is_outside_cluster(e->view, h) && !host_has_deephaven(&h->facts)) /* as on an installation host */
                return;

        f = finding_add(e, h->address, NULL, "%s", h->admin_error);
        finding_command(f, h->address, "source %s; echo \"$DH_ADMIN_USER\"; id \"$DH_ADMIN_USER\"", DH_USERS_FILE);
        finding_message(f, "%s", h->admin_error);
}

static const ViewHost *reference_admin(const View *v) {
        const ViewHost *own = view_this_host(v);

        if (own && own->admin.name)
                return own;

        FOREACH_VIEW_HOST (h, v)
                if (h->admin.name)
                        return h;
        return NULL;
}

void check_admin_differs(Examiner *e, const ViewHost *h) {
        const ViewHost *reference = reference_admin(e->view);
        const HostAdmin *there = &h->admin, *here;
        Finding *f;

        if (!there->name || !reference)
                return;
        here = &reference->admin;
        if (streq(there->name, here->name)) /* each host may have its own IDs: nothing passes them on */
                return;

        f = finding_add(e, h->address, NULL, "DH_ADMIN_USER is %s on that host, but %s on %s", there->name, here->name,
                        reference->address);
        finding_command(f, h->address, "bash -xc 'source %s'", DH_USERS_FILE,
                        advise_text("shows where the name comes from"));
}

/* ---- jobs ---- */

/* The job that runs the checks is open too, and has changed nothing that they look for. */
static bool is_other_job(const View *v, const JobFacts *job) {
        return !v->job.id || !streq(job->job, v->job.id);
}

bool a_job_may_be_at_work(const View *v) {
        FOREACH_VIEW_HOST (h, v) {
                if (h->facts.lock.job && !view_facts(v, h->facts.lock.coordinator))
                        return true;

                FOREACH_ITEM (job, &h->facts, open_jobs)
                        if (is_other_job(v, job))
                                return true;
        }
        return false;
}

static bool has_open_job(const HostFacts *facts, const char *id) {
        FOREACH_ITEM (job, facts, open_jobs)
                if (streq(job->job, id))
                        return true;
        return false;
}

static bool keeps_lock(const ViewHost *h) {
        bool catches_up = h->misses_entries || (h->facts.history.state.behind > 0 && !h->facts.history.state.failure);

        return h->facts.lock.job && !catches_up;
}

void check_lock_left(Examiner *e, const ViewHost *h) {
        const char *id = h->facts.lock.job, *coordinator = h->facts.lock.coordinator;
        const HostFacts *there = view_facts(e->view, coordinator);
        bool ended = there ? !has_open_job(there, id) : history_state_keeps_lock(&h->facts.history.state, id);
        Finding *f;

        if (!keeps_lock(h) || !ended)
                return;

        f = finding_add(e, h->address, NULL,
                        "job %s of %s has locked this host, but has ended there or is unknown there (%s/lock.json)", id,
                        coordinator, DHETCD_HOST_DIR);
        finding_command(f, h->address, "busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s %s",
                        shell_word(id, "JOB"));
        finding_fix(f, &(FindingFix){ .job = id, .coordinator = coordinator });
}

void check_lock_unknown(Examiner *e, const ViewHost *h) {
        const char *id = h->facts.lock.job, *coordinator = h->facts.lock.coordinator;
        Finding *f;

        if (!keeps_lock(h) || view_facts(e->view, coordinator) || history_state_keeps_lock(&h->facts.history.state, id))
                return;

        f = finding_add(e, h->address, NULL, "job %s of %s, which does not answer, has locked this host (%s/lock.json)",
                        id, coordinator ?: "?", DHETCD_HOST_DIR);
        finding_command(f, NULL, "dhetcd recover --takeover %s", shell_word(id, "JOB"),
                        advise_text("if that host is permanently lost"));
}

static void report_jobs(Examiner *e, const ViewHost *h, const char *state, const char *other_state, const char *verb) {
        FOREACH_ITEM (job, &h->facts, open_jobs) {
                const char *id = job->job, *found = job->state;
                Finding *f;

                if (!is_other_job(e->view, job) || (!streq(found, state) && !streq(found, other_state)))
                        continue;

                f = finding_add(e, h->address, id, "job %s is %s: %s", id, found, job->text ?: "");
                finding_command(f, h->address, "dhetcd %s %s", verb, shell_word(id, "JOB"));
        }
}

void check_job_stuck(Examiner *e, const ViewHost *h) {
        report_jobs(e, h, "stuck", "unreadable", "recover");
}

void check_job_open(Examiner *e, const ViewHost *h) {
        report_jobs(e, h, "queued", "running", "watch");
}

/* ---- what could not be checked ---- */

void add_unchecked_as(Examiner *e, const char *host, const char *subject, const char *what, const Error *why) {
        Finding *f = finding_add(e, host, subject, "%s could not be checked: %s", what, why);

        finding_check_command(f, "dhetcd doctor", "checks again");
        finding_message(f, "%s: %s", host ?: "The cluster", f->evidence);
}

void add_unchecked(Examiner *e, const char *host, const char *what, const Error *why) {
        add_unchecked_as(e, host, /* subject= */ what, what, why);
}

void check_survey_failed(Examiner *e, const ViewHost *h) {
        if (h->role == ROLE_LEFT)
                return;

        if (h->survey_error)
                add_unchecked(e, h->address, "its clients and peers", h->survey_error);
        STRV_FOREACH (failure, h->survey.failures) {
                _cleanup_free_ char *command = start_failure_command(*failure, &h->facts);
                _cleanup_free_ Error *text = NULL;

                if (command)
                        text = error_new("%s", *failure, advise_on(h->address, "Run", "%s", command));
                add_unchecked(e, h->address, "some of its files and connections", text ?: PLAIN(*failure));
        }
}
