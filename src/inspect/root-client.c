/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "root-client.h"

#include "basic/advice.h"
#include "basic/names.h"
#include "disk/backup/backup-file.h"
#include "disk/backup/backup-store.h"

#define ROOT_CLIENT_FILES 3U /* endpoints, user, password */
#define IF_ALLOWED "If your security policy allows it on %s too, "

bool host_has_root_client(const HostFacts *facts) {
        return host_facts_known(facts) && strv_length(facts->root_client_lacks) == 0;
}

bool host_is_without_root_client(const HostFacts *facts) {
        return strv_length(facts->root_client_lacks) == ROOT_CLIENT_FILES;
}

/* `archive` is a word for the shell. The archive has the path of the directory without symbolic links, which depends on
 * the site. tar restores the owners by name. */
static char *extract_command(const char *archive) {
        return format("tar -xpf %s -C " DH_CLIENT_DIR " --wildcards --transform='s,.*/client/root,root,S' "
                      "'*/client/root'",
                      archive);
}

char *root_client_extract_command(const HostFacts *facts) {
        return extract_command(SHELL_PATH(facts->root_client_backup, "FILE"));
}

const char *root_client_extract_purpose(const HostFacts *facts) {
        if (facts->root_client_backup)
                return "No reachable member has the root client. To take it from the newest backup on this host, run";
        return "Neither a reachable member nor a backup on this host has the root client. To take it from the output "
               "of \"dhetcd backup --export=FILE\", run";
}

void root_client_census_done(RootClientCensus *census) {
        pool_free(census->pool);
}

/* A nightly backup is copied to the other members in the order of their addresses as text. */
void root_client_census_add(RootClientCensus *census, const char *address, const HostFacts *facts) {
        if (host_has_root_client(facts)) {
                census->holders++;
                census->holder = pool_strdup(&census->pool, address);
                census->copies = facts->nights ? facts->nights->copies_wanted : 0;
                return;
        }
        if (census->second.address && strcmp(census->second.address, address) < 0)
                return;

        census->second.address = pool_strdup(&census->pool, address);
        census->second.backup = pool_text(&census->pool, facts->root_client_backup);
        census->second.backup_home = pool_text(&census->pool, facts->backup_directory.path ?: BACKUPS_DIR);
}

const RootClientSteps *root_client_census_steps(RootClientCensus *census) {
        const char *second = census->second.address, *newest;
        RootClientSteps *steps = &census->steps;
        Pool **pool = &census->pool;

        if (census->holders != 1 || !second)
                return NULL;

        if (census->second.backup) {
                steps->first =
                        (Hint){ pool_format(pool, IF_ALLOWED "take it from a backup there", second),
                                pool_take(pool, extract_command(SHELL_PATH(census->second.backup, "FILE"))), second };
                return steps;
        }

        if (census->copies == 0) {
                steps->first = (Hint){ pool_format(pool, IF_ALLOWED "copy it there", second),
                                       pool_format(pool, "tar -C %s -c root | ssh root@%s tar -C %s -xp", DH_CLIENT_DIR,
                                                   shell_word(second, "MEMBER"), DH_CLIENT_DIR),
                                       census->holder };
                return steps;
        }

        newest = pool_format(pool, "\"$(ls -t %s/*/" BACKUP_CONFIGURATION " | head -n 1)\"",
                             SHELL_PATH(census->second.backup_home, BACKUPS_DIR));
        steps->first = (Hint){ "Give the other members a backup, from which they can take it if that host is lost",
                               "dhetcd backup --nightly", census->holder };
        steps->then = (Hint){ pool_format(pool,
                                          "If your security policy allows the root client on %s too, then take "
                                          "it from that backup",
                                          second),
                              pool_take(pool, extract_command(newest)), second };
        return steps;
}
