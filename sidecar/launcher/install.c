// The sidecar's image has no cp, so the launcher copies itself into the pod's volume.
#include "launcher.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

void install(const char *path) {
    int from = open("/proc/self/exe", O_RDONLY);
    if (from < 0) {
        fail("can't read /proc/self/exe");
    }
    // an init container may run again, and a program that is running can only be replaced by renaming
    char *draft;
    if (asprintf(&draft, "%s.new", path) < 0) {
        fail(path);
    }
    int to = open(draft, O_WRONLY | O_CREAT | O_TRUNC, 0700);
    if (to < 0) {
        fail(draft);
    }
    ssize_t copied;
    do {
        copied = sendfile(to, from, NULL, 1 << 20);
    } while (copied > 0);
    // the application may run as any user
    if (copied < 0 || fchmod(to, 0755) != 0 || close(to) != 0 || rename(draft, path) != 0) {
        fail(path);
    }
}
