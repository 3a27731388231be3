/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Editing by byte range, one key after the other. After each, the new text is parsed again and its values compared with
 * what they are to be, before anybody sees it. */

#include "config-yaml.h"

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "config-yaml-document.h"

typedef struct Text {
        char *data; /* owned, ends with NUL */
        size_t size;
} Text;

static void text_done(Text *t) {
        free(t->data);
}

/* Bytes [start, end) become `with`. */
static int splice(Text *t, size_t start, size_t end, const char *with) {
        size_t n = strlen(with), size = t->size - (end - start) + n;

        if (start > end || end > t->size)
                return -EINVAL;
        t->data = xrealloc(t->data, (size > t->size ? size : t->size) + 1);
        memmove(t->data + start + n, t->data + end, t->size - end);
        memcpy(t->data + start, with, n);
        t->size = size;
        t->data[size] = '\0';
        return 0;
}

/* ---- lines ---- */

/* How long the line break at `at` is: YAML knows more than \n, \r and \r\n. 0 where there is none. */
static size_t break_at(const Text *t, size_t at) {
        const char *p = t->data + at; /* ends with NUL */

        if (p[0] == '\r' && p[1] == '\n')
                return 2;
        if (p[0] == '\n' || p[0] == '\r')
                return 1;
        if (strncmp(p, "\xC2\x85", 2) == 0)
                return 2;
        return strncmp(p, "\xE2\x80\xA8", 3) == 0 || strncmp(p, "\xE2\x80\xA9", 3) == 0 ? 3 : 0;
}

/* Of the line that `at` is in, behind a byte order mark; *ret_break: where the break before it begins. */
static size_t line_start(const Text *t, size_t at, size_t *ret_break) {
        size_t start = bom_size(t->data);

        if (ret_break)
                *ret_break = start;
        for (size_t i = start, n; i < at; i += n ?: 1) {
                n = break_at(t, i);
                if (n == 0 || i + n > at)
                        continue;
                start = i + n;
                if (ret_break)
                        *ret_break = i;
        }
        return start;
}

/* Where the line's break is, or the end of the text. */
static size_t line_break(const Text *t, size_t at) {
        while (at < t->size && break_at(t, at) == 0)
                at++;
        return at;
}

static size_t next_line(const Text *t, size_t at) {
        at = line_break(t, at);
        return at + break_at(t, at);
}

/* The one that the file has. */
static const char *usual_break(const Text *t) {
        const char *newline = strchr(t->data, '\n');

        if (newline)
                return newline > t->data && newline[-1] == '\r' ? "\r\n" : "\n";
        return strchr(t->data, '\r') ? "\r" : "\n";
}

/* The next byte that is neither space nor comment. */
static size_t skip_blank(const Text *t, size_t at) {
        for (;;) {
                size_t n;

                if (t->data[at] == '#')
                        at = line_break(t, at);
                n = break_at(t, at);
                if (n == 0 && t->data[at] != ' ' && t->data[at] != '\t')
                        return at;
                at += n ?: 1;
        }
}

static size_t word_end(const Text *t, size_t at) {
        while (at < t->size && t->data[at] != ' ' && t->data[at] != '\t' && break_at(t, at) == 0)
                at++;
        return at;
}

/* ---- how a value is written ---- */

/* Whether YAML reads the bare word as exactly this string. Rather too strict than too lax. */
static bool is_plain_safe(const char *value, bool flow) {
        static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
        static const char *const words[] = { "true", "false", "yes", "no", "on", "off", "y", "n", "null" };
        size_t length = strlen(value);

        if (length == 0 || !strchr(letters, value[0]) || value[length - 1] == ':')
                return false;
        for (size_t i = 0; i < ELEMENTSOF(words); i++)
                if (strcasecmp(value, words[i]) == 0)
                        return false;

        for (size_t i = 0; i < length; i++)
                if (!strchr(letters, value[i]) && !strchr(flow ? "0123456789_-./" : "0123456789_-./=:,@+%[]", value[i]))
                        return false;
        return true;
}

static char *quoted(const char *value, char quote) {
        char *text = xmalloc(2 * strlen(value) + 3), *p = text;

        *p++ = quote;
        for (const char *s = value; *s; s++) {
                if (quote == '\'' && *s == '\'')
                        *p++ = '\'';
                else if (quote == '"' && (*s == '"' || *s == '\\'))
                        *p++ = '\\';
                *p++ = *s;
        }
        *p++ = quote;
        *p = '\0';
        return text;
}

