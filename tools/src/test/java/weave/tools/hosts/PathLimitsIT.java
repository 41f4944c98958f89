package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** The limits of paths, together with the features that they meet. */
@Privileged
class PathLimitsIT {
    private static final String AUTO = "--mtu=auto";
    private static final int JUMBO = RoutedUnderlay.JUMBO;
    private static final int JUMBO_CONTAINER = 8898;
    private static final int NARROW_LIMIT = 1450;
    private static final int ONE_PACKET = 4000;

    private static final String POLICIES =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: vaults}
            spec:
              podSelector: {names: ["*-vault-*"]}
              ingress: [{from: [{podSelector: {names: ["*-trusted-*"]}}]}]
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: trusted}
            spec: {podSelector: {names: ["*-trusted-*"]}}
            """;

    @RegisterExtension final Lab lab = new Lab();

    private RoutedUnderlay underlay;
    private Host one;
    private Host two;

    /** Two jumbo hosts, between which a switch silently drops what exceeds this MTU. */
    private void connect(int pathMtu, String... flags) {
        underlay = new RoutedUnderlay(lab);
        underlay.filterIcmp(true);
        one = underlay.add(lab.host("one"), JUMBO);
        two = underlay.add(lab.host("two"), JUMBO);
        setPathMtu(pathMtu);
        one.start(with(flags, AUTO));
        two.start(with(flags, AUTO, one.address()));
        one.awaitConnectedTo(two);
    }

    private void setPathMtu(int pathMtu) {
        List.of(one, two).forEach(host -> underlay.setMtus(host, JUMBO, pathMtu));
    }

    private static String[] with(String[] flags, String... more) {
        return Stream.concat(Stream.of(flags), Stream.of(more)).toArray(String[]::new);
    }

    private void awaitNarrow() {
        for (Host host : List.of(one, two)) {
            host.awaitConnection("established", "fastdp .*mtu=1450 limit=path", Host.SOON);
        }
    }

    @Test
    void shouldClampAndSendErrorsWhenEitherDaemonIsAbsent() throws Exception {
        connect(Lab.ETHERNET_MTU, "--datapath=vxlan");
        Container left = lab.container(one, JUMBO_CONTAINER);
        Container right = lab.container(two, JUMBO_CONTAINER);
        // Without checksum offload the receiver verifies the clamped SYN.
        Internet.shell(right.namespace(), "ethtool -K eth0 tx off");
        awaitNarrow();
        MeshRoutes.awaitDirect(one, two);
        MeshRoutes.awaitDirect(two, one);
        assertLimited(left, right, NARROW_LIMIT);

        UnattendedCases.kill(two, one);

        assertLimited(left, right, NARROW_LIMIT);
        assertLimited(right, left, NARROW_LIMIT);
    }

    private static void assertLimited(Container from, Container to, int mtu) throws Exception {
        from.awaitReaches(to, Host.SOON);
        for (String address : List.of(to.ip(), to.ipv6())) {
            MtuTraffic.awaitError(from.namespace(), address, mtu);
            MtuTraffic.assertClamped(from.namespace(), to.namespace(), address);
        }
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"--datapath=vxlan", "--datapath=sleeve --password=unbreakable"})
    void shouldCarryTheFirstConnectionWhenASwitchIsNarrow(String flags) throws Exception {
        connect(Lab.ETHERNET_MTU, flags.split(" "));
        Container left = lab.container(one, JUMBO_CONTAINER);
        Container right = lab.container(two, JUMBO_CONTAINER);

        MtuTraffic.assertClamped(left.namespace(), right.namespace(), right.ip());
        MtuTraffic.awaitOneShot(left.namespace(), right.namespace(), right.ipv6(), ONE_PACKET);
    }

    /** The links pass GSO packets of any size, as those of virtual machines can. */
    @Test
    void shouldFollowASwitchPortWhenItNarrowsAndWidensUnderAnIdleConnection() {
        one = lab.host("one");
        two = lab.host("two");
        NetworkNamespace hub = lab.network(JUMBO, one, two);
        one.start(AUTO);
        two.start(AUTO, one.address());
        one.awaitCarriedBy("fastdp", two);

        hub.ip("link set port2 mtu 1500");
        // A veth takes a VLAN tag more than its MTU.
        two.awaitConnection("established", "fastdp .*mtu=145[04] limit=path", Host.SOON);
        hub.ip("link set port2 mtu " + JUMBO);
        two.awaitConnection("established", "fastdp .*mtu=8898$", Host.SOON);
    }

    @Soak
    @Test
    void shouldLimitRelayedFramesWhenTheSecondHopIsNarrow() throws Exception {
        underlay = new RoutedUnderlay(lab);
        Host relay = underlay.add(lab.host("relay"), JUMBO);
        one = underlay.add(lab.host("one"), JUMBO);
        two = underlay.add(lab.host("two"), JUMBO);
        underlay.setMtus(two, JUMBO, Lab.ETHERNET_MTU);
        underlay.filterIcmp(true);
        relay.start(AUTO, "--no-discovery");
        List.of(one, two).forEach(host -> host.start(AUTO, "--no-discovery", relay.address()));
        relay.awaitCarriedBy("fastdp", one, two);
        Container left = lab.container(one, JUMBO_CONTAINER);
        Container right = lab.container(two, JUMBO_CONTAINER);

        assertLimited(left, right, NARROW_LIMIT);
        assertLimited(right, left, NARROW_LIMIT);
        for (String address : List.of(right.ip(), right.ipv6(), MtuTraffic.GROUP)) {
            MtuTraffic.awaitOneShot(left.namespace(), right.namespace(), address, ONE_PACKET);
        }
    }

    @Soak
    @Test
    void shouldServeIsolatedContainersWhenThePathNarrows() throws Exception {
        connect(JUMBO, "--policy=" + Files.writeString(lab.folder().resolve("p.yaml"), POLICIES));
        NamedContainer trusted = NamedContainer.attach(lab, one, "trusted");
        NamedContainer vault = NamedContainer.attach(lab, two, "vault");
        NetworkNamespace from = trusted.namespace();
        one.awaitCarriedBy("fastdp", two);
        MtuTraffic.awaitOneShot(from, vault.namespace(), vault.ip(), 1);
        try (SteadyStream stream = MtuTraffic.stream(from, vault.namespace(), vault.ip())) {
            setPathMtu(Lab.ETHERNET_MTU);
            awaitNarrow();
            MtuTraffic.awaitProgress(stream);
            MtuTraffic.awaitOneShot(from, vault.namespace(), vault.ip(), ONE_PACKET);
            MtuTraffic.awaitOneShot(from, vault.namespace(), vault.ip(), MtuTraffic.DATAGRAM_MAX);

            UnattendedCases.kill(one, two);
            MtuTraffic.forgetPathMtus(from);
            MtuTraffic.awaitError(from, vault.ip(), NARROW_LIMIT);
            MtuTraffic.awaitProgress(stream);
        }
    }

    @Soak
    @Test
    void shouldReachTheInternetWhenTheGatewayIsNarrower() throws Exception {
        underlay = new RoutedUnderlay(lab);
        one = underlay.add(lab.host("one"), JUMBO);
        Host server = underlay.add(lab.host("server"), JUMBO);
        underlay.setMtus(server, JUMBO, Lab.ETHERNET_MTU);
        Path policies = Files.writeString(lab.folder().resolve("p.yaml"), POLICIES);
        one.start(AUTO, "--ipalloc-init=consensus=1", "--policy=" + policies);
        NetworkNamespace box = NamedContainer.attach(lab, one, "trusted").namespace();
        Internet.shell(one.namespace(), "sysctl -qw net.ipv4.ip_forward=1");
        box.ip("route replace default via " + one.weave("expose").orFail().strip());
        try (SteadyStream stream = MtuTraffic.stream(box, server.namespace(), server.address())) {
            MtuTraffic.awaitProgress(stream);
        }

        // The manual's remedy for a gateway that sends no errors.
        underlay.filterIcmp(true);
        MtuTraffic.forgetPathMtus(box);
        MtuTraffic.forgetPathMtus(one.namespace());
        one.namespace().ip("route change default via " + Lab.address(1, 1) + " mtu 1500");
        try (SteadyStream stream = MtuTraffic.stream(box, server.namespace(), server.address())) {
            MtuTraffic.awaitProgress(stream);
        }
    }

    @Test
    void shouldChangeOnlyContainersWithoutAnMtuOfTheirOwnWhenTheHostsChanges() {
        underlay = new RoutedUnderlay(lab);
        one = underlay.add(lab.host("one"), JUMBO);
        one.start("--ipalloc-init=consensus=1");
        Container plain = lab.attached(one);
        Container own = lab.container(one, 1300);
        Container machine = lab.container(one);
        machine.namespace().ip("tuntap add tap0 mode tap");
        CniRuntime runtime = new CniRuntime(one);
        Box pod = new Box(lab, "pod");
        runtime.add(pod).orFail();
        // Its own MTU equals the host's, so only the daemon's record tells it from the other pod.
        Box pinned = new Box(lab, "pinned");
        String configuration = CniRuntime.CONFIGURATION.replace("}", ",\"mtu\":1376}");
        runtime.call("weave-net", "ADD", pinned, configuration).orFail();
        assertTrue(one.weave("check").stdout().contains("MTU from 1376 to 8898"));

        one.terminate();
        one.start(AUTO);
        MtuTraffic.awaitMtu(plain.namespace(), "ethwe", JUMBO_CONTAINER);
        assertTrue(one.get("/status/dataplane").contains("8898 (auto, from uplink 9000)"));
        assertFalse(one.weave("check").stdout().contains("--mtu"));
        underlay.setMtus(one, 1460, JUMBO);
        MtuTraffic.awaitMtu(plain.namespace(), "ethwe", 1358);
        MtuTraffic.awaitMtu(pod.namespace(), "eth0", 1358);
        MtuTraffic.awaitMtu(one.namespace(), "weave", 1358);
        assertTrue(pinned.namespace().ip("link show eth0").contains(" mtu 1376 "));
        MtuTraffic.awaitMtu(lab.attached(one).namespace(), "ethwe", 1358);

        // The first step of a rollback.
        one.terminate();
        one.start("--mtu=1376");
        MtuTraffic.awaitMtu(plain.namespace(), "ethwe", Lab.CONTAINER_MTU);
        assertTrue(own.namespace().ip("link show eth0").contains(" mtu 1300 "));
        assertTrue(machine.namespace().ip("link show eth0").contains(" mtu 1376 "));
    }

    @Soak
    @Test
    void shouldJoinWhenTheHostHasAnotherMtu() {
        one = lab.host("one");
        two = lab.host("two");
        lab.network(JUMBO, one, two);
        one.start(AUTO);
        two.start("--mtu=1300");

        MemberHosts.join(two, MemberHosts.invite(one));

        one.awaitConnection("established", "mtu=1300 limit=peer", Host.SOON);
        assertFalse(one.get("/report").contains("MtuMismatch"));
    }
}
