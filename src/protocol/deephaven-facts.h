/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host reports of Deephaven itself: the answer of DescribeDeephaven. */

#include "basic/record.h"

#define PROCESSES_MAX 128U /* on one host */

typedef struct DeephavenProcess {
        const char *name;
        const char *status; /* in monit's words */
        bool running;
        bool stopped;  /* monit was told to stop it, and does not start it again */
        unsigned pid;  /* 0: unknown */
        bool dated;    /* the time of its start is known */
        bool outdated; /* it began before the last change of the host's client files */
} DeephavenProcess;
DECLARE_RECORD_PART(DeephavenProcess, deephaven_process);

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

        /* The caller adds these. */
        const char *host;
        bool silent;  /* the host itself gave no answer, or was not asked; `error` says why */
        bool outside; /* it is a node of cluster.cnf, but no host of the job */
} DeephavenFacts;
DECLARE_RECORD(DeephavenFacts, deephaven_facts);

/* Returns NULL if monit has not listed a process of that name. */
const DeephavenProcess *deephaven_find_process(const DeephavenFacts *facts, const char *name);

/* Returns whether the name can be an argument of dh_monit that means one process. */
bool process_name_is_valid(const char *name);

/* Returns "sudo -u ADMIN dh_monit ARGUMENTS". `admin` may be NULL. Caller frees; NULL on OOM. */
char *monit_command(const char *admin, const char *verb, const char *name);
