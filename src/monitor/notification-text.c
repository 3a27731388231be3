/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "notification-text.h"

#include <ctype.h>

#include "basic/string-util.h"
#include "kinds/kinds.h"
#include "protocol/status-text.h"

static char *describe_continuing_job(const char *unit, const char *status, const char *job) {
        return format("Job %s continues, although %s was stopped\n\n%s\n\nTo follow the job, run: dhetcd watch %s\n",
                      job, unit, status, job);
}

char *unit_failure_notification(const char *unit, const char *status, const char *logged) {
        const char *hints = "";
        char job[sizeof("01234567")];
        int length = 0;

        if (sscanf(status, JOB_CONTINUES_PREFIX("%8[0-9a-f]") "%n", job, &length) == 1 && length > 0)
                return describe_continuing_job(unit, status, job);

        if (logged && !streq(logged, status))
                hints = skip_prefix(logged, status, ". ");

        return format("%s has failed%s%s\n\n%s%sFor details, run: journalctl -e -u '%s'\n", unit, *status ? ": " : "",
                      status, hints, *hints ? "\n\n" : "", unit);
}

static bool mentions(const char *text, const char *address) {
        for (const char *at = strstr(text, address); at && *at; at = strstr(at + 1, address))
                if ((at == text || !isalnum((unsigned char) at[-1])) && !isalnum((unsigned char) at[strlen(address)]))
                        return true;
        return false;
}

/* A job that takes no nodes records its own host instead, which would be misleading here. */
static bool omits_a_node(const char *text, const JobOrder *order) {
        const JobKind *kind = job_kind_from_string(order->kind);

        if (!kind || kind->nodes_max == 0)
                return false;

        STRV_FOREACH (node, order->nodes)
                if (!mentions(text, *node))
                        return true;
        return false;
}

/* Chat services read "<" as the start of a link or a mention, and show the entity as a plain character. */
static void write_reason(FILE *f, const char *reason) {
        fputs("\nReason: ", f);
        for (const char *c = reason; *c; c++)
                if (*c == '<')
                        fputs("&lt;", f);
                else
                        fputc(*c, f);
}

char *job_notification(const char *host, const JobView *job) {
        const char *result = job_view_skip_warning(job, job->record.text ?: "");
        const char *reason = job_record_requester(&job->record).reason;
        _cleanup_free_ char *nodes = strv_join(job->record.order.nodes, ", ");
        MemStream stream;
        FILE *f = memstream_open(&stream);

        if (job->headline)
                fprintf(f, "%s: %s%s%s", host, job->headline, *result ? ": " : "", result);
        else
                fprintf(f, "%s: Job %s: %s", host, job->record.order.job ?: "?", result);

        fflush(f);
        if (omits_a_node(stream.text, &job->record.order))
                fprintf(f, "\nNodes: %s", nodes);
        if (reason)
                write_reason(f, reason);
        return memstream_finish(&stream);
}
