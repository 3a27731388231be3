/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-notes.h"

#include "basic/string-util.h"

DEFINE_RECORD(BackupNote, backup_note,
        FIELD(path),
        FIELD(bytes),
        FIELD(revision),
        FIELD(sha256),
        FIELD(usec, .empty = EMPTY_OMIT));

DEFINE_RECORD(StepsNote, steps_note,
        FIELD_LIST(next, task),
        FIELD_LIST(give_up, task));

DEFINE_RECORD(RestartNote, restart_note,
        FIELD(host),
        FIELD(step),
        FIELD(from_usec),
        FIELD(until_usec, .empty = EMPTY_NULL),
        FIELD(voters),
        FIELD(outage));

DEFINE_RECORD(VoterCount, voter_count,
        FIELD(usec),
        FIELD(voters),
        FIELD(dead));

DEFINE_RECORD(TakeoverNote, takeover_note,
        FIELD(from),
        FIELD(by),
        FIELD(outcome));

DEFINE_RECORD(ProcessNote, process_note,
        FIELD(host, .required = true),
        FIELD(name),
        FIELD(status),
        FIELD(command),
        FIELD(account),
        FIELD(condition),
        FIELD(other_type, .empty = EMPTY_OMIT),
        FIELD(unknown, .empty = EMPTY_OMIT));

DEFINE_RECORD(EtcdTrouble, etcd_trouble,
        FIELD(state, .required = true),
        FIELD_LIST(members, process_note));

DEFINE_RECORD(DeephavenNote, deephaven_note,
        FIELD(state, .required = true),
        FIELD(running),
        FIELD(recovered, .empty = EMPTY_OMIT),
        FIELD_LIST(missing, process_note),
        FIELD_LIST(down, process_note, .empty = EMPTY_OMIT),
        FIELD_LIST(unasked, process_note, .empty = EMPTY_OMIT),
        FIELD(downtime.from_usec, .empty = EMPTY_OMIT),
        FIELD(downtime.until_usec, .empty = EMPTY_OMIT),
        FIELD(downtime.resumed_usec, .empty = EMPTY_OMIT),
        FIELD(extent),
        FIELD_LIST(started, process_note),
        FIELD(not_started),
        FIELD_LIST(unchecked, process_note),
        FIELD_LIST(outdated, process_note),
        FIELD_LIST(needs_restart, process_note, .empty = EMPTY_OMIT),
        FIELD(upgrade.from),
        FIELD(upgrade.to),
        FIELD(upgrade.hosts, .empty = EMPTY_OMIT),
        FIELD(configuration_server_down, .empty = EMPTY_OMIT),
        FIELD(outdated_known));

DEFINE_RECORD(UnfinishedInstallation, unfinished_installation,
        FIELD(text, .required = true),
        FIELD(finish, .required = true),
        FIELD(give_up),
        FIELD(host));

DEFINE_RECORD(InstallerOutage, installer_outage,
        FIELD(step, .required = true),
        FIELD(evidence, .required = true),
        FIELD(not_repeated),
        FIELD(output, .empty = EMPTY_OMIT));

DEFINE_RECORD(InstallerSilence, installer_silence,
        FIELD(since_usec),
        FIELD(lines, .empty = EMPTY_OMIT));

DEFINE_RECORD(EstimateNote, estimate_note,
        FIELD(usec),
        FIELD(pause_usec),
        FIELD(restarts),
        FIELD(installer_runs),
        FIELD(started));

DEFINE_RECORD(ToleranceNote, tolerance_note,
        FIELD(voters),
        FIELD(failures),
        FIELD(problems, .empty = EMPTY_OMIT),
        FIELD(not_checked));

DEFINE_RECORD(ClientServer, client_server,
        FIELD(host, .required = true),
        FIELD(unreachable, .empty = EMPTY_OMIT),
        FIELD(unlisted, .empty = EMPTY_OMIT),
        FIELD(directories, .empty = EMPTY_OMIT),
        FIELD(not_checked));
DEFINE_RECORD(PreviewNote, preview_note,
        FIELD(found),
        FIELD(actions),
        FIELD(losses));

