package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Following each remedy about MTUs clears its finding, and raises no other. */
@Privileged
class MtuAdviceIT {
    private static final String IPV6 = "--ipv6-prefix=fd00::/64";

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;
    private NetworkNamespace hub;

    private void connect(int underlayMtu, String... flags) {
        connect(Host.WEAVED, underlayMtu, flags);
    }

    private void connect(String secondDaemon, int underlayMtu, String... flags) {
        one = lab.host("one");
        two = lab.host("two").by(secondDaemon);
        hub = lab.network(underlayMtu, one, two);
        // A narrow tunnel that leads to no peer.
        one.namespace().ip("link add tunnel mtu 1280 up type veth peer name far");
        one.namespace().ip("link set far up");
        one.namespace().ip("addr add 198.51.100.1/24 dev tunnel");
        one.start(flags);
        startSecond(flags);
    }

    private void startSecond(String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.add("--peers=" + one.address());
        two.start(all.toArray(String[]::new));
        one.awaitConnectedTo(two);
    }

    /** Its warnings and failures, without those about the machine and about security. */
    private static String complaints(Host host) {
        return String.join(
                "\n",
                host.weave("check")
                        .stdout()
                        .lines()
                        .filter(line -> !line.matches("ok .*|warn +(clock|hardening|processor) .*"))
                        .toList());
    }

    private static String awaitComplaint(Host host, String reason) {
        Await.until(() -> complaints(host), Host.SOON, () -> complaints(host).contains(reason));
        return complaints(host);
    }

    private void awaitNoComplaint() {
        one.awaitCarriedBy("fastdp", two);
        for (Host host : List.of(one, two)) {
            Await.until(() -> complaints(host), Host.SOON, () -> complaints(host).isEmpty());
        }
    }

    /** All lines must agree. */
    private static String advised(String complaints, String pattern) {
        List<String> all =
                Pattern.compile(pattern)
                        .matcher(complaints)
                        .results()
                        .map(match -> match.group(1))
                        .distinct()
                        .toList();
        assertEquals(1, all.size(), complaints);
        return all.getFirst();
    }

    @Soak
    @Test
    void shouldAdviseAWiderPathWhenALowerMtuWouldDisableIpv6() {
        connect(1280, IPV6);

        String said = awaitComplaint(one, "is too small");

        assertFalse(said.contains("--mtu="), said);
        String mtu = advised(said, "raise the path MTU to (\\d+)");
        for (String port : List.of("port1", "port2")) {
            hub.ip("link set " + port + " mtu " + mtu);
        }
        one.namespace().ip("link set port1 mtu " + mtu);
        two.namespace().ip("link set port2 mtu " + mtu);
        awaitNoComplaint();
    }

    @Test
    void shouldFindNoMismatchWhenTheAdvisedMtuIsSetOnOneHostAfterTheOther() {
        connect(1280);
        String flag = advised(awaitComplaint(one, "is too small"), "(--mtu=\\d+)");

        one.terminate();
        one.start(flag);

        two.awaitConnection("established", "fastdp .*mtu=1196 limit=peer", Host.SOON);
        assertFalse(complaints(two).contains("[MtuMismatch]"), complaints(two));
        two.terminate();
        startSecond(flag);
        awaitNoComplaint();
    }

    @Soak
    @Tag("released")
    @Tag("later")
    @Test
    void shouldClearEveryFindingWhenTheAdvisedMtuIsSetAndOneHostRunsTheRelease() {
        connect(Host.releasedWeaved(), 1280);
        String said = awaitComplaint(one, "[PathMtuTooSmall]");
        assertTrue(said.contains("if no container needs IPv6"), said);
        String flag = advised(said, "(--mtu=\\d+)");

        one.terminate();
        one.start(flag);
        two.terminate();
        startSecond(flag);
        awaitNoComplaint();

        one.terminate();
        one.start("--mtu=1200");
        String mismatch = awaitComplaint(one, "[MtuMismatch]");
        assertTrue(mismatch.contains("1200") && mismatch.contains("1196"), mismatch);
    }
}
