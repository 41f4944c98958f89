/* Program start and exit, clocks, and file I/O. */
#include "kernel.h"

enum { INTERRUPTED = -4, REAL_TIME = 0, MONOTONIC = 1 };

struct kernel_time {
    int64_t seconds;
    int64_t nanos;
};

/* The stack of a new process: argument count, arguments, NULL, environment, NULL; see execve(2). */
#if defined(__x86_64__)
__asm__(".globl _start\n_start:\n  xor %ebp, %ebp\n  mov %rsp, %rdi\n  and $-16, %rsp\n  call begin\n");
#else
__asm__(".globl _start\n_start:\n  mov x29, #0\n  mov x0, sp\n  bl begin\n");
#endif

__attribute__((noreturn, used)) void begin(long *stack) {
    int count = (int)stack[0];
    char **arguments = (char **)(stack + 1);
    end(run(count, arguments, arguments + count + 1));
}

void end(int status) {
    for (;;) {
        kernel_call(CALL_EXIT_GROUP, status, 0, 0, 0, 0);
    }
}

const char *variable(char **environment, const char *name) {
    for (; *environment != 0; environment++) {
        const char *rest = *environment;
        const char *wanted = name;
        while (*wanted != 0 && *rest == *wanted) {
            rest++;
            wanted++;
        }
        if (*wanted == 0 && *rest == '=') {
            return rest + 1;
        }
    }
    return 0;
}

int64_t now_millis(void) {
    struct kernel_time now = {0, 0};
    kernel_call(CALL_CLOCK_GETTIME, MONOTONIC, (long)&now, 0, 0, 0);
    return now.seconds * 1000 + now.nanos / 1000000;
}

void sleep_millis(int millis) {
    struct kernel_time time = {millis / 1000, millis % 1000 * 1000000L};
    kernel_call(CALL_NANOSLEEP, (long)&time, 0, 0, 0, 0);
}

int64_t seconds_since_written(const char *path) {
    enum { TIME_OF_WRITING = 0x40, ITS_SECONDS = 112 / 8 };
    uint64_t found[256 / 8] = {0}; /* a struct statx */
    long refused = kernel_call(CALL_STATX, HERE, (long)path, 0, TIME_OF_WRITING, (long)found);
    if (refused < 0) {
        return refused;
    }
    struct kernel_time now = {0, 0};
    kernel_call(CALL_CLOCK_GETTIME, REAL_TIME, (long)&now, 0, 0, 0);
    return now.seconds - (int64_t)found[ITS_SECONDS];
}

bool is_regular_file(const char *path) {
    enum { TYPE = 1, ITS_MODE = 28 / 2, TYPE_MASK = 0170000, REGULAR = 0100000 };
    uint16_t found[256 / 2] = {0}; /* a struct statx */
    return kernel_call(CALL_STATX, HERE, (long)path, 0, TYPE, (long)found) == 0
            && (found[ITS_MODE] & TYPE_MASK) == REGULAR;
}

uint64_t inode_of(const char *path) {
    enum { INODE = 0x100, ITS_NUMBER = 32 / 8 };
    uint64_t found[256 / 8] = {0}; /* a struct statx */
    return kernel_call(CALL_STATX, HERE, (long)path, 0, INODE, (long)found) == 0 ? found[ITS_NUMBER] : 0;
}

long write_all(int file, const char *bytes, size_t length) {
    size_t written = 0;
    while (written < length) {
        long more = kernel_call(
                CALL_WRITE, file, (long)(bytes + written), (long)(length - written), 0, 0);
        if (more < 0 && more != INTERRUPTED) {
            return more;
        }
        written += more > 0 ? (size_t)more : 0;
    }
    return (long)written;
}

long read_all(int file, char *into, size_t room) {
    size_t length = 0;
    while (length < room) {
        long more = kernel_call(CALL_READ, file, (long)(into + length), (long)(room - length), 0, 0);
        if (more == 0) {
            return (long)length;
        }
        if (more < 0 && more != INTERRUPTED) {
            return more;
        }
        length += more > 0 ? (size_t)more : 0;
    }
    char beyond;
    return (long)length + (kernel_call(CALL_READ, file, (long)&beyond, 1, 0, 0) > 0 ? 1 : 0);
}

/* The compiler may turn loops and assignments into calls of these. */
void *memcpy(void *restrict to, const void *restrict from, size_t length) {
    char *target = to;
    for (const char *source = from; length > 0; length--) {
        *target++ = *source++;
    }
    return to;
}

void *memset(void *to, int value, size_t length) {
    for (char *target = to; length > 0; length--) {
        *target++ = (char)value;
    }
    return to;
}
