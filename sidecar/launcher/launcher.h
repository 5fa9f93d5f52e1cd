// What the launcher's files offer each other. All times are nanoseconds of CLOCK_BOOTTIME.
#pragma once

#include <poll.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/signalfd.h>
#include <sys/types.h>

#define MILLIS INT64_C(1000000)
#define SECONDS (1000 * MILLIS)
#define NEVER INT64_MAX
#define NO_EXIT_CODE (-1)

enum {
    EXIT_USAGE = 2,
    // the same codes as those of gm join, and of shells
    EXIT_STOPPED = 3,
    EXIT_CANNOT_START = 127,
};

static inline int64_t earlier(int64_t one, int64_t other) { return one < other ? one : other; }

// ---- system.c

int64_t now(void);

// When this process was created.
int64_t process_started(void);

// Reads the beginning of a file as a string.
bool read_text(const char *path, char *text, size_t size);

// Closes all files but the standard ones and this one: Java's own are inherited too. False with errno if that fails.
bool close_inherited(int kept);

// Replaces a pipe without a reader, or a terminal that has hung up: a script may stop at the first write that fails.
void discard_closed_output(void);

// Writes a line to standard error. Drops it if nobody reads there.
void say(const char *format, ...) __attribute__((format(printf, 1, 2)));

// Exits, and says what failed with errno.
_Noreturn void fail(const char *what);

// ---- events.c

// Blocks all signals, and returns the file from which they are read instead.
int events_open(void);

// Takes one signal at a time, so that a flood can't delay a deadline. False if there is none.
bool events_next_signal(int signals, struct signalfd_siginfo *info);

// Waits for a signal, for one of the sockets, or until the time.
void events_await(int signals, const struct pollfd sockets[2], int64_t until);

// ---- install.c

// Copies this program.
void install(const char *path);

// ---- await.c

// Waits until the sidecar answers at this port on loopback. False if it never does.
bool await_sidecar(int port);

// ---- listen.c

// Opens this port on loopback, and runs the sidecar, which inherits it. Returns the sidecar's exit code.
int run_listening(int port, char **command);

// ---- event.c

// The member's state, as in an event of /v1/self.
struct self {
    bool leader;
    int64_t token;
    // 0 unless the member leads, and the sidecar gives deadlines by our clock
    int64_t terminate_at;
    // the same, but a command that has lost the lead may get a grace time by it
    int64_t kill_at;
    int stop_signal;
    bool only_first;
    // empty unless the sidecar waits for an acknowledgement
    char receipt[17];
    char namespace[256];
    char group[256];
    char member_id[256];
};

// Reads a line of the stream. Changes nothing unless the line is the data of an event.
void event_read(const char *line, struct self *self);

// ---- http.c

// A request to a port on loopback, and its response. No function blocks.
struct call {
    // -1 if the call is closed
    int socket;
    // 0 until the response has begun
    int status;
    int64_t heard_at;
    bool sent;
    char request[256];
    char received[4096];
    size_t length;
    size_t consumed;
};

// line is the method and the target, as in "GET /".
void call_open(struct call *call, int port, const char *line);

// Sends or receives what is possible now. Closes the call if it has failed or ended.
void call_advance(struct call *call);

// The next line after the status line, or NULL. It is valid until call_advance.
const char *call_line(struct call *call);

struct pollfd call_poll(const struct call *call);
void call_close(struct call *call);

// ---- reader.c

void reader_init(int port);

// Follows the stream, and updates self with the latest event.
void reader_follow(struct self *self);

// These two repeat their request until it is answered, for as long as they are called.
void reader_resign(int64_t token);
void reader_acknowledge(const char *receipt);

// Fills in what to wait for. Returns when to call reader_follow at the latest.
int64_t reader_poll(struct pollfd sockets[2]);

// Resigns the token unless it is 0, and gives the promise back. Blocks for a second at most.
void reader_close(int64_t token);

// ---- processes.c

// Finds a program as a shell would. NULL if there is none.
char *processes_find(const char *name);

