/* Exits with 0 if the kernel has the feature that the argument names: bpf, bpf-loop, tcx or af-xdp. */
#define _GNU_SOURCE
#include <linux/bpf.h>
#include <stdint.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/* Older headers lack these. */
enum { FAMILY_XDP = 44, ATTACH_TCX_INGRESS = 46, HELPER_LOOP = 181, LOOPBACK_INDEX = 1 };

/* The kernel writes into newer fields without asking how long the structure is. */
static union {
    union bpf_attr fields;
    char room[256];
} attributes;

static char verifier_log[4096];

static int bpf(int command)
{
    return syscall(SYS_bpf, command, &attributes, sizeof attributes.fields) >= 0;
}

/* Loads a program for tc that calls this helper. */
static int loads(int helper)
{
    struct bpf_insn program[] = {
        {.code = BPF_JMP | BPF_CALL, .imm = helper},
        {.code = BPF_JMP | BPF_EXIT},
    };
    attributes.fields.prog_type = BPF_PROG_TYPE_SCHED_CLS;
    attributes.fields.insns = (uintptr_t)program;
    attributes.fields.insn_cnt = 2;
    attributes.fields.license = (uintptr_t)"";
    attributes.fields.log_level = 1;
    attributes.fields.log_buf = (uintptr_t)verifier_log;
    attributes.fields.log_size = sizeof verifier_log;
    return bpf(BPF_PROG_LOAD);
}

/* The verifier gets as far as the missing arguments only if it knows the helper. */
static int has_loop(void)
{
    return !loads(HELPER_LOOP) && strstr(verifier_log, "call bpf_loop") != NULL;
}

static int has_tcx(void)
{
    attributes.fields.query.target_fd = LOOPBACK_INDEX;
    attributes.fields.query.attach_type = ATTACH_TCX_INGRESS;
    return bpf(BPF_PROG_QUERY);
}

static int has_xdp_sockets(void)
{
    int fd = socket(FAMILY_XDP, SOCK_RAW, 0);
    return fd >= 0 && close(fd) == 0;
}

int main(int count, char **arguments)
{
    const char *feature = count == 2 ? arguments[1] : "";
    if (strcmp(feature, "bpf") == 0) return !loads(BPF_FUNC_get_prandom_u32);
    if (strcmp(feature, "bpf-loop") == 0) return !has_loop();
    if (strcmp(feature, "tcx") == 0) return !has_tcx();
    if (strcmp(feature, "af-xdp") == 0) return !has_xdp_sockets();
    return 2;
}
