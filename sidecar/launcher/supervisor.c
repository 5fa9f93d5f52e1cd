// Outlives an agent that runs commands, and has the member leave if the agent is killed or could not leave.
//
// 1. The agent and its launchers share one open file, the record, and with it a lock. So the supervisor gets that lock
//    only when all of them have ended. A frozen agent keeps it.
// 2. A launcher counts its run in the record before it starts it. It takes it off when no process is left and the stop
//    command has succeeded. So one run that was not seen to its end leaves the decision to the lease.
// 3. The supervisor then becomes the agent's program, with the record as its input. That waits until the promises in the
//    record have run out, and says goodbye.
#include "launcher.h"

#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <unistd.h>

// The agent's PromiseFile has the same layout.
struct record {
    _Atomic int64_t runs;
    // all zeros until the member has joined
    char promised[40];
    // the program and its arguments, each with a zero at its end
    char command[];
};

static struct record *shared;

bool record_open(int file) {
    if (file < 0) {
        return true;
    }
    // the mapping keeps the file open, and so holds the lock
    shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    return shared != MAP_FAILED;
}

void record_count_runs(int more) {
    if (shared != NULL) {
        shared->runs += more;
    }
}

static char **arguments_in(char *text, size_t length) {
    char **arguments = calloc(length + 1, sizeof *arguments);
    for (size_t at = 0, count = 0; arguments != NULL && at < length; at += strlen(text + at) + 1) {
        arguments[count++] = text + at;
    }
    return arguments;
}

void supervise(int file) {
    // a signal to the process group or the service of the agent must not stop its goodbye
    setsid();
    signal(SIGTERM, SIG_IGN);
    signal(SIGINT, SIG_IGN);
    signal(SIGHUP, SIG_IGN);
    char path[32];
    snprintf(path, sizeof path, "/proc/self/fd/%d", file);
    // opened again, because the inherited file has the lock
    if (dup2(open(path, O_RDONLY), STDIN_FILENO) < 0 || dup2(open("/dev/null", O_WRONLY), STDOUT_FILENO) < 0
        || !close_inherited(-1) || flock(STDIN_FILENO, LOCK_EX) != 0) {
        fail("can't supervise the agent");
    }
    size_t length = (size_t)lseek(STDIN_FILENO, 0, SEEK_END);
    struct record *last = mmap(NULL, length, PROT_READ, MAP_SHARED, STDIN_FILENO, 0);
    if (last == MAP_FAILED || length <= sizeof *last) {
        fail("can't read the agent's record");
    }
    const char nothing[sizeof last->promised] = {0};
    if (last->runs != 0 || memcmp(last->promised, nothing, sizeof nothing) == 0) {
        _exit(EXIT_SUCCESS);
    }
    char **arguments = arguments_in(last->command, length - sizeof *last);
    if (arguments != NULL) {
        lseek(STDIN_FILENO, 0, SEEK_SET);
        execv(arguments[0], arguments);
    }
    fail("can't say goodbye for the agent");
}
