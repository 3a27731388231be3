/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Enable: the vendor's script installs, enables and starts the dh-etcd unit of a new node. systemd must see what it
 * writes, so it works on the host itself. There it may change the unit's files and etcd's configuration. */

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "basic/error.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/unpacked.h"
#include "deephaven/yaml/config-settings.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/data-directory.h"
#include "host/member.h"
#include "host/mount-drop-in.h"
#include "host/removed-drop-in.h"
#include "host/scripts/join-failure.h"
#include "host/scripts/learner-restart.h"
#include "host/scripts/peer-wait.h"
#include "host/scripts/script-failure.h"
#include "host/scripts/script.h"
#include "host/scripts/transfer-watch.h"
#include "own-data-directory.h"
#include "systemd/unit-state.h"

#define SCRIPT "enable"
#define EXIT_SECONDS 2U

/* Returns a sentence on the files that etcd cannot read, or NULL. Caller frees. */
static char *find_unreadable(const Call *c) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_strv_ char **list = NULL;
        ServiceAccount etcd;

        if (etcd_account_find(c, DH_ETCD_CONFIG, &etcd, NULL) < 0 ||
            config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                return NULL;

        const char *const paths[] = { (DH_ETCD_CONFIG),
                                      config->client.cert_file,
                                      config->client.key_file,
                                      config->client.trusted_ca_file,
                                      config->peer.cert_file,
                                      config->peer.key_file,
                                      config->peer.trusted_ca_file };
        for (size_t i = 0; i < ELEMENTSOF(paths) && !list; i++)
                if (paths[i])
                        unpacked_check_readable(paths[i], "/etc", etcd.uid, &list);
        return list ? strv_join(list, "; ") : NULL;
}

static int explain_failure(const Call *c, uint64_t begun, int error, const Error *why, Error **reterr) {
        _cleanup_free_ char *unreadable = find_unreadable(c);
        _cleanup_free_ Error *of_etcd = join_failure_text(begun);
        const Error of_script = script_failure_without_guess(CAUSE(why, error));

        if (unreadable)
                return fail(reterr, error, "%s; %s", unreadable, &of_script);
        if (of_etcd)
                return fail(reterr, error, "%s. %s", &of_script, of_etcd);
        return fail_with(reterr, error, why);
}

/* etcd 3.4 reports that it is ready before it reads its key, and exits a moment later. An ACL may let etcd read a file
 * that its mode forbids, so the unit's state decides. */
static int check_readable(const Call *c, Error **reterr) {
        _cleanup_(unit_state_done) UnitState before = {}, after = {};
        _cleanup_free_ char *unreadable = find_unreadable(c);
        int r;

        if (!unreadable)
                return 0;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &before, reterr);
        if (r < 0)
                return r;

        (void) sleep(EXIT_SECONDS);
        r = unit_read_state(c->bus, DH_ETCD_UNIT, &after, reterr);
        if (r < 0)
                return r;
        if (streq(after.active_state, "active") && streq(after.invocation_id, before.invocation_id))
                return 0;

        return fail(reterr, -EACCES, "%s; %s exited after its start", unreadable, DH_ETCD_UNIT);
}

/* Depending on the script and on the unit's Type=, etcd may still be starting when the script has finished. */
static int wait_after_script(const Call *c, TransferWatch *watch, LearnerRestart *restart, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (streq(unit.active_state, "inactive") && unit.job == 0) /* the worker reports that nothing was started */
                return 0;

        restart->awaited = true;
        r = transfer_wait(watch, &why);
        learner_restart_done(restart);
        if (restart->requested && !watch->stalled)
                return transfer_wait(watch, reterr);
        if (r < 0)
                return fail_with(reterr, r, why);
        return 0;
}

static int run_with_restart(const Call *c, const Script *script, TransferWatch *watch, Error **reterr) {
        _cleanup_(learner_restart_done) LearnerRestart restart = {};
        int r;

        r = learner_restart_begin(c, watch->data.path, &restart);
        if (r < 0)
                return r;

        r = script_run(c, script, reterr);

        /* If the start ended just before the restart, the script has seen etcd stop. */
        if (r < 0 && restart.requested && !watch->stalled && !watch->is_long)
                r = script_run(c, script, reterr);
        if (r < 0 && !transfer_goes_on(watch))
                return r;
        if (r < 0)
                call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE,
                           "The Deephaven script has stopped waiting for etcd, which is still receiving its data. The "
                           "job keeps "
                           "waiting");

        return wait_after_script(c, watch, &restart, reterr);
}

