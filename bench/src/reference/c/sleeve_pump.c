/*
 * Carries the Ethernet frames of a TAP to one other host in unencrypted sleeve datagrams: weaved's
 * work per segment, without mesh, MAC learning, counters or fragmentation.
 *
 *     sleeve_pump <tap> <own IPv4 address> <other IPv4 address> <port>
 *
 * One thread alternates between two batches, and sleeps in poll(2) when both are empty:
 *
 *   egress   reads GSO frames from the TAP, builds the headers of each TCP segment, and sends runs
 *            of equally long datagrams with UDP_SEGMENT;
 *   ingress  receives with UDP_GRO, joins consecutive segments of a flow, and writes each GSO frame
 *            to the TAP with one writev(2).
 *
 * Payloads are never copied in user space. A datagram holds one record (docs/protocol/sleeve.md):
 *
 *     0             6             12                 18       20
 *     +-------------+-------------+------------------+--------+----------------+
 *     | sender name | source name | destination name | length | Ethernet frame |
 *     +-------------+-------------+------------------+--------+----------------+
 *
 * As between two weaved peers, the checksum of TCP over IPv4 stays partial, and a bit of the source
 * name marks that. Other checksums are completed here.
 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <linux/virtio_net.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

/* Of <linux/udp.h>, where the C library's headers are older. */
#ifndef UDP_SEGMENT
#define UDP_SEGMENT 103
#endif
#ifndef UDP_GRO
#define UDP_GRO 104
#endif

/* Offsets in a datagram. */
enum { SENDER = 0, SOURCE = 6, DESTINATION = 12, LENGTH = 18, FRAME = 20 };

/* Offsets in a frame with TCP over IPv4 without options, and in the TCP header. */
enum { ETHER_TYPE = 12, IP = 14, IPV4_LENGTH = 16, IPV4_ID = 18, IPV4_FLAGS = 20,
    IPV4_PROTOCOL = 23, IPV4_CHECKSUM = 24, IPV4_ADDRESSES = 26, TCP = 34 };
enum { TCP_SEQUENCE = 4, TCP_ACK = 8, TCP_OFFSET = 12, TCP_FLAGS = 13, TCP_WINDOW = 14,
    TCP_CHECKSUM = 16, TCP_OPTIONS = 20 };
enum { FIN = 0x01, PSH = 0x08, ACK = 0x10 };

enum {
    MARK_PARTIAL_CHECKSUM = 0x01,
    VNET = sizeof(struct virtio_net_hdr),
    /* Ethernet, and IPv4 and TCP with the longest options. */
    HEADERS_MAX = 14 + 60 + 60,
    IP_PACKET_MAX = 65535,
    UDP_PAYLOAD_MAX = 65507,
    /* UDP_MAX_SEGMENTS of older kernels. */
    SEGMENTS_MAX = 64,
    BATCH = 64,
    /* Holds the longest frame or UDP_GRO message. */
    SLOT = 17 * 4096,
    /* Frames start on a cache line, behind their virtio_net_hdr. */
    SLOT_HEADROOM = 64,
    DATAGRAMS_MAX = BATCH * SEGMENTS_MAX,
    MESSAGES_MAX = 512,
    SOCKET_BUFFER = 8 << 20,
    TAP_QUEUE_LENGTH = 10000,
};

static int tap, udp;
static struct sockaddr_in other;
/* The three names with which every datagram starts. */
static uint8_t names[LENGTH];

static void fail(const char *what)
{
    fprintf(stderr, "sleeve_pump: %s: %s\n", what, strerror(errno));
    exit(1);
}

static uint16_t get16(const uint8_t *at)
{
    return at[0] << 8 | at[1];
}

static uint32_t get32(const uint8_t *at)
{
    return (uint32_t)get16(at) << 16 | get16(at + 2);
}

static void put16(uint8_t *at, uint16_t value)
{
    at[0] = value >> 8;
    at[1] = value;
}

static void put32(uint8_t *at, uint32_t value)
{
    put16(at, value >> 16);
    put16(at + 2, value);
}

/* The Internet checksum of RFC 1071, not complemented. */
static uint16_t sum(const uint8_t *bytes, int length, uint32_t total)
{
    for (int at = 0; at + 1 < length; at += 2)
        total += get16(bytes + at);
    if (length % 2)
        total += bytes[length - 1] << 8;
    total = (total & 0xffff) + (total >> 16);
    return (total & 0xffff) + (total >> 16);
}

