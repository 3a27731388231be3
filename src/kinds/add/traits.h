/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The options of every kind that adds nodes. */
/* clang-format off */
#define ADDITION_OPTIONS                                \
        { "wait", 'b' },                                \
        { "restart", 's', { "needed", "always" } },     \
        { "move-data-aside", 'b' },                     \
        { "require-odd", 'b' },                         \
        { "wait-timeout", 't' },                        \
        { "policy", 's', { "all", "keep" } },           \
        { "until", 's' },                               \
        { "window", 't' }
/* clang-format on */
