/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* etcd's log: a line of it goes into our messages. */

#include "fuzz.h"

#include "basic/string-util.h"
#include "etcd/etcd-log.h"

static void check_words(char *taken) {
        _cleanup_free_ char *words = taken;

        MUST(!words || strlen(words) <= 300 + strlen("…"));
        for (const char *p = words; p && *p; p++)
                MUST((unsigned char) *p >= ' ' && *p != 0x7f);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        _cleanup_free_ char *text = strndup((const char *) data, size);
        _cleanup_strv_ char **lines = NULL;
        char *saved = NULL;

        for (char *line = strtok_r(text, "\n", &saved); line; line = strtok_r(NULL, "\n", &saved))
                strv_append(&lines, line);

        check_words(etcd_log_failure(lines));
        check_words(etcd_log_rejection(lines));
        check_words(etcd_log_tool_failure(lines));
        (void) etcd_log_has_applied_snapshot(lines);
        STRV_FOREACH (line, lines) {
                check_words(etcd_log_rejection_in(*line, (char[ADDRESS_MAX]){ 0 }));
                check_words(etcd_log_error_in(*line));
                (void) etcd_log_local_cluster_id(*line);
        }
        return 0;
}
