/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "holders.h"

#include <fcntl.h>
#include <inttypes.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/threads.h"
#include "deephaven/clients/endpoints.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/backup/backup-store.h"
#include "disk/own-address.h"
#include "protocol/deadlines.h"
#include "protocol/host-methods.h"
#include "remote/host-call.h"
#include "remote/host-transfer.h"

#define KEEP_COPY_TIMEOUT (900 * USEC_PER_SEC) /* a host moves, reads and syncs the whole copy */
#define CONFIGURATION_SIZE_MAX ((uint64_t) 128 << 20)

void holders_done(Holders *all) {
        FOREACH_HOLDER (h, all) {
                host_client_free(h->client);
                stored_backups_done(&h->backups);
                free(h->address);
                free(h->error);
        }
        all->n_items = 0;
}

static void add_holder(const Work *w, Holders *all, const char *address) {
        Holder *added = all->items + all->n_items;

        FOREACH_HOLDER (h, all)
                if (streq(h->address, address))
                        return;
        if (all->n_items == HOLDERS_MAX)
                return;

        *added = (Holder){ .address = xstrdup(address) };
        all->n_items++;
        added->client = work_new_client(w, address, /* local= */ added == all->items);
}

void holders_open(const Work *w, char *const *addresses, Holders *ret) {
        char own[256];

        add_holder(w, ret, host_own_address(own));

        STRV_FOREACH (address, addresses)
                if (address_check(*address) >= 0 && address_is_local(*address) <= 0)
                        add_holder(w, ret, *address);
}

int holder_list_backups(Holder *h, Error **reterr) {
        _cleanup_json_ json_t *answer = NULL;
        int r;

        r = host_client_call(h->client, HOST_METHOD(ListBackups), json_object(), CALL_TIMEOUT, &answer, reterr);
        if (r < 0)
                return r;

        stored_backups_done(&h->backups);
        if (stored_backups_read(answer, &h->backups, NULL) < 0)
                return host_client_bad_answer(h->client, "ListBackups", reterr);
        FOREACH_ITEM (b, &h->backups, items)
                if (!job_id_is_valid(b->about.job)) {
                        stored_backups_done(&h->backups);
                        return host_client_bad_answer(h->client, "ListBackups", reterr);
                }
        return 0;
}

static void ask_holder(void *item) {
        Holder *h = item;

        stored_backups_done(&h->backups);
        if (h->result >= 0)
                h->result = holder_list_backups(h, &h->error);
}

int holders_ask(Holders *all, Error **reterr) {
        run_in_parallel(ask_holder, all->items, all->n_items, sizeof(Holder));
        FOREACH_HOLDER (h, all)
                if (h->result == -ECANCELED || (h->result < 0 && h == all->items))
                        return fail_with(reterr, h->result, h->error);
        return 0;
}

/* The clients' endpoints count only on a host without a member: they may be other addresses of the same hosts. */
static void read_member_urls(char ***ret) {
        _cleanup_(cluster_entries_freep) ClusterEntries *entries = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0 ||
            cluster_entries_parse(config->initial_cluster ?: "", &entries, NULL) < 0) {
                (void) (root_client_endpoints(ret, NULL) < 0);
                return;
        }

        for (size_t i = 0; i < entries->n; i++)
                strv_append(ret, entries->items[i].peer_url);
}

int holders_gather(const Work *w, Holders *ret, Error **reterr) {
        _cleanup_strv_ char **urls = NULL, **addresses = NULL;

        read_member_urls(&urls);

        STRV_FOREACH (url, urls) {
                char address[ADDRESS_MAX];
                uint16_t port;

                if (address_from_url(*url, address, &port) >= 0)
                        strv_append(&addresses, address);
        }

        holders_open(w, addresses, ret);

        return holders_ask(ret, reterr);
}

/* ---- the catalog ---- */

/* `places` has the index of each backup's entry. */
static void add_to_catalog(Catalog *c, json_t *places, const Holder *h, const StoredBackup *b) {
        size_t place = (size_t) json_get_integer(places, b->about.job, (json_int_t) c->n_backups);
        CatalogEntry *e = c->backups + place;

        if (place == c->n_backups) {
                c->n_backups++;
                e->copies = pool_calloc(&c->pool, HOLDERS_MAX + 1, sizeof(char *));
                json_object_set_new(places, b->about.job, json_integer((json_int_t) place));
        }
        if (!e->host || (e->about.damaged && !b->about.damaged))
                *e = (CatalogEntry){ .about = b->about, .host = h->address, .path = b->path, .copies = e->copies };
        if (!b->about.damaged && !strv_contains(e->copies, h->address))
                ((char **) e->copies)[strv_length(e->copies)] = h->address;
}

void holders_to_catalog(Holders *all, Catalog *ret) {
        _cleanup_json_ json_t *places = json_object();
        size_t n = 0;

        FOREACH_HOLDER (h, all)
                n += h->backups.n_items;
        *ret = (Catalog){};
        ret->backups = pool_calloc(&ret->pool, n, sizeof(CatalogEntry));
        ret->hosts = pool_calloc(&ret->pool, all->n_items, sizeof(CatalogHost));

        FOREACH_HOLDER (h, all) {
                ret->hosts[ret->n_hosts++] =
                        (CatalogHost){ h->address, h->result < 0 ? error_text(h->error, h->result) : NULL };
                FOREACH_ITEM (b, &h->backups, items)
                        add_to_catalog(ret, places, h, b);
        }
}

