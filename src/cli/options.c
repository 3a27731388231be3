/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The options of the command line: what they set, and which verbs take them. */

#include <getopt.h>

#include "basic/string-util.h"
#include "cli.h"
#include "command-line.h"
#include "v0.h"

#define REQUEST "add plan check rehearse schedule grow replace" /* what asks for an addition, or would */
#define FIRST_KEY 0x100 /* of those without a letter; then by their place in the table */

static int parse_json_mode(const char *s) {
        args.json = streq(s, "pretty") ? JSON_PRETTY : streq(s, "short") ? JSON_SHORT : JSON_OFF;
        return 0;
}

static int parse_role(const char *s) {
        return strv_append(&args.roles, s);
}

/* In the order of --help, where those for the same verbs stand below one heading. */
const Option options[] = {
        { "no-wait", REQUEST, NULL, "Refuse if another job is running or queued (exit code 75)", .clear = &args.wait,
          .request = "wait" },
        { "restart", REQUEST, "WHEN", "Restart members if \"needed\", or \"always\" as on the vendor's page",
          .request = "restart", .values = "needed always" },
        { "move-data-aside", REQUEST, NULL, "Move existing etcd data on the new node aside",
          .request = "move-data-aside" },
        { "require-odd", REQUEST, NULL, "Refuse if the cluster would have an even number of members",
          .request = "require-odd" },
        { "until", REQUEST, "HH:MM", "Roll back unless all nodes are promoted by this time", .text = &args.until },
        { "no-block",
          "add rehearse remove replace rollback recover rescue doctor install grow restore backup defrag renew", NULL,
          "Do not wait for the job to end; print its ID", .clear = &args.block },
        { "on", "schedule", "DATE", "The date, in the format of systemd.time(7): \"Sat 02:00\"", .text = &args.on },
        { "retry", "schedule", NULL, "Try again at each such date until the addition succeeds", .set = &args.retry,
          .request = "retry" },
        { "rehearse", "schedule", NULL, "Rehearse the addition first; schedule it only if that succeeds",
          .set = &args.rehearse },
        { "no-check", "schedule", NULL, "Skip the checks now; they still run at the date", .clear = &args.check },
        { "force", "rollback defrag renew plan check", NULL,
          "Proceed even if files were changed, little is gained, or the issuer differs", .set = &args.force,
          .request = "force" },
        { "compact", "defrag plan check", NULL, "Discard the history of all keys first", .request = "compact" },
        { "first-phase", "renew plan check", NULL, "Stop once all members and clients trust the new certificates",
          .request = "first-phase" },
        { "continue", "renew plan check", NULL, "Continue after the first phase, once all clients have the new files",
          .request = "continue" },
        { "all", "recover", NULL, "Recover all jobs that a crash left unfinished", .set = &args.all },
        { "takeover", "recover", NULL, "Take over the job of a host that is permanently lost", .set = &args.takeover },
        { "without", "recover", "ADDRESS", "Continue without a host that is permanently lost", .text = &args.without,
          .offer = offer_nodes },
        { "yes-i-lose-quorum", "rescue", NULL, "Carry out the rescue; without this, only the plan is shown",
          .request = "yes-i-lose-quorum" },
        { "from-snapshot", "rescue", "JOB|FILE", "Restore a backup instead of using this member's data",
          .text = &args.from_snapshot, .offer = offer_snapshots },
        { "others-are-off", "restore plan check", NULL,
          "Restore although most members do not answer, because they are off", .request = "others-are-off" },
        { "export", "backup", "FILE", "Write a new backup, or a job's, as one archive; \"-\": to standard output",
          .text = &args.export, .offer = offer_files },
        { "verify", "backup", NULL, "Test a backup (default: the newest) in a throwaway etcd", .set = &args.verify },
        { "fix", "doctor", NULL, "Fix what is safe to fix, as one job", .set = &args.fix },
        { "yes", "trust remove replace rollback defrag renew restore", NULL, "Do not ask for confirmation",
          .set = &args.yes },
        { "list", "trust backup", NULL, "List the known host keys, or the backups", .set = &args.list },
        { "fingerprint", "trust", "FP", "Accept only the key with this fingerprint (SHA256:...), without asking",
          .text = &args.fingerprint },
        { "remove", "trust", NULL, "Forget the keys of a host", .set = &args.remove },
        { "installer-dir", "cnf install grow", "DIR", "The folder of the installer", .text = &args.installer_dir,
          .offer = offer_folders },
        { "expect", "install", "etcd-setup-check", "Count the installer's expected failure as a success",
          .request = "expect", .values = "etcd-setup-check" },
        { "file", "cnf", "FILE", "Use this file instead of /etc/sysconfig/deephaven/cluster.cnf", .text = &args.file,
          .offer = offer_files },
        { "role", "cnf", "ROLE[=false]", "With add: a role of the new nodes besides ETCD, such as QUERY",
          .parse = parse_role, .offer = offer_roles },
        { "host-key", "cnf", "KEY", "With add: DH_NODE_n_KEY names a node's host", .text = &args.host_key },
        { "all-roles", "cnf", NULL, "With remove: remove the node, not only its role ETCD", .set = &args.all_roles },
        { "dry-run", "cnf", NULL, "With add, remove: only show what would be changed", .set = &args.dry_run },
        { "json", NULL, "MODE", "Print JSON: \"pretty\", \"short\" or \"off\"", .parse = parse_json_mode,
          .values = "pretty short off" },
        { "host", NULL, "[USER@]HOST", "Connect to the dhetcdd of another host, over ssh", .text = &args.host,
          .offer = offer_hosts, .letter = 'H' },
        { "no-pager", NULL, NULL, "Do not pipe output into a pager", .set = &args.no_pager },
        { "no-legend", NULL, NULL, "Do not print headings and hints", .clear = &args.legend },
        { "no-ask-password", NULL, NULL, "Do not ask for passwords", .clear = &args.ask_password },
        { "quiet", NULL, NULL, "Print nothing while a job runs; check the exit code", .set = &args.quiet,
          .letter = 'q' },
        { "help", NULL, NULL, "Show this help", .set = &args.help, .letter = 'h' },
        { "version", NULL, NULL, "Show the version", .set = &args.version },
        /* Of 0.1.0. */
        { "policy", REQUEST, "POLICY", .request = "policy", .values = "all keep" },
        /* For our own units. */
        { "unit", "add recover backup", .set = &args.unit },
        { "scheduled", "add", .set = &args.scheduled },
        {},
};