/* The folder may be another account's, so only an open file of the guessed account with no other name is changed. */
static int give_secret(const char *path, uid_t guessed, uid_t etcd, Error **reterr) {
        _cleanup_free_ char *top = realpath(DH_ETCD_LATEST, NULL), *real = realpath(path, NULL);
        _cleanup_close_ int folder = -EBADF, fd = -EBADF;
        struct stat st;
        char *name;

        if (!top || !real || !path_is_below(real, top))
                return 0;

        name = strrchr(real, '/');
        *name++ = '\0';
        folder = untrusted_path_open(real);
        fd = openat(folder, name, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        if (fd < 0 || fstat(fd, &st) < 0 || st.st_mode != (S_IFREG | 0600) || st.st_uid != guessed || st.st_nlink != 1)
                return 0;

        if (fchown(fd, etcd, (gid_t) -1) < 0 || fsync(fd) < 0)
                return fail(reterr, -errno, "the owner of %s cannot be changed: %s", SHORT(path), strerror(errno));
        return 0;
}

/* The files of the members' settings, such as the key of auth-token, were copied before the unit named etcd's account.
 * This gives them to that account. */
static int give_secrets(uid_t guessed, uid_t etcd, Error **reterr) {
        _cleanup_json_ json_t *settings = NULL, *paths = NULL;
        _cleanup_free_ char *text = NULL;
        const char *id;
        json_t *path;
        size_t size;
        int r;

        r = untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;

        r = config_settings_read(text, size, /* hostname= */ "", &settings, reterr);
        if (r < 0)
                return r;

        paths = config_settings_files(settings);

        json_object_foreach (paths, id, path) {
                r = give_secret(json_string_value(path), guessed, etcd, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

/* The data directory was made before there was a unit. Returns 1 if it has been given to another account now. */
static int correct_data_owner(const Call *c, const DataPlace *data, Error **reterr) {
        _cleanup_free_ char *scratch = data_directory_scratch(data->parent, c->job);
        _cleanup_(unit_state_done) UnitState unit = {};
        ServiceAccount etcd;
        struct stat st;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0 || !unit_user(&unit))
                return r;

        r = etcd_account_of_unit(&unit, &etcd, reterr);
        if (r < 0)
                return r;

        /* A rehearsal has its data inside the real data directory. */
        const char *path = streq(data->path, scratch) ? data->parent : data->path;
        if (stat(path, &st) < 0 || st.st_uid == etcd.uid)
                return 0;

        r = st.st_uid != 0 ? give_secrets(st.st_uid, etcd.uid, reterr) : 0;
        if (r < 0)
                return r;

        r = data_directory_give(c, path, &etcd, /* noted= */ false, reterr);
        if (r < 0)
                return r;

        return 1;
}

static int run_script(const Call *c, TransferWatch *watch, Error **reterr) {
        static const char *const argv[] = { DH_ENABLE_SYSTEMD, NULL };
        const Script script = { .name = SCRIPT, .argv = argv, .installs_unit = true, .timed_out = &watch->stalled };
        _cleanup_free_ Error *why = NULL;
        uint64_t begun = now_real();
        int64_t peer_timeout = c->request.enable.peer_timeout;
        int corrected, r;

        r = run_with_restart(c, &script, watch, &why);
        corrected = correct_data_owner(c, &watch->data, reterr);
        if (corrected < 0)
                return corrected;
        if (r < 0 && corrected > 0)
                r = run_with_restart(c, &script, watch, &why);
        if (r < 0 && peer_timeout > 0 && !watch->stalled && learner_has_missed_peers(begun))
                r = learner_wait_for_peers(watch, begun, (uint64_t) peer_timeout, &why);
        if (r < 0)
                return explain_failure(c, begun, r, why, reterr);

        return check_readable(c, reterr);
}

int enable_run(const Call *c, json_t **ret, Error **reterr) {
        uint64_t stall_timeout = (uint64_t) c->request.enable.stall_timeout ?: call_timeout(c);
        _cleanup_free_ char *unit = format(DHETCD_EXEC_UNIT, c->job, c->step, SCRIPT);
        _cleanup_(transfer_watch_done) TransferWatch watch = {};
        int r;

        r = mount_drop_in_update(c, reterr);
        if (r < 0)
                return r;

        r = removed_drop_in_remove(c, reterr);
        if (r < 0)
                return r;

        /* A job that was abandoned may have left its block. */
        r = member_unblock(c, reterr);
        if (r < 0)
                return r;

        r = transfer_watch_begin(c, unit, stall_timeout, &watch, reterr);
        if (r < 0)
                return r;

        r = run_script(c, &watch, reterr);
        transfer_watch_done(&watch);
        if (r < 0)
                return r;

        return transfer_restore_timeout(c, reterr);
}
