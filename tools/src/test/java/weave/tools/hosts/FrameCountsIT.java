package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Faults that only some container frames meet, and loss that is no fault of the path. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrameCountsIT {
    private static final String VXLAN = "iptables -A INPUT -p udp --dport 6784 ";
    private static final String MISMATCH = "frames were lost";
    private static final String PLAIN = "plain kernel path to ";

    /** Heartbeats and probes are shorter or longer. */
    private static final String MEDIUM = "-m length --length 400:800 ";

    private static final String TEN_PERCENT =
            "iptables -A INPUT -p udp -m statistic --mode random --probability 0.1 -j DROP";
    private static final Pattern LOSS =
            Pattern.compile("^weave_connection_loss_ratio\\{.*} (\\S+)$", Pattern.MULTILINE);

    @RegisterExtension final Lab lab = Lab.vxlan();

    private final List<Process> traffic = new ArrayList<>();
    private Host one;
    private Host two;
    private Container left;
    private Container right;
    private int pairs;

    /** Every test has its own hosts, because a step down outlasts the fault. */
    private void start(String overlay, String flagOfOne, String flagOfTwo) {
        one = lab.host("one" + ++pairs);
        two = lab.host("two" + pairs);
        lab.cable(one, two);
        one.start(flags(flagOfOne));
        two.start(flags(flagOfTwo, "--peers=" + one.address()));
        left = lab.container(one);
        right = lab.container(two);
        one.awaitCarriedBy(overlay, two);
        left.awaitReaches(right, Host.SOON);
    }

    private void start() {
        start("fastdp", "", "");
    }

    private String[] flags(String datapath, String... others) {
        List<String> flags = new ArrayList<>(List.of(others));
        flags.add(Lab.SHORT_TIMERS);
        if (!datapath.isEmpty()) {
            flags.add("--datapath=" + datapath);
        }
        if (datapath.equals("xdp")) {
            flags.add("--uplink=eth" + (pairs - 1));
        }
        return flags.toArray(String[]::new);
    }

    @AfterEach
    void stop() {
        traffic.forEach(Process::destroyForcibly);
        traffic.clear();
        one.terminate();
        two.terminate();
    }

    @Test
    void shouldUseSleeveAndReportTheLossWhenAFilterDropsSomeSizes() {
        start();
        on(two, VXLAN + MEDIUM + "-j DROP");
        ping(500, 50);
        one.awaitConnection("established", "sleeve .*" + MISMATCH, Host.SOON);
        assertTrue(two.get("/status/dataplane").contains("the peer reports lost frames"));
        awaitPingOf500Bytes();

        on(two, "iptables -F INPUT");
        on(two, TEN_PERCENT);
        awaitLoss(one, 0.01, 0.3);
    }

    @Test
    @Soak
    void shouldUseThePlainPathAndReturnWhenAFilterDropsSomeSteeredFrames() {
        start();
        on(two, VXLAN + "--sport 0:1023 " + MEDIUM + "-j DROP");
        ping(500, 50);
        one.awaitLog(PLAIN + ".*" + MISMATCH, Host.SOON);
        awaitPingOf500Bytes();
        one.awaitLogCount(PLAIN, 2, Host.SOON);

        on(two, "iptables -F INPUT");
        two.awaitLogCount("using the bypass", 2, Host.SOON.multipliedBy(2));
        awaitPingOf500Bytes();
        assertEquals(0, lines(one, "on hold"));
    }

    @Test
    @Soak
    void shouldUseSleeveWhenAFilterDropsHalfOfTheSourcePorts() {
        start();
        // Heartbeats and probes have 60 to 96 bytes, or 1426.
        String rule = "-t raw -A PREROUTING -p udp --sport 46000:65535 --dport 6784";
        on(two, "iptables " + rule + " -m length --length 100:1400 -j DROP");
        on(two, VXLAN + "--sport 0 -m length --length 100:1400 -j DROP");
        String flows = "while :; do printf %0100d 0 >/dev/udp/$0/9; read -t 0.02 <> <(:); done";
        traffic.add(left.namespace().start("bash", "-c", flows, right.ip()));
        one.awaitConnection("established", "sleeve .*" + MISMATCH, Host.SOON);
    }

    @ParameterizedTest
    @Soak
    @CsvSource({"xdp, vxlan", "vxlan, xdp"})
    void shouldUseSleeveWhenOneEndForwardsInUserSpace(String sender, String receiver) {
        start("fastdp", sender, receiver);
        ping(100, 50);
        awaitLoss(one, 0, 0);
        awaitLoss(two, 0, 0);
        // The kernel's end drops, because no packet filter stands before an uplink.
        boolean isInbound = receiver.equals("vxlan");
        String chain = isInbound ? "INPUT" : "OUTPUT";
        on(isInbound ? two : one, VXLAN.replace("INPUT", chain) + MEDIUM + "-j DROP");
        ping(500, 100);
        one.awaitConnection("established", "sleeve .*" + MISMATCH, Host.SOON);
        awaitPingOf500Bytes();
    }

    @Test
    @Soak
    void shouldKeepThePathWhenTenPercentAreLostAtRandom() {
        start();
        on(one, TEN_PERCENT);
        on(two, TEN_PERCENT);
        long before = stepsDown();
        run(left, "ping -q -i 0.02 -c 3000 " + right.ip());
        awaitLoss(one, 0.05, 0.15);
        assertEquals(before, stepsDown(), one.log().toString());
    }

    @Test
    @Soak
    void shouldKeepThePathWhenAFloodOverrunsAQueue() {
        start();
        on(one, "tc qdisc add dev eth" + (pairs - 1) + " root tbf rate 5mbit burst 9k limit 30k");
        long before = lines(one, MISMATCH);
        iperf("-u -b 15M -l 1000 -t 15");
        awaitLoss(one, 0.4, 0.9);
        assertEquals(before, lines(one, MISMATCH), one.log().toString());
    }

    @ParameterizedTest
    @Soak
    @ValueSource(strings = {"tso on", "tso off", "tx off"})
    void shouldMeasureNoLossWhenOffloadsCutAndJoinPackets(String offload) {
        start();
        on(one, "ethtool -K eth" + (pairs - 1) + " " + offload);
        on(two, "ethtool -K eth" + (pairs - 1) + " gro on");
        iperf("-b 100M -t 6");
        awaitLoss(one, 0, 0.005);
    }

    private void iperf(String arguments) {
        traffic.add(right.namespace().start("iperf3", "-s"));
        Await.until(
                () -> "iperf3 has run",
                Host.SOON,
                () -> run(left, "iperf3 -c " + right.ip() + " " + arguments) == 0);
    }

    private void ping(int size, int perSecond) {
        String command = "ping -q -s " + size + " -i " + 1.0 / perSecond + " " + right.ip();
        traffic.add(left.namespace().start(command.split(" ", -1)));
    }

    private void awaitPingOf500Bytes() {
        Await.until(
                () -> "a ping of 500 bytes passes",
                Host.SOON,
                () -> run(left, "ping -c 1 -W 1 -s 500 " + right.ip()) == 0);
    }

    private static void awaitLoss(Host host, double atLeast, double atMost) {
        Await.until(
                () -> "a loss from " + atLeast + " to " + atMost + ", not " + loss(host),
                Host.SOON,
                () -> {
                    double loss = loss(host);
                    return loss >= atLeast && loss <= atMost;
                });
    }

    private static double loss(Host host) {
        Matcher found = LOSS.matcher(host.get("/metrics"));
        return found.find() ? Double.parseDouble(found.group(1)) : -1;
    }

    private long stepsDown() {
        return Stream.of(one, two)
                .mapToLong(host -> lines(host, "on hold") + lines(host, PLAIN))
                .sum();
    }

    private static long lines(Host host, String text) {
        return host.log().stream().filter(line -> line.contains(text)).count();
    }

    private static int run(Container container, String command) {
        return container.namespace().run(command.split(" ", -1)).exit();
    }

    private static void on(Host host, String command) {
        host.namespace().run(command.split(" ", -1)).orFail();
    }
}
