package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.NetworkOrder.network32;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R9;

import weave.core.frame.Ethernet;
import weave.core.frame.Udp;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Clock;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.PortHandover;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The stage for packets that belong to earlier ones without having their ports: later fragments,
 * ICMP errors, DHCP replies and neighbour advertisements. They get the verdict, translation and
 * path of those.
 */
final class RelatedPackets {
    private static final int DHCP_SERVER = network16(67);
    private static final int DHCP_CLIENT = network16(68);
    private static final int BOOT_REQUEST = 1;
    private static final int BOOT_REPLY = 2;
    private static final int DHCP_ID_OFFSET = 4;
    private static final int DHCP_COOKIE_OFFSET = 236;
    private static final int DHCP_COOKIE = network32(0x6382_5363);

    /** The frame with the longest message that every server must accept (RFC 2131). */
    private static final int DHCP_REQUEST_MAX = Ethernet.HEADER_LENGTH + 576;

    /** Longer than Linux waits for a packet's fragments, or a DHCP client for a reply. */
    private static final int TIMEOUT = Clock.ticks(64);

    private final Pipeline pipeline;
    private final BpfAssembler asm;

    /** Stores {@link Pipeline#key}, and accepts the packet. */
    private final Label record = new Label("record a related entry");

    private final Label firstFragment = new Label("outbound first fragment");
    private final Label fragmentChecked = new Label("early fragments followed");

    RelatedPackets(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
    }

