package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Soak;

/** Somebody filters frames on the bridge while containers talk past it. */
@Privileged
@SharedLab
class BridgeFiltersIT extends FilteredHosts {
    private static final int SIZE = 100;
    private static final int ATTEMPTS = 2;
    private static final int PINGS_MORE = 50;
    private static final int PINGS = 100;

    /** Half a second of them. */
    private static final int LOST_MAX = 25;

    @BeforeAll
    @Override
    void start() {
        super.start();
        awaitPast(two);
    }

    private static String way(Host host) {
        return host.get("/status/dataplane")
                .lines()
                .filter(line -> line.contains("Containers:"))
                .findFirst()
                .orElse("");
    }

    private void awaitPast(Host host) {
        Await.until(
                () -> "frames pass the bridge by: " + way(host),
                Host.SOON,
                () -> way(host).contains("past the bridge: no filter rules apply"));
        Await.until("the program is there", Host.SOON, () -> hasProgram(host));
    }

    private void awaitOver(Host host, String reason) {
        Await.until(
                () -> "frames pass the bridge: " + way(host),
                Host.SOON,
                () -> way(host).contains("over the bridge: ") && way(host).contains(reason));
        Await.until("the program is gone", Host.SOON, () -> !hasProgram(host));
    }

    /** Whether frames from the host's container are taken before the bridge has them. */
    private boolean hasProgram(Host host) {
        String port = port(host);
        return host.namespace()
                        .run("tc", "filter", "show", "dev", port, "ingress")
                        .stdout()
                        .contains("pref 6784")
                || hasProgramAtTcx(host, port);
    }

    /** The port of the host's container. */
    private static String port(Host host) {
        return host.namespace()
                .ip("-o link show master weave")
                .replaceAll("(?s).*?(vethbox\\d+).*", "$1");
    }

    private static boolean hasProgramAtTcx(Host host, String port) {
        String file = "/sys/class/net/" + port + "/ifindex";
        String index = host.namespace().run("cat", file).orFail().strip();
        return host.namespace().callOrFail(() -> BypassPrograms.at(Integer.parseInt(index)) > 0);
    }

    /** Whether datagrams to right's port of {@link Traffic#udpEcho} come to it, and back. */
    private boolean passes() {
        try {
            Traffic.udpEcho(left, right, SIZE, ATTEMPTS);
            return true;
        } catch (LostFrames lost) {
            return false;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private void awaitPasses(String when) {
        Await.until("datagrams pass " + when, Host.SOON, this::passes);
    }

    private void assertCuts(String made, String removed, String reason) {
        awaitPasses("before " + made);
        onTwo(made);
        awaitOver(two, reason);
        assertFalse(passes(), made + " is obeyed");
        left.awaitReaches(right, Host.SOON);
        onTwo(removed);
        awaitPast(two);
        awaitPasses("after " + removed);
    }

    @Test
    void shouldObeyRulesOnTheBridgeAndLoseNothingElse() throws Exception {
        Lossless.run(
                lab,
                () -> {
                    try (Pings pings = Pings.between(left, right, "0.02")) {
                        pings.awaitFirst(PINGS_MORE);
                        assertObeysEveryTable();
                        pings.awaitAllAnd(PINGS_MORE);
                    }
                });
        one.awaitCarriedBy("fastdp", two);
    }

    private void assertObeysEveryTable() {
        assertCuts(
                "ebtables-nft -A FORWARD -p IPv4 --ip-proto udp --ip-dport 7000 -j DROP",
                "ebtables-nft -F FORWARD",
                "table bridge filter");
        assertCuts(
                "iptables-nft -t raw -A PREROUTING -p udp --dport 7000 -j DROP",
                "iptables-nft -t raw -F PREROUTING",
                "bridge-nf-call-iptables is on");
        assertCuts(
                "iptables-legacy -w -t mangle -A FORWARD -p udp --dport 7000 -j DROP",
                "iptables-legacy -w -t mangle -F FORWARD",
                "(iptables-legacy)");
    }

    /** As it is on every node of Kubernetes: the TAP of the bridge goes with the daemon. */
    @Soak
    @Test
    @DirtiesLab
    void shouldCarryOnWithoutADaemonWhenFramesPassTheBridge() {
        onTwo("iptables-nft -t raw -A PREROUTING -p udp --dport 7000 -j DROP");
        awaitOver(two, "bridge-nf-call-iptables is on");
        try (Pings pings = Pings.between(left, right, "0.02");
                Pings back = Pings.between(right, left, "0.02")) {
            pings.awaitFirst(PINGS_MORE);
            back.awaitFirst(PINGS_MORE);
            for (Runnable end : List.<Runnable>of(two::terminate, two::kill)) {
                end.run();
                // Some milliseconds pass between one port and the other.
                assertTrue(pings.awaitMore(PINGS) < LOST_MAX, pings.toString());
                assertTrue(back.awaitMore(PINGS) < LOST_MAX, back.toString());
                two.start("--peers=" + one.address());
                one.awaitCarriedBy("fastdp", two);
                assertTrue(pings.awaitMore(PINGS) < LOST_MAX, pings.toString());
                assertTrue(back.awaitMore(PINGS) < LOST_MAX, back.toString());
            }
        }
    }

    /** Kubernetes limits a container's rate by such a queue. */
    @Test
    void shouldObeyALimitOfTheRateAtThePortOfAContainer() {
        String port = port(two);
        String said = "through port " + port + " instead of bypassing it: it has qdisc tbf";
        awaitAllAnswered();
        onTwo("tc qdisc add dev " + port + " root tbf rate 64kbit burst 2000 limit 2000");
        Await.until(said, Host.SOON, () -> two.get("/status/dataplane").contains(said));
        int answered = answered();
        assertTrue(answered > 0 && answered < PINGS / 2, answered + " of " + PINGS);
        onTwo("tc qdisc del dev " + port + " root");
        Await.until("it is gone", Host.SOON, () -> !two.get("/status/dataplane").contains(port));
        awaitAllAnswered();
    }

    private void awaitAllAnswered() {
        try (Pings pings = Pings.between(left, right, "0.01")) {
            pings.awaitAllAnd(PINGS);
        }
    }

    /** How many of many requests are answered. */
    private int answered() {
        String count = String.valueOf(PINGS);
        return Integer.parseInt(
                left.namespace()
                        .run("ping", "-nqc", count, "-i", "0.01", "-s", "500", right.ip())
                        .stdout()
                        .replaceAll("(?s).* (\\d+) received.*", "$1"));
    }

    @Test
    @DirtiesLab
    void shouldBeginOnTheBridgeWhenSomebodyFilters() {
        two.terminate();
        onTwo("iptables-nft -t raw -A PREROUTING -p udp --dport 7000 -j DROP");
        two.start("--peers=" + one.address());
        one.awaitCarriedBy("fastdp", two);
        awaitOver(two, "chain PREROUTING of table ip raw has rules");
        left.awaitReaches(right, Host.SOON);
        assertFalse(passes(), "the rule is obeyed");
        onTwo("sysctl -q -w net.bridge.bridge-nf-call-iptables=0");
        awaitPast(two);
        awaitPasses("no filter rules apply");
        two.terminate();
        two.start("--no-bypass", "--peers=" + one.address());
        awaitOver(two, "--no-bypass");
        left.awaitReaches(right, Host.SOON);
    }
}
