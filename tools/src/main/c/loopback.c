#include "loopback.h"

#include "failure.h"
#include "json.h"
#include "kernel.h"
#include "plugin.h"
#include "versions.h"

enum {
    NOT_PERMITTED = -1,
    NO_SUCH_FILE = -2,
    ACCESS_DENIED = -13,
    INVALID = -22,

    INET = 2,
    INET6 = 10,
    DATAGRAM = 2,

    /* SIOCGIFFLAGS, SIOCSIFFLAGS and IFF_UP */
    GET_FLAGS = 0x8913,
    SET_FLAGS = 0x8914,
    UP = 1,

    /* The kernel opens no longer path, and an escaped byte takes six. */
    RESULT_MAX = 4096 * 6 + 1000
};

/* A struct ifreq. */
struct interface_request {
    char name[16];
    uint16_t flags;
    char unused[22];
};

/* An address that the kernel gives to `lo`. */
struct address {
    const char *version;
    const char *cidr;

    /* A struct sockaddr_in or sockaddr_in6, with port 0. */
    struct {
        uint16_t family;
        uint8_t rest[26];
    } socket;
};

static const struct address ADDRESSES[] = {
    {"4", "127.0.0.1/8", {INET, {[2] = 127, [5] = 1}}},
    {"6", "::1/128", {INET6, {[21] = 1}}},
};

static long enter(const char *path) {
    /* O_RDONLY | O_NONBLOCK, and CLONE_NEWNET */
    enum { READ = 04000, NETWORK = 0x40000000 };
    long file = kernel_call(CALL_OPENAT, HERE, (long)path, READ, 0, 0);
    return file < 0 ? file : kernel_call(CALL_SETNS, file, NETWORK, 0, 0, 0);
}

/* Gets or sets the flags of `lo`. Returns the flags, or an error. */
static long access_flags(long operation, long flags) {
    struct interface_request request = {"lo", (uint16_t)flags, {0}};
    long socket = kernel_call(CALL_SOCKET, INET, DATAGRAM, 0, 0, 0);
    long error = socket < 0 ? socket : kernel_call(CALL_IOCTL, socket, operation, (long)&request, 0, 0);
    return error < 0 ? error : request.flags;
}

static long set_up(bool is_up) {
    long flags = access_flags(GET_FLAGS, 0);
    return flags < 0 ? flags : access_flags(SET_FLAGS, is_up ? flags | UP : flags & ~UP);
}

/* ::1 is missing if IPv6 is disabled in the kernel or in the namespace. */
static bool is_assigned(const struct address *address) {
    long socket = kernel_call(CALL_SOCKET, address->socket.family, DATAGRAM, 0, 0, 0);
    return socket >= 0
            && kernel_call(CALL_BIND, socket, (long)&address->socket, sizeof address->socket, 0, 0) == 0;
}

static int fail_in(const char *path, const char *action, long error) {
    char bytes[MESSAGE_MAX];
    struct text message = {bytes, sizeof bytes - 1, 0, false};
    append(&message, action);
    append(&message, " CNI_NETNS=");
    append(&message, path);
    /* A namespace that was unmounted leaves a plain file, for which setns returns EINVAL. */
    bool is_gone = error == NO_SUCH_FILE || error == INVALID;
    if (is_gone) {
        append(&message, ": want the path of a network namespace");
    } else if (error == NOT_PERMITTED || error == ACCESS_DENIED) {
        append(&message, ": permission denied: run the container runtime as root");
    } else {
        append(&message, ": errno ");
        append_number(&message, (unsigned long)-error);
    }
    bytes[message.length] = 0;
    return fail(is_gone ? BAD_ENVIRONMENT : IO_FAILURE, bytes);
}

static void append_escaped(struct text *text, const char *value) {
    static const char hex[] = "0123456789abcdef";
    for (; *value != 0; value++) {
        unsigned char c = (unsigned char)*value;
        if (c < ' ' || c == '"' || c == '\\') {
            char escape[] = {'\\', 'u', '0', '0', hex[c >> 4], hex[c & 15]};
            append_bytes(text, escape, sizeof escape);
        } else {
            append_bytes(text, value, 1);
        }
    }
}

