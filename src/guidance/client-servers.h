/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Sentences about the servers that are only etcd clients. Plans, the journal and summaries share them. Servers with the
 * same result share a sentence, so that a large site gets a short report. */

#include "protocol/job-notes.h"

/* Lists sentences such as "A and B cannot connect to etcd at C:2379". */
void client_servers_describe_unreachable(const ClientServer *servers, size_t n, char ***ret);

/* Lists sentences such as "A and B cannot fail over to C". */
void client_servers_describe_unlisted(const ClientServer *servers, size_t n, char ***ret);

/* Lists phrases such as "whether A and B can reach every etcd node (REASON)". */
void client_servers_describe_unchecked(const ClientServer *servers, size_t n, char ***ret);
