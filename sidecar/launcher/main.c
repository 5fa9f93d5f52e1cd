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

// Reads one of the options, and PORT PATH N WORD... Returns false if the words are something else.
static bool read_probe(char **words, int count, struct probe *probe) {
    static const char *const options[] = {
        [PROBE] = "--probe", [HOOK] = "--hook", [CHECK] = "--check", [STANDBY_CHECK] = "--standby-check"};
    if (count < 4 || port_of(words[1]) == 0 || atoi(words[3]) < 0 || atoi(words[3]) > count - 4) {
        return false;
    }
    for (enum probe_kind kind = PROBE; kind <= STANDBY_CHECK; kind++) {
        if (strcmp(words[0], options[kind]) == 0) {
            words = take(words, count);
            *probe = (struct probe){
                .port = port_of(words[1]), .path = words[2], .words = words + 4, .startup_words = atoi(words[3]), .kind = kind};
            return true;
        }
    }
    return false;
}

// Reads the words of one --with. Returns false if they are unknown.
static bool read_extra(char **words, int count, struct extras *extras) {
    if (count >= 3 && strcmp(words[0], "--stop-command") == 0) {
        words = take(words, count);
        extras->marker = words[1];
        extras->stop.arguments = words + 2;
        return true;
    }
    struct probe *places[] = {
        [PROBE] = &extras->at_start, [HOOK] = &extras->hook, [CHECK] = &extras->check, [STANDBY_CHECK] = &extras->standby_check};
    struct probe probe;
    if (!read_probe(words, count, &probe)) {
        return false;
    }
    *places[probe.kind] = probe;
    return true;
}

// Exits if the program is missing. Returns NULL if there is no such command.
static const char *require_program(char **command) {
    if (command == NULL || command[0] == NULL) {
        return NULL;
    }
    const char *program = processes_find(command[0]);
    if (program == NULL) {
        say("can't start %s: no such program in this container", command[0]);
        exit(EXIT_CANNOT_START);
    }
    return program;
}

static int run(int port, char **command, struct extras *extras) {
    // now, so that a roll-out with a wrong command stops before it has replaced the leader
    const char *program = require_program(command);
    extras->stop.program = require_program(extras->stop.arguments);
    require_program(extras->check.words);
    require_program(extras->standby_check.words);
    char agent[32];
    snprintf(agent, sizeof agent, "http://127.0.0.1:%d", port);
    if (setenv("GM_AGENT", agent, 1) != 0) {
        fail("can't set the command's environment");
    }
    return run_in_pod(port, program, command, extras);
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
    if (count >= 5 && strcmp(arguments[1], "--port") == 0 && port_of(arguments[2]) != 0) {
        struct extras extras = {0};
        int at = 3;
        while (at + 2 < count && strcmp(arguments[at], "--with") == 0 && atoi(arguments[at + 1]) < count - at - 2
               && read_extra(arguments + at + 2, atoi(arguments[at + 1]), &extras)) {
            at += 2 + atoi(arguments[at + 1]);
        }
        if (at + 1 < count && strcmp(arguments[at], "--") == 0) {
            return run(port_of(arguments[2]), take(arguments + at + 1, count - at - 1), &extras);
        }
    }
    struct probe probe;
    if (read_probe(arguments + 1, count - 1, &probe) && (probe.kind == PROBE || probe.kind == HOOK)) {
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
          "         before --, --with N WORD... adds a --probe for each start, a --hook for each planned stop,\n"
          "         a --check or --standby-check PORT PATH 0 WORD..., or a --stop-command FILE WORD...\n"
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
