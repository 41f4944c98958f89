package weave.tools.hosts;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A kind of IP packet for {@link BoundaryLab}. Every fragment is filled with a probe's number. */
record BoundaryPacket(
        boolean isIpv4,
        Destination destination,
        boolean isFragmented,
        Tag tag,
        Options options,
        int hopLimit,
        Payload payload) {
    /** The identifier of all echo requests, also of those that the isolated container has sent. */
    static final int ECHO_ID = 7;

    private static final int MARKER = 0xB0DA_B0DA;
    private static final int WHOLE_LENGTH = 120;

    /** Two of these exceed the MTU, so that netfilter must fragment what it has reassembled. */
    private static final int FRAGMENT_LENGTH = 1000;

    private static final int ICMPV6 = 58;

    enum Destination {
        UNICAST,

        /** The receiver's IP address with an unknown MAC. */
        FLOODED,
        MULTICAST,

        /** For IPv6, the group of all nodes. */
        BROADCAST
    }

    enum Tag {
        NONE(0),
        VLAN(0x8100_0007),
        PRIORITY(0x8100_2000),
        SERVICE_VLAN(0x88A8_0007);

        private final int bytes;

        Tag(int bytes) {
            this.bytes = bytes;
        }
    }

    /** In IPv6 these are a hop-by-hop header and a destination options header. */
    enum Options {
        NONE,
        ROUTER_ALERT,
        PADDING
    }

    /**
     * @param protocol {@link #ICMP} stands for the ICMP of the packet's family
     * @param type the ICMP or IGMP type, or TCP's flags
     */
    record Payload(int protocol, int type) {
        static final int ICMP = -1;
        static final Payload SYN = new Payload(6, 0x02);
        static final Payload UDP = new Payload(17, 0);

        private static final List<Payload> COMMON =
                List.of(SYN, new Payload(6, 0x10), UDP, new Payload(2, 0x16), new Payload(253, 0));

        /** Echo requests and neighbour solicitations. */
        private static final List<Integer> COMMON_TYPES = List.of(8, 128, 135);

        /** SCTP, GRE, ESP, IP in IP, more IGMP, and one that nobody uses. */
        private static final List<Payload> RARE =
                List.of(
                        new Payload(6, 0x04),
                        new Payload(132, 0),
                        new Payload(47, 0),
                        new Payload(50, 0),
                        new Payload(4, 0),
                        new Payload(2, 0x11),
                        new Payload(2, 0x22),
                        new Payload(200, 0));

        boolean isCommon() {
            return COMMON.contains(this) || (protocol == ICMP && COMMON_TYPES.contains(type));
        }

        static List<Payload> all() {
            return with(RARE, IntStream.range(0, 256));
        }

        /** The common ones, echo requests, neighbour solicitations and a few of the others. */
        static List<Payload> sample(Random random) {
            return with(
                    List.of(RARE.get(random.nextInt(RARE.size()))),
                    IntStream.of(8, 128, 135, random.nextInt(256), 130 + random.nextInt(14)));
        }

        private static List<Payload> with(List<Payload> rare, IntStream types) {
            return Stream.of(COMMON, rare, types.mapToObj(one -> new Payload(ICMP, one)).toList())
                    .flatMap(List::stream)
                    .toList();
        }
    }

    /**
     * All kinds with these payloads. The hop limit is random: 1 and 255 are those of exemptions.
     */
    static List<BoundaryPacket> all(List<Payload> payloads, Random random) {
        List<BoundaryPacket> all = new ArrayList<>();
        for (Payload payload : payloads) {
            for (Destination to : Destination.values()) {
                for (Tag tag : Tag.values()) {
                    for (Options options : Options.values()) {
                        for (int bits = 0; bits < 4; bits++) {
                            int hops = List.of(1, 64, 255).get(random.nextInt(3));
                            all.add(
                                    new BoundaryPacket(
                                            bits < 2,
                                            to,
                                            bits % 2 == 1,
                                            tag,
                                            options,
                                            hops,
                                            payload));
                        }
                    }
                }
            }
        }
        return all;
    }

    boolean isRoutable() {
        return destination == Destination.UNICAST && tag == Tag.NONE && hopLimit > 1;
    }

    /** Calls {@code found} with the number of the probe that a captured frame belongs to. */
    static void findNumber(ByteBuffer frame, IntConsumer found) {
        for (int at = 0; at + Long.BYTES <= frame.limit(); at += 2) {
            if (frame.getInt(at) == MARKER) {
                found.accept(frame.getInt(at + Integer.BYTES));
                return;
            }
        }
    }

    /** Puts the Ethernet header before an IP packet. */
    byte[] frame(long fromMac, long toMac, byte[] packet) {
        ByteBuffer frame = ByteBuffer.allocate((tag == Tag.NONE ? 14 : 18) + packet.length);
        putMac(frame, toMac);
        putMac(frame, fromMac);
        if (tag != Tag.NONE) {
            frame.putInt(tag.bytes);
        }
        return frame.putShort((short) (isIpv4 ? 0x0800 : 0x86DD)).put(packet).array();
    }

    static void putMac(ByteBuffer bytes, long mac) {
        bytes.putShort((short) (mac >>> Integer.SIZE)).putInt((int) mac);
    }

    /** The IP packet, or its two fragments. */
    List<byte[]> packets(InetAddress from, InetAddress to, int number) {
        byte[] message = message(from, to, number);
        if (!isFragmented) {
            return List.of(packet(from, to, number, 0, message));
        }
        int length = message.length;
        return List.of(
                packet(from, to, number, 0x2000, Arrays.copyOf(message, FRAGMENT_LENGTH)),
                packet(
                        from,
                        to,
                        number,
                        FRAGMENT_LENGTH / 8,
                        Arrays.copyOfRange(message, FRAGMENT_LENGTH, length)));
    }

    private int protocol() {
        return payload.protocol != Payload.ICMP ? payload.protocol : isIpv4 ? 1 : ICMPV6;
    }

    private byte[] message(InetAddress from, InetAddress to, int number) {
        ByteBuffer bytes = ByteBuffer.allocate(isFragmented ? 2 * FRAGMENT_LENGTH : WHOLE_LENGTH);
        for (int at = 24; at < bytes.limit(); at += Long.BYTES) {
            bytes.putInt(at, MARKER).putInt(at + Integer.BYTES, number);
        }
        int ports = 40_000 << Short.SIZE | 5353;
        int pseudo = sum(from.getAddress()) + sum(to.getAddress()) + protocol() + bytes.limit();
        switch (payload.protocol) {
            case 6 -> {
                bytes.putInt(0, ports).putInt(12, (0x5000 | payload.type) << Short.SIZE | 1000);
                bytes.putShort(16, checksum(pseudo + sum(bytes.array())));
            }
            case 17 -> {
                bytes.putInt(0, ports).putShort(4, (short) bytes.limit());
                bytes.putShort(6, checksum(pseudo + sum(bytes.array())));
            }
            case 2, Payload.ICMP -> {
                boolean isRequest = payload.type == (isIpv4 ? 8 : 128);
                bytes.put(0, (byte) payload.type).putShort(4, (short) (isRequest ? ECHO_ID : 1));
                bytes.putShort(
                        2, checksum((protocol() == ICMPV6 ? pseudo : 0) + sum(bytes.array())));
            }
            default -> bytes.putInt(0, ports);
        }
        return bytes.array();
    }

    /**
     * @param place the fragment's offset in units of 8 bytes, and 0x2000 if more follow
     */
    private byte[] packet(InetAddress from, InetAddress to, int number, int place, byte[] content) {
        ByteBuffer bytes = ByteBuffer.allocate(64 + content.length);
        if (isIpv4) {
            int header = options == Options.NONE ? 20 : 24;
            // With identification 0, a raw socket would choose another for each fragment.
            bytes.putShort((short) (0x4000 | header << 6))
                    .putShort((short) (header + content.length))
                    .putShort((short) (number % 0xFFFF + 1))
                    .putShort((short) place)
                    .putInt(hopLimit << 24 | protocol() << Short.SIZE)
                    .put(from.getAddress())
                    .put(to.getAddress());
            if (options != Options.NONE) {
                bytes.putInt(options == Options.ROUTER_ALERT ? 0x9404_0000 : 0x0101_0101);
            }
            bytes.putShort(10, checksum(sum(bytes.array()))).put(content);
            return Arrays.copyOf(bytes.array(), bytes.position());
        }
        int last = isFragmented ? 44 : protocol();
        int first =
                switch (options) {
                    case NONE -> last;
                    case ROUTER_ALERT -> 0;
                    case PADDING -> 60;
                };
        bytes.putInt(0x6000_0000).putInt(first << 8 | hopLimit);
        bytes.put(from.getAddress()).put(to.getAddress());
        if (options != Options.NONE) {
            long option = options == Options.ROUTER_ALERT ? 0x0502_0000_0100L : 0x0104_0000_0000L;
            bytes.putLong((long) last << 56 | option);
        }
        if (isFragmented) {
            bytes.putInt(protocol() << 24 | (place << 3 & 0xFFFF) | place >> 13).putInt(number);
        }
        bytes.put(content).putShort(4, (short) (bytes.position() - 40));
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private static int sum(byte[] bytes) {
        ByteBuffer words = ByteBuffer.wrap(bytes);
        int sum = 0;
        while (words.hasRemaining()) {
            sum += words.getChar();
        }
        return sum;
    }

    private static short checksum(int sum) {
        return (short) (0xFFFF - sum % 0xFFFF);
    }
}
