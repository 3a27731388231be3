/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A query of etcd runs in a thread while the hosts are asked. It alone uses the etcd client, and writes only what the
 * questions to the hosts do not read: the members' `data` and `metrics`, the cluster's `data_revision` and
 * `data_error`, and the hosts' `diverged`. */

#include "gather-beside.h"

#include <pthread.h>

typedef struct EtcdQuery {
        int (*run)(Work *w, View *v);
        Work *w;
        View *view;
        pthread_t thread;
        bool in_thread;
        int result;
} EtcdQuery;

static void *run_etcd_query(void *userdata) {
        EtcdQuery *q = userdata;

        q->result = q->run(q->w, q->view);
        return NULL;
}

static void begin_etcd_query(EtcdQuery *q) {
        q->in_thread = pthread_create(&q->thread, NULL, run_etcd_query, q) == 0;
}

/* Returns the failure of the questions to the hosts, or else the query's result. */
static int end_etcd_query(EtcdQuery *q, int of_hosts) {
        if (q->in_thread)
                (void) pthread_join(q->thread, NULL);
        else
                (void) run_etcd_query(q);

        if (of_hosts < 0)
                return of_hosts;

        return q->result;
}

int view_gather_survey_and_data(Work *w, SurveyFlags flags, View *v) {
        EtcdQuery q = { .run = view_compare_data, .w = w, .view = v };

        begin_etcd_query(&q);
        return end_etcd_query(&q, view_gather_survey(w, flags, v));
}

int view_gather_facts_and_metrics(Work *w, View *v) {
        EtcdQuery q = { .run = view_query_metrics, .w = w, .view = v };

        begin_etcd_query(&q);
        return end_etcd_query(&q, view_gather_hosts(w, DETAIL_FACTS, v));
}
