/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "config-values.h"

#include <errno.h>
#include <strings.h>

#include "string-util.h"

#define BLANKS " \t"
#define DIGITS "0123456789"
#define USEC_PER_DAY (86400 * USEC_PER_SEC)

int boolean_from_string(const char *s) {
        static const char *const names[] = { "no", "yes", "n", "y", "false", "true", "f", "t", "off", "on", "0", "1" };

        for (size_t i = 0; i < ELEMENTSOF(names); i++)
                if (strcasecmp(s, names[i]) == 0)
                        return i % 2 == 1;
        return -EINVAL;
}

/* Reads the digits at *text, and moves *text behind them. `max` must be below a tenth of UINT64_MAX. */
static int take_digits(const char **text, uint64_t max, uint64_t *ret) {
        uint64_t n = 0;

        for (; **text >= '0' && **text <= '9'; (*text)++) {
                n = n * 10 + (uint64_t) (**text - '0');
                if (n > max)
                        return -ERANGE;
        }
        *ret = n;
        return 0;
}

int number_from_string(const char *s, uint64_t min, uint64_t max, uint64_t *ret) {
        uint64_t n;

        s += *s == '+';
        if (*s == '\0' || s[strspn(s, DIGITS)] != '\0')
                return -EINVAL;
        if (take_digits(&s, max, &n) < 0 || n < min)
                return -ERANGE;

        *ret = n;
        return 0;
}

/* Returns the microseconds of the unit that has these `length` bytes as its name, or 0. No name means seconds. */
static uint64_t find_unit(const char *name, size_t length) {
        static const struct {
                uint64_t usec;
                const char *names[6];
        } units[] = {
                { 1, { "usec", "us", "\xC2\xB5s", "\xCE\xBCs" } },
                { USEC_PER_MSEC, { "msec", "ms" } },
                { USEC_PER_SEC, { "seconds", "second", "sec", "s", "" } },
                { 60 * USEC_PER_SEC, { "minutes", "minute", "min", "m" } },
                { 3600 * USEC_PER_SEC, { "hours", "hour", "hr", "h" } },
                { USEC_PER_DAY, { "days", "day", "d" } },
                { 7 * USEC_PER_DAY, { "weeks", "week", "w" } },
                { 36525 * USEC_PER_DAY / 1200, { "months", "month", "M" } },
                { 36525 * USEC_PER_DAY / 100, { "years", "year", "y" } },
        };

        for (size_t i = 0; i < ELEMENTSOF(units); i++)
                for (const char *const *known = units[i].names; *known; known++)
                        if (strlen(*known) == length && strncmp(*known, name, length) == 0)
                                return units[i].usec;
        return 0;
}

/* Reads one number with its unit, such as "1.5 h", and moves *text behind it. */
static int take_span(const char **text, uint64_t max_usec, uint64_t *ret_usec) {
        const char *number = *text + (**text == '+'), *fraction = number + strspn(number, DIGITS), *name;
        bool has_point = *fraction == '.';
        size_t n_fraction, n_name;
        uint64_t unit, usec;

        fraction += has_point;
        n_fraction = strspn(fraction, DIGITS);
        if (has_point ? n_fraction == 0 : fraction == number)
                return -EINVAL;

        name = fraction + n_fraction;
        if (*name == '.')
                return -EINVAL;

        name += strspn(name, BLANKS);
        n_name = strcspn(name, BLANKS DIGITS "+.");
        unit = find_unit(name, n_name);
        if (unit == 0)
                return -EINVAL;
        if (take_digits(&number, max_usec / unit, &usec) < 0)
                return -ERANGE;

        usec *= unit;
        for (size_t i = 0; i < n_fraction; i++) {
                unit /= 10;
                usec += (uint64_t) (fraction[i] - '0') * unit;
        }

        *text = name + n_name + strspn(name + n_name, BLANKS);
        *ret_usec = usec;
        return 0;
}

int seconds_from_string(const char *s, uint64_t min, uint64_t max, uint64_t *ret) {
        uint64_t sum = 0, seconds;

        do {
                uint64_t usec;
                int r;

                r = take_span(&s, max * USEC_PER_SEC, &usec);
                if (r < 0)
                        return r;

                sum += usec;
                if (sum > max * USEC_PER_SEC)
                        return -ERANGE;
        } while (*s);

        seconds = (sum + USEC_PER_SEC - 1) / USEC_PER_SEC;
        if (seconds < min)
                return -ERANGE;

        *ret = seconds;
        return 0;
}
