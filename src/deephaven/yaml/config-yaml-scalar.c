/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include <errno.h>
#include <math.h>
#include <strings.h>

#include "basic/string-util.h"
#include "config-yaml-document.h"

/* "yes", "Yes" and "YES", but not "yEs". */
static bool is_word(const char *text, const char *word) {
        size_t n = strlen(word), upper = 0;

        if (strcasecmp(text, word) != 0)
                return false;
        for (size_t i = 0; i < n; i++)
                upper += text[i] != word[i];
        return upper == 0 || upper == n || (upper == 1 && text[0] != word[0]);
}

static json_t *word_value(const char *text) {
        static const char *const words[][2] = { { "false", "true" }, { "no", "yes" }, { "off", "on" }, { "n", "y" } };

        if (*text == '\0' || streq(text, "~") || is_word(text, "null"))
                return json_null();
        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                for (int value = 0; value < 2; value++)
                        if (is_word(text, words[i][value]))
                                return json_boolean(value);
        return NULL;
}

/* Decimal, 0x10, 020, 0o20 and 0b10000. */
static bool read_integer(const char *digits, json_int_t *ret) {
        const char *number = digits + (*digits == '-' || *digits == '+');
        int base = 0;
        char *end;

        if (number[0] == '0' && number[1] && strchr("bBoO", number[1])) {
                base = strchr("bB", number[1]) ? 2 : 8;
                number += 2;
        }
        if (!strchr("0123456789", *number) || *number == '\0')
                return false;

        errno = 0;
        *ret = strtoll(number, &end, base);
        if (*digits == '-')
                *ret = -*ret;
        return errno == 0 && *end == '\0';
}

static bool read_real(const char *digits, double *ret) {
        char *end;

        if (digits[strspn(digits, "0123456789.eE+-")] != '\0')
                return false;
        *ret = strtod(digits, &end);
        return end > digits && *end == '\0' && isfinite(*ret);
}

json_t *yaml_plain_value(const char *text) {
        _cleanup_free_ char *digits = NULL;
        json_t *word = word_value(text);
        json_int_t integer;
        double real;
        char *p;

        if (word)
                return word;
        if (!strchr("+-.0123456789", text[0]))
                return json_string(text);

        p = digits = xmalloc(strlen(text) + 1);
        for (const char *s = text; *s; s++)
                if (*s != '_')
                        *p++ = *s;
        *p = '\0';

        if (read_integer(digits, &integer))
                return json_integer(integer);
        if (!read_real(digits, &real))
                return json_string(text);
        if (fabs(real) < 9e18 && (double) (json_int_t) real == real)
                return json_integer((json_int_t) real);
        return json_real(real);
}
