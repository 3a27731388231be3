/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcd cnf: the installer's cluster.cnf, edited as whoever runs this. */

#include <sys/stat.h>

#include "basic/advice.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "basic/text-diff.h"
#include "cli/cli.h"
#include "cli/table.h"
#include "deephaven/cnf/cnf-nodes.h"
#include "deephaven/cnf/cnf-undo.h"

typedef struct CnfFile {
        char *path; /* without symlinks */
        char *data; /* as it was read */
        size_t size;
        ClusterCnf *cnf;
} CnfFile;

static void cnf_file_done(CnfFile *f) {
        free(f->path);
        free(f->data);
        cluster_cnf_free(f->cnf);
        *f = (CnfFile){};
}

/* --file=, else DIR/cluster.cnf, else where the installer puts it. */
static char *choose_path(const char *dir) {
        if (args.file)
                return xstrdup(args.file);
        return dir ? format("%s/" CNF_FILE, dir) : xstrdup(CNF_INSTALLED);
}

static int say_failed(const char *path, const char *what, int error, const Error *why) {
        _cleanup_free_ char *prefix = format("%s %s: ", path, what);

        return print_failure(prefix, why, error);
}

/* Where the file is not there, but there is one that an earlier installation left, that is the one to begin with. */
static int say_absent(const char *path) {
        fprintf(stderr, "dhetcd: %s does not exist; start from the one that the installer was last run with%s\n", path,
                streq(path, CNF_INSTALLED)         ? ", or name it with --file="
                : access(CNF_INSTALLED, F_OK) == 0 ? ": cp " CNF_INSTALLED " there"
                                                   : ": " CNF_INSTALLED " of a node");
        return EXIT_FAILED;
}

/* *ret is empty; the caller's to be done with, also on failure. */
static int open_file(const char *path, CnfFile *ret) {
        _cleanup_free_ Error *why = NULL;
        int r;

        ret->path = realpath(path, NULL);
        if (!ret->path)
                return errno == ENOENT ? say_absent(path) : say_failed(path, "cannot be read", -errno, NULL);
        if (args.json != JSON_OFF && !text_is_utf8(ret->path)) {
                say_error("The path %s is not UTF-8", ret->path);
                return EXIT_FAILED;
        }
        r = read_file(ret->path, CNF_SIZE_MAX, /* follow= */ false, &ret->data, &ret->size);
        if (r < 0) {
                r = fail_to_read(&why, r, ret->path, CNF_SIZE_MAX);
                say_error("%s", CAUSE(why, r));
                return EXIT_FAILED;
        }
        r = cluster_cnf_parse(ret->data, ret->size, &ret->cnf, &why);
        return r < 0 ? say_failed(ret->path, "cannot be read", r, why) : EXIT_DONE;
}

/* ---- writing ---- */

/* Still what the diff was made from? */
static int check_unchanged(const CnfFile *f) {
        _cleanup_free_ char *now = NULL;
        size_t size;
        int r;

        r = read_file(f->path, CNF_SIZE_MAX, false, &now, &size);
        if (r < 0)
                return r;
        return size == f->size && memcmp(now, f->data, size) == 0 ? 0 : -EBUSY;
}

static int write_with_backup(const CnfFile *f, const char *text, size_t size, char **ret_backup) {
        _cleanup_free_ char *backup = cnf_backup_path(f->path);
        struct stat st;
        int r;

        if (!backup)
                return say_failed(f->path, "has too many backup copies", -EEXIST, NULL);
        r = stat(f->path, &st) < 0 ? -errno : check_unchanged(f);
        if (r == -EBUSY)
                return say_failed(f->path, "was not changed", r, PLAIN("somebody else has just changed it; try again"));
        if (r >= 0)
                r = write_file_durable(backup, f->data, f->size, st.st_mode, st.st_uid, st.st_gid);
        if (r < 0)
                return say_failed(f->path, "was not changed, because its backup copy cannot be written", r,
                                  r == -EPERM ? PLAIN("only its owner or root may change it") : NULL);
        r = replace_file_durable(f->path, text, size);
        if (r < 0) {
                (void) (unlink_durable(backup) < 0);
                return say_failed(f->path, "cannot be written", r, NULL);
        }
        *ret_backup = TAKE_PTR(backup);
        return EXIT_DONE;
}

