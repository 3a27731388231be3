/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* authorized_keys, which belongs to the account that other hosts log in as. */

#include "fuzz.h"

#include "disk/login-keys.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
        static const LoginKey key = { "10.128.1.150", "ssh-ed25519 AAAA", "10.128.1.150,10.128.1.200", 2 };
        _cleanup_free_ char *text = strndup((const char *) data, size), *with = NULL, *without = NULL;
        _cleanup_(login_keys_done) LoginKeys before = {}, added = {}, left = {};
        const LoginKey *found;

        free(login_keys_find_named(text, "dh2"));
        if (login_keys_parse(text, &before) < 0)
                return 0;

        MUST(login_keys_replace(text, key.address, NULL, &without) >= 0 && login_keys_parse(without, &left) >= 0);
        MUST(!login_keys_find(&left, key.address));
        MUST(login_keys_find_line(text, key.address, NULL) > 0 || !login_keys_find(&before, key.address));
        MUST(streq(without, text) == !login_keys_find(&before, key.address));

        /* The new line follows all others, and reads back as the same key. */
        MUST(login_keys_replace(text, key.address, &key, &with) >= 0 && strncmp(with, without, strlen(without)) == 0);
        if (login_keys_parse(with, &added) < 0)
                return 0;

        found = login_keys_find(&added, key.address);
        MUST(found && streq(found->key, key.key) && streq(found->from, key.from) && found->new_after == key.new_after);
        return 0;
}
