package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_get_netns_cookie;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;

import java.util.List;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.HostIdentity;
import weave.kernel.endpoint.maps.HostIdentity.Sender;
import weave.kernel.endpoint.maps.PortHandover;
import weave.kernel.endpoint.maps.SourceTable;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;
import weave.linux.socket.SocketConstants;

/**
 * The stage that recognises the host's own packets, to which policies do not apply. A missing
 * arrival interface proves nothing: refragmented packets and those of the bridge's macvlan guests
 * have none either.
 *
 * <p>The host's packets enter the bridge by the bridge device, and still have their socket there.
 * The program on that device records the result in {@code tc_index}, which flooded copies keep.
 */
final class HostOrigin {
    /** The tags are below those of {@link PortHandover} and {@link BridgeExit}. */
    private static final int FIRST_TAG = 0x2000;

    /** The offset of {@code family} in {@code struct bpf_sock}. */
    private static final int FAMILY_OFFSET = 4;

    private static final int IP = Ethernet.HEADER_LENGTH;

    /** IPv4's "more fragments" bit and fragment offset. */
    private static final int FRAGMENT_MASK = 0x3FFF;

    private HostOrigin() {}

    /**
     * The tag of a packet from one of the host's IP sockets. It differs by host as the other does.
     */
    static int socketTag(EndpointMaps maps) {
        return FIRST_TAG | (BridgeExit.tagValue(maps) << 1 & FIRST_TAG - 1);
    }

    /**
     * The tag of TCP without a socket, such as the ACK in TIME_WAIT. It may only continue a
     * connection that the host has opened.
     */
    static int stackTag(EndpointMaps maps) {
        return socketTag(maps) | 1;
    }

    /** Replaces the tag of a frame that enters or leaves the bridge, and jumps to {@code done}. */
    static void tag(Pipeline pipeline, HostIdentity host, Location arrival, Label done) {
        BpfAssembler asm = pipeline.asm;
        Label socketless = new Label("no socket");
        pipeline.setContext(SkBuff.TC_INDEX_OFFSET, 0);
        pipeline.jumpIf(arrival, NOT_EQUAL, 0, done);
        // The socket of a macvtap guest, which is not an IP socket, is in the host's namespace.
        loadFamily(pipeline, socketless);
        requireIpFamily(pipeline, done);
        if (host.namespaceCookie().isPresent()) {
            requireOwnNamespace(pipeline, host, done);
        } else {
            requireOwnSource(pipeline, done);
        }
        pipeline.setContext(SkBuff.TC_INDEX_OFFSET, socketTag(pipeline.maps));
        asm.jump(done).label(socketless);
        requireTcp(pipeline, done);
        pipeline.setContext(SkBuff.TC_INDEX_OFFSET, stackTag(pipeline.maps));
        asm.jump(done);
    }

    /**
     * At a container's port, for a frame whose tag a tc filter at the bridge device may have
     * erased. The frame has no backup if the program at that device has not run, and is then
     * classified here. A fragment, which can have entered by another way, stays foreign, as does a
     * flooded copy, which has no socket any more.
     */
    static void tagAgain(Pipeline pipeline, HostIdentity host, Location arrival) {
        Label done = new Label("origin tagged again");
        Location tag = ProgramWriter.context(SkBuff.TC_INDEX_OFFSET);
        pipeline.jumpIf(arrival, NOT_EQUAL, 0, done);
        for (int intact :
                List.of(
                        socketTag(pipeline.maps),
                        stackTag(pipeline.maps),
                        BridgeExit.tagValue(pipeline.maps),
                        PortHandover.DIRECT)) {
            pipeline.jumpIf(tag, EQUAL, intact, done);
        }
        requireOwnMac(pipeline, done);
        TagBackup.restoreHostTag(pipeline, done);
        requireUnfragmented(pipeline, done);
        tag(pipeline, host, arrival, done);
        pipeline.asm.label(done);
    }

