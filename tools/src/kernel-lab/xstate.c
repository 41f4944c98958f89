/*
 * Preloaded into user-mode Linux 6.1, which restores a process's FPU state from a buffer that ends
 * after AVX-512. The host kernel refuses anything shorter than its whole XSAVE area, so on a CPU
 * with AMX the first process dies. This pads the buffer; the host ignores the excess.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <linux/ptrace.h>
#include <string.h>
#include <sys/types.h>
#include <sys/uio.h>

static long (*libc_ptrace)(int request, ...);

/* Not on the stack, which is a small kernel stack. Only one thread traces. */
static char padded[1 << 15];

__attribute__((constructor)) static void find_ptrace(void) {
    *(void **)&libc_ptrace = dlsym(RTLD_NEXT, "ptrace");
}

long ptrace(int request, pid_t pid, unsigned long address, void *data) {
    const struct iovec *given = data;
    if (request != PTRACE_SETREGSET || (unsigned)address != NT_X86_XSTATE
        || given->iov_len >= sizeof padded) {
        return libc_ptrace(request, pid, address, data);
    }
    struct iovec whole = {padded, sizeof padded};
    memcpy(padded, given->iov_base, given->iov_len);
    return libc_ptrace(request, pid, address, &whole);
}
