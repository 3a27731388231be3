/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The versions of etcd on members and new nodes. */

#include "basic/advice.h"
#include "inspect/hazards.h"
#include "subjects.h"

#define LEARNERS_SINCE "3.4"

/* The newest release of each minor version that tests/lab/etcd pins, in ascending order. */
static const char *const tested[] = { "3.5.37", "3.6.18", "3.7.5" };

static const char *version_of(const ViewMember *m) {
        return m->health > MEMBER_OTHER && m->status.version[0] ? m->status.version : NULL;
}

/* A member's host may have another etcd installed than the one that runs; member_refuse_upgrade() judges that. */
static const char *version_to_come(const ViewHost *h) {
        return h->role == ROLE_JOINING ? h->survey.etcd.version : NULL;
}

static bool stays(const View *v, const ViewMember *m) {
        return version_of(m) && m->id != v->job.leaving;
}

/* Returns a voter with the version that most voters have. The member that leaves counts only if it is the only one. */
static const ViewMember *usual_member(const View *v) {
        const ViewMember *usual = NULL;
        size_t most = 0;

        FOREACH_VIEW_MEMBER (m, v) {
                size_t n = 0;

                if (m->learner || !version_of(m))
                        continue;

                FOREACH_VIEW_MEMBER (other, v)
                        n += !other->learner && stays(v, other) && streq(version_of(other), version_of(m));
                if (!usual || n > most) {
                        most = n;
                        usual = m;
                }
        }
        return usual;
}

static void compare_version(Examiner *e, const char *host, const char *version, bool minor) {
        const ViewMember *usual = usual_member(e->view);
        Finding *f;

        if (!usual || !version || streq(version, version_of(usual)) ||
            version_same_minor(version, version_of(usual)) == minor)
                return;

        f = finding_add(e, host, NULL, "etcd %s; %s has %s", version, member_label(usual), version_of(usual));
        finding_command(f, host, "etcd --version", advise_text("install the same on every member"));
}

static void compare_all(Examiner *e, bool minor) {
        FOREACH_VIEW_MEMBER (m, e->view)
                if (stays(e->view, m))
                        compare_version(e, member_address(m), version_of(m), minor);

        FOREACH_VIEW_HOST (h, e->view)
                compare_version(e, h->address, version_to_come(h), minor);
}

void check_minor_versions(Examiner *e) {
        compare_all(e, /* minor= */ true);
}

void check_patch_levels(Examiner *e) {
        compare_all(e, /* minor= */ false);
}

void check_version_too_old(Examiner *e, const ViewMember *m, const HostFacts *facts) {
        if (version_of(m) && strverscmp(version_of(m), LEARNERS_SINCE) < 0)
                finding_add(e, m->address, NULL, "it runs etcd %s, which has no learners", version_of(m),
                            advise_text("Upgrade the members to %s or later first", LEARNERS_SINCE));
}

/* Returns the first version of a member that stays, or of a new node, that has the trait; NULL if none has. */
static const char *find_version(const View *v, bool (*has_trait)(const char *version)) {
        FOREACH_VIEW_MEMBER (m, v)
                if (stays(v, m) && has_trait(version_of(m)))
                        return version_of(m);

        FOREACH_VIEW_HOST (h, v)
                if (version_to_come(h) && has_trait(version_to_come(h)))
                        return version_to_come(h);
        return NULL;
}

static void advise_upgrade(Finding *f, const char *version) {
        finding_command(f, NULL, "etcd --version",
                        advise_text("only shows the version; to fix this, upgrade etcd on every node to %s or later",
                                    version_first_consistent(version)));
}

void check_version_drops_writes(Examiner *e) {
        const char *version = find_version(e->view, version_starts_without_permissions);
        Finding *f;

        if (!version)
                return;

        f = finding_add(e, NULL, NULL, "a new or restarted member of etcd %s drops the writes of every user but root",
                        version);
        advise_upgrade(f, version);
}

void check_version_unfit(Examiner *e) {
        const char *version = find_version(e->view, version_unfit_for_production);
        Finding *f;

        if (!version)
                return;

        f = finding_add(e, NULL, NULL, "etcd %s can lose writes, or let the members' data differ", version);
        advise_upgrade(f, version);
}

static bool lacks_consistency_fixes(const char *version) {
        return version_first_consistent(version);
}

void check_version_inconsistent(Examiner *e) {
        const char *version = find_version(e->view, lacks_consistency_fixes);
        Finding *f;

        if (!version || find_version(e->view, version_unfit_for_production))
                return;

        f = finding_add(e, NULL, NULL, "etcd %s " RARELY_INCONSISTENT, version);
        advise_upgrade(f, version);
}

/* Returns the tested release of that minor version, or else the newest of all. */
static const char *tested_like(const char *version) {
        for (size_t i = 0; i < ELEMENTSOF(tested); i++)
                if (version_same_minor(version, tested[i]))
                        return tested[i];
        return tested[ELEMENTSOF(tested) - 1];
}

static void check_untested(Examiner *e, bool minor) {
        const char *newest = "0", *host = NULL, *known;

        FOREACH_VIEW_MEMBER (m, e->view)
                if (stays(e->view, m) && strverscmp(version_of(m), newest) > 0) {
                        newest = version_of(m);
                        host = member_address(m);
                }

        FOREACH_VIEW_HOST (h, e->view)
                if (version_to_come(h) && strverscmp(version_to_come(h), newest) > 0) {
                        newest = version_to_come(h);
                        host = h->address;
                }

        known = tested_like(newest);
        if (strverscmp(newest, known) <= 0 || version_same_minor(newest, known) == minor)
                return;

        finding_command(finding_add(e, host, NULL, "etcd %s is newer than %s, the newest that dhetcd is tested with",
                                    newest, known),
                        NULL, "dhetcd --version",
                        advise_text("look for a newer release, or try this etcd in dhetcd's lab"));
}

void check_untested_minor_version(Examiner *e) {
        check_untested(e, /* minor= */ true);
}

void check_untested_patch_level(Examiner *e) {
        check_untested(e, /* minor= */ false);
}

void check_version_unknown(Examiner *e, const ViewHost *h) {
        if (h->role == ROLE_JOINING && h->survey.etcd.error && !view_awaits_installer(e->view, h))
                add_unchecked(e, h->address, "the version of its etcd", PLAIN(h->survey.etcd.error));
}

void check_version_hazards(Examiner *e) {
        const ViewMember *usual = usual_member(e->view);
        _cleanup_json_ json_t *texts = json_array();
        json_t *text;
        size_t i;

        if (!usual)
                return;

        version_hazards(version_of(usual), texts, /* avoided= */ NULL);
        json_array_foreach (texts, i, text)
                finding_check_command(finding_add(e, NULL, NULL, "%s", json_string_value(text)), "etcd --version",
                                      "nothing to do now; upgrade etcd when possible");
}
