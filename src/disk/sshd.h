/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What a host's sshd says about the logins of one account: the output of "sshd -T -C", and the lines Listen= of its
 * socket unit if systemd listens for it. */

#include <pwd.h>

#include "basic/error.h"
#include "basic/pool.h"
#include "basic/string-util.h"

#define SSHD_USUAL_KEYS ".ssh/authorized_keys"
#define SSHD_LISTENERS_MAX 64U

typedef struct SshdListener {
        char address[ADDRESS_MAX]; /* "0.0.0.0" or "::": each of that family; "": each */
        unsigned port;
} SshdListener;

typedef struct Sshd {
        Pool *pool;
        SshdListener listeners[SSHD_LISTENERS_MAX]; /* without those on the loopback interface */
        size_t n_listeners;
        const char *key_files;                      /* AuthorizedKeysFile; NULL: sshd has not answered */
        const char *key_command, *key_command_user; /* NULL: there is none */
        bool refuses_keys;                          /* PubkeyAuthentication is off */
        bool needs_more;                            /* AuthenticationMethods does not let a key alone in */
        char **host_key_files;
} Sshd;

void sshd_done(Sshd *s);

/* Lines that are not understood are ignored. */
void sshd_parse(const char *text, Sshd *ret);

/* Asks this host's sshd about a login from that address, with the options of the running server. */
int sshd_ask(const char *account, const char *from, const char *own_address, Sshd *ret, Error **reterr) _must_check_;

/* Replaces %h, %u, %U and %%, and with a key ("TYPE BASE64", or NULL) also %t and %k. Caller frees. */
char *sshd_expand(const char *word, const struct passwd *user, const char *key);

/* Lists every absolute path that AuthorizedKeysFile may mean. The paths may have wildcards. */
void sshd_key_files(const Sshd *s, const struct passwd *user, char ***ret);

/* What is known of the way to a host before its sshd is asked. */
typedef struct SshdWish {
        const char *address;  /* NULL: a setting names the host, so each listener will do */
        unsigned port;        /* of the settings */
        SshdListener working; /* where the operator has logged in; empty if he has not */
} SshdWish;

/* Finds the listener that the other hosts should connect to, and returns whether there is one. Its address is "" if it
 * accepts connections to the address of the wish. */
bool sshd_choose(const Sshd *s, const SshdWish *wish, SshdListener *ret);
