/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "preflight.h"

#include <inttypes.h>

#include "basic/error.h"

#define CLOCK_AHEAD_MAX (60 * USEC_PER_SEC)
#define CLOCK_BEHIND_MAX (10 * USEC_PER_SEC) /* etcd tolerates this at its start */
#define DISK_MARGIN ((uint64_t) 256 * 1024 * 1024)

int preflight_host(const char *address, const HostFacts *facts, char **reterr) {
        const char *script;
        json_t *present;

        if (!streq(facts->version, DHETCD_VERSION))
                return fail(reterr, -EUCLEAN, "%s has dhetcd %s, this host has %s. Install the same version on both",
                            address, facts->version ?: "of an unknown version", DHETCD_VERSION);
        if (!json_has_string(facts->addresses, address))
                return fail(reterr, -EUCLEAN, "%s: the host that answers there (%s) does not have that address itself",
                            address, facts->hostname ?: "unnamed");
        json_object_foreach ((json_t *) facts->vendor_scripts, script, present)
                if (!json_is_true(present))
                        return fail(reterr, -ENOENT,
                                    "%s: the vendor's %s is not there. Run the installer first (page, step 2)", address,
                                    script);
        if (json_array_size(facts->obstacles) > 0)
                return fail(reterr, -EPERM, "%s: %s", address,
                            json_string_value(json_array_get(facts->obstacles, 0)) ?: "");
        if (facts->vendor_scripts_refused)
                return fail(reterr, -EPERM, "%s: %s", address, facts->vendor_scripts_refused);
        return 0;
}

/* A mask is a link to /dev/null in the unit file's place, which the vendor's script does not remove. */
static int check_mask(const char *address, const HostFacts *facts, char **reterr) {
        const char *file = facts->unit.unit_file_state ?: "";

        if (strncmp(file, "masked", strlen("masked")) == 0 || streq(facts->unit.load_state, "masked"))
                return fail(reterr, -EPERM,
                            "%s: %s is masked there: it cannot be started. There: systemctl unmask%s %s", address,
                            DH_ETCD_UNIT, streq(file, "masked-runtime") ? " --runtime" : "", DH_ETCD_UNIT);
        return 0;
}

static int check_certificates(const Host *h, const HostFacts *facts, char **reterr) {
        json_int_t now = facts->time_usec;
        json_t *certificate;
        size_t i;

        json_array_foreach (facts->certificates, i, certificate) {
                const char *file = json_get_string(certificate, "file");

                if (json_get_integer(certificate, "not_before_usec", 0) > now ||
                    json_get_integer(certificate, "not_after_usec", INT64_MAX) < now)
                        return fail(reterr, -EKEYEXPIRED,
                                    "%s: the certificate %s is not valid at that host's present time", h->address,
                                    file ?: "");
        }
        return 0;
}

int preflight_member(const Work *w, const Host *h, const HostFacts *facts, char **reterr) {
        const char *id = facts->cluster_id, *token = facts->config.initial_cluster_token ?: w->roster.cluster_id;
        int r;

        if (!facts->has_config)
                return fail(reterr, -EUCLEAN, "%s: %s is not usable: %s", h->address, DH_ETCD_CONFIG,
                            facts->config_error ?: "it is not there");
        r = check_mask(h->address, facts, reterr);
        if (r >= 0)
                r = preflight_proxy(w, h->address, facts, reterr);
        if (r < 0)
                return r;
        /* A member that has data needs no token; initial-cluster and its state it will get. */
        if (!streq(id, w->roster.cluster_id) || !streq(token, w->roster.cluster_id))
                return fail(reterr, -EUCLEAN, "%s: %s is of cluster '%s', not '%s'", h->address, DH_ETCD_LATEST,
                            streq(id, w->roster.cluster_id) ? token : id ?: "", w->roster.cluster_id);
        if (!streq(facts->config.name, h->name))
                return fail(reterr, -EUCLEAN, "%s: %s says it is '%s', the member list says '%s'", h->address,
                            DH_ETCD_CONFIG, facts->config.name ?: "", h->name);
        if (!streq(facts->config.initial_advertise_peer_urls, h->peer_url))
                return fail(reterr, -EUCLEAN, "%s: %s advertises %s, the member list has %s", h->address,
                            DH_ETCD_CONFIG, facts->config.initial_advertise_peer_urls ?: "nothing", h->peer_url);
        if (!facts->config.strict_reconfig_check)
                return fail(
                        reterr, -EUCLEAN,
                        "%s: %s turns strict-reconfig-check off: etcd would then accept changes that cost the quorum. "
                        "Remove that line and restart %s",
                        h->address, DH_ETCD_CONFIG, DH_ETCD_UNIT);
        return check_certificates(h, facts, reterr);
}

