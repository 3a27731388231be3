/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Checks that an installation with timers has a backup that survives the loss of a host, and a recipient of
 * notifications. */

#include <inttypes.h>

#include "basic/advice.h"
#include "disk/add-timer.h"
#include "disk/outbox.h"
#include "inspect/unattended.h"
#include "subjects.h"

#define JOURNALD_DROP_INS "/etc/systemd/journald.conf.d"
#define HOUR (3600 * USEC_PER_SEC)
#define NEXT_NIGHT_MAX (26 * HOUR)
#define UNVERIFIED_MAX (50 * HOUR) /* two nights */

/* A host that reports no facts about its backups may still have the backups. */
static bool all_hosts_tell(const View *v) {
        FOREACH_VIEW_HOST (h, v)
                if (!h->facts.nights)
                        return false;
        return true;
}

static const ViewHost *holder_of_last_night(const View *v) {
        const ViewHost *holder = NULL;

        FOREACH_VIEW_HOST (h, v) {
                const BackupDescription *d = h->facts.nights ? h->facts.nights->last_night : NULL;

                if (d && (!holder || d->usec > holder->facts.nights->last_night->usec))
                        holder = h;
        }
        return holder;
}

/* A job has made the host a member since the last nightly backup, and its timer is about to make the next. */
static bool is_new_member(const View *v, const ViewHost *h) {
        const ViewHost *holder = holder_of_last_night(v);
        const ViewMember *m = view_member_at(v, h->address);
        uint64_t night = holder ? (uint64_t) holder->facts.nights->last_night->usec : 0;

        return m && m->joined.by_job && m->joined.usec > night && m->joined.usec + NEXT_NIGHT_MAX > v->now &&
               h->facts.backup.nightly;
}

static bool first_night_is_to_come(const View *v) {
        uint64_t oldest = 0;

        FOREACH_VIEW_HOST (h, v)
                if (h->facts.nights && h->facts.nights->backup_timer_age_usec > oldest)
                        oldest = h->facts.nights->backup_timer_age_usec;
        return oldest > 0 && oldest < NEXT_NIGHT_MAX;
}

void check_backup_verified(Examiner *e) {
        const ViewHost *newest = view_newest_backup(e->view);
        uint64_t verified = 0;
        bool nightly = false, grown = false;
        Finding *f;

        FOREACH_VIEW_HOST (h, e->view) {
                nightly = nightly || h->facts.backup.nightly;
                grown = grown || is_new_member(e->view, h);
                if (h->facts.nights && h->facts.nights->verified_usec > verified)
                        verified = h->facts.nights->verified_usec;
        }
        if (!view_has_timers(e->view) || ((grown || first_night_is_to_come(e->view)) && !holder_of_last_night(e->view)))
                return;

        if (verified == 0)
                f = finding_add(e, NULL, NULL, "no host that answers has a backup that has passed a verification");
        else if (nightly && newest && (uint64_t) newest->facts.backup.usec > verified + UNVERIFIED_MAX)
                f = finding_add(e, NULL, NULL,
                                "the last verified backup is %" PRIu64 " hours older than the newest one",
                                ((uint64_t) newest->facts.backup.usec - verified) / HOUR);
        else
                return;
        finding_command(f, NULL, "dhetcd backup --nightly");
}

void check_backup_copies(Examiner *e) {
        const ViewHost *holder = holder_of_last_night(e->view) ?: view_newest_backup(e->view);
        unsigned copies = 0, others = 0, lacking = 0, new_members = 0, wanted;
        const BackupDescription *night;
        Finding *f;

        if (!holder || !view_has_timers(e->view) || !all_hosts_tell(e->view) ||
            holder->facts.nights->copies_wanted == 0)
                return;

        night = holder->facts.nights->last_night;
        FOREACH_VIEW_HOST (h, e->view) {
                const BackupDescription *own = h->facts.nights->last_night;
                bool has_night = night && own && streq(own->job, night->job);

                copies += h != holder && has_night;
                lacking += !has_night && view_member_at(e->view, h->address);
                new_members += !has_night && is_new_member(e->view, h);
                others += h != holder && view_member_at(e->view, h->address);
        }

        wanted = holder->facts.nights->copies_wanted < others ? holder->facts.nights->copies_wanted : others;
        if (copies > 0 && copies >= wanted)
                return;
        if (new_members > 0 && (!night || lacking == new_members)) /* No older member lacks its copy. */
                return;
        if (copies > 0) {
                f = finding_add(e, NULL, NULL, "backup %s has %u of the %u copies that Copies= asks for",
                                shell_word(night->job, "?"), copies, wanted);
                finding_command(f, NULL, "dhetcd backup --nightly", advise_text("it says why a host gets no copy"));
                return;
        }

        f = finding_add(e, NULL, NULL, "backup %s is only on %s",
                        shell_word(night ? night->job : holder->facts.backup.job, "?"), holder->address,
                        advise_text("If the backups leave that host in another way, set Copies=0 in the section "
                                    "[backup] of its dhetcd.conf"));
        if (e->view->n_hosts > 1)
                finding_command(f, NULL, "dhetcd backup --nightly", advise_text("it says why a host gets no copy"));
}

