/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "cluster-cnf.h"

#include <assert.h>
#include <stdarg.h>
#include <strings.h>

#include "basic/advice.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"

#define LINES_MAX 5000U
#define FINDINGS_MAX 100U
#define COUNT_KEY "DH_NODE_COUNT"
#define NODE_PREFIX "DH_NODE_"

static const char capitals[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";
static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

/* Returns the value without the backslashes that a shell removes, or NULL if the shell would expand it. */
static char *unescape(const char *value, char quote) {
        _cleanup_free_ char *literal = xstrdup(value);
        char *end = literal;

        if (quote == '\'')
                return TAKE_PTR(literal);

        for (const char *p = value; *p; p++) {
                if (*p == '`' || (*p == '$' && p[1]))
                        return NULL;
                if (*p == '\\' && p[1] && (!quote || strchr("\\$\"`", p[1])))
                        p++;
                *end++ = *p;
        }
        *end = '\0';
        return TAKE_PTR(literal);
}

ClusterCnf *cluster_cnf_free(ClusterCnf *c) {
        if (!c)
                return NULL;
        for (size_t i = 0; i < c->n_entries; i++) {
                free(c->entries[i].key);
                free(c->entries[i].value);
                free(c->entries[i].literal);
        }
        for (size_t i = 0; i < c->n_findings; i++)
                free(c->findings[i].text);
        free(c->text);
        free(c->entries);
        free(c->findings);
        free(c);
        return NULL;
}

static void _printf_(4, 5) find(ClusterCnf *c, bool error, size_t line, const char *text, ...) {
        va_list ap;

        /* However many warnings there are, the first error is kept. */
        if (c->n_findings >= FINDINGS_MAX && (!error || cluster_cnf_error(c)))
                return;
        c->findings = xreallocarray(c->findings, c->n_findings + 1, sizeof(CnfFinding));
        va_start(ap, text);
        c->findings[c->n_findings++] =
                (CnfFinding){ .error = error, .line = line, .text = text_make_valid(format_args(text, ap)) };
        va_end(ap);
}

const CnfFinding *cluster_cnf_error(const ClusterCnf *c) {
        for (size_t i = 0; i < c->n_findings; i++)
                if (c->findings[i].error)
                        return c->findings + i;
        return NULL;
}

/* An error that a sed script corrects in the whole file: it is reported for its first line only. */
static void find_correctable(ClusterCnf *c, size_t line, const char *sed, const char *text) {
        size_t before = c->n_findings;

        for (size_t i = 0; i < c->n_findings; i++)
                if (streq(c->findings[i].sed, sed))
                        return;
        find(c, true, line, "%s", text);
        if (c->n_findings > before)
                c->findings[before].sed = sed;
}

Error *cnf_finding_describe(const CnfFinding *finding, const char *path) {
        char line[32] = "";

        if (finding->line > 0)
                (void) snprintf(line, sizeof(line), "line %zu: ", finding->line);
        if (finding->sed)
                return error_new("%s%s", line, finding->text, advise("Run", "sed -i '%s' '%s'", finding->sed, path));
        return error_new("%s%s", line, finding->text);
}

/* ---- one line ---- */

/* For DH_NODE_12_ROLE_ETCD, returns 12 and sets *ret_suffix to ROLE_ETCD. Returns 0 for other keys, -EINVAL for a
 * malformed node key. */
static int split_node_key(const char *key, const char **ret_suffix) {
        const char *p = key + strlen(NODE_PREFIX);
        size_t digits;

        if (strncmp(key, NODE_PREFIX, strlen(NODE_PREFIX)) != 0)
                return 0;
        digits = strspn(p, "0123456789");
        if (digits == 0)
                return 0;
        if (digits > 3 || *p == '0' || p[digits] != '_' || p[digits + 1] == '\0' || p[strspn(p, capitals)] != '\0')
                return -EINVAL;
        *ret_suffix = p + digits + 1;
        return (int) strtoul(p, NULL, 10);
}

/* A quoted or bare value as bash would end it; what may follow is blank or a comment. NULL: it does not end so. */
static char *parse_cnf_value(const char *text, char *ret_quote) {
        const char *end;

        *ret_quote = *text == '"' || *text == '\'' ? *text : '\0';
        if (*ret_quote) {
                for (end = ++text; *end && *end != *ret_quote; end++)
                        if (*end == '\\' && *ret_quote == '"' && end[1])
                                end++;
                if (!*end)
                        return NULL;
                return end[1] && !strchr(" \t\r\n", end[1]) ? NULL : xstrndup(text, (size_t) (end - text));
        }
        end = text + strcspn(text, " \t\r\n\"'");
        return *end == '"' || *end == '\'' || (end > text && end[-1] == '\\') ? NULL
                                                                              : xstrndup(text, (size_t) (end - text));
}

/* What follows a value: nothing, or a comment. */
static bool ends_well(const char *value, char quote) {
        const char *rest = value;

        if (quote)
                for (rest = value + 1; *rest != quote; rest++)
                        rest += *rest == '\\' && quote == '"';
        rest += strcspn(rest, " \t\r\n");
        rest += strspn(rest, " \t\r\n");
        return *rest == '\0' || *rest == '#';
}

/* `e` without its key; its value is taken over. */
static void add_cnf_entry(ClusterCnf *c, CnfEntry e, const char *key, size_t key_size) {
        int n;

        c->entries = xreallocarray(c->entries, c->n_entries + 1, sizeof(CnfEntry));
        e.key = xstrndup(key, key_size);
        if (streq(e.key, COUNT_KEY) && c->generated_line == 0) {
                c->generated = e.line_start;
                c->generated_line = e.line;
        }
        e.generated = c->generated_line > 0;
        n = split_node_key(e.key, &e.suffix);
        e.node = n > 0 ? (unsigned) n : 0;
        c->entries[c->n_entries++] = e;
        if (n < 0)
                find(c, !e.generated, e.line,
                     "%s is not of the form DH_NODE_n_…, with n from 1 to %u and no leading zeros", e.key,
                     CNF_NODES_MAX);
}

/* Moves *text behind what editors and habits put before a key, and reports it. The rest of the line is still read, so
 * that its node is known. */
static void skip_line_prefix(ClusterCnf *c, size_t number, const char **text) {
        const char *key;

        if (number == 1 && bom_size(*text) > 0) {
                *text += bom_size(*text);
                find_correctable(c, number, "1s/^\\xEF\\xBB\\xBF//",
                                 "the file begins with a byte order mark, which the installer's scripts take for "
                                 "part of a command");
        }
        *text += strspn(*text, " \t");
        if (strncmp(*text, "export", 6) != 0 || strspn(*text + 6, " \t") == 0)
                return;

        key = *text + 6 + strspn(*text + 6, " \t");
        if (key[strspn(key, letters)] != '=')
                return;
        *text = key;
        if (c->generated_line > 0) /* The jar does not read what it has generated. */
                return;
        if (strncmp(key, NODE_PREFIX, strlen(NODE_PREFIX)) == 0) {
                find_correctable(c, number, "s/^[[:blank:]]*export[[:blank:]][[:blank:]]*DH_NODE_/DH_NODE_/",
                                 "the installer does not allow \"export\": its jar would miss this node's key");
                return;
        }
        find(c, false, number, "the installer does not allow \"export\": its jar would miss this key");
}

static bool has_node(const ClusterCnf *c, unsigned node) {
        for (size_t i = 0; i < c->n_entries; i++)
                if (c->entries[i].node == node && !c->entries[i].generated)
                        return true;
        return false;
}

/* The generated part may contain any shell syntax, such as arrays and values of several lines. Only a line that starts
 * with the key of an unknown node is checked there, because an operator may have appended it. */
static bool is_from_generator(const ClusterCnf *c, const char *text) {
        unsigned long node;

        if (c->generated_line == 0)
                return false;
        if (strncasecmp(text, NODE_PREFIX, strlen(NODE_PREFIX)) != 0)
                return true;

        node = strtoul(text + strlen(NODE_PREFIX), NULL, 10);
        return node == 0 || has_node(c, (unsigned) node);
}

static bool is_plain_assignment(const char *text) {
        size_t key_size = strspn(text, capitals);
        _cleanup_free_ char *value = NULL;
        char quote;

        if (key_size == 0 || strchr("0123456789", *text) || text[key_size] != '=')
                return false;

        value = parse_cnf_value(text + key_size + 1, &quote);
        return value && ends_well(text + key_size + 1, quote);
}

/* `line` ends with its line break; behind it is a NUL just now. */
static void parse_cnf_line(ClusterCnf *c, size_t number, const char *line) {
        const char *text = line, *carriage_return = strchr(line, '\r');
        char quote = '\0', *value;
        size_t key_size;

        for (const char *p = line; *p; p++)
                if (((unsigned char) *p < ' ' && !strchr("\t\r\n", *p)) || *p == 0x7f) {
                        find(c, true, number, "it contains a control character");
                        return;
                }
        skip_line_prefix(c, number, &text);

        /* Java ends a line at a carriage return, bash does not. */
        if (carriage_return && carriage_return[1] != '\n' && carriage_return[1] != '\0') {
                find_correctable(c, number, "s/\\r$//; s/\\r/\\n/g",
                                 "a carriage return alone does not end a line for the installer's scripts");
                return;
        }
        if (*text == '#')
                return;
        if (carriage_return)
                find_correctable(c, number, "s/\\r$//",
                                 "the line ends with CRLF, as on Windows: the installer's scripts take the "
                                 "carriage return for part of a value");
        if (text[strspn(text, "\r\n")] == '\0')
                return;
        if (is_from_generator(c, text) && !is_plain_assignment(text))
                return;

        key_size = strspn(text, letters);
        if (key_size == 0 || text[key_size] != '=' || (*text >= '0' && *text <= '9')) {
                if (strstr(text, NODE_PREFIX))
                        find(c, true, number,
                             "a node's key must be written as KEY=value, with nothing before the key and no "
                             "space around \"=\"; a comment begins with \"#\"");
                else
                        find(c, false, number, "it is neither a comment nor KEY=value, and is kept unchanged");
                return;
        }
        if (strncasecmp(text, NODE_PREFIX, strlen(NODE_PREFIX)) == 0 &&
            strncmp(text, NODE_PREFIX, strlen(NODE_PREFIX)) != 0) {
                find(c, true, number, "%.*s must be written in capitals", (int) key_size, text);
                return;
        }

        value = parse_cnf_value(text + key_size + 1, &quote);
        if (!value) {
                find(c, true, number, "the value of %.*s does not end in this line, or is only partly quoted",
                     (int) key_size, text);
                return;
        }
        if (!ends_well(text + key_size + 1, quote)) {
                free(value);
                find(c, true, number, "the value of %.*s is followed by more text; put it in quotes", (int) key_size,
                     text);
                return;
        }
        add_cnf_entry(c,
                      (CnfEntry){ .line = number,
                                  .line_start = (size_t) (line - c->text),
                                  .key_start = (size_t) (text - c->text),
                                  .start = (size_t) (text - c->text) + key_size + 1 + (quote != '\0'),
                                  .next_line = (size_t) (line - c->text) + strlen(line),
                                  .value = value,
                                  .literal = unescape(value, quote),
                                  .quote = quote },
                      text, key_size);
}

static int parse_cnf_lines(ClusterCnf *c, Error **reterr) {
        size_t lines = 0;

        for (char *line = c->text, *next; *line; line = next) {
                char *newline = strchr(line, '\n'), saved;

                next = newline ? newline + 1 : line + strlen(line);
                if (++lines > LINES_MAX)
                        return fail(reterr, -EINVAL, "it has more than %u lines", LINES_MAX);
                saved = *next;
                *next = '\0';
                parse_cnf_line(c, lines, line);
                *next = saved;
        }
        return 0;
}

/* ---- the nodes ---- */

const CnfEntry *cluster_cnf_find(const ClusterCnf *c, unsigned node, const char *suffix) {
        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;

                if (e->node == node && !e->generated && streq(e->suffix, suffix))
                        return e;
        }
        return NULL;
}

