package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;
import weave.tools.hosts.PlantedDrop.Crossing;
import weave.tools.hosts.PlantedDrop.Mechanism;

/** {@code weave check --probe} and {@code weave trace --probe}. */
@Privileged
class ProbeIT {
    private static final int PORT = 8080;
    private static final int BACKLOG = 4096;
    private static final List<String> ROUTER = List.of("192.0.2.1", "2001:db8::1");

    @RegisterExtension final Lab lab = Lab.vxlan();

    private final List<ServerSocket> servers = new ArrayList<>();
    private Host one;
    private Host two;
    private Box source;
    private Box near;
    private Box far;
    private List<String> gateway;

    /**
     * @param addresses IPv4 and IPv6
     */
    private record Box(NetworkNamespace namespace, String port, List<String> addresses) {}

    @AfterEach
    void closeServers() throws IOException {
        for (ServerSocket server : servers) {
            server.close();
        }
    }

    private void startHosts(String... flags) {
        one = lab.host("one");
        two = lab.host("two");
        lab.cable(one, two);
        List<String> all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--ipv6-prefix=fd00::/64", "--ipalloc-init=consensus=2"));
        two.start(all.toArray(String[]::new));
        all.add("--peers=" + two.address());
        one.start(all.toArray(String[]::new));
        one.awaitConnectedTo(two);
        two.awaitConnectedTo(one);
    }

    /** Containers on both hosts, and a router behind the first, all listening. */
    private void populate() throws Exception {
        source = attach(one, "source");
        near = attach(one, "near");
        far = attach(two, "far");
        NetworkNamespace router = lab.namespace("router");
        NetworkNamespace.join(one.namespace(), "wan", router, "lan");
        router.ip("addr add 192.0.2.1/24 dev lan");
        router.ip("addr add 2001:db8::1/64 dev lan nodad");
        one.namespace().ip("addr add 192.0.2.2/24 dev wan");
        one.namespace().ip("addr add 2001:db8::2/64 dev wan nodad");
        router.ip("route add fd00::/64 via 2001:db8::2");
        gateway = List.of(one.weave("expose").orFail().strip().split(" ", -1));
        for (int family = 0; family < 2; family++) {
            one.namespace().ip("route add default via " + ROUTER.get(family));
            source.namespace().ip("route add default via " + gateway.get(family));
        }
        for (Host host : List.of(one, two)) {
            shell(host, "sysctl net.bridge.bridge-nf-call-iptables=1");
            shell(host, "sysctl net.bridge.bridge-nf-call-ip6tables=1");
        }
        shell(one, "sysctl net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1");
        for (NetworkNamespace namespace :
                List.of(near.namespace(), far.namespace(), router, one.namespace())) {
            servers.add(namespace.call(() -> new ServerSocket(PORT, BACKLOG)));
        }
    }

    private Box attach(Host host, String name) {
        NetworkNamespace namespace = lab.namespace(name);
        String addresses = host.weave("attach", namespace.name()).orFail().strip();
        String index = namespace.ip("-o link show ethwe").replaceFirst("(?s).*?@if(\\d+).*", "$1");
        String port =
                host.namespace()
                        .ip("-o link")
                        .replaceFirst("(?s)(?:.*\n)?" + index + ": (\\w+).*", "$1");
        return new Box(namespace, port, List.of(addresses.split(" ", -1)));
    }

    private static String shell(Host host, String script) {
        return host.namespace().run("sh", "-c", script).orFail();
    }

    private boolean connects(String address) {
        return source.namespace()
                .callOrFail(() -> {
                    try (Socket socket = new Socket()) {
                        socket.connect(
                                new InetSocketAddress(InetAddress.ofLiteral(address), PORT), 700);
                        return true;
                    } catch (IOException _) {
                        return false;
                    }
                });
    }

    /** On a busy machine one connection may also just be slow. */
    private boolean isBlocked(String address) {
        return IntStream.range(0, 3).noneMatch(_ -> connects(address));
    }

