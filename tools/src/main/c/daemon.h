/* One HTTP request to the daemon. */
#ifndef DAEMON_H
#define DAEMON_H

#include "text.h"

struct answer {
    /* The HTTP status, or 0 if no complete response other than 503 arrived in time. */
    int status;
    const char *body;
    size_t length;
};

/*
 * Retries for `retry_millis` while the daemon is absent, exits or responds with 503. A daemon that has
 * accepted the request may take longer to respond.
 *
 * `where` is the path of its socket, or an address like 127.0.0.1:6784; any other form gets no response.
 * `room` receives the response; `body` points into it.
 */
struct answer ask_daemon(
        const char *where, const struct text *request, int retry_millis, struct text *room);

#endif
