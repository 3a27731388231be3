/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* One HTTP request and its answer over a channel's connection; what is below gRPC. */

#include <curl/curl.h>

#include "grpc.h"

/* These versions of libcurl, RHEL 9's among them, lose the trailers of an answer that has a body, and so its status. */
#define CURL_LOSES_STATUS (LIBCURL_VERSION_NUM >= 0x074102 && LIBCURL_VERSION_NUM < 0x074d00) /* 7.65.2 to 7.76 */

typedef struct Transfer {
        const char *what; /* for messages */
        const char *path; /* with or without the first slash */
        struct curl_slist *headers;
        const uint8_t *body; /* NULL: a GET */
        size_t body_size;
        uint64_t deadline; /* CLOCK_BOOTTIME; the handlers may move it */
        int cancel_fd;
        bool stream; /* a long answer: its rate counts, not its latency */
        bool tls12;  /* a new connection, if one is made, is of TLS 1.2 */
        bool http1;  /* … and of HTTP/1.1 */

        /* A negative errno ends the transfer. The value has no blanks around it; headers and trailers are one. */
        int (*on_header)(const char *name, size_t name_length, const char *value, size_t length, void *userdata);
        int (*on_data)(const void *data, size_t size, void *userdata);
        void *userdata;

        bool answered; /* at least one header came */
        long http_status;
        int handler_error; /* of a handler that failed */
        unsigned chunks;   /* of the body, so far */
} Transfer;

int grpc_channel_transfer(GrpcChannel *ch, Transfer *t, Error **reterr) _must_check_;
void grpc_channel_disconnect(GrpcChannel *ch);

uint64_t deadline_after(uint64_t usec); /* from now; does not overflow */

/* Maps curl's code, the errno it saw (or 0) and its text to a negative errno. */
int curl_error_to_errno(CURLcode code, long os_errno, const char *text);
