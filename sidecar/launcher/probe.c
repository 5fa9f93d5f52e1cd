// Stands in for a container's command probe. The sidecar gives the result, or has one of the commands run first.
#include "launcher.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define ANSWER_LIMIT (3600 * SECONDS)
#define STATUS_PASS 200
#define STATUS_RUN 202
// as from timeout(1)
#define EXIT_TIMED_OUT 124

struct order {
    char ticket[48];
    int is_startup;
    int seconds;
};

// Returns the status, or 0 without an answer. The kubelet ends this process at the probe's own time limit.
static int ask(int port, const char *request, struct order *order) {
    struct call call = {.socket = -1};
    int64_t until = now() + ANSWER_LIMIT;
    call_open(&call, port, request);
    while (call.socket >= 0 && now() < until) {
        struct pollfd socket = call_poll(&call);
        poll(&socket, 1, 1000);
        call_advance(&call);
        for (const char *line; call.status != 0 && (line = call_line(&call)) != NULL;) {
            if (call.status == STATUS_RUN) {
                (void)sscanf(line, "run %47s %d %d", order->ticket, &order->is_startup, &order->seconds);
            } else if (strncmp(line, "failed: ", 8) == 0) {
                say("%s", line + 8);
            }
        }
    }
    if (call.status == 0) {
        say("the sidecar does not answer: see the log of container groupmembership");
    }
    return call.status;
}

// The limit is ours, because the kubelet would count a startup probe that hangs as a failed liveness probe.
static int run_within(char **command, int seconds) {
    const char *program = command[0] == NULL ? NULL : processes_find(command[0]);
    if (program == NULL) {
        say("can't start the probe: no such program in this container");
        return EXIT_CANNOT_START;
    }
    int signals = events_open();
    int64_t until = now() + seconds * SECONDS;
    pid_t child = processes_start(program, command, true);
    if (child < 0) {
        fail("can't start the probe");
    }
    const struct pollfd none[2] = {{.fd = -1}, {.fd = -1}};
    int exit_code;
    while (!processes_has_ended(child, &exit_code)) {
        if (now() >= until) {
            processes_kill(child);
            return EXIT_TIMED_OUT;
        }
        events_await(signals, none, until);
        struct signalfd_siginfo info;
        events_next_signal(signals, &info);
    }
    return exit_code;
}

int probe(int port, const char *path, int startup_words, char **words) {
    char request[192];
    struct order order = {0};
    snprintf(request, sizeof request, "GET %s", path);
    int status = ask(port, request, &order);
    if (status == STATUS_RUN) {
        if (order.is_startup) {
            words[startup_words] = NULL;
        }
        int exit_code = run_within(order.is_startup ? words : words + startup_words, order.seconds);
        snprintf(request, sizeof request, "POST %s?%s&%d", path, order.ticket, exit_code);
        status = ask(port, request, &order);
    }
    return status == STATUS_PASS ? EXIT_SUCCESS : EXIT_FAILURE;
}
