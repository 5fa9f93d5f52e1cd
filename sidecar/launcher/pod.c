// Runs the command while the member leads.
//
// 1. A run starts only with a token that no run has had, and before the sidecar's terminateAt.
// 2. Its stop begins when the lead goes, or at terminateAt unless an event has moved that. SIGKILL comes a stop time
//    later, and at killAt at the latest. If the sidecar still names a killAt after the lead has gone, that one counts.
//    The stop signal then waits for the preStop hook, but only until a stop time before killAt.
// 3. The promise goes back only when no process is left, and the stop command has succeeded. If that fails, the container
//    ends. A container that finds the marker of a run first runs its stop command, and only then connects to the sidecar.
// 4. The exit code is the command's only if it led until it exited or the container was stopped. Otherwise a Job would
//    count a command that never ran, or that lost the lead halfway, as a success.
//
// The only call that waits is poll, and a timer ends it. So the deadlines hold whatever the sidecar does.
#include "launcher.h"

#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

// The delay before a checker is replaced that something else has ended.
#define REPLACE_CHECKER_AFTER (1 * SECONDS)

// The current run, or the last one.
static struct run run;
static int64_t run_token;

// Whether the sidecar may move kill_at while the run is being stopped.
static bool has_grace;

// Between the run's terminate_at and kill_at, when its stop began.
static int64_t stop_time;

// The child that repeats the probes until the command is ready, or that runs the hook; or 0.
static pid_t helper;

// The child that runs the check of a run, or that of a standby; or 0.
static pid_t checker;
static int64_t next_checker_at;

static struct extras extras;

// When the run first got SIGKILL.
static int64_t killed_at = NEVER;

static struct self self;

// Whether to exit as soon as no process is left.
static bool ending;

// The signal that ended the launcher while the command did not lead, or 0.
static int ended_by;

static void set_names(const struct self *member) {
    if (setenv("GM_NAMESPACE", member->namespace, 1) != 0 || setenv("GM_GROUP", member->group, 1) != 0
        || setenv("GM_MEMBER_ID", member->member_id, 1) != 0) {
        fail("can't set the command's environment");
    }
}

// Sets the variables of a run, which its stop command gets too.
static void set_variables(const struct self *member) {
    char token[24];
    snprintf(token, sizeof token, "%" PRId64, member->token);
    if (setenv("GM_FENCING_TOKEN", token, 1) != 0) {
        fail("can't set the command's environment");
    }
    set_names(member);
}

// Call this after each run_reap, so that the pid can't belong to another process.
static void notice_end_of(pid_t *child) {
    siginfo_t info;
    if (*child != 0 && waitid(P_PID, (id_t)*child, &info, WEXITED | WNOHANG | WNOWAIT) != 0) {
        *child = 0;
    }
}

static void kill_child(pid_t *child) {
    if (*child != 0) {
        kill(*child, SIGKILL);
        *child = 0;
    }
}

static void end_checker(void) {
    kill_child(&checker);
    next_checker_at = 0;
}

// Starts the checker that the phase needs, unless it runs. Returns when to be called again at the latest.
static int64_t keep_checker(void) {
    const struct probe *check = run.phase == STANDBY ? &extras.standby_check : &extras.check;
    // the first event has the member's names
    if (checker != 0 || check->port == 0 || run.phase >= TERMINATING || self.group[0] == '\0') {
        return NEVER;
    }
    if (now() >= next_checker_at) {
        set_names(&self);
        checker = probe_start(check);
        next_checker_at = now() + REPLACE_CHECKER_AFTER;
    }
    return checker == 0 ? next_checker_at : NEVER;
}

static void start(const char *program, char **arguments) {
    end_checker();
    set_variables(&self);
    if (extras.marker != NULL) {
        marker_write(extras.marker, &self);
        extras.stop.is_pending = true;
    }
    killed_at = NEVER;
    run_token = self.token;
    has_grace = false;
    run.stop_signal = self.stop_signal == 0 ? SIGTERM : self.stop_signal;
    run.only_first = self.only_first;
    run.terminate_at = self.terminate_at;
    run.kill_at = self.kill_at;
    run_start(&run, program, arguments, true);
    if (run.pid < 0) {
        fail("can't start the command");
    }
    say("started %s token %" PRId64 " pid %d", self.member_id, run_token, run.pid);
}

// 0 unless the sidecar holds the lead for a run that is being stopped.
static int64_t grace_ends(void) { return !self.leader && self.token == run_token ? self.kill_at : 0; }

static void send_stop_signal(void) {
    kill_child(&helper);
    end_checker();
    run_stop(&run);
    if (run.forbidden) {
        say("may not signal a process of another user: give the container the capability KILL");
    }
}

static void terminate(const char *why) {
    stop_time = run.kill_at - run.terminate_at;
    run.kill_at = has_grace ? grace_ends() : earlier(run.kill_at, now() + stop_time);
    kill_child(&helper);
    helper = has_grace && !ending ? probe_start(&extras.hook) : 0;
    if (helper == 0) {
        send_stop_signal();
    } else {
        run.phase = IN_HOOK;
    }
    say("stopping %s token %" PRId64 ": %s", self.member_id, run_token, why);
}

static void await_hook(void) {
    if (grace_ends() != 0) {
        run.kill_at = grace_ends();
        run.terminate_at = run.kill_at - stop_time;
    }
    if (helper == 0 || run.exit_code != NO_EXIT_CODE) {
        send_stop_signal();
    } else if (grace_ends() == 0 || now() >= run.terminate_at) {
        send_stop_signal();
        say("no time is left for the preStop hook");
    }
}

