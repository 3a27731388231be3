/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd: the operator's command. It does nothing itself: it asks the dhetcdd of this host and shows what comes of it.
 */

#include <getopt.h>
#include <signal.h>
#include <locale.h>

#include "basic/string-util.h"
#include "cli.h"
#include "command-line.h"
#include "kinds/kinds.h"
#include "node-names.h"
#include "pager.h"
#include "protocol/job-kind.h"
#include "v0.h"

#define DEADLINE_SECONDS 2
#define HELP_COLUMN 25 /* where the texts of --help begin */

Args args = {
        .legend = true,
        .ask_password = true,
        .wait = true,
        .block = true,
        .check = true,
};

static int verb_complete(int argc, char **argv);

static const Verb own_verbs[] = {
        { "list", 0, 0, verb_list, "list", "List the jobs (the default)" },
        { "add", 1, -1, verb_add, "add NODE...", "Add hosts to the etcd cluster", offer_nodes },
        { "cluster", 0, 0, verb_cluster, "cluster", "Show the members of the cluster and their status" },
        { "plan", 1, -1, verb_plan, "plan NODE...", "Show what \"add\" would do; for another job: plan VERB ...",
          offer_for_plan },
        { "check", 1, -1, verb_plan, "check NODE...", "The same as plan", offer_for_plan },
        { "doctor", 0, 0, verb_doctor, "doctor", "Find problems, and show the commands that fix them" },
        { "schedule", 0, -1, verb_schedule, "schedule NODE...",
          "Add nodes at a date (--on); without NODE, list the schedules", offer_nodes },
        { "unschedule", 1, 1, verb_unschedule, "unschedule NODE", "Remove a schedule", offer_scheduled },
        { "show", 1, 1, verb_show, "show JOB", "Show one job and its steps", offer_jobs },
        { "report", 1, 1, verb_report, "report JOB", "Write a report of a job as one HTML page", offer_jobs },
        { "backup", 0, 1, verb_backup, "backup [BACKUP]",
          "Save etcd's data and configuration; --list, --export, --verify", offer_snapshots },
        { "watch", 0, 1, verb_watch, "watch [JOB]", "Follow a job to its end", offer_jobs },
        { "cancel", 1, 1, verb_cancel, "cancel JOB", "Cancel a job, and roll back its changes", offer_open_jobs },
        { "rollback", 1, 1, verb_rollback, "rollback JOB", "Undo a finished addition, and remove its nodes again",
          offer_finished_jobs },
        { "recover", 0, 1, verb_recover, "recover JOB", "Complete or roll back a stuck job", offer_stuck_jobs },
        { "config", 0, 0, verb_config, "config", "Show the settings, and the file that sets each" },
        { "rescue", 0, 1, verb_rescue, "rescue [JOB]", "After the quorum is lost, continue with this member alone",
          offer_stuck_jobs },
        { "trust", 0, 1, verb_trust, "trust HOST", "Show a host's ssh key, and pin it", offer_nodes },
        { "cnf", 1, -1, verb_cnf, "cnf VERB [HOST...]",
          "Show, check or edit the installer's cluster.cnf: show, check, add, remove", offer_for_cnf },
        { "complete", 0, -1, verb_complete },
};

/* Those above, then one for each kind of job that has a synopsis. The last has no name. */
static Verb verbs[ELEMENTSOF(own_verbs) + JOB_KINDS_COUNT + 1];

static Verb verb_of_kind(const JobKind *kind) {
        Verb v = { .name = kind->name, .run = verb_start, .synopsis = kind->synopsis, .help = kind->help };

        if (kind->takes_backup) {
                v.min = 1;
                v.max = 2;
                v.offer = offer_snapshots;
                return v;
        }

        v.min = (kind->nodes_max > 0) + (job_find_option(kind, "old") != NULL);
        v.max = kind->nodes_max > 1 ? -1 : v.min;
        v.offer = offer_nodes;
        return v;
}

static void collect_verbs(void) {
        Verb *next = mempcpy(verbs, own_verbs, sizeof(own_verbs));

        FOREACH_JOB_KIND (kind)
                if (kind->synopsis)
                        *next++ = verb_of_kind(kind);
}

