/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "unit-failure.h"

#include <assert.h>
#include <signal.h>
#include <time.h>

#include "basic/string-util.h"
#include "journal.h"

#define SPAWN_FAILED_ID "641257651c1b4ec9a8624d7a40a9e1e7" /* "Failed at step USER spawning …" */
#define JOURNAL_WAIT_USEC USEC_PER_SEC
#define EARLY_LINE_USEC USEC_PER_SEC
#define PAUSE_NSEC 50000000
#define ENTRIES_MAX 50U
#define LINE_SIZE_MAX 400U

/* ---- the status ---- */

/* The exit statuses of systemd.exec(5). */
static const char *setup_step_name(int status) {
        /* clang-format off */
        static const char *const names[] = {
                "CHDIR", "NICE", "FDS", "EXEC", "MEMORY", "LIMITS", "OOM_ADJUST", "SIGNAL_MASK", "STDIN", "STDOUT",
                "CHROOT", "IOPRIO", "TIMERSLACK", "SECUREBITS", "SETSCHEDULER", "CPUAFFINITY", "GROUP", "USER",
                "CAPABILITIES", "CGROUP",
                "SETSID", "CONFIRM", "STDERR", NULL, "PAM", "NETWORK", "NAMESPACE", "NO_NEW_PRIVILEGES", "SECCOMP",
                "SELINUX_CONTEXT",
                "PERSONALITY", "APPARMOR", "ADDRESS_FAMILIES", "RUNTIME_DIRECTORY", NULL, "CHOWN",
                "SMACK_PROCESS_LABEL", "KEYRING", "STATE_DIRECTORY", "CACHE_DIRECTORY",
                "LOGS_DIRECTORY", "CONFIGURATION_DIRECTORY", "NUMA_POLICY", "CREDENTIALS", "BPF",
        };
        /* clang-format on */

        return status >= 200 && status < 200 + (int) ELEMENTSOF(names) ? names[status - 200] : NULL;
}

static bool main_process_exited(const UnitState *state) {
        return streq(state->result, "exit-code") && state->exec_main_code == CLD_EXITED && state->exec_main_status != 0;
}

const char *unit_kill_cause(const char *result, bool by_sigkill) {
        if (streq(result, "oom-kill"))
                return "killed for lack of memory";
        if (streq(result, "signal") && by_sigkill)
                return "killed by signal 9, perhaps for lack of memory";
        return NULL;
}

char *worker_crash_text(const char *result, const char *status) {
        if (streq(result, "oom-kill"))
                return xstrdup("was killed for lack of memory");
        if (streq(result, "exit-code") && streq(status, "1")) /* See out_of_memory(). */
                return xstrdup("crashed with exit status 1, probably for lack of memory");
        if ((streq(result, "signal") || streq(result, "core-dump")) && status && !streq(status, "KILL"))
                return format("crashed with signal %s", status);
        return NULL;
}

const char *unit_failure_status(const UnitState *state, char ret[static UNIT_STATUS_SIZE]) {
        const char *result, *step, *killed;

        assert(state);

        result = state->result ?: "";
        step = setup_step_name(state->exec_main_status);
        killed = unit_kill_cause(result, state->exec_main_status == SIGKILL);
        if (killed)
                (void) snprintf(ret, UNIT_STATUS_SIZE, "%s", killed);
        else if (main_process_exited(state) && step)
                (void) snprintf(ret, UNIT_STATUS_SIZE, "%d/%s", state->exec_main_status, step);
        else if (main_process_exited(state))
                (void) snprintf(ret, UNIT_STATUS_SIZE, "status %d", state->exec_main_status);
        else if ((streq(result, "signal") || streq(result, "core-dump")) && state->exec_main_status != 0)
                (void) snprintf(ret, UNIT_STATUS_SIZE, "signal %d", state->exec_main_status);
        else
                (void) snprintf(ret, UNIT_STATUS_SIZE, "%s", streq(result, "success") ? "" : result);

        text_make_printable(ret); /* the state may be another host's */
        return ret;
}

void unit_state_heed_failure(UnitState *state) {
        assert(state);

        if (!streq(state->result, "success") || state->exec_main_status == 0)
                return;

        free(state->result);
        state->result = xstrdup(state->exec_main_code == CLD_EXITED ? "exit-code" : "signal");
}

bool unit_failed_in_setup(const UnitState *state) {
        assert(state);

        return streq(state->result, "resources") ||
               (main_process_exited(state) && setup_step_name(state->exec_main_status));
}

/* ---- the line ---- */

/* How much a line of the journal says about the cause. */
typedef enum Rank {
        RANK_NONE,
        RANK_MANAGER, /* a complaint of PID 1 */
        RANK_STEP,    /* the step at which systemd gave up, which may follow a more precise line */
        RANK_CAUSE,
} Rank;

