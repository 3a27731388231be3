/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-tails.h"

#include <syslog.h>

#include "basic/string-util.h"
#include "cli.h"

#define UNIT_PREFIX "dhetcd-exec-"
#define TAIL_LINES 8U

struct ScriptTail {
        ScriptTail *older;
        char *unit, *host;
        char **lines;
};

/* How messages name a script: as one that failed, or as one whose result is unusable. */
static const struct {
        const char *unit, *program, *failed, *unusable;
} scripts[] = {
        { "-generate.service", "config_generator.sh", "script \"generate\"", "config_generator.sh" },
        { "-unpackage-server.service", "config_packager.sh", "script \"unpackage-server\"", "scripts reported" },
        { "-unpackage-client.service", "config_packager.sh", "script \"unpackage-client\"", "scripts reported" },
        { "-enable.service", "enable_dh_etcd_systemd.sh", "script \"enable\"", ", not active" },
};

static ScriptTail *tail_of(ScriptTails *tails, const JournalLine *line) {
        ScriptTail *t;

        for (t = tails->newest; t; t = t->older)
                if (streq(t->unit, line->unit) && streq(t->host, line->host))
                        return t;

        t = malloc(sizeof(ScriptTail));
        if (!t)
                return NULL;

        *t = (ScriptTail){ tails->newest, strdup(line->unit), strdup(line->host) };
        tails->newest = t;
        return t;
}

static void keep_script_line(ScriptTails *tails, const JournalLine *line) {
        ScriptTail *t = tail_of(tails, line);
        const char *text = line->message;
        size_t n = strlen(line->host);

        /* The lines of other hosts begin with their address. */
        if (strncmp(text, line->host, n) == 0 && strncmp(text + n, ": ", 2) == 0)
                text += n + 2;
        if (!t || strv_append(&t->lines, text) < 0 || strv_length(t->lines) <= TAIL_LINES)
                return;

        free(t->lines[0]);
        memmove(t->lines, t->lines + 1, (TAIL_LINES + 1) * sizeof(char *));
}

void script_tails_feed(ScriptTails *tails, const JournalLine *line) {
        if (line->of_systemd)
                return;

        if (line->unit && line->host && strncmp(line->unit, UNIT_PREFIX, strlen(UNIT_PREFIX)) == 0)
                keep_script_line(tails, line);
        else if (line->priority <= LOG_WARNING)
                (void) (strv_append(&tails->complaints, line->message) < 0);
}

/* Returns the script's program if a complaint names it and its host. */
static const char *blamed_program(const ScriptTails *tails, const ScriptTail *t) {
        for (size_t i = 0; i < ELEMENTSOF(scripts); i++)
                STRV_FOREACH (text, tails->complaints)
                        if (strstr(t->unit, scripts[i].unit) && strstr(*text, t->host) &&
                            (strstr(*text, scripts[i].failed) || strstr(*text, scripts[i].unusable)))
                                return scripts[i].program;
        return NULL;
}

void script_tails_print(const ScriptTails *tails) {
        for (const ScriptTail *t = tails->newest; t; t = t->older) {
                const char *program = t->unit && t->host ? blamed_program(tails, t) : NULL;

                if (!program)
                        continue;

                printf("The last lines of %s on %s:\n", program, SHORT(t->host));
                STRV_FOREACH (line, t->lines) {
                        fputs("  | ", stdout);
                        print_clean(stdout, *line);
                        putchar('\n');
                }
        }
}

void script_tails_done(ScriptTails *tails) {
        while (tails->newest) {
                ScriptTail *t = tails->newest;

                tails->newest = t->older;
                free(t->unit);
                free(t->host);
                strv_free(t->lines);
                free(t);
        }
        strv_free(TAKE_PTR(tails->complaints));
}
