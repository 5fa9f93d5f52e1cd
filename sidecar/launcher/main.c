// gm-launcher: the parent of each command that an agent runs, and the first process of a container with the annotation
// groupmembership.io/run: while-leader.
#include "launcher.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// 0 if the text is not a port.
static int port_of(const char *text) {
    char *end;
    long port = strtol(text, &end, 10);
    return *end == '\0' && port >= 1 && port <= 65535 ? (int)port : 0;
}

static int run(int port, char **command) {
    // now, so that a roll-out with a wrong command stops before it has replaced the leader
    const char *program = processes_find(command[0]);
    if (program == NULL) {
        say("can't start %s: no such program in this container", command[0]);
        return EXIT_CANNOT_START;
    }
    char agent[32];
    snprintf(agent, sizeof agent, "http://127.0.0.1:%d", port);
    if (setenv("GM_AGENT", agent, 1) != 0) {
        fail("can't set the command's environment");
    }
    return run_in_pod(port, program, command);
}

// for build --sanitize: the launcher frees nothing before it exits
const char *__asan_default_options(void) { return "detect_leaks=0"; }

int main(int count, char **arguments) {
    if (count == 3 && strcmp(arguments[1], "--install") == 0) {
        install(arguments[2]);
        return EXIT_SUCCESS;
    }
    if (count >= 5 && strcmp(arguments[1], "--port") == 0 && port_of(arguments[2]) != 0
        && strcmp(arguments[3], "--") == 0) {
        return run(port_of(arguments[2]), arguments + 4);
    }
    if (count >= 5 && strcmp(arguments[1], "--probe") == 0 && port_of(arguments[2]) != 0 && atoi(arguments[4]) >= 0
        && atoi(arguments[4]) <= count - 5) {
        return probe(port_of(arguments[2]), arguments[3], atoi(arguments[4]), arguments + 5);
    }
    if (count >= 5 && strcmp(arguments[1], "--for-agent") == 0 && strcmp(arguments[3], "--") == 0) {
        run_for_agent(atoi(arguments[2]), arguments + 4);
    }
    if (count == 3 && strcmp(arguments[1], "--supervise") == 0) {
        supervise(atoi(arguments[2]));
    }
    fputs("Usage: gm-launcher --port PORT -- COMMAND      run COMMAND while the sidecar at 127.0.0.1:PORT leads\n"
          "       gm-launcher --probe PORT PATH N WORD...   probe the command if it runs; N words are for its start\n"
          "       gm-launcher --for-agent FD -- COMMAND   run COMMAND once, for gm join\n"
          "       gm-launcher --supervise FD              say goodbye if that agent is killed\n"
          "       gm-launcher --install FILE              copy this program\n",
          stderr);
    return EXIT_USAGE;
}
