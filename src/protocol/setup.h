/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* What "dhetcd setup" asks of dhetcd-setup on each host, and the answers. Neither has a private key. */

#include "basic/config.h"
#include "basic/record.h"

#define SETUP_DROPIN "90-setup.conf"
#define SETUP_ANSWER_MARK "@dhetcd-answer " /* begins the line of the answer */

/* The actions, in their order. Only the last of a setup changes how a host logs in to the others. */
#define SETUP_SURVEY "survey"         /* only on the host of the setup; answers with a SetupSurvey */
#define SETUP_IDENTIFY "identify"     /* makes the host's key; answers with it, its addresses and its host keys */
#define SETUP_AUTHORIZE "authorize"   /* authorizes the peers' keys, and pins their host keys */
#define SETUP_TRY "try"               /* logs in to each peer */
#define SETUP_EXPLAIN "explain"       /* answers with sshd's last lines about the account */
#define SETUP_CONFIGURE "configure"   /* stores the settings and recipients, and enables the timers */
#define SETUP_REVOKE "revoke"         /* removes the peers' keys, ends their connections, and checks both */
#define SETUP_REVOKE_ALL "revoke-all" /* the same for every key, and deletes the host's own */

/* Changes that setup also foresees for a host without dhetcd. It shows equal ones of several hosts once. */
#define SETUP_CHANGE_KEY "create the ssh key " CONFIG_IDENTITY_FILE("setup")
#define SETUP_CHANGE_ACCEPT "authorize the keys of the other hosts for the user %s"
#define SETUP_CHANGE_PIN "pin the host keys of the other hosts"
#define SETUP_CHANGE_STORE "store %sthe settings in " CONFIG_DIR "/" CONFIG_DROPIN_DIR "/" SETUP_DROPIN
#define SETUP_CHANGE_TRUST "allow jobs to run Deephaven scripts that other users can change (WritableByOthers=yes)"
#define SETUP_CHANGE_MAIL "send notifications to %s"
#define SETUP_CHANGE_ENABLE "enable %s"

/* The timers of --nights. */
extern char *const setup_timers[];

/* A line of dhetcd.conf. */
typedef struct SetupSetting {
        const char *section, *name, *value;
} SetupSetting;
DECLARE_RECORD_PART(SetupSetting, setup_setting);

typedef struct SetupPeer {
        const char *address;
        bool absent;            /* the setup goes on without it */
        bool dead;              /* it is absent, its etcd does not answer either, and a new node is to replace it */
        const char *key, *from; /* as in a LoginKey; NULL in a dry run if the host has no key yet */
        int64_t new_after;
        char *const *host_keys; /* "TYPE BASE64" */
} SetupPeer;
DECLARE_RECORD_PART(SetupPeer, setup_peer);

typedef struct SetupRequest {
        Pool *pool;
        const char *action;
        bool dry_run;
        const char *address; /* of the host that is asked */
        const char *account; /* that hosts log in as */
        const SetupSetting *settings;
        size_t n_settings;
        const SetupPeer *peers; /* all other hosts */
        size_t n_peers;
        bool keep_login;      /* not all peers accept the new key */
        bool has_named_hosts; /* the operator has named at least one host in the command */
        const char *notify;   /* the text for a host that has no notify.conf, or NULL */
        const char *mail;
        const char *installer_dir; /* only for the host of the setup */
        bool nights;
        bool trust_script_owner; /* sets WritableByOthers= */
        char *const *timers;     /* those of setup_timers that are enabled even without `nights` */
        char *const *names;      /* of hosts, which the survey resolves */
} SetupRequest;
DECLARE_RECORD(SetupRequest, setup_request);

typedef struct SetupRefusal {
        const char *address, *error;
        bool unreachable; /* ssh has reported that it cannot connect to the port */
} SetupRefusal;
DECLARE_RECORD_PART(SetupRefusal, setup_refusal);

typedef struct SetupSurvey {
        const char *address, *account, *notify;
        SetupSetting *settings; /* without HostName= and HostPort= */
        size_t n_settings;
        char *const *host_names, *const *host_ports;
        char *const *own_host_names, *const *own_host_ports; /* those that no setup has written */
        unsigned port, connect_timeout;
        unsigned entries;   /* of the history */
        SetupPeer *members; /* one is `dead` if its etcd does not answer */
        size_t n_members;
        SetupPeer *waiting; /* the nodes that an earlier setup has prepared, and that are not added yet */
        size_t n_waiting;
        char *const *resolved; /* the address of each name of the request */
        char *const *timers;   /* those of setup_timers that are enabled on this host */
} SetupSurvey;
DECLARE_RECORD_PART(SetupSurvey, setup_survey);

typedef struct SetupAnswer {
        Pool *pool;
        const char *error;
        char *const *changes; /* in the imperative: what was done, or would be in a dry run */
        char *const *notes;
        const char *key, *from;
        char *const *host_keys;
        bool has_deephaven;
        const char *script_writer; /* a sentence on who, other than root, can change the Deephaven scripts; or NULL */
        bool trusts_script_owner;  /* WritableByOthers= is set, or will be copied to the host */
        SetupRefusal *refusals;    /* the peers that could not be logged in to */
        size_t n_refusals;
        SetupSurvey *survey;
} SetupAnswer;
DECLARE_RECORD(SetupAnswer, setup_answer);
