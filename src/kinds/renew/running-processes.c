/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The running processes that a renewal would cut off, for its plan and its confirmation prompt. */

#include "basic/advice.h"
#include "engine/gather.h"
#include "inspect/running-clients.h"
#include "renew.h"

static void advise_restart(Work *w, const DeephavenFacts *node, const RestartGroup *group) {
        if (group->stale_by)
                work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "The client files on %s lack the new CA", node->host,
                           advise_on(group->stale_by->host, "To see how to update them, run", "dhetcd show %s",
                                     group->stale_by->job));
        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "Restart %s on %s before you continue", group->list,
                   node->host, advise_on(node->host, "Run", "%s", group->command));
}

/* Appends "NAME, NAME on HOST". */
static void list_node(Work *w, const View *v, const DeephavenFacts *node, char ***lists, bool *all_certain) {
        _cleanup_(restart_group_done) RestartGroup group = {};
        _cleanup_free_ char *list = NULL;

        if (!restart_group_before_renewal(v, node, &group))
                return;

        if (!v->job.generates_certificates)
                advise_restart(w, node, &group);
        *all_certain = *all_certain && !group.doubtful;

        list = format("%s on %s", group.list, node->host);
        strv_append(lists, list);
}

static const char *describe_effect(const View *v, bool may_pause, bool certain) {
        if (may_pause)
                return "If the generator creates a new CA, these processes must be restarted before the second phase";
        if (v->job.generates_certificates)
                return "If the generator creates a new CA, these processes will be cut off from etcd until they are "
                       "restarted";
        if (certain)
                return "These processes lack the new CA, and will be cut off from etcd until they are restarted";
        return "These processes may lack the new CA, and would then be cut off from etcd until they are restarted";
}

int renewal_preview_processes(Work *w, View *v, bool new_ca_pauses, Error **reterr) {
        const JobOptions options = w->request->options;
        _cleanup_free_ char *all = NULL, *text = NULL;
        _cleanup_strv_ char **lists = NULL;
        bool certain = true, may_pause;
        int r;

        if (w->transaction || (options.pauses && !options.resumes))
                return 0;

        v->job.generates_certificates = !NOTES(w, renew_notes).resumed;
        may_pause = v->job.generates_certificates && new_ca_pauses;

        r = view_gather_deephaven(w, v);
        if (r < 0)
                return r;

        for (size_t i = 0; view_node(v, i); i++)
                list_node(w, v, view_node(v, i), &lists, &certain);
        if (!lists)
                return 0;

        all = strv_join(lists, "; ");
        text = format("%s: %s", describe_effect(v, may_pause, certain), all);

        work_event(w, EVENT_JOB_NOTE, LOG_WARNING, NULL, "%s", text);
        return NOTE(w, engine_notes, cuts_off, text, reterr);
}
