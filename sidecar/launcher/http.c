// As much of HTTP as the sidecar's local API needs. The response is read as lines, including headers and chunk sizes.
#include "launcher.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

void call_open(struct call *call, int port, const char *line) {
    call_close(call);
    *call = (struct call){.socket = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), .heard_at = now()};
    snprintf(call->request, sizeof call->request, "%s HTTP/1.1\r\nHost: 127.0.0.1:%d\r\n\r\n", line, port);
    struct sockaddr_in address = {
        .sin_family = AF_INET, .sin_port = htons((uint16_t)port), .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    if (connect(call->socket, (struct sockaddr *)&address, sizeof address) != 0 && errno != EINPROGRESS) {
        call_close(call);
    }
}

// The request is so short that a new connection takes all of it or nothing.
static ssize_t send_request(struct call *call) {
    ssize_t count = send(call->socket, call->request, strlen(call->request), MSG_NOSIGNAL);
    call->sent = count > 0;
    return count;
}

// Returns 0 at the end of the response, and also if a line fills the whole buffer.
static ssize_t receive(struct call *call) {
    call->length -= call->consumed;
    memmove(call->received, call->received + call->consumed, call->length);
    call->consumed = 0;
    ssize_t count = read(call->socket, call->received + call->length, sizeof call->received - call->length);
    if (count > 0) {
        call->length += (size_t)count;
        call->heard_at = now();
    }
    return count;
}

void call_advance(struct call *call) {
    if (call->socket < 0) {
        return;
    }
    ssize_t count = call->sent ? receive(call) : send_request(call);
    if (count == 0 || (count < 0 && errno != EAGAIN)) {
        call_close(call);
    } else if (call->status == 0) {
        const char *first = call_line(call);
        if (first != NULL && sscanf(first, "HTTP/1.1 %3d", &call->status) != 1) {
            call_close(call);
        }
    }
}

const char *call_line(struct call *call) {
    char *line = call->received + call->consumed;
    char *end = memchr(line, '\n', call->length - call->consumed);
    if (end == NULL) {
        return NULL;
    }
    *end = '\0';
    call->consumed = (size_t)(end + 1 - call->received);
    return line;
}

struct pollfd call_poll(const struct call *call) {
    return (struct pollfd){.fd = call->socket, .events = call->sent ? POLLIN : POLLOUT};
}

void call_close(struct call *call) {
    if (call->socket >= 0) {
        close(call->socket);
        call->socket = -1;
    }
}
