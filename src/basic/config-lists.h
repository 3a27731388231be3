/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The settings of dhetcd.conf(5) that may be repeated. Each *_add() appends the value of one line to a list, or returns
 * -EINVAL with the expected form in *ret_wrong. Of several items that apply, the last counts. */

/* HostName=: an item is "ADDRESS NAME". The lookup returns what ssh connects to, by default the address itself. */
int host_names_add(char ***list, const char *value, const char **ret_wrong);
const char *host_names_find(char *const *list, const char *address);

/* HostPort=: an item is "ADDRESS PORT". The lookup returns `usual` for a host without one. */
int host_ports_add(char ***list, const char *value, const char **ret_wrong);
unsigned host_ports_find(char *const *list, const char *address, unsigned usual);

/* Environment=: an item is "NAME=VALUE", without quotes. */
#define VARIABLE_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"
int assignments_add(char ***list, const char *value, const char **ret_wrong);

/* Answer=: an item is "TEXT => ANSWER". The lookup returns NULL if the question contains no item's text. */
#define ANSWER_FROM_FILE "file:"
#define ANSWER_FILE_SIZE_MAX 4096U
int answers_add(char ***list, const char *value, const char **ret_wrong);
const char *answers_find(char *const *list, const char *question);
/* Returns the ANSWER of an item. */
const char *answer_of(const char *item);
