/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Asks the etcd of a trial what the job will ask the real one. */

#include <assert.h>
#include <sys/mman.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "etcd/etcd-mend.h"
#include "protocol/deadlines.h"
#include "trial.h"

#define PROBE_KEY "dhetcd/probe/trial"

static int send_requests(EtcdClient *c, const TrialInput *input, TrialAnswer *answer, Error **reterr) {
        bool every_key = !input->request.staged_by; /* The verification of a backup has read all staged keys. */
        EtcdAlarms alarms;
        int r;

        r = etcd_login(c, input->client_url, input->timeout, reterr);
        if (r < 0)
                return r;

        r = throwaway_read_data(c, input->client_url, every_key, input->timeout, &answer->revision, &alarms, reterr);
        if (r < 0)
                return r;

        answer->alarms = etcd_alarms_to_string(&alarms, &answer->pool);
        if (!input->request.writes)
                return 0;

        r = etcd_make_writable(c, input->client_url, input->request.shrinks, input->timeout, reterr);
        if (r < 0)
                return r;

        return etcd_put_and_read(c, input->client_url, PROBE_KEY, "", input->timeout, reterr);
}

int trial_root_client(const TrialInput *input, TrialAnswer *answer, Error **reterr) {
        _cleanup_close_ int trust = memfd_create("trust", MFD_CLOEXEC);
        _cleanup_(etcd_client_freep) EtcdClient *c = NULL;
        char trust_path[FD_PATH_SIZE];
        EtcdMetrics metrics;
        int r;

        assert(input->client_url && input->trust);

        if (trust < 0)
                return -errno;

        fd_path(trust, trust_path);
        r = write_all(trust, input->trust, strlen(input->trust));
        if (r < 0)
                return r;

        const EtcdOptions options = {
                .user = input->request.user,
                .password = input->request.password,
                .ca_file = trust_path,
                .cert_file = input->cert_file,
                .key_file = input->key_file,
                .server_name = input->server_name,
                .like_java = true,
                .cancel_fd = -1,
        };
        r = etcd_client_new(&options, &c, reterr);
        if (r < 0)
                return r;

        /* The metrics need no login, and show whether etcd has processed the request that it did not answer. */
        r = send_requests(c, input, answer, reterr);
        if (r == -ETIMEDOUT && etcd_metrics(c, input->client_url, ETCD_TIMEOUT, &metrics, NULL) >= 0)
                answer->applied_index = metrics.applied_index;
        return r;
}