void check_keys_fell(Examiner *e) {
        const ViewHost *holder = holder_of_last_night(e->view);
        const BackupDescription *night = holder ? holder->facts.nights->last_night : NULL;
        Finding *f;

        if (!night || !night->fell_from)
                return;

        f = finding_add(e, NULL, NULL,
                        "the last nightly backup has %" PRId64
                        " keys, at most half as many as backup %s before it, which is kept",
                        night->keys, shell_word(night->fell_from, "?"));
        finding_command(f, NULL, "dhetcd plan restore %s", shell_word(night->fell_from, "JOB"),
                        advise_text("if the keys were deleted by mistake"));
}

void check_backup_complete(Examiner *e) {
        const ViewHost *holder = holder_of_last_night(e->view);
        Finding *f;

        FOREACH_VIEW_HOST (h, e->view)
                if (h->facts.nights && h->facts.nights->lost_configuration)
                        finding_command(finding_add(e, h->address, NULL,
                                                    "backup %s is damaged, and lacks its configuration",
                                                    shell_word(h->facts.nights->lost_configuration, "?")),
                                        NULL, "dhetcd backup --nightly");

        if (!holder || !holder->facts.nights->data_only)
                return;

        f = finding_add(e, NULL, NULL, "backup %s has etcd's data only, so it cannot be restored on reinstalled hosts",
                        shell_word(holder->facts.nights->last_night->job, "?"));
        finding_command(f, NULL, "dhetcd backup --nightly", advise_text("it says why the configuration is not saved"));
}

void check_second_job_host(Examiner *e) {
        const ViewHost *example = NULL;
        Finding *f;

        FOREACH_VIEW_HOST (h, e->view) {
                if (h->this_host || !view_member_at(e->view, h->address))
                        continue;
                if (!*h->cannot_reach)
                        return;
                example = example ?: h;
        }
        if (!example)
                return;

        f = finding_add(e, NULL, NULL,
                        "no other member's host reaches all hosts by ssh; for example, %s does not reach %s. If this "
                        "host is lost, no job can replace it or restore a backup",
                        example->address, example->cannot_reach);
        finding_command(f, example->address, "dhetcd doctor", advise_text("it says what the login lacks"));
}

void check_notification_set(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!host_has_timers(h) || h->facts.nights->notifies)
                return;

        f = finding_add(e, h->address, NULL,
                        "a timer of dhetcd is enabled, but " NOTIFY_CONF " sets neither MAIL_TO= nor WEBHOOK=");
        finding_command(f, h->address, "dhetcd doctor --test-notification", advise_text("once one of them is set"));
}

void check_notification_delivered(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->facts.nights || h->facts.nights->undelivered == 0)
                return;

        f = finding_add(e, h->address, NULL, "messages whose delivery has failed, and is retried: %u",
                        h->facts.nights->undelivered);
        finding_command(f, h->address, "journalctl -e -t dhetcd-notify");
}

/* A timer may name its node by a short host name, or by a full one. */
static bool names_host(const char *node, const ViewHost *h) {
        const char *name = h->facts.hostname ?: "";
        size_t n = strcspn(name, ".");

        return streq(node, h->address) || (n == strcspn(node, ".") && strncasecmp(node, name, n) == 0);
}

static bool names_a_member(const View *v, const char *node) {
        FOREACH_VIEW_HOST (h, v)
                if (names_host(node, h) && view_member_at(v, h->address))
                        return true;
        return view_member_at(v, node);
}

