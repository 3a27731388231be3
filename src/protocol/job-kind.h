/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The traits of a kind of job: all that the engine, the daemon and the command line know of it. Each kind defines its
 * own in src/kinds/NAME/traits.c. */

#include <stdbool.h>
#include <stddef.h>

#define JOB_NODES_MAX 16U /* of one job */

#define KIND_REPLACE_INSTALL "replace-install"

/* An option of the request for a job, as org.dhetcd1(5) lists them. */
typedef struct JobOption {
        const char *name;
        char type;             /* D-Bus: 'b', 's', or 't' for microseconds */
        const char *values[3]; /* the only strings that are allowed; none: any */
        bool required;
        const char *help, *placeholder; /* see JOB_FLAG() */
} JobOption;

/* An option that is also one of the kind's verb, as --NAME or --NAME=PLACEHOLDER, with its line of --help. */
/* clang-format off */
#define JOB_FLAG(name, text) { name, 'b', .help = (text) }
#define JOB_VALUE(name, word, text, ...) { name, 's', .placeholder = (word), .help = (text), __VA_ARGS__ }
/* clang-format on */

#define JOB_OPTIONS(...) ((const JobOption[]){ __VA_ARGS__, {} })

/* An example in the --help of a verb. */
typedef struct VerbExample {
        const char *text, *command;
} VerbExample;

typedef struct JobKind {
        const char *name;         /* "add": in job.json, and the verb of dhetcd(1) */
        const char *action;       /* polkit's, for who asks for it */
        const JobOption *options; /* the last has no name; NULL: it takes none */

        unsigned nodes_max;  /* that are named; 0: it is about this host */
        bool adds;           /* its nodes join the cluster */
        bool names_any_host; /* its node may be this host */
        bool rehearses;      /* with `adds`: they are only tried, and nothing of the job remains */
        bool removes;        /* a member leaves for good: its node or, if it also adds, the option "old" */
        bool leaves_out;     /* it may end a stuck job, and leaves silent members out: they are stopped on return */
        bool queues;         /* it waits for other jobs, instead of being refused */
        bool previews;       /* "dhetcd plan" shows what it would do */

        bool ignores_stuck;   /* it is begun although a stuck job has locked this host */
        bool runs_installer;  /* it may run the Deephaven installer, which may stop Deephaven */
        bool is_backup;       /* its successes are the backups that KeepBackups= and the metrics count */
        bool routine;         /* it may run every night, so its records do not displace those of other kinds */
        bool any_backup_path; /* callers other than root may name a backup by its path */
        bool takes_backup;    /* the arguments of its verb are BACKUP [JOB] */
        bool local;           /* its verb names files of this host, so it refuses --host */

        /* Set for a job type without a verb of its own: the verb that requests it if --installer-dir= is given. */
        const char *variant_of;

        /* Names of steps in its plan, from which dhetcdd interprets the job log. Each may be NULL. */
        const char *const *lasting_steps; /* those that no rollback undoes, then NULL */
        const char *first_change_step;    /* it is skipped only if the job has nothing to do */
        const char *after_snapshots_step; /* once it has started, every host has a snapshot */

        const char *doing;   /* "adding etcd node"; for job_phrase(), like the next one */
        const char *noun;    /* "addition of etcd node" */
        const char *job_did; /* how a job ended well, "added to the etcd cluster" */
        const char *already; /* the same if it has skipped `first_change_step` */
        const char *confirm; /* on a terminal the verb shows the plan and this sentence, and asks; NULL: it does not */

        /* With `leaves_out`: the last text of the stuck job that `job` has ended. Caller frees. */
        char *(*stuck_job_text)(const char *job);

        const char *synopsis, *help; /* of a verb that only starts it; NULL if its verb does more, in cli/dhetcd.c */
        VerbExample examples[2];     /* with a synopsis */
} JobKind;

/* Returns whether the nodes are members once such a job has succeeded. */
static inline bool job_adds_members(const JobKind *kind) {
        return kind->adds && !kind->rehearses;
}

/* Returns false for a backup, the verification of a backup, and a rehearsal. */
static inline bool job_changes_cluster(const JobKind *kind) {
        return !kind->is_backup && !kind->routine && !kind->rehearses;
}

/* Returns the verb of dhetcd(1) that requests such a job. */
static inline const char *job_verb(const JobKind *kind) {
        return kind->variant_of ?: kind->name;
}

/* Returns whether the job type with this name replaces a member, with or without the installer. */
bool job_is_replacement(const char *kind);

/* Returns whether the result of a step stays after a rollback. `kind` may be NULL. */
bool job_step_lasts(const JobKind *kind, const char *step);

/* Returns NULL if that kind of job takes no such option. */
const JobOption *job_find_option(const JobKind *kind, const char *name);

/* "adding etcd nodes 10.0.0.2, 10.0.0.3"; caller frees. The title begins with a capital letter. */
char *job_phrase(const char *phrase, char *const *nodes);
char *job_title(const JobKind *kind, char *const *nodes);

/* Every job has an ID, by which its host, all others, their units and the journal know it. */
#define JOB_ID_DIGITS 8U
int job_random_id(char ret[static JOB_ID_DIGITS + 1]);
bool job_id_is_valid(const char *s); /* so many lowercase hexadecimal digits; false for NULL */
