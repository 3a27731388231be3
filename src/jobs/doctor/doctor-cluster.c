/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What can be wrong with the cluster, its members, and dhetcd's own jobs. */

#include <inttypes.h>

#include "doctor.h"
#include "jobs/forecast.h"

/* ---- the cluster as a whole ---- */

static void root_client(Doctor *d, const char *address, const HostFacts *facts) {
        bool own = json_is_true(json_object_get(doctor_host(d, address), "this_host"));
        const char *file = json_string_value(json_array_get(facts->root_client_lacks, 0));
        json_t *f;

        if (!file || !(own || (doctor_member(d, address) && !doctor_never_started(doctor_member(d, address)))))
                return; /* the vendor does not put it on every host */
        f = doctor_found(d, address, "%s/%s is not there", DH_ROOT_CLIENT_DIR, file);
        if (facts->package_digest)
                doctor_command(f, address, "cd %s && %s etcd unpackage-client", DH_SYSCONFIG_DIR, DH_CONFIG_PACKAGER);
        else
                doctor_command(f, address, "scp -rp root@MEMBER:%s %s/", DH_ROOT_CLIENT_DIR, DH_CLIENT_DIR);
}

static bool this_host_lacks_client(const Doctor *d) {
        const HostFacts *own = doctor_host_facts(d, json_get_string(d->facts, "own"));

        return own && json_array_size(own->root_client_lacks) > 0;
}

static void cluster_silent(Doctor *d) {
        const char *error = json_get_string(d->facts, "cluster_error") ?: json_get_string(d->cluster, "list_error");
        json_t *f;

        if (this_host_lacks_client(d) || streq(json_get_string(d->cluster, "list"), "quorum"))
                return;
        f = doctor_found(d, NULL, "%s", error ?: "no member gives the member list");
        if (json_is_true(json_object_get(d->cluster, "lost")))
                doctor_command(f, NULL,
                               "dhetcd cluster # start those that do not answer; where they are lost for good: dhetcd "
                               "rescue");
        else
                doctor_command(f, NULL, "%s endpoint status --cluster", DH_ETCDCTL);
}

static void alarms(Doctor *d) {
        const char *text = json_get_string(d->cluster, "alarms");

        if (text)
                doctor_command(doctor_found(d, NULL, "%s", json_get_string(d->cluster, "alarms_explained") ?: text),
                               NULL, "%s alarm list # in the end: alarm disarm", DH_ETCDCTL);
}

/* ---- versions ---- */

static size_t members_with(const Doctor *d, const char *version) {
        size_t i, n = 0;
        json_t *row;

        json_array_foreach ((json_t *) d->members, i, row)
                n += streq(json_get_string(row, "version"), version);
        return n;
}

/* The odd one out, not the one that etcd happens to list first. */
static void mixed_versions(Doctor *d) {
        const char *usual = NULL, *of = NULL;
        size_t i, most = 0;
        json_t *row;

        json_array_foreach ((json_t *) d->members, i, row) {
                const char *version = json_get_string(row, "version");

                if (!version || members_with(d, version) <= most)
                        continue;
                most = members_with(d, version);
                usual = version;
                of = json_get_string(row, "address");
        }
        json_array_foreach ((json_t *) d->members, i, row) {
                const char *version = json_get_string(row, "version"), *address = json_get_string(row, "address");

                if (!version || streq(version, usual))
                        continue;
                doctor_command(doctor_found(d, address, "etcd %s; %s has %s", version, of ?: "another", usual), address,
                               "etcd --version # install the same on every member");
                return;
        }
}

static void hazards(Doctor *d) {
        _cleanup_json_ json_t *texts = json_array();
        json_t *row, *text;
        size_t i;

        json_array_foreach ((json_t *) d->members, i, row)
                if (json_get_string(row, "version")) {
                        forecast_hazards(json_get_string(row, "version"), texts);
                        break;
                }
        json_array_foreach (texts, i, text)
                doctor_command(doctor_found(d, NULL, "%s", json_string_value(text)), NULL,
                               "dhetcd cluster # upgrade etcd when that is possible");
}

/* ---- members ---- */

