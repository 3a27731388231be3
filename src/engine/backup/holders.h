/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts that may hold backups, and what each of them has. They need neither a roster nor a running etcd. */

#include "disk/backup/backup-file.h"
#include "engine/work.h"
#include "protocol/backup-catalog.h"

#define HOLDERS_MAX 32U

typedef struct Holder {
        char *address;
        HostClient *client;
        StoredBackups backups;
        int result; /* of the last question; a host that has failed one is not asked again */
        Error *error;
} Holder;

typedef struct Holders {
        Holder items[HOLDERS_MAX]; /* this host is the first */
        size_t n_items;
} Holders;

#define FOREACH_HOLDER(h, all) for (Holder *h = (all)->items; h < (all)->items + (all)->n_items; h++)

void holders_done(Holders *all);

/* Adds this host, and the hosts at these addresses. */
void holders_open(const Work *w, char *const *addresses, Holders *ret);
/* Fills in the backups of one host. */
int holder_list_backups(Holder *h, Error **reterr) _must_check_;
/* Asks all of them at once. Fails only if the job is canceled, or this host does not answer. */
int holders_ask(Holders *all, Error **reterr) _must_check_;
/* Does both, for the members that this host's config.yaml and root client name. */
int holders_gather(const Work *w, Holders *ret, Error **reterr) _must_check_;

/* Merges the copies of each backup into one entry. The catalog borrows from the holders. */
void holders_to_catalog(Holders *all, Catalog *ret);

int holder_manage(Holder *h, const ManageBackupsRequest *request, Error **reterr) _must_check_;
/* The host reads its copy, and marks it if it is damaged. The result is in the next list of its backups. */
int holder_check_backup(Work *w, Holder *h, const StoredBackup *b, Error **reterr) _must_check_;
/* Sends the backup that `from` has, or this host if `from` is NULL. It replaces a damaged copy. */
int holder_send_copy(Work *w, Holder *from, Holder *to, const StoredBackup *b, Error **reterr) _must_check_;
/* Fetches a backup into temporary files, and checks it. */
int holder_fetch(Work *w, Holder *h, const StoredBackup *b, Backup **ret, Error **reterr) _must_check_;
