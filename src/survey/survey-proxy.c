/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* Reads the proxy settings of the running etcd, which keeps those of its start. Only its own user can read them. */

#include "basic/proxy.h"
#include "basic/string-util.h"
#include "parts.h"

int survey_etcd_proxy(const SurveyRequest *request, SurveyAnswer *answer, Error **reterr) {
        _cleanup_free_ char *path = format("/proc/%u/environ", request->etcd_pid), *assignment = NULL;
        _cleanup_(fclosep) FILE *f = fopen(path, "re");
        _cleanup_strv_ char **environment = NULL;
        size_t size = 0;

        while (f && getdelim(&assignment, &size, '\0', f) > 0)
                strv_append(&environment, assignment);

        answer->proxy_exempt = pool_text(&answer->pool, proxy_find_exempt(environment));
        return 0;
}
