/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "backup-verbs.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "protocol/job-kind.h"

int request_backup(const char *name) {
        _cleanup_free_ char *real = NULL;

        if (!job_id_is_valid(name) && (!args.host || *name != '/')) {
                if (args.host) {
                        fprintf(stderr, "dhetcd: With -H, name a job or the absolute path of a file on that host\n");
                        return EXIT_USAGE;
                }
                real = realpath(name, NULL);
                if (!real) {
                        fprintf(stderr, "dhetcd: %s is neither a job's ID nor a file: %s\n", name, strerror(errno));
                        return EXIT_FAILED;
                }
        }

        request_set("from-snapshot", json_string(real ?: name));
        return json_object_get(args.options, "from-snapshot") ? EXIT_DONE : client_fail(-EILSEQ);
}

/* The words are kept for the command that a plan ends with. */
int request_backup_and_job(const char *verb, char **words) {
        if (!words[0] || strv_length(words) > 2) {
                fprintf(stderr, "dhetcd: Usage: dhetcd [plan] %s BACKUP [JOB]\n", verb);
                return EXIT_USAGE;
        }

        STRV_FOREACH (word, words)
                if (strv_append(&args.request, *word) < 0)
                        return client_fail(-ENOMEM);

        if (words[1])
                request_set("job", json_string(words[1]));
        return request_backup(words[0]);
}
