package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;

/** Hosts with their address on loopback and two uplinks: flows leave as the kernel routes them. */
@Privileged
class MultipathIT {
    private static final int FLOWS = 200;
    private static final int PAYLOAD = 1200;

    /** The type of service of every other flow; {@code ip} reads it as hexadecimal. */
    private static final String LOW_DELAY = "10";

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Container left;
    private Container right;

    @Test
    void shouldUseTheKernelsChoiceForEachFlowWhenRoutesOrRulesDifferByFlow() throws Exception {
        one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        lab.cable(one, two);
        route(one, 1, 2);
        route(two, 2, 1);
        one.start();
        two.start("192.0.2.1");
        one.awaitCarriedBy("fastdp", two);
        left = lab.container(one);
        right = lab.container(two);
        left.awaitReaches(right, Host.SOON);
        awaitUsed(true, true);

        NetworkNamespace host = one.namespace();
        host.ip("route replace 192.0.2.2 src 192.0.2.1 via " + Lab.address(0, 2));
        awaitUsed(true, false);
        Await.until("the bypass", Host.SOON, () -> one.get("/report").contains("straight to eth0"));

        host.ip("route add 192.0.2.2 via " + Lab.address(1, 2) + " table 7");
        host.ip("rule add pref 7 ipproto udp dport 6784 table 7");
        awaitUsed(false, true);

        host.ip("rule del pref 7");
        host.ip("rule add pref 7 ipproto udp sport 47000-61000 table 7");
        awaitUsed(true, true);
        host.ip("rule del pref 7");
        awaitUsed(true, false);
        host.ip("route add 192.0.2.2 tos " + LOW_DELAY + " via " + Lab.address(1, 2));
        awaitUsed(true, true);
        assertTrue(one.get("/status/dataplane").contains("to 192.0.2.2: a route with tos"));
    }

    private static void route(Host host, int own, int other) {
        Internet.shell(
                host.namespace(),
                "sysctl -qw net.ipv4.fib_multipath_hash_policy=1 net.ipv4.conf.all.rp_filter=0"
                        + " net.ipv4.conf.eth0.rp_filter=0 net.ipv4.conf.eth1.rp_filter=0");
        host.namespace().ip("addr add 192.0.2." + own + "/32 dev lo");
        host.namespace()
                .ip(
                        "route add 192.0.2.%d src 192.0.2.%d nexthop via %s nexthop via %s"
                                .formatted(
                                        other, own, Lab.address(0, other), Lab.address(1, other)));
    }

    /** An uplink counts as used with a fifth of the flows; frames from user space do not count. */
    private void awaitUsed(boolean first, boolean second) {
        Await.until(
                "eth0 used: " + first + ", eth1 used: " + second,
                Host.SOON,
                () -> {
                    long captured = one.counter("FramesCaptured");
                    long before0 = sent("eth0");
                    long before1 = sent("eth1");
                    left.namespace().callOrFail(this::sendFlows);
                    long share = FLOWS * PAYLOAD / 5;
                    return (sent("eth0") - before0 > share) == first
                            && (sent("eth1") - before1 > share) == second
                            && one.counter("FramesCaptured") - captured < FLOWS / 10;
                });
    }

    private Void sendFlows() throws IOException {
        InetAddress target = InetAddress.ofLiteral(right.ip());
        try (DatagramSocket socket = new DatagramSocket()) {
            for (int port = 1; port <= FLOWS; port++) {
                socket.setTrafficClass(port % 2 * Integer.parseInt(LOW_DELAY, 16));
                socket.send(new DatagramPacket(new byte[PAYLOAD], PAYLOAD, target, port));
            }
        }
        return null;
    }

    private long sent(String link) {
        String counter = "/sys/class/net/" + link + "/statistics/tx_bytes";
        return Long.parseLong(one.namespace().run("cat", counter).orFail().strip());
    }
}
