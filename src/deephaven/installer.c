/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer.h"

#include <limits.h>
#include <linux/magic.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include "basic/advice.h"
#include "basic/config.h"
#include "basic/fs.h"
#include "basic/service-account.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "basic/record.h"

#define LINKS_MAX 40U
#define VERSION_SIZE_MAX 64U
#define JAR_PREFIX "Installer-"
#define JAR_SUFFIX ".jar"
#define PLAIN_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._+-() "

void installer_done(Installer *i) {
        free(i->dir);
        free(i->user);
        cluster_cnf_free(i->cnf);
        free(i->jar);
        free(i->script);
        *i = (Installer){};
}

const char *installer_setting(const Installer *i, const char *key) {
        const char *value = NULL;

        FOREACH_ITEM (entry, i->cnf, entries)
                if (streq(entry->key, key))
                        value = entry->value;
        return value && *value ? value : NULL;
}

const char *installer_user_setting(const Installer *i, const char *key) {
        const char *name = NULL;

        FOREACH_ITEM (entry, i->cnf, entries)
                if (streq(entry->key, key))
                        name = entry->literal;
        return user_name_is_valid(name) ? name : NULL;
}

/* ---- who can change it ---- */

typedef enum Fault { FAULT_OWNER, FAULT_ACL, FAULT_MODE, _FAULT_MAX } Fault;

/* What is wrong with the paths that were walked. One command mends it all. */
typedef struct Faults {
        uid_t uid;
        gid_t gid;
        char **paths[_FAULT_MAX];
        uid_t stranger;  /* the owner of the first of paths[FAULT_OWNER] */
        Error *of_links; /* sentences on what was reached through a link */
} Faults;

typedef struct Walk {
        const char *path; /* as the caller gave it */
        Faults *faults;
        unsigned links;     /* how many links were followed */
        bool in_sticky_dir; /* others can create entries beside the present one */
} Walk;

static void faults_done(Faults *f) {
        for (Fault fault = 0; fault < _FAULT_MAX; fault++)
                strv_free(f->paths[fault]);
        free(f->of_links);
}

static Advice *advise_copy(const char *path, uid_t uid) {
        const char *word = SHELL_QUOTED(path);

        return advise("To replace the link with a copy, run",
                      "sudo -u '#%u' cp -L %s %s.copy && sudo -u '#%u' mv -T %s.copy %s", (unsigned) uid, word, word,
                      (unsigned) uid, word, word);
}

/* Returns what follows the subject of a sentence on so many paths. */
static char *describe_fault(Fault fault, size_t n, uid_t stranger, uid_t uid) {
        if (fault == FAULT_ACL)
                return format("%s an ACL that lets other users write", n > 1 ? "have" : "has");
        if (fault == FAULT_MODE)
                return format("%s writable by users other than user %u", n > 1 ? "are" : "is", (unsigned) uid);
        if (n > 1)
                return format("belong to other users, who could change what is run as user %u", (unsigned) uid);
        return format("belongs to user %u, who could change what is run as user %u", (unsigned) stranger,
                      (unsigned) uid);
}

/* The owner chooses where a link leads. So root is never advised to change a file that was reached through one. */
static void add_fault(Walk *w, Fault fault, const char *entry, uid_t owner) {
        _cleanup_free_ char *what = NULL;
        _cleanup_free_ Error *why = NULL;
        Faults *f = w->faults;

        if (w->links == 0) {
                if (fault == FAULT_OWNER && !f->paths[fault])
                        f->stranger = owner;
                strv_append_once(f->paths + fault, entry);
                return;
        }

        what = describe_fault(fault, 1, owner, f->uid);
        why = error_new("%s is a link, and %s on its way %s", w->path, SHORT(entry), what,
                        advise_copy(w->path, f->uid));
        (void) fail_also(&f->of_links, f->of_links ? -EPERM : 0, -EPERM, why);
}

