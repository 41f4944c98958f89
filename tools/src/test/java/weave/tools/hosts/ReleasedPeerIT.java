package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static weave.tools.hosts.PasswordFiles.awaitStatus;
import static weave.tools.hosts.PasswordFiles.change;
import static weave.tools.hosts.PasswordFiles.write;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.tools.support.Version;

/** This daemon with the released one, whose distribution is in {@code $WEAVED_RELEASED}. */
@Privileged
@Soak
@Tag("released")
class ReleasedPeerIT {
    @RegisterExtension final Lab lab = Lab.sleeve();

    private Host current;
    private Host released;
    private Container left;
    private Container right;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("first")
    void shouldConnectUntilItsPasswordIsRemovedWhenEitherEndDials(boolean releasedDials) {
        makeHosts();
        start(current, !releasedDials, write(current, "new", "old"), "--min-protocol-version=2");
        start(released, releasedDials, "--password=old");
        awaitTraffic();
        awaitStatus(current, ".*\\(released\\) +x25519 +line 2 \\(changes by restart only\\)");

        change(current, "new");
        right.awaitCutOffFrom(left, Host.SOON);
        released.terminate();
        start(released, true, "--password=new");
        awaitTraffic();
    }

    @ParameterizedTest
    @CsvSource({
        "--datapath=sleeve, sleeve",
        "--datapath=sleeve --password=shared, sleeve",
        "--datapath=vxlan, fastdp",
        "--datapath=vxlan --password=shared --trusted-subnets=10.99.0.0/16, fastdp",
        "--datapath=sleeve --password=shared --trusted-subnets=10.99.0.0/16, sleeve"
    })
    void shouldCarryTrafficWhenEitherEndDials(String flags, String overlay) {
        makeHosts();
        for (boolean releasedDials : List.of(true, false)) {
            start(current, !releasedDials, flags.split(" "));
            start(released, releasedDials, flags.split(" "));
            current.awaitCarriedBy(overlay, released);
            awaitTraffic();
            current.weave("forget", released.address());
            released.weave("forget", current.address());
            current.terminate();
            released.terminate();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldConnectUnencryptedWhenInTransition(boolean releasedDials) {
        makeHosts();
        start(current, !releasedDials, write(current, "new"), "--encryption-transition");
        start(released, releasedDials);

        awaitTraffic();
        awaitStatus(current, ".*\\(released\\) +unencrypted +-");
    }

    @Test
    @Tag("first")
    void shouldConnectOnlyOverIpv4WhenGivenBothFamilies() {
        makeHosts();
        released.start();
        current.start(released.ipv6Address());
        current.awaitLog("cannot carry frames over IPv6|connection reset by peer", Host.SOON);

        current.weave("connect", released.address()).orFail();

        awaitTraffic();
        assertFalse(released.get("/status/peers").contains("["), released.get("/status/peers"));
    }

    @Test
    @Tag("later")
    void shouldShowTheVersionOfAPeerWhenItIsUpgradedAndRolledBack() {
        makeHosts();
        start(current, true);
        String old = released.releasedVersion();
        assertNotEquals(Version.current(), old);
        for (String program : List.of(Host.releasedWeaved(), Host.WEAVED, Host.releasedWeaved())) {
            released.by(program).start();
            String version = program.equals(Host.WEAVED) ? Version.current() : old;
            VersionsIT.awaitVersion(current, released, version);
            released.terminate();
        }
    }

    private void makeHosts() {
        current = lab.host("current", Lab.Stack.DUAL);
        released = lab.host("released", Lab.Stack.DUAL).by(Host.releasedWeaved());
        lab.cable(current, released);
    }

    private void start(Host host, boolean dials, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        if (dials) {
            all.add((host == current ? released : current).address());
        }
        host.start(all.toArray(String[]::new));
    }

    private void awaitTraffic() {
        if (left == null) {
            left = lab.container(current);
            right = lab.container(released);
        }
        left.awaitReaches(right, Host.SOON);
    }
}
