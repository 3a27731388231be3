/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "clocks.h"

#include <sys/timerfd.h>

#include "gather.h"
#include "hosts.h"

/* A schedule without a window may start only one minute late. */
#define COMPARE_SECONDS 15

#define SKEW_MAX ((int64_t) (60 * USEC_PER_SEC))

static int query_clocks(Work *w, View *v, Error **reterr) {
        _cleanup_(host_facts_done) HostFacts own = {};
        _cleanup_strv_ char **addresses = strv_copy(w->request->nodes);
        int r;

        r = describe_this_host(w, &own, reterr);
        if (r < 0)
                return r;

        view_find_member_hosts(v, &own, &addresses);
        add_examined_hosts(w, addresses);

        r = view_gather_hosts(w, DETAIL_FACTS, v);
        return r == -ECANCELED ? 0 : r;
}

int clocks_compare(Work *w, ClockAnswer *ret, Error **reterr) {
        _cleanup_close_ int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
        _cleanup_(view_done) View v = {};
        const int cancel_fd = w->cancel_fd;
        int r;

        if (timer < 0)
                return -errno;
        if (timerfd_settime(timer, 0, &(struct itimerspec){ .it_value.tv_sec = COMPARE_SECONDS }, NULL) < 0)
                return -errno;

        /* The timer cancels the calls that are still open when it expires. */
        w->cancel_fd = timer;
        r = query_clocks(w, &v, reterr);
        w->cancel_fd = cancel_fd;
        if (r < 0)
                return r;

        *ret = (ClockAnswer){};
        FOREACH_VIEW_HOST (h, &v)
                if (!h->this_host && (h->clock_skew > SKEW_MAX || h->clock_skew < -SKEW_MAX)) {
                        ret->host = pool_strdup(&ret->pool, h->address);
                        ret->skew_usec = h->clock_skew;
                        break;
                }
        return 0;
}
