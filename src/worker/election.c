/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* After a restart etcd waits up to two election timeouts to hear from a leader, and serves nobody meanwhile. The only
 * member of a cluster waits in vain, so its timeout is ended for it. From 3.5 on etcd then makes the same checks as
 * after a real timeout. This is not etcd's public API, so it is done only with EarlyElection=yes. Without it the
 * member is merely back later.
 *
 * This runs as the user etcd, beside the restart, and so reads no file that etcd could not. */

#include "election.h"

#include <time.h>

#include "deephaven/yaml/config-yaml.h"
#include "engine/cluster/cluster.h"

#define INTERVAL_NSEC 20000000
#define REFUSALS_MAX 3U /* a member that is just stopping may fail in any way */

int election_call(const char *cluster_id, const char *member_id, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(etcd_client_freep) EtcdClient *peer = NULL;
        unsigned refusals = 0;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;
        r = etcd_client_new(&(EtcdOptions){ .ca_file = config->peer.trusted_ca_file,
                                            .cert_file = config->peer.cert_file,
                                            .key_file = config->peer.key_file,
                                            .unverified = !config->peer.trusted_ca_file && !config->peer.cert_file,
                                            .cancel_fd = -1 },
                            &peer, reterr);
        if (r < 0)
                return r;

        /* An answer does not show whether the old or the new etcd sent it, so keep sending. A leader ignores it. */
        for (;;) {
                _cleanup_free_ Error *why = NULL;

                r = etcd_end_election_timeout(peer, config->initial_advertise_peer_urls ?: "",
                                              strtoull(cluster_id, NULL, 16), strtoull(member_id, NULL, 16),
                                              ETCD_TIMEOUT, &why);
                if (r < 0 && !etcd_error_is_transient(r) && ++refusals == REFUSALS_MAX)
                        return fail_with(reterr, r, why);
                (void) nanosleep(&(struct timespec){ .tv_nsec = INTERVAL_NSEC }, NULL);
        }
}
