package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_pull_data;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_skb_store_bytes;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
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
import static weave.linux.bpf.Register.R9;

import weave.core.frame.Ethernet;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.ProbeFrame;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code on an uplink that receives what a neighbour's {@link RoutedSending} sends. It takes
 * packets from a neighbour's MAC and one of its containers' addresses to a local container's
 * address, and restores the containers' MACs. It also responds to a {@link RoutedProbe}.
 *
 * <p>It expects the context of an IPv4 packet in R6, and a label "drop".
 */
final class RoutedReceiving {
    private static final String PROBE = "routed probe";

    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final RoutingMaps maps;
    private final String other;

    /** The bytes to write into the packet. */
    private final Location bytes;

    private RoutedReceiving(DatapathWriter out, RoutingMaps maps, String other) {
        this.out = out;
        this.asm = out.asm;
        this.maps = maps;
        this.other = other;
        this.bytes = out.stack.allocate(Ethernet.TYPE_OFFSET);
    }

    /**
     * A restored frame continues after this code, with the sender's short id in R8 and its route in
     * R9.
     *
     * @param other where the host's own packets continue
     */
    static void assemble(DatapathWriter out, RoutingMaps maps, String other) {
        RoutedReceiving code = new RoutedReceiving(out, maps, other);
        code.identify();
        RoutingCode.jumpIfProbePort(out.asm, PROBE);
        code.requireAccepted(0, other);
        code.write(0, Ethernet.TYPE_OFFSET);
        RoutingCode.count(out, maps, DatapathMaps.RECEIVED_FRAMES);
        out.asm.jump("restored");
        code.handleProbe();
        out.asm.label("restored");
    }

    /** Leaves the containers' MACs at {@link #bytes}. */
    private void identify() {
        RoutingCode.loadPacket(asm, "pull headers");
        asm.jump("linear")
                .label("pull headers")
                .mov(R1, R6)
                .mov(R2, RoutingCode.HEADERS_LENGTH)
                .call(BPF_FUNC_skb_pull_data);
        RoutingCode.loadPacket(asm, other);
        RoutingCode.requireRoutable(asm.label("linear"), other);
        Snippets.sourceMac(asm, R1, R7);
        // That is the key of local bindings.
        asm.jumpIf(R1, EQUAL, 0, other);
        RoutingCode.findBinding(out, maps, RoutingCode.SOURCE, other);
        asm.load32(R8, R0, RoutingMaps.BINDING_TAG).load64(R9, R0, RoutingMaps.BINDING_MAC);
        asm.mov(R1, 0);
        RoutingCode.findBinding(out, maps, RoutingCode.DESTINATION, other);
        asm.load64(R1, R0, RoutingMaps.BINDING_MAC).mov(R2, R9);
        RoutingCode.storeMacs(asm, bytes);
        out.element(maps.routes(), R8, other);
        Snippets.sourceMac(asm.mov(R9, R0), R1, R7);
        asm.load64(R2, R9, RoutingMaps.ROUTE_REMOTE_MAC)
                .jumpIf(R1, NOT_EQUAL, R2, other)
                .load32(R1, R6, SkBuff.IFINDEX_OFFSET)
                .load32(R2, R9, RoutingMaps.ROUTE_LINK)
                .jumpIf(R1, NOT_EQUAL, R2, other);
    }

    /** Jumps unless the neighbour's packets are accepted for at least this much longer. */
    private void requireAccepted(long nanos, String expired) {
        loadTimeIn(nanos);
        asm.load64(R1, R9, RoutingMaps.ROUTE_ACCEPT_UNTIL).jumpIf(R0, GREATER, R1, expired);
    }

    private void loadTimeIn(long nanos) {
        asm.call(BPF_FUNC_ktime_get_ns).loadImmediate64(R1, nanos).add(R0, R1);
    }

    private void handleProbe() {
        ProbeCode.recognise(out.label(PROBE), RoutingCode.HEADERS_LENGTH, other);
        ProbeCode.loadKind(out, R1);
        asm.jumpIf(R1, EQUAL, ProbeFrame.RESPONSE, "renew lease")
                .jumpIf(R1, NOT_EQUAL, ProbeFrame.REQUEST, "drop");
        respond();
        out.label("renew lease").element(maps.leases(), R8, "drop");
        asm.mov(R9, R0);
        ProbeCode.loadToken(out, R1);
        asm.store32(R9, RoutingMaps.LEASE_TOKEN, R1).store32(R9, RoutingMaps.LEASE_IS_USED, 0);
        loadTimeIn(RoutingMaps.IDLE_LEASE_NANOS);
        asm.store64(R9, RoutingMaps.LEASE_UNTIL, R0).jump("drop");
    }

    /** Swapping the addresses keeps the IPv4 checksum, and a probe has no UDP checksum. */
    private void respond() {
        requireAccepted(RoutingMaps.RESPONSE_MARGIN_NANOS, "drop");
        asm.load32(R1, R7, RoutingCode.DESTINATION)
                .store(bytes.slice(0, Integer.BYTES), R1)
                .load32(R1, R7, RoutingCode.SOURCE)
                .store(bytes.slice(Integer.BYTES, Integer.BYTES), R1);
        write(RoutingCode.SOURCE, 2 * Integer.BYTES);
        asm.store(bytes.slice(0, 1), ProbeFrame.RESPONSE);
        write(RoutingCode.HEADERS_LENGTH + ProbeFrame.KIND, 1);
        asm.load64(R1, R9, RoutingMaps.ROUTE_REMOTE_MAC)
                .load64(R2, R9, RoutingMaps.ROUTE_LOCAL_MAC);
        RoutingCode.storeMacs(asm, bytes);
        write(0, Ethernet.TYPE_OFFSET);
        asm.load32(R1, R9, RoutingMaps.ROUTE_LINK).mov(R2, 0).call(BPF_FUNC_redirect).exit();
    }

    /** By a helper: a direct write would make the kernel unclone all of the host's packets. */
    private void write(int offset, int length) {
        asm.mov(R1, R6)
                .mov(R2, offset)
                .address(R3, bytes)
                .mov(R4, length)
                .mov(R5, 0)
                .call(BPF_FUNC_skb_store_bytes)
                .jumpIf(R0, NOT_EQUAL, 0, "drop");
    }
}
