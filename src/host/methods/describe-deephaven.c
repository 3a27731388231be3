/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* DescribeDeephaven: the installed version, and the processes as monit and the kernel know them. */

#include <fcntl.h>
#include <glob.h>
#include <signal.h>
#include <sys/stat.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "deephaven/installer.h"
#include "deephaven/monit-output.h"
#include "deephaven/tls/client-trust.h"
#include "deephaven/tls/package-ca.h"
#include "disk/installer-run.h"
#include "host/monit.h"
#include "systemd/scheduled-shutdown.h"

#define STAT_SIZE_MAX 4096U
#define START_TIME_FIELD 22U /* of /proc/PID/stat */

/* Returns when the last file changed that tells a client of the members, in CLOCK_REALTIME; 0 if there is none. Which
 * folder a process reads is not documented, so all folders count. */
static uint64_t clients_changed_at(void) {
        _cleanup_(globfree) glob_t found = {};
        uint64_t newest = 0;

        (void) glob(DH_CLIENT_DIR "/*/{endpoints,cacert,cacert.pem}", GLOB_BRACE | GLOB_NOSORT, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                struct stat st;
                uint64_t changed;

                if (stat(found.gl_pathv[i], &st) < 0)
                        continue;

                changed = (uint64_t) st.st_ctim.tv_sec * USEC_PER_SEC + (uint64_t) st.st_ctim.tv_nsec / 1000;
                if (changed > newest)
                        newest = changed;
        }
        return newest;
}

/* Returns when a process began, in CLOCK_REALTIME; 0 if that is unknown. */
static uint64_t process_began_at(unsigned pid) {
        _cleanup_free_ char *path = format("/proc/%u/stat", pid);
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC);
        char text[STAT_SIZE_MAX] = "";
        const char *field;
        uint64_t ticks;

        if (fd < 0 || read(fd, text, sizeof(text) - 1) < 0)
                return 0;

        field = strrchr(text, ')'); /* the end of the second field, which may have spaces */
        for (unsigned number = 2; field && number < START_TIME_FIELD; number++)
                field = strchr(field + 1, ' ');
        if (!field)
                return 0;

        ticks = strtoull(field, NULL, 10);
        return now_real() - now_boot() + ticks * USEC_PER_SEC / (uint64_t) sysconf(_SC_CLK_TCK);
}

/* Returns the script that a command line runs. It is the first argument, or follows a shell and its options. What
 * follows "-c" is no script. The arguments are separated by NUL, and the last one is empty. */
static const char *find_script(const char *argument) {
        if (!streq(basename(argument), "bash") && !streq(basename(argument), "sh"))
                return argument;

        do
                argument += strlen(argument) + 1;
        while (argument[0] == '-' && !strchr(argument, 'c'));
        return argument;
}

static bool installer_is_running(void) {
        _cleanup_(globfree) glob_t found = {};

        (void) glob("/proc/[1-9]*/cmdline", GLOB_NOSORT, NULL, &found);
        for (size_t i = 0; i < found.gl_pathc; i++) {
                _cleanup_close_ int fd = open(found.gl_pathv[i], O_RDONLY | O_CLOEXEC);
                char text[STAT_SIZE_MAX] = "";

                if (fd < 0 || read(fd, text, sizeof(text) - 2) < 0)
                        continue;
                if (streq(basename(find_script(text)), INSTALLER_SCRIPT))
                        return true;
        }
        return false;
}

static void ask_kernel(DeephavenFacts *facts) {
        facts->clients_changed_usec = clients_changed_at();

        FOREACH_ITEM (process, facts, processes) {
                if (process->pid == 0)
                        continue;

                if (kill((pid_t) process->pid, 0) < 0 && errno == ESRCH) {
                        process_set_ended(process, "Does not exist");
                        continue;
                }

                process->began_usec = process_began_at(process->pid);
                process->dated = process->began_usec > 0;
                process->outdated = process->dated && process->began_usec < facts->clients_changed_usec;
        }
}

/* Only the status has the process IDs. The summary is the vendor's own check, so every dh_monit has that. */
static int list_processes(const Call *c, DeephavenFacts *facts, Error **reterr) {
        static const char *const verbs[] = { "status", "summary" };
        _cleanup_(admin_user_done) AdminUser admin = {};
        int r;

        r = monit_find_admin(c, &admin, reterr);
        if (r < 0)
                return r;

        facts->admin = pool_strdup(&facts->pool, admin.name);
        for (size_t i = 0; i < ELEMENTSOF(verbs) && !facts->answered; i++) {
                _cleanup_free_ char *output = NULL;

                r = monit_ask(c, &admin, verbs[i], &output, reterr);
                if (r < 0)
                        return r;

                r = monit_output_parse(output, facts);
                if (r < 0)
                        return r;
        }

        ask_kernel(facts);
        return 0;
}

int describe_deephaven_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(deephaven_facts_done) DeephavenFacts facts = {};
        _cleanup_free_ char *version = realpath(DH_LATEST, NULL);
        _cleanup_free_ Error *why = NULL;
        _cleanup_(installer_run_done) InstallerRun run = {};

        facts.version = pool_text(&facts.pool, version);
        if (installer_run_find(&run))
                facts.unfinished_by = run.job;

        if (path_exists(DH_MONIT) != 0) {
                int r = list_processes(c, &facts, &why);

                if (r < 0)
                        facts.error = pool_text(&facts.pool, error_text(why, r));
                facts.monit_down = facts.monit_down && r >= 0;
        }

        client_trust_check(DH_CLIENT_DIR, &c->request.describe_deephaven, &facts);
        if (facts.serving_ca || facts.coming_ca)
                facts.package_ca = package_ca_find(DH_PACKAGE, &facts.pool);

        facts.runs_installer = installer_is_running();
        facts.shutdown_usec = scheduled_shutdown_of_this_host();
        facts.now_usec = now_real();
        *ret = deephaven_facts_write(&facts);
        return 0;
}