/* The result before 0.3.0. */
static void append_families(struct text *result) {
    for (size_t i = 0; i < sizeof ADDRESSES / sizeof *ADDRESSES; i++) {
        if (is_assigned(&ADDRESSES[i])) {
            append(result, ",\"ip");
            append(result, ADDRESSES[i].version);
            append(result, "\":{\"ip\":\"");
            append(result, ADDRESSES[i].cidr);
            append(result, "\"}");
        }
    }
}

/* containerd would take an address without `interface` for the pod's. */
static void append_interface(struct text *result, const char *path, bool names_family) {
    append(result, ",\"interfaces\":[{\"name\":\"lo\",\"mac\":\"00:00:00:00:00:00\",\"sandbox\":\"");
    append_escaped(result, path);
    append(result, "\"}],\"ips\":[");
    const char *separator = "";
    for (size_t i = 0; i < sizeof ADDRESSES / sizeof *ADDRESSES; i++) {
        if (is_assigned(&ADDRESSES[i])) {
            append(result, separator);
            append(result, "{\"interface\":0,\"address\":\"");
            append(result, ADDRESSES[i].cidr);
            if (names_family) {
                append(result, "\",\"version\":\"");
                append(result, ADDRESSES[i].version);
            }
            append(result, "\"}");
            separator = ",";
        }
    }
    append(result, "]");
}

static struct span build_result(struct span version, const char *path) {
    static char bytes[RESULT_MAX];
    struct text result = {bytes, sizeof bytes, 0, false};
    append(&result, "{\"cniVersion\":");
    append_bytes(&result, version.bytes, version.length);
    if (is_version_from(version, "\"0.3.0\"")) {
        append_interface(&result, path, !is_version_from(version, "\"1.0.0\""));
    } else {
        append_families(&result);
    }
    append(&result, "}\n");
    return (struct span){result.bytes, result.length};
}

static int add(struct span version, const char *path) {
    long error = enter(path);
    if (error < 0 || (error = set_up(true)) < 0) {
        return fail_in(path, "cannot bring up lo in", error);
    }
    /* In a chain, the addresses of `lo` would be mistaken for the container's. */
    struct span previous = json_member(standard_input(), "prevResult");
    struct span result = is_json_object(previous) ? previous : build_result(version, path);
    return write_all(STDOUT, result.bytes, result.length) < 0 ? FAILED : 0;
}

static int check(const char *path) {
    long error = enter(path);
    long flags = error < 0 ? error : access_flags(GET_FLAGS, 0);
    if (flags < 0) {
        return fail_in(path, "cannot check lo in", flags);
    }
    return (flags & UP) != 0 ? 0 : fail(CHECK_FAILED, "the container's interface lo is down");
}

/* Never fails: there is nothing to release, and an error would keep the container from being removed. */
static int delete(const char *path) {
    /* The path may lead to the host's namespace, as /proc/PID/ns/net does once the PID is reused. */
    uint64_t own = inode_of("/proc/self/ns/net");
    if (enter(path) == 0 && inode_of("/proc/self/ns/net") != own) {
        set_up(false);
    }
    return 0;
}

/* A configuration without a version predates the field. */
static struct span configured_version(void) {
    static const char DEFAULT[] = "\"0.2.0\"";
    struct span version = json_member(standard_input(), "cniVersion");
    return version.length == 0 || span_is(version, "\"\"") ? (struct span){DEFAULT, sizeof DEFAULT - 1} : version;
}

int run_loopback(const char *command, const char *path) {
    if (is_same(command, "DEL")) {
        return delete(path);
    }
    if (!is_json_object(standard_input())) {
        return fail(UNREADABLE, "the configuration on stdin: want a JSON object of 1 MiB at most");
    }
    struct span version = configured_version();
    if (!is_version_from(version, "\"0.1.0\"")) {
        return fail(INCOMPATIBLE_VERSION, "incompatible CNI versions: want a cniVersion from 0.1.0 to 1.1.0");
    }
    if (is_same(command, "ADD")) {
        return add(version, path);
    }
    if (is_same(command, "CHECK")) {
        return check(path);
    }
    return is_same(command, "GC") || is_same(command, "STATUS")
            ? 0
            : fail(BAD_ENVIRONMENT, "CNI_COMMAND: want ADD, DEL, CHECK, GC, STATUS or VERSION");
}
