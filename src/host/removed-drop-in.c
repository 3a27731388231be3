/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "removed-drop-in.h"

#include "basic/fs.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "systemd/stopped-member.h"
#include "systemd/unit-run.h"
#include "unit-files.h"

#define DROP_IN START_BLOCK_FOLDER "/dhetcd-removed.conf"

/* `data_dir` may be NULL. Caller frees. */
static char *format_drop_in(const char *data_dir) {
        MemStream stream;
        FILE *f = memstream_open(&stream);

        fputs("# Written by dhetcd. This member was removed, so etcd starts only if it is enabled or has its data "
              "again.\n"
              "[Unit]\n"
              "AssertPathExistsGlob=|/etc/systemd/system/*.*/" DH_ETCD_UNIT "\n",
              f);

        if (data_dir && *data_dir == '/' && !strpbrk(data_dir, "\r\n")) {
                fputs("AssertPathExists=|", f);
                for (const char *c = data_dir; *c; c++) {
                        if (*c == '%')
                                fputc('%', f);
                        fputc(*c, f);
                }
                fputs("/member\n", f);
        }
        return memstream_finish(&stream);
}

int removed_drop_in_write(const Call *c, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_free_ char *text = NULL;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        text = format_drop_in(config->data_dir);
        r = drop_in_write(START_BLOCK_FOLDER, DROP_IN, text, reterr);
        if (r < 0)
                return r;

        call_event(c, EVENT_HOST_CHANGED, LOG_INFO, DROP_IN " now keeps etcd from starting without its data");
        return 0;
}

int removed_drop_in_remove(const Call *c, Error **reterr) {
        int r;

        if (path_exists(DROP_IN) == 0)
                return 0;

        r = unit_drop_ins_begin(c, reterr);
        if (r < 0)
                return r;

        r = unlink_durable(DROP_IN);
        if (r < 0)
                return fail(reterr, r, DROP_IN " cannot be removed: %s", strerror(-r));

        r = unit_drop_ins_end(c, reterr);
        if (r < 0)
                return r;

        return unit_run_reload(c->bus, RELOAD_TIMEOUT, reterr);
}
