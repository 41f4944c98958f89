package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.InKernelLab;
import weave.testkit.Soak;

/** Open vSwitch has no probes, so the host's rules must treat heartbeats and frames alike. */
@InKernelLab
@Soak
class OdpFiltersIT {
    private static final String ODP = "--datapath=odp";
    private static final String FLOATING = "192.0.2.11";
    private static final int TRANSFER_BYTES = 200_000;

    @RegisterExtension final Lab lab = new Lab();

    @Test
    void shouldCarryFramesWhenOneHostHasSnatAndTheOtherChecksSourcePorts() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        one.namespace().ip("addr add " + FLOATING + "/32 dev eth0");
        two.namespace().ip("route add " + FLOATING + " dev eth0");
        iptables(one, "-t nat -A POSTROUTING -o eth0 -j SNAT --to " + FLOATING);
        iptables(two, "-A INPUT -s " + one.address() + " -j DROP");
        iptables(two, "-A INPUT -p udp --sport 1024:65535 --dport 6783:6784 -j ACCEPT");
        iptables(two, "-A INPUT -i eth0 -p udp -j DROP");
        two.start(ODP, "--no-dns");
        one.start(ODP, "--no-dns", "--peers=" + two.address());
        one.awaitCarriedBy("fastdp", two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitReaches(right, Host.SOON);

        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);

        // Open vSwitch counts only the packets that a flow has matched.
        String flows = one.namespace().run("ovs-dpctl", "dump-flows", "datapath").orFail();
        assertTrue(
                flows.lines()
                        .anyMatch(flow ->
                                flow.contains("set(tunnel(") && !flow.contains("packets:0,")),
                flows);
    }

    private static void iptables(Host host, String arguments) {
        host.namespace().run(("iptables " + arguments).split(" ", -1)).orFail();
    }
}
