package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Plants limits and unrelated load, and follows the advice of {@code weave-bench hosts}. */
@Alone
@Soak
@Privileged
class WeaveBenchLimitsIT {
    private static final String OVERLAY = "overlay";
    private static final int JUMBO = 9000;

    /** With the path on which it must be named, its kind, and the kinds that would be wrong. */
    enum Limit {
        SWITCH_RATE("link", "link", "cpu flow-limit"),
        HOST_QDISC("link", "link", "cpu flow-limit"),
        FLOW_RATE("link", "flow-limit", "cpu link"),
        TCP_BUFFERS("link", "socket-buffers", "link flow-limit"),
        OFFLOADS("link", "offloads", "link flow-limit"),
        OVERLAY_MTU(OVERLAY, "mtu", "link flow-limit"),
        BLOCKED_VXLAN(OVERLAY, "fallback", "link flow-limit");

        private final String path;
        private final String kind;
        private final String wrongKinds;

        Limit(String path, String kind, String wrongKinds) {
            this.path = path;
            this.kind = kind;
            this.wrongKinds = wrongKinds;
        }
    }

    enum Load {
        NONE,
        PINNED_LOOP,
        LOOP_ON_EVERY_CPU,
        SYSTEM_CALLS,
        OVERFLOWING_SOCKET
    }

    record Scenario(Limit limit, Load load, int megabits) {}

    @RegisterExtension final Lab lab = Lab.vxlan();

    private Host one;
    private Host two;
    private NetworkNamespace hub;
    private BenchHost client;
    private BenchHost server;
    private String flags = "";

    /** Each limit alone, and with two kinds of load. */
    static Stream<Scenario> scenarios() {
        Random random = new Random(Seed.next(WeaveBenchLimitsIT.class));
        List<Scenario> all = new ArrayList<>();
        for (Limit limit : Limit.values()) {
            List<Load> loads = new ArrayList<>(List.of(Load.values()));
            Collections.shuffle(loads.subList(1, loads.size()), random);
            loads.subList(0, 3)
                    .forEach(load -> all.add(new Scenario(limit, load, random.nextInt(80, 400))));
        }
        return all.stream();
    }

