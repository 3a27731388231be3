/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "installed-etcd.h"

#include "basic/names.h"
#include "hazards.h"

const ViewHost *installed_etcd_source(const View *v, const ViewHost *h) {
        if (h->facts.unit.program)
                return h;

        FOREACH_VIEW_HOST (member, v)
                if (member->facts.unit.program && view_member_at(v, member->address))
                        return member;
        return h;
}

static bool was_surveyed(const SurveyAnswer *survey) {
        return survey->etcd.version || survey->etcd.error;
}

static void set_unknown(SurveyAnswer *survey, const char *why) {
        survey->etcd.version = NULL;
        survey->etcd.no_program = false;
        survey->etcd.error = why;
}

bool installed_etcd_reject_guess(const HostFacts *facts, const char *running, SurveyAnswer *survey) {
        if (!facts->unit.etcd_guessed || !was_surveyed(survey))
                return false;
        if (survey->etcd.version && version_same_minor(survey->etcd.version, running))
                return false;

        set_unknown(
                survey,
                "ExecStart= of " DH_ETCD_UNIT
                " does not name the etcd binary, and the default one is missing or differs from the running version");
        return true;
}

void installed_etcd_check_guesses(View *v) {
        FOREACH_VIEW_HOST (h, v) {
                const ViewMember *m = view_member_at(v, h->address);

                if (!member_works(m) || !m->status.version[0] ||
                    !installed_etcd_reject_guess(&h->facts, m->status.version, &h->survey))
                        continue;

                FOREACH_VIEW_HOST (node, v)
                        if (node != h && was_surveyed(&node->survey) && installed_etcd_source(v, node) == h)
                                set_unknown(&node->survey, "the members' etcd binary was not found");
        }
}
