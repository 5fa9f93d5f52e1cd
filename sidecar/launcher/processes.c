// The command's processes. The launcher is a subreaper, so they all stay its descendants, even if they start a session or
// lose their parent. So none is left exactly when the launcher has no child. Processes of other containers are never its
// descendants, even if the pod shares its process namespace.
#include "launcher.h"

#include <dirent.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

static bool is_program(const char *path) {
    struct stat file;
    return stat(path, &file) == 0 && S_ISREG(file.st_mode) && (file.st_mode & 0111) != 0;
}

char *processes_find(const char *name) {
    if (strchr(name, '/') != NULL) {
        return is_program(name) ? strdup(name) : NULL;
    }
    for (const char *rest = getenv("PATH") == NULL ? "/bin:/usr/bin" : getenv("PATH"); rest != NULL;) {
        int length = (int)strcspn(rest, ":");
        char *path;
        if (asprintf(&path, "%.*s%s%s", length, rest, length == 0 ? "" : "/", name) < 0) {
            fail("can't search PATH");
        }
        if (is_program(path)) {
            return path;
        }
        free(path);
        rest = rest[length] == ':' ? rest + length + 1 : NULL;
    }
    return NULL;
}

// Like execv, but a file without #! is a script, as in a shell.
static void execute(const char *program, char **arguments) {
    execv(program, arguments);
    size_t count = 0;
    while (arguments[count] != NULL) {
        count++;
    }
    char **of_shell = errno == ENOEXEC ? calloc(count + 2, sizeof *of_shell) : NULL;
    if (of_shell != NULL) {
        of_shell[0] = "sh";
        of_shell[1] = (char *)program;
        memcpy(of_shell + 2, arguments + 1, count * sizeof *of_shell);
        execv("/bin/sh", of_shell);
    }
}

pid_t processes_start(const char *program, char **arguments, bool in_own_group) {
    pid_t launcher = getpid();
    // not posix_spawn, which would wait until the program is loaded
    pid_t child = prctl(PR_SET_CHILD_SUBREAPER, 1) == 0 ? fork() : -1;
    // in both processes, so that the group exists before either goes on
    if (child >= 0 && in_own_group) {
        setpgid(child, child);
    }
    if (child != 0) {
        return child;
    }
    // if the launcher is killed, the agent or the container runtime needs a moment to kill the rest
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != launcher) {
        _exit(EXIT_CANNOT_START);
    }
    if (in_own_group) {
        // has an effect only in a container with a terminal
        tcsetpgrp(STDIN_FILENO, getpid());
    }
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    execute(program, arguments);
    say("can't start %s: %s", program, strerror(errno));
    _exit(EXIT_CANNOT_START);
}

struct pids {
    pid_t *all;
    size_t count;
};

static struct pids asked;

static void add(struct pids *pids, pid_t pid) {
    if (pids->count % 256 == 0 && (pids->all = reallocarray(pids->all, pids->count + 256, sizeof pid)) == NULL) {
        fail("can't list the processes");
    }
    pids->all[pids->count++] = pid;
}

// Also finds children that hidepid hides.
static void add_children_of_thread(struct pids *pids, pid_t parent, pid_t thread) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task/%d/children", parent, thread);
    FILE *children = fopen(path, "re");
    if (children != NULL) {
        for (pid_t child; fscanf(children, "%d", &child) == 1;) {
            add(pids, child);
        }
        fclose(children);
    }
}

// Reads status and not stat, which blocks while the process is stuck in exec.
static void add_if_child(struct pids *pids, pid_t parent, pid_t pid) {
    char path[32];
    char status[512];
    snprintf(path, sizeof path, "/proc/%d/status", pid);
    const char *field = read_text(path, status, sizeof status) ? strstr(status, "\nPPid:") : NULL;
    if (field != NULL && atoi(field + strlen("\nPPid:")) == parent) {
        add(pids, pid);
    }
}

// A kernel without CONFIG_PROC_CHILDREN has no such lists, so all processes are examined there.
static void add_children(struct pids *pids, pid_t parent, bool has_lists) {
    char threads[32];
    snprintf(threads, sizeof threads, "/proc/%d/task", parent);
    DIR *directory = opendir(has_lists ? threads : "/proc");
    if (directory == NULL) {
        return;
    }
    for (struct dirent *entry; (entry = readdir(directory)) != NULL;) {
        pid_t pid = atoi(entry->d_name);
        if (pid > 0) {
            (has_lists ? add_children_of_thread : add_if_child)(pids, parent, pid);
        }
    }
    closedir(directory);
}

// One that is missed becomes a child when its parent has ended, and is found then. The caller frees the result.
static struct pids descendants(bool only_children) {
    bool has_lists = access("/proc/thread-self/children", R_OK) == 0;
    struct pids pids = {0};
    add_children(&pids, getpid(), has_lists);
    for (size_t next = 0; next < pids.count && !only_children; next++) {
        add_children(&pids, pids.all[next], has_lists);
    }
    return pids;
}

static bool is_allowed(pid_t pid, int signal) { return kill(pid, signal) == 0 || errno != EPERM; }

void processes_pass(pid_t pid, int signal) {
    if (!is_allowed(pid, signal)) {
        say("may not pass signal %d to the command, which runs as another user: that needs the capability KILL", signal);
    }
}

bool processes_ask(pid_t group, int signal, bool only_children, pid_t except) {
    free(asked.all);
    // list first: what a process starts in order to shut down must not get the signal
    asked = descendants(only_children);
    if (group != 0) {
        // this also reaches processes that were forked in the meantime
        kill(-group, signal);
    }
    bool allowed = true;
    for (size_t i = 0; i < asked.count; i++) {
        bool has_signal = asked.all[i] == except || (group != 0 && getpgid(asked.all[i]) == group);
        allowed &= is_allowed(asked.all[i], has_signal ? 0 : signal);
    }
    return allowed;
}

bool processes_asked_have_ended(void) {
    while (asked.count > 0 && kill(asked.all[asked.count - 1], 0) != 0 && errno == ESRCH) {
        asked.count--;
    }
    return asked.count == 0;
}

bool processes_kill(pid_t group) {
    // first, because listing takes CPU time that the command competes for
    if (group != 0) {
        kill(-group, SIGKILL);
    }
    struct pids pids = descendants(false);
    bool allowed = true;
    for (size_t i = 0; i < pids.count; i++) {
        allowed &= is_allowed(pids.all[i], SIGKILL);
    }
    free(pids.all);
    return allowed;
}

void processes_name(char *text, size_t size) {
    struct pids pids = descendants(false);
    size_t length = 0;
    text[0] = '\0';
    for (size_t i = 0; i < pids.count && length + 16 < size; i++) {
        length += (size_t)snprintf(text + length, size - length, "%s%d", i == 0 ? "" : " ", pids.all[i]);
    }
    free(pids.all);
}

static int exit_code_of(int status) { return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status); }

bool processes_has_ended(pid_t child, int *exit_code) {
    int status;
    if (waitpid(child, &status, WNOHANG) != child) {
        return false;
    }
    *exit_code = exit_code_of(status);
    return true;
}

bool processes_reap(pid_t command, int *exit_code) {
    int status;
    pid_t ended;
    while ((ended = waitpid(-1, &status, WNOHANG | __WALL)) > 0) {
        if (ended == command) {
            *exit_code = exit_code_of(status);
        }
    }
    return ended == 0 || errno != ECHILD;
}
