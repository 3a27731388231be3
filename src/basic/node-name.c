/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "node-name.h"

#include <arpa/inet.h>
#include <ctype.h>

#define DIGITS "0123456789"
#define NAME_CHARACTERS DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz._-"

bool address_canonical(const char *text, char ret[static ADDRESS_MAX]) {
        size_t n = strlen(text);
        bool bracketed = n > 2 && text[0] == '[' && text[n - 1] == ']';
        char bare[ADDRESS_MAX + 2];
        struct in6_addr six;
        struct in_addr four;

        if (n >= sizeof(bare))
                return false;
        strcpy(bare, bracketed ? text + 1 : text);
        if (bracketed)
                bare[n - 2] = '\0';

        if (!bracketed && inet_pton(AF_INET, bare, &four) == 1)
                return inet_ntop(AF_INET, &four, ret, ADDRESS_MAX) && streq(ret, bare);
        if (inet_pton(AF_INET6, bare, &six) != 1)
                return false;
        if (IN6_IS_ADDR_V4MAPPED(&six))
                return inet_ntop(AF_INET, six.s6_addr + 12, ret, ADDRESS_MAX);
        return inet_ntop(AF_INET6, &six, ret, ADDRESS_MAX);
}

bool node_name_is_valid(const char *text) {
        size_t n = strlen(text);

        if (n == 0 || n >= HOST_MAX || strspn(text, NAME_CHARACTERS) != n || !isalnum((unsigned char) *text))
                return false;

        return !strchr(text, '.') || strspn(text, DIGITS ".") != n;
}

char *node_name_of_unit(const char *unit) {
        const char *at = strchr(unit, '@'), *suffix = strrchr(unit, '.');
        char *instance;

        if (!at || !suffix || suffix <= at + 1)
                return NULL;

        instance = xstrndup(at + 1, (size_t) (suffix - at - 1));
        node_name_from_instance(instance);
        return instance;
}

void node_name_from_instance(char *instance) {
        char *to = instance;

        for (const char *from = instance; *from; to++) {
                if (from[0] == '\\' && from[1] == 'x' && isxdigit((unsigned char) from[2]) &&
                    isxdigit((unsigned char) from[3])) {
                        *to = (char) strtoul((char[]){ from[2], from[3], '\0' }, NULL, 16);
                        from += 4;
                } else
                        *to = *from++;
                if (*to == '/')
                        *to = '-';
        }
        *to = '\0';
}
