// Stands in for a container's command probe or preStop hook. The sidecar gives the result, or has a command run first.
// It has the commands of the pod's checks run in the same way.
#include "launcher.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define ANSWER_LIMIT (3600 * SECONDS)
#define STATUS_PASS 200
#define STATUS_RUN 202
#define STATUS_ASK_AGAIN 425
#define SHORTEST_PAUSE (200 * MILLIS)
#define LONGEST_PAUSE (3 * SECONDS)
#define KILL_LIMIT (1 * SECONDS)
// as from timeout(1)
#define EXIT_TIMED_OUT 124

struct order {
    char ticket[48];
    int is_startup;
    int seconds;
    // only a check has a fraction
    int millis;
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
                (void)sscanf(line, "run %47s %d %d.%3d", order->ticket, &order->is_startup, &order->seconds,
                             &order->millis);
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
static int run_within(int signals, char **command, int64_t millis) {
    char *program = command[0] == NULL ? NULL : processes_find(command[0]);
    if (program == NULL) {
        say("can't start the probe or hook: no such program in this container");
        return EXIT_CANNOT_START;
    }
    int64_t until = now() + millis * MILLIS;
    pid_t child = processes_start(program, command, true);
    free(program);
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

static bool is_check(const struct probe *probe) { return probe->kind == CHECK || probe->kind == STANDBY_CHECK; }

// Ends what a check has left running. That comes before its result, which may start the command.
static void kill_leftovers(void) {
    int ignored;
    for (int64_t until = now() + KILL_LIMIT; processes_reap(0, &ignored) && now() < until; poll(NULL, 0, 5)) {
        processes_kill(0);
    }
}

// Returns the sidecar's last status.
static int attempt(const struct probe *probe, int signals) {
    char request[192];
    struct order order = {0};
    snprintf(request, sizeof request, "GET %s", probe->path);
    int status = ask(probe->port, request, &order);
    if (status != STATUS_RUN) {
        return status;
    }
    char **own = probe->words + probe->startup_words;
    char *first = own[0];
    own[0] = order.is_startup ? NULL : first;
    int exit_code = run_within(signals, order.is_startup ? probe->words : own, order.seconds * 1000LL + order.millis);
    own[0] = first;
    if (is_check(probe)) {
        kill_leftovers();
    }
    snprintf(request, sizeof request, "POST %s?%s&%d", probe->path, order.ticket, exit_code);
    return ask(probe->port, request, &order);
}

int probe_run(const struct probe *probe) {
    int signals = events_open();
    int64_t began = now();
    int status;
    while ((status = attempt(probe, signals)) == STATUS_ASK_AGAIN) {
        int64_t pause = SHORTEST_PAUSE + (probe->kind == HOOK ? 0 : (now() - began) / 10);
        poll(NULL, 0, (int)(earlier(pause, LONGEST_PAUSE) / MILLIS));
        // a command that has timed out
        processes_reap(0, &status);
    }
    return status == STATUS_PASS ? EXIT_SUCCESS : EXIT_FAILURE;
}

// The sidecar holds each request until a check is due.
static _Noreturn void repeat_check(const struct probe *check) {
    // as on a machine, only the command and its stop command have a token
    unsetenv("GM_FENCING_TOKEN");
    int signals = events_open();
    while (true) {
        if (attempt(check, signals) != STATUS_PASS) {
            poll(NULL, 0, (int)(SHORTEST_PAUSE / MILLIS));
        }
    }
}

pid_t probe_start(const struct probe *probe) {
    pid_t child = probe->port == 0 ? -1 : fork();
    if (child != 0) {
        return child < 0 ? 0 : child;
    }
    // the command keeps the container's terminal
    setsid();
    int null = open("/dev/null", O_RDWR);
    for (int file = STDIN_FILENO; file <= STDERR_FILENO; file++) {
        dup2(null, file);
    }
    close_inherited(-1);
    if (is_check(probe)) {
        // it never ends by itself
        prctl(PR_SET_PDEATHSIG, SIGKILL);
        repeat_check(probe);
    }
    _exit(probe_run(probe));
}
