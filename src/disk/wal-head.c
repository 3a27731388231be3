/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A file is a sequence of frames: a little-endian word with the sizes of a record and of its padding, then both. A
 * record is a protobuf message with a type and data. The first is a checksum, and the second has the IDs. */

#include "wal-head.h"

#include <endian.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/stat.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "disk/wal.pb-c.h"

#define HEAD_SIZE 256U
#define FILES_MAX 4096U
#define RECORD_METADATA 1

/* Returns the record of the frame at *offset, and moves *offset to the next frame. Returns NULL for a damaged one. */
static Wal__Record *take_record(const uint8_t *head, size_t size, size_t *offset) {
        size_t start = *offset + sizeof(uint64_t);
        uint64_t sizes, length;

        if (start > size)
                return NULL;

        memcpy(&sizes, head + *offset, sizeof(sizes));
        sizes = le64toh(sizes);
        length = sizes & (UINT64_MAX >> 8);
        if (length > size - start)
                return NULL;

        *offset = start + length + (sizes >> 56 & 7);
        return wal__record__unpack(NULL, length, head + start);
}

MemberIdentity wal_parse_identity(const uint8_t *head, size_t size) {
        size_t offset = 0;
        Wal__Record *checksum = take_record(head, size, &offset), *record = take_record(head, size, &offset);
        MemberIdentity identity = {};
        Wal__Metadata *ids = NULL;

        if (checksum && record && record->type == RECORD_METADATA && offset <= size)
                ids = wal__metadata__unpack(NULL, record->data.len, record->data.data);
        if (ids && ids->member_id != 0 && ids->cluster_id != 0)
                identity = (MemberIdentity){ .member_id = ids->member_id, .cluster_id = ids->cluster_id };

        wal__metadata__free_unpacked(ids, NULL);
        wal__record__free_unpacked(record, NULL);
        wal__record__free_unpacked(checksum, NULL);
        return identity;
}

/* etcd's account owns the directory, so no link is followed, and nothing but a regular file is opened for reading. */
static MemberIdentity read_head(int directory, const char *name) {
        _cleanup_close_ int path_fd = openat(directory, name, O_PATH | O_NOFOLLOW | O_CLOEXEC), fd = -EBADF;
        char path[FD_PATH_SIZE];
        uint8_t head[HEAD_SIZE];
        struct stat st;
        ssize_t size;

        if (path_fd < 0 || fstat(path_fd, &st) < 0 || !S_ISREG(st.st_mode))
                return (MemberIdentity){};

        fd_path(path_fd, path);
        fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
        if (fd < 0)
                return (MemberIdentity){};

        size = read(fd, head, sizeof(head));
        return wal_parse_identity(head, size > 0 ? (size_t) size : 0);
}

MemberIdentity wal_read_identity(const char *wal_directory) {
        _cleanup_strv_ char **names = NULL;
        _cleanup_free_ char *real = NULL;
        _cleanup_close_ int fd = -EBADF;
        MemberIdentity identity = {};

        if (untrusted_path_resolve(wal_directory, &real, NULL) < 0)
                return identity;
        fd = untrusted_path_open(real);
        if (fd < 0 || list_directory(fd, FILES_MAX, &names) < 0)
                return identity;

        STRV_FOREACH (name, names)
                if (identity.cluster_id == 0 && fnmatch("*.wal", *name, 0) == 0)
                        identity = read_head(fd, *name);
        return identity;
}
