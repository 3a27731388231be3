/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Each host unpacks its part of the package on copies. No host is changed by that, so whatever is wrong with the new
 * certificates refuses the job. */

#include "basic/advice.h"
#include "basic/error.h"
#include "basic/fs.h"
#include "deephaven/tls/member-tls.h"
#include "deephaven/tls/package-tls.h"
#include "engine/hosts.h"
#include "engine/notes.h"
#include "engine/steps/generate.h"
#include "engine/steps/nodes.h"
#include "engine/steps/trial.h"
#include "inspect/certificate-dates.h"
#include "renew.h"

#define NOTICE_USEC (USEC_PER_SEC * 3600 * 24 * 60)
#define SUPERSEDED_FILE "superseded.pem"

/* ---- the certificates that the renewal supersedes ---- */

/* The first phase has replaced the package, and has left the certificates of the previous one with its job. */
static void add_superseded_by_first_phase(Certificates *list) {
        _cleanup_(history_done) History history = {};
        _cleanup_free_ char *path = NULL, *text = NULL;

        if (history_load(HISTORY_PATH, &history, NULL) < 0 || !history.last.unfinished ||
            !job_id_is_valid(history.last.unfinished->job))
                return;

        path = format(DHETCD_JOBS_DIR "/%s/" SUPERSEDED_FILE, history.last.unfinished->job);
        if (read_file(path, PEM_SIZE_MAX, /* follow= */ false, &text, NULL) >= 0)
                (void) (certificates_parse(text, list, NULL) < 0);
}

/* Returns, as PEM, what the previous package trusts, and keeps it for a second phase. Caller frees. */
static int find_superseded(const Work *w, char **ret, Error **reterr) {
        _cleanup_free_ char *of_package = package_tls_list_member_trust(DH_PACKAGE), *text = NULL;
        _cleanup_free_ char *path = format("%s/" SUPERSEDED_FILE, w->dir);
        _cleanup_certificates_ Certificates list = {};
        int r;

        add_superseded_by_first_phase(&list);

        r = certificates_parse(of_package, &list, reterr);
        if (r < 0)
                return r;

        text = certificates_format(&list);
        r = write_file_durable(path, text, strlen(text), 0600, (uid_t) -1, (gid_t) -1);
        if (r < 0)
                return fail(reterr, r, "%s cannot be written: %s", path, strerror(-r));

        *ret = TAKE_PTR(text);
        return 0;
}

/* ---- on the hosts ---- */

typedef struct Prepared {
        const char *superseded;
        RenewAnswer answer;
        Error *error;
        int r;
} Prepared;

static int prepare_host(Work *w, Host *h, const char *superseded, RenewAnswer *ret, Error **reterr) {
        _cleanup_free_ char *number = format("%u", h->number);
        _cleanup_(membership_record_done) MembershipRecord membership = {};
        int r;

        nodes_membership(w, NODES_DURING_JOB, &membership);

        r = deliver_package(w, h, reterr);
        if (r < 0)
                return r;

        const RenewRequest request = {
                .phase = "prepare",
                .any_issuer = NOTES(w, renew_notes).forced,
                .number = h->number > 0 ? number : NULL,
                .superseded = superseded,
                .membership = &membership,
        };
        return host_renew_answer(h->client, w->job, w->step->name, &request, w->config->step_timeout_usec, ret, reterr);
}

static int prepare_in_thread(Work *w, Host *h, void *userdata, Error **reterr) {
        Prepared *p = (Prepared *) userdata + (h - w->roster.hosts);

        p->r = prepare_host(w, h, p->superseded, &p->answer, &p->error);
        return 0;
}

static void warn_of_kept(Work *w, const Host *h, char *const *folders) {
        _cleanup_free_ char *names = strv_length(folders) > 0 ? strv_join(folders, ", ") : NULL;

        if (names)
                work_event(
                        w, EVENT_CERTIFICATE_NOTE, LOG_WARNING, h,
                        "%s: the certificates of these client directories are not renewed, because the package has no "
                        "certificate with a matching user and issuer: %s",
                        h->address, names);
}

