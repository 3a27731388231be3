/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "allowed-names.h"
#include "basic/advice.h"
#include "basic/names.h"
#include "basic/string-util.h"

#define NAME_SIZE 256U

static const char *common_name(const Certificates *chain, char ret[static NAME_SIZE]) {
        if (chain->n == 0 ||
            X509_NAME_get_text_by_NID(X509_get_subject_name(chain->items[0]), NID_commonName, ret, NAME_SIZE) < 0)
                return "";
        return ret;
}

void allowed_names_add(char ***names, const Certificates *chain) {
        char buffer[NAME_SIZE];

        if (chain->n > 0)
                strv_append_once(names, common_name(chain, buffer));
}

static const char *present_name(const Host *h, char ret[static NAME_SIZE]) {
        _cleanup_certificates_ Certificates chain = {};

        if (!h->facts.tls || certificates_parse(h->facts.tls->peer.chain, &chain, NULL) < 0)
                return "";
        return common_name(&chain, ret);
}

/* Older versions of etcd ignore the key, so a cluster can run with a list that has no member's name. A name that cannot
 * be read may be in the list. */
static bool is_ignored(const Work *w, const json_t *allowed) {
        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                char buffer[NAME_SIZE];
                const char *name = present_name(h, buffer);

                if (json_has_string(allowed, name) || name[0] == '\0')
                        return false;
        }
        return true;
}

/* A dead member that the job replaces counts for the quorum until it is removed. */
static bool restart_costs_quorum(const Work *w) {
        size_t voters = 0, alive = 0;

        FOREACH_HOST (h, w, HOSTS_ALL) {
                voters += host_is_member(h) || host_leaves(h);
                alive += host_is_member(h) && !host_is_lost(h);
        }
        return alive <= voters / 2 + 1;
}

static int check_allowed_names(const Work *w, const Host *h, char *const *names, bool restarts, Error **reterr) {
        const char *setting = json_get_string(h->facts.config.all_settings, "peer-transport-security.allowed-cn");
        _cleanup_json_ json_t *allowed = json_loads(setting ?: "[]", 0, NULL);
        _cleanup_strv_ char **refused = NULL;
        _cleanup_free_ char *list = NULL;

        if (json_array_size(allowed) == 0 || is_ignored(w, allowed))
                return 0;

        STRV_FOREACH (name, names) {
                char own[NAME_SIZE];

                if (json_has_string(allowed, *name) || streq(*name, present_name(h, own))) /* it need not list itself */
                        continue;
                strv_append(&refused, strpbrk(*name, "'/\\&") ? "NAME" : *name);
        }
        if (!refused)
                return 0;

        list = strv_join(refused, ", ");

        text_make_printable(list);
        return fail(reterr, -EKEYREJECTED,
                    "%s: its allowed-cn would refuse the new peer certificates, whose common names are %s", h->address,
                    list,
                    advise_text("Add them to that list%s",
                                restarts && restart_costs_quorum(w)
                                        ? "; the cluster has no quorum while that member restarts"
                                        : ""),
                    advise_on(h->address, "If it is written in brackets, run",
                              "sed -i '/^ *allowed-cn:/s/]/, %s]/' %s" SHELL_TEXT, list, DH_ETCD_CONFIG,
                              restarts ? " && systemctl restart dh-etcd" : ""));
}

int allowed_names_check(const Work *w, char *const *names, bool restarts, Error **reterr) {
        int result = 0;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_free_ Error *why = NULL;
                int r = check_allowed_names(w, h, names, restarts, &why);

                result = fail_also(reterr, result, r, why);
        }

        return result;
}
