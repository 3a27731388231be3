/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "host-answers.h"

#include "basic/problem.h"

DEFINE_RECORD(RecallAnswer, recall_answer,
        FIELD(known),
        FIELD(job),
        FIELD(lock.job),
        FIELD(lock.coordinator),
        FIELD(outcome, .empty = EMPTY_NULL),
        FIELD(by, .empty = EMPTY_NULL));

DEFINE_RECORD(TakeLockAnswer, take_lock_answer,
        FIELD(known),
        FIELD(locked),
        FIELD(outcome, .empty = EMPTY_NULL),
        FIELD(revert),
        FIELD(decided));

DEFINE_RECORD(AdminUserAnswer, admin_user_answer,
        FIELD(user, .required = true),
        FIELD(uid, .required = true),
        FIELD(gid, .required = true),
        FIELD(etcd_uid, .absent = -1),
        FIELD(variables));

DEFINE_RECORD(SnapshotAnswer, snapshot_answer,
        FIELD(omitted),
        FIELD(digest, .required = true));

DEFINE_RECORD(CompareAnswer, compare_answer,
        FIELD(differences, .required = true));

DEFINE_RECORD(ChangesAnswer, changes_answer,
        FIELD(changes, .required = true));

DEFINE_RECORD(ScriptOutputAnswer, script_output_answer,
        FIELD(lines, .required = true));

DEFINE_RECORD(TryScriptsAnswer, try_scripts_answer,
        FIELD_RECORD(problem, problem),
        FIELD(of_packager, .empty = EMPTY_OMIT),
        FIELD(certain, .empty = EMPTY_OMIT),
        FIELD(timed_out, .empty = EMPTY_OMIT));

DEFINE_RECORD(SettingsAnswer, settings_answer,
        FIELD(values, .required = true),
        FIELD(files, .required = true));

DEFINE_RECORD(CheckRestoreAnswer, check_restore_answer,
        FIELD(program),
        FIELD(bumps));

DEFINE_RECORD(RenewAnswer, renew_answer,
        FIELD(tls),
        FIELD(kept),
        FIELD(losses));

DEFINE_RECORD(ChangedAnswer, changed_answer,
        FIELD(changed),
        FIELD(kept, .empty = EMPTY_OMIT),
        FIELD(displaced, .empty = EMPTY_OMIT));

DEFINE_RECORD(DatabaseAnswer, database_answer,
        FIELD(unreadable),
        FIELD(index, .required = true),
        FIELD(auth_revision, .required = true),
        FIELD(auth_enabled),
        FIELD(leases));

DEFINE_RECORD(PartAnswer, part_answer,
        FIELD(total, .required = true));
