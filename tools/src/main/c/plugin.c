#include "plugin.h"

#include "kernel.h"

/* Saved deletions, one request per file; see DeferredDeletions.java. */
static const char DELETIONS[] = RUN_FOLDER "/cni-deletions";

/* A daemon that finds this file opens the socket; see CniServer.java. */
static const char REQUESTED[] = RUN_FOLDER "/cni-requested";

enum {
    RESPONSE_MAX = 1 << 20,
    ACCESS_DENIED = -13,

    /* O_WRONLY | O_CREAT | O_CLOEXEC, and O_EXCL */
    CREATE = 01 | 0100 | 02000000,
    EXCLUSIVE = 0200
};

static char stdin_bytes[STDIN_MAX];
static char request_bytes[STDIN_MAX + IPAM_RESULT_MAX + TARGET_MAX + DELEGATION_QUERY_MAX + 200];
static char response_bytes[RESPONSE_MAX];

static const struct span NOTHING = {"", 0};

/* Returns the length, STDIN_UNREADABLE or STDIN_TOO_LONG. */
static long read_stdin_once(void) {
    static bool is_read;
    static long length;
    if (!is_read) {
        is_read = true;
        length = read_all(STDIN, stdin_bytes, sizeof stdin_bytes);
    }
    return length < 0 ? STDIN_UNREADABLE : length > STDIN_MAX ? STDIN_TOO_LONG : length;
}

struct span standard_input(void) {
    long length = read_stdin_once();
    return length < 0 ? NOTHING : (struct span){stdin_bytes, (size_t)length};
}

/* Returns 0, STDIN_UNREADABLE or STDIN_TOO_LONG. */
static int build_request(const struct text *target, struct span suffix, struct text *request) {
    long length = read_stdin_once();
    if (length < 0) {
        return (int)length;
    }
    append(request, "POST ");
    append_bytes(request, target->bytes, target->length);
    append(request, " HTTP/1.1\r\nhost: weaved\r\nconnection: close\r\ncontent-length: ");
    append_number(request, (unsigned long)length + suffix.length);
    append(request, "\r\ncontent-type: application/json\r\n\r\n");
    append_bytes(request, stdin_bytes, (size_t)length);
    append_bytes(request, suffix.bytes, suffix.length);
    return 0;
}

static struct answer send_request(const struct text *request, int retry_millis) {
    struct text room = {response_bytes, sizeof response_bytes, 0, false};
    return ask_daemon(PLUGIN_SOCKET, request, retry_millis, &room);
}

/* The group of the control socket must be able to enter the folder. */
static void make_run_folder(void) {
    kernel_call(CALL_MKDIRAT, HERE, (long)RUN_FOLDER, 0755, 0, 0);
}

/* Returns false if we lack the permission. */
static bool request_socket(void) {
    make_run_folder();
    long file = kernel_call(CALL_OPENAT, HERE, (long)REQUESTED, CREATE, 0600, 0);
    if (file >= 0) {
        kernel_call(CALL_CLOSE, file, 0, 0, 0, 0);
        return true;
    }
    enum { WRITABLE = 2 };
    return file != ACCESS_DENIED
            && kernel_call(CALL_ACCESSAT, HERE, (long)"/run", WRITABLE, 0, 0) != ACCESS_DENIED;
}

/* Writes under a temporary name and renames, so that the daemon reads complete files only. */
static void save_deletion(const struct text *request) {
    char new_bytes[120];
    char bytes[120];
    struct text new_path = {new_bytes, sizeof new_bytes - 1, 0, false};
    struct text path = {bytes, sizeof bytes - 1, 0, false};
    append(&path, DELETIONS);
    append(&path, "/");
    append_number(&path, (unsigned long)now_millis());
    append(&path, "-");
    append_number(&path, (unsigned long)kernel_call(CALL_GETPID, 0, 0, 0, 0, 0));
    append_bytes(&new_path, path.bytes, path.length);
    append(&new_path, ".new");
    path.bytes[path.length] = 0;
    new_path.bytes[new_path.length] = 0;
    make_run_folder();
    kernel_call(CALL_MKDIRAT, HERE, (long)DELETIONS, 0700, 0, 0);
    long file = kernel_call(CALL_OPENAT, HERE, (long)new_path.bytes, CREATE | EXCLUSIVE, 0600, 0);
    if (file >= 0) {
        long written = write_all((int)file, request->bytes, request->length);
        kernel_call(CALL_CLOSE, file, 0, 0, 0, 0);
        if (written < 0) {
            kernel_call(CALL_UNLINKAT, HERE, (long)new_path.bytes, 0, 0, 0);
        } else {
            kernel_call(CALL_RENAMEAT, HERE, (long)new_path.bytes, HERE, (long)path.bytes, 0);
        }
    }
}

struct answer forward(const struct text *target, int retry_millis) {
    return forward_with(target, NOTHING, retry_millis);
}

struct answer forward_with(const struct text *target, struct span suffix, int retry_millis) {
    struct text request = {request_bytes, sizeof request_bytes, 0, false};
    int error = build_request(target, suffix, &request);
    if (error != 0) {
        return (struct answer){error, 0, 0};
    }
    int64_t deadline = now_millis() + retry_millis;
    struct answer response = send_request(&request, 0);
    if (response.status != NO_RESPONSE) {
        return response;
    }
    if (!request_socket()) {
        return (struct answer){NOT_ROOT, 0, 0};
    }
    int64_t left_millis = deadline - now_millis();
    return left_millis > 0 ? send_request(&request, (int)left_millis) : response;
}

struct answer forward_deletion(const struct text *target) {
    struct text request = {request_bytes, sizeof request_bytes, 0, false};
    int error = build_request(target, NOTHING, &request);
    if (error != 0) {
        return (struct answer){error, 0, 0};
    }
    struct answer response = send_request(&request, 0);
    if (response.status != NO_RESPONSE) {
        return response;
    }
    save_deletion(&request);
    return (struct answer){200, "", 0};
}
