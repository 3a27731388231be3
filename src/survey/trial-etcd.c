/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Runs etcd as dh-etcd.service would, and takes systemd's place in waiting for it. */

#include <inttypes.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <systemd/sd-daemon.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd/etcd-log.h"
#include "task.h"
#include "trial.h"

#define CONFIG_PATH TRIAL_DIR "/config.yaml"

static int become_etcd(const TrialInput *input, Error **reterr) {
        ServiceAccount etcd;
        int r;

        r = service_account_find(input->user, input->group, input->groups, &etcd, reterr);
        if (r < 0)
                return r;

        r = service_account_become(&etcd);
        if (r < 0)
                return fail(reterr, r, "it cannot run as %s: %s", input->user, strerror(-r));
        return 0;
}

static int exec_etcd(const void *userdata, Error **reterr) {
        const TrialInput *input = userdata;
        const char *program = input->program;
        int r;

        if (chdir(TRIAL_DIR) < 0)
                return -errno;

        r = become_etcd(input, reterr);
        if (r < 0)
                return r;

        if (access(DH_ETCD_CONFIG, R_OK) < 0)
                return fail(reterr, -errno, "open %s: %s", DH_ETCD_CONFIG, strerror(errno));

        r = write_file_durable(CONFIG_PATH, input->config, strlen(input->config), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return r;

        /* etcd refuses a variable that has the same meaning as one of its arguments. */
        STRV_FOREACH (assignment, input->environment)
                if (strncmp(*assignment, "NOTIFY_SOCKET=", strlen("NOTIFY_SOCKET=")) != 0)
                        (void) putenv(*assignment);
        if (unsetenv("ETCD_CONFIG_FILE") < 0)
                return -errno;

        execv(program, (char *const[]){ (char *) program, (char *) "--config-file", (char *) CONFIG_PATH, NULL });
        return fail(reterr, -errno, "%s cannot be run: %s", program, strerror(errno));
}

static int wait_until_ready(Throwaway *etcd, uint64_t timeout, Error **reterr) {
        int r;

        r = throwaway_wait(etcd, timeout, /* cancel_fd= */ -1);
        if (r >= 0)
                return 0;
        if (r == -ETIME)
                return fail(reterr, r, "it was not ready within %" PRIu64 " s", timeout / USEC_PER_SEC);
        if (WIFSIGNALED(etcd->status) && WTERMSIG(etcd->status) == SIGKILL)
                return fail(reterr, -EINTR, "it was killed");
        if (WIFSIGNALED(etcd->status))
                return fail(reterr, r, "it was killed by signal %d", WTERMSIG(etcd->status));
        return fail(reterr, r, "it exited with status %d", WEXITSTATUS(etcd->status));
}

int trial_etcd_start(const TrialInput *input, Throwaway *etcd, TrialAnswer *answer, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        if (chmod(TRIAL_DIR, 01777) < 0)
                return fail(reterr, -errno, TRIAL_DIR " cannot be opened to etcd: %s", strerror(errno));

        r = throwaway_start(etcd, exec_etcd, input, reterr);
        if (r < 0)
                return r;

        answer->error = wait_until_ready(etcd, input->timeout, &why);
        answer->why = pool_text(&answer->pool, why ? why->text : NULL);
        answer->started = answer->error >= 0;
        return answer->started;
}

void trial_etcd_explain(const Throwaway *etcd, TrialAnswer *answer) {
        _cleanup_strv_ char **lines = throwaway_read_log(etcd);
        _cleanup_free_ char *failure = NULL, *rejection = NULL;

        rejection = etcd_log_rejection(lines);
        answer->rejection = pool_text(&answer->pool, rejection);

        /* etcd may also crash after its start, when it reads a damaged page. */
        failure = etcd_log_failure(lines);
        if (failure) {
                answer->started = false;
                answer->error = -ECHILD;
                answer->why = pool_text(&answer->pool, failure);
        }

        if (!answer->started)
                STRV_FOREACH (line, lines)
                        fprintf(stderr, SD_DEBUG "%s\n", *line);
}
