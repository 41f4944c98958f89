#include "delegate.h"

#include "json.h"
#include "kernel.h"
#include "plugin.h"
#include "versions.h"

enum {
    INTERRUPTED = -4,
    CHILD_SIGNAL = 17,
    MEMORY_FILE_CLOSE_ON_EXEC = 1,
    PIPE_CLOSE_ON_EXEC = 02000000,
    SIGNAL_MASK = 0x7f
};

/* Keep this the same as PLUGIN_NAME in Delegation.java. */
static bool is_name_character(char c, bool is_first) {
    bool is_alphanumeric = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    return is_alphanumeric || (!is_first && (c == '-' || c == '_' || c == '.' || c == '+'));
}

bool read_delegate_name(struct span configuration, struct delegate *delegate) {
    struct span type = json_string(json_member(json_member(configuration, "ipam"), "type"));
    if (type.length == 0 || type.length > DELEGATE_NAME_MAX || span_is(type, "weave-ipam")) {
        return false;
    }
    for (size_t i = 0; i < type.length; i++) {
        if (!is_name_character(type.bytes[i], i == 0)) {
            return false;
        }
        delegate->name[i] = type.bytes[i];
    }
    delegate->name[type.length] = 0;
    return true;
}

bool find_delegate(struct delegate *delegate) {
    const char *folders = variable(delegate->environment, "CNI_PATH");
    while (folders != 0 && *folders != 0) {
        size_t length = 0;
        while (folders[length] != 0 && folders[length] != ':') {
            length++;
        }
        struct text path = {delegate->path, DELEGATE_PATH_MAX, 0, false};
        append_bytes(&path, folders, length);
        append(&path, "/");
        append(&path, delegate->name);
        delegate->path[path.length] = 0;
        if (length > 0 && !path.is_cut && is_regular_file(delegate->path)) {
            return true;
        }
        folders += folders[length] == 0 ? length : length + 1;
    }
    return false;
}

static void close_file(long file) {
    kernel_call(CALL_CLOSE, file, 0, 0, 0, 0);
}

static void rewind_file(long file) {
    kernel_call(CALL_LSEEK, file, 0, 0, 0, 0);
}

/* In the child. Returns only on an error. */
static long execute(const struct delegate *delegate, const char *command, long input, long output) {
    char bytes[40] = {0};
    struct text assignment = {bytes, sizeof bytes - 1, 0, false};
    append(&assignment, "CNI_COMMAND=");
    append(&assignment, command);
    for (char **entry = delegate->environment; *entry != 0; entry++) {
        *entry = begins_with(*entry, "CNI_COMMAND=") ? bytes : *entry;
    }
    const char *arguments[] = {delegate->path, 0};
    long error = kernel_call(CALL_DUP3, input, STDIN, 0, 0, 0);
    error = error < 0 ? error : kernel_call(CALL_DUP3, output, STDOUT, 0, 0, 0);
    if (error < 0) {
        return error;
    }
    return kernel_call(CALL_EXECVE, (long)delegate->path, (long)arguments, (long)delegate->environment, 0, 0);
}

static struct delegate_exit not_started(long error) {
    return (struct delegate_exit){DELEGATE_NOT_STARTED, (int)-error};
}

static struct delegate_exit await_exit(long child) {
    int status = 0;
    long result;
    do {
        result = kernel_call(CALL_WAIT4, child, (long)&status, 0, 0, 0);
    } while (result == INTERRUPTED);
    if (result < 0) {
        return not_started(result);
    }
    return (status & SIGNAL_MASK) == 0
            ? (struct delegate_exit){DELEGATE_EXITED, status >> 8}
            : (struct delegate_exit){DELEGATE_KILLED, status & SIGNAL_MASK};
}

/* The child reports a failed execve(2) through a pipe, which a successful one closes. */
static struct delegate_exit run_child(
        const struct delegate *delegate, const char *command, long input, long output) {
    int errors[2] = {-1, -1};
    long error = kernel_call(CALL_PIPE2, (long)errors, PIPE_CLOSE_ON_EXEC, 0, 0, 0);
    if (error < 0) {
        return not_started(error);
    }
    long child = kernel_call(CALL_CLONE, CHILD_SIGNAL, 0, 0, 0, 0);
    if (child == 0) {
        error = execute(delegate, command, input, output);
        write_all(errors[1], (const char *)&error, sizeof error);
        end(1);
    }
    close_file(errors[1]);
    read_all(errors[0], (char *)&error, sizeof error);
    close_file(errors[0]);
    struct delegate_exit exit = child < 0 ? not_started(child) : await_exit(child);
    return error < 0 ? not_started(error) : exit;
}

/* Memory files instead of pipes: neither side blocks, whatever the delegate reads or leaves running. */
static struct delegate_exit run_with_files(
        const struct delegate *delegate, const char *command, struct span input, struct text *output) {
    long in = kernel_call(CALL_MEMFD_CREATE, (long)"stdin", MEMORY_FILE_CLOSE_ON_EXEC, 0, 0, 0);
    long out = kernel_call(CALL_MEMFD_CREATE, (long)"stdout", MEMORY_FILE_CLOSE_ON_EXEC, 0, 0, 0);
    long error = in < 0 ? in : out < 0 ? out : write_all((int)in, input.bytes, input.length);
    rewind_file(in);
    struct delegate_exit exit = error < 0 ? not_started(error) : run_child(delegate, command, in, out);
    rewind_file(out);
    long length = read_all((int)out, output->bytes, output->room);
    close_file(in);
    close_file(out);
    bool is_too_long = length > (long)output->room;
    output->length = length < 0 || is_too_long ? 0 : (size_t)length;
    return is_too_long ? (struct delegate_exit){DELEGATE_OUTPUT_TOO_LONG, 0} : exit;
}

struct delegate_exit run_delegate(
        const struct delegate *delegate, const char *command, struct span configuration, struct text *output) {
    static char bytes[STDIN_MAX];
    struct text input = {bytes, sizeof bytes, 0, false};
    append_bytes(&input, configuration.bytes, configuration.length);
    /* A delegate that fails here gets the configuration unchanged. */
    run_with_files(delegate, "VERSION", configuration, output);
    if (!lower_version(&input, (struct span){output->bytes, output->length}, command)) {
        output->length = 0;
        return (struct delegate_exit){DELEGATE_EXITED, 0};
    }
    return run_with_files(delegate, command, (struct span){input.bytes, input.length}, output);
}
