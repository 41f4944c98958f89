package weave.kernel.endpoint.program;

import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.NetworkOrder.network16;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import weave.core.frame.Ethernet;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Counters;
import weave.kernel.endpoint.maps.Drop;
import weave.kernel.endpoint.maps.PolicyLayouts.Scalar;
import weave.kernel.endpoint.maps.ProgramHook;
import weave.kernel.endpoint.maps.SourceTable;
import weave.kernel.endpoint.maps.SourceTable.OwnerKey;
import weave.kernel.endpoint.maps.SourceTable.Sender;
import weave.kernel.endpoint.maps.Table;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;
import weave.linux.bpf.StackAllocator;

/**
 * The stage that drops frames in which a container uses another's address: as its Ethernet or IP
 * source, as the sender of ARP, or as the target or link-layer address in neighbour discovery. In
 * strict mode it also drops addresses without an owner, router advertisements and redirects.
 *
 * <p>It also checks the bridge's guests: at their port, or as {@link GuestFrames} at the bridge
 * device if they have none. A guest owns nothing, so strict mode does not apply to it.
 */
final class SourceCheck {
    private static final int ARP_SENDER_MAC_OFFSET = 22;
    static final int ARP_SENDER_IP_OFFSET = 28;
    static final int ROUTER_SOLICITATION = 133;
    static final int ROUTER_ADVERTISEMENT = 134;
    static final int NEIGHBOUR_SOLICITATION = 135;
    static final int NEIGHBOUR_ADVERTISEMENT = 136;
    private static final int REDIRECT = 137;
    private static final int SOURCE_MAC_OPTION = 1;
    private static final int TARGET_MAC_OPTION = 2;
    private static final int OPTIONS_MAX = 4;
    private static final int VLAN_ID_MASK = 0xFFF;
    private static final int LINK_LOCAL_MASK = network16(0xFFC0);
    private static final int LINK_LOCAL = network16(0xFE80);

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final Location sender;
    private final Location ownerKey;

    /** The address that is being checked; the drop record shows it. */
    private final Location claimed;

    private final Location mac;
    private final Label spoofed = new Label("spoofed");
    private final Label verified = new Label("source verified");

