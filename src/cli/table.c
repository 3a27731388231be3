/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "table.h"

#include <sys/ioctl.h>

#include "basic/string-util.h"
#include "pager.h"

/* ---- text ---- */

static bool is_continuation(char c) {
        return ((unsigned char) c & 0xc0) == 0x80;
}

char *text_cut(const char *text, size_t width) {
        _cleanup_free_ char *copy = xstrdup(text);
        size_t n = 0;

        text_make_printable(copy);
        if (text_width(copy) <= width)
                return TAKE_PTR(copy);
        for (char *c = copy; *c; c++)
                if (!is_continuation(*c) && ++n == width) {
                        *c = '\0';
                        return format("%s…", copy);
                }
        copy[0] = '\0'; /* no column at all */
        return TAKE_PTR(copy);
}

void bytes_to_string(uint64_t bytes, char ret[static 16]) {
        static const char units[] = "BKMGT";
        double value = (double) bytes;
        size_t i = 0;

        for (; value >= 1024 && i < sizeof(units) - 2; i++)
                value /= 1024;
        (void) snprintf(ret, 16, i == 0 ? "%.0f%c" : "%.1f%c", value, units[i]);
}

char *progress_bar(uint64_t done, uint64_t total, size_t width, bool blocks) {
        size_t inner = width > 7 ? width - 7 : 0, full;
        unsigned percent;
        char *bar, *end;

        if (done > total)
                done = total;
        percent = total > 0 ? (unsigned) ((double) done * 100 / (double) total) : 0;
        full = inner * percent / 100;
        bar = end = xcalloc(1, inner * 3 + 16);
        *end++ = '[';
        for (size_t i = 0; i < inner; i++)
                end = stpcpy(end, i >= full ? " " : blocks ? "█" : "#");
        (void) snprintf(end, 8, "] %3u%%", percent);
        return bar;
}

/* ---- the terminal ---- */

static struct winsize terminal_size(int fd) {
        struct winsize size = {};

        fd = pager_terminal(fd);
        if (!isatty(fd) || ioctl(fd, TIOCGWINSZ, &size) < 0)
                return (struct winsize){};
        return size;
}

size_t terminal_width(int fd) {
        return terminal_size(fd).ws_col;
}

size_t terminal_height(int fd) {
        return terminal_size(fd).ws_row;
}

FieldLayout field_layout(FILE *f, size_t label_width) {
        long columns = strtol(getenv("COLUMNS") ?: "", NULL, 10);
        size_t width = terminal_width(f == stderr ? STDERR_FILENO : STDOUT_FILENO);

        return (FieldLayout){ f, label_width, columns > 0 ? (size_t) columns : width };
}

/* ---- the table ---- */

#define LAST_READABLE 60U /* of the last column, which is cut, before others are left out for it */

static char *integer_to_string(CellFormat format_, json_int_t value) {
        uint64_t n = value > 0 ? (uint64_t) value : 0;
        char text[32];

        switch (format_) {
        case CELL_BYTES:
                bytes_to_string(n, text);
                return xstrdup(text);
        case CELL_SPAN:
                span_to_string(n, text);
                return xstrdup(text);
        case CELL_TIME:
                return time_to_string(n, TIME_SHORT);
        case CELL_DAY:
                return time_to_string(n, TIME_DAY);
        case CELL_CLOCK:
                return time_to_string(n, TIME_CLOCK);
        default:
                return format("%" JSON_INTEGER_FORMAT, value);
        }
}

static char *cell_to_string(const Column *column, const json_t *row) {
        const json_t *v = json_object_get(row, column->key);
        char *text = json_is_integer(v) ? integer_to_string(column->format, json_integer_value(v))
                     : json_is_array(v) ? json_join(v, ",")
                                        : xstrdup(json_string_value(v) ?: "");

        if (!*text) {
                free(text);
                return xstrdup("-");
        }
        text_make_printable(text);
        return text;
}

/* Those of the headings, then those of the rows. */
static char **make_cells(const Column *columns, size_t n, const json_t *rows) {
        _cleanup_strv_ char **cells = NULL;

        for (size_t c = 0; c < n; c++)
                strv_append(&cells, columns[c].title);
        for (size_t i = 0; i < json_array_size(rows); i++)
                for (size_t c = 0; c < n; c++) {
                        _cleanup_free_ char *text = cell_to_string(columns + c, json_array_get(rows, i));

                        strv_append(&cells, text);
                }
        return TAKE_PTR(cells);
}

/* Each cell is padded on its left, so that a line that is cut never has spaces beyond `width`. */
static void print_row(const Column *columns, size_t n, char *const *cells, bool heading, const size_t *widths, FILE *f,
                      int fd, size_t width) {
        size_t used = 0, column_start = 0;

        for (size_t c = 0; c < n; c++) {
                _cleanup_free_ char *cut = NULL;
                size_t w = text_width(cells[c]), start = column_start + (columns[c].right ? widths[c] - w : 0);

                if (widths[c] == 0)
                        continue;
                if (width > 0 && start >= width)
                        break;

                cut = text_cut(cells[c], width > 0 ? width - start : w);
                fprintf(f, "%*s%s%s%s", (int) (start - used), "",
                        heading ? "" : colour_on(fd, word_colour(cells[c], columns[c].colour)), cut, colour_off(fd));
                used = start + w;
                column_start += widths[c] + 2;
        }
        fputc('\n', f);
}

void table_print(const Column *columns, size_t n, const json_t *rows, FILE *f, int fd, size_t width, bool legend) {
        size_t widths[TABLE_COLUMNS_MAX] = {}, sum = 0, first = legend ? 0 : n;
        _cleanup_strv_ char **cells = make_cells(columns, n, rows);

        for (size_t i = first; cells[i]; i++)
                widths[i % n] = text_width(cells[i]) > widths[i % n] ? text_width(cells[i]) : widths[i % n];
        for (size_t c = 0; c < n; c++)
                sum += widths[c] + 2;
        sum -= 2;
        if (widths[n - 1] > LAST_READABLE)
                sum -= widths[n - 1] - LAST_READABLE;
        for (size_t c = n; width > 0 && sum > width && c-- > 0;)
                if (columns[c].spare) {
                        sum -= widths[c] + 2;
                        widths[c] = 0;
                }
        for (size_t i = first; cells[i]; i += n)
                print_row(columns, n, cells + i, i == 0, widths, f, fd, width);
}

void table_show(const Column *columns, size_t n, const json_t *rows) {
        table_print(columns, n, rows, stdout, STDOUT_FILENO, terminal_width(STDOUT_FILENO), args.legend);
}
