/*
 * One queue of an interface by AF_XDP, and nothing but the loop: what a C program without a library
 * makes of the same sockets that weaved's xdp module has.
 *
 *     xdp_loop <task> <device> <queue> <map> <mode> <length> <processor> <seconds> <pages> <way>
 *              <buffers>
 *
 *     task       rxdrop: take frames and forget them; txonly: send frames of <length> bytes;
 *                l2fwd: send back what comes, with the two MAC addresses exchanged
 *     map        the id of the XSKMAP in which an XDP program looks the socket up; 0 for none
 *     mode       any, copy or zero-copy
 *     processor  the one it runs on
 *     pages      small or huge
 *     way        interrupts, or busy: the kernel works in our system calls
 *     buffers    single, or multi: a packet may span several chunks
 *
 * It writes one line: how many frames it moved, and in how many nanoseconds. Counting starts once
 * the link has carrier and the loop has run for a tenth of a second.
 *
 * With zero copy the NIC receives the host's own traffic into our chunks too, so every task keeps
 * the fill ring filled.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <linux/bpf.h>
#include <linux/if.h>
#include <linux/if_xdp.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Of Linux 6.6. */
#ifndef XDP_USE_SG
#define XDP_USE_SG (1 << 4)
#define XDP_PKT_CONTD (1 << 0)
#endif

enum {
    FRAME_SIZE = 4096,
    HEADROOM = 256,
    /* What is left after the headroom, as Intel's drivers round it down. */
    PIECE_MAX = 3072,
    RING_SIZE = 2048,
    /* A ring's worth each for sending, for a full RX ring and for the fill ring. */
    FRAMES = 3 * RING_SIZE,
    BATCH = 64,
    BIND_TRIES = 50,
    HUGE_PAGE_SIZE = 2 << 20,
    TRANSPARENT_PAGE_MAX = 32 << 20,
    BUSY_POLL_MICROS = 20,
    PAUSE_MICROS = 20000,
};

#define SETTLE_NANOS 100000000ULL
#define LINK_TIMEOUT_NANOS 60000000000ULL

/* A ring, seen from here: one of the two indices is ours. */
struct ring {
    uint32_t *producer;
    uint32_t *consumer;
    uint32_t *flags;
    void *slots;
    uint32_t ours;
    uint32_t theirs;
};

struct pool {
    uint64_t chunks[FRAMES];
    uint32_t count;
};

/* The chunks of txonly never enter the fill ring, which would overwrite their frame. */
static struct pool receiving, sending;
static int fd;
static char *memory;
static struct ring fill, completion, rx, tx;
static uint32_t unsent;
/* Drivers reset the link when a socket binds; ice returns ENETDOWN until it is back. */
static int settling = 1, link_down;
static int polls_busily;

static void fail(const char *what)
{
    fprintf(stderr, "xdp_loop: %s: %s\n", what, strerror(errno));
    exit(1);
}

static uint64_t now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000ULL + time.tv_nsec;
}

static struct ring ring(int option, uint64_t page, struct xdp_ring_offset *at, size_t slot)
{
    int size = RING_SIZE;
    if (setsockopt(fd, SOL_XDP, option, &size, sizeof size) < 0)
        fail("make a ring");
    char *base = mmap(NULL, at->desc + RING_SIZE * slot, PROT_READ | PROT_WRITE,
            MAP_SHARED | MAP_POPULATE, fd, page);
    if (base == MAP_FAILED)
        fail("map a ring");
    return (struct ring){.producer = (uint32_t *)(base + at->producer),
            .consumer = (uint32_t *)(base + at->consumer),
            .flags = (uint32_t *)(base + at->flags),
            .slots = base + at->desc};
}

/* How many slots may be filled, looking at the kernel's index only if need be. */
static uint32_t room(struct ring *ring, uint32_t wanted)
{
    uint32_t free = RING_SIZE - (ring->ours - ring->theirs);
    if (free < wanted) {
        ring->theirs = __atomic_load_n(ring->consumer, __ATOMIC_ACQUIRE);
        free = RING_SIZE - (ring->ours - ring->theirs);
    }
    return free < wanted ? free : wanted;
}

