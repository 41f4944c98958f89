package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.LESS;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import java.util.List;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.policy.PolicyTables;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.PolicyLayouts.Subject;
import weave.kernel.endpoint.maps.SourceTable.Sender;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The stage for ARP, and for IGMP and ICMP messages outside connections. Those that a host needs on
 * its link are exempt from policy if they have the right direction and size, and no router would
 * forward them. Any other IGMP or ICMP message is evaluated on its own.
 *
 * <p>R7 is the length of the message, and R8 its type.
 */
final class ControlMessages {
    /** NICs pad shorter frames to this length, which may include the checksum. */
    private static final int PADDED_LENGTH = 64;

    /** The first six bytes of ARP for IPv4 over Ethernet. */
    private static final int ARP_TYPES = network32(0x0001_0800);

    private static final int ARP_LENGTHS = network16(0x0604);
    private static final int ARP_REQUEST = network16(1);
    private static final int ARP_REPLY = network16(2);

    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int TTL_OFFSET = 8;
    private static final int HOP_LIMIT_OFFSET = 7;
    private static final int NOT_ROUTED = 255;

    /** The headers with the router alert option. */
    private static final int IGMP_OFFSET_MAX = IP + Ipv4.HEADER_LENGTH_MIN + 4;

    private static final int MLD_OFFSET_MAX = IP + Ipv6.HEADER_LENGTH + 8;

    private static final int HEADER_LENGTH = 8;
    private static final int RECORD_TYPE_MAX = 6;
    private static final int OPTION_LENGTH = 8;

    /** The length of a neighbour solicitation or advertisement without options. */
    private static final int TARGET_END = HEADER_LENGTH + Addresses.LENGTH;

    /** The options with the source's or target's MAC, and the nonce of duplicate detection. */
    private static final List<Integer> OPTIONS = List.of(1, 2, 14);

    /**
     * IGMP or MLD, which differ only in their numbers.
     *
     * @param reports the types that other members must hear too
     * @param length of the older versions' messages, which end with the group
     */
    private record Membership(
            int query,
            List<Integer> reports,
            int leave,
            int records,
            int length,
            int addressLength) {
        static final Membership IGMP = new Membership(0x11, List.of(0x12, 0x16), 0x17, 0x22, 8, 4);
        static final Membership MLD = new Membership(130, List.of(131), 132, 143, 24, 16);
    }

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final RelatedPackets related;
    private final Location bytes;

    /** Not exempt: policy decides. */
    private final Label ordinary = new Label("message not exempt");

    /** Exempt in the other direction only. */
    private final Label forRouters = new Label("message of or for a router");

