/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unattended.h"

#include "basic/threads.h"
#include "certificate-dates.h"
#include "protocol/deadlines.h"
#include "protocol/host-methods.h"
#include "remote/host-call.h"

#define CERTIFICATES_MAX 1024U

bool host_has_timers(const ViewHost *h) {
        return h->facts.nights && (h->facts.backup.nightly || h->facts.nights->doctor_timer);
}

bool view_has_timers(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (host_has_timers(h))
                        return true;
        return false;
}

void timer_census_add(TimerCensus *census, const HostFacts *facts, bool leaves) {
        EnabledTimers *side = leaves ? &census->leaving : &census->staying;

        if (!facts->nights)
                return;

        side->known = true;
        side->backup |= facts->backup.nightly;
        side->doctor |= facts->nights->doctor_timer;
        if (facts->nights->last_night)
                census->has_nightly_backup = true;
}

const char *timer_census_lost(const TimerCensus *census) {
        bool presumed = !census->leaving.known && census->has_nightly_backup && !census->staying.backup;
        bool backup = (census->leaving.backup || presumed) && !census->staying.backup;
        bool doctor = (census->leaving.doctor || presumed) && !census->staying.doctor;

        if (backup && doctor)
                return "dhetcd-backup.timer dhetcd-doctor.timer";
        if (backup)
                return "dhetcd-backup.timer";
        return doctor ? "dhetcd-doctor.timer" : NULL;
}

typedef struct LoginQuery {
        const View *view;
        ViewHost *host;
        HostClient *client;
} LoginQuery;

static void ask_for_logins(void *item) {
        _cleanup_(catalog_done) Catalog reached = {};
        _cleanup_json_ json_t *answer = NULL;
        const LoginQuery *q = item;

        if (host_client_call(q->client, HOST_METHOD(TryLogins), json_object(), CALL_TIMEOUT, &answer, NULL) < 0 ||
            catalog_read(answer, &reached, NULL) < 0)
                return;

        FOREACH_ITEM (other, &reached, hosts) {
                const HostFacts *facts = view_facts(q->view, other->address);

                if (other->error && facts && facts->nights)
                        (void) snprintf(q->host->cannot_reach, ADDRESS_MAX, "%s", other->address);
        }
}

void inspect_logins(const InspectedHosts *hosts, View *v) {
        _cleanup_free_ LoginQuery *queries = xcalloc(hosts->n_items + 1, sizeof(LoginQuery));
        size_t n = 0;

        if (!view_has_timers(v))
                return;

        FOREACH_ITEM (h, hosts, items) {
                ViewHost *host = view_host(v, h->address);

                if (host && !host->this_host && host->facts.nights && view_member_at(v, h->address))
                        queries[n++] = (LoginQuery){ v, host, h->client };
        }
        run_in_parallel(ask_for_logins, queries, n, sizeof(LoginQuery));
}

/* ---- figures ---- */

typedef struct EndCollector {
        DoctorFigures *figures;
        Pool **pool;
        const char *host;
} EndCollector;

static void collect_end(void *userdata, const CertificateFacts *certificate) {
        const EndCollector *c = userdata;
        const char *copy = pool_strdup(c->pool, certificate->file);

        FOREACH_ITEM (end, c->figures, certificates)
                if (streq(end->host, c->host) && streq(end->name, copy))
                        return;
        if (copy && c->figures->n_certificates < CERTIFICATES_MAX)
                c->figures->certificates[c->figures->n_certificates++] =
                        (CertificateEnd){ c->host, copy, certificate->not_after_usec };
}

static bool takes_part_in_job(const HostFacts *facts) {
        FOREACH_ITEM (job, facts, open_jobs)
                if (streq(job->state, "running"))
                        return true;
        return facts->lock.job;
}

DoctorFigures *view_doctor_figures(const View *v, Pool **pool) {
        DoctorFigures *f = pool_calloc(pool, 1, sizeof(DoctorFigures));
        char **silent = pool_calloc(pool, v->n_hosts + 1, sizeof(char *));

        *f = (DoctorFigures){ .silent_hosts = silent,
                              .timers = view_has_timers(v),
                              .schedules_skipped = v->schedules_skipped };
        f->databases = pool_calloc(pool, v->cluster.n_members, sizeof(DatabaseSize));
        f->certificates = pool_calloc(pool, CERTIFICATES_MAX, sizeof(CertificateEnd));

        FOREACH_VIEW_MEMBER (m, v) {
                uint64_t quota = member_quota(m, view_facts(v, m->address));

                if (member_answers(m))
                        f->databases[f->n_databases++] =
                                (DatabaseSize){ member_label(m), m->status.db_size, quota == UINT64_MAX ? 0 : quota };
        }

        FOREACH_VIEW_HOST (h, v) {
                EndCollector ends = { f, pool, h->address };

                if (!host_facts_known(&h->facts))
                        *silent++ = h->address;
                f->job_runs = f->job_runs || takes_part_in_job(&h->facts);
                member_each_certificate(&h->facts, collect_end, &ends);
                FOREACH_ITEM (certificate, &h->facts, client_certificates)
                        collect_end(&ends, certificate);
        }
        return f;
}
