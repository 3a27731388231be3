/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "textfile.h"

#include <fcntl.h>
#include <inttypes.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "basic/event.h"
#include "basic/fs.h"
#include "basic/string-util.h"
#include "transient-unit.h"
#include "unit-io.h"

#define STAGED_DIR UNIT_IO_DIR "/metrics"
#define TEXT_SIZE_MAX (4U * 1024U * 1024U)
#define UNIT_TIMEOUT (20 * USEC_PER_SEC)

bool textfile_has_collector(const char *directory) {
        return directory && path_exists(directory) != 0;
}

void textfile_header(FILE *f, const char *name, const char *help) {
        fprintf(f, "# HELP %s %s\n# TYPE %s gauge\n", name, help, name);
}

void textfile_gauge(FILE *f, const char *name, const char *help, uint64_t value) {
        textfile_header(f, name, help);
        fprintf(f, "%s %" PRIu64 "\n", name, value);
}

/* A full disk has no room for a second file, but the old one has its blocks. The directory may be another account's. */
static int overwrite_textfile(const char *path, const char *text) {
        _cleanup_close_ int fd = open(path, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
        struct stat st;
        int r;

        if (fd < 0 || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_uid != geteuid() || st.st_nlink != 1 ||
            (uint64_t) st.st_blocks * 512 < strlen(text))
                return -ENOSPC;

        r = write_all(fd, text, strlen(text));
        if (r < 0)
                return r;

        return ftruncate(fd, (off_t) strlen(text)) < 0 ? -errno : 0;
}

static int write_textfile(const char *directory, const char *name, const char *text) {
        _cleanup_free_ char *path = format("%s/%s", directory, name);
        int r;

        r = write_file_durable(path, text, strlen(text), 0644, (uid_t) -1, (gid_t) -1);
        if (r == -ENOSPC)
                return overwrite_textfile(path, text);
        return r;
}

/* The units take turns, so the last of them installs the newest text. Their timeout ends the wait. */
int textfile_install_staged(const char *directory, const char *name) {
        _cleanup_close_ int lock = open(STAGED_DIR, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        _cleanup_free_ char *staged = NULL, *text = NULL;
        int r;

        if (lock < 0 || flock(lock, LOCK_EX) < 0)
                return -errno;
        staged = format(STAGED_DIR "/%s", name);

        r = read_file(staged, TEXT_SIZE_MAX, /* follow= */ false, &text, NULL);
        if (r < 0)
                return r;

        return write_textfile(directory, name, text);
}

static int publish_by_unit(sd_bus *bus, const char *directory, const char *name, const char *text) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-monitor";
        _cleanup_free_ char *unit = format("dhetcd-metrics-%" PRIu64 ".service", now_boot());
        int r;

        r = mkdir_durable(STAGED_DIR, 0700);
        if (r < 0)
                return r;

        r = write_textfile(STAGED_DIR, name, text);
        if (r < 0)
                return r;

        const TransientUnit u = {
                .name = unit,
                .description = "Writing metrics",
                .type = "oneshot",
                .argv = (const char *const[]){ program, "publish", directory, name, NULL },
                .start_timeout = UNIT_TIMEOUT,
                .detached = true,
                .writable = (char *[]){ (char *) directory, NULL },
        };

        return transient_unit_start(bus, &u, UNIT_TIMEOUT, NULL);
}

void textfile_publish(sd_bus *bus, const char *directory, const char *name, const char *text) {
        int r;

        if (!textfile_has_collector(directory))
                return;

        r = write_textfile(directory, name, text);
        if (r == -EROFS)
                r = publish_by_unit(bus, directory, name, text);
        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_WARNING, &(EventContext){ .error = r },
                          "The metrics could not be written: %s/%s: %s", directory, name, strerror(-r));
}

void textfile_publish_backup_result(sd_bus *bus, const char *directory, bool success) {
        _cleanup_free_ char *text = NULL;
        MemStream stream;
        FILE *f = memstream_open(&stream);

        textfile_gauge(f, "dhetcd_last_backup_success", "Whether the last attempt at a backup succeeded.", success);
        textfile_gauge(f, "dhetcd_last_backup_attempt_timestamp_seconds", "When that attempt ended.",
                       now_real() / USEC_PER_SEC);
        text = memstream_finish(&stream);
        textfile_publish(bus, directory, BACKUP_METRICS_FILE, text);
}