/* Where the TCP payload starts; 0 unless the frame has whole IPv4 and TCP headers. */
static int payload_offset(const uint8_t *frame, int length, int tcp)
{
    if (tcp < TCP || length < tcp + TCP_OPTIONS || get16(frame + ETHER_TYPE) != ETH_P_IP
            || frame[IP] != (0x40 | (tcp - IP) / 4) || frame[IPV4_PROTOCOL] != IPPROTO_TCP)
        return 0;
    int offset = tcp + (frame[tcp + TCP_OFFSET] >> 4) * 4;
    return offset >= tcp + TCP_OPTIONS && offset <= length ? offset : 0;
}

/* Sets the IP length and checksum, and the partial TCP checksum, for a frame of this length. */
static void set_length(uint8_t *frame, int length, int tcp)
{
    put16(frame + IPV4_LENGTH, length - IP);
    put16(frame + IPV4_CHECKSUM, 0);
    put16(frame + IPV4_CHECKSUM, ~sum(frame + IP, tcp - IP, 0));
    put16(frame + tcp + TCP_CHECKSUM, sum(frame + IPV4_ADDRESSES, 8, IPPROTO_TCP + length - tcp));
}

/* Egress: the datagrams that wait for sendmmsg(2). Each has a head of ours and a tail in a slot. */
static uint8_t heads[DATAGRAMS_MAX * (FRAME + HEADERS_MAX)];
static struct iovec vectors[2 * DATAGRAMS_MAX];
static struct mmsghdr messages[MESSAGES_MAX];
static struct run {
    int datagram_length;
    int bytes;
    /* Only the last datagram of a message may be shorter. */
    bool is_closed;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(uint16_t))];
} runs[MESSAGES_MAX];
static int head_bytes, datagram_count, message_count;

static void send_queued(void)
{
    for (int i = 0; i < message_count; i++) {
        struct run *run = &runs[i];
        if (run->bytes == run->datagram_length)
            continue;
        struct cmsghdr header = {CMSG_LEN(sizeof(uint16_t)), IPPROTO_UDP, UDP_SEGMENT};
        uint16_t length = run->datagram_length;
        memcpy(run->control, &header, sizeof header);
        memcpy(run->control + CMSG_LEN(0), &length, sizeof length);
        messages[i].msg_hdr.msg_control = run->control;
        messages[i].msg_hdr.msg_controllen = sizeof run->control;
    }
    for (int next = 0; next < message_count;) {
        int sent = sendmmsg(udp, messages + next, message_count - next, 0);
        /* A message that the kernel refuses is lost, as on a wire. */
        next += sent > 0 ? sent : 1;
    }
    head_bytes = datagram_count = message_count = 0;
}

static bool fits(const struct run *run, const struct msghdr *message, int length)
{
    return !run->is_closed && length <= run->datagram_length
            && run->bytes + length <= UDP_PAYLOAD_MAX && message->msg_iovlen < 2 * SEGMENTS_MAX;
}

/* Queues a datagram. Returns where the caller writes the first header_length bytes of its frame. */
static uint8_t *queue(int header_length, uint8_t *tail, int tail_length, bool is_partial)
{
    if (datagram_count == DATAGRAMS_MAX || message_count == MESSAGES_MAX)
        send_queued();
    uint8_t *head = heads + head_bytes;
    struct iovec *pair = &vectors[2 * datagram_count++];
    int length = FRAME + header_length + tail_length, last = message_count - 1;
    head_bytes += FRAME + header_length;
    pair[0] = (struct iovec){head, FRAME + header_length};
    pair[1] = (struct iovec){tail, tail_length};
    if (last < 0 || !fits(&runs[last], &messages[last].msg_hdr, length)) {
        last = message_count++;
        runs[last] = (struct run){.datagram_length = length};
        messages[last].msg_hdr =
                (struct msghdr){.msg_name = &other, .msg_namelen = sizeof other, .msg_iov = pair};
    }
    messages[last].msg_hdr.msg_iovlen += 2;
    runs[last].bytes += length;
    runs[last].is_closed = length < runs[last].datagram_length;

    memcpy(head, names, sizeof names);
    head[SOURCE] |= is_partial ? MARK_PARTIAL_CHECKSUM : 0;
    put16(head + LENGTH, length - FRAME);
    return head + FRAME;
}

static void segment(uint8_t *frame, int length, int tcp, int payload, int mss)
{
    bool is_partial = tcp == TCP;
    for (int at = payload, index = 0; at < length; at += mss, index++) {
        int size = length - at < mss ? length - at : mss;
        uint8_t *header = queue(payload, frame + at, size, is_partial);
        memcpy(header, frame, payload);
        put16(header + IPV4_ID, get16(frame + IPV4_ID) + index);
        put32(header + tcp + TCP_SEQUENCE, get32(frame + tcp + TCP_SEQUENCE) + (at - payload));
        if (at + size < length)
            header[tcp + TCP_FLAGS] &= ~(FIN | PSH);
        set_length(header, payload + size, tcp);
        if (!is_partial)
            put16(header + tcp + TCP_CHECKSUM,
                    ~sum(frame + at, size, sum(header + tcp, payload - tcp, 0)));
    }
}

