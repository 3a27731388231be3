/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "command-line.h"

#include <assert.h>

#include "basic/advice.h"
#include "basic/json-util.h"
#include "basic/string-util.h"
#include "inspect/checks/check.h"

static int append_word(char ***words, const char *name, const char *value) {
        const char *quote = !value || shell_word(value, NULL) ? "" : "'";
        _cleanup_free_ char *word = NULL;

        if (value && strchr(value, '\''))
                value = "FILE";

        if (!name)
                word = format("%s%s%s", quote, value, quote);
        else if (value)
                word = format("--%s=%s%s%s", name, quote, value, quote);
        else
                word = format("--%s", name);
        if (!word)
                return -ENOMEM;

        return strv_append(words, word);
}

static bool is_argument(const JobKind *kind, const char *name) {
        return streq(name, "job") || (kind->takes_backup && streq(name, "from-snapshot"));
}

char *request_command(const Request *request, const char *option) {
        const char *backup = request->options.backup;
        _cleanup_free_ char *replaced = strndup(option, strcspn(option, "="));
        _cleanup_strv_ char **words = NULL;
        const JobKind *kind = request->kind;

        assert(kind->nodes_max == 0);

        if (!replaced || strv_append(&words, "dhetcd") < 0 || strv_append(&words, kind->name) < 0 ||
            append_word(&words, option, NULL) < 0)
                return NULL;

        for (const JobOption *o = kind->options; o && o->name; o++) {
                const json_t *value = json_object_get(request->options.json, o->name);

                if (is_argument(kind, o->name) || streq(o->name, replaced) ||
                    !(json_is_true(value) || json_is_string(value)))
                        continue;
                if (append_word(&words, o->name, json_string_value(value)) < 0)
                        return NULL;
        }

        if (kind->takes_backup && backup && append_word(&words, NULL, backup) < 0)
                return NULL;
        if (request->options.ends_job && strv_append(&words, request->options.ends_job) < 0)
                return NULL;
        return strv_join(words, " ");
}

Advice *advise_option(const Request *request, const char *host, const char *option, const char *purpose) {
        _cleanup_free_ char *command = request_command(request, option);

        return command ? advise_on(host, purpose, "%s", command) : NULL;
}
