/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "folder.h"

#include <mntent.h>
#include <pwd.h>
#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/string-util.h"
#include "deephaven/installer-answer.h"
#include "systemd/transient-unit.h"

#define LOOK_TIMEOUT (60 * USEC_PER_SEC)
#define ANSWER_SIZE_MAX ((size_t) 2 * CNF_SIZE_MAX)

/* ---- finding the owner ---- */

/* A FUSE file system hides even its mount point from all accounts but the one that has mounted it. */
static bool find_mounter(const char *path, uid_t *ret) {
        FILE *mounts = setmntent("/proc/self/mounts", "re");
        const struct mntent *mount;
        bool found = false;

        if (!mounts)
                return false;

        while ((mount = getmntent(mounts))) {
                const char *option = streq(mount->mnt_dir, path) ? hasmntopt(mount, "user_id") : NULL;

                if (option && option[strlen("user_id")] == '=') {
                        *ret = (uid_t) strtoul(option + strlen("user_id="), NULL, 10);
                        found = true;
                }
        }
        endmntent(mounts);
        return found;
}

/* Returns the owner of the folder, or else of the nearest one above it that root can see. */
static uid_t find_likely_owner(const char *dir) {
        _cleanup_free_ char *path = xstrdup(dir);

        while (*path == '/') {
                struct stat st;
                uid_t uid;

                if (stat(path, &st) >= 0)
                        return st.st_uid;
                if (find_mounter(path, &uid))
                        return uid;

                *strrchr(path, '/') = '\0';
        }
        return 0;
}

/* ---- asking as the owner ---- */

static int run_as_owner(const char *dir, bool need_jar, const char *user, char **ret, Error **reterr) {
        static const char worker[] = DHETCD_LIBEXEC_DIR "/dhetcd-worker";
        static unsigned count;
        _cleanup_free_ char *unit = format("dhetcd-installer-folder-%d-%u.service", (int) getpid(), ++count);
        _cleanup_(bus_close_with_eventp) sd_bus *bus = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        r = bus_open_with_event(&bus, reterr);
        if (r < 0)
                return r;

        /* A sandbox would change what the installer's own unit sees. */
        const TransientUnit u = {
                .name = unit,
                .description = "Checking the Deephaven installer directory",
                .argv = (const char *const[]){ worker, "folder", dir, need_jar ? "jar" : "-", NULL },
                .start_timeout = LOOK_TIMEOUT,
                .user = user,
                .writes_anywhere = true,
        };
        r = transient_unit_capture(bus, u, NULL, 2 * LOOK_TIMEOUT, ANSWER_SIZE_MAX + 1, &text, reterr);
        if (r < 0)
                return r;
        if (strlen(text) > ANSWER_SIZE_MAX)
                return fail_to_read(reterr, -EFBIG, "the result of its check", ANSWER_SIZE_MAX);

        *ret = TAKE_PTR(text);
        return 0;
}

static int look_as_owner(const char *dir, bool need_jar, uid_t uid, Installer *ret, Error **reterr) {
        const struct passwd *account = getpwuid(uid);
        _cleanup_free_ char *text = NULL;
        int r;

        if (!account)
                return fail(reterr, -EINVAL, "%s cannot be inspected as user %u, who does not exist on this host", dir,
                            (unsigned) uid);

        *ret = (Installer){
                .dir = xstrdup(dir),
                .uid = uid,
                .gid = account->pw_gid,
                .user = xstrdup(account->pw_name),
                .script = format("%s/" INSTALLER_SCRIPT, dir),
        };

        r = run_as_owner(dir, need_jar, ret->user, &text, reterr);
        if (r == -ECONNRESET) /* A restart of the bus has lost the result. */
                r = run_as_owner(dir, need_jar, ret->user, &text, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s cannot be inspected as %s", dir, ret->user);

        r = installer_answer_read(text, ret, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "the installer cannot be run as %s", ret->user);
        return 0;
}

static int inspect_closed_folder(const char *dir, bool need_jar, const Error *denial, Installer *ret, Error **reterr) {
        uid_t owner = find_likely_owner(dir);

        if (owner == 0)
                return fail(
                        reterr, -EACCES,
                        "%s. Root is denied access, as on NFS with root_squash, so the directory's owner is unknown",
                        denial,
                        advise_text("Let every user search the directories above it (chmod o+x), or copy it to a "
                                    "local disk"));

        installer_done(ret);
        return look_as_owner(dir, need_jar, owner, ret, reterr);
}

int folder_inspect(const char *dir, bool need_jar, Installer *ret, Error **reterr) {
        _cleanup_(installer_done) Installer owners = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = installer_inspect(dir, need_jar, ret, &why);
        if (r == -EACCES)
                return inspect_closed_folder(dir, need_jar, CAUSE(why, r), ret, reterr);
        if (r < 0)
                return fail_with(reterr, r, why);
        if (ret->uid == 0)
                return 0;

        return look_as_owner(dir, need_jar, ret->uid, &owners, reterr);
}
