/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Examine: Describe's facts, and what only a doctor asks for: the newest lines of dh-etcd, the jobs of this host that
 * have not ended, whom the data directory belongs to, what the root client lacks. */

#include <sys/stat.h>

#include "basic/config.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/tls/client-dates.h"
#include "deephaven/yaml/config-yaml.h"
#include "describe.h"
#include "disk/add-timer.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"
#include "disk/data-owner.h"
#include "disk/login-keys.h"
#include "disk/outbox.h"
#include "disk/schedule-dates.h"
#include "host/facts-config.h"
#include "protocol/job-kind.h"
#include "protocol/job-record.h"
#include "systemd/admin-timers.h"
#include "systemd/journal.h"
#include "systemd/timer-state.h"
#include "txn/txn-log.h"

#define JOURNAL_LINES 300U
#define JOURNAL_USEC (24 * 3600 * USEC_PER_SEC)
#define OWNERS_MAX 16U
#define ENABLED_TIMERS "/etc/systemd/system/timers.target.wants"
#define JOBS_MAX 64U
#define OVERDUE_USEC (11 * 60 * USEC_PER_SEC) /* dhetcd-schedules.service has had two turns */

static void add_journal(HostFacts *facts) {
        _cleanup_strv_ char **lines = NULL;

        (void) (journal_read_unit(DH_ETCD_UNIT, now_real() - JOURNAL_USEC, JOURNAL_LINES, &lines) < 0);
        facts->journal = pool_texts(&facts->pool, lines);
}

static JobFacts describe_job(Pool **pool, const char *id) {
        _cleanup_free_ char *path = format("%s/%s/job.json", DHETCD_JOBS_DIR, id);
        _cleanup_(txn_records_freep) TxnRecords *log = NULL;
        _cleanup_(job_record_done) JobRecord job = {};

        if (job_record_load(path, &job, NULL) < 0 || !job.state)
                return (JobFacts){ pool_strdup(pool, id), "unreadable", "" };

        *strrchr(path, '/') = '\0';
        return (JobFacts){ pool_strdup(pool, id), pool_strdup(pool, job.state), pool_strdup(pool, job.text ?: ""),
                           streq(job.state, "running") && txn_log_read(path, &log, NULL, NULL) >= 0 &&
                                   json_is_true(txn_noted(log, "installer-overdue")) };
}

static void add_open_jobs(HostFacts *facts) {
        _cleanup_(closedirp) DIR *d = opendir(DHETCD_JOBS_DIR);
        JobFacts *list = pool_calloc(&facts->pool, JOBS_MAX, sizeof(JobFacts));
        struct dirent *e;

        while (d && (e = readdir(d)) && facts->n_open_jobs < JOBS_MAX) {
                _cleanup_free_ char *open = format("%s/%s/open", DHETCD_JOBS_DIR, e->d_name);

                if (job_id_is_valid(e->d_name) && path_exists(open) > 0)
                        list[facts->n_open_jobs++] = describe_job(&facts->pool, e->d_name);
        }
        facts->open_jobs = list;
}

/* ---- the data directory ---- */

/* One entry of each owner is enough. */
static int add_owner(int fd, const char *path, const struct stat *st, void *userdata) {
        HostFacts *facts = userdata;

        FOREACH_ITEM (owner, facts, data_owners)
                if (*path && owner->uid == st->st_uid && owner->gid == st->st_gid)
                        return 0;
        if (facts->n_data_owners < OWNERS_MAX)
                facts->data_owners[facts->n_data_owners++] =
                        (OwnerFacts){ pool_text(&facts->pool, path), st->st_uid, st->st_gid };
        return 0;
}

static void add_data_owners(HostFacts *facts, const ConfigYaml *c) {
        _cleanup_free_ char *real = NULL;

        facts->data_owners = pool_calloc(&facts->pool, OWNERS_MAX, sizeof(OwnerFacts));
        if (c && c->data_dir && untrusted_path_resolve(c->data_dir, &real, NULL) >= 0)
                /* After a failure, the entries that were found so far count. */
                (void) (data_owner_each(real, add_owner, facts, NULL) < 0);
}

static void add_data_parent(HostFacts *facts) {
        struct stat st;

        if (stat(DH_ETCD_DATA_PARENT, &st) < 0)
                return;
        facts->data_parent.uid = (int64_t) st.st_uid;
        facts->data_parent.gid = (int64_t) st.st_gid;
}

/* ---- the other hosts' keys ---- */

