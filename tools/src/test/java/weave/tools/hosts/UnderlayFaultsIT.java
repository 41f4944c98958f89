package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Checks container traffic and status under seeded faults of the hosts and their network. */
@Privileged
class UnderlayFaultsIT {
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(5);
    private static final Duration IDLE_RECOVERY_MAX = Duration.ofSeconds(11);
    private static final Duration MTU_RECOVERY_MAX = Duration.ofSeconds(15);

    private static final Duration ROAMING_MAX = Duration.ofSeconds(3);
    private static final String[] ENCRYPTED_SLEEVE = {
        "--datapath=sleeve", "--password=roaming-test-password"
    };

    /** Below what VXLAN and sleeve need for a container's full packet. */
    private static final int NARROW_MTU = 1380;

    /** The payloads of echo requests that fill a container's MTU. */
    private static final int FULL_SIZE = Lab.CONTAINER_MTU - 28;

    private static final int FULL_SIZE_IPV6 = Lab.CONTAINER_MTU - 48;

    /** Some faults take effect only when the daemon has seen the new rule, after up to 2 s. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** The route cache holds the path MTUs that ICMP has reported. */
    private static final String REPAIR =
            "iptables -F && iptables -t nat -F && ip route flush proto 99 && ip route flush cache"
                    + " && conntrack -F";

    /**
     * In the commands, HERE and PEER are the hosts' addresses, and ALIAS a second one of HERE. They
     * are written for IPv4; {@link #inFamily} adapts them.
     */
    private enum Fault {
        VXLAN_DROPPED("iptables -A INPUT -s PEER -p udp --dport 6784 -j DROP"),
        UDP_DROPPED_INBOUND("iptables -A INPUT -s PEER -p udp -j DROP"),
        UDP_DROPPED_OUTBOUND("iptables -A OUTPUT -d PEER -p udp -j DROP"),
        ALL_DROPPED_INBOUND("iptables -A INPUT -s PEER -j DROP"),
        LOW_SOURCE_PORTS_DROPPED("iptables -A INPUT -p udp --sport 0:1023 -j DROP"),
        VXLAN_TRANSLATED("iptables -t nat -A POSTROUTING -p udp --dport 6784 -j SNAT --to ALIAS"),
        BLACK_HOLE("ip route add blackhole PEER proto 99"),
        /** Frames fall back to TCP. */
        ALL_UDP_DROPPED("iptables -A INPUT -p udp -j DROP"),
        /** No path is left. */
        ALL_DROPPED("iptables -A INPUT ! -i lo -j DROP"),
        ONE_WAY_LOSS(Kind.LOSS, "iptables -A FORWARD -s HERE -j DROP"),
        ONE_WAY_UDP_LOSS(Kind.LOSS, "iptables -A FORWARD -s HERE -p udp -j DROP"),
        NARROW_WITH_ICMP(
                Kind.MTU,
                "for to in HERE PEER; do ip route add $to dev port4 proto 99 mtu lock "
                        + NARROW_MTU
                        + "; done"),
        /** A veth drops longer frames silently. */
        NARROW_WITHOUT_ICMP(Kind.MTU, "ip link set port4 mtu " + NARROW_MTU);

        private final Kind kind;
        private final String command;

        Fault(String command) {
            this(Kind.HOST, command);
        }

        Fault(Kind kind, String command) {
            this.kind = kind;
            this.command = command;
        }
    }

    /** All but the first are faults of a router between the two hosts, which no daemon can see. */
    private enum Kind {
        HOST,
        LOSS,
        MTU
    }

    @RegisterExtension final Lab lab = Lab.vxlan();
    private final List<Host> hosts = new ArrayList<>();
    private final List<Container> containers = new ArrayList<>();
    private Host router;
    private boolean isDirect;
    private Lab.Stack stack;

    /** The resolution of an outage's length. A busy machine needs the longer timeout. */
    private String pingTimeoutSeconds = "0.2";

    private final Random random = new Random(Seed.next(UnderlayFaultsIT.class));