    private SourceCheck(Pipeline pipeline) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.sender = pipeline.stack.allocate(Sender.LAYOUT);
        this.ownerKey = pipeline.stack.allocate(OwnerKey.LAYOUT);
        this.claimed = pipeline.stack.allocate(Addresses.LENGTH);
        this.mac = pipeline.stack.allocate(Ethernet.MAC_LENGTH);
    }

    static void verify(Pipeline pipeline) {
        if (pipeline.hasPolicy) {
            try (StackAllocator.Scope _ = pipeline.stack.scope()) {
                new SourceCheck(pipeline).frame();
            }
        }
    }

    private void frame() {
        Label arp = new Label("verify ARP");
        Label notIp = new Label("verify another protocol");
        switch (pipeline.hook) {
            case BRIDGE_EXIT -> describeGuest();
            case FROM_GUEST -> pipeline.clear(sender);
            default -> findSender();
        }
        pipeline.copy(claimed, pipeline.source());
        checkMac(Ethernet.SOURCE_OFFSET);
        pipeline.jumpIf(pipeline.hasAddresses, EQUAL, 0, notIp);
        checkClaimed();
        neighbourDiscovery();
        asm.label(notIp);
        pipeline.jumpIf(pipeline.packetClass, EQUAL, PacketParser.ARP, arp);
        nestedTags();
        asm.label(arp).mov(R2, ARP_SENDER_IP_OFFSET);
        pipeline.loadBytes(claimed.get(Addresses.IPV4), pipeline.drop);
        asm.store(claimed.get(Addresses.MARK), Addresses.IPV4_MARK);
        checkMac(ARP_SENDER_MAC_OFFSET);
        checkClaimed();
        asm.jump(verified).label(spoofed);
        pipeline.copy(pipeline.peer, claimed);
        if (isAtBridge()) {
            asm.store(pipeline.wire.get(ConnectionKey.IFINDEX), Drop.GUEST);
        }
        asm.store(pipeline.dropReason, Counters.DropKey.SPOOFED)
                .jump(pipeline.deny)
                .label(verified);
    }

    private boolean isAtBridge() {
        return pipeline.hook == ProgramHook.BRIDGE_EXIT;
    }

    /** An ipvlan guest shares the bridge's MAC. */
    private void describeGuest() {
        Label done = new Label("guest described");
        pipeline.clear(sender);
        HostOrigin.requireOwnMac(pipeline, done);
        asm.mov(R2, Ethernet.SOURCE_OFFSET);
        pipeline.loadBytes(sender.get(Sender.MAC), pipeline.drop);
        asm.label(done);
    }

    /** A port without a subject is still being attached: policy blocks all but ARP and the like. */
    private void findSender() {
        Label absent = new Label("no sender");
        Label found = new Label("sender found");
        pipeline.lookUp(Table.SENDERS, pipeline.wire.get(ConnectionKey.IFINDEX), absent);
        pipeline.jumpIf(Sender.IS_EXEMPT.at(R0), NOT_EQUAL, 0, verified);
        pipeline.copy(sender, Sender.LAYOUT.at(R0));
        asm.jump(found).label(absent);
        PolicyCheck.findSubject(pipeline, pipeline.wire.get(ConnectionKey.IFINDEX), verified);
        pipeline.clear(sender);
        asm.label(found);
    }

    private void checkMac(int offset) {
        asm.mov(R2, offset);
        checkMac();
    }

    /** R2 is the offset. */
    private void checkMac() {
        Label unusual = new Label("unusual MAC");
        Label unowned = new Label("unowned MAC");
        Label allowed = new Label("MAC allowed");
        pipeline.loadBytes(mac, pipeline.drop);
        pipeline.jumpIfDifferent(mac, sender.get(Sender.MAC), unusual);
        asm.jump(allowed).label(unusual);
        Location address = ownerKey.get(OwnerKey.ADDRESS);
        pipeline.clear(address);
        asm.store(address.slice(0, Short.BYTES), SourceTable.MAC_MARK);
        pipeline.copy(address.slice(Addresses.LENGTH - mac.size(), mac.size()), mac);
        checkOwner(allowed, unowned);
        asm.label(unowned);
        pipeline.jumpIf(sender.get(Sender.HAS_MAC), EQUAL, 0, allowed);
        rejectIfStrict();
        asm.label(allowed);
    }

    /** Unspecified and link-local sources are needed for DHCP, address probes and discovery. */
    private void checkClaimed() {
        Label unusual = new Label("unusual address");
        Label unowned = new Label("unowned address");
        Label foreign = new Label("foreign address");
        Label allowed = new Label("address allowed");
        pipeline.jumpIfDifferent(claimed, sender.get(Sender.ADDRESS), unusual);
        asm.jump(allowed).label(unusual);
        pipeline.copy(ownerKey.get(OwnerKey.ADDRESS), claimed);
        checkOwner(allowed, unowned);
        asm.label(unowned)
                .load(R1, claimed.slice(0, Short.BYTES))
                .and(R1, LINK_LOCAL_MASK)
                .jumpIf(R1, EQUAL, LINK_LOCAL, allowed)
                .load(R1, claimed.get(Addresses.UPPER_HALF))
                .jumpIf(R1, NOT_EQUAL, 0, foreign);
        pipeline.jumpIf(claimed.get(Addresses.IPV4), NOT_EQUAL, 0, foreign);
        pipeline.jumpIf(claimed.get(Addresses.MARK), EQUAL, 0, allowed);
        asm.jumpIf32(R1, EQUAL, Addresses.IPV4_MARK, allowed).label(foreign);
        rejectIfStrict();
        asm.label(allowed);
    }

    private void checkOwner(Label own, Label unowned) {
        asm.store(ownerKey.get(OwnerKey.PREFIX_BITS), AddressPrefix.LENGTH_MAX);
        pipeline.lookUp(Table.SOURCES, ownerKey, unowned);
        pipeline.jumpIfDifferent(
                Scalar.VALUE.at(R0), pipeline.wire.get(ConnectionKey.IFINDEX), spoofed);
        asm.jump(own);
    }

    private void rejectIfStrict() {
        if (pipeline.hook == ProgramHook.FROM_CONTAINER) {
            asm.loadMapValue(R1, pipeline.maps.of(Table.STRICT), 0);
            pipeline.jumpIf(Scalar.VALUE.at(R1), NOT_EQUAL, 0, spoofed);
        }
    }

    /** More extension headers than the parser skips could hide an advertisement. */
    private void neighbourDiscovery() {
        Label options = new Label("discovery options");
        Label ofRouter = new Label("a router's message");
        pipeline.jumpIf(pipeline.etherType, NOT_EQUAL, network16(Ethernet.TYPE_IPV6), verified);
        pipeline.jumpIf(pipeline.packetClass, EQUAL, PacketParser.LATER_FRAGMENT, verified);
        asm.load(R1, pipeline.protocol());
        PacketParser.EXTENSIONS.forEach(type -> asm.jumpIf(R1, EQUAL, type, spoofed));
        asm.jumpIf(R1, NOT_EQUAL, PacketParser.ICMPV6, verified)
                .load(R1, pipeline.icmpType)
                .jumpIf(R1, EQUAL, ROUTER_ADVERTISEMENT, ofRouter)
                .jumpIf(R1, EQUAL, REDIRECT, ofRouter)
                .load(R7, pipeline.transportOffset)
                .add(R7, PacketParser.ICMP_HEADER_LENGTH)
                .mov(R8, SOURCE_MAC_OPTION)
                .jumpIf(R1, EQUAL, ROUTER_SOLICITATION, options)
                .mov(R2, R7)
                .add(R7, Addresses.LENGTH)
                .jumpIf(R1, EQUAL, NEIGHBOUR_SOLICITATION, options)
                .jumpIf(R1, NOT_EQUAL, NEIGHBOUR_ADVERTISEMENT, verified);
        pipeline.loadBytes(claimed, pipeline.drop);
        checkClaimed();
        asm.mov(R8, TARGET_MAC_OPTION).label(options);
        checkMacOption();
        asm.jump(verified).label(ofRouter);
        rejectIfStrict();
        asm.jump(verified);
    }

    /**
     * Checks the first option of the type in R8, which receivers use. R7 is the options' offset.
     */
    private void checkMacOption() {
        Label found = new Label("link-layer address option");
        Location header = mac.slice(0, Short.BYTES);
        for (int i = 0; i < OPTIONS_MAX; i++) {
            asm.mov(R2, R7);
            pipeline.loadBytes(header, verified);
            asm.load(R1, header.slice(0, Byte.BYTES)).jumpIf(R1, EQUAL, R8, found);
            // Receivers discard a message with an option of length 0.
            asm.load(R1, header.slice(1, Byte.BYTES)).jumpIf(R1, EQUAL, 0, verified);
            asm.mul(R1, Long.BYTES).add(R7, R1);
        }
        asm.jump(spoofed).label(found).mov(R2, R7).add(R2, header.size());
        checkMac();
    }

    /**
     * The kernel has removed the outer VLAN tag, so the packet behind one tag is checked like any
     * other. A receiver ignores tags of VLAN 0, so a second tag behind one could hide any source.
     * At the bridge device the outer tag may still be in the frame, and then hides the source
     * itself.
     */
    private void nestedTags() {
        Label nested = new Label("nested VLAN tags");
        asm.load(R1, pipeline.etherType)
                .jumpIf(R1, EQUAL, network16(Ethernet.TYPE_VLAN), nested)
                .jumpIf(R1, NOT_EQUAL, network16(Ethernet.TYPE_VLAN_SERVICE), verified)
                .label(nested);
        rejectIfStrict();
        if (isAtBridge()) {
            Location control = mac.slice(0, Short.BYTES);
            asm.mov(R2, Ethernet.HEADER_LENGTH);
            pipeline.loadBytes(control, pipeline.drop);
            pipeline.jumpIfClear(control, network16(VLAN_ID_MASK), spoofed);
        }
        pipeline.jumpIf(ProgramWriter.context(SkBuff.VLAN_PRESENT_OFFSET), EQUAL, 0, verified);
        pipeline.jumpIfClear(ProgramWriter.context(SkBuff.VLAN_TCI_OFFSET), VLAN_ID_MASK, spoofed);
        asm.jump(verified);
    }
}