    /** In IPv6, any extension header may be followed by a fragment header. */
    private static void requireUnfragmented(Pipeline pipeline, Label other) {
        Label ipv6 = new Label("IPv6 next header");
        Label whole = new Label("unfragmented");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location field = pipeline.stack.allocate(Short.BYTES);
            pipeline.jumpIfIpv6(ipv6);
            pipeline.asm.mov(R2, IP + Ipv4.FRAGMENT_OFFSET);
            pipeline.loadBytes(field, other);
            pipeline.jumpIfSet(field, network16(FRAGMENT_MASK), other);
            pipeline.asm.jump(whole).label(ipv6).mov(R2, IP + Ipv6.NEXT_HEADER_OFFSET);
            Location next = field.slice(0, Byte.BYTES);
            pipeline.loadBytes(next, other);
            PacketParser.EXTENSIONS.forEach(type -> pipeline.jumpIf(next, EQUAL, type, other));
        }
        pipeline.asm.label(whole);
    }

    /** Loads the address family of the frame's socket into R1. */
    static void loadFamily(Pipeline pipeline, Label socketless) {
        pipeline.asm
                .load64(R1, R6, SkBuff.SK_OFFSET)
                .jumpIf(R1, EQUAL, 0, socketless)
                .load32(R1, R1, FAMILY_OFFSET);
    }

    /** Continues if the family that {@link #loadFamily} has loaded is IPv4 or IPv6. */
    static void requireIpFamily(Pipeline pipeline, Label other) {
        Label inet = new Label("IP socket");
        pipeline.asm
                .jumpIf(R1, EQUAL, SocketConstants.AF_INET, inet)
                .jumpIf(R1, NOT_EQUAL, SocketConstants.AF_INET6, other)
                .label(inet);
    }

    /** For a frame with a socket, if {@link HostIdentity#namespaceCookie} is present. */
    static void requireOwnNamespace(Pipeline pipeline, HostIdentity host, Label foreign) {
        pipeline.asm
                .mov(R1, R6)
                .call(BPF_FUNC_get_netns_cookie)
                .loadImmediate64(R1, host.namespaceCookie().orElseThrow())
                .jumpIf(R0, NOT_EQUAL, R1, foreign);
    }

    /** Continues if the source MAC is one of the host's. */
    static void requireOwnMac(Pipeline pipeline, Label foreign) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = senderKey(pipeline, foreign);
            pipeline.asm.store(key.get(Sender.ADDRESS).slice(0, Short.BYTES), SourceTable.MAC_MARK);
            pipeline.lookUp(Table.HOST, key, foreign);
        }
    }

    /** Continues if the source MAC and the IP source, or the sender of ARP, are the host's. */
    static void requireOwnSource(Pipeline pipeline, Label foreign) {
        BpfAssembler asm = pipeline.asm;
        Label ipv4 = new Label("IPv4 source");
        Label ipv6 = new Label("IPv6 source");
        Label read = new Label("source read");
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = senderKey(pipeline, foreign);
            Location address = key.get(Sender.ADDRESS);
            pipeline.jumpIfIpv6(ipv6);
            asm.mov(R2, IP + Ipv4.SOURCE_OFFSET);
            pipeline.jumpIfIpv4(ipv4);
            pipeline.jumpIf(pipeline.etherType, NOT_EQUAL, network16(Ethernet.TYPE_ARP), foreign);
            asm.mov(R2, SourceCheck.ARP_SENDER_IP_OFFSET).label(ipv4);
            asm.store(address.get(Addresses.MARK), Addresses.IPV4_MARK);
            pipeline.loadBytes(address.get(Addresses.IPV4), foreign);
            asm.jump(read).label(ipv6).mov(R2, IP + Ipv6.SOURCE_OFFSET);
            pipeline.loadBytes(address, foreign);
            asm.label(read);
            pipeline.lookUp(Table.HOST, key, foreign);
        }
    }

    /** A key of {@link Table#HOST} with the frame's source MAC, and no address. */
    private static Location senderKey(Pipeline pipeline, Label truncated) {
        Location key = pipeline.stack.allocate(Sender.LAYOUT);
        pipeline.clear(key);
        pipeline.asm.store(key.get(Sender.PREFIX_BITS), Sender.ALL_BITS);
        pipeline.asm.mov(R2, Ethernet.SOURCE_OFFSET);
        pipeline.loadBytes(key.get(Sender.MAC), truncated);
        return key;
    }

    /** IPv6 fragments, the packets that lose their arrival interface, do not count as TCP. */
    private static void requireTcp(Pipeline pipeline, Label other) {
        Label ipv6 = new Label("IPv6 protocol");
        Label found = new Label("protocol found");
        pipeline.jumpIfIpv6(ipv6);
        pipeline.asm.mov(R2, IP + Ipv4.PROTOCOL_OFFSET).jump(found);
        pipeline.asm.label(ipv6).mov(R2, IP + Ipv6.NEXT_HEADER_OFFSET).label(found);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location protocol = pipeline.stack.allocate(Byte.BYTES);
            pipeline.loadBytes(protocol, other);
            pipeline.jumpIf(protocol, NOT_EQUAL, PacketParser.TCP, other);
        }
    }

    /** At a container's port: sets the opener for a frame that has crossed the bridge. */
    static void recognise(Pipeline pipeline, Location tag, Location arrival) {
        Label stack = new Label("no socket of the host");
        Label done = new Label("origin known");
        pipeline.jumpIf(arrival, NOT_EQUAL, 0, done);
        pipeline.jumpIf(tag, NOT_EQUAL, socketTag(pipeline.maps), stack);
        pipeline.asm.store(pipeline.opener, Connection.OPENED_BY_HOST).label(stack);
        pipeline.jumpIf(tag, NOT_EQUAL, stackTag(pipeline.maps), done);
        pipeline.asm.store(pipeline.isFromHostStack, 1).label(done);
    }
}
