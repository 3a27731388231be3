/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "leftovers.h"

#include <unistd.h>

#include "basic/threads.h"
#include "disk/installer-run.h"
#include "site/installer-ssh.h"
#include "site/node-replies.h"
#include "systemd/host-state.h"
#include "inspect/cnf-match.h"

#define COMMANDS_TIMEOUT (300 * USEC_PER_SEC)
#define QUERY_INTERVAL (5 * USEC_PER_SEC)
#define AGE_TOLERANCE 5U /* seconds; the reply is a little older than its arrival */

typedef struct NodeQuery {
        Work *work;
        const FailedRun *run;
        uint64_t since; /* CLOCK_BOOTTIME; the moment to which the times of the run refer */
        const char *node;
        bool is_local;
        bool is_done; /* no command is left, or another query would fail in the same way */
        bool has_failed;
        int pid; /* of a command that was running at the last answer */
} NodeQuery;

static void query_commands(void *item) {
        _cleanup_free_ char *output = NULL;
        NodeQuery *q = item;
        int r;

        if (q->is_done)
                return;

        r = login_run(q->work, q->node, COMMANDS_QUERY, &output, /* reterr= */ NULL);
        if (r < 0) {
                /* It is unknown whether the installer logs in to its own host. */
                q->has_failed = !q->is_local;
                q->is_done = q->is_local;
                return;
        }

        uint64_t youngest = (q->run->ended_ago + now_boot() - q->since) / USEC_PER_SEC;
        uint64_t oldest = (q->run->began_ago + now_boot() - q->since) / USEC_PER_SEC;

        r = commands_reply_find(output, youngest > AGE_TOLERANCE ? youngest - AGE_TOLERANCE : 0,
                                oldest + AGE_TOLERANCE);

        /* If sudo denies the query, the job can only wait blindly, which is useless long after the run. */
        q->has_failed = r < 0 && q->run->ended_ago < COMMANDS_TIMEOUT;
        if (r >= 0)
                q->pid = r;
        q->is_done = q->pid == 0; /* sudo may send a mail each time that it denies the query. */
}

static bool must_stop(Work *w) {
        uint64_t window_end = w->request->options.deadline;

        return work_is_stopped(w) || work_is_canceled(w) || host_goes_down() ||
               (window_end > 0 && now_real() >= window_end);
}

/* Returns false if the job must not wait any longer. */
static bool pause_until(Work *w, uint64_t end) {
        for (; now_boot() < end; sleep(1))
                if (must_stop(w))
                        return false;
        return true;
}

/* Returns the query of a node on which a command is still running, or NULL. */
static const NodeQuery *await_queries(Work *w, const FailedRun *run, NodeQuery *queries, size_t n) {
        const uint64_t since = now_boot(), unknown_until = since + (run->site_is_back ? FAULT_PATIENCE : 0);

        for (bool announced = false;; announced = true) {
                const NodeQuery *busy = NULL, *unknown = NULL;

                run_in_parallel(query_commands, queries, n, sizeof(NodeQuery));
                for (const NodeQuery *q = queries; q < queries + n; q++) {
                        if (q->pid > 0)
                                busy = q;
                        if (q->has_failed && now_boot() < unknown_until)
                                unknown = q;
                }
                if ((!busy && !unknown) || now_boot() >= since + COMMANDS_TIMEOUT)
                        return busy;

                if (!announced && busy)
                        work_progress(w, "waiting for process %d on %s, a command of the failed installer run",
                                      busy->pid, busy->node);
                else if (!announced)
                        work_progress(w,
                                      "waiting a minute, because the commands of the failed run on %s could not be "
                                      "listed",
                                      unknown->node);
                if (!pause_until(w, now_boot() + QUERY_INTERVAL))
                        return busy;
        }
}

char *leftovers_await(Work *w, const FailedRun *run) {
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_free_ NodeQuery *queries = NULL;
        const uint64_t since = now_boot();
        const NodeQuery *busy;
        size_t n = 0;

        if (install_list_nodes(w, &nodes, /* reterr= */ NULL) < 0) {
                (void) pause_until(w, now_boot() + FAULT_PATIENCE);
                return NULL;
        }

        queries = xcalloc(nodes->n + 1, sizeof(NodeQuery));
        for (const CnfNode *node = nodes->items; node < nodes->items + nodes->n; node++)
                if (cnf_node_label(node))
                        queries[n++] = (NodeQuery){ w, run, since, cnf_node_label(node), cnf_node_is_this_host(node) };

        busy = await_queries(w, run, queries, n);
        if (!busy)
                return NULL;
        return format("a command of that run is still running on %s, as process %d", busy->node, busy->pid);
}

char *leftovers_await_earlier(Work *w) {
        _cleanup_(installer_run_done) InstallerRun run = {};
        const uint64_t now = now_real();

        if (installer_run_load(INSTALLER_RUN_PATH, &run, NULL) < 0 || run.began_usec == 0)
                return NULL;

        /* The end is unknown if the job was never recovered on this host. The clock may also have been set back. */
        const FailedRun failed = {
                .began_ago = run.began_usec < now ? now - run.began_usec : 0,
                .ended_ago = run.ended_usec > 0 && run.ended_usec < now ? now - run.ended_usec : 0,
                .site_is_back = true,
        };
        return leftovers_await(w, &failed);
}
