/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The folder of the vendor's installer: cluster.cnf, Installer-VERSION.jar, master_install.sh. It is run as the user
 * who owns the folder; therefore nobody else, but root, may be able to change it. */

#include <stdbool.h>
#include <sys/types.h>

#include "cnf/cluster-cnf.h"

#define INSTALLER_SCRIPT "master_install.sh"

typedef struct Installer {
        char *dir;
        uid_t uid;
        gid_t gid;
        char *user;
        ClusterCnf *cnf;
        bool outdated; /* the generated part of cluster.cnf is left from another run, and has to be dropped */
        char *jar;     /* absolute; NULL where the jar need not be run: cluster.cnf has what it generates */
        char *script;  /* absolute */
        bool has_script;
} Installer;

void installer_done(Installer *i);

/* Inspects the folder, an absolute path. Fails, with cause and command, if the installer cannot be run; with
 * -EACCES if the caller may not look at the folder. */
int installer_find(const char *dir, Installer *ret, Error **reterr) _must_check_;

/* Returns Directory= of the section [install], without doubled or trailing slashes; NULL if unset. Caller frees. */
char *installer_configured_dir(void);

/* Checks a value for that setting. Fails as installer_find() does. */
int installer_check_dir(const char *dir, Error **reterr) _must_check_;

/* Returns whether the directory is in memory, or below one that systemd cleans, such as /tmp. */
bool installer_dir_is_temporary(const char *dir);
#define INSTALLER_IS_TEMPORARY "is in a temporary directory, which a reboot or systemd-tmpfiles may erase"
#define INSTALLER_MOVE "Move the installer to a permanent directory, update DH_LOCAL_DIR in its cluster.cnf"

/* Finds the jar, which is needed once cluster.cnf is edited, and checks that the owner may edit that file. */
int installer_need_jar(Installer *i, Error **reterr) _must_check_;

/* Returns the command with which root runs the folder's jar; NULL if that is unknown. Caller frees. */
char *installer_jar_command(const char *dir);

/* Returns the value of a key of cluster.cnf; NULL if it is missing or empty. */
const char *installer_setting(const Installer *i, const char *key);

/* Returns the name of a user as the installer's shell reads that value; NULL also if it needs an expansion, or is not a
 * valid name. */
const char *installer_user_setting(const Installer *i, const char *key);

/* Returns DH_VERSION; NULL unless it is a literal version. */
const char *installer_version(const Installer *i);

/* Whether a path, and everything on the way to it, can be changed by nobody but `uid` and root; the group of that user,
 * `gid`, counts as the user, but not where it is root's. Links are followed. -EPERM names all that is wrong. `type`:
 * S_IFREG or S_IFDIR. */
int installer_check_path(const char *path, mode_t type, uid_t uid, gid_t gid, Error **reterr) _must_check_;
