/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* TryMember: runs this member's etcd with its config.yaml, its certificates and its account, where nobody can reach it.
 * The unit can write nothing but a copy of the data. TryStart does the same with empty data and without a login, so it
 * needs neither a job nor the lock. */

#include <fcntl.h>
#include <sys/stat.h>

#include "basic/config.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "basic/json-file.h"
#include "basic/json-util.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "basic/untrusted-path.h"
#include "deephaven/authorities.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/trust.h"
#include "deephaven/yaml/config-settings.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/data-swap.h"
#include "disk/data-fill.h"
#include "disk/data-path.h"
#include "disk/database-index.h"
#include "disk/own-address.h"
#include "etcd/throwaway-etcd.h"
#include "host/command.h"
#include "host/etcd-account.h"
#include "host/etcd-binary.h"
#include "host/plain-start.h"
#include "protocol/method-files.h"
#include "protocol/trial.h"
#include "systemd/unit-state.h"

#define SCRATCH_FOLDER PACKAGE_FOLDER "/trial" /* Unlock removes what a crash has left of it */

static bool has_data(const TrialInput *input) {
        return input->request.staged_by || input->request.own_data;
}

/* ---- the data ---- */

static int open_source(const Call *c, const DataPlace *place, Error **reterr) {
        const char *step = c->request.try_member.staged_by;
        _cleanup_free_ char *tag = NULL;

        if (!step)
                return untrusted_path_open(place->path);
        if (strchr(step, '/'))
                return -EINVAL;

        tag = format("%s.%s", c->job, step);

        return data_swap_open_staged(place->path, tag, reterr);
}

/* The copy gets the owner and the mode of the real data directory. */
static int copy_data(const Call *c, const char *scratch, Error **reterr) {
        _cleanup_free_ char *delivered = format("%s/" PACKAGE_FOLDER "/" BACKUP_SNAPSHOT, c->dir);
        _cleanup_close_ int source = -EBADF;
        DataPlace place;
        struct stat st;
        int r;

        r = data_place_find_own(&place, reterr);
        if (r < 0)
                return r;

        source = open_source(c, &place, reterr);
        if (source < 0)
                return fail_prefix(reterr, source, "the data for %s cannot be opened", place.path);

        r = remove_tree(scratch);
        if (r < 0)
                return fail(reterr, r, "%s cannot be removed: %s", scratch, strerror(-r));

        r = mkdir_durable(scratch, 0700);
        if (r < 0)
                return fail(reterr, r, "%s cannot be created: %s", scratch, strerror(-r));

        r = data_copy_member(source, scratch, c->request.try_member.staged_by ? delivered : NULL, reterr);
        if (r < 0)
                return r;

        if (stat(place.path, &st) < 0 || chown(scratch, st.st_uid, st.st_gid) < 0 ||
            chmod(scratch, st.st_mode & 0777) < 0)
                return fail(reterr, -errno, "the owner of %s cannot be set: %s", scratch, strerror(errno));
        return 0;
}