DEFINE_RECORD(RecoveryNote, recovery_note,
        FIELD(complete),
        FIELD(removed_member),
        FIELD(worker_stopped),
        FIELD(was_stuck),
        FIELD(left_out),
        FIELD(upgrade),
        FIELD(may_not_start),
        FIELD(repeat_until),
        FIELD(entry),
        FIELD(installed_cnf),
        FIELD(edited_cnf));

DEFINE_RECORD(JobNotes, job_notes,
        FIELD(summary),
        FIELD_RECORD(backup, backup_note),
        FIELD(first_backup, .key = "first-backup"),
        FIELD(already_members, .key = "already-members"),
        FIELD_RECORD(deephaven, deephaven_note),
        FIELD_RECORD(etcd_trouble, etcd_trouble, .key = "etcd-trouble"),
        FIELD_RECORD(tolerance, tolerance_note),
        FIELD_LIST(client_servers, client_server, .key = "client-servers"),
        FIELD_RECORD(preview, preview_note),
        FIELD_RECORD(estimate, estimate_note),
        FIELD(untested, .empty = EMPTY_OMIT),
        FIELD(partial),
        FIELD(older_installer, .key = "older-installer"),
        FIELD(edited_cnf, .key = "edited-cnf"),
        FIELD(cnf_changes, .key = "cnf-changes"),
        FIELD(cnf_deleted, .key = "cnf-deleted"),
        FIELD(undone_step, .key = NOTE_UNDONE_STEP),
        FIELD(installer_began_usec, .key = "installer-began"),
        FIELD(installer_running, .key = "installer-running"),
        FIELD(installer_overdue, .key = "installer-overdue"),
        FIELD_RECORD(unfinished_installation, unfinished_installation, .key = "unfinished-installation"),
        FIELD_RECORD(installer_silence, installer_silence, .key = "installer-silence"),
        FIELD_LIST(installer_outages, installer_outage, .key = "installer-outages"),
        FIELD(crash, .key = NOTE_CRASH),
        FIELD(interrupted),
        FIELD(interrupted_usec, .key = "interrupted-usec"),
        FIELD_RECORD(recovery, recovery_note),
        FIELD_RECORD(lost_roles, task, .key = "lost-roles-hint"),
        FIELD(only_root_client, .key = "only-root-client"),
        FIELD(ended_by, .key = "ended-by"),
        FIELD(members),
        FIELD_RECORD(steps, steps_note, .key = "next-steps"),
        FIELD_LIST(remains, task),
        FIELD_LIST(restarts, restart_note),
        FIELD_LIST(voter_history, voter_count, .key = "voter-history"),
        FIELD_RECORD(takeover, takeover_note, .key = "taken-over"));

char *process_notes_to_string(const ProcessNote *processes, size_t n) {
        char *list = NULL;

        for (size_t i = 0; i < n; i++) {
                _cleanup_free_ char *before = list;
                const char *name = processes[i].name ?: "?";
                bool last = i + 1 == n;

                if (!last && streq(processes[i + 1].host, processes[i].host))
                        list = format("%s%s, ", before ?: "", name);
                else
                        list = format("%s%s on %s%s", before ?: "", name, processes[i].host, last ? "" : "; ");
        }
        return list;
}

void process_notes_done(ProcessNotes *notes) {
        free(notes->items);
}

ProcessNotes deephaven_note_select(const DeephavenNote *note, const char *condition, const char *host) {
        ProcessNotes some = {};

        if (!note)
                return some;

        some.items = xcalloc(note->n_down + 1, sizeof(ProcessNote));
        FOREACH_ITEM (process, note, down)
                if (streq(process->condition, condition) && (!host || streq(process->host, host)))
                        some.items[some.n_items++] = *process;
        return some;
}

bool deephaven_was_already_down(const DeephavenNote *note) {
        if (!note || !note->configuration_server_down)
                return false;

        FOREACH_ITEM (process, note, down)
                if (streq(process->name, "configuration_server") && !streq(process->condition, SERVICE_AS_BEFORE))
                        return false;
        return true;
}
