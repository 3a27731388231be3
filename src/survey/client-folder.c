/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-folder.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/untrusted-path.h"
#include "deephaven/clients/endpoints.h"
#include "protocol/survey.h"

#define FILE_SIZE_MAX (1024U * 1024U)
#define BLANKS " \t\r\n"

static void pem_file_done(PemFile *file) {
        free_secret(file->text);
        closep(&file->fd);
}

ClientFolder *client_folder_free(ClientFolder *folder) {
        if (!folder)
                return NULL;

        strv_free(folder->endpoints);
        free(folder->authority);
        pem_file_done(&folder->cacert);
        pem_file_done(&folder->cert);
        pem_file_done(&folder->key);
        free(folder->user);
        free_secret(folder->password);
        free(folder);
        return NULL;
}

/* Root reads only files that nobody else can have written. The owner of a directory above could otherwise swap the
 * folder between two reads, and have root's password sent to endpoints of their own. */
static int read_roots_file(const char *path, char **ret) {
        _cleanup_close_ int dir = -EBADF, fd = -EBADF;
        _cleanup_free_ char *real = NULL;
        struct stat st;
        char *slash;
        int r;

        r = untrusted_path_resolve(path, &real, NULL);
        if (r < 0)
                return r;

        slash = strrchr(real, '/');
        *slash = '\0';
        dir = untrusted_path_open(slash == real ? "/" : real);
        if (dir < 0)
                return dir;

        fd = openat(dir, slash + 1, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode) || st.st_uid != 0 || (st.st_mode & (S_IWGRP | S_IWOTH)))
                return -EPERM;

        return read_open_file(fd, FILE_SIZE_MAX, ret, NULL);
}

/* *ret stays NULL if the folder has no such file. */
static int read_present(const char *dir, const char *name, char **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/%s", dir, name);
        int r;

        if (path_exists(path) == 0)
                return 0;

        r = geteuid() == 0 ? read_roots_file(path, ret) : untrusted_path_read(path, FILE_SIZE_MAX, ret, NULL, NULL);
        if (r == -EPERM && geteuid() == 0)
                return fail(reterr, r,
                            "the directory is owned by root, but another account can change the file %s, so it is not "
                            "tested",
                            name);
        if (r < 0)
                return fail(reterr, r, "the directory's owner cannot read the file %s: %s", name, strerror(-r));
        return 0;
}

/* A file keeps its owner and mode when it gets its future content, so it must be readable now. */
static int read_optional(const char *dir, const char *name, const json_t *future, char **ret, Error **reterr) {
        const char *content = json_get_string(future, name);
        _cleanup_free_ char *present = NULL;
        int r;

        if (!content)
                return read_present(dir, name, ret, reterr);

        r = geteuid() == 0 ? 0 : read_present(dir, name, &present, reterr);
        if (r < 0)
                return r;

        *ret = xstrdup(content);
        return 0;
}

static int read_line(const char *dir, const char *name, char **ret, Error **reterr) {
        int r;

        r = read_present(dir, name, ret, reterr);
        if (r < 0)
                return r;

        if (*ret)
                (*ret)[strcspn(*ret, "\r\n")] = '\0';
        return 0;
}

/* The vendor documents NAME; installations also have NAME.pem. */
static int read_pem(const char *dir, const char *name, const json_t *future, PemFile *ret, Error **reterr) {
        _cleanup_free_ char *other = format("%s.pem", name);
        int r;

        r = read_optional(dir, name, future, &ret->text, reterr);
        if (r < 0)
                return r;

        if (!ret->text) {
                r = read_present(dir, other, &ret->text, reterr);
                if (r < 0)
                        return r;
        }
        if (!ret->text)
                return 0;

        ret->fd = memfd_create(name, MFD_CLOEXEC);
        if (ret->fd < 0)
                return -errno;
        fd_path(ret->fd, ret->path);

        return write_all(ret->fd, ret->text, strlen(ret->text));
}

static int read_endpoints(const char *dir, const json_t *future, ClientFolder *folder, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        int r;

        r = read_optional(dir, "endpoints", future, &text, reterr);
        if (r < 0)
                return r;

        endpoints_split(text ?: "", &folder->endpoints);
        if (!folder->endpoints)
                return fail(reterr, -EBADMSG, "the file endpoints has no entry https://HOST:PORT");
        if (strv_length(folder->endpoints) > SURVEY_ENDPOINTS_MAX)
                return fail(reterr, -E2BIG, "the file endpoints has more than %u entries", SURVEY_ENDPOINTS_MAX);
        return 0;
}