    @Test
    void shouldConvergeWhenFaultsAreRandom() {
        Lab.Stack family = Lab.Stack.IPV4;
        pingTimeoutSeconds = "1";
        start(family, false);
        Map<Kind, Fault> oneOfEach = new EnumMap<>(Kind.class);
        shuffledFaults().forEach(fault -> oneOfEach.put(fault.kind, fault));
        run(List.of(oneOfEach.get(Kind.HOST), oneOfEach.get(Kind.MTU)), Host.SOON);
    }

    @ParameterizedTest(name = "{0}, direct routing: {1}")
    @CsvSource({"IPV4, false", "IPV4, true", "IPV6, false"})
    @Alone
    @Soak
    void shouldRecoverInTimeWhenAllPathsCarryTraffic(Lab.Stack family, boolean routesDirectly) {
        start(family, routesDirectly);
        for (int i = 0; i < hosts.size(); i++) {
            String next = address(containers.get((i + 1) % hosts.size()));
            Path log = lab.folder().resolve("ping.log");
            containers.get(i).namespace().start(log, "ping", "-nq", "-i0.1", next);
        }
        assertEquals(List.of(), run(shuffledFaults(), RECOVERY_MAX));
    }

    /** An idle path has fewer heartbeats and probes. */
    @ParameterizedTest(name = "{0}, direct routing: {1}")
    @CsvSource({"IPV4, false", "IPV4, true", "IPV6, false"})
    @Alone
    @Soak
    void shouldRecoverInTimeWhenPathsAreIdleBetweenFaults(
            Lab.Stack family, boolean routesDirectly) {
        start(family, routesDirectly);
        List<Fault> faults = shuffledFaults();
        faults.addAll(shuffledFaults());
        assertEquals(List.of(), run(faults, IDLE_RECOVERY_MAX));
    }

    /** The streams have packets above 64 KB in VXLAN, and use lanes when they fall back. */
    @ParameterizedTest
    @CsvSource({"IPV4", "IPV6"})
    @Alone
    @Soak
    void shouldKeepBulkStreamsWhenTheyUseBigTcpAndLanes(Lab.Stack family) throws Exception {
        pingTimeoutSeconds = "1";
        start(family, false, BigTcpHosts.FLAG);
        try (BulkStreams first = bulkToNext(0);
                BulkStreams second = bulkToNext(1);
                BulkStreams third = bulkToNext(2)) {
            hosts.forEach(BigTcpHosts::awaitBigPackets);
            for (Fault fault : shuffledFaults()) {
                run(List.of(fault), Host.SOON);
                List.of(first, second, third).forEach(BulkStreams::awaitAll);
            }
        }
        assertTrue(hosts.stream().anyMatch(host -> host.metric(BulkStreams.ON_LANES) > 0));
    }

    @Test
    void shouldReconnectWhenAddressesRoutesAndUplinksChange() {
        Lab.Stack family = Lab.Stack.IPV6;
        RoamingMesh mesh = new RoamingMesh(lab, family, "fastdp");
        List<Uplinks.Change> changes = shuffledChanges(family);
        for (int host = 0; host < RoamingMesh.SIZE; host++) {
            mesh.change(host, changes.get(host));
        }
        mesh.changeWithoutDaemon(1, 1 + random.nextInt(2), changes.getLast());
        mesh.assertNoConnectionTimedOut();
    }

    @ParameterizedTest(name = "{0}, {1}")
    @CsvSource({"IPV4, fastdp", "IPV6, fastdp", "IPV4, sleeve"})
    @Alone
    @Soak
    void shouldReconnectInTimeWhenAnyHostChanges(Lab.Stack family, String overlay) {
        String[] flags = overlay.equals("sleeve") ? ENCRYPTED_SLEEVE : new String[0];
        RoamingMesh mesh = new RoamingMesh(lab, family, overlay, flags);
        List<String> slow = new ArrayList<>();
        for (Uplinks.Change change : shuffledChanges(family)) {
            // The first host has only inbound connections at the start.
            for (int host : List.of(0, 1 + random.nextInt(2))) {
                Duration took = mesh.change(host, change);
                String line = change + " on " + host + ": " + took.toMillis() + " ms";
                System.out.println(line);
                if (took.compareTo(ROAMING_MAX.plus(change.kernelDelay())) > 0) {
                    slow.add(line);
                }
            }
        }
        assertEquals(List.of(), slow);
    }

