/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "join-failure.h"

#include <time.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "etcd/etcd-log.h"
#include "systemd/journal.h"

#define LATE_LINES_NSEC 300000000 /* for journald to store the last lines */
#define JOURNAL_LINES 200U
#define COMPLAINTS_MAX 3U
#define COMPLAINT_SIZE_MAX 180U

static Advice *way_out(const char *complaints) {
        /* With TLS 1.3, the member may have closed the connection before its alert is read. */
        if (strstr(complaints, "bad certificate") || strstr(complaints, "certificate authentication failed") ||
            strstr(complaints, "connection reset") || strstr(complaints, "broken pipe"))
                return advice_join(
                        advise_text("The members seem to reject a peer certificate. Their journals show the reason"),
                        advise_text("If their config.yaml sets allowed-cn or allowed-hostname, the generator has to "
                                    "put that name in the certificate. Alternatively, remove that setting and restart "
                                    "each member"));
        if (strstr(complaints, "address already in use"))
                return advise_text("Stop the program that has this port on that host");
        if (strstr(complaints, "permission denied"))
                return advise_text("Give the User= of dh-etcd.service access to that path, and to the directories "
                                   "above it");
        if (strstr(complaints, "no such file or directory"))
                return advise_text(
                        "Create that path on that host as the members have it, for the User= of dh-etcd.service");
        return NULL;
}

char **join_failure_lines(uint64_t since) {
        _cleanup_strv_ char **lines = NULL;

        (void) nanosleep(&(struct timespec){ .tv_nsec = LATE_LINES_NSEC }, NULL);
        if (journal_read_unit(DH_ETCD_UNIT, since, JOURNAL_LINES, &lines) < 0)
                return NULL;
        return TAKE_PTR(lines);
}

Error *join_failure_text(uint64_t since) {
        _cleanup_strv_ char **lines = join_failure_lines(since), **complaints = NULL;
        _cleanup_free_ char *all = NULL;
        Error *result;

        for (size_t i = strv_length(lines); i > 0 && strv_length(complaints) < COMPLAINTS_MAX; i--) {
                _cleanup_free_ char *whole = etcd_log_error_in(lines[i - 1]), *text = NULL;

                if (!whole)
                        continue;

                text = text_limit(whole, COMPLAINT_SIZE_MAX, /* printable= */ true);
                strv_append_once(&complaints, text);
        }
        if (!complaints)
                return NULL;

        all = strv_join(complaints, " | ");

        result = error_new("etcd's last errors, newest first: %s", all, way_out(all));
        error_attach(&result, &(Quotation){ .source = DH_ETCD_UNIT, .lines = complaints });
        return result;
}
