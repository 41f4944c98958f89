/*
 * weave-net and weave-ipam, the CNI plugins. A runtime starts a new process for every call, so they only
 * forward the call to the daemon. If `ipam.type` names another plugin, weave-net also runs that one: the
 * daemon may be in a container, without the plugin's files and sockets.
 *
 *   runtime ── CNI_…, configuration on stdin ──▶ this ── POST /weave-net?CNI_… ──▶ weaved
 *           ◀── result on stdout, status 0 or 1 ──    ◀── 200 or an error ──
 *
 * Under the name loopback, the program is the plugin in loopback.c.
 */
#include "delegate.h"
#include "failure.h"
#include "json.h"
#include "kernel.h"
#include "loopback.h"
#include "plugin.h"
#include "versions.h"

/* The daemon writes it every 5 s while the socket is open. */
static const char HEARTBEAT[] = RUN_FOLDER "/cni-alive";

enum {
    /* Runtimes poll STATUS, so it need not wait for a whole restart. */
    STATUS_RETRY_MILLIS = 3000,

    /* The longest downtime of a daemon that is being replaced. */
    REPLACEMENT_SECONDS_MAX = 60,

    /* HTTP statuses. */
    OK = 200,
    ACCEPTED = 202
};

struct call {
    const char *command;
    char **environment;
    bool is_ipam;

    /* The path and the query of the request to the daemon. */
    struct text target;
    struct delegate delegate;
};

static const char *const FORWARDED[] = {
    "CNI_CONTAINERID", "CNI_NETNS", "CNI_IFNAME", "CNI_ARGS", "CNI_NETNS_OVERRIDE",
};

static const char *variable_or_empty(char **environment, const char *name) {
    const char *value = variable(environment, name);
    return value == 0 ? "" : value;
}

static bool is_status(const struct call *call) {
    return is_same(call->command, "STATUS");
}

