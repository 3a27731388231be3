/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* libyaml's marks count characters, not bytes, and do not count a byte order mark that its reader took off. So we take
 * it off ourselves, fix the encoding to UTF-8, and count lead bytes to get from characters to bytes.
 *
 * etcd reads the first document into maps, in which a later value replaces an earlier one. It turns the maps into JSON
 * with sorted keys, and reads that without regard to case. So do we: the keys keep their case until fold_keys(). */

#include "config-yaml-document.h"

#include <ctype.h>
#include <openssl/evp.h>
#include <strings.h>
#include <yaml.h>

#include "basic/string-util.h"
#include "config-yaml.h"

#define DEPTH_MAX 16U
#define VALUES_MAX 4096U
#define MERGE "<<"
#define IGNORED_MAX 8U

/* A mapping or sequence that we are in. */
typedef struct Level {
        json_t *container;
        json_t *lines; /* { KEY: its line } of the mapping's own keys, without those that came by "<<" */
        char *key;     /* read, its value still to come */
        size_t key_line;
        bool merges; /* that key is "<<" */
        char *anchor;
        size_t n_before; /* values before it */
} Level;

typedef struct Anchor {
        char *name;
        json_t *value;
        size_t n_values; /* in it, itself included */
        size_t entry;    /* whose value it is, where that is a scalar; SIZE_MAX otherwise */
} Anchor;

typedef struct Builder {
        YamlDocument *document;
        const char *text;
        size_t size, bom;
        size_t byte, character; /* the same place in the text, counted in both ways */
        Level levels[DEPTH_MAX];
        unsigned depth;
        Anchor *anchors;
        size_t n_anchors;
        size_t n_values; /* every alias counts as all that it stands for */
        size_t last_end; /* of the last event that has any text */
} Builder;

YamlDocument *yaml_document_free(YamlDocument *d) {
        if (!d)
                return NULL;
        for (size_t i = 0; i < d->n; i++) {
                free(d->entries[i].key);
                free(d->entries[i].anchor);
                json_decref(d->entries[i].anchored);
        }
        free(d->entries);
        json_decref(d->value);
        strv_free(d->ignored);
        free(d);
        return NULL;
}

static void builder_done(Builder *b) {
        for (unsigned i = 0; i < b->depth; i++) {
                json_decref(b->levels[i].container);
                json_decref(b->levels[i].lines);
                free(b->levels[i].key);
                free(b->levels[i].anchor);
        }
        for (size_t i = 0; i < b->n_anchors; i++) {
                free(b->anchors[i].name);
                json_decref(b->anchors[i].value);
        }
        free(b->anchors);
}

static bool is_continuation_at(const Builder *b, size_t byte) {
        return byte < b->size && ((unsigned char) b->text[byte] & 0xC0) == 0x80;
}

/* Marks hardly ever go back, so that the text is walked about once. */
static size_t byte_of(Builder *b, const yaml_mark_t *mark) {
        for (; b->character < mark->index && b->byte < b->size; b->character++)
                do
                        b->byte++;
                while (is_continuation_at(b, b->byte));
        for (; b->character > mark->index; b->character--)
                do
                        b->byte--;
                while (is_continuation_at(b, b->byte));
        return b->bom + b->byte;
}

static int bad_yaml(const yaml_mark_t *mark, const char *what, Error **reterr) {
        return fail(reterr, -EBADMSG, "line %zu, column %zu: %s", mark->line + 1, mark->column + 1, what);
}

static char quote_of(const yaml_event_t *event) {
        switch (event->type == YAML_SCALAR_EVENT ? event->data.scalar.style : YAML_ANY_SCALAR_STYLE) {
        case YAML_SINGLE_QUOTED_SCALAR_STYLE:
                return '\'';
        case YAML_DOUBLE_QUOTED_SCALAR_STYLE:
                return '"';
        case YAML_LITERAL_SCALAR_STYLE:
        case YAML_FOLDED_SCALAR_STYLE:
                return '|';
        default:
                return 0;
        }
}

/* Takes ownership of the text. */
static void note_ignored(Builder *b, char *owned_text) {
        _cleanup_free_ char *text = owned_text;

        if (strv_length(b->document->ignored) < IGNORED_MAX)
                strv_append(&b->document->ignored, text);
}

/* ---- values ---- */