/* On one line: JSON is YAML. Words and paths need no quotes. */
static char *json_text(const json_t *value, bool flow) {
        const char *word = json_string_value(value);

        if (word && is_plain_safe(word + (*word == '/'), flow))
                return xstrdup(word);
        return json_dumps(value, JSON_ENCODE_ANY);
}

/* What follows the colon of a key in a block mapping. A mapping gets a line for each of its keys. */
static char *block_text(const Text *t, const YamlDocument *d, const json_t *value) {
        const char *indent = t->data + line_start(t, d->entries[0].key_start, NULL), *key;
        _cleanup_free_ char *text = NULL;
        json_t *member;

        if (json_object_size(value) == 0) {
                text = json_text(value, /* flow= */ false);
                return format(" %s", text);
        }
        json_object_foreach ((json_t *) value, key, member) {
                _cleanup_json_ json_t *key_string = json_string(key);
                _cleanup_free_ char *before = TAKE_PTR(text), *name = json_text(key_string, /* flow= */ true),
                                    *written = json_text(member, /* flow= */ false);

                text = format("%s%s%.*s  %s: %s", before ?: "", usual_break(t), (int) strspn(indent, " "), indent, name,
                              written);
        }
        return TAKE_PTR(text);
}

/* `quote`: the style of what is there; 0 and '|' are none. */
static char *value_text(const ConfigEdit *edit, const json_t *wanted, char quote, bool flow) {
        if (edit->json)
                return json_text(edit->json, flow);
        if (!json_is_string(wanted))
                return xstrdup(edit->value);
        if (quote == '\'' || quote == '"')
                return quoted(edit->value, quote);
        return is_plain_safe(edit->value, flow) ? xstrdup(edit->value) : quoted(edit->value, '"');
}

/* ---- the three changes; what is further behind is changed first, so that positions stay right ---- */

/* Other values refer to this one: the first of them becomes the anchor. */
static int move_anchor(Text *t, const YamlEntry *e) {
        _cleanup_free_ char *value = NULL, *text = NULL;

        if (!e->anchor)
                return 0;
        value = json_dumps(e->anchored, JSON_ENCODE_ANY);
        text = format("&%s %s", e->anchor, value);
        return splice(t, e->alias_start, e->alias_end, text);
}

/* A block scalar's lines go; its first one, with "|" or ">", may end in a comment, which stays. */
static int remove_block(Text *t, const YamlEntry *e, size_t *ret_end) {
        size_t head = e->start, head_line, end = e->end;

        while (head < end && t->data[head] != '|' && t->data[head] != '>') /* a tag or an anchor */
                head = skip_blank(t, word_end(t, head));
        *ret_end = word_end(t, head);

        head_line = line_break(t, head);
        while (end > head_line && strchr(" \t\r\n", t->data[end - 1]))
                end--;
        return end > head_line ? splice(t, head_line, end, "") : 0;
}

static int replace_value(Text *t, const YamlDocument *d, const YamlEntry *e, const char *value) {
        bool colon = memchr(t->data + e->key_end, ':', e->start - e->key_end), none = e->start == e->end;
        size_t start = none && !colon ? e->key_end : e->start, end = none ? start : e->end;
        const char *before = "";
        _cleanup_free_ char *text = NULL;
        int r;

        if (!colon)
                before = ": ";
        else if (none ? t->data[start - 1] == ':' : !d->flow && line_start(t, start, NULL) == start)
                before = " ";
        text = format("%s%s", before, value);
        r = move_anchor(t, e);
        if (r >= 0 && e->quote == '|')
                r = remove_block(t, e, &end);
        return r < 0 ? r : splice(t, start, end, text);
}

/* The lines [start, end) go; with the last line goes the break before it where it has none of its own. */
static int remove_lines(Text *t, size_t start, size_t end) {
        size_t before;

        if (end == t->size && line_start(t, end, NULL) < end) {
                (void) line_start(t, start, &before);
                start = before;
        }
        return splice(t, start, end, "");
}

