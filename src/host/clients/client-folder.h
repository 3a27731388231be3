/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The files of a host's client folders that a job edits. The folders belong to another account, and their files may be
 * links: a link stays, and its target is edited. */

#include "disk/roots.h"
#include "host/stage.h"

#define CLIENT_CACERTS_MAX 4U

typedef struct ClientFile {
        char *path; /* as the host has it */
        char *text; /* NULL: there is no such file, or it cannot be read */
        char *copy; /* where the stage has its target; NULL: it cannot be edited */
        Error *why; /* the reason for that */
} ClientFile;

typedef struct ClientFolder {
        char *name;
        ClientFile endpoints, authority;
        ClientFile cacerts[CLIENT_CACERTS_MAX]; /* cacert or cacert.pem; without these, each bundle of CAs */
        size_t n_cacerts;
} ClientFolder;

typedef struct ClientFolders {
        ClientFolder *items;
        size_t n;
} ClientFolders;

/* Reads the folders from the copies, or without a stage from the host; then no file can be edited. */
int client_folders_read(const Stage *s, ClientFolders *ret, Error **reterr) _must_check_;
void client_folders_done(ClientFolders *folders);

/* Replaces the content of the copy, if it differs. */
int client_file_write(const ClientFile *f, const char *text, Error **reterr) _must_check_;

/* Appends a sentence for each link in a client folder whose target a job would have to edit, and cannot. */
void client_folders_add_obstacles(Obstacles *list);