/* Decodes a value with the tag !!binary, which etcd reads as a string. Returns NULL unless that is UTF-8. */
static json_t *decode_binary(const char *base64) {
        _cleanup_free_ char *digits = xcalloc(1, strlen(base64) + 1), *text = xcalloc(1, strlen(base64) + 1);
        size_t n = 0;

        for (const char *p = base64; *p; p++)
                if (*p != '\n' && *p != '\r')
                        digits[n++] = *p;
        if (EVP_DecodeBlock((unsigned char *) text, (unsigned char *) digits, (int) n) < 0)
                return NULL;
        return json_string(text);
}

static int read_scalar(const yaml_event_t *event, json_t **ret, Error **reterr) {
        static const char standard[] = "tag:yaml.org,2002:";
        const char *text = (const char *) event->data.scalar.value, *tag = (const char *) event->data.scalar.tag;
        const char *type = tag && strncmp(tag, standard, strlen(standard)) == 0 ? tag + strlen(standard) : "str";
        bool text_wanted, right;

        if (memchr(text, '\0', event->data.scalar.length))
                return bad_yaml(&event->start_mark, "a NUL character is not allowed", reterr);
        if (streq(type, "binary")) {
                *ret = decode_binary(text);
                return *ret ? 0 : bad_yaml(&event->start_mark, "write the value as text instead of !!binary", reterr);
        }

        text_wanted = tag ? !streq(type, "int") && !streq(type, "float") && !streq(type, "bool") && !streq(type, "null")
                          : quote_of(event) != 0;
        *ret = text_wanted ? json_string(text) : yaml_plain_value(text);

        right = !tag || text_wanted || (streq(type, "int") && json_is_integer(*ret)) ||
                (streq(type, "float") && json_is_number(*ret)) || (streq(type, "bool") && json_is_boolean(*ret)) ||
                (streq(type, "null") && json_is_null(*ret));
        return right ? 0 : bad_yaml(&event->start_mark, "the value does not match its tag", reterr);
}

static void add_anchor(Builder *b, const char *name, json_t *value, size_t n_values, size_t entry) {
        b->anchors = xreallocarray(b->anchors, b->n_anchors + 1, sizeof(Anchor));
        b->anchors[b->n_anchors++] = (Anchor){ xstrdup(name), json_incref(value), n_values, entry };
}

/* The value that an alias stands for, as a new reference. */
static int read_alias(Builder *b, const yaml_event_t *event, json_t **ret, Error **reterr) {
        const char *name = (const char *) event->data.alias.anchor;
        const Anchor *anchor = NULL;
        YamlEntry *entry;

        for (size_t i = b->n_anchors; i > 0 && !anchor; i--)
                if (streq(b->anchors[i - 1].name, name))
                        anchor = &b->anchors[i - 1];
        if (!anchor)
                return bad_yaml(&event->start_mark, "the alias refers to an undefined anchor", reterr);

        entry = anchor->entry < SIZE_MAX ? &b->document->entries[anchor->entry] : NULL;
        if (entry && !entry->anchor) {
                entry->anchor = xstrdup(name);
                entry->anchored = json_incref(anchor->value);
                entry->alias_start = byte_of(b, &event->start_mark);
                entry->alias_end = byte_of(b, &event->end_mark);
        }
        b->n_values += anchor->n_values - 1;
        *ret = json_incref(anchor->value);
        return 0;
}

/* ---- the case of keys ---- */

static json_t *fold_keys(json_t *value);

static json_t *fold_list(json_t *list) {
        _cleanup_json_ json_t *folded = json_array();
        json_t *item;
        size_t i;

        json_array_foreach (list, i, item)
                json_array_append_new(folded, fold_keys(item));
        return TAKE_PTR(folded);
}

/* Of keys that differ only in case, the last in the order of bytes counts. An empty value replaces nothing, and two
 * mappings are joined. */
static void fold_member(json_t *folded, const char *key, json_t *value) {
        _cleanup_json_ json_t *inner = fold_keys(value);
        _cleanup_free_ char *lower = xstrdup(key);
        json_t *present;

        for (char *p = lower; *p; p++)
                *p = (char) tolower((unsigned char) *p);

        present = json_object_get(folded, lower);
        if (present && json_is_null(inner))
                return;
        if (json_is_object(present) && json_is_object(inner))
                json_object_update(present, inner);
        else
                json_object_set(folded, lower, inner);
}

