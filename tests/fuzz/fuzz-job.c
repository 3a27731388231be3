/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* job.json and plan.json: what was asked for, and what was found out before anything was changed. */

#include "fuzz.h"

#include "basic/fs.h"
#include "dhetcdd/job.h"
#include "engine/work.h"
#include "kinds/plans.h"

/* What is read is written, and read again as the same. */
static void check_job(const json_t *text) {
        _cleanup_(job_freep) Job *job = NULL, *again = NULL;
        _cleanup_json_ json_t *written = NULL, *rewritten = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = job_from_json(text, &job, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0)
                return;
        MUST(job_id_is_valid(job->id) && strv_length(job->record.order.nodes) >= 1 &&
             strv_length(job->record.order.nodes) <= JOB_NODES_MAX);
        STRV_FOREACH (node, job->record.order.nodes)
                MUST(address_check(*node) >= 0);
        written = job_to_json(job);
        MUST(written && job_from_json(written, &again, NULL) >= 0);
        rewritten = job_to_json(again);
        MUST(json_equal(written, rewritten));
}

static Work *load(const json_t *request) {
        _cleanup_free_ Error *why = NULL;
        Work *w = NULL;
        _cleanup_(job_order_done) JobOrder order = {};
        int r;

        r = job_order_read(request, &order, &why);
        MUST_EXPLAIN(r, why);
        if (r < 0)
                return NULL;

        r = work_new_probe(&order, plan_lookup, fuzz_dir(), -1, &w, &why);

        MUST_EXPLAIN(r, why);
        return w;
}

static void check_plan(const uint8_t *data, size_t size) {
        _cleanup_json_ json_t *request = json_pack("{s[s] s{}}", "nodes", "10.128.1.150", "options");
        _cleanup_(work_freep) Work *w = load(request), *again = load(request);
        const char *path = fuzz_file("plan.json", data, size);
        _cleanup_free_ char *first = NULL, *second = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = work_load_plan(w, &why);

        MUST_EXPLAIN(r, why);
        if (r < 0 || work_save_plan(w, NULL) < 0)
                return;
        MUST(read_file(path, 1U << 24, false, &first, NULL) >= 0);
        MUST(work_load_plan(again, NULL) >= 0 && again->roster.n_hosts == w->roster.n_hosts);
        MUST(work_save_plan(again, NULL) >= 0 && read_file(path, 1U << 24, false, &second, NULL) >= 0);
        MUST(streq(first, second));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_json_ json_t *text = json_loadb((const char *) data, size, JSON_REJECT_DUPLICATES, NULL);

        if (!text)
                return 0;
        work_free(load(text));
        check_job(text);
        check_plan(data, size);
        return 0;
}
