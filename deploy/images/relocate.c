// Starts the program NAME.real beside this one with the C library that comes with its Java runtime, because the system's
// own may be too old for it. In the archive, this is both bin/java and lib/jspawnhelper.
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static _Noreturn void fail(const char *what) {
    perror(what);
    exit(127);
}

// Java would start itself again if this variable named another JVM. An agent gives it back to its command.
static void hide_library_path(void) {
    const char *path = getenv("LD_LIBRARY_PATH");
    char *given;
    if (path && (asprintf(&given, "GM_GIVEN_LD_LIBRARY_PATH==%s", path) < 0 || putenv(given) || unsetenv("LD_LIBRARY_PATH"))) {
        fail("LD_LIBRARY_PATH");
    }
}

int main(int count, char **arguments) {
    static char self[PATH_MAX];
    if (readlink("/proc/self/exe", self, sizeof self - 1) < 0) {
        fail("/proc/self/exe");
    }
    // Java derives its home from the loader's path, and tools such as ps show the loader's name
    int directory = (int) (strrchr(self, '/') - self);
    char *loader, *program, **all = calloc((size_t) count + 4, sizeof *all);
    if (!all || asprintf(&loader, "%.*s/../bin/loader/java", directory, self) < 0 || asprintf(&program, "%s.real", self) < 0) {
        fail(self);
    }
    all[0] = arguments[0];
    all[1] = "--library-path";
    all[2] = "$ORIGIN/../lib/system";
    all[3] = program;
    // an agent's supervisor repeats the agent's command line, which has these arguments already
    int first = count > 3 && strcmp(arguments[1], all[1]) == 0 ? 4 : 1;
    memcpy(all + 4, arguments + first, (size_t) (count - first) * sizeof *all);
    hide_library_path();
    execv(loader, all);
    fail(loader);
}