static int compare_keys(const void *a, const void *b) {
        return strcmp(*(const char *const *) a, *(const char *const *) b);
}

/* Returns a copy whose keys are in lower case, and in the order of the file. */
static json_t *fold_keys(json_t *value) {
        _cleanup_json_ json_t *folded = NULL;
        _cleanup_free_ const char **keys = NULL;
        const char *key;
        json_t *member;
        size_t n = 0;

        if (json_is_array(value))
                return fold_list(value);
        if (!json_is_object(value))
                return json_incref(value);

        folded = json_object();
        keys = xcalloc(json_object_size(value) + 1, sizeof(char *));

        json_object_foreach (value, key, member) {
                fold_member(folded, key, json_null());
                keys[n++] = key;
        }
        qsort(keys, n, sizeof(char *), compare_keys);

        for (size_t i = 0; i < n; i++)
                fold_member(folded, keys[i], json_object_get(value, keys[i]));
        return TAKE_PTR(folded);
}

/* ---- mappings ---- */

static void add_yaml_entry(Builder *b, const yaml_event_t *event, const char *key) {
        YamlDocument *d = b->document;

        d->entries = xreallocarray(d->entries, d->n + 1, sizeof(YamlEntry));
        d->entries[d->n] = (YamlEntry){ .key = xstrdup(key), .key_quote = quote_of(event) };
        d->entries[d->n].key_start = byte_of(b, &event->start_mark);
        d->entries[d->n].key_end = byte_of(b, &event->end_mark);
        d->n++;
}

static int take_key(Builder *b, const yaml_event_t *event, Error **reterr) {
        Level *level = &b->levels[b->depth - 1];
        _cleanup_json_ json_t *value = NULL;
        int r = 0;

        if (event->type == YAML_ALIAS_EVENT)
                r = read_alias(b, event, &value, reterr);
        else if (event->type == YAML_SCALAR_EVENT)
                value = json_string((const char *) event->data.scalar.value);
        if (r < 0)
                return r;
        if (!json_is_string(value) || strlen(json_string_value(value)) != json_string_length(value))
                return bad_yaml(&event->start_mark, "a key must be a word", reterr);
        if (event->type == YAML_SCALAR_EVENT && event->data.scalar.anchor)
                add_anchor(b, (const char *) event->data.scalar.anchor, value, 1, SIZE_MAX);

        level->key = xstrdup(json_string_value(value));
        level->key_line = event->start_mark.line + 1;
        level->merges = streq(level->key, MERGE) && quote_of(event) == 0;
        if (b->depth == 1)
                add_yaml_entry(b, event, level->key);
        return 0;
}

/* Contrary to YAML's rules, etcd lets a merged key replace one that stands before "<<". */
static int merge(Level *level, json_t *from, const yaml_mark_t *mark, Error **reterr) {
        if (!json_is_object(from))
                return bad_yaml(mark, "'<<' must be followed by a mapping, or a list of them", reterr);
        json_object_update(level->container, from);
        return 0;
}

