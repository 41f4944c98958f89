package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Alone;
import weave.testkit.Await;
import weave.testkit.Privileged;
import weave.testkit.Seed;
import weave.testkit.Soak;

/** Checks container traffic and status under seeded faults of the hosts and their network. */
@Privileged
class UnderlayFaultsIT {
    private static final Duration RECOVERY_MAX = Duration.ofSeconds(5);

    /** Some faults take effect only when the daemon has seen the new rule, after up to 2 s. */
    private static final Duration STEADY = Duration.ofSeconds(3);

    /** In the commands, PEER is the other host's address and ALIAS a second one of this host. */
    private enum Fault {
        VXLAN_DROPPED("iptables -A INPUT -s PEER -p udp --dport 6784 -j DROP"),
        UDP_DROPPED_INBOUND("iptables -A INPUT -s PEER -p udp -j DROP"),
        UDP_DROPPED_OUTBOUND("iptables -A OUTPUT -d PEER -p udp -j DROP"),
        ALL_DROPPED_INBOUND("iptables -A INPUT -s PEER -j DROP"),
        LOW_SOURCE_PORTS_DROPPED("iptables -A INPUT -p udp --sport 0:1023 -j DROP"),
        VXLAN_TRANSLATED("iptables -t nat -A POSTROUTING -p udp --dport 6784 -j SNAT --to ALIAS"),
        BLACK_HOLE("ip route add blackhole PEER/32 proto 99"),
        /** No path is left. */
        ALL_UDP_DROPPED("iptables -A INPUT -p udp -j DROP");

        private final String command;

        Fault(String command) {
            this.command = command;
        }
    }

    @RegisterExtension final Lab lab = Lab.vxlan();
    private final List<Host> hosts = new ArrayList<>();
    private final List<Container> containers = new ArrayList<>();

    @Test
    void shouldConvergeWhenFaultsAreRandom() {
        assertEquals(List.of(), run(3, Host.SOON));
    }

    @Test
    @Alone
    @Soak
    void shouldRecoverInTimeWhenFaultsAreRandom() {
        assertEquals(List.of(), run(3 * Fault.values().length, RECOVERY_MAX));
    }

    /** Returns the steps that took longer than the limit. */
    private List<String> run(int steps, Duration limit) {
        start();
        Random random = new Random(Seed.next(UnderlayFaultsIT.class));
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        List<String> slow = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            Fault fault = faults.get(step % faults.size());
            int here = random.nextInt(hosts.size());
            int there = (here + 1 + random.nextInt(hosts.size() - 1)) % hosts.size();
            awaitHealth();
            Duration took = inject(fault, here, there);
            String line =
                    fault + " on " + here + " against " + there + ": " + took.toMillis() + " ms";
            System.out.println(line);
            if (took.compareTo(limit) > 0) {
                slow.add(line);
            }
            shell(hosts.get(here), "iptables -F && iptables -t nat -F && ip route flush proto 99");
            hosts.get(here).namespace().run("conntrack", "-F").orFail();
        }
        return slow;
    }

    private void start() {
        List.of("one", "two", "three").forEach(name -> hosts.add(lab.host(name)));
        lab.network(Lab.ETHERNET_MTU, hosts.toArray(Host[]::new));
        for (int i = 0; i < hosts.size(); i++) {
            Host host = hosts.get(i);
            shell(host, "ip address add " + alias(i) + "/32 dev lo");
            host.start("--peers=" + hosts.getFirst().address());
            containers.add(lab.container(host));
        }
    }

    private void awaitHealth() {
        for (int i = 0; i < hosts.size(); i++) {
            Host host = hosts.get(i);
            int next = (i + 1) % hosts.size();
            host.awaitCarriedBy("fastdp", hosts.get(next));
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
        shell(host, fault.command.replace("PEER", peer.address()).replace("ALIAS", alias(here)));
        host.namespace().run("conntrack", "-F").orFail();
        if (fault != Fault.ALL_UDP_DROPPED) {
            return longestOutage(containers.get(there), containers.get(here), fault);
        }
        long begin = System.nanoTime();
        peer.awaitConnection("pending", Pattern.quote("(" + host.nickname() + ")"), Host.SOON);
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    /** Pings until traffic has been steady for a while. */
    private static Duration longestOutage(Container from, Container to, Fault fault) {
        long begin = System.nanoTime();
        AtomicLong lastReply = new AtomicLong(begin);
        AtomicLong lastLoss = new AtomicLong(begin);
        AtomicLong longest = new AtomicLong();
        Await.until(
                "traffic is steady after " + fault,
                Host.SOON,
                () -> {
                    boolean isReached = from.reaches(to);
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

    private static String alias(int host) {
        return Lab.address(0, 101 + host);
    }

    private static void shell(Host host, String command) {
        host.namespace().run("sh", "-c", command).orFail();
    }
}
