/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "account-deephaven.h"

#include "basic/string-util.h"
#include "deephaven/cnf/cnf-changes.h"
#include "basic/time-of-day.h"
#include "protocol/deephaven-facts.h"

/* From the worst on. The last one leads nothing. */
static const struct {
        const char *id, *label, *predicate;
} conditions[] = {
        { SERVICE_STOPPED, "Not running", "not running" },
        { SERVICE_UNKNOWN, "May be down" },
        { SERVICE_FAILING, "Failing", "failing" },
        { SERVICE_STARTING, "Still starting", "still starting" },
        { SERVICE_AS_BEFORE, "Failed before" },
};
#define LEADING (ELEMENTSOF(conditions) - 1)

static ProcessNotes hosts_in_doubt(const JobView *view) {
        const DeephavenNote *note = view->notes.deephaven;

        if (note)
                return (ProcessNotes){ note->unasked, note->n_unasked };
        return (ProcessNotes){};
}

static ProcessNotes select_services(const JobView *view, size_t condition, const char *host) {
        return deephaven_note_select(view->notes.deephaven, conditions[condition].id, host);
}

/* Counts processes as the account of a success does. */
static char *count_services(const ProcessNotes *s, const char *subject, const char *predicate) {
        size_t others = 0;

        FOREACH_ITEM (service, s, items)
                others += service->other_type;

        if (s->n_items == 1)
                return format("%s: %s %s", subject, SHORT(s->items->name ?: "a process"), predicate);
        if (others == 0)
                return format("%s: %zu processes %s", subject, s->n_items, predicate);
        if (s->n_items - others < 2)
                return format("%s: %zu services %s", subject, s->n_items, predicate);
        return format("%s: %zu processes %s (and %zu other service%s)", subject, s->n_items - others, predicate, others,
                      others == 1 ? "" : "s");
}

static bool has_extent(const JobView *view, const char *extent) {
        return view->notes.deephaven && streq(view->notes.deephaven->extent, extent);
}

/* `services` are those whose state is unknown. */
static char *describe_doubt(const JobView *view, const ProcessNotes *services) {
        const ProcessNotes unasked = hosts_in_doubt(view);
        _cleanup_strv_ char **hosts = NULL;

        if (!has_extent(view, EXTENT_PART))
                return xstrdup("Deephaven may not be running");

        FOREACH_ITEM (service, services, items)

                strv_append_once(&hosts, service->host);
        FOREACH_ITEM (host, &unasked, items)
                strv_append_once(&hosts, host->host);

        if (strv_length(hosts) == 1)
                return format("Deephaven is running, but its state on %s is unknown", SHORT(hosts[0]));
        return format("Deephaven is running, but its state on %zu hosts is unknown", strv_length(hosts));
}

static char *describe_services(const JobView *view) {
        const char *subject = has_extent(view, EXTENT_ALL) ? "Deephaven is down" : "Deephaven";

        for (size_t i = 0; i < LEADING; i++) {
                _cleanup_(process_notes_done) ProcessNotes s = select_services(view, i, /* host= */ NULL);

                if (!conditions[i].predicate && s.n_items + hosts_in_doubt(view).n_items > 0)
                        return describe_doubt(view, &s);
                if (s.n_items > 0)
                        return count_services(&s, subject, conditions[i].predicate);
        }
        return deephaven_was_already_down(view->notes.deephaven) ? xstrdup("Deephaven may be down") : NULL;
}

static char *describe_outage(const JobView *view) {
        _cleanup_free_ char *services = describe_services(view);
        const EtcdTrouble *etcd = view->notes.etcd_trouble;

        if (view->notes.installer_overdue || view->notes.installer_silence)
                return format("%s installer %s", services ? PURPOSE("%s, and the", services) : "Deephaven's",
                              view->notes.installer_overdue ? "is still running after the window" : "may be hanging");
        if (!etcd || streq(etcd->state, ETCD_UNKNOWN))
                return TAKE_PTR(services);

        if (services && streq(etcd->state, ETCD_DEGRADED) && etcd->n_members == 1)
                return format("%s, and etcd on %s is down", services, SHORT(etcd->members->host ?: "one member"));

        return format("Deephaven's etcd %s%s%s", streq(etcd->state, ETCD_DOWN) ? "is down" : "has a member down",
                      services ? "; " : "", services ?: "");
}