/* Roles of the named nodes, from each --role=A,B=false. */
static int append_role(const char *text, size_t size, char ***roles) {
        _cleanup_free_ char *word = xstrndup(text, size), *role = NULL;
        _cleanup_free_ Error *why = NULL;
        int r = cluster_cnf_role(word, &role, &why);

        if (r < 0) {
                say_error("%s", CAUSE(why, r));
                return EXIT_USAGE;
        }

        strv_append(roles, role);
        return EXIT_DONE;
}

static int read_roles(char ***ret) {
        STRV_FOREACH (arg, args.roles)
                for (const char *p = *arg;; p++) {
                        size_t size = strcspn(p, ",");
                        int k = append_role(p, size, ret);

                        if (k != EXIT_DONE)
                                return k;
                        p += size;
                        if (!*p)
                                break;
                }
        return EXIT_DONE;
}

static int print_result(const CnfFile *f, const char *diff, const char *backup) {
        _cleanup_json_ json_t *v = NULL;

        if (args.json != JSON_OFF) {
                /* An altered diff would not apply, so one that is not UTF-8 is omitted. */
                v = json_pack("{s:s, s:b, s:s*, s:s?}", "path", f->path, "changed", backup != NULL, "diff",
                              text_is_utf8(diff) ? diff : NULL, "backup", backup);
                return print_json(v);
        }
        if (args.quiet)
                return EXIT_DONE;
        if (backup)
                fprintf(stderr, "%s was written; the old version is %s\n", f->path, backup);
        else
                fprintf(stderr, "%s was not changed%s\n", f->path, *diff ? ", because of --dry-run" : "");
        return EXIT_DONE;
}

static int refuse_errors(const CnfFile *f) {
        const CnfFinding *wrong = cluster_cnf_error(f->cnf);
        _cleanup_free_ Error *why = NULL;

        if (!wrong)
                return EXIT_DONE;
        why = cnf_finding_describe(wrong, f->path);
        return say_failed(f->path, "was not changed", -EBADMSG, why);
}

/* Shows the diff to the new text, and writes it unless --dry-run. */
static int save_cnf_file(const CnfFile *f, const char *text) {
        _cleanup_free_ char *diff = NULL, *backup = NULL;
        int k, r;

        r = diff_texts(f->data, text, f->path, &diff);
        if (r < 0)
                return say_failed(f->path, "cannot be compared with diff(1)", r, NULL);
        if (args.json == JSON_OFF && !args.quiet)
                print_diff(diff);
        if (*diff && !args.dry_run) {
                k = write_with_backup(f, text, strlen(text), &backup);
                if (k != EXIT_DONE)
                        return k;
        }
        return print_result(f, diff, backup);
}

static int add_hosts(const CnfFile *f, char *const *hosts) {
        _cleanup_strv_ char **roles = NULL;
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        CnfAddition a;
        int k, r;

        k = read_roles(&roles);
        if (k != EXIT_DONE)
                return k;
        k = refuse_errors(f);
        if (k != EXIT_DONE)
                return k;
        a = (CnfAddition){
                .hosts = hosts, .roles = roles, .host_key = args.host_key, .resolver = &cnf_system_resolver
        };
        r = cluster_cnf_add(f->cnf, &a, &text, &why);
        if (r < 0)
                return say_failed(f->path, "was not changed", r, why);
        return save_cnf_file(f, text);
}

