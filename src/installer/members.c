/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "members.h"

#include <assert.h>

#include "basic/digest.h"
#include "engine/gather.h"
#include "engine/notes.h"
#include "engine/retry.h"
#include "inspect/hazards.h"
#include "services/start-facts.h"
#include "site/effects.h"
#include "site/state.h"
#include "systemd/host-state.h"

/* ---- starting the members that a run has stopped ---- */

/* Returns a digest that stays the same while the configuration, the data and the binary are those of one member. */
static const char *digest_member(const HostFacts *facts, char buffer[static DIGEST_HEX_SIZE]) {
        _cleanup_json_ json_t *all = host_facts_write(facts);
        _cleanup_json_ json_t *parts =
                json_pack("[O?O?O?s?s?s?s?s?]", json_object_get(all, "config"), json_object_get(all, "tls"),
                          json_object_get(all, "identity"), facts->cluster_id, facts->data_directory.path,
                          facts->unit.program, host_facts_etcd(facts), facts->unit.user);
        _cleanup_free_ char *text = json_dumps(parts, JSON_COMPACT | JSON_SORT_KEYS);

        assert(text); /* The facts were read from JSON. */
        digest_bytes(text, strlen(text), buffer);
        return buffer;
}

int members_note_running(Work *w, const MembersBefore *before, Error **reterr) {
        _cleanup_(pool_freep) Pool *pool = NULL;
        RunningMember *running = pool_calloc(&pool, before->hosts.n, sizeof(RunningMember));
        size_t n = 0;

        for (size_t i = 0; i < before->hosts.n; i++) {
                const HostFacts *facts = before->facts + i;
                const ViewMember *member = view_member_by_id(&before->view, facts->identity.member_id);
                char digest[DIGEST_HEX_SIZE];

                if (!streq(facts->unit.active_state, "active"))
                        continue;

                running[n++] = (RunningMember){
                        .host = before->hosts.items[i].address,
                        .digest = pool_strdup(&pool, digest_member(facts, digest)),
                        .version = member_works(member) ? member->status.version : NULL,
                };
        }
        return NOTE_LIST(w, install_notes, running_members, running, n, reterr);
}

/* Records that the job is about to start a member. The start gives the unit another invocation ID, from which a
 * recovery can tell whether it has taken place. */
static void note_start(Work *w, const RunningMember *member, const char *invocation) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_free_ RunningMember *running = xcalloc(notes.n_running_members, sizeof(RunningMember));

        for (size_t i = 0; i < notes.n_running_members; i++) {
                running[i] = notes.running_members[i];
                if (streq(running[i].host, member->host))
                        running[i].invocation = invocation && *invocation ? invocation : "unknown";
        }
        (void) (NOTE_LIST(w, install_notes, running_members, running, notes.n_running_members, NULL) < 0);
}

static HostClient *find_client(const ProcessHosts *hosts, const char *address) {
        for (size_t i = 0; i < hosts->n; i++)
                if (streq(hosts->items[i].address, address))
                        return hosts->items[i].client;
        return NULL;
}

/* Why a member stays stopped. The command starts it only if the job has found nothing against that. */
typedef struct Obstacle {
        const char *why, *command;
} Obstacle;

/* Returns an empty Obstacle if there is none. `veto` is why the job may start no member, or NULL. */
static Obstacle put_back_member(Work *w, HostClient *host, const RunningMember *member, const char *veto,
                                bool *was_stopped) {
        _cleanup_(survey_answer_done) SurveyAnswer installed = {};
        _cleanup_(host_facts_done) HostFacts now = {};
        char digest[DIGEST_HEX_SIZE];

        if (!host || host_describe(host, CALL_TIMEOUT, &now, NULL) < 0)
                return (Obstacle){};
        if (now.unit.job || (!streq(now.unit.active_state, "inactive") && !streq(now.unit.active_state, "failed")))
                return (Obstacle){};

        *was_stopped = true;
        if (now.lock.job || now.unit.blocked)
                return (Obstacle){ "another job has locked its host", "dhetcd doctor" };
        if (!streq(member->digest, digest_member(&now, digest)))
                return (Obstacle){
                        "its configuration or its data has changed, so starting it could create a separate cluster",
                        "cat " DH_ETCD_CONFIG
                };

        const SurveyRequest request = { .peers = &(SurveyPeer){}, .etcd = host_facts_etcd(&now) };
        if (!member->version || host_survey(host, /* job= */ NULL, &request, &installed, NULL) < 0 ||
            !installed.etcd.version || !version_same_minor(member->version, installed.etcd.version))
                return (Obstacle){ "its binary is not known to be the same minor version of etcd, and another version "
                                   "may convert its data irreversibly",
                                   "systemctl cat " DH_ETCD_UNIT };
        if (veto || work_is_interrupted(w))
                return (Obstacle){ veto ?: "the job was interrupted", START_ETCD_COMMAND };
        if (member->invocation && !streq(member->invocation, now.unit.invocation_id))
                return (Obstacle){ "it may have been started once already, and a person may have stopped it again",
                                   START_ETCD_COMMAND };

        note_start(w, member, now.unit.invocation_id);
        work_event(w, EVENT_PROCESSES_STARTED, LOG_NOTICE, NULL,
                   "Starting " DH_ETCD_UNIT " on %s, which was running before the installer ran", member->host);
        if (host_start_processes(host, w->job, &(StartProcessesRequest){ .member = true }, NULL) < 0)
                return (Obstacle){ "its host has refused that", "dhetcd doctor" };
        return (Obstacle){};
}

bool members_put_back(Work *w, const ProcessHosts *hosts, const char *veto) {
        const InstallNotes notes = NOTES(w, install_notes);
        _cleanup_(pool_freep) Pool *pool = NULL;
        EtcdTrouble trouble = { ETCD_DEGRADED, pool_calloc(&pool, notes.n_running_members, sizeof(ProcessNote)) };
        bool was_stopped = false;

        FOREACH_ITEM (member, &notes, running_members) {
                const Obstacle obstacle =
                        put_back_member(w, find_client(hosts, member->host), member, veto, &was_stopped);
                _cleanup_free_ char *why = NULL;

                if (!obstacle.why)
                        continue;

                why = format("it was stopped while the installer ran, and was not started, because %s", obstacle.why);
                trouble.members[trouble.n_members++] =
                        (ProcessNote){ member->host, "etcd", pool_strdup(&pool, why), obstacle.command };
        }
        if (trouble.n_members > 0)
                (void) (NOTE(w, job_notes, etcd_trouble, &trouble, NULL) < 0);

        /* After a shutdown, the recovery has to look again. */
        if (!host_goes_down())
                (void) (NOTE_LIST(w, install_notes, running_members, NULL, 0, NULL) < 0);
        return was_stopped;
}

void members_recover(Work *w, TxnState state) {
        _cleanup_(process_hosts_done) ProcessHosts hosts = {};
        const char *veto = "the job was interrupted";

        if (w->stop_fd >= 0 || !job_has_run_installer(w) || NOTES(w, install_notes).n_running_members == 0)
                return;
        if (host_goes_down())
                return;

        if (job_starts_services(w))
                veto = start_find_obstacle_without_etcd(w, state);

        process_hosts_open_noted(w, &hosts);
        (void) members_put_back(w, &hosts, veto);
}

/* ---- before a run ---- */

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

        if (host_describe_deephaven(h->client, /* request= */ NULL, &monit, NULL) < 0 ||
            (monit.error && !monit.monit_down))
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