    @ParameterizedTest
    @CsvSource({"IPV4", "IPV6"})
    @Soak
    void shouldRecoverWhenHostsChangeWhileADaemonIsAbsent(Lab.Stack family) {
        RoamingMesh mesh = new RoamingMesh(lab, family, "fastdp");
        for (Uplinks.Change change : shuffledChanges(family)) {
            for (int host :
                    change.keepsAddress() ? List.of(1, 2) : List.of(1 + random.nextInt(2))) {
                System.out.println(change + " on " + host + " without the daemon of 1");
                mesh.changeWithoutDaemon(1, host, change);
            }
        }
        mesh.assertNoConnectionTimedOut();
    }

    private List<Uplinks.Change> shuffledChanges(Lab.Stack family) {
        List<Uplinks.Change> changes = new ArrayList<>(List.of(Uplinks.Change.values()));
        if (family != Lab.Stack.IPV6) {
            changes.remove(Uplinks.Change.ADDRESS_DEPRECATED);
        }
        Collections.shuffle(changes, random);
        return changes;
    }

    private BulkStreams bulkToNext(int host) throws Exception {
        Container to = containers.get((host + 1) % hosts.size());
        return new BulkStreams(containers.get(host).namespace(), to.namespace(), address(to), 3);
    }

    private List<Fault> shuffledFaults() {
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        return faults;
    }

    /** Returns the steps that took longer than the limit; MTU faults have their own. */
    private List<String> run(Collection<Fault> faults, Duration limit) {
        List<String> slow = new ArrayList<>();
        for (Fault fault : faults) {
            int here = random.nextInt(hosts.size());
            int there = (here + 1 + random.nextInt(hosts.size() - 1)) % hosts.size();
            awaitHealth();
            List<Integer> logged = hosts.stream().map(host -> host.log().size()).toList();
            Duration took = inject(fault, here, there);
            String line =
                    fault + " on " + here + " against " + there + ": " + took.toMillis() + " ms";
            System.out.println(line);
            if (took.compareTo(fault.kind == Kind.MTU ? MTU_RECOVERY_MAX : limit) > 0) {
                slow.add(line);
                printLogsSince(logged);
            }
            repair(here, there);
        }
        return slow;
    }

    private void printLogsSince(List<Integer> lines) {
        for (int i = 0; i < hosts.size(); i++) {
            String prefix = "  " + i + ": ";
            hosts.get(i).log().stream()
                    .skip(lines.get(i))
                    .forEach(line -> System.out.println(prefix + line));
        }
    }

    /** The hosts have only this family, and the containers' traffic uses it too. */
    private void start(Lab.Stack family, boolean routesDirectly, String... flags) {
        stack = family;
        isDirect = routesDirectly;
        List.of("one", "two", "three").forEach(name -> hosts.add(lab.host(name, family)));
        router = lab.host("router", family);
        lab.network(Lab.ETHERNET_MTU, hosts.get(0), hosts.get(1), hosts.get(2), router);
        shell(router, "sysctl -qw net.ipv4.ip_forward=1");
        shell(router, "sysctl -qw net.ipv4.conf.all.send_redirects=0");
        shell(router, "sysctl -qw net.ipv4.conf.port4.send_redirects=0");
        shell(router, "sysctl -qw net.ipv6.conf.all.forwarding=1");
        for (int i = 0; i < hosts.size(); i++) {
            Host host = hosts.get(i);
            shell(host, "ip address add " + alias(i) + " dev lo");
            shell(host, "sysctl -qw net.ipv6.conf.port" + (i + 1) + ".accept_redirects=0");
            List<String> all = new ArrayList<>(List.of(flags));
            all.add("--direct-routing=" + isDirect);
            all.add("--peers=" + hosts.getFirst().address());
            host.start(all.toArray(String[]::new));
            containers.add(lab.container(host));
        }
    }

