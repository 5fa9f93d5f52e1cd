// One run of the command, and how it is stopped. Pods and machines share this.
//
// 1. A stop asks all processes to end, or only the launcher's children: the first process, and those that have lost
//    their parent. Others are asked once those have ended: a process that was started in order to shut down must not be
//    disturbed, and many programs abort at a second signal.
// 2. At kill_at, all processes get SIGKILL, again and again until none is left.
#include "launcher.h"

#include <signal.h>
#include <sys/resource.h>

// for processes that were forked while the others were killed
#define KILL_AGAIN_AFTER (10 * MILLIS)
#define LOWEST_PRIORITY 19

void run_start(struct run *run, const char *program, char **arguments, bool in_own_group) {
    run->phase = RUNNING;
    run->exit_code = NO_EXIT_CODE;
    run->forbidden = false;
    run->first_was_asked = false;
    run->pid = processes_start(program, arguments, in_own_group);
    run->group = in_own_group ? run->pid : 0;
}

static void ask(struct run *run) {
    pid_t except = run->first_was_asked && run->exit_code == NO_EXIT_CODE ? run->pid : 0;
    pid_t group = run->only_first || except != 0 ? 0 : run->group;
    run->forbidden = !processes_ask(group, run->stop_signal, run->only_first, except);
}

void run_stop(struct run *run) {
    run->phase = TERMINATING;
    // after a pause there may be no time left for a shutdown
    if (now() >= run->kill_at) {
        return;
    }
    ask(run);
    // the launcher shares the container's CPU limit, and must get its turn at kill_at
    if (run->group != 0) {
        setpriority(PRIO_PGRP, (id_t)run->group, LOWEST_PRIORITY);
    }
}

void run_advance(struct run *run) {
    if (run->phase == TERMINATING && now() < run->kill_at && processes_asked_have_ended()) {
        ask(run);
    }
    if ((run->phase == TERMINATING || run->phase == KILLING) && now() >= run->kill_at) {
        run->phase = KILLING;
        run->forbidden = !processes_kill(run->group);
        run->kill_at = now() + KILL_AGAIN_AFTER;
    }
}

bool run_reap(struct run *run) {
    return processes_reap(run->exit_code == NO_EXIT_CODE ? run->pid : 0, &run->exit_code);
}

int64_t run_due(const struct run *run) {
    return run->phase == STANDBY ? NEVER : run->phase < TERMINATING ? run->terminate_at : run->kill_at;
}
