/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* The interface org.dhetcd1.Host: all that is declared in protocol/host-methods.h. */

#include "history-methods.h"
#include "host-operation.h"
#include "systemd/vtable.h"

#define OPERATIONS_MAX 128U

#define BY_US(name, function, flags) { #name, host_do_##function, flags },
#define WITH_BYTES(name, function, flags) { #name, host_do_##function, flags, true },
#define BY_PROCESS(name, function, flags) { #name, NULL, flags },
static const HostMethod methods[] = { HOST_RECORD_METHODS(BY_US) HOST_FILE_METHODS(WITH_BYTES)
                                              HOST_PROCESS_METHODS(BY_PROCESS) };

static const HostMethod *find_bus_method(const char *name) {
        for (size_t i = 0; i < ELEMENTSOF(methods); i++)
                if (streq(methods[i].name, name))
                        return methods + i;
        return NULL;
}

#if DHETCD_FAILPOINTS
/* Of their processes. */
static const char *const within[][2] = {
        { "Lock", "planned" },
        { "WriteHistory", "noted" },
        { "WriteHistory", "written" },
        { "Unlock", "outcome" },
        { "Unlock", "released" },
        { "ManageBackups", "received" },
        { "ManageBackups", "checked" },
        { "ManageBackups", "kept" },
        { "Undo", "stopped" },
        { "Undo", "restored" },
        { "Undo", "moved" },
        { "Undo", "ended" },
        { "Generate", "made" },
        { "Generate", "ended" },
        { "Unpack", "made" },
        { "Unpack", "ended" },
        { "TryUnpack", "made" },
        { "TryUnpack", "ended" },
        { "Configure", "made" },
        { "Configure", "ended" },
        { "Enable", "stored" },
        { "Enable", "ended" },
        { "PrepareDataDirectory", "moved" },
        { "PrepareDataDirectory", "ended" },
        { "FillDataDirectory", "ended" },
        { "OwnDataDirectory", "given" },
        { "OwnDataDirectory", "ended" },
        { "Defragment", "stopped" },
        { "Defragment", "replaced" },
        { "Defragment", "unblocked" },
        { "Defragment", "ended" },
        { "Renew", "made" },
        { "Renew", "swapped" },
        { "Renew", "ended" },
        { "ManageUnit", "ended" },
        { "Restore", "stopped" },
        { "Restore", "unblocked" },
        { "Restore", "ended" },
};

void host_failpoints(FILE *out) {
        for (size_t i = 0; i < ELEMENTSOF(methods); i++) {
                fprintf(out, "host.%s.begin\nhost.%s.after-done\n", methods[i].name, methods[i].name);
                for (size_t k = 0; k < ELEMENTSOF(within); k++)
                        if (streq(within[k][0], methods[i].name))
                                fprintf(out, "host.%s.%s\n", within[k][0], within[k][1]);
        }
}
#endif

/* Returns the call that a repeated one waits for. An inspection is never shared: the running one may have looked at the
 * host before the caller's last change. */
static HostOperation *find_running(const HostOperation *op) {
        if (op->method->flags & METHOD_INSPECTS)
                return NULL;

        for (HostOperation *i = op->host->operations; i; i = i->next)
                if (i != op && i->method == op->method &&
                    ((op->method->flags & METHOD_SHARED) || streq(i->digest, op->digest)))
                        return i;
        return NULL;
}

static unsigned count_operations(const HostService *h) {
        unsigned n = 0;

        for (const HostOperation *i = h->operations; i; i = i->next)
                n++;
        return n;
}

/* The lock comes first: a worker whose job was taken over does not get the result of the new one's call.
 * Returns 1 if there is nothing to do. */
