/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-run.h"

#include <assert.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "protocol/job-kind.h"

#define RECORD_PATH DHETCD_STATE_DIR "/installer-run.json"

/* clang-format off */
DEFINE_RECORD(InstallerRun, installer_run,
        FIELD(job, .required = true),
        FIELD(dir, .required = true),
        FIELD(nodes, .empty = EMPTY_OMIT));
/* clang-format on */

int installer_run_note(const InstallerRun *run, Error **reterr) {
        assert(run && run->job && run->dir);

        return installer_run_save(RECORD_PATH, run, reterr);
}

int installer_run_renew(const char *job, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        if (installer_run_load(RECORD_PATH, &run, NULL) < 0 || !streq(run.job, job))
                return 0;
        return installer_run_note(&run, reterr);
}

int installer_run_forget(Error **reterr) {
        int r;

        r = unlink_durable(RECORD_PATH);
        if (r < 0)
                return fail(reterr, r, RECORD_PATH " cannot be removed: %s", strerror(-r));
        return 0;
}

/* A copy may keep the time of modification, so the time of the last change counts for the installed file. */
bool is_newer_than_installation(const char *path) {
        struct stat file, installed;

        if (stat(path, &file) < 0)
                return false;
        if (stat(CNF_INSTALLED, &installed) < 0)
                return true;
        if (file.st_mtim.tv_sec != installed.st_ctim.tv_sec)
                return file.st_mtim.tv_sec > installed.st_ctim.tv_sec;
        return file.st_mtim.tv_nsec >= installed.st_ctim.tv_nsec;
}

bool installer_run_find(InstallerRun *ret) {
        return is_newer_than_installation(RECORD_PATH) && installer_run_load(RECORD_PATH, ret, NULL) >= 0 &&
               job_id_is_valid(ret->job);
}
