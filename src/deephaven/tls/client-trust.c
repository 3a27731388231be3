/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "client-trust.h"

#include <fcntl.h>

#include "basic/fs.h"
#include "basic/string-util.h"
#include "client-dates.h"

#define DIRECTORIES_MAX 4096U

typedef struct Comparison {
        bool done;
        char **lacking, **unpackaged;
} Comparison;

static void comparison_done(Comparison *c) {
        strv_free(c->lacking);
        strv_free(c->unpackaged);
}

static size_t count_verified(const Certificates *trust, char *const *chains) {
        size_t n = 0;

        STRV_FOREACH (pem, chains) {
                _cleanup_certificates_ Certificates chain = {};

                if (certificates_parse(*pem, &chain, NULL) >= 0 && chain.n > 0 &&
                    certificates_find_anchor(trust, &chain))
                        n++;
        }
        return n;
}

/* Returns whether the package has the directory, so that Deephaven may use it. Its processes do not use the root
 * client. */
static bool is_packaged(const DescribeDeephavenRequest *request, const char *name) {
        if (streq(name, "root"))
                return false;
        return strv_length(request->packaged) == 0 || strv_contains(request->packaged, name);
}

static void compare_directory(const char *dir, const char *name, const DescribeDeephavenRequest *request,
                              Comparison *serving, Comparison *coming) {
        _cleanup_certificates_ Certificates trust = {};
        _cleanup_free_ char *path = client_certificates_read(dir, name, "cacert", &trust);
        bool works, will_work;

        if (!path)
                return;

        /* A client works if it can use one member, but a renewal must not take any member away from it. */
        works = strv_length(request->serving) == 0 || count_verified(&trust, request->serving) > 0;
        will_work = count_verified(&trust, request->coming) == strv_length(request->coming);

        if (!is_packaged(request, name)) {
                if (works && !will_work)
                        strv_append(&coming->unpackaged, SHORT(name));
                return;
        }

        serving->done = strv_length(request->serving) > 0;
        coming->done = strv_length(request->coming) > 0;
        if (!works)
                strv_append(&serving->lacking, SHORT(name));
        if (!will_work)
                strv_append(&coming->lacking, SHORT(name));
}

static const CaCheck *make_result(const Comparison *c, Pool **pool) {
        CaCheck *result;

        if (!c->done)
                return NULL;

        result = pool_calloc(pool, 1, sizeof(CaCheck));
        *result = (CaCheck){ pool_texts(pool, c->lacking), pool_texts(pool, c->unpackaged) };
        return result;
}

void client_trust_check(const char *dir, const DescribeDeephavenRequest *request, DeephavenFacts *facts) {
        _cleanup_(comparison_done) Comparison serving = {}, coming = {};
        _cleanup_strv_ char **names = NULL;
        _cleanup_close_ int fd = -EBADF;

        if (strv_length(request->serving) + strv_length(request->coming) == 0)
                return;

        fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        if (fd < 0 || list_directory(fd, DIRECTORIES_MAX, &names) < 0)
                return;

        STRV_FOREACH (name, names)
                compare_directory(dir, *name, request, &serving, &coming);

        facts->serving_ca = make_result(&serving, &facts->pool);
        facts->coming_ca = make_result(&coming, &facts->pool);
}
