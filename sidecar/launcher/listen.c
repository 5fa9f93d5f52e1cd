// Runs the sidecar in a pod that does not wait for it, or in which it starts slowly.
#include "launcher.h"

#include <netinet/in.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

// Further connections wait too, because their clients repeat the attempt.
#define BACKLOG 64

// Makes the port this process's standard input, which is how Java inherits a socket. If the port can't be opened, the
// sidecar tries that itself, and reports the reason.
static void listen_at_stdin(int port) {
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port),
                                  .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    int reuse = 1;
    int server = socket(AF_INET, SOCK_STREAM, 0);
    if (setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse) == 0
        && bind(server, (struct sockaddr *)&address, sizeof address) == 0 && listen(server, BACKLOG) == 0) {
        dup2(server, STDIN_FILENO);
    }
    if (server != STDIN_FILENO) {
        close(server);
    }
}

// The launcher stays as the parent. A container's first process ignores the signals for which it has no handler, so
// Java would miss a SIGTERM during its start, and a deleted pod would take its whole grace period.
int run_listening(int port, char **command) {
    int signals = events_open();
    listen_at_stdin(port);
    const char *program = processes_find(command[0]);
    pid_t sidecar = program == NULL ? -1 : processes_start(program, command, false);
    if (sidecar < 0) {
        say("can't start %s", command[0]);
        return EXIT_CANNOT_START;
    }
    close(STDIN_FILENO);
    int exit_code = NO_EXIT_CODE;
    while (exit_code == NO_EXIT_CODE) {
        events_await(signals, (struct pollfd[]){{.fd = -1}, {.fd = -1}}, NEVER);
        struct signalfd_siginfo info;
        if (events_next_signal(signals, &info) && info.ssi_signo != SIGCHLD) {
            processes_pass(sidecar, (int)info.ssi_signo);
        }
        processes_reap(sidecar, &exit_code);
    }
    return exit_code;
}
