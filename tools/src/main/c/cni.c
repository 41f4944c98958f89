/*
 * weave-net and weave-ipam, the CNI plugins. A runtime starts a new process for every call, so they only
 * forward the call to the daemon.
 *
 *   runtime ── CNI_…, configuration on stdin ──▶ this ── POST /weave-net?CNI_… ──▶ weaved
 *           ◀── result on stdout, status 0 or 1 ──    ◀── 200 or an error ──
 */
#include "kernel.h"
#include "plugin.h"

#define VERSIONS "[\"0.1.0\",\"0.2.0\",\"0.3.0\",\"0.3.1\",\"0.4.0\",\"1.0.0\",\"1.1.0\"]"

/* The daemon writes it every 5 s while the socket is open. */
static const char HEARTBEAT[] = RUN_FOLDER "/cni-alive";

enum {
    /* Runtimes poll STATUS, so it need not wait for a whole restart. */
    STATUS_RETRY_MILLIS = 3000,

    /* The longest downtime of a daemon that is being replaced. */
    REPLACEMENT_SECONDS_MAX = 60,

    FAILED = 1,

    /* Error codes of the specification. */
    BAD_ENVIRONMENT = 4,
    IO_FAILURE = 5,
    TRY_AGAIN_LATER = 11,
    NOT_AVAILABLE = 50
};

static char target_bytes[TARGET_MAX];

static const char *const FORWARDED[] = {
    "CNI_COMMAND", "CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME", "CNI_ARGS", "CNI_NETNS_OVERRIDE",
};

static const char *variable_or_empty(char **environment, const char *name) {
    const char *value = variable(environment, name);
    return value == 0 ? "" : value;
}

static int fail(int code, const char *message) {
    char bytes[400];
    struct text text = {bytes, sizeof bytes, 0, false};
    append(&text, "{\"cniVersion\":\"1.0.0\",\"code\":");
    append_number(&text, (unsigned long)code);
    append(&text, ",\"msg\":\"");
    append(&text, message);
    append(&text, "\"}\n");
    write_all(STDOUT, text.bytes, text.length);
    return FAILED;
}

/*
 * A failed STATUS marks the whole node as not ready. That is excessive while the daemon is being replaced:
 * an ADD then only waits a little.
 */
static bool is_being_replaced(void) {
    int64_t seconds = seconds_since_written(HEARTBEAT);
    return seconds >= 0 && seconds <= REPLACEMENT_SECONDS_MAX;
}

static int print_usage(void) {
    static const char text[] =
            "A CNI plugin of weaved, for container runtimes: `weave setup-cni` installs it.\n"
            "Versions of the specification: " VERSIONS "\n";
    write_all(STDERR, text, sizeof text - 1);
    return 0;
}

static int print_versions(void) {
    static const char text[] = "{\"cniVersion\":\"1.1.0\",\"supportedVersions\":" VERSIONS "}\n";
    write_all(STDOUT, text, sizeof text - 1);
    return 0;
}

static const char *base_name(const char *path) {
    const char *name = path;
    for (; *path != 0; path++) {
        if (*path == '/') {
            name = path + 1;
        }
    }
    return name;
}

int run(int count, char **arguments, char **environment) {
    const char *command = variable_or_empty(environment, "CNI_COMMAND");
    if (*command == 0) {
        return print_usage();
    }
    if (is_same(command, "VERSION")) {
        return print_versions();
    }
    bool is_status = is_same(command, "STATUS");

    struct text target = {target_bytes, sizeof target_bytes, 0, false};
    bool is_ipam = count > 0 && is_same(base_name(arguments[0]), "weave-ipam");
    append(&target, is_ipam ? "/weave-ipam?" : "/weave-net?");
    for (size_t i = 0; i < sizeof FORWARDED / sizeof *FORWARDED; i++) {
        append(&target, i == 0 ? "" : "&");
        append(&target, FORWARDED[i]);
        append(&target, "=");
        append_encoded(&target, variable_or_empty(environment, FORWARDED[i]));
    }
    if (target.is_cut) {
        return fail(BAD_ENVIRONMENT, "the CNI_ variables are too long: want 3000 bytes at most");
    }

    struct answer response = is_same(command, "DEL")
            ? forward_deletion(&target)
            : forward(&target, is_status ? STATUS_RETRY_MILLIS : RETRY_MILLIS);
    switch (response.status) {
        case STDIN_UNREADABLE:
            return fail(IO_FAILURE, "cannot read the configuration from stdin");
        case STDIN_TOO_LONG:
            return fail(IO_FAILURE, "the configuration on stdin is too long: want 1 MiB at most");
        case NOT_ROOT:
            return fail(
                    is_status ? NOT_AVAILABLE : IO_FAILURE,
                    "permission denied for " PLUGIN_SOCKET ": run the container runtime as root");
        case NO_RESPONSE:
            if (is_status && is_being_replaced()) {
                return 0;
            }
            return fail(
                    is_status ? NOT_AVAILABLE : TRY_AGAIN_LATER,
                    "weaved does not answer at " PLUGIN_SOCKET ": start it, or see `weave status`");
        default:
            write_all(STDOUT, response.body, response.length);
            return response.status == 200 ? 0 : FAILED;
    }
}
