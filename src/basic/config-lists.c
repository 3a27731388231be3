/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "config-lists.h"

#include <assert.h>

#include "node-name.h"
#include "string-util.h"

#define BLANKS " \t"
#define ARROW " =>"

int host_names_add(char ***list, const char *value, const char **ret_wrong) {
        size_t n = strcspn(value, BLANKS);
        _cleanup_free_ char *first = xstrndup(value, n);
        const char *name = value + n + strspn(value + n, BLANKS);
        char address[ADDRESS_MAX], other[ADDRESS_MAX];

        *ret_wrong = "must be a node's etcd address, a space, and the name or address that ssh connects to";
        if (!address_canonical(first, address))
                return -EINVAL;
        if (address_canonical(name, other))
                name = other;
        else if (!node_name_is_valid(name) || *name == '-')
                return -EINVAL;

        strv_appendf(list, "%s %s", address, name);
        return 0;
}

const char *host_names_find(char *const *list, const char *address) {
        const char *found = address;
        size_t n = strlen(address);

        STRV_FOREACH (item, list)
                if (strncmp(*item, address, n) == 0 && (*item)[n] == ' ')
                        found = *item + n + 1;
        return found;
}

int host_ports_add(char ***list, const char *value, const char **ret_wrong) {
        size_t n = strcspn(value, BLANKS);
        _cleanup_free_ char *first = xstrndup(value, n);
        const char *digits = value + n + strspn(value + n, BLANKS);
        unsigned long port = strtoul(digits, NULL, 10);
        char address[ADDRESS_MAX];

        *ret_wrong = "must be a node's etcd address, a space, and the port of its sshd";
        if (!address_canonical(first, address) || digits[strspn(digits, "0123456789")] || port < 1 || port > 65535)
                return -EINVAL;

        strv_appendf(list, "%s %lu", address, port);
        return 0;
}

unsigned host_ports_find(char *const *list, const char *address, unsigned usual) {
        const char *found = host_names_find(list, address);

        return found == address ? usual : (unsigned) strtoul(found, NULL, 10);
}

/* Copies the next word without its quotes. Returns the text after it, or NULL if a quote is not closed. */
static const char *take_word(const char *text, char *word) {
        char quote = '\0';

        for (; *text && (quote || !strchr(BLANKS, *text)); text++)
                if (*text == quote)
                        quote = '\0';
                else if (!quote && strchr("\"'", *text))
                        quote = *text;
                else
                        *word++ = *text;

        *word = '\0';
        return quote ? NULL : text + strspn(text, BLANKS);
}

int assignments_add(char ***list, const char *value, const char **ret_wrong) {
        _cleanup_free_ char *word = xstrdup(value);

        *ret_wrong = "must be NAME=VALUE, separated by spaces; put quotes around a value that has spaces";
        while (*value) {
                size_t n;

                value = take_word(value, word);
                n = strspn(word, VARIABLE_CHARACTERS);
                if (!value || n == 0 || word[n] != '=')
                        return -EINVAL;

                strv_append(list, word);
        }
        return 0;
}

int answers_add(char ***list, const char *value, const char **ret_wrong) {
        *ret_wrong = "must be a part of the question, \" => \", and the answer";
        if (!strstr(value, ARROW))
                return -EINVAL;
        strv_append(list, value);
        return 0;
}

const char *answer_of(const char *item) {
        const char *answer = strstr(item, ARROW) + strlen(ARROW);

        return answer + strspn(answer, BLANKS);
}

const char *answers_find(char *const *list, const char *question) {
        const char *found = NULL;

        STRV_FOREACH (item, list) {
                const char *arrow = strstr(*item, ARROW);
                size_t n;

                assert(arrow);
                n = (size_t) (arrow - *item);
                while (n > 0 && strchr(BLANKS, (*item)[n - 1]))
                        n--;
                if (memmem(question, strlen(question), *item, n))
                        found = answer_of(*item);
        }
        return found;
}
