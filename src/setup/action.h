/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One action of protocol/setup.h on this host. Each may be repeated, and interrupted at any point. */

#include "basic/config.h"
#include "protocol/setup.h"

#define PROGRAM_SECONDS 60U
#define DROPIN_PATH CONFIG_DIR "/" CONFIG_DROPIN_DIR "/" SETUP_DROPIN

typedef struct Action {
        SetupRequest request;
        Config *own;    /* this host's settings without those of setup */
        Config *future; /* its settings after the setup */
        SetupAnswer answer;
        char **changes, **notes;
} Action;

void action_done(Action *a);

/* Notes a change that is due. Returns true if the caller is to make it, and false in a dry run. */
bool action_change(Action *a, const char *fmt, ...) _printf_(2, 3);
void action_note(Action *a, const char *fmt, ...) _printf_(2, 3);

/* Reads a file of root. A missing one is empty. */
int read_or_empty(const char *path, char **ret, Error **reterr) _must_check_;

/* Replaces a file of root, through a link too, or creates it with that mode. */
int store_text(const char *path, const char *text, mode_t mode, Error **reterr) _must_check_;

/* Runs a program, and fails unless it exits with 0. */
int run_program(const char *const *argv, Error **reterr) _must_check_;

/* Returns systemctl's answer to a question such as "is-enabled". */
bool unit_is(const char *question, const char *unit);

/* Returns the name under which known_hosts has a host. Caller frees. */
char *pinned_name(const Config *c, const char *address);

int action_survey(Action *a, Error **reterr) _must_check_;
int action_identify(Action *a, Error **reterr) _must_check_;
int action_authorize(Action *a, Error **reterr) _must_check_;
int action_revoke(Action *a, Error **reterr) _must_check_;
int action_revoke_all(Action *a, Error **reterr) _must_check_;
int action_try(Action *a, Error **reterr) _must_check_;
int action_explain(Action *a, Error **reterr) _must_check_;
int action_configure(Action *a, Error **reterr) _must_check_;
