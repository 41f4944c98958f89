package weave.tools.hosts;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.ToIntBiFunction;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.core.frame.Ethernet;
import weave.core.frame.Ipv4;
import weave.core.frame.Ipv6;
import weave.core.frame.TrafficClass;
import weave.testkit.Await;
import weave.testkit.InKernelLab;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/**
 * DSCP and ECN between two daemons. A switch between the hosts captures the outer headers, and
 * rewrites them by an nftables rule.
 */
@Privileged
class TrafficClassIT {
    private static final HexFormat HEX = HexFormat.of();
    private static final String LINK = "ethwe";
    private static final String PASSWORD = "--password=unbreakable";
    private static final byte[] SIGNATURE = "traffic class".getBytes(US_ASCII);

    /** Two samples never fit one datagram, and no heartbeat is about as long as one. */
    private static final int LENGTH = 800;

    private static final String OUTER_LENGTHS = "800-950";

    private static final List<String> UNTAGGED = List.of("");
    private static final List<String> ONE_TAG_MAX = List.of("", "81000006");
    private static final String TWO_TAGS = "88a8000781000005";
    private static final List<String> ALL_TAGS = List.of("", "81000004", "81000006", TWO_TAGS);

    private static final int DROP = -1;

    /** RFC 6040, figure 4, by inner and outer code point: Not-ECT, ECT(1), ECT(0), CE. */
    private static final int[][] DECAPSULATED = {
        {0, 0, 0, DROP}, {1, 1, 1, 3}, {2, 1, 2, 3}, {3, 3, 3, 3}
    };

    @RegisterExtension final Lab lab = new Lab();

    private Host one;
    private Host two;
    private NetworkNamespace hub;
    private RawLink wire;
    private RawLink sender;
    private RawLink receiver;
    private String addresses;
    private boolean isVxlan;

    @BeforeEach
    void makeHosts() {
        one = lab.host("one");
        two = lab.host("two");
    }

    @Test
    void shouldFollowRfc6040WhenSleeveCarries() {
        connect("sleeve", "--datapath=sleeve");
        assertEncapsulates(ALL_TAGS, IntUnaryOperator.identity());
        assertDecapsulates();
        assertEquals(2L * ALL_TAGS.size(), two.counter("ReceiveCeNotEct"));
    }

    @Test
    void shouldFollowRfc6040WhenVxlanCarries() {
        connect("fastdp", "--datapath=vxlan", "--no-bypass");
        assertEncapsulates(ONE_TAG_MAX, TrafficClassIT::byDevice);
        assertDecapsulates();
    }

    @Test
    @Soak
    void shouldFollowRfc6040WhenVxlanBypassesTheDevice() {
        connect("fastdp", "--datapath=vxlan");
        assertEncapsulates(UNTAGGED, IntUnaryOperator.identity());
        assertDecapsulates();
    }

    @ParameterizedTest
    @CsvSource({"sleeve, xdp, xdp", "fastdp, xdp, vxlan", "fastdp, vxlan, xdp"})
    @Soak
    void shouldFollowRfc6040WhenAfXdpCarries(String overlay, String from, String to) {
        connect(overlay, List.of("--datapath=" + from), List.of("--datapath=" + to));
        assertEncapsulates(from.equals("xdp") ? ALL_TAGS : UNTAGGED, IntUnaryOperator.identity());
        assertDecapsulates();
    }

    @Test
    @Soak
    void shouldHideTheDscpWhenSleeveIsEncrypted() {
        connect("sleeve", "--datapath=sleeve", PASSWORD);
        assertEncapsulates(ALL_TAGS, inner -> inner & 3);
        assertDecapsulates();
    }

    @ParameterizedTest
    @CsvSource({"fastdp, vxlan", "sleeve, sleeve"})
    @Soak
    void shouldMarkHeartbeatsTooWhenTheDscpIsFixed(String overlay, String datapath) {
        connect(overlay, "--datapath=" + datapath, "--no-bypass", "--dscp=10");
        assertEncapsulates(UNTAGGED, outerClassOn(overlay).andThen(outer -> 10 << 2 | (outer & 3)));
        assertEquals(
                List.of(10),
                wire.captured().stream().map(packet -> classOf(packet) >> 2).distinct().toList());
    }