const char *cluster_cnf_value(const ClusterCnf *c, unsigned node, const char *suffix) {
        const CnfEntry *e = cluster_cnf_find(c, node, suffix);

        return e && *e->value ? e->value : NULL;
}

const char *cluster_cnf_domain(const ClusterCnf *c) {
        const char *domain = "";

        for (size_t i = 0; i < c->n_entries; i++)
                if (!c->entries[i].generated && streq(c->entries[i].key, "DH_DOMAIN_ROOT"))
                        domain = c->entries[i].value;
        domain += strspn(domain, ".");
        return *domain ? domain : NULL;
}

const char *cluster_cnf_host(const ClusterCnf *c, unsigned node) {
        const char *const keys[] = { streq(c->host_key, "NAME") ? NULL : c->host_key, "HOST", "NAME", "ADDRESS" };

        for (size_t i = 0; i < ELEMENTSOF(keys); i++) {
                const char *value = keys[i] ? cluster_cnf_value(c, node, keys[i]) : NULL;

                if (value)
                        return value;
        }
        return NULL;
}

bool cluster_cnf_is_etcd(const ClusterCnf *c, unsigned node) {
        const CnfEntry *e = cluster_cnf_find(c, node, "ROLE_ETCD");

        return e && streq(e->value, "true");
}

