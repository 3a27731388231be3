/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A client folder, read as Deephaven's client reads it. */

#include "basic/fs.h"
#include "basic/json-util.h"
#include "etcd/etcd-client.h"

/* The content of a PEM file. libcurl takes a path, and gets that of a copy in memory. */
typedef struct PemFile {
        char *text; /* NULL: the folder has no such file */
        int fd;
        char path[FD_PATH_SIZE];
} PemFile;

typedef struct ClientFolder {
        char **endpoints; /* https://HOST:PORT; one at least */
        char *authority;  /* NULL: each endpoint's own host */
        PemFile cacert, cert, key;
        char *user, *password; /* both NULL: no login by password is tried */
} ClientFolder;

ClientFolder *client_folder_free(ClientFolder *folder);
DEFINE_CLEANUP(ClientFolder *, client_folder_free)

/* Reads a folder. The strings "endpoints" and "cacert" of `future` (may be NULL) replace those files. No error has
 * anything of a file's content. */
int client_folder_read(const char *dir, const json_t *future, ClientFolder **ret, Error **reterr) _must_check_;

/* Returns whether two folders have the same endpoints and TLS settings. */
bool client_folder_connects_alike(const ClientFolder *a, const ClientFolder *b);

/* Makes an etcd client with the folder's TLS settings, and with its user if `login` is set. */
int client_folder_open(const ClientFolder *folder, bool login, EtcdClient **ret, Error **reterr) _must_check_;
