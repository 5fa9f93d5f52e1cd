// The stop command, which ends the work that a run has started elsewhere. Pods and machines share this.
//
// 1. It starts when no process of the run is left, or shortly after those have got SIGKILL.
// 2. Nothing is killed while it runs, because its processes look like those of the command.
// 3. When it has ended, or at its time limit, all processes that are left get SIGKILL.
#include "launcher.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

// a stop command does not wait longer for killed processes: it may be the only way to end them
#define START_AFTER (50 * MILLIS)
#define TIME_LIMIT (60 * SECONDS)

bool stop_is_due(const struct stop *stop, bool any_left, int64_t killed_at) {
    return stop->is_pending && (!any_left || now() - START_AFTER >= killed_at);
}

void stop_start(struct stop *stop) {
    // the input belongs to the command, which may run again
    int input = fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
    close(STDIN_FILENO);
    open("/dev/null", O_RDONLY);
    discard_closed_output();
    // the reader may also go away later
    void (*on_sigpipe)(int) = signal(SIGPIPE, SIG_IGN);
    pid_t pid = processes_start(stop->program, stop->arguments, true);
    signal(SIGPIPE, on_sigpipe);
    if (input >= 0) {
        dup2(input, STDIN_FILENO);
        close(input);
    }
    stop->is_pending = false;
    stop->kill_at = now() + TIME_LIMIT;
    stop->exit_code = pid < 0 ? EXIT_CANNOT_START : NO_EXIT_CODE;
    stop->pid = pid < 0 ? 0 : pid;
}

bool stop_watch(struct stop *stop, struct run *run) {
    if (now() >= stop->kill_at) {
        stop->exit_code = 128 + SIGKILL;
    } else if (!processes_has_ended(stop->pid, &stop->exit_code)) {
        return true;
    }
    stop->pid = 0;
    // the command's process group may have been gone for so long that its number is in use again
    run->group = 0;
    run->phase = KILLING;
    run->kill_at = now();
    return false;
}
