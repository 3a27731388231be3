/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Probe, Plan, Examine and Resolve: read-only questions that need etcd and other hosts, which this daemon does not
 * speak to. A transient unit with a worker does, in a sandbox that lets it write nothing but its own runtime directory;
 * it writes its answer, one line of JSON, to a file. */

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/node-name.h"
#include "dhetcdd/v0/v0.h"
#include "manager-internal.h"
#include "systemd/signal-sender.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-run.h"

#define PROBES_MAX 4U
#define ANSWER_SIZE_MAX ((size_t) 1024 * 1024)
#define START_USEC (20 * USEC_PER_SEC)

struct Probe {
        Manager *manager; /* weak */
        Probe *next;
        sd_bus_message *message; /* the call that waits */
        char id[JOB_ID_DIGITS + 1];
        char *unit;
        sd_bus_slot *end_slot;
        sd_event_source *timer;
        UnitIo output;
};

static Probe *probe_free(Probe *probe) {
        if (!probe)
                return NULL;
        sd_bus_slot_unref(probe->end_slot);
        sd_event_source_unref(probe->timer);
        sd_bus_message_unref(probe->message);
        unit_io_done(&probe->output);
        free(probe->unit);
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
static void finish_probe(Probe *probe, const char *answer, const char *error) {
        Manager *m = probe->manager;

        if (error)
                (void) sd_bus_reply_method_errorf(probe->message, DHETCD_ERROR_FAILED,
                                                  "%s; see \"journalctl -u dhetcd-probe-%s\"", error, probe->id);
        else
                (void) sd_bus_reply_method_return(probe->message, "s", answer);
        if (manager_has_bus(m))
                unit_release(m->bus, probe->unit);
        for (Probe **p = &m->probes; *p; p = &(*p)->next)
                if (*p == probe) {
                        *p = probe->next;
                        break;
                }
        probe_free(probe);
}

static int read_probe_answer(const Probe *probe, char **ret, char **reterr) {
        _cleanup_(unit_state_done) UnitState state = {};
        _cleanup_free_ char *text = NULL, *failure = NULL;
        size_t size;
        int r;

        r = read_open_file(probe->output.fd, ANSWER_SIZE_MAX, &text, &size);
        if (r < 0)
                return fail_to_read(reterr, r, probe->output.path, ANSWER_SIZE_MAX);
        if (size > 0 && text[size - 1] == '\n') {
                text[size - 1] = '\0';
                *ret = TAKE_PTR(text);
                return 0;
        }

        r = unit_read_state(probe->manager->bus, probe->unit, &state, reterr);
        if (r < 0)
                return r;

        failure = unit_failure_text(probe->unit, &state);
        return fail(reterr, -EIO, "the check ended without an answer: %s", error_text(failure, -ENOMEM));
}

static int on_probe_job_removed(sd_bus_message *signal, void *userdata, sd_bus_error *unused) {
        _cleanup_free_ char *answer = NULL, *why = NULL;
        Probe *probe = userdata;
        const char *unit;
        int r;

        if (!signal_is_authentic(signal) || sd_bus_message_skip(signal, "uo") < 0 ||
            sd_bus_message_read(signal, "s", &unit) < 0 || !streq(unit, probe->unit))
                return 0;

        r = read_probe_answer(probe, &answer, &why);
        finish_probe(probe, answer, r < 0 ? error_text(why, r) : NULL);
        return 0;
}

static int on_probe_timeout(sd_event_source *source, uint64_t usec, void *userdata) {
        finish_probe(userdata, NULL, "the check timed out");
        return 0;
}

static int start_probe_unit(Probe *probe, const char *request, char **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        Manager *m = probe->manager;
        int r;

        probe->unit = format("dhetcd-probe-%s.service", probe->id);
        if (!probe->unit)
                return -ENOMEM;

        r = unit_io_open_output(probe->unit, &probe->output, reterr);
        if (r < 0)
                return r;

        r = sd_bus_match_signal_async(m->bus, &probe->end_slot, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                      "JobRemoved", on_probe_job_removed, NULL, probe);
        if (r < 0)
                return r;

        r = sd_event_add_time(m->event, &probe->timer, CLOCK_BOOTTIME, now_boot() + PROBE_USEC, 0, on_probe_timeout,
                              probe);
        if (r < 0)
                return r;

        r = probe_unit_message(m->bus, probe->id, request, probe->output.path, &call);
        if (r < 0)
                return r;

        return unit_call(m->bus, call, "the check could not be started", START_USEC, NULL, reterr);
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
                                        "Too many checks of the cluster are running; try again");
        if (!probe)
                return -ENOMEM;
        *probe = (Probe){ .manager = m, .message = sd_bus_message_ref(message), .output = UNIT_IO_NONE };
        if (!text)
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
        if (r >= 0 && !q.kind->previews)
                return sd_bus_error_setf(error, DHETCD_ERROR_REFUSED, "No plan can be shown for %s", q.kind->name);
        if (r >= 0) {
                r = job_request_window(q.options, &text);
                if (r < 0)
                        return manager_set_error(error, r, text);
        }
        if (r < 0)
                return r;

        r = manager_check_backup_path(message, q.kind, q.options, &text);
        if (r < 0)
                return manager_set_error(error, r, text);
        r = v0_resolve_backup(m->jobs_dir, q.options, &text);
        if (r < 0)
                return manager_set_error(error, r, text);

        request =
                json_pack("{ss so sO*}", "kind", q.kind->name, "nodes", json_from_strv(q.nodes), "options", q.options);
        return request ? begin_probe(m, message, request, error) : -ENOMEM;
}
