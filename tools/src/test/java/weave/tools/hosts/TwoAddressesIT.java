package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Privileged;

/** A host with several addresses talks to a neighbour from the one that the neighbour knows. */
@Privileged
class TwoAddressesIT {
    private static final String SECOND = "198.51.100.2";

    @RegisterExtension final Lab lab = Lab.vxlan();

    @Test
    void shouldSendFramesFromTheAddressThatTheConnectionHas() {
        assertSendsFromTheSecondAddress(lab.host("two"));
    }

    /** Without the bypass, the source address comes from the tunnel key. */
    @Test
    void shouldSendFromThatAddressWhenTheKernelsVersionIsOlderThanItsFeatures() {
        Host two = lab.host("two").by("setarch", "--uname-2.6", Host.WEAVED, "--no-bypass");
        assertSendsFromTheSecondAddress(two);
    }

    private void assertSendsFromTheSecondAddress(Host two) {
        Host one = lab.host("one");
        lab.cable(one, two);
        one.namespace().ip("addr add 198.51.100.1/24 dev " + linkOf(one));
        two.namespace().ip("addr add " + SECOND + "/24 dev " + linkOf(two));
        two.namespace()
                .ip("route replace 198.51.100.0/24 dev " + linkOf(two) + " src " + two.address());
        String others = "-A INPUT -s " + two.address() + " -j DROP";
        one.namespace().run(("iptables " + others).split(" ")).orFail();
        two.start();
        one.start("--peers=" + SECOND);
        one.awaitConnectedTo(two);
        Container left = lab.container(one);
        Container right = lab.container(two);
        one.awaitCarriedBy("fastdp", two);
        two.awaitCarriedBy("fastdp", one);
        left.awaitReaches(right, Host.SOON);
        right.awaitReaches(left, Host.SOON);
        String dropped = one.namespace().run("iptables", "-nvxL", "INPUT", "1").orFail();
        assertTrue(dropped.lines().anyMatch(line -> line.matches(" +0 +0 DROP.*")), dropped);
    }

    private static String linkOf(Host host) {
        String links = host.namespace().ip("-o -4 addr show to " + host.address());
        return links.split(" +")[1];
    }
}
