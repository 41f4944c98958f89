/*
 * The system calls that these programs need. Without a C library they run on any host, and need only a
 * compiler to build. Errors are returned as -errno.
 */
#ifndef KERNEL_H
#define KERNEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#if defined(__x86_64__)
enum {
    CALL_READ = 0, CALL_WRITE = 1, CALL_CLOSE = 3, CALL_SIGACTION = 13, CALL_NANOSLEEP = 35,
    CALL_GETPID = 39, CALL_SOCKET = 41, CALL_CONNECT = 42, CALL_SETSOCKOPT = 54, CALL_EXECVE = 59,
    CALL_CLOCK_GETTIME = 228, CALL_EXIT_GROUP = 231, CALL_OPENAT = 257, CALL_MKDIRAT = 258,
    CALL_UNLINKAT = 263, CALL_RENAMEAT = 264, CALL_ACCESSAT = 269, CALL_STATX = 332,
    CALL_LSEEK = 8, CALL_CLONE = 56, CALL_WAIT4 = 61, CALL_DUP3 = 292, CALL_PIPE2 = 293,
    CALL_MEMFD_CREATE = 319, CALL_IOCTL = 16, CALL_BIND = 49, CALL_SETNS = 308
};

static inline long kernel_call(long number, long a, long b, long c, long d, long e) {
    register long fourth __asm__("r10") = d;
    register long fifth __asm__("r8") = e;
    long result;
    __asm__ volatile("syscall"
                     : "=a"(result)
                     : "a"(number), "D"(a), "S"(b), "d"(c), "r"(fourth), "r"(fifth)
                     : "rcx", "r11", "memory");
    return result;
}
#elif defined(__aarch64__)
enum {
    CALL_MKDIRAT = 34, CALL_UNLINKAT = 35, CALL_RENAMEAT = 38, CALL_ACCESSAT = 48, CALL_OPENAT = 56,
    CALL_CLOSE = 57, CALL_READ = 63, CALL_WRITE = 64, CALL_EXIT_GROUP = 94, CALL_NANOSLEEP = 101,
    CALL_CLOCK_GETTIME = 113, CALL_SIGACTION = 134, CALL_GETPID = 172, CALL_SOCKET = 198,
    CALL_CONNECT = 203, CALL_SETSOCKOPT = 208, CALL_EXECVE = 221, CALL_STATX = 291,
    CALL_DUP3 = 24, CALL_PIPE2 = 59, CALL_LSEEK = 62, CALL_CLONE = 220, CALL_WAIT4 = 260,
    CALL_MEMFD_CREATE = 279, CALL_IOCTL = 29, CALL_BIND = 200, CALL_SETNS = 268
};

static inline long kernel_call(long number, long a, long b, long c, long d, long e) {
    register long call __asm__("x8") = number;
    register long first __asm__("x0") = a;
    register long second __asm__("x1") = b;
    register long third __asm__("x2") = c;
    register long fourth __asm__("x3") = d;
    register long fifth __asm__("x4") = e;
    __asm__ volatile("svc 0"
                     : "+r"(first)
                     : "r"(call), "r"(second), "r"(third), "r"(fourth), "r"(fifth)
                     : "memory");
    return first;
}
#else
#error "no system calls are known for this processor"
#endif

enum { STDIN = 0, STDOUT = 1, STDERR = 2 };

/* AT_FDCWD */
enum { HERE = -100 };

/* The entry point, in place of main. Returns the exit status. */
int run(int count, char **arguments, char **environment);

/* The monotonic clock. */
int64_t now_millis(void);

void sleep_millis(int millis);

/* The age of a file's last modification; negative if it does not exist. */
int64_t seconds_since_written(const char *path);

/* Follows symbolic links. */
bool is_regular_file(const char *path);

/* Follows symbolic links; 0 if that fails. */
uint64_t inode_of(const char *path);

/* Exits immediately. */
__attribute__((noreturn)) void end(int status);

/* An environment variable; 0 if it is not set. */
const char *variable(char **environment, const char *name);

/* Writes all bytes, or returns an error. */
long write_all(int file, const char *bytes, size_t length);

/*
 * Reads until end of file.
 * Returns the length, which exceeds `room` if the input does not fit, or an error.
 */
long read_all(int file, char *into, size_t room);

#endif