static void check_entry(Walk *w, const char *entry, const struct stat *st) {
        uid_t uid = w->faults->uid;

        /* A link cannot be edited, and only in a sticky folder can its owner replace it. */
        if (S_ISLNK(st->st_mode) && !w->in_sticky_dir)
                return;

        if (st->st_uid != 0 && st->st_uid != uid)
                add_fault(w, FAULT_OWNER, entry, st->st_uid);

        /* The mode of a link means nothing. In a sticky folder, other users can create files but cannot replace the
         * owner's. */
        if (S_ISLNK(st->st_mode) || (S_ISDIR(st->st_mode) && (st->st_mode & S_ISVTX)))
                return;

        /* With an ACL, the group's bits are its mask, and do not show which users may write. */
        if ((st->st_mode & S_IWGRP) && getxattr(entry, "system.posix_acl_access", NULL, 0) > 0) {
                add_fault(w, FAULT_ACL, entry, st->st_uid);
                return;
        }
        if ((st->st_mode & S_IWOTH) ||
            ((st->st_mode & S_IWGRP) && st->st_gid != 0 && (uid == 0 || st->st_gid != w->faults->gid)))
                add_fault(w, FAULT_MODE, entry, st->st_uid);
}

static char *mending_command(const Faults *f, Fault fault) {
        char *command;

        if (fault == FAULT_OWNER)
                command = format("chown -h %u", (unsigned) f->uid);
        else
                command = xstrdup(fault == FAULT_ACL ? "setfacl -b" : "chmod go-w");

        STRV_FOREACH (path, f->paths[fault]) {
                _cleanup_free_ char *before = command;

                command = format("%s %s", before, SHELL_QUOTED(*path));
        }
        return command;
}

/* Returns -EPERM if there are any. */
static int report_faults(const Faults *f, Error **reterr) {
        _cleanup_strv_ char **sentences = NULL, **commands = NULL;
        _cleanup_free_ char *cause = NULL, *command = NULL;
        int r = 0;

        for (Fault fault = 0; fault < _FAULT_MAX; fault++) {
                _cleanup_free_ char *paths = NULL, *what = NULL, *mending = NULL;

                if (!f->paths[fault])
                        continue;

                paths = strv_join(f->paths[fault], ", ");
                what = describe_fault(fault, strv_length(f->paths[fault]), f->stranger, f->uid);
                mending = mending_command(f, fault);
                strv_appendf(&sentences, "%s %s", paths, what);
                strv_append(&commands, mending);
        }

        if (sentences) {
                cause = strv_join(sentences, "; ");
                command = strv_join(commands, " && ");

                r = fail(reterr, -EPERM, "%s", cause, advise("Run", "%s", command));
        }
        return f->of_links ? fail_also(reterr, r, -EPERM, f->of_links) : r;
}

/* Replaces the link that ends at `end` of `path` with its target. */
static int follow_link(Walk *w, const char *link, char path[static PATH_MAX], size_t end, Error **reterr) {
        _cleanup_free_ char *followed = NULL;
        char target[PATH_MAX] = "";
        int kept;

        if (readlink(link, target, sizeof(target) - 1) < 0)
                return fail(reterr, -errno, "%s cannot be read: %s", w->path, strerror(errno));

        kept = *target == '/' ? 0 : (int) (strrchr(link, '/') + 1 - link);
        followed = format("%.*s%s%s", kept, link, target, path + end);
        if (++w->links > LINKS_MAX || strlen(followed) >= PATH_MAX)
                return fail(reterr, -ELOOP, "%s has too many levels of symbolic links", w->path,
                            advise("For details, run", "namei -l %s", SHELL_QUOTED(w->path)));

        strcpy(path, followed);
        w->in_sticky_dir = false;
        return 0;
}

