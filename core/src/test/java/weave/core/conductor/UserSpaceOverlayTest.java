package weave.core.conductor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import weave.core.control.ForwardingSnapshot;
import weave.core.control.ForwardingTable;
import weave.core.engine.Engine;
import weave.core.fakes.MemoryPort;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayRequest;
import weave.core.peer.PeerName;
import weave.core.tuning.Tuning;
import weave.core.udp.Endpoint;

/** With whom the fast datapath in user space connects. */
class UserSpaceOverlayTest {

    private static final int PORT = 6783;
    private static final String FEATURE = "WeavedFastdp";

    private final CountersManager counters =
            new CountersManager(
                    new UnsafeBuffer(ByteBuffer.allocateDirect(256 * 1024)),
                    new UnsafeBuffer(ByteBuffer.allocateDirect(64 * 1024)));
    private final Tuning tuning = Tuning.builder().queues(1).build();
    private final List<Endpoint> endpoints = Endpoint.open(null, 0, tuning);
    private final Engine engine =
            new Engine(
                    1,
                    List.of(new MemoryPort()),
                    null,
                    1500,
                    tuning,
                    endpoints,
                    List.of(),
                    new ForwardingTable(ForwardingSnapshot.alone(1)),
                    counters);
    private final FastDatapathOverlay overlay =
            new FastDatapathOverlay(
                    PORT,
                    1,
                    engine,
                    new Conductor(engine),
                    new UserSpaceCarrier(PORT + 1),
                    new ConnectionIds(),
                    counters,
                    Runnable::run);

    private String localIp = "127.0.0.1";
    private String remoteIp = "127.0.0.2";

    @AfterEach
    void close() {
        engine.close();
        endpoints.forEach(Endpoint::close);
    }

    private OverlayConnection prepare(
            boolean outbound, int remotePort, byte[] sessionKey, String extensions)
            throws OverlayException {
        return overlay.prepare(
                new OverlayRequest(
                        new PeerName(2),
                        "peer",
                        77,
                        outbound,
                        new InetSocketAddress(localIp, PORT),
                        new InetSocketAddress(remoteIp, remotePort),
                        sessionKey,
                        extensions.isEmpty() ? Map.of() : Map.of(FEATURE, extensions)),
                new Nobody());
    }

    private void assertDeclined(
            String reason, boolean outbound, int remotePort, byte[] key, String extensions) {
        OverlayException declined =
                assertThrows(
                        OverlayException.class,
                        () -> prepare(outbound, remotePort, key, extensions));
        assertTrue(declined.getMessage().contains(reason), declined.getMessage());
    }

    @Test
    void shouldConnectWithWhoeverHasAKernelDatapath() throws Exception {
        for (String extensions : List.of("", "quick-heartbeats", "quick-heartbeats renewed-keys")) {
            Map<String, String> details = prepare(true, PORT, null, extensions).status().details();
            assertEquals("127.0.0.2:6784", details.get("vxlan"));
            assertEquals("user space", details.get("datapath"));
        }
        Map<String, String> dialled = prepare(false, 40_000, null, "").status().details();
        assertEquals("127.0.0.2:6784", dialled.get("vxlan"));
    }

    @Test
    void shouldSayThatItIsInUserSpaceAndLeaveThoseToSleeveWhoAreToo() {
        assertEquals(
                Map.of(
                        FEATURE,
                        "quick-heartbeats quiet-heartbeats repeated-heartbeats user-space"
                                + " frame-counts ipv6"),
                overlay.features());
        assertDeclined(
                "sleeve is more efficient",
                true,
                PORT,
                null,
                "quick-heartbeats quiet-heartbeats user-space");
    }

    @Test
    void shouldUseIpv6OnlyWhenBothEndsCanCarryIt() throws Exception {
        remoteIp = "fd00::2";
        assertDeclined("no local IPv6 socket", true, PORT, null, "ipv6");
        localIp = "fd00::1";
        assertEquals(
                "[fd00::2]:6784",
                prepare(true, PORT, null, "ipv6").status().details().get("vxlan"));
        assertDeclined("the peer's fast datapath does not support", true, PORT, null, "");
        assertDeclined("encryption over IPv6", true, PORT, new byte[32], "ipv6 ipv6-esp");
        remoteIp = "fe80::2";
        assertDeclined("link-local", true, PORT, null, "ipv6");
    }

    @Test
    void shouldDeclineWhoSendsToAPortThatNobodyReads() {
        assertDeclined("to port 7784", true, 7_783, null, "");
    }

    @Test
    void shouldDeclineWhatIsToBeEncrypted() {
        assertDeclined("fastdp encryption is not available", true, PORT, new byte[32], "");
    }
}
