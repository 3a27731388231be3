/* SPDX-License-Identifier: LGPL-2.1-or-later */
#pragma once

/* The hosts of a setup, and what they are to have in common. */

#include "package.h"
#include "protocol/setup.h"
#include "session.h"

#define SITE_HOSTS_MAX 64U

typedef struct SiteHost {
        const char *address;
        const char *destination; /* for ssh, if it was typed; else NULL */
        bool this_host, member, named;
        bool answers;      /* its etcd does */
        bool dead;         /* as in a SetupPeer */
        int64_t new_after; /* as in a LoginKey */

        Session *session;     /* NULL: the setup goes on without the host */
        const char *version;  /* of its dhetcd; NULL: it has none */
        const char *firewall; /* as in HostFacts */
        bool is_rhel_8;       /* or a rebuild of it */
        bool has_helper, is_debian, needs_package, keep_login;
        bool port_explained, denial_explained; /* the advice for a failed login to this host has been printed */
        const char *new_way;                   /* the change, if its sshd is not where the settings had it */
        SetupAnswer identity;
        char **changes; /* that the setup will make */
} SiteHost;

typedef struct Site {
        Pool *pool;
        Login login;
        PackageFile package;
        Session *here;         /* root's on this host; the SiteHost of this host borrows it */
        SetupAnswer surveyed;  /* has the survey */
        char **names, **ports; /* HostName= and HostPort=, with what the hosts' sshd have said */
        SetupRequest common;
        SiteHost hosts[SITE_HOSTS_MAX];
        size_t n_hosts;
        char **revoked;           /* addresses, for --remove */
        bool asked_about_scripts; /* see script_owner_ask() */
} Site;

#define FOREACH_SITE_HOST(h, site) for (SiteHost *h = (site)->hosts; h < (site)->hosts + (site)->n_hosts; h++)

void site_done(Site *site);
SiteHost *site_find(Site *site, const char *address);

/* Becomes root on this host. Finds the settings, the members, the nodes that an earlier setup has prepared, and
 * those that were typed. Prints a failure, and returns an exit code. */
int site_gather(Site *site, char **typed);

/* Puts the settings into the requests, once they have the hosts' addresses and ports. */
void site_share_settings(Site *site);

/* Prints a failure, of a host unless that is NULL, and returns the exit code for it. */
int site_report(const SiteHost *h, const Error *why, int error);

/* Logs in, and finds out which dhetcd the host has. */
int site_open_host(Site *site, SiteHost *h, Error **reterr) _must_check_;

/* After a failure of the package manager, *ret_cause has the lines with its cause. The error names the packages that
 * the host lacks. */
int site_install(Site *site, SiteHost *h, char ***ret_cause, Error **reterr) _must_check_;

/* Returns the timers that the setup enables on a host: all with --nights, and otherwise this host's on a new node. */
char *const *site_timers(const Site *site, const SiteHost *h);

/* Has dhetcd-setup carry out an action there. An error in the answer is a failure. */
int site_ask(Site *site, SiteHost *h, const char *action, bool dry_run, SetupAnswer *ret, Error **reterr) _must_check_;
