/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "deephaven-facts.h"

#include "basic/names.h"
#include "basic/string-util.h"

#define NAME_SIZE_MAX 64U
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* clang-format off */
DEFINE_RECORD(DeephavenProcess, deephaven_process,
        FIELD(name, .required = true),
        FIELD(status, .required = true),
        FIELD(running),
        FIELD(stopped, .empty = EMPTY_OMIT),
        FIELD(pid, .empty = EMPTY_OMIT),
        FIELD(dated, .empty = EMPTY_OMIT),
        FIELD(outdated, .empty = EMPTY_OMIT));

DEFINE_RECORD(DeephavenFacts, deephaven_facts,
        FIELD(version),
        FIELD(admin),
        FIELD(answered),
        FIELD(monit_down, .empty = EMPTY_OMIT),
        FIELD(error),
        FIELD_LIST(processes, deephaven_process),
        FIELD(unfinished_by),
        FIELD(host),
        FIELD(silent, .empty = EMPTY_OMIT),
        FIELD(outside, .empty = EMPTY_OMIT));
/* clang-format on */

const DeephavenProcess *deephaven_find_process(const DeephavenFacts *facts, const char *name) {
        FOREACH_ITEM (process, facts, processes)
                if (streq(process->name, name))
                        return process;
        return NULL;
}

static bool is_plain_word(const char *s) {
        return s && *s && *s != '-' && strlen(s) <= NAME_SIZE_MAX && s[strspn(s, NAME_CHARACTERS)] == '\0';
}

bool process_name_is_valid(const char *name) {
        return is_plain_word(name) && !streq(name, "all");
}

char *monit_command(const char *admin, const char *verb, const char *name) {
        _cleanup_free_ char *words = name ? format("%s %s", verb, name) : strdup(verb);

        if (!words)
                return NULL;
        if (!is_plain_word(admin))
                return format(DH_MONIT " %s", words);
        return format("sudo -u %s " DH_MONIT " %s", admin, words);
}