/* How many slots may be read, looking at the kernel's index only if there are none. */
static uint32_t available(struct ring *ring, uint32_t wanted)
{
    if (ring->theirs == ring->ours)
        ring->theirs = __atomic_load_n(ring->producer, __ATOMIC_ACQUIRE);
    uint32_t there = ring->theirs - ring->ours;
    return there < wanted ? there : wanted;
}

static void flush(struct ring *ring)
{
    __atomic_store_n(ring->producer, ring->ours, __ATOMIC_RELEASE);
}

static void release(struct ring *ring)
{
    __atomic_store_n(ring->consumer, ring->ours, __ATOMIC_RELEASE);
}

static int needs_wakeup(struct ring *ring)
{
    return __atomic_load_n(ring->flags, __ATOMIC_RELAXED) & XDP_RING_NEED_WAKEUP;
}

static struct xdp_desc *desc(struct ring *ring)
{
    return (struct xdp_desc *)ring->slots + (ring->ours++ & (RING_SIZE - 1));
}

static uint64_t *address(struct ring *ring)
{
    return (uint64_t *)ring->slots + (ring->ours++ & (RING_SIZE - 1));
}

static uint64_t take(struct pool *pool)
{
    return pool->chunks[--pool->count];
}

static void give(struct pool *pool, uint64_t address)
{
    pool->chunks[pool->count++] = address & -(uint64_t)FRAME_SIZE;
}

/* Limited so that a stalled TX ring leaves chunks to receive into. */
static uint32_t send_room(void)
{
    return room(&tx, RING_SIZE - unsent < BATCH ? RING_SIZE - unsent : BATCH);
}

static void refill(void)
{
    uint32_t count = room(&fill, receiving.count < BATCH ? receiving.count : BATCH);
    for (uint32_t i = 0; i < count; i++)
        *address(&fill) = take(&receiving);
    if (count > 0)
        flush(&fill);
    if (polls_busily || needs_wakeup(&fill))
        recvfrom(fd, NULL, 0, MSG_DONTWAIT, NULL, NULL);
}

static void complete(struct pool *into)
{
    uint32_t count = available(&completion, BATCH);
    for (uint32_t i = 0; i < count; i++)
        give(into, *address(&completion));
    if (count > 0)
        release(&completion);
    unsent -= count;
}

static void kick(void)
{
    link_down = 0;
    if (unsent == 0 || !needs_wakeup(&tx) || sendto(fd, NULL, 0, MSG_DONTWAIT, NULL, 0) >= 0)
        return;
    link_down = errno == ENETDOWN;
    if (errno != EAGAIN && errno != EBUSY && errno != ENOBUFS && !(link_down && settling))
        fail("send");
}

static uint32_t rxdrop(uint32_t length)
{
    (void)length;
    uint32_t count = available(&rx, BATCH), frames = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct xdp_desc *received = desc(&rx);
        give(&receiving, received->addr);
        frames += !(received->options & XDP_PKT_CONTD);
    }
    if (count > 0)
        release(&rx);
    refill();
    return frames;
}

static uint32_t txonly(uint32_t length)
{
    rxdrop(length);
    complete(&sending);
    uint32_t pieces = (length + PIECE_MAX - 1) / PIECE_MAX;
    uint32_t count = send_room() / pieces;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t left = length;
        for (; left > PIECE_MAX; left -= PIECE_MAX)
            *desc(&tx) = (struct xdp_desc){take(&sending) + HEADROOM, PIECE_MAX, XDP_PKT_CONTD};
        *desc(&tx) = (struct xdp_desc){take(&sending) + HEADROOM, left, 0};
    }
    if (count > 0)
        flush(&tx);
    unsent += count * pieces;
    kick();
    return count;
}

static uint32_t l2fwd(uint32_t length)
{
    static int is_continued;
    (void)length;
    complete(&receiving);
    refill();
    uint32_t count = available(&rx, send_room()), frames = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct xdp_desc received = *desc(&rx);
        if (!is_continued) {
            char *frame = memory + received.addr;
            char destination[6];
            memcpy(destination, frame, 6);
            memcpy(frame, frame + 6, 6);
            memcpy(frame + 6, destination, 6);
        }
        is_continued = received.options & XDP_PKT_CONTD;
        frames += !is_continued;
        *desc(&tx) = (struct xdp_desc){received.addr, received.len, is_continued};
    }
    if (count > 0) {
        release(&rx);
        flush(&tx);
    }
    unsent += count;
    kick();
    return frames;
}

