/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the verbs share: the options of the command line, the bus, and how things are printed. Data goes to standard
 * output, everything said about it to standard error. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/json-util.h"
#include "protocol/job-view.h"
#include "json-failure.h"

/* The exit codes; they are promised in dhetcd(1). */
enum {
        EXIT_DONE = 0,
        EXIT_FAILED = 1, /* refused, canceled, or the call itself failed */
        EXIT_USAGE = 2,
        EXIT_FOUND = 3, /* by the doctor */
        EXIT_ROLLED_BACK = 10,
        EXIT_STUCK = 11,
        EXIT_BUSY = 75,
        EXIT_SIGNAL = 128, /* and the signal that made us leave a job that goes on */
};

typedef enum JsonMode { JSON_OFF, JSON_PRETTY, JSON_SHORT } JsonMode;

typedef struct Args {
        bool help, version;
        JsonMode json;
        bool legend, no_pager;
        const char *host; /* whose dhetcdd, over ssh; NULL: this host's */
        bool quiet;
        bool ask_password;
        bool block;    /* until the job has ended */
        bool unit;     /* run by a unit: STATUS= instead of lines */
        bool canceled; /* a signal has canceled the job that was followed */
        bool all, takeover;
        const char *without;       /* recover: the address of a host that is left out, or NULL */
        const char *from_snapshot; /* rescue: NULL: this member's own data */
        const char *on, *until;    /* schedule */
        bool check;                /* before scheduling */
        bool rehearse;             /* the same */
        bool scheduled;            /* run by dhetcd-scheduled@.service */
        const char *fingerprint;   /* trust */
        Error *bad_name;           /* why the name of a node was refused; NULL: none was */
        JobOptions options;        /* of the request, as StartJob takes them */
        bool yes, list, remove;
        const char *installer_dir;   /* cnf, install, grow */
        const char *file, *host_key; /* cnf */
        bool all_roles;              /* cnf remove */
        char **roles;                /* of new nodes in cluster.cnf */
        bool dry_run;
        bool brief;                 /* show */
        const char *package, *mail; /* setup */
        bool nights, trust_script_owner;
        const char *export; /* backup: the file, or "-" */
        bool verify, nightly;
        bool test_notification; /* doctor */
        bool fix;               /* doctor */
} Args;

extern Args args;

/* options.c: fill in `args`, and check that the verb accepts all given options. Both print failures and return an exit
 * code. */
int options_parse(int argc, char **argv);
int options_check(const char *verb);

/* The verbs; argv[0] is the verb. Each returns an exit code. */
int verb_cluster(int argc, char **argv);
int verb_doctor(int argc, char **argv);
int verb_plan(int argc, char **argv);
int verb_add(int argc, char **argv);
int verb_list(int argc, char **argv);
int verb_history(int argc, char **argv);
int verb_show(int argc, char **argv);
int verb_cancel(int argc, char **argv);
int verb_rollback(int argc, char **argv);
int verb_report(int argc, char **argv);
int verb_watch(int argc, char **argv);
int verb_recover(int argc, char **argv);
int verb_config(int argc, char **argv);
int verb_rescue(int argc, char **argv);
int verb_schedule(int argc, char **argv);
int verb_unschedule(int argc, char **argv);
int verb_setup(int argc, char **argv);
int verb_trust(int argc, char **argv);
int verb_cnf(int argc, char **argv);
int verb_start(int argc, char **argv); /* of every kind of job that has a synopsis in its traits */
int verb_backup(int argc, char **argv);

/* client.c: org.dhetcd1.Manager of this host. These print failures to standard error and return an exit code. */
int client_open(sd_bus **ret);
int client_check_names(void);     /* fails if a name was refused; client_open() does too */
int client_connect(sd_bus **ret); /* the same, silent, as an errno */
int client_check_host(void);      /* what -H names; an exit code */
/* Opens the bus, starts the password agent, and creates a method call. */
int client_begin(const char *method, sd_bus **ret_bus, sd_bus_message **ret_call);
int client_new_call(sd_bus *bus, const char *method, sd_bus_message **ret);
int client_call(sd_bus *bus, sd_bus_message *call, sd_bus_message **ret);
/* The same, but it prints no failure, and returns an errno. */
int client_call_raw(sd_bus *bus, sd_bus_message *call, sd_bus_error *error, sd_bus_message **ret);
/* Calls a method as client_ask() does, and reads the answer into a record that has a pool. *ret_json (may be NULL)
 * belongs to the record. --json prints it, so that the members of a newer dhetcdd are not lost. */
