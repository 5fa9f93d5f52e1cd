// The clock, small files and messages.
#include "launcher.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

int64_t now(void) {
    struct timespec time;
    if (clock_gettime(CLOCK_BOOTTIME, &time) != 0) {
        fail("can't read CLOCK_BOOTTIME");
    }
    return time.tv_sec * SECONDS + time.tv_nsec;
}

int64_t process_started(void) {
    char stat[1024];
    if (!read_text("/proc/self/stat", stat, sizeof stat)) {
        fail("can't read /proc/self/stat");
    }
    // field 2, the name, ends with the last parenthesis
    const char *at = strrchr(stat, ')');
    for (int field = 2; field < 22 && at != NULL; field++) {
        at = strchr(at + 1, ' ');
    }
    return at == NULL ? now() : strtoll(at, NULL, 10) * (SECONDS / sysconf(_SC_CLK_TCK));
}

bool read_text(const char *path, char *text, size_t size) {
    int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    ssize_t length = read(file, text, size - 1);
    close(file);
    text[length < 0 ? 0 : length] = '\0';
    return length > 0;
}

static void interrupt(int signal) { (void)signal; }

// A full pipe must not delay a deadline. O_NONBLOCK would affect the command too, so a timer interrupts the write.
static void write_briefly(const char *line, size_t length) {
    const struct timeval limit = {.tv_usec = 10000};
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = interrupt}, NULL);
    setitimer(ITIMER_REAL, &(struct itimerval){.it_value = limit, .it_interval = limit}, NULL);
    ssize_t written = write(STDERR_FILENO, line, length);
    (void)written;
    setitimer(ITIMER_REAL, &(struct itimerval){0}, NULL);
}

void say(const char *format, ...) {
    char line[1024] = "gm-launcher: ";
    size_t length = strlen(line);
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(line + length, sizeof line - length, format, arguments);
    va_end(arguments);
    for (length = 0; line[length] != '\0'; length++) {
        // control characters, including U+0080 to U+009F in UTF-8, must not reach a terminal
        unsigned char byte = (unsigned char)line[length];
        if (byte == 0xc2 && ((unsigned char)line[length + 1] & 0xe0) == 0x80) {
            line[length] = line[length + 1] = '?';
        } else if (byte < ' ' || byte == 0x7f) {
            line[length] = '?';
        }
    }
    line[length] = '\n';
    write_briefly(line, length + 1);
}

void fail(const char *what) {
    say("%s: %s", what, strerror(errno));
    _exit(EXIT_FAILURE);
}

bool close_inherited(int kept) {
    DIR *open = opendir("/proc/self/fd");
    if (open == NULL) {
        return false;
    }
    for (struct dirent *entry; (entry = readdir(open)) != NULL;) {
        int file = atoi(entry->d_name);
        if (file > STDERR_FILENO && file != kept && file != dirfd(open)) {
            close(file);
        }
    }
    closedir(open);
    return true;
}

void discard_closed_output(void) {
    for (int file = STDOUT_FILENO; file <= STDERR_FILENO; file++) {
        struct pollfd output = {.fd = file};
        if (poll(&output, 1, 0) == 1 && (output.revents & (POLLERR | POLLHUP)) != 0) {
            int null = open("/dev/null", O_WRONLY);
            dup2(null, file);
            close(null);
        }
    }
}
