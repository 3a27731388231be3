/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "members.h"

#include "engine/gather.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "inspect/hazards.h"
#include "site/state.h"

#define NOT_STARTED "it was stopped while the installer ran, and was not started, because "

/* Returns whether the configuration, the data and the unit's program are those of the same member. */
static bool is_as_before(const HostFacts *before, const HostFacts *now) {
        static const char *const keys[] = { "config", "cluster_id", "tls", "identity" };
        _cleanup_json_ json_t *a = host_facts_write(before), *b = host_facts_write(now);

        for (size_t i = 0; i < ELEMENTSOF(keys); i++)
                if (!json_equal(json_object_get(a, keys[i]), json_object_get(b, keys[i])))
                        return false;
        return streq(before->data_directory.path, now->data_directory.path) &&
               streq(before->unit.program, now->unit.program) && streq(host_facts_etcd(before), host_facts_etcd(now)) &&
               streq(before->unit.user, now->unit.user);
}

/* Why a member stays stopped. The command starts it only if the job has found nothing against that. */
typedef struct Obstacle {
        const char *why, *command;
} Obstacle;

/* Returns an empty Obstacle if there is none. `member` has its status from before the installer, or is NULL. */
static Obstacle put_back_member(Work *w, const ProcessHost *host, const HostFacts *before, const ViewMember *member,
                                const ProgramEnd *end, bool *was_stopped) {
        const SurveyRequest request = { .peers = &(SurveyPeer){}, .etcd = host_facts_etcd(before) };
        _cleanup_(survey_answer_done) SurveyAnswer installed = {};
        _cleanup_(host_facts_done) HostFacts now = {};

        if (!streq(before->unit.active_state, "active") || host_describe(host->client, CALL_TIMEOUT, &now, NULL) < 0)
                return (Obstacle){};
        if (now.unit.job || (!streq(now.unit.active_state, "inactive") && !streq(now.unit.active_state, "failed")))
                return (Obstacle){};

        *was_stopped = true;
        if (now.lock.job || now.unit.blocked)
                return (Obstacle){ NOT_STARTED "another job has locked its host", "dhetcd doctor" };
        if (!is_as_before(before, &now))
                return (Obstacle){
                        NOT_STARTED
                        "its configuration or its data has changed, so starting it could create a separate cluster",
                        "cat " DH_ETCD_CONFIG
                };
        if (!member_works(member) || host_survey(host->client, /* job= */ NULL, &request, &installed, NULL) < 0 ||
            !installed.etcd.version || !version_same_minor(member->status.version, installed.etcd.version))
                return (Obstacle){ NOT_STARTED "its binary is not known to be the same minor version of etcd, and "
                                               "another version may convert its data irreversibly",
                                   "systemctl cat " DH_ETCD_UNIT };
        if (work_is_interrupted(w) || (work_is_stopped(w) && end->status < 0))
                return (Obstacle){ NOT_STARTED "the job was canceled", START_ETCD_COMMAND };

        work_event(w, EVENT_PROCESSES_STARTED, LOG_NOTICE, NULL,
                   "Starting " DH_ETCD_UNIT " on %s, which was running before the installer ran", host->address);
        if (host_start_processes(host->client, w->job, &(StartProcessesRequest){ .member = true }, NULL) < 0)
                return (Obstacle){ NOT_STARTED "its host has refused that", "dhetcd doctor" };
        return (Obstacle){};
}

bool members_put_back(Work *w, MembersBefore *before, const ProgramEnd *end) {
        ProcessHosts *hosts = &before->hosts;
        EtcdTrouble trouble = { ETCD_DEGRADED, pool_calloc(&hosts->pool, hosts->n, sizeof(ProcessNote)) };
        bool was_stopped = false;

        for (size_t i = 0; i < hosts->n; i++) {
                const HostFacts *facts = before->facts + i;
                const Obstacle obstacle =
                        put_back_member(w, hosts->items + i, facts,
                                        view_member_by_id(&before->view, facts->identity.member_id), end, &was_stopped);

                if (obstacle.why && trouble.members)
                        trouble.members[trouble.n_members++] =
                                (ProcessNote){ hosts->items[i].address, "etcd", obstacle.why, obstacle.command };
        }
        if (trouble.n_members > 0)
                (void) (NOTE(w, job_notes, etcd_trouble, &trouble, NULL) < 0);
        return was_stopped;
}

void members_before_done(MembersBefore *before) {
        for (size_t i = 0; before->facts && i < before->hosts.n; i++)
                host_facts_done(before->facts + i);
        view_done(&before->view);
        host_facts_done(&before->own);
        process_hosts_done(&before->hosts);
        *before = (MembersBefore){};
}

