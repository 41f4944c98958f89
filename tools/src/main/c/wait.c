/*
 * weavewait, the entrypoint of containers created through the Docker proxy. It executes the
 * container's own command once the container is attached:
 *
 *   Docker ── starts ──▶ /w/w PROGRAM ARGUMENT… ── waits for ethwe ── execve(2) ──▶ PROGRAM ARGUMENT…
 *
 * With -s before PROGRAM, as for `docker exec`, the wait has a timeout. It must not depend on
 * anything in the container's image.
 */
#include "kernel.h"
#include "text.h"

static const char INTERFACE[] = "ethwe";

/* The daemon sets this interface alias once DNS names, routes and /etc/hosts are ready. */
static const char MARK[] = "weave";

/* The search path if the container has no PATH. */
static const char PATH_DEFAULT[] =
        "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

enum {
    PATH_MAX = 4096,

    /* Another tool may have attached the container without setting the alias. */
    UNMARKED_MILLIS = 2000,
    EXPLAINED_AFTER_MILLIS = 30000,
    EXEC_TIMEOUT_MILLIS = 20000,

    /* The wait usually takes a few 100 ms, but one of hours must not use noticeable CPU. */
    FIRST_PAUSE_MILLIS = 5,
    PAUSE_MILLIS_MAX = 100,

    NOT_PERMITTED = -1, NO_FILE = -2, TOO_MANY_ARGUMENTS = -7, NOT_EXECUTABLE = -8,
    NO_ACCESS = -13, NO_FOLDER = -20, FILE_BUSY = -26, LINK_LOOP = -40,
    CANNOT_RUN = 126, NOT_FOUND = 127
};

/* See rtnetlink(7): a request for an interface by name, and the response. */
enum {
    NETLINK = 16, RAW = 3, WITHOUT_WAITING = 04000, CLOSED_BY_EXECVE = 02000000, ROUTING = 0,
    GET_LINK = 18, NEW_LINK = 16, REQUEST = 1, NAME = 3, ALIAS = 20, IS_UP = 1, RESPONSE_MAX = 32768
};

struct link_message {
    uint32_t length;
    uint16_t type;
    uint16_t flags;
    uint32_t sequence;
    uint32_t port;
    uint8_t family;
    uint8_t padding;
    uint16_t hardware;
    int32_t index;
    uint32_t link_flags;
    uint32_t change;
};

struct attribute {
    uint16_t length;
    uint16_t type;
};

struct request {
    struct link_message head;
    struct attribute name;
    char value[8];
};

enum presence { ABSENT, UP, READY };

static uint32_t response[RESPONSE_MAX / 4];

static bool is_marked(const char *from, const char *end) {
    while (from + sizeof(struct attribute) <= end) {
        const struct attribute *one = (const struct attribute *)from;
        if (one->length < sizeof *one) {
            return false;
        }
        if (one->type == ALIAS) {
            return is_same(from + sizeof *one, MARK);
        }
        from += (one->length + 3u) & ~3u;
    }
    return false;
}

static enum presence query_interface(long socket) {
    struct request request = {
        {sizeof request, GET_LINK, REQUEST, 1, 0, 0, 0, 0, 0, 0, 0},
        {sizeof request.name + sizeof INTERFACE, NAME},
        {0},
    };
    for (size_t i = 0; i < sizeof INTERFACE; i++) {
        request.value[i] = INTERFACE[i];
    }
    write_all((int)socket, (const char *)&request, sizeof request);
    long length = kernel_call(CALL_READ, socket, (long)response, sizeof response - 1, 0, 0);
    const struct link_message *link = (const struct link_message *)response;
    if (length < (long)sizeof *link || link->type != NEW_LINK || !(link->link_flags & IS_UP)) {
        return ABSENT;
    }
    const char *attributes = (const char *)(link + 1);
    return is_marked(attributes, (const char *)response + length) ? READY : UP;
}

/* Writes one line to stderr; the last part is 0. */
static void print_error(const char *const *parts) {
    static char bytes[3 * PATH_MAX];
    struct text line = {bytes, sizeof bytes - 1, 0, false};
    for (; *parts != 0; parts++) {
        append(&line, *parts);
    }
    bytes[line.length++] = '\n';
    write_all(STDERR, line.bytes, line.length);
}

#define PRINT_ERROR(...) print_error((const char *const[]){__VA_ARGS__, 0})

