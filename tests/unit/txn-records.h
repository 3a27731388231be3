/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include "test-util.h"
#include "txn/txn-log.h"

/* Reads a JSON array that is written with single quotes. Invalid records are left out. */
static inline TxnRecords *records_of(const char *text) {
        TxnRecords *records = calloc(1, sizeof(TxnRecords));
        _cleanup_free_ char *quoted = strdup(text);
        _cleanup_json_ json_t *json = NULL;

        for (char *c = quoted; *c; c++)
                *c = *c == '\'' ? '"' : *c;
        json = json_loads(quoted, 0, NULL);
        assert_non_null(json);
        for (size_t i = 0; i < json_array_size(json); i++) {
                int r = txn_records_add(records, json_array_get(json, i));

                assert_true(r >= 0 || r == -EBADMSG);
        }
        return records;
}

static inline void assert_same_records(const TxnRecords *a, const TxnRecords *b) {
        assert_int_equal(a->n_items, b->n_items);
        for (size_t i = 0; i < a->n_items; i++) {
                _cleanup_json_ json_t *one = record_write(txn_record_type(), a->items + i),
                                      *other = record_write(txn_record_type(), b->items + i);

                assert_true(json_equal(one, other));
        }
}