static int remove_member(Text *t, const YamlDocument *d, const YamlEntry *e) {
        size_t start = e->key_start, end = skip_blank(t, e->end);
        int r;

        while (start > d->start && strchr(" \t", t->data[start - 1]))
                start--;
        if (t->data[end] == ',')
                return splice(t, start, end + 1, "");

        r = splice(t, start, e->end, "");
        if (r < 0 || e == d->entries)
                return r;
        start = skip_blank(t, e[-1].end);
        return t->data[start] == ',' ? splice(t, start, start + 1, "") : 0;
}

/* Between the key's line and its value's there may be comments, which stay. */
static int remove_key(Text *t, const YamlDocument *d, const YamlEntry *e) {
        size_t value_line = line_start(t, e->start, NULL), end = e->end;
        int r = move_anchor(t, e);

        if (r >= 0 && d->flow)
                return remove_member(t, d, e);

        while (end > e->start && strchr(" \t\r\n", t->data[end - 1]))
                end--;
        if (e->start == e->end)
                end = e->key_end;
        else if (r >= 0 && value_line > e->key_end) {
                r = remove_lines(t, value_line, next_line(t, end));
                end = e->key_end;
        }
        return r < 0 ? r : remove_lines(t, line_start(t, e->key_start, NULL), next_line(t, end));
}

static int add_member(Text *t, const YamlDocument *d, const ConfigEdit *edit, const json_t *wanted) {
        const YamlEntry *last = d->n > 0 ? &d->entries[d->n - 1] : NULL;
        char quote = last ? last->key_quote : '"';
        _cleanup_free_ char *key = quote ? quoted(edit->key, quote) : xstrdup(edit->key), *text = NULL;
        _cleanup_free_ char *value = value_text(edit, wanted, quote, true);
        size_t at = last ? skip_blank(t, last->end) : d->start;
        bool comma = last && t->data[at] == ',';

        if (comma) {
                text = format(" %s: %s,", key, value);
                return splice(t, at + 1, at + 1, text);
        }

        text = format("%s%s: %s", last ? ", " : "", key, value);
        at = last ? last->end : at;
        return splice(t, at, at, text);
}

static int add_line(Text *t, const YamlDocument *d, const ConfigEdit *edit, const json_t *wanted) {
        size_t first = line_start(t, d->entries[0].key_start, NULL), at = d->open_block ? first : d->end;
        _cleanup_free_ char *value = edit->json ? block_text(t, d, wanted) : value_text(edit, wanted, 0, false);
        _cleanup_free_ char *text = NULL;
        const char *newline = usual_break(t), *indent = t->data + first;
        bool ended = line_start(t, at, NULL) == at;

        text = format("%s%.*s%s:%s%s%s", ended ? "" : newline, (int) strspn(indent, " "), indent, edit->key,
                      edit->json ? "" : " ", value, ended ? newline : "");
        return splice(t, at, at, text);
}

/* Everything from the key's colon on is written anew, where the old or the new value is a list or a mapping. */
static int replace_whole(Text *t, const YamlDocument *d, const YamlEntry *e, const json_t *wanted) {
        _cleanup_free_ char *value = d->flow ? json_text(wanted, /* flow= */ true) : block_text(t, d, wanted);
        _cleanup_free_ char *text = format(":%s%s", d->flow ? " " : "", value);

        return splice(t, e->key_end, e->end, text);
}

/* ---- one edit ---- */

/* A key that stands several times goes everywhere: otherwise an earlier value would count again. */
static int remove_everywhere(Text *t, const char *key) {
        for (size_t before = SIZE_MAX;;) {
                _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
                const YamlEntry *e;
                int r;

                r = yaml_document_parse(t->data, t->size, &d, NULL);
                if (r < 0 || d->n >= before) /* verify() refuses such a text */
                        return 0;

                e = yaml_document_find(d, key);
                if (!e)
                        return 0;

                r = remove_key(t, d, e);
                if (r < 0)
                        return r;
                before = d->n;
        }
}

static int change_key(Text *t, const YamlDocument *d, const ConfigEdit *edit, const json_t *wanted, Error **reterr) {
        const YamlEntry *e = yaml_document_find(d, edit->key);
        _cleanup_free_ char *value = NULL;

        if (e && edit->json && wanted && (!e->scalar || json_is_array(wanted) || json_is_object(wanted)))
                return replace_whole(t, d, e, wanted);
        if (e && !e->scalar && !edit->json)
                return fail(reterr, -EBADMSG, "the value of '%s' is a list or a mapping", edit->key,
                            advise_text("Write it as \"%s: VALUE\"", edit->key));
        if (!wanted)
                return remove_everywhere(t, edit->key);
        if (!e)
                return d->flow ? add_member(t, d, edit, wanted) : add_line(t, d, edit, wanted);
        value = value_text(edit, wanted, e->quote, d->flow);
        return replace_value(t, d, e, value);
}

