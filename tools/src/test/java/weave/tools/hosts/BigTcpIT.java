package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.hosts.BigTcpHosts.DEFAULT;
import static weave.tools.hosts.BigTcpHosts.FLAG;
import static weave.tools.hosts.BigTcpHosts.RAISED;
import static weave.tools.hosts.BigTcpHosts.awaitBigPackets;
import static weave.tools.hosts.BigTcpHosts.awaitStatus;
import static weave.tools.hosts.BigTcpHosts.limits;
import static weave.tools.hosts.BigTcpHosts.proveBigPackets;
import static weave.tools.hosts.BigTcpHosts.setLimits;
import static weave.tools.hosts.DirectHosts.shell;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.kernel.uplink.OffloadLimits;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;
import weave.testkit.Unchecked;
import weave.tools.flows.model.FlowJson;

/** BIG TCP between real daemons. Direct routing carries it on kernels whose VXLAN does not. */
@Privileged
class BigTcpIT {
    private static final String UPLINK = "eth0";
    private static final String DIRECT = DirectHosts.FLAG;
    private static final long BYTES = 30_000_000;

    private static final String ONLY_FROM =
            """
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {name: one-only}
            spec:
              podSelector: {}
              ingress: [{from: [{ipBlock: {cidr: %s}}]}]
            """;

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;

    private void plug(Lab.Stack stack) {
        one = lab.host("one", stack);
        two = lab.host("two", stack);
        lab.cable(one, two);
    }

    private void start(String... flags) {
        one.start(flags);
        two.start(with(flags, "--peers=" + one.address()));
    }

    private static String[] with(String[] flags, String more) {
        return Stream.concat(Stream.of(flags), Stream.of(more)).toArray(String[]::new);
    }

    @ParameterizedTest
    @CsvSource({"IPV4, false", "IPV4, true", "IPV6, false"})
    void shouldCarryBothFamiliesInVxlanWhenTheFlagIsOn(Lab.Stack stack, boolean crossesBridge)
            throws Exception {
        plug(stack);
        start(FLAG, "--no-bypass=" + crossesBridge);
        Container left = lab.container(one);
        Container right = lab.container(two);
        one.awaitCarriedBy("fastdp", two);

        for (String address : List.of(right.ip(), right.ipv6())) {
            proveBigPackets(one, left.namespace(), right.namespace(), address);
            Traffic.tcpBothWays(left, right, address, BYTES);
        }

        assertTrue(one.carriesBy("fastdp", two), () -> one.get("/status/connections"));
        assertFalse(one.get("/status/dataplane").contains("plain kernel path"));
    }

    @Soak
    @Test
    void shouldReportAPendingDecisionWhenNoNeighbourIsConnected() {
        plug(Lab.Stack.IPV4);
        one.start();
        awaitStatus(one, "no neighbour is connected");
        assertTrue(isPending(one));

        two.start("--peers=" + one.address());

        Await.until("a decision on BIG TCP", Host.SOON, () -> !isPending(one));
        assertFalse(one.get("/status").contains("big-tcp"), "nothing has asked for it");
    }

    private static boolean isPending(Host host) {
        return host.get("/report").contains("\"Pending\": true");
    }

    @Soak
    @Test
    void shouldRouteCountCaptureAndFilterBigPacketsWhenRoutingDirectly() throws Exception {
        plug(Lab.Stack.IPV4);
        Path policy = lab.folder().resolve("policy.yaml");
        Files.writeString(policy, ONLY_FROM.formatted("10.32.0.0/12"));
        start(FLAG, DIRECT, "--policy=" + policy);
        Container left = lab.attached(one);
        Container right = lab.attached(two);
        one.awaitCarriedBy("direct", two);
        awaitLimit(left.namespace(), "ethwe", RAISED);

        Traffic.tcpBothWays(left, right, BYTES);

        assertTrue(DirectHosts.routedBytes(one, "sent") > BYTES / 2, one.get("/metrics"));
        Await.until(() -> "the flow's bytes: " + flowBytes(), Host.SOON, this::hasCountedAll);
        try (BulkStreams stream = new BulkStreams(left, right, 1)) {
            stream.awaitAll();
            assertCapturedWhole(left, right);
            Files.writeString(policy, ONLY_FROM.formatted("10.33.0.0/16"));
            left.awaitCutOffFrom(right, Host.SOON);
            Await.until(
                    "the stream is blocked",
                    Host.SOON,
                    () -> two.weave("flows", "--denied").orFail().contains("TCP/"));
        }
    }

