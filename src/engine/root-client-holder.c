/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "root-client-holder.h"

#include "basic/advice.h"
#include "deephaven/installation-host.h"
#include "deephaven/yaml/config-yaml.h"
#include "inspect/root-client.h"

#define NO_ROOT_CLIENT "this host has no etcd root client: " DH_ROOT_CLIENT_DIR " does not exist"

static int examine_address(Work *w, const char *address, bool local, HostFacts *ret) {
        _cleanup_(host_client_freep) HostClient *client = work_new_client(w, address, local);

        return host_examine(client, CALL_TIMEOUT, ret, /* reterr= */ NULL);
}

int root_client_find_holder(Work *w, const HostFacts *own, RootClientHolder *ret) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;

        *ret = (RootClientHolder){};
        if (cluster_entries_parse(own->config.initial_cluster ?: "", &entries, NULL) < 0)
                return 0;

        for (size_t i = 0; i < entries->n && !ret->backs_up; i++) {
                _cleanup_(host_facts_done) HostFacts facts = {};
                char address[ADDRESS_MAX];
                uint16_t port;
                int r;

                if (address_from_url(entries->items[i].peer_url, address, &port) < 0 || address_is_local(address) > 0)
                        continue;

                r = examine_address(w, address, /* local= */ false, &facts);
                if (r == -ECANCELED)
                        return r;
                if (r < 0 || !host_has_root_client(&facts) || facts.left_by ||
                    !streq(facts.cluster_id, own->cluster_id))
                        continue;

                if (!*ret->address || facts.backup.nightly) {
                        strcpy(ret->address, address);
                        ret->backs_up = facts.backup.nightly;
                }
        }
        return *ret->address != '\0';
}

int root_client_refuse(Work *w, const HostFacts *own, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts examined = {};
        _cleanup_free_ char *command = NULL;
        RootClientHolder holder;
        int r;

        if (!own->cluster_id)
                return fail(reterr, -ENOENT, NO_ROOT_CLIENT,
                            advise_text("Start the job on a host that has this directory, usually an etcd member"),
                            advise_separate_installer());

        /* The doctor asks the other hosts itself, and a former member must not get the root client back. */
        if (!reterr || w->access.is_doctor || own->left_by)
                return fail(reterr, -ENOENT, NO_ROOT_CLIENT);

        r = root_client_find_holder(w, own, &holder);
        if (r < 0)
                return r;
        if (r > 0)
                return fail(reterr, -ENOENT, NO_ROOT_CLIENT,
                            advise_text("Start the job on a host that has this directory, such as %s", holder.address));

        r = examine_address(w, "this host", /* local= */ true, &examined);
        if (r < 0 || (!examined.root_client_backup && examined.has_package))
                return fail(reterr, -ENOENT, NO_ROOT_CLIENT,
                            advise("No reachable member has it either. For the command that restores it, run",
                                   "dhetcd doctor"));

        command = root_client_extract_command(&examined);
        return fail(reterr, -ENOENT, NO_ROOT_CLIENT, advise(root_client_extract_purpose(&examined), "%s", command));
}
