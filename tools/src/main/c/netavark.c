/*
 * weave, the plugin for netavark, Podman's network backend. It only forwards the call to the daemon.
 *
 *   Podman ── create, JSON on stdin ───────────────▶ this ── POST /netavark/create ──▶ weaved
 *   netavark ── setup NETNS or teardown NETNS, JSON ─▶ this ── POST /netavark/setup?netns=… ──▶
 *            ◀── JSON on stdout, status 0 or 1 ──
 *
 * Lines of a response that precede its JSON object are warnings for the user, and go to stderr.
 */
#include "kernel.h"
#include "plugin.h"

enum { FAILED = 1 };

static char target_bytes[TARGET_MAX];

static void print(const char *text) {
    write_all(STDOUT, text, length_of(text));
}

static int fail(const char *message) {
    print("{\"error\":\"");
    print(message);
    print("\"}\n");
    return FAILED;
}

static void print_response(struct answer response) {
    size_t json = 0;
    while (json < response.length
            && (response.body[json] != '{' || (json > 0 && response.body[json - 1] != '\n'))) {
        json++;
    }
    write_all(STDERR, response.body, json);
    write_all(STDOUT, response.body + json, response.length - json);
}

/* For `weave setup-cni`, whose network needs no validation, and which may run before the daemon. */
static int echo_network(void) {
    static char network[1 << 16];
    long length = read_all(STDIN, network, sizeof network);
    if (length < 0 || (size_t)length > sizeof network) {
        return fail("cannot read the network from stdin");
    }
    write_all(STDOUT, network, (size_t)length);
    return 0;
}

int run(int count, char **arguments, char **environment) {
    const char *command = count > 1 ? arguments[1] : "";
    if (is_same(command, "info")) {
        print("{\"version\":\"1.0.0\",\"api_version\":\"1.0.0\",\"daemon\":\"weaved\"}\n");
        return 0;
    }
    if (is_same(command, "create") && variable(environment, "WEAVE_NETWORK_IS_VALID") != 0) {
        return echo_network();
    }
    bool is_teardown = is_same(command, "teardown");
    if (!is_teardown && !is_same(command, "create") && !(is_same(command, "setup") && count > 2)) {
        return fail("this is weaved's netavark plugin: want create, setup NETNS, teardown NETNS or info");
    }

    struct text target = {target_bytes, sizeof target_bytes, 0, false};
    append(&target, "/netavark/");
    append(&target, command);
    if (count > 2 && !is_teardown) {
        append(&target, "?netns=");
        append_encoded(&target, arguments[2]);
    }
    if (target.is_cut) {
        return fail("the path of the network namespace is too long: want 3000 bytes at most");
    }

    struct answer response = is_teardown ? forward_deletion(&target) : forward(&target, RETRY_MILLIS);
    switch (response.status) {
        case STDIN_UNREADABLE:
            return fail("cannot read the configuration from stdin");
        case STDIN_TOO_LONG:
            return fail("the configuration on stdin is too long: want 1 MiB at most");
        case NOT_ROOT:
            return fail("permission denied for " PLUGIN_SOCKET ": rootless Podman is not supported,"
                        " run it as root");
        case NO_RESPONSE:
            return fail("weaved does not answer at " PLUGIN_SOCKET ": start it, or see `weave status`");
        default:
            print_response(response);
            return response.status == 200 ? 0 : FAILED;
    }
}
