// The sidecar's postStart hook. The kubelet starts the pod's next container only after the hook has ended.
#include "launcher.h"

#define PAUSE_MILLIS 20
// The limit counts attempts instead of time. This process shares the sidecar's CPU, so if the sidecar is slow for lack of
// it, the attempts are slow too. On an idle machine, they take 30 s.
#define MAX_ATTEMPTS 1500

bool await_sidecar(int port) {
    struct call call = {.socket = -1};
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
        if (call.socket < 0) {
            poll(NULL, 0, attempt == 0 ? 0 : PAUSE_MILLIS);
            // the kubelet's first probe may follow at once, at another port
            call_open(&call, port, "GET /healthz?ports=open");
        }
        // the first step sends the request, and the second one reads the answer
        for (int step = 0; step < 2 && call.socket >= 0 && call.status == 0; step++) {
            struct pollfd socket = call_poll(&call);
            poll(&socket, 1, PAUSE_MILLIS / 2);
            call_advance(&call);
        }
        if (call.status == 200) {
            return true;
        }
        if (call.status != 0) {
            call_close(&call);
        }
    }
    say("the sidecar does not answer: see the log of container groupmembership");
    return false;
}
