/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Reads and writes a bare JSON array as a record that has a pool and one field, a list. */

#include "record.h"

int record_read_array(const RecordType *type, const json_t *array, void *ret, Error **reterr) _must_check_;
json_t *record_write_array(const RecordType *type, const void *record);
