/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "time-of-day.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "string-util.h"

int time_of_day_after(const char *text, uint64_t from, uint64_t *ret) {
        time_t now = (time_t) (from / USEC_PER_SEC), at;
        unsigned hour, minute, second = 0;
        struct tm tm, tomorrow;
        int n = 0;

        if (strspn(text, "0123456789:") != strlen(text) ||
            ((sscanf(text, "%2u:%2u:%2u%n", &hour, &minute, &second, &n) != 3 || text[n] != '\0') &&
             (second = 0, sscanf(text, "%2u:%2u%n", &hour, &minute, &n) != 2 || text[n] != '\0')) ||
            hour > 23 || minute > 59 || second > 59)
                return -EINVAL;
        if (!localtime_r(&now, &tm))
                return -EOVERFLOW;
        tm.tm_hour = (int) hour;
        tm.tm_min = (int) minute;
        tm.tm_sec = (int) second;
        tm.tm_isdst = -1;

        /* mktime() moves a time that the clocks skip, in some zones by half an hour or into the next day. */
        tomorrow = tm;
        tomorrow.tm_mday++;
        at = mktime(&tm);
        if (at != (time_t) -1 && at <= now)
                at = mktime(&tomorrow);
        if (at == (time_t) -1)
                return -EOVERFLOW;
        *ret = (uint64_t) at * USEC_PER_SEC;
        return 0;
}

char *time_of_day_to_string(uint64_t usec) {
        time_t at = (time_t) (usec / USEC_PER_SEC), now = (time_t) (now_real() / USEC_PER_SEC);
        char text[64];
        struct tm then, today;

        if (!localtime_r(&at, &then) || !localtime_r(&now, &today))
                return xstrdup("?");
        (void) strftime(text, sizeof(text),
                        then.tm_yday == today.tm_yday && then.tm_year == today.tm_year ? "%H:%M:%S"
                                                                                       : "%Y-%m-%d %H:%M:%S",
                        &then);
        return xstrdup(text);
}