/* In a list of mappings the first one counts. */
static int merge_all(Level *level, json_t *from, const yaml_mark_t *mark, Error **reterr) {
        if (!json_is_array(from))
                return merge(level, from, mark, reterr);

        for (size_t i = json_array_size(from); i > 0; i--) {
                int r = merge(level, json_array_get(from, i - 1), mark, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* Notes each earlier key of the mapping that is this one again, in any case, with another value. */
static void note_repetitions(Builder *b, Level *level, const char *key, const json_t *value) {
        const char *earlier;
        json_t *line;

        json_object_foreach (level->lines, earlier, line) {
                size_t first = (size_t) json_integer_value(line), second = level->key_line;
                bool second_counts = strcmp(key, earlier) >= 0;

                if (strcasecmp(earlier, key) != 0 || json_equal(json_object_get(level->container, earlier), value))
                        continue;

                /* An empty value replaces only that of the very same key. */
                if (!streq(key, earlier) && json_is_null(json_object_get(level->container, earlier)))
                        second_counts = true;
                if (!streq(key, earlier) && json_is_null(value))
                        second_counts = false;

                note_ignored(b, format("'%s' is set twice; etcd takes line %zu, and ignores line %zu", SHORT(key),
                                       second_counts ? second : first, second_counts ? first : second));
        }
        json_object_set_new(level->lines, key, json_integer((json_int_t) level->key_line));
}

/* A whole value goes to where it belongs. */
static int put_value(Builder *b, json_t *value, const yaml_mark_t *mark, Error **reterr) {
        Level *level = b->depth > 0 ? &b->levels[b->depth - 1] : NULL;
        _cleanup_free_ char *key = NULL;

        if (!level) {
                b->document->value = fold_keys(value);
                return 0;
        }
        if (json_is_array(level->container)) {
                json_array_append(level->container, value);
                return 0;
        }

        key = TAKE_PTR(level->key);
        if (level->merges)
                return merge_all(level, value, mark, reterr);

        note_repetitions(b, level, key, value);
        json_object_set(level->container, key, value);
        return 0;
}

/* ---- events ---- */

/* The entry whose value begins or ends, where it is one of the top mapping. */
static YamlEntry *current_entry(const Builder *b) {
        return b->depth == 1 ? &b->document->entries[b->document->n - 1] : NULL;
}

static int take_scalar(Builder *b, const yaml_event_t *event, Error **reterr) {
        const char *anchor = event->type == YAML_SCALAR_EVENT ? (const char *) event->data.scalar.anchor : NULL;
        YamlEntry *entry = current_entry(b);
        _cleanup_json_ json_t *value = NULL;
        int r;

        if (entry) {
                entry->scalar = true;
                entry->quote = quote_of(event);
                entry->end = byte_of(b, &event->end_mark);
        }
        b->document->open_block = quote_of(event) == '|' && b->size > 0 && !strchr("\r\n", b->text[b->size - 1]);

        r = event->type == YAML_ALIAS_EVENT ? read_alias(b, event, &value, reterr) : read_scalar(event, &value, reterr);
        if (r < 0)
                return r;
        if (anchor)
                add_anchor(b, anchor, value, 1, entry ? b->document->n - 1 : SIZE_MAX);
        return put_value(b, value, &event->start_mark, reterr);
}

static int open_level(Builder *b, const yaml_event_t *event, Error **reterr) {
        bool mapping = event->type == YAML_MAPPING_START_EVENT;
        const char *anchor =
                (const char *) (mapping ? event->data.mapping_start.anchor : event->data.sequence_start.anchor);
        Level *level;

        if (b->depth >= DEPTH_MAX)
                return bad_yaml(&event->start_mark, "values are nested too deeply", reterr);
        if (b->depth == 0) {
                b->document->flow = event->data.mapping_start.style == YAML_FLOW_MAPPING_STYLE;
                b->document->start = byte_of(b, &event->end_mark);
        }

        level = &b->levels[b->depth++];
        *level = (Level){
                .container = mapping ? json_object() : json_array(),
                .lines = json_object(),
                .anchor = copy_or_null(anchor),
                .n_before = b->n_values - 1,
        };
        return 0;
}

static int close_level(Builder *b, const yaml_event_t *event, Error **reterr) {
        Level *level = &b->levels[--b->depth];
        _cleanup_json_ json_t *value = level->container;
        _cleanup_free_ char *anchor = level->anchor;
        YamlEntry *entry = current_entry(b);

        json_decref(level->lines);
        if (b->depth == 0)
                b->document->end = byte_of(b, &event->start_mark);
        if (entry) /* The end of a block has no text, and its mark lies behind the comments of the next key. */
                entry->end = b->last_end;
        if (anchor)
                add_anchor(b, anchor, value, b->n_values - level->n_before, SIZE_MAX);
        return put_value(b, value, &event->start_mark, reterr);
}

static int take_value(Builder *b, const yaml_event_t *event, Error **reterr) {
        YamlEntry *entry = current_entry(b);
        int r;

        if (b->depth == 0 && event->type != YAML_MAPPING_START_EVENT)
                return bad_yaml(&event->start_mark, "the document must be a mapping of keys to values", reterr);
        if (entry)
                entry->start = byte_of(b, &event->start_mark);

        b->n_values++;
        r = event->type == YAML_SCALAR_EVENT || event->type == YAML_ALIAS_EVENT ? take_scalar(b, event, reterr)
                                                                                : open_level(b, event, reterr);
        if (r >= 0 && b->n_values > VALUES_MAX)
                return fail(reterr, -E2BIG, "more than %u values", VALUES_MAX);
        return r;
}

static int take_event(Builder *b, const yaml_event_t *event, Error **reterr) {
        const Level *level = b->depth > 0 ? &b->levels[b->depth - 1] : NULL;

        if (event->end_mark.index > event->start_mark.index)
                b->last_end = byte_of(b, &event->end_mark);

        switch (event->type) {
        case YAML_STREAM_START_EVENT:
        case YAML_STREAM_END_EVENT:
        case YAML_DOCUMENT_START_EVENT:
                return 0;
        case YAML_DOCUMENT_END_EVENT:
                if (!b->document->flow)
                        b->document->end = byte_of(b, &event->start_mark);
                return 0;
        case YAML_MAPPING_END_EVENT:
        case YAML_SEQUENCE_END_EVENT:
                return close_level(b, event, reterr);
        default:
                if (level && json_is_object(level->container) && !level->key)
                        return take_key(b, event, reterr);
                return take_value(b, event, reterr);
        }
}

/* etcd stops after the first document, so the rest need not even be YAML. */
static void note_second_document(Builder *b, yaml_parser_t *parser, size_t line) {
        for (;;) {
                _cleanup_(yaml_event_delete) yaml_event_t event = {};

                if (!yaml_parser_parse(parser, &event))
                        break;
                if (event.type == YAML_STREAM_END_EVENT)
                        return;
                if (event.type == YAML_MAPPING_START_EVENT || event.type == YAML_SEQUENCE_START_EVENT ||
                    (event.type == YAML_SCALAR_EVENT && event.data.scalar.length > 0))
                        break;
        }
        note_ignored(b, format("the document ends in line %zu, and etcd ignores the lines after it", line));
}

/* libyaml reports an invalid character only by its offset. */
static int bad_character(const Builder *b, const yaml_parser_t *parser, Error **reterr) {
        size_t line = 1;

        for (size_t i = 0; i < parser->problem_offset && i < b->size; i++)
                line += b->text[i] == '\n';
        return fail(reterr, -EBADMSG, "line %zu: %s", line, parser->problem);
}

static int build(Builder *b, yaml_parser_t *parser, Error **reterr) {
        for (;;) {
                _cleanup_(yaml_event_delete) yaml_event_t event = {};
                int r;

                if (!yaml_parser_parse(parser, &event)) {
                        if (parser->error == YAML_MEMORY_ERROR)
                                out_of_memory();
                        if (parser->error == YAML_READER_ERROR)
                                return bad_character(b, parser, reterr);
                        return bad_yaml(&parser->problem_mark, parser->problem ?: "invalid YAML", reterr);
                }

                r = take_event(b, &event, reterr);
                if (r < 0)
                        return r;
                if (event.type == YAML_DOCUMENT_END_EVENT) {
                        note_second_document(b, parser, event.start_mark.line + 1);
                        return 0;
                }
                if (event.type == YAML_STREAM_END_EVENT)
                        return fail(reterr, -EBADMSG, "the file has no keys");
        }
}

int yaml_document_parse(const char *text, size_t size, YamlDocument **ret, Error **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_(yaml_parser_delete) yaml_parser_t parser = {};
        size_t bom = size >= 3 ? bom_size(text) : 0;
        _cleanup_(builder_done) Builder b = { .text = text + bom, .size = size - bom, .bom = bom };
        int r;

        if (size > CONFIG_YAML_SIZE_MAX)
                return fail(reterr, -EFBIG, "larger than %u bytes", CONFIG_YAML_SIZE_MAX);
        d = xcalloc(1, sizeof(YamlDocument));
        if (!yaml_parser_initialize(&parser))
                out_of_memory();
        d->utf16 = size >= 2 && (memcmp(text, "\xFF\xFE", 2) == 0 || memcmp(text, "\xFE\xFF", 2) == 0);
        if (!d->utf16)
                yaml_parser_set_encoding(&parser, YAML_UTF8_ENCODING);
        yaml_parser_set_input_string(&parser, (const unsigned char *) b.text, b.size);

        b.document = d;
        r = build(&b, &parser, reterr);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(d);
        return 0;
}

const YamlEntry *yaml_document_find(const YamlDocument *d, const char *key) {
        const YamlEntry *found = NULL;

        for (size_t i = 0; i < d->n; i++)
                if (strcasecmp(d->entries[i].key, key) == 0 && (!found || strcmp(d->entries[i].key, found->key) >= 0))
                        found = &d->entries[i];
        return found;
}
