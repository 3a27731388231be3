/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd trust: shows a host's ssh key and pins it in the known_hosts file that jobs use. Nothing is accepted that
 * nobody has checked, and never a key other than the one that is known. Unlike every other verb it works itself, as
 * root: dhetcdd has no network. */

#include <fcntl.h>
#include <libgen.h>
#include <sys/file.h>

#include "basic/config-lists.h"
#include "basic/config.h"
#include "basic/advice.h"
#include "basic/event.h"
#include "basic/fs.h"
#include "basic/process.h"
#include "basic/string-util.h"
#include "cli/cli.h"
#include "cli/table.h"
#include "cli/waiting.h"
#include "remote/known-hosts.h"

#define IF_NEW_KEY "Only if you know that the host has a new key, remove the old one"
#define SCAN_SECONDS 20U
#define LOOKUP_SECONDS 10U

typedef struct Trust {
        const Config *config;
        const char *address;
        const char *ssh_name; /* what ssh connects to */
        unsigned port;
        json_t *results;          /* for --json= */
        char *name;               /* in known_hosts */
        KnownKeys offered, known; /* by the host; for it, in both files */
        size_t pinned;            /* how many of the known are in our own file, the first */
} Trust;

static void trust_done(Trust *t) {
        free(t->name);
        known_keys_done(&t->offered);
        known_keys_done(&t->known);
}

/* ---- what is there ---- */

/* ssh-keygen finds hashed names and patterns too. */
static int lookup_known_keys(Trust *t, const char *file) {
        const char *const argv[] = { "ssh-keygen", "-F", t->name, "-f", file, NULL };
        _cleanup_free_ char *output = NULL;
        int r;

        if (path_exists(file) <= 0)
                return 0;
        r = program_read(argv, LOOKUP_SECONDS, &output);
        return r < 0 ? r : known_keys_read(output, &t->known);
}

static int scan(Trust *t) {
        _cleanup_free_ char *port = format("%u", t->port), *seconds = NULL, *output = NULL;
        Waiting *waiting;
        int r;

        seconds = format("%u", t->config->ssh_connect_timeout_sec);
        waiting = waiting_begin("Waiting for the ssh server");
        r = program_read((const char *const[]){ "ssh-keyscan", "-T", seconds, "-p", port, "--", t->ssh_name, NULL },
                         SCAN_SECONDS, &output);
        waiting_end(waiting);
        return r < 0 ? r : known_keys_read(output, &t->offered);
}

static int find_out(Trust *t) {
        int r;

        r = lookup_known_keys(t, t->config->ssh_known_hosts_file);
        t->pinned = t->known.n;
        if (r >= 0)
                r = lookup_known_keys(t, GLOBAL_KNOWN_HOSTS);
        if (r == -ENOENT) {
                fprintf(stderr, "dhetcd: ssh-keygen is not installed; install OpenSSH's client\n");
                return EXIT_FAILED;
        }
        if (r >= 0)
                r = scan(t);
        if (r < 0 && r != -ETIMEDOUT) {
                fprintf(stderr, "dhetcd: ssh-keyscan could not be run: %s\n", strerror(-r));
                return EXIT_FAILED;
        }
        if (r == -ETIMEDOUT || t->offered.n == 0) {
                say_error("%s: no ssh server answered on port %u, or it is temporarily refusing connections",
                          t->address, t->port,
                          advise_text("If it listens at another address or port, set HostName= or HostPort= of "
                                      "dhetcd.conf(5), or let \"dhetcd setup\" find them"),
                          advise_on(t->address, "For details, run", "systemctl status sshd"));
                return EXIT_FAILED;
        }
        return EXIT_DONE;
}

/* ---- what it means ---- */

static const KnownKey *find_type(const KnownKeys *keys, const char *type, const char *blob) {
        for (size_t i = 0; i < keys->n; i++)
                if (streq(keys->items[i].type, type) && (!blob || streq(keys->items[i].blob, blob)))
                        return keys->items + i;
        return NULL;
}

static bool has_authority_key(const KnownKeys *keys) {
        for (size_t i = 0; i < keys->n; i++)
                if (keys->items[i].authority)
                        return true;
        return false;
}

/* The known key that speaks against what the host offers: of its type and another, or revoked; NULL: none does. */
static const KnownKey *find_conflict(const Trust *t) {
        bool matches = t->known.n == 0 || has_authority_key(&t->known);

        for (size_t i = 0; i < t->known.n; i++) {
                const KnownKey *k = t->known.items + i;

                if (k->revoked && find_type(&t->offered, k->type, k->blob))
                        return k;
                if (k->revoked || k->authority)
                        continue;
                if (find_type(&t->offered, k->type, k->blob))
                        matches = true;
                else if (find_type(&t->offered, k->type, NULL))
                        return k;
        }
        return matches ? NULL : t->known.items;
}

