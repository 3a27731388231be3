/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "site-text.h"

#include "basic/env-file.h"
#include "disk/login-keys.h"
#include "remote/known-hosts.h"

#define HEADING                                                                                                        \
        "# Written by \"dhetcd setup\". Its next run drops each copied setting that this host has in another file.\n"

/* ---- the drop-in ---- */

static int find_own(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        const SetupSetting *s = userdata;

        return source && streq(section, s->section) && streq(name, s->name) ? -EEXIST : 0;
}

/* The value and the items begin with an address and a space. */
static bool has_line_for(char *const *list, const char *value) {
        STRV_FOREACH (item, list)
                if (strncmp(*item, value, strcspn(value, " ") + 1) == 0)
                        return true;
        return false;
}

static bool is_copied(const SetupSetting *s, const Config *own) {
        if (streq(s->name, "User") || streq(s->name, "IdentityFile") || streq(s->name, "KnownHostsFile"))
                return false;
        if (streq(s->name, "HostName"))
                return !has_line_for(own->ssh_host_names, s->value);
        if (streq(s->name, "HostPort"))
                return !has_line_for(own->ssh_host_ports, s->value);
        /* A host finds its own certificates, and must not be sent to a folder for backups that it lacks. */
        if ((streq(s->section, "etcd") && !streq(s->name, "DataDirectory")) || streq(s->name, "Directory"))
                if (access(s->value, F_OK) < 0)
                        return false;
        return config_each(own, find_own, (void *) s) == 0;
}

static void print_assignment(FILE *f, const char *value) {
        fputc('"', f);
        for (const char *p = value; *p; p++)
                if (*p == '"')
                        fputs("\"'\"'\"", f);
                else
                        fputc(*p, f);
        fputc('"', f);
}

static void print_setting(FILE *f, const SetupSetting *s, const char **section) {
        if (!streq(*section, s->section))
                fprintf(f, "\n[%s]\n", s->section);
        *section = s->section;

        fprintf(f, "%s=", s->name);
        if (streq(s->name, "Environment") && strpbrk(s->value, " \t\"'"))
                print_assignment(f, s->value);
        else
                fputs(s->value, f);
        fputc('\n', f);
}

char *site_dropin(const SetupRequest *request, const Config *own, bool login) {
        const char *section = NULL;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fputs(HEADING, f);
        if (login) {
                print_setting(f, &(SetupSetting){ "ssh", "User", request->account }, &section);
                print_setting(f, &(SetupSetting){ "ssh", "IdentityFile", LOGIN_IDENTITY_FILE }, &section);
        }
        FOREACH_ITEM (s, request, settings)
                if (is_copied(s, own))
                        print_setting(f, s, &section);
        return memstream_finish(&stream);
}

char *dropin_without_login(const char *text) {
        char *edited = xcalloc(1, strlen(text) + 1), *out = edited;

        while (*text) {
                size_t n = strcspn(text, "\n");

                n += text[n] == '\n';
                if (strncmp(text, "User=", 5) != 0 && strncmp(text, "IdentityFile=", 13) != 0)
                        out = mempcpy(out, text, n);
                text += n;
        }
        return edited;
}

/* ---- notify.conf ---- */

char *notify_with_mail(const char *text, const char *mail) {
        const char *copied;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        text += bom_size(text); /* systemd takes a byte order mark for part of a name */
        copied = text;

        for (EnvLine line = {}; env_file_next(text, &line);) {
                const char *start = line.start;

                if (line.open_quote) /* the following lines are probably not meant as a part of the value */
                        line.end = start + strcspn(start, "\r\n");
                if (!streq(line.name, "MAIL_TO"))
                        continue;

                while (start > copied && strchr(" \t", start[-1]))
                        start--;
                fprintf(f, "%.*sMAIL_TO=%s", (int) (start - copied), copied, mail);
                copied = line.end;
        }

        fputs(copied, f);
        if (copied == text)
                fprintf(f, "%sMAIL_TO=%s\n", *text && !strchr("\r\n", text[strlen(text) - 1]) ? "\n" : "", mail);
        return memstream_finish(&stream);
}

/* ---- known_hosts ---- */

static int list_pinned(const char *text, const char *name, char ***ret) {
        _cleanup_(known_keys_done) KnownKeys known = {};
        int r;

        r = known_keys_read(text, &known);
        if (r < 0)
                return r;

        for (const KnownKey *k = known.items; k && k < known.items + known.n; k++) {
                _cleanup_free_ char *key = format("%s %s", k->type, k->blob);
                char *rest = k->hosts;

                while (rest)
                        if (streq(strsep(&rest, ","), name) && !k->revoked && !k->authority)
                                strv_append(ret, key);
        }
        return 0;
}

/* A line with @revoked or @cert-authority is somebody's decision, and stays. */
static void copy_without_pins(FILE *f, const char *text, const char *name) {
        while (*text) {
                _cleanup_free_ char *line = xstrndup(text, strcspn(text, "\n")), *rest = NULL;
                size_t removed = 0;

                if (line[strspn(line, " \t")] == '@')
                        rest = xstrdup(line);
                else
                        rest = known_hosts_without(line, name, &removed);

                if (*rest || removed == 0)
                        fprintf(f, "%s\n", rest);
                text += strlen(line);
                text += *text == '\n';
        }
}

static bool has_all(char *const *list, char *const *wanted) {
        STRV_FOREACH (item, wanted)
                if (!strv_contains(list, *item))
                        return false;
        return true;
}

int known_hosts_with(const char *text, const char *name, char *const *keys, char **ret, bool *ret_replaced) {
        _cleanup_strv_ char **pinned = NULL;
        MemStream stream;
        FILE *f;
        int r;

        STRV_FOREACH (key, keys)
                if (!public_key_is_valid(*key))
                        return -EINVAL;

        r = list_pinned(text, name, &pinned);
        if (r < 0)
                return r;

        *ret_replaced = !has_all(keys, pinned);
        if (!*ret_replaced && has_all(pinned, keys)) {
                *ret = xstrdup(text);
                return 0;
        }

        f = memstream_open(&stream);

        copy_without_pins(f, text, name);
        STRV_FOREACH (key, keys)
                fprintf(f, "%s %s\n", name, *key);
        *ret = memstream_finish(&stream);
        return 0;
}
