/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The lines that "dhetcd setup" keeps in an authorized_keys file, one for each other host:
 *
 *      restrict,command="systemd-stdio-bridge",from="ADDRESS,…" TYPE BASE64 dhetcd-setup:ADDRESS [new-after:NUMBER]
 *
 * The last word marks a node that was not a member yet when the history had that many entries. */

#include "basic/config.h"
#include "disk/history/history.h"

#define LOGIN_ACCOUNT "dhetcd-ssh"
#define LOGIN_COMMENT "dhetcd@" /* the comment of a host's key is this and its address */
#define LOGIN_HOME "/var/lib/dhetcd-ssh"
#define LOGIN_KEYS_FILE LOGIN_HOME "/.ssh/authorized_keys"
/* dhetcd does not find this name by itself, so a host keeps its earlier login until its settings name the file. */
#define LOGIN_IDENTITY_FILE CONFIG_IDENTITY_FILE("setup")

typedef struct LoginKey {
        const char *address;
        const char *key;   /* "TYPE BASE64" */
        const char *from;  /* addresses, separated by commas */
        int64_t new_after; /* -1: the host was a member */
} LoginKey;

typedef struct LoginKeys {
        Pool *pool;
        LoginKey *items;
        size_t n_items;
} LoginKeys;

void login_keys_done(LoginKeys *keys);

/* Finds the lines of setup. All other lines are ignored. */
int login_keys_parse(const char *text, LoginKeys *ret) _must_check_;
const LoginKey *login_keys_find(const LoginKeys *keys, const char *address);

/* Returns the number of the first line that has this key, or a comment of setup for this address; else 0. `key` may be
 * NULL. */
int login_keys_find_line(const char *text, const char *address, const char *key) _must_check_;

/* Finds a key that was added by hand with the comment USER@HOSTNAME, as ssh-keygen and the Ansible role write it.
 * Returns the comment, which the caller frees, or NULL. */
char *login_keys_find_named(const char *text, const char *hostname);

/* Returns whether the text is "TYPE BASE64" and nothing else. */
bool public_key_is_valid(const char *key);

/* Fails if CR alone ends a line. OpenSSH takes all such lines for one, and an edit of that one would
 * drop the others. */
int ssh_file_check_lines(const char *path, const char *text, Error **reterr) _must_check_;

/* Returns the text without the lines of setup for that address, and with one for `key` unless that is NULL. Other lines
 * stay as they are. Returns -EINVAL if the key or an address could be mistaken for something else. */
int login_keys_replace(const char *text, const char *address, const LoginKey *key, char **ret) _must_check_;

/* Returns whether the key was given to a new node that no entry of the history has had as a member since. */
bool login_key_waits(const LoginKey *key, const History *history);

/* Returns the account that other hosts log in as after a setup: User=, unless that is root. */
const char *login_account(const Config *config);

/* An account's authorized_keys, which is locked until login_file_done(). */
typedef struct LoginFile {
        char *path;
        char *text; /* "" if there is no file */
        int dir_fd; /* -EBADF if there is no folder */
        uid_t uid;
        gid_t gid;
} LoginFile;
#define LOGIN_FILE_NONE ((LoginFile){ .dir_fd = -EBADF })

void login_file_done(LoginFile *f);

/* Follows no link of the account. With `create`, a missing folder .ssh is made. */
int login_file_open(const char *account, bool create, LoginFile *ret, Error **reterr) _must_check_;

/* The same for another file of keys, which exists. */
int login_file_open_path(const char *path, LoginFile *ret, Error **reterr) _must_check_;

/* Calls login_keys_replace(), and stores the result. Returns 1 if the file has changed. */
int login_file_replace(LoginFile *f, const char *address, const LoginKey *key, Error **reterr) _must_check_;
