/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* An array of objects as a table. Cells have no control characters. Columns are as wide as their widest cell; where the
 * whole, with 60 columns of the last, is wider than the terminal, those that can be spared are left out; then lines
 * are cut. */

#include "cli.h"
#include "guidance/field.h"

#define TABLE_COLUMNS_MAX 12U

/* What an integer is. */
typedef enum CellFormat { CELL_NUMBER, CELL_BYTES, CELL_TIME, CELL_DAY, CELL_CLOCK, CELL_SPAN } CellFormat;

typedef struct Column {
        const char *title;
        const char *key; /* of the objects; what is not there, null or empty is "-", an array of strings is joined */
        CellFormat format;
        bool right;    /* numbers */
        bool spare;    /* may be left out */
        Colour colour; /* of cells that are no word with a colour of its own (word_colour()) */
} Column;

/* Prints the table; `width` 0 means unlimited. Uses colours if descriptor `fd` supports them. */
void table_print(const Column *columns, size_t n, const json_t *rows, FILE *f, int fd, size_t width, bool legend);

/* Prints the table to standard output as the options say. */
void table_show(const Column *columns, size_t n, const json_t *rows);

/* Returns at most `width` columns of the text, with "…" where something was cut, without control characters. */
char *text_cut(const char *text, size_t width);

/* Formats a size, such as "12.3M". */
void bytes_to_string(uint64_t bytes, char ret[static 16]);

/* "[#####     ]  48%", `width` columns; UTF-8 blocks where `blocks`. */
char *progress_bar(uint64_t done, uint64_t total, size_t width, bool blocks);

size_t terminal_width(int fd); /* 0: no terminal */
size_t terminal_height(int fd);

/* `f` is stdout or stderr. The width is $COLUMNS, else that of the terminal; a pipe has none. */
FieldLayout field_layout(FILE *f, size_t label_width);
