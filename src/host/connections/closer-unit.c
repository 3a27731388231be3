/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "closer-unit.h"

#include "basic/names.h"
#include "basic/string-util.h"
#include "closer.h"
#include "deephaven/yaml/config-yaml.h"
#include "host/etcd-account.h"
#include "systemd/transient-unit.h"

#define CLOSER_UNIT "dhetcd-close-connections.service"
#define UNIT_TIMEOUT (10 * USEC_PER_SEC)
#define DEFAULT_URLS "http://localhost:2379" /* etcd's */

static int run_closer_unit(const Call *c, uid_t uid, const char *urls, Error **reterr) {
        static const char program[] = DHETCD_LIBEXEC_DIR "/dhetcd-host";
        _cleanup_free_ char *own = format(METHOD_UNIT, c->job, c->step, c->method);
        _cleanup_free_ char *owner = format("%u", (unsigned) uid);
        int r;

        const TransientUnit u = {
                .name = CLOSER_UNIT,
                .description = "Closing the client connections of the stopping etcd",
                .type = "notify",
                .argv = (const char *const[]){ program, "close", owner, urls, c->job, c->step, c->address, NULL },
                .start_timeout = UNIT_TIMEOUT / 2,
                .stop_timeout = UNIT_TIMEOUT / 2,
                .runtime_max = call_timeout(c),
                .binds_to = own,
        };
        r = transient_unit_run(c->bus, &u, UNIT_TIMEOUT, /* ret_result= */ NULL, reterr);
        if (r == -EEXIST)
                return fail(reterr, r, CLOSER_UNIT " is masked or in use");

        unit_release(c->bus, CLOSER_UNIT);
        return r;
}

/* Returns 1 if the unit runs, and 0 if etcd is not going to wait. */
static int start_if_needed(const Call *c, Error **reterr) {
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(unit_state_done) UnitState unit = {};
        _cleanup_free_ char *urls = NULL;
        ServiceAccount etcd;
        int r;

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;
        if (!streq(unit.active_state, "active"))
                return 0;

        r = config_yaml_read(DH_ETCD_CONFIG, &config, reterr);
        if (r < 0)
                return r;

        urls = format("%s,%s", config->listen_client_urls ?: DEFAULT_URLS, config->listen_client_http_urls ?: "");

        /* Every version waits at a port that has no TLS, or only gRPC. */
        if (c->request.call.stops_at_once && !config->listen_client_http_urls && !strstr(urls, "http://"))
                return 0;

        r = etcd_account_of_unit(&unit, &etcd, reterr);
        if (r < 0)
                return r;

        r = run_closer_unit(c, etcd.uid, urls, reterr);
        if (r < 0)
                return r;

        return 1;
}

bool closer_unit_start(const Call *c) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = start_if_needed(c, &why);
        if (r < 0)
                call_event(c, EVENT_ETCD_SLOW, LOG_NOTICE, CLOSER_FAILED ": %s", error_text(why, r));
        return r > 0;
}

/* The unit has usually exited by itself. */
void closer_unit_stop(const Call *c) {
        (void) (unit_run_verb(c->bus, "StopUnit", CLOSER_UNIT, UNIT_TIMEOUT, NULL) < 0);
}
