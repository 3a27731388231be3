/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "service-account.h"

#include <assert.h>
#include <grp.h>
#include <pwd.h>

#include "string-util.h"

static bool is_number(const char *s) {
        return *s && strspn(s, "0123456789") == strlen(s);
}

bool user_name_is_valid(const char *name) {
        if (!name || !*name || strchr("-#", *name) || strpbrk(name, ":/"))
                return false;
        return streq(SHORT(name), name); /* It is printable UTF-8, and not too long. */
}

static int find_group(const char *name, gid_t *ret, Error **reterr) {
        const struct group *group;

        if (is_number(name)) {
                *ret = (gid_t) strtoul(name, NULL, 10);
                return 0;
        }

        group = getgrnam(name);
        if (!group)
                return fail(reterr, -ESRCH, "the group %s was not found", SHORT(name));

        *ret = group->gr_gid;
        return 0;
}

int service_account_find(const char *user, const char *group, char *const *groups, ServiceAccount *ret,
                         Error **reterr) {
        const struct passwd *p;
        int r;

        assert(user);

        p = is_number(user) ? getpwuid((uid_t) strtoul(user, NULL, 10)) : getpwnam(user);
        if (!p)
                return fail(reterr, -ESRCH, "the user %s was not found", SHORT(user));

        *ret = (ServiceAccount){ .uid = p->pw_uid, .gid = p->pw_gid, .n_groups = SERVICE_GROUPS_MAX };
        (void) snprintf(ret->name, sizeof(ret->name), "%s", p->pw_name);
        if (group && *group) {
                r = find_group(group, &ret->gid, reterr);
                if (r < 0)
                        return r;
        }

        if (getgrouplist(ret->name, ret->gid, ret->groups, &ret->n_groups) < 0)
                ret->n_groups = SERVICE_GROUPS_MAX;
        for (; groups && *groups && ret->n_groups < SERVICE_GROUPS_MAX; groups++) {
                r = find_group(*groups, ret->groups + ret->n_groups++, reterr);
                if (r < 0)
                        return r;
        }
        return 0;
}

int service_account_become(const ServiceAccount *a) {
        if (setgroups((size_t) a->n_groups, a->groups) < 0 || setresgid(a->gid, a->gid, a->gid) < 0 ||
            setresuid(a->uid, a->uid, a->uid) < 0)
                return -errno;
        return 0;
}