static void encode(uint8_t *frame, int length)
{
    struct virtio_net_hdr vnet;
    memcpy(&vnet, frame - VNET, VNET);
    bool needs_checksum = vnet.flags & VIRTIO_NET_HDR_F_NEEDS_CSUM;
    int start = vnet.csum_start;
    int payload = needs_checksum ? payload_offset(frame, length, start) : 0;
    if (vnet.gso_type != VIRTIO_NET_HDR_GSO_NONE) {
        if (payload > 0 && vnet.gso_size > 0)
            segment(frame, length, start, payload, vnet.gso_size);
        return;
    }
    bool is_partial = payload > 0 && start == TCP;
    if (needs_checksum && !is_partial) {
        uint16_t checksum = ~sum(frame + start, length - start, 0);
        /* To UDP, 0 means that there is no checksum. */
        put16(frame + start + vnet.csum_offset, checksum ? checksum : 0xffff);
    }
    queue(0, frame, length, is_partial);
}

/* Returns whether the TAP had frames. */
static bool egress(void)
{
    static _Alignas(4096) uint8_t slots[BATCH][SLOT];
    int count = 0;
    for (; count < BATCH; count++) {
        uint8_t *frame = slots[count] + SLOT_HEADROOM;
        ssize_t length = read(tap, frame - VNET, SLOT - SLOT_HEADROOM);
        if (length < 0 && errno != EAGAIN && errno != EINTR)
            fail("read from the TAP");
        if (length <= VNET)
            break;
        encode(frame, length - VNET);
    }
    send_queued();
    return count > 0;
}

/* Ingress: the frame that is being joined. Its first part is a whole segment, the rest payloads. */
static struct {
    struct iovec parts[SEGMENTS_MAX];
    int count;
    uint8_t *frame;
    int length;
    /* The payload's offset; 0 if the frame's checksum is complete, and nothing can be joined. */
    int payload;
    int mss;
} joined;

static void deliver(void)
{
    if (joined.count == 0)
        return;
    struct virtio_net_hdr vnet = {0};
    if (joined.payload > 0) {
        vnet.flags = VIRTIO_NET_HDR_F_NEEDS_CSUM;
        vnet.csum_start = TCP;
        vnet.csum_offset = TCP_CHECKSUM;
    }
    if (joined.count > 1) {
        vnet.gso_type = VIRTIO_NET_HDR_GSO_TCPV4;
        vnet.gso_size = joined.mss;
        vnet.hdr_len = joined.payload;
        set_length(joined.frame, joined.length, TCP);
    }
    /* It overwrites the end of the record's header. */
    memcpy(joined.frame - VNET, &vnet, VNET);
    /* A frame that the kernel refuses is lost; a deleted TAP shows when it is read. */
    ssize_t written = writev(tap, joined.parts, joined.count);
    (void)written;
    joined.count = 0;
}

static bool equals_first(const uint8_t *frame, int from, int to)
{
    return memcmp(frame + from, joined.frame + from, to - from) == 0;
}

/* Whether a segment follows the joined ones, with the same headers but for what segment() sets. */
static bool continues(const uint8_t *frame, int payload, int size)
{
    return joined.count > 0 && joined.count < SEGMENTS_MAX && payload == joined.payload
            && size > 0 && size <= joined.mss && joined.length + size - IP <= IP_PACKET_MAX
            && get32(frame + TCP + TCP_SEQUENCE)
                    == get32(joined.frame + TCP + TCP_SEQUENCE) + (joined.length - payload)
            && (frame[TCP + TCP_FLAGS] & ~(FIN | PSH)) == ACK
            && equals_first(frame, 0, IPV4_LENGTH)
            && equals_first(frame, IPV4_FLAGS, IPV4_CHECKSUM)
            && equals_first(frame, IPV4_ADDRESSES, TCP + TCP_SEQUENCE)
            && equals_first(frame, TCP + TCP_ACK, TCP + TCP_FLAGS)
            && equals_first(frame, TCP + TCP_WINDOW, TCP + TCP_CHECKSUM)
            && equals_first(frame, TCP + TCP_OPTIONS, payload);
}

