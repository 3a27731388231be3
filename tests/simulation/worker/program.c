/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Replaces src/site/program.c. The model runs a program in phases, and each phase is one call. */

#include "site/program.h"

#include "basic/json-util.h"
#include "model.h"

const char *program_ssh_agent(const Work *w, const Installer *i) {
        return NULL;
}

int program_stop_all(Work *w, Error **reterr) {
        model_tell(json_pack("{sb}", "stop_programs", true));
        return 0;
}

static bool is_terminated_by_signal(Work *w, const Program *p) {
        if (p->is_query || !is_canceled(w->stop_fd))
                return false;
        return work_is_stopped(w) || (!p->name && w->cancel_fd >= 0 && work_is_canceled(w));
}

static json_t *run_phase(const Program *p) {
        json_t *argv = json_array();

        for (const char *const *word = p->argv; *word; word++)
                REQUIRE(json_array_append_new(argv, json_string(*word)) >= 0);
        return model_ask(
                json_pack("{ss so sI}", "service", "program", "argv", argv, "deadline", (json_int_t) p->deadline));
}

/* Lets time pass without any output. Returns whether the program is to be ended. */
static bool stay_silent(const Program *p, const ProgramEnd *end, uint64_t until) {
        const uint64_t since = model_now();

        while (model_now() < until && model_now() < p->deadline) {
                model_advance(p->on_tick ? PROGRAM_TICK : p->deadline - model_now());
                if (p->on_tick && p->on_tick(p->userdata, end, model_now() - since))
                        return true;
        }
        return model_now() >= p->deadline;
}

static int time_out(Work *w, const Program *p, Error **reterr) {
        if (p->name)
                REQUIRE(program_stop_all(w, NULL) >= 0);
        return fail(reterr, -ETIME, "\"%s\" timed out, and was stopped", p->argv[0]);
}

static int read_exit(const Program *p, const json_t *reply, ProgramEnd *ret, Error **reterr) {
        _cleanup_free_ char *text = copy_or_null(json_get_string(reply, "text"));
        const char *output = json_get_string(reply, "output");

        for (char *rest = text; rest;)
                program_end_add_line(ret, strsep(&rest, "\n"));
        if (output && p->is_query) {
                ret->output = strdup(output);
                ret->output_size = strlen(output);
                REQUIRE(ret->output);
        }

        ret->status = (int) json_get_integer(reply, "status", 0);
        if (ret->status != 0)
                return fail(reterr, -EREMOTEIO, "\"%s\" failed (exit status %d)", p->argv[0], ret->status);
        return 0;
}

int program_run(Work *w, const Program *p, ProgramEnd *ret, Error **reterr) {
        *ret = (ProgramEnd){ .status = -1 };

        while (!is_terminated_by_signal(w, p)) {
                _cleanup_json_ json_t *reply = run_phase(p);
                uint64_t silent_until = (uint64_t) json_get_integer(reply, "silent_until", 0);

                if (silent_until > 0 && stay_silent(p, ret, silent_until))
                        return time_out(w, p, reterr);
                if (json_object_get(reply, "status"))
                        return read_exit(p, reply, ret, reterr);
        }

        REQUIRE(program_stop_all(w, NULL) >= 0);
        return fail(reterr, -ECANCELED, "\"%s\" was canceled; its changes so far are kept", p->argv[0]);
}
