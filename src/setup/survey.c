/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* What "dhetcd setup" needs to know of the host on which it runs. It runs without root, and cannot read this itself. */

#include "action.h"
#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "disk/login-keys.h"
#include "disk/outbox.h"
#include "disk/own-address.h"
#include "protocol/probe.h"
#include "remote/manager-call.h"

#define SETTINGS_MAX 1024U
#define NOTIFY_SIZE_MAX (64U * 1024U)
#define MANAGER_TIMEOUT (120 * USEC_PER_SEC)

/* ---- the settings ---- */

static int add_setting(void *userdata, const char *section, const char *name, const char *value, const char *source) {
        SetupAnswer *answer = userdata;
        SetupSetting *s = answer->survey->settings + answer->survey->n_settings;

        /* For this one key an empty value is not the default. */
        if (!source && !(streq(name, "TextfileDirectory") && *value == '\0'))
                return 0;
        if (streq(name, "HostName") || streq(name, "HostPort"))
                return 0;
        if (streq(section, "install") && streq(name, "Directory")) /* Each host has to opt in to the installer. */
                return 0;
        if (answer->survey->n_settings == SETTINGS_MAX)
                return -E2BIG;

        *s = (SetupSetting){ section, name, pool_strdup(&answer->pool, value) };
        answer->survey->n_settings++;
        return 0;
}

static int find_settings(Action *a, Error **reterr) {
        SetupSurvey *s = a->answer.survey;
        const Config *config;
        int r;

        r = config_load(NULL, &a->future, NULL, reterr);
        if (r < 0)
                return r;

        r = config_load_with(NULL, SETUP_DROPIN, "\n", &a->own, reterr);
        if (r < 0)
                return r;

        /* An account in the site's own settings takes precedence over the account of an earlier setup. */
        config = a->future;
        s->account = login_account(streq(a->own->ssh_user, "root") ? config : a->own);
        s->port = config->ssh_port;
        s->connect_timeout = config->ssh_connect_timeout_sec;
        s->host_names = config->ssh_host_names;
        s->host_ports = config->ssh_host_ports;
        s->own_host_names = a->own->ssh_host_names;
        s->own_host_ports = a->own->ssh_host_ports;
        s->settings = pool_calloc(&a->answer.pool, SETTINGS_MAX, sizeof(SetupSetting));

        return config_each(config, add_setting, &a->answer);
}

static int find_recipients(SetupAnswer *answer, Error **reterr) {
        char *notify;
        int r;

        r = read_file(NOTIFY_CONF, NOTIFY_SIZE_MAX, /* follow= */ true, &notify, NULL);
        if (r == -ENOENT)
                return 0;
        if (r < 0)
                return fail_to_read(reterr, r, NOTIFY_CONF, NOTIFY_SIZE_MAX);

        pool_take(&answer->pool, notify);

        if (!text_is_utf8(notify))
                return fail(reterr, -EILSEQ, NOTIFY_CONF " is not UTF-8", advise_text("Save it as UTF-8"));

        answer->survey->notify = notify;
        return 0;
}

static void find_timers(SetupAnswer *answer) {
        _cleanup_strv_ char **enabled = NULL;

        STRV_FOREACH (timer, setup_timers)
                if (unit_is("is-enabled", *timer))
                        strv_append(&enabled, *timer);

        answer->survey->timers = pool_texts(&answer->pool, enabled);
}

/* ---- the hosts ---- */

static int find_members(Action *a, sd_bus *bus, Error **reterr) {
        _cleanup_(cluster_answer_done) ClusterAnswer answer = {};
        SetupSurvey *s = a->answer.survey;
        int r;

        r = manager_call(bus, "Probe", MANAGER_TIMEOUT, cluster_answer_type(), &answer, reterr);
        if (r < 0)
                return r;

        s->members = pool_calloc(&a->answer.pool, answer.cluster->n_members, sizeof(SetupPeer));

        FOREACH_ITEM (member, answer.cluster, members) {
                if (member->address && address_check(member->address) >= 0)
                        s->members[s->n_members++] = (SetupPeer){
                                .address = pool_strdup(&a->answer.pool, member->address),
                                .dead = !member->answers && !streq(member->health, HEALTH_NOT_CHECKED),
                        };
                else
                        action_note(a, "The member %s has no address, and is left out.", SHORT(member->name ?: "?"));
        }
        return 0;
}

static void find_waiting_nodes(SetupAnswer *answer) {
        _cleanup_(login_file_done) LoginFile file = LOGIN_FILE_NONE;
        _cleanup_(login_keys_done) LoginKeys keys = {};
        _cleanup_(history_done) History history = {};
        SetupSurvey *s = answer->survey;

        (void) (history_load(HISTORY_PATH, &history, NULL) < 0); /* the doctor reports a damaged history */
        s->entries = history.n;

        /* A file that cannot be read is reported when this host is asked for its changes. */
        if (login_file_open(s->account, /* create= */ false, &file, NULL) < 0 || login_keys_parse(file.text, &keys) < 0)
                return;

        s->waiting = pool_calloc(&answer->pool, keys.n_items, sizeof(SetupPeer));

        FOREACH_ITEM (key, &keys, items)
                if (login_key_waits(key, &history))
                        s->waiting[s->n_waiting++] = (SetupPeer){
                                .address = pool_strdup(&answer->pool, key->address),
                                .new_after = key->new_after,
                        };
}

static int resolve_names(Action *a, sd_bus *bus, Error **reterr) {
        _cleanup_strv_ char **addresses = NULL;

        STRV_FOREACH (name, a->request.names) {
                _cleanup_(resolve_answer_done) ResolveAnswer resolved = {};
                int r;

                r = manager_resolve(bus, *name, MANAGER_TIMEOUT, &resolved, reterr);
                if (r < 0)
                        return r;

                strv_append(&addresses, resolved.address ?: "");
        }

        a->answer.survey->resolved = pool_texts(&a->answer.pool, addresses);
        return 0;
}

static int survey(Action *a, Error **reterr) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        int r;

        r = find_settings(a, reterr);
        if (r < 0)
                return r;

        r = find_recipients(&a->answer, reterr);
        if (r < 0)
                return r;

        find_timers(&a->answer);

        r = sd_bus_open_system(&bus);
        if (r < 0)
                return fail(reterr, r, "the system bus does not answer: %s", strerror(-r));

        r = find_members(a, bus, reterr);
        if (r < 0)
                return r;

        r = resolve_names(a, bus, reterr);
        if (r < 0)
                return r;

        find_waiting_nodes(&a->answer);
        return 0;
}

int action_survey(Action *a, Error **reterr) {
        char address[256];
        int r;

        a->answer.survey = pool_calloc(&a->answer.pool, 1, sizeof(SetupSurvey));

        a->answer.survey->address = pool_strdup(&a->answer.pool, host_own_address(address));
        r = survey(a, reterr);
        if (r < 0)
                a->answer.survey = NULL;
        return r;
}
