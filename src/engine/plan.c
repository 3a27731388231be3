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

static int append_step(StepList *l, const Step *s) {
        const Step **grown = reallocarray(l->steps, l->n + 1, sizeof(*grown));

        if (!grown)
                return -ENOMEM;
        l->steps = grown;
        l->steps[l->n++] = s;
        return 0;
}

/* Only behind the last node is there no way back. */
static int append_for_node(StepList *l, const Step *s, unsigned node, bool last) {
        Step *copy = malloc(sizeof(Step));

        if (!copy)
                return -ENOMEM;
        *copy = *s;
        copy->node = node;
        copy->point_of_no_return = s->point_of_no_return && last;
        copy->name = node > 1 ? format("%s-%u", s->name, node) : strdup(s->name);
        if (copy->name && append_step(l, copy) >= 0)
                return 0;
        free((char *) copy->name);
        free(copy);
        return -ENOMEM;
}

int plan_expand(const Plan *plan, size_t nodes, StepList *ret) {
        _cleanup_(step_list_done) StepList l = {};
        unsigned i = 0, end;
        int r = 0;

        while (i < plan->n && r >= 0) {
                for (end = i; end < plan->n && plan->steps[end]->each_node;)
                        end++;
                if (end == i) {
                        r = append_step(&l, plan->steps[i++]);
                        continue;
                }
                for (unsigned node = 1; node <= nodes; node++)
                        for (unsigned k = i; k < end && r >= 0; k++)
                                r = append_for_node(&l, plan->steps[k], node, node == nodes);
                i = end;
        }
        if (r < 0)
                return r;
        *ret = l;
        l = (StepList){};
        return 0;
}
