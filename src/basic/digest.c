/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "digest.h"

#include <fcntl.h>
#include <openssl/evp.h>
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

int digest_bytes(const void *data, size_t size, char ret_hex[static DIGEST_HEX_SIZE]) {
        uint8_t hash[DIGEST_SIZE];

        if (!EVP_Digest(data, size, hash, NULL, EVP_sha256(), NULL))
                return -ENOMEM;
        hex_encode(hash, sizeof(hash), ret_hex);
        return 0;
}

ssize_t digest_next(int fd, size_t size, char ret_hex[static DIGEST_HEX_SIZE]) {
        _cleanup_(EVP_MD_CTX_freep) EVP_MD_CTX *context = EVP_MD_CTX_new();
        uint8_t buffer[64 * 1024], hash[DIGEST_SIZE];
        size_t done = 0;

        if (!context || !EVP_DigestInit_ex(context, EVP_sha256(), NULL))
                return -ENOMEM;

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
                if (!EVP_DigestUpdate(context, buffer, (size_t) n))
                        return -ENOMEM;
                done += (size_t) n;
        }

        if (!EVP_DigestFinal_ex(context, hash, NULL))
                return -ENOMEM;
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
        unsigned char *text = size <= BASE64_SIZE_MAX ? malloc(size / 3 * 4 + 5) : NULL;

        if (text)
                text[EVP_EncodeBlock(text, data, (int) size)] = '\0';
        return (char *) text;
}

int base64_decode(const char *text, void **ret, size_t *ret_size) {
        size_t n = strlen(text);
        _cleanup_free_ unsigned char *data = NULL;
        int decoded;

        if (n % 4 != 0 || n > BASE64_SIZE_MAX)
                return -EINVAL;
        data = malloc(n / 4 * 3 + 1);
        if (!data)
                return -ENOMEM;
        decoded = EVP_DecodeBlock(data, (const unsigned char *) text, (int) n);
        if (decoded < 0)
                return -EINVAL;
        *ret_size = (size_t) decoded - (n > 0 && text[n - 1] == '=') - (n > 0 && text[n - 2] == '=');
        data[*ret_size] = '\0';
        *ret = TAKE_PTR(data);
        return 0;
}