// Returns the pid, or -1 with errno.
pid_t processes_start(const char *program, char **arguments, bool in_own_group);

// Passes a signal on, and says so if that is not allowed.
void processes_pass(pid_t pid, int signal);

// These signal all descendants of the launcher, or only its children. They return false if one of them may not be signalled.
// group is that of the command if it has its own, and otherwise 0. except is a process that has had the signal, or 0.
bool processes_ask(pid_t group, int signal, bool only_children, pid_t except);
bool processes_kill(pid_t group);

// Whether all processes that were asked last have ended.
bool processes_asked_have_ended(void);

// Writes the pids of the descendants, as far as they fit.
void processes_name(char *text, size_t size);

// Collects this child if it has ended, and sets its exit_code.
bool processes_has_ended(pid_t child, int *exit_code);

// Collects ended processes, and sets exit_code if the command is among them. Returns whether any process is left.
bool processes_reap(pid_t command, int *exit_code);

// ---- run.c

// IN_HOOK: the stop has begun, but its signal waits for the container's preStop hook.
enum phase { STANDBY, RUNNING, IN_HOOK, TERMINATING, KILLING };

struct run {
    enum phase phase;
    pid_t pid;
    pid_t group;
    int exit_code;
    int stop_signal;
    bool only_first;
    // whether the first process got the stop signal before the stop began
    bool first_was_asked;
    int64_t terminate_at;
    int64_t kill_at;
    // whether the last signals were refused for a process
    bool forbidden;
};

// The pid is -1 if that fails.
void run_start(struct run *run, const char *program, char **arguments, bool in_own_group);

void run_stop(struct run *run);

// Sends the signals that are due for a run that is being stopped.
void run_advance(struct run *run);

// Returns whether any process is left.
bool run_reap(struct run *run);

// When the next signals are due.
int64_t run_due(const struct run *run);

// ---- stop.c

struct stop {
    // NULL if there is no stop command
    const char *program;
    char **arguments;
    // whether it has yet to start for the current run
    bool is_pending;
    // 0 unless it runs
    pid_t pid;
    int exit_code;
    int64_t kill_at;
};

// killed_at is when the run first got SIGKILL, or NEVER.
bool stop_is_due(const struct stop *stop, bool any_left, int64_t killed_at);

void stop_start(struct stop *stop);

// Call this instead of run_reap and run_advance while it has a pid. Returns whether it still runs.
bool stop_watch(struct stop *stop, struct run *run);

// ---- marker.c

// Records the token and the names of a run that is about to start.
void marker_write(const char *path, const struct self *self);

// False if no run is recorded.
bool marker_read(const char *path, struct self *self);

void marker_remove(const char *path);

// ---- probe.c

// A CHECK is a probe that is repeated for ever, whenever the sidecar asks for it.
enum probe_kind { PROBE, HOOK, CHECK, STANDBY_CHECK };

struct probe {
    // 0 if there is no such probe
    int port;
    const char *path;
    // the command of the startup probe, if any, and then that of this probe
    char **words;
    int startup_words;
    enum probe_kind kind;
};

// Returns the exit code.
int probe_run(const struct probe *probe);

// Runs it in a child process, without output. Returns 0 if there is no such probe, or no child could be created.
pid_t probe_start(const struct probe *probe);

// ---- pod.c

// What the launcher of a pod runs besides the command.
struct extras {
    struct probe at_start;
    struct probe hook;
    struct probe check;
    struct probe standby_check;
    struct stop stop;
    // the path of the marker, if there is a stop command
    const char *marker;
};

// Runs the command whenever the member leads. Returns the launcher's exit code.
int run_in_pod(int port, const char *program, char **arguments, const struct extras *given);

// ---- machine.c

// Runs the command once, as the agent at the other end of the socket says.
_Noreturn void run_for_agent(int socket, char **command);

// ---- supervisor.c

// Joins the agent's record, unless the file is -1. False with errno if that fails.
bool record_open(int file);

void record_count_runs(int more);

// Waits until the agent with this record has ended, and has the member leave if it is safe.
_Noreturn void supervise(int file);
