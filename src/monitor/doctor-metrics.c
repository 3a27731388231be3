/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "doctor-metrics.h"

#include <inttypes.h>

#include "basic/string-util.h"
#include "disk/outbox.h"
#include "systemd/textfile.h"

/* Labels come from other hosts, and one invalid line makes the collector drop the whole file. */
static void put_label(FILE *f, const char *before, const char *value) {
        fprintf(f, "%s=\"", before);
        for (const char *p = value ?: ""; *p; p++) {
                if (*p == '"' || *p == '\\')
                        fputc('\\', f);
                fputc((unsigned char) *p < ' ' ? ' ' : *p, f);
        }
        fputc('"', f);
}

static void put_findings(FILE *f, const DoctorAnswer *answer) {
        static const char *const severities[] = { "error", "warning", "note" };

        textfile_header(f, "dhetcd_findings", "Findings of the last run of the doctor.");
        for (size_t i = 0; i < ELEMENTSOF(severities); i++) {
                size_t n = 0;

                FOREACH_ITEM (finding, answer, findings)
                        n += streq(finding->severity, severities[i]);
                fprintf(f, "dhetcd_findings{severity=\"%s\"} %zu\n", severities[i], n);
        }
}

static void put_members(FILE *f, const ClusterStatus *c) {
        textfile_gauge(f, "dhetcd_members", "Members of the cluster, learners included.", c->n_members);
        textfile_gauge(f, "dhetcd_voters", "Members that vote.", c->voters);
        textfile_gauge(f, "dhetcd_working_voters", "Voters that answer and have a leader.", c->working_voters);
        textfile_gauge(f, "dhetcd_quorum", "Voters that the cluster needs to take writes.", c->quorum);
        textfile_gauge(f, "dhetcd_fault_tolerance", "Further voters that may fail.", c->fault_tolerance);
}

static void put_figures(FILE *f, const DoctorFigures *figures) {
        textfile_header(f, "dhetcd_database_size_bytes", "Size of a member's database.");
        FOREACH_ITEM (d, figures, databases) {
                put_label(f, "dhetcd_database_size_bytes{member", d->member);
                fprintf(f, "} %" PRIu64 "\n", d->bytes);
        }

        textfile_header(f, "dhetcd_database_quota_bytes", "Size at which a member refuses writes.");
        FOREACH_ITEM (d, figures, databases) {
                if (d->quota == 0)
                        continue;
                put_label(f, "dhetcd_database_quota_bytes{member", d->member);
                fprintf(f, "} %" PRIu64 "\n", d->quota);
        }

        textfile_header(f, "dhetcd_certificate_expiry_timestamp_seconds", "When a certificate expires.");
        FOREACH_ITEM (c, figures, certificates) {
                put_label(f, "dhetcd_certificate_expiry_timestamp_seconds{host", c->host);
                put_label(f, ",certificate", c->name);
                fprintf(f, "} %" PRId64 "\n", c->usec / (int64_t) USEC_PER_SEC);
        }
}

char *doctor_metrics_format(const DoctorAnswer *answer) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        textfile_gauge(f, "dhetcd_last_doctor_timestamp_seconds", "When dhetcd-doctor.service last ran.",
                       now_real() / USEC_PER_SEC);
        textfile_gauge(f, "dhetcd_last_doctor_success", "Whether that run could examine the installation.",
                       answer != NULL);
        textfile_gauge(f, "dhetcd_notifications_undelivered", "Messages of this host whose delivery has failed.",
                       outbox_count_failed());
        if (answer)
                put_findings(f, answer);
        if (answer && answer->cluster)
                put_members(f, answer->cluster);
        if (answer && answer->figures)
                put_figures(f, answer->figures);

        return memstream_finish(&stream);
}
