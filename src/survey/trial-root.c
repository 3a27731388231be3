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

static int read_all_data(EtcdClient *c, const TrialInput *input, TrialAnswer *answer, Error **reterr) {
        _cleanup_(etcd_status_done) EtcdStatus status = {};
        EtcdAlarms alarms;
        EtcdHash hash;
        int r;

        r = etcd_status(c, input->client_url, ETCD_TIMEOUT, &status, reterr);
        if (r < 0)
                return r;

        r = etcd_alarms(c, input->client_url, input->timeout, &alarms, reterr);
        if (r < 0)
                return r;

        answer->revision = status.revision;
        answer->alarms = etcd_alarms_to_string(&alarms, &answer->pool);
        if (input->request.staged_by) /* the proof of the backup has read every key */
                return 0;
        return etcd_hash_kv(c, input->client_url, 0, input->timeout, &hash, reterr);
}

static int send_requests(EtcdClient *c, const TrialInput *input, TrialAnswer *answer, Error **reterr) {
        int r;

        r = etcd_login(c, input->client_url, input->timeout, reterr);
        if (r < 0)
                return r;

        r = read_all_data(c, input, answer, reterr);
        if (r < 0 || !input->request.writes)
                return r;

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
