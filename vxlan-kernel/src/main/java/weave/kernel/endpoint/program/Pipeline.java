package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.ANY_BIT_OF;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.LESS_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R9;

import weave.core.frame.Ethernet;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.EndpointMaps;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.PolicyLayouts.State;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.Table;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * What the stages of one endpoint program share: its variables, which are zero at the start, and
 * its endings. R9 points to the packet's connection once that is found; R7 and R8 belong to the
 * running stage.
 */
final class Pipeline extends ProgramWriter {
    final ProgramHook hook;
    final boolean isOutbound;
    final boolean hasPolicy;
    final boolean hasDomains;
    final boolean countsFlows;
    final boolean knowsSockets;

    /** The key as it is in the packet; for an ICMP error, as in the quoted packet. */
    final Location wire = stack.allocate(ConnectionKey.LAYOUT);

    /** One of the packet classes of {@link PacketParser}. */
    final Location packetClass = stack.allocate(Byte.BYTES);

    /** The packet's contribution to {@link Connection#SENT} or {@link Connection#RECEIVED}. */
    final Location stateFlags = stack.allocate(Byte.BYTES);

    /** 1 for a TCP SYN or an SCTP INIT. */
    final Location opens = stack.allocate(Byte.BYTES);

    final Location isFirstFragment = stack.allocate(Byte.BYTES);

    /** The key after service translation. */
    final Location key = stack.allocate(ConnectionKey.LAYOUT);

    /** As {@link Connection#SERVER_PORT}, if the packet's sender opens the connection. */
    final Location serverPort = stack.allocate(Short.BYTES);

    /** As {@link Connection#OPENER}, for a new entry. */
    final Location opener = stack.allocate(Byte.BYTES);

    /** As {@link Connection#FLAGS}; {@code TRANSLATED} says that {@link #target} is set. */
    final Location flags = stack.allocate(Byte.BYTES);

    /** As {@link Connection#PEER}, for this packet. */
    final Location peer = stack.allocate(Addresses.LENGTH);

    /** How this packet is rewritten. */
    final Location target = stack.allocate(Translation.LAYOUT);

    /** The remote address in the IP header of an ICMP error. */
    final Location reporter = stack.allocate(Addresses.LENGTH);

    /** A snapshot of {@link State}. */
    final Location state = stack.allocate(State.LAYOUT);

    final Location now = stack.allocate(Integer.BYTES);
    final Location transportOffset = stack.allocate(Integer.BYTES);
    final Location quotedTransportOffset = stack.allocate(Integer.BYTES);
    final Location fragmentId = stack.allocate(Integer.BYTES);
    final Location sequence = stack.allocate(Integer.BYTES);

    /** As {@code PortHandover.BRIDGE_ENTRY}; 0 for a frame that has crossed the bridge. */
    final Location bridgeEntry = stack.allocate(Integer.BYTES);

    /** The side that has denied the packet. */
    final Location side = stack.allocate(Integer.BYTES);

    /** 1 if the frame arrives without having crossed the bridge. */
    final Location isDirect = stack.allocate(Byte.BYTES);

    /** 1 if the frame has {@link HostOrigin#stackTag}. */
    final Location isFromHostStack = stack.allocate(Byte.BYTES);

    /** 1 for an ICMP echo request. */
    final Location isEchoRequest = stack.allocate(Byte.BYTES);

    /** 1 if the parser has read an IP header. */
    final Location hasAddresses = stack.allocate(Byte.BYTES);

    /** 1 if the source port must change before kube-proxy sees it; see {@link SourcePorts}. */
    final Location isPortTaken = stack.allocate(Byte.BYTES);

    /** The type of an ICMP or IGMP message. */
    final Location icmpType = stack.allocate(Byte.BYTES);

    /** Why the packet is dropped, as {@code Counters.DropKey.REASON}. */
    final Location dropReason = stack.allocate(Byte.BYTES);

    /** All of the above. */
    final Location variables = stack.allocated();

    /** In network order; see {@link #readEtherType}. */
    final Location etherType;

    /** Rewrites the packet if it is translated, and forwards it. */
    final Label accept = new Label("accept");

    /** Counts the packet as blocked, and drops it. */
    final Label deny = new Label("deny");

    /** Drops the packet without a record. */
    final Label drop = new Label("drop");

    /** Returns the frame to the bridge, because netfilter must see it. */
    final Label returnToBridge = new Label("return to the bridge");

    /** The callback of {@link DomainCheck}. */
    final Label nameSearch = new Label("search the names");

    Pipeline(EndpointMaps maps, ProgramHook hook, boolean knowsSockets) {
        super(maps);
        this.hook = hook;
        this.knowsSockets = knowsSockets;
        this.isOutbound = hook.isOutbound();
        this.hasPolicy = maps.has(Table.SUBJECTS);
        this.hasDomains = maps.hasDomains();
        this.countsFlows = maps.has(Table.FLOW_COUNTS);
        this.etherType =
                hook.mayClaimProtocol()
                        ? stack.allocate(Short.BYTES)
                        : context(SkBuff.PROTOCOL_OFFSET);
    }

