/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The running processes that a renewal would cut off. */

#include "basic/advice.h"
#include "engine/gather.h"
#include "inspect/client-ca.h"
#include "inspect/gather.h"
#include "inspect/running-clients.h"
#include "renew.h"

int renewal_find_running(Work *w, char **ret_why) {
        FOREACH_HOST (h, w, HOSTS_PRESENT) {
                _cleanup_(deephaven_facts_done) DeephavenFacts node = {};
                int r;

                r = inspect_deephaven_of(h->client, h->address, &node);
                if (r < 0)
                        return r;
                if (!node_may_run_clients(&node))
                        continue;

                *ret_why = format("Deephaven %s running on %s, and must be restarted to load the new CA",
                                  node.answered ? "is" : "may be", h->address);
                return 1;
        }
        return 0;
}

/* Returns the commands that update the client files of the node, or NULL if they do not lack a CA. */
static Advice *advise_update(const View *v, const DeephavenFacts *node) {
        _cleanup_(client_update_done) ClientUpdate update = {};

        if (!node_missed_ca(v, node))
                return NULL;

        update = client_update_find(v, node);
        if (!update.copy)
                return advise_text(CLIENT_UPDATE_BY_HAND);

        return advice_join(
                advise_on(update.source, PURPOSE("To copy the CA to %s, run", node->host), "%s", update.copy),
                advise_on(node->host, "To install it, run", "%s", update.install));
}

static Advice *advise_restart(const View *v, const DeephavenFacts *node, const RestartGroup *group) {
        Advice *update = advise_update(v, node);

        if (!group->command)
                return update;
        return advice_join(update, advise_on(node->host, "To restart the processes, run", "%s", group->command));
}

/* Returns why the second phase would certainly cut off the node, or NULL. The job updates the client files of its own
 * hosts again, so there only running processes count. Caller frees. */
static Error *explain_cut_off(const Work *w, const View *v, const DeephavenFacts *node) {
        _cleanup_(restart_group_done) RestartGroup group = {};
        bool needs_restart = restart_group_before_renewal(v, node, &group) && group.certain;
        const ClusterChange *missed = node_missed_ca(v, node);
        _cleanup_free_ char *files = NULL;

        if (missed && missed->reason == RESTART_COMING_CA && !work_find_host(w, node->host)) {
                files = client_ca_describe_lacking(node, missed);
                return error_new("on %s, %s lack the new CA, so these clients would be cut off from etcd", node->host,
                                 files, advise_restart(v, node, &group));
        }
        if (!needs_restart)
                return NULL;
        if (group.pending)
                return error_new("monit has not finished restarting the processes on %s", node->host,
                                 advise_text("Wait for monit on %s; no further restart is needed", node->host));

        return error_new("processes on %s do not have the new CA, and would be cut off from etcd", node->host,
                         advise_restart(v, node, &group));
}

static int refuse_cut_off(const Work *w, const View *v, Error **reterr) {
        _cleanup_free_ Error *causes = NULL;
        int r = 0;

        for (size_t i = 0; view_node(v, i); i++) {
                _cleanup_free_ Error *why = explain_cut_off(w, v, view_node(v, i));

                if (why)
                        r = fail_also(&causes, r, -EUCLEAN, why);
        }
        if (r == 0)
                return 0;

        return fail(reterr, r, "%s", causes,
                    advise_option(w->request, NULL, "force", "To cut them off, and restart them afterwards"));
}

/* A directory that is not in the package may be unused, so it is no reason to refuse the job. */
static void warn_of_unpackaged_clients(Work *w, const DeephavenFacts *node) {
        _cleanup_free_ char *names = NULL;

        if (!node->coming_ca || strv_length(node->coming_ca->unpackaged) == 0 || work_find_host(w, node->host))
                return;

        names = strv_join_first(node->coming_ca->unpackaged);
        work_event(w, EVENT_CHECK_WARNING, LOG_WARNING, NULL,
                   "On %s, the client files of %s lack the new CA, and will stop working", node->host, names,
                   advise_text("If they are in use, replace their cacert with that of an updated client directory"));
}

/* Appends "NAME, NAME on HOST". */
static void list_node(Work *w, const View *v, const DeephavenFacts *node, char ***lists, bool *all_certain) {
        _cleanup_(restart_group_done) RestartGroup group = {};

        if (!restart_group_before_renewal(v, node, &group))
                return;

        if (!v->job.generates_certificates && !group.pending)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "Restart %s on %s before you continue", group.list,
                           node->host, advise_restart(v, node, &group));
        *all_certain = *all_certain && !group.doubtful;

        strv_appendf(lists, "%s on %s", group.list, node->host);
}

static const char *describe_effect(const View *v, bool expired, bool certain) {
        if (v->job.generates_certificates && !expired)
                return "If the generator creates a new CA, the job ends after its first phase, and these processes "
                       "must be restarted before the second";
        if (v->job.generates_certificates)
                return "If the generator creates a new CA, these processes will be cut off from etcd until they are "
                       "restarted";
        if (certain)
                return "These processes lack the new CA, and will be cut off from etcd until they are restarted";
        return "These processes may lack the new CA, and would then be cut off from etcd until they are restarted";
}

static int preview_processes(Work *w, const View *v, Error **reterr) {
        _cleanup_free_ char *all = NULL, *text = NULL;
        _cleanup_strv_ char **lists = NULL;
        bool certain = true;

        for (size_t i = 0; view_node(v, i); i++)
                list_node(w, v, view_node(v, i), &lists, &certain);
        if (!lists)
                return 0;

        all = strv_join(lists, "; ");
        text = format("%s: %s", describe_effect(v, renewal_is_expired(w), certain), all);

        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "%s", text);
        return NOTE(w, engine_notes, cuts_off, text, reterr);
}

int renewal_check_processes(Work *w, View *v, Error **reterr) {
        const JobOptions options = w->request->options;
        bool may_refuse = options.resumes && !w->request->force && !renewal_is_expired(w);
        bool previews = !w->transaction && (options.resumes || !options.pauses);
        int r;

        if (!may_refuse && !previews)
                return 0;

        v->job.generates_certificates = !NOTES(w, renew_notes).resumed;
        r = view_gather_deephaven(w, v);
        if (r < 0)
                return r;

        for (size_t i = 0; options.resumes && view_node(v, i); i++)
                warn_of_unpackaged_clients(w, view_node(v, i));

        r = may_refuse ? refuse_cut_off(w, v, reterr) : 0;
        if (r < 0)
                return r;

        return previews ? preview_processes(w, v, reterr) : 0;
}
