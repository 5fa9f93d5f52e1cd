// Runs one command for an agent that is the launcher's parent. The agent decides; the launcher keeps the deadlines even
// if the agent is frozen, and stops the command if the agent is gone.
//
// Each packet of the socket is one message. From the agent:
//   run RECORD SIGNAL FIRST STOP TERMINATE KILL SCRIPT
//                                                 the first message: the supervisor's file, or -1; the stop signal; 1 if
//                                                 only the first process gets it; the stop time; the deadlines; the stop
//                                                 command, or nothing
//   until TERMINATE KILL                          new deadlines. A stop that has begun can't be taken back
//   signal NUMBER                                 for the first process
//   release                                       exit, and leave the processes alone
// To the agent:
//   started PID, late, or failed WHY              the answer to run
//   exited CODE                                   the first process, if the run is not over with that
//   stopping, killed                              the stop has begun; SIGKILL was needed
//   survived PID...                               these don't end. The launcher goes on trying
//   ended CODE STOP_CODE                          no process is left; the exit codes of the command and the stop command
#include "launcher.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define SURVIVED_AFTER (2 * SECONDS)

static struct run run;
static int64_t stop_time;
static int64_t killed_at = NEVER;

// -1 once the agent is gone
static int agent;

static struct stop stop_command;

__attribute__((format(printf, 1, 2))) static void report(const char *format, ...) {
    char message[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    send(agent, message, strlen(message), MSG_DONTWAIT | MSG_NOSIGNAL);
}

// The kernel would reset the connection if the launcher exited with unread messages.
static _Noreturn void finish(void) {
    char unread;
    shutdown(agent, SHUT_RD);
    while (recv(agent, &unread, 1, MSG_DONTWAIT) > 0) {
    }
    _exit(EXIT_SUCCESS);
}

// Returns the file of the record.
static int read_first_message(void) {
    static char message[8192];
    int record;
    int only_first;
    int length;
    ssize_t received = recv(agent, message, sizeof message - 1, 0);
    if (received == 0) {
        // the agent was killed right after it had started the launcher
        _exit(EXIT_SUCCESS);
    }
    if (received < 0
        || sscanf(message, "run %d %d %d %" SCNd64 " %" SCNd64 " %" SCNd64 " %n", &record, &run.stop_signal, &only_first,
                  &stop_time, &run.terminate_at, &run.kill_at, &length)
               != 6) {
        say("the agent is of another release, or --for-agent was given by hand");
        _exit(EXIT_USAGE);
    }
    run.only_first = only_first != 0;
    static char *of_shell[] = {"sh", "-c", NULL, NULL};
    of_shell[2] = message + length;
    stop_command = (struct stop){.program = "/bin/sh", .arguments = of_shell, .is_pending = message[length] != '\0'};
    return record;
}

static void agent_is_gone(void) {
    close(agent);
    agent = -1;
    run.terminate_at = 0;
    run.kill_at = earlier(run.kill_at, now() + stop_time);
}

// Reads all that wait: after a pause of the launcher, only the last deadlines count.
static void read_messages(void) {
    while (agent >= 0) {
        char message[128] = {0};
        ssize_t length = recv(agent, message, sizeof message - 1, MSG_DONTWAIT);
        int64_t terminate_at;
        int64_t kill_at;
        int signal;
        if (length < 0 && (errno == EAGAIN || errno == EINTR)) {
            return;
        } else if (length <= 0) {
            agent_is_gone();
        } else if (sscanf(message, "until %" SCNd64 " %" SCNd64, &terminate_at, &kill_at) == 2 && run.phase != KILLING) {
            run.terminate_at = terminate_at;
            run.kill_at = kill_at;
        } else if (sscanf(message, "signal %d", &signal) == 1 && run.exit_code == NO_EXIT_CODE) {
            processes_pass(run.pid, signal);
        } else if (strcmp(message, "release") == 0) {
            finish();
        }
    }
}

static void report_survivors(void) {
    static bool reported;
    if (!reported) {
        char pids[256];
        processes_name(pids, sizeof pids);
        report("survived %s", pids);
        reported = true;
    }
    run.kill_at = now() + SECONDS;
}

// Takes the run towards its end, as far as that is due. Returns when to be called again at the latest.
static int64_t watch_run(void) {
    if (stop_command.pid != 0) {
        if (stop_watch(&stop_command, &run)) {
            return stop_command.kill_at;
        }
        killed_at = now();
    }
    bool had_exited = run.exit_code != NO_EXIT_CODE;
    bool any_left = run_reap(&run);
    if (!any_left && !stop_command.is_pending) {
        if (agent < 0 && stop_command.exit_code != 0) {
            say("the stop command has failed with code %d: another copy may start while this one runs",
                stop_command.exit_code);
        }
        record_count_runs(stop_command.exit_code == 0 ? -1 : 0);
        report("ended %d %d", run.exit_code, stop_command.exit_code);
        finish();
    }
    if (!had_exited && run.exit_code != NO_EXIT_CODE) {
        report("exited %d", run.exit_code);
    }
    if (stop_is_due(&stop_command, any_left, killed_at)) {
        stop_start(&stop_command);
        return now();
    }
    if (run.phase == RUNNING && now() >= run.terminate_at) {
        report("stopping");
        run_stop(&run);
    }
    run_advance(&run);
    if (run.phase == KILLING && killed_at == NEVER) {
        killed_at = now();
        if (!run.forbidden) {
            report("killed");
        }
    } else if (now() - SURVIVED_AFTER >= killed_at) {
        report_survivors();
    }
    return run_due(&run);
}

void run_for_agent(int socket, char **command) {
    agent = socket;
    if (!record_open(read_first_message()) || !close_inherited(agent)) {
        report("failed the launcher can't prepare its files: %s", strerror(errno));
        finish();
    }
    fcntl(agent, F_SETFD, FD_CLOEXEC);
    int signals = events_open();
    const char *program = processes_find(command[0]);
    if (program == NULL) {
        report("failed %.200s: no such program, or it is not executable", command[0]);
        finish();
    }
    // the agent was paused after it had decided
    if (now() >= run.terminate_at) {
        report("late");
        finish();
    }
    record_count_runs(1);
    // this may be the stop command of a run whose launcher was killed
    discard_closed_output();
    // in the agent's process group, so that it has the terminal as if the agent were not there
    run_start(&run, program, command, false);
    if (run.pid < 0) {
        record_count_runs(-1);
        report("failed %s", strerror(errno));
        finish();
    }
    // so that the launcher survives a signal to that group, as from kill -9 %1 in a shell
    setsid();
    report("started %d", run.pid);
    while (true) {
        // signals are for the agent; this only wakes the launcher when a process ends
        struct signalfd_siginfo ignored;
        events_next_signal(signals, &ignored);
        read_messages();
        int64_t due = watch_run();
        struct pollfd sockets[2] = {{.fd = agent, .events = POLLIN}, {.fd = -1}};
        events_await(signals, sockets, due);
    }
}