char *job_describe_warning(const JobView *view) {
        _cleanup_free_ char *outage = describe_outage(view);

        if (!view->notes.deephaven || view->notes.deephaven->n_needs_restart == 0)
                return TAKE_PTR(outage);
        return format("Deephaven needs a restart%s%s", outage ? "; " : "", outage ?: "");
}

/* ---- what leads the account ---- */

static void add_needed_restarts(JobView *view) {
        const DeephavenNote *note = view->notes.deephaven ?: &(DeephavenNote){};
        _cleanup_free_ char *list = process_notes_to_string(note->needs_restart, note->n_needs_restart);

        if (list)
                job_view_add_line(view, "Needs restart", "%s", list);
}

static void add_service(JobView *view, const char *label, const ProcessNote *process) {
        job_view_add_line(view, label, "%s on %s (%s)", process->name ?: "?", process->host, process->status ?: "?");
}

static void add_services_of_host(JobView *view, size_t condition, const ProcessNotes *s) {
        _cleanup_strv_ char **names = NULL, **statuses = NULL;
        _cleanup_free_ char *list = NULL, *status = NULL;

        FOREACH_ITEM (process, s, items) {
                strv_append(&names, process->name ?: "?");
                strv_append_once(&statuses, process->status ?: "?");
        }

        list = strv_join(names, ", ");
        status = strv_join(statuses, "; ");
        add_service(view, conditions[condition].label, &(ProcessNote){ s->items->host, list, status });
}

/* Each host gets one line, so that the first screen of a mail shows all hosts. */
static void add_services(JobView *view, size_t condition) {
        _cleanup_(process_notes_done) ProcessNotes all = select_services(view, condition, /* host= */ NULL);

        FOREACH_ITEM (process, &all, items) {
                _cleanup_(process_notes_done) ProcessNotes there = select_services(view, condition, process->host);

                if (there.n_items > 0 && process->name == there.items->name)
                        add_services_of_host(view, condition, &there);
        }
}

static const char *reason_once(const JobView *view, const ProcessNote *host) {
        const char *reason = host->status ?: "?";

        return strstr(view->record.text ?: "", reason) ? "see above" : reason;
}

static void add_doubt(JobView *view) {
        const ProcessNotes hosts = hosts_in_doubt(view);
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ char *list = NULL;

        FOREACH_ITEM (host, &hosts, items)
                strv_append(&names, host->host ?: "?");
        if (!names)
                return;

        list = strv_join(names, ", ");
        job_view_add_line(view, "Deephaven", "the installer may have stopped it on %s, where its state is unknown (%s)",
                          list, reason_once(view, hosts.items));
}

static void add_running_installer(JobView *view) {
        const InstallerSilence *silence = view->notes.installer_silence;
        const char *cancel = PURPOSE("dhetcd cancel %s", view->record.order.job);

        job_view_add_command(view, "Installer", cancel,
                             "the job waits for it, and will report again. If you cancel it, you have to start "
                             "Deephaven yourself: %s",
                             cancel);
        if (!silence)
                return;

        _cleanup_free_ char *since = time_of_day_to_string(silence->since_usec);

        job_view_add_line(view, "Last output", "at %s", since);
        STRV_FOREACH (line, silence->lines)
                job_view_add_line(view, /* label= */ NULL, "| %s", *line);
}

void account_add_warnings(JobView *view) {
        const EtcdTrouble *etcd = view->notes.etcd_trouble ?: &(EtcdTrouble){};

        add_needed_restarts(view);
        FOREACH_ITEM (member, etcd, members)
                add_service(view, member->condition ? "Not usable" : conditions[0].label, member);
        for (size_t i = 0; i < LEADING; i++)
                add_services(view, i);
        if (view->notes.deephaven && view->notes.deephaven->not_started)
                job_view_add_line(view, /* label= */ NULL, "The job did not start %s, because %s.",
                                  view->notes.deephaven->n_started > 0 ? "every service" : "them",
                                  view->notes.deephaven->not_started);
        if (view->notes.deephaven && view->notes.deephaven->n_started > 0 && view->notes.unfinished_installation &&
            streq(view->record.state, "failed"))
                job_view_add_line(view, "Warning",
                                  "services were started although the installer has not finished, "
                                  "so Deephaven's files may be incomplete");
        add_doubt(view);
        if (deephaven_was_already_down(view->notes.deephaven))
                job_view_add_line(view, "Deephaven",
                                  "may be down; since before the job, monit reports no configuration_server as OK");
        if (view->notes.installer_overdue || view->notes.installer_silence)
                add_running_installer(view);
}

