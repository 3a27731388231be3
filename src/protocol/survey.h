/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Survey of org.dhetcd1.Host: what a host can reach, and what its vendor's files say. Nothing is changed. Each member
 * of the request is optional, and asks for the member of the answer with the same name.
 *
 * "peers": [ { "url", "tls": b, "listener": b } ]  →  [ { "url", "error": s|null, "refused": b } ]
 *      With "tls" the member there is asked with this member's peer certificate. Otherwise full-sized packets are sent
 *      over plain TCP; with "listener" a refused connection is tried again, since the listener may be starting.
 *      An entry with "trust" (PEM) is verified by these certificates too. One with "measure": true sends to the
 *      listener for up to a second, and is answered with "rate" in bytes a second.
 *      TLS is tried as "etcd_user", which the method fills in from User= of etcd's unit; without it as etcd.
 * "listen": { "address", "connections": n }  →  b
 *      Accepts connections on both ports of etcd, until so many have ended or SURVEY_LISTEN_USEC have passed.
 * "clients": { "skip": [ADDRESS], "login": b, "future": { FOLDER: { "endpoints": s, "cacert": s } },
 *              "logins": { FOLDER: stamp } }
 *      →  [ { "folder", "error": s|null, "logged_in": b, "login_error": s|null, "stamp": s,
 *             "endpoints": [ { "url", "skipped": b, "error": s|null, "silent": b, "cluster_id", "member_id" } ] } ]
 *      Each client folder is tried as its owner. "future" replaces the content of files; the method fills it in from
 *      "configure", a request of Configure. The IDs are hexadecimal, and missing if etcd does not tell them.
 *      The stamp changes with the files user and password. A folder whose stamp is in "logins" counts as logged in.
 *      "scratch": { "addresses": [ADDRESS], "port": n } are the nodes of a rehearsal. They are tried at that port, get
 *      no login, and their IDs are not told.
 * "etcd": PATH  →  { "version" } or { "error" }
 * "package": true  →  null where there is none, { "endpoints": [URL] } of its client folders, or { "error" }
 * "cnf": true  →  null where there is none, { "nodes": [ { "host", "addresses": [ADDRESS] } ] } of its etcd nodes, or
 *      { "error" }
 *
 * The answer also has "failures": [s], the parts that could not be tried. */

#include "basic/string-util.h"

#define SURVEY_TRY_USEC (5 * USEC_PER_SEC) /* one connection, or one login */
#define SURVEY_LISTEN_USEC (7 * USEC_PER_SEC)
#define SURVEY_USEC (40 * USEC_PER_SEC) /* all of it */
#define SURVEY_FOLDERS_MAX 64U
#define SURVEY_ENDPOINTS_MAX 16U /* of a folder */
#define SURVEY_PEERS_MAX 64U
#define SURVEY_ANSWER_SIZE_MAX (512U * 1024U)
