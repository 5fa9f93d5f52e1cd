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
    for (const char *rest = getenv("PATH"); rest != NULL;) {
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

pid_t processes_start(const char *program, char **arguments) {
    pid_t launcher = getpid();
    if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0) {
        fail("can't become a subreaper");
    }
    // not posix_spawn, which would wait until the program is loaded
    pid_t child = fork();
    if (child < 0) {
        fail("can't start the command");
    }
    // in both processes, so that the group exists before either goes on
    setpgid(child, child);
    if (child > 0) {
        return child;
    }
    // if the launcher is killed but is not process 1, the container runtime needs a moment to kill the rest
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != launcher) {
        _exit(EXIT_CANNOT_START);
    }
    // has an effect only in a container with a terminal
    tcsetpgrp(STDIN_FILENO, getpid());
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    execv(program, arguments);
    say("can't start %s: %s", program, strerror(errno));
    _exit(EXIT_CANNOT_START);
}

struct process {
    pid_t pid;
    pid_t parent;
    bool ours;
};

static int by_pid(const void *one, const void *other) {
    return ((const struct process *)one)->pid - ((const struct process *)other)->pid;
}

// 0 if the process has ended. Reads status and not stat, which blocks while the process is stuck in exec.
static pid_t parent_of(pid_t pid) {
    char path[32];
    char status[512];
    snprintf(path, sizeof path, "/proc/%d/status", pid);
    const char *field = read_text(path, status, sizeof status) ? strstr(status, "\nPPid:") : NULL;
    return field == NULL ? 0 : atoi(field + strlen("\nPPid:"));
}

// All visible processes, sorted by pid. The caller frees them.
static struct process *list(size_t *count) {
    DIR *proc = opendir("/proc");
    if (proc == NULL) {
        fail("can't read /proc");
    }
    struct process *all = NULL;
    *count = 0;
    for (struct dirent *entry; (entry = readdir(proc)) != NULL;) {
        pid_t pid = atoi(entry->d_name);
        if (pid <= 0) {
            continue;
        }
        if (*count % 256 == 0 && (all = reallocarray(all, *count + 256, sizeof *all)) == NULL) {
            fail("can't list the processes");
        }
        all[(*count)++] = (struct process){.pid = pid, .parent = parent_of(pid)};
    }
    closedir(proc);
    qsort(all, *count, sizeof *all, by_pid);
    return all;
}

static void mark_descendants(struct process *all, size_t count) {
    pid_t launcher = getpid();
    for (bool more = true; more;) {
        more = false;
        for (struct process *one = all; one < all + count; one++) {
            struct process *parent = bsearch(&(struct process){.pid = one->parent}, all, count, sizeof *all, by_pid);
            if (!one->ours && (one->parent == launcher || (parent != NULL && parent->ours))) {
                one->ours = more = true;
            }
        }
    }
}

bool processes_signal(pid_t group, int signal) {
    // list first: what a process starts in order to shut down must not get SIGTERM
    size_t count;
    struct process *all = list(&count);
    mark_descendants(all, count);
    // this also reaches processes that were forked in the meantime
    kill(-group, signal);
    bool allowed = true;
    for (struct process *one = all; one < all + count; one++) {
        // many programs skip their shutdown at a second SIGTERM
        bool due = one->ours && (signal == SIGKILL || getpgid(one->pid) != group);
        if (due && kill(one->pid, signal) != 0 && errno == EPERM) {
            allowed = false;
        }
    }
    free(all);
    return allowed;
}

bool processes_reap(pid_t command, int *exit_code) {
    int status;
    pid_t ended;
    while ((ended = waitpid(-1, &status, WNOHANG | __WALL)) > 0) {
        if (ended == command) {
            *exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
        }
    }
    return ended == 0 || errno != ECHILD;
}
