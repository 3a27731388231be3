/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "script-owner.h"

#include "cli/cli.h"

/* A host that has yet to get the package cannot answer. It will receive a copy of this host's settings. */
static bool lacks_trust(const Site *site, const SiteHost *h) {
        if (!h->needs_package)
                return !h->identity.trusts_script_owner;

        FOREACH_ITEM (setting, &site->common, settings)
                if (streq(setting->name, "WritableByOthers") && streq(setting->value, "yes"))
                        return false;
        return true;
}

/* Hosts without Deephaven count too, because the installer will give their scripts the same owner. */
const SiteHost *script_owner_find_untrusted(Site *site) {
        const SiteHost *found = NULL;
        bool is_lacking = false;

        if (site->common.trust_script_owner)
                return NULL;

        FOREACH_SITE_HOST (h, site) {
                if (h->session && lacks_trust(site, h))
                        is_lacking = true;
                if (h->identity.script_writer && (!found || h->this_host))
                        found = h;
        }
        return is_lacking ? found : NULL;
}

void script_owner_ask(Site *site) {
        if (site->asked_about_scripts || !script_owner_find_untrusted(site) || !isatty(STDIN_FILENO))
                return;

        site->asked_about_scripts = true;

        fputs("dhetcd runs the Deephaven scripts as root, but another user can change them:\n", stderr);
        FOREACH_SITE_HOST (h, site)
                if (h->identity.script_writer)
                        print_clean_line(stderr, "  %s: %s", h->address, h->identity.script_writer);
        fputs("Anyone who can write these files gains root access when a job runs them, and no node can be added "
              "unless you accept that.\n",
              stderr);

        site->common.trust_script_owner = asked_yes("Trust the owner of the scripts on all hosts?");
        fputc('\n', stderr);
}