static void await_interface(bool is_exec) {
    long socket = kernel_call(
            CALL_SOCKET, NETLINK, RAW | WITHOUT_WAITING | CLOSED_BY_EXECVE, ROUTING, 0, 0);
    if (socket < 0) {
        PRINT_ERROR("weave: not waiting for the network: cannot open a netlink socket");
        return;
    }
    int64_t begun = now_millis();
    int64_t up_since = -1;
    bool is_explained = is_exec;
    int pause = FIRST_PAUSE_MILLIS;
    for (;;) {
        enum presence presence = query_interface(socket);
        int64_t now = now_millis();
        up_since = presence == ABSENT ? -1 : up_since < 0 ? now : up_since;
        if (presence == READY || (presence == UP && now - up_since >= UNMARKED_MILLIS)
            || (is_exec && now - begun >= EXEC_TIMEOUT_MILLIS)) {
            break;
        }
        if (!is_explained && now - begun >= EXPLAINED_AFTER_MILLIS) {
            is_explained = true;
            PRINT_ERROR("weave: waiting for the network: does weaved run on this host,"
                        " with --proxy?");
        }
        sleep_millis(pause);
        if (now - begun >= EXPLAINED_AFTER_MILLIS && pause < PAUSE_MILLIS_MAX) {
            pause *= 2;
        }
    }
    kernel_call(CALL_CLOSE, socket, 0, 0, 0, 0);
}

static void end_by_signal(int signal) {
    end(128 + signal);
}

/*
 * The kernel drops signals for the first process of a container unless it handles them, and then
 * `docker stop` would take ten seconds. execve(2) resets the handlers.
 */
static void handle_termination_signals(void) {
    enum { HANG_UP = 1, INTERRUPT = 2, QUIT = 3, TERMINATE = 15, RETURNS_BY = 0x04000000 };
    static const int signals[] = {HANG_UP, INTERRUPT, QUIT, TERMINATE};
    struct {
        void (*handler)(int);
        unsigned long flags;
        void (*restorer)(int);
        uint64_t mask;
    } wanted = {end_by_signal, RETURNS_BY, end_by_signal, 0}, before;
    for (size_t i = 0; i < sizeof signals / sizeof *signals; i++) {
        kernel_call(CALL_SIGACTION, signals[i], 0, (long)&before, sizeof before.mask, 0);
        if (before.handler == 0) {
            kernel_call(CALL_SIGACTION, signals[i], (long)&wanted, 0, sizeof wanted.mask, 0);
        }
    }
}

static bool has_slash(const char *name) {
    while (*name != 0 && *name != '/') {
        name++;
    }
    return *name != 0;
}

static const char *error_text(long error) {
    switch (error) {
        case NOT_PERMITTED: return "operation not permitted";
        case NO_FILE: return "no such file or directory";
        case TOO_MANY_ARGUMENTS: return "argument list too long";
        case NOT_EXECUTABLE: return "exec format error";
        case NO_ACCESS: return "permission denied";
        case NO_FOLDER: return "not a directory";
        case FILE_BUSY: return "text file busy";
        case LINK_LOOP: return "too many levels of symbolic links";
        default: return "cannot be executed";
    }
}

/*
 * Executes a file. Returns the error if the file is missing or not executable, and exits after any
 * other. All error messages are runc's, which Docker would show without this program.
 */
static long execute(const char *file, char **arguments, char **environment) {
    long error = kernel_call(CALL_EXECVE, (long)file, (long)arguments, (long)environment, 0, 0);
    bool lacks_interpreter =
            error == NO_FILE && kernel_call(CALL_ACCESSAT, HERE, (long)file, 0, 0, 0) == 0;
    if (!lacks_interpreter && (error == NO_FILE || error == NO_FOLDER || error == NO_ACCESS)) {
        return error;
    }
    PRINT_ERROR("exec ", file, ": ", error_text(error));
    end(CANNOT_RUN);
}

/* Executes the first executable file of that name in the path; returns if there is none. */
static void execute_from_path(const char *path, char **arguments, char **environment) {
    static char bytes[PATH_MAX];
    while (true) {
        struct text file = {bytes, sizeof bytes - 1, 0, false};
        size_t length = 0;
        while (path[length] != 0 && path[length] != ':') {
            length++;
        }
        append_bytes(&file, length == 0 ? "." : path, length == 0 ? 1 : length);
        append(&file, "/");
        append(&file, arguments[0]);
        bytes[file.length] = 0;
        if (!file.is_cut) {
            execute(bytes, arguments, environment);
        }
        if (path[length] == 0) {
            return;
        }
        path += length + 1;
    }
}

int run(int count, char **arguments, char **environment) {
    bool is_exec = count > 1 && is_same(arguments[1], "-s");
    char **program = arguments + (is_exec ? 2 : 1);
    if (program - arguments >= count) {
        PRINT_ERROR("weave: No command specified");
        return CANNOT_RUN;
    }
    handle_termination_signals();
    await_interface(is_exec);

    const char *name = program[0];
    if (!has_slash(name)) {
        const char *path = variable(environment, "PATH");
        execute_from_path(path == 0 ? PATH_DEFAULT : path, program, environment);
        PRINT_ERROR("exec: \"", name, "\": executable file not found in $PATH");
        return NOT_FOUND;
    }
    long error = execute(name, program, environment);
    if (error == NO_ACCESS) {
        PRINT_ERROR("exec: \"", name, "\": ", error_text(error));
        return CANNOT_RUN;
    }
    PRINT_ERROR("exec: \"", name, "\": stat ", name, ": ", error_text(error));
    return NOT_FOUND;
}
