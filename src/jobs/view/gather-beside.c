/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The comparison alone uses the etcd client, and writes only what a survey does not read: the members' `data`, the
 * cluster's `data_revision` and `data_error`, and the hosts' `diverged`. */

#include "gather-beside.h"

#include <pthread.h>

typedef struct Comparison {
        Work *w;
        View *view;
        int result;
} Comparison;

static void *compare_in_thread(void *userdata) {
        Comparison *c = userdata;

        c->result = view_compare_data(c->w, c->view);
        return NULL;
}

int view_gather_survey_and_data(Work *w, SurveyFlags flags, View *v) {
        Comparison comparison = { .w = w, .view = v };
        pthread_t thread;
        bool runs;
        int r;

        runs = pthread_create(&thread, NULL, compare_in_thread, &comparison) == 0;
        r = view_gather_survey(w, flags, v);
        if (runs)
                (void) pthread_join(thread, NULL);
        else
                (void) compare_in_thread(&comparison);

        if (r < 0)
                return r;

        return comparison.result;
}
