// Runs the command while the member leads.
//
// 1. A run starts only with a token that no run has had, and before the sidecar's terminateAt.
// 2. Its processes get SIGTERM when the lead goes, or at terminateAt unless an event has moved that. They get SIGKILL a
//    stop time later, and at killAt at the latest.
// 3. The promise goes back only when no process is left.
// 4. The exit code is the command's only if it led until it exited or the container was stopped. Otherwise a Job would
//    count a command that never ran, or that lost the lead halfway, as a success.
//
// The only call that waits is poll, and a timer ends it. So the deadlines hold whatever the sidecar does.
#include "launcher.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

// for processes that were forked while the others were killed
#define KILL_AGAIN_AFTER (10 * MILLIS)
#define NO_EXIT_CODE (-1)

enum phase { STANDBY, RUNNING, TERMINATING, KILLING };

// The current run, or the last one.
static struct {
    enum phase phase;
    int64_t token;
    pid_t pid;
    int exit_code;
    int64_t terminate_at;
    int64_t kill_at;
} run;

static struct self self;

// Whether to exit as soon as no process is left.
static bool ending;

// The signal that ended the launcher while the command did not lead, or 0.
static int ended_by;

static void start(const char *program, char **arguments) {
    char token[24];
    snprintf(token, sizeof token, "%" PRId64, self.token);
    if (setenv("GM_FENCING_TOKEN", token, 1) != 0 || setenv("GM_NAMESPACE", self.namespace, 1) != 0
        || setenv("GM_GROUP", self.group, 1) != 0 || setenv("GM_MEMBER_ID", self.member_id, 1) != 0) {
        fail("can't set the command's environment");
    }
    run.phase = RUNNING;
    run.token = self.token;
    run.exit_code = NO_EXIT_CODE;
    run.terminate_at = self.terminate_at;
    run.kill_at = self.kill_at;
    run.pid = processes_start(program, arguments);
    say("started %s token %" PRId64 " pid %d", self.member_id, run.token, run.pid);
}

static void terminate(const char *why) {
    run.phase = TERMINATING;
    run.kill_at = earlier(run.kill_at, now() + (run.kill_at - run.terminate_at));
    // after a pause there may be no time left for a shutdown
    if (now() < run.kill_at) {
        processes_signal(run.pid, SIGTERM);
    } else {
        processes_signal(run.pid, SIGKILL);
    }
    say("stopping %s token %" PRId64 ": %s", self.member_id, run.token, why);
}

static void kill_all(void) {
    if (!processes_signal(run.pid, SIGKILL)) {
        say("may not kill a process of another user, so the container ends instead; give it the capability KILL");
        exit(EXIT_STOPPED);
    }
    if (run.phase != KILLING) {
        say("killed what was left of the command after the stop time");
    }
    run.phase = KILLING;
    run.kill_at = now() + KILL_AGAIN_AFTER;
}

static void continue_or_terminate(void) {
    bool leads = self.leader && self.token == run.token;
    if (leads) {
        run.terminate_at = self.terminate_at;
        run.kill_at = self.kill_at;
    }
    if (run.exit_code != NO_EXIT_CODE) {
        char why[48];
        snprintf(why, sizeof why, "the command has exited with code %d", run.exit_code);
        ending = true;
        terminate(why);
    } else if (!leads) {
        terminate("the member no longer leads");
    } else if (now() >= run.terminate_at) {
        terminate("the lease was not renewed in time");
    }
}

// Takes the run towards its end, as far as that is due.
static void watch_run(void) {
    bool any_left = processes_reap(run.exit_code == NO_EXIT_CODE ? run.pid : 0, &run.exit_code);
    if (run.phase == RUNNING) {
        continue_or_terminate();
    }
    if (run.phase != TERMINATING && run.phase != KILLING) {
        return;
    }
    if (!any_left) {
        run.phase = STANDBY;
        say("stopped %s token %" PRId64, self.member_id, run.token);
    } else if (now() >= run.kill_at) {
        kill_all();
    }
}

// An image may name any signal as its STOPSIGNAL. The container runtime sends it from outside the process namespace.
static bool asks_to_end(const struct signalfd_siginfo *info) {
    int signal = (int)info->ssi_signo;
    bool from_outside = info->ssi_code == SI_USER && info->ssi_pid == 0;
    return signal == SIGTERM || signal == SIGINT || signal == SIGQUIT || (from_outside && signal != SIGCONT);
}

// Takes one signal at a time, so that a flood can't delay a deadline.
static void pass_signal(int signals) {
    struct signalfd_siginfo info;
    if (read(signals, &info, sizeof info) != sizeof info || info.ssi_signo == SIGCHLD || info.ssi_signo == SIGPIPE) {
        return;
    }
    if (!ending && asks_to_end(&info)) {
        ending = true;
        ended_by = run.phase == RUNNING ? 0 : (int)info.ssi_signo;
    }
    if (run.phase != STANDBY && run.exit_code == NO_EXIT_CODE) {
        kill(run.pid, (int)info.ssi_signo);
    }
}

static int open_signals(void) {
    sigset_t all;
    sigfillset(&all);
    // say() needs it
    sigdelset(&all, SIGALRM);
    // if it were ignored, exit codes would be lost
    signal(SIGCHLD, SIG_DFL);
    sigprocmask(SIG_SETMASK, &all, NULL);
    return signalfd(-1, &all, SFD_NONBLOCK | SFD_CLOEXEC);
}

// The timeout of poll would not count the time that the machine is suspended.
static void await_news(int signals, int timer) {
    struct pollfd sources[4] = {{.fd = signals, .events = POLLIN}, {.fd = timer, .events = POLLIN}};
    int64_t until = reader_poll(sources + 2);
    if (run.phase != STANDBY) {
        until = earlier(until, run.phase == RUNNING ? run.terminate_at : run.kill_at);
    }
    struct itimerspec time = {.it_value = {.tv_sec = until / SECONDS, .tv_nsec = until % SECONDS}};
    if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &time, NULL) != 0) {
        fail("can't set a timer");
    }
    poll(sources, 4, -1);
}

static int final_exit_code(void) {
    return ended_by == 0 ? run.exit_code : 128 + ended_by;
}

static int finish(int exit_code) {
    reader_close(self.leader ? self.token : 0);
    return exit_code;
}

int supervise(int port, const char *program, char **arguments) {
    int signals = open_signals();
    int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    if (signals < 0 || timer < 0) {
        fail("can't wait for signals and timers");
    }
    reader_init(port);
    say("standing by: %s starts when this pod leads its group", arguments[0]);
    while (true) {
        pass_signal(signals);
        if (run.phase == STANDBY && ending) {
            return finish(final_exit_code());
        }
        reader_follow(&self);
        watch_run();
        if (run.phase == STANDBY && ending) {
            return finish(final_exit_code());
        }
        if (run.phase == STANDBY && self.leader && self.kill_at == 0) {
            say("the sidecar gives no deadlines for the command: it is too old, or GM_WHILE_LEADER is not set for it");
            return finish(EXIT_USAGE);
        }
        if (run.phase == STANDBY && self.leader && self.token > run.token && now() < self.terminate_at) {
            start(program, arguments);
        } else if (run.phase != RUNNING && self.leader && self.token <= run.token) {
            reader_resign(self.token);
        } else if (run.phase == STANDBY && self.receipt[0] != '\0') {
            reader_acknowledge(self.receipt);
        }
        await_news(signals, timer);
    }
}
