/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The file systems that a host mounts at boot. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/pool.h"

#define FSTAB_PATH "/etc/fstab"

typedef enum MountTime {
        MOUNT_EARLY,     /* Ordinary services start only after the mount has succeeded. */
        MOUNT_LATE,      /* The boot mounts it, but ordinary services may start without it. */
        MOUNT_ON_DEMAND, /* It is mounted only for a unit that requires it. */
} MountTime;

typedef struct BootMount {
        const char *where;     /* the mount point, without symbolic links */
        const char *bind_from; /* the source of a bind mount, likewise; otherwise NULL */
        const char *unit;      /* the unit file that defines the mount; NULL for a line of fstab */
        char *const *needs;    /* the paths whose mounts this one pulls in, besides its own and bind_from */
        MountTime time;
} BootMount;

typedef struct BootMounts {
        Pool *pool;
        BootMount *items;
        size_t n_items;
} BootMounts;

void boot_mounts_done(BootMounts *mounts);

/* Copies the strings, which have to be absolute paths without symbolic links. */
void boot_mounts_add(BootMounts *mounts, const BootMount *mount);

/* Adds the lines of an fstab from which systemd-fstab-generator makes mount units. A missing file has no lines. */
int boot_mounts_read_fstab(BootMounts *mounts, const char *path) _must_check_;

/* Returns the mount that will contain the path after a boot, or NULL for the root file system. */
const BootMount *boot_mounts_find(const BootMounts *mounts, const char *path);

/* Returns the definition of the mount at exactly this path, even if the boot does not use it, or NULL. */
const BootMount *boot_mounts_get(const BootMounts *mounts, const char *where);