static void add_losses(const Host *h, char *const *losses, char ***all) {
        _cleanup_free_ char *joined = strv_join(losses, " and "), *text = NULL;

        if (strv_length(losses) == 0)
                return;

        text = format("%s: %s", h->address, joined);

        text_make_printable(text);
        strv_append(all, text);
}

/* The first phase has asked already. */
static int check_losses(Work *w, char *const *losses, Error **reterr) {
        _cleanup_free_ char *text = strv_join(losses, "; ");

        if (!losses)
                return 0;

        if (!w->request->options.drops_names && !NOTES(w, renew_notes).resumed)
                return fail(reterr, -EKEYREJECTED, "the new certificates lack names or uses of the old ones. %s", text,
                            advise_option(w->request, NULL, "drop-names", "If nothing depends on them"));

        work_event(w, EVENT_CERTIFICATE_NOTE, LOG_WARNING, NULL, "These names or uses are dropped. %s", text);
        return 0;
}

/* Fills in { ADDRESS: the member's future fact "tls" }. */
static int prepare_hosts(Work *w, json_t *future, char ***losses, Error **reterr) {
        _cleanup_free_ Prepared *all = xcalloc(w->roster.n_hosts, sizeof(Prepared));
        _cleanup_free_ char *superseded = NULL;
        int result;

        result = find_superseded(w, &superseded, reterr);
        if (result < 0)
                return result;

        for (size_t i = 0; i < w->roster.n_hosts; i++)
                all[i].superseded = superseded;

        result = query_hosts(w, prepare_in_thread, all);
        for (size_t i = 0; i < w->roster.n_hosts; i++) {
                const Host *h = w->roster.hosts + i;

                result = fail_also(reterr, result, all[i].r, all[i].error);
                warn_of_kept(w, h, all[i].answer.kept);
                add_losses(h, all[i].answer.losses, losses);
                (void) json_object_set(future, h->address, (json_t *) all[i].answer.tls);
                renew_answer_done(&all[i].answer);
                free(all[i].error);
        }
        return result;
}

/* ---- the new certificates ---- */

static const char *issuer_of(const Certificates *chain, char ret[static 256]) {
        return X509_NAME_oneline(X509_get_issuer_name(chain->items[0]), ret, 256) ?: "?";
}

/* Nothing records who has made a certificate, so an issuer with another name is left to the operator. */
static int check_port(Work *w, const Host *h, const char *port, const Certificates *old, const Certificates *new,
                      uint64_t before, uint64_t after, Error **reterr) {
        char present[256], generated[256], date[32];
        bool other_issuer;

        if (old->n == 0)
                return 0;
        if (new->n == 0)
                return fail(reterr, -EKEYREJECTED, "%s: the package has no %s certificate for it", h->address, port);

        other_issuer = X509_NAME_cmp(X509_get_issuer_name(old->items[0]), X509_get_issuer_name(new->items[0])) != 0;
        if (other_issuer && !NOTES(w, renew_notes).forced && !w->request->force)
                return fail(reterr, -EPERM,
                            "%s: the issuer of its %s certificate is '%s', and that of the new one is '%s'", h->address,
                            port, issuer_of(old, present), issuer_of(new, generated),
                            advise_text("If your own CA issued the current certificate, have it issue the new one"),
                            advise_option(w->request, NULL, "force",
                                          "If config_generator.sh names each CA anew, or to replace it anyway"));
        if (X509_cmp(old->items[0], new->items[0]) == 0 || (after <= before && after < now_real() + NOTICE_USEC))
                return fail(reterr, -EKEYEXPIRED,
                            "%s: config_generator.sh has reused its old %s certificate or CA, which expires on %s. "
                            "Move the generator's stored keys away, and run the command again",
                            h->address, port, utc_to_string((time_t) (after / USEC_PER_SEC), "%F", date));
        return other_issuer ? NOTE(w, renew_notes, forced, true, reterr) : 0;
}

/* With password logins a member's files need not have the CA of its client port, but the package's clients do. */
static void complete_anchor(TlsFacts *future, const Certificates *chain, const PackageTls *package, X509 **ret) {
        *ret = certificates_find_anchor(&package->servers, chain);
        if (!*ret)
                return;

        future->client.anchor = pool_take(&future->pool, certificates_format(&(Certificates){ ret, 1 }));
}

