package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A path narrows without ICMP, so the sender's kernel keeps fragmenting for the old MTU. */
@Privileged
@Soak
class NarrowPathIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    @Test
    void shouldCarryFullPacketsWhenThePathNarrowsSilently() throws Exception {
        Host one = lab.host("one");
        Host two = lab.host("two");
        lab.cable(one, two);
        // A veth does not check the length of packets that are still to be segmented.
        one.namespace().run("ethtool", "-K", "eth0", "tx-udp-segmentation", "off").orFail();
        one.start();
        two.start("--peers=" + one.address());
        one.awaitConnectedTo(two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        left.awaitEcho(right.ip(), "dont", 1348);
        one.awaitConnection("established", "mtu=1438", Host.SOON);

        two.namespace().ip("link set eth0 mtu 1380");

        left.awaitEcho(right.ip(), "dont", 1348);
        left.awaitEcho(right.ipv6(), "want", 1328);
        String route = left.namespace().ip("-6 route get " + right.ipv6());
        assertTrue(route.contains(" mtu 13"), route);
        Traffic.tcpBothWays(/* left= */ right, /* right= */ left, left.ipv6(), 2_000_000);
    }
}
