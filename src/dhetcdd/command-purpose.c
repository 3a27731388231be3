/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "command-purpose.h"

#include <strings.h>

#include "basic/string-util.h"

#define PURPOSE_SHOWN_MAX 100U /* a longer purpose is omitted, since the job's text has it */
#define SEPARATORS " ,;.:"

/* Returns the length without the last word if that is one of `words`, and otherwise `length`. */
static size_t drop_word(const char *text, size_t length, const char *const *words) {
        size_t start = length;

        while (start > 0 && text[start - 1] != ' ')
                start--;

        for (; *words; words++) {
                if (strlen(*words) != length - start || strncasecmp(text + start, *words, length - start) != 0)
                        continue;

                while (start > 0 && strchr(SEPARATORS, text[start - 1]))
                        start--;
                return start;
        }
        return length;
}

int command_purpose_length(const char *purpose) {
        static const char *const before[] = { "first", "then", "and", "or", "so", NULL };
        static const char *const verbs[] = { "run", "see", "try", "use", "is", NULL };
        static const char *const after[] = { "here", "there", "instead", NULL };
        size_t length, verb_end, shorter;

        if (!purpose || strlen(purpose) > PURPOSE_SHOWN_MAX)
                return 0;

        length = strlen(purpose);
        verb_end = drop_word(purpose, length, after);
        shorter = drop_word(purpose, verb_end, verbs);
        if (shorter < verb_end) {
                length = shorter;
                if (purpose[length] == ' ') /* otherwise the verb has begun its clause */
                        length = drop_word(purpose, length, before);
        }

        /* A single word, such as "compare", tells nothing that the command does not. */
        return memchr(purpose, ' ', length) ? (int) length : 0;
}
