/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installer-answer.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/problem.h"
#include "basic/record.h"
#include "basic/string-util.h"

#define ERROR_SIZE_MAX 2000U

/* One line of JSON. The text of cluster.cnf follows it, since that need not be UTF-8. */
typedef struct FolderAnswer {
        Pool *pool;
        const char *error;
        const char *hint; /* all hints of the error, as text: the owner must not advise commands to root */
        unsigned uid;
        bool outdated, has_script;
        const char *jar;
} FolderAnswer;
DECLARE_RECORD(FolderAnswer, folder_answer);

DEFINE_RECORD(FolderAnswer, folder_answer,
        FIELD(error),
        FIELD(hint),
        FIELD(uid),
        FIELD(outdated),
        FIELD(has_script),
        FIELD(jar));

int installer_inspect(const char *dir, bool need_jar, Installer *ret, Error **reterr) {
        int r;

        r = installer_find(dir, ret, reterr);
        if (r < 0 || !need_jar)
                return r;

        return installer_need_jar(ret, reterr);
}

int installer_answer_print(const char *dir, bool need_jar) {
        _cleanup_(folder_answer_done) FolderAnswer answer = {};
        _cleanup_free_ char *line = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_(installer_done) Installer i = {};
        _cleanup_json_ json_t *json = NULL;
        int r;

        r = installer_inspect(dir, need_jar, &i, &why);
        answer = (FolderAnswer){ .uid = i.uid, .outdated = i.outdated, .has_script = i.has_script, .jar = i.jar };
        if (r < 0) {
                _cleanup_free_ Error *hints = error_new("", advice_of(why));

                answer.error = pool_text(&answer.pool, error_cause(CAUSE(why, r), &answer.pool));
                if (hints->n_hints > 0)
                        answer.hint = pool_text(&answer.pool, hints->text);
        }

        json = folder_answer_write(&answer);
        line = json_dumps(json, JSON_COMPACT);
        if (!line || printf("%s\n%s", line, r < 0 ? "" : i.cnf->text) < 0 || fflush(stdout) == EOF)
                return EXIT_FAILURE;
        return EXIT_SUCCESS;
}

/* The owner can make the unit answer anything. That only decides what is run as the same account. */
int installer_answer_read(char *text, Installer *i, Error **reterr) {
        _cleanup_(folder_answer_done) FolderAnswer answer = {};
        _cleanup_json_ json_t *json = json_loads(strsep(&text, "\n"), 0, NULL);
        _cleanup_free_ char *error = NULL;

        if (!text || folder_answer_read(json, &answer, NULL) < 0)
                return fail(reterr, -EBADMSG, "its check gave no answer");

        if (answer.error) {
                error = text_limit(answer.error, ERROR_SIZE_MAX, /* printable= */ true);
                return fail(reterr, -EINVAL, "%s", error,
                            answer.hint ? advise_hint(&(Hint){ .text = answer.hint }) : NULL);
        }
        if (answer.uid != i->uid)
                return fail(reterr, -EINVAL, "the directory belongs to user %u, and root cannot confirm that",
                            answer.uid, advise_text("Move it to a directory that root can enter"));

        i->outdated = answer.outdated;
        i->has_script = answer.has_script;
        i->jar = copy_or_null(answer.jar);

        return cluster_cnf_parse(text, strlen(text), &i->cnf, reterr);
}
