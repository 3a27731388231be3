/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "lost-hosts.h"

#include "basic/event.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "dhetcdd/job-policy.h"
#include "units.h"

/* The worker that watches for members that were left out has stopped one. */
static void pass_news_on(JobStore *s, Job *j) {
        _cleanup_free_ char *path = format("%s/%s/" JOB_NEWS_FILE, s->dir, j->id), *said = NULL, *text = NULL;
        _cleanup_json_ json_t *news = NULL;

        if (!path || json_file_read(path, &news, NULL) < 0)
                return;
        said = json_join(news, ". ");
        text = said ? format("%s. Earlier: %s", said, j->text) : NULL;
        if (!text)
                return;

        log_event(EVENT_MEMBER_STOPPED, LOG_WARNING, &(EventContext){ .job = j->id }, "Job %s: %s", j->id, said);
        store_set_job(s, j, j->state, text);
        start_notify_unit(s->bus, j);
        (void) (unlink_durable(path) < 0);
}

void follow_lost_hosts(JobStore *s) {
        for (size_t i = 0; i < s->queue.n; i++) {
                _cleanup_(sd_bus_message_unrefp) sd_bus_message *message = NULL;
                Job *j = s->queue.jobs[i];
                const char *verb = job_follow_verb(j);

                if (j->kind->leaves_out && !job_state_is_open(j->state))
                        pass_news_on(s, j);
                if (!verb || job_has_lost_hosts(j, s->dir) <= 0 || job_unit_message(s->bus, j, verb, &message) < 0)
                        continue;

                (void) sd_bus_send(s->bus, message, NULL);
                if (j->kind->leaves_out) /* the timer starts the worker again, should that end */
                        start_recovery_timer(s->bus);
        }
}
