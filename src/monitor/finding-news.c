/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "finding-news.h"

#include "basic/string-util.h"
#include "guidance/next-steps-text.h"

DEFINE_RECORD(Reported, reported,
        FIELD_LIST(findings, finding_record),
        FIELD(put_off));

/* The evidence is no part of a finding's identity: it has figures that change all the time. */
static bool has_finding(const FindingRecord *list, size_t n, const FindingRecord *f) {
        for (size_t i = 0; i < n; i++)
                if (streq(list[i].id, f->id) && streq(list[i].host, f->host) && streq(list[i].subject, f->subject) &&
                    streq(list[i].severity, f->severity))
                        return true;
        return false;
}

/* A finding that could not be looked for is not gone. */
static bool was_looked_for(const DoctorAnswer *now, const FindingRecord *f) {
        if (streq(f->id, DOCTOR_FAILED))
                return true;
        if (!now->figures)
                return false;
        if (streq(f->id, "schedule-refused"))
                return !now->figures->schedules_skipped;
        FOREACH_ITEM (other, now, findings)
                if (streq(other->id, "cluster-silent") ||
                    (streq(other->id, "voter-silent") && streq(other->host, f->host)))
                        return false;
        if (f->host)
                return !strv_contains(now->figures->silent_hosts, f->host);
        if (strncmp(f->id ?: "", "backup-", strlen("backup-")) == 0 || streq(f->id, "single-job-host"))
                return strv_length(now->figures->silent_hosts) == 0;
        return true;
}

bool doctor_ran_on_former_member(const DoctorAnswer *answer) {
        FOREACH_ITEM (f, answer, findings)
                if (streq(f->id, "former-member") && streq(f->severity, "note"))
                        return true;
        return false;
}

static bool may_wait(const Reported *before, const DoctorAnswer *now, const Notification *news) {
        FOREACH_ITEM (f, news, appeared)
                if (streq(f->id, "cluster-split"))
                        return false;
        return now->figures && now->figures->job_runs && !before->put_off;
}

static void write_finding(FILE *out, const FindingRecord *f, bool is_new) {
        FieldLayout layout = { out, FINDING_LABEL_WIDTH, MAIL_WIDTH };

        if (is_new)
                fprintf(out, "\nNew %s: ", f->severity ?: "finding");
        else
                fputs("\nNo longer found: ", out);
        fprintf(out, "%s%s%s\n", f->id ?: "?", f->host ? " on " : "", f->host ?: "");

        field_print(&layout, "cause", f->cause ?: "?", NULL);
        if (!is_new)
                return;

        finding_print_evidence(&layout, f);
        if (f->command)
                finding_print_fix(&layout, f);
}

/* An unreachable host is listed first, but its effect on etcd matters more. */
static const FindingRecord *find_main_finding(const FindingRecord *list, size_t n) {
        if (!streq(list->id, "host-silent"))
                return list;

        for (const FindingRecord *f = list + 1; f < list + n; f++)
                if (streq(f->severity, "error") && (!f->host || streq(f->id, "voter-silent")))
                        return f;
        return list;
}

/* The first line becomes the mail's subject. The host comes early, because a long subject is cut. */
static char *describe_news(const Notification *news, size_t remaining) {
        const FindingRecord *first = news->n_appeared > 0 ? find_main_finding(news->appeared, news->n_appeared)
                                                          : find_main_finding(news->gone, news->n_gone);
        size_t changes = news->n_appeared ?: news->n_gone;
        MemStream stream;
        FILE *out = memstream_open(&stream);

        fprintf(out, "%s: %s%s%s (%s)", news->n_appeared > 0 ? "Problem" : "Resolved", first->host ?: "",
                first->host ? ": " : "", first->cause ?: "?", first->id ?: "?");
        if (changes > 1)
                fprintf(out, ", and %zu more", changes - 1);
        fputc('\n', out);

        FOREACH_ITEM (f, news, appeared)
                write_finding(out, f, /* is_new= */ true);
        FOREACH_ITEM (f, news, gone)
                write_finding(out, f, /* is_new= */ false);
        fprintf(out, "\nOpen findings: %zu. To list them, run: dhetcd doctor\n", remaining);

        return memstream_finish(&stream);
}

int finding_news(const Reported *before, const DoctorAnswer *now, Reported *ret_after, Notification *ret) {
        *ret = (Notification){ .event = "findings" };
        *ret_after = (Reported){};
        ret->appeared = pool_calloc(&ret->pool, now->n_findings, sizeof(FindingRecord));
        ret->gone = pool_calloc(&ret->pool, before->n_findings, sizeof(FindingRecord));
        ret_after->findings =
                pool_calloc(&ret_after->pool, before->n_findings + now->n_findings, sizeof(FindingRecord));

        FOREACH_ITEM (f, now, findings) {
                if (streq(f->severity, "note"))
                        continue;
                ret_after->findings[ret_after->n_findings++] = *f;
                if (!has_finding(before->findings, before->n_findings, f))
                        ret->appeared[ret->n_appeared++] = *f;
        }
        FOREACH_ITEM (f, before, findings) {
                /* A former member no longer checks the cluster, so it cannot call a finding resolved. */
                if (has_finding(now->findings, now->n_findings, f) || doctor_ran_on_former_member(now))
                        continue;
                if (was_looked_for(now, f))
                        ret->gone[ret->n_gone++] = *f;
                else
                        ret_after->findings[ret_after->n_findings++] = *f;
        }
        if (ret->n_appeared + ret->n_gone == 0)
                return 0;

        if (may_wait(before, now, ret)) {
                ret_after->findings = before->findings;
                ret_after->n_findings = before->n_findings;
                ret_after->put_off = true;
                return 0;
        }

        ret->text = pool_take(&ret->pool, describe_news(ret, ret_after->n_findings));
        return 1;
}
