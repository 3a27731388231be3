/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* "dhetcd-host METHOD" (src/host), a child of ours: its standard input is the request, its standard output the
 * answer. What changes the host runs on as a unit of its own where we, and so this child, are killed. */

#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include "basic/fs.h"
#include "basic/advice.h"
#include "basic/process.h"
#include "host-operation.h"
#include "protocol/method-files.h"

#define GRACE (90 * USEC_PER_SEC) /* the child has deadlines of its own, and must never need this */

static int read_process_answer(HostOperation *op) {
        _cleanup_json_ json_t *result = NULL;
        int r = method_read_fd(op->process.output, &result, &op->why);

        if (op->process.canceled)
                return fail(&op->why, -ECANCELED, "the job is being rolled back");
        if (r == -ENODATA)
                return fail(&op->why, -EIO, "dhetcd-host ended without an answer",
                            advise("For details, run", "journalctl -u dhetcdd"));
        return r < 0 ? r : method_answer(result, &op->answer, &op->why);
}

static int on_end(sd_event_source *s, const siginfo_t *info, void *userdata) {
        HostOperation *op = userdata;

        op->process.pid = 0; /* the event loop has waited for it */
        host_operation_end(op, read_process_answer(op));
        return 0;
}

static int on_process_timeout(sd_event_source *s, uint64_t usec, void *userdata) {
        HostOperation *op = userdata;

        (void) kill(op->process.pid, SIGKILL);
        return 0;
}

/* What is being done for the job, and has not started its unit yet, must not begin any more: Undo's own process finds
 * only units. */
static void cancel_others(const HostOperation *undo) {
        for (HostOperation *i = undo->host->operations; i; i = i->next)
                if (i != undo && (i->method->flags & METHOD_CHANGES) && i->process.pid > 0 &&
                    streq(i->job, undo->job)) {
                        i->process.canceled = true;
                        (void) kill(i->process.pid, SIGKILL);
                }
}

/* Nothing is changed for a job any more once its Undo was begun, until the host is unlocked. */
static int check_undo(HostOperation *op) {
        _cleanup_(method_files_done) MethodFiles files = method_files(op->job, "undo", "Undo");
        int r;

        r = path_exists(files.request);
        for (HostOperation *i = op->host->operations; i; i = i->next)
                if (r == 0 && (i->method->flags & METHOD_UNDOES) && streq(i->job, op->job))
                        r = 1;
        return r <= 0 ? r : host_operation_refuse(op, "job %s is being rolled back on this host", op->job);
}

static int spawn_host_process(HostOperation *op) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        char *const argv[] = { (char *) program, (char *) op->method->name, NULL };
        uint64_t timeout = host_call_timeout(&op->request.call) + GRACE;
        _cleanup_close_ int input = memfd_create("request", MFD_CLOEXEC);
        HostProcess *p = &op->process;
        int r;

        p->output = memfd_create("answer", MFD_CLOEXEC);
        if (input < 0 || p->output < 0)
                return -errno;
        r = method_write_fd(input, op->json, &op->why);
        if (r >= 0)
                r = process_spawn(argv, input, p->output, -1, &p->pid);
        if (r >= 0)
                r = sd_event_add_child(op->host->event, &p->exit, p->pid, WEXITED, on_end, op);
        if (r >= 0)
                r = sd_event_add_time(op->host->event, &p->timer, CLOCK_BOOTTIME, now_boot() + timeout, 0,
                                      on_process_timeout, op);
        if (r < 0)
                return fail_prefix(&op->why, r, "dhetcd-host cannot be started");
        return 0;
}

int host_process_start(HostOperation *op) {
        bool undoes = op->method->flags & METHOD_UNDOES;
        int r = 0;

        if (undoes)
                r = host_room_free(op->job);
        else if (op->method->flags & METHOD_CHANGES)
                r = check_undo(op);
        if (r < 0)
                return r;
        if (undoes || streq(op->request.manage_unit.verb, "stop")) /* what is at work would start it again */
                cancel_others(op);
        return spawn_host_process(op);
}