/* Adds to the faults, and fails only if the path leads to no such file. */
static int walk_path(const char *path, mode_t type, Faults *faults, Error **reterr) {
        Walk w = { .path = path, .faults = faults };
        char present[PATH_MAX], entry[PATH_MAX];
        struct stat st = { .st_mode = S_IFDIR };
        int r;

        if (*path != '/' || strlen(path) >= sizeof(present))
                return fail(reterr, -EINVAL, "'%s' is not an absolute path", SHORT(path));
        strcpy(present, path);

        for (size_t end = 0; present[end];) {
                end += 1 + strcspn(present + end + 1, "/");
                (void) snprintf(entry, sizeof(entry), "%.*s", (int) end, present);
                if (lstat(entry, &st) < 0) {
                        r = -errno;
                        return fail(reterr, r, "%s: %s", path, strerror(-r),
                                    advise("For details, run", "namei -l %s", SHELL_QUOTED(path)));
                }

                check_entry(&w, entry, &st);

                w.in_sticky_dir = st.st_mode & S_ISVTX;
                if (!S_ISLNK(st.st_mode))
                        continue;

                r = follow_link(&w, entry, present, end, reterr);
                if (r < 0)
                        return r;
                end = 0;
        }

        if ((st.st_mode & S_IFMT) != type)
                return fail(reterr, -EINVAL, "%s is not a %s", path, type == S_IFDIR ? "directory" : "regular file",
                            advise("For details, run", "namei -l %s", SHELL_QUOTED(path)));
        return 0;
}

int installer_check_path(const char *path, mode_t type, uid_t uid, gid_t gid, Error **reterr) {
        _cleanup_(faults_done) Faults faults = { .uid = uid, .gid = gid };
        int r;

        r = walk_path(path, type, &faults, reterr);
        if (r < 0)
                return r;

        return report_faults(&faults, reterr);
}

/* ---- the jar ---- */

static bool is_jar(const char *name) {
        size_t n = strlen(name);

        return strncmp(name, JAR_PREFIX, strlen(JAR_PREFIX)) == 0 && n > strlen(JAR_PREFIX JAR_SUFFIX) &&
               streq(name + n - strlen(JAR_SUFFIX), JAR_SUFFIX) && name[strspn(name, PLAIN_CHARACTERS)] == '\0';
}

/* Lists the jars that exist. Several names of one file count once. */
static int list_jars(const char *dir, const char *wanted, char ***ret, Error **reterr) {
        _cleanup_(closedirp) DIR *d = opendir(dir);
        _cleanup_strv_ char **names = NULL;
        struct stat first = {}, st;
        const struct dirent *e;

        if (!d)
                return fail(reterr, -errno, "%s cannot be read: %s", dir, strerror(errno));

        while ((e = readdir(d))) {
                if (!is_jar(e->d_name) || fstatat(dirfd(d), e->d_name, &st, 0) < 0)
                        continue;
                if (names && st.st_dev == first.st_dev && st.st_ino == first.st_ino && !streq(e->d_name, wanted))
                        continue;
                if (!names)
                        first = st;
                strv_append(&names, e->d_name);
        }

        *ret = TAKE_PTR(names);
        return 0;
}

/* Another account has written the value, which may also be an expression of the shell. */
const char *installer_version(const Installer *i) {
        static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._+-";
        const char *version = installer_setting(i, "DH_VERSION");

        if (!version || strlen(version) > VERSION_SIZE_MAX || version[strspn(version, plain)] != '\0')
                return NULL;
        return version;
}

/* The jars of earlier upgrades often stay in the folder. */
static int choose_jar(const Installer *i, char **ret, Error **reterr) {
        _cleanup_free_ char *wanted = format(JAR_PREFIX "%s" JAR_SUFFIX, installer_setting(i, "DH_VERSION") ?: "");
        _cleanup_strv_ char **names = NULL;
        int r;

        r = list_jars(i->dir, wanted, &names, reterr);
        if (r < 0)
                return r;
        if (!names)
                return fail(reterr, -EINVAL, "%s contains no Installer-VERSION.jar", i->dir,
                            advise_text("Copy the jar of the Deephaven installer there"),
                            advise("For details, run", "ls -lL %s", SHELL_QUOTED(i->dir)));
        if (strv_length(names) > 1 && !strv_contains(names, wanted))
                return fail(reterr, -EINVAL,
                            "%s contains both %s and %s, and DH_VERSION in its " CNF_FILE " names no jar there", i->dir,
                            names[0], names[1], advise_text("Correct DH_VERSION, or keep only one of them"),
                            advise("For details, run", "ls -lL %s", SHELL_QUOTED(i->dir)));

        *ret = format("%s/%s", i->dir, strv_contains(names, wanted) ? wanted : names[0]);
        return 0;
}