static int check_lock(HostOperation *op) {
        int r = op->method->flags & METHOD_LOCKED ? host_lock_check(op) : 0;

        if ((op->method->flags & METHOD_UNDOES) && (r == -ENOLCK || (r == -EBUSY && !host_lock_was_taken(op)))) {
                op->error_name = NULL; /* the job has ended here, or never begun */
                op->answer = changed_answer_write(&(ChangedAnswer){});
                return 1;
        }
        if (r < 0)
                return r;

        if ((op->method->flags & METHOD_CHANGES) || op->method->run == host_do_lock)
                return history_check_caller(op);
        return 0;
}

/* Takes the operation over and answers the message, now or later. */
static void host_operation_start(HostOperation *op, sd_bus_message *m) {
        HostOperation *running;
        int r;

        op->callers[op->n_callers++] = sd_bus_message_ref(m);
        op->next = op->host->operations;
        op->host->operations = op;
        HOST_FAILPOINT(op, "begin");

        r = check_lock(op);
        running = r == 0 ? find_running(op) : NULL;
        if (running && running->n_callers < CALLERS_MAX) {
                running->callers[running->n_callers++] = sd_bus_message_ref(m);
                host_operation_unlink(op);
                host_operation_free(op);
                return;
        }
        if (r == 0 && (running || count_operations(op->host) > OPERATIONS_MAX))
                r = fail(&op->why, -EBUSY, "too many callers are waiting for an answer");
        if (r == 0 && op->method->run) {
                r = op->method->run(op);
                r = r < 0 ? r : 1;
        } else if (r == 0)
                r = host_process_start(op);
        if (r != 0)
                host_operation_end(op, r);
}

/* Runs again after polkit's answer. The rights come first: no argument is read for who may not call the method. */
static int on_method(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        _cleanup_(host_operation_freep) HostOperation *op = NULL;
        _cleanup_free_ Error *why = NULL;
        const HostMethod *method;
        HostService *h = userdata;
        int r;

        method = find_bus_method(sd_bus_message_get_member(m));
        if (!method)
                return 0;
        r = polkit_check(h->polkit, m, method->flags & METHOD_INSPECTS ? POLKIT_INSPECT : POLKIT_HOST_MANAGE,
                         (const char *const[]){ "method", method->name, NULL }, on_method, h, reterr);
        if (r <= 0)
                return r < 0 ? r : 1;

        r = host_operation_new(h, method, m, &op, &why);
        if (r < 0)
                return sd_bus_error_setf(reterr, DHETCD_ERROR_REFUSED, "%s", error_text(why, r));
        host_operation_start(TAKE_PTR(op), m);
        return 1;
}

/* ---- life ---- */

extern const sd_bus_vtable host_vtable[];

int host_new(sd_event *event, sd_bus *bus, HostService **ret) {
        _cleanup_(host_freep) HostService *h = xcalloc(1, sizeof(HostService));
        int r;

        h->event = event;
        h->polkit = polkit_new(bus);
        r = sd_bus_add_object_vtable(bus, &h->vtable, DHETCD_PATH, DHETCD_HOST, host_vtable, h);
        if (r < 0)
                return r;
        *ret = TAKE_PTR(h);
        return 0;
}

/* Operations that are under way are dropped: what they wait for goes on, and a repeated call finds it. */
HostService *host_free(HostService *h) {
        if (!h)
                return NULL;
        sd_bus_slot_unref(h->vtable);
        polkit_free(h->polkit);
        admin_user_answer_done(&h->admin);
        while (h->operations) {
                HostOperation *op = h->operations;

                h->operations = op->next;
                host_operation_free(op);
        }
        free(h);
        return NULL;
}

#define MEMBER(name, function, flags) METHOD(#name, "s", ARG(request), "s", ARG(answer), on_method),
#define FILE_MEMBER(name, function, flags)                                                                             \
        METHOD(#name, "say", ARG(request) ARG(sent), "say", ARG(answer) ARG(fetched), on_method),
const sd_bus_vtable host_vtable[] = {
        SD_BUS_VTABLE_START(0),
        HOST_RECORD_METHODS(MEMBER) HOST_FILE_METHODS(FILE_MEMBER) HOST_PROCESS_METHODS(MEMBER) SD_BUS_VTABLE_END,
};
