/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An etcd that runs as a child process in a private network, to verify a backup or to try a member. */

#include <sys/types.h>

#include "etcd-client.h"

/* A cluster's only member waits for an election timeout too, before it serves. */
#define THROWAWAY_HEARTBEAT_MSEC "20"
#define THROWAWAY_ELECTION_MSEC "200"

typedef struct Throwaway {
        pid_t pid;  /* 0: it does not run */
        int status; /* as from waitpid(), once it has exited */
        int log, notify;
} Throwaway;

#define THROWAWAY_NONE ((Throwaway){ .log = -EBADF, .notify = -EBADF })

/* Kills the process. */
void throwaway_done(Throwaway *t);

/* Replaces the child process with etcd or one of its tools. Returns only after a failure. */
typedef int ThrowawayExec(const void *userdata, Error **reterr);
int throwaway_start(Throwaway *t, ThrowawayExec *exec, const void *userdata, Error **reterr) _must_check_;

/* Returns 0 when etcd reports that it is ready, -ECHILD once the process has exited, -ETIME after the timeout, and
 * -ECANCELED if `cancel_fd` is readable. */
int throwaway_wait(Throwaway *t, uint64_t timeout, int cancel_fd) _must_check_;

/* Returns the lines that the process has printed. Caller frees. */
char **throwaway_read_log(const Throwaway *t);

/* Queries the revision and the alarms. With `every_key`, etcd also has to read all keys and values. */
int throwaway_read_data(EtcdClient *c, const char *endpoint, bool every_key, uint64_t timeout, int64_t *ret_revision,
                        EtcdAlarms *ret_alarms, Error **reterr) _must_check_;
