/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* CheckRestore: which program would restore a backup on this host. */

#include "disk/restore-program.h"
#include "host/method.h"

int check_restore_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *program = NULL;
        int r;

        r = restore_program_find(NULL, &program, reterr);
        if (r < 0)
                return r;

        *ret = check_restore_answer_write(
                &(CheckRestoreAnswer){ .program = program, .bumps = restore_program_bumps(program) });
        return 0;
}