/* HOST or HOST:PORT, as gRPC has it. */
static int read_authority(const char *dir, ClientFolder *folder, Error **reterr) {
        _cleanup_free_ char *text = NULL, *with_port = NULL, *without_port = NULL;
        char host[HOST_MAX], *word;
        uint16_t port;
        int r;

        r = read_present(dir, "authority", &text, reterr);
        if (r < 0)
                return r;
        if (!text)
                return 0;

        word = text + bom_size(text);
        word += strspn(word, BLANKS);
        word[strcspn(word, BLANKS)] = '\0';
        if (*word == '\0')
                return 0;

        with_port = format("https://%s", word);
        without_port = format("https://%s:1", word);
        if (host_from_url(with_port, host, &port) < 0 && host_from_url(without_port, host, &port) < 0)
                return fail(reterr, -EBADMSG, "the file authority does not contain a host name");

        folder->authority = xstrdup(host);
        return 0;
}

static int read_tls(const char *dir, const json_t *future, ClientFolder *folder, Error **reterr) {
        int r;

        r = read_authority(dir, folder, reterr);
        if (r < 0)
                return r;

        r = read_pem(dir, "cacert", future, &folder->cacert, reterr);
        if (r < 0)
                return r;

        r = read_pem(dir, "cert", NULL, &folder->cert, reterr);
        if (r < 0)
                return r;

        r = read_pem(dir, "key", NULL, &folder->key, reterr);
        if (r < 0)
                return r;

        if (!folder->cert.text != !folder->key.text)
                return fail(reterr, -ENOKEY, "it has only one of the files cert and key");
        return 0;
}

static void forget_login(ClientFolder *folder) {
        free(TAKE_PTR(folder->user));
        free_secret(TAKE_PTR(folder->password));
}

static int read_login(const char *dir, ClientFolder *folder, Error **reterr) {
        int r;

        r = read_line(dir, "user", &folder->user, reterr);
        if (r < 0)
                return r;

        r = read_line(dir, "password", &folder->password, reterr);
        if (r < 0)
                return r;

        if (folder->user && folder->password)
                return 0;
        if (!folder->cert.text)
                return fail(reterr, -ENOKEY, "the file %s is missing", folder->user ? "password" : "user");

        forget_login(folder);
        return 0;
}

int client_folder_read(const char *dir, const json_t *future, ClientFolder **ret, Error **reterr) {
        _cleanup_(client_folder_freep) ClientFolder *folder = xmalloc(sizeof(ClientFolder));
        int r;

        *folder = (ClientFolder){ .cacert.fd = -EBADF, .cert.fd = -EBADF, .key.fd = -EBADF };

        r = read_endpoints(dir, future, folder, reterr);
        if (r < 0)
                return r;

        r = read_tls(dir, future, folder, reterr);
        if (r < 0)
                return r;

        r = read_login(dir, folder, reterr);
        if (r < 0)
                return r;

        /* The future files were derived from files that another process has read, by path. */
        if (future && geteuid() == 0)
                forget_login(folder);

        *ret = TAKE_PTR(folder);
        return 0;
}

bool client_folder_connects_alike(const ClientFolder *a, const ClientFolder *b) {
        if (strv_length(a->endpoints) != strv_length(b->endpoints))
                return false;
        for (size_t i = 0; a->endpoints[i]; i++)
                if (!streq(a->endpoints[i], b->endpoints[i]))
                        return false;

        return streq(a->authority, b->authority) && streq(a->cacert.text, b->cacert.text) &&
               streq(a->cert.text, b->cert.text) && streq(a->key.text, b->key.text);
}

static const char *path_of(const PemFile *file) {
        return file->text ? file->path : NULL;
}

int client_folder_open(const ClientFolder *folder, bool login, EtcdClient **ret, Error **reterr) {
        const EtcdOptions options = {
                .user = login ? folder->user : NULL,
                .password = login ? folder->password : NULL,
                .ca_file = path_of(&folder->cacert),
                .cert_file = path_of(&folder->cert),
                .key_file = path_of(&folder->key),
                .server_name = folder->authority,
                .like_java = true,
                .cancel_fd = -1,
        };

        return etcd_client_new(&options, ret, reterr);
}
