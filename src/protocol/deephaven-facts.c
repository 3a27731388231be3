/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "deephaven-facts.h"

#include "basic/names.h"
#include "basic/string-util.h"

#define NAME_SIZE_MAX 128U
#define PATTERN_CHARACTERS "\\^$[()|*+?{"
#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

DEFINE_RECORD(DeephavenProcess, deephaven_process,
        FIELD(name, .required = true),
        FIELD(status, .required = true),
        FIELD(running),
        FIELD(stopped, .empty = EMPTY_OMIT),
        FIELD(starting, .empty = EMPTY_OMIT),
        FIELD(unchecked, .empty = EMPTY_OMIT),
        FIELD(active, .empty = EMPTY_OMIT),
        FIELD(other_type, .empty = EMPTY_OMIT),
        FIELD(no_daemon, .empty = EMPTY_OMIT),
        FIELD(unreported, .empty = EMPTY_OMIT),
        FIELD(inherited, .empty = EMPTY_OMIT),
        FIELD(reinstalled, .empty = EMPTY_OMIT),
        FIELD(pid, .empty = EMPTY_OMIT),
        FIELD(began_usec, .empty = EMPTY_OMIT),
        FIELD(dated, .empty = EMPTY_OMIT),
        FIELD(outdated, .empty = EMPTY_OMIT));

DEFINE_RECORD(CaCheck, ca_check,
        FIELD(lacking),
        FIELD(unpackaged));

DEFINE_RECORD(PackageCa, package_ca,
        FIELD(entry),
        FIELD(name),
        FIELD(digest));

DEFINE_RECORD(DeephavenFacts, deephaven_facts,
        FIELD(version),
        FIELD(admin),
        FIELD(answered),
        FIELD(monit_down, .empty = EMPTY_OMIT),
        FIELD(error),
        FIELD_LIST(processes, deephaven_process),
        FIELD(unfinished_by),
        FIELD(runs_installer, .empty = EMPTY_OMIT),
        FIELD(now_usec, .empty = EMPTY_OMIT),
        FIELD(clients_changed_usec, .empty = EMPTY_OMIT),
        FIELD(shutdown_usec, .empty = EMPTY_OMIT),
        FIELD_RECORD(serving_ca, ca_check),
        FIELD_RECORD(coming_ca, ca_check),
        FIELD_RECORD(package_ca, package_ca),
        FIELD(host),
        FIELD(clock_offset, .empty = EMPTY_OMIT),
        FIELD(silent, .empty = EMPTY_OMIT),
        FIELD(outside, .empty = EMPTY_OMIT),
        FIELD(by_login, .empty = EMPTY_OMIT));

const DeephavenProcess *deephaven_find_process(const DeephavenFacts *facts, const char *name) {
        FOREACH_ITEM (process, facts, processes)
                if (streq(process->name, name))
                        return process;
        return NULL;
}

/* The list is that of the vendor's operations guide. A further instance has a number, as in "tailer2" or "db_dis_2". */
bool process_name_is_deephavens(const char *name) {
        static const char *const names[] = { "configuration_server",
                                             "authentication_server",
                                             "db_acl_write_server",
                                             "iris_controller",
                                             "db_query_server",
                                             "db_merge_server",
                                             "db_dis",
                                             "db_ltds",
                                             "db_tdcp",
                                             "web_api_service",
                                             "log_aggregator_service",
                                             "tailer" };

        for (size_t i = 0; name && i < ELEMENTSOF(names); i++) {
                size_t n = strlen(names[i]);

                if (strncmp(name, names[i], n) == 0 && name[n + strspn(name + n, "0123456789_-")] == '\0')
                        return true;
        }
        return false;
}

ProcessRank process_rank(const char *name) {
        if (streq(name, "configuration_server"))
                return RANK_CONFIGURATION;
        return streq(name, "authentication_server") ? RANK_AUTHENTICATION : RANK_OTHERS;
}

bool processes_are_alive(const DeephavenFacts *facts) {
        FOREACH_ITEM (process, facts, processes)
                if (process_is_client(process))
                        return true;
        return false;
}

void process_set_ended(DeephavenProcess *process, const char *status) {
        process->running = false;
        process->starting = process->starting && !process->unchecked;
        process->unchecked = false;
        process->pid = 0;
        process->status = status;
}

bool monit_word_is_plain(const char *word) {
        return word && *word && *word != '-' && strlen(word) <= NAME_SIZE_MAX &&
               word[strspn(word, NAME_CHARACTERS)] == '\0';
}

/* The vendor's script may split its arguments again, so no word of a name may be an option or one of its own words. */
bool process_name_is_valid(const char *name) {
        _cleanup_free_ char *words = name ? format(" %s ", name) : NULL;

        if (!words || !*name || !streq(SHORT(name), name))
                return false;
        return !strstr(words, " -") && !strcasestr(words, " all ") && !strstr(words, " up ") &&
               !strstr(words, " down ");
}

/* Returns a name as one word of a shell command. The result is valid until the block ends. */
#define PROCESS_WORD(name) (monit_word_is_plain(name) ? (name) : SHELL_QUOTED(name))

/* A dot is left alone, because it matches itself. */
char *process_name_pattern(const char *name) {
        char *pattern, *end;

        if (!strpbrk(name, PATTERN_CHARACTERS))
                return NULL;

        pattern = end = xmalloc(2 * strlen(name) + sizeof("^$"));
        *end++ = '^';
        for (const char *c = name; *c; c++) {
                if (strchr(PATTERN_CHARACTERS ".", *c))
                        *end++ = '\\';
                *end++ = *c;
        }
        memcpy(end, "$", sizeof("$"));
        return pattern;
}

char *monit_call(const char *program, const char *verb, const char *name) {
        _cleanup_free_ char *pattern = process_name_pattern(name);

        if (!pattern)
                return format("%s %s %s", program, verb, PROCESS_WORD(name));
        return format("%s %s %s || %s %s %s", program, verb, SHELL_QUOTED(pattern), program, verb, SHELL_QUOTED(name));
}

char *monit_command(const char *admin, const char *verb, const char *name) {
        const char *user = SHELL_USER(admin, NULL);
        _cleanup_free_ char *program = user ? format("sudo -u %s " DH_MONIT, user) : xstrdup(DH_MONIT);

        if (process_name_is_valid(name))
                return monit_call(program, verb, name);
        return format("%s %s", program, name ? "summary" : verb);
}

char *monit_command_for_each(const char *admin, const char *verb, char *const *names) {
        _cleanup_free_ char *call = monit_command(admin, verb, /* name= */ NULL), *list = NULL;
        _cleanup_strv_ char **words = NULL, **commands = NULL;
        bool has_pattern = false;

        STRV_FOREACH (name, names) {
                _cleanup_free_ char *command = monit_command(admin, verb, *name);

                if (!process_name_is_valid(*name))
                        continue;
                strv_append(&words, PROCESS_WORD(*name));
                strv_append(&commands, command);
                has_pattern = has_pattern || strpbrk(*name, PATTERN_CHARACTERS);
        }
        if (has_pattern)
                return strv_join(commands, "; ");
        if (!words)
                return monit_command(admin, "summary", /* name= */ NULL);

        list = strv_join(words, " ");
        return format("for name in %s; do %s \"$name\"; done", list, call);
}