static void decode(uint8_t *datagram, int datagram_length)
{
    uint8_t *frame = datagram + FRAME;
    int length = datagram_length - FRAME;
    if (length < ETH_HLEN || get16(datagram + LENGTH) != length)
        return;
    bool is_partial = datagram[SOURCE] & MARK_PARTIAL_CHECKSUM;
    int payload = is_partial ? payload_offset(frame, length, TCP) : 0;
    if (is_partial && payload == 0)
        return;
    int size = length - payload;
    if (continues(frame, payload, size)) {
        joined.parts[joined.count++] = (struct iovec){frame + payload, size};
        joined.length += size;
        joined.frame[TCP + TCP_FLAGS] |= frame[TCP + TCP_FLAGS];
    } else {
        deliver();
        joined.parts[joined.count++] = (struct iovec){frame - VNET, VNET + length};
        joined.frame = frame;
        joined.length = length;
        joined.payload = payload;
        joined.mss = size;
    }
    if (!is_partial || size == 0 || size < joined.mss || frame[TCP + TCP_FLAGS] != ACK)
        deliver();
}

/* The length of each datagram of a UDP_GRO message, or of a datagram that came alone. */
static int datagram_length(struct mmsghdr *message)
{
    struct cmsghdr *control = CMSG_FIRSTHDR(&message->msg_hdr);
    int length = message->msg_len;
    if (control && control->cmsg_level == IPPROTO_UDP && control->cmsg_type == UDP_GRO)
        memcpy(&length, CMSG_DATA(control), sizeof length);
    return length;
}

/* Returns whether the socket had datagrams. */
static bool ingress(void)
{
    static _Alignas(4096) uint8_t slots[BATCH][SLOT];
    static _Alignas(struct cmsghdr) char controls[BATCH][CMSG_SPACE(sizeof(int))];
    static struct iovec buffers[BATCH];
    static struct mmsghdr received[BATCH];
    for (int i = 0; i < BATCH; i++) {
        buffers[i] = (struct iovec){slots[i], SLOT};
        received[i].msg_hdr = (struct msghdr){.msg_iov = &buffers[i], .msg_iovlen = 1,
                .msg_control = controls[i], .msg_controllen = sizeof controls[i]};
    }
    int count = recvmmsg(udp, received, BATCH, MSG_DONTWAIT, NULL);
    for (int i = 0; i < count; i++) {
        int length = received[i].msg_len, each = datagram_length(&received[i]);
        for (int at = 0; at < length; at += each)
            decode(slots[i] + at, length - at < each ? length - at : each);
    }
    deliver();
    return count > 0;
}

static struct sockaddr_in address(const char *ip, const char *port)
{
    struct sockaddr_in made = {.sin_family = AF_INET, .sin_port = htons(atoi(port))};
    if (inet_pton(AF_INET, ip, &made.sin_addr) != 1) {
        fprintf(stderr, "sleeve_pump: not an IPv4 address: %s\n", ip);
        exit(2);
    }
    return made;
}

/* A host's peer name is 02:00 followed by its address. */
static void put_name(uint8_t *at, struct sockaddr_in host)
{
    put16(at, 0x0200);
    memcpy(at + 2, &host.sin_addr, sizeof host.sin_addr);
}

static void open_udp(struct sockaddr_in own)
{
    int on = 1, size = SOCKET_BUFFER;
    udp = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (udp < 0)
        fail("socket");
    if (setsockopt(udp, IPPROTO_UDP, UDP_GRO, &on, sizeof on) < 0)
        fail("UDP_GRO");
    if (setsockopt(udp, SOL_SOCKET, SO_RCVBUFFORCE, &size, sizeof size) < 0
            || setsockopt(udp, SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof size) < 0)
        fail("set the socket's buffer sizes");
    if (bind(udp, (struct sockaddr *)&own, sizeof own) < 0)
        fail("bind");
}

static void open_tap(const char *name)
{
    struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_VNET_HDR};
    snprintf(request.ifr_name, sizeof request.ifr_name, "%s", name);
    tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (tap < 0)
        fail("/dev/net/tun");
    if (ioctl(tap, TUNSETIFF, &request) < 0)
        fail("TUNSETIFF");
    if (ioctl(tap, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0)
        fail("TUNSETOFFLOAD");
    request.ifr_qlen = TAP_QUEUE_LENGTH;
    if (ioctl(udp, SIOCSIFTXQLEN, &request) < 0)
        fail("SIOCSIFTXQLEN");
}

int main(int count, char **arguments)
{
    if (count != 5) {
        fprintf(stderr, "usage: %s <tap> <own address> <other address> <port>\n", arguments[0]);
        return 2;
    }
    struct sockaddr_in own = address(arguments[2], arguments[4]);
    other = address(arguments[3], arguments[4]);
    put_name(names + SENDER, own);
    put_name(names + SOURCE, own);
    put_name(names + DESTINATION, other);
    open_udp(own);
    open_tap(arguments[1]);
    struct pollfd both[] = {{.fd = tap, .events = POLLIN}, {.fd = udp, .events = POLLIN}};
    for (;;) {
        bool has_sent = egress(), has_received = ingress();
        if (!has_sent && !has_received)
            poll(both, 2, -1);
    }
}
