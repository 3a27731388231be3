/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "alloc.h"

#define DIGEST_SIZE 32U
#define DIGEST_HEX_SIZE (2U * DIGEST_SIZE + 1U)
#define DIGEST_FILE_SIZE_MAX (64U * 1024U * 1024U)

/* SHA-256 as lowercase hexadecimal, NUL-terminated. 0 or a negative errno. */
void digest_bytes(const void *data, size_t size, char ret_hex[static DIGEST_HEX_SIZE]);
/* HMAC-SHA-256 of a text, in the same form. */
void digest_keyed(const void *key, size_t key_size, const char *text, char ret_hex[static DIGEST_HEX_SIZE]);
/* Hashes the next `size` bytes, or fewer if the file ends. Returns the number of bytes hashed, or a negative errno. */
ssize_t digest_next(int fd, size_t size, char ret_hex[static DIGEST_HEX_SIZE]) _must_check_;
/* Hashes a file from its offset to its end; -EFBIG after more than `max` bytes, as a file may grow while it is read. */
int digest_fd(int fd, size_t max, char ret_hex[static DIGEST_HEX_SIZE]) _must_check_;
/* Hashes a file; never blocks. Returns -EBADFD if it is not regular, -EFBIG above DIGEST_FILE_SIZE_MAX bytes. */
int digest_file(const char *path, char ret_hex[static DIGEST_HEX_SIZE]) _must_check_;

void hex_encode(const uint8_t *data, size_t size, char *ret_hex); /* 2 * size + 1 bytes */

/* Base64 with padding, as one line. The caller frees. */
char *base64_encode(const void *data, size_t size);
/* *ret has a NUL after its `size` bytes; the caller frees. -EINVAL where the text is not Base64. */
int base64_decode(const char *text, void **ret, size_t *ret_size) _must_check_;
