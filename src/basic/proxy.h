/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* etcd, like any Go program, connects to other members through the proxy that HTTPS_PROXY names, unless NO_PROXY names
 * the member. */

/* Returns NULL if the environment sets no proxy, and otherwise its NO_PROXY, which may be empty. Of several assignments
 * to a variable, the last one counts. The proxy itself is not returned, because its URL may contain a password. */
const char *proxy_find_exempt(char *const *environment);
