/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "endpoints.h"

#include <assert.h>

#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define BLANKS " \t\r"
#define SEPARATORS ",\n" BLANKS
#define SCHEME "https://"

/* An entry, as offsets into the text. */
typedef struct Entry {
        size_t start, end;
} Entry;

/* Moves to the entry behind *e; begin with an empty one. */
static bool next_entry(const char *text, Entry *e) {
        size_t at = e->end;

        for (;;) {
                at += strspn(text + at, SEPARATORS);
                /* Files that were joined have a byte order mark in the middle. */
                if (bom_size(text + at) > 0)
                        at += bom_size(text + at);
                else if (text[at] == '#')
                        at += strcspn(text + at, "\n");
                else
                        break;
        }
        if (text[at] == '\0')
                return false;
        *e = (Entry){ at, at + strcspn(text + at, SEPARATORS) };
        return true;
}

static int entry_url(const char *text, const Entry *e, char **ret) {
        _cleanup_free_ char *word = xstrndup(text + e->start, e->end - e->start);

        return url_from_endpoint(word, ret);
}

int endpoints_split(const char *text, char ***ret) {
        _cleanup_strv_ char **urls = NULL;
        int invalid = 0, r;

        assert(text);

        for (Entry e = {}; next_entry(text, &e);) {
                _cleanup_free_ char *url = NULL;

                r = entry_url(text, &e, &url);
                if (r < 0) {
                        invalid++;
                        continue;
                }
                strv_append(&urls, url);
        }

        *ret = TAKE_PTR(urls);
        return invalid;
}

char *endpoints_separator(const char *text) {
        Entry first = {}, second;

        if (!next_entry(text, &first))
                return NULL;
        second = first;
        if (!next_entry(text, &second) || first.end + strspn(text + first.end, SEPARATORS) != second.start)
                return NULL;
        return xstrndup(text + first.end, second.start - first.end);
}

void endpoints_append(char **text, const char *url, const char *separator) {
        _cleanup_free_ char *own = endpoints_separator(*text);
        const char *old = *text, *newline = strstr(old, "\r\n") ? "\r\n" : "\n";
        Entry last = {};
        size_t at;
        char *longer;

        assert(strncmp(url, SCHEME, strlen(SCHEME)) == 0);

        while (next_entry(old, &last))
                ;
        if (own)
                separator = own;
        else if (streq(separator, "\n") || strchr(old, '#'))
                separator = newline;

        if (last.end == 0) {
                bool open_line = *old && old[strlen(old) - 1] != '\n';

                longer = format("%s%s%s%s", old, open_line ? newline : "", url, newline);
        } else {
                if (!memmem(old + last.start, last.end - last.start, "://", 3))
                        url += strlen(SCHEME);
                at = last.end;
                /* A comment stays with the entry of its line. */
                if (strchr(separator, '\n') && old[at + strspn(old + at, BLANKS)] == '#') {
                        at += strcspn(old + at, "\n");
                        if (old[at] == '\n' && old[at - 1] == '\r')
                                at--;
                }
                longer = format("%.*s%s%s%s", (int) at, old, separator, url, old + at);
        }

        free(*text);
        *text = longer;
}

/* Widens an entry by the separator that goes with it: the one behind it, or for the last entry the one before it. */
static Entry with_separator(const char *text, Entry e, size_t previous_end) {
        size_t behind = e.end + strspn(text + e.end, SEPARATORS), before = e.start;

        if (text[behind] != '\0' && text[behind] != '#')
                return (Entry){ e.start, behind };
        while (before > previous_end && strchr(SEPARATORS, text[before - 1]))
                before--;
        if (previous_end > 0 && before == previous_end)
                return (Entry){ before, e.end };
        return (Entry){ e.start, behind };
}

void endpoints_remove(char *text, bool (*drop)(const char *url, const void *userdata), const void *userdata) {
        size_t previous_end = 0;

        for (Entry e = {}; next_entry(text, &e);) {
                _cleanup_free_ char *url = NULL;
                int r = entry_url(text, &e, &url);

                if (r < 0 || !drop(url, userdata)) {
                        previous_end = e.end;
                        continue;
                }
                e = with_separator(text, e, previous_end);
                memmove(text + e.start, text + e.end, strlen(text + e.end) + 1);
                e.end = e.start;
        }
}

int root_client_endpoints(char ***ret, Error **reterr) {
        static const char path[] = DH_ROOT_CLIENT_DIR "/endpoints";
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        _cleanup_strv_ char **endpoints = NULL;
        int r;

        r = untrusted_path_read(path, ENDPOINTS_SIZE_MAX, &text, NULL, &why);
        if (r < 0)
                return fail(
                        reterr, r, "this host has no usable etcd root client: %s", CAUSE(why, r),
                        r == -ENOENT
                                ? advise_text("Start the job on a host that has it, usually a node with an etcd member")
                                : NULL);
        endpoints_split(text, &endpoints);
        if (!endpoints)
                return fail(reterr, -EBADMSG, "%s names no endpoint https://HOST:PORT", path);
        *ret = TAKE_PTR(endpoints);
        return 0;
}
