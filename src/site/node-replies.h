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

/* Lists "PID:AGE" for the commands that still run for other logins of this user from this client, and then "end".
 * sshd gives each command a session, whose leader keeps SSH_CONNECTION in its environment even if it is sudo. Only root
 * can read that. A daemon has left the session, or no longer writes to sshd. An interactive shell and dhetcd's own
 * connection are skipped, and so is this query, whose command line contains the name of the bridge too.
 *
 * The hangup of a terminal ends the leader, but not a command that ignores SIGHUP, as apt and rpm do. Such a command is
 * listed as "PID:AGE:orphan" if it still has that terminal open. Its login UID identifies it, even after sudo. */
#define LIST_COMMANDS                                                                                                  \
        "c=$1 u=$2 t=$(getconf CLK_TCK) now=$(cut -d\" \" -f22 /proc/self/stat); "                                     \
        "for p in /proc/[0-9]*; do read -r l <$p/stat || continue; set -- ${l##*\") \"}; "                             \
        "e=${p#/proc/}:$(((now - ${20}) / t)); "                                                                       \
        "test $p = /proc/$4 && grep -qz \"^SSH_CONNECTION=$c \" $p/environ && grep -qzxF \"LOGNAME=$u\" $p/environ "   \
        "&& ! grep -q stdio-bridge $p/cmdline && { test $5 = 0 || test \"$(head -c1 $p/cmdline)\" != -; } "            \
        "&& readlink $p/fd/1 $p/fd/2 | grep -qE \"^(pipe:|socket:|/dev/pts/)\" && printf \"%s \" $e; "                 \
        "test $4 != 0 && test ! -e /proc/$4 && readlink $p/fd/[012] | grep -q \"^/dev/pts/.* (deleted)\" "             \
        "&& test \"$(cat $p/loginuid)\" = \"$(cat /proc/self/loginuid)\" && printf \"%s \" $e:orphan; "                \
        "done 2>/dev/null; echo end"
#define COMMANDS_QUERY                                                                                                 \
        "set -- sh -c '" LIST_COMMANDS "' sh \"${SSH_CONNECTION%% *}\" \"$LOGNAME\"; "                                 \
        "test \"$(id -u)\" = 0 || set -- sudo -n \"$@\"; " REPLY_OF("test -n \"$SSH_CONNECTION\" && \"$@\"")

/* Succeeds only if a quorum has confirmed the member list, or if the node reports that the quorum is lost; `lost` tells
 * which. Each member then has a distinct, valid address that matches its peer URL. All other strings are unchecked. */
int cluster_reply_parse(const char *output, ClusterStatus *ret, Error **reterr) _must_check_;

/* Lists the valid addresses in the reply. Returns -EBADMSG if there is none. */
int address_reply_parse(const char *output, char ***ret) _must_check_;

/* Returns the process ID of a command whose age in seconds is in the range, 0 if there is none, or -EBADMSG. An orphan
 * may be younger, because its shell went on starting commands until the node noticed that the connection was lost. */
int commands_reply_find(const char *output, uint64_t min_age, uint64_t max_age) _must_check_;