/* Fills in the view as far as etcd answers. Fails unless a quorum answers, and every member serves. */
static int query_members(Work *w, HostFacts *own, View *v, Error **reterr) {
        int r;

        r = view_gather_cluster(w, own, v, reterr);
        if (r < 0)
                return r;
        if (v->cluster.source != LIST_OF_QUORUM)
                return fail_with(reterr, v->cluster.error_code, v->cluster.error);

        FOREACH_VIEW_MEMBER (m, v)
                if (!member_works(m) && !m->skipped)
                        return fail(reterr, -EHOSTDOWN, "etcd on %s is not serving", m->address);
        return 0;
}

/* Queries the members, and ignores a cancellation meanwhile. The installer may run in spite of the cancellation, and
 * the job needs this answer to start any member that the installer stops. The etcd client is not kept, because the
 * installer may change the root client's files. */
static int query_members_to_the_end(Work *w, HostFacts *own, View *v, Error **reterr) {
        int cancel_fd = w->cancel_fd, r;

        w->etcd = etcd_client_free(w->etcd);
        w->cancel_fd = -1;
        r = query_members(w, own, v, reterr);
        w->etcd = etcd_client_free(w->etcd);
        w->cancel_fd = cancel_fd;
        return r;
}

bool members_are_missing(Work *w) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_(view_done) View v = {};

        return etcd_error_is_transient(query_members_to_the_end(w, &own, &v, /* reterr= */ NULL));
}

static int inspect_once(Work *w, void *userdata, Error **reterr) {
        const InstallNotes notes = NOTES(w, install_notes);
        MembersBefore *ret = userdata;
        ProcessHosts *hosts = &ret->hosts;

        members_before_done(ret);
        process_hosts_open_noted(w, hosts);

        ret->facts = pool_calloc(&hosts->pool, hosts->n, sizeof(HostFacts));

        for (size_t i = 0; i < hosts->n; i++) {
                host_client_set_cancel(hosts->items[i].client, -1); /* the window may end during the run */
                if (!notes.deephaven_before[i].by_login && !notes.deephaven_before[i].silent)
                        (void) (host_describe(hosts->items[i].client, CALL_TIMEOUT, ret->facts + i, NULL) < 0);
        }

        return query_members_to_the_end(w, &ret->own, &ret->view, reterr);
}

int members_await(Work *w, MembersBefore *ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = work_wait_out(w, inspect_once, ret, &why);
        if (r >= 0)
                return r;

        /* "install" has its own checks of the cluster, which the operator can override, and its host may have no root
         * client. */
        if (!w->request->kind->adds || !etcd_error_is_transient(r))
                return 0;
        return fail_with(reterr, r, why);
}

/* ---- before the job ---- */

/* Returns why the installer may stop the host's member, or NULL. The installer stops everything that monit
 * supervises. */
static const char *why_installer_stops(Host *h) {
        _cleanup_(deephaven_facts_done) DeephavenFacts monit = {};

        if (host_describe_deephaven(h->client, &monit, NULL) < 0 || (monit.error && !monit.monit_down))
                return "monit cannot be queried and may supervise etcd";

        FOREACH_ITEM (service, &monit, processes)
                if (!service->no_daemon && strcasestr(service->name ?: "", "etcd"))
                        return "monit has a service for etcd";
        return NULL;
}

/* After the installer, the job starts a stopped member only if its binary has the minor version that ran before. */
static int check_restartable(const View *v, Host *h, Error **reterr) {
        const ViewMember *m = view_member_at(v, h->address);
        const ViewHost *seen = view_host(v, h->address);
        const char *installed, *stops;

        if (!seen || !member_works(m))
                return 0;

        installed = seen->survey.etcd.version;
        if (installed && version_same_minor(installed, m->status.version))
                return 0;

        stops = why_installer_stops(h);
        if (!stops)
                return 0;

        return fail(reterr, -EUCLEAN,
                    "%s: the Deephaven installer may stop this member, because %s. The job could not start it again, "
                    "because it found no binary of the running etcd %s",
                    h->address, stops, m->status.version,
                    advise_text("Name that binary in ExecStart=, or link it as /usr/local/bin/etcd"),
                    advise_on(h->address, "For details, run", "systemctl cat " DH_ETCD_UNIT));
}

int members_check_restartable(Work *w, const View *v, Error **reterr) {
        int result = 0;

        if (!installer_state(w)->before_installer)
                return 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ Error *why = NULL;
                int r = check_restartable(v, h, &why);

                result = fail_also(reterr, result, r, why);
        }
        return result;
}
