/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "engine/notes.h"

typedef struct InstallNotes {
        bool complete;                         /* the installer has run to its end */
        bool exit_unconfirmed;                 /* see install_await_end() */
        bool old_is_alive;                     /* the replaced member was running when the job started */
        const char *runs;                      /* see install_describe_runs() */
        const char *cnf_original, *cnf_edited; /* SHA-256 of cluster.cnf before the job's edit, and after the jar */
        const char *cluster_unknown;           /* why install_query_cluster() failed last */
        const char *reinstalls_for;            /* see install_reinstalls_for() */
        const char *old_node;                  /* the label of the replaced member in cluster.cnf; see old-node.h */
} InstallNotes;
DECLARE_RECORD_PART(InstallNotes, install_notes);

static inline const char *installer_dir(const Work *w) {
        return w->request->options.installer_dir;
}

/* Returns whether the installer is to run only up to the failure that the Deephaven procedure expects. */
static inline bool install_expects_setup_check(const Work *w) {
        return streq(w->request->options.expect, "etcd-setup-check");
}
