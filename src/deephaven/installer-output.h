/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What the installer's lines mean. The vendor's page says of the first run: "The failure should have errors related to
 * etcd_configure.sh.setup_check. If other (non-etcd related) errors have occurred, they must be resolved". Its text and
 * its exit code are not documented, so where a line may mean another failure, it does: then an operator checks. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/cleanup.h"

#define INSTALLER_EXPECTED "etcd_configure.sh.setup_check"
#define INSTALLER_LINE_SIZE_MAX 2048U

typedef enum InstallerVerdict {
        INSTALLER_SUCCEEDED,
        INSTALLER_FAILED_AS_EXPECTED,
        INSTALLER_FAILED,
} InstallerVerdict;

typedef struct InstallerOutput {
        bool any;      /* a line reports an error */
        bool expected; /* setup_check failed */
        bool other;    /* something else did */
        bool loud;     /* a line begins with ERROR or the like */
        bool reached;  /* the last part of etcd_configure.sh that was named is setup_check */
} InstallerOutput;

/* A line without its end, as it was written: owned and printable (no escape sequences), or NULL on OOM. */
char *installer_line_clean(const char *text, size_t size);

/* Adds the next cleaned line. Returns whether it reports an error. */
bool installer_output_add(InstallerOutput *o, const char *line);

/* Returns the verdict on the output. `good` means that the installer exited by itself with status 0. */
InstallerVerdict installer_output_verdict(const InstallerOutput *o, bool good);