/* ---- copies ---- */

int holder_manage(Holder *h, const ManageBackupsRequest *request, Error **reterr) {
        _cleanup_json_ json_t *json = manage_backups_request_write(request);

        host_call_add(json, &(HostCall){ .job = request->backup->about.job, .timeout = KEEP_COPY_TIMEOUT });
        return host_client_call(h->client, HOST_METHOD(ManageBackups), TAKE_PTR(json), KEEP_COPY_TIMEOUT + CALL_TIMEOUT,
                                NULL, reterr);
}

int holder_check_backup(Work *w, Holder *h, const StoredBackup *b, Error **reterr) {
        work_progress(w, "checking backup %s on %s", b->about.job, h->address);
        return holder_manage(h, &(ManageBackupsRequest){ .action = "check", .backup = b }, reterr);
}

static int fetch_part_of_copy(Work *w, Holder *h, const StoredBackup *b, bool configuration, ScratchFile *ret,
                              Error **reterr) {
        _cleanup_json_ json_t *request =
                fetch_copy_request_write(&(FetchCopyRequest){ .configuration = configuration });
        uint64_t size = configuration ? CONFIGURATION_SIZE_MAX : b->about.bytes;
        int r;

        r = scratch_file_open(BACKUP_HOME(w->config), ret, reterr);
        if (r < 0)
                return r;

        r = scratch_file_check_room(ret, configuration ? 0 : size, reterr);
        if (r < 0)
                return r;

        const FileTransfer transfer = {
                .method = HOST_METHOD(FetchCopy),
                .job = b->about.job,
                .request = request,
                .fd = ret->fd,
                .size = size,
                .timeout = w->config->step_timeout_usec,
        };

        return host_fetch_file(h->client, &transfer, reterr);
}

/* The file comes from this host's disk if `from` is NULL. */
static int send_part_of_copy(Work *w, Holder *from, Holder *to, const StoredBackup *b, bool configuration,
                             Error **reterr) {
        _cleanup_json_ json_t *request =
                store_copy_request_write(&(StoreCopyRequest){ .configuration = configuration });
        _cleanup_free_ char *own = backup_path_beside(b->path, backup_file_name(configuration));
        _cleanup_(scratch_file_done) ScratchFile fetched = {};
        _cleanup_close_ int fd = -EBADF;
        const char *path = own;
        struct stat st;

        if (from) {
                int r = fetch_part_of_copy(w, from, b, configuration, &fetched, reterr);
                if (r < 0)
                        return r;
                path = fetched.path;
        }

        fd = open(path, O_RDONLY | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0)
                return fail(reterr, -errno, "%s cannot be opened: %s", path, strerror(errno));

        const FileTransfer transfer = {
                .method = HOST_METHOD(StoreCopy),
                .job = b->about.job,
                .request = request,
                .fd = fd,
                .size = (uint64_t) st.st_size,
                .timeout = w->config->step_timeout_usec,
        };

        return host_send_file(to->client, &transfer, reterr);
}

int holder_send_copy(Work *w, Holder *from, Holder *to, const StoredBackup *b, Error **reterr) {
        int r;

        r = holder_manage(to, &(ManageBackupsRequest){ .action = "expect", .backup = b }, reterr);
        if (r < 0)
                return r;

        r = send_part_of_copy(w, from, to, b, /* configuration= */ false, reterr);
        if (r < 0)
                return r;

        if (b->has_configuration) {
                r = send_part_of_copy(w, from, to, b, /* configuration= */ true, reterr);
                if (r < 0)
                        return r;
        }
        return holder_manage(to, &(ManageBackupsRequest){ .action = "keep", .backup = b }, reterr);
}

int holder_fetch(Work *w, Holder *h, const StoredBackup *b, Backup **ret, Error **reterr) {
        _cleanup_(scratch_file_done) ScratchFile data = {}, configuration = {};
        _cleanup_free_ char *name = format("%s:%s", h->address, SHORT(b->path));
        _cleanup_(backup_freep) Backup *fetched = NULL;
        int r;

        work_progress(w, "fetching %s, %" PRIu64 " KiB", name, b->about.bytes >> 10);
        r = fetch_part_of_copy(w, h, b, /* configuration= */ false, &data, reterr);
        if (r < 0)
                return r;

        r = backup_open_fd(data.fd, name, &fetched, reterr);
        if (r < 0)
                return r;

        fetched->usec = b->about.usec;
        fetched->scratch = data;
        fetched->file = TAKE_PTR(data.path);

        if (b->has_configuration) {
                r = fetch_part_of_copy(w, h, b, /* configuration= */ true, &configuration, reterr);
                if (r < 0)
                        return r;

                r = backup_read_configuration(fetched, configuration.fd, reterr);
                if (r < 0)
                        return r;
        }

        r = backup_check(fetched, b->about.sha256, reterr);
        if (r < 0)
                return r;

        *ret = TAKE_PTR(fetched);
        return 0;
}