/* A job of any host that has not ended, or a lock whose job nobody here knows. */
static bool a_job_may_own_it(const Doctor *d) {
        for (size_t i = 0; i < json_array_size(d->hosts); i++) {
                const HostFacts *facts = d->host_facts + i;

                if (json_array_size(facts->open_jobs) > 0 ||
                    (facts->lock.job && !doctor_host_facts(d, facts->lock.coordinator)))
                        return true;
        }
        return false;
}

static bool has_data(const HostFacts *facts) {
        return facts && streq(facts->data_directory.state, "in-use");
}

static bool host_unit_runs(const HostFacts *facts) {
        return facts && (streq(facts->unit.active_state, "active") || streq(facts->unit.active_state, "activating"));
}

static void dead_learner(Doctor *d, const json_t *m, const char *address, const HostFacts *facts) {
        const char *id = json_get_string(m, "id") ?: "?";
        bool never = doctor_never_started(m);
        json_t *f;

        if (!streq(json_get_string(m, "role"), "learner") || json_is_true(json_object_get(m, "answers")))
                return;
        f = doctor_found(d, address, "member %s is a learner that %s%s", id,
                         never ? "has never started" : "does not answer",
                         has_data(facts) ? "; its data directory is in use" : "");
        doctor_command(f, NULL, "%s member remove %s", DH_ETCDCTL, id);
        if (never && !has_data(facts) && !host_unit_runs(facts) && !a_job_may_own_it(d))
                doctor_fix(f, json_pack("{ss}", "member", id));
}

static void learner_left(Doctor *d, const json_t *m, const char *address, const HostFacts *facts) {
        const char *id = json_get_string(m, "id") ?: "?";

        if (!streq(json_get_string(m, "role"), "learner") || !json_is_true(json_object_get(m, "answers")) ||
            a_job_may_own_it(d))
                return;
        doctor_command(doctor_found(d, address, "member %s answers, and no job of dhetcd is at work", id), NULL,
                       "%s member promote %s # or, where it has not caught up: member remove %s", DH_ETCDCTL, id, id);
}

static void phantom_voter(Doctor *d, const json_t *m, const char *address, const HostFacts *facts) {
        const char *id = json_get_string(m, "id") ?: "?";
        bool other = streq(json_get_string(m, "health"), "other member");
        json_t *f;

        if (streq(json_get_string(m, "role"), "learner") || json_is_true(json_object_get(m, "answers")) != other)
                return;
        if (!other && !doctor_never_started(m) && (!facts || has_data(facts) || host_unit_runs(facts)))
                return; /* reported by voter-silent */
        if (!json_get_string(m, "id"))
                return;
        f = doctor_found(d, address, "member %s %s", id,
                         other                     ? "is answered for by another member"
                         : doctor_never_started(m) ? "has never started, but votes"
                                                   : "votes, but its host has neither its data nor etcd running");
        doctor_command(f, NULL, "%s member remove %s", DH_ETCDCTL, id);
}

static void voter_silent(Doctor *d, const json_t *m, const char *address, const HostFacts *facts) {
        const char *error = json_get_string(m, "error");
        json_t *f;

        if (streq(json_get_string(m, "role"), "learner") || json_is_true(json_object_get(m, "answers")) ||
            doctor_never_started(m) || (facts && !has_data(facts) && !host_unit_runs(facts)))
                return;
        f = doctor_found(d, address, "%s; %s is %s there", error ?: "no answer", DH_ETCD_UNIT,
                         facts && facts->unit.active_state ? facts->unit.active_state : "not to be asked about");
        if (!facts && address)
                doctor_command(f, NULL, "dhetcd remove %s # where that host never comes back", address);
        else if (facts && !host_unit_runs(facts))
                doctor_command(f, address, "systemctl start %s", DH_ETCD_UNIT);
        else
                doctor_command(f, address, "journalctl -eu %s", DH_ETCD_UNIT);
}

/* ---- dhetcd itself ---- */

static void no_host(Doctor *d) {
        json_t *host;
        size_t i;

        json_array_foreach ((json_t *) d->hosts, i, host) {
                const char *error = json_get_string(host, "error"), *address = json_get_string(host, "address");

                if (error)
                        doctor_command(doctor_found(d, address, "%s", error), NULL,
                                       strstr(error, "dhetcd trust") ? "dhetcd trust %s"
                                                                     : "ssh root@%s systemctl status dhetcdd",
                                       address);
        }
}

