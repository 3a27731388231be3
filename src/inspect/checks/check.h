/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The checks of an installation. Each is a pure function of a view, and a row of one table (table.c), whose columns say
 * what its findings mean at each moment. */

#include "inspect/view.h"
#include "protocol/finding.h"

typedef enum Moment {
        MOMENT_PREFLIGHT, /* before nodes are added */
        MOMENT_GATE,      /* before each promotion */
        MOMENT_VERIFY,    /* after the last one */
        MOMENT_REMOVAL,   /* before a member is removed */
        MOMENT_SHRUNK,    /* after a removal, a rescue or a rollback */
        MOMENT_BACKUP,
        MOMENT_MAINTENANCE, /* before a defragmentation or a renewal */
        MOMENT_MAINTAINED,  /* after one, and after each member of a renewal */
        MOMENT_DOCTOR,
        MOMENT_RESCUE,   /* before a member goes on alone */
        MOMENT_RESTORE,  /* before all members get the data of a backup */
        MOMENT_ROLLBACK, /* before a finished addition is undone: as it is, then as the undo would leave it */
        _MOMENT_MAX,
} Moment;

typedef enum Effect {
        EFFECT_IGNORE, /* the check is not run */
        EFFECT_WARN,
        EFFECT_IF_NEW, /* as EFFECT_REFUSE, unless the baseline has the same finding */
        EFFECT_REFUSE,
} Effect;

typedef struct Examiner Examiner;

typedef struct Check {
        const char *id;       /* several rows may share one */
        const char *severity; /* "error": it does not work; "warning": it will not; "note": good to know */
        Effect at[_MOMENT_MAX];
        int error;         /* of a refusal */
        const char *cause; /* a sentence without a full stop */
        /* A check has one of these: it runs once, for each host that answers, or for each member with an address. A
         * member's `facts` may be NULL. */
        void (*once)(Examiner *e);
        void (*host)(Examiner *e, const ViewHost *h);
        void (*member)(Examiner *e, const ViewMember *m, const HostFacts *facts);
} Check;

extern const Check checks[];
extern const size_t n_checks;

typedef struct Finding Finding;
struct Finding {
        Finding *next;
        const Check *check;
        char *host;    /* NULL: it is about the cluster */
        char *subject; /* tells the findings of one check on one host apart; may be NULL */
        Error *evidence;
        Error *command;  /* the fix, or NULL: a shell command in place of a cause, and hints on it */
        char *where;     /* the host of the fix; NULL for this one */
        Error *message;  /* what a job says, where that is not made of the other texts */
        FindingFix *fix; /* what "doctor --fix" needs; NULL: it is not fixable */
        NextSteps steps; /* only `next` and `give_up`; see finding_steps() */
        int error;
        bool known;       /* the baseline has it */
        bool only_checks; /* see finding_check_command() */
};

typedef struct Findings {
        Finding *first;
        json_t *baseline; /* { KEY: true }: what later checks of the same job are compared with */
} Findings;

void findings_done(Findings *findings);

/* Runs the checks of that moment. Without a baseline no finding counts as new. */
void checks_run(const View *v, Moment moment, const json_t *baseline, Findings *ret);

/* Makes a finding about a host count as known. */
void baseline_excuse(json_t *baseline, const char *id, const char *host);

/* Returns whether the finding stops a job at that moment. */
bool finding_refuses(const Finding *f, Moment moment);

/* Returns whether the finding leaves the cluster and its hosts fit for further checks, so that it cannot be the cause
 * of what those find. */
bool finding_is_isolated(const Finding *f);
#define SUBJECT_SCRIPT_OWNER "script-owner" /* of host-unfit */

/* Returns the finding as a job reports it: host, cause and next command. Caller frees. */
Error *finding_to_message(const Finding *f);

/* Returns "Run: COMMAND" for a finding that has a command, as advise() does. */
Advice *finding_advice(const Finding *f);
/* Makes the record of a finding, which borrows from the finding and the pool. */
FindingRecord finding_to_record(const Finding *f, Pool **pool);

/* ---- for the checks ---- */

struct Examiner {
        const View *view;
        Moment moment;
        const json_t *baseline;
        const Check *check; /* the present one */
        Findings *findings;
};

/* Adds a finding about a host (NULL: the cluster), and returns it. `subject` (may be NULL) tells it from the check's
 * other findings about that host. The functions below do nothing for a NULL finding. The formats are those of
 * error_new(). Advice that is passed to finding_command() is shown as a shell comment. */
#define finding_add(e, host, subject, ...) finding_take(e, host, subject, error_new(__VA_ARGS__))
#define finding_command(f, where, ...) finding_take_command(f, where, error_new(__VA_ARGS__))
#define finding_message(f, ...) finding_take_message(f, error_new(__VA_ARGS__))
void finding_fix(Finding *f, const FindingFix *fix); /* copies it */

/* For a finding that no command can fix. Programs expect one, so it gets a command that only looks again. */
void finding_check_command(Finding *f, const char *command, const char *comment);

/* Gives the finding the steps for a site. Its command consists of the first steps, as far as they can run unasked. */
void finding_steps(Examiner *e, Finding *f, const SiteFacts *site);

Finding *finding_take(Examiner *e, const char *host, const char *subject, Error *evidence);
void finding_take_command(Finding *f, const char *where, Error *command);
void finding_take_message(Finding *f, Error *message);

/* Add a key to the new baseline, and look one up in the old one. Parts may be NULL. */
void examiner_note(Examiner *e, const char *kind, const char *host, const char *subject);
bool examiner_knows(const Examiner *e, const char *kind, const char *host, const char *subject);

/* Returns the bytes that "prune-data" would free on the file system of etcd's data. */
uint64_t room_set_aside(const HostFacts *facts);

/* Returns true if a new node refused a connection from this host, possibly because of timing. */
bool view_may_have_missed_listener(const View *v, const ViewHost *from);
