// Reads the events of /v1/self. Launcher and sidecar come from one image, so this relies on how the sidecar writes them:
// each event is one chunk, and its data is one flat JSON object, without spaces, whose strings need no escapes.
#include "launcher.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The text that begins with a field's value; empty if the field is absent.
static const char *value(const char *json, const char *field) {
    char key[64];
    int length = snprintf(key, sizeof key, "\"%s\":", field);
    const char *at = strstr(json, key);
    return at == NULL ? "" : at + length;
}

// 0 if the field is null or absent.
static int64_t number(const char *json, const char *field) { return strtoll(value(json, field), NULL, 10); }

// Empty if the field is null or absent.
static void string(const char *json, const char *field, char *text, size_t size) {
    const char *at = value(json, field);
    text[0] = '\0';
    if (*at == '"') {
        snprintf(text, size, "%.*s", (int)strcspn(at + 1, "\""), at + 1);
    }
}

void event_read(const char *line, struct self *self) {
    if (strncmp(line, "data: {", 7) != 0 || line[strlen(line) - 1] != '}') {
        return;
    }
    char clock[16];
    string(line, "clock", clock, sizeof clock);
    bool same_clock = strcmp(clock, "boottime") == 0 || strcmp(clock, "uptime") == 0;
    self->leader = strncmp(value(line, "leader"), "true", 4) == 0;
    self->token = number(line, "incarnation");
    self->terminate_at = same_clock ? number(line, "terminateAtBoottimeNanos") : 0;
    self->kill_at = same_clock ? number(line, "killAtBoottimeNanos") : 0;
    self->stop_signal = (int)number(line, "stopSignal");
    self->only_first = strncmp(value(line, "stopFirst"), "true", 4) == 0;
    string(line, "acknowledge", self->receipt, sizeof self->receipt);
    string(line, "namespace", self->namespace, sizeof self->namespace);
    string(line, "group", self->group, sizeof self->group);
    string(line, "memberId", self->member_id, sizeof self->member_id);
}