int client_ask_record(sd_bus *bus, const char *method, const char *argument, const RecordType *type, void *ret,
                      json_t **ret_json);
int client_ask_array(sd_bus *bus, const char *method, const RecordType *type, void *ret, json_t **ret_json);
int client_read_record(const json_t *json, const RecordType *type, void *ret); /* reports a probe's failure too */
int client_list_jobs(sd_bus *bus, JobList *ret, json_t **ret_json);
int client_get_job(sd_bus *bus, const char *job, JobView *ret, json_t **ret_json);
/* Returns GetChanges, { ADDRESS: FileChanges }; NULL if this user is not authorized. */
json_t *client_get_changes(sd_bus *bus, const JobView *job);
/* Send a call whose answer is a string, or a JSON object in a string. Caller frees. */
int client_call_string(sd_bus *bus, sd_bus_message *call, char **ret);
int client_call_json(sd_bus *bus, sd_bus_message *call, json_t **ret);
/* Calls a method that takes no argument or one string, and parses its JSON answer. If `bus` is NULL, the call gets a
 * connection of its own. */
int client_ask(sd_bus *bus, const char *method, const char *argument, json_t **ret);
/* Sets an option of the request; takes the value, a string or a boolean. */
void request_set(const char *name, json_t *value);
/* The nodes, options and flags of StartJob, Plan and Schedule, from `args`. `window`: how long it may take then, in
 * microseconds; 0: not said. */
int client_append_request(sd_bus_message *call, char **nodes, uint64_t window);
int client_append_flagged_request(sd_bus_message *call, char **nodes, uint64_t window, uint64_t flags);
int client_error(const sd_bus_error *error); /* says it, and returns the exit code for it */

/* password-agent.c: asks for passwords on the terminal, where there is one and it is needed. */
void password_agent_open(void);

/* output.c */
typedef enum Colour { COLOUR_NONE, COLOUR_GREY, COLOUR_GREEN, COLOUR_YELLOW, COLOUR_RED, COLOUR_BOLD } Colour;
const char *colour_on(int fd, Colour c); /* "" where there are no colours */
const char *colour_off(int fd);
Colour word_colour(const char *word, Colour otherwise); /* of a state, a severity, … */
int state_exit_code(const char *state);                 /* -1 where a job has not ended */
/* Local time, "-" for 0; as strftime(3) has it. */
#define TIME_SHORT "%Y-%m-%d %H:%M:%S"
#define TIME_ZONE TIME_SHORT " %Z"
#define TIME_DAY "%a " TIME_ZONE
#define TIME_CLOCK "%H:%M:%S"
char *time_to_string(uint64_t usec, const char *how);
int print_json(const json_t *v); /* as --json= says; an exit code */
/* Prints a JSON object with one string member. */
int print_json_string(const char *key, const char *value);
bool json_was_printed(void);
/* Whether the person at the terminal types "yes". */
bool asked_yes(const char *question);
/* Confirms an irreversible action. Returns EXIT_DONE with --yes, or if the user at the terminal agrees. */
int confirm(const char *what);
/* Prints text from elsewhere without its control characters; a unified diff of it with colours. */
void print_clean(FILE *f, const char *text);
void print_diff(const char *diff);
/* Formats a line, and prints it as print_clean() does, followed by a newline. */
void print_clean_line(FILE *f, const char *fmt, ...) _printf_(2, 3);
/* Escapes text for use between tags or in a quoted attribute; control characters become spaces. */
void html_escape(FILE *f, const char *text);
int client_fail(int error); /* reports an errno, and returns the exit code for it */
