/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* A record is the result of cnf_settings_list() for the installer's file, with further members beside its sections. */

#include "cnf-approval.h"

#include "basic/fs.h"
#include "basic/string-util.h"

#define KEY_DIGEST "(key)"
#define INSTALLED "(installed)" /* the settings of the installed file; absent up to release 2.0.0 */
#define GENERATED "(generated)" /* cnf_generated_list(), also within INSTALLED; absent up to release 2.1.0 */
#define EMPTY_RECORD "{}"       /* Neither file existed. */

/* ---- making a record ---- */

int cnf_record_key_read(char **ret, Error **reterr) {
        _cleanup_free_ char *key = NULL;
        size_t size;
        int r;

        r = read_file(CNF_RECORD_KEY, CNF_RECORD_KEY_SIZE, /* follow= */ false, &key, &size);
        if (r < 0)
                return fail_to_read(reterr, r, CNF_RECORD_KEY, CNF_RECORD_KEY_SIZE);
        if (size != CNF_RECORD_KEY_SIZE)
                return fail(reterr, -EBADMSG, CNF_RECORD_KEY " is damaged");

        *ret = TAKE_PTR(key);
        return 0;
}

int cnf_read_if_present(const char *path, ClusterCnf **ret, Error **reterr) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = cluster_cnf_read(path, ret, &why);
        if (r < 0 && r != -ENOENT)
                return fail(reterr, r, "%s is unusable: %s", path, CAUSE(why, r));
        return 0;
}

static json_t *record_file(const ClusterCnf *cnf, const ClusterCnf *reference, const char *key) {
        json_t *settings = cnf_settings_list(cnf, reference, key);

        (void) json_object_set_new(settings, GENERATED, cnf_generated_list(cnf, key));
        return settings;
}

char *cnf_record_settings(const ClusterCnf *cnf, const ClusterCnf *installed,
                          const char key[static CNF_RECORD_KEY_SIZE]) {
        _cleanup_json_ json_t *settings = record_file(cnf, installed, key);

        if (installed)
                (void) json_object_set_new(settings, INSTALLED, record_file(installed, /* reference= */ NULL, key));
        (void) json_object_set_new(settings, KEY_DIGEST, cnf_digest(KEY_DIGEST, key));
        return json_dumps(settings, JSON_COMPACT);
}

int cnf_record_directory(const char *dir, char **ret, Error **reterr) {
        _cleanup_free_ char *path = format("%s/" CNF_FILE, dir), *key = NULL;
        _cleanup_(cluster_cnf_freep) ClusterCnf *cnf = NULL, *installed = NULL;
        int r;

        r = cnf_record_key_read(&key, reterr);
        if (r < 0)
                return r;

        r = cnf_read_if_present(CNF_INSTALLED, &installed, reterr);
        if (r < 0)
                return r;

        r = cnf_read_if_present(path, &cnf, reterr);
        if (r < 0)
                return r;

        *ret = cnf || installed ? cnf_record_settings(cnf ?: installed, installed, key) : xstrdup(EMPTY_RECORD);
        return 0;
}

/* ---- reading a record ---- */

/* One file as it was when the record was made. A member is NULL if the record lacks it. */
typedef struct RecordedFile {
        json_t *settings, *generated;
} RecordedFile;

static void recorded_file_done(RecordedFile *file) {
        json_decref(file->settings);
        json_decref(file->generated);
}

static json_t *take_member(json_t *object, const char *name) {
        json_t *member = json_incref(json_object_get(object, name));

        (void) json_object_del(object, name);
        return member;
}

static bool is_section(json_t *section) {
        const char *name;
        json_t *value;

        json_object_foreach (section, name, value)
                if (!json_is_string(value))
                        return false;
        return json_is_object(section);
}

static bool is_intact(const RecordedFile *file) {
        const char *name;
        json_t *section;

        json_object_foreach (file->settings, name, section)
                if (!is_section(section))
                        return false;
        return json_object_get(file->settings, CNF_GENERAL) && (!file->generated || is_section(file->generated));
}

