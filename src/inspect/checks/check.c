/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "check.h"
#include "basic/advice.h"
#include "guidance/field.h"

#include <assert.h>

/* ---- findings ---- */

static char *make_key(const char *kind, const char *host, const char *subject) {
        char *key = format("%s %s %s", kind, host ?: "-", subject ?: "-");

        text_make_printable(key);
        return key;
}

void baseline_excuse(json_t *baseline, const char *id, const char *host) {
        _cleanup_free_ char *key = make_key(id, host, NULL);

        json_object_set_new_nocheck(baseline, key, json_true());
}

void examiner_note(Examiner *e, const char *kind, const char *host, const char *subject) {
        _cleanup_free_ char *key = make_key(kind, host, subject);

        json_object_set_new_nocheck(e->findings->baseline, key, json_true());
}

bool examiner_knows(const Examiner *e, const char *kind, const char *host, const char *subject) {
        _cleanup_free_ char *key = make_key(kind, host, subject);

        return json_object_get(e->baseline, key);
}

/* The text becomes one line: a line of a journal may be cut in the midst of a character. */
static void set_text(Error **field, const Error *text) {
        free(*field);
        *field = error_copy(text);
        error_make_printable(*field);
}

Finding *finding_take(Examiner *e, const char *host, const char *subject, Error *evidence) {
        Finding *f = xcalloc(1, sizeof(Finding)), **end = &e->findings->first;
        _cleanup_free_ Error *taken = evidence;

        while (*end)
                end = &(*end)->next;
        *end = f;

        f->check = e->check;
        f->error = e->check->error;
        f->host = copy_or_null(host);
        f->subject = copy_or_null(subject);
        f->known = !e->baseline || examiner_knows(e, e->check->id, host, subject);
        examiner_note(e, e->check->id, host, subject);

        set_text(&f->evidence, taken);
        return f;
}

void finding_take_command(Finding *f, const char *where, Error *command) {
        if (f) {
                free(f->where);
                f->where = copy_or_null(where);
                set_text(&f->command, command);
        }
        free(command);
}

void finding_check_command(Finding *f, const char *command, const char *comment) {
        finding_command(f, /* where= */ NULL, "%s", command, advise_text("%s", comment));
        f->only_checks = true;
}

void finding_take_message(Finding *f, Error *message) {
        if (f)
                set_text(&f->message, message);
        free(message);
}

void finding_fix(Finding *f, const FindingFix *fix) {
        _cleanup_free_ FindingFix *copy = xmalloc(sizeof(FindingFix));
        _cleanup_json_ json_t *json = finding_fix_write(fix);

        if (f && finding_fix_read(json, copy, NULL) >= 0)
                f->fix = TAKE_PTR(copy);
}

/* Deephaven cannot work without a configuration server. */
static DeephavenState find_deephaven_state(const View *v) {
        DeephavenState state = DEEPHAVEN_MAY_RUN;

        for (size_t i = 0; view_node(v, i); i++)
                FOREACH_ITEM (process, view_node(v, i), processes) {
                        if (process_rank(process->name) != RANK_CONFIGURATION)
                                continue;
                        if (process_is_alive(process))
                                return DEEPHAVEN_RUNS;
                        state = DEEPHAVEN_IS_DOWN;
                }
        return state;
}

void finding_steps(Examiner *e, Finding *f, const SiteFacts *site) {
        _cleanup_free_ char *command = NULL, *give_up = NULL;
        const char *comment = NULL;
        SiteFacts facts = *site;

        facts.deephaven = find_deephaven_state(e->view);
        next_steps_find(&(Situation){ .site = &facts }, &f->steps);

        command = tasks_join_commands(&f->steps.next);
        if (!command) {
                command = cnf_command(f->steps.next.n > 0 ? "show" : "check", site->dir, /* hosts= */ NULL);
                return finding_command(f, NULL, "%s", command);
        }

        FOREACH_TASK (task, &f->steps.next)
                if (task->command && strstr(command, task->command))
                        comment = comment ? pool_format(&f->steps.pool, "%s. %s", comment, task->text) : task->text;

        const char *host = f->steps.next.items->host;
        give_up = tasks_join_commands(&f->steps.give_up);
        finding_command(f, host, "%s", command, comment ? advise_text("%s", comment) : NULL,
                        give_up ? advise_on(host ? f->host : NULL, "Or, to give the new nodes up", "%s", give_up)
                                : NULL);
}

void findings_done(Findings *findings) {
        while (findings->first) {
                Finding *f = findings->first;

                findings->first = f->next;
                free(f->host);
                free(f->subject);
                free(f->evidence);
                free(f->command);
                free(f->where);
                free(f->message);
                next_steps_done(&f->steps);
                if (f->fix)
                        finding_fix_done(f->fix);
                free(f->fix);
                free(f);
        }
        json_decref(TAKE_PTR(findings->baseline));
}

bool finding_refuses(const Finding *f, Moment moment) {
        Effect effect = f->check->at[moment];

        return effect == EFFECT_REFUSE || (effect == EFFECT_IF_NEW && !f->known);
}

