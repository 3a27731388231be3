/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* Notifications wait as files until contrib/notify/dhetcd-notify has delivered them: NAME.mail is a text whose first
 * line is the subject, and NAME.webhook is JSON. FILE.error has the cause of the last failed delivery. A NAME that
 * ends in "-resolved" needs nobody's attention, and with "-warning-" in it the subject is not cut. */

#include "notify-conf.h"
#include "protocol/finding.h"

#define OUTBOX_UNIT "dhetcd-outbox.service" /* delivers all that waits */

typedef struct Notification {
        Pool *pool;
        const char *event;
        const char *host; /* outbox_put() sets it */
        const char *text;
        FindingRecord *appeared, *gone;
        size_t n_appeared, n_gone;
} Notification;
DECLARE_RECORD(Notification, notification);

/* Returns whether notify.conf names a recipient. */
bool outbox_has_recipient(void);

/* Returns 1, or 0 if there is no recipient. On a full disk the files are kept in /run. */
int outbox_put(const Notification *n, Error **reterr) _must_check_;

unsigned outbox_count_failed(void);

/* Removes the waiting messages of an event. If there were any, returns -ECOMM with the causes. */
int outbox_withdraw(const char *event, Error **reterr) _must_check_;
