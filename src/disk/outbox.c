/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "outbox.h"

#include <glob.h>
#include <inttypes.h>

#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/json-util.h"
#include "basic/names.h"

#define OUTBOX_DIR DHETCD_STATE_DIR "/outbox"
#define OUTBOX_SPARE_DIR "/run/dhetcd/outbox"
#define BOTH_DIRS "{" OUTBOX_DIR "," OUTBOX_SPARE_DIR "}"
#define TEXT_SIZE_MAX (64U * 1024U)

DEFINE_RECORD(Notification, notification,
        FIELD(event),
        FIELD(host),
        FIELD(text),
        FIELD_LIST(appeared, finding_record, .empty = EMPTY_OMIT),
        FIELD_LIST(gone, finding_record, .empty = EMPTY_OMIT));

bool outbox_has_recipient(void) {
        _cleanup_(notify_conf_done) NotifyConf conf = {};

        return notify_conf_read(&conf) >= 0 && conf.has_recipient;
}

static int put_into(const char *dir, const char *name, const char *channel, const char *text) {
        _cleanup_free_ char *path = format("%s/%s.%s", dir, name, channel);
        int r;

        r = mkdir_durable(dir, 0700);
        if (r < 0)
                return r;

        return write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
}

static int put_for_channel(const char *name, const char *channel, const char *text, Error **reterr) {
        int r;

        if (put_into(OUTBOX_DIR, name, channel, text) >= 0)
                return 1;
        r = put_into(OUTBOX_SPARE_DIR, name, channel, text);
        if (r < 0)
                return fail(reterr, r, "neither " OUTBOX_DIR " nor " OUTBOX_SPARE_DIR " can be written: %s",
                            strerror(-r));
        return 1;
}

int outbox_put(const Notification *n, Error **reterr) {
        const bool resolved = n->n_gone > 0 && n->n_appeared == 0;
        _cleanup_free_ char *name = format("%" PRIu64 "-%s", now_real(), resolved ? "resolved" : n->event),
                            *chat = NULL, *text = NULL;
        _cleanup_json_ json_t *json = NULL;
        Notification signed_copy = *n;
        char host[256] = "";
        int r;

        if (!outbox_has_recipient())
                return 0;

        (void) gethostname(host, sizeof(host) - 1);
        signed_copy.host = host;

        /* A chat shows no field but the text. A mail gets the host in its subject. */
        chat = format("%.*s: %s", (int) strcspn(host, "."), host, n->text);

        signed_copy.text = text_make_valid(chat);
        json = notification_write(&signed_copy);
        r = json_encode(json, JSON_COMPACT, &text, reterr);
        if (r < 0)
                return r;

        r = put_for_channel(name, "mail", n->text, reterr);
        if (r < 0)
                return r;

        return put_for_channel(name, "webhook", text, reterr);
}

unsigned outbox_count_failed(void) {
        _cleanup_(globfree) glob_t found = {};

        return glob(BOTH_DIRS "/*.error", GLOB_BRACE, NULL, &found) == 0 ? (unsigned) found.gl_pathc : 0;
}

int outbox_withdraw(const char *event, Error **reterr) {
        _cleanup_free_ char *pattern = format(BOTH_DIRS "/*-%s.{mail,webhook}", event);
        _cleanup_(globfree) glob_t found = {};
        int result = 0;

        if (glob(pattern, GLOB_BRACE, NULL, &found) != 0)
                return 0;

        STRV_FOREACH (path, found.gl_pathv) {
                _cleanup_free_ char *error = format("%s.error", *path), *cause = NULL;

                (void) (read_file(error, TEXT_SIZE_MAX, /* follow= */ false, &cause, NULL) < 0);
                result = fail_also(reterr, result, -ECOMM, PLAIN(cause ?: "its delivery has not ended"));
                (void) (unlink_durable(error) < 0);
                (void) (unlink_durable(*path) < 0);
        }
        return result;
}
