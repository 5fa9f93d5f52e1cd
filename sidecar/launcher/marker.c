// The file that tells a restarted container that the stop command of its last run has not succeeded. It holds the
// variables of that run, and is in a volume that outlasts the container.
#include "launcher.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

void marker_write(const char *path, const struct self *self) {
    FILE *file = fopen(path, "we");
    if (file == NULL
        || fprintf(file, "%" PRId64 " %s %s %s\n", self->token, self->namespace, self->group, self->member_id) < 0
        || fclose(file) != 0) {
        fail("can't record the run for its stop command");
    }
}

bool marker_read(const char *path, struct self *self) {
    char text[1024];
    // a file that is incomplete was written by a launcher that has not started the command
    return read_text(path, text, sizeof text)
           && sscanf(text, "%" SCNd64 " %255s %255s %255s", &self->token, self->namespace, self->group, self->member_id) == 4;
}

void marker_remove(const char *path) {
    if (unlink(path) != 0 && errno != ENOENT) {
        fail("can't record the success of the stop command");
    }
}