static void fill_frames(uint32_t to_send)
{
    /* To everybody, from a local address, of a type that nobody takes. */
    static const unsigned char head[14] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
            0x02, 0, 0, 0, 0, 1, 0x88, 0xb5};
    for (uint64_t at = 0; at < (uint64_t)FRAMES * FRAME_SIZE; at += FRAME_SIZE) {
        memset(memory + at, 0, FRAME_SIZE);
        memcpy(memory + at + HEADROOM, head, sizeof head);
        give(sending.count < to_send ? &sending : &receiving, at);
    }
}

static void attach(const char *device, int queue, int flags)
{
    struct sockaddr_xdp address = {.sxdp_family = AF_XDP, .sxdp_flags = flags,
            .sxdp_ifindex = if_nametoindex(device), .sxdp_queue_id = queue};
    for (int i = 0; bind(fd, (struct sockaddr *)&address, sizeof address) < 0; i++) {
        /* The kernel lets go of a queue only a while after its socket was closed. */
        if (errno != EBUSY || i == BIND_TRIES)
            fail("bind");
        usleep(PAUSE_MICROS);
    }
}

static char *map_memory(size_t length, int huge)
{
    int protection = PROT_READ | PROT_WRITE, flags = MAP_PRIVATE | MAP_ANONYMOUS;
    int reserved = flags | MAP_POPULATE | MAP_HUGETLB;
    /* As in FrameMemory: reserved pages of 2 MB, then of the default size, then transparent ones. */
    char *at = huge ? mmap(NULL, length, protection, reserved | 21 << MAP_HUGE_SHIFT, -1, 0)
            : MAP_FAILED;
    if (huge && at == MAP_FAILED)
        at = mmap(NULL, length, protection, reserved, -1, 0);
    if (at != MAP_FAILED)
        return at;
    /* A transparent huge page is what one page table maps. */
    size_t page = sysconf(_SC_PAGESIZE), alignment = page / sizeof(void *) * page;
    if (alignment > TRANSPARENT_PAGE_MAX)
        alignment = HUGE_PAGE_SIZE;
    length = (length + alignment - 1) & -alignment;
    at = mmap(NULL, length + alignment, protection, flags, -1, 0);
    if (at == MAP_FAILED)
        fail("mmap");
    at = (char *)(((uintptr_t)at + alignment - 1) & -(uintptr_t)alignment);
    if (huge)
        madvise(at, length, MADV_HUGEPAGE);
    return at;
}

static void poll_busily(void)
{
    int on = 1, micros = BUSY_POLL_MICROS, budget = BATCH;
    if (setsockopt(fd, SOL_SOCKET, SO_PREFER_BUSY_POLL, &on, sizeof on) < 0
            || setsockopt(fd, SOL_SOCKET, SO_BUSY_POLL, &micros, sizeof micros) < 0
            || setsockopt(fd, SOL_SOCKET, SO_BUSY_POLL_BUDGET, &budget, sizeof budget) < 0)
        fail("poll busily");
    polls_busily = 1;
}

static void open_socket(int huge, int busy)
{
    size_t length = (size_t)FRAMES * FRAME_SIZE;
    struct xdp_umem_reg umem = {.len = length, .chunk_size = FRAME_SIZE};
    struct xdp_mmap_offsets at;
    socklen_t size = sizeof at;

    fd = socket(AF_XDP, SOCK_RAW | SOCK_CLOEXEC, 0);
    if (fd < 0)
        fail("socket");
    memory = map_memory(length, huge);
    umem.addr = (uintptr_t)memory;
    if (setsockopt(fd, SOL_XDP, XDP_UMEM_REG, &umem, sizeof umem) < 0)
        fail("register memory");
    if (getsockopt(fd, SOL_XDP, XDP_MMAP_OFFSETS, &at, &size) < 0)
        fail("ask for rings");
    fill = ring(XDP_UMEM_FILL_RING, XDP_UMEM_PGOFF_FILL_RING, &at.fr, sizeof(uint64_t));
    completion = ring(XDP_UMEM_COMPLETION_RING, XDP_UMEM_PGOFF_COMPLETION_RING, &at.cr,
            sizeof(uint64_t));
    rx = ring(XDP_RX_RING, XDP_PGOFF_RX_RING, &at.rx, sizeof(struct xdp_desc));
    tx = ring(XDP_TX_RING, XDP_PGOFF_TX_RING, &at.tx, sizeof(struct xdp_desc));
    if (busy)
        poll_busily();
}

