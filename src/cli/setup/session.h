/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One login to a host, in which root runs a fixed script for as long as the setup lasts. So ssh and sudo ask at most
 * once for each host. The script ends with its input. */

#include "disk/sshd.h"
#include "operator.h"

#define SESSION_HAS_HELPER "@dhetcd-helper" /* lines of the answer to "version" */
#define SESSION_IS_DEBIAN "@dhetcd-debian"
#define SESSION_IS_RHEL_8 "@dhetcd-rhel-8"
#define SESSION_FIREWALL "@dhetcd-firewall-" /* its name follows; the last such line counts */
#define SESSION_HOME "@dhetcd-home "         /* begins a line of the answer to "sshd" */
#define SESSION_NEEDS "@dhetcd-needs-" /* begins a line with an unmet requirement, after a failed "deb" or "rpm" */

#define HINT_MANUAL_SETUP "Without that, follow \"Manual setup\" in /usr/share/doc/dhetcd/installing.md"

/* What all sessions share. */
typedef struct Login {
        Operator operator;
        const char *remedy;       /* NULL if the operator can be asked; else how to run setup so that he can */
        unsigned connect_timeout; /* seconds */
        char *password;           /* that sudo has last been given */
} Login;

void login_done(Login *login);

typedef struct Session Session;

Session *session_free(Session *s);
DEFINE_CLEANUP(Session *, session_free)

/* `destination` is for ssh, and sudo is run only on a host that has the address. Both are NULL for this host. */
int session_open(Login *login, const char *destination, const char *address, Session **ret,
                 Error **reterr) _must_check_;

/* How the operator has reached a host. It is empty for this host. */
typedef struct SessionWay {
        SshdListener listener;
        bool proxied;
} SessionWay;

const SessionWay *session_way(const Session *s);

/* Runs one command of the script, and returns its exit status, and its output in *ret. The commands and their data:
 *
 *      version
 *      deb, rpm        a package
 *      request         a request for dhetcd-setup
 *      sshd            a line with an account, and a value for sshd's -C
 *      habits          a line with a destination for root's "ssh -G"
 *      plan            a line with the arguments of "dhetcd plan" */
int session_run(Session *s, const char *command, const void *data, size_t size, unsigned seconds, char **ret,
                Error **reterr) _must_check_;
