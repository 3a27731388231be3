/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* libyaml's marks count characters, not bytes, and do not count a byte order mark that its reader took off. So we take
 * it off ourselves, fix the encoding to UTF-8, and count lead bytes to get from characters to bytes. */

#include "config-yaml-document.h"

#include <ctype.h>
#include <yaml.h>

#include "basic/error.h"
#include "basic/string-util.h"
#include "config-yaml.h"

#define DEPTH_MAX 16U
#define VALUES_MAX 4096U
#define BOM "\xEF\xBB\xBF"
#define MERGE "<<"

DEFINE_CLEANUP(yaml_parser_t *, yaml_parser_delete)
DEFINE_CLEANUP(yaml_event_t *, yaml_event_delete)

/* A mapping or sequence that we are in. */
typedef struct Level {
        json_t *container;
        json_t *merged; /* the keys that came by "<<": the mapping's own ones, which follow, override them */
        char *key;      /* read, its value still to come */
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
        size_t documents;
        size_t last_end; /* of the last event that has any text */
} Builder;

YamlDocument *yaml_document_free(YamlDocument *d) {
        if (!d)
                return NULL;
        for (size_t i = 0; i < d->n; i++) {
                free(d->entries[i].key);
                free(d->entries[i].anchor);
        }
        free(d->entries);
        json_decref(d->value);
        free(d);
        return NULL;
}

