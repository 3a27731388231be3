/* SPDX-License-Identifier: LGPL-2.1-or-later */

/* dhetcdd: one event loop and the bus name. The bus starts it when it is called first. */

#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <systemd/sd-bus.h>
#include <systemd/sd-daemon.h>
#include <systemd/sd-event.h>

#include "basic/error.h"
#include "basic/event.h"
#include "basic/names.h"
#include "basic/string-util.h"
#include "dhetcdd/host/history-methods.h"
#include "dhetcdd/host/host.h"
#include "dhetcdd/manager/manager.h"
#include "old-formats/history-import.h"
#include "job.h"

typedef struct Daemon {
        sd_event *event;
        sd_bus *bus;
        HostService *host;
        Manager *manager;
} Daemon;

static void daemon_done(Daemon *d) {
        manager_free(d->manager);
        host_free(d->host);
        sd_bus_flush_close_unref(d->bus);
        sd_event_unref(d->event);
}

/* 1: ours. 4: already ours. Anything else: somebody else's. */
static int on_name(sd_bus_message *m, void *userdata, sd_bus_error *reterr) {
        const sd_bus_error *e = sd_bus_message_get_error(m);
        Daemon *d = userdata;
        uint32_t answer = 0;

        if (!e && sd_bus_message_read(m, "u", &answer) >= 0 && (answer == 1 || answer == 4)) {
                (void) sd_notify(0, "READY=1\nSTATUS=Waiting for calls");
                host_prune(d->host, NULL);
                return 0;
        }
        fprintf(stderr, "The name %s cannot be acquired on the system bus: %s\n", DHETCD_SERVICE,
                e ? e->message ?: e->name : "another process owns it");
        return sd_event_exit(d->event, -EEXIST);
}

static int open_loop(Daemon *d) {
        sigset_t signals;
        int r;

        sigemptyset(&signals);
        sigaddset(&signals, SIGTERM);
        sigaddset(&signals, SIGINT);
        sigaddset(&signals, SIGCHLD); /* as the event loop asks for, to see children end */
        if (sigprocmask(SIG_BLOCK, &signals, NULL) < 0)
                return -errno;
        (void) signal(SIGPIPE, SIG_IGN);

        r = sd_event_default(&d->event);
        if (r >= 0)
                r = sd_event_add_signal(d->event, NULL, SIGTERM, NULL, NULL);
        if (r >= 0)
                r = sd_event_add_signal(d->event, NULL, SIGINT, NULL, NULL);
        if (r >= 0)
                r = sd_event_set_watchdog(d->event, true);
        return r < 0 ? r : 0;
}

static int open_daemon_bus(Daemon *d) {
        const char *name;
        int r;

        r = sd_bus_open_system(&d->bus);
        if (r < 0)
                return r;

        /* This completes the login, which the bus would time out while many records are read from a slow disk. */
        r = sd_bus_get_unique_name(d->bus, &name);
        if (r < 0)
                return r;

        r = sd_bus_attach_event(d->bus, d->event, SD_EVENT_PRIORITY_NORMAL);
        if (r < 0)
                return r;

        return sd_bus_set_exit_on_disconnect(d->bus, true);
}

/* This comes before anything is pruned. */
static void import_history(sd_bus *bus) {
        _cleanup_free_ Error *why = NULL;
        int r;

        r = history_import_own(&why);
        if (r < 0)
                log_event(EVENT_RECORD_FAILED, LOG_ERR, &(EventContext){ .error = r },
                          "The records of earlier jobs could not be made a history: %s", error_text(why, r));
        if (r > 0)
                history_wake(bus);
}

/* The name comes last: who gets it has everything there. */
static int daemon_start(Daemon *d) {
        int r;

        r = open_loop(d);
        if (r >= 0)
                r = open_daemon_bus(d);
        if (r >= 0)
                r = host_new(d->event, d->bus, &d->host);
        if (r >= 0)
                r = manager_new(d->event, d->bus, &d->manager);
        if (r < 0)
                return r;
        import_history(d->bus);
        return sd_bus_request_name_async(d->bus, NULL, DHETCD_SERVICE, 0, on_name, d);
}

int main(int argc, char **argv) {
        _cleanup_(daemon_done) Daemon d = {};
        int r;

#if DHETCD_FAILPOINTS
        if (argc == 2 && streq(argv[1], "failpoints")) {
                host_failpoints(stdout);
                job_failpoints(stdout);
                return EXIT_SUCCESS;
        }
#endif
        if (argc > 1) {
                bool help = streq(argv[1], "--help") || streq(argv[1], "-h");

                if (streq(argv[1], "--version"))
                        printf("dhetcdd %s\n", DHETCD_VERSION);
                else
                        fprintf(help ? stdout : stderr, "dhetcdd takes no arguments: the system bus starts it. See "
                                                        "dhetcdd.service(8).\n");
                return help || streq(argv[1], "--version") ? EXIT_SUCCESS : EXIT_FAILURE;
        }

        umask(0077);
        r = daemon_start(&d);
        if (r < 0) {
                fprintf(stderr, "dhetcdd cannot start: %s\n", strerror(-r));
                return EXIT_FAILURE;
        }
        r = sd_event_loop(d.event);
        (void) sd_notify(0, "STOPPING=1");
        if (r < 0) {
                fprintf(stderr, "dhetcdd is exiting: %s\n", strerror(-r));
                return EXIT_FAILURE;
        }
        if (r != EXIT_SUCCESS && sd_bus_is_open(d.bus) <= 0)
                fprintf(stderr, "dhetcdd is exiting: the system bus closed the connection\n");
        return r;
}
