/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Configure: edits the files of a host that has a configuration of its own, and changes nothing else. */

#include "basic/error.h"
#include "host/clients/client-edit.h"
#include "host/clients/member-trust.h"
#include "host/edit-config.h"
#include "host/restore.h"

static int configure(const Call *c, const Stage *s, Error **reterr) {
        const ConfigureRequest *q = &c->request.configure;
        int r;

        r = edit_config(s, q->values, reterr);
        if (r < 0)
                return r;
        if (q->peer_trust || q->client_trust) {
                r = member_trust_add(s, q->peer_trust, q->client_trust, reterr);
                if (r < 0)
                        return r;
        }
        r = restore_clients(q, s, reterr);
        if (r < 0)
                return r;

        if (q->membership->members || q->clients || q->without)
                return clients_update(c, s, q, reterr);
        return 0;
}

/* Returns how many files have changed. */
static int change_files(const Call *c, Error **reterr) {
        const ConfigureRequest *q = &c->request.configure;
        int made, edited, r;

        made = q->made ? stage_replace(c, q->made, reterr) : 0;
        if (made < 0)
                return made;

        edited = stage_run(c, configure, STAGE_EDIT, reterr);
        if (edited < 0)
                return edited;

        /* stage_run() leaves a file alone that another process keeps changing. */
        r = edit_config_prove(q->values, reterr);
        if (r < 0)
                return r;

        return made + edited;
}

int configure_run(const Call *c, json_t **ret, Error **reterr) {
        int changed = 0, r;

        if (c->request.configure.check)
                r = stage_rehearse(c, configure, reterr);
        else
                r = changed = change_files(c, reterr);
        if (r < 0)
                return r;

        *ret = changed_answer_write(&(ChangedAnswer){ .changed = changed > 0 });
        return 0;
}
