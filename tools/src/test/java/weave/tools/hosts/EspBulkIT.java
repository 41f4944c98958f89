package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Soak;

/**
 * Bulk flows move between ESP and sleeve, on a kernel that decrypts ESP during GRO. The switch
 * captures the underlay: a host's own capture would show its decrypted packets.
 */
@InKernelLab
class EspBulkIT {
    private static final int BLOCKS = 50;
    private static final int EXCHANGES = 20;

    /** Long enough to claim a slot in the table. */
    private static final int PING_BYTES = 900;

    private static final int REQUEST_BYTES = 500;

    /** The blocks of a stream are almost all zeros. */
    private static final String PLAINTEXT = "\0".repeat(200);

    @RegisterExtension static final EspOffload OFFLOAD = new EspOffload();
    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host sender;
    private Host receiver;
    private NetworkNamespace hub;
    private Container source;
    private Container sink;
    private Path capture;

    @Test
    void shouldKeepOtherFlowsInEspAndTheStreamAliveWhenItMovesAndTheReceiverDies()
            throws Exception {
        connect(Lab.Stack.IPV4, EspHosts.LOW_THRESHOLD);
        try (SteadyStream stream = EspHosts.bulkStream(source, sink)) {
            EspHosts.awaitMoved(sender);
            assertOthersStayInEsp();
            EspHosts.awaitMoved(sender);
            receiver.kill();
            stream.awaitMore(BLOCKS, Host.SOON);
        }
        assertNoPlaintext();
    }

    @Soak
    @ParameterizedTest
    @CsvSource({"IPV4, true", "IPV6, false"})
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldKeepTheStreamAliveWhenADaemonHangsHandsOverAndDies(Lab.Stack stack, boolean isSender)
            throws Exception {
        connect(stack, EspHosts.LOW_THRESHOLD);
        Host victim = isSender ? sender : receiver;
        try (SteadyStream stream = EspHosts.bulkStream(source, sink)) {
            EspHosts.awaitMoved(sender);
            stream.longestPause();
            victim.pause();
            try {
                stream.awaitMore(BLOCKS, Host.SOON);
            } finally {
                victim.resume();
            }
            System.out.println("the longest pause after SIGSTOP: " + stream.longestPause());
            EspHosts.awaitMoved(sender);
            victim.handOver(flags(victim, EspHosts.LOW_THRESHOLD));
            stream.awaitMore(BLOCKS, Host.SOON);
            EspHosts.awaitMoved(sender);
            stream.longestPause();
            victim.kill();
            stream.awaitMore(BLOCKS, Host.SOON);
            System.out.println("the longest pause after SIGKILL: " + stream.longestPause());
        }
        assertNoPlaintext();
    }

    @Soak
    @Test
    void shouldFollowTheReceiverWhenItAllowsOnlyEspOrOnlySleeve() throws Exception {
        connect(Lab.Stack.IPV4, "--encrypted-datapath=esp");
        try (SteadyStream stream = EspHosts.bulkStream(source, sink)) {
            sender.awaitConnection(
                    "established", "in ESP: the peer has --encrypted-datapath=esp", Host.SOON);
            receiver.terminate();
            receiver.start(flags(receiver, "--encrypted-datapath=sleeve"));
            EspHosts.awaitEncrypted("sleeve", List.of(sender, receiver));
            stream.awaitMore(BLOCKS, Host.SOON);
            assertTrue(sender.get("/report").contains("the peer has --encrypted-datapath=sleeve"));
        }
        assertNoPlaintext();
    }

    private void connect(Lab.Stack stack, String receiversChoice) {
        sender = EspHosts.withTwoCpus(lab.host("sender", stack));
        receiver = EspHosts.withTwoCpus(lab.host("receiver", stack));
        hub = lab.network(Lab.ETHERNET_MTU, sender, receiver);
        EspOffload.enableGro(sender, hub, "port1");
        EspOffload.enableGro(receiver, hub, "port2");
        capture = lab.folder().resolve("underlay.pcap");
        hub.start(
                lab.folder().resolve("tcpdump.log"),
                ("tcpdump -i port1 -Q in -U -Z root -w " + capture).split(" "));
        sender.launch(flags(sender, EspHosts.LOW_THRESHOLD));
        receiver.start(flags(receiver, receiversChoice));
        sender.awaitAnswers();
        EspHosts.awaitEncrypted("fastdp", List.of(sender, receiver));
        source = lab.container(sender);
        sink = lab.container(receiver);
        source.awaitReaches(sink, Host.SOON);
    }

    private String[] flags(Host host, String choice) {
        String peers = host == sender ? "--no-discovery" : sender.address();
        return new String[] {
            "--name=" + host.peerName(), "--handover", "--password=unbreakable", choice, peers
        };
    }

    /** ESP hides all but a packet's length, so each kind of packet has its own. */
    private void assertOthersStayInEsp() throws Exception {
        long pings = espPackets(PING_BYTES);
        long requests = espPackets(REQUEST_BYTES);
        source.namespace()
                .run(
                        ("ping -nq -i 0.2 -c " + EXCHANGES + " -s " + PING_BYTES + " " + sink.ip())
                                .split(" "))
                .orFail();
        exchange();
        Await.until(
                () ->
                        "in ESP: %d pings, %d requests"
                                .formatted(
                                        espPackets(PING_BYTES) - pings,
                                        espPackets(REQUEST_BYTES) - requests),
                Host.SOON,
                () ->
                        espPackets(PING_BYTES) >= pings + EXCHANGES
                                && espPackets(REQUEST_BYTES) >= requests + EXCHANGES);
    }

    private void exchange() throws Exception {
        try (ServerSocket server = sink.namespace().call(() -> new ServerSocket(0));
                Socket client =
                        source.namespace()
                                .call(() -> new Socket(sink.ip(), server.getLocalPort()));
                Socket accepted = server.accept()) {
            for (int i = 0; i < EXCHANGES; i++) {
                client.getOutputStream().write(new byte[REQUEST_BYTES]);
                accepted.getOutputStream()
                        .write(accepted.getInputStream().readNBytes(REQUEST_BYTES));
                assertEquals(
                        REQUEST_BYTES, client.getInputStream().readNBytes(REQUEST_BYTES).length);
            }
        }
    }

    /** Counts those with this payload, to which all headers add 120 to 160 bytes. */
    private long espPackets(int payload) {
        String filter = "esp and greater " + (payload + 120) + " and less " + (payload + 160);
        return hub.run("tcpdump", "-n", "-r", capture.toString(), filter).stdout().lines().count();
    }

    /** The last ping completes the capture, and shows that the check can fail. */
    private void assertNoPlaintext() {
        String marker = "ENDOFCAPTURE";
        pingUnderlay(HexFormat.of().formatHex(marker.getBytes(StandardCharsets.ISO_8859_1)));
        Await.until("the capture is complete", Host.SOON, () -> captured().contains(marker));
        assertFalse(captured().contains(PLAINTEXT), "container traffic left the host unencrypted");
        pingUnderlay("00");
        Await.until("the capture shows zeros", Host.SOON, () -> captured().contains(PLAINTEXT));
    }

    private void pingUnderlay(String pattern) {
        sender.namespace().run("ping", "-nc1", "-s300", "-p", pattern, receiver.address()).orFail();
    }

    private String captured() {
        try {
            return Files.readString(capture, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