    @Test
    @Soak
    @Tag("released")
    @Tag("first")
    void shouldSendNotEctWhenTheNeighbourIsTheReleasedDaemon() {
        two.by(Host.releasedWeaved());
        connect("sleeve", "--datapath=sleeve");
        assertEncapsulates(UNTAGGED, inner -> inner & TrafficClass.DSCP_MASK);
    }

    @Test
    @Soak
    @InKernelLab
    void shouldHideTheDscpWhenEspCarries() {
        connect("fastdp", "--datapath=vxlan", PASSWORD);
        assertEncapsulates(UNTAGGED, inner -> byDevice(inner) & 3);
        assertDecapsulates();
    }

    @Test
    @Soak
    @InKernelLab
    void shouldSendAFixedDscpWhenOpenVswitchCarries() {
        connect("fastdp", "--datapath=odp", "--dscp=10");
        assertEncapsulates(UNTAGGED, inner -> 10 << 2 | (byDevice(inner) & 3));
        assertDecapsulates();
    }

    @ParameterizedTest
    @CsvSource({"sleeve, sleeve, 1", "sleeve, sleeve, 2", "fastdp, vxlan, 1", "fastdp, vxlan, 2"})
    @Soak
    void shouldCarryMarksEndToEndWhenAThirdHostRelays(
            String overlay, String datapath, int markedHop) {
        Host relay = lab.host("relay");
        if (markedHop == 1) {
            joinByHub(one, relay);
            lab.cable(relay, two);
        } else {
            joinByHub(relay, two);
            lab.cable(relay, one);
        }
        String flag = "--datapath=" + datapath;
        one.start(flag, "--no-bypass", "--no-discovery");
        two.start(flag, "--no-bypass", "--no-discovery");
        relay.start(flag, "--no-bypass", "--no-discovery", one.address(), two.address());
        relay.awaitCarriedBy(overlay, one, two);
        attachContainers(overlay);

        assertEncapsulates(UNTAGGED, outerClassOn(overlay));
        assertDecapsulates();
    }

    private void connect(String overlay, String... flags) {
        connect(overlay, List.of(flags), List.of(flags));
    }

    private void connect(String overlay, List<String> senderFlags, List<String> receiverFlags) {
        joinByHub(one, two);
        // The default route selects the NIC for AF_XDP.
        one.namespace().ip("route add default via " + two.address());
        two.namespace().ip("route add default via " + one.address());
        one.start(senderFlags.toArray(String[]::new));
        List<String> joining = new ArrayList<>(receiverFlags);
        joining.add("--peers=" + one.address());
        two.start(joining.toArray(String[]::new));
        one.awaitCarriedBy(overlay, two);
        attachContainers(overlay);
    }

    private void joinByHub(Host from, Host to) {
        hub = lab.network(Lab.ETHERNET_MTU, from, to);
        wire =
                new RawLink(hub, "port1")
                        .capture(lab.folder(), "(udp or esp) and src " + from.address());
    }

    private void attachContainers(String overlay) {
        Container left = lab.attached(one);
        Container right = lab.attached(two);
        left.awaitReaches(right, Host.SOON);
        sender = new RawLink(left.namespace(), LINK);
        receiver = new RawLink(right.namespace(), LINK).capture(lab.folder());
        addresses = receiver.mac() + sender.mac();
        isVxlan = overlay.equals("fastdp");
    }

    /** Repeats until the datapath has settled: user space sends the first frames. */
    private void assertEncapsulates(List<String> tags, IntUnaryOperator outerOf) {
        List<byte[]> samples = samples(tags, (_, ecn) -> ecn);
        List<Integer> expected =
                samples.stream().map(each -> outerOf.applyAsInt(classOf(each))).sorted().toList();
        List<Integer> seen = new ArrayList<>();
        Await.until(
                () -> "outer classes " + expected + ", not " + seen,
                Host.SOON,
                () -> {
                    int before = outerClasses().size();
                    assertArrive(samples, samples);
                    int all = before + samples.size();
                    Await.until("the capture", Host.SOON, () -> outerClasses().size() >= all);
                    seen.clear();
                    seen.addAll(outerClasses().subList(before, all));
                    Collections.sort(seen);
                    return seen.equals(expected);
                });
    }

    private List<Integer> outerClasses() {
        return wire.captured().stream()
                .filter(packet -> packet.length > LENGTH && packet.length < LENGTH + 150)
                .map(TrafficClassIT::classOf)
                .toList();
    }

