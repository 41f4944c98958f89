package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.kernel.xfrm.XfrmTunnels;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** A capture on the underlay finds no container traffic from a host that encrypts. */
@Privileged
class PlaintextIT {
    private static final String PASSWORD = "--password=wfvAwt7sj-and-some-more";
    private static final String BEFORE = "BEFOREPASSWORD";
    private static final String SECRET = "NEVERINCLEAR";
    private static final int BLOCKS = 20;
    private static final int PORT = 5000;

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private String datapath;
    private Lab.Stack stack = Lab.Stack.IPV4;
    private boolean needsLanes;
    private Path capture;
    private Container sender;
    private Container receiver;

    @Test
    void shouldSendNoPlaintextWhenDaemonsRestartWithAPassword() throws Exception {
        restarts("vxlan");
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"sleeve", "xdp"})
    void shouldSendNoPlaintextWhenUserSpaceCarriesFrames(String name) throws Exception {
        restarts(name);
    }

    @Test
    void shouldSendNoPlaintextWhenTheUnderlayIsIpv6() throws Exception {
        stack = Lab.Stack.IPV6;
        restarts("vxlan");
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"sleeve", "xdp"})
    void shouldSendNoPlaintextWhenUserSpaceCarriesFramesOverIpv6(String name) throws Exception {
        stack = Lab.Stack.IPV6;
        restarts(name);
    }

    @Test
    void shouldSendNoPlaintextWhenDaemonsRestartUnderFlowsOnLanes() throws Exception {
        needsLanes = true;
        restarts("sleeve");
    }

    /** The kernel forwards by the entries of the last run until the new daemon removes them. */
    @Soak
    @ParameterizedTest
    @CsvSource({"IPV4, 10.99.0.0/24", "IPV6, fd99:1::/64"})
    void shouldSendNoPlaintextWhenASubnetIsNoLongerTrusted(Lab.Stack family, String subnet)
            throws Exception {
        stack = family;
        beginInClear("vxlan", PASSWORD, "--trusted-subnets=" + subnet);
        restartWithoutTrust();
    }

    @Soak
    @Test
    void shouldSendNoPlaintextWhenTheEncryptionTransitionHasEnded() throws Exception {
        beginInClear("vxlan");
        one.kill();
        start(one, PASSWORD, "--encryption-transition");
        one.awaitCarriedBy("fastdp", two);
        sender.awaitReaches(receiver, Host.SOON);
        restartWithoutTrust();
    }

    @Soak
    @ParameterizedTest
    @ValueSource(strings = {"vxlan", "sleeve", "xdp"})
    void shouldSendNoPlaintextWhenARunningDaemonBecomesAMember(String name) throws Exception {
        becomeMembers(name, "sleeve");
    }

    @Soak
    @InKernelLab
    @Test
    void shouldUseEspWhenARunningDaemonBecomesAMember() throws Exception {
        becomeMembers("vxlan", "fastdp");
    }

    @Soak
    @InKernelLab
    @Test
    void shouldUseEspWhenARunningDaemonWithOpenVswitchBecomesAMember() throws Exception {
        becomeMembers("odp", "fastdp");
    }

    @Soak
    @Test
    void shouldKeepContainersConnectedWhenHostsJoinInTheTransition() throws Exception {
        beginInClear("vxlan", "--encryption-transition");
        try (SteadyStream stream = SteadyStream.between(sender, receiver)) {
            String token = MemberHosts.invite(one);
            one.awaitCarriedBy("fastdp", two);
            stream.awaitMore(BLOCKS, Host.SOON);
            assertTrue(one.get("/status").contains("unencrypted connections: 1"));

            MemberHosts.join(two, token);
            one.awaitConnection("established", "encrypted=true", Host.SOON);
            ping(SECRET);
            stream.awaitMore(BLOCKS, Host.SOON);
            assertTrue(one.get("/status").contains("unencrypted connections: 0"));
        }
        assertNoSecret();
    }

    /** The neighbour has no daemon at the time, so its kernel goes on sending plaintext. */
    private void becomeMembers(String name, String overlay) throws Exception {
        beginInClear(name);
        Container local = lab.attached(one);
        pinNeighbour(receiver, sender);
        two.kill();
        Await.until("no neighbour", Host.SOON, () -> !one.connectedTo(two));
        try (SteadyStream stream = SteadyStream.between(sender, local)) {
            String token = MemberHosts.invite(one);
            ping(SECRET);
            assertFalse(one.get("/status").contains("NoPassword"));
            try (SteadyDatagrams inbound =
                    new SteadyDatagrams(named(two, receiver), named(one, sender), PORT)) {
                inbound.requireNoneArrived();
                start(two);
                one.awaitConnection("failed|retrying", "not a member", Host.SOON);
                inbound.requireNoneArrived();

                MemberHosts.join(two, token);
                EspHosts.awaitEncrypted(overlay, List.of(one, two));
                inbound.awaitArrivals();
            }
            stream.awaitMore(BLOCKS, Host.SOON);
        }
        one.kill();
        if (name.equals("vxlan") && overlay.equals("fastdp")) {
            two.awaitLog("peer " + one.peerName() + " forwards without its daemon", Host.SOON);
        }
        start(one);
        sender.awaitReaches(receiver, Host.SOON);
        assertNoSecret();
    }

    private static NamedContainer named(Host host, Container container) {
        return new NamedContainer(host.nickname(), host, container.namespace(), container.ip());
    }

    /** Without it a sender would fall silent whenever ARP goes unanswered. */
    private static void pinNeighbour(Container from, Container to) {
        String mac = to.namespace().ip("-br link show ethwe").split(" +")[2];
        from.namespace().ip("neigh replace " + to.ip() + " lladdr " + mac + " dev ethwe");
    }

    private void restartWithoutTrust() throws Exception {
        one.kill();
        // As an ESP tunnel to a third host leaves it: the last run counts as encrypted.
        one.namespace()
                .ip(
                        "xfrm policy add src 192.0.2.1 dst 192.0.2.2 dir out tmpl proto esp reqid "
                                + XfrmTunnels.requestId("weave"));
        // A neighbour that is away cannot replace the entries with a new connection.
        two.kill();
        start(one, PASSWORD);
        ping(SECRET);
        start(two, PASSWORD);
        sender.awaitReaches(receiver, Host.SOON);
        assertNoSecret();
    }

    private void restarts(String name) throws Exception {
        beginInClear(name);
        one.kill();

        // A start that fails late, with the neighbour still forwarding unencrypted.
        launch(one, PASSWORD, "--status-addr=192.0.2.1:6782");
        one.awaitExit();
        ping(SECRET);
        try (SecretFlows _ = needsLanes ? new SecretFlows(sender, receiver, SECRET) : null) {
            changePasswords();
        }
        assertNoSecret();
    }

    private void changePasswords() {
        start(one, PASSWORD);
        one.awaitConnection("failed|retrying", "(?i)password", Host.SOON);

        two.terminate();
        start(two, PASSWORD);
        awaitTraffic();

        one.kill();
        start(one, PASSWORD);
        awaitTraffic();

        two.kill();
        start(two);
        two.awaitConnection("failed|retrying", "(?i)password", Host.SOON);
    }

    private void awaitTraffic() {
        sender.awaitReaches(receiver, Host.SOON);
        if (needsLanes) {
            Await.until("flows use lanes", Host.SOON, () -> one.metric(BulkStreams.ON_LANES) > 0);
        }
    }

    private void beginInClear(String name, String... flags) {
        datapath = name;
        one = lab.host("one", stack);
        two = lab.host("two", stack);
        lab.network(Lab.ETHERNET_MTU, one, two);
        start(one, flags);
        start(two, flags);
        if (name.equals("vxlan") || name.equals("odp")) {
            one.awaitCarriedBy("fastdp", two);
        }
        sender = lab.attached(one);
        receiver = lab.attached(two);
        sender.awaitReaches(receiver, Host.SOON);
        pinNeighbour(sender, receiver);
        capture = lab.folder().resolve("underlay.pcap");
        // On the switch: frames sent through AF_XDP bypass a capture on their host.
        lab.namespaces().stream()
                .filter(namespace -> namespace.name().contains("hub"))
                .findFirst()
                .orElseThrow()
                .start(
                        lab.folder().resolve("tcpdump.log"),
                        ("tcpdump -i port1 -Q in -U --immediate-mode -Z root -w " + capture)
                                .split(" "));
        Process control = ping(BEFORE);
        Await.until("the capture sees plaintext", Host.SOON, () -> captured().contains(BEFORE));
        control.destroy();
    }

    /** The marker is sent last, so the capture is complete once it has it. */
    private void assertNoSecret() {
        String marker = "ENDOFCAPTURE";
        one.namespace().run("ping", "-n", "-c", "1", "-p", hex(marker), two.address()).orFail();
        Await.until("the capture is complete", Host.SOON, () -> captured().contains(marker));
        assertFalse(captured().contains(SECRET), "container traffic left the host unencrypted");
    }

    /** Runs until the container is removed. */
    private Process ping(String text) {
        return sender.namespace()
                .start("ping", "-n", "-q", "-i", "0.01", "-p", hex(text), receiver.ip());
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(ISO_8859_1));
    }

    private void start(Host host, String... flags) {
        launch(host, flags);
        host.awaitAnswers();
    }

    private void launch(Host host, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--name=" + host.peerName(), "--datapath=" + datapath));
        if (datapath.equals("xdp")) {
            all.add("--uplink=" + (host == one ? "port1" : "port2"));
        }
        all.add((host == one ? two : one).address());
        host.launch(all.toArray(String[]::new));
    }

    private String captured() {
        try {
            return Files.exists(capture) ? Files.readString(capture, ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