/* Returns 0 if the index is unknown. */
static uint64_t read_index_of_copy(const char *scratch) {
        _cleanup_free_ char *directory = format("%s/member/snap", scratch);
        _cleanup_close_ int directory_fd = -EBADF, fd = -EBADF;

        directory_fd = open(directory, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
        if (directory_fd < 0)
                return 0;

        fd = openat(directory_fd, "db", O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
        return fd >= 0 ? database_read_index(fd) : 0;
}

/* ---- the settings ---- */

/* Returns a negative number unless the setting is a whole number, or absent. */
static json_int_t read_msec(const json_t *settings, const char *key, json_int_t otherwise) {
        const json_t *value = json_object_get(settings, key);

        if (!value)
                return otherwise;
        return json_is_integer(value) ? json_integer_value(value) : -1;
}

/* The trial shortens etcd's wait for its election, but must keep any timing with which etcd refuses to start. */
static bool timing_is_valid(const char *text, size_t size) {
        _cleanup_json_ json_t *settings = NULL;
        json_int_t heartbeat, election;

        if (config_settings_read(text, size, /* hostname= */ NULL, &settings, NULL) < 0)
                return false;

        heartbeat = read_msec(settings, "heartbeat-interval", 100);
        election = read_msec(settings, "election-timeout", 1000);
        return heartbeat > 0 && heartbeat <= election / 5 && election <= 50000;
}

static int set_config(const char *text, size_t size, const ConfigYaml *config, TrialInput *input, Error **reterr) {
        _cleanup_free_ char *urls = xstrdup(config->initial_advertise_peer_urls ?: ""), *cluster = NULL;
        _cleanup_json_ json_t *outputs = json_pack("[s]", "stderr");
        _cleanup_strv_ char **entries = NULL;
        char *edited, *saved = NULL;
        int r;

        for (char *url = strtok_r(urls, ", ", &saved); url; url = strtok_r(NULL, ", ", &saved))
                strv_appendf(&entries, "%s=%s", config->name ?: "default", url);

        cluster = strv_join(entries, ",");

        const ConfigEdit edits[] = {
                { .key = "data-dir", .value = TRIAL_DATA_DIR },
                { .key = "wal-dir" },
                { .key = "initial-cluster", .value = cluster },
                { .key = "initial-cluster-state", .value = "new" },
                { .key = "force-new-cluster", .value = has_data(input) ? "true" : NULL, .plain = true },
                { .key = "log-outputs", .json = outputs },
                { .key = "enable-log-rotation" },
                { .key = "listen-client-http-urls" }, /* the quota is read from the metrics of the client port */
                { .key = "unsafe-no-fsync", .value = "true", .plain = true }, /* the copy never reaches the disk */
                { .key = "heartbeat-interval", .value = THROWAWAY_HEARTBEAT_MSEC, .plain = true },
                { .key = "election-timeout", .value = THROWAWAY_ELECTION_MSEC, .plain = true },
        };
        const size_t n_edits = ELEMENTSOF(edits) - (timing_is_valid(text, size) ? 0 : 2);

        r = config_yaml_edit(text, size, edits, n_edits, &edited, &size, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", DH_ETCD_CONFIG);

        input->config = pool_take(&input->pool, edited);
        return 0;
}

/* A reinstalled host has no unit yet. */
static int set_account(const Call *c, const UnitState *unit, TrialInput *input, Error **reterr) {
        ServiceAccount etcd;
        int r;

        if (!unit_user(unit)) {
                r = etcd_account_find(c, DH_ETCD_CONFIG, &etcd, reterr);
                if (r < 0)
                        return r;

                input->user = pool_text(&input->pool, etcd.name);
                input->group = pool_format(&input->pool, "%u", (unsigned) c->admin.gid);
                return 0;
        }

        input->user = unit_user(unit);
        input->group = unit->group;
        input->groups = unit->groups;
        input->environment = unit->environment;
        return 0;
}

/* ---- the ports ---- */

/* Finds the first of a list of https URLs. With a chain, only a URL counts for which that is valid. */
static bool find_url(const char *urls, const Certificates *chain, char ret_host[static HOST_MAX], uint16_t *ret_port) {
        _cleanup_free_ char *copy = xstrdup(urls ?: "");
        char *saved = NULL;

        for (char *url = strtok_r(copy, ", ", &saved); url; url = strtok_r(NULL, ", ", &saved))
                if (host_from_url(url, ret_host, ret_port) >= 0 &&
                    (!chain || chain_has_authority(chain, url + strlen("https://"))))
                        return true;
        return false;
}

static int set_credentials(const Config *config, TrialInput *input, Error **reterr) {
        _cleanup_free_ char *cert = NULL, *key = NULL;
        int r;

        if (path_exists(DH_ROOT_CLIENT_DIR) > 0) {
                r = client_credentials_find(DH_ROOT_CLIENT_DIR, &cert, &key, reterr);
                if (r < 0)
                        return r;
        }

        input->cert_file = pool_text(&input->pool, config->etcd_cert_file ?: cert);
        input->key_file = pool_text(&input->pool, config->etcd_key_file ?: key);
        return 0;
}

/* Sets what the root client trusts, if anything. A member's own data must be read even if dhetcd may not read its
 * certificate. The job then verifies that with the CAs of config.yaml and CAFile=, and so does the trial. */
static int set_trust(const Config *config, const MemberTls *tls, TrialInput *input, Error **reterr) {
        _cleanup_free_ char *of_clients = NULL, *of_peers = NULL, *configured = NULL;
        const PortTls *port = &tls->client;
        int r;

        if (port->chain.n > 0) {
                input->trust =
                        pool_take(&input->pool, certificates_format(port->anchor.n > 0 ? &port->anchor : &port->chain));
                return 0;
        }
        if (!input->request.own_data)
                return 0;

        if (config->etcd_ca_file) {
                r = read_file(config->etcd_ca_file, PEM_SIZE_MAX, /* follow= */ true, &configured, NULL);
                if (r < 0)
                        return fail_to_read(reterr, r, config->etcd_ca_file, PEM_SIZE_MAX);
        }

        of_clients = certificates_format(&port->trust);
        of_peers = certificates_format(&tls->peer.trust);
        if (*of_clients || *of_peers || configured)
                input->trust = pool_format(&input->pool, "%s%s%s", of_clients, of_peers, configured ?: "");
        return 0;
}

/* The private network has no name server. So the root client connects where etcd listens, and expects a name by which
 * the job will call the member. */
static int set_client_port(const ConfigYaml *config, const MemberTls *tls, TrialInput *input, const char **ret_untried,
                           Error **reterr) {
        _cleanup_(config_freep) Config *settings = NULL;
        char host[HOST_MAX];
        uint16_t port;
        int r;

        r = config_load(NULL, &settings, NULL, reterr);
        if (r < 0)
                return r;

        r = set_credentials(settings, input, reterr);
        if (r < 0)
                return r;

        r = set_trust(settings, tls, input, reterr);
        if (r < 0)
                return r;

        if (tls->client.verifies && !input->cert_file) {
                *ret_untried = "etcd asks for a client certificate, and the host has no root client";
                return 0;
        }
        if (!input->trust || !find_url(config->listen_client_urls, NULL, host, &port)) {
                *ret_untried = "config.yaml has no client port with a certificate that dhetcd may read";
                return 0;
        }

        input->client_url = pool_take(
                &input->pool, address_url(streq(host, "0.0.0.0") || streq(host, "::") ? "127.0.0.1" : host, port));
        if (find_url(config->advertise_client_urls, &tls->client.chain, host, &port) ||
            find_url(config->initial_advertise_peer_urls, NULL, host, &port))
                input->server_name = pool_text(&input->pool, host);
        return 0;
}

static int set_ports(const ConfigYaml *config, TrialInput *input, const char **ret_untried, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls tls = {};
        char host[HOST_MAX];
        uint16_t port;
        int r;

        if (!input->request.user)
                return 0;

        r = member_tls_parse(member_tls_describe(config, /* ca_file= */ NULL, &input->pool), &tls, reterr);
        if (r < 0)
                return r;

        /* A member need not trust its own certificate. */
        if (input->request.peers && certificates_find_anchor(&tls.peer.trust, &tls.peer.chain) &&
            find_url(config->initial_advertise_peer_urls, NULL, host, &port) &&
            strv_contains(input->request.addresses, host))
                input->peer_url = pool_take(&input->pool, address_url(host, port));

        return set_client_port(config, &tls, input, ret_untried, reterr);
}

/* ---- the unit ---- */

static int run_trial_unit(const Call *c, const TrialInput *input, char *scratch, TrialAnswer *ret, Error **reterr) {
        static const char *const argv[] = { DHETCD_LIBEXEC_DIR "/dhetcd-survey", "trial", NULL };
        _cleanup_free_ char *own = NULL, *output = xmalloc(SURVEY_ANSWER_SIZE_MAX), *text = NULL;
        _cleanup_json_ json_t *json = trial_input_write(input), *answer = NULL;
        char *const binds[] = { scratch, (char *) TRIAL_DATA_DIR, NULL };
        uint64_t database_index = 0;
        int r;

        r = json_encode(json, JSON_COMPACT, &text, reterr);
        if (r < 0)
                return r;

        if (c->flags & METHOD_CHANGES)
                own = format(METHOD_UNIT, c->job, c->step, c->method);

        if (has_data(input)) {
                r = copy_data(c, scratch, reterr);
                if (r < 0)
                        return r;
        }
        if (input->request.own_data)
                database_index = read_index_of_copy(scratch);

        const Command command = {
                .name = "trial",
                .description = "Trying etcd in a private network",
                .argv = argv,
                .timeout = call_timeout(c),
                .input = text,
                .emptied = TRIAL_DIR,
                .binds = has_data(input) ? binds : NULL,
                .binds_to = own,
        };
        r = command_run(c->bus, &command, output, SURVEY_ANSWER_SIZE_MAX, reterr);
        if (r < 0)
                return r;

        answer = json_loads(output, 0, NULL);
        r = trial_answer_read(answer, ret, reterr);
        if (r < 0)
                return r;

        ret->database_index = database_index;
        return 0;
}

/* `scratch` is the directory for a copy of the data, if the request has any. */
static int run_trial(const Call *c, const TryMemberRequest *request, char *scratch, json_t **ret, Error **reterr) {
        _cleanup_(trial_input_done) TrialInput input = { .request = *request, .timeout = call_timeout(c) / 2 };
        _cleanup_free_ char *text = NULL;
        _cleanup_(config_yaml_freep) ConfigYaml *config = NULL;
        _cleanup_(trial_answer_done) TrialAnswer answer = {};
        _cleanup_(unit_state_done) UnitState unit = {};
        const char *untried = NULL;
        size_t size;
        int r;

        r = untrusted_path_read(DH_ETCD_CONFIG, CONFIG_YAML_SIZE_MAX, &text, &size, reterr);
        if (r < 0)
                return r;

        r = config_yaml_parse(text, size, &config, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", DH_ETCD_CONFIG);

        r = unit_read_state(c->bus, DH_ETCD_UNIT, &unit, reterr);
        if (r < 0)
                return r;

        /* A wrapper is bypassed, because it would use the real config.yaml. */
        input.program = pool_take(&input.pool, etcd_binary_find(&unit, &(bool){ false }));

        r = set_account(c, &unit, &input, reterr);
        if (r < 0)
                return r;

        r = set_config(text, size, config, &input, reterr);
        if (r < 0)
                return r;

        r = set_ports(config, &input, &untried, reterr);
        if (r < 0)
                return r;

        r = run_trial_unit(c, &input, scratch, &answer, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "etcd could not be tried");

        answer.untried = untried;
        answer.represents_unit = !answer.started && trial_represents_unit(&unit, text, size, answer.why ?: "");
        *ret = trial_answer_write(&answer);
        return 0;
}

int try_member_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_free_ char *scratch = format("%s/" SCRATCH_FOLDER, c->dir);
        int r;

        r = run_trial(c, &c->request.try_member, scratch, ret, reterr);
        (void) (remove_tree(scratch) < 0);
        return r;
}

int try_start_run(const Call *c, json_t **ret, Error **reterr) {
        _cleanup_strv_ char **addresses = host_addresses();

        if (!addresses)
                return fail(reterr, -EADDRNOTAVAIL, "the addresses of this host cannot be listed");

        return run_trial(c, &(TryMemberRequest){ .addresses = addresses }, /* scratch= */ NULL, ret, reterr);
}
