// The one place at which the launcher waits: for signals, sockets and a time.
#include "launcher.h"

#include <signal.h>
#include <sys/timerfd.h>
#include <unistd.h>

// The timeout of poll would not count the time that the machine is suspended.
static int timer;

int events_open(void) {
    sigset_t all;
    sigfillset(&all);
    // say() needs it
    sigdelset(&all, SIGALRM);
    // if it were ignored, exit codes would be lost
    signal(SIGCHLD, SIG_DFL);
    sigprocmask(SIG_SETMASK, &all, NULL);
    int signals = signalfd(-1, &all, SFD_NONBLOCK | SFD_CLOEXEC);
    timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC);
    if (signals < 0 || timer < 0) {
        fail("can't wait for signals and timers");
    }
    return signals;
}

bool events_next_signal(int signals, struct signalfd_siginfo *info) {
    return read(signals, info, sizeof *info) == sizeof *info;
}

void events_await(int signals, const struct pollfd sockets[2], int64_t until) {
    struct pollfd sources[] = {{.fd = signals, .events = POLLIN}, {.fd = timer, .events = POLLIN}, sockets[0], sockets[1]};
    // a time of 0 would stop the timer
    until = until < 1 ? 1 : until;
    struct itimerspec time = {.it_value = {.tv_sec = until / SECONDS, .tv_nsec = until % SECONDS}};
    if (timerfd_settime(timer, TFD_TIMER_ABSTIME, &time, NULL) != 0) {
        fail("can't set a timer");
    }
    poll(sources, 4, -1);
}
