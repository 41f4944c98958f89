#include "daemon.h"

#include "kernel.h"

enum {
    FAMILY_UNIX = 1,
    FAMILY_IPV4 = 2,
    STREAM = 1,
    CLOSE_ON_EXEC = 02000000,
    LEVEL_SOCKET = 1,
    RECEIVE_TIMEOUT = 20,
    SEND_TIMEOUT = 21,
    RESPONSE_TIMEOUT_SECONDS = 60,
    RETRY_INTERVAL_MILLIS = 50,
    TOO_BUSY = 503,
    NO_ADDRESS = -22
};

struct unix_address {
    uint16_t family;
    char path[108];
};

/* See ip(7); port and host are in network byte order. */
struct ipv4_address {
    uint16_t family;
    uint8_t port[2];
    uint8_t host[4];
    uint8_t padding[8];
};

/* Parses a decimal number. Returns the rest of the text, or 0 if there is no number or it is too large. */
static const char *read_number(const char *text, unsigned long largest, unsigned long *number) {
    const char *at = text;
    for (*number = 0; *at >= '0' && *at <= '9' && *number <= largest; at++) {
        *number = *number * 10 + (unsigned long)(*at - '0');
    }
    return at == text || *number > largest ? 0 : at;
}

/* Reads an address like 127.0.0.1:6784. */
static bool read_ipv4(const char *text, struct ipv4_address *address) {
    unsigned long number;
    for (size_t i = 0; i < sizeof address->host; i++) {
        text = read_number(text, 255, &number);
        if (text == 0 || *text++ != (i + 1 < sizeof address->host ? '.' : ':')) {
            return false;
        }
        address->host[i] = (uint8_t)number;
    }
    text = read_number(text, 65535, &number);
    address->port[0] = (uint8_t)(number >> 8);
    address->port[1] = (uint8_t)number;
    return text != 0 && *text == 0;
}

static long connected(const char *where) {
    struct unix_address path = {.family = FAMILY_UNIX};
    struct ipv4_address ipv4 = {.family = FAMILY_IPV4};
    bool is_path = *where == '/';
    struct text text = {path.path, sizeof path.path - 1, 0, false};
    append(&text, where);
    if (text.is_cut || (!is_path && !read_ipv4(where, &ipv4))) {
        return NO_ADDRESS;
    }
    const void *address = is_path ? (const void *)&path : (const void *)&ipv4;
    size_t length = is_path ? sizeof path : sizeof ipv4;
    int family = is_path ? FAMILY_UNIX : FAMILY_IPV4;
    long socket = kernel_call(CALL_SOCKET, family, STREAM | CLOSE_ON_EXEC, 0, 0, 0);
    if (socket < 0) {
        return socket;
    }
    int64_t timeout[] = {RESPONSE_TIMEOUT_SECONDS, 0};
    kernel_call(CALL_SETSOCKOPT, socket, LEVEL_SOCKET, RECEIVE_TIMEOUT, (long)timeout, sizeof timeout);
    kernel_call(CALL_SETSOCKOPT, socket, LEVEL_SOCKET, SEND_TIMEOUT, (long)timeout, sizeof timeout);
    long refused = kernel_call(CALL_CONNECT, socket, (long)address, (long)length, 0, 0);
    if (refused < 0) {
        kernel_call(CALL_CLOSE, socket, 0, 0, 0, 0);
        return refused;
    }
    return socket;
}

/* The value of a numeric header. The daemon writes header names in lower case. */
static unsigned long number_of(const char *head, const char *end, const char *field) {
    unsigned long number = 0;
    for (; head < end; head++) {
        if (*head == '\n' && begins_with(head + 1, field)) {
            for (head += 1 + length_of(field); *head >= '0' && *head <= '9'; head++) {
                number = number * 10 + (unsigned long)(*head - '0');
            }
            return number;
        }
    }
    return number;
}

/* A response that is truncated, because the daemon exited, counts as no response. */
static struct answer read_answer(const char *bytes, size_t length) {
    static const char beginning[] = "HTTP/1.1 ";
    struct answer none = {0, 0, 0};
    if (!begins_with(bytes, beginning)) {
        return none;
    }
    const char *end = bytes + length;
    for (const char *at = bytes; at + 4 <= end; at++) {
        if (begins_with(at, "\r\n\r\n")) {
            const char *body = at + 4;
            if ((size_t)(end - body) != number_of(bytes, at, "content-length: ")) {
                return none;
            }
            const char *digits = bytes + sizeof beginning - 1;
            int status = (digits[0] - '0') * 100 + (digits[1] - '0') * 10 + digits[2] - '0';
            return (struct answer){status, body, (size_t)(end - body)};
        }
    }
    return none;
}

static struct answer ask_once(const char *where, const struct text *request, struct text *room) {
    struct answer answer = {0, 0, 0};
    long socket = connected(where);
    if (socket < 0) {
        return answer;
    }
    if (write_all((int)socket, request->bytes, request->length) >= 0) {
        long length = read_all((int)socket, room->bytes, room->room - 1);
        if (length > 0 && (size_t)length < room->room) {
            room->bytes[length] = 0;
            answer = read_answer(room->bytes, (size_t)length);
        }
    }
    kernel_call(CALL_CLOSE, socket, 0, 0, 0, 0);
    return answer;
}

struct answer ask_daemon(
        const char *where, const struct text *request, int retry_millis, struct text *room) {
    int64_t deadline = now_millis() + retry_millis;
    for (;;) {
        struct answer answer = ask_once(where, request, room);
        if (answer.status != 0 && answer.status != TOO_BUSY) {
            return answer;
        }
        if (now_millis() >= deadline) {
            return (struct answer){0, 0, 0};
        }
        sleep_millis(RETRY_INTERVAL_MILLIS);
    }
}
