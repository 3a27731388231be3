/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Hosts that a job went on without: when they are asked for, and what is reported when one is back. */

#include <netdb.h>
#include <sys/socket.h>
#include <systemd/sd-bus.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "converge.h"
#include "engine/cluster/cluster.h"
#include "engine/hosts.h"
#include "lost-host.h"

/* dhetcdd adds the text to the job's, and sends the notification. */
static void send_news(const Work *w, const char *text) {
        _cleanup_free_ char *path = format("%s/" JOB_NEWS_FILE, w->dir);
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_json_ json_t *news = NULL;

        if (json_file_read(path, &news, NULL) < 0)
                news = json_array();
        if (json_array_append_new(news, json_string(text)) < 0 || json_file_write(path, news, NULL) < 0 ||
            sd_bus_open_system(&bus) < 0)
                return;
        (void) sd_bus_call_method(bus, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, "RecoverAll", NULL, NULL, NULL);
}

static void report_return(Work *w, const Host *h, Converged what, TxnState state) {
        _cleanup_free_ char *text = NULL;

        if (what == CONVERGED_NOTHING)
                return;
        if (state != TXN_STUCK)
                work_event(w, EVENT_HOST_RESTORED, LOG_NOTICE, h,
                           "%s is back, and was updated to the outcome of job %s: %s", h->address, w->job,
                           txn_state_to_string(state));
        if (what != CONVERGED_STOPPED || !w->request->kind->leaves_out)
                return;

        text = format("%s returned with the old cluster's data. Its etcd was stopped and disabled, and its data kept. "
                      "Restart Deephaven's processes there; to make it a member again: dhetcd add --move-data-aside %s",
                      h->address, h->address);
        if (text)
                send_news(w, text);
}

/* Returns whether the host is at the job's end now. */
static bool bring_to_end(Work *w, Host *h, JobEnd end, TxnState state) {
        _cleanup_free_ char *why = NULL;
        Converged what;
        int r;

        r = host_converge(w, h, end, &what, &why);
        host_client_disconnect(h->client);
        if (r < 0) {
                if (r == -EACCES || r == -ENOPKG)
                        work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h,
                                   "%s is back, but cannot be updated to the outcome of job %s: %s", h->address, w->job,
                                   error_text(why, r));
                else if (!host_is_unreachable(r) && r != -EBUSY)
                        work_event(w, EVENT_HOST_LEFT_OUT, LOG_WARNING, h, "%s", error_text(why, r));
                return false;
        }

        report_return(w, h, what, state);
        return true;
}

/* Tries the listed hosts that `wanted` selects (NULL: all). Returns the number of hosts that are still listed. */
static int follow_listed(Work *w, bool (*wanted)(Work *w, const Host *h), bool *ret_failed, char **reterr) {
        _cleanup_json_ json_t *list = NULL, *still = json_array();
        _cleanup_(txn_records_freep) TxnRecords *records = NULL;
        TxnState state;
        JobEnd end;
        int r;

        r = txn_log_read(w->dir, &records, NULL, reterr);
        if (r < 0)
                return r;
        state = txn_state_of(records);
        end = choose_end(records);

        r = lost_host_read_list(w, &list, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (!lost_host_is_listed(w, list, h))
                        continue;

                if (!wanted || wanted(w, h)) {
                        if (bring_to_end(w, h, end, state))
                                continue;
                        *ret_failed = true;
                }
                if (json_array_append_new(still, json_string(h->address)) < 0)
                        return -ENOMEM;
        }

        r = json_equal(list, still) ? 0 : lost_host_write_list(w, still, reterr);
        if (r < 0)
                return r;

        return (int) json_array_size(still);
}

int lost_host_follow(Work *w, char **reterr) {
        bool failed;
        int r;

        r = follow_listed(w, NULL, &failed, reterr);
        if (r < 0)
                return r;

        return 0;
}

static bool was_left_out(Work *w, const Host *h) {
        return h->role == ROLE_LEFT;
}

void lost_host_stop_left_out(Work *w) {
        bool failed;

        /* The list has these members from the point of no return on. Whatever fails here is retried with the job. */
        if (!w->request->kind->leaves_out || !w->etcd)
                return;

        /* The job may be stuck before it has learnt the restored cluster's IDs, and with a token of the old cluster. */
        w->roster.etcd_cluster_id = 0;
        if (work_unpin_members(w) < 0 || work_open_etcd(w, NULL) < 0)
                return;

        (void) (follow_listed(w, was_left_out, &failed, NULL) < 0);
}

/* ---- watching ---- */

static bool accepts_ssh(Work *w, const Host *h) {
        const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV, .ai_socktype = SOCK_STREAM };
        const struct timeval patience = { .tv_sec = 1 };
        _cleanup_close_ int fd = -EBADF;
        struct addrinfo *found;
        char port[16];
        bool accepts;

        (void) snprintf(port, sizeof(port), "%u", w->config->ssh_port);
        if (getaddrinfo(h->address, port, &hints, &found) != 0)
                return false;

        fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        accepts = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience)) >= 0 &&
                  connect(fd, found->ai_addr, found->ai_addrlen) >= 0;
        freeaddrinfo(found);
        return accepts;
}

int lost_host_watch(Work *w, char **reterr) {
        uint64_t deadline = now_boot() + WATCH_TIMEOUT, blind_at = now_boot() + WATCH_BLIND, pause = WATCH_RETRY;

        while (now_boot() < deadline) {
                bool blind = now_boot() >= blind_at, failed = false;
                int r;

                /* The root client's password may change, and an idle connection would delay a stop of etcd. */
                r = work_open_etcd(w, reterr);
                if (r < 0)
                        return r;
                r = follow_listed(w, blind ? NULL : accepts_ssh, &failed, reterr);
                if (r <= 0)
                        return r;
                etcd_client_disconnect(w->etcd);

                if (blind)
                        blind_at = now_boot() + WATCH_BLIND;
                failed = failed && !blind;
                r = work_sleep(w, failed ? pause : WATCH_INTERVAL);
                if (r < 0)
                        return 0; /* the unit is stopped; the timer or the next boot starts it again */

                if (!failed)
                        pause = WATCH_RETRY;
                else if (pause < WATCH_BLIND / 4)
                        pause *= 2;
        }
        return 0;
}

/* ---- before the job ends ---- */

/* Returns whether the host takes part from here on. A lost one is asked only once its etcd is healthy: no long wait. */
static bool finish_if_back(Work *w, Host *h) {
        int r;

        if (host_leaves(h) ||
            (host_is_lost(h) && (!h->client_url || cluster_caught_up(w, h, VOTER_LAG_MAX, NULL, NULL, NULL) <= 0)))
                return !host_is_lost(h);

        r = host_converge_forward(w, h, NULL);
        if (r < 0)
                return false;
        if (r == 0)
                return !host_is_lost(h);

        /* Where "unlock" is tried again, the transaction has taken its snapshots already. */
        return snapshot_host(w, h, NULL) >= 0;
}

int lost_host_catch_up(Work *w, char **reterr) {
        _cleanup_json_ json_t *list = NULL, *still = json_array();
        int r;

        r = lost_host_read_list(w, &list, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                if (!lost_host_is_listed(w, list, h))
                        continue;
                host_set_lost(h, !finish_if_back(w, h));
                if (host_is_lost(h) && json_array_append_new(still, json_string(h->address)) < 0)
                        return -ENOMEM;
        }
        return json_equal(list, still) ? 0 : lost_host_write_list(w, still, reterr);
}