    private ControlMessages(Pipeline pipeline, RelatedPackets related) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.related = related;
        this.bytes = pipeline.stack.allocate(Long.BYTES);
    }

    /** Ends the stage for ARP. */
    static void passArp(Pipeline pipeline, Label other) {
        if (pipeline.hasPolicy) {
            pipeline.jumpIf(
                    ProgramWriter.context(SkBuff.LEN_OFFSET), GREATER, PADDED_LENGTH, other);
            try (StackAllocator.Scope _ = pipeline.stack.scope()) {
                Location header = pipeline.stack.allocate(Long.BYTES);
                pipeline.asm.mov(R2, Ethernet.HEADER_LENGTH);
                pipeline.loadBytes(header, other);
                pipeline.jumpIf(header.slice(0, Integer.BYTES), NOT_EQUAL, ARP_TYPES, other);
                pipeline.jumpIf(header.slice(4, Short.BYTES), NOT_EQUAL, ARP_LENGTHS, other);
                pipeline.jumpIf(header.slice(6, Short.BYTES), EQUAL, ARP_REQUEST, pipeline.accept);
                pipeline.asm.jumpIf32(R1, NOT_EQUAL, ARP_REPLY, other);
            }
        }
        pipeline.asm.jump(pipeline.accept);
    }

    /** Ends the stage for a packet of class {@link PacketParser#CONTROL}. */
    static void pass(Pipeline pipeline, RelatedPackets related) {
        pipeline.returnIfPossible();
        if (!pipeline.hasPolicy) {
            pipeline.asm.jump(pipeline.accept);
            return;
        }
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            ControlMessages stage = new ControlMessages(pipeline, related);
            stage.exempt();
            stage.evaluate();
        }
    }

    private void exempt() {
        Label ipv6 = new Label("ICMPv6 message");
        Label discovery = new Label("neighbour discovery");
        pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, ordinary);
        asm.load(R7, ProgramWriter.context(SkBuff.LEN_OFFSET))
                .load(R1, pipeline.transportOffset)
                .sub(R7, R1)
                .load(R8, pipeline.icmpType);
        pipeline.jumpIfIpv6(ipv6);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.IGMP, ordinary);
        pipeline.jumpIf(pipeline.transportOffset, GREATER, IGMP_OFFSET_MAX, ordinary);
        pipeline.jumpIf(headerByte(TTL_OFFSET), NOT_EQUAL, 1, ordinary);
        membership(Membership.IGMP);
        asm.label(ipv6);
        pipeline.jumpIf(headerByte(HOP_LIMIT_OFFSET), EQUAL, NOT_ROUTED, discovery);
        asm.jumpIf32(R1, NOT_EQUAL, 1, ordinary);
        pipeline.jumpIf(pipeline.transportOffset, GREATER, MLD_OFFSET_MAX, ordinary);
        pipeline.jumpIf(pipeline.destination().slice(0, Byte.BYTES), NOT_EQUAL, 0xFF, ordinary);
        membership(Membership.MLD);
        asm.label(discovery);
        discovery();
    }

    private void membership(Membership protocol) {
        Label query = new Label("query");
        Label report = new Label("report of one group");
        Label records = new Label("report with records");
        Label leave = new Label("leave");
        asm.jumpIf(R8, EQUAL, protocol.query, query).jumpIf(R8, EQUAL, protocol.records, records);
        protocol.reports.forEach(type -> asm.jumpIf(R8, EQUAL, type, report));
        asm.jumpIf(R8, NOT_EQUAL, protocol.leave, ordinary).label(report);
        requireGroup(protocol, protocol.length - protocol.addressLength);
        asm.jumpIf(R8, EQUAL, protocol.leave, leave);
        jumpIfLength(protocol.length, pipeline.accept);
        asm.jump(ordinary).label(leave);
        jumpIfLength(protocol.length, ofMember());
        asm.jump(ordinary).label(query);
        jumpIfLength(protocol.length, ofRouter());
        asm.load(R1, read(protocol.length + Short.BYTES, Short.BYTES))
                .bigEndian16(R1)
                .mul(R1, protocol.addressLength)
                .add(R1, protocol.length + Integer.BYTES)
                .jumpIf(R7, EQUAL, R1, ofRouter())
                .jump(ordinary)
                .label(records);
        records(protocol);
    }

    /** The length must fit the number of records and some sources, and the first must be valid. */
    private void records(Membership protocol) {
        Location first = read(HEADER_LENGTH, Short.BYTES);
        pipeline.jumpIf(first.slice(0, Byte.BYTES), EQUAL, 0, ordinary);
        asm.jumpIf32(R1, GREATER, RECORD_TYPE_MAX, ordinary);
        pipeline.jumpIf(first.slice(1, Byte.BYTES), NOT_EQUAL, 0, ordinary);
        requireGroup(protocol, HEADER_LENGTH + Integer.BYTES);
        jumpIfLength(HEADER_LENGTH + Integer.BYTES + protocol.addressLength, ofMember());
        asm.load(R1, read(HEADER_LENGTH - Short.BYTES, Short.BYTES))
                .bigEndian16(R1)
                .mul(R1, Integer.BYTES + protocol.addressLength)
                .add(R1, HEADER_LENGTH)
                .jumpIf(R7, LESS, R1, ordinary)
                .sub(R7, R1)
                .jumpIf(R7, ANY_BIT_OF, protocol.addressLength - 1, ordinary)
                .jump(ofMember());
    }

    private void requireGroup(Membership protocol, int offset) {
        Location first = read(offset, Byte.BYTES);
        if (protocol.equals(Membership.IGMP)) {
            pipeline.jumpUnlessIpv4Multicast(first, ordinary);
        } else {
            pipeline.jumpIf(first, NOT_EQUAL, 0xFF, ordinary);
        }
    }

    /** A padded frame counts as having any length. */
    private void jumpIfLength(int length, Label target) {
        asm.jumpIf(R7, EQUAL, length, target);
        pipeline.jumpIf(
                ProgramWriter.context(SkBuff.LEN_OFFSET), LESS_OR_EQUAL, PADDED_LENGTH, target);
    }

    /**
     * The hop limit proves that an arriving message is from this link, not that one stays on it.
     */
    private void discovery() {
        Label routerSolicitation = new Label("router solicitation");
        Label solicitation = new Label("neighbour solicitation");
        Label advertisement = new Label("neighbour advertisement");
        Label fromRouter = new Label("router advertisement");
        pipeline.jumpIf(pipeline.transportOffset, NOT_EQUAL, IP + Ipv6.HEADER_LENGTH, ordinary);
        asm.jumpIf(R7, ANY_BIT_OF, OPTION_LENGTH - 1, ordinary);
        pipeline.jumpIf(read(1, Byte.BYTES), NOT_EQUAL, 0, ordinary);
        asm.jumpIf(R8, EQUAL, SourceCheck.ROUTER_SOLICITATION, routerSolicitation)
                .jumpIf(R8, EQUAL, SourceCheck.NEIGHBOUR_SOLICITATION, solicitation)
                .jumpIf(R8, EQUAL, SourceCheck.NEIGHBOUR_ADVERTISEMENT, advertisement)
                .jumpIf(R8, EQUAL, SourceCheck.ROUTER_ADVERTISEMENT, fromRouter)
                .jump(ordinary)
                .label(fromRouter);
        jumpIfLinkLocal(pipeline.source(), ofRouter());
        asm.jump(ordinary).label(routerSolicitation);
        requireOptions(HEADER_LENGTH, 1);
        jumpIfLinkScoped(ofMember());
        asm.jump(ordinary).label(solicitation);
        solicitation();
        asm.label(advertisement);
        requireOptions(TARGET_END, 1);
        if (pipeline.isOutbound) {
            jumpIfLinkScoped(pipeline.accept);
            related.requireSolicitation(ordinary);
        }
        asm.jump(pipeline.accept);
    }

    /** Its destination is the target or the target's solicited-node group, which end alike. */
    private void solicitation() {
        requireOptions(TARGET_END, 2);
        int tail = Addresses.LENGTH - Short.BYTES;
        pipeline.jumpIfDifferent(
                read(HEADER_LENGTH + tail, Short.BYTES),
                pipeline.destination().slice(tail, Short.BYTES),
                ordinary);
        if (pipeline.isOutbound) {
            jumpIfLinkScoped(pipeline.accept);
            asm.jump(ordinary);
            return;
        }
        jumpIfLinkLocal(pipeline.source(), pipeline.accept);
        Label isolated = new Label("response needs a record");
        PolicyCheck.findSubject(pipeline, pipeline.wire.get(ConnectionKey.IFINDEX), isolated);
        pipeline.jumpIf(Subject.EGRESS.at(R0), EQUAL, PolicyTables.OPEN, pipeline.accept);
        asm.label(isolated);
        related.acceptSolicitation();
    }

    /** The message has {@code length} bytes, and at most {@code count} of the usual options. */
    private void requireOptions(int length, int count) {
        Label done = new Label("options checked");
        for (int i = 0; i < count; i++) {
            Label usual = new Label("usual option");
            int offset = length + i * OPTION_LENGTH;
            asm.jumpIf(R7, EQUAL, offset, done);
            asm.load(R1, read(offset, Short.BYTES));
            OPTIONS.forEach(type -> asm.jumpIf(R1, EQUAL, network16(type << Byte.SIZE | 1), usual));
            asm.jump(ordinary).label(usual);
        }
        asm.jumpIf(R7, NOT_EQUAL, length + count * OPTION_LENGTH, ordinary).label(done);
    }

    /** Jumps if no router forwards the packet. */
    private void jumpIfLinkScoped(Label target) {
        jumpIfLinkLocal(pipeline.source(), target);
        jumpIfLinkLocal(pipeline.destination(), target);
        pipeline.jumpIf(
                pipeline.destination().slice(0, Short.BYTES), EQUAL, network16(0xFF02), target);
    }

    private void jumpIfLinkLocal(Location address, Label target) {
        pipeline.jumpIf(address.slice(0, Short.BYTES), EQUAL, network16(0xFE80), target);
    }

    /** Where a valid message goes that members send to routers. */
    private Label ofMember() {
        return pipeline.isOutbound ? pipeline.accept : forRouters;
    }

    /** Where a valid message goes that routers send to members. */
    private Label ofRouter() {
        return pipeline.isOutbound ? forRouters : pipeline.accept;
    }

    /**
     * Containers that are exempt from source verification are routers. The others are flooded with
     * messages for routers all the time, so those are dropped without a record.
     */
    private void evaluate() {
        Label member = new Label("container is no router");
        Label denied = new Label("message denied");
        Label evaluate = new Label("evaluate the message");
        Location port = pipeline.wire.get(ConnectionKey.IFINDEX);
        asm.label(forRouters);
        pipeline.lookUp(Table.SENDERS, port, member);
        pipeline.jumpIf(Sender.IS_EXEMPT.at(R0), NOT_EQUAL, 0, pipeline.accept);
        asm.label(member).mov(R8, pipeline.isOutbound ? 1 : 0).jump(evaluate);
        asm.label(ordinary).mov(R8, 1).label(evaluate);
        PolicyCheck.evaluate(
                pipeline,
                new PolicyCheck.Query(
                        PolicyCheck.Query.Occasion.UNTRACKED,
                        port,
                        pipeline.opener,
                        pipeline.peer,
                        pipeline.serverPort),
                denied);
        asm.jump(pipeline.accept).label(denied).jumpIf(R8, EQUAL, 0, pipeline.drop);
        asm.jump(pipeline.deny);
    }

    private Location headerByte(int offset) {
        asm.mov(R2, IP + offset);
        return load(Byte.BYTES);
    }

    /** Copies bytes of the message; they are valid until the next call. */
    private Location read(int offset, int length) {
        asm.load(R2, pipeline.transportOffset).add(R2, offset);
        return load(length);
    }

    private Location load(int length) {
        Location loaded = bytes.slice(0, length);
        pipeline.loadBytes(loaded, ordinary);
        return loaded;
    }
}
