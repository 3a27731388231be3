/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* After a renewal has created a CA, the client files of every host need it. This file prepares the question that the
 * hosts are asked, and the commands that update a host. */

#include "guidance/tasks.h"
#include "view.h"

/* Fills in the certificates that the clients have to trust: those that the members use, and those of a first phase.
 * The request stays empty unless View.changes has a renewal. Its members are allocated in the pool. */
void client_ca_prepare_request(const View *v, Pool **pool, DescribeDeephavenRequest *ret);

/* The two commands that give a host the CA certificates from the package of a member. The rest of the package is not
 * copied, because the installer decides which credentials a host gets. If no package can provide the certificates,
 * both commands are NULL, and the operator gets CLIENT_UPDATE_BY_HAND instead. */
typedef struct ClientUpdate {
        const char *source; /* the member, on which `copy` runs; NULL for this host */
        char *copy;
        char *install; /* runs on the host, and changes nothing unless the certificates have been copied */
} ClientUpdate;

#define CLIENT_UPDATE_BY_HAND                                                                                          \
        "Add the certificate of the new CA to each client directory there by hand, because no configuration package "  \
        "was found that has it in a cacert without private keys"

void client_update_done(ClientUpdate *update);

/* Returns the commands for this host's package. `host` is NULL if its name is unknown. */
ClientUpdate client_update_from_here(const char *host);

/* The same for a node of the view, from a host whose package and client files have the CA. */
ClientUpdate client_update_find(const View *v, const DeephavenFacts *node);

/* Adds a task for each of the commands, or one task without a command. `why` is a sentence without a full stop. */
void client_update_add_tasks(const ClientUpdate *update, const char *host, const char *why, Tasks *tasks);

/* Returns "the client files", or names the directories that are known to lack the CA. Caller frees. */
char *client_ca_describe_lacking(const DeephavenFacts *node, const ClusterChange *change);