static int has_carrier(const char *device)
{
    struct ifaddrs *all;
    int found = 0;
    if (getifaddrs(&all) < 0)
        fail("list the interfaces");
    for (struct ifaddrs *each = all; each; each = each->ifa_next)
        found |= !strcmp(each->ifa_name, device) && each->ifa_flags & IFF_LOWER_UP;
    freeifaddrs(all);
    return found;
}

static void await_carrier(const char *device)
{
    uint64_t deadline = now() + LINK_TIMEOUT_NANOS;
    while (!has_carrier(device)) {
        if (now() > deadline) {
            fprintf(stderr, "xdp_loop: %s has no carrier; check that it is up and connected\n",
                    device);
            exit(1);
        }
        usleep(PAUSE_MICROS);
    }
}

/* Has the program find this socket. */
static void enter(int map, int queue)
{
    union bpf_attr attributes = {0};
    attributes.map_id = map;
    int map_fd = syscall(SYS_bpf, BPF_MAP_GET_FD_BY_ID, &attributes, sizeof attributes);
    if (map_fd < 0)
        fail("open the map of sockets");
    memset(&attributes, 0, sizeof attributes);
    attributes.map_fd = map_fd;
    attributes.key = (uintptr_t)&queue;
    attributes.value = (uintptr_t)&fd;
    if (syscall(SYS_bpf, BPF_MAP_UPDATE_ELEM, &attributes, sizeof attributes) < 0)
        fail("enter the socket into the map");
    close(map_fd);
}

int main(int count, char **arguments)
{
    if (count != 12) {
        fprintf(stderr, "usage: %s <task> <device> <queue> <map> <mode> <length> <processor>"
                " <seconds> <pages> <way> <buffers>\n", arguments[0]);
        return 2;
    }
    uint32_t (*turn)(uint32_t) = !strcmp(arguments[1], "rxdrop") ? rxdrop
            : !strcmp(arguments[1], "txonly") ? txonly : l2fwd;
    int queue = atoi(arguments[3]), map = atoi(arguments[4]), processor = atoi(arguments[7]);
    uint32_t length = atoi(arguments[6]);
    int flags = XDP_USE_NEED_WAKEUP | (!strcmp(arguments[5], "copy") ? XDP_COPY
            : !strcmp(arguments[5], "zero-copy") ? XDP_ZEROCOPY : 0);
    if (!strcmp(arguments[11], "multi"))
        flags |= XDP_USE_SG;
    /* Otherwise it would keep the queue after weave-bench has been ended. */
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    cpu_set_t set;
    CPU_ZERO(&set);
    CPU_SET(processor, &set);
    if (sched_setaffinity(0, sizeof set, &set) < 0)
        fail("sched_setaffinity");
    open_socket(!strcmp(arguments[9], "huge"), !strcmp(arguments[10], "busy"));
    fill_frames(turn == txonly ? RING_SIZE : 0);
    for (int i = 0; i < RING_SIZE / BATCH; i++)
        refill();
    attach(arguments[2], queue, flags);
    if (map != 0)
        enter(map, queue);
    await_carrier(arguments[2]);

    uint64_t begin = now() + SETTLE_NANOS, time;
    while (now() < begin + (link_down ? LINK_TIMEOUT_NANOS : 0))
        turn(length);
    settling = 0;
    begin = now();
    uint64_t end = begin + (uint64_t)(atof(arguments[8]) * 1e9), moved = 0;
    do {
        moved += turn(length);
        time = now();
    } while (time < end);
    printf("%llu %llu\n", (unsigned long long)moved, (unsigned long long)(time - begin));
    return 0;
}
