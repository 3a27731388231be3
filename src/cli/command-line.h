/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What can stand on the command line: the verbs (dhetcd.c) and their options (options.c), to which the traits of each
 * kind of job add their own. It is parsed, shown by --help and completed in shells out of these tables alone. */

#include <stdbool.h>

#include "protocol/job-kind.h"

/* The kind of job that "plan NODE" and "schedule NODE" are about. */
#define DEFAULT_KIND "add"

/* The word that is being typed, for completion. */
typedef struct Typed {
        const char *word;
        const char *text;   /* the end of it that is completed: all, or the "10." of "--host=10." */
        char **arguments;   /* of the verb, before this word */
        bool on_other_host; /* -H is given */
} Typed;

/* Prints what the word can become: see offers.c. */
typedef void Offer(const Typed *typed);

/* Prints the candidate if it begins as the word does, and is not on the command line yet. */
void offer(const Typed *typed, const char *candidate, const char *text);
void offer_words(const Typed *typed, const char *words); /* each of a list that spaces separate */

Offer offer_nodes;         /* addresses of hosts that ssh knows */
Offer offer_hosts;         /* the same, and their names */
Offer offer_scheduled;     /* nodes */
Offer offer_jobs;          /* all of them */
Offer offer_open_jobs;     /* that can be canceled */
Offer offer_finished_jobs; /* that can be rolled back */
Offer offer_stuck_jobs;
Offer offer_snapshots; /* jobs, which have one each, and files */
Offer offer_files;
Offer offer_folders;
Offer offer_roles;
Offer offer_for_plan;
Offer offer_for_cnf;

typedef struct Verb {
        const char *name;
        int min, max; /* arguments after the verb; max -1: any number */
        int (*run)(int argc, char **argv);
        const char *synopsis, *help; /* NULL: neither shown by --help nor completed */
        Offer *offer;                /* what an argument can be; NULL: cannot be known */
        bool takes_jobs;             /* its arguments may be abbreviated IDs of jobs */
        VerbExample examples[2];
} Verb;

/* Returns NULL if there is no verb of that name. The last of `verbs` has no name. */
const Verb *verb_find(const Verb *verbs, const char *name);

/* Which kinds of job add their verbs to those of an option. */
typedef enum OptionKinds {
        KINDS_NONE,
        KINDS_ALL,
        KINDS_CONFIRMED,   /* those whose verb asks for confirmation */
        KINDS_WITH_OPTION, /* those whose traits list the option, by `request` or else by `name` */
} OptionKinds;

typedef struct Option {
        const char *name;
        const char *verbs;   /* which take it, separated by spaces; NULL: all */
        const char *value;   /* what --help calls its value; NULL: it takes none */
        const char *help;    /* NULL: neither shown by --help nor completed */
        bool *set, *clear;   /* one of these */
        const char **text;   /* or this */
        const char *request; /* its name in the request for a job; a flag with another name negates that one */
        const char *values;  /* the only ones, separated by spaces */
        Offer *offer;        /* else what the value can be; NULL: cannot be known */
        int (*parse)(const char *s);
        char letter;
        OptionKinds kinds;
} Option;

/* Set by options_collect(). Options of the same verbs are adjacent, and the last has no name. */
extern const Option *options;

void options_collect(const Verb *verbs); /* the last verb has no name */

/* Returns what --help says about the option for this verb, which may be NULL. */
const char *option_help(const Option *o, const char *verb);

/* Returns whether a word is in a space-separated list. */
bool has_word(const char *words, const char *word);

/* The next option on the command line, by getopt_long(3): 1, with its value in `optarg`; 0 after the last one;
 * -EINVAL for an unknown or misused one. */
int option_next(int argc, char **argv, const Option **ret);
