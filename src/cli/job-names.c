/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-names.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "cli.h"
#include "cli/verbs/backup-verbs.h"
#include "kinds/kinds.h"

#define ABBREVIATION_MIN 4U

/* The arguments point into this pool until the program ends. */
static Pool *whole_ids;

static bool is_abbreviation(const char *word) {
        size_t n = strspn(word, "0123456789abcdef");

        return !word[n] && n >= ABBREVIATION_MIN && n < JOB_ID_DIGITS;
}

static void add_match(char ***matches, const char *word, const char *id) {
        if (job_id_is_valid(id) && starts_with(id, word))
                strv_append_once(matches, id);
}

static int find_matches(const char *word, bool is_backup, char ***matches) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(job_list_done) JobList jobs = {};
        _cleanup_(catalog_done) Catalog catalog = {};
        int k;

        k = client_open(&bus);
        if (k != EXIT_DONE)
                return k;

        k = client_list_jobs(bus, &jobs, NULL);
        if (k != EXIT_DONE)
                return k;

        FOREACH_ITEM (job, &jobs, items)
                add_match(matches, word, job->job);

        /* A backup may be another host's, and may have outlived its job's record. */
        if (!is_backup || backup_catalog(bus, &catalog, NULL) < 0)
                return EXIT_DONE;

        FOREACH_ITEM (backup, &catalog, backups)
                add_match(matches, word, backup->about.job);
        return EXIT_DONE;
}

static int expand(char **word, bool is_backup) {
        _cleanup_strv_ char **matches = NULL;
        int k;

        if (!*word || !is_abbreviation(*word) || (is_backup && path_exists(*word) > 0))
                return EXIT_DONE;

        k = find_matches(*word, is_backup, &matches);
        if (k != EXIT_DONE || !matches)
                return k;

        if (matches[1]) {
                _cleanup_free_ char *all = strv_join(matches, ", ");

                fprintf(stderr, "dhetcd: The ID %s is ambiguous: %s\n", *word, all);
                return EXIT_FAILED;
        }

        *word = pool_strdup(&whole_ids, matches[0]);
        return EXIT_DONE;
}

int expand_job_arguments(const Verb *verb, char **argv) {
        const JobKind *planned = has_word("plan check", verb->name) ? job_kind_from_string(argv[1]) : NULL;

        if (!verb->takes_jobs && !(planned && planned->takes_backup))
                return EXIT_DONE;

        for (char **word = argv + 1; *word; word++) {
                int k = expand(word, planned || verb->offer == offer_snapshots);
                if (k != EXIT_DONE)
                        return k;
        }
        return expand((char **) &args.from_snapshot, /* is_backup= */ true);
}
