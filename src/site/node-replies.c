/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "node-replies.h"

#include <limits.h>

#include "basic/string-util.h"

#define MEMBERS_MAX 64U
#define HANGUP_DELAY_MAX 900U /* seconds; about as long as TCP retransmits */

static const char *next_line(const char *line) {
        line += strcspn(line, "\r\n");
        return line + strspn(line, "\r\n");
}

/* Joins the marked lines. Caller frees. */
static char *unfold_reply(const char *output) {
        char *reply = xmalloc(strlen(output) + 1), *end = reply;

        for (const char *line = output; *line; line = next_line(line))
                if (strncmp(line, REPLY_MARK, strlen(REPLY_MARK)) == 0)
                        end = mempcpy(end, line + strlen(REPLY_MARK), strcspn(line, "\r\n") - strlen(REPLY_MARK));
        *end = '\0';
        return reply;
}

/* Only sudo's messages are quoted, because every user can read the error. */
static int explain_missing_reply(const char *output, Error **reterr) {
        for (const char *start = output; *start; start = next_line(start)) {
                _cleanup_free_ char *line = xstrndup(start, strcspn(start, "\r\n"));

                /* sudo prints this warning, and then runs the command. */
                if (strstr(line, "unable to resolve host"))
                        continue;

                text_make_printable(line);
                if (strncmp(line, "sudo: ", strlen("sudo: ")) == 0 || strstr(line, " sudoers file") ||
                    strstr(line, " is not allowed to "))
                        return fail(reterr, -EPERM, "sudo does not run dhetcd (%s)", SHORT(line));
        }
        return fail(reterr, -EBADMSG, "the reply is not valid");
}

static bool member_is_valid(const ClusterStatus *cluster, const MemberStatus *member) {
        char address[ADDRESS_MAX];
        uint16_t port;

        if (!member->address || !member->peer_url || !member->role || address_check(member->address) < 0)
                return false;
        if (address_from_url(member->peer_url, address, &port) < 0 || !streq(address, member->address))
                return false;

        for (const MemberStatus *earlier = cluster->members; earlier < member; earlier++)
                if (streq(earlier->address, member->address))
                        return false;
        return true;
}

static int check_cluster(const ClusterStatus *cluster, Error **reterr) {
        if (!cluster->list)
                return fail(reterr, -ENODATA, "that host cannot query etcd");
        if (streq(cluster->list, "quorum") == cluster->lost)
                return fail(reterr, -ENODATA, "no quorum has confirmed the member list");
        if (cluster->n_members == 0 || cluster->n_members > MEMBERS_MAX)
                return fail(reterr, -EBADMSG, "the reply lists %zu members", cluster->n_members);

        FOREACH_ITEM (member, cluster, members)
                if (!member_is_valid(cluster, member))
                        return fail(reterr, -EBADMSG, "the reply lists a member without a valid address of its own");
        return 0;
}

int cluster_reply_parse(const char *output, ClusterStatus *ret, Error **reterr) {
        _cleanup_(cluster_status_done) ClusterStatus cluster = {};
        _cleanup_free_ char *reply = unfold_reply(output);
        _cleanup_json_ json_t *json = json_loads(reply, JSON_REJECT_DUPLICATES, NULL);
        int r;

        if (!json_is_object(json) || cluster_status_read(json, &cluster, NULL) < 0)
                return explain_missing_reply(output, reterr);

        r = check_cluster(&cluster, reterr);
        if (r < 0)
                return r;

        *ret = cluster;
        cluster = (ClusterStatus){};
        return 0;
}

int address_reply_parse(const char *output, char ***ret) {
        _cleanup_free_ char *reply = unfold_reply(output);
        _cleanup_strv_ char **addresses = NULL;

        for (char *rest = reply; rest;) {
                const char *word = strsep(&rest, " ");

                if (address_check(word) >= 0)
                        strv_append(&addresses, word);
        }
        if (!addresses)
                return -EBADMSG;

        *ret = TAKE_PTR(addresses);
        return 0;
}

int commands_reply_find(const char *output, uint64_t min_age, uint64_t max_age) {
        _cleanup_free_ char *reply = unfold_reply(output);

        for (char *rest = reply; rest;) {
                char *age = strsep(&rest, " ");
                const char *pid = strsep(&age, ":");

                if (streq(pid, "end"))
                        return 0;
                if (!age)
                        break;

                long id = strtol(pid, NULL, 10);
                long long seconds = strtoll(age, &age, 10);
                unsigned delay = streq(age, ":orphan") ? HANGUP_DELAY_MAX : 0;

                if (id > 0 && id <= INT_MAX && seconds >= 0 && (uint64_t) seconds + delay >= min_age &&
                    (uint64_t) seconds <= max_age)
                        return (int) id;
        }
        return -EBADMSG;
}