static bool is_name_of_member(const HistoryEntry *e, const char *hostname) {
        FOREACH_ITEM (host, e, hosts)
                if (host->member && streq(host->hostname, hostname))
                        return true;
        return false;
}

static uint64_t age_of_link(const char *path) {
        struct stat st;

        if (lstat(path, &st) < 0 || (uint64_t) st.st_mtime * USEC_PER_SEC > now_real())
                return 0;
        return now_real() - (uint64_t) st.st_mtime * USEC_PER_SEC;
}

static void add_logins(HostFacts *facts) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys keys = {};
        _cleanup_(history_done) History history = {};

        if (login_file_open(LOGIN_ACCOUNT, /* create= */ false, &file, NULL) < 0 || *file.text == '\0' ||
            login_keys_parse(file.text, &keys) < 0)
                return;

        (void) (history_load(HISTORY_PATH, &history, NULL) < 0); /* another fact reports a damaged history */
        facts->logins = pool_calloc(&facts->pool, keys.n_items + history.last.n_hosts, sizeof(LoginFacts));

        FOREACH_ITEM (key, &keys, items)
                facts->logins[facts->n_logins++] =
                        (LoginFacts){ pool_text(&facts->pool, key->address), login_key_waits(key, &history) };

        FOREACH_ITEM (host, &history.last, hosts) {
                _cleanup_free_ char *comment = NULL;

                if (!host->left_by || !host->hostname || is_name_of_member(&history.last, host->hostname))
                        continue;

                comment = login_keys_find_named(file.text, host->hostname);
                if (comment)
                        facts->logins[facts->n_logins++] = (LoginFacts){
                                .address = pool_text(&facts->pool, host->address),
                                .comment = pool_text(&facts->pool, comment),
                        };
        }
}

/* ---- schedules ---- */

/* Returns false for a schedule that has had its job, or has no valid date. */
static bool judge_schedule(sd_bus *bus, const ScheduleEntry *entry, Pool **pool, ScheduleFacts *ret) {
        _cleanup_free_ char *name = add_timer_of(entry);
        uint64_t now = now_real();
        TimerState timer;
        DueDate due;

        *ret = (ScheduleFacts){ .nodes = pool_texts(pool, entry->schedule.nodes),
                                .old = pool_text(pool, entry->schedule.options.old),
                                .timer = pool_text(pool, entry->timer),
                                .fault = entry->fault,
                                .waits_for = entry->waits_for ? pool_texts(pool, entry->waits_for) : NULL,
                                .persistent = entry->persistent };
        if (timer_read_state(bus, name, &timer) < 0)
                timer = (TimerState){ .active = true };

        if (!entry->timer && schedule_due(entry, now, /* asked= */ false, &due) > 0 && due.first + OVERDUE_USEC < now &&
            timer.boot_usec + OVERDUE_USEC < now) {
                ret->state = "overdue";
                ret->date = pool_text(pool, SCHEDULE_DATE(due.first));
        } else if (entry->last && entry->last->missed) {
                ret->state = "missed";
                ret->date = pool_text(pool, SCHEDULE_DATE(entry->last->date_usec));
                ret->job = pool_text(pool, entry->last->job);
        } else if (!timer.active && !schedule_is_spent(entry)) {
                ret->state = "stopped";
                ret->date = pool_text(pool, schedule_calendar(entry) ?: entry->schedule.on);
        } else if (!schedule_is_spent(entry) && !entry->unreadable) {
                ret->state = "pending";
                ret->date = pool_text(pool, entry->schedule.on);
        }
        return ret->date;
}

static int add_schedules(sd_bus *bus, Pool **pool, NightFacts *nights) {
        _cleanup_(schedule_list_done) ScheduleList all = {};
        ScheduleFacts *list;
        int r;

        add_timers_read(ADD_TIMERS_DIR, &all);

        r = admin_timers_append(bus, &all);
        if (r < 0)
                return r;

        list = pool_calloc(pool, all.n_items, sizeof(ScheduleFacts));

        FOREACH_ITEM (entry, &all, items)
                if (judge_schedule(bus, entry, pool, list + nights->n_schedules))
                        nights->n_schedules++;
        nights->schedules = list;
        return 0;
}

/* ---- the rest ---- */

static bool has_root_client(const StoredBackup *stored) {
        _cleanup_(backup_freep) Backup *b = NULL;

        if (stored->stray || !stored->has_configuration || !backup_is_good(&stored->about))
                return false;
        return backup_open(stored->path, &b, NULL) >= 0 && json_object_get(b->manifest.clients, "root");
}