static void builder_done(Builder *b) {
        for (unsigned i = 0; i < b->depth; i++) {
                json_decref(b->levels[i].container);
                json_decref(b->levels[i].merged);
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

static int bad_yaml(const yaml_mark_t *mark, const char *what, char **reterr) {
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

/* ---- values ---- */

static int read_scalar(const yaml_event_t *event, json_t **ret, char **reterr) {
        static const char standard[] = "tag:yaml.org,2002:";
        const char *text = (const char *) event->data.scalar.value, *tag = (const char *) event->data.scalar.tag;
        const char *type = tag && strncmp(tag, standard, strlen(standard)) == 0 ? tag + strlen(standard) : "str";
        bool text_wanted, right;

        if (memchr(text, '\0', event->data.scalar.length))
                return bad_yaml(&event->start_mark, "a NUL character is not allowed", reterr);
        if (streq(type, "binary"))
                return bad_yaml(&event->start_mark, "write the value as text instead of !!binary", reterr);

        text_wanted = tag ? !streq(type, "int") && !streq(type, "float") && !streq(type, "bool") && !streq(type, "null")
                          : quote_of(event) != 0;
        *ret = text_wanted ? json_string(text) : yaml_plain_value(text);
        if (!*ret)
                return -ENOMEM;

        right = !tag || text_wanted || (streq(type, "int") && json_is_integer(*ret)) ||
                (streq(type, "float") && json_is_number(*ret)) || (streq(type, "bool") && json_is_boolean(*ret)) ||
                (streq(type, "null") && json_is_null(*ret));
        return right ? 0 : bad_yaml(&event->start_mark, "the value does not match its tag", reterr);
}

static int add_anchor(Builder *b, const char *name, json_t *value, size_t n_values, size_t entry) {
        Anchor *grown = reallocarray(b->anchors, b->n_anchors + 1, sizeof(Anchor));
        char *copy = strdup(name);

        if (grown)
                b->anchors = grown;
        if (!grown || !copy) {
                free(copy);
                return -ENOMEM;
        }
        b->anchors[b->n_anchors++] = (Anchor){ copy, json_incref(value), n_values, entry };
        return 0;
}

/* The value that an alias stands for, as a new reference. */
static int read_alias(Builder *b, const yaml_event_t *event, json_t **ret, char **reterr) {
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
                entry->anchor = strdup(name);
                if (!entry->anchor)
                        return -ENOMEM;
                entry->alias_start = byte_of(b, &event->start_mark);
                entry->alias_end = byte_of(b, &event->end_mark);
        }
        b->n_values += anchor->n_values - 1;
        *ret = json_incref(anchor->value);
        return 0;
}

/* ---- mappings ---- */

static int add_yaml_entry(Builder *b, const yaml_event_t *event, const char *key) {
        YamlDocument *d = b->document;
        YamlEntry *grown = reallocarray(d->entries, d->n + 1, sizeof(YamlEntry));

        if (!grown)
                return -ENOMEM;
        d->entries = grown;
        d->entries[d->n] = (YamlEntry){ .key = strdup(key), .key_quote = quote_of(event) };
        if (!d->entries[d->n].key)
                return -ENOMEM;
        d->entries[d->n].key_start = byte_of(b, &event->start_mark);
        d->entries[d->n].key_end = byte_of(b, &event->end_mark);
        d->n++;
        return 0;
}

static int take_key(Builder *b, const yaml_event_t *event, char **reterr) {
        Level *level = &b->levels[b->depth - 1];
        _cleanup_json_ json_t *value = NULL;
        int r = 0;

        if (event->type == YAML_ALIAS_EVENT)
                r = read_alias(b, event, &value, reterr);
        else if (event->type == YAML_SCALAR_EVENT)
                value = json_string((const char *) event->data.scalar.value);
        if (r < 0)
                return r;
        if (event->type == YAML_SCALAR_EVENT && !value)
                return -ENOMEM;
        if (!json_is_string(value) || strlen(json_string_value(value)) != json_string_length(value))
                return bad_yaml(&event->start_mark, "a key must be a word", reterr);
        if (event->type == YAML_SCALAR_EVENT && event->data.scalar.anchor) {
                r = add_anchor(b, (const char *) event->data.scalar.anchor, value, 1, SIZE_MAX);
                if (r < 0)
                        return r;
        }

        level->key = strdup(json_string_value(value));
        if (!level->key)
                return -ENOMEM;
        for (char *p = level->key; *p; p++)
                *p = (char) tolower((unsigned char) *p);
        if (streq(level->key, MERGE)
                    ? json_object_get(level->merged, MERGE) != NULL
                    : json_object_get(level->container, level->key) && !json_object_get(level->merged, level->key))
                return fail(reterr, -EEXIST, "line %zu: the key '%s' appears twice; remove one of them",
                            event->start_mark.line + 1, level->key);
        return b->depth == 1 ? add_yaml_entry(b, event, level->key) : 0;
}

/* A key that stands before "<<" and comes with it, too, is refused: YAML takes the first one, etcd 3.5 the other. */
static int merge(Level *level, const json_t *from, const yaml_mark_t *mark, char **reterr) {
        const char *key;
        json_t *value;

        if (!json_is_object(from))
                return bad_yaml(mark, "'<<' must be followed by a mapping, or a list of them", reterr);
        json_object_foreach ((json_t *) from, key, value) {
                if (json_object_get(level->merged, key))
                        continue;
                if (json_object_get(level->container, key))
                        return fail(reterr, -EBADMSG,
                                    "line %zu: '<<' merges the key '%s', which is already set; move '<<' to the "
                                    "beginning of its mapping",
                                    mark->line + 1, key);
                if (json_object_set(level->container, key, value) < 0 ||
                    json_object_set_new(level->merged, key, json_true()) < 0)
                        return -ENOMEM;
        }
        return 0;
}

static int merge_all(Level *level, const json_t *from, const yaml_mark_t *mark, char **reterr) {
        int r = json_is_array(from) ? 0 : merge(level, from, mark, reterr);

        for (size_t i = 0; r >= 0 && i < json_array_size(from); i++)
                r = merge(level, json_array_get(from, i), mark, reterr);
        if (r >= 0 && json_object_set_new(level->merged, MERGE, json_true()) < 0)
                return -ENOMEM;
        return r;
}

/* A whole value goes to where it belongs. */
static int put_value(Builder *b, json_t *value, const yaml_mark_t *mark, char **reterr) {
        Level *level = b->depth > 0 ? &b->levels[b->depth - 1] : NULL;
        _cleanup_free_ char *key = NULL;

        if (!level) {
                b->document->value = json_incref(value);
                return 0;
        }
        if (json_is_array(level->container))
                return json_array_append(level->container, value) < 0 ? -ENOMEM : 0;

        key = TAKE_PTR(level->key);
        if (streq(key, MERGE))
                return merge_all(level, value, mark, reterr);
        (void) json_object_del(level->merged, key);
        return json_object_set(level->container, key, value) < 0 ? -ENOMEM : 0;
}

/* ---- events ---- */

/* The entry whose value begins or ends, where it is one of the top mapping. */
static YamlEntry *current_entry(const Builder *b) {
        return b->depth == 1 ? &b->document->entries[b->document->n - 1] : NULL;
}

static int take_scalar(Builder *b, const yaml_event_t *event, char **reterr) {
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
        if (r >= 0 && anchor)
                r = add_anchor(b, anchor, value, 1, entry ? b->document->n - 1 : SIZE_MAX);
        return r < 0 ? r : put_value(b, value, &event->start_mark, reterr);
}

static int open_level(Builder *b, const yaml_event_t *event, char **reterr) {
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
                .merged = json_object(),
                .anchor = copy_or_null(anchor),
                .n_before = b->n_values - 1,
        };
        return level->container && level->merged && (!anchor || level->anchor) ? 0 : -ENOMEM;
}

static int close_level(Builder *b, const yaml_event_t *event, char **reterr) {
        Level *level = &b->levels[--b->depth];
        _cleanup_json_ json_t *value = level->container;
        _cleanup_free_ char *anchor = level->anchor;
        YamlEntry *entry = current_entry(b);
        int r = 0;

        json_decref(level->merged);
        if (b->depth == 0)
                b->document->end = byte_of(b, &event->start_mark);
        if (entry) /* The end of a block has no text, and its mark lies behind the comments of the next key. */
                entry->end = b->last_end;
        if (anchor)
                r = add_anchor(b, anchor, value, b->n_values - level->n_before, SIZE_MAX);
        return r < 0 ? r : put_value(b, value, &event->start_mark, reterr);
}

static int take_value(Builder *b, const yaml_event_t *event, char **reterr) {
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

static int take_event(Builder *b, const yaml_event_t *event, char **reterr) {
        const Level *level = b->depth > 0 ? &b->levels[b->depth - 1] : NULL;

        if (event->end_mark.index > event->start_mark.index)
                b->last_end = byte_of(b, &event->end_mark);

        switch (event->type) {
        case YAML_STREAM_START_EVENT:
        case YAML_STREAM_END_EVENT:
                return 0;
        case YAML_DOCUMENT_START_EVENT:
                if (b->documents++ > 0)
                        return bad_yaml(&event->start_mark, "a second document is not allowed", reterr);
                return 0;
        case YAML_DOCUMENT_END_EVENT:
                if (!b->document->flow)
                        b->document->end =
                                event->data.document_end.implicit ? b->bom + b->size : byte_of(b, &event->start_mark);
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

static int build(Builder *b, yaml_parser_t *parser, char **reterr) {
        bool end = false;

        while (!end) {
                yaml_event_t event;
                _cleanup_(yaml_event_deletep) _unused_ yaml_event_t *owner = NULL;
                int r;

                if (!yaml_parser_parse(parser, &event)) {
                        if (parser->error == YAML_MEMORY_ERROR)
                                return -ENOMEM;
                        return bad_yaml(&parser->problem_mark, parser->problem ?: "invalid YAML", reterr);
                }
                owner = &event;

                r = take_event(b, &event, reterr);
                if (r < 0)
                        return r;
                end = event.type == YAML_STREAM_END_EVENT;
        }

        return b->document->value ? 0 : fail(reterr, -EBADMSG, "the file has no keys");
}

int yaml_document_parse(const char *text, size_t size, YamlDocument **ret, char **reterr) {
        _cleanup_(yaml_document_freep) YamlDocument *d = NULL;
        _cleanup_(yaml_parser_deletep) _unused_ yaml_parser_t *owner = NULL;
        size_t bom = size >= strlen(BOM) && memcmp(text, BOM, strlen(BOM)) == 0 ? strlen(BOM) : 0;
        _cleanup_(builder_done) Builder b = { .text = text + bom, .size = size - bom, .bom = bom };
        yaml_parser_t parser;
        int r;

        if (size > CONFIG_YAML_SIZE_MAX)
                return fail(reterr, -EFBIG, "larger than %u bytes", CONFIG_YAML_SIZE_MAX);
        d = calloc(1, sizeof(YamlDocument));
        if (!d || !yaml_parser_initialize(&parser))
                return -ENOMEM;
        owner = &parser;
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
        for (size_t i = 0; i < d->n; i++)
                if (streq(d->entries[i].key, key))
                        return &d->entries[i];
        return NULL;
}
