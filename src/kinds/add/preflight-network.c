/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "preflight-network.h"

#include <netdb.h>
#include <openssl/x509v3.h>

#include "basic/advice.h"
#include "basic/certificates.h"
#include "basic/string-util.h"

/* etcd reads this key since 3.6. Before, it has only a flag, and ignores all flags beside a configuration file. */
#define SKIP_SETTING "peer-transport-security.skip-client-san-verification"

static bool is_seen_as(const char *from, const char *address) {
        char seen[ADDRESS_MAX];

        return address_check(from) >= 0 && address_seen_by(from, seen) >= 0 && streq(seen, address);
}

/* etcd also accepts a peer by the name of its address. */
static bool covers_host_name(X509 *certificate, const char *address) {
        struct addrinfo *found;
        char name[NI_MAXHOST];
        int r;

        if (getaddrinfo(address, NULL, &(struct addrinfo){ .ai_flags = AI_NUMERICHOST }, &found) != 0)
                return false;

        r = getnameinfo(found->ai_addr, found->ai_addrlen, name, sizeof(name), NULL, 0, NI_NAMEREQD);
        freeaddrinfo(found);
        return r == 0 && X509_check_host(certificate, name, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) == 1;
}

static bool peers_refuse_source(const Host *member, const char *source) {
        _cleanup_certificates_ Certificates chain = {};
        const TlsFacts *tls = member->facts.tls;

        if (!tls || !tls->peer.trust || streq(json_get_string(member->facts.config.all_settings, SKIP_SETTING), "true"))
                return false;
        if (certificates_parse(tls->peer.chain, &chain, NULL) < 0 || chain.n == 0)
                return false;

        return X509_check_ip_asc(chain.items[0], member->address, 0) == 1 &&
               X509_check_ip_asc(chain.items[0], source, 0) != 1 && !covers_host_name(chain.items[0], source);
}

int preflight_check_network(Work *w, Error **reterr) {
        const Host *own = work_this_host(w);
        int r = 0;

        if (!own || !host_is_member(own))
                return 0;

        FOREACH_HOST (h, w, HOSTS_NEW) {
                _cleanup_free_ Error *why = NULL;
                char source[ADDRESS_MAX];

                if (address_seen_by(h->address, source) < 0 || !peers_refuse_source(own, source))
                        continue;

                /* Without a better address, a NAT may be giving the connection the right source. */
                STRV_FOREACH (address, h->facts.addresses)
                        if (!why && is_seen_as(*address, own->address))
                                why = error_new("%s is not on the members' network: this host reaches it from %s, "
                                                "which its peer certificate lacks. That host's address for etcd is %s",
                                                h->address, source, *address,
                                                advise("To keep ssh on the other one, run",
                                                       "printf '[ssh]\\nHostName=%s %s\\n' >>" CONFIG_DIR
                                                       "/" CONFIG_DROPIN_DIR "/host-names.conf",
                                                       *address, h->address));
                if (why)
                        r = fail_also(reterr, r, -EADDRNOTAVAIL, why);
        }
        return r;
}
