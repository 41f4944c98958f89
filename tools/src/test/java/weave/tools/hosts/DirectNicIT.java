package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InNewerKernelLab;

/** Direct routing between two NICs, whose driver segments, coalesces and checksums the packets. */
@InNewerKernelLab
class DirectNicIT {
    private static final long TRANSFER_BYTES = 150_000;
    private static final int UDP_ATTEMPTS = 100;

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldCarryAllTrafficWhenTheUplinkIsANic() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cards(one, two);
        one.start(DirectHosts.FLAG);
        two.start(DirectHosts.FLAG, "--peers=" + one.address());
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        one.awaitCarriedBy("direct", two);

        // An emulated host may stall for longer than the lease, which moves traffic to VXLAN.
        for (int i = 0; i < 10 && DirectHosts.routedBytes(two, "received") < TRANSFER_BYTES; i++) {
            Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
        }
        Traffic.ofAllKinds(left, right, TRANSFER_BYTES, UDP_ATTEMPTS);

        assertTrue(DirectHosts.routedBytes(two, "received") >= TRANSFER_BYTES, two.get("/metrics"));
    }
}
