/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Probe, Plan, Examine and Resolve: read-only questions that need etcd and other hosts, which this daemon does not speak to.
 * A transient unit with a worker does, in a sandbox that lets it write nothing but its own runtime directory; it
 * sends its answer, one line of JSON, through a pipe. */

#include <fcntl.h>

#include "basic/error.h"
#include "basic/node-name.h"
#include "bus/names.h"
#include "bus/unit-run.h"
#include "manager-internal.h"

#define PROBES_MAX 4U
#define ANSWER_SIZE_MAX (1024 * 1024)
#define START_USEC (20 * USEC_PER_SEC)

struct Probe {
        Manager *manager; /* weak */
        Probe *next;
        sd_bus_message *message; /* the call that waits */
        char id[JOB_ID_DIGITS + 1];
        sd_event_source *io, *timer;
        int fd; /* the pipe, to be read */
        FILE *answer;
        char *text; /* of the answer */
        size_t size;
};

static Probe *probe_free(Probe *probe) {
        if (!probe)
                return NULL;
        sd_event_source_unref(probe->io);
        sd_event_source_unref(probe->timer);
        sd_bus_message_unref(probe->message);
        if (probe->fd >= 0)
                close(probe->fd);
        if (probe->answer)
                (void) fclose(probe->answer);
        free(probe->text);
        free(probe);
        return NULL;
}

DEFINE_CLEANUP(Probe *, probe_free)

void probes_free(Probe *first) {
        while (first) {
                Probe *next = first->next;

                probe_free(first);
                first = next;
        }
}

/* Answers and frees it. */
static void finish_probe(Probe *probe, const char *error) {
        Manager *m = probe->manager;

        if (error)
                (void) sd_bus_reply_method_errorf(probe->message, DHETCD_ERROR_FAILED,
                                                  "%s; see \"journalctl -u dhetcd-probe-%s\"", error, probe->id);
        else
                (void) sd_bus_reply_method_return(probe->message, "s", probe->text);
        for (Probe **p = &m->probes; *p; p = &(*p)->next)
                if (*p == probe) {
                        *p = probe->next;
                        break;
                }
        probe_free(probe);
}

static int on_probe_answer(sd_event_source *source, int fd, uint32_t events, void *userdata) {
        char part[16384];
        Probe *probe = userdata;
        ssize_t n = read(fd, part, sizeof(part));
        bool whole = n > 0 && part[n - 1] == '\n';

        if (n < 0 && (errno == EAGAIN || errno == EINTR))
                return 0;
        if (n <= 0)
                finish_probe(probe, "the check ended without an answer");
        else if (fwrite(part, 1, (size_t) n - whole, probe->answer) != (size_t) n - whole || fflush(probe->answer) != 0)
                finish_probe(probe, "memory ran out");
        else if (probe->size > ANSWER_SIZE_MAX)
                finish_probe(probe, "the answer is too long");
        else if (whole)
                finish_probe(probe, NULL);
        return 0;
}

static int on_probe_timeout(sd_event_source *source, uint64_t usec, void *userdata) {
        finish_probe(userdata, "the check took too long");
        return 0;
}

/* The worker has the other end of the pipe alone: its end is seen. */
static int start_probe_unit(Probe *probe, const char *request, char **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        _cleanup_close_ int write_end = -EBADF;
        int fds[2], r;

        if (pipe2(fds, O_CLOEXEC) < 0)
                return -errno;
        probe->fd = fds[0];
        write_end = fds[1]; /* the message has its own copy of it */
        if (fcntl(probe->fd, F_SETFL, O_NONBLOCK) < 0)
                return -errno;
        r = sd_event_add_io(probe->manager->event, &probe->io, probe->fd, EPOLLIN, on_probe_answer, probe);
        if (r >= 0)
                r = sd_event_add_time(probe->manager->event, &probe->timer, CLOCK_BOOTTIME, now_boot() + PROBE_USEC, 0,
                                      on_probe_timeout, probe);
        if (r >= 0)
                r = probe_unit_message(probe->manager->bus, probe->id, request, write_end, &call);
        return r < 0 ? r
                     : unit_call(probe->manager->bus, call, "the check could not be started", START_USEC, NULL, reterr);
}

static int begin_probe(Manager *m, sd_bus_message *message, const json_t *request, sd_bus_error *error) {
        _cleanup_free_ char *text = json_to_text(request, JSON_COMPACT), *why = NULL;
        _cleanup_(probe_freep) Probe *probe = calloc(1, sizeof(Probe));
        size_t n = 0;
        int r;

        for (const Probe *other = m->probes; other; other = other->next)
                n++;
        if (n >= PROBES_MAX)
                return sd_bus_error_set(error, DHETCD_ERROR_BUSY,
                                        "Others are examining the cluster right now; try again");
        if (!probe)
                return -ENOMEM;
        *probe = (Probe){ .manager = m, .message = sd_bus_message_ref(message), .fd = -EBADF };
        probe->answer = open_memstream(&probe->text, &probe->size);
        if (!probe->answer || !text)
                return -ENOMEM;
        r = job_random_id(probe->id);
        if (r >= 0)
                r = start_probe_unit(probe, text, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        probe->next = m->probes;
        m->probes = TAKE_PTR(probe);
        return 1;
}

/* Handles Probe and Examine. */
int manager_method_probe(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *request =
                json_pack("{sb}", "doctor", streq(sd_bus_message_get_member(message), "Examine"));
        Manager *m = userdata;
        int r;

        r = polkit_check(m->polkit, message, POLKIT_INSPECT, NULL, manager_method_probe, m, error);
        if (r <= 0)
                return r < 0 ? r : 1;
        return request ? begin_probe(m, message, request, error) : -ENOMEM;
}

int manager_method_resolve(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *request = NULL;
        Manager *m = userdata;
        const char *name;
        int member, r;

        r = polkit_check(m->polkit, message, POLKIT_INSPECT, NULL, manager_method_resolve, m, error);
        if (r <= 0)
                return r < 0 ? r : 1;

        r = sd_bus_message_rewind(message, true);
        if (r < 0)
                return r;
        r = sd_bus_message_read(message, "sb", &name, &member);
        if (r < 0)
                return r;
        if (!node_name_is_valid(name))
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "'%s' is not a valid name", SHORT(name));

        request = json_pack("{ss sb}", "resolve", name, "member", member);
        return request ? begin_probe(m, message, request, error) : -ENOMEM;
}

int manager_method_plan(sd_bus_message *message, void *userdata, sd_bus_error *error) {
        _cleanup_(job_request_done) JobRequest q = {};
        _cleanup_json_ json_t *request = NULL;
        _cleanup_free_ char *text = NULL;
        Manager *m = userdata;
        int r;

        r = polkit_check(m->polkit, message, POLKIT_INSPECT, NULL, manager_method_plan, m, error);
        if (r <= 0)
                return r < 0 ? r : 1;
        r = job_request_read_any(message, &q, error);
        if (r >= 0 && !job_traits(q.kind)->previews)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "No plan can be shown for %s",
                                         job_traits(q.kind)->name);
        if (r >= 0) {
                r = job_request_window(q.options, &text);
                if (r < 0)
                        return manager_set_error(error, r, text);
        }
        request = json_pack("{ss so sO*}", "kind", job_traits(q.kind)->name, "nodes", json_from_strv(q.nodes),
                            "options", q.options);
        if (r < 0)
                return r;
        return request ? begin_probe(m, message, request, error) : -ENOMEM;
}