static void print_keys(FILE *f, const KnownKeys *keys, const char *prefix) {
        for (size_t i = 0; i < keys->n; i++)
                print_clean_line(f, "%s%s %s", prefix, keys->items[i].fingerprint, keys->items[i].type);
}

static int refuse_changed(const Trust *t, const KnownKey *known) {
        bool pinned = known < t->known.items + t->pinned;

        log_event(EVENT_HOST_KEY_CHANGED, LOG_ERR, &(EventContext){ .host = t->address, .error = -EKEYREJECTED },
                  "The ssh host key of %s differs from the known key (%s)%s, and was not trusted", t->address,
                  known->fingerprint, known->revoked ? ", which is revoked" : "");
        fprintf(stderr,
                "%sdhetcd: THE SSH HOST KEY OF %s HAS CHANGED. Somebody may be intercepting the "
                "connection.%s\nKnown:\n",
                colour_on(2, COLOUR_RED), t->address, colour_off(2));
        print_keys(stderr, &t->known, known->revoked ? "  (one of these is revoked) " : "  ");
        fprintf(stderr, "The host offers:\n");
        print_keys(stderr, &t->offered, "  ");

        if (pinned && known->hosts[0] != '|') /* not hashed */
                say_note("Nothing was changed", advise(IF_NEW_KEY, "dhetcd trust --remove %s", t->address));
        else
                say_note("Nothing was changed", advise(IF_NEW_KEY, "ssh-keygen -R '%s' -f %s", t->name,
                                                       pinned ? t->config->ssh_known_hosts_file : GLOBAL_KNOWN_HOSTS));
        return EXIT_FAILED;
}

/* ---- the decision ---- */

/* Keeps of what is offered only what was named. */
static int keep_named(Trust *t) {
        for (size_t i = 0; i < t->offered.n; i++)
                if (streq(t->offered.items[i].fingerprint, args.fingerprint)) {
                        KnownKey named = t->offered.items[i];

                        t->offered.items[i] = t->offered.items[0];
                        t->offered.items[0] = named;
                        while (t->offered.n > 1)
                                known_key_done(&t->offered.items[--t->offered.n]);
                        return EXIT_DONE;
                }
        fprintf(stderr, "dhetcd: %s offers no key with the fingerprint %s. It was not trusted; it offers:\n",
                t->address, args.fingerprint);
        print_keys(stderr, &t->offered, "  ");
        return EXIT_FAILED;
}

static int confirm_keys(Trust *t) {
        if (args.fingerprint)
                return keep_named(t);
        if (!args.quiet || !args.yes) {
                fprintf(stderr, "The ssh server at %s has these keys:\n", t->address);
                print_keys(stderr, &t->offered, "  ");
        }
        if (args.yes)
                return EXIT_DONE;
        if (!isatty(STDIN_FILENO)) {
                say_error(
                        "There is no terminal to ask for confirmation; nothing was changed",
                        advise("Give the expected fingerprint", "dhetcd trust %s --fingerprint=SHA256:…", t->address));
                return EXIT_FAILED;
        }
        fprintf(stderr, "Compare with \"cat /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -\" on the host itself.\n");
        if (asked_yes("Trust it?"))
                return EXIT_DONE;
        fprintf(stderr, "Nothing was trusted. Only the answer \"yes\" trusts a key.\n");
        return EXIT_FAILED;
}

/* ---- the file ---- */

static int read_known_hosts(const char *path, char **ret, Error **reterr) {
        int r = read_file(path, KNOWN_HOSTS_SIZE_MAX, true, ret, NULL);

        if (r == -ENOENT) {
                *ret = xstrdup("");
                return 0;
        }
        if (r < 0)
                return fail_to_read(reterr, r, path, KNOWN_HOSTS_SIZE_MAX);
        return 0;
}

