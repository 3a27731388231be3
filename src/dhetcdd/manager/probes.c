/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "probes.h"

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "reply.h"
#include "systemd/signal-sender.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-run.h"
#include "units.h"

#define PROBES_MAX 4U
#define ANSWER_SIZE_MAX ((size_t) 16 * 1024 * 1024)
#define START_USEC (20 * USEC_PER_SEC)

struct Probe {
        Probes *all; /* weak */
        Probe *next;
        sd_bus_message *message; /* the call that waits */
        ProbeHandler handler;
        void *userdata;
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

void probes_done(Probes *all) {
        while (all->first) {
                Probe *probe = all->first;

                all->first = probe->next;
                probe_free(probe);
        }
}

/* Answers and frees it. */
static void finish_probe(Probe *probe, const char *answer, const Error *why) {
        _cleanup_(sd_bus_error_free) sd_bus_error error = SD_BUS_ERROR_NULL;
        Probes *all = probe->all;
        int r;

        if (why)
                r = manager_fail(&error, -EIO, "%s", why,
                                 advise("For details, run", "journalctl -u dhetcd-probe-%s", probe->id));
        else
                r = probe->handler(probe->message, answer, probe->userdata, &error);
        if (r < 0)
                (void) sd_bus_reply_method_errno(probe->message, r, &error);
        if (sd_bus_is_open(all->bus) > 0)
                unit_release(all->bus, probe->unit);
        for (Probe **p = &all->first; *p; p = &(*p)->next)
                if (*p == probe) {
                        *p = probe->next;
                        break;
                }
        probe_free(probe);
}

static int read_probe_answer(const Probe *probe, char **ret, Error **reterr) {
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

        r = unit_read_state(probe->all->bus, probe->unit, &state, reterr);
        if (r < 0)
                return r;

        failure = unit_failure_text(probe->unit, &state);
        return fail(reterr, -EIO, "the check ended without an answer: %s", failure);
}

static int on_probe_job_removed(sd_bus_message *signal, void *userdata, sd_bus_error *unused) {
        _cleanup_free_ char *answer = NULL;
        _cleanup_free_ Error *why = NULL;
        Probe *probe = userdata;
        const char *unit;
        int r;

        if (!signal_is_authentic(signal) || sd_bus_message_skip(signal, "uo") < 0 ||
            sd_bus_message_read(signal, "s", &unit) < 0 || !streq(unit, probe->unit))
                return 0;

        r = read_probe_answer(probe, &answer, &why);
        finish_probe(probe, answer, r < 0 ? CAUSE(why, r) : NULL);
        return 0;
}

static int on_probe_timeout(sd_event_source *source, uint64_t usec, void *userdata) {
        finish_probe(userdata, NULL, PLAIN("the check timed out"));
        return 0;
}

static int start_probe_unit(Probe *probe, const char *request, Error **reterr) {
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL;
        Probes *all = probe->all;
        int r;

        probe->unit = format("dhetcd-probe-%s.service", probe->id);

        r = unit_io_open_output(probe->unit, &probe->output, reterr);
        if (r < 0)
                return r;

        r = sd_bus_match_signal_async(all->bus, &probe->end_slot, SYSTEMD_SERVICE, SYSTEMD_PATH, SYSTEMD_MANAGER,
                                      "JobRemoved", on_probe_job_removed, NULL, probe);
        if (r < 0)
                return r;

        r = sd_event_add_time(all->event, &probe->timer, CLOCK_BOOTTIME, now_boot() + PROBE_USEC, 0, on_probe_timeout,
                              probe);
        if (r < 0)
                return r;

        r = probe_unit_message(all->bus, probe->id, request, probe->output.path, &call);
        if (r < 0)
                return r;

        return unit_call(all->bus, call, "the check could not be started", START_USEC, NULL, reterr);
}

static int pass_answer_on(sd_bus_message *message, const char *answer, void *userdata, sd_bus_error *error) {
        return sd_bus_reply_method_return(message, "s", answer);
}

int probe_begin(Probes *all, sd_bus_message *message, const ProbeRequest *request, sd_bus_error *error) {
        return probe_begin_with(all, message, request, pass_answer_on, /* userdata= */ NULL, error);
}

int probe_begin_with(Probes *all, sd_bus_message *message, const ProbeRequest *request, ProbeHandler handler,
                     void *userdata, sd_bus_error *error) {
        _cleanup_json_ json_t *json = probe_request_write(request);
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(probe_freep) Probe *probe = xcalloc(1, sizeof(Probe));
        size_t n = 0;
        int r;

        for (const Probe *other = all->first; other; other = other->next)
                n++;
        if (n >= PROBES_MAX)
                return sd_bus_error_set(error, DHETCD_ERROR_BUSY,
                                        "Too many checks of the cluster are running; try again");
        *probe = (Probe){
                .all = all,
                .message = sd_bus_message_ref(message),
                .handler = handler,
                .userdata = userdata,
                .output = UNIT_IO_NONE,
        };
        r = json_encode(json, JSON_COMPACT, &text, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        r = job_random_id(probe->id);
        if (r < 0)
                return r;
        r = start_probe_unit(probe, text, &why);
        if (r < 0)
                return manager_set_error(error, r, why);
        probe->next = all->first;
        all->first = TAKE_PTR(probe);
        return 1;
}
