/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "next-command.h"

#include <errno.h>
#include <strings.h>

#include "basic/names.h"
#include "basic/string-util.h"

#define ADDRESS_CHARACTERS "0123456789abcdef.:"

static bool has_prefix(const char *s, const char *prefix) {
        return strncmp(s, prefix, strlen(prefix)) == 0;
}

static bool begins_command(const char *s) {
        static const char *const beginnings[] = {
                "bash -",    "busctl ",  "cd /",        "chmod ",       "chown ",     "chronyc ",
                "df -",      "etcd --",  "etcdctl.sh ", "journalctl ",  "ls -",       "mkdir ",
                "mv /",      "printf '", "rm -",        "rm /",         "scp -",      "sed -",
                "ss -",      "ssh -",    "ssh root@",   "ssh-keygen -", "systemctl ", "systemd-analyze ",
                "usermod -",
        };

        if (has_prefix(s, "dhetcd ")) {
                char first = s[strlen("dhetcd ")];

                return first == '-' || (first >= 'a' && first <= 'z');
        }
        if (has_prefix(s, DH_ETCDCTL " "))
                return true;

        for (size_t i = 0; i < ELEMENTSOF(beginnings); i++)
                if (has_prefix(s, beginnings[i]))
                        return true;
        return false;
}

static bool ends_word(char c) {
        return c == '\0' || c == ' ' || c == '\n';
}

static bool ends_clause(const char *s) {
        return *s == '\0' || *s == '\n' || ((*s == '.' || *s == ';') && ends_word(s[1]));
}

/* A semicolon between two commands is the shell's. */
static const char *end_of_command(const char *s) {
        bool quoted = false;

        for (; *s && *s != '\n'; s++) {
                if (*s == '\'')
                        quoted = !quoted;
                if (quoted || (has_prefix(s, "; ") && begins_command(s + 2)))
                        continue;
                if (ends_clause(s) || *s == '"' || *s == ')' || has_prefix(s, ", ") || has_prefix(s, " # ") ||
                    has_prefix(s, " ("))
                        break;
        }
        return s;
}

/* Returns the length of the address at `s`, without the punctuation after it; 0 if there is none. */
static size_t address_length(const char *s) {
        char word[ADDRESS_MAX];
        size_t n = 0;

        while (s[n] && n < sizeof(word) - 1 && strchr(ADDRESS_CHARACTERS, s[n]))
                n++;
        if (n > 0 && (s[n - 1] == '.' || s[n - 1] == ':'))
                n--;

        memcpy(word, s, n);
        word[n] = '\0';
        return address_check(word) < 0 ? 0 : n;
}

typedef struct Scanner {
        const char *message;
        const char *clause;  /* where the words before the next command begin */
        const char *address; /* the last one outside of commands, or NULL */
        const char *host;    /* the address on which the commands of this clause are typed, or NULL */
} Scanner;

static bool follows(const Scanner *s, const char *at, const char *words) {
        size_t n = strlen(words);

        return (size_t) (at - s->message) >= n && strncasecmp(at - n, words, n) == 0;
}

static void scan_prose(Scanner *s, const char *at) {
        if (ends_clause(at)) {
                s->clause = at + 1;
                s->host = NULL;
        }
        if (follows(s, at, "on that host") || follows(s, at, "on its host"))
                s->host = s->address;

        if ((at > s->message && !strchr(" ('\n", at[-1])) || address_length(at) == 0)
                return;
        s->address = at;
        if (follows(s, at, "run on ") || follows(s, at, "see on ") || follows(s, at, ". on ") ||
            follows(s, at, "; on ") || follows(s, at, ", on "))
                s->host = at;
}

static char *copy_range(Pool **pool, const char *from, const char *to) {
        char *copy = pool_take(pool, strndup(from, (size_t) (to - from)));

        if (copy)
                text_make_printable(copy);
        return copy;
}

/* The words of a command are its shell comment, or else the clause before it. */
static char *copy_words(const Scanner *s, Pool **pool, const char *command, const char *end) {
        const char *from = s->clause, *to = command;

        if (has_prefix(end, " # ")) {
                from = to = end + strlen(" # ");
                while (!ends_clause(to))
                        to++;
        }

        while (from < to && strchr(" \",)", *from))
                from++;
        while (from < to && strchr(" \":(", to[-1]))
                to--;
        return copy_range(pool, from, to);
}

int next_commands_parse(NextCommands *next, Pool **pool, const char *message) {
        Scanner s = { .message = message, .clause = message };
        const char *at = message;
        int r;

        /* A failed start of etcd ended with lines of etcd's journal, which advise nothing. */
        while (at && *at && !has_prefix(at, ". Last lines: ")) {
                bool introduced = follows(&s, at, ": ") || follows(&s, at, "\"") || follows(&s, at, "(");
                NextCommand command = {};
                const char *end;

                if (!introduced || !begins_command(at)) {
                        scan_prose(&s, at++);
                        continue;
                }

                end = end_of_command(at);
                command.command = copy_range(pool, at, end);
                command.text = copy_words(&s, pool, at, end);
                if (s.host)
                        command.host = copy_range(pool, s.host, s.host + address_length(s.host));
                if (!command.command || !command.text || (s.host && !command.host))
                        return -ENOMEM;

                r = next_commands_add(next, pool, command);
                if (r < 0)
                        return r;

                s.clause = at = end;
        }
        return 0;
}
