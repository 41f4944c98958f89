package weave.kernel.endpoint.program;

import static weave.linux.bpf.BpfConstants.BPF_F_MARK_MANGLED_0;
import static weave.linux.bpf.BpfConstants.BPF_F_PSEUDO_HDR;
import static weave.linux.bpf.BpfConstants.BPF_F_RECOMPUTE_CSUM;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_l3_csum_replace;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_l4_csum_replace;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R3;
import static weave.linux.bpf.Register.R4;
import static weave.linux.bpf.Register.R5;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;

import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.Tcp;
import weave.core.frame.Udp;
import weave.kernel.endpoint.maps.Addresses;
import weave.kernel.endpoint.maps.Connection;
import weave.kernel.endpoint.maps.ConnectionKey;
import weave.kernel.endpoint.maps.Translation;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Label;
import weave.linux.bpf.Location;
import weave.linux.bpf.StackAllocator;

/**
 * Rewrites a packet from {@link Pipeline#wire} to {@link Pipeline#target}, with its checksums. In
 * an ICMP error it rewrites the quoted packet, and the outer address if it is the same.
 */
final class PacketRewriter {
    private static final int IP = Ethernet.HEADER_LENGTH;
    private static final int ICMP_CHECKSUM_OFFSET = 2;

    private final Pipeline pipeline;
    private final BpfAssembler asm;
    private final boolean isIpv6;
    private final Location oldAddress;
    private final Location newAddress;

    /** Both ports in the order of the header that is rewritten. */
    private final Location oldPorts;

    private final Location newPorts;

    private PacketRewriter(Pipeline pipeline, boolean isIpv6) {
        this.pipeline = pipeline;
        this.asm = pipeline.asm;
        this.isIpv6 = isIpv6;
        this.oldAddress = inHeader(pipeline.wire.get(ConnectionKey.OTHER_ADDRESS));
        this.newAddress = inHeader(pipeline.target.get(Translation.OTHER_ADDRESS));
        this.oldPorts = pipeline.stack.allocate(Integer.BYTES);
        this.newPorts = pipeline.stack.allocate(Integer.BYTES);
    }

    /** Does nothing to a packet that is not translated. Changes R7 and R8. */
    static void rewrite(Pipeline pipeline) {
        Label ipv6 = new Label("rewrite IPv6");
        Label ethernet = new Label("rewrite the MAC address");
        Label done = new Label("rewritten");
        pipeline.jumpIfClear(pipeline.flags, Connection.TRANSLATED, done);
        pipeline.jumpIfIpv6(ipv6);
        rewriteFamily(pipeline, /* isIpv6= */ false);
        pipeline.asm.jump(ethernet).label(ipv6);
        rewriteFamily(pipeline, /* isIpv6= */ true);
        pipeline.asm.label(ethernet);
        if (pipeline.isOutbound) {
            pipeline.asm.mov(R2, 0);
            pipeline.storeBytes(pipeline.target.get(Translation.MAC), pipeline.drop);
        }
        pipeline.asm.label(done);
    }

    private static void rewriteFamily(Pipeline pipeline, boolean isIpv6) {
        try (StackAllocator.Scope _ = pipeline.stack.scope()) {
            new PacketRewriter(pipeline, isIpv6).packet();
        }
    }

    /** The part of a stored address that the IP header has. */
    private Location inHeader(Location address) {
        return isIpv6 ? address : address.get(Addresses.IPV4);
    }

    private void packet() {
        Label error = new Label("rewrite an ICMP error");
        Label outer = new Label("rewrite the IP header");
        Label done = new Label("packet rewritten");
        pipeline.jumpIf(pipeline.packetClass, EQUAL, PacketParser.LATER_FRAGMENT, outer);
        asm.jumpIf32(R1, EQUAL, PacketParser.ICMP_ERROR, error);
        transport();
        asm.jump(outer).label(error);
        quoted();
        pipeline.jumpIfDifferent(inHeader(pipeline.reporter), oldAddress, done);
        if (isIpv6) {
            updateForAddress(BPF_F_PSEUDO_HDR);
        }
        asm.label(outer).mov(R7, IP);
        // IPv6 has no header checksum that would cancel the change in the sum that a NIC reported.
        ipHeader(pipeline.isOutbound, isIpv6 ? BPF_F_RECOMPUTE_CSUM : 0);
        asm.label(done);
    }