static int remove_hosts(const CnfFile *f, char *const *hosts) {
        _cleanup_strv_ char **unlisted = NULL;
        const CnfRemoval removal = {
                .hosts = hosts, .ret_unlisted = &unlisted, .all_roles = args.all_roles, .resolver = &cnf_system_resolver
        };
        _cleanup_free_ char *text = NULL;
        _cleanup_free_ Error *why = NULL;
        int k, r;

        k = refuse_errors(f);
        if (k != EXIT_DONE)
                return k;
        r = cluster_cnf_remove(f->cnf, &removal, &text, &why);
        if (r < 0)
                return say_failed(f->path, "was not changed", r, why);

        STRV_FOREACH (host, unlisted)
                say_error("warning: %s is not %s node of %s", SHORT(*host), args.all_roles ? "a" : "an etcd", f->path);
        return save_cnf_file(f, text);
}

/* ---- showing ---- */

/* The file may be in any encoding; JSON may not. */
static json_t *text_to_json(const char *text) {
        _cleanup_free_ char *printable = NULL;

        if (!text)
                return json_null();
        printable = text_limit(text, CNF_SIZE_MAX, /* printable= */ true);
        return json_string(printable);
}

static json_t *node_to_json(const ClusterCnf *c, const CnfNode *node) {
        _cleanup_json_ json_t *roles = json_object(), *addresses = json_array();

        for (size_t i = 0; i < c->n_entries; i++) {
                const CnfEntry *e = c->entries + i;

                if (e->node == node->number && !e->generated && strncmp(e->suffix, "ROLE_", 5) == 0)
                        (void) json_object_set_new(roles, e->suffix + 5, json_boolean(streq(e->value, "true")));
        }
        STRV_FOREACH (address, node->addresses)
                (void) json_array_append_new(addresses, json_string(*address));
        return json_pack("{s:i, s:o, s:b, s:O, s:o, s:o, s:O, s:o}", "n", (int) node->number, "host",
                         text_to_json(cluster_cnf_host(c, node->number)), "etcd", node->etcd, "roles", roles, "name",
                         text_to_json(node->name), "route", text_to_json(node->route), "addresses", addresses,
                         "unresolved", text_to_json(node->unresolved));
}

static json_t *findings_to_json(const ClusterCnf *c) {
        json_t *array = json_array();

        for (size_t i = 0; i < c->n_findings; i++)
                (void) json_array_append_new(
                        array, json_pack("{s:s, s:I, s:s}", "is", c->findings[i].error ? "error" : "warning", "line",
                                         (json_int_t) c->findings[i].line, "text", c->findings[i].text));
        return array;
}

static int show_json(const CnfFile *f, const CnfNodes *resolved) {
        _cleanup_json_ json_t *v = NULL, *nodes = json_array();

        for (size_t i = 0; i < resolved->n; i++)
                (void) json_array_append_new(nodes, node_to_json(f->cnf, resolved->items + i));
        v = json_pack("{s:s, s:O, s:s?, s:b, s:o}", "path", f->path, "nodes", nodes, "host_key", f->cnf->host_key,
                      "generated", cluster_cnf_has_generated(f->cnf), "findings", findings_to_json(f->cnf));
        return print_json(v);
}

static void print_fix(FILE *f, const char *sed, const char *path) {
        _cleanup_free_ Error *fix = error_new("", advise("Run", "sed -i '%s' '%s'", sed, path));

        if (f == stderr)
                json_failure_advise(fix);
        fprintf(f, ". %s", fix->text);
}

static void print_cnf_findings(const CnfFile *file, FILE *f, int fd) {
        const ClusterCnf *c = file->cnf;

        for (size_t i = 0; i < c->n_findings; i++) {
                const CnfFinding *found = c->findings + i;

                fputs(colour_on(fd, found->error ? COLOUR_RED : COLOUR_YELLOW), f);
                if (found->line > 0)
                        fprintf(f, "line %zu: ", found->line);
                fprintf(f, "%s: ", found->error ? "error" : "warning");
                print_clean(f, found->text);
                if (found->sed)
                        print_fix(f, found->sed, file->path);
                fprintf(f, "%s\n", colour_off(fd));
        }
}

