/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Adds the verb "decide JOB", which applies dhetcdd's decision on repeating a job that has ended. */

#include "basic/names.h"
#include "dhetcdd/job-repetition.h"
#include "model.h"

int __real_main(int argc, char *argv[]);

WRAP(int, main, int argc, char *argv[]) {
        _cleanup_(job_freep) Job *first = NULL, *second = NULL;
        const char *why;

        if (argc != 3 || !streq(argv[1], "decide"))
                return __real_main(argc, argv);

        REQUIRE(job_load(DHETCD_JOBS_DIR, argv[2], &first, NULL) >= 0);
        second = job_new_repetition(&(JobQueue){}, first, DHETCD_JOBS_DIR, /* unit_masked= */ false, &why);
        model_tell(json_pack("{so? ss?}", "second", second ? job_to_json(second) : NULL, "why", why));
        return EXIT_SUCCESS;
}