/* One line of --help, or two where the first part is too long. */
static void print_entry(const char *what, const char *text) {
        int n = (int) strlen(what);

        printf("%s%s%*s%s\n", what, n < HELP_COLUMN ? "" : "\n", n < HELP_COLUMN ? HELP_COLUMN - n : HELP_COLUMN, "",
               text);
}

static void print_option(const Option *o) {
        _cleanup_free_ char *what = format("  %c%c --%s%s%s", o->letter ? '-' : ' ', o->letter ?: ' ', o->name,
                                           o->value ? "=" : "", o->value ?: "");

        print_entry(what ?: "", o->help);
}

/* "Options of add, plan, check:" */
static void print_heading(const char *words) {
        printf("Options of ");
        for (const char *p = words ?: "all"; *p; p++)
                printf("%s%c", *p == ' ' ? "," : "", *p);
        printf(":\n");
}

static void help(void) {
        printf("dhetcd [OPTION...] [VERB] [ARGUMENT...]\n\n"
               "Adds nodes to the etcd cluster of a Deephaven installation. Either every new node becomes a\n"
               "healthy voting member and every host has the new configuration, or everything is rolled\n"
               "back. This also holds after a crash of any process or host.\n\n"
               "Verbs:\n");
        for (const Verb *v = verbs; v->name; v++)
                if (v->help) {
                        _cleanup_free_ char *what = format("  %s", v->synopsis);

                        print_entry(what ?: "", v->help);
                }
        printf("\n");
        for (const Option *o = options; o->name; o++)
                if (o->help) {
                        if (o == options || !streq(o->verbs, o[-1].verbs))
                                print_heading(o->verbs);
                        print_option(o);
                }
        printf("\n"
               "Exit codes: 0 done, 1 failed or refused, 2 usage, 3 doctor found something, 10 rolled back,\n"
               "11 stuck, 75 busy, 130 and 143 interrupted (the job continues).\n"
               "See dhetcd(1).\n");
}

/* What is done with this host's own files, and not by its dhetcdd. */
static bool is_local(const char *verb) {
        const JobKind *kind = job_kind_from_string(verb);

        return has_word("config report trust cnf", verb) || (kind && kind->local);
}

static int check_host_for_verb(const char *verb) {
        if (!args.host || (!is_local(verb) && !args.on)) /* a date is one of the host's own clock */
                return client_check_host();
        fprintf(stderr, "dhetcd: \"%s\" cannot be used with -H; run it on that host: ssh -t %s dhetcd %s\n", verb,
                args.host, verb);
        return EXIT_USAGE;
}

/* What other tools call a verb of ours; else ours that begins like it. NULL: nothing is near. */
static const char *find_similar(const char *word) {
        static const char *const others[][2] = {
                { "status", "list" }, { "jobs", "list" },    { "members", "cluster" }, { "start", "add" },
                { "stop", "cancel" }, { "abort", "cancel" }, { "delete", "remove" },   { "undo", "rollback" },
                { "logs", "watch" },  { "help", "--help" },
        };

        for (size_t i = 0; i < ELEMENTSOF(others); i++)
                if (streq(others[i][0], word))
                        return others[i][1];
        for (const Verb *v = verbs; v->name; v++)
                if (v->help && strlen(word) >= 3 && strncmp(v->name, word, 3) == 0)
                        return v->name;
        return NULL;
}

static int unknown_verb(const char *word) {
        const char *similar = find_similar(word);

        fprintf(stderr, "dhetcd: Unknown command '");
        print_clean(stderr, word);
        if (similar)
                fprintf(stderr, "'. Did you mean '%s'?\n", similar);
        else
                fprintf(stderr, "'; see: dhetcd --help\n");
        return EXIT_USAGE;
}

/* Returns NULL if there is no verb of that name. */
static const Verb *find_verb(const char *name) {
        const Verb *v = verbs;

        while (v->name && !streq(v->name, name))
                v++;
        return v->name ? v : NULL;
}

/* ---- completion ---- */

static void offer_verbs(const Typed *typed) {
        for (const Verb *v = verbs; v->name; v++)
                if (v->help)
                        offer(typed, v->name, v->help);
}

/* Those that the verb takes; NULL: any does. */
static void offer_options(const Typed *typed, const char *verb) {
        for (const Option *o = options; o->name; o++) {
                _cleanup_free_ char *name = format("--%s%s", o->name, o->value ? "=" : "");

                if (name && o->help && (!verb || !o->verbs || has_word(o->verbs, verb)))
                        offer(typed, name, o->help);
        }
}