    /**
     * At an egress, the context's protocol is whatever a packet socket has claimed, such as that of
     * a macvlan guest. The receiver goes by the frame, and so must the program.
     */
    void readEtherType() {
        if (hook.mayClaimProtocol()) {
            asm.mov(R2, Ethernet.TYPE_OFFSET);
            loadBytes(etherType, drop);
        }
    }

    /** For places where paths with different variables join. */
    void mergeStates() {
        mergeStates(variables);
    }

    Location protocol() {
        return wire.get(ConnectionKey.PROTOCOL);
    }

    Location generation() {
        return state.get(State.GENERATION);
    }

    /** The packet's source address. */
    Location source() {
        return wire.get(isOutbound ? ConnectionKey.OWN_ADDRESS : ConnectionKey.OTHER_ADDRESS);
    }

    Location destination() {
        return wire.get(isOutbound ? ConnectionKey.OTHER_ADDRESS : ConnectionKey.OWN_ADDRESS);
    }

    Location sourcePort() {
        return wire.get(isOutbound ? ConnectionKey.OWN_PORT : ConnectionKey.OTHER_PORT);
    }

    Location destinationPort() {
        return wire.get(isOutbound ? ConnectionKey.OTHER_PORT : ConnectionKey.OWN_PORT);
    }

    /** Looks up an entry of the connection table that has not expired; R9 then points to it. */
    void findLive(Location entryKey, Label absent) {
        lookUp(Table.CONNECTIONS, entryKey, absent);
        asm.mov(R9, R0);
        jumpIfExpired(absent);
    }

    /** Tests the entry in R9. */
    void jumpIfExpired(Label expired) {
        asm.load(R1, Connection.EXPIRES.at(R9))
                .load(R2, now)
                .jumpIf32(R1, LESS_OR_EQUAL, R2, expired);
    }

    /** Sets when an entry expires. */
    void expireIn(Location entry, int ticks) {
        asm.load(R1, now).add32(R1, ticks).store(entry.get(Connection.EXPIRES), R1);
    }

    /** Jumps unless all these bits are clear. */
    void jumpIfSet(Location bits, int mask, Label target) {
        jumpIf(bits, ANY_BIT_OF, mask, target);
    }

    void jumpIfClear(Location bits, int mask, Label target) {
        asm.load(R1, bits).and(R1, mask).jumpIf(R1, EQUAL, 0, target);
    }

    /** Jumps unless the program runs at the bridge device. Needs policy; changes R1 and R2. */
    void jumpUnlessAtBridgeDevice(Label target) {
        asm.loadMapValue(R2, maps.of(Table.BRIDGE), 0).load(R2, Scalar.VALUE.at(R2));
        asm.load(R1, context(SkBuff.IFINDEX_OFFSET)).jumpIf(R1, NOT_EQUAL, R2, target);
    }

    void jumpIfIpv6(Label target) {
        jumpIf(etherType, EQUAL, network16(Ethernet.TYPE_IPV6), target);
    }

    void jumpIfIpv4(Label target) {
        jumpIf(etherType, EQUAL, network16(Ethernet.TYPE_IPV4), target);
    }

    /** Tests the first byte of an IPv4 address. */
    void jumpUnlessIpv4Multicast(Location first, Label target) {
        asm.load(R1, first).and(R1, 0xF0).jumpIf(R1, NOT_EQUAL, 0xE0, target);
    }

    /** Jumps if the protocol is neither TCP nor UDP, the two that may bypass the bridge. */
    void jumpUnlessTcpOrUdp(Label target) {
        Label isEither = new Label("TCP or UDP");
        jumpIf(protocol(), EQUAL, PacketParser.TCP, isEither);
        asm.jumpIf32(R1, NOT_EQUAL, PacketParser.UDP, target).label(isEither);
    }

    /** Clears the ports in a counter's key for ICMP, where they hold an echo's identifier. */
    void clearIfEcho(Location ports) {
        Label echo = new Label("echo");
        Label done = new Label("no identifier");
        jumpIf(protocol(), EQUAL, PacketParser.ICMP, echo);
        asm.jumpIf32(R1, NOT_EQUAL, PacketParser.ICMPV6, done)
                .label(echo)
                .store(ports, 0)
                .label(done);
    }

    /** Returns the frame to the bridge if the datapath allows that; otherwise continues. */
    void returnIfPossible() {
        if (!isOutbound) {
            jumpIf(bridgeEntry, NOT_EQUAL, 0, returnToBridge);
        }
    }

    /** Jumps if {@link Table#LEASE} has been over for {@code graceTicks}. Changes R1 and R2. */
    void jumpIfLeaseExpired(int graceTicks, Label expired) {
        Label valid = new Label("lease valid");
        asm.loadMapValue(R1, maps.of(Table.LEASE), 0)
                .load(R1, Scalar.VALUE.at(R1))
                .jumpIf(R1, EQUAL, 0, valid)
                .add32(R1, graceTicks)
                .load(R2, now)
                .jumpIf32(R1, LESS_OR_EQUAL, R2, expired)
                .label(valid);
    }
}
