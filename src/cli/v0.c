/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "v0.h"

#include "basic/advice.h"
#include "basic/string-util.h"
#include "cli.h"

const char *v0_verb(const char *word) {
        return streq(word, "settle") ? "recover" : word;
}

void v0_print_replacement(const char *verb, const char *option) {
        if (streq(verb, "install") && streq(option, "list"))
                say_note("Runs of the installer are jobs", advise("To list the jobs, run", "dhetcd list"));
}

bool v0_adds_one_by_one(char **nodes) {
        return streq(args.options.policy, "keep") && strv_length(nodes) > 1 && args.block && args.json == JSON_OFF &&
               !args.until && !args.options.require_odd;
}

int v0_add_one_by_one(char **nodes, int (*start)(const char *kind, char **nodes)) {
        for (size_t i = 0; nodes[i]; i++) {
                int k = args.canceled ? EXIT_FAILED : start("add", (char *[]){ nodes[i], NULL });

                if (k == EXIT_DONE)
                        continue;
                for (size_t added = 0; added < i; added++)
                        fprintf(stderr, "dhetcd: %s was added, and stays a member (--policy=keep).\n", nodes[added]);
                return k;
        }
        return EXIT_DONE;
}