/* Returns the configuration.tar of the newest backup with the root client, or NULL. Caller frees. */
static char *find_root_client_backup(const StoredBackups *all) {
        for (size_t i = all->n_items; i > 0; i--)
                if (has_root_client(all->items + i - 1))
                        return backup_path_beside(all->items[i - 1].path, BACKUP_CONFIGURATION);
        return NULL;
}

static void add_root_client(HostFacts *facts, const StoredBackups *backups) {
        static const char *const files[] = { "endpoints", "user", "password" };
        _cleanup_strv_ char **lacks = NULL;

        for (size_t i = 0; i < ELEMENTSOF(files); i++) {
                _cleanup_free_ char *path = format("%s/%s", DH_ROOT_CLIENT_DIR, files[i]);

                if (path_exists(path) <= 0)
                        strv_append(&lacks, files[i]);
        }
        facts->root_client_lacks = pool_texts(&facts->pool, lacks);
        if (lacks)
                facts->root_client_backup = pool_take(&facts->pool, find_root_client_backup(backups));
}

static bool is_nightly(const BackupDescription *d) {
        return streq(d->reason, BACKUP_NIGHTLY);
}

static const char *find_lost_configuration(const StoredBackups *all) {
        const StoredBackup *newest = stored_backups_newest(all, is_nightly);

        return newest && newest->about.damaged && !newest->has_configuration ? newest->about.job : NULL;
}

static int add_nights(sd_bus *bus, HostFacts *facts, StoredBackups *all) {
        NightFacts *nights = pool_calloc(&facts->pool, 1, sizeof(NightFacts));
        _cleanup_(config_freep) Config *config = config_load_lenient(NULL);
        const StoredBackup *good, *verified, *night;

        backup_store_list(BACKUP_STORE(config), all);

        good = stored_backups_newest(all, backup_is_good);
        if (good) {
                facts->backup.job = good->about.job;
                facts->backup.usec = (int64_t) good->about.usec;
                facts->backup.proved = good->about.verified;
        }
        facts->backup.nightly = path_exists(ENABLED_TIMERS "/dhetcd-backup.timer") > 0;

        verified = stored_backups_newest(all, backup_is_verified);
        night = stored_backups_newest(all, backup_is_verified_night);
        *nights = (NightFacts){
                .doctor_timer = path_exists(ENABLED_TIMERS "/dhetcd-doctor.timer") > 0,
                .backup_timer_age_usec = age_of_link(ENABLED_TIMERS "/dhetcd-backup.timer"),
                .notifies = outbox_has_recipient(),
                .undelivered = outbox_count_failed(),
                .copies_wanted = config->backup_copies,
                .verified_usec = verified ? verified->about.usec : 0,
                .last_night = night ? &night->about : NULL,
                .data_only = night && !night->has_configuration,
                .lost_configuration = find_lost_configuration(all),
                .journal_lost = journal_why_volatile(),
                .journal_drops_steps = journal_drops_steps(),
        };
        facts->nights = nights;
        return add_schedules(bus, &facts->pool, nights);
}

static void add_ignored_settings(HostFacts *facts, const ConfigYaml *yaml) {
        _cleanup_(notify_conf_done) NotifyConf notify = {};
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_strv_ char **all = NULL;

        (void) (config_load(NULL, &config, &all, NULL) < 0);
        (void) (notify_conf_read(&notify) < 0);
        STRV_FOREACH (line, notify.ignored)
                strv_append(&all, *line);
        STRV_FOREACH (line, yaml ? yaml->ignored : NULL)
                strv_appendf(&all, DH_ETCD_CONFIG ": %s", *line);
        facts->ignored_settings = pool_texts(&facts->pool, all);
}

int examine_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(host_facts_done) HostFacts facts = {};
        /* The facts point into this list. */
        _cleanup_(stored_backups_done) StoredBackups backups = {};
        int r;

        r = describe_this_host(c, &facts, reterr);
        if (r < 0)
                return r;

        if (config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                config = NULL;
        add_journal(&facts);
        add_open_jobs(&facts);
        add_data_owners(&facts, config);
        add_data_parent(&facts);
        add_ignored_settings(&facts, config);
        r = add_nights(c->bus, &facts, &backups);
        if (r < 0)
                return r;

        add_logins(&facts);
        add_root_client(&facts, &backups);
        (void) (client_dates_find(DH_CLIENT_DIR, &facts) < 0);
        facts.authority_files =
                describe_certificates(&facts.pool, config ? config->peer.trusted_ca_file : NULL,
                                      config ? config->client.trusted_ca_file : NULL, &facts.n_authority_files);

        *ret = host_facts_write(&facts);
        return 0;
}