/* The node of a replacement may have the address of the member that it replaces. */
static bool is_needless(const View *v, const ScheduleFacts *s) {
        if (s->old && view_member_at(v, s->old))
                return false;

        STRV_FOREACH (node, s->nodes)
                if (!names_a_member(v, *node))
                        return false;
        return true;
}

static bool never_fires(const ScheduleFacts *s) {
        return streq(s->fault, TIMER_NO_TIME) || streq(s->fault, TIMER_EXPIRED);
}

void check_schedule_missed(Examiner *e, const ViewHost *h) {
        if (!h->facts.nights)
                return;

        FOREACH_ITEM (s, h->facts.nights, schedules) {
                _cleanup_free_ char *subject = schedule_subject(s->nodes, s->old);
                const char *node = shell_word(s->nodes[0], "NODE");
                Finding *f;

                if (is_needless(e->view, s))
                        continue;

                if (streq(s->state, "missed")) {
                        f = finding_add(e, h->address, node, "the %s was not started on %s; job %s has the cause",
                                        SHORT(subject), s->date, shell_word(s->job, "?"));
                        finding_command(f, h->address, "dhetcd unschedule %s", node,
                                        advise_text("or schedule the job again"));
                } else if (streq(s->state, "overdue")) {
                        f = finding_add(e, h->address, node, "the %s was scheduled for %s, but has not started",
                                        SHORT(subject), s->date);
                        finding_command(f, h->address, "journalctl -e -u dhetcd-scheduled@%s -u dhetcd-schedules",
                                        node);
                }
        }
}

void check_schedule_stopped(Examiner *e, const ViewHost *h) {
        if (!h->facts.nights)
                return;

        FOREACH_ITEM (s, h->facts.nights, schedules) {
                _cleanup_free_ char *subject = schedule_subject(s->nodes, s->old);
                const char *node = shell_word(s->nodes[0], "NODE");
                Finding *f;

                if (!streq(s->state, "stopped") || never_fires(s) || is_needless(e->view, s))
                        continue;
                if (streq(s->fault, TIMER_WAITING)) /* check_timer_settings() reports this. */
                        continue;

                f = finding_add(e, h->address, node, "the %s is scheduled for '%s', but its timer is stopped or masked",
                                SHORT(subject), s->date);
                finding_command(f, h->address,
                                "systemctl unmask dhetcd-add@%s.timer && systemctl enable --now dhetcd-add@%s.timer",
                                node, node);
        }
}

static void add_timer_finding(Examiner *e, const ViewHost *h, const ScheduleFacts *s, const TimerFault *fault) {
        const char *node = shell_word(s->nodes[0], "NODE");
        _cleanup_free_ char *timer = copy_or_null(s->timer) ?: add_timer_name(node), *text = NULL;
        Finding *f;

        if (!fault)
                return;

        text = timer_fault_text(fault, timer, s->waits_for);
        f = finding_add(e, h->address, node, "%s", text);
        finding_command(f, h->address, "systemctl %s %s", fault->verb,
                        SHELL_QUOTED(SHORT(timer_fault_unit(fault, timer, s->waits_for))));
}

void check_timer_settings(Examiner *e, const ViewHost *h) {
        if (!h->facts.nights)
                return;

        FOREACH_ITEM (s, h->facts.nights, schedules) {
                if (is_needless(e->view, s))
                        continue;

                /* This comes first, because the fix of another fault could start the job. */
                if (s->persistent)
                        add_timer_finding(e, h, s, &timer_persistent);

                /* check_schedule_stopped() reports a stopped timer. */
                if (!streq(s->fault, TIMER_STOPPED))
                        add_timer_finding(e, h, s, timer_fault_find(s->fault));
        }
}

void check_schedule_refused(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (s, e->view, schedules)
                if (h->this_host && s->refusal)
                        finding_check_command(finding_add(e, h->address, s->node, "%s would be refused now: %s",
                                                          s->description, s->refusal),
                                              "dhetcd doctor", "checks again");
}

void check_schedule_unknown(Examiner *e, const ViewHost *h) {
        FOREACH_ITEM (s, e->view, schedules)
                if (h->this_host && !s->refusal)
                        add_unchecked(e, h->address, s->description, PLAIN("its examination has timed out"));
}

