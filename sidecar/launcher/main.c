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

// Returns a copy, and blanks the words in this process's command line, where pgrep -f would find them.
static char **take(char **words, int count) {
    char **copy = calloc((size_t)count + 1, sizeof *copy);
    for (int i = 0; i < count; i++) {
        if (copy == NULL || (copy[i] = strdup(words[i])) == NULL) {
            fail("can't copy the arguments");
        }
        memset(words[i], 0, strlen(words[i]));
    }
    return copy;
}

// Reads --probe or --hook, and PORT PATH N WORD... Returns false if the words are something else.
static bool read_probe(char **words, int count, struct probe *probe) {
    if (count < 4 || (strcmp(words[0], "--probe") != 0 && strcmp(words[0], "--hook") != 0) || port_of(words[1]) == 0
        || atoi(words[3]) < 0 || atoi(words[3]) > count - 4) {
        return false;
    }
    words = take(words, count);
    *probe = (struct probe){.port = port_of(words[1]), .path = words[2], .words = words + 4,
                            .startup_words = atoi(words[3]), .is_hook = strcmp(words[0], "--hook") == 0};
    return true;
}

static int run(int port, char **command, const struct probe *at_start, const struct probe *hook) {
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
    return run_in_pod(port, program, command, at_start, hook);
}

// for build --sanitize: the launcher frees nothing before it exits
const char *__asan_default_options(void) { return "detect_leaks=0"; }

int main(int count, char **arguments) {
    bool awaits = count >= 3 && strcmp(arguments[count - 2], "--await") == 0 && port_of(arguments[count - 1]) != 0;
    bool installs = count == (awaits ? 5 : 3) && strcmp(arguments[1], "--install") == 0;
    if (installs || (awaits && count == 3)) {
        if (installs) {
            install(arguments[2]);
        }
        return !awaits || await_sidecar(port_of(arguments[count - 1])) ? EXIT_SUCCESS : EXIT_FAILURE;
    }
    struct probe probe;
    if (count >= 5 && strcmp(arguments[1], "--port") == 0 && port_of(arguments[2]) != 0) {
        struct probe at_start = {0};
        struct probe hook = {0};
        int at = 3;
        while (at + 2 < count && strcmp(arguments[at], "--with") == 0 && atoi(arguments[at + 1]) < count - at - 2
               && read_probe(arguments + at + 2, atoi(arguments[at + 1]), &probe)) {
            *(probe.is_hook ? &hook : &at_start) = probe;
            at += 2 + atoi(arguments[at + 1]);
        }
        if (at + 1 < count && strcmp(arguments[at], "--") == 0) {
            return run(port_of(arguments[2]), take(arguments + at + 1, count - at - 1), &at_start, &hook);
        }
    }
    if (read_probe(arguments + 1, count - 1, &probe)) {
        return probe_run(&probe);
    }
    if (count >= 5 && strcmp(arguments[1], "--for-agent") == 0 && strcmp(arguments[3], "--") == 0) {
        run_for_agent(atoi(arguments[2]), take(arguments + 4, count - 4));
    }
    if (count >= 5 && strcmp(arguments[1], "--listen") == 0 && port_of(arguments[2]) != 0 && strcmp(arguments[3], "--") == 0) {
        return run_listening(port_of(arguments[2]), arguments + 4);
    }
    if (count == 3 && strcmp(arguments[1], "--supervise") == 0) {
        supervise(atoi(arguments[2]));
    }
    fputs("Usage: gm-launcher --port PORT -- COMMAND      run COMMAND while the sidecar at 127.0.0.1:PORT leads\n"
          "         before --, --with N WORD... adds a --probe for each start, or a --hook for each planned stop\n"
          "       gm-launcher --probe PORT PATH N WORD...   probe the command if it runs; N words are for its start\n"
          "       gm-launcher --hook PORT PATH 0 WORD...    run the preStop hook, once for each run\n"
          "       gm-launcher --for-agent FD -- COMMAND   run COMMAND once, for gm join\n"
          "       gm-launcher --supervise FD              say goodbye if that agent is killed\n"
          "       gm-launcher --install FILE              copy this program; --await may follow\n"
          "       gm-launcher --await PORT                wait until the sidecar at 127.0.0.1:PORT answers\n"
          "       gm-launcher --listen PORT -- COMMAND    open 127.0.0.1:PORT, and run the sidecar, which inherits it\n",
          stderr);
    return EXIT_USAGE;
}
