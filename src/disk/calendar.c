/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "calendar.h"

#include <time.h>

#include "basic/process.h"
#include "basic/string-util.h"

#define CALENDAR_SECONDS 10U

/* Reads "2026-11-28 02:00:00" as a time in UTC. Returns 0 unless the text begins so, and continues with `suffix`. */
static uint64_t parse_date(const char *text, const char *suffix, const char **ret_end) {
        struct tm tm = {};
        const char *end = strptime(text, " %Y-%m-%d %H:%M:%S", &tm);
        time_t at;

        if (!end || strncmp(end, suffix, strlen(suffix)) != 0)
                return 0;

        at = timegm(&tm);
        if (ret_end)
                *ret_end = end + strlen(suffix);
        return at > 0 ? (uint64_t) at * USEC_PER_SEC : 0;
}

/* Reads "2026-11-28 02:00:00 UTC"; returns 0 for anything else. */
static uint64_t parse_utc(const char *text) {
        const char *end;
        uint64_t usec = parse_date(text, " UTC", &end);

        return usec > 0 && (*end == '\0' || *end == '\n') ? usec : 0;
}

/* Reads "2026-11-28 02:00:00" as a local time. Returns 0 for anything else, and for a time that does not exist. */
static uint64_t parse_local(const char *text) {
        struct tm given = { .tm_isdst = -1 }, normalized;
        const char *end = strptime(text, "%Y-%m-%d %H:%M:%S", &given);
        time_t at;

        if (!end || *end != '\0')
                return 0;

        normalized = given;
        at = mktime(&normalized);
        if (at <= 0 || normalized.tm_mday != given.tm_mday || normalized.tm_hour != given.tm_hour ||
            normalized.tm_min != given.tm_min)
                return 0;

        return (uint64_t) at * USEC_PER_SEC;
}

uint64_t calendar_fixed_date(const char *event) {
        return parse_utc(event);
}

const char *calendar_fix(uint64_t usec, char ret[static CALENDAR_FIXED_SIZE]) {
        time_t seconds = (time_t) (usec / USEC_PER_SEC);
        struct tm tm;

        if (!gmtime_r(&seconds, &tm) || strftime(ret, CALENDAR_FIXED_SIZE, CALENDAR_FIXED_DATE, &tm) == 0)
                *ret = '\0';
        return ret;
}

bool calendar_is_fixed(const char *event) {
        return parse_utc(event) > 0;
}

static bool has_label(const char *line, const char *label) {
        return strncmp(line + strspn(line, " "), label, strlen(label)) == 0;
}

static const char *next_line(const char *line) {
        const char *end = strchrnul(line, '\n');

        return *end ? end + 1 : end;
}

/* Reads a line such as "Next elapse: Sat 2026-11-28 02:00:00 GMT" as a time in UTC; returns 0 if it has no date. */
static uint64_t parse_line(const char *line) {
        const char *value = memmem(line, strcspn(line, "\n"), ": ", 2);

        if (!value)
                return 0;

        /* The day of the week is English, which strptime() takes in an English locale alone. */
        value += 1 + strspn(value + 1, " ");
        value += strcspn(value, " \n");
        return *value == ' ' ? parse_date(value, " ", /* ret_end= */ NULL) : 0;
}

/* A date is "Next elapse: …" or "Iteration #2: …" ("Iter. #2" before systemd 256) in local time, followed by a line
 * "(in UTC): …". systemd omits that line in every zone that equals UTC all year, whether the zone is called UTC, GMT
 * or -00. */
size_t calendar_parse(const char *output, uint64_t *ret, size_t n) {
        size_t found = 0;

        for (const char *line = output; *line && found < n; line = next_line(line)) {
                if (!has_label(line, "Next elapse") && !has_label(line, "Iter"))
                        continue;
                if (has_label(next_line(line), "(in UTC)"))
                        line = next_line(line);

                ret[found] = parse_line(line);
                if (ret[found] > 0)
                        found++;
        }
        return found;
}

static int ask_systemd(const char *const *argv, uint64_t *ret, size_t n) {
        _cleanup_free_ char *output = NULL;
        int r = program_read(argv, CALENDAR_SECONDS, &output);

        if (r != 0)
                return r < 0 ? r : -EINVAL;
        return (int) calendar_parse(output, ret, n);
}

int calendar_next(const char *event, uint64_t *ret) {
        return ask_systemd((const char *const[]){ "systemd-analyze", "calendar", "--", event, NULL }, ret, 1);
}

int calendar_dates(const char *event, uint64_t after, uint64_t *ret, size_t n) {
        _cleanup_free_ char *iterations = format("--iterations=%zu", n);
        _cleanup_free_ char *base = format("--base-time=@%llu", (unsigned long long) (after / USEC_PER_SEC));
        int r;

        ret[0] = parse_utc(event);
        if (ret[0] > 0)
                return ret[0] > after;

        r = ask_systemd((const char *const[]){ "systemd-analyze", iterations, base, "calendar", "--", event, NULL },
                        ret, n);
        if (r >= 0)
                return r;

        /* Before version 244, systemd-analyze has no --base-time=. */
        ret[0] = parse_local(event);
        if (ret[0] == 0)
                return r;

        return ret[0] > after;
}