static int show_cnf_file(const CnfFile *f) {
        static const Column columns[] = {
                { "N", "n", .right = true }, { "HOST", "host" },           { "ETCD", "etcd" },
                { "OTHER ROLES", "roles" },  { "ADDRESSES", "addresses" },
        };
        _cleanup_(cnf_nodes_freep) CnfNodes *nodes = NULL;
        _cleanup_json_ json_t *rows = json_array();
        const ClusterCnf *c = f->cnf;
        int r;

        r = cluster_cnf_nodes(c, &cnf_system_resolver, &nodes);
        if (r < 0)
                return client_fail(r);
        if (args.json != JSON_OFF)
                return show_json(f, nodes);
        for (unsigned n = 1; n <= c->n_nodes; n++) {
                json_t *row = node_to_json(c, nodes->items + n - 1), *others = json_array(), *has;
                const char *role;

                json_object_foreach (json_object_get(row, "roles"), role, has)
                        if (json_is_true(has) && !streq(role, "ETCD"))
                                (void) json_array_append_new(others, json_string(role));
                (void) json_object_set_new(row, "roles", others);
                (void) json_object_set_new(row, "etcd", json_string(yes_no(cluster_cnf_is_etcd(c, n))));
                json_array_append_new(rows, row);
        }
        table_show(columns, ELEMENTSOF(columns), rows);
        if (args.legend && cluster_cnf_has_generated(c))
                printf("\nFrom line %zu on, the file is generated by the installer.\n", c->generated_line);
        print_cnf_findings(f, stderr, STDERR_FILENO);
        return EXIT_DONE;
}

static int check_cnf_file(const CnfFile *f) {
        bool wrong = cluster_cnf_error(f->cnf);

        if (args.json != JSON_OFF) {
                _cleanup_json_ json_t *v = findings_to_json(f->cnf);
                int k = print_json(v);

                return wrong ? EXIT_FAILED : k;
        }
        print_cnf_findings(f, stdout, STDOUT_FILENO);
        if (!wrong && !args.quiet)
                printf("%s: %u node%s, no errors\n", f->path, f->cnf->n_nodes, f->cnf->n_nodes == 1 ? "" : "s");
        return wrong ? EXIT_FAILED : EXIT_DONE;
}

static void warn_of_unused_options(const char *action) {
        if ((args.roles || args.host_key) && !streq(action, "add"))
                say_error("warning: --%s= is ignored, because it applies only to \"cnf add\"",
                          args.roles ? "role" : "host-key");
        if (args.all_roles && !streq(action, "remove"))
                say_error("warning: --all-roles is ignored, because it applies only to \"cnf remove\"");
}

int verb_cnf(int argc, char **argv) {
        _cleanup_free_ char *path = NULL;
        _cleanup_(cnf_file_done) CnfFile f = {};
        bool add = streq(argv[1], "add"), removes = streq(argv[1], "remove") && argc > 2;
        int k;

        if (!add && !removes && ((!streq(argv[1], "show") && !streq(argv[1], "check")) || argc > 2)) {
                fprintf(stderr, "dhetcd: Usage: dhetcd cnf show|check, or dhetcd cnf add|remove HOST...\n");
                return EXIT_USAGE;
        }
        if (args.file && args.installer_dir) {
                fprintf(stderr, "dhetcd: --file= and --installer-dir= exclude each other\n");
                return EXIT_USAGE;
        }
        warn_of_unused_options(argv[1]);

        path = choose_path(args.installer_dir);
        k = open_file(path, &f);
        if (k != EXIT_DONE)
                return k;
        if ((add || removes) && !args.file && !args.installer_dir && !args.quiet)
                fprintf(stderr, "This is the installed file. The installer reads the one in its own directory; to edit "
                                "that, use --installer-dir=.\n");
        if (add)
                return add_hosts(&f, argv + 2);
        if (removes)
                return remove_hosts(&f, argv + 2);
        return streq(argv[1], "show") ? show_cnf_file(&f) : check_cnf_file(&f);
}