/* ---- the rest ---- */

static void add_running(JobView *view) {
        const DeephavenNote *note = view->notes.deephaven;
        _cleanup_free_ char *warning = describe_services(view);
        const char *work = view->installer_ran ? "installer" : "job";
        /* Only a job with the installer asks every node of cluster.cnf. A later rollback asks only the job's hosts. */
        const char *scope = view->record.order.options.installer_dir && !view->record.revert && note->n_unchecked == 0
                                    ? ""
                                    : ", on the hosts that were checked";

        if (view->record.revert)
                work = "rollback";
        if (warning || note->n_needs_restart > 0)
                return;
        if (note->recovered > 0)
                job_view_add_line(view, "Deephaven", "running%s (%u process%s)", scope, note->recovered + note->running,
                                  note->recovered + note->running == 1 ? "" : "es");
        else if (streq(note->state, DEEPHAVEN_UNKNOWN))
                job_view_add_line(view, "Deephaven", "not checked, because monit is not available");
        else if (note->running == 0)
                job_view_add_line(view, "Deephaven", "monit listed none of its processes as running before the %s",
                                  work);
        else if (note->running == 1)
                job_view_add_line(view, "Deephaven", "the 1 process that ran before the %s is running", work);
        else
                job_view_add_line(view, "Deephaven", "all %u processes that ran before the %s are running%s",
                                  note->running, work, scope);
}

const char *account_period(const JobView *view) {
        return view->record.revert ? "during the addition: " : "";
}

static void downtime_to_string(uint64_t usec, char ret[static 32]) {
        span_to_string((usec / USEC_PER_SEC + 1) * USEC_PER_SEC, ret);
}

static void add_downtime_until(JobView *view, uint64_t until, const char *restriction) {
        uint64_t from = view->notes.deephaven->downtime.from_usec;
        _cleanup_free_ char *began = time_of_day_to_string(from);
        char span[32];

        if (until < from) {
                job_view_add_line(view, "Downtime", "not over at the time of this report; the installer started at %s",
                                  began);
                return;
        }

        downtime_to_string(until - from, span);
        job_view_add_line(view, "Downtime", "%sDeephaven was down for at most %s, starting at %s%s",
                          account_period(view), span, began, restriction);
}

static void add_period(JobView *view, const char *label, const Downtime *period) {
        _cleanup_free_ char *began = time_of_day_to_string(period->from_usec);
        char span[32];

        if (period->until_usec < period->from_usec) {
                job_view_add_line(view, label, "not known to be over; the installer of job %s started at %s",
                                  period->job, began);
                return;
        }

        downtime_to_string(period->until_usec - period->from_usec, span);
        job_view_add_line(view, label, "%s%sat most %s, starting at %s in job %s%s", label ? account_period(view) : "",
                          label ? "Deephaven was down for " : "", span, began, period->job,
                          period->partial ? ", apart from services that stayed down longer" : "");
}

static void add_downtime_of_both_jobs(JobView *view) {
        char span[32];

        if (view->n_downtimes == 1)
                return add_period(view, "Downtime", view->downtimes);

        downtime_to_string(view->downtime_usec, span);
        if (view->downtime_usec > 0)
                job_view_add_line(view, "Downtime",
                                  "%sDeephaven was down twice, for at most %s in total:", account_period(view), span);
        else
                job_view_add_line(view, "Downtime", "%sDeephaven went down twice:", account_period(view));

        FOREACH_ITEM (period, view, downtimes)
                add_period(view, /* label= */ NULL, period);
}

