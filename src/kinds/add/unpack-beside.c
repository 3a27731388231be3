/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unpack-beside.h"

#include <assert.h>
#include <poll.h>
#include <pthread.h>
#include <sys/eventfd.h>

#include "engine/hosts.h"
#include "engine/steps/steps.h"
#include "start.h"
#include "unpack-package.h"

/* Until the first member's new process runs. Hosts may share processors, and clients may be waiting for that member. */
#define HEAD_START_MSEC 200

typedef struct Beside {
        Work *w;
        HostFacts *facts; /* by the place in the roster, of the new nodes that have completed the work */
        int restarted_fd; /* readable once the restarts have ended */
} Beside;

int unpack_beside_prepare(Work *w, Host *h, char **reterr) {
        char digest[DIGEST_HEX_SIZE];
        int r;

        if (work_changes(&step_unpack, h)) {
                r = host_snapshot(h->client, w->job, step_unpack.name, CALL_TIMEOUT, digest, reterr);
                if (r < 0)
                        return r;
        }

        return deliver_package(w, h, reterr);
}

/* The connection to a member is needed for its restart, so its answer is not waited for. */
static int begin_on_old_host(Work *w, Host *h, char **reterr) {
        int r;

        if (is_new(w, h))
                return 0;

        host_client_set_ahead(h->client, true);
        r = unpack_use_package(w, h, reterr);
        host_client_set_ahead(h->client, false);
        return r;
}

/* Scripts that outlast the restarts go on without a caller. */
static int unpack_on_new_node(Work *w, Host *h, void *userdata, char **reterr) {
        const Beside *beside = userdata;
        int r;

        if (!is_new(w, h))
                return 0;

        host_client_set_cancel(h->client, beside->restarted_fd);
        r = unpack_use_package(w, h, reterr);
        host_client_set_cancel(h->client, w->cancel_fd);
        if (r < 0)
                return r;

        r = unpack_prepare_data(w, h, reterr);
        if (r < 0)
                return r;

        if (h->joins == 1)
                start_stand_by(w, h);

        return host_describe(h->client, CALL_TIMEOUT, beside->facts + (h - w->roster.hosts), reterr);
}

static void *unpack_in_thread(void *userdata) {
        Beside *beside = userdata;

        /* After an early election the restart is over sooner than the unpacking. */
        if (!beside->w->config->early_election)
                (void) poll(&(struct pollfd){ .fd = beside->restarted_fd, .events = POLLIN }, 1, HEAD_START_MSEC);

        (void) (query_hosts(beside->w, unpack_on_new_node, beside) < 0);
        return NULL;
}

/* The restarts may read the roster's facts, so those are replaced only afterwards. */
static void take_facts(Work *w, HostFacts *facts) {
        FOREACH_HOST (h, w, HOSTS_NEW) {
                HostFacts *found = facts + (h - w->roster.hosts);

                if (!found->answer)
                        continue;

                host_facts_done(&h->facts);
                h->facts = *found;
                h->unpacked = true;
        }
}

static int restart_beside_thread(Work *w, int (*restart)(Work *w, char **reterr), char **reterr) {
        _cleanup_close_ int fd = eventfd(0, EFD_CLOEXEC);
        _cleanup_free_ HostFacts *facts = calloc(w->roster.n_hosts, sizeof(HostFacts));
        Beside beside = { .w = w, .facts = facts, .restarted_fd = fd };
        pthread_t thread;
        int r;

        if (fd < 0 || !facts || pthread_create(&thread, NULL, unpack_in_thread, &beside) != 0)
                return restart(w, reterr);

        r = restart(w, reterr);
        (void) eventfd_write(fd, 1);
        (void) pthread_join(thread, NULL);
        take_facts(w, facts);
        return r;
}

int unpack_beside(Work *w, int (*restart)(Work *w, char **reterr), char **reterr) {
        int r;

        assert(restart);
        assert(!unpack_was_begun(w));

        r = unpack_gather_arguments(w, reterr);
        if (r < 0)
                return r;

        r = on_hosts(w, NULL, begin_on_old_host, reterr);
        if (r < 0)
                return r;

        return restart_beside_thread(w, restart, reterr);
}