void check_schedule_leaves(Examiner *e, const ViewHost *h) {
        if (h->role != ROLE_LEAVING || !h->facts.nights)
                return;

        FOREACH_ITEM (s, h->facts.nights, schedules) {
                _cleanup_free_ char *subject = schedule_subject(s->nodes, s->old);
                const char *node = shell_word(s->nodes[0], "NODE");
                Finding *f;

                if (streq(s->state, "missed") || never_fires(s) || is_needless(e->view, s))
                        continue;

                f = finding_add(e, h->address, node, "the %s is scheduled there for '%s'%s%s", SHORT(subject),
                                SHORT(s->date), s->timer ? " by " : "", SHORT(s->timer ?: ""));
                finding_command(f, h->address, "dhetcd unschedule %s", node,
                                advise_text("and schedule it on a member that stays"));
        }
}

void check_timer_of_leaving(Examiner *e, const ViewHost *h) {
        const ViewMember *member = view_member_by_id(e->view, e->view->job.leaving);
        const ViewHost *leaving = member ? view_host(e->view, member->address) : NULL;

        if (!member || !h->facts.nights)
                return;

        FOREACH_ITEM (s, h->facts.nights, schedules) {
                const char *node = shell_word(s->nodes[0], "NODE");
                Finding *f;

                if (!s->timer || never_fires(s) ||
                    !(leaving ? names_host(node, leaving) : streq(node, member->address)))
                        continue;

                f = finding_add(e, h->address, node, "%s is set to '%s'", SHORT(s->timer), SHORT(s->date));
                finding_command(f, h->address, "dhetcd unschedule %s", node);
        }
}

void check_timers_leave(Examiner *e) {
        TimerCensus census = {};
        const char *timers;

        if (e->view->job.leaving == 0)
                return;

        FOREACH_VIEW_HOST (h, e->view)
                timer_census_add(&census, &h->facts, h->role == ROLE_LEAVING || h->role == ROLE_LEFT);

        timers = timer_census_lost(&census);
        if (timers && census.staying.known)
                (void) finding_add(e, NULL, NULL, "these timers were not found enabled on any remaining member: %s",
                                   timers);
}

void check_doctor_timer_idle(Examiner *e, const ViewHost *h) {
        Finding *f;

        if (!h->this_host || !view_is_of_former_member(e->view) || !h->facts.nights || !h->facts.nights->doctor_timer)
                return;

        f = finding_add(e, h->address, NULL, "dhetcd-doctor.timer is enabled, but this host has left the cluster");
        finding_command(f, h->address, "systemctl disable --now dhetcd-doctor.timer",
                        advise_text("once it is enabled on a member"));
}

void check_journal_persistent(Examiner *e, const ViewHost *h) {
        const char *why = h->facts.nights ? h->facts.nights->journal_lost : NULL;
        Finding *f;

        if (h->facts.nights && h->facts.nights->journal_drops_steps) {
                f = finding_add(e, h->address, "levels",
                                "journald does not store the level info, so the journal lacks the steps of a job");
                finding_command(f, h->address,
                                "mkdir -p " JOURNALD_DROP_INS
                                " && printf '[Journal]\\nMaxLevelStore=info\\n' >" JOURNALD_DROP_INS
                                "/zz-levels.conf && systemctl restart systemd-journald");
        }
        if (!why)
                return;

        if (streq(why, "tmpfs")) {
                f = finding_add(e, h->address, NULL, "/var/log/journal is on a file system in memory");
                finding_command(f, h->address, "findmnt -T /var/log/journal", advise_text("move it to a disk"));
                return;
        }

        f = finding_add(e, h->address, NULL,
                        "journald does not write to /var/log/journal, so the account of who changed the cluster is "
                        "lost at the next boot");

        /* journald creates its directory without the group and the ACLs that let operators read the journal. */
        finding_command(f, h->address,
                        "mkdir -p " JOURNALD_DROP_INS
                        " && printf '[Journal]\\nStorage=persistent\\n' >" JOURNALD_DROP_INS
                        "/zz-persistent.conf && systemctl restart systemd-journald && journalctl --flush && "
                        "systemd-tmpfiles --create --prefix=/var/log/journal");
}