    /** R7 is the checksum's offset, and R8 the flags of its update. UDP's checksum may be 0. */
    private void transport() {
        Label found = new Label("checksum found");
        ports(pipeline.isOutbound, pipeline.transportOffset);
        asm.load(R7, pipeline.transportOffset).add(R7, Tcp.CHECKSUM_OFFSET).mov(R8, Integer.BYTES);
        pipeline.jumpIf(pipeline.protocol(), EQUAL, PacketParser.TCP, found);
        asm.add(R7, Udp.CHECKSUM_OFFSET - Tcp.CHECKSUM_OFFSET)
                .or(R8, BPF_F_MARK_MANGLED_0)
                .label(found)
                .mov(R2, R7)
                .mov(R5, R8);
        updateChecksum(BPF_FUNC_l4_csum_replace, oldPorts, newPorts);
        updateForAddress(BPF_F_PSEUDO_HDR);
    }

    /** Leaves R7 and R8 as {@link #transport} does. A quoted IPv4 header sums to a constant. */
    private void quoted() {
        asm.load(R7, pipeline.transportOffset).add(R7, PacketParser.ICMP_HEADER_LENGTH);
        ipHeader(!pipeline.isOutbound, 0);
        ports(!pipeline.isOutbound, pipeline.quotedTransportOffset);
        asm.load(R7, pipeline.transportOffset).add(R7, ICMP_CHECKSUM_OFFSET).mov(R8, Integer.BYTES);
        asm.mov(R2, R7).mov(R5, R8);
        updateChecksum(BPF_FUNC_l4_csum_replace, oldPorts, newPorts);
        if (isIpv6) {
            updateForAddress(0);
        }
    }

    /** Updates the checksum at the offset in R7, with the flags in R8 and these. */
    private void updateForAddress(int flags) {
        for (int at = 0; at < oldAddress.size(); at += Integer.BYTES) {
            asm.mov(R2, R7).mov(R5, R8).or(R5, flags);
            updateChecksum(
                    BPF_FUNC_l4_csum_replace,
                    oldAddress.slice(at, Integer.BYTES),
                    newAddress.slice(at, Integer.BYTES));
        }
    }

    /** Rewrites the remote address in the header at the offset in R7. */
    private void ipHeader(boolean isFromContainer, int storeFlags) {
        int source = isIpv6 ? Ipv6.SOURCE_OFFSET : Ipv4.SOURCE_OFFSET;
        asm.mov(R2, R7).add(R2, isFromContainer ? source + newAddress.size() : source);
        pipeline.storeBytes(newAddress, storeFlags, pipeline.drop);
        if (!isIpv6) {
            asm.mov(R2, R7).add(R2, Ipv4.CHECKSUM_OFFSET).mov(R5, Integer.BYTES);
            updateChecksum(BPF_FUNC_l3_csum_replace, oldAddress, newAddress);
        }
    }

    private void ports(boolean isFromContainer, Location offset) {
        int own = isFromContainer ? 0 : Short.BYTES;
        int other = Short.BYTES - own;
        pipeline.copy(oldPorts.slice(own, Short.BYTES), pipeline.wire.get(ConnectionKey.OWN_PORT));
        pipeline.copy(
                oldPorts.slice(other, Short.BYTES), pipeline.wire.get(ConnectionKey.OTHER_PORT));
        pipeline.copy(newPorts.slice(own, Short.BYTES), pipeline.target.get(Translation.OWN_PORT));
        pipeline.copy(
                newPorts.slice(other, Short.BYTES), pipeline.target.get(Translation.OTHER_PORT));
        asm.load(R2, offset);
        pipeline.storeBytes(newPorts, pipeline.drop);
    }

    /** R2 is the checksum's offset, and R5 the flags. */
    private void updateChecksum(int helper, Location from, Location to) {
        asm.mov(R1, R6)
                .load(R3, from)
                .load(R4, to)
                .call(helper)
                .jumpIf(R0, NOT_EQUAL, 0, pipeline.drop);
    }
}