static int check_ports(const char *address, const HostFacts *facts, char **reterr) {
        json_t *port;
        size_t i;

        json_array_foreach (facts->listening, i, port)
                return fail(reterr, -EADDRINUSE,
                            "%s: something listens on port %" JSON_INTEGER_FORMAT
                            " already. Find it with \"ss -lptn 'sport = :%" JSON_INTEGER_FORMAT "'\" there",
                            address, json_integer_value(port), json_integer_value(port));

        return 0;
}

int preflight_new(const Work *w, const char *address, const HostFacts *facts, uint64_t db_size, char **reterr) {
        const json_t *place =
                w->roster.cluster_id ? json_object_get(facts->data_directories, w->roster.cluster_id) : NULL;
        uint64_t free_bytes = (uint64_t) json_get_integer(place, "free_bytes", facts->data_parent_free_bytes);
        const char *state = json_get_string(place, "state"), *active = facts->unit.active_state;
        int r;

        r = check_mask(address, facts, reterr);
        if (r >= 0)
                r = preflight_proxy(w, address, facts, reterr);
        if (r < 0)
                return r;
        if (streq(active, "active") || streq(active, "activating") || streq(active, "reloading"))
                return fail(reterr, -EBUSY, "%s: %s runs there already. Stop it with \"systemctl stop %s\"", address,
                            DH_ETCD_UNIT, DH_ETCD_UNIT);
        if (facts->data_directory.refused)
                return fail(reterr, -EACCES, "%s: %s", address, facts->data_directory.refused);
        if (streq(state, "in-use") && !w->request->move_data_aside)
                return fail(reterr, -ENOTEMPTY,
                            "%s: the data directory %s/%s is not empty, etcd would not join with it (page, "
                            "Troubleshooting). "
                            "Check what is in it, or add the node with --move-data-aside",
                            address, DH_ETCD_DATA_PARENT, w->roster.cluster_id);
        if (free_bytes < 2 * db_size + DISK_MARGIN)
                return fail(reterr, -ENOSPC,
                            "%s: %" PRIu64 " MiB are free for etcd's data, %" PRIu64
                            " MiB are needed. Make room on the file system of " DH_ETCD_DATA_PARENT
                            "%s%s, see \"df -h\" there",
                            address, free_bytes >> 20, (2 * db_size + DISK_MARGIN) >> 20, place ? "/" : "",
                            place ? w->roster.cluster_id : "");
        return check_ports(address, facts, reterr);
}

int preflight_clock(const char *address, const HostFacts *facts, char **reterr) {
        json_int_t skew = facts->time_usec - (json_int_t) now_real();

        if (skew > (json_int_t) CLOCK_AHEAD_MAX || -skew > (json_int_t) CLOCK_BEHIND_MAX)
                return fail(reterr, -ETIME,
                            "%s: its clock is %" JSON_INTEGER_FORMAT
                            " s %s this host's%s. Set it, for example with \"chronyc makestep\"; see \"timedatectl\"",
                            address, (skew < 0 ? -skew : skew) / (json_int_t) USEC_PER_SEC,
                            skew < 0 ? "behind" : "ahead of",
                            skew < 0 ? ": certificates that are made now are not valid there yet" : "");
        return 0;
}
