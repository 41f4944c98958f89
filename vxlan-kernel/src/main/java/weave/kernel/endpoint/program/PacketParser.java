package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import java.util.List;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.Tcp;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that classifies a frame and fills {@link Pipeline#wire}. It also reads the packet that
 * an ICMP error quotes, which travelled in the opposite direction. R7 is the current offset.
 */
final class PacketParser {
    static final int ICMP = Ipv4.PROTOCOL_ICMP;
    static final int IGMP = 2;
    static final int TCP = Ipv4.PROTOCOL_TCP;
    static final int UDP = Ipv4.PROTOCOL_UDP;
    static final int ICMPV6 = Ipv6.ICMPV6;
    static final int SCTP = 132;

    /** A packet class: not IP, or truncated. */
    static final int UNTRACKED = 0;

    /** A packet class: part of a connection, or of a flow of another protocol. */
    static final int TRACKED = 1;

    static final int ARP = 2;

    /** A packet class: multicast IGMP, and ICMP other than echoes and errors. */
    static final int CONTROL = 3;

    /** A packet class: a fragment without a transport header. */
    static final int LATER_FRAGMENT = 4;

    static final int ICMP_ERROR = 5;

    static final int ICMP_HEADER_LENGTH = 8;

    /** The IPv6 extension headers that the parser skips. */
    static final List<Integer> EXTENSIONS =
            List.of(Ipv6.HOP_BY_HOP, 43, PacketParser.FRAGMENT, Ipv6.DESTINATION_OPTIONS);

    private static final int FRAGMENT = 44;

    /** A packet with more extension headers has no ports for us. */
    private static final int EXTENSIONS_MAX = 4;

    private static final int SYN = 0x02;
    private static final int SCTP_CHUNK_TYPE_OFFSET = 12;
    private static final int SCTP_INIT = 1;
    private static final int SCTP_ABORT = 6;
    private static final int SCTP_SHUTDOWN_COMPLETE = 14;
    private static final int ECHO_ID_OFFSET = 4;
    private static final int ECHO_REPLY = 0;
    private static final int ECHO_REQUEST = 8;
    private static final int ECHO_REQUEST_V6 = 128;
    private static final int ECHO_REPLY_V6 = 129;
    private static final List<Integer> ERRORS = List.of(3, 11, 12);
    private static final List<Integer> ERRORS_V6 = List.of(1, 2, 3, 4);

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location header;

    /** Whether the container is the source of the packet that is read. */
    private final boolean isFromContainer;

    private PacketParser(Pipeline pipeline, boolean isFromContainer) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.isFromContainer = isFromContainer;
        this.header = pipeline.stack.allocate(Ipv6.HEADER_LENGTH);
    }

    /** Parses the frame, and sets its class. */
    static void parse(Pipeline pipeline) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new PacketParser(pipeline, pipeline.isOutbound).frame();
        }
    }

    /** Replaces the key of an ICMP error by that of the packet it quotes. */
    static void parseQuoted(Pipeline pipeline, Label unreadable) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new PacketParser(pipeline, !pipeline.isOutbound).quoted(unreadable);
        }
    }

    private void frame() {
        Label done = new Label("parsed");
        Label ipv4 = new Label("IPv4");
        Label ipv6 = new Label("IPv6");
        Label transport = new Label("transport");
        Label later = new Label("later fragment");
        asm.mov(R7, Ethernet.HEADER_LENGTH)
                .load(R1, pipeline.etherType)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV4), ipv4)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_IPV6), ipv6)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_ARP), done);
        finish(ARP, done);
        asm.label(later);
        finish(LATER_FRAGMENT, done);
        asm.label(ipv6);
        ipv6(done, later);
        asm.jump(transport).label(ipv4);
        ipv4(done, later);
        asm.label(transport).store(pipeline.transportOffset, R7);
        transport(done);
        asm.label(done);
    }

    private void finish(int packetClass, Label done) {
        asm.store(pipeline.packetClass, packetClass).jump(done);
    }

    private Location load(int length, Label truncated) {
        asm.mov(R2, R7);
        pipeline.loadBytes(header.slice(0, length), truncated);
        return header;
    }

    private Location address(boolean isSource) {
        return pipeline.wire.get(
                isSource == isFromContainer
                        ? ConnectionKey.OWN_ADDRESS
                        : ConnectionKey.OTHER_ADDRESS);
    }

    private void ipv4(Label truncated, Label later) {
        Label whole = new Label("not a fragment");
        load(Ipv4.HEADER_LENGTH_MIN, truncated);
        ipv4Address(address(true), Ipv4.SOURCE_OFFSET);
        ipv4Address(address(false), Ipv4.DESTINATION_OFFSET);
        pipeline.copy(pipeline.protocol(), header.slice(Ipv4.PROTOCOL_OFFSET, Byte.BYTES));
        asm.store(pipeline.hasAddresses, 1)
                .load(R1, header.slice(Ipv4.FRAGMENT_OFFSET, Short.BYTES))
                .and(R1, network16(Ipv4.FLAG_MF | Ipv4.FRAGMENT_OFFSET_MASK))
                .jumpIf(R1, EQUAL, 0, whole)
                .load(R2, header.slice(Ipv4.IDENTIFICATION_OFFSET, Short.BYTES))
                .store(pipeline.fragmentId, R2)
                .jumpIf(R1, ANY_BIT_OF, network16(Ipv4.FRAGMENT_OFFSET_MASK), later)
                .store(pipeline.isFirstFragment, 1)
                .label(whole)
                .load(R1, header.slice(0, Byte.BYTES))
                .and(R1, 0xF)
                .shiftLeft(R1, 2)
                .jumpIf(R1, LESS, Ipv4.HEADER_LENGTH_MIN, truncated)
                .add(R7, R1);
    }

    private void ipv4Address(Location address, int offset) {
        asm.store(address.get(Addresses.UPPER_HALF), 0)
                .store(address.get(Addresses.MARK), Addresses.IPV4_MARK);
        pipeline.copy(address.get(Addresses.IPV4), header.slice(offset, Integer.BYTES));
    }

    private void ipv6(Label truncated, Label later) {
        Label transport = new Label("after the extension headers");
        load(Ipv6.HEADER_LENGTH, truncated);
        asm.store(pipeline.hasAddresses, 1);
        ipv6Address(address(true), Ipv6.SOURCE_OFFSET, truncated);
        ipv6Address(address(false), Ipv6.SOURCE_OFFSET + Ipv6.ADDRESS_LENGTH, truncated);
        pipeline.copy(pipeline.protocol(), header.slice(Ipv6.NEXT_HEADER_OFFSET, Byte.BYTES));
        asm.add(R7, Ipv6.HEADER_LENGTH);
        for (int i = 0; i < EXTENSIONS_MAX; i++) {
            extension(transport, truncated, later);
        }
        asm.label(transport);
    }

    /** An IPv4-mapped address is invalid on the wire, and must not match IPv4's entries. */
    private void ipv6Address(Location address, int offset, Label invalid) {
        Label valid = new Label("not IPv4-mapped");
        pipeline.copy(address, header.slice(offset, Ipv6.ADDRESS_LENGTH));
        asm.load(R1, address.get(Addresses.UPPER_HALF)).jumpIf(R1, NOT_EQUAL, 0, valid);
        pipeline.jumpIf(address.get(Addresses.MARK), EQUAL, Addresses.IPV4_MARK, invalid);
        asm.label(valid);
    }

    /** Every extension header has at least eight bytes, and names the next header in its first. */
    private void extension(Label transport, Label truncated, Label later) {
        Label isExtension = new Label("extension header");
        Label fragment = new Label("fragment header");
        Label skipped = new Label("extension skipped");
        asm.load(R8, pipeline.protocol());
        EXTENSIONS.forEach(type -> asm.jumpIf(R8, EQUAL, type, isExtension));
        asm.jump(transport).label(isExtension);
        load(Long.BYTES, truncated);
        pipeline.copy(pipeline.protocol(), header.slice(0, Byte.BYTES));
        asm.add(R7, Long.BYTES)
                .jumpIf(R8, EQUAL, FRAGMENT, fragment)
                .load(R1, header.slice(1, Byte.BYTES))
                .mul(R1, Long.BYTES)
                .add(R7, R1)
                .jump(skipped)
                .label(fragment);
        pipeline.copy(pipeline.fragmentId, header.slice(Integer.BYTES, Integer.BYTES));
        pipeline.jumpIfSet(header.slice(Short.BYTES, Short.BYTES), network16(0xFFF8), later);
        asm.store(pipeline.isFirstFragment, 1).label(skipped);
    }

    private void transport(Label done) {
        Label tcp = new Label("TCP");
        Label udp = new Label("UDP");
        Label sctp = new Label("SCTP");
        Label ipv6 = new Label("protocols of IPv6");
        Label icmp = new Label("ICMP");
        Label opens = new Label("opens");
        Label ends = new Label("association ends");
        Label ports = new Label("ports");
        Label tracked = new Label("tracked");
        asm.load(R8, pipeline.protocol())
                .jumpIf(R8, EQUAL, TCP, tcp)
                .jumpIf(R8, EQUAL, UDP, udp)
                .jumpIf(R8, EQUAL, SCTP, sctp);
        // In the other family, the numbers of ICMP and IGMP are those of any other protocol.
        pipeline.jumpIfIpv6(ipv6);
        asm.jumpIf(R8, EQUAL, ICMP, icmp).jumpIf(R8, NOT_EQUAL, IGMP, tracked);
        pipeline.jumpUnlessIpv4Multicast(
                address(false).get(Addresses.IPV4).slice(0, Byte.BYTES), tracked);
        asm.jump(icmp).label(ipv6).jumpIf(R8, NOT_EQUAL, ICMPV6, tracked).label(icmp);
        icmp(tracked, done);
        asm.label(sctp);
        load(SCTP_CHUNK_TYPE_OFFSET + 1, done);
        pipeline.jumpIf(header.slice(SCTP_CHUNK_TYPE_OFFSET, Byte.BYTES), EQUAL, SCTP_INIT, opens);
        asm.jumpIf32(R1, EQUAL, SCTP_ABORT, ends)
                .jumpIf32(R1, NOT_EQUAL, SCTP_SHUTDOWN_COMPLETE, ports)
                .label(ends)
                .store(pipeline.stateFlags, Connection.RST)
                .jump(ports)
                .label(udp);
        load(Integer.BYTES, done);
        asm.jump(ports).label(tcp);
        load(Tcp.FLAGS_OFFSET + 1, done);
        pipeline.copy(pipeline.sequence, header.slice(Tcp.SEQUENCE_OFFSET, Integer.BYTES));
        asm.load(R1, header.slice(Tcp.FLAGS_OFFSET, Byte.BYTES))
                .mov(R2, R1)
                .and(R2, Connection.ACK | Connection.FIN | Connection.RST)
                .store(pipeline.stateFlags, R2)
                .and(R1, SYN | Connection.ACK)
                .jumpIf(R1, NOT_EQUAL, SYN, ports)
                .label(opens)
                .store(pipeline.opens, 1)
                .label(ports);
        ports(0, Short.BYTES);
        asm.label(tracked).store(pipeline.packetClass, TRACKED);
    }

    private void ports(int sourceOffset, int destinationOffset) {
        int own = isFromContainer ? sourceOffset : destinationOffset;
        int other = isFromContainer ? destinationOffset : sourceOffset;
        pipeline.copy(pipeline.wire.get(ConnectionKey.OWN_PORT), header.slice(own, Short.BYTES));
        pipeline.copy(
                pipeline.wire.get(ConnectionKey.OTHER_PORT), header.slice(other, Short.BYTES));
    }

    /** The identifier of an echo serves as both ports. R8 is the protocol, which may be IGMP. */
    private void icmp(Label tracked, Label done) {
        Label version6 = new Label("ICMPv6");
        Label request = new Label("echo request");
        Label echo = new Label("echo");
        Label error = new Label("ICMP error");
        Label control = new Label("control message");
        load(ICMP_HEADER_LENGTH, done);
        asm.load(R1, header.slice(0, Byte.BYTES))
                .store(pipeline.icmpType, R1)
                .jumpIf(R8, EQUAL, IGMP, control)
                .jumpIf(R8, EQUAL, ICMPV6, version6)
                .jumpIf(R1, EQUAL, ECHO_REQUEST, request)
                .jumpIf(R1, EQUAL, ECHO_REPLY, echo);
        ERRORS.forEach(type -> asm.jumpIf(R1, EQUAL, type, error));
        asm.jump(control)
                .label(version6)
                .jumpIf(R1, EQUAL, ECHO_REQUEST_V6, request)
                .jumpIf(R1, EQUAL, ECHO_REPLY_V6, echo);
        ERRORS_V6.forEach(type -> asm.jumpIf(R1, EQUAL, type, error));
        asm.label(control);
        finish(CONTROL, done);
        asm.label(error);
        finish(ICMP_ERROR, done);
        asm.label(request).store(pipeline.isEchoRequest, 1).label(echo);
        ports(ECHO_ID_OFFSET, ECHO_ID_OFFSET);
        asm.jump(tracked);
    }

    private void quoted(Label unreadable) {
        Label ipv4 = new Label("quoted IPv4");
        Label transport = new Label("quoted transport");
        Label echo = new Label("quoted echo");
        Label ports = new Label("quoted ports");
        Label done = new Label("quoted packet parsed");
        asm.load(R7, pipeline.transportOffset).add(R7, ICMP_HEADER_LENGTH);
        pipeline.jumpIfIpv4(ipv4);
        ipv6(unreadable, unreadable);
        asm.jump(transport).label(ipv4);
        ipv4(unreadable, unreadable);
        asm.label(transport)
                .store(pipeline.quotedTransportOffset, R7)
                .load(R8, pipeline.protocol())
                .jumpIf(R8, EQUAL, TCP, ports)
                .jumpIf(R8, EQUAL, UDP, ports)
                .jumpIf(R8, EQUAL, SCTP, ports)
                .jumpIf(R8, EQUAL, ICMP, echo)
                .jumpIf(R8, NOT_EQUAL, ICMPV6, done)
                .label(echo);
        load(ICMP_HEADER_LENGTH, unreadable);
        ports(ECHO_ID_OFFSET, ECHO_ID_OFFSET);
        asm.jump(done).label(ports);
        load(Integer.BYTES, unreadable);
        ports(0, Short.BYTES);
        asm.label(done);
    }
}