    /** Without the bypass. */
    private static IntUnaryOperator outerClassOn(String overlay) {
        return overlay.equals("sleeve") ? IntUnaryOperator.identity() : TrafficClassIT::byDevice;
    }

    /** Linux's VXLAN device sends ECT(0) for CE. */
    private static int byDevice(int inner) {
        return (inner & 3) == 3 ? inner - 1 : inner;
    }

    /** The rule also sets a DSCP, which must not reach the container. */
    private void assertDecapsulates() {
        for (int code = 0; code < DECAPSULATED.length; code++) {
            int outer = code;
            String rules =
                    """
                    flush ruleset
                    add table bridge path
                    add chain bridge path marks { type filter hook forward priority 0; }
                    add rule bridge path marks ip protocol != tcp ip length %s ip dscp set 63 \
                    ip ecn set %d
                    """
                            .formatted(OUTER_LENGTHS, outer);
            hub.run("nft", rules).orFail();
            assertArrive(
                    samples(ALL_TAGS, (_, inner) -> inner),
                    samples(ALL_TAGS, (tags, inner) -> decapsulated(tags, inner, outer)));
        }
    }

    private int decapsulated(String tags, int inner, int outer) {
        boolean isIgnored = isVxlan && tags.equals(TWO_TAGS) && outer == TrafficClass.ECT_1;
        return isIgnored ? inner : DECAPSULATED[inner][outer];
    }

    private void assertArrive(List<byte[]> sent, List<byte[]> expected) {
        int before = arrived().size();
        sender.send(sent);
        int all = before + expected.size();
        Await.until("the frames arrive", Host.SOON, () -> arrived().size() >= all);
        List<byte[]> arrived = arrived();
        assertEquals(describe(expected), describe(arrived.subList(before, arrived.size())));
    }

    private List<byte[]> arrived() {
        return receiver.captured().stream().filter(TrafficClassIT::isSample).toList();
    }

    /** Every kind of packet with every ECN code point, as changed by {@code ecnOf}. */
    private List<byte[]> samples(List<String> tags, ToIntBiFunction<String, Integer> ecnOf) {
        List<byte[]> frames = new ArrayList<>();
        int dscp = 0;
        for (String tag : tags) {
            for (boolean isIpv4 : List.of(true, false)) {
                for (int inner = 0; inner < DECAPSULATED.length; inner++, dscp++) {
                    int ecn = ecnOf.applyAsInt(tag, inner);
                    if (ecn != DROP) {
                        frames.add(frame(tag, isIpv4, dscp << 2 | ecn));
                    }
                }
            }
        }
        return frames;
    }

    private byte[] frame(String tags, boolean isIpv4, int trafficClass) {
        ByteBuffer frame = ByteBuffer.allocate(LENGTH).put(HEX.parseHex(addresses + tags));
        int ip = frame.position() + Short.BYTES;
        if (isIpv4) {
            frame.put(HEX.parseHex("0800" + "450000000000000040fd0000c0000201c0000202"));
            frame.put(ip + Ipv4.TYPE_OF_SERVICE_OFFSET, (byte) trafficClass);
            Ipv4.putFragment(new UnsafeBuffer(frame.array()), ip, LENGTH - ip, 0);
        } else {
            String network = "20010db8" + "00".repeat(11);
            frame.put(HEX.parseHex("86dd")).putInt(0x6000_0000 | trafficClass << 20);
            frame.putShort((short) (LENGTH - ip - Ipv6.HEADER_LENGTH));
            frame.put(HEX.parseHex("fd40" + network + "01" + network + "02"));
        }
        return frame.put(LENGTH - SIGNATURE.length, SIGNATURE).array();
    }

    private static boolean isSample(byte[] frame) {
        int start = Math.max(0, frame.length - SIGNATURE.length);
        return Arrays.equals(frame, start, frame.length, SIGNATURE, 0, SIGNATURE.length);
    }

    private static int classOf(byte[] frame) {
        return TrafficClass.of(new UnsafeBuffer(frame), 0, frame.length);
    }

    /** The bytes from the tags to the IPv4 checksum; sorted, as paths may differ by tag. */
    private static List<String> describe(List<byte[]> frames) {
        return frames.stream()
                .map(frame -> HEX.formatHex(frame, Ethernet.TYPE_OFFSET, 34))
                .sorted()
                .toList();
    }
}
