/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "digest.h"

#include <fcntl.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <string.h>
#include <sys/stat.h>

#define BASE64_SIZE_MAX (256U * 1024U * 1024U)

DEFINE_CLEANUP(EVP_MD_CTX *, EVP_MD_CTX_free)

void hex_encode(const uint8_t *data, size_t size, char *ret_hex) {
        static const char digits[] = "0123456789abcdef";

        for (size_t i = 0; i < size; i++) {
                ret_hex[2 * i] = digits[data[i] >> 4];
                ret_hex[2 * i + 1] = digits[data[i] & 15];
        }
        ret_hex[2 * size] = '\0';
}

/* Hashing fails only if memory runs out or OpenSSL is broken. No program can continue in either case. */
static void check_hashing(int success) {
        if (success)
                return;

        fprintf(stderr, "%s: OpenSSL cannot compute SHA-256\n", program_invocation_short_name);
        _exit(EXIT_FAILURE);
}

void digest_bytes(const void *data, size_t size, char ret_hex[static DIGEST_HEX_SIZE]) {
        uint8_t hash[DIGEST_SIZE];

        check_hashing(EVP_Digest(data, size, hash, NULL, EVP_sha256(), NULL));
        hex_encode(hash, sizeof(hash), ret_hex);
}

void digest_keyed(const void *key, size_t key_size, const char *text, char ret_hex[static DIGEST_HEX_SIZE]) {
        uint8_t hash[DIGEST_SIZE];

        check_hashing(HMAC(EVP_sha256(), key, (int) key_size, (const uint8_t *) text, strlen(text), hash, NULL) !=
                      NULL);
        hex_encode(hash, sizeof(hash), ret_hex);
}

ssize_t digest_next(int fd, size_t size, char ret_hex[static DIGEST_HEX_SIZE]) {
        _cleanup_(EVP_MD_CTX_freep) EVP_MD_CTX *context = check_alloc(EVP_MD_CTX_new());
        uint8_t buffer[64 * 1024], hash[DIGEST_SIZE];
        size_t done = 0;

        check_hashing(EVP_DigestInit_ex(context, EVP_sha256(), NULL));

        while (done < size) {
                size_t left = size - done;
                ssize_t n = read(fd, buffer, left < sizeof(buffer) ? left : sizeof(buffer));

                if (n < 0) {
                        if (errno == EINTR)
                                continue;
                        return -errno;
                }
                if (n == 0)
                        break;
                check_hashing(EVP_DigestUpdate(context, buffer, (size_t) n));
                done += (size_t) n;
        }

        check_hashing(EVP_DigestFinal_ex(context, hash, NULL));
        hex_encode(hash, sizeof(hash), ret_hex);
        return (ssize_t) done;
}

int digest_fd(int fd, size_t max, char ret_hex[static DIGEST_HEX_SIZE]) {
        ssize_t n = digest_next(fd, max + 1, ret_hex);

        return n < 0 ? (int) n : (size_t) n > max ? -EFBIG : 0;
}

int digest_file(const char *path, char ret_hex[static DIGEST_HEX_SIZE]) {
        _cleanup_close_ int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NOCTTY | O_NONBLOCK);
        struct stat st;

        if (fd < 0 || fstat(fd, &st) < 0)
                return -errno;
        if (!S_ISREG(st.st_mode))
                return S_ISDIR(st.st_mode) ? -EISDIR : -EBADFD;
        return digest_fd(fd, DIGEST_FILE_SIZE_MAX, ret_hex);
}

char *base64_encode(const void *data, size_t size) {
        unsigned char *text;

        if (size > BASE64_SIZE_MAX)
                return NULL;

        text = xmalloc(size / 3 * 4 + 5);
        text[EVP_EncodeBlock(text, data, (int) size)] = '\0';
        return (char *) text;
}

int base64_decode(const char *text, void **ret, size_t *ret_size) {
        size_t n = strlen(text);
        _cleanup_free_ unsigned char *data = NULL;
        int decoded;

        if (n % 4 != 0 || n > BASE64_SIZE_MAX)
                return -EINVAL;
        data = xmalloc(n / 4 * 3 + 1);
        decoded = EVP_DecodeBlock(data, (const unsigned char *) text, (int) n);
        if (decoded < 0)
                return -EINVAL;
        *ret_size = (size_t) decoded - (n > 0 && text[n - 1] == '=') - (n > 0 && text[n - 2] == '=');
        data[*ret_size] = '\0';
        *ret = TAKE_PTR(data);
        return 0;
}
