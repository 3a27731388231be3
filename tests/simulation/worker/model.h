/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The connection to the model: one line of JSON per message, on standard output and standard input. */

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

/* Aborts if the simulation itself fails, so that the worker cannot mistake the failure for an injected fault. */
#define REQUIRE(condition) ((condition) ? (void) 0 : model_abort(__FILE__, __LINE__, #condition))
_Noreturn void model_abort(const char *file, int line, const char *condition);

/* Defines the replacement for a library function that meson.build passes to --wrap. */
#define WRAP(type, name, ...)                                                                                          \
        type __wrap_##name(__VA_ARGS__);                                                                               \
        __attribute__((used)) type __wrap_##name(__VA_ARGS__)

/* The simulated time, in microseconds. */
uint64_t model_now(void);
void model_advance(uint64_t usec);

/* Both functions consume the message. The caller releases the reply. */
void model_tell(json_t *message);
json_t *model_ask(json_t *message);

bool is_canceled(int cancel_fd);
