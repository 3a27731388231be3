/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* A YAML document as the values that etcd reads, and where the top-level keys and their values are in the text. Private
 * to config-yaml. */

#include <stdbool.h>
#include <stddef.h>

#include "basic/error.h"
#include "basic/json-util.h"

/* A key of the top mapping. All positions are bytes of the whole text. */
typedef struct YamlEntry {
        char *key; /* as it is spelled; "<<" for a merge */
        char key_quote;
        size_t key_start, key_end;
        size_t start, end;             /* of the value with its tag and anchor; equal where there is none */
        bool scalar;                   /* or an alias */
        char quote;                    /* of a scalar: 0, '\'' or '"'; '|' for both block styles */
        char *anchor;                  /* of a scalar that is referred to; NULL otherwise */
        json_t *anchored;              /* that scalar */
        size_t alias_start, alias_end; /* the first place that refers to it */
} YamlEntry;

typedef struct YamlDocument {
        json_t *value; /* aliases and merges resolved, keys in lower case: etcd ignores their case */
        YamlEntry *entries;
        size_t n;
        char **ignored;    /* a sentence for each of the first places whose value etcd drops */
        bool utf16;        /* then no position is valid */
        bool flow;         /* the document is one {…} */
        size_t start, end; /* where the mapping's first and last byte may be: behind "{" and before "}" or "..." */
        bool open_block;   /* the last value is a block scalar, and the text ends without a line break: what were added
                            * there could become part of it */
} YamlDocument;

YamlDocument *yaml_document_free(YamlDocument *d);
DEFINE_CLEANUP(YamlDocument *, yaml_document_free)

/* Parses the first document, which must be a mapping whose keys are scalars. */
int yaml_document_parse(const char *text, size_t size, YamlDocument **ret, Error **reterr) _must_check_;

/* Returns the entry of this key that etcd takes, or NULL. It is borrowed. */
const YamlEntry *yaml_document_find(const YamlDocument *d, const char *key);

/* What etcd's YAML reader makes of a word without quotes: null, a boolean, a number or a string. Whole numbers are
 * integers however they are spelled (0x10, 1_000, 1e9). */
json_t *yaml_plain_value(const char *text);
