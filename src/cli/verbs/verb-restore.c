/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd restore, and what the verbs share that name a backup. */

#include "basic/job-kind.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/follow.h"
#include "verb-plan.h"
#include "verb-restore.h"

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

/* The words are BACKUP [JOB]. They are kept for the command that a plan ends with. */
static int request_restore(char **words) {
        bool others_are_off = json_object_get(args.options, "others-are-off");

        if (others_are_off && strv_append(&args.request, "--others-are-off") < 0)
                return client_fail(-ENOMEM);
        STRV_FOREACH (word, words)
                if (strv_append(&args.request, *word) < 0)
                        return client_fail(-ENOMEM);

        if (words[1])
                request_set("job", json_string(words[1]));
        return request_backup(words[0]);
}

int plan_restore_verb(char **words) {
        int k;

        if (!words[0] || strv_length(words) > 2) {
                fprintf(stderr, "dhetcd: The form is: dhetcd plan restore BACKUP [JOB]\n");
                return EXIT_USAGE;
        }

        k = request_restore(words);
        return k == EXIT_DONE ? plan_job("restore", NULL, 0, PLAN_SHOW) : k;
}

int verb_restore(int argc, char **argv) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int k;

        k = request_restore(argv + 1);
        if (k != EXIT_DONE)
                return k;

        if (!args.yes && isatty(STDIN_FILENO)) {
                k = plan_job("restore", NULL, 0, PLAN_ASK);
                if (k != EXIT_DONE)
                        return k;
        }
        k = confirm(
                "Every member of the etcd cluster gets the data of this backup. What was written since is no longer "
                "served, and Deephaven's processes must be restarted.");
        if (k != EXIT_DONE)
                return k;

        password_agent_open();
        k = client_open(&bus);
        return k == EXIT_DONE ? start_job(bus, "restore", NULL) : k;
}