/* Replaces our own file by what `edit` makes of it. Two at once must not lose each other's lines. */
static int edit_known(const Trust *t, char *(*edit)(const Trust *t, const char *text), bool *ret_changed) {
        const char *path = t->config->ssh_known_hosts_file;
        _cleanup_free_ char *copy = xstrdup(path), *text = NULL, *edited = NULL;
        _cleanup_free_ Error *why = NULL;
        const char *dir = dirname(copy);
        int r = mkdir_durable(dir, 0755);
        _cleanup_close_ int lock = r < 0 ? -EBADF : open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

        if (r >= 0 && (lock < 0 || flock(lock, LOCK_EX | LOCK_NB) < 0))
                r = -errno;
        if (r >= 0)
                r = read_known_hosts(path, &text, &why);
        edited = r >= 0 ? edit(t, text) : NULL;
        *ret_changed = !streq(edited, text);
        if (r >= 0 && !*ret_changed)
                return EXIT_DONE;
        if (r >= 0)
                r = path_exists(path) > 0
                            ? replace_file_durable(path, edited, strlen(edited))
                            : write_file_durable(path, edited, strlen(edited), 0644, (uid_t) -1, (gid_t) -1);
        if (r >= 0)
                return EXIT_DONE;
        say_error("%s could not be changed: %s", path,
                  r == -EWOULDBLOCK ? PLAIN("another \"dhetcd trust\" is running; try again") : CAUSE(why, r));
        return EXIT_FAILED;
}

static char *with_offered(const Trust *t, const char *text) {
        size_t n = strlen(text);
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fprintf(f, "%s%s", text, n > 0 && text[n - 1] != '\n' ? "\n" : "");
        for (size_t i = 0; i < t->offered.n; i++)
                fprintf(f, "%s %s %s\n", t->name, t->offered.items[i].type, t->offered.items[i].blob);
        return memstream_finish(&stream);
}

static char *without_host(const Trust *t, const char *text) {
        size_t removed;

        return known_hosts_without(text, t->name, &removed);
}

/* The host's keys that are trusted; `changed`: from now on, or, of none, no longer. */
static int add_result(const Trust *t, const KnownKeys *keys, bool changed) {
        _cleanup_json_ json_t *array = json_array(), *v = NULL;

        if (args.json == JSON_OFF)
                return EXIT_DONE;
        for (size_t i = 0; keys && i < keys->n; i++)
                (void) json_array_append_new(array, json_pack("{s:s, s:s}", "type", keys->items[i].type, "fingerprint",
                                                              keys->items[i].fingerprint));
        v = json_pack("{s:s, s:b, s:O}", "host", t->address, "changed", (int) changed, "keys", array);
        json_array_append(t->results, v);
        return EXIT_DONE;
}

static int pin(const Trust *t) {
        bool changed;
        int k = edit_known(t, with_offered, &changed);

        if (k != EXIT_DONE)
                return k;
        for (size_t i = 0; i < t->offered.n; i++)
                log_event(EVENT_HOST_TRUSTED, LOG_NOTICE, &(EventContext){ .host = t->address },
                          "The ssh host key of %s is now trusted: %s %s", t->address, t->offered.items[i].type,
                          t->offered.items[i].fingerprint);
        if (!args.quiet)
                fprintf(stderr, "%s is trusted: written to %s.\n", t->address, t->config->ssh_known_hosts_file);
        return add_result(t, &t->offered, true);
}

/* ---- the verb ---- */

static int trust_host_keys(Trust *t) {
        const KnownKey *conflict;
        int k;

        k = find_out(t);
        if (k != EXIT_DONE)
                return k;
        conflict = find_conflict(t);
        if (conflict)
                return refuse_changed(t, conflict);
        if (t->known.n > 0) {
                if (args.fingerprint && (k = keep_named(t)) != EXIT_DONE)
                        return k;
                if (!args.quiet)
                        fprintf(stderr, "%s is already trusted.\n", t->address);
                return add_result(t, &t->known, false);
        }
        k = confirm_keys(t);
        return k == EXIT_DONE ? pin(t) : k;
}

/* Our own file has no plain line for the host. That is an error only if ssh still finds a key. */
static int check_forgotten(Trust *t) {
        const char *const files[] = { t->config->ssh_known_hosts_file, GLOBAL_KNOWN_HOSTS };

        for (size_t i = 0; i < ELEMENTSOF(files); i++) {
                int r = lookup_known_keys(t, files[i]);
                if (r < 0)
                        return client_fail(r);

                if (t->known.n > 0 && !has_authority_key(&t->known)) {
                        say_error("The key of %s was not stored by dhetcd", t->name,
                                  advise("To remove it, run", "ssh-keygen -R '%s' -f %s", t->name, files[i]));
                        return EXIT_FAILED;
                }
        }

        if (!args.quiet)
                fprintf(stderr, "%s has no key of %s; nothing was changed.\n", files[0], t->name);
        return add_result(t, NULL, false);
}

