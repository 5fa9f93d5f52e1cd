// The launcher as a named reader of the sidecar's /v1/self: one stream of events, and one request at a time.
#include "launcher.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define RETRY_AFTER (100 * MILLIS)
// the sidecar sends something every 15 s
#define SILENCE_LIMIT (45 * SECONDS)
#define REQUEST_LIMIT (5 * SECONDS)
#define CLOSE_LIMIT (1 * SECONDS)
// not at once, because the sidecar ends each stream after an hour
#define COMPLAIN_AFTER (2 * SECONDS)
#define LINE_SIZE 160

static int port;
static int64_t started;
static char name[64];

static struct call stream = {.socket = -1};
static int64_t connected_at;
static bool complained;

static struct call request = {.socket = -1};
static char request_line[LINE_SIZE];
// whether the request was wanted since the last reader_follow, and has no answer yet
static bool request_pending;

void reader_init(int agent_port) {
    port = agent_port;
    started = process_started();
    connected_at = now();
    snprintf(name, sizeof name, "launcher-%d-%" PRId64, getpid(), now());
}

// When to give up an open call, or to repeat a closed one.
static int64_t due_at(const struct call *call, int64_t limit) {
    return call->heard_at + (call->socket < 0 ? RETRY_AFTER : limit);
}

static void report_connection(void) {
    if (stream.socket >= 0 && stream.status == 200) {
        connected_at = now();
        complained = false;
    } else if (!complained && now() - connected_at > COMPLAIN_AFTER) {
        complained = true;
        say("no events from the sidecar at 127.0.0.1:%d; still trying. See the log of container groupmembership", port);
    }
}

void reader_follow(struct self *self) {
    report_connection();
    call_advance(&stream);
    for (const char *line; stream.status == 200 && (line = call_line(&stream)) != NULL;) {
        event_read(line, self);
    }
    if (stream.status != 0 && stream.status != 200) {
        call_close(&stream);
    }
    if (now() >= due_at(&stream, SILENCE_LIMIT)) {
        char line[LINE_SIZE];
        snprintf(line, sizeof line, "GET /v1/self?watch=true&launcher=true&reader=%s&started=%" PRId64, name, started);
        call_open(&stream, port, line);
    }
    request_pending = false;
}

// 409 refuses an outdated receipt. An event with the right one follows.
static bool is_answered(void) { return request.status == 200 || request.status == 409; }

static void ask(const char *line) {
    if (strcmp(line, request_line) != 0 || (!is_answered() && now() >= due_at(&request, REQUEST_LIMIT))) {
        snprintf(request_line, sizeof request_line, "%s", line);
        call_open(&request, port, line);
    }
    call_advance(&request);
    if (request.status != 0) {
        call_close(&request);
    }
    request_pending = !is_answered();
}

void reader_resign(int64_t token) {
    char line[LINE_SIZE];
    snprintf(line, sizeof line, "POST /v1/self?resign=%" PRId64, token);
    ask(line);
}

void reader_acknowledge(const char *receipt) {
    char line[LINE_SIZE];
    snprintf(line, sizeof line, "POST /v1/self?reader=%s&acknowledge=%s", name, receipt);
    ask(line);
}

int64_t reader_poll(struct pollfd sockets[2]) {
    if (!request_pending) {
        call_close(&request);
    }
    sockets[0] = call_poll(&stream);
    sockets[1] = call_poll(&request);
    return earlier(due_at(&stream, SILENCE_LIMIT), request_pending ? due_at(&request, REQUEST_LIMIT) : NEVER);
}

// Makes no second attempt: if the request fails, the promise runs out by itself.
static void await_answer(int64_t until) {
    while (request.socket >= 0 && request.status == 0 && now() < until) {
        struct pollfd socket = call_poll(&request);
        poll(&socket, 1, 10);
        call_advance(&request);
    }
}

void reader_close(int64_t token) {
    int64_t until = now() + CLOSE_LIMIT;
    if (token != 0) {
        reader_resign(token);
        await_answer(until);
    }
    char line[LINE_SIZE];
    snprintf(line, sizeof line, "DELETE /v1/self?reader=%s", name);
    ask(line);
    await_answer(until);
}