bool finding_is_isolated(const Finding *f) {
        char *const ids[] = { "clock",         "data-covered",  "database-full", "proxy",           "room-for-backup",
                              "room-for-data", "start-blocked", "unit-masked",   "version-too-old", NULL };

        return strv_contains(ids, f->check->id) || streq(f->subject, SUBJECT_SCRIPT_OWNER);
}

static const char *command_of(const Finding *f) {
        return error_first_cause(f->command, 0);
}

/* Returns the comment on the finding's command, or NULL. */
static const char *comment_of(const Finding *f) {
        FOREACH_ITEM (hint, f->command, hints)
                if (!hint->command)
                        return hint->text;
        return NULL;
}

static Advice *advise_command(const Finding *f, const char *purpose) {
        Advice *advice = advise_hint(&(Hint){ purpose, command_of(f), f->where, comment_of(f) });

        FOREACH_ITEM (hint, f->command, hints)
                if (hint->command)
                        advice = advice_join(advice, advise_hint(hint));
        return advice;
}

Advice *finding_advice(const Finding *f) {
        assert(f->command);

        return advise_command(f, "Run");
}

/* Returns the command with all its advice as a shell comment. */
static const char *command_with_comment(const Finding *f, Pool **pool) {
        const char *line = command_of(f);

        FOREACH_ITEM (hint, f->command, hints) {
                _cleanup_free_ char *text = hint_to_string(hint);

                line = pool_format(pool, "%s%s%s", line, hint == f->command->hints ? SHELL_COMMENT : ". ", text);
        }
        return line;
}

uint64_t room_set_aside(const HostFacts *facts) {
        uint64_t bytes = 0;

        FOREACH_ITEM (folder, facts, set_aside)
                if (!folder->elsewhere)
                        bytes += folder->bytes;
        return bytes;
}

Error *finding_to_message(const Finding *f) {
        const char *host = f->host ?: "", *colon = f->host ? ": " : "";

        if (f->message)
                return error_copy(f->message);
        if (!f->command)
                return error_new("%s%s%s", host, colon, f->evidence);
        return error_new("%s%s%s. %s", host, colon, f->evidence, f->check->cause, finding_advice(f));
}

FindingRecord finding_to_record(const Finding *f, Pool **pool) {
        const Error *all;

        all = pool_take(pool,
                        error_new("", f->fix ? advise(NULL, "dhetcd doctor --fix") : NULL,
                                  f->command ? advise_command(f, /* purpose= */ NULL) : NULL, advice_of(f->evidence)));

        return (FindingRecord){
                .id = f->check->id,
                .severity = f->check->severity,
                .host = f->host,
                .subject = f->subject,
                .cause = f->check->cause,
                .evidence = f->evidence->text,
                .command = f->command ? command_with_comment(f, pool) : NULL,
                .where = f->where,
                .only_checks = f->only_checks,
                .fixable = f->fix,
                .fix = f->fix,
                .hints = all->hints,
                .n_hints = all->n_hints,
                .next_steps = f->steps.next.items,
                .n_next_steps = f->steps.next.n,
                .give_up_steps = f->steps.give_up.items,
                .n_give_up_steps = f->steps.give_up.n,
        };
}

/* ---- running them ---- */

static void run_check(Examiner *e) {
        const View *v = e->view;

        if (e->check->once)
                e->check->once(e);

        FOREACH_VIEW_HOST (h, v)
                if (e->check->host && host_facts_known(&h->facts))
                        e->check->host(e, h);

        FOREACH_VIEW_MEMBER (m, v) {
                bool leaves = m->id != 0 && m->id == v->job.leaving;

                /* That the member which a job takes out does not work is no obstacle, but the job's reason. */
                if (e->check->member && member_address(m) && !(leaves && !member_works(m)))
                        e->check->member(e, m, view_facts(v, m->address));
        }
}

/* A former member has lost its access to the other hosts, and may have outdated addresses and certificates. Its view of
 * the cluster would look like a failure, so its doctor runs only the checks of what it can still harm or finish. */
static bool applies_to_former_member(const Check *check) {
        char *const ids[] = { "history-damaged",
                              "cluster-split",
                              "host-behind",
                              "former-member",
                              "timer-idle",
                              "lock-left",
                              "job-stuck",
                              "job-open",
                              "installation-unfinished",
                              "notification-failed",
                              NULL };

        return strv_contains(ids, check->id);
}

void checks_run(const View *v, Moment moment, const json_t *baseline, Findings *ret) {
        Examiner e = { .view = v, .moment = moment, .baseline = baseline, .findings = ret };
        bool is_former = moment == MOMENT_DOCTOR && view_is_of_former_member(v);

        assert(moment < _MOMENT_MAX);

        *ret = (Findings){ .baseline = json_object() };

        for (e.check = checks; e.check < checks + n_checks; e.check++)
                if (e.check->at[moment] != EFFECT_IGNORE && (!is_former || applies_to_former_member(e.check)))
                        run_check(&e);
}