    private static List<String> probeLines(NetworkNamespace.Result result) {
        return result.stdout().lines().filter(line -> line.matches("\\w+ +probe .*")).toList();
    }

    private static void assertLine(NetworkNamespace.Result result, String pattern) {
        assertTrue(
                probeLines(result).stream().anyMatch(line -> line.matches(pattern)),
                () -> pattern + " in " + result);
    }

    private NetworkNamespace.Result trace(String to, String... options) {
        List<String> arguments = new ArrayList<>(List.of("trace", "--probe"));
        arguments.addAll(List.of(options));
        arguments.addAll(List.of(source.namespace().name(), to));
        return one.weaveProcess(arguments.toArray(String[]::new));
    }

    private String leftovers() {
        return shell(one, "ip -o link | cut -d' ' -f2; nft list tables | grep probe || true")
                + shell(two, "ip -o link | cut -d' ' -f2");
    }

    @Soak
    @Test
    void shouldBlameNothingAndLeaveNothingWhenTheHostsAreHealthy() throws Exception {
        startHosts();
        String empty = leftovers();

        NetworkNamespace.Result early = one.weaveProcess("check", "--probe");

        assertLine(early, "ok .* to a local container .169.254.*: TCP, UDP, ICMP pass");
        assertLine(early, "ok .* to a container on .*two.*: TCP, UDP, ICMP pass");
        assertTrue(one.get("/status").contains("Status: idle"), "a ring was created");
        assertTrue(two.get("/status").contains("Status: idle"), "a ring was created");
        Await.until(this::leftovers, Host.SOON, () -> leftovers().equals(empty));

        populate();
        shell(one, "iptables -A FORWARD -p tcp --dport 23 -j DROP");
        String before = leftovers();
        NetworkNamespace.Result result = one.weaveProcess("check", "--probe");

        assertEquals(0, result.exit(), result::toString);
        // Five paths in two families.
        assertEquals(
                10,
                probeLines(result).stream().filter(line -> line.matches("ok .* pass(es)?")).count(),
                result::toString);
        Await.until(this::leftovers, Host.SOON, () -> leftovers().equals(before));
        assertLine(trace(far.addresses().getFirst()), "ok .*: TCP, UDP, ICMP pass");
        assertLine(trace(far.addresses().getLast(), "--port=81"), "ok .*nothing listens there");
        assertLine(trace("two"), "ok .* to a temporary container on .*two.*fd00.* pass");
        NetworkNamespace.Result fromFar =
                one.weaveProcess("trace", "--probe", far.addresses().getFirst(), "one");
        assertTrue(fromFar.stderr().contains("run it on"), fromFar::toString);

        shell(one, "iptables -I INPUT -p udp --dport 53 -j REJECT");
        NetworkNamespace.Result blocked = one.weaveProcess("check", "--probe");

        assertEquals(1, blocked.exit(), blocked::toString);
        assertLine(blocked, "fail .* to DNS .*-A INPUT -p udp -m udp --dport 53 -j REJECT.*");
        assertEquals(
                1, probeLines(blocked).stream().filter(line -> !line.startsWith("ok")).count());
        Await.until(this::leftovers, Host.SOON, () -> leftovers().equals(before));
    }

    @Test
    void shouldReportADenialWhenAPolicyBlocksThePath() throws Exception {
        Path file = lab.folder().resolve("policy.yaml");
        Files.writeString(
                file,
                """
                apiVersion: networking.k8s.io/v1
                kind: NetworkPolicy
                metadata: {name: web-only}
                spec: {podSelector: {}, ingress: [{ports: [{port: 8080}]}]}
                """);
        startHosts("--policy=" + file);
        populate();
        String address = far.addresses().getFirst();
        Await.until("the allowed port answers", Host.SOON, () -> connects(address));

        NetworkNamespace.Result denied = trace(address, "--port=81");

        assertEquals(1, denied.exit(), denied::toString);
        assertLine(denied, "warn .*TCP port 81 is denied by network policy: .*web-only.*");
        assertFalse(denied.stdout().contains("temporary"), denied::toString);
        assertEquals(0, trace(address, "--port=8080").exit());
        assertLine(
                two.weaveProcess("trace", "--probe", "--port=81", two.peerName(), address),
                "warn .*denied by network policy: .*the source is the probe's temporary.*");
    }