/* Every node has it, each with another value, and none is a role's or a number. */
static bool names_hosts(const ClusterCnf *c, const char *suffix) {
        const char *hosts[CNF_NODES_MAX + 1] = {};

        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;

                if (e->node > 0 && !e->generated && streq(e->suffix, suffix))
                        hosts[e->node] = e->value;
        }
        for (unsigned n = 1; n <= c->n_nodes; n++) {
                if (!hosts[n] || hosts[n][strspn(hosts[n], "0123456789")] == '\0' || streq(hosts[n], "true") ||
                    streq(hosts[n], "false"))
                        return false;
                for (unsigned k = 1; k < n; k++)
                        if (streq(hosts[k], hosts[n]))
                                return false;
        }
        return true;
}

/* Of several such keys the one with addresses; where that is not one alone, none. */
static void find_host_key(ClusterCnf *c) {
        const char *any = NULL, *addresses = NULL;
        size_t n_any = 0, n_addresses = 0;

        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;

                if (e->node != 1 || e->generated || strncmp(e->suffix, "ROLE_", 5) == 0 || !names_hosts(c, e->suffix))
                        continue;
                any = e->suffix;
                n_any++;
                if (address_check(e->value) >= 0) {
                        addresses = e->suffix;
                        n_addresses++;
                }
        }
        c->host_key = n_addresses == 1 ? addresses : n_any == 1 ? any : NULL;
}

