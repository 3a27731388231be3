/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "threads.h"

#include <pthread.h>
#include <stdbool.h>

#include "alloc.h"

typedef struct Thread {
        void (*function)(void *item);
        void *item;
        pthread_t id;
        bool runs;
} Thread;

static void *run_thread(void *userdata) {
        const Thread *t = userdata;

        t->function(t->item);
        return NULL;
}

void run_in_parallel(void (*function)(void *item), void *items, size_t n, size_t size) {
        _cleanup_free_ Thread *threads = xcalloc(n + 1, sizeof(Thread));

        for (size_t i = 1; i < n; i++) {
                threads[i] = (Thread){ .function = function, .item = (char *) items + i * size };
                threads[i].runs = pthread_create(&threads[i].id, NULL, run_thread, threads + i) == 0;
        }
        for (size_t i = 0; i < n; i++)
                if (threads[i].runs)
                        (void) pthread_join(threads[i].id, NULL);
                else
                        function((char *) items + i * size);
}