static void continue_or_terminate(void) {
    bool leads = self.leader && self.token == run_token;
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
        has_grace = grace_ends() != 0;
        terminate("the member no longer leads");
    } else if (now() >= run.terminate_at) {
        terminate("the lease was not renewed in time");
    }
}

// Call this when no process is left.
static void end_run(void) {
    if (extras.stop.exit_code != 0) {
        say("the stop command has failed with code %d: the container ends, and the next member waits for the lease",
            extras.stop.exit_code);
        exit(EXIT_FAILURE);
    }
    if (extras.marker != NULL) {
        marker_remove(extras.marker);
    }
    run.phase = STANDBY;
    say("stopped %s token %" PRId64, self.member_id, run_token);
}

// Takes the run towards its end, as far as that is due.
static void watch_run(void) {
    if (extras.stop.pid != 0 && stop_watch(&extras.stop, &run)) {
        return;
    }
    bool any_left = run_reap(&run);
    notice_end_of(&helper);
    notice_end_of(&checker);
    if (run.phase == RUNNING) {
        continue_or_terminate();
    }
    if (run.phase == IN_HOOK) {
        await_hook();
    }
    if (run.phase != TERMINATING && run.phase != KILLING) {
        return;
    }
    if (stop_is_due(&extras.stop, any_left, killed_at)) {
        stop_start(&extras.stop);
    }
    if (extras.stop.pid != 0) {
        return;
    }
    if (!any_left) {
        end_run();
        return;
    }
    bool was_killed = run.phase == KILLING;
    if (!was_killed && has_grace && grace_ends() != 0) {
        run.kill_at = grace_ends();
    }
    run_advance(&run);
    if (run.phase == KILLING && run.forbidden) {
        say("may not kill a process of another user, so the container ends instead; give it the capability KILL");
        exit(EXIT_STOPPED);
    }
    if (run.phase == KILLING && !was_killed) {
        killed_at = now();
        say("killed what was left of the command after the stop time");
    }
}

// When to call watch_run again at the latest.
static int64_t watch_due(void) { return extras.stop.pid != 0 ? extras.stop.kill_at : run_due(&run); }

// An image may name any signal as its STOPSIGNAL. The container runtime sends it from outside the process namespace.
static bool asks_to_end(const struct signalfd_siginfo *info) {
    int signal = (int)info->ssi_signo;
    bool from_outside = info->ssi_code == SI_USER && info->ssi_pid == 0;
    return signal == SIGTERM || signal == SIGINT || signal == SIGQUIT || (from_outside && signal != SIGCONT);
}

static void pass_signal(int signals) {
    struct signalfd_siginfo info;
    if (!events_next_signal(signals, &info) || info.ssi_signo == SIGCHLD || info.ssi_signo == SIGPIPE) {
        return;
    }
    if (!ending && asks_to_end(&info)) {
        ending = true;
        ended_by = run.phase == RUNNING ? 0 : (int)info.ssi_signo;
    }
    bool is_stop_signal = (int)info.ssi_signo == run.stop_signal;
    if (run.phase == TERMINATING && is_stop_signal) {
        // the command has had it, and many programs abort at a second one
        return;
    }
    if (run.phase == IN_HOOK && is_stop_signal) {
        // if it were only passed on, a second one would follow the hook
        send_stop_signal();
    } else if (run.phase != STANDBY && run.exit_code == NO_EXIT_CODE) {
        run.first_was_asked |= is_stop_signal && asks_to_end(&info);
        processes_pass(run.pid, (int)info.ssi_signo);
    }
}

static int final_exit_code(void) {
    return ended_by == 0 ? run.exit_code : 128 + ended_by;
}

static int finish(int exit_code) {
    reader_close(self.leader ? self.token : 0);
    return exit_code;
}

// Runs the stop command of a run that an earlier container has begun.
static void complete_earlier_run(int signals) {
    if (extras.marker == NULL || !marker_read(extras.marker, &self)) {
        return;
    }
    say("the container has ended before the stop command of token %" PRId64 " succeeded: running it now", self.token);
    set_variables(&self);
    run_token = self.token;
    run.phase = KILLING;
    stop_start(&extras.stop);
    const struct pollfd none[2] = {{.fd = -1}, {.fd = -1}};
    for (watch_run(); run.phase != STANDBY; watch_run()) {
        events_await(signals, none, watch_due());
        pass_signal(signals);
    }
    self = (struct self){0};
    run_token = 0;
}

int run_in_pod(int port, const char *program, char **arguments, const struct extras *given) {
    extras = *given;
    int signals = events_open();
    complete_earlier_run(signals);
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
        if (run.phase == STANDBY && self.leader && self.token < run_token) {
            say("token %" PRId64 " is smaller than the last one, %" PRId64 ", so this is another cluster: the container ends",
                self.token, run_token);
            return finish(EXIT_FAILURE);
        }
        if (run.phase == STANDBY && self.leader && self.token > run_token && now() < self.terminate_at) {
            start(program, arguments);
            helper = probe_start(&extras.at_start);
        } else if (run.phase != RUNNING && self.leader && self.token <= run_token) {
            reader_resign(self.token);
        } else if (run.phase == STANDBY && self.receipt[0] != '\0') {
            reader_acknowledge(self.receipt);
        }
        int64_t due = earlier(keep_checker(), watch_due());
        struct pollfd sockets[2];
        due = earlier(due, reader_poll(sockets));
        events_await(signals, sockets, due);
    }
}