static bool is_ascii(const char *text) {
        for (; *text; text++)
                if ((unsigned char) *text > 0x7f)
                        return false;
        return true;
}

/* A NAME is free text only beside a HOST. */
static bool names_machine(const ClusterCnf *c, const CnfEntry *e) {
        if (streq(e->suffix, "NAME"))
                return !cluster_cnf_value(c, e->node, "HOST");
        return streq(e->suffix, "HOST") || streq(e->suffix, "INSTALLER_ROUTE") || streq(e->suffix, "ADDRESS");
}

static void check_entry(ClusterCnf *c, size_t i) {
        const CnfEntry *e = c->entries + i;
        const char *after = c->text + e->start + strlen(e->value);

        for (size_t k = 0; k < i; k++)
                if (streq(c->entries[k].key, e->key) && c->entries[k].generated == e->generated) {
                        find(c, e->node > 0 && !e->generated, e->line, "%s is set twice, also in line %zu", e->key,
                             c->entries[k].line);
                        return;
                }
        if (e->node == 0)
                return;
        if (e->generated && strncmp(e->suffix, "ROLE_", 5) == 0 && e->node > c->n_nodes) {
                find(c, true, e->line,
                     "node %u appears only in the generated part, which is dropped; move its lines above " COUNT_KEY
                     "=",
                     e->node);
                return;
        }
        if (e->generated)
                return;
        if (strpbrk(e->value, e->quote ? "$`\\" : "$`\\;&|<>()*?")) {
                find(c, true, e->line, "the value of %s needs shell expansion; write the literal value", e->key);
                return;
        }
        if (e->quote == '\'') {
                find(c, true, e->line, "the value of %s is in single quotes; the installer allows only \"", e->key);
                return;
        }
        if (!is_ascii(e->value) && names_machine(c, e)) {
                find(c, true, e->line,
                     "the value of %s has a character that is not ASCII, such as a typographic quote or a "
                     "no-break space",
                     e->key);
                return;
        }
        if (strncmp(e->suffix, "ROLE_", 5) == 0 && !streq(e->value, "true") && !streq(e->value, "false")) {
                find(c, true, e->line, "%s must be true or false, not '%s'", e->key, SHORT(e->value));
                return;
        }
        if (memchr(after, '#', (size_t) (c->text + e->next_line - after)))
                find(c, false, e->line,
                     "the installer's jar may read the comment as part of %s; put the comment on its own line", e->key);
}