static void other_dhetcd(Doctor *d, const char *address, const HostFacts *facts) {
        if (!streq(facts->version, DHETCD_VERSION))
                doctor_command(
                        doctor_found(d, address, "dhetcd %s there, %s here", facts->version ?: "?", DHETCD_VERSION),
                        address, "dhetcd --version # install the same package on every host");
}

static void lock_left(Doctor *d, const char *address, const HostFacts *facts) {
        const char *id = facts->lock.job, *coordinator = facts->lock.coordinator;
        const HostFacts *there = doctor_host_facts(d, coordinator);
        json_t *f;

        if (!id || (there && json_find(there->open_jobs, "job", id)))
                return;
        f = doctor_found(d, address, "job %s of %s has locked this host, %s (%s/lock.json)", id, coordinator ?: "?",
                         there ? "and has ended there, or never was" : "which does not answer", DHETCD_HOST_DIR);
        if (there) {
                doctor_command(f, address, "busctl call org.dhetcd1 /org/dhetcd1 org.dhetcd1.Host Unlock s %s",
                               doctor_plain(id, "JOB"));
                doctor_fix(f, json_pack("{ss ss}", "job", id, "coordinator", coordinator ?: ""));
        } else
                doctor_command(f, NULL, "dhetcd recover --takeover %s # where that host never comes back",
                               doctor_plain(id, "JOB"));
}

/* One that has ended, and waits only for a host to return, is neither stuck nor at work. */
static void report_jobs(Doctor *d, const char *address, const HostFacts *facts, bool stuck) {
        json_t *job;
        size_t i;

        json_array_foreach (facts->open_jobs, i, job) {
                const char *id = json_get_string(job, "job"), *state = json_get_string(job, "state");
                bool wanted = stuck ? streq(state, "stuck") || streq(state, "unreadable")
                                    : streq(state, "queued") || streq(state, "running");

                if (!wanted)
                        continue;
                doctor_command(doctor_found(d, address, "job %s is %s: %s", id ?: "?", state ?: "?",
                                            json_get_string(job, "text") ?: ""),
                               address, "dhetcd %s %s", stuck ? "recover" : "watch", doctor_plain(id, "JOB"));
        }
}

static void job_stuck(Doctor *d, const char *address, const HostFacts *facts) {
        report_jobs(d, address, facts, /* stuck= */ true);
}

static void job_open(Doctor *d, const char *address, const HostFacts *facts) {
        report_jobs(d, address, facts, /* stuck= */ false);
}

/* In the order in which one would act: a job that is open or left may be the cause of what follows. */
static const DoctorCheck checks[] = {
        { "host-silent", "error", "A host cannot be examined", .run = no_host },
        { "root-client-missing", "error", "The root client, which is needed to ask etcd anything, is not there",
          .host = root_client },
        { "cluster-silent", "error", "The cluster has no quorum, or cannot be reached", .run = cluster_silent },
        { "alarm", "error", "etcd has raised an alarm", .run = alarms },
        { "lock-left", "error", "A host is locked by a job that is not open", .host = lock_left },
        { "job-stuck", "error", "A job is stuck", .host = job_stuck },
        { "job-open", "note", "A job is at work: what else is found may be its doing", .host = job_open },
        { "dead-learner", "error", "A learner was left behind: until it is removed no other can be added",
          .member = dead_learner },
        { "learner-left", "warning", "A learner was not promoted", .member = learner_left },
        { "phantom-voter", "error", "A member counts for the quorum, but is nowhere", .member = phantom_voter },
        { "voter-silent", "error", "A member does not answer", .member = voter_silent },
        { "version-mixed", "warning", "Members run different versions of etcd", .run = mixed_versions },
        { "version-hazard", "note", "Something is known to go wrong with this version of etcd", .run = hazards },
        { "dhetcd-version", "warning", "Hosts have different versions of dhetcd", .host = other_dhetcd },
};

const DoctorTable doctor_cluster_checks = { checks, ELEMENTSOF(checks) };