static bool given[ELEMENTSOF(options)];

static int key_of(size_t i) {
        return options[i].letter ?: FIRST_KEY + (int) i;
}

static int use(const Option *o) {
        if (o->verbs && has_word(o->verbs, "plan")) {
                _cleanup_free_ char *text = format("--%s%s%s", o->name, optarg ? "=" : "", optarg ?: "");

                if (!text || strv_append(&args.request, text) < 0)
                        return -ENOMEM;
        }
        if (o->values && !has_word(o->values, optarg)) {
                fprintf(stderr, "dhetcd: --%s= must be one of: %s; not \"%s\"\n", o->name, o->values, optarg);
                return -EINVAL;
        }
        if (o->text == &args.installer_dir && *optarg == '\0') { /* as from a variable that is not set */
                fprintf(stderr, "dhetcd: --%s= is empty\n", o->name);
                return -EINVAL;
        }
        if (o->set)
                *o->set = true;
        if (o->clear)
                *o->clear = false;
        if (o->text)
                *o->text = optarg;
        if (o->request)
                request_set(o->request, optarg ? json_string(optarg) : json_boolean(!o->clear));
        return o->parse ? o->parse(optarg) : 0;
}

int option_next(int argc, char **argv, const Option **ret) {
        struct option long_options[ELEMENTSOF(options)] = {};
        size_t i;
        int c;

        for (i = 0; options[i].name; i++)
                long_options[i] = (struct option){ options[i].name, options[i].value ? required_argument : no_argument,
                                                   NULL, key_of(i) };
        c = getopt_long(argc, argv, "qhH:", long_options, NULL);
        if (c < 0)
                return 0;
        for (i = 0; options[i].name && key_of(i) != c; i++)
                ;
        *ret = options + i;
        return options[i].name ? 1 : -EINVAL;
}

int options_parse(int argc, char **argv) {
        const Option *o;
        int r;

        while ((r = option_next(argc, argv, &o)) > 0) {
                if (use(o) < 0)
                        return EXIT_USAGE; /* said by use() */
                given[o - options] = true;
        }
        return r < 0 ? EXIT_USAGE : EXIT_DONE; /* said by getopt */
}

int options_check(const char *verb) {
        for (size_t i = 0; options[i].name; i++)
                if (given[i] && options[i].verbs && !has_word(options[i].verbs, verb)) {
                        fprintf(stderr, "dhetcd: \"%s\" does not take --%s, which is an option of: %s\n", verb,
                                options[i].name, options[i].verbs);
                        if (v0_replacement(verb, options[i].name))
                                fprintf(stderr, "%s\n", v0_replacement(verb, options[i].name));
                        return EXIT_USAGE;
                }
        return EXIT_DONE;
}
