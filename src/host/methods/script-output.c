/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* ScriptOutput: what a vendor's script printed, read back from this host's journal. */

#include <sys/stat.h>
#include <time.h>

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "host/method.h"
#include "protocol/method-files.h"
#include "systemd/journal.h"

#define LINES_MAX 499U /* and one line for what is left out */
#define LATE_LINES_NSEC 50000000
#define LATE_LINES_ROUNDS 40U                  /* at most */
#define LATE_LINES_QUIET (500 * USEC_PER_MSEC) /* so long without a new line: that was all */
#define LATE_LINES_NONE (1500 * USEC_PER_MSEC) /* so long without any: it wrote nothing, or journald is far behind */

/* When the call that ran the script ended (CLOCK_REALTIME); now if it has left no result. */
static uint64_t end_of_call(const MethodFiles *files) {
        struct stat st;

        if (stat(files->result, &st) < 0)
                return now_real();
        return (uint64_t) st.st_mtim.tv_sec * USEC_PER_SEC + (uint64_t) st.st_mtim.tv_nsec / 1000;
}

/* The journal may get the last lines after systemd has seen the end of the script. */
static int read_script_lines(const char *unit, uint64_t ended, char ***ret, size_t *ret_earlier, Error **reterr) {
        int r;

        for (unsigned i = 0; i < LATE_LINES_ROUNDS; i++) {
                uint64_t now = now_real(), last = journal_last_output(unit);

                if (now >= (last > ended ? last : ended) + (last > 0 ? LATE_LINES_QUIET : LATE_LINES_NONE))
                        break;
                (void) nanosleep(&(struct timespec){ .tv_nsec = LATE_LINES_NSEC }, NULL);
        }
        r = journal_read_output(unit, LINES_MAX, ret, ret_earlier);
        return r < 0 ? fail(reterr, r, "the journal cannot be read: %s", strerror(-r)) : 0;
}

static json_t *make_answer(const Call *c, const char *unit, char *const *lines, size_t earlier) {
        _cleanup_strv_ char **all = NULL;

        if (earlier > 0) {
                strv_appendf(&all, "%s%zu earlier line%s only in the journal of %s; see on %s: journalctl -u %s",
                             earlier >= JOURNAL_EARLIER_MAX ? "at least " : "", earlier, earlier == 1 ? " is" : "s are",
                             c->address, c->address, unit);
        }

        STRV_FOREACH (line, lines)
                strv_append(&all, *line);

        return script_output_answer_write(&(ScriptOutputAnswer){ .lines = all });
}

int script_output_run(const Call *c, json_t **ret, Error **reterr) {
        const char *script = c->request.script_output.script ?: "";
        const char *method = streq(script, "generate")                ? "Generate"
                             : streq(script, "enable")                ? "Enable"
                             : strncmp(script, "unpackage-", 10) == 0 ? "Unpack"
                                                                      : NULL;
        _cleanup_free_ char *unit = format(DHETCD_EXEC_UNIT, c->job, c->step, script);
        _cleanup_(method_files_done) MethodFiles files = {};
        _cleanup_strv_ char **lines = NULL;
        size_t earlier = 0;
        int r;

        if (!method)
                return fail(reterr, -EINVAL, "unknown script '%s'", SHORT(script));
        files = method_files(c->job, c->step, method);
        if (path_exists(files.request) > 0) { /* what was never begun has no lines, and they need not be waited for */
                r = read_script_lines(unit, end_of_call(&files), &lines, &earlier, reterr);
                if (r < 0)
                        return r;
        }

        *ret = make_answer(c, unit, lines, earlier);
        return 0;
}