    /**
     * A container without an address cannot be evaluated by it. It may broadcast DHCP requests, and
     * then receives the replies with their transaction id. Continues for all other packets.
     */
    void passDhcp() {
        if (!pipeline.hasPolicy) {
            return;
        }
        Label other = new Label("not DHCP");
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, other);
        pipeline.jumpIf(pipeline.wire.get(ConnectionKey.OWN_PORT), NOT_EQUAL, DHCP_CLIENT, other);
        pipeline.jumpIf(pipeline.wire.get(ConnectionKey.OTHER_PORT), NOT_EQUAL, DHCP_SERVER, other);
        pipeline.jumpIfIpv6(other);
        pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, other);
        if (pipeline.isOutbound) {
            pipeline.jumpIf(pipeline.destination().get(Addresses.IPV4), NOT_EQUAL, -1, other);
            pipeline.jumpIf(
                    ProgramWriter.context(SkBuff.LEN_OFFSET), GREATER, DHCP_REQUEST_MAX, other);
        }
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = portKey(ConnectionKey.DHCP_REQUEST);
            Location word = key.get(ConnectionKey.PORTS);
            loadDhcp(word, DHCP_COOKIE_OFFSET, other);
            pipeline.jumpIf(word, NOT_EQUAL, DHCP_COOKIE, other);
            loadDhcp(word, 0, other);
            int operation = pipeline.isOutbound ? BOOT_REQUEST : BOOT_REPLY;
            pipeline.jumpIf(word.slice(0, Byte.BYTES), NOT_EQUAL, operation, other);
            loadDhcp(word, DHCP_ID_OFFSET, other);
            if (pipeline.isOutbound) {
                pipeline.copy(pipeline.key, key);
                asm.jump(record);
            } else {
                pipeline.findLive(key, other);
                pipeline.returnIfPossible();
                asm.jump(pipeline.accept);
            }
        }
        asm.label(other);
    }

    private void loadDhcp(Location word, int offset, Label truncated) {
        asm.load(R2, pipeline.transportOffset).add(R2, Udp.HEADER_LENGTH + offset);
        pipeline.loadBytes(word, truncated);
    }

    /** Allocates a key that has only the container's port and a kind. */
    private Location portKey(int kind) {
        Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
        pipeline.clear(key);
        pipeline.copy(key.get(ConnectionKey.IFINDEX), pipeline.wire.get(ConnectionKey.IFINDEX));
        asm.store(key.get(ConnectionKey.KIND), kind);
        return key;
    }

    /** Accepts a neighbour solicitation, and records that its sender is on the link. */
    void acceptSolicitation() {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            pipeline.copy(pipeline.key, solicitationKey());
        }
        asm.jump(record);
    }

    /** Continues if the packet's destination has lately sent a neighbour solicitation. */
    void requireSolicitation(Label unsolicited) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            pipeline.findLive(solicitationKey(), unsolicited);
        }
    }

    private Location solicitationKey() {
        Location key = portKey(ConnectionKey.SOLICITATION);
        pipeline.copy(key.get(ConnectionKey.OTHER_ADDRESS), pipeline.peer);
        return key;
    }

    /**
     * Records a packet of the connection in R9 if it is a first fragment, and accepts it. UDP
     * fragments cross the bridge in any order of arrival; conntrack accepts a UDP packet at any
     * time.
     */
    void acceptTracked() {
        Label tcp = new Label("TCP fragment");
        Label noRoom = new Label("no room for a related entry");
        pipeline.jumpIf(pipeline.isFirstFragment, EQUAL, 0, pipeline.accept);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, tcp);
        pipeline.setBits(pipeline.flags, Connection.BRIDGED);
        asm.label(tcp);
        // Charge the connection's initiator, which may have asked for large replies.
        pipeline.copy(pipeline.opener, Connection.OPENER.at(R9));
        pipeline.copy(pipeline.peer, Connection.PEER.at(R9));
        fragmentKey();
        asm.label(record);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location draft = ConnectionTracker.draft(pipeline, TIMEOUT);
            ConnectionAllocator.store(pipeline, pipeline.key, draft, noRoom);
        }
        asm.jump(pipeline.accept).label(noRoom);
        Overflow.count(pipeline, Counters.Pressure.UNTRACKED);
        asm.jump(pipeline.accept);
    }

    /**
     * Only IPv4 identifies a packet by its protocol too; IPv6 may name it in the first fragment.
     */
    private void fragmentKey(Location key, int kind) {
        Label ipv4 = new Label("fragment with a protocol");
        pipeline.copy(key, pipeline.wire);
        pipeline.jumpIfIpv4(ipv4);
        asm.store(key.get(ConnectionKey.PROTOCOL), 0).label(ipv4);
        pipeline.copy(key.get(ConnectionKey.PORTS), pipeline.fragmentId);
        asm.store(key.get(ConnectionKey.KIND), kind);
    }

    private void fragmentKey() {
        fragmentKey(
                pipeline.key,
                pipeline.isOutbound ? ConnectionKey.FRAGMENTS_OUT : ConnectionKey.FRAGMENTS_IN);
    }

    /** Ends the stage for a fragment without ports. */
    void passLaterFragment(Label unrelated) {
        fragmentKey();
        pipeline.findLive(pipeline.key, unrelated);
        follow();
    }

    /**
     * Records an outbound UDP fragment that has overtaken the first one, and accepts it
     * untranslated. Continues for all other packets.
     */
    void recordEarlyFragment() {
        Label other = new Label("no early fragment");
        pipeline.jumpIf(pipeline.packetClass, NOT_EQUAL, PacketParser.LATER_FRAGMENT, other);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, other);
        fragmentKey(pipeline.key, ConnectionKey.EARLY_FRAGMENTS);
        asm.jump(record).label(other);
    }

    /** Netfilter can reassemble a datagram only if the port translates none of its fragments. */
    void followEarlyFragments() {
        pipeline.jumpIf(pipeline.isFirstFragment, NOT_EQUAL, 0, firstFragment);
        asm.label(fragmentChecked);
    }

    /** The rest of {@link #followEarlyFragments}, out of line: other packets then take no jump. */
    void writeFirstFragmentCheck() {
        asm.label(firstFragment);
        pipeline.jumpIf(pipeline.protocol(), NOT_EQUAL, PacketParser.UDP, fragmentChecked);
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            Location key = pipeline.stack.allocate(ConnectionKey.LAYOUT);
            fragmentKey(key, ConnectionKey.EARLY_FRAGMENTS);
            pipeline.findLive(key, fragmentChecked);
        }
        asm.store(Connection.EXPIRES.at(R9), 0);
        ServiceTranslator.handToKubeProxy(pipeline);
        pipeline.mergeStates();
        asm.jump(fragmentChecked);
    }

    /** Ends the stage for an ICMP error. */
    void passError(Label unrelated) {
        pipeline.copy(pipeline.reporter, pipeline.wire.get(ConnectionKey.OTHER_ADDRESS));
        PacketParser.parseQuoted(pipeline, unrelated);
        pipeline.mergeStates();
        if (pipeline.isOutbound) {
            findQuotedOutbound(unrelated);
        } else {
            // The key still has the error's own destination, which must be the quoted sender.
            pipeline.jumpIfDifferent(
                    pipeline.key.get(ConnectionKey.OWN_ADDRESS),
                    pipeline.wire.get(ConnectionKey.OWN_ADDRESS),
                    unrelated);
            pipeline.findLive(pipeline.wire, unrelated);
        }
        requireStillAllowed(unrelated);
        FlowCounter.countError(pipeline);
        follow();
    }

    /** Errors must not outlive the verdict of their connection in R9. */
    private void requireStillAllowed(Label denied) {
        Label outdated = new Label("quoted verdict outdated");
        Label allowed = new Label("quoted connection allowed");
        pipeline.jumpIfDifferent(Connection.GENERATION.at(R9), pipeline.generation(), outdated);
        asm.jump(allowed).label(outdated);
        PolicyCheck.evaluate(pipeline, PolicyCheck.Query.ofEntry(pipeline), denied);
        asm.label(allowed);
    }

    /** An error to a third party would be a way out of egress isolation. */
    private void findQuotedOutbound(Label unrelated) {
        Label alias = new Label("error about a translated connection");
        Label found = new Label("quoted connection found");
        pipeline.jumpIfDifferent(pipeline.reporter, pipeline.destination(), unrelated);
        pipeline.findLive(pipeline.wire, alias);
        pipeline.jumpIfClear(Connection.FLAGS.at(R9), Connection.TRANSLATED, found);
        asm.label(alias);
        ServiceTranslator.findAlias(pipeline, unrelated);
        asm.label(found);
    }

    /** Accepts the packet with the translation and path of the entry in R9. */
    private void follow() {
        Label direct = new Label("related to a direct connection");
        pipeline.copy(pipeline.target, Connection.TRANSLATION.at(R9));
        pipeline.copy(pipeline.flags, Connection.FLAGS.at(R9));
        pipeline.jumpIfClear(pipeline.flags, Connection.BRIDGED, direct);
        pipeline.returnIfPossible();
        asm.jump(pipeline.accept).label(direct);
        if (pipeline.isOutbound) {
            pipeline.setContext(PortHandover.VERDICT, PortHandover.MAY_BYPASS);
        }
        asm.jump(pipeline.accept);
    }
}
