/* SPDX-License-Identifier: LGPL-2.1-or-later */

#include "plan.h"

#include <errno.h>
#include <stdlib.h>

#include "basic/string-util.h"

void step_list_done(StepList *l) {
        for (size_t i = 0; i < l->n; i++)
                if (l->steps[i]->node > 0) {
                        free((char *) l->steps[i]->name);
                        free((Step *) l->steps[i]);
                }
        free(l->steps);
        *l = (StepList){};
}

static void append_step(StepList *l, const Step *s) {
        l->steps = xreallocarray(l->steps, l->n + 1, sizeof(*l->steps));
        l->steps[l->n++] = s;
}

/* Only behind the last node is there no way back. */
static void append_for_node(StepList *l, const Step *s, unsigned node, bool last) {
        Step *copy = xmalloc(sizeof(Step));

        *copy = *s;
        copy->node = node;
        copy->point_of_no_return = s->point_of_no_return && last;
        copy->name = node > 1 ? format("%s-%u", s->name, node) : xstrdup(s->name);
        append_step(l, copy);
}

void plan_expand(const Plan *plan, size_t nodes, StepList *ret) {
        StepList l = {};
        unsigned i = 0, end;

        while (i < plan->n) {
                for (end = i; end < plan->n && plan->steps[end]->each_node;)
                        end++;
                if (end == i) {
                        append_step(&l, plan->steps[i++]);
                        continue;
                }
                for (unsigned node = 1; node <= nodes; node++)
                        for (unsigned k = i; k < end; k++)
                                append_for_node(&l, plan->steps[k], node, node == nodes);
                i = end;
        }
        *ret = l;
}
