package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.Pcap;
import weave.testkit.Privileged;

/** Three hosts in a chain whose kernels carry the frames; the ends have no cable between them. */
@Privileged
@SharedLab
class VxlanIT {
    private static final long TRANSFER_BYTES = 20_000_000;
    private static final int VXLAN_PORT = 6784;
    private static final int PINGS = 20;
    private static final int ATTEMPTS = 10;
    private static final int USER_SPACE_FRAMES = 100;
    private static final Pattern RECEIVED = Pattern.compile("(\\d+) received");

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;
    private Host three;
    private Container left;
    private Container middle;
    private Container right;

    @BeforeAll
    void makeHosts() {
        one = lab.host("one");
        two = lab.host("two");
        three = lab.host("three");
        lab.cable(one, two);
        lab.cable(two, three);
        one.start("--no-discovery", "--peers=" + two.address());
        two.start("--no-discovery");
        startThree();
        two.awaitConnectedTo(one, three);
        left = lab.container(one);
        middle = lab.container(two);
        right = lab.container(three);
        left.awaitReaches(right, Host.SOON);
        left.awaitReaches(middle, Host.SOON);
    }

    @BeforeEach
    void awaitFastDatapath() {
        two.awaitCarriedBy("fastdp", one, three);
    }

    private void startThree(String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--no-discovery", "--peers=" + Lab.address(1, 1)));
        three.start(all.toArray(String[]::new));
    }

    @Test
    void shouldRelayInTheKernelWhenInAChain() throws Exception {
        awaitAllInKernel(left, right);
        long fewest = Long.MAX_VALUE;
        // Half a second without a heartbeat, and sleeve stands in: with other tests beside it.
        for (int i = 0; i < ATTEMPTS && fewest >= USER_SPACE_FRAMES; i++) {
            long before = seen();
            Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
            fewest = Math.min(fewest, seen() - before);
        }
        assertTrue(fewest < USER_SPACE_FRAMES, fewest + " frames went by user space");
        Traffic.udpEcho(left, right, 9_000, PINGS);
        Traffic.arp(right, left);
        Traffic.arp(left, middle);
        Traffic.multicast(left, middle, right);
        shouldShowPeersInTheNetworkIdentifier();
    }

    /** As docs/protocol/fastdp.md has it: destination and source, 12 bits each. */
    private void shouldShowPeersInTheNetworkIdentifier() throws Exception {
        Path file = Files.createFile(lab.folder().resolve("chain.pcap"));
        Process capture =
                three.namespace()
                        .start(
                                lab.folder().resolve("tcpdump.log"),
                                "tcpdump",
                                "-i",
                                "eth1",
                                "-U",
                                "-Z",
                                "root",
                                "-w",
                                file.toString(),
                                "udp port " + VXLAN_PORT);
        String wanted = "%06x".formatted(shortId(three) << 12 | shortId(one));
        try {
            Await.until(
                    "a frame with VNI " + wanted,
                    Host.SOON,
                    () -> left.reaches(right) && hasVni(file, wanted));
        } finally {
            capture.destroy();
            capture.waitFor(10, TimeUnit.SECONDS);
        }
    }

    private static boolean hasVni(Path capture, String wanted) {
        try {
            byte[] bytes = Files.readAllBytes(capture);
            return bytes.length > 24
                    && Pcap.frames(bytes).stream()
                            .map(ByteBuffer::wrap)
                            .filter(frame -> (frame.getShort(36) & 0xFFFF) == VXLAN_PORT)
                            .filter(frame -> frame.getInt(42) == 0x0800_0000)
                            .anyMatch(frame ->
                                    "%06x".formatted(frame.getInt(46) >>> 8).equals(wanted));
        } catch (java.io.IOException | RuntimeException partlyWritten) {
            return false;
        }
    }

    private static int shortId(Host host) {
        String peer = "\"Name\": *\"" + host.peerName() + "\"[^{}]*?\"ShortID\": *(\\d+)";
        Matcher found = Pattern.compile(peer).matcher(host.get("/report"));
        assertTrue(found.find(), "no short id");
        return Integer.parseInt(found.group(1));
    }

    @Test
    void shouldCountWhatTheKernelCarriesForTheNeighbour() throws Exception {
        awaitAllInKernel(left, right);
        for (Host host : List.of(one, two)) {
            CompletableFuture<String> top =
                    CompletableFuture.supplyAsync(() ->
                            host.weave(
                                            "top",
                                            "--interval=2",
                                            "--count=2",
                                            "--db-prefix=" + host.folder().resolve("weave"))
                                    .orFail());
            while (!top.isDone()) {
                Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
            }
            String rate = " +[0-9.]+ [MG] +[0-9.]+ k? +[0-9.]+ [MG] +";
            Pattern busy = Pattern.compile(Pattern.quote("(" + other(host) + ")") + rate);
            assertTrue(busy.matcher(top.join()).find(), top.join());
        }
        String dataplane = one.get("/status/dataplane");
        assertTrue(dataplane.matches("(?s).*Carried: SentFrames \\d+, SentBytes \\d{8,}.*"));
    }

    /** A neighbour's nickname. */
    private String other(Host host) {
        return host == one ? two.nickname() : three.nickname();
    }