    @BeforeEach
    void connect() {
        one = lab.host("one");
        two = lab.host("two");
        hub = lab.network(Lab.ETHERNET_MTU, one, two);
        client = new BenchHost(one);
        server = new BenchHost(two);
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void shouldNameTheLimitAndNeverTheLoadWhenBothArePlanted(Scenario scenario) {
        Limit limit = scenario.limit;
        plant(limit, scenario.megabits);
        start(scenario.load);

        JsonNode results = measure("--measure=tcp,tcp-8");

        Set<String> kinds = kinds(results, limit.path);
        boolean cannotTell = scenario.load != Load.NONE && kinds.equals(Set.of("unknown"));
        assertTrue(kinds.contains(limit.kind) || cannotTell, client::output);
        assertTrue(
                Collections.disjoint(kinds, List.of(limit.wrongKinds.split(" "))), client::output);
        if (scenario.load == Load.NONE) {
            assertEquals("[]", results.at("/verdict/spoiled").toString(), client::output);
            follow(limit, results);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotBlameTheNetworkWhenOnlyLoadIsPlanted(Load load) {
        start(load);

        JsonNode results = measure("--measure=tcp,tcp-8");

        assertTrue(
                Set.of("cpu", "unknown", "retransmissions").containsAll(kinds(results, "link")),
                client::output);
        assertFalse(
                load == Load.LOOP_ON_EVERY_CPU && results.at("/verdict/spoiled").isEmpty(),
                client::output);
    }

    @Test
    void shouldMatchIperfWhenEachFlowIsLimited() throws IOException {
        plant(Limit.FLOW_RATE, 200);

        JsonNode figures = measure("--measure=tcp-max", "--streams=32").get("figures");
        two.namespace().start("iperf3", "-s", "-1");
        awaitListener("-t");
        String json =
                one.namespace()
                        .run(words("iperf3 --json -P 32 -O 1 -t 3 -c " + two.address()))
                        .orFail();

        double iperf =
                new ObjectMapper().readTree(json).at("/end/sum_received/bits_per_second").asDouble()
                        / 1e9;
        double same = BenchRun.median(figures, "link", "tcp-32");
        double most = BenchRun.median(figures, "link", "tcp-max");
        System.out.printf("iperf3: %.3f, tcp-32: %.3f, tcp-max: %.3f%n", iperf, same, most);
        assertTrue(same > 0.9 * iperf && most > 1.5 * iperf, client::output);
    }

    /**
     * A bridge passes GSO packets of any length, so with them only the control connection stalls.
     */
    @ParameterizedTest
    @ValueSource(strings = {"off", "on"})
    void shouldNameTheMtuWhenOnlyTheHostsHaveJumboFrames(String offloads) {
        for (Host host : List.of(one, two)) {
            host.namespace().ip("link set " + port(host) + " mtu " + JUMBO);
            run(
                    host.namespace(),
                    "ethtool -K " + port(host) + " tso " + offloads + " gso " + offloads);
        }

        client.hosts(server.serve(), two.address(), "--small");

        assertEquals(1, client.awaitExit());
        server.awaitExit();
        assertTrue(
                client.output().contains("is 1500, but this host's MTU is 9000, so"),
                client::output);
        String remedy = client.output().replaceFirst("(?s).*run ip (link set .*?) on both.*", "$1");
        List.of(one, two)
                .forEach(host -> host.namespace().ip(remedy.replace("<interface>", port(host))));
        assertFalse(kinds(measure("--measure=tcp"), "link").contains("mtu"), client::output);
    }

    private String port(Host host) {
        return host == one ? "port1" : "port2";
    }

    private void plant(Limit limit, int megabits) {
        String shaper = " root tbf rate " + megabits + "mbit burst 256k latency 20ms";
        switch (limit) {
            case SWITCH_RATE -> run(hub, "tc qdisc add dev port2" + shaper);
            case HOST_QDISC -> run(one.namespace(), "tc qdisc add dev port1" + shaper);
            case FLOW_RATE ->
                    FlowLimits.add(hub, "port2", megabits / 10, FlowLimits.ALL, one.folder());
            case TCP_BUFFERS ->
                    two.namespace()
                            .run("sysctl", "-w", "net.ipv4.tcp_rmem=4096 65536 65536")
                            .orFail();
            case OFFLOADS -> run(one.namespace(), "ethtool -K port1 tso off");
            case OVERLAY_MTU -> flags = "--mtu=" + (576 + megabits);
            case BLOCKED_VXLAN ->
                    run(two.namespace(), "iptables -I INPUT -p udp --dport 6751 -j DROP");
        }
    }

    /** Does what the remedy says, and measures again. */
    private void follow(Limit limit, JsonNode results) {
        String advice = BenchHost.bottleneck(results, limit.path, limit.kind);
        switch (limit) {
            case SWITCH_RATE -> run(hub, "tc qdisc del dev port2 root");
            case HOST_QDISC ->
                    run(one.namespace(), "tc qdisc del " + part(advice, "dev \\S+") + " root");
            case TCP_BUFFERS, OFFLOADS ->
                    (advice.contains("on the server, run") ? server : client)
                            .weave(part(advice, "tune --apply .*") + " --yes");
            case OVERLAY_MTU -> flags = part(advice, "--mtu=[0-9]+");
            case BLOCKED_VXLAN ->
                    run(
                            two.namespace(),
                            "iptables -I INPUT -j ACCEPT -p udp --d" + part(advice, "port [0-9]+"));
            case FLOW_RATE -> {
                JsonNode more = measure(part(advice, "--measure=\\S+")).get("figures");
                double eight = BenchRun.median(results.get("figures"), "link", "tcp-8");
                assertTrue(BenchRun.median(more, "link", "tcp-max") > 4 * eight, client::output);
                return;
            }
        }
        assertFalse(
                kinds(measure("--measure=tcp,tcp-8"), limit.path).contains(limit.kind),
                client::output);
    }

    private static String part(String advice, String pattern) {
        return Pattern.compile(pattern)
                .matcher(advice)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(advice))
                .group();
    }

    /** The processes end with their namespace. */
    private void start(Load load) {
        switch (load) {
            case NONE -> {}
            case PINNED_LOOP ->
                    two.namespace().start("taskset", "-c", "0", "sh", "-c", "while :; do :; done");
            case LOOP_ON_EVERY_CPU -> {
                for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
                    two.namespace().start("sh", "-c", "while :; do :; done");
                }
            }
            case SYSTEM_CALLS -> one.namespace().start(words("dd if=/dev/zero of=/dev/null bs=1M"));
            case OVERFLOWING_SOCKET -> {
                Process receiver = two.namespace().start(words("sockperf server -p 5201"));
                awaitListener("-u");
                two.signal("STOP", receiver.pid());
                one.namespace()
                        .start(
                                "bash",
                                "-c",
                                "while :; do dd if=/dev/zero bs=100 count=200 status=none; sleep"
                                        + " 0.05; done >/dev/udp/"
                                        + two.address()
                                        + "/5201");
            }
        }
    }

    private void awaitListener(String protocol) {
        Await.until(
                "the server listens",
                Host.SOON,
                () -> two.namespace().run("ss", "-ln", protocol).stdout().contains(":5201"));
    }

    private JsonNode measure(String... options) {
        List<String> all =
                new ArrayList<>(
                        List.of("--small", "--rounds=3", "--variant=" + OVERLAY + "=" + flags));
        all.addAll(List.of(options));
        JsonNode results = client.measure(server, two.address(), all.toArray(String[]::new));
        System.out.println(results.get("verdict") + " link: " + kinds(results, "link"));
        return results;
    }

    private static Set<String> kinds(JsonNode results, String path) {
        return results.get("bottlenecks")
                .valueStream()
                .filter(one -> one.get("path").asText().equals(path))
                .map(one -> one.get("kind").asText())
                .collect(Collectors.toSet());
    }

    private static void run(NetworkNamespace namespace, String command) {
        namespace.run(words(command)).orFail();
    }

    private static String[] words(String command) {
        return command.split(" ");
    }
}