    @Test
    void shouldNameTheRuleTheDeviceOrTheHostWhenADropIsPlanted() throws Exception {
        plant(1);
    }

    @Test
    @Soak
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void shouldNameEachWhenManyDropsArePlanted() throws Exception {
        plant(6);
    }

    @Test
    @Soak
    void shouldSayWhereWhenContainersFilterOrLongPacketsAreLost() throws Exception {
        startHosts();
        populate();
        String port = "--port=" + PORT;
        String rule = "iptables -A INPUT -p tcp -j DROP";
        near.namespace().run("sh", "-c", rule).orFail();
        far.namespace().run("sh", "-c", rule).orFail();

        assertLine(
                trace(near.addresses().getFirst(), port), "fail .*destination.*-A INPUT -p tcp.*");
        assertLine(
                trace(far.addresses().getFirst(), port), "fail .*destination container on .*two.*");
        assertLine(trace(far.addresses().getFirst(), "--port=udp/53"), "ok .*nothing listens.*");
        for (Box box : List.of(near, far)) {
            String reject = "ip6tables -A INPUT -p tcp -j REJECT --reject-with tcp-reset";
            box.namespace().run("sh", "-c", reject).orFail();
        }
        assertLine(trace(near.addresses().getLast(), "--port=81"), "fail .*destination.*REJECT.*");
        assertLine(trace(near.addresses().getLast(), "--port=udp/81"), "ok .*nothing listens.*");
        assertLine(
                trace(far.addresses().getLast(), port),
                "fail .*destination container on .*: weave trace --probe " + port + " .*");
        assertLine(trace("198.51.100.1", port), "fail .*outside the overlay.*");

        assertLine(trace("10.33.0.9", port), "fail .*nobody answers the source's ARP request.*");

        source.namespace().run("sh", "-c", "ip6tables -P OUTPUT DROP").orFail();
        assertLine(
                trace(near.addresses().getLast(), port),
                "fail .*source container.*policy.*OUTPUT.*");

        shell(one, "iptables -t mangle -A FORWARD -m length --length 1000: -j DROP");
        awaitLine("fail .*full-size packets are lost, at .*--length 1000.*", "two");
        far.namespace().run("iptables", "-F").orFail();
        awaitLine("fail .*full-size UDP.*--length 1000.*", far.addresses().getFirst());
        shell(one, "iptables -t mangle -F FORWARD; ebtables -A FORWARD -p ARP -j DROP");
        awaitLine("fail .*ARP.* on this host, at .*-A FORWARD -p ARP -j DROP.*", "one");
    }

    @Test
    @Soak
    void shouldNameTheRuleWhenItDropsTheTrafficBetweenTheHosts() throws Exception {
        startHosts();
        populate();
        String target = far.addresses().getFirst();
        Await.until("connects", Host.SOON, () -> connects(target));

        shell(one, "iptables -t raw -A PREROUTING -p udp -s " + two.address() + " -j DROP");
        shell(one, "iptables -A OUTPUT -d " + two.address() + " -j DROP");

        assertLine(
                trace(target, "--port=" + PORT),
                "fail .*this host, at .*" + two.address() + ".*DROP.*");
    }

    /** As with a retransmitted SYN-ACK, the other host sees a reply before any request. */
    @Test
    @Soak
    void shouldBlameTheReplyWhenTheDestinationStillRepliesToEarlierRequests() throws Exception {
        startHosts();
        populate();
        String target = far.addresses().getFirst();
        Await.until("connects", Host.SOON, () -> connects(target));
        shell(one, "iptables -t mangle -I FORWARD -s " + target + " -j DROP");
        Await.until("is blocked", Host.SOON, () -> isBlocked(target));
        for (int run = 0; run < 3; run++) {
            try (ExecutorService threads = Executors.newSingleThreadExecutor();
                    DatagramSocket server = far.namespace().call(() -> new DatagramSocket(PORT))) {
                threads.execute(() -> streamToFirstClient(server));

                assertLine(
                        trace(target, "--port=udp/" + PORT),
                        "fail .*the reply stops on this host, at .*-j DROP.*");
            }
        }
    }

