package weave.kernel.vxlan.program;

import static weave.linux.bpf.BpfHelpers.BPF_FUNC_ktime_get_ns;
import static weave.linux.bpf.BpfHelpers.BPF_FUNC_redirect;
import static weave.linux.bpf.Condition.EQUAL;
import static weave.linux.bpf.Condition.GREATER;
import static weave.linux.bpf.Condition.GREATER_OR_EQUAL;
import static weave.linux.bpf.Condition.NOT_EQUAL;
import static weave.linux.bpf.Register.R0;
import static weave.linux.bpf.Register.R1;
import static weave.linux.bpf.Register.R2;
import static weave.linux.bpf.Register.R6;
import static weave.linux.bpf.Register.R7;
import static weave.linux.bpf.Register.R8;
import static weave.linux.bpf.Register.R9;

import weave.core.fastdp.VxlanLayout;
import weave.core.frame.Ethernet;
import weave.kernel.vxlan.maps.DatapathMaps;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.linux.bpf.BpfAssembler;
import weave.linux.bpf.BpfMap;
import weave.linux.bpf.Location;
import weave.linux.bpf.SkBuff;

/**
 * The BPF code that sends a container's packet to an on-link neighbour without encapsulation. It
 * replaces the containers' MACs by the hosts', and so takes only frames from which the neighbour's
 * {@link RoutedReceiving} will restore the same MACs.
 *
 * <p>It expects the context in R6, the tunnel id in R8 and the next hop's entry in R9, and changes
 * R7. Other frames continue after this code, unchanged.
 */
final class RoutedSending {
    private static final String ENCAPSULATE = "encapsulate";

    private final DatapathWriter out;
    private final BpfAssembler asm;
    private final RoutingMaps maps;
    private final Location route;

    private RoutedSending(DatapathWriter out, RoutingMaps maps) {
        this.out = out;
        this.asm = out.asm;
        this.maps = maps;
        this.route = out.stack.allocate(Long.BYTES);
    }

    static void assemble(DatapathWriter out, RoutingMaps maps) {
        RoutedSending code = new RoutedSending(out, maps);
        code.findRoute();
        code.verifyAddresses();
        code.useLease();
        code.send();
        out.asm.label(ENCAPSULATE);
    }

    private void findRoute() {
        findForPeer(maps.routes());
        asm.store(route, R0)
                .load32(R1, R0, RoutingMaps.ROUTE_VERSION)
                .jumpIf(R1, EQUAL, 0, ENCAPSULATE)
                .load32(R1, R0, RoutingMaps.ROUTE_LINK)
                .load32(R2, R9, DatapathMaps.NEIGHBOUR_LINK)
                .jumpIf(R1, NOT_EQUAL, R2, ENCAPSULATE)
                // A router or a relay may have become the next hop since the route was written.
                .load32(R1, R0, RoutingMaps.ROUTE_REMOTE_IP)
                .load32(R2, R9, DatapathMaps.NEIGHBOUR_NEXT_HOP)
                .jumpIf(R1, NOT_EQUAL, R2, ENCAPSULATE);
    }

    private void verifyAddresses() {
        RoutingCode.loadPacket(asm, ENCAPSULATE);
        RoutingCode.requireRoutable(asm, ENCAPSULATE);
        RoutingCode.jumpIfProbePort(asm, ENCAPSULATE);
        asm.load64(R1, R0, RoutingMaps.ROUTE_REMOTE_MAC);
        RoutingCode.findBinding(out, maps, RoutingCode.DESTINATION, ENCAPSULATE);
        Snippets.destinationMac(asm, R1, R7);
        asm.load64(R2, R0, RoutingMaps.BINDING_MAC).jumpIf(R1, NOT_EQUAL, R2, ENCAPSULATE);
        asm.mov(R1, 0);
        RoutingCode.findBinding(out, maps, RoutingCode.SOURCE, ENCAPSULATE);
        Snippets.sourceMac(asm, R1, R7);
        asm.load64(R2, R0, RoutingMaps.BINDING_MAC)
                .jumpIf(R1, NOT_EQUAL, R2, ENCAPSULATE)
                .load32(R1, R0, RoutingMaps.BINDING_TAG)
                .load(R2, route)
                .load32(R2, R2, RoutingMaps.ROUTE_VERSION)
                .jumpIf(R1, GREATER, R2, ENCAPSULATE);
    }

    /** Only the first packet after a probe response writes, so CPUs rarely share the entry. */
    private void useLease() {
        Location now = out.stack.allocate(Long.BYTES);
        asm.call(BPF_FUNC_ktime_get_ns).store(now, R0);
        findForPeer(maps.leases());
        asm.load(R1, now)
                .load64(R2, R0, RoutingMaps.LEASE_UNTIL)
                .jumpIf(R1, GREATER, R2, ENCAPSULATE)
                .add(R1, Math.toIntExact(RoutingMaps.BUSY_LEASE_NANOS))
                .jumpIf(R1, GREATER_OR_EQUAL, R2, "leased")
                .store64(R0, RoutingMaps.LEASE_UNTIL, R1)
                .load64(R1, R7, RoutingCode.SOURCE)
                .store64(R0, RoutingMaps.LEASE_ADDRESSES, R1)
                .store32(R0, RoutingMaps.LEASE_IS_USED, 1)
                .label("leased");
    }

    private void send() {
        RoutingCode.count(out, maps, DatapathMaps.SENT_FRAMES);
        asm.load(R0, route)
                .load64(R1, R0, RoutingMaps.ROUTE_REMOTE_MAC)
                .load64(R2, R0, RoutingMaps.ROUTE_LOCAL_MAC);
        RoutingCode.storeMacs(asm, new Location(R7, 0, Ethernet.TYPE_OFFSET));
        Snippets.clearTag(asm, R6);
        asm.mov(R2, 0)
                .store32(R6, SkBuff.MARK_OFFSET, R2)
                .load32(R1, R0, RoutingMaps.ROUTE_LINK)
                .call(BPF_FUNC_redirect)
                .exit();
    }

    private void findForPeer(BpfMap array) {
        asm.mov(R1, R8).shiftRight(R1, VxlanLayout.SHORT_ID_BITS);
        out.element(array, R1, ENCAPSULATE);
    }
}