/* The new text must mean the same as the old one but for this key. */
static int verify(const Text *t, const YamlDocument *before, const ConfigEdit *edit, json_t *wanted, Error **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *after = NULL;
        _cleanup_json_ json_t *expected = json_copy(before->value);
        int r;

        if (wanted)
                (void) json_object_set(expected, edit->key, wanted);
        else
                (void) json_object_del(expected, edit->key);

        r = yaml_document_parse(t->data, t->size, &after, NULL);
        if (r < 0 || !json_equal(expected, after->value))
                return fail(reterr, -EINVAL, "'%s' cannot be edited without changing something else", edit->key,
                            advise_text("Write its value on the key's own line"));
        return 1;
}

static int apply(Text *t, const ConfigEdit *edit, Error **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_json_ json_t *wanted = NULL;
        const json_t *present;
        int r;

        r = yaml_document_parse(t->data, t->size, &d, reterr);
        if (r < 0)
                return r;
        if (edit->json)
                wanted = json_is_null(edit->json) ? NULL : json_incref((json_t *) edit->json);
        else if (edit->value) {
                wanted = edit->plain ? yaml_plain_value(edit->value) : json_string(edit->value);
                if (wanted && !json_is_number(wanted) && !json_is_boolean(wanted)) {
                        json_decref(wanted);
                        wanted = json_string(edit->value);
                }
                if (!wanted)
                        return fail(reterr, -EINVAL, "the new value of '%s' is not UTF-8", edit->key);
        }

        present = json_object_get(d->value, edit->key);
        if (wanted ? json_equal(present, wanted) : !present)
                return 0;
        if (d->utf16)
                return fail(reterr, -EINVAL, "the file is UTF-16, which dhetcd cannot edit",
                            advise_text("Save it as UTF-8"));

        r = change_key(t, d, edit, wanted, reterr);
        return r < 0 ? r : verify(t, d, edit, wanted, reterr);
}

static int check_edit(const ConfigEdit *edit, Error **reterr) {
        if (!edit->key[0] || edit->key[strspn(edit->key, CONFIG_KEY_CHARACTERS)] != '\0')
                return fail(reterr, -EINVAL, "'%s' is not a key of config.yaml", edit->key);
        for (const char *p = edit->value; p && *p; p++)
                if ((unsigned char) *p < ' ' || *p == 0x7f)
                        return fail(reterr, -EINVAL, "the new value of '%s' has a control character", edit->key);
        return 0;
}

int config_yaml_edit(const char *text, size_t size, const ConfigEdit *edits, size_t n_edits, char **ret,
                     size_t *ret_size, Error **reterr) {
        _cleanup_(text_done) Text t = { .data = xmalloc(size + 1), .size = size };
        int changed = 0;

        memcpy(t.data, text, size);
        t.data[size] = '\0';

        for (size_t i = 0; i < n_edits; i++) {
                int r = check_edit(&edits[i], reterr);

                if (r >= 0)
                        r = apply(&t, &edits[i], reterr);
                if (r < 0)
                        return r;
                changed = changed || r;
        }

        *ret = TAKE_PTR(t.data);
        *ret_size = t.size;
        return changed;
}

int config_yaml_edit_file(const char *path, const ConfigEdit *edits, size_t n_edits, Error **reterr) {
        _cleanup_free_ char *text = NULL, *new_text = NULL;
        size_t size, new_size;
        int changed, r;

        r = read_file(path, CONFIG_YAML_SIZE_MAX, /* follow= */ false, &text, &size);
        if (r < 0)
                return fail_to_read(reterr, r, path, CONFIG_YAML_SIZE_MAX);

        changed = config_yaml_edit(text, size, edits, n_edits, &new_text, &new_size, reterr);
        if (changed < 0)
                return fail_prefix(reterr, changed, "%s", path);

        /* Unchanged: an earlier call may have died between its rename and its fsync. */
        r = changed > 0 ? replace_file_durable(path, new_text, new_size) : fsync_parent(path);
        return r < 0 ? fail(reterr, r, "%s cannot be replaced: %s", path, strerror(-r)) : changed;
}