static int read_record(const char *record, const char *key, RecordedFile *ret_own, RecordedFile *ret_installed,
                       Error **reterr) {
        _cleanup_json_ json_t *digest = cnf_digest(KEY_DIGEST, key), *recorded_digest = NULL;

        if (streq(record, EMPTY_RECORD))
                return 0;

        ret_own->settings = json_loads(record, JSON_REJECT_DUPLICATES, NULL);
        recorded_digest = take_member(ret_own->settings, KEY_DIGEST);
        ret_own->generated = take_member(ret_own->settings, GENERATED);
        ret_installed->settings = take_member(ret_own->settings, INSTALLED);
        ret_installed->generated = take_member(ret_installed->settings, GENERATED);

        if (!is_intact(ret_own) || (ret_installed->settings && !is_intact(ret_installed)))
                return fail(reterr, -EBADMSG, "the schedule's record of the approved settings is damaged");
        if (recorded_digest && !json_equal(recorded_digest, digest))
                return fail(reterr, -ENOKEY, CNF_RECORD_KEY " has been replaced");
        return 0;
}

/* ---- comparing a run with the record ---- */

static const CnfChange *find_change(const CnfChanges *changes, const CnfChange *like) {
        FOREACH_ITEM (change, changes, items)
                if (streq(change->node, like->node) && streq(change->setting, like->setting))
                        return change;
        return NULL;
}

static bool have_same_version(const json_t *a, const json_t *b) {
        return streq(json_get_string(json_object_get(a, CNF_GENERAL), "DH_VERSION"),
                     json_get_string(json_object_get(b, CNF_GENERAL), "DH_VERSION"));
}

static void compare_settings(const CnfRun *run, json_t *then, json_t *installed_then, const char *key, char ***edited,
                             char ***reverted) {
        _cleanup_json_ json_t *now = cnf_settings_list(run->cnf, /* reference= */ NULL, key), *installed = NULL;
        _cleanup_(cnf_changes_done) CnfChanges pending = {}, edits = {}, installations = {};

        if (run->installed)
                installed = cnf_settings_list(run->installed, /* reference= */ NULL, key);
        if (installed && installed_then) {
                installations = cnf_settings_compare(installed_then, installed);

                /* The jar of another version may generate settings that only look appended. */
                if (!run->regenerates && have_same_version(installed, now)) {
                        json_decref(now);
                        now = cnf_settings_list(run->cnf, run->installed, key);
                }
        }

        /* An empty record approves no change, so everything in which the two files differ counts as an edit. */
        edits = cnf_settings_compare(then ?: installed, now);
        pending = cnf_settings_compare(installed ?: then, now);

        FOREACH_ITEM (change, &pending, items) {
                _cleanup_free_ char *name = cnf_change_name(change);
                const CnfChange *edit = find_change(&edits, change);

                /* Without the installed file, a deleted node may be one that another job has replaced. */
                if (cnf_change_is_routine(change, run->all_roles || !installed))
                        continue;

                if (edit && !cnf_change_is_routine(edit, run->all_roles))
                        strv_append(edited, name);
                else if (!edit && find_change(&installations, change))
                        strv_append(reverted, name);
        }
}

/* Finds new values of settings that both files have in their generated parts. */
static void compare_generated(const CnfRun *run, const json_t *then, const json_t *installed_then, const char *key,
                              char ***edited, char ***reverted) {
        _cleanup_json_ json_t *now = NULL, *installed = NULL;

        if (run->regenerates || !run->installed)
                return;

        now = cnf_generated_list(run->cnf, key);
        installed = cnf_generated_list(run->installed, key);

        FOREACH_ITEM (entry, run->cnf, entries) {
                const char *installed_value = json_get_string(installed, entry->key);

                if (!installed_value || streq(json_get_string(now, entry->key), installed_value))
                        continue;

                if (cnf_generated_was_edited(then, now, entry->key))
                        strv_append_once(edited, SHORT(entry->key));
                else if (cnf_generated_was_edited(installed_then, installed, entry->key))
                        strv_append_once(reverted, SHORT(entry->key));
        }
}

int cnf_find_unapproved(const CnfRun *run, const char *record, const char key[static CNF_RECORD_KEY_SIZE],
                        char ***ret_edited, char ***ret_reverted, Error **reterr) {
        _cleanup_(recorded_file_done) RecordedFile own = {}, installed = {};
        int r;

        r = read_record(record, key, &own, &installed, reterr);
        if (r < 0)
                return r;

        compare_settings(run, own.settings, installed.settings, key, ret_edited, ret_reverted);
        compare_generated(run, own.generated, installed.generated, key, ret_edited, ret_reverted);
        return 0;
}
