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

#define HEAD_SIZE 256U
#define FILES_MAX 4096U
#define RECORD_METADATA 1U

typedef struct Bytes {
        const uint8_t *at;
        size_t size;
} Bytes;

/* Both messages have numbers as their fields 1 and 2. Field 3 of a record is its data. */
typedef struct Message {
        uint64_t first, second;
        Bytes data;
} Message;

static bool take_bytes(Bytes *from, uint64_t size, Bytes *ret) {
        if (size > from->size)
                return false;

        *ret = (Bytes){ from->at, size };
        *from = (Bytes){ from->at + size, from->size - size };
        return true;
}

static bool take_varint(Bytes *from, uint64_t *ret) {
        Bytes byte;

        *ret = 0;
        for (unsigned shift = 0; shift < 64 && take_bytes(from, 1, &byte); shift += 7) {
                *ret |= (uint64_t) (*byte.at & 0x7f) << shift;
                if (*byte.at < 0x80)
                        return true;
        }
        return false;
}

static bool parse_message(Bytes from, Message *ret) {
        *ret = (Message){};
        while (from.size > 0) {
                uint64_t tag, value;

                if (!take_varint(&from, &tag) || !take_varint(&from, &value))
                        return false;

                if (tag == 1 << 3)
                        ret->first = value;
                else if (tag == 2 << 3)
                        ret->second = value;
                else if (tag != (3 << 3 | 2) || !take_bytes(&from, value, &ret->data))
                        return false;
        }
        return true;
}

static bool take_record(Bytes *from, Message *ret) {
        Bytes word, record, padding;
        uint64_t sizes;

        if (!take_bytes(from, sizeof(sizes), &word))
                return false;
        memcpy(&sizes, word.at, sizeof(sizes));
        sizes = le64toh(sizes);

        return take_bytes(from, sizes & (UINT64_MAX >> 8), &record) && take_bytes(from, sizes >> 56 & 7, &padding) &&
               parse_message(record, ret);
}

MemberIdentity wal_parse_identity(const uint8_t *head, size_t size) {
        Bytes rest = { head, size };
        Message checksum, record, ids;

        if (!take_record(&rest, &checksum) || !take_record(&rest, &record) || record.first != RECORD_METADATA)
                return (MemberIdentity){};
        if (!parse_message(record.data, &ids) || ids.first == 0 || ids.second == 0)
                return (MemberIdentity){};
        return (MemberIdentity){ .member_id = ids.first, .cluster_id = ids.second };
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
