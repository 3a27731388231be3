/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "help.h"

#include <assert.h>

#include "basic/string-util.h"

#define WIDTH 79
#define TEXT_COLUMN 26

/* The order of the verbs in the help. tests/check/completion finds a verb that is missing here. */
static const struct {
        const char *title, *verbs[10];
} tasks[] = {
        { "Add nodes", { "setup", "trust", "plan", "rehearse", "add", "grow", "schedule" } },
        { "Inspect the cluster", { "cluster", "doctor", "history", "check", "config" } },
        { "Follow jobs", { "list", "show", "watch", "report" } },
        { "Stop or undo a job", { "cancel", "rollback", "unschedule" } },
        { "Maintain the cluster", { "backup", "defrag", "prune-data", "renew", "remove" } },
        { "After a failure", { "recover", "replace", "restore", "rescue", "abandon" } },
        { "Run the installer", { "cnf", "install" } },
};

/* Ends a line of which `column` columns are printed. The text is wrapped at words. */
static void print_text(int column, const char *text) {
        bool wrap = column >= TEXT_COLUMN - 1;

        while (*text) {
                int n = (int) strcspn(text, " ");

                if (wrap || column + 1 + n > WIDTH) {
                        putchar('\n');
                        column = 0;
                        wrap = false;
                }
                column += printf("%*s%.*s", column < TEXT_COLUMN ? TEXT_COLUMN - column : 1, "", n, text);
                text += n;
                text += strspn(text, " ");
        }
        putchar('\n');
}

static void print_task(const Verb *verbs, size_t task) {
        printf("\n%s:\n", tasks[task].title);
        for (const char *const *name = tasks[task].verbs; *name; name++) {
                const Verb *v = verb_find(verbs, *name);

                assert(v);
                print_text(printf("  %s", v->synopsis), v->help);
        }
}

/* Prints the options of a verb, or for NULL those of all verbs. */
static void print_options(const char *heading, const char *verb) {
        for (const Option *o = options; o->name; o++) {
                bool wanted = verb ? o->verbs && has_word(o->verbs, verb) : !o->verbs;
                int column;

                if (!o->help || !wanted)
                        continue;
                if (heading)
                        printf("\n%s:\n", TAKE_PTR(heading));

                column = printf("  ");
                if (o->letter)
                        column += printf("-%c ", o->letter);
                column += printf("--%s%s%s", o->name, o->value ? "=" : "", o->value ?: "");
                print_text(column, option_help(o, verb));
        }
}

static void print_introduction(void) {
        printf("Usage: dhetcd VERB [OPTION...] [ARGUMENT...]\n\nAdds nodes to the etcd cluster of a Deephaven "
               "installation. If an addition\nfails, its changes to etcd are rolled back, even after a crash.\n");
}

void help_overview(const Verb *verbs) {
        print_introduction();
        print_task(verbs, 0);

        putchar('\n');
        for (size_t i = 1; i < ELEMENTSOF(tasks); i++) {
                _cleanup_free_ char *names = strv_join((char *const *) tasks[i].verbs, ", ");

                print_text(printf("%s:", tasks[i].title), names);
        }

        putchar('\n');
        print_text(printf("dhetcd VERB --help"), "The options of a verb, and examples");
        print_text(printf("dhetcd help"), "All verbs, common options and exit codes");
}

void help_all(const Verb *verbs) {
        print_introduction();
        for (size_t i = 0; i < ELEMENTSOF(tasks); i++)
                print_task(verbs, i);
        print_options("Common options", NULL);
        printf("\n"
               "Exit codes: 0 done, 1 failed or refused, 2 usage, 3 doctor found something,\n"
               "10 rolled back, 11 stuck, 75 busy, 130 and 143 interrupted (the job continues).\n"
               "See dhetcd(1).\n");
}

void help_verb(const Verb *verb) {
        printf("Usage: dhetcd %s [OPTION...]\n\n%s.\n", verb->synopsis, verb->help);
        print_options("Options", verb->name);

        printf("\nExamples:\n");
        for (size_t i = 0; i < ELEMENTSOF(verb->examples) && verb->examples[i].text; i++)
                printf("  # %s\n  %s\n", verb->examples[i].text, verb->examples[i].command);

        printf("\nSee \"dhetcd help\" for common options such as --json=, and dhetcd(1).\n");
}
