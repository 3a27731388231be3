/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "notify-conf.h"

#include <ctype.h>

#include "basic/env-file.h"
#include "basic/fs.h"
#include "basic/string-util.h"

#define FILE_SIZE_MAX (64U * 1024U)
#define BLANKS " \t"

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
        _cleanup_free_ char *cause = NULL;
        va_list ap;

        va_start(ap, fmt);
        cause = format_args(fmt, ap);
        va_end(ap);

        strv_appendf(&p->ignored, NOTIFY_CONF ":%u: %s", line_of(p, at), cause);
}

/* Returns the setting that a line means, however it spells the name: "export MAIL_TO", "MailTo". Otherwise -ENOENT. */
static int find_setting(const char *line) {
        char letters[16];
        size_t n = 0;

        line = skip_prefix(line + bom_size(line), "export", " ");

        for (line += strspn(line, BLANKS); *line && !strchr(":" BLANKS, *line); line++)
                if (*line != '_' && *line != '-' && n + 1 < sizeof(letters))
                        letters[n++] = (char) toupper((unsigned char) *line);
        letters[n] = '\0';

        for (int i = 0; i < _SETTING_MAX; i++)
                if (streq(letters, settings[i].letters))
                        return i;
        return -ENOENT;
}

static void take_setting(Parser *p, const EnvLine *line) {
        int i = find_setting(line->name);

        if (i < 0)
                return;
        if (bom_size(line->name) > 0)
                return report_line(
                        p, line->start,
                        "%s= is ignored, because a byte order mark (BOM) precedes it; save the file without one",
                        settings[i].name);
        if (!line->value || !streq(line->name, settings[i].name))
                return report_line(p, line->start, "the line is ignored; it must begin with %s=", settings[i].name);

        if (p->values[i] && *p->values[i] && !streq(p->values[i], line->value))
                report_line(p, line->start, "%s= is set twice, and the value of line %u is dropped; %s",
                            settings[i].name, p->lines[i], settings[i].advice);

        free(p->values[i]);
        p->values[i] = xstrdup(line->value);
        p->lines[i] = line_of(p, line->start);
}

static void take_line(Parser *p, const EnvLine *line) {
        if (line->open_quote)
                report_line(p, line->start, "a quote is not closed, so the value runs to the end of the file");
        else if (!text_is_utf8(line->value ?: "")) {
                p->rejected = true;
                report_line(p, line->start, "the value is not UTF-8, so the whole file is ignored; save it as UTF-8");
        } else
                take_setting(p, line);
}

static bool is_set(const Parser *p, int setting) {
        return !p->rejected && p->values[setting] && *p->values[setting];
}

NotifyConf notify_conf_parse(const char *text, size_t size) {
        _cleanup_(parser_done) Parser p = { .text = text, .rejected = strlen(text) != size };
        _cleanup_(env_line_done) EnvLine line = {};

        if (p.rejected)
                report_line(&p, text, "the file has NUL bytes, and is ignored; if it is UTF-16, save it as UTF-8");

        while (!p.rejected && env_file_next(text, &line))
                take_line(&p, &line);

        return (NotifyConf){ .has_recipient = is_set(&p, MAIL_TO) || is_set(&p, WEBHOOK),
                             .ignored = TAKE_PTR(p.ignored) };
}

int notify_conf_read(NotifyConf *ret) {
        _cleanup_free_ char *text = NULL;
        size_t size = 0;
        int r;

        r = read_file(NOTIFY_CONF, FILE_SIZE_MAX, /* follow= */ true, &text, &size);
        if (r < 0 && r != -ENOENT)
                return r;

        *ret = notify_conf_parse(text ?: "", size);
        return 0;
}