static int remove_trust(Trust *t) {
        bool changed;
        int k;

        k = edit_known(t, without_host, &changed);
        if (k != EXIT_DONE)
                return k;
        if (!changed)
                return check_forgotten(t);

        log_event(EVENT_HOST_DISTRUSTED, LOG_NOTICE, &(EventContext){ .host = t->address },
                  "The ssh host key of %s is no longer trusted", t->address);
        return add_result(t, NULL, true);
}

static int list_file(const char *path, json_t *array) {
        _cleanup_(known_keys_done) KnownKeys keys = {};
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        int r;

        r = read_known_hosts(path, &text, &why);
        if (r < 0) {
                say_error("%s", CAUSE(why, r));
                return EXIT_FAILED;
        }
        r = known_keys_read(text, &keys);
        if (r < 0) {
                fprintf(stderr, "dhetcd: %s cannot be read: %s\n", path, strerror(-r));
                return EXIT_FAILED;
        }
        for (size_t i = 0; i < keys.n; i++) {
                const KnownKey *k = keys.items + i;
                const char *marker = k->revoked ? "revoked" : k->authority ? "authority" : "key";

                json_array_append_new(array, JSON_STRINGS("host", text_make_valid(k->hosts), "type", k->type,
                                                          "fingerprint", k->fingerprint, "is", marker, "file", path));
        }
        return EXIT_DONE;
}

static int list_trust(const Config *config) {
        static const Column columns[] = {
                { "HOST", "host" }, { "TYPE", "type" }, { "IS", "is" }, { "FINGERPRINT", "fingerprint" },
                { "FILE", "file" },
        };
        _cleanup_json_ json_t *array = json_array();
        json_t *v;
        size_t i;
        int k = list_file(config->ssh_known_hosts_file, array);

        if (k == EXIT_DONE)
                k = list_file(GLOBAL_KNOWN_HOSTS, array);
        if (k != EXIT_DONE || args.json != JSON_OFF)
                return k == EXIT_DONE ? print_json(array) : k;
        json_array_foreach (array, i, v)
                if (*json_get_string(v, "host") == '|')
                        (void) json_object_set_new(v, "host", json_string("(hashed)"));
        table_show(columns, ELEMENTSOF(columns), array);
        return EXIT_DONE;
}

static int usage(const char *text) {
        fprintf(stderr, "dhetcd: %s\n", text);
        return EXIT_USAGE;
}

static int trust_one(const Config *config, const char *address, json_t *results) {
        _cleanup_(trust_done) Trust t = { .config = config, .address = address, .results = results };

        t.ssh_name = host_names_find(config->ssh_host_names, address);
        t.port = host_ports_find(config->ssh_host_ports, address, config->ssh_port);
        t.name = known_host_name(t.ssh_name, t.port);

        if (args.remove)
                return remove_trust(&t);
        return trust_host_keys(&t);
}

/* A host that fails does not keep the others from their turn. */
static int trust_each(const Config *config, char *const *addresses) {
        _cleanup_json_ json_t *results = json_array();
        const json_t *shown;
        bool failed = false;

        STRV_FOREACH (address, addresses)
                if (trust_one(config, *address, results) != EXIT_DONE)
                        failed = true;

        shown = addresses[1] ? results : json_array_get(results, 0);
        if (json_array_size(results) > 0 && print_json(shown) != EXIT_DONE)
                return EXIT_FAILED;
        return failed ? EXIT_FAILED : EXIT_DONE;
}

int verb_trust(int argc, char **argv) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ Error *why = NULL;

        if (config_load(NULL, &config, NULL, &why) < 0) {
                say_error("The configuration is invalid: %s", CAUSE(why, -EINVAL));
                return EXIT_FAILED;
        }

        if (args.list && (argc > 1 || args.remove))
                return usage("trust --list takes no host");
        if (args.list)
                return list_trust(config);
        if (argc < 2)
                return usage("trust needs the address of a host, or --list");
        if (args.fingerprint && (strncmp(args.fingerprint, "SHA256:", 7) != 0 || args.remove || argc > 2))
                return usage("--fingerprint= takes SHA256:… as printed by ssh-keygen -l, and only to trust one host");
        if (client_check_names() != EXIT_DONE)
                return EXIT_FAILED;

        STRV_FOREACH (address, argv + 1)
                if (address_check(*address) < 0) {
                        fprintf(stderr, "dhetcd: '%s' is not an IP address; use for example 10.128.1.150\n",
                                SHORT(*address));
                        return EXIT_FAILED;
                }
        if (geteuid() != 0) {
                fprintf(stderr, "dhetcd: Only root may change %s; run the command as root\n",
                        config->ssh_known_hosts_file);
                return EXIT_FAILED;
        }
        return trust_each(config, argv + 1);
}