/* The option whose value the word is, or ends with; NULL: none. Moves the options before the arguments, which begin at
 * `optind` then. */
static const Option *find_option(int argc, char **argv, Typed *typed) {
        const Option *o, *found = NULL;
        int r;

        opterr = optind = 0; /* say nothing; begin anew */
        while ((r = option_next(argc, argv, &o)) != 0) {
                if (r > 0 && optarg >= typed->word && optarg <= typed->word + strlen(typed->word)) {
                        typed->text = optarg;
                        found = o;
                } else if (r > 0 && o->letter == 'H')
                        typed->on_other_host = true;
        }
        return found;
}

static void print_completions(int argc, char **argv) {
        Typed typed = { .word = argv[argc - 1], .text = argv[argc - 1] };
        const Option *option = find_option(argc, argv, &typed);
        const Verb *verb;

        if (argv[argc - 1] == typed.word)
                argv[argc - 1] = NULL;
        verb = find_verb(argv[optind]);
        typed.arguments = argv + optind + (argv[optind] ? 1 : 0);
        if (option && option->values)
                offer_words(&typed, option->values);
        else if (option && option->offer)
                option->offer(&typed);
        else if (option)
                return;
        else if (*typed.word == '-')
                offer_options(&typed, argv[optind]);
        else if (!argv[optind])
                offer_verbs(&typed);
        else if (verb && verb->offer && (verb->max < 0 || strv_length(typed.arguments) < (size_t) verb->max))
                verb->offer(&typed);
}

static void give_up(int number) {
        _exit(EXIT_DONE);
}

/* dhetcd complete -- WORD...: what the last word can become, for the completion of shells. Each is a line,
 * "CANDIDATE<TAB>TEXT"; one without a candidate asks the shell for its own: "file" or "directory". Nothing is started,
 * written or reported. Somebody waits at a prompt: what was not found after DEADLINE_SECONDS is left out. */
static int verb_complete(int argc, char **argv) {
        if (argc < 2)
                return EXIT_DONE;
        (void) signal(SIGALRM, give_up);
        (void) alarm(DEADLINE_SECONDS);
        (void) setvbuf(stdout, NULL, _IOLBF, 0);
        print_completions(argc, argv);
        return EXIT_DONE;
}

/* ---- running ---- */

static int run_verb(int argc, char **argv) {
        static char *nothing[] = { (char *) "list", NULL };
        const Verb *v;
        int k;

        if (argc == 0) {
                argc = 1;
                argv = nothing;
        }
        v = find_verb(v0_verb(argv[0]));
        if (!v)
                return unknown_verb(argv[0]);
        if (argc - 1 < v->min || (v->max >= 0 && argc - 1 > v->max)) {
                fprintf(stderr, "dhetcd: Too %s arguments. Usage: dhetcd %s\n", argc - 1 < v->min ? "few" : "many",
                        v->synopsis);
                return EXIT_USAGE;
        }
        k = options_check(v->name);
        if (k != EXIT_DONE)
                return k;

        k = check_host_for_verb(v->name);
        if (k != EXIT_DONE)
                return k;

        k = resolve_node_arguments(argv);
        if (k != EXIT_DONE)
                return k;

        return v->run(argc, argv);
}

int main(int argc, char **argv) {
        int k;

        (void) setlocale(LC_ALL, "");
        collect_verbs();
        if (options_collect(verbs) < 0)
                return client_fail(-ENOMEM);

        k = options_parse(argc, argv);
        if (k != EXIT_DONE)
                return k;
        if (args.help)
                help();
        else if (args.version)
                puts("dhetcd " DHETCD_VERSION);
        else
                k = run_verb(argc - optind, argv + optind);
        errno = 0; /* an earlier write may be the one that failed */
        if (pager_terminal(STDOUT_FILENO) == STDOUT_FILENO && k == EXIT_DONE &&
            (fflush(stdout) == EOF || ferror(stdout)) && errno != EPIPE) {
                fprintf(stderr, "dhetcd: The output could not be written: %s\n", strerror(errno ?: EIO));
                k = EXIT_FAILED;
        }
        pager_close();
        return k;
}