static void check_nodes(ClusterCnf *c) {
        unsigned etcd = 0;

        if (c->n_nodes == 0) {
                find(c, true, 0, "it has no nodes: DH_NODE_1_… is missing%s",
                     cluster_cnf_has_generated(c) ? " above " COUNT_KEY "=" : "");
                return;
        }
        for (unsigned n = 1; n <= c->n_nodes; n++) {
                if (!has_node(c, n))
                        find(c, true, 0, "DH_NODE_%u_… exists but DH_NODE_%u_… does not; the numbers have a gap",
                             c->n_nodes, n);
                else if (!cluster_cnf_value(c, n, "NAME"))
                        find(c, false, 0, "DH_NODE_%u_NAME is missing, and the installer requires it", n);
                etcd += cluster_cnf_is_etcd(c, n);
        }
        if (etcd == 0)
                find(c, true, 0, "no node has DH_NODE_n_ROLE_ETCD=true");
        if (etcd > 0 && etcd % 2 == 0)
                find(c, false, 0, "%u etcd nodes tolerate no more failures than %u: an odd number is better", etcd,
                     etcd - 1);
}

int cluster_cnf_generated_check(const ClusterCnf *c) {
        for (size_t i = 0; i < c->n_entries; i++)
                if (streq(c->entries[i].key, COUNT_KEY)) {
                        const char *value = c->entries[i].value;
                        char *end;
                        unsigned long n = strtoul(value, &end, 10);

                        return *value != '\0' && *end == '\0' && n == c->n_nodes ? 1 : -EDOM;
                }
        return 0;
}

static void check_cnf(ClusterCnf *c) {
        for (size_t i = 0; i < c->n_entries; i++)
                if (!c->entries[i].generated && c->entries[i].node > c->n_nodes)
                        c->n_nodes = c->entries[i].node;
        for (size_t i = 0; i < c->n_entries; i++)
                check_entry(c, i);
        check_nodes(c);
        if (c->n_nodes > 0)
                find_host_key(c);
        if (cluster_cnf_generated_check(c) == -EDOM)
                find(c, false, c->generated_line,
                     "the generated lines from here on are for other nodes than those above; run the installer "
                     "again");
}

int cluster_cnf_parse(const char *data, size_t size, ClusterCnf **ret, Error **reterr) {
        _cleanup_(cluster_cnf_freep) ClusterCnf *c = xcalloc(1, sizeof(ClusterCnf));
        int r;

        if (size > CNF_SIZE_MAX)
                return fail(reterr, -EINVAL, "it is larger than 1 MiB");
        if (size >= 2 && (memcmp(data, "\xff\xfe", 2) == 0 || memcmp(data, "\xfe\xff", 2) == 0))
                return fail(reterr, -EINVAL,
                            "it is saved as UTF-16, which the installer cannot read: save it as UTF-8");
        if (memchr(data, '\0', size))
                return fail(reterr, -EINVAL, "it is not a text file: it contains a NUL byte");
        c->text = xstrndup(data, size);
        c->generated = size;
        r = parse_cnf_lines(c, reterr);
        if (r < 0)
                return r;

        check_cnf(c);
        *ret = TAKE_PTR(c);
        return 0;
}

int cluster_cnf_read(const char *path, ClusterCnf **ret, Error **reterr) {
        _cleanup_free_ char *text = NULL;
        size_t size;
        int r;

        assert(path);

        r = untrusted_path_read(path, CNF_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;

        return cluster_cnf_parse(text, size, ret, reterr);
}

/* The value becomes part of a command that root may paste. */
const char *cluster_cnf_local_dir(const ClusterCnf *cnf) {
        static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._+-";

        for (size_t i = 0; i < cnf->n_entries; i++) {
                const char *value = cnf->entries[i].value;

                if (streq(cnf->entries[i].key, "DH_LOCAL_DIR") && *value == '/' && strlen(value) < 256 &&
                    value[strspn(value, plain)] == '\0')
                        return value;
        }
        return NULL;
}
