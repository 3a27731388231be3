/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "notify-conf.h"

#include <assert.h>
#include <ctype.h>

#include "basic/fs.h"
#include "basic/json-util.h"
#include "basic/string-util.h"

#define FILE_SIZE_MAX (64U * 1024U)
#define BOM "\xEF\xBB\xBF"
#define BLANKS " \t"
#define BREAKS "\r\n"

enum { MAIL_TO, WEBHOOK, NOTIFY_ON, _SETTING_MAX };

static const struct {
        const char *name;
        const char *letters; /* by which a misspelled name is known */
        const char *advice;  /* for a repetition */
} settings[_SETTING_MAX] = {
        [MAIL_TO] = { "MAIL_TO", "MAILTO", "put all addresses on one line" },
        [WEBHOOK] = { "WEBHOOK", "WEBHOOK", "only one URL is possible" },
        [NOTIFY_ON] = { "NOTIFY_ON", "NOTIFYON", "remove one of the lines" },
};

typedef struct Parser {
        const char *text;
        char *values[_SETTING_MAX];
        unsigned lines[_SETTING_MAX];
        bool rejected; /* systemd takes nothing from the file */
        char **ignored;
} Parser;

static void parser_done(Parser *p) {
        for (size_t i = 0; i < _SETTING_MAX; i++)
                free(p->values[i]);
        strv_free(p->ignored);
}

void notify_conf_done(NotifyConf *conf) {
        strv_free(conf->ignored);
}

static unsigned line_of(const Parser *p, const char *at) {
        unsigned line = 1;

        for (const char *c = p->text; c < at; c++)
                line += *c == '\n' || (*c == '\r' && c[1] != '\n');
        return line;
}

static void report_line(Parser *p, const char *at, const char *fmt, ...) _printf_(3, 4);

static void report_line(Parser *p, const char *at, const char *fmt, ...) {
        _cleanup_free_ char *cause = NULL, *text = NULL;
        va_list ap;

        va_start(ap, fmt);
        cause = format_args(fmt, ap);
        va_end(ap);

        text = format(NOTIFY_CONF ":%u: %s", line_of(p, at), cause);
        strv_append(&p->ignored, text);
}

/* Copies a value without its quotes and escapes, and returns its end; NULL if a quote is not closed. Quotes count only
 * before the first character that is outside of quotes. */
static const char *copy_value(const char *from, char *value) {
        char *end = value;

        for (from += strspn(from, BLANKS); *from == '"' || *from == '\''; from += strspn(from, BLANKS)) {
                char quote = *from++;

                for (; *from && *from != quote; *end++ = *from++)
                        from += quote == '"' && *from == '\\' && from[1];
                if (!*from++)
                        return NULL;
        }

        for (; *from && !strchr(BREAKS, *from); *end++ = *from++)
                from += *from == '\\' && from[1];
        while (end > value && strchr(BLANKS BREAKS, end[-1]))
                end--;
        *end = '\0';
        return from;
}

/* Returns the setting that a line means, however it spells the name: "export MAIL_TO", "MailTo". Otherwise -ENOENT. */
static int find_setting(const char *line) {
        char letters[16];
        size_t n = 0;

        if (strncmp(line, BOM, strlen(BOM)) == 0)
                line += strlen(BOM);
        if (strncmp(line, "export ", 7) == 0)
                line += 7;

        for (line += strspn(line, BLANKS); *line && !strchr("=:" BLANKS BREAKS, *line); line++)
                if (*line != '_' && *line != '-' && n + 1 < sizeof(letters))
                        letters[n++] = (char) toupper((unsigned char) *line);
        letters[n] = '\0';

        for (int i = 0; i < _SETTING_MAX; i++)
                if (streq(letters, settings[i].letters))
                        return i;
        return -ENOENT;
}

static bool assigns(const char *line, const char *name) {
        size_t n = strlen(name);

        return strncmp(line, name, n) == 0 && line[n + strspn(line + n, BLANKS)] == '=';
}

/* `value` is NULL for a line without "=". */
static int take_setting(Parser *p, const char *line, const char *value) {
        int i = find_setting(line), r;

        if (i < 0)
                return 0;
        if (strncmp(line, BOM, strlen(BOM)) == 0) {
                report_line(p, line,
                            "%s= is ignored, because a byte order mark (BOM) precedes it; save the file without one",
                            settings[i].name);
                return 0;
        }
        if (!assigns(line, settings[i].name)) {
                report_line(p, line, "the line is ignored; it must begin with %s=", settings[i].name);
                return 0;
        }

        assert(value);
        if (p->values[i] && *p->values[i] && !streq(p->values[i], value)) {
                report_line(p, line, "%s= is set twice, and the value of line %u is dropped; %s", settings[i].name,
                            p->lines[i], settings[i].advice);
                r = 0;
                if (r < 0)
                        return r;
        }

        free(p->values[i]);
        p->values[i] = xstrdup(value);
        p->lines[i] = line_of(p, line);
        return 0;
}

/* Reads the line at *at, which begins with no blank, and moves *at to its end. */
static int take_line(Parser *p, const char **at) {
        const char *line = *at, *equals = line + strcspn(line, "=" BREAKS);
        _cleanup_free_ char *value = NULL;
        _cleanup_json_ json_t *utf8 = NULL;

        *at = line + strcspn(line, BREAKS);
        if (*line == '#' || *line == ';')
                return 0;
        if (*equals != '=')
                return take_setting(p, line, /* value= */ NULL);

        value = xmalloc(strlen(equals));

        *at = copy_value(equals + 1, value);
        if (!*at) {
                *at = line + strlen(line);
                report_line(p, line, "a quote is not closed, so the value runs to the end of the file");
                return 0;
        }

        utf8 = json_string(value);
        if (!utf8) {
                p->rejected = true;
                report_line(p, line, "the value is not UTF-8, so the whole file is ignored; save it as UTF-8");
                return 0;
        }
        return take_setting(p, line, value);
}

static bool is_set(const Parser *p, int setting) {
        return !p->rejected && p->values[setting] && *p->values[setting];
}

int notify_conf_parse(const char *text, size_t size, NotifyConf *ret) {
        _cleanup_(parser_done) Parser p = { .text = text, .rejected = strlen(text) != size };
        int r;

        assert(ret);

        if (p.rejected)
                report_line(&p, text, "the file has NUL bytes, and is ignored; if it is UTF-16, save it as UTF-8");

        for (const char *at = text; !p.rejected && *(at += strspn(at, BLANKS BREAKS));) {
                r = take_line(&p, &at);
                if (r < 0)
                        return r;
        }

        *ret = (NotifyConf){ .has_recipient = is_set(&p, MAIL_TO) || is_set(&p, WEBHOOK),
                             .ignored = TAKE_PTR(p.ignored) };
        return 0;
}

int notify_conf_read(NotifyConf *ret) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        r = read_file(NOTIFY_CONF, FILE_SIZE_MAX, /* follow= */ true, &text, &size);
        if (r == -ENOENT)
                return notify_conf_parse("", 0, ret);
        if (r < 0)
                return r;
        return notify_conf_parse(text, size, ret);
}