static void build_target(struct call *call) {
    static char bytes[TARGET_MAX + DELEGATION_QUERY_MAX];
    struct text *target = &call->target;
    *target = (struct text){bytes, sizeof bytes, 0, false};
    append(target, call->is_ipam ? "/weave-ipam" : "/weave-net");
    append(target, "?CNI_COMMAND=");
    append_encoded(target, call->command);
    for (size_t i = 0; i < sizeof FORWARDED / sizeof *FORWARDED; i++) {
        append(target, "&");
        append(target, FORWARDED[i]);
        append(target, "=");
        append_encoded(target, variable_or_empty(call->environment, FORWARDED[i]));
    }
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

static struct answer call_daemon(const struct call *call) {
    return is_same(call->command, "DEL")
            ? forward_deletion(&call->target)
            : forward(&call->target, is_status(call) ? STATUS_RETRY_MILLIS : RETRY_MILLIS);
}

/* Prints the daemon's response, or why there is none. Returns the exit status. */
static int report_response(const struct call *call, struct answer response) {
    switch (response.status) {
        case STDIN_UNREADABLE:
            return fail(IO_FAILURE, "cannot read the configuration from stdin");
        case STDIN_TOO_LONG:
            return fail(IO_FAILURE, "the configuration on stdin is too long: want 1 MiB at most");
        case NOT_ROOT:
            return fail(
                    is_status(call) ? NOT_AVAILABLE : IO_FAILURE,
                    "permission denied for " PLUGIN_SOCKET ": run the container runtime as root");
        case NO_RESPONSE:
            if (is_status(call) && is_being_replaced()) {
                return 0;
            }
            return fail(
                    is_status(call) ? NOT_AVAILABLE : TRY_AGAIN_LATER,
                    "weaved does not answer at " PLUGIN_SOCKET ": start it, or see `weave status`");
        default:
            write_all(STDOUT, response.body, response.length);
            return response.status == OK ? 0 : FAILED;
    }
}

static int fail_missing_delegate(const struct call *call) {
    char bytes[MESSAGE_MAX];
    struct text message = {bytes, sizeof bytes - 1, 0, false};
    append(&message, "the IPAM plugin ");
    append(&message, call->delegate.name);
    append(&message, " is not installed: install it, or correct ipam.type; CNI_PATH=");
    append(&message, variable_or_empty(call->environment, "CNI_PATH"));
    bytes[message.length] = 0;
    return fail(is_status(call) ? NOT_AVAILABLE : BAD_CONFIGURATION, bytes);
}

/* Prints the delegate's own error object if it has written one. */
static int fail_as_delegate(const struct call *call, struct delegate_exit exit, struct span output) {
    static const char *const REASONS[] = {
        [DELEGATE_EXITED] = " printed no CNI error, and exited with status ",
        [DELEGATE_KILLED] = " was killed by signal ",
        [DELEGATE_NOT_STARTED] = " cannot be executed: errno ",
        [DELEGATE_OUTPUT_TOO_LONG] = " printed too much: the limit in bytes is ",
    };
    if (exit.outcome == DELEGATE_EXITED && json_member(output, "code").length > 0) {
        write_all(STDOUT, output.bytes, output.length);
        return FAILED;
    }
    char bytes[MESSAGE_MAX];
    struct text message = {bytes, sizeof bytes - 1, 0, false};
    append(&message, "the IPAM plugin ");
    append(&message, call->delegate.path);
    append(&message, REASONS[exit.outcome]);
    append_number(
            &message, exit.outcome == DELEGATE_OUTPUT_TOO_LONG ? IPAM_RESULT_MAX : (unsigned long)exit.number);
    bytes[message.length] = 0;
    return fail(is_status(call) ? NOT_AVAILABLE : IO_FAILURE, bytes);
}

/*
 * Returns whether the delegate succeeded; `result` is valid until the next call.
 * A runtime reads one error only, so a failure is printed only if it `is_first_error`.
 */
static bool call_delegate(const struct call *call, bool is_first_error, struct span *result) {
    static char bytes[IPAM_RESULT_MAX];
    struct text output = {bytes, sizeof bytes, 0, false};
    struct delegate_exit exit = run_delegate(&call->delegate, call->command, standard_input(), &output);
    *result = (struct span){output.bytes, output.length};
    bool has_succeeded = exit.outcome == DELEGATE_EXITED && exit.number == 0;
    if (!has_succeeded && is_first_error) {
        fail_as_delegate(call, exit, *result);
    }
    return has_succeeded;
}

/* Removes the interface and releases the addresses of an ADD that has printed its error. */
static void undo_add(struct call *call) {
    call->command = "DEL";
    build_target(call);
    forward_deletion(&call->target);
    struct span ignored;
    call_delegate(call, false, &ignored);
}

/* The daemon creates the interface first, because a delegate such as dhcp uses it; see Delegation.java. */
static int add_with_delegate(struct call *call) {
    if (!find_delegate(&call->delegate)) {
        return fail_missing_delegate(call);
    }
    append(&call->target, "&delegate=");
    append_encoded(&call->target, call->delegate.name);
    struct answer prepared = call_daemon(call);
    if (prepared.status != ACCEPTED) {
        return report_response(call, prepared);
    }
    struct span result;
    if (call_delegate(call, true, &result)) {
        append(&call->target, "&result-length=");
        append_number(&call->target, result.length);
        if (report_response(call, forward_with(&call->target, result, RETRY_MILLIS)) == 0) {
            return 0;
        }
    }
    undo_add(call);
    return FAILED;
}

/* DEL, CHECK, GC and STATUS. The daemon is first, so that an address is unused when it is released. */
static int forward_to_both(struct call *call) {
    int status = report_response(call, call_daemon(call));
    /* GC continues after errors, to release as much as it can. */
    if (status != 0 && !is_same(call->command, "GC")) {
        return status;
    }
    if (!find_delegate(&call->delegate)) {
        return status != 0 ? status : fail_missing_delegate(call);
    }
    struct span ignored;
    return call_delegate(call, status == 0, &ignored) ? status : FAILED;
}

int run(int count, char **arguments, char **environment) {
    static struct call call;
    call.command = variable_or_empty(environment, "CNI_COMMAND");
    if (*call.command == 0) {
        return print_usage();
    }
    if (is_same(call.command, "VERSION")) {
        return print_versions();
    }
    const char *program = count > 0 ? base_name(arguments[0]) : "";
    if (is_same(program, "loopback")) {
        return run_loopback(call.command, variable_or_empty(environment, "CNI_NETNS"));
    }
    call.environment = environment;
    call.delegate.environment = environment;
    call.is_ipam = is_same(program, "weave-ipam");
    build_target(&call);
    if (call.target.length > TARGET_MAX) {
        return fail(BAD_ENVIRONMENT, "the CNI_ variables are too long: want 3000 bytes at most");
    }
    /* A plugin that delegated to itself would recurse without end. */
    if (call.is_ipam || !read_delegate_name(standard_input(), &call.delegate)
            || is_same(call.delegate.name, program)) {
        return report_response(&call, call_daemon(&call));
    }
    return is_same(call.command, "ADD") ? add_with_delegate(&call) : forward_to_both(&call);
}
