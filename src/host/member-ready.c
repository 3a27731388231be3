/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "member-ready.h"

#include "basic/fs.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "deephaven/yaml/config-yaml.h"
#include "disk/data-directory.h"
#include "host/connections/accept-probe.h"
#include "systemd/unit-failure.h"
#include "systemd/unit-io.h"
#include "systemd/unit-run.h"

#define READY_PATH UNIT_IO_DIR "/etcd-ready" /* contains the last invocation ID that was seen to be ready */
#define DEFAULT_CLIENT_URLS "http://localhost:2379"
#define DEFAULT_PEER_URLS "http://localhost:2380"
#define SHORT_PROBE USEC_PER_SEC
#define LONG_PROBE (5 * USEC_PER_SEC)

/* etcd logs every probe as a rejected connection, so each invocation is probed only until it is ready. */
static bool is_known_ready(const UnitState *unit) {
        _cleanup_free_ char *id = NULL;

        if (unit_reports_ready(unit))
                return true;
        return read_file(READY_PATH, INVOCATION_ID_SIZE, /* follow= */ false, &id, NULL) >= 0 &&
               streq(id, unit->invocation_id);
}

static int probe_client_port(const Call *c, const UnitState *unit, const ConfigYaml *config, uint64_t timeout,
                             const char *binds_to, AcceptState *ret, Error **reterr) {
        int r;

        r = accept_probe_run(c->bus, config->listen_client_urls ?: DEFAULT_CLIENT_URLS, timeout, binds_to, ret, reterr);
        if (r < 0 || *ret != ACCEPT_SERVED)
                return r;

        /* If another program has the port, etcd exits before it opens its database. */
        if (config->data_dir && !data_directory_runs(config->data_dir)) {
                *ret = ACCEPT_CLOSED;
                return 0;
        }

        (void) (write_file_durable(READY_PATH, unit->invocation_id, strlen(unit->invocation_id), 0600, (uid_t) -1,
                                   (gid_t) -1) < 0);
        return 0;
}

bool member_is_starting(const Call *c, const UnitState *unit) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        AcceptState client, peer;

        if (!streq(unit->active_state, "active"))
                return streq(unit->sub_state, "start");
        if (is_known_ready(unit) || config_yaml_read(DH_ETCD_CONFIG, &config, NULL) < 0)
                return false;
        if (probe_client_port(c, unit, config, SHORT_PROBE, /* binds_to= */ NULL, &client, NULL) < 0 ||
            client == ACCEPT_SERVED)
                return false;

        /* config.yaml may have been edited since the start, so a closed port alone proves nothing. */
        if (client == ACCEPT_CLOSED)
                return config->data_dir && !data_directory_runs(config->data_dir) &&
                       now_real() - unit->started_usec < 2 * LONG_PROBE;

        /* An etcd that hangs accepts no peer connections either, and may have served clients before. */
        if (accept_probe_run(c->bus, config->listen_peer_urls ?: DEFAULT_PEER_URLS, SHORT_PROBE, /* binds_to= */ NULL,
                             &peer, NULL) < 0)
                return false;
        return peer == ACCEPT_SERVED;
}

static int check_running(const UnitState *unit, const char *invocation_id, Error **reterr) {
        char status[UNIT_STATUS_SIZE];

        if (streq(unit->active_state, "active") && streq(unit->invocation_id, invocation_id))
                return 0;
        if (*unit_failure_status(unit, status))
                return fail(reterr, -EIO, DH_ETCD_UNIT " failed (%s) before etcd was ready", status);
        return fail(reterr, -EIO, DH_ETCD_UNIT " stopped before etcd was ready");
}

static uint64_t time_until(uint64_t deadline) {
        uint64_t now = now_boot();

        return deadline > now ? deadline - now : 1;
}

static int wait_for_unit_job(const Call *c, uint64_t deadline, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ Error *why = NULL;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0 || unit.job == 0)
                return r;

        r = unit_run_attach(c->bus, unit.job, DH_ETCD_UNIT, time_until(deadline), &why);
        if (r < 0 && r != -ENXIO && r != -ECONNRESET) /* The caller reads the unit's state. */
                return fail_with(reterr, r, why);
        return 0;
}

static int wait_for_client_port(const Call *c, const UnitState *started, uint64_t deadline, Error **reterr) {
        _cleanup_free_ char *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        AcceptState state = ACCEPT_CLOSED;
        int r;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        do {
                /* A queued probe notices by itself that etcd exits, so it may wait longer. */
                bool is_long = state == ACCEPT_QUEUED && time_until(deadline) > LONG_PROBE;
                _cleanup_(unit_state_done) UnitState unit = {};

                r = probe_client_port(c, started, config, is_long ? LONG_PROBE : SHORT_PROBE, own, &state, reterr);
                if (r < 0 || state == ACCEPT_SERVED)
                        return r;

                r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
                if (r < 0)
                        return r;

                r = check_running(&unit, started->invocation_id, reterr);
                if (r < 0)
                        return r;
        } while (now_boot() < deadline);

        return fail(reterr, -ETIMEDOUT, DH_ETCD_UNIT " is running, but etcd did not become ready in time");
}

int member_wait_ready(const Call *c, uint64_t deadline, Error **reterr) {
        _cleanup_(unit_state_done) UnitState unit = {};
        int r;

        r = wait_for_unit_job(c, deadline, reterr);
        if (r < 0)
                return r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        r = check_running(&unit, unit.invocation_id, reterr);
        if (r < 0 || is_known_ready(&unit))
                return r;

        return wait_for_client_port(c, &unit, deadline, reterr);
}