static bool runs_our_program(const char *unit) {
        static const char *const prefixes[] = { "dhetcd-connect-", "dhetcd-etcd-",   "dhetcd-host-",  "dhetcd-job-",
                                                "dhetcd-probe-",   "dhetcd-survey-", "dhetcd-users-", "dhetcd-proof-",
                                                "dhetcd-watch-",   "dhetcd-close-" };

        for (size_t i = 0; i < ELEMENTSOF(prefixes); i++)
                if (strncmp(unit, prefixes[i], strlen(prefixes[i])) == 0)
                        return true;
        return false;
}

static Rank rank_entry(sd_journal *j, const char *unit) {
        _cleanup_free_ char *subject = journal_get_field(j, "UNIT"), *pid = journal_get_field(j, "_PID"),
                            *id = journal_get_field(j, "MESSAGE_ID"), *priority = journal_get_field(j, "PRIORITY"),
                            *transport = journal_get_field(j, "_TRANSPORT");

        /* With syslog, dh_users would get past the redirection of its output. */
        if (!streq(subject, unit))
                return runs_our_program(unit) && !streq(transport, "syslog") ? RANK_CAUSE : RANK_NONE;
        if (!priority || *priority > '4')
                return RANK_NONE;
        /* PID 1's lines with an ID only repeat the status. */
        if (streq(pid, "1"))
                return id ? RANK_NONE : RANK_MANAGER;
        return streq(id, SPAWN_FAILED_ID) ? RANK_STEP : RANK_CAUSE;
}

/* Selects what the unit's processes wrote, and what root wrote about the unit. */
static int open_unit_journal(const char *unit, sd_journal **ret) {
        _cleanup_free_ char *from = format("_SYSTEMD_UNIT=%s", unit), *about = format("UNIT=%s", unit);
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        int r;

        r = sd_journal_open(&j, SD_JOURNAL_LOCAL_ONLY);
        if (r < 0)
                return r;

        RET_GATHER(r, sd_journal_add_match(j, from, 0));
        RET_GATHER(r, sd_journal_add_disjunction(j));
        RET_GATHER(r, sd_journal_add_match(j, about, 0));
        RET_GATHER(r, sd_journal_add_match(j, "_UID=0", 0));
        if (r < 0)
                return r;

        *ret = TAKE_PTR(j);
        return 0;
}

/* Replaces *line by the newest line of the highest rank, and returns that rank. */
static Rank find_best_line(const char *unit, uint64_t since, char **line) {
        _cleanup_(sd_journal_closep) sd_journal *j = NULL;
        Rank best = RANK_NONE;

        if (open_unit_journal(unit, &j) < 0 || sd_journal_seek_tail(j) < 0)
                return RANK_NONE;

        for (unsigned i = 0; i < ENTRIES_MAX && sd_journal_previous(j) > 0; i++) {
                uint64_t when;
                Rank rank;

                if (sd_journal_get_realtime_usec(j, &when) < 0 || when < since)
                        break;

                rank = rank_entry(j, unit);
                if (rank <= best)
                        continue;

                best = rank;
                free(*line);
                *line = journal_get_field(j, "MESSAGE");
        }
        return best;
}

/* journald may store a line after systemd has reported the unit's end. A line may also precede the unit's start,
 * because systemd notes that time after it has forked the process. */
static char *wait_for_line(const char *unit, const UnitState *state) {
        uint64_t deadline = now_boot() + JOURNAL_WAIT_USEC;
        uint64_t since = state->started > EARLY_LINE_USEC ? state->started - EARLY_LINE_USEC : 0;
        _cleanup_free_ char *line = NULL;
        size_t n = strlen(unit);

        do
                (void) nanosleep(&(struct timespec){ .tv_nsec = PAUSE_NSEC }, NULL);
        while (find_best_line(unit, since, &line) < RANK_STEP && now_boot() < deadline);
        if (!line)
                return NULL;

        if (strncmp(line, unit, n) == 0 && strncmp(line + n, ": ", 2) == 0)
                return text_limit(line + n + 2, LINE_SIZE_MAX, /* printable= */ true);
        return text_limit(line, LINE_SIZE_MAX, /* printable= */ true);
}

char *unit_failure_text(const char *unit, const UnitState *state) {
        _cleanup_free_ char *line = NULL;
        char status[UNIT_STATUS_SIZE];

        assert(unit);
        assert(state);

        if (runs_our_program(unit) || unit_failed_in_setup(state))
                line = wait_for_line(unit, state);

        if (!*unit_failure_status(state, status))
                return format("%s failed%s%s", unit, line ? ": " : "", line ?: "");
        return format("%s failed (%s)%s%s", unit, status, line ? ": " : "", line ?: "");
}
