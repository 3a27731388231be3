/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Shell commands that query a node through the installer's login, and the parsers of their untrusted output. The login
 * has a terminal, so the output also contains banners and error messages. The lines of a reply therefore begin with a
 * mark, and a long reply is folded, because longer lines of the installer's programs are cut. */

#include "protocol/cluster-status.h"

#define REPLY_MARK "dhetcd-reply="
#define REPLY_OF(command)                                                                                              \
        "cd /; r=$(" command "); echo; printf '%s\\n' \"$r\" | fold -b -w 1000 | sed 's/^/" REPLY_MARK "/'"

/* The exit status is ignored, because it is 1 for a cluster that is merely degraded. */
#define CLUSTER_QUERY REPLY_OF("sudo -n dhetcd cluster --no-pager --json=short")
#define ADDRESS_QUERY REPLY_OF("hostname -I")

/* Succeeds only if a quorum has confirmed the member list, or if the node reports that the quorum is lost; `lost` tells
 * which. Each member then has a distinct, valid address that matches its peer URL. All other strings are unchecked. */
int cluster_reply_parse(const char *output, ClusterStatus *ret, Error **reterr) _must_check_;

/* Lists the valid addresses in the reply. Returns -EBADMSG if there is none. */
int address_reply_parse(const char *output, char ***ret) _must_check_;