/* Returns 1 if clients that trust the member now have to learn another CA, else 0. */
static int check_member(Work *w, const Host *h, TlsFacts *future, const PackageTls *package, Error **reterr) {
        _cleanup_(member_tls_done) MemberTls old = {}, new = {};
        const TlsFacts present = h->facts.tls ? *h->facts.tls : (TlsFacts){};
        X509 *anchor;
        int r;

        r = member_tls_parse(h->facts.tls, &old, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", h->address);

        r = member_tls_parse(future, &new, reterr);
        if (r < 0)
                return fail_prefix(reterr, r, "%s", h->address);

        complete_anchor(future, &new.client.chain, package, &anchor);
        if (!anchor)
                return fail(reterr, -EKEYREJECTED, "%s: the clients in the package do not trust its new certificate",
                            h->address);

        r = check_port(w, h, "client", &old.client.chain, &new.client.chain, port_expires(&present.client),
                       port_expires(&future->client), reterr);
        if (r < 0)
                return r;

        r = check_port(w, h, "peer", &old.peer.chain, &new.peer.chain, port_expires(&present.peer),
                       port_expires(&future->peer), reterr);
        if (r < 0)
                return r;

        r = work_trust(w, &(Certificates){ new.client.chain.items, 1 }, reterr);
        if (r < 0)
                return r;

        return !certificate_verifies(anchor, &old.client.chain);
}

static int check_members(Work *w, json_t *future, Error **reterr) {
        _cleanup_(package_tls_done) PackageTls package = {};
        _cleanup_free_ char *path = work_package_path(w);
        bool new_ca = false;
        int r;

        r = package_tls_read_file(path, &package, reterr);
        if (r < 0)
                return r;

        FOREACH_HOST (h, w, HOSTS_MEMBERS) {
                _cleanup_(tls_facts_done) TlsFacts tls = {};

                r = tls_facts_read(json_object_get(future, h->address), &tls, reterr);
                if (r < 0)
                        return fail_prefix(reterr, r, "%s", h->address);

                r = check_member(w, h, &tls, &package, reterr);
                if (r < 0)
                        return r;
                new_ca = new_ca || r > 0;

                json_object_set_new(future, h->address, tls_facts_write(&tls));
        }
        return new_ca ? NOTE(w, renew_notes, new_ca, true, reterr) : 0;
}

static int try_trust(Work *w, Host *h, Error **reterr) {
        return renewal_trust_host(w, h, /* check= */ true, reterr);
}

static int prepare_apply(Work *w, Error **reterr) {
        _cleanup_json_ json_t *future = json_object();
        _cleanup_strv_ char **losses = NULL;
        int r;

        r = prepare_hosts(w, future, &losses, reterr);
        if (r < 0)
                return r;

        r = check_members(w, future, reterr);
        if (r < 0)
                return r;

        r = NOTE(w, renew_notes, tls, future, reterr);
        if (r < 0)
                return r;

        r = check_losses(w, losses, reterr);
        if (r < 0)
                return r;

        r = renewal_check_allowed_names(w, reterr);
        if (r < 0)
                return r;

        /* renew-trust may restart the members, before renew-try can have their new files. */
        if (!renewal_is_expired(w)) {
                r = trial_pass(w, &(Trial){ .start_only = true }, reterr);
                if (r < 0)
                        return r;
        }

        return on_hosts(w, NULL, try_trust, reterr);
}

static void prepare_foresee(Work *w, StepForecast *f) {
        f->seconds = 2;
        f->why = "the job is refused if a new certificate has another issuer, or is missing a name of the old one";
}

const Step step_renew_prepare = {
        .name = "renew-prepare",
        .title = "Checking the new certificates on every host",
        .changes = CHANGES_MEMBERS,
        .asks = CHANGES_THIS_HOST,
        .scripts = (const char *const[]){ "unpackage-server", NULL },
        .undoes = "nothing was changed",
        .foresee = prepare_foresee,
        .refuses = true,
        .apply = prepare_apply,
};
