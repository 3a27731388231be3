/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "xattr.h"

#include <errno.h>
#include <limits.h>
#include <linux/capability.h>
#include <linux/limits.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <sys/xattr.h>

#include "fs.h"
#include "string-util.h"

#define PREFIX "security."

static bool is_of_security(const char *name) {
        return strncmp(name, PREFIX, strlen(PREFIX)) == 0;
}

static bool has_capability(unsigned capability) {
        struct __user_cap_header_struct header = { .version = _LINUX_CAPABILITY_VERSION_3 };
        struct __user_cap_data_struct data[_LINUX_CAPABILITY_U32S_3] = {};

        if (syscall(SYS_capget, &header, data) < 0)
                return true; /* then setting it will show */
        return data[CAP_TO_INDEX(capability)].effective & CAP_TO_MASK(capability);
}

/* What the kernel asks for, see cap_inode_setxattr(). SELinux asks its policy instead. */
static bool may_set(const char *name) {
        if (streq(name, PREFIX "selinux") && access("/sys/fs/selinux/enforce", F_OK) >= 0)
                return true;
        return has_capability(streq(name, PREFIX "capability") ? CAP_SETFCAP : CAP_SYS_ADMIN);
}

/* Whether the attribute is the kernel's own to write: IMA's and EVM's, and every other of security.* that this process
 * has no right to set. */
static bool is_kernels(const char *name) {
        if (!is_of_security(name))
                return false;
        return streq(name, PREFIX "ima") || streq(name, PREFIX "evm") || !may_set(name);
}

/* Whether it does not matter that it could not be set or removed: a security module has its own mind. */
static bool may_fail(const char *name) {
        return is_of_security(name) && (errno == EPERM || errno == EACCES || errno == EOPNOTSUPP);
}

/* Its names, sorted, and without those of the kernel. -EFBIG where they are more than the kernel can list. */
static int list_names(const char *path, char ***ret) {
        _cleanup_free_ char *names = xmalloc(XATTR_LIST_MAX);
        _cleanup_strv_ char **list = NULL;
        ssize_t n = listxattr(path, names, XATTR_LIST_MAX);

        if (n < 0)
                return errno == ENOTSUP ? 0 : errno == E2BIG ? -EFBIG : -errno;
        for (const char *name = names; name < names + n; name += strlen(name) + 1)
                if (!is_kernels(name))
                        strv_append(&list, name);
        strv_sort(list);
        *ret = TAKE_PTR(list);
        return 0;
}

int xattrs_copy(int from, int to) {
        _cleanup_free_ char *value = xmalloc(XATTR_SIZE_MAX);
        _cleanup_strv_ char **names = NULL, **old = NULL;
        char source[FD_PATH_SIZE], target[FD_PATH_SIZE];
        int r;

        fd_path(from, source);
        fd_path(to, target);
        r = list_names(source, &names);
        if (r >= 0)
                r = list_names(target, &old);
        if (r < 0)
                return r;
        STRV_FOREACH (name, old)
                if (!strv_contains(names, *name) && removexattr(target, *name) < 0 && errno != ENODATA &&
                    !may_fail(*name))
                        return -errno;
        STRV_FOREACH (name, names) {
                ssize_t size = getxattr(source, *name, value, XATTR_SIZE_MAX);

                if (size < 0)
                        return errno == ENODATA ? -EAGAIN : -errno;
                if (setxattr(target, *name, value, (size_t) size, 0) < 0 && !may_fail(*name))
                        return -errno;
        }
        return 0;
}

int xattrs_digest(int fd, char ret[static DIGEST_HEX_SIZE]) {
        _cleanup_strv_ char **names = NULL, **all = NULL;
        _cleanup_free_ char *value = NULL, *text = NULL;
        char path[FD_PATH_SIZE], digest[DIGEST_HEX_SIZE];
        int r;

        *ret = '\0';
        fd_path(fd, path);
        r = list_names(path, &names);
        if (r < 0 || !names)
                return r;
        value = xmalloc(XATTR_SIZE_MAX);
        STRV_FOREACH (name, names) {
                ssize_t size = getxattr(path, *name, value, XATTR_SIZE_MAX);

                if (size < 0)
                        return errno == ENODATA ? -EAGAIN : -errno;
                digest_bytes(value, (size_t) size, digest);
                strv_append(&all, *name);
                strv_append(&all, digest);
        }
        text = strv_join(all, "\n");
        digest_bytes(text, strlen(text), ret);
        return 0;
}
