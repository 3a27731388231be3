/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "job-kind.h"

#include <ctype.h>

#include "basic/string-util.h"

/* clang-format off */
#define OPTIONS(...) ((const JobOption[]){ __VA_ARGS__, {} })
#define INSTALLER_OPTION { "installer-dir", 's', .required = true }
#define ADDITION_OPTIONS                                \
        { "wait", 'b' },                                \
        { "restart", 's', { "needed", "always" } },     \
        { "move-data-aside", 'b' },                     \
        { "require-odd", 'b' },                         \
        { "wait-timeout", 't' },                        \
        { "policy", 's', { "all", "keep" } },           \
        { "until", 's' },                               \
        { "window", 't' }
/* clang-format on */

static const JobTraits traits[_JOB_KIND_MAX] = {
        [JOB_ADD] = { .name = "add",
                      .action = "org.dhetcd1.add-node",
                      .nodes_max = JOB_NODES_MAX,
                      .adds = true,
                      .queues = true,
                      .previews = true,
                      .options = OPTIONS(ADDITION_OPTIONS, { "gather", 'b' }, { "instance", 's' }, { "retry", 'b' }),
                      .doing = "adding etcd node",
                      .noun = "addition of etcd node",
                      .job_did = "added to the etcd cluster" },
        [JOB_RESCUE] = { .name = "rescue",
                         .action = "org.dhetcd1.rescue",
                         .leaves_out = true,
                         .options = OPTIONS({ "yes-i-lose-quorum", 'b' }, { "job", 's' }, { "from-snapshot", 's' }),
                         .doing = "rescuing etcd node",
                         .noun = "rescue of etcd node",
                         .job_did = "rescued: a cluster of one voting member" },
        [JOB_REPAIR] = { .name = "repair",
                         .action = "org.dhetcd1.repair",
                         .doing = "repairing the cluster from node",
                         .noun = "repair from node",
                         .job_did = "fixed what the doctor found" },
        [JOB_INSTALL] = { .name = "install",
                          .action = "org.dhetcd1.install",
                          .options = OPTIONS(INSTALLER_OPTION, { "expect", 's', { "etcd-setup-check", "success" } }),
                          .doing = "running the Deephaven installer on node",
                          .noun = "run of the Deephaven installer on node",
                          .job_did = "the installer has run",
                          .synopsis = "install",
                          .help = "Run the installer in --installer-dir=" },
        [JOB_GROW] = { .name = "grow",
                       .action = "org.dhetcd1.install",
                       .nodes_max = JOB_NODES_MAX,
                       .adds = true,
                       .options = OPTIONS(INSTALLER_OPTION, ADDITION_OPTIONS),
                       .doing = "installing and adding etcd node",
                       .noun = "installation and addition of etcd node",
                       .job_did = "installed, and added to the etcd cluster",
                       .synopsis = "grow NODE...",
                       .help = "Edit cluster.cnf, run the installer, add the nodes, run the installer again" },
        [JOB_REMOVE] = { .name = "remove",
                         .action = "org.dhetcd1.remove-node",
                         .nodes_max = 1,
                         .removes = true,
                         .previews = true,
                         .doing = "removing etcd node",
                         .noun = "removal of etcd node",
                         .job_did = "removed from the etcd cluster",
                         .synopsis = "remove NODE",
                         .help = "Remove a member, alive or dead, from the cluster" },
        [JOB_REPLACE] = { .name = "replace",
                          .action = "org.dhetcd1.replace-node",
                          .nodes_max = 1,
                          .adds = true,
                          .removes = true,
                          .previews = true,
                          .options = OPTIONS(ADDITION_OPTIONS, { "old", 's', .required = true }),
                          .doing = "replacing a member by etcd node",
                          .noun = "replacement of a member by etcd node",
                          .job_did = "added to the etcd cluster in place of another member",
                          .synopsis = "replace OLD NEW",
                          .help = "Replace a member, alive or dead, with a new node" },
        [JOB_REHEARSE] = { .name = "rehearse",
                           .action = "org.dhetcd1.add-node",
                           .nodes_max = JOB_NODES_MAX,
                           .adds = true,
                           .rehearses = true,
                           .queues = true,
                           .options = OPTIONS(ADDITION_OPTIONS),
                           .doing = "rehearsing the addition of etcd node",
                           .noun = "rehearsal of the addition of etcd node",
                           .job_did = "rehearsed",
                           .synopsis = "rehearse NODE...",
                           .help = "Try an addition with the site's own scripts, without changing the cluster" },
        [JOB_DEFRAG] = { .name = "defrag",
                         .action = "org.dhetcd1.defrag",
                         .previews = true,
                         .options = OPTIONS({ "compact", 'b' }, { "force", 'b' }),
                         .doing = "defragmenting the members, from node",
                         .noun = "defragmentation from node",
                         .job_did = "defragmented the members",
                         .confirm = "Members are stopped and defragmented as this plan shows.",
                         .synopsis = "defrag",
                         .help = "Shrink the members' databases, one member at a time" },
        [JOB_RENEW] = { .name = "renew",
                        .action = "org.dhetcd1.renew",
                        .previews = true,
                        .options = OPTIONS({ "first-phase", 'b' }, { "continue", 'b' }, { "force", 'b' }),
                        .doing = "renewing the certificates, from node",
                        .noun = "renewal of the certificates from node",
                        .job_did = "renewed the certificates",
                        .confirm = "The certificates are replaced as this plan shows.",
                        .synopsis = "renew",
                        .help = "Give all members new certificates from the generator" },
        [JOB_RESTORE] = { .name = "restore",
                          .action = "org.dhetcd1.restore",
                          .leaves_out = true,
                          .previews = true,
                          .options = OPTIONS({ "from-snapshot", 's', .required = true }, { "job", 's' },
                                             { "others-are-off", 'b' }),
                          .doing = "restoring a backup from node",
                          .noun = "restore from node",
                          .job_did = "restored the etcd cluster" },
        [JOB_VERIFY_BACKUP] = { .name = "verify-backup",
                                .action = "org.dhetcd1.backup",
                                .queues = true,
                                .options = OPTIONS({ "from-snapshot", 's' }),
                                .doing = "verifying a backup on",
                                .noun = "verification of a backup on",
                                .job_did = "verified a backup" },
        [JOB_BACKUP] = { .name = "backup",
                         .action = "org.dhetcd1.backup",
                         .queues = true,
                         .doing = "saving a backup of etcd's data on",
                         .noun = "backup on",
                         .job_did = "saved a backup of etcd's data" },
};

const JobTraits *job_traits(JobKind kind) {
        return traits + (kind > JOB_ADD && kind < _JOB_KIND_MAX ? kind : JOB_ADD);
}

const JobOption *job_find_option(JobKind kind, const char *name) {
        for (const JobOption *o = job_traits(kind)->options; o && o->name; o++)
                if (streq(o->name, name))
                        return o;
        return NULL;
}

JobKind job_kind_from_string(const char *name) {
        for (JobKind i = 0; i < _JOB_KIND_MAX; i++)
                if (streq(traits[i].name, name))
                        return i;
        return _JOB_KIND_INVALID;
}

char *job_phrase(const char *phrase, char *const *nodes) {
        _cleanup_free_ char *list = strv_join(nodes, ", ");

        return list ? format("%s%s %s", phrase, strv_length(nodes) > 1 ? "s" : "", list) : NULL;
}

char *job_title(JobKind kind, char *const *nodes) {
        char *title = job_phrase(job_traits(kind)->doing, nodes);

        if (title)
                *title = (char) toupper((unsigned char) *title);
        return title;
}

bool job_id_is_valid(const char *s) {
        return s && strlen(s) == JOB_ID_DIGITS && strspn(s, "0123456789abcdef") == JOB_ID_DIGITS;
}
