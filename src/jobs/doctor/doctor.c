/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "doctor.h"

#include <stdarg.h>

/* ---- for the checks ---- */

json_t *doctor_found(Doctor *d, const char *host, const char *evidence, ...) {
        _cleanup_free_ char *text = NULL;
        json_t *finding;
        va_list ap;

        va_start(ap, evidence);
        text = format_args(evidence, ap);
        va_end(ap);
        if (text) /* a line of a journal may be cut in the midst of a character */
                text_make_printable(text);
        finding =
                json_pack("{ss ss ss? ss ss? sn sn sb sn}", "id", d->check->id, "severity", d->check->severity, "host",
                          host, "cause", d->check->cause, "evidence", text, "command", "where", "fixable", 0, "fix");
        return json_array_append_new(d->findings, finding) < 0 ? NULL : finding;
}

void doctor_command(json_t *finding, const char *where, const char *command, ...) {
        _cleanup_free_ char *text = NULL;
        va_list ap;

        va_start(ap, command);
        text = format_args(command, ap);
        va_end(ap);
        (void) json_object_set_new(finding, "command", text ? json_string(text) : json_null());
        (void) json_object_set_new(finding, "where", where ? json_string(where) : json_null());
}

const char *doctor_plain(const char *s, const char *otherwise) {
        static const char plain[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._/:-=,+@[]";

        return s && *s && *s != '-' && s[strspn(s, plain)] == '\0' ? s : otherwise;
}

void doctor_fix(json_t *finding, json_t *fix) {
        if (json_object_set_new(finding, "fix", fix) >= 0)
                (void) json_object_set_new(finding, "fixable", json_true());
}

const json_t *doctor_host(const Doctor *d, const char *address) {
        return json_find(d->hosts, "address", address);
}

const HostFacts *doctor_host_facts(const Doctor *d, const char *address) {
        for (size_t i = 0; i < json_array_size(d->hosts); i++)
                if (address && streq(json_get_string(json_array_get(d->hosts, i), "address"), address))
                        return json_is_object(d->host_facts[i].answer) ? d->host_facts + i : NULL;
        return NULL;
}

const json_t *doctor_member(const Doctor *d, const char *address) {
        return json_find(d->members, "address", address);
}

bool doctor_never_started(const json_t *member) {
        const char *name = json_get_string(member, "name");

        return member && (!name || *name == '\0');
}

bool doctor_is_healthy(const json_t *member) {
        const char *health = json_get_string(member, "health");

        return streq(health, "healthy") || streq(health, "lagging") || streq(health, "alarm");
}

/* ---- running them ---- */

static void run_for_hosts(Doctor *d) {
        json_t *host;
        size_t i;

        json_array_foreach ((json_t *) d->hosts, i, host) {
                const char *address = json_get_string(host, "address");
                const HostFacts *facts = doctor_host_facts(d, address);

                if (facts)
                        d->check->host(d, address, facts);
        }
}

static void run_for_members(Doctor *d) {
        json_t *member;
        size_t i;

        json_array_foreach ((json_t *) d->members, i, member) {
                const char *address = json_get_string(member, "address");

                if (address)
                        d->check->member(d, member, address, doctor_host_facts(d, address));
        }
}

static void run_table(Doctor *d, const DoctorTable *table) {
        for (size_t i = 0; i < table->n; i++) {
                d->check = table->checks + i;
                if (d->check->run)
                        d->check->run(d);
                if (d->check->host)
                        run_for_hosts(d);
                if (d->check->member)
                        run_for_members(d);
        }
}

json_t *doctor_examine(const json_t *facts) {
        const json_t *cluster = json_object_get(facts, "cluster");
        const json_t *hosts = json_object_get(facts, "hosts");
        _cleanup_free_ HostFacts *host_facts = calloc(json_array_size(hosts) + 1, sizeof(HostFacts));
        _cleanup_json_ json_t *findings = json_array();
        Doctor d = {
                .facts = facts,
                .cluster = cluster,
                .members = json_object_get(cluster, "members"),
                .hosts = hosts,
                .host_facts = host_facts,
                .now = (uint64_t) json_get_integer(facts, "now_usec", 0),
                .findings = findings,
        };

        if (!findings || !host_facts)
                return NULL;
        for (size_t i = 0; i < json_array_size(hosts); i++) /* which `facts` go on to own */
                host_facts_read(json_object_get(json_array_get(hosts, i), "facts"), host_facts + i);
        run_table(&d, &doctor_cluster_checks);
        run_table(&d, &doctor_host_checks);
        return TAKE_PTR(findings);
}
