/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The etcd root client, without which a host can neither query etcd nor run a job. */

#include "basic/advice.h"
#include "deephaven/installation-host.h"
#include "deephaven/package-check.h"
#include "inspect/root-client.h"
#include "subjects.h"

/* Returns another host with the root client, preferably one that runs the doctor regularly; or NULL. */
static const ViewHost *find_holder(const View *v) {
        const ViewHost *holder = NULL;

        FOREACH_VIEW_HOST (h, v) {
                if (!host_has_root_client(&h->facts) || h->facts.left_by)
                        continue;
                if (!holder || (h->facts.nights && h->facts.nights->doctor_timer))
                        holder = h;
        }
        return holder;
}

static void report_damaged(Examiner *e, const ViewHost *h) {
        const ViewHost *holder = find_holder(e->view);
        _cleanup_free_ char *extract = root_client_extract_command(&h->facts);
        Finding *f;

        f = finding_add(e, h->address, NULL, "%s/%s does not exist", DH_ROOT_CLIENT_DIR, h->facts.root_client_lacks[0]);
        if (h->facts.has_package)
                finding_command(f, h->address, "cd %s && %s etcd unpackage-client", DH_SYSCONFIG_DIR,
                                DH_CONFIG_PACKAGER);
        else if (holder && !h->facts.root_client_backup)
                finding_command(f, h->address, "ssh root@%s tar -C %s -c root | tar -C %s -xp", holder->address,
                                DH_CLIENT_DIR, DH_CLIENT_DIR);
        else
                finding_command(f, h->address, "%s", extract, advise_text("takes it from a backup"));
}

static void report_lost(Examiner *e, const ViewHost *h) {
        _cleanup_free_ char *extract = root_client_extract_command(&h->facts);
        Finding *f;

        f = finding_add(e, h->address, NULL, "%s does not exist, and no reachable member has it", DH_ROOT_CLIENT_DIR);
        if (h->facts.root_client_backup)
                finding_command(f, h->address, "%s", extract, advise_text("takes it from the newest backup"));
        else if (h->facts.has_package)
                finding_command(f, h->address, "tar -xzpf %s -C %s --strip-components=2 " PACKAGE_CLIENT_PREFIX "root",
                                DH_PACKAGE, DH_CLIENT_DIR, advise_text("takes it from the configuration package"));
        else
                finding_command(f, h->address, "%s", extract,
                                advise_text("FILE is the output of \"dhetcd backup --export\", because this host has "
                                            "no backup with the root client"));
}

/* A member may be without the root client on purpose, so the error is for a damaged one, or for none at all. */
void check_root_client(Examiner *e, const ViewHost *h) {
        const ViewMember *m = view_member_at(e->view, h->address);
        Finding *f;

        if (host_has_root_client(&h->facts) || !(h->this_host || (m && !member_never_started(m))))
                return;

        /* A host that is not a member should not get etcd's root password. */
        if (host_is_outside_cluster(e->view, h)) {
                f = finding_add(e, h->address, NULL, "%s does not exist", DH_ROOT_CLIENT_DIR);
                finding_command(f, NULL, "ssh MEMBER sudo dhetcd doctor",
                                advise_text("this host is not a member, and does not need the root client"),
                                advise_separate_installer());
        } else if (!host_is_without_root_client(&h->facts))
                report_damaged(e, h);
        else if (h->this_host && !find_holder(e->view))
                report_lost(e, h);
}

void check_root_client_elsewhere(Examiner *e, const ViewHost *h) {
        const ViewHost *holder = find_holder(e->view);
        bool is_watched;
        Finding *f;

        if (!h->this_host || !holder || !host_is_without_root_client(&h->facts) || host_is_outside_cluster(e->view, h))
                return;

        is_watched = holder->facts.nights && holder->facts.nights->doctor_timer;
        f = finding_add(e, h->address, is_watched ? FINDING_LEFT_TO_HOLDER : NULL,
                        "%s does not exist, so only the hosts were checked. %s has the root client", DH_ROOT_CLIENT_DIR,
                        holder->address);
        finding_command(f, holder->address, "dhetcd doctor", advise_text("also checks etcd; run jobs there too"));
}

/* Without the root client there is no member list, and the hosts are those of this host's config.yaml. */
static bool counts_as_member(const View *v, const ViewHost *h) {
        const ViewMember *m = view_member_at(v, h->address);

        if (v->cluster.list)
                return m && !m->learner;
        return !host_facts_known(&h->facts) || (h->facts.has_config && !h->facts.left_by);
}

void check_root_client_single(Examiner *e) {
        _cleanup_(root_client_census_done) RootClientCensus census = {};
        const RootClientSteps *steps;
        Finding *f;

        FOREACH_VIEW_HOST (h, e->view) {
                if (!counts_as_member(e->view, h))
                        continue;
                if (!host_facts_known(&h->facts))
                        return;

                root_client_census_add(&census, h->address, &h->facts);
        }

        steps = root_client_census_steps(&census);
        if (!steps)
                return;

        f = finding_add(e, NULL, NULL, "only %s has the root client, so no other member can run a job", census.holder);
        finding_command(f, steps->first.host, "%s", steps->first.command, advise_text("%s", steps->first.text),
                        steps->then.command ? advise_hint(&steps->then) : NULL);
}
