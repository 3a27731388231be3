/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The candidates for arguments and for values of options, which "dhetcd complete" (dhetcd.c) prints. */

#include <ctype.h>

#include "basic/config.h"
#include "basic/fs.h"
#include "basic/names.h"
#include "basic/record-array.h"
#include "basic/string-util.h"
#include "cli.h"
#include "command-line.h"
#include "kinds/kinds.h"
#include "protocol/job-kind.h"
#include "protocol/schedule.h"
#include "remote/known-hosts.h"

bool has_word(const char *words, const char *word) {
        size_t n = strlen(word);

        for (const char *p = words; *p; p += strcspn(p, " "), p += strspn(p, " "))
                if (strncmp(p, word, n) == 0 && strcspn(p, " ") == n)
                        return true;
        return false;
}

void offer(const Typed *typed, const char *candidate, const char *text) {
        if (strncmp(candidate, typed->text, strlen(typed->text)) != 0 || strv_contains(typed->arguments, candidate))
                return;
        print_clean_line(stdout, "%.*s%s\t%s", (int) (typed->text - typed->word), typed->word, candidate, text);
}

void offer_words(const Typed *typed, const char *words) {
        _cleanup_free_ char *copy = copy_or_null(words);
        char *rest = copy, *word;

        while ((word = strsep(&rest, " ")))
                offer(typed, word, "");
}

void offer_files(const Typed *typed) {
        printf("\tfile\n");
}

void offer_folders(const Typed *typed) {
        printf("\tdirectory\n");
}

void offer_roles(const Typed *typed) {
        offer_words(typed, "QUERY MERGE INFRA");
}

/* ---- hosts ---- */

/* Not a hashed one, no pattern, and nothing that a shell would understand. */
static bool is_host(const char *s) {
        const char *p = s;

        while (isalnum((unsigned char) *p) || (*p && strchr(".:-_", *p)))
                p++;
        return p > s && !*p;
}

/* Adds the host, unless it is there already; "[ADDRESS]:PORT" without its port. */
static void add_host_name(char ***hosts, char *name) {
        if (*name == '[') {
                name++;
                name[strcspn(name, "]")] = '\0';
        }
        if (is_host(name) && !strv_contains(*hosts, name))
                strv_append(hosts, name);
}

static void add_known_hosts(char ***hosts, const char *path) {
        _cleanup_(known_keys_done) KnownKeys keys = {};
        _cleanup_free_ char *text = NULL;

        if (!path || read_file(path, KNOWN_HOSTS_SIZE_MAX, true, &text, NULL) < 0 || known_keys_read(text, &keys) < 0)
                return;
        for (size_t i = 0; i < keys.n; i++) {
                char *rest = keys.items[i].hosts, *name;

                while ((name = strsep(&rest, ",")))
                        add_host_name(hosts, name);
        }
}

/* Those of jobs, of all users, and of this one. Owned; NULL: none. */
static char **known_hosts(void) {
        _cleanup_(config_freep) Config *config = NULL;
        _cleanup_free_ char *own = format("%s/.ssh/known_hosts", getenv("HOME") ?: "");
        _cleanup_free_ Error *why = NULL;
        char **hosts = NULL;

        if (config_load(NULL, &config, NULL, &why) >= 0)
                add_known_hosts(&hosts, config->ssh_known_hosts_file);
        add_known_hosts(&hosts, GLOBAL_KNOWN_HOSTS);
        add_known_hosts(&hosts, own);
        strv_sort(hosts);
        return hosts;
}

void offer_hosts(const Typed *typed) {
        _cleanup_strv_ char **hosts = known_hosts();

        STRV_FOREACH (host, hosts)
                offer(typed, *host, "");
}

void offer_nodes(const Typed *typed) {
        _cleanup_strv_ char **hosts = known_hosts();

        STRV_FOREACH (host, hosts)
                if (address_check(*host) >= 0)
                        offer(typed, *host, "");
}

void offer_for_plan(const Typed *typed) {
        const JobKind *named = job_kind_from_string(*typed->arguments);

        FOREACH_JOB_KIND (kind)
                if (!*typed->arguments && !streq(kind->name, DEFAULT_KIND) && kind->previews && !kind->variant_of)
                        offer_words(typed, kind->name);
        if (!named || named->nodes_max > 0)
                offer_nodes(typed);
}

void offer_for_cnf(const Typed *typed) {
        if (!*typed->arguments)
                offer_words(typed, "show add remove check");
        else if (streq(*typed->arguments, "add") || streq(*typed->arguments, "remove"))
                offer_hosts(typed);
}

/* ---- what dhetcdd knows ---- */

/* The array that the method returns; NULL where this dhetcdd does not run, or another one is meant. */
static json_t *ask_daemon(const Typed *typed, const char *method) {
        _cleanup_(sd_bus_flush_close_unrefp) sd_bus *bus = NULL;
        _cleanup_(sd_bus_message_unrefp) sd_bus_message *call = NULL, *reply = NULL;
        const char *text;

        if (typed->on_other_host || sd_bus_open_system(&bus) < 0 ||
            sd_bus_message_new_method_call(bus, &call, DHETCD_SERVICE, DHETCD_PATH, DHETCD_MANAGER, method) < 0 ||
            sd_bus_message_set_auto_start(call, false) < 0 || sd_bus_call(bus, call, 0, NULL, &reply) < 0 ||
            sd_bus_message_read_basic(reply, 's', &text) < 0)
                return NULL;
        return json_loads(text, JSON_REJECT_DUPLICATES, NULL);
}

/* The jobs of these states, which spaces separate; NULL: of any. */
static void offer_jobs_of(const Typed *typed, const char *states) {
        _cleanup_json_ json_t *json = ask_daemon(typed, "ListJobs");
        _cleanup_(job_list_done) JobList jobs = {};

        if (record_read_array(job_list_type(), json, &jobs, NULL) < 0)
                return;

        FOREACH_ITEM (job, &jobs, items) {
                _cleanup_free_ char *nodes = strv_join(job->nodes, " "), *text = format("%s %s", job->state, nodes);

                if ((!states || has_word(states, job->state)))
                        offer(typed, job->job, text);
        }
}

void offer_jobs(const Typed *typed) {
        offer_jobs_of(typed, NULL);
}

void offer_open_jobs(const Typed *typed) {
        offer_jobs_of(typed, "queued running");
}

void offer_finished_jobs(const Typed *typed) {
        offer_jobs_of(typed, "succeeded failed stuck");
}

void offer_stuck_jobs(const Typed *typed) {
        offer_jobs_of(typed, "stuck");
}

void offer_snapshots(const Typed *typed) {
        offer_files(typed);
        offer_jobs(typed);
}

void offer_scheduled(const Typed *typed) {
        _cleanup_json_ json_t *json = ask_daemon(typed, "ListSchedules");
        _cleanup_(schedule_list_done) ScheduleList schedules = {};

        if (record_read_array(schedule_list_type(), json, &schedules, NULL) < 0)
                return;

        FOREACH_ITEM (entry, &schedules, items)
                if (entry->schedule.nodes[0])
                        offer(typed, entry->schedule.nodes[0], entry->schedule.on);
}