    private void awaitHealth() {
        for (int i = 0; i < hosts.size(); i++) {
            Host host = hosts.get(i);
            int next = (i + 1) % hosts.size();
            host.awaitCarriedBy(isDirect ? "direct" : "fastdp", hosts.get(next));
            Await.until(
                    () -> "the bypass returns: " + host.get("/status/dataplane"),
                    Host.SOON,
                    () -> !host.get("/status/dataplane").contains("plain kernel path"));
            containers.get(i).awaitReaches(containers.get(next), Host.SOON);
        }
    }

    private Duration inject(Fault fault, int here, int there) {
        Host host = hosts.get(here);
        Host peer = hosts.get(there);
        if (fault.kind != Kind.HOST) {
            String via = " via " + router.address() + " proto 99";
            shell(host, "ip route add " + peer.address() + via);
            shell(peer, "ip route add " + host.address() + via);
        }
        shell(
                fault.kind == Kind.HOST ? host : router,
                inFamily(fault.command)
                        .replace("HERE", host.address())
                        .replace("PEER", peer.address())
                        .replace("ALIAS", alias(here)));
        host.namespace().run("conntrack", "-F").orFail();
        if (fault != Fault.ALL_DROPPED) {
            return longestOutage(containers.get(there), containers.get(here), fault);
        }
        long begin = System.nanoTime();
        peer.awaitConnection("pending", Pattern.quote("(" + host.nickname() + ")"), Host.SOON);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private void repair(int here, int there) {
        for (Host host : List.of(hosts.get(here), hosts.get(there), router)) {
            shell(host, inFamily(REPAIR));
        }
        router.namespace().ip("link set port4 mtu " + Lab.ETHERNET_MTU);
        containers
                .get(here)
                .namespace()
                .ip(isIpv6() ? "-6 route flush cache" : "route flush cache");
        containers
                .get(there)
                .namespace()
                .ip(isIpv6() ? "-6 route flush cache" : "route flush cache");
    }

    /** Pings until traffic has been steady for a while. */
    private Duration longestOutage(Container from, Container to, Fault fault) {
        long begin = System.nanoTime();
        AtomicLong lastReply = new AtomicLong(begin);
        AtomicLong lastLoss = new AtomicLong(begin);
        AtomicLong longest = new AtomicLong();
        Await.until(
                "traffic is steady after " + fault,
                Host.SOON,
                () -> {
                    boolean isReached =
                            fault.kind == Kind.MTU ? carriesFullSize(from, to) : responds(from, to);
                    long now = System.nanoTime();
                    if (isReached) {
                        longest.accumulateAndGet(now - lastReply.getAndSet(now), Math::max);
                    } else {
                        lastLoss.set(now);
                    }
                    return now - lastLoss.get() > STEADY.toNanos();
                });
        return Duration.ofNanos(longest.get());
    }

    private boolean responds(Container from, Container to) {
        String timeout = "-W" + pingTimeoutSeconds;
        return from.namespace().run("ping", "-nc1", timeout, address(to)).exit() == 0;
    }

    /** With and without DF. */
    private boolean carriesFullSize(Container from, Container to) {
        int size = isIpv6() ? FULL_SIZE_IPV6 : FULL_SIZE;
        return from.ping(address(to), "dont", size).exit() == 0
                && from.ping(address(to), "want", size).exit() == 0;
    }

    private boolean isIpv6() {
        return stack == Lab.Stack.IPV6;
    }

    private String address(Container container) {
        return isIpv6() ? container.ipv6() : container.ip();
    }

    private String alias(int host) {
        return isIpv6() ? Lab.ipv6Address(0, 101 + host) : Lab.address(0, 101 + host);
    }

    private String inFamily(String command) {
        return isIpv6()
                ? command.replace("iptables", "ip6tables").replace("ip route", "ip -6 route")
                : command;
    }

    private static void shell(Host host, String command) {
        host.namespace().run("sh", "-c", command).orFail();
    }
}