static void add_downtime(JobView *view) {
        const DeephavenNote *note = view->notes.deephaven ?: &(DeephavenNote){};

        if (view->n_downtimes > 0)
                return add_downtime_of_both_jobs(view);
        if (note->downtime.from_usec == 0)
                return;
        if (note->downtime.until_usec == note->downtime.from_usec)
                job_view_add_line(view, "Downtime", "%snone; the installer did not stop any process",
                                  account_period(view));
        else if (note->downtime.until_usec == 0 && note->downtime.resumed_usec > 0)
                add_downtime_until(view, note->downtime.resumed_usec, ", apart from the services listed above");
        else if (note->downtime.resumed_usec > 0)
                add_downtime_until(view, note->downtime.resumed_usec, ", apart from services that returned later");
        else
                add_downtime_until(view, note->downtime.until_usec,
                                   note->n_unasked > 0 ? ", on the nodes that answer" : "");
}

static void add_upgrade(JobView *view) {
        const DeephavenNote *note = view->notes.deephaven;
        _cleanup_free_ char *hosts = strv_join(note->upgrade.hosts, ", ");

        if (!note->upgrade.to)
                return;
        job_view_add_line(view, "New version", "%sDeephaven went from %s to %s on %s", account_period(view),
                          note->upgrade.from ?: "?", note->upgrade.to, hosts);
}

static void add_started(JobView *view) {
        _cleanup_free_ char *list =
                process_notes_to_string(view->notes.deephaven->started, view->notes.deephaven->n_started);

        if (list)
                job_view_add_line(view, "Started again", "%s", list);
}

/* Where no host has dh_monit, or an installer has run, the line on Deephaven has said so. */
static void add_unchecked_hosts(JobView *view) {
        const DeephavenNote *note = view->notes.deephaven;

        if (hosts_in_doubt(view).n_items > 0)
                return;

        FOREACH_ITEM (host, note, unchecked) {
                if (host->command)
                        job_view_add_command(view, "Not checked", host->command,
                                             "the processes on %s (%s). To check, run there: %s", host->host,
                                             reason_once(view, host), host->command);
                else if (!streq(note->state, DEEPHAVEN_UNKNOWN))
                        job_view_add_line(view, "Not checked", "the processes on %s (%s)", host->host,
                                          host->status ?: "?");
        }
}

static void add_outage(JobView *view, const InstallerOutage *outage) {
        const char *run = streq(outage->step, "install") ? "first" : "last";

        if (outage->not_repeated)
                job_view_add_line(view, "Installer", "%sthe %s run failed, and %s. It was not repeated, because %s",
                                  account_period(view), run, outage->evidence, outage->not_repeated);
        else
                job_view_add_line(view, "Installer", "%sthe %s run failed, and was repeated because %s",
                                  account_period(view), run, outage->evidence);
        if (outage->output)
                job_view_add_line(view, /* label= */ NULL, "| %s", outage->output);
}

void account_add_installation(JobView *view) {
        job_view_add_line(view, "Installation", "unfinished: %s", view->notes.unfinished_installation->text);
        if (view->notes.first_backup)
                job_view_add_line(view, "Backup", "%s contains the etcd data from before the installer ran",
                                  view->notes.first_backup);
}

static void add_cnf_changes(JobView *view) {
        _cleanup_free_ char *names = NULL;

        if (strv_length(view->notes.cnf_changes) == 0)
                return;

        names = strv_join_first(view->notes.cnf_changes);
        if (view->notes.installer_began_usec > 0)
                job_view_add_line(view, CNF_FILE, "the installer also got changes that this job did not make: %s",
                                  names);
        else
                job_view_add_line(view, CNF_FILE, "has pending changes that this job did not make: %s", names);
}

static void add_deleted_settings(JobView *view) {
        _cleanup_free_ char *names = NULL;

        if (strv_length(view->notes.cnf_deleted) == 0)
                return;

        names = strv_join_first(view->notes.cnf_deleted);
        job_view_add_line(view, CNF_FILE, "the job deleted %s from the generated section below DH_NODE_COUNT=", names);
}

void account_add_deephaven(JobView *view) {
        if (view->notes.deephaven) {
                add_running(view);
                add_services(view, LEADING);
                add_started(view);
                add_upgrade(view);
        }
        add_downtime(view);
        if (view->notes.deephaven)
                add_unchecked_hosts(view);
        add_cnf_changes(view);
        add_deleted_settings(view);
        FOREACH_ITEM (outage, &view->notes, installer_outages)
                add_outage(view, outage);
}
