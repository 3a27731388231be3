/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What systemd says of a unit. */

#include <stdbool.h>
#include <stdint.h>
#include <systemd/sd-bus.h>

#include "basic/error.h"

#define INVOCATION_ID_SIZE 33U /* 32 hexadecimal digits and the NUL */

typedef struct UnitState {
        char *load_state, *active_state, *sub_state;
        char *unit_file_state;                  /* read from disk now; "" where there is no unit file */
        char *result;                           /* of a service: "success", "exit-code", …; else "" */
        char *status_text;                      /* of a service: what it says that it does; else "" */
        char invocation_id[INVOCATION_ID_SIZE]; /* "" where it never ran */
        uint32_t job;                           /* 0 where none is queued */
        uint64_t started;                       /* CLOCK_REALTIME of its last start; 0 where it never ran */
        int32_t exec_main_code;                 /* CLD_EXITED, CLD_KILLED, …; 0 where the process has not ended */
        int32_t exec_main_status;
        uint64_t started_usec; /* CLOCK_REALTIME: of its main process; 0: never */
        uint64_t ready_usec;   /* CLOCK_MONOTONIC: when it became active; 0: never */
        uint64_t left_usec;    /* CLOCK_MONOTONIC: when it last ceased to be active */
        char **environment;    /* "NAME=VALUE", of a service: what its unit file and drop-ins set */
        char *user;            /* of a service: its User=, which is "" for root */
        uint32_t uid;          /* with which it was started; 0 or UINT32_MAX if it is not running, or runs as root */
        char *group;           /* its Group=, or "" */
        char **groups;         /* its SupplementaryGroups= */
        char *program;         /* of its first ExecStart=; NULL: it has none */
        char **arguments;      /* of that command, starting with argv[0] */
        char *type;            /* of a service */
        char *kill_mode;       /* of a service */
        uint32_t main_pid;     /* 0: it has none */
        bool has_stop_command; /* ExecStop= is set */
        bool refuses_start;    /* RefuseManualStart= */
        bool refuses_stop;     /* RefuseManualStop= */
        char **stops;          /* the units to which systemd passes on a stop of this one */
        char **drop_ins;       /* those that systemd has read */
        bool stale;            /* its files have changed since systemd read them */
        bool prepares_start;   /* it has a setting such as ExecStartPre= or LoadCredential= */
        bool has_environment_file;
} UnitState;

void unit_state_done(UnitState *s);

/* Returns whether the unit is running or about to. */
bool unit_runs(const UnitState *s);
/* Like unit_runs(), but also true while the unit is stopping. */
bool unit_has_processes(const UnitState *s);

/* Returns whether the service becomes active only after its process has reported that it is ready. */
bool unit_reports_ready(const UnitState *s);

/* Returns the User= of a service, which may be a number, or "root". Returns NULL if there is no such unit, or if
 * root starts another program than etcd, which may change to any account. */
const char *unit_user(const UnitState *s);

/* Reads the unit's state from systemd. Blocks for at most 20 s. */
int unit_read_state(sd_bus *bus, const char *unit, UnitState *ret, Error **reterr) _must_check_;

/* Returns a text property of org.freedesktop.systemd1.Unit, or NULL if systemd does not answer. Caller frees. */
char *unit_read_property(sd_bus *bus, const char *unit, const char *name);

/* Reads a property of the same interface that is a list of texts, such as After. */
int unit_read_list(sd_bus *bus, const char *unit, const char *name, char ***ret) _must_check_;

/* Reads what a unit's signal PropertiesChanged carries; the other members stay NULL or 0. The caller calls
 * unit_state_done() also after a failure. */
int unit_read_changes(sd_bus_message *signal, UnitState *ret) _must_check_;
