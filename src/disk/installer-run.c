/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-run.h"

#include <assert.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/cnf/cluster-cnf.h"
#include "history/history.h"
#include "protocol/job-kind.h"

DEFINE_RECORD(InstallerRun, installer_run,
        FIELD(job, .required = true),
        FIELD(dir, .required = true),
        FIELD(nodes, .empty = EMPTY_OMIT),
        FIELD_RECORD(options, job_options),
        FIELD(upgrade),
        FIELD(only_prepared, .empty = EMPTY_OMIT),
        FIELD(awaits_nodes, .empty = EMPTY_OMIT),
        FIELD(entry),
        FIELD(installed),
        FIELD(began_usec, .empty = EMPTY_OMIT),
        FIELD(ended_usec, .empty = EMPTY_OMIT));

char *installed_cnf_stamp(void) {
        struct stat st = {};

        (void) stat(CNF_INSTALLED, &st);
        return format("%ju %jd %jd.%09ld", (uintmax_t) st.st_ino, (intmax_t) st.st_size, (intmax_t) st.st_mtim.tv_sec,
                      st.st_mtim.tv_nsec);
}

int installer_run_note(const InstallerRun *run, Error **reterr) {
        _cleanup_free_ char *stamp = installed_cnf_stamp();
        _cleanup_(history_done) History history = {};
        InstallerRun record = *run;

        assert(run->job && run->dir);

        if (!record.entry && history_load(HISTORY_PATH, &history, NULL) >= 0)
                record.entry = history_last_id(&history);

        record.installed = stamp;
        return installer_run_save(INSTALLER_RUN_PATH, &record, reterr);
}

int installer_run_renew(const char *job, Error **reterr) {
        _cleanup_(installer_run_done) InstallerRun run = {};

        if (installer_run_load(INSTALLER_RUN_PATH, &run, NULL) < 0 || !streq(run.job, job))
                return 0;

        if (run.began_usec > 0 && run.ended_usec == 0)
                run.ended_usec = now_real();
        return installer_run_note(&run, reterr);
}

int installer_run_forget(Error **reterr) {
        int r;

        r = unlink_durable(INSTALLER_RUN_PATH);
        if (r < 0)
                return fail(reterr, r, INSTALLER_RUN_PATH " cannot be removed: %s", strerror(-r));
        return 0;
}

bool file_is_newer(const char *path, const char *other) {
        struct stat a, b;

        if (stat(path, &a) < 0)
                return false;
        if (stat(other, &b) < 0)
                return true;
        return a.st_mtim.tv_sec != b.st_mtim.tv_sec ? a.st_mtim.tv_sec > b.st_mtim.tv_sec
                                                    : a.st_mtim.tv_nsec >= b.st_mtim.tv_nsec;
}

bool installer_run_find(InstallerRun *ret) {
        _cleanup_free_ char *stamp = installed_cnf_stamp();

        if (installer_run_load(INSTALLER_RUN_PATH, ret, NULL) < 0 || !job_id_is_valid(ret->job) || ret->only_prepared)
                return false;
        return ret->installed ? streq(ret->installed, stamp) : file_is_newer(INSTALLER_RUN_PATH, CNF_INSTALLED);
}