    /** Until a ping there and back is nothing that user space sees. */
    private void awaitAllInKernel(Container from, Container to) {
        Await.until(
                "pings go by the kernel alone",
                Host.SOON,
                () -> {
                    long before = seen();
                    return from.reaches(to) && seen() == before;
                });
    }

    private long seen() {
        return one.counter("FramesSent")
                + two.counter("FramesRelayed")
                + three.counter("FramesReceived");
    }

    @Test
    @DirtiesLab
    void shouldInteroperateWhenAPeerHasSleeveOnly() throws Exception {
        Host plain = lab.host("plain");
        lab.cable(two, plain);
        plain.start("--datapath=sleeve", "--no-discovery", "--peers=" + Lab.address(2, 1));
        two.awaitCarriedBy("sleeve", plain);
        two.awaitCarriedBy("fastdp", one);
        Container far = lab.container(plain);
        left.awaitReaches(far, Host.SOON);
        Traffic.tcpBothWays(left, far, TRANSFER_BYTES);
        Traffic.tcpBothWays(far, middle, TRANSFER_BYTES);
        Traffic.arp(far, left);
        Traffic.arp(left, far);
        Traffic.multicast(far, middle, left);
        Traffic.udpEcho(far, left, 9_000, PINGS);
        Traffic.udpEcho(left, far, 1_400, PINGS);
    }

    @Test
    void shouldFollowAContainerThatMoves() {
        Container moving = lab.container(three);
        String ip = moving.ip();
        left.awaitReaches(moving, Host.SOON);
        middle.awaitReaches(moving, Host.SOON);
        String mac =
                moving.namespace()
                        .ip("-o link show eth0")
                        .replaceAll("(?s).*link/ether (\\S+).*", "$1");
        for (Host host : List.of(two, one, three)) {
            moving.namespace().ip("link set eth0 down");
            moving = lab.container(host);
            moving.namespace().ip("link set eth0 down");
            moving.namespace().ip("link set eth0 address " + mac);
            moving.namespace().ip("addr add " + ip + "/12 dev eth0");
            moving.namespace().ip("link set eth0 up");
            // It speaks first, as a container does that has just come up.
            moving.awaitReaches(left, Host.SOON);
            for (Container other : List.of(left, middle, right)) {
                Box.awaitReaches(other.namespace(), ip, Host.SOON);
            }
        }
    }

    @Test
    void shouldReachTheHostsThemselves() {
        one.weave("expose", "10.32.77.1/12").orFail();
        three.weave("expose", "10.32.77.3/12").orFail();
        Box.awaitReaches(right.namespace(), "10.32.77.1", Host.SOON);
        Box.awaitReaches(one.namespace(), "10.32.77.3", Host.SOON);
        Box.awaitReaches(three.namespace(), left.ip(), Host.SOON);
        String said =
                right.namespace()
                        .run("ping", "-q", "-c", "" + PINGS, "-i", "0.05", "10.32.77.1")
                        .orFail();
        assertTrue(said.contains(" 0% packet loss"), said);
        // A container that is plugged in later gets no VXLAN of its own.
        Container late = lab.container(one);
        late.awaitReaches(right, Host.SOON);
        Box.awaitReaches(late.namespace(), "10.32.77.3", Host.SOON);
        one.weave("hide").orFail();
        three.weave("hide").orFail();
    }

    @Test
    @DirtiesLab
    void shouldLeaveNothingInTheKernelWhenStoppedAndStartedWithSleeve() {
        three.terminate();
        assertFalse(left(three).isEmpty(), "it outlives the daemon");
        startThree("--datapath=sleeve");
        assertEquals("", left(three));
        two.awaitCarriedBy("sleeve", three);
        right.awaitReaches(left, Host.SOON);
        String before = maps();
        one.weave("reset").orFail();
        one.awaitExit();
        assertEquals("", left(one));
        Await.until("its maps are gone", Host.SOON, () -> !maps().equals(before));
    }

    /** Links, qdiscs and programs of a datapath that a host has. */
    private static String left(Host host) {
        StringBuilder left = new StringBuilder();
        host.namespace()
                .ip("-o link show type vxlan")
                .lines()
                .forEach(line -> left.append(line).append('\n'));
        host.namespace()
                .run("tc", "qdisc", "show")
                .orFail()
                .lines()
                .filter(line -> line.contains("clsact"))
                .forEach(line -> left.append(line).append('\n'));
        return left.toString();
    }

    /** Ids of all maps of all hosts, which share a kernel. */
    private static String maps() {
        return weave.linux.bpf.Bpf.mapIds().toString();
    }

    @Test
    void shouldGoOnWhenKilledAndStartedAgain() throws Exception {
        awaitAllInKernel(left, right);
        Process pings =
                left.namespace()
                        .start("ping", "-n", "-q", "-i", "0.1", "-c", "150", "-W", "1", right.ip());
        two.kill();
        two.start("--no-discovery");
        two.awaitLog("took over the entries in the kernel", Host.SOON);
        two.awaitCarriedBy("fastdp", one, three);
        String said = new String(pings.getInputStream().readAllBytes());
        Matcher received = RECEIVED.matcher(said);
        assertTrue(received.find(), said);
        System.out.println("killed and started again: " + said.strip());
        assertTrue(Integer.parseInt(received.group(1)) >= 110, said);
        Traffic.tcpBothWays(left, right, TRANSFER_BYTES);
    }
}
