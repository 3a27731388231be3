/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The step that repeats a job, in the way in which that job was requested. */

#include <fnmatch.h>

#include "basic/string-util.h"
#include "job-command.h"
#include "next-steps-parts.h"

static const char *requesting_unit(const JobOrder *order) {
        return order->requested_by ? order->requested_by->unit : NULL;
}

bool steps_may_repeat(const JobOutcome *job) {
        const JobOptions *options = &job->order->options;

        if (!job->kind || !job_adds_members(job->kind) || job->canceled || job->reverted || options->incomplete)
                return false;
        if (job->state == JOB_ROLLED_BACK)
                return true;

        /* A person whose command was refused has just typed it, and the hints may show a corrected one. */
        return job->state == JOB_REFUSED && (options->scheduled_for || requesting_unit(job->order));
}

static char *command_to_repeat(const JobOutcome *job) {
        const JobOrder *order = job->order;
        JobCommand command = { order->kind, order->options, order->nodes };
        bool by_unit = order->options.timer || fnmatch("dhetcd-add@*", requesting_unit(order) ?: "", 0) == 0;
        _cleanup_free_ char *units = NULL;

        if (job->installer_outdated)
                command.options.installer_dir = "DIR";
        if (order->options.scheduled_for && (!order->options.retry || job->installer_outdated))
                return job_command_scheduled(&command, job->retry_time);
        if (order->options.scheduled_for || !by_unit || job->installer_outdated)
                return job_command(&command);

        units = strv_join(order->nodes, " dhetcd-add@");
        return format("systemctl start dhetcd-add@%s", units);
}

static const char *describe_repetition(const JobOutcome *job) {
        const JobOptions *options = &job->order->options;

        if (options->retry && !job->installer_outdated)
                return "The schedule will run again at its next time. To add the nodes now instead, repeat the job";
        if (options->scheduled_for)
                return "Schedule the job again";
        return job->canceled ? "To add the nodes after all, repeat the job" : "Repeat the job";
}

void steps_repeat_job(const JobOutcome *job, const char *id, Tasks *tasks) {
        const JobOptions *options = &job->order->options;
        _cleanup_free_ char *command = command_to_repeat(job), *text = NULL;
        const char *installer = "", *risk = "";

        if (options->installer_dir && options->retry && !job->installer_outdated)
                return tasks_add(tasks, id,
                                 format("The schedule of %s will run again at its next time, and may stop Deephaven "
                                        "then. To see when",
                                        job->order->nodes[0]),
                                 xstrdup("dhetcd schedule"));

        if (job->installer_outdated)
                installer = ", with the directory of the current installer in place of DIR";
        if (options->installer_dir)
                risk = options->scheduled_for ? ". It may stop Deephaven when it runs" : ". This may stop Deephaven";

        text = format("%s%s%s", describe_repetition(job), installer, risk);
        if (options->installer_dir && options->timer)
                return tasks_add(tasks, id, format(ONLY_IN_WINDOW, text, command), /* command= */ NULL);
        tasks_add(tasks, id, TAKE_PTR(text), TAKE_PTR(command));
}