    private static void streamToFirstClient(DatagramSocket server) {
        DatagramPacket packet = new DatagramPacket(new byte[1], 1);
        try {
            server.receive(packet);
            while (!server.isClosed()) {
                server.send(packet);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            }
        } catch (IOException _) {
            // The test has closed the socket.
        }
    }

    @Test
    @Soak
    void shouldNameTheRuleByItsCounterWhenNftIsNotInstalled() throws Exception {
        startHosts();
        populate();
        Random random = new Random(Seed.next(ProbeIT.class));
        String target = near.addresses().getFirst();
        for (Mechanism mechanism : List.of(Mechanism.IPTABLES, Mechanism.EBTABLES)) {
            PlantedDrop drop =
                    PlantedDrop.of(mechanism, Crossing.BRIDGED, near.port(), target, random);
            drop.plantIn(one.namespace());
            Await.until(drop.plant(), Host.SOON, () -> isBlocked(target));
            String script =
                    "mount --bind /dev/null /usr/sbin/nft; %s trace --probe %s %s"
                            .formatted(Host.WEAVE, source.namespace().name(), target);

            NetworkNamespace.Result result =
                    one.namespace().run("unshare", "-m", "sh", "-c", script);

            drop.names().forEach(name -> assertLine(result, "fail .*\\Q" + name + "\\E.*"));
            drop.removeFrom(one.namespace());
        }
    }

    /** The daemon needs a moment to end the bypass of a new rule. */
    private void awaitLine(String pattern, String to) {
        Await.until(
                () -> pattern + " in " + trace(to),
                Host.SOON,
                () -> probeLines(trace(to)).stream().anyMatch(line -> line.matches(pattern)));
    }

    private void plant(int roundsOfEach) throws Exception {
        startHosts();
        populate();
        long seed = Seed.next(ProbeIT.class);
        Random random = new Random(seed);
        for (int round = 0; round < roundsOfEach; round++) {
            for (Mechanism mechanism : Mechanism.values()) {
                plantOne(mechanism, random, "-Dtest.seed=" + seed);
            }
        }
    }

    private void plantOne(Mechanism mechanism, Random random, String seed) {
        int family = random.nextInt(2);
        int path = random.nextInt(5);
        boolean isRemote = path == 4;
        List<List<String>> targets =
                List.of(near.addresses(), gateway, ROUTER, far.addresses(), far.addresses());
        String target = targets.get(path).get(family);
        Crossing crossing =
                path == 1 ? Crossing.LOCAL : path == 2 ? Crossing.ROUTED : Crossing.BRIDGED;
        Box box = isRemote ? far : path == 0 && random.nextBoolean() ? near : source;
        PlantedDrop drop =
                PlantedDrop.of(
                        mechanism, crossing, box.port(), box.addresses().get(family), random);
        NetworkNamespace where = (isRemote ? two : one).namespace();
        String what = seed + ", to " + target + (isRemote ? ", on two: " : ": ") + drop.plant();
        Await.until("connects before " + what, Host.SOON, () -> connects(target));
        drop.plantIn(where);
        Await.until("is blocked by " + what, Host.SOON, () -> isBlocked(target));

        NetworkNamespace.Result result = trace(target, "--port=" + PORT);

        drop.removeFrom(where);
        String line = String.join("\n", probeLines(result));
        String message = what + "\n" + result;
        assertEquals(1, result.exit(), message);
        for (String name : isRemote ? List.of("stops on " + two.peerName()) : drop.names()) {
            assertTrue(line.contains(name), name + " after " + message);
        }
        assertFalse(isRemote && line.contains("this host"), message);
        assertFalse(line.contains("dport 23"), message);
    }
}
