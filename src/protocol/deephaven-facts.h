/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host reports of Deephaven itself: the answer of DescribeDeephaven. */

#include "basic/advice.h"
#include "basic/record.h"

#define PROCESSES_MAX 256U /* on one host */

/* A service of monit, of any type. It is wanted if monit monitors it. */
typedef struct DeephavenProcess {
        const char *name;
        const char *status;  /* in monit's words */
        bool running;        /* monit has no complaint */
        bool stopped;        /* monit does not monitor the service, or was told to stop it */
        bool starting;       /* a start is pending, or monit has not checked the service since its start */
        bool unchecked;      /* it counts as starting, since its first check is not due yet; that may take days */
        bool active;         /* the mode is known not to be passive, so monit may start the service by itself */
        bool other_type;     /* monit checks a port, a program or a file, and knows no process ID */
        bool no_daemon;      /* of those, it is a file, a file system, an interface or the machine */
        bool unreported;     /* monit's entry for the machine, or etcd, which the checks of the members judge */
        unsigned pid;        /* 0: unknown */
        bool dated;          /* the time of its start is known */
        bool outdated;       /* it began before the last change of the host's client files */
        uint64_t began_usec; /* CLOCK_REALTIME; 0: unknown */
        bool inherited;      /* the caller adds this: the service ran before an installation that is still unfinished */
        bool reinstalled;    /* the caller adds this: the job's last, complete installer run has started it */
} DeephavenProcess;
DECLARE_RECORD_PART(DeephavenProcess, deephaven_process);

/* The client directories of a host whose cacert does not verify a set of the members' certificates. */
typedef struct CaCheck {
        char *const *lacking;    /* These are in the configuration package, so Deephaven may use them. */
        char *const *unpackaged; /* These work now, but may be unused. */
} CaCheck;
DECLARE_RECORD_PART(CaCheck, ca_check);

/* A client's cacert in the configuration package of a host. */
typedef struct PackageCa {
        const char *entry;  /* the regular file with its content, as tar names it */
        const char *name;   /* its file name in a client directory */
        const char *digest; /* the SHA-256 of its content */
} PackageCa;
DECLARE_RECORD_PART(PackageCa, package_ca);

typedef struct DeephavenFacts {
        Pool *pool;
        const char *version; /* the path to which /usr/illumon/latest leads; NULL: it does not exist */
        const char *admin;   /* DH_ADMIN_USER, where the host has dh_monit */
        bool answered;       /* monit has listed its processes */
        bool monit_down;     /* dh_monit has run to its end without reaching monit */
        const char *error;   /* why it has not; NULL also where the host has no dh_monit */
        DeephavenProcess *processes;
        size_t n_processes;
        const char *unfinished_by; /* the job of this host whose installer has not run to its end, or NULL */
        bool runs_installer;       /* a process of this host runs master_install.sh */
        /* By the host's CLOCK_REALTIME; 0 if unknown. */
        uint64_t now_usec, clients_changed_usec;
        uint64_t shutdown_usec; /* when the host is scheduled to shut down or reboot; 0 if no such time is known */
        /* For the certificates that the request has named; NULL if it has named none, or no cacert could be read. */
        const CaCheck *serving_ca, *coming_ca;
        const PackageCa *package_ca; /* only along with one of those */

        /* The caller adds these. */
        const char *host;
        int64_t clock_offset; /* how far the host's clock is ahead of the caller's; valid with `now_usec` */
        bool silent;          /* the host itself gave no answer, or was not asked; `error` says why */
        bool outside;         /* it is a node of cluster.cnf, but no host of the job */
        bool by_login;        /* it is asked through the installer's login, and not through dhetcd */
} DeephavenFacts;
DECLARE_RECORD(DeephavenFacts, deephaven_facts);

/* Returns NULL if monit has not listed a process of that name. */
const DeephavenProcess *deephaven_find_process(const DeephavenFacts *facts, const char *name);

/* Returns whether a service has a process or is about to, even if one of its tests fails. */
static inline bool process_is_alive(const DeephavenProcess *process) {
        return !process->stopped && (process->running || process->starting || process->pid > 0);
}

/* "OK - restart pending" is a process that is about to end. */
static inline bool process_is_up(const DeephavenProcess *process) {
        return process->running && !process->starting;
}

/* Returns whether the name is that of one of the vendor's services. monit may also watch sshd, or a site's own. */
bool process_name_is_deephavens(const char *name);

/* Returns whether a service may be a running client of etcd. */
static inline bool process_is_client(const DeephavenProcess *process) {
        return process_is_alive(process) && !process->other_type && !process->unreported;
}

bool processes_are_alive(const DeephavenFacts *facts); /* any of Deephaven's own, whatever monit's tests say */

/* The order of a start, as the vendor's dh_monit has it: each rank needs those before it. */
typedef enum ProcessRank { RANK_CONFIGURATION, RANK_AUTHENTICATION, RANK_OTHERS, _RANK_END } ProcessRank;

ProcessRank process_rank(const char *name);

/* monit reports its last cycle, which may be minutes old. This corrects a process that is known to have ended. */
void process_set_ended(DeephavenProcess *process, const char *status);

/* Returns whether a name can be an argument of dh_monit that means one service. */
bool process_name_is_valid(const char *name);
bool monit_word_is_plain(const char *word); /* it needs no quoting */

/* From 5.28 on, monit takes a name for a regular expression. Returns one that matches only this name, or NULL if the
 * name needs none. An older monit rejects the expression, and is then given the name. Caller frees. */
char *process_name_pattern(const char *name);

/* Returns the shell command "PROGRAM VERB NAME", which tries that expression first. Caller frees. */
char *monit_call(const char *program, const char *verb, const char *name);

/* Returns "sudo -u ADMIN dh_monit VERB NAME". `admin` and `name` may be NULL. A name that dh_monit could mistake gives
 * the command that lists all services. Caller frees. */
char *monit_command(const char *admin, const char *verb, const char *name);

/* The same for several services, as a loop of the shell if their names allow that. */
char *monit_command_for_each(const char *admin, const char *verb, char *const *names);
