package weave.tools.hosts;

import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.core.frame.Ethernet;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Soak;

/** IP packets that are too big for sleeve's path or for the receiver, with and without a VLAN. */
@Soak
@InKernelLab
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OversizedFramesIT {
    /** Sleeve's MTU on Ethernet. */
    private static final int PATH_MTU = 1438;

    private static final int IPV4_ECHO_HEADERS = 28;
    private static final int IPV6_ECHO_HEADERS = 48;

    @RegisterExtension final Lab lab = Lab.sleeve();

    private Container sender;
    private Container behindPath;
    private Container narrow;

    @BeforeAll
    void start() {
        Host one = lab.host("one");
        Host two = lab.host("two");
        Host three = lab.host("three");
        lab.network(Lab.ETHERNET_MTU, one, two, three);
        one.start("--mtu=" + Lab.ETHERNET_MTU);
        two.start("--mtu=" + Lab.ETHERNET_MTU, "--peers=" + one.address());
        three.start("--peers=" + one.address());
        sender = withVlan(lab.container(one, Lab.ETHERNET_MTU));
        behindPath = withVlan(lab.container(two, Lab.ETHERNET_MTU));
        narrow = withVlan(lab.container(three));
        one.awaitConnection("established", two.peerName() + ".*mtu=1438 limit=path", Host.SOON);
        one.awaitConnection("established", three.peerName() + ".*mtu=1376 limit=peer", Host.SOON);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFragmentOrReplyWhenThePathIsTooNarrow(boolean isTagged) {
        int mtu = PATH_MTU - (isTagged ? Ethernet.VLAN_TAG_LENGTH : 0);
        assertMtu(mtu, behindPath, isTagged);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFragmentOrReplyWhenTheReceiverHasASmallerMtu(boolean isTagged) {
        int mtu = Lab.CONTAINER_MTU - (isTagged ? Ethernet.VLAN_TAG_LENGTH : 0);
        assertMtu(mtu, narrow, isTagged);
    }

    /** The order matters: once the sender has learned the MTU, it fragments by itself. */
    private void assertMtu(int mtu, Container to, boolean isTagged) {
        String ipv4 = isTagged ? inVlan(to.ip()) : to.ip();
        String ipv6 = isTagged ? inVlan(to.ipv6()) : to.ipv6();

        sender.awaitEcho(ipv4, "do", mtu - IPV4_ECHO_HEADERS);
        sender.awaitEcho(ipv4, "dont", mtu + 1 - IPV4_ECHO_HEADERS);
        awaitLearned(ipv4, mtu + 1 - IPV4_ECHO_HEADERS, mtu);

        sender.awaitEcho(ipv6, "do", mtu - IPV6_ECHO_HEADERS);
        awaitLearned(ipv6, mtu + 1 - IPV6_ECHO_HEADERS, mtu);
    }

    private void awaitLearned(String to, int size, int mtu) {
        Supplier<String> route = () -> sender.namespace().ip("route get " + to);
        Await.until(
                () -> "an ICMP error reports " + mtu + ": " + route.get(),
                Host.SOON,
                () ->
                        sender.ping(to, "do", size).exit() != 0
                                && route.get().contains(" mtu " + mtu + " "));
        sender.awaitEcho(to, "want", size);
    }

    private static Container withVlan(Container container) {
        NetworkNamespace inside = container.namespace();
        inside.ip("link add link eth0 name vlan5 up type vlan id 5");
        inside.ip("addr add " + inVlan(container.ip()) + "/24 dev vlan5");
        inside.ip("addr add " + inVlan(container.ipv6()) + "/64 dev vlan5 nodad");
        return container;
    }

    private static String inVlan(String address) {
        return address.replace("10.32.", "10.5.").replace("fd00:32:", "fd00:5:");
    }
}
