/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "setup.h"

char *const setup_timers[] = { (char *) "dhetcd-backup.timer", (char *) "dhetcd-doctor.timer", NULL };

DEFINE_RECORD(SetupSetting, setup_setting,
        FIELD(section, .required = true),
        FIELD(name, .required = true),
        FIELD(value, .required = true));

DEFINE_RECORD(SetupPeer, setup_peer,
        FIELD(address, .required = true),
        FIELD(absent),
        FIELD(dead),
        FIELD(key),
        FIELD(from),
        FIELD(new_after, .absent = -1),
        FIELD(host_keys));

DEFINE_RECORD(SetupRequest, setup_request,
        FIELD(action, .required = true),
        FIELD(dry_run),
        FIELD(address, .required = true),
        FIELD(account, .required = true),
        FIELD_LIST(settings, setup_setting),
        FIELD_LIST(peers, setup_peer),
        FIELD(keep_login),
        FIELD(has_named_hosts),
        FIELD(notify),
        FIELD(mail),
        FIELD(installer_dir),
        FIELD(nights),
        FIELD(trust_script_owner),
        FIELD(timers),
        FIELD(names));

DEFINE_RECORD(SetupRefusal, setup_refusal,
        FIELD(address, .required = true),
        FIELD(error, .required = true),
        FIELD(unreachable));

DEFINE_RECORD(SetupSurvey, setup_survey,
        FIELD(address, .required = true),
        FIELD(account, .required = true),
        FIELD(notify),
        FIELD_LIST(settings, setup_setting),
        FIELD(host_names),
        FIELD(host_ports),
        FIELD(own_host_names),
        FIELD(own_host_ports),
        FIELD(port),
        FIELD(connect_timeout),
        FIELD(entries),
        FIELD_LIST(members, setup_peer),
        FIELD_LIST(waiting, setup_peer),
        FIELD(resolved),
        FIELD(timers));

DEFINE_RECORD(SetupAnswer, setup_answer,
        FIELD(error),
        FIELD(changes),
        FIELD(notes),
        FIELD(key),
        FIELD(from),
        FIELD(host_keys),
        FIELD(has_deephaven),
        FIELD(script_writer),
        FIELD(trusts_script_owner),
        FIELD_LIST(refusals, setup_refusal),
        FIELD_RECORD(survey, setup_survey));