    private long flowBytes() {
        byte[] report = one.get("/flows").getBytes(StandardCharsets.UTF_8);
        try {
            return FlowJson.read(report).flows().stream()
                    .mapToLong(flow -> flow.counts().bytes())
                    .sum();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Headers, ACKs and retransmissions add to the payload of both directions. */
    private boolean hasCountedAll() {
        long counted = flowBytes();
        return counted >= 2 * BYTES && counted < 3 * BYTES;
    }

    private void assertCapturedWhole(Container left, Container right) throws Exception {
        Path capture =
                SwitchCapture.take(
                        two,
                        List.of(),
                        2,
                        () -> {
                            awaitBigPackets(one);
                            left.awaitReaches(right, Host.SOON);
                        });
        String big = "tcp && frame.len > 131072";
        assertFalse(Tshark.read(capture, "-Y", big).isEmpty());
        assertEquals("", Tshark.read(capture, "-Y", "frame.cap_len < frame.len"));
    }

    @Soak
    @Test
    void shouldLowerTheLimitsAndKeepConnectionsWhenAPeerFallsBackToSleeve() throws Exception {
        plug(Lab.Stack.IPV4);
        start(FLAG, DIRECT);
        Container left = lab.attached(one);
        Container right = lab.attached(two);
        try (BulkStreams stream = new BulkStreams(left, right, 1)) {
            awaitBigPackets(one);

            shell(two.namespace(), "iptables -A INPUT -p udp --dport 6784 -j DROP");

            awaitStatus(one, "off: peer " + two.peerName() + "(two) is not reached by the kernel");
            awaitLimit(left.namespace(), "ethwe", DEFAULT);
            assertTrue(one.weave("check").stdout().contains("BIG TCP is off: peer"));
            awaitWholeGsoFrames(stream);

            shell(two.namespace(), "iptables -F INPUT");

            awaitBigPackets(one);
            one.kill();
            two.kill();
            stream.awaitAll();
        }
        assertEquals(List.of("10.32.0.0/12", "224.0.0.0/4"), routes(left));
    }

    /** A socket that kept its old limit would reach the TAP in frames of the MTU. */
    private void awaitWholeGsoFrames(BulkStreams stream) {
        Await.until(
                "the TAP reads GSO frames",
                Host.SOON,
                () -> {
                    double frames = one.metric("weave_dataplane_frames_captured_total");
                    double bytes = one.metric("weave_dataplane_bytes_captured_total");
                    stream.awaitAll();
                    frames = one.metric("weave_dataplane_frames_captured_total") - frames;
                    bytes = one.metric("weave_dataplane_bytes_captured_total") - bytes;
                    return bytes > frames * 20_000;
                });
    }

    private static List<String> routes(Container container) {
        return container.namespace().ip("route").lines().map(line -> line.split(" ")[0]).toList();
    }

    @Soak
    @Test
    void shouldFollowTheUplinkAndChangeNoNicWhenTheFlagIsAuto() throws Exception {
        plug(Lab.Stack.IPV4);
        start(DIRECT);
        Container left = lab.attached(one);
        Container _ = lab.attached(two);
        awaitStatus(one, "is reached by eth0, whose gso_ipv4_max_size is 65536");
        assertFalse(one.get("/status").contains("big-tcp"));
        assertEquals(OffloadLimits.of(DEFAULT), limits(one.namespace(), UPLINK));

        setLimits(one.namespace(), UPLINK, OffloadLimits.of(150_000));

        awaitLimit(left.namespace(), "ethwe", 150_000);
        awaitLimit(lab.attached(one).namespace(), "ethwe", 150_000);
        assertTrue(one.get("/status").contains("Status: on, up to 150000 bytes"));

        one.terminate();
        one.start(DIRECT, "--big-tcp=off");

        awaitLimit(left.namespace(), "ethwe", DEFAULT);
        assertEquals(OffloadLimits.of(150_000), limits(one.namespace(), UPLINK));
    }

    @Soak
    @Test
    void shouldRestoreTheNicWhenTheFlagIsRemovedOrTheHostIsReset() throws Exception {
        plug(Lab.Stack.IPV4);
        OffloadLimits own = new OffloadLimits(60_000, 62_000, 63_000, 64_000);
        setLimits(one.namespace(), UPLINK, own);
        start(FLAG, DIRECT);
        Container left = lab.attached(one);
        Container _ = lab.attached(two);
        awaitLimit(left.namespace(), "ethwe", RAISED);
        assertEquals(RAISED, BigTcpHosts.attribute(one.namespace(), UPLINK, "gso_max_size"));

        one.kill();
        one.start(DIRECT);

        awaitLimit(left.namespace(), "ethwe", DEFAULT);
        assertEquals(own, limits(one.namespace(), UPLINK));

        one.terminate();
        one.start(FLAG, DIRECT);
        awaitLimit(one.namespace(), UPLINK, RAISED);
        one.weave("reset").orFail();

        assertEquals(own, limits(one.namespace(), UPLINK));
    }

    /** The limit for IPv4, which direct routing raises on every kernel that has BIG TCP. */
    private static void awaitLimit(NetworkNamespace namespace, String link, int size) {
        Await.until(
                link + " has a GSO limit of " + size,
                Host.SOON,
                () -> Unchecked.call(() -> limits(namespace, link)).gsoIpv4() == size);
    }
}
