/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Survey: what this host can reach (protocol/survey.h). A method has no internet socket, so dhetcd-survey tries in a
 * unit of its own. */

#include "protocol/survey.h"

#include "basic/error.h"
#include "basic/json-file.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "disk/data-path.h"
#include "disk/data-syncs.h"
#include "host/after-undo.h"
#include "host/clients/client-edit.h"
#include "host/clients/client-future.h"
#include "host/command.h"
#include "host/method.h"
#include "systemd/unit-state.h"

#define UNIT_TIMEOUT (SURVEY_USEC + 10 * USEC_PER_SEC)

/* Returns the files that Configure or Undo would give the client folders. Caller frees. */
static int find_future_files(const Call *c, const Stage *kept, json_t **ret, Error **reterr) {
        _cleanup_(configure_request_done) ConfigureRequest configure = {};
        const SurveyRequest *request = &c->request.survey;
        int r;

        if (request->after_undo)
                return after_undo_clients(c, ret, reterr);
        if (!request->configure)
                return 0;
        if (!c->job)
                return fail(reterr, -EINVAL, "\"configure\" needs a job");

        r = configure_request_read(request->configure, &configure, reterr);
        if (r < 0)
                return r;

        return clients_preview(c, kept, &configure, ret, reterr);
}

/* Returns the request for dhetcd-survey as text. Caller frees. */
static int make_input(const Call *c, const Stage *kept, char **ret, Error **reterr) {
        _cleanup_json_ json_t *future = NULL, *json = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        SurveyRequest request = c->request.survey;
        SurveyFolders clients;
        int r;

        if (request.clients) {
                r = find_future_files(c, kept, &future, reterr);
                if (r < 0)
                        return r;

                clients = *request.clients;
                clients.future = future;
                request.clients = &clients;
        }

        if (request.n_peers > 0) {
                r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
                if (r < 0)
                        return r;
        }

        request.configure = NULL;
        request.etcd_user = unit_user(&unit);
        request.etcd_group = unit.group;
        request.etcd_groups = unit.groups;
        request.etcd_pid = unit.main_pid;
        json = survey_request_write(&request);
        return json_encode(json, JSON_COMPACT, ret, reterr);
}

/* `kept` has the copies that it sees in place of the host's files, or is NULL. */
static int run_survey(const Call *c, const Stage *kept, const char *input, char *ret, Error **reterr) {
        static const char *const argv[] = { DHETCD_LIBEXEC_DIR "/dhetcd-survey", NULL };
        Command command = {
                "survey", "Checking clients and peers", argv, UNIT_TIMEOUT, .network = true, .input = input
        };

        if (kept) {
                command.copies = kept->copies;
                command.roots = kept->roots;
        }

        return command_run(c->bus, &command, ret, SURVEY_ANSWER_SIZE_MAX, reterr);
}

/* dhetcd-survey can write nowhere, so this process times the syncs, while that unit runs. */
static int start_syncs(const char *path, DataSyncs *syncs, Error **reterr) {
        _cleanup_free_ char *real = NULL;
        int r;

        r = data_path_find_configured(path, &real, reterr);
        if (r < 0)
                return r;

        return data_syncs_start(real, syncs, reterr);
}

static void add_syncs(DataSyncs *syncs, int started, Error **why, json_t *answer) {
        _cleanup_(survey_answer_done) SurveyAnswer part = {};
        _cleanup_json_ json_t *json = NULL;
        int r = started;

        if (started >= 0)
                r = data_syncs_finish(syncs, &part.syncs.usec, &part.syncs.count, why);
        if (r < 0)
                part.syncs.error = pool_text(&part.pool, error_text(*why, r));

        /* Other errors, such as a read-only file system, may be due to the sandbox of this process. */
        part.syncs.unwritable = r == -ENOSPC || r == -EDQUOT || r == -EIO || r == -EUCLEAN;
        part.syncs.path = pool_text(&part.pool, syncs->path);

        json = survey_answer_write(&part);
        json_object_update_missing(answer, json);
}

int survey_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *output = xmalloc(SURVEY_ANSWER_SIZE_MAX), *input = NULL;
        _cleanup_free_ Error *syncs_error = NULL;
        _cleanup_(data_syncs_done) DataSyncs syncs = DATA_SYNCS_NONE;
        _cleanup_(stage_done) Stage future = {};
        const Stage *kept;
        int started = 0, r;

        if (!c->request.survey.peers && !c->request.survey.clients)
                return fail(reterr, -EINVAL, "the request has neither \"peers\" nor \"clients\"");

        r = c->job ? clients_future_open(c, &future, reterr) : 0;
        if (r < 0)
                return r;
        kept = r > 0 ? &future : NULL;

        r = make_input(c, kept, &input, reterr);
        if (r < 0)
                return r;

        if (c->request.survey.syncs)
                started = start_syncs(c->request.survey.syncs, &syncs, &syncs_error);

        r = run_survey(c, kept, input, output, reterr);
        if (r < 0)
                return r;

        *ret = json_loads(output, 0, NULL);
        if (!*ret)
                return fail(reterr, -EBADMSG, "dhetcd-survey gave no answer, or one larger than %u KiB",
                            SURVEY_ANSWER_SIZE_MAX >> 10);

        if (c->request.survey.syncs)
                add_syncs(&syncs, started, &syncs_error, *ret);
        return 0;
}