/* An earlier run with sudo may have left the file to root. */
static int check_cnf_is_owners(const Installer *i, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, i->dir);
        struct stat st;

        if (i->uid == 0 || lstat(path, &st) < 0 || S_ISLNK(st.st_mode) || st.st_uid == i->uid)
                return 0;

        return fail(reterr, -EPERM, "%s belongs to root, but has to be changed by %s, who owns the directory", path,
                    i->user, advise("Run", "chown -h %u %s", (unsigned) i->uid, SHELL_QUOTED(path)));
}

int installer_need_jar(Installer *i, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r, result;

        if (i->jar)
                return 0;

        r = choose_jar(i, &i->jar, reterr);
        if (r < 0)
                return r;

        result = installer_check_path(i->jar, S_IFREG, i->uid, i->gid, reterr);
        if (result >= 0 && access(i->jar, R_OK) < 0)
                result = fail(reterr, -errno, "%s cannot be read: %s", i->jar, strerror(errno),
                              advise("For details, run", "namei -l %s", SHELL_QUOTED(i->jar)));

        r = check_cnf_is_owners(i, &why);
        return fail_also(reterr, result, r, why);
}

/* ---- all of it ---- */

static int read_cnf(Installer *i, const char *path, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *described = NULL;
        const CnfFinding *wrong;
        size_t size;
        int r;

        r = untrusted_path_read(path, CNF_SIZE_MAX, &text, &size, reterr);
        if (r == -EPERM)
                return fail(reterr, r, "%s is a link to a file of another user than the link's", path,
                            advise_copy(path, i->uid));
        if (r < 0)
                return r;

        r = cluster_cnf_parse(text, size, &i->cnf, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", path);

        wrong = cluster_cnf_error(i->cnf);
        if (!wrong)
                return 0;

        described = cnf_finding_describe(wrong, path);
        if (wrong->sed)
                return fail(reterr, -EINVAL, "%s: %s", path, described);
        return fail(reterr, -EINVAL, "%s: %s", path, described,
                    advise("For details, run", "dhetcd cnf check --file=%s", SHELL_QUOTED(path)));
}

/* Names all that is wrong with the folder at once. The scripts source cluster.cnf. */
static int check_paths(Installer *i, const char *cnf, Error **reterr) {
        _cleanup_(faults_done) Faults faults = { .uid = i->uid, .gid = i->gid };
        _cleanup_free_ char *jar = NULL;
        int r;

        if (path_exists(cnf) == 0)
                return fail(reterr, -EINVAL, "%s does not exist", cnf,
                            advise_text("If that is the installer directory, put the edited file there. DH_LOCAL_DIR "
                                        "in the installed cluster.cnf shows the right directory"));

        r = walk_path(cnf, S_IFREG, &faults, reterr);
        if (r < 0)
                return r;

        r = path_exists(i->script) != 0 ? walk_path(i->script, S_IFREG, &faults, reterr) : 0;
        if (r < 0)
                return r;

        /* The jar is checked when it is needed. Naming its faults now saves the operator another refusal. */
        if (report_faults(&faults, NULL) == -EPERM && read_cnf(i, cnf, NULL) >= 0 && choose_jar(i, &jar, NULL) >= 0)
                (void) (walk_path(jar, S_IFREG, &faults, NULL) < 0);

        return report_faults(&faults, reterr);
}

static int find_owner(Installer *i, Error **reterr) {
        const struct passwd *p;
        struct stat st;

        if (stat(i->dir, &st) < 0)
                return fail(reterr, errno == EACCES ? -EACCES : -EINVAL, "%s: %s", i->dir, strerror(errno));
        if (!S_ISDIR(st.st_mode))
                return fail(reterr, -EINVAL, "%s is not a directory", i->dir);

        p = getpwuid(st.st_uid);
        if (!p)
                return fail(
                        reterr, -EINVAL, "%s belongs to user %u, who does not exist on this host", i->dir,
                        (unsigned) st.st_uid,
                        advise("The installer runs as the owner of its directory. To give it to the service user, run",
                               "chown -hR USER %s", SHELL_QUOTED(i->dir)));

        i->uid = st.st_uid;
        i->gid = p->pw_gid;
        i->user = xstrdup(p->pw_name);
        return 0;
}

static Advice *advise_on_script(const Installer *i) {
        struct statvfs fs;

        if (statvfs(i->script, &fs) >= 0 && fs.f_flag & ST_NOEXEC)
                return advise_text("Its file system is mounted with noexec. Move the installer to another one");
        return advise("Run", "sudo -u '#%u' chmod +x %s", (unsigned) i->uid, SHELL_QUOTED(i->script));
}

int installer_find(const char *dir, Installer *ret, Error **reterr) {
        _cleanup_(installer_done) Installer i = { .dir = xstrdup(dir), .script = format("%s/" INSTALLER_SCRIPT, dir) };
        _cleanup_free_ char *cnf = format("%s/" CNF_FILE, dir);
        bool is_current;
        int r;

        r = find_owner(&i, reterr);
        if (r < 0)
                return r;

        r = check_paths(&i, cnf, reterr);
        if (r < 0)
                return r;

        r = read_cnf(&i, cnf, reterr);
        if (r < 0)
                return r;

        i.has_script = path_exists(i.script) > 0;
        if (i.has_script && access(i.script, X_OK) < 0)
                return fail(reterr, geteuid() == i.uid ? -EINVAL : -EACCES, "%s is not executable", i.script,
                            advise_on_script(&i));

        is_current = i.has_script && cluster_cnf_generated_check(i.cnf) > 0;
        i.outdated = !is_current && cluster_cnf_has_generated(i.cnf);
        if (!is_current) {
                r = installer_need_jar(&i, reterr);
                if (r < 0)
                        return r;
        }

        *ret = i;
        i = (Installer){};
        return 0;
}

char *installer_jar_command(const char *dir) {
        _cleanup_(installer_done) Installer i = {};

        if (installer_find(dir, &i, NULL) < 0 || installer_need_jar(&i, NULL) < 0)
                return NULL;

        return format("sudo -iu %s env -C %s java -jar %s", SHELL_QUOTED(i.user), SHELL_QUOTED(dir),
                      SHELL_QUOTED(i.jar));
}

/* ---- the setting ---- */

char *installer_configured_dir(void) {
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        char *dir, *to;

        if (!config->install_directory)
                return NULL;

        dir = to = TAKE_PTR(config->install_directory);
        for (const char *from = dir; *from; from++)
                if (*from != '/' || (from[1] != '/' && (from[1] != '\0' || to == dir)))
                        *to++ = *from;
        *to = '\0';
        return dir;
}

int installer_check_dir(const char *dir, Error **reterr) {
        _cleanup_(installer_done) Installer i = {};

        if (strstr(dir, "/../"))
                return fail(reterr, -EINVAL, "%s must not contain \"..\"", dir);
        return installer_find(dir, &i, reterr);
}

bool installer_dir_is_temporary(const char *dir) {
        char *const temporary[] = { "/tmp", "/var/tmp", "/run", "/dev/shm", NULL };
        _cleanup_free_ char *real = realpath(dir, NULL);
        struct statfs fs;

        if (strv_covers(temporary, dir) || (real && strv_covers(temporary, real)))
                return true;
        return statfs(dir, &fs) >= 0 && (fs.f_type == TMPFS_MAGIC || fs.f_type == RAMFS_MAGIC);
}
