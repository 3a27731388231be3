/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "package.h"

#include <assert.h>
#include <sys/mman.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "basic/string-util.h"

#define PACKAGE_SIZE_MAX (256U * 1024U * 1024U)
#define QUERY_SECONDS 60U
#define DEB_MAGIC "!<arch>\ndebian-binary"
#define RPM_MAGIC "\xed\xab\xee\xdb"
#define NAME "dhetcd "
#define EPEL_8_RELEASE "https://dl.fedoraproject.org/pub/epel/epel-release-latest-8.noarch.rpm"

/* The packages that a small installation may lack. Every host has the other libraries, unless they are those of
 * another release. */
static const struct Requirement {
        const char *start; /* of rpm's word for it */
        const char *rpm, *deb;
} requirements[] = {
        { "libinih.so.", "inih", "libinih1" },
        { "libjansson.so.", "jansson", "libjansson4" },
        { "libprotobuf-c.so.", "protobuf-c", "libprotobuf-c1" },
        { "libyaml-0.so.", "libyaml", "libyaml-0-2" },
        { "openssh-clients", "openssh-clients", "openssh-client" },
        { "diffutils", "diffutils", "diffutils" },
        { "dbus", "dbus", "dbus" },
};

void package_file_done(PackageFile *p) {
        free(p->version);
        free(p->data);
}

static const char *find_type(const PackageFile *p) {
        if (strncmp(p->data, DEB_MAGIC, strlen(DEB_MAGIC)) == 0)
                return "deb";
        if (strncmp(p->data, RPM_MAGIC, strlen(RPM_MAGIC)) == 0)
                return "rpm";
        return NULL;
}

/* The tools read the bytes that will be sent, whatever becomes of the file. */
static int query(const PackageFile *p, char **ret) {
        _cleanup_close_ int fd = memfd_create("package", MFD_CLOEXEC);
        _cleanup_free_ char *path = format("/proc/%d/fd/%d", (int) getpid(), fd);
        const char *const deb[] = { "dpkg-deb", "--show", "--showformat=${Package} ${Version}", path, NULL };
        const char *const rpm[] = { "rpm", "-qp", "--nosignature", "--qf", "%{NAME} %{VERSION}", path, NULL };
        int r;

        if (fd < 0)
                return -errno;

        r = write_all(fd, p->data, p->size);
        if (r < 0)
                return r;

        return program_read(streq(p->type, "deb") ? deb : rpm, QUERY_SECONDS, ret);
}

int package_file_read(const char *path, PackageFile *ret, Error **reterr) {
        _cleanup_free_ char *said = NULL;
        int r;

        if (*path == '\0')
                return fail(reterr, -EINVAL, "--package= is empty");

        r = read_file(path, PACKAGE_SIZE_MAX, /* follow= */ true, &ret->data, &ret->size);
        if (r < 0)
                return fail_to_read(reterr, r, path, PACKAGE_SIZE_MAX);

        ret->type = find_type(ret);
        if (!ret->type)
                return fail(reterr, -EINVAL, "%s is neither a Debian package nor an RPM", path);

        r = query(ret, &said);
        if (r == -ENOENT)
                return fail(reterr, r, "%s is a .%s package, which this host cannot read", path, ret->type);
        if (r < 0)
                return fail(reterr, r, "%s cannot be examined: %s", path, strerror(-r));
        if (r > 0)
                return fail(reterr, -EBADMSG, "%s is damaged or incomplete", path);
        if (strncmp(said, NAME, strlen(NAME)) != 0)
                return fail(reterr, -EINVAL, "%s is the package \"%s\", not dhetcd", path, SHORT(said));

        ret->version = xstrndup(said + strlen(NAME), strspn(said + strlen(NAME), "0123456789."));
        if (strverscmp(ret->version, DHETCD_VERSION) < 0)
                return fail(reterr, -EINVAL, "%s has dhetcd %s, but this host has " DHETCD_VERSION, path, ret->version);
        return 0;
}

/* ---- what a host lacks ---- */

/* Returns NULL for a requirement that is not in the table. */
static const char *find_provider(const PackageHost *host, const char *need) {
        for (const struct Requirement *q = requirements; q < requirements + ELEMENTSOF(requirements); q++) {
                if (host->is_debian && streq(need, q->deb))
                        return q->deb;
                if (!host->is_debian && strncmp(need, q->start, strlen(q->start)) == 0)
                        return q->rpm;
        }
        return NULL;
}

static bool is_in_epel(const PackageHost *host, const char *package) {
        return host->is_rhel_8 && streq(package, "inih");
}

static const char *find_origin(const PackageHost *host, const char *package) {
        if (!package)
                return "is the package built for this host's release?";
        if (host->is_debian)
                return "in main";
        return is_in_epel(host, package) ? "in EPEL" : "in BaseOS or AppStream";
}

Error *package_name_lacking(const PackageHost *host, char *const *needs) {
        _cleanup_strv_ char **lacking = NULL;
        _cleanup_free_ char *list = NULL;
        bool epel = false;

        assert(host);

        STRV_FOREACH (line, needs) {
                _cleanup_free_ char *need = xstrndup(*line, strcspn(*line, " (")), *entry = NULL;
                const char *package;

                package = find_provider(host, need);
                epel |= is_in_epel(host, package);
                entry = format("%s (%s)", package ?: SHORT(need), find_origin(host, package));
                strv_append_once(&lacking, entry);
        }
        if (!lacking)
                return NULL;

        list = strv_join(lacking, ", ");

        if (epel)
                return error_new(
                        "The host lacks %s", list,
                        advise_on(host->address, "If EPEL is not enabled, run", "dnf install -y " EPEL_8_RELEASE));
        return error_new("The host lacks %s.", list);
}
